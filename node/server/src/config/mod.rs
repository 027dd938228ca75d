//! What belongs to this machine: where the data is, what the node is called, where it listens. Flags, environment and
//! one small TOML file have the same names and the same parsers; everything else is replicated and set by the CLI.

mod acme;
mod defaults;
mod environment;
mod file;
mod hmac_keys;
mod listeners;
mod parse;
mod secrets;
mod settings;
mod setup_file;
mod shared;
mod suggest;
mod witness;

pub use acme::AcmeFlags;
pub use defaults::{SERVICE_DATA, domain as default_domain, hostname as default_hostname};
pub use environment::unknown_variables;
pub use file::{FileError, read_shared};
pub use listeners::{Service, services};
pub use mail_core::settings::filter::{FilterAddress, OnFailure, Place};
pub use parse::{HostPort, LogFormat, Token};
pub use secrets::login_item;
pub use settings::Settings;
pub use setup_file::SetupFile;
pub use shared::{read_logins, shared_setting};
pub use witness::starts_as_witness;

use crate::tls::CertificateFiles;
use ipnet::IpNet;
use mail_api::admin::HostnameChange;
use mail_core::settings::Overrides;
use secrets::token_in;
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The settled configuration of a node.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// The data directory.
    pub data: PathBuf,
    /// The node's name in the cluster.
    pub name: String,
    /// Whether a setting gives that name; otherwise it follows the host name.
    pub is_name_chosen: bool,
    /// The name said in greetings and `Received` fields; Unicode domains in A-label form.
    pub hostname: String,
    /// How the setup wizard can change it.
    pub hostname_change: HostnameChange,
    /// The first local domain, made at the first start.
    pub domain: String,
    /// Where each service listens.
    pub listeners: BTreeMap<Service, Vec<SocketAddr>>,
    /// The services whose addresses the operator has set.
    pub configured_listeners: BTreeSet<Service>,
    /// This node's own values for settings of the cluster. Those in force are in [`mail_core::settings::Settings`].
    pub overrides: Overrides,
    /// Where connections to other mail hosts come from; one address of a family at most.
    pub source_addresses: Vec<IpAddr>,
    /// The resolver to ask; `None` is the system's.
    pub dns: Option<SocketAddr>,
    /// Where copies of messages go that users move to or from Junk.
    pub junk_training: Option<PathBuf>,
    /// The cluster to join, when the data directory belongs to none yet.
    pub join: Option<Join>,
    /// Whether the node starts as a witness.
    pub witness: bool,
    /// Whether the operator has set `witness`, which counts only for a join.
    pub asks_for_witness: bool,
    /// Whether the process can execute its program again, which it cannot after giving up root.
    pub can_restart: bool,
    /// An empty data directory becomes a new cluster, whatever `cluster_marker` says.
    pub new_cluster: bool,
    /// The file that says that this machine belongs to a cluster.
    pub cluster_marker: Option<PathBuf>,
    /// Where the privileged PAM helper listens, if there is one.
    pub pam_socket: PathBuf,
    /// Where the other nodes reach this one's cluster port; `None` leaves it to be found out.
    pub advertise: Option<HostPort>,
    /// Networks of balancers: their connections begin with a PROXY protocol header, nobody else's do.
    pub proxy_protocol_from: Vec<IpNet>,
    /// Networks of HTTP proxies that say for whom they ask.
    pub forwarded_from: Vec<IpNet>,
    /// Networks that are not public and to which push messages may go.
    pub push_networks: Vec<IpNet>,
    /// How log lines look.
    pub log_format: LogFormat,
    /// The operator's certificate; `None` makes a self-signed one in the data directory.
    pub certificate: Option<CertificateFiles>,
    /// Stored for the cluster after the start, which turns ACME on.
    pub acme: Option<mail_api::admin::AcmeOptions>,
    /// Where another ACME client puts its challenges.
    pub acme_webroot: Option<PathBuf>,
    /// What this node gives per second to others that catch up; `None` is the cluster's own.
    pub catch_up_bytes_per_second: Option<u64>,
    /// Replaces the node's zone; `None` keeps it.
    pub zone: Option<String>,
    /// The time from the start of one scrub to the next; `None` for never.
    pub scrub_interval: Option<Duration>,
    /// The user to run as when started by root; `None` is [`crate::privileges::DEFAULT_USER`] where there is one.
    pub user: Option<String>,
    /// Memory for the block cache of the rows; `None` takes a part of the machine's.
    pub block_cache_bytes: Option<usize>,
    /// Whether this node keeps a full-text index.
    pub search_index: bool,
    /// Whether it also indexes the text of attached documents, if it keeps an index.
    pub search_documents: bool,
}

