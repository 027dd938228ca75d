//! The settings as they are given: each optional, the same from flags, environment and file.

use super::acme::{self, AcmeFlags};
use super::listeners::Service;
use super::parse::{self, HostPort, LogFormat, Token};
use super::shared::SharedFlags;
use crate::terminal::Destructive;
use ipnet::IpNet;
use mail_core::settings::section::{CLUSTER, INBOUND, OUTBOUND, STORAGE, TLS};
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

// Headings in `--help` and in docs/reference/configuration.md.
const GLOBAL: &str = "Global options";
const NODE: &str = "Node";
const NETWORK: &str = "Network";
const MONITORING: &str = "Logging and metrics";

/// Settings of one source. Each flag has an environment variable `MAILNODE_…` and a TOML key of the same name.
#[derive(Clone, Debug, Default, PartialEq, clap::Args)]
pub struct Settings {
    /// Data directory [default: ./mailnode-data; commands fall back to /var/lib/mailnode]
    #[arg(help_heading = GLOBAL)]
    #[arg(long, value_name = "DIR", env = "MAILNODE_DATA", hide_env = true, global = true)]
    pub data: Option<PathBuf>,
    /// TOML configuration file [default: /etc/mailnode/mailnode.toml for a node in /var/lib/mailnode]
    #[arg(help_heading = GLOBAL)]
    #[arg(long, value_name = "FILE", env = "MAILNODE_CONFIG", hide_env = true, global = true)]
    pub config: Option<PathBuf>,
    /// Name of this node in the cluster [default: the first label of the host name]
    #[arg(help_heading = NODE)]
    #[arg(long, value_name = "NODE", env = "MAILNODE_NAME", hide_env = true, value_parser = parse::name)]
    pub name: Option<String>,
    /// Host name used in greetings and Received headers [default: the system host name]
    #[arg(help_heading = NODE)]
    #[arg(long, value_name = "HOST", env = "MAILNODE_HOSTNAME", hide_env = true, value_parser = parse::hostname)]
    pub hostname: Option<String>,
    /// First local domain, created at the first start [default: the domain of the host name, or localhost]
    #[arg(help_heading = NODE)]
    #[arg(long, value_name = "DOMAIN", env = "MAILNODE_DOMAIN", hide_env = true, value_parser = parse::domain)]
    pub domain: Option<String>,
    /// User to switch to when started as root, as NAME or NAME:GROUP [default: mailnode, if that user exists]
    #[arg(help_heading = NODE)]
    #[arg(long, value_name = "USER", env = "MAILNODE_USER", hide_env = true, value_parser = parse::user)]
    pub user: Option<String>,
    /// Socket of the privileged PAM helper, used if it exists [default: /run/mailnode-pam.socket]
    #[arg(help_heading = NODE)]
    #[arg(long, value_name = "SOCKET", env = "MAILNODE_PAM_SOCKET", hide_env = true)]
    pub pam_socket: Option<PathBuf>,
    /// Address to listen on; may be repeated [default: all addresses]
    #[arg(help_heading = NETWORK)]
    #[arg(long, value_name = "ADDR", env = "MAILNODE_BIND", hide_env = true, value_delimiter = ',', value_parser = parse::address)]
    pub bind: Option<Vec<IpAddr>>,
    /// Offset added to every standard port [default: 0 for root, otherwise 10000]
    #[arg(help_heading = NETWORK)]
    #[arg(long, value_name = "N", env = "MAILNODE_PORT_OFFSET", hide_env = true, value_parser = parse::port_offset)]
    pub port_offset: Option<u16>,
    /// Listen on free ports chosen by the system, and write them to listeners.json in the data directory
    #[arg(help_heading = NETWORK)]
    #[arg(long, env = "MAILNODE_EPHEMERAL_PORTS", hide_env = true)]
    pub ephemeral_ports: bool,
    /// DNS resolver [default: the system resolver]
    #[arg(help_heading = NETWORK)]
    #[arg(long, value_name = "ADDR:PORT", env = "MAILNODE_DNS", hide_env = true, value_parser = parse::socket_address)]
    pub dns: Option<SocketAddr>,
    /// Network of load balancers that send a PROXY protocol header; may be repeated
    #[arg(help_heading = NETWORK)]
    #[arg(long, value_name = "NET", env = "MAILNODE_PROXY_PROTOCOL_FROM", hide_env = true, value_delimiter = ',', value_parser = parse::network)]
    pub proxy_protocol_from: Option<Vec<IpNet>>,
    /// Network of HTTP proxies whose X-Forwarded-For header is trusted; may be repeated
    #[arg(help_heading = NETWORK)]
    #[arg(long, value_name = "NET", env = "MAILNODE_FORWARDED_FROM", hide_env = true, value_delimiter = ',', value_parser = parse::network)]
    pub forwarded_from: Option<Vec<IpNet>>,
    /// Private network that JMAP push and calendar subscriptions may reach; may be repeated
    #[arg(help_heading = NETWORK)]
    #[arg(long, value_name = "NET", env = "MAILNODE_PUSH_NETWORKS", hide_env = true, value_delimiter = ',', value_parser = parse::network)]
    pub push_networks: Option<Vec<IpNet>>,
    /// Certificate chain (PEM) [default: self-signed, generated at the first start]
    #[arg(help_heading = TLS)]
    #[arg(long, value_name = "FILE", env = "MAILNODE_CERTIFICATE", hide_env = true)]
    pub certificate: Option<PathBuf>,
    /// Private key for the certificate (PEM)
    #[arg(help_heading = TLS)]
    #[arg(long, value_name = "FILE", env = "MAILNODE_PRIVATE_KEY", hide_env = true)]
    pub private_key: Option<PathBuf>,
    /// Order and renew certificates for the whole cluster; accepts the CA's terms of service
    #[arg(help_heading = acme::HEADING)]
    #[arg(long, env = "MAILNODE_ACME", hide_env = true)]
    pub acme: bool,
    /// How they are ordered
    #[command(flatten)]
    pub acme_flags: AcmeFlags,
    /// Serve the http-01 challenges that another client, such as certbot, writes to this webroot
    #[arg(help_heading = acme::HEADING)]
    #[arg(long, env = "MAILNODE_ACME_WEBROOT", hide_env = true, value_name = "DIR")]
    pub acme_webroot: Option<PathBuf>,
    /// Cluster port of an existing node to join; ignored if the data directory already belongs to a cluster
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "HOST:PORT", env = "MAILNODE_JOIN", hide_env = true, value_parser = parse::host_port)]
    pub join: Option<HostPort>,
    /// Join token from `mailnode token create`; prefer MAILNODE_TOKEN or --token-file, since other users can see flags
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "TOKEN", env = "MAILNODE_TOKEN", hide_env = true, value_parser = parse::token)]
    pub token: Option<Token>,
    /// File that contains the join token
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "FILE", env = "MAILNODE_TOKEN_FILE", hide_env = true, conflicts_with = "token")]
    pub token_file: Option<PathBuf>,
    /// Join as a witness, which votes and holds mail only until the full nodes have it; ignored if the data directory
    /// already belongs to a cluster
    #[arg(help_heading = CLUSTER)]
    #[arg(long, env = "MAILNODE_WITNESS", hide_env = true)]
    pub witness: bool,
    /// Address at which other nodes reach this node's cluster port [default: the address of --bind, or else the
    /// host name]
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "HOST:PORT", env = "MAILNODE_ADVERTISE", hide_env = true, value_parser = parse::host_port)]
    pub advertise: Option<HostPort>,
    /// Site or rack whose nodes may fail together; at each start it replaces what `node zone` has set [default: keep
    /// the current zone]
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "NAME", env = "MAILNODE_ZONE", hide_env = true, value_parser = parse::zone)]
    pub zone: Option<String>,
    /// File outside the data directory that records cluster membership; if it exists, an empty data directory is an
    /// error instead of a new cluster
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "FILE", env = "MAILNODE_CLUSTER_MARKER", hide_env = true)]
    pub cluster_marker: Option<PathBuf>,
    /// Create a new cluster even though the cluster marker exists; use for one start only
    #[arg(help_heading = CLUSTER)]
    #[arg(long, env = "MAILNODE_NEW_CLUSTER", hide_env = true, conflicts_with = "join", add = Destructive)]
    pub new_cluster: bool,
    /// Bandwidth limit for sending data to replicas that are catching up, in megabytes per second
    /// [default: 64 while this node is busy with mail, otherwise none]
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "MB", env = "MAILNODE_CATCH_UP_RATE", hide_env = true, value_parser = parse::megabytes)]
    pub catch_up_rate: Option<u64>,
    /// This node's own values for settings of the cluster.
    #[command(flatten)]
    pub shared: SharedFlags,
    /// Copy messages that users move into or out of Junk to DIR/junk and DIR/ham, for training with sa-learn or rspamc
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "DIR", env = "MAILNODE_JUNK_TRAINING", hide_env = true)]
    pub junk_training: Option<PathBuf>,
    /// Source address for outgoing mail, at most one IPv4 and one IPv6; a family without an address is not used.
    /// 0.0.0.0 and :: let the system choose, so 0.0.0.0 alone disables IPv6 [default: 0.0.0.0,::]
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "ADDR", env = "MAILNODE_SOURCE_ADDRESS", hide_env = true, value_delimiter = ',', value_parser = parse::address)]
    pub source_address: Option<Vec<IpAddr>>,
    /// Size of the database block cache in megabytes [default: 1/192 of system memory, between 32 and 1024]
    #[arg(help_heading = STORAGE)]
    #[arg(long, value_name = "MB", env = "MAILNODE_BLOCK_CACHE", hide_env = true, value_parser = parse::cache_megabytes)]
    pub block_cache: Option<u64>,
    /// Keep a full-text index on this node; without it, searches scan messages [default: true]
    #[arg(help_heading = STORAGE)]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_SEARCH_INDEX", hide_env = true)]
    pub search_index: Option<bool>,
    /// Index the text of attached PDF, Office and OpenDocument files; needs --search-index [default: true]
    #[arg(help_heading = STORAGE)]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_SEARCH_DOCUMENTS", hide_env = true)]
    pub search_documents: Option<bool>,
    /// How often this node checks all its stored mail for damage, such as 7d, or "never" [default: 30d]
    #[arg(help_heading = STORAGE)]
    #[arg(long, value_name = "TIME", env = "MAILNODE_SCRUB_INTERVAL", hide_env = true)]
    #[arg(value_parser = parse::scrub_interval)]
    pub scrub_interval: Option<Duration>,
    /// Log format: text or json [default: text]
    #[arg(help_heading = MONITORING)]
    #[arg(long, value_name = "FORMAT", env = "MAILNODE_LOG_FORMAT", hide_env = true, value_parser = parse::log_format)]
    pub log_format: Option<LogFormat>,
    /// Address of the metrics endpoint [default: 127.0.0.1, port 7024 plus the port offset]
    #[arg(help_heading = MONITORING)]
    #[arg(long, value_name = "ADDR:PORT", env = "MAILNODE_METRICS", hide_env = true, value_parser = parse::socket_address)]
    pub metrics: Option<SocketAddr>,
    /// Addresses of single services: only in the file, table `[listeners]`.
    #[arg(skip)]
    pub listeners: BTreeMap<Service, Vec<SocketAddr>>,
}

