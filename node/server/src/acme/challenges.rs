//! Responds to the challenges of the cluster's orders, and to those that another client has put into the webroot.

use crate::limits::acme::WEBROOT_FILE_BYTES_MAX;
use crate::text_file;
use futures::future::BoxFuture;
use mail_operations::acme::Acme;
use rcgen::{CertificateParams, CustomExtension, KeyPair};
use ring::digest::{SHA256, digest};
use rustix::fs::{Mode, OFlags};
use rustls::ServerConfig;
use rustls::crypto::ring::sign;
use rustls::pki_types::PrivateKeyDer;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Serves the HTTP and HTTPS ports.
pub struct Responder {
    /// Knows the open challenges.
    pub acme: Acme,
    /// `--acme-webroot`
    pub webroot: Option<PathBuf>,
}

impl web::Challenges for Responder {
    fn http<'a>(&'a self, token: &'a str) -> BoxFuture<'a, Option<Vec<u8>>> {
        Box::pin(async move {
            if let Some(webroot) = &self.webroot {
                let path = webroot.join(".well-known/acme-challenge").join(token);
                match tokio::task::spawn_blocking(move || read(&path)).await.ok()? {
                    Ok(content) => return Some(content),
                    Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                    Err(error) => tracing::warn!(token, %error, "cannot read a challenge in the ACME webroot"),
                }
            }
            self.acme.challenge_by_token(token).await.map(String::into_bytes)
        })
    }

    fn tls_alpn<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<ServerConfig>> {
        Box::pin(async move { validation_config(name, &self.acme.challenge_by_name(name).await?) })
    }
}

/// A link could lead to the node's own keys, and a pipe would block.
fn read(path: &Path) -> io::Result<Vec<u8>> {
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let file = File::from(rustix::fs::open(path, flags, Mode::empty())?);
    Ok(text_file::bytes(file, WEBROOT_FILE_BYTES_MAX)?.to_vec())
}

/// RFC 8737 section 3.
fn validation_config(name: &str, authorization: &str) -> Option<ServerConfig> {
    let (pair, mut parameters) = (KeyPair::generate().ok()?, CertificateParams::new([name.to_owned()]).ok()?);
    let hash = digest(&SHA256, authorization.as_bytes());
    parameters.custom_extensions.push(CustomExtension::new_acme_identifier(hash.as_ref()));
    let key = sign::any_supported_type(&PrivateKeyDer::Pkcs8(pair.serialize_der().into())).ok()?;
    // `with_single_cert` would reject the critical extension.
    let certified = CertifiedKey::new(vec![parameters.self_signed(&pair).ok()?.into()], key);
    let builder = ServerConfig::builder_with_provider(cluster::tls_provider());
    let builder = builder.with_safe_default_protocol_versions().ok()?.with_no_client_auth();
    Some(builder.with_cert_resolver(Arc::new(SingleCertAndKey::from(certified))))
}
