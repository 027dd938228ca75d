//! Puts the certificates of a file into the order of a TLS handshake.

use protocols_base::x509::public_key_info;
use rustls::pki_types::CertificateDer;
use webpki::EndEntityCert;

/// The certificate of `public_key` comes first, and each is followed by its issuer. Others keep their order at the end.
pub fn ordered(mut rest: Vec<CertificateDer<'static>>, public_key: &[u8]) -> Vec<CertificateDer<'static>> {
    let mut chain = Vec::new();
    let mut next = rest.iter().position(|certificate| public_key_info(certificate) == Some(public_key));
    while let Some(at) = next {
        let certificate = rest.remove(at);
        rest.retain(|other| *other != certificate);
        next = rest.iter().position(|other| is_issuer(other, &certificate));
        chain.push(certificate);
    }
    chain.extend(rest);
    chain
}

fn is_issuer(issuer: &CertificateDer<'_>, of: &CertificateDer<'_>) -> bool {
    let parsed = (EndEntityCert::try_from(issuer), EndEntityCert::try_from(of));
    matches!(parsed, (Ok(issuer), Ok(of)) if issuer.subject() == of.issuer())
}

#[cfg(test)]
mod tests {
    use crate::tls::CertificateFiles;
    use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};

    #[test]
    fn a_chain_in_any_order_is_served_from_the_leaf_up() {
        let params = |name: &str| {
            let mut params = CertificateParams::default();
            params.distinguished_name.push(DnType::CommonName, name);
            params.is_ca = if name == "leaf" { IsCa::NoCa } else { IsCa::Ca(BasicConstraints::Unconstrained) };
            params
        };
        let root = CertifiedIssuer::self_signed(params("root"), KeyPair::generate().unwrap()).unwrap();
        let middle = CertifiedIssuer::signed_by(params("middle"), KeyPair::generate().unwrap(), &root).unwrap();
        let key = KeyPair::generate().unwrap();
        let leaf = params("leaf").signed_by(&key, &middle).unwrap();
        let parts = [leaf.pem(), middle.pem(), root.pem(), key.serialize_pem()];
        let file = tempfile::NamedTempFile::new().unwrap();
        let files = CertificateFiles { certificate: file.path().into(), private_key: file.path().into() };
        for order in [&[0, 1, 2, 3][..], &[3, 2, 1, 0], &[0, 2, 3, 1], &[1, 0, 0, 1, 2, 3]] {
            let text = order.iter().flat_map(|at| ["\u{feff}", &parts[*at]]).collect::<String>();
            std::fs::write(file.path(), text).unwrap();
            assert_eq!(files.read().unwrap().cert, [leaf.der(), middle.der(), root.der()].map(Clone::clone));
        }
    }
}
