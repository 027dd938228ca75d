//! What `setup` remembers in the data directory. Flags, variables and the operator's file all take precedence.
//! Root may read this file and the node's user can write it, so it must never name a user, or a file that root opens.

use super::{ConfigError, Settings, defaults, parse, secrets};
use mail_operations::admin::setup::full_hostname;
use serde::{Deserialize, Serialize};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

const FILE: &str = "setup.toml";
const HEADER: &str = "# Written by `mailnode setup`. Flags, variables and the --config file take precedence.\n";

/// The file, and the flags of `setup` that go into it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, clap::Args)]
#[serde(default, rename_all = "kebab-case")]
pub struct SetupFile {
    /// Full DNS name of this server, such as mail.example.org
    #[arg(long, value_name = "HOST", value_parser = full_hostname)]
    pub hostname: Option<String>,
    /// Mail domain [default: the domain of the host name]
    #[arg(long, value_parser = parse::new_domain)]
    pub domain: Option<String>,
    /// First account, an administrator [default: admin@DOMAIN]
    #[arg(long, value_name = "ADDRESS")]
    pub account: Option<String>,
    /// Cluster port of an existing node to join
    #[arg(long, value_name = "HOST:PORT", value_parser = host_port)]
    pub join: Option<String>,
    /// Join token from `mailnode token create`; other users can see flags, but not MAILNODE_TOKEN
    #[arg(long, value_parser = |text: &str| parse::token(text).map(|token| token.0))]
    pub token: Option<String>,
    /// Name of this node in the cluster [default: the first label of the host name]
    #[arg(long, value_name = "NODE", value_parser = parse::name)]
    pub name: Option<String>,
    /// Address at which other nodes reach this node's cluster port
    #[arg(long, value_name = "HOST:PORT", value_parser = host_port)]
    pub advertise: Option<String>,
    /// Address to listen on; may be repeated [default: all addresses]
    #[arg(long, value_name = "ADDR", value_delimiter = ',', value_parser = parse::address)]
    pub bind: Option<Vec<IpAddr>>,
    /// Offset added to every standard port [default: 0 for root, otherwise 10000]
    #[arg(long, value_name = "N", value_parser = parse::port_offset)]
    pub port_offset: Option<u16>,
    /// DNS resolver [default: the system resolver]
    #[arg(long, value_name = "ADDR:PORT", value_parser = parse::socket_address)]
    pub dns: Option<SocketAddr>,
    /// Your own certificate chain (PEM), instead of ACME
    #[arg(long, value_name = "FILE", requires = "private_key", value_parser = existing_file)]
    pub certificate: Option<PathBuf>,
    /// Private key for the certificate (PEM)
    #[arg(long, value_name = "FILE", requires = "certificate", value_parser = existing_file)]
    pub private_key: Option<PathBuf>,
    /// ACME was declined or has been turned on once: a repeated setup leaves it as it is.
    #[arg(skip)]
    pub acme_decided: bool,
}

impl SetupFile {
    /// Where the file is in a data directory.
    #[must_use]
    pub fn path(data: &Path) -> PathBuf {
        data.join(FILE)
    }

    /// The default when there is no file.
    ///
    /// # Errors
    /// Names the file.
    pub fn read(data: &Path) -> Result<SetupFile, ConfigError> {
        let path = data.join(FILE);
        // The start reports a data directory that cannot be entered.
        if !path.exists() {
            return Ok(SetupFile::default());
        }
        let text = crate::text_file::read(&path).map_err(|error| wrong(data, error.to_string()))?;
        toml::from_str(text.as_str()).map_err(|error| wrong(data, error.message().to_owned()))
    }

    /// Replaces the file durably, for the owner of the data directory alone.
    ///
    /// # Errors
    /// Names the file.
    pub fn write(&self, data: &Path) -> io::Result<()> {
        let write = || {
            std::fs::create_dir_all(data)?;
            let text = format!("{HEADER}{}", toml::to_string(self).map_err(io::Error::other)?);
            crate::state_file::replace_durably(data, FILE, text.as_bytes())
        };
        write().map_err(|error| io::Error::other(wrong(data, error.to_string())))
    }