impl Settings {
    /// These settings, and where they are silent those of `base`.
    pub fn over(self, base: Settings) -> Settings {
        Settings {
            data: self.data.or(base.data),
            config: self.config,
            name: self.name.or(base.name),
            hostname: self.hostname.or(base.hostname),
            domain: self.domain.or(base.domain),
            bind: self.bind.or(base.bind),
            port_offset: self.port_offset.or(base.port_offset),
            ephemeral_ports: self.ephemeral_ports || base.ephemeral_ports,
            shared: self.shared.over(base.shared),
            source_address: self.source_address.or(base.source_address),
            dns: self.dns.or(base.dns),
            junk_training: self.junk_training.or(base.junk_training),
            join: self.join.or(base.join),
            // One source says both or neither: a file named on the command line stands over a token in the file.
            token: if self.token_file.is_some() { None } else { self.token.clone().or(base.token) },
            token_file: if self.token.is_some() { None } else { self.token_file.or(base.token_file) },
            witness: self.witness || base.witness,
            new_cluster: self.new_cluster,
            cluster_marker: self.cluster_marker.or(base.cluster_marker),
            pam_socket: self.pam_socket.or(base.pam_socket),
            advertise: self.advertise.or(base.advertise),
            zone: self.zone.or(base.zone),
            proxy_protocol_from: self.proxy_protocol_from.or(base.proxy_protocol_from),
            forwarded_from: self.forwarded_from.or(base.forwarded_from),
            push_networks: self.push_networks.or(base.push_networks),
            log_format: self.log_format.or(base.log_format),
            acme: self.acme || base.acme,
            acme_flags: self.acme_flags.over(base.acme_flags),
            acme_webroot: self.acme_webroot.or(base.acme_webroot),
            certificate: self.certificate.or(base.certificate),
            private_key: self.private_key.or(base.private_key),
            catch_up_rate: self.catch_up_rate.or(base.catch_up_rate),
            scrub_interval: self.scrub_interval.or(base.scrub_interval),
            block_cache: self.block_cache.or(base.block_cache),
            search_index: self.search_index.or(base.search_index),
            search_documents: self.search_documents.or(base.search_documents),
            metrics: self.metrics.or(base.metrics),
            user: self.user.or(base.user),
            listeners: if self.listeners.is_empty() { base.listeners } else { self.listeners },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Args;

    #[test]
    fn every_flag_has_a_variable_of_its_name() {
        let command = Settings::augment_args(clap::Command::new("mailnode"));
        let arguments: Vec<_> = command.get_arguments().collect();
        assert!(arguments.len() > 20);
        for argument in arguments {
            let expected = format!("MAILNODE_{}", argument.get_id().as_str().to_uppercase().replace('-', "_"));
            assert_eq!(argument.get_env().and_then(|name| name.to_str()), Some(expected.as_str()));
        }
    }
}