/// An invitation and where to come with it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Join {
    /// The cluster port of a node.
    pub address: HostPort,
    /// The invitation.
    pub token: Token,
}

/// Why there is no configuration.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file is wrong.
    #[error(transparent)]
    File(#[from] FileError),
    /// A file that a setting names.
    #[error("{path}: {reason}")]
    Named {
        /// Which.
        path: PathBuf,
        /// What is wrong with it.
        reason: String,
    },
    /// Settings that do not go together.
    #[error("{0}")]
    Contradiction(String),
}

impl Config {
    /// Reads the file that the settings name, lays the settings (flags and environment) over it and fills in defaults.
    ///
    /// # Errors
    /// Names file, line and word.
    pub fn settle(mut settings: Settings) -> Result<Config, ConfigError> {
        settings.config = settings.config.or_else(|| defaults::config(settings.data.as_deref()));
        let settings = with_file(settings)?;
        let remembered = SetupFile::read(&settings.data.clone().unwrap_or_else(defaults::data))?;
        let hostname_change =
            if settings.hostname.is_some() { HostnameChange::Fixed } else { HostnameChange::Automatic };
        Ok(Config { hostname_change, ..Config::from_merged(remembered.under(settings)?)? })
    }

    /// As [`Self::settle`], when the files have been read already.
    pub fn from_merged(settings: Settings) -> Result<Config, ConfigError> {
        let hostname = settings.hostname.unwrap_or_else(defaults::hostname);
        let mut given = settings.listeners;
        if let Some(address) = settings.metrics {
            given.entry(Service::Metrics).or_insert_with(|| vec![address]);
        }
        let listeners = listeners::settle(
            settings.bind.as_deref(),
            settings.port_offset.unwrap_or_else(defaults::port_offset),
            settings.ephemeral_ports,
            &given,
        );
        let certificate = match (settings.certificate, settings.private_key) {
            (Some(certificate), Some(private_key)) => Some(CertificateFiles { certificate, private_key }),
            (None, None) => None,
            _ => {
                let reason = "certificate and private-key must be set together";
                return Err(ConfigError::Contradiction(reason.to_owned()));
            }
        };
        if given.get(&Service::Cluster).is_some_and(|addresses| addresses.len() > 1) {
            return Err(ConfigError::Contradiction("listeners: cluster accepts only one address".to_owned()));
        }
        let data = settings.data.unwrap_or_else(defaults::data);
        let join = join(settings.join, settings.token, settings.token_file, &data)?;
        let witness = witness::settle(&data, settings.witness, join.is_some())?;
        // Only the first start creates the domain. The release of format 2 allowed more names, such as `my_lab.test`.
        if let Some(domain) = settings.domain.as_ref().filter(|_| !data.join(storage::IDENTITY_FILE).exists()) {
            parse::new_domain(domain)
                .map_err(|reason| ConfigError::Contradiction(format!("domain {domain}: {reason}")))?;
        }
        let source_addresses = settings.source_address.unwrap_or_default();
        if source_addresses.iter().filter(|source| source.is_ipv4()).count() > 1
            || source_addresses.iter().filter(|source| source.is_ipv6()).count() > 1
        {
            let reason = "source-address accepts at most one IPv4 and one IPv6 address";
            return Err(ConfigError::Contradiction(reason.to_owned()));
        }
        Ok(Config {
            join,
            witness,
            asks_for_witness: settings.witness,
            can_restart: true,
            new_cluster: settings.new_cluster,
            cluster_marker: settings.cluster_marker,
            pam_socket: settings.pam_socket.unwrap_or_else(|| "/run/mailnode-pam.socket".into()),
            advertise: settings.advertise,
            data,
            is_name_chosen: settings.name.is_some(),
            name: settings.name.unwrap_or_else(|| defaults::name(&hostname)),
            domain: settings.domain.unwrap_or_else(|| defaults::domain(&hostname)),
            hostname,
            hostname_change: HostnameChange::Fixed,
            listeners,
            configured_listeners: given.into_keys().collect(),
            overrides: settings.shared.settle()?,
            source_addresses,
            dns: settings.dns,
            junk_training: settings.junk_training,
            proxy_protocol_from: settings.proxy_protocol_from.unwrap_or_default(),
            forwarded_from: settings.forwarded_from.unwrap_or_default(),
            push_networks: settings.push_networks.unwrap_or_default(),
            log_format: settings.log_format.unwrap_or_default(),
            certificate,
            acme: settings.acme_flags.of_node(settings.acme)?,
            acme_webroot: settings.acme_webroot,
            zone: settings.zone,
            catch_up_bytes_per_second: settings.catch_up_rate.map(|megabytes| megabytes.saturating_mul(1_000_000)),
            scrub_interval: settings
                .scrub_interval
                .or(Some(crate::limits::SCRUB_INTERVAL))
                .filter(|interval| *interval != Duration::MAX),
            user: settings.user,
            block_cache_bytes: settings.block_cache.and_then(|megabytes| usize::try_from(megabytes << 20).ok()),
            search_index: settings.search_index.unwrap_or(true),
            search_documents: settings.search_documents.unwrap_or(true),
        })
    }

