//! A node that was given no certificate still needs one. It makes its own before it knows its cluster, and replaces
//! that by the cluster's [`Fallback`] for its host name. The files hold what is served, so clients can trust them.

use super::{Certificate, CertificateFiles, Tls, TlsError};
use crate::limits::CERTIFICATE_POLL_INTERVAL;
use cluster::runtime::blocking;
use mail_core::ids;
use mail_core::runner::{JobHandle, Outcome};
use mail_operations::acme::{Acme, Fallback};
use model::hex;
use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair};
use std::path::Path;
use std::sync::Arc;
use std::{fs, io};
use storage::disk::{RealDisk, replace_durably};

/// RFC 5280 appendix A.1, `ub-common-name`.
const COMMON_NAME_CHARACTERS_MAX: usize = 64;
/// Beside the files, from when the operator has deleted the key until the new one has replaced the cluster's.
const REPLACING_MARKER: &str = "self-signed.new";

/// The files in the data directory, written if they are missing or for another name. A certificate that an authority
/// has signed was put there by the operator, and is left alone. Blocks.
///
/// # Errors
/// When they cannot be read or written.
pub fn prepare(data: &Path, hostname: &str) -> Result<CertificateFiles, TlsError> {
    let files = CertificateFiles {
        certificate: data.join("tls/self-signed.pem"),
        private_key: data.join("tls/self-signed.key"),
    };
    let is_usable = match files.read() {
        Ok(certified) => {
            let certificate = Certificate(Arc::new(certified));
            certificate.covers(hostname) || !certificate.is_self_signed()
        }
        Err(TlsError::File { error, .. }) if error.kind() == io::ErrorKind::NotFound => false,
        // A crash between the two writes leaves a key that does not match.
        Err(TlsError::Content { .. }) => false,
        Err(error) => return Err(error),
    };
    if is_usable {
        return Ok(files);
    }

    let mut names = vec![hostname.to_owned(), "localhost".to_owned()];
    names.dedup();
    // A TLSA record may name the key.
    let old_key = fs::read_to_string(&files.private_key).ok().and_then(|pem| KeyPair::from_pem(&pem).ok());
    match old_key {
        Some(key) => write_signed_by(&key, &files, &names)?,
        None => {
            let marker = files.private_key.with_file_name(REPLACING_MARKER);
            // A new node has no such directory yet.
            if data.join("tls").exists() {
                fs::write(&marker, "").map_err(|error| TlsError::File { path: marker, error })?;
            }
            write_self_signed(&files, &names)?;
        }
    }
    Ok(files)
}

/// Writes a new key and a certificate for `names`, of which the first is the host name. Only the owner can read them.
///
/// # Errors
/// When a name is not valid in a certificate, or a file cannot be written.
pub fn write_self_signed(files: &CertificateFiles, names: &[String]) -> Result<(), TlsError> {
    write_signed_by(&KeyPair::generate().map_err(TlsError::Made)?, files, names)
}

fn write_signed_by(key: &KeyPair, files: &CertificateFiles, names: &[String]) -> Result<(), TlsError> {
    // OpenSSL finds a trusted certificate by its subject, so clients could trust only one of several with the same.
    let mut subject = DistinguishedName::new();
    let hostname: String =
        names.iter().take(1).flat_map(|name| name.chars()).take(COMMON_NAME_CHARACTERS_MAX).collect();
    subject.push(DnType::CommonName, hostname);
    subject.push(DnType::OrganizationalUnitName, hex::encode(&ids::random::<8>()));

    let mut parameters = CertificateParams::new(names.to_vec()).map_err(TlsError::Made)?;
    parameters.distinguished_name = subject;
    let certificate = parameters.self_signed(key).map_err(TlsError::Made)?;
    write(files, &Fallback { certificate: certificate.pem(), key: key.serialize_pem() })
}

fn read(files: &CertificateFiles) -> Result<Fallback, TlsError> {
    let text = |path: &Path| fs::read_to_string(path).map_err(|error| TlsError::File { path: path.to_owned(), error });
    Ok(Fallback { certificate: text(&files.certificate)?, key: text(&files.private_key)? })
}

fn write(files: &CertificateFiles, fallback: &Fallback) -> Result<(), TlsError> {
    for (path, text) in [(&files.private_key, &fallback.key), (&files.certificate, &fallback.certificate)] {
        let failed = |error| TlsError::File { path: path.clone(), error };
        let (Some(directory), Some(name)) = (path.parent(), path.file_name().and_then(|name| name.to_str())) else {
            return Err(failed(io::ErrorKind::InvalidInput.into()));
        };
        RealDisk::open(directory).and_then(|disk| replace_durably(&disk, name, text.as_bytes())).map_err(failed)?;
    }
    Ok(())
}

