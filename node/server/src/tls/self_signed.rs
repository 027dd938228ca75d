//! The certificate of a node that was given none: self-signed, for its hostname, made once and kept.

use super::{CertificateFiles, TlsError};
use mail::ids;
use model::hex;
use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair};
use std::io;
use std::path::Path;
use storage::disk::{RealDisk, replace_durably};

/// RFC 5280 appendix A.1, `ub-common-name`.
const COMMON_NAME_CHARACTERS_MAX: usize = 64;

/// Writes a self-signed certificate for `names` (the first is the hostname) and its key; only the owner can read them.
///
/// # Errors
/// When a name cannot stand in a certificate or a file cannot be written.
pub fn write_self_signed(files: &CertificateFiles, names: &[String]) -> Result<(), TlsError> {
    let key = KeyPair::generate().map_err(TlsError::Made)?;
    let mut parameters = CertificateParams::new(names.to_vec()).map_err(TlsError::Made)?;
    // OpenSSL finds a trusted certificate by its subject: if those of all nodes had the same, clients could trust only one of them.
    let mut subject = DistinguishedName::new();
    let hostname: String =
        names.iter().take(1).flat_map(|name| name.chars()).take(COMMON_NAME_CHARACTERS_MAX).collect();
    subject.push(DnType::CommonName, hostname);
    subject.push(DnType::OrganizationalUnitName, hex::encode(&ids::random::<8>()));
    parameters.distinguished_name = subject;
    let certificate = parameters.self_signed(&key).map_err(TlsError::Made)?;
    write(&files.private_key, key.serialize_pem().as_bytes())?;
    write(&files.certificate, certificate.pem().as_bytes())
}

fn write(path: &Path, bytes: &[u8]) -> Result<(), TlsError> {
    let failed = |error| TlsError::File { path: path.to_owned(), error };
    let (Some(directory), Some(name)) = (path.parent(), path.file_name().and_then(|name| name.to_str())) else {
        return Err(failed(io::ErrorKind::InvalidInput.into()));
    };
    RealDisk::open(directory).and_then(|disk| replace_durably(&disk, name, bytes)).map_err(failed)
}