    /// Merges these flags with what an earlier setup has `stored` and with the `operator`'s configuration.
    ///
    /// # Errors
    /// When the operator's configuration would override a flag.
    pub fn merge(self, stored: SetupFile, operator: &Settings) -> Result<SetupFile, ConfigError> {
        fn differs<T: PartialEq>(flag: &Option<T>, configured: &Option<T>) -> bool {
            flag.is_some() && configured.is_some() && flag != configured
        }
        let join = operator.join.as_ref().map(ToString::to_string);
        let overridden = [
            ("hostname", differs(&self.hostname, &operator.hostname)),
            ("join", differs(&self.join, &join)),
            ("name", differs(&self.name, &operator.name)),
            ("advertise", differs(&self.advertise, &operator.advertise.as_ref().map(ToString::to_string))),
            ("bind", differs(&self.bind, &operator.bind)),
            ("port-offset", differs(&self.port_offset, &operator.port_offset)),
            ("dns", differs(&self.dns, &operator.dns)),
            ("certificate", differs(&self.certificate, &operator.certificate)),
        ];
        if let Some((key, _)) = overridden.iter().find(|(_, differs)| *differs) {
            let file = operator.config.as_ref().map(|path| format!("{} or ", path.display())).unwrap_or_default();
            let reason = format!("{key} has another value in {file}the environment; change it there, or omit --{key}");
            return Err(ConfigError::Contradiction(reason));
        }
        // A service does not inherit the environment of setup.
        let token_file = operator.token_file.clone().filter(|path| path.exists());
        let token = operator.token.clone().or(token_file.map(secrets::token_in).transpose()?);
        Ok(SetupFile {
            hostname: self.hostname.or_else(|| operator.hostname.clone()).or(stored.hostname),
            domain: self.domain.or_else(|| operator.domain.clone()).or(stored.domain),
            account: self.account.or(stored.account),
            join: self.join.or(join).or(stored.join),
            token: self.token.or(token.map(|token| token.0)).or(stored.token),
            name: self.name.or(stored.name),
            advertise: self.advertise.or(stored.advertise),
            bind: self.bind.or(stored.bind),
            port_offset: self.port_offset.or(stored.port_offset),
            dns: self.dns.or(stored.dns),
            certificate: self.certificate.or(stored.certificate),
            private_key: self.private_key.or(stored.private_key),
            acme_decided: stored.acme_decided,
        })
    }

    /// `settings`, and this file where they are silent.
    ///
    /// # Errors
    /// When a value was edited into a wrong one.
    pub fn under(self, settings: Settings) -> Result<Settings, ConfigError> {
        let data = settings.data.clone().unwrap_or_else(defaults::data);
        Ok(settings.over(self.into_settings().map_err(|reason| wrong(&data, reason))?))
    }

    fn into_settings(self) -> Result<Settings, String> {
        Ok(Settings {
            hostname: self.hostname.as_deref().map(parse::hostname).transpose()?,
            domain: self.domain.as_deref().map(parse::domain).transpose()?,
            join: self.join.as_deref().map(parse::host_port).transpose()?,
            token: self.token.as_deref().map(parse::token).transpose()?,
            name: self.name.as_deref().map(parse::name).transpose()?,
            advertise: self.advertise.as_deref().map(parse::host_port).transpose()?,
            bind: self.bind,
            port_offset: self.port_offset.map(|offset| parse::port_offset(&offset.to_string())).transpose()?,
            dns: self.dns,
            certificate: self.certificate,
            private_key: self.private_key,
            ..Settings::default()
        })
    }
}

fn wrong(data: &Path, reason: String) -> ConfigError {
    ConfigError::Named { path: data.join(FILE), reason }
}

fn host_port(text: &str) -> Result<String, String> {
    parse::host_port(text).map(|address| address.to_string())
}

/// Links stay links: certbot renews a certificate by changing one.
fn existing_file(text: &str) -> io::Result<PathBuf> {
    std::fs::metadata(text).and_then(|_| std::path::absolute(text))
}