/// Makes this node show the cluster's certificate for its host name.
#[derive(Clone)]
pub struct Sharing {
    /// Keeps the cluster's certificates.
    pub acme: Acme,
    /// Serves the files.
    pub tls: Tls,
    /// From [`prepare`].
    pub files: CertificateFiles,
    /// This node's.
    pub hostname: String,
}

/// What this node's files are to the cluster's certificate.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Follows,
    Replaces,
    /// They are the operator's own.
    StaysApart,
}

impl Sharing {
    /// Adopts the certificate if the local rows have one, so that no client sees another first.
    ///
    /// # Errors
    /// When the rows cannot be read or the files not be written.
    pub async fn adopt_known(&self) -> Outcome {
        match self.acme.fallback(&self.hostname).await? {
            Some(shared) if self.role().await? == Role::Follows => self.adopt(shared).await,
            _ => Ok(()),
        }
    }

    /// Offers this node's certificate until the cluster has one, and adopts that.
    pub async fn run(self, job: JobHandle) {
        job.report(self.offer().await);
    }

    async fn role(&self) -> Result<Role, TlsError> {
        let files = self.files.clone();
        let role = blocking(move || {
            let is_own = Certificate(Arc::new(files.read()?)).is_self_signed();
            let is_new = files.private_key.with_file_name(REPLACING_MARKER).exists();
            Ok(if !is_own {
                Role::StaysApart
            } else if is_new {
                Role::Replaces
            } else {
                Role::Follows
            })
        });
        role.await
            .map_err(|error| TlsError::File { path: self.files.certificate.clone(), error: io::Error::other(error) })?
    }

    async fn offer(&self) -> Outcome {
        let role = self.role().await?;
        if role == Role::StaysApart {
            return Ok(());
        }

        let files = self.files.clone();
        let own = blocking(move || read(&files)).await??;
        loop {
            // A lost quorum has a finding of its own.
            let offer = self.acme.offer_fallback(&self.hostname, own.clone(), role == Role::Replaces);
            if let Ok(Some(shared)) = offer.await {
                return self.adopt(shared).await;
            }
            tokio::time::sleep(CERTIFICATE_POLL_INTERVAL).await;
        }
    }

    async fn adopt(&self, shared: Fallback) -> Outcome {
        let (tls, files) = (self.tls.clone(), self.files.clone());
        let replace = move || {
            // Usually there is none.
            let _ = fs::remove_file(files.private_key.with_file_name(REPLACING_MARKER));
            if read(&files)? == shared {
                return Ok(());
            }
            write(&files, &shared)?;
            tls.reload(&files)
        };
        Ok(blocking(replace).await??)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_host_name_gets_a_new_certificate_with_the_old_key() {
        let data = tempfile::tempdir().unwrap();
        let of = |hostname| read(&prepare(data.path(), hostname).unwrap()).unwrap();
        let first = of("mail.example.org");
        assert!(of("mail.example.org") == first);

        let renamed = of("mail.firm.test");
        assert_eq!(renamed.key, first.key);
        assert_ne!(renamed.certificate, first.certificate);
    }

    #[test]
    fn a_certificate_of_an_authority_is_never_replaced() {
        let data = tempfile::tempdir().unwrap();
        let files = prepare(data.path(), "mail.example.org").unwrap();
        let (key, mut authority) = (KeyPair::generate().unwrap(), CertificateParams::default());
        authority.distinguished_name.push(DnType::CommonName, "an authority");
        let issuer = rcgen::Issuer::new(authority, KeyPair::generate().unwrap());
        let signed = CertificateParams::new(["www.example.org".to_owned()]).unwrap().signed_by(&key, &issuer).unwrap();
        let own = Fallback { certificate: signed.pem(), key: key.serialize_pem() };
        write(&files, &own).unwrap();

        assert!(read(&prepare(data.path(), "mail.example.org").unwrap()).unwrap() == own);
    }

    #[test]
    fn a_key_whose_certificate_was_not_written_does_not_stop_the_start() {
        let data = tempfile::tempdir().unwrap();
        let files = prepare(data.path(), "mail.example.org").unwrap();
        fs::write(&files.private_key, KeyPair::generate().unwrap().serialize_pem()).unwrap();

        let tls = Tls::load(&prepare(data.path(), "mail.example.org").unwrap()).unwrap();
        assert!(tls.is_for("mail.example.org"));
    }
}
