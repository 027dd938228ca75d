//! The settings as they are given: each optional, the same from flags, environment and file.

use super::filter::FilterAddress;
use super::listeners::Service;
use super::parse::{self, BlockList, HostPort, LogFormat, Token};
use super::relay::Route;
use ipnet::IpNet;
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

// Headings in `--help` and in docs/reference/configuration.md.
const GLOBAL: &str = "Global options";
const NODE: &str = "Node";
const NETWORK: &str = "Network";
const TLS: &str = "TLS and authentication";
const CLUSTER: &str = "Cluster";
const INBOUND: &str = "Incoming mail and spam filtering";
const OUTBOUND: &str = "Outgoing mail";
const REPORTS: &str = "DMARC and TLS reports";
const STORAGE: &str = "Storage";
const MONITORING: &str = "Logging and metrics";

/// Settings of one source. Each flag has an environment variable `MAILNODE_…` and a TOML key of the same name.
#[derive(Clone, Debug, Default, PartialEq, clap::Args)]
pub struct Settings {
    /// Data directory [default: ./mailnode-data; commands fall back to /var/lib/mailnode]
    #[arg(help_heading = GLOBAL)]
    #[arg(long, value_name = "DIR", env = "MAILNODE_DATA", hide_env = true, global = true)]
    pub data: Option<PathBuf>,
    /// TOML configuration file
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
    /// Private network that JMAP push notifications may be sent to; may be repeated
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
    /// Offer SCRAM-SHA-256-PLUS (TLS channel binding); clients that only support tls-unique will fail to log in
    #[arg(help_heading = TLS)]
    #[arg(long, env = "MAILNODE_CHANNEL_BINDING", hide_env = true)]
    pub channel_binding: bool,
    /// Offer SCRAM-SHA-1 in IMAP for old clients. It works after the account's next password change or PLAIN login
    #[arg(help_heading = TLS)]
    #[arg(long, env = "MAILNODE_SCRAM_SHA1", hide_env = true)]
    pub scram_sha1: bool,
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
    /// Address at which other nodes reach this node's cluster port [default: detected when connecting]
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "HOST:PORT", env = "MAILNODE_ADVERTISE", hide_env = true, value_parser = parse::host_port)]
    pub advertise: Option<HostPort>,
    /// File outside the data directory that records cluster membership; if it exists, an empty data directory is an
    /// error instead of a new cluster
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "FILE", env = "MAILNODE_CLUSTER_MARKER", hide_env = true)]
    pub cluster_marker: Option<PathBuf>,
    /// Create a new cluster even though the cluster marker exists; use for one start only
    #[arg(help_heading = CLUSTER)]
    #[arg(long, env = "MAILNODE_NEW_CLUSTER", hide_env = true, conflicts_with = "join")]
    pub new_cluster: bool,
    /// Bandwidth limit for sending data to replicas that are catching up, in megabytes per second [default: 64]
    #[arg(help_heading = CLUSTER)]
    #[arg(long, value_name = "MB", env = "MAILNODE_CATCH_UP_RATE", hide_env = true, value_parser = parse::megabytes)]
    pub catch_up_rate: Option<u64>,
    /// Milter at HOST:PORT or unix:PATH; prefix with "optional:" to accept mail when it fails; may be repeated
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "ADDRESS", env = "MAILNODE_MILTER", hide_env = true, value_delimiter = ',')]
    pub milter: Option<Vec<FilterAddress>>,
    /// DNS blocklist, such as zen.spamhaus.org; listed hosts are rejected, or scored if POINTS is given; may be
    /// repeated
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "ZONE[=POINTS]", env = "MAILNODE_DNSBL", hide_env = true, value_delimiter = ',', value_parser = parse::block_list)]
    pub dnsbl: Option<Vec<BlockList>>,
    /// DNS allowlist that overrides --dnsbl, such as list.dnswl.org; may be repeated
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "ZONE", env = "MAILNODE_DNSWL", hide_env = true, value_delimiter = ',', value_parser = parse::hostname)]
    pub dnswl: Option<Vec<String>>,
    /// Greylist unknown hosts for one minute
    #[arg(help_heading = INBOUND)]
    #[arg(long, env = "MAILNODE_GREYLIST", hide_env = true)]
    pub greylist: bool,
    /// Reject mail from hosts without forward-confirmed reverse DNS
    #[arg(help_heading = INBOUND)]
    #[arg(long, env = "MAILNODE_REQUIRE_REVERSE_DNS", hide_env = true)]
    pub require_reverse_dns: bool,
    /// Delay the greeting on port 25 and reject clients that talk before it [default: 0]
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "SECONDS", env = "MAILNODE_GREETING_DELAY", hide_env = true, value_parser = parse::greeting_delay)]
    pub greeting_delay: Option<u64>,
    /// Record SPF, DKIM and DMARC results in each message, but do not enforce DMARC policies
    #[arg(help_heading = INBOUND)]
    #[arg(long, env = "MAILNODE_DMARC_OBSERVE_ONLY", hide_env = true)]
    pub dmarc_observe_only: bool,
    /// Domain whose ARC seals are trusted, such as a mailing list's; may be repeated
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "DOMAIN", env = "MAILNODE_TRUSTED_FORWARDER", hide_env = true, value_delimiter = ',', value_parser = parse::hostname)]
    pub trusted_forwarder: Option<Vec<String>>,
    /// Spam score at which incoming mail is filed in Junk, such as 5 [default: no scoring]
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "POINTS", env = "MAILNODE_JUNK_SCORE", hide_env = true, value_parser = parse::points)]
    pub junk_score: Option<u32>,
    /// Spam score at which incoming mail is held in the queue for review [default: never]
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "POINTS", env = "MAILNODE_QUARANTINE_SCORE", hide_env = true, value_parser = parse::points)]
    pub quarantine_score: Option<u32>,
    /// Spam score at which incoming mail is rejected [default: never]
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "POINTS", env = "MAILNODE_REJECT_SCORE", hide_env = true, value_parser = parse::points)]
    pub reject_score: Option<u32>,
    /// Copy messages that users move into or out of Junk to DIR/junk and DIR/ham, for training with sa-learn or rspamc
    #[arg(help_heading = INBOUND)]
    #[arg(long, value_name = "DIR", env = "MAILNODE_JUNK_TRAINING", hide_env = true)]
    pub junk_training: Option<PathBuf>,
    /// Send all outgoing mail through this host instead of looking up MX records
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "HOST:PORT", env = "MAILNODE_RELAY", hide_env = true, value_parser = parse::host_port)]
    pub relay: Option<HostPort>,
    /// File with the relay's user name and password on two lines; requires TLS with a valid certificate, except on
    /// loopback
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "FILE", env = "MAILNODE_RELAY_LOGIN", hide_env = true)]
    pub relay_login: Option<PathBuf>,
    /// Send mail for DOMAIN (or *.DOMAIN for subdomains) to this host; prefix HOST with "lmtp:" for LMTP; may be
    /// repeated
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "DOMAIN=HOST:PORT", env = "MAILNODE_ROUTE", hide_env = true, value_delimiter = ',')]
    pub route: Option<Vec<Route>>,
    /// Credentials file for a --route host, in the format of --relay-login; may be repeated
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "HOST:PORT=FILE", env = "MAILNODE_ROUTE_LOGIN", hide_env = true, value_delimiter = ',', value_parser = parse::host_login)]
    pub route_login: Option<Vec<(HostPort, PathBuf)>>,
    /// Source address for outgoing mail, at most one IPv4 and one IPv6; a family without an address is not used.
    /// 0.0.0.0 and :: let the system choose, so 0.0.0.0 alone disables IPv6 [default: 0.0.0.0,::]
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "ADDR", env = "MAILNODE_SOURCE_ADDRESS", hide_env = true, value_delimiter = ',', value_parser = parse::address)]
    pub source_address: Option<Vec<IpAddr>>,
    /// Enforce DANE (TLSA records); requires a resolver that returns DNSSEC signatures
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, env = "MAILNODE_DANE", hide_env = true)]
    pub dane: bool,
    /// Add an ARC seal to mail that aliases forward to other servers
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, env = "MAILNODE_ARC_SEAL", hide_env = true)]
    pub arc_seal: bool,
    /// Rotate DKIM keys after this many days; new keys sign once their records are published [default: never]
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "DAYS", env = "MAILNODE_DKIM_ROTATION", hide_env = true, value_parser = parse::key_days)]
    pub dkim_rotation: Option<Duration>,
    /// Maximum recipients per account and hour, in submission and JMAP on all nodes together; 0 for no limit [default: 2000]
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "N", env = "MAILNODE_RECIPIENTS_PER_HOUR", hide_env = true, value_parser = parse::number)]
    pub recipients_per_hour: Option<u32>,
    /// Delay before the first retry of a deferred message [default: 300]
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "SECONDS", env = "MAILNODE_QUEUE_RETRY_FIRST", hide_env = true, value_parser = parse::seconds)]
    pub queue_retry_first: Option<u64>,
    /// How long to retry a message before bouncing it, such as 5d or 36h [default: 5d]
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "TIME", env = "MAILNODE_QUEUE_EXPIRY", hide_env = true, value_parser = parse::duration)]
    pub queue_expiry: Option<Duration>,
    /// Delay before a "delivery delayed" notice is sent, or "never" [default: 4h]
    #[arg(help_heading = OUTBOUND)]
    #[arg(long, value_name = "TIME", env = "MAILNODE_QUEUE_DELAY_NOTICE", hide_env = true, value_parser = parse::duration_or_never)]
    pub queue_delay_notice: Option<Duration>,
    /// Send daily DMARC aggregate reports to domains that request them [default: true]
    #[arg(help_heading = REPORTS)]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_DMARC_REPORTS", hide_env = true)]
    pub dmarc_reports: Option<bool>,
    /// Send daily TLS reports (TLS-RPT) to domains that request them [default: true]
    #[arg(help_heading = REPORTS)]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_TLS_REPORTS", hide_env = true)]
    pub tls_reports: Option<bool>,
    /// Local address that receives reports; published by `mailnode dns` and read by `mailnode reports list`
    #[arg(help_heading = REPORTS)]
    #[arg(long, value_name = "ADDRESS", env = "MAILNODE_REPORT_ADDRESS", hide_env = true, value_parser = parse::mail_address)]
    pub report_address: Option<String>,
    /// Size of the database block cache in megabytes [default: 1/192 of system memory, between 32 and 1024]
    #[arg(help_heading = STORAGE)]
    #[arg(long, value_name = "MB", env = "MAILNODE_BLOCK_CACHE", hide_env = true, value_parser = parse::cache_megabytes)]
    pub block_cache: Option<u64>,
    /// Keep a full-text index on this node; without it, searches scan messages [default: true]
    #[arg(help_heading = STORAGE)]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_SEARCH_INDEX", hide_env = true)]
    pub search_index: Option<bool>,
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
            relay: self.relay.or(base.relay),
            relay_login: self.relay_login.or(base.relay_login),
            route: self.route.or(base.route),
            route_login: self.route_login.or(base.route_login),
            source_address: self.source_address.or(base.source_address),
            dmarc_observe_only: self.dmarc_observe_only || base.dmarc_observe_only,
            tls_reports: self.tls_reports.or(base.tls_reports),
            dmarc_reports: self.dmarc_reports.or(base.dmarc_reports),
            report_address: self.report_address.or(base.report_address),
            dane: self.dane || base.dane,
            arc_seal: self.arc_seal || base.arc_seal,
            channel_binding: self.channel_binding || base.channel_binding,
            scram_sha1: self.scram_sha1 || base.scram_sha1,
            recipients_per_hour: self.recipients_per_hour.or(base.recipients_per_hour),
            dns: self.dns.or(base.dns),
            milter: self.milter.or(base.milter),
            dnsbl: self.dnsbl.or(base.dnsbl),
            dnswl: self.dnswl.or(base.dnswl),
            junk_training: self.junk_training.or(base.junk_training),
            trusted_forwarder: self.trusted_forwarder.or(base.trusted_forwarder),
            junk_score: self.junk_score.or(base.junk_score),
            quarantine_score: self.quarantine_score.or(base.quarantine_score),
            reject_score: self.reject_score.or(base.reject_score),
            dkim_rotation: self.dkim_rotation.or(base.dkim_rotation),
            greylist: self.greylist || base.greylist,
            require_reverse_dns: self.require_reverse_dns || base.require_reverse_dns,
            greeting_delay: self.greeting_delay.or(base.greeting_delay),
            join: self.join.or(base.join),
            // One source says both or neither: a file named on the command line stands over a token in the file.
            token: if self.token_file.is_some() { None } else { self.token.clone().or(base.token) },
            token_file: if self.token.is_some() { None } else { self.token_file.or(base.token_file) },
            new_cluster: self.new_cluster,
            cluster_marker: self.cluster_marker.or(base.cluster_marker),
            advertise: self.advertise.or(base.advertise),
            proxy_protocol_from: self.proxy_protocol_from.or(base.proxy_protocol_from),
            forwarded_from: self.forwarded_from.or(base.forwarded_from),
            push_networks: self.push_networks.or(base.push_networks),
            log_format: self.log_format.or(base.log_format),
            certificate: self.certificate.or(base.certificate),
            private_key: self.private_key.or(base.private_key),
            queue_retry_first: self.queue_retry_first.or(base.queue_retry_first),
            queue_expiry: self.queue_expiry.or(base.queue_expiry),
            queue_delay_notice: self.queue_delay_notice.or(base.queue_delay_notice),
            catch_up_rate: self.catch_up_rate.or(base.catch_up_rate),
            scrub_interval: self.scrub_interval.or(base.scrub_interval),
            block_cache: self.block_cache.or(base.block_cache),
            search_index: self.search_index.or(base.search_index),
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
            let expected = format!("MAILNODE_{}", argument.get_id().as_str().to_uppercase());
            assert_eq!(argument.get_env().and_then(|name| name.to_str()), Some(expected.as_str()));
        }
    }
}
