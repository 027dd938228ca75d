//! The options of ACME, which a starting node and `certificate on` share, and the files that they name.

use super::{ConfigError, HostPort, hmac_keys, parse, secrets};
use crate::text_file;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_api::admin::{AcmeOptions, ChallengeKind};
use mail_operations::acme::check_directory_url;
use std::net::IpAddr;
use std::path::PathBuf;

pub(super) const HEADING: &str = "Certificates by ACME";

// No doc comment: clap would show it as the help of the command that flattens it.
#[derive(Clone, Debug, Default, PartialEq, clap::Args)]
pub struct AcmeFlags {
    /// Directory URL of the CA [default: Let's Encrypt]
    #[arg(help_heading = HEADING, value_name = "URL", value_parser = check_directory_url)]
    #[arg(long, env = "MAILNODE_ACME_DIRECTORY", hide_env = true)]
    pub acme_directory: Option<String>,
    /// Root certificate (PEM) for the connection to a private CA [default: the system's roots]
    #[arg(help_heading = HEADING, value_name = "FILE")]
    #[arg(long, env = "MAILNODE_ACME_CA", hide_env = true)]
    pub acme_ca: Option<PathBuf>,
    /// Mail address for the CA's notices
    #[arg(help_heading = HEADING, value_name = "ADDRESS", value_parser = parse::mail_address)]
    #[arg(long, env = "MAILNODE_ACME_CONTACT", hide_env = true)]
    pub acme_contact: Option<String>,
    /// External account binding: a file with two lines, key ID and HMAC key
    #[arg(help_heading = HEADING, value_name = "FILE")]
    #[arg(long, env = "MAILNODE_ACME_EAB", hide_env = true)]
    pub acme_eab: Option<PathBuf>,
    /// Challenges to try in turn: dns-01, http-01, tls-alpn-01 [default: all that are possible]
    #[arg(help_heading = HEADING, value_name = "TYPE", value_delimiter = ',')]
    #[arg(long, env = "MAILNODE_ACME_CHALLENGE", hide_env = true)]
    pub acme_challenge: Option<Vec<ChallengeKind>>,
    /// Primary name server that accepts dynamic updates (RFC 2136), for dns-01
    #[arg(help_heading = HEADING, value_name = "HOST[:PORT]", value_parser = name_server)]
    #[arg(long, env = "MAILNODE_ACME_DNS_SERVER", hide_env = true)]
    pub acme_dns_server: Option<HostPort>,
    /// TSIG key for those updates, as written by tsig-keygen or keymgr -t
    #[arg(help_heading = HEADING, value_name = "FILE")]
    #[arg(long, env = "MAILNODE_ACME_DNS_KEY", hide_env = true)]
    pub acme_dns_key: Option<PathBuf>,
}

impl AcmeFlags {
    pub fn over(self, base: AcmeFlags) -> AcmeFlags {
        AcmeFlags {
            acme_directory: self.acme_directory.or(base.acme_directory),
            acme_ca: self.acme_ca.or(base.acme_ca),
            acme_contact: self.acme_contact.or(base.acme_contact),
            acme_eab: self.acme_eab.or(base.acme_eab),
            acme_challenge: self.acme_challenge.or(base.acme_challenge),
            acme_dns_server: self.acme_dns_server.or(base.acme_dns_server),
            acme_dns_key: self.acme_dns_key.or(base.acme_dns_key),
        }
    }

    /// The options of a node, if it has `--acme`. They must be valid alone, since they are stored after the start.
    pub fn of_node(self, is_on: bool) -> Result<Option<AcmeOptions>, ConfigError> {
        if !is_on && self != AcmeFlags::default() {
            let reason = "the acme-* options require acme, which accepts the CA's terms of service";
            return Err(ConfigError::Contradiction(reason.to_owned()));
        }
        let options = self.options()?;
        mail_operations::acme::Configuration::default()
            .turned_on(options.clone(), true)
            .map_err(ConfigError::Contradiction)?;
        Ok(is_on.then_some(options))
    }

    /// Reads the files.
    ///
    /// # Errors
    /// Names the file, and never quotes it.
    pub fn options(self) -> Result<AcmeOptions, ConfigError> {
        Ok(AcmeOptions {
            directory: self.acme_directory,
            roots: self.acme_ca.map(roots_in).transpose()?.unwrap_or_default(),
            contact: self.acme_contact,
            external_account: self.acme_eab.map(|path| secrets::read(path, hmac_keys::external_account)).transpose()?,
            challenges: self.acme_challenge.unwrap_or_default(),
            dns_server: self.acme_dns_server.map(|server| (server.host, server.port)),
            dns_key: self.acme_dns_key.map(|path| secrets::read(path, hmac_keys::tsig)).transpose()?,
        })
    }
}

pub(super) fn name_server(text: &str) -> Result<HostPort, String> {
    match text.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(address) => Ok(HostPort { host: address.to_string(), port: 53 }),
        Err(_) if text.contains(':') => text.parse(),
        Err(_) => format!("{text}:53").parse(),
    }
}

fn roots_in(path: PathBuf) -> Result<Vec<String>, ConfigError> {
    let roots =
        text_file::certificates(&path).map_err(|error| ConfigError::Named { path, reason: error.to_string() })?;
    Ok(roots.iter().map(|root| STANDARD.encode(root)).collect())
}