    /// Whether the node starts without this listener when its address cannot be bound.
    pub fn is_optional(&self, service: Service) -> bool {
        !service.is_required() && !self.configured_listeners.contains(&service)
    }

    /// Where the cluster port is bound: one address, since a node answers under the one it was reached at.
    pub fn cluster_bind(&self) -> SocketAddr {
        let given = self.listeners.get(&Service::Cluster).and_then(|addresses| addresses.first());
        given.copied().unwrap_or_else(|| SocketAddr::from(([0, 0, 0, 0], Service::Cluster.standard_port())))
    }

    /// The data directory alone, for commands that talk to a running node.
    ///
    /// # Errors
    /// As [`Self::settle`].
    pub fn data_directory(settings: Settings) -> Result<PathBuf, ConfigError> {
        Ok(with_file(settings)?.data.unwrap_or_else(defaults::data_for_commands))
    }
}

/// The cluster to join. A member needs no token: it starts without one, also when the file of the token was removed.
fn join(
    address: Option<HostPort>,
    token: Option<Token>,
    token_file: Option<PathBuf>,
    data: &Path,
) -> Result<Option<Join>, ConfigError> {
    let is_member = data.join(storage::IDENTITY_FILE).exists();
    let token = match (token, token_file) {
        (None, Some(path)) if !is_member || path.exists() => Some(token_in(path)?),
        (token, _) => token,
    };
    match (address, token) {
        (Some(address), Some(token)) => Ok(Some(Join { address, token })),
        (None, None) => Ok(None),
        _ if is_member => Ok(None),
        _ => {
            let reason =
                "join and token must be set together; get both on an existing node with: mailnode token create";
            Err(ConfigError::Contradiction(reason.to_owned()))
        }
    }
}

