//! Generates RSA keys. Nothing else is done with the crate `rsa`: ring checks each key when it is parsed, and signs.

use rand::rngs::SysRng;
use rsa::pkcs1::EncodeRsaPrivateKey as _;

/// Bits of a key: RFC 8301 section 3.2 asks for 2,048, and longer records do not fit into one string of a TXT record twice over.
const BITS: usize = 2048;

/// A new `RSAPrivateKey` in DER (RFC 8017 appendix A.1.2). Takes some tenths of a second.
pub fn private_key() -> rsa::Result<Vec<u8>> {
    Ok(rsa::PrivateKey::new(&mut SysRng, BITS)?.to_pkcs1_der()?.as_bytes().to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;
    use num_bigint::BigUint;
    use protocols_auth::dkim::{Algorithm, SigningKey};
    use rsa::pkcs1::RsaPrivateKeyRef;
    use rsa::pkcs1::der::Decode as _;

    #[test]
    fn ring_takes_the_keys_and_their_factors_are_prime() {
        let secret = private_key().unwrap();
        let key = SigningKey::new(Algorithm::RsaSha256, &secret).unwrap();
        assert!(key.record().starts_with("v=DKIM1; k=rsa; p=MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA"));
        // ring does not test primality; this is Fermat's test.
        let numbers = RsaPrivateKeyRef::from_der(&secret).unwrap();
        for factor in [numbers.prime1, numbers.prime2].map(|factor| BigUint::from_bytes_be(factor.as_bytes())) {
            assert_eq!(BigUint::from(2_u32).modpow(&(&factor - 1_u32), &factor), BigUint::from(1_u32));
        }
    }
}
