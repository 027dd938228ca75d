//! A server's URL, and the way to a connection that is encrypted and bound as the service account.
//!
//! A server is verified against the operator's certificates: as authorities, or as the server's own. The latter serves
//! self-signed certificates and those that Samba generates, which have no subjectAltName.

use super::connection::{Connection, Stream};
use super::race::{first_success, within};
use super::response::{code, describe};
use crate::dns::Dns;
use crate::http_client;
use crate::limits::HOST_ADDRESSES_MAX;
use crate::limits::outside::NEXT_ADDRESS_DELAY;
use crate::sources::NodeConnector;
use crate::tls::pinned::{Others, client_config};
use futures::FutureExt;
use mail_api::admin::{LdapOptions, SourceSecret};
use rustls::RootCertStore;
use rustls::client::WebPkiServerVerifier;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use url::Url;

const LDAP_PORT: u16 = 389;
const LDAPS_PORT: u16 = 636;

pub struct Server {
    pub url: Url,
    name: ServerName<'static>,
    port: u16,
    security: Security,
}

#[derive(Clone, Copy)]
enum Security {
    Tls,
    StartTls,
    Plaintext,
}

pub struct Dialer {
    dns: Dns,
    tls: TlsConnector,
    /// Both are empty for anonymous searches.
    bind_dn: String,
    bind_password: SourceSecret,
}

impl Server {
    pub fn parse(text: &str, plaintext: bool) -> Result<Server, String> {
        if text.contains('@') {
            return Err("a server's URL must not contain credentials; use --bind-dn".to_owned());
        }
        let invalid = || format!("invalid URL {text:?}: expected ldaps://HOST[:PORT] or ldap://HOST[:PORT]");
        let url = Url::parse(text).map_err(|_| invalid())?;
        let (security, port) = match (url.scheme(), url.path(), url.query()) {
            ("ldaps", "" | "/", None) => (Security::Tls, LDAPS_PORT),
            ("ldap", "" | "/", None) if plaintext => (Security::Plaintext, LDAP_PORT),
            ("ldap", "" | "/", None) => (Security::StartTls, LDAP_PORT),
            _ => return Err(invalid()),
        };
        Ok(Server { name: host(&url).ok_or_else(invalid)?, port: url.port().unwrap_or(port), security, url })
    }

    /// Whether a referral names this server. A standard port stands for the one that the operator has chosen.
    pub fn is_target_of(&self, referral: &Url) -> bool {
        host(referral).as_ref() == Some(&self.name)
            && referral.port().is_none_or(|port| [self.port, LDAP_PORT, LDAPS_PORT].contains(&port))
    }
}

fn host(url: &Url) -> Option<ServerName<'static>> {
    url.host_str()?.trim_matches(['[', ']']).to_owned().try_into().ok()
}

impl Dialer {
    pub fn new(options: &LdapOptions, node: &NodeConnector) -> Result<Dialer, String> {
        let tls = match options.ca_certificates.as_deref().filter(|pem| !pem.is_empty()) {
            Some(pem) => connector(pem).map_err(|error| format!("invalid CA certificates: {error}"))?,
            None => http_client::tls_trusting(node.authorities.clone()).map_err(|error| error.to_string())?,
        };
        let bind_dn = options.bind_dn.clone().unwrap_or_default();
        let bind_password = options.bind_password.clone().filter(|_| !bind_dn.is_empty());
        let bind_password = bind_password.unwrap_or(SourceSecret(String::new()));
        if !bind_dn.is_empty() && bind_password.0.is_empty() {
            return Err("the service account needs a password (--bind-password-file)".to_owned());
        }
        Ok(Dialer { dns: node.dns.clone(), tls, bind_dn, bind_password })
    }

    /// Connects to the first of the server's addresses that completes the bind. An error names the stage.
    pub async fn open(&self, server: &Server, limit: Duration) -> io::Result<Connection> {
        let opened = within(limit, async {
            let addresses = self.dns.addresses_or_literal(&server.name.to_str()).await;
            let addresses = addresses.map_err(|error| io::Error::other(format!("cannot resolve the name: {error}")))?;
            let attempts = addresses.into_iter().take(HOST_ADDRESSES_MAX).map(|ip| self.open_at(server, ip).boxed());
            first_success(attempts.collect(), NEXT_ADDRESS_DELAY, limit).await
        });
        opened.await.map_err(|error| io::Error::other(format!("{}: {error}", server.url)))
    }

    /// Binds as the service account.
    pub async fn bind(&self, connection: &mut Connection) -> io::Result<()> {
        let result = connection.bind(&self.bind_dn, &self.bind_password.0).await?;
        if result.rc == code::SUCCESS {
            return Ok(());
        }
        Err(io::Error::other(format!("the bind as {} failed with {}", self.identity(), describe(&result))))
    }

    /// What [`Self::open`] has established.
    pub fn describe(&self, server: &Server) -> String {
        let security = match server.security {
            Security::Tls => "TLS",
            Security::StartTls => "StartTLS",
            Security::Plaintext => "no encryption",
        };
        format!("{} with {security}, as {}", server.url, self.identity())
    }

    fn identity(&self) -> String {
        if self.bind_dn.is_empty() { "anonymous".to_owned() } else { format!("service account {}", self.bind_dn) }
    }

    async fn open_at(&self, server: &Server, ip: IpAddr) -> io::Result<Connection> {
        let unreachable = |error| io::Error::other(format!("cannot connect to {ip}: {error}"));
        let tcp = TcpStream::connect((ip, server.port)).await.map_err(unreachable)?;
        tcp.set_nodelay(true)?;
        let mut connection = Connection::new(match server.security {
            Security::Plaintext => Stream::Left(tcp),
            Security::Tls => self.handshake(server, tcp).await?,
            Security::StartTls => {
                let failed = |error| io::Error::other(format!("StartTLS failed: {error} (try ldaps://)"));
                self.handshake(server, Connection::new(tcp).start_tls().await.map_err(failed)?).await?
            }
        });
        self.bind(&mut connection).await?;
        Ok(connection)
    }

    async fn handshake(&self, server: &Server, tcp: TcpStream) -> io::Result<Stream> {
        let stream = self.tls.connect(server.name.clone(), tcp).await;
        stream.map(|stream| Stream::Right(Box::new(stream))).map_err(|error| {
            let hint = match error.get_ref().and_then(|cause| cause.downcast_ref()) {
                Some(rustls::Error::InvalidCertificate(_)) => " (see --ca-file)",
                None if matches!(server.security, Security::Tls) => " (for a StartTLS port, use ldap://)",
                _ => "",
            };
            io::Error::other(format!("TLS handshake failed: {error}{hint}"))
        })
    }
}

pub fn connector(pem: &str) -> Result<TlsConnector, Box<dyn std::error::Error>> {
    let pinned: Vec<_> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect::<Result<_, _>>()?;
    let mut roots = RootCertStore::empty();
    pinned.iter().try_for_each(|certificate| roots.add(certificate.clone()))?;
    let provider = cluster::tls_provider();
    let authorities = WebPkiServerVerifier::builder_with_provider(roots.into(), provider).build()?;
    Ok(Arc::new(client_config(pinned, Others::Verified(authorities))?).into())
}