/// The settings over those of the file that they name.
pub fn with_file(settings: Settings) -> Result<Settings, ConfigError> {
    match settings.config.clone() {
        Some(path) => Ok(settings.over(file::read(&path)?)),
        None => Ok(settings),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;
    use mail_core::directory::routing::{Hop, Routing};
    use protocols_base::sasl::Password;

    #[derive(clap::Parser)]
    struct Line {
        #[command(flatten)]
        settings: Settings,
    }

    fn settle(flags: &[&str]) -> Result<Config, ConfigError> {
        Config::settle(Line::parse_from([&["mailnode"], flags].concat()).settings)
    }

    fn routing_of(config: &Config) -> std::sync::Arc<Routing> {
        mail_core::settings::Values::checked(&config.overrides.over(&BTreeMap::new())).unwrap().routing
    }

    fn login_for(config: &Config, recipient: &str) -> Option<(String, Password)> {
        let Hop::Host(relay) = routing_of(config).next_hop(None, recipient) else { panic!("{recipient} has no relay") };
        relay.login
    }

    #[test]
    fn a_flag_carries_every_kind_of_route() {
        let items = "relay:a.test=mx,rt@b.test=lmtp:unix:/run/rt,from:*=x:587,archive:*=all@b.test";
        let routing = routing_of(&settle(&["--route", items]).unwrap());
        assert_eq!(Vec::from_iter(routing.rules().iter().map(ToString::to_string)).join(","), items);
    }

    #[test]
    fn the_login_for_a_relay_is_read_from_its_file_and_never_shown() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let path = file.path().to_str().unwrap();
        std::fs::write(path, "ann\nsecret of ann\n").unwrap();
        let config = settle(&["--relay", "mx.test:587", "--relay-login", path]).unwrap();
        let login = Some(("ann".to_owned(), Password::new("secret of ann".to_owned())));
        assert_eq!(login_for(&config, "x@a.test"), login);
        assert!(!format!("{config:?}").contains("secret of ann"));
        assert!(settle(&["--relay-login", path]).unwrap_err().to_string().contains("requires relay"));
        let route_login = format!("mx.test:25={path}");
        let routes = ["--route", "a.test=mx.test:25,b.test=mx.test:26", "--route-login", &route_login];
        let config = settle(&routes).unwrap();
        assert_eq!((login_for(&config, "x@a.test"), login_for(&config, "x@b.test")), (login, None));
        assert!(settle(&routes[2..]).unwrap_err().to_string().contains("no route uses mx.test:25"));
        std::fs::write(path, "ann\n").unwrap();
        let wrong = settle(&["--relay", "mx.test:587", "--relay-login", path]).unwrap_err().to_string();
        assert!(wrong.contains(path) && wrong.contains("two lines"), "{wrong}");
    }

    #[test]
    fn flags_stand_over_the_file_and_defaults_fill_the_rest() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("mailnode.toml");
        std::fs::write(&file, "hostname = \"mail.example.org\"\nbind = \"192.0.2.1\"\nport-offset = 3\n").unwrap();
        let config = settle(&["--config", file.to_str().unwrap(), "--port-offset", "7"]).unwrap();
        assert_eq!((config.hostname.as_str(), config.name.as_str()), ("mail.example.org", "mail"));
        assert_eq!(config.domain, "example.org");
        assert_eq!(config.listeners[&Service::Smtp], ["192.0.2.1:32".parse().unwrap()]);
        assert_eq!(config.log_format, LogFormat::Text);
    }

    #[test]
    fn a_domain_has_one_route_and_a_family_one_source() {
        let routing = routing_of(
            &settle(&["--relay", "all.test:25", "--route", "a.test=x:25", "--route", "*.a.test=x:25"]).unwrap(),
        );
        assert_eq!((routing.rules().len(), routing.relay().unwrap().to_string()), (2, "all.test:25".to_owned()));
        let error = settle(&["--route", "a.test=x:25", "--route", "A.test=y:25"]).unwrap_err().to_string();
        assert!(error.contains("duplicate route for a.test"), "{error}");
        assert_eq!(settle(&["--source-address", "192.0.2.1,::1"]).unwrap().source_addresses.len(), 2);
        assert!(settle(&["--source-address", "192.0.2.1,192.0.2.2"]).unwrap_err().to_string().contains("one IPv4"));
    }

    #[test]
    fn half_a_certificate_is_refused() {
        let error = settle(&["--certificate", "/x.pem"]).unwrap_err();
        assert!(error.to_string().contains("private-key"));
        let error = settle(&["--join", "192.0.2.1:7025"]).unwrap_err();
        assert!(error.to_string().contains("token"));
        assert!(settle(&["--join", "192.0.2.1:7025", "--token", "MN1.a.b.c"]).unwrap().join.is_some());
    }

    #[test]
    fn a_token_may_come_from_a_file() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let flags = ["--join", "192.0.2.1:7025", "--token-file", file.path().to_str().unwrap()];
        std::fs::write(file.path(), "MN1.a.b.c\n").unwrap();
        assert_eq!(settle(&flags).unwrap().join.unwrap().token, Token("MN1.a.b.c".to_owned()));
        std::fs::write(file.path(), "se cret\n").unwrap();
        let error = settle(&flags).unwrap_err().to_string();
        assert!(error.contains("expected a token") && !error.contains("cret"), "{error}");
    }

    #[test]
    fn a_member_starts_when_its_token_was_removed() {
        let data = tempfile::tempdir().unwrap();
        let (path, file) = (data.path().to_str().unwrap(), data.path().join("token"));
        let flags = ["--data", path, "--join", "192.0.2.1:7025", "--token-file", file.to_str().unwrap()];
        assert!(settle(&flags).unwrap_err().to_string().contains("token"));
        std::fs::write(data.path().join(storage::IDENTITY_FILE), "x").unwrap();
        assert_eq!(settle(&flags).unwrap().join, None);
        assert_eq!(settle(&flags[..4]).unwrap().join, None);
        std::fs::write(&file, "MN1.a.b.c\n").unwrap();
        assert!(settle(&flags).unwrap().join.is_some());
    }

    #[test]
    fn a_member_starts_with_a_domain_that_a_new_cluster_cannot_have() {
        let data = tempfile::tempdir().unwrap();
        let with = |domain| settle(&["--data", data.path().to_str().unwrap(), "--domain", domain]);
        assert!(with("192.0.2.1").unwrap_err().to_string().contains("IP address"));
        assert!(with("my_lab.test").is_err());
        std::fs::write(data.path().join(storage::IDENTITY_FILE), "x").unwrap();
        assert_eq!(with("My_Lab.test").unwrap().domain, "my_lab.test");
    }

    #[test]
    fn metrics_stay_on_this_machine_unless_an_address_is_given() {
        let local = settle(&["--bind", "192.0.2.1", "--port-offset", "0"]).unwrap();
        assert_eq!(local.listeners[&Service::Metrics], ["127.0.0.1:7024".parse().unwrap()]);
        let given = settle(&["--metrics", "192.0.2.1:9"]).unwrap();
        assert_eq!(given.listeners[&Service::Metrics], ["192.0.2.1:9".parse().unwrap()]);
    }
}
