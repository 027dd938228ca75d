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

/// Settings of one source. Each flag has an environment variable `MAILNODE_…` and a TOML key of the same name.
#[derive(Clone, Debug, Default, PartialEq, clap::Args)]
#[command(next_help_heading = "Options of the node (each also as MAILNODE_… in the environment)")]
pub struct Settings {
    /// Data directory [default: ./mailnode-data; commands also find a service's /var/lib/mailnode]
    #[arg(long, value_name = "DIR", env = "MAILNODE_DATA", hide_env = true, global = true)]
    pub data: Option<PathBuf>,
    /// TOML file with settings of the same names
    #[arg(long, value_name = "FILE", env = "MAILNODE_CONFIG", hide_env = true, global = true)]
    pub config: Option<PathBuf>,
    /// Name of this node in the cluster [default: the host name's first part]
    #[arg(long, value_name = "NODE", env = "MAILNODE_NAME", hide_env = true, value_parser = parse::name)]
    pub name: Option<String>,
    /// Name said in greetings and Received fields [default: the machine's]
    #[arg(long, value_name = "HOST", env = "MAILNODE_HOSTNAME", hide_env = true, value_parser = parse::hostname)]
    pub hostname: Option<String>,
    /// First local domain, made at the first start [default: the host name's domain, else localhost]
    #[arg(long, value_name = "DOMAIN", env = "MAILNODE_DOMAIN", hide_env = true, value_parser = parse::domain)]
    pub domain: Option<String>,
    /// Address to listen on; may be repeated [default: all]
    #[arg(long, value_name = "ADDR", env = "MAILNODE_BIND", hide_env = true, value_delimiter = ',', value_parser = parse::address)]
    pub bind: Option<Vec<IpAddr>>,
    /// Added to every standard port [default: 0 for root, else 10000]
    #[arg(long, value_name = "N", env = "MAILNODE_PORT_OFFSET", hide_env = true, value_parser = parse::port_offset)]
    pub port_offset: Option<u16>,
    /// Listen on free ports that the system chooses; they are written to DIR/listeners.json
    #[arg(long, env = "MAILNODE_EPHEMERAL_PORTS", hide_env = true)]
    pub ephemeral_ports: bool,
    /// Send all outgoing mail to this host instead of looking up MX records
    #[arg(long, value_name = "HOST:PORT", env = "MAILNODE_RELAY", hide_env = true, value_parser = parse::host_port)]
    pub relay: Option<HostPort>,
    /// Send mail for DOMAIN, or *.DOMAIN for the names below it, to this host; with "lmtp:" in front of HOST by LMTP; may be repeated
    #[arg(long, value_name = "DOMAIN=HOST:PORT", env = "MAILNODE_ROUTE", hide_env = true, value_delimiter = ',')]
    pub route: Option<Vec<Route>>,
    /// File with the user name and the password for a host that --route names, as --relay-login for the relay; may be repeated
    #[arg(long, value_name = "HOST:PORT=FILE", env = "MAILNODE_ROUTE_LOGIN", hide_env = true, value_delimiter = ',', value_parser = parse::host_login)]
    pub route_login: Option<Vec<(HostPort, PathBuf)>>,
    /// Address of this machine that outgoing mail comes from, one IPv4 and one IPv6 address at most; a family without one is not used.
    /// 0.0.0.0 and :: let the system choose, so 0.0.0.0 alone switches IPv6 off [default: 0.0.0.0,::]
    #[arg(long, value_name = "ADDR", env = "MAILNODE_SOURCE_ADDRESS", hide_env = true, value_delimiter = ',', value_parser = parse::address)]
    pub source_address: Option<Vec<IpAddr>>,
    /// Report the results of SPF, DKIM and DMARC in each message, but refuse and sort nothing by the policies of other domains
    #[arg(long, env = "MAILNODE_DMARC_OBSERVE_ONLY", hide_env = true)]
    pub dmarc_observe_only: bool,
    /// Whether domains that ask for it get a daily report on the TLS of sessions with their mail hosts [default: true]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_TLS_REPORTS", hide_env = true)]
    pub tls_reports: Option<bool>,
    /// Whether domains that ask for it get a daily report on mail that came in their name [default: true]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_DMARC_REPORTS", hide_env = true)]
    pub dmarc_reports: Option<bool>,
    /// Local address for the reports of other hosts, which `mailnode reports list` shows and `mailnode dns` publishes
    #[arg(long, value_name = "ADDRESS", env = "MAILNODE_REPORT_ADDRESS", hide_env = true, value_parser = parse::mail_address)]
    pub report_address: Option<String>,
    /// Heed the signed TLSA records of other mail hosts (DANE); needs a name server that passes DNSSEC signatures on
    #[arg(long, env = "MAILNODE_DANE", hide_env = true)]
    pub dane: bool,
    /// File with the user name and the password for the relay, a line each; the relay must then speak TLS with a valid certificate, unless it is on loopback
    #[arg(long, value_name = "FILE", env = "MAILNODE_RELAY_LOGIN", hide_env = true)]
    pub relay_login: Option<PathBuf>,
    /// Recipients to which an account may send within an hour by submission to this node; 0 is no limit [default: 2000]
    #[arg(long, value_name = "N", env = "MAILNODE_RECIPIENTS_PER_HOUR", hide_env = true, value_parser = parse::number)]
    pub recipients_per_hour: Option<u32>,
    /// DNS resolver to ask instead of the system's
    #[arg(long, value_name = "ADDR:PORT", env = "MAILNODE_DNS", hide_env = true, value_parser = parse::socket_address)]
    pub dns: Option<SocketAddr>,
    /// Content filter that speaks the milter protocol, as HOST:PORT or unix:PATH; with "optional:" in front, mail is accepted without it
    /// when it fails; may be repeated
    #[arg(long, value_name = "ADDRESS", env = "MAILNODE_MILTER", hide_env = true, value_delimiter = ',')]
    pub milter: Option<Vec<FilterAddress>>,
    /// Seal mail that aliases lead on to other servers with what this cluster has found of its sender (ARC)
    #[arg(long, env = "MAILNODE_ARC_SEAL", hide_env = true)]
    pub arc_seal: bool,
    /// Offer logins that are bound to the TLS connection (SCRAM-SHA-256-PLUS); clients that know only tls-unique fail then
    #[arg(long, env = "MAILNODE_CHANNEL_BINDING", hide_env = true)]
    pub channel_binding: bool,
    /// Offer SCRAM-SHA-1 in IMAP, for old clients; a password works with it once it was set or used by PLAIN with this option
    #[arg(long, env = "MAILNODE_SCRAM_SHA1", hide_env = true)]
    pub scram_sha1: bool,
    /// DNS list of hosts whose mail is refused, such as zen.spamhaus.org, or gets points; may be repeated
    #[arg(long, value_name = "ZONE[=POINTS]", env = "MAILNODE_DNSBL", hide_env = true, value_delimiter = ',', value_parser = parse::block_list)]
    pub dnsbl: Option<Vec<BlockList>>,
    /// DNS list of hosts that are never refused because of --dnsbl, such as list.dnswl.org; may be repeated
    #[arg(long, value_name = "ZONE", env = "MAILNODE_DNSWL", hide_env = true, value_delimiter = ',', value_parser = parse::hostname)]
    pub dnswl: Option<Vec<String>>,
    /// Domain whose ARC seal vouches for mail that it forwards, such as a mailing list's; may be repeated
    #[arg(long, value_name = "DOMAIN", env = "MAILNODE_TRUSTED_FORWARDER", hide_env = true, value_delimiter = ',', value_parser = parse::hostname)]
    pub trusted_forwarder: Option<Vec<String>>,
    /// Copy messages that users move to or from Junk into DIR/junk and DIR/ham, for sa-learn or rspamc to learn from
    #[arg(long, value_name = "DIR", env = "MAILNODE_JUNK_TRAINING", hide_env = true)]
    pub junk_training: Option<PathBuf>,
    /// Points from which mail of other hosts goes to Junk, such as 5 [default: none are counted]
    #[arg(long, value_name = "POINTS", env = "MAILNODE_JUNK_SCORE", hide_env = true, value_parser = parse::points)]
    pub junk_score: Option<u32>,
    /// Points from which such mail is held in the queue for an operator [default: never]
    #[arg(long, value_name = "POINTS", env = "MAILNODE_QUARANTINE_SCORE", hide_env = true, value_parser = parse::points)]
    pub quarantine_score: Option<u32>,
    /// Points from which such mail is rejected [default: never]
    #[arg(long, value_name = "POINTS", env = "MAILNODE_REJECT_SCORE", hide_env = true, value_parser = parse::points)]
    pub reject_score: Option<u32>,
    /// Make new DKIM keys after so many days; they sign once their records are published [default: never]
    #[arg(long, value_name = "DAYS", env = "MAILNODE_DKIM_ROTATION", hide_env = true, value_parser = parse::key_days)]
    pub dkim_rotation: Option<Duration>,
    /// Ask hosts that nobody has heard of to try again a minute later (greylisting)
    #[arg(long, env = "MAILNODE_GREYLIST", hide_env = true)]
    pub greylist: bool,
    /// Refuse mail of hosts whose address has no name in the DNS that leads back to it
    #[arg(long, env = "MAILNODE_REQUIRE_REVERSE_DNS", hide_env = true)]
    pub require_reverse_dns: bool,
    /// Seconds by which the greeting on port 25 is held back: hosts that do not wait for it are refused [default: 0]
    #[arg(long, value_name = "SECONDS", env = "MAILNODE_GREETING_DELAY", hide_env = true, value_parser = parse::greeting_delay)]
    pub greeting_delay: Option<u64>,
    /// Join the cluster of the node with this cluster port; a data directory that belongs to one just starts
    #[arg(long, value_name = "HOST:PORT", env = "MAILNODE_JOIN", hide_env = true, value_parser = parse::host_port)]
    pub join: Option<HostPort>,
    /// The token from `mailnode token create`; others can see the flag, so give it as MAILNODE_TOKEN or --token-file
    #[arg(long, value_name = "TOKEN", env = "MAILNODE_TOKEN", hide_env = true, value_parser = parse::token)]
    pub token: Option<Token>,
    /// A file that holds the token
    #[arg(long, value_name = "FILE", env = "MAILNODE_TOKEN_FILE", hide_env = true, conflicts_with = "token")]
    pub token_file: Option<PathBuf>,
    /// Begin a new cluster although this machine belongs to one and has lost its data; for one start, not for good
    #[arg(long, env = "MAILNODE_NEW_CLUSTER", hide_env = true, conflicts_with = "join")]
    pub new_cluster: bool,
    /// File outside of the data directory that notes that this machine belongs to a cluster: then an empty data
    /// directory is an error, not a new cluster
    #[arg(long, value_name = "FILE", env = "MAILNODE_CLUSTER_MARKER", hide_env = true)]
    pub cluster_marker: Option<PathBuf>,
    /// Where the other nodes reach this one's cluster port [default: found out by connecting]
    #[arg(long, value_name = "HOST:PORT", env = "MAILNODE_ADVERTISE", hide_env = true, value_parser = parse::host_port)]
    pub advertise: Option<HostPort>,
    /// Networks of balancers whose connections begin with a PROXY protocol header; may be repeated
    #[arg(long, value_name = "NET", env = "MAILNODE_PROXY_PROTOCOL_FROM", hide_env = true, value_delimiter = ',', value_parser = parse::network)]
    pub proxy_protocol_from: Option<Vec<IpNet>>,
    /// Networks of HTTP proxies whose X-Forwarded-For names the client; may be repeated
    #[arg(long, value_name = "NET", env = "MAILNODE_FORWARDED_FROM", hide_env = true, value_delimiter = ',', value_parser = parse::network)]
    pub forwarded_from: Option<Vec<IpNet>>,
    /// Networks beside the public ones to which push messages of JMAP may be sent; may be repeated
    #[arg(long, value_name = "NET", env = "MAILNODE_PUSH_NETWORKS", hide_env = true, value_delimiter = ',', value_parser = parse::network)]
    pub push_networks: Option<Vec<IpNet>>,
    /// text or json
    #[arg(long, value_name = "FORMAT", env = "MAILNODE_LOG_FORMAT", hide_env = true, value_parser = parse::log_format)]
    pub log_format: Option<LogFormat>,
    /// Certificate chain (PEM) [default: a self-signed one, made at the first start]
    #[arg(long, value_name = "FILE", env = "MAILNODE_CERTIFICATE", hide_env = true)]
    pub certificate: Option<PathBuf>,
    /// Private key of the certificate (PEM)
    #[arg(long, value_name = "FILE", env = "MAILNODE_PRIVATE_KEY", hide_env = true)]
    pub private_key: Option<PathBuf>,
    /// Seconds before an undelivered message is tried again for the first time
    #[arg(long, value_name = "SECONDS", env = "MAILNODE_QUEUE_RETRY_FIRST", hide_env = true, value_parser = parse::seconds)]
    pub queue_retry_first: Option<u64>,
    /// How long a message is tried before it is returned, such as 5d or 36h [default: 5d]
    #[arg(long, value_name = "TIME", env = "MAILNODE_QUEUE_EXPIRY", hide_env = true, value_parser = parse::duration)]
    pub queue_expiry: Option<Duration>,
    /// After how long the sender of a message hears that it waits, or "never" [default: 4h]
    #[arg(long, value_name = "TIME", env = "MAILNODE_QUEUE_DELAY_NOTICE", hide_env = true, value_parser = parse::duration_or_never)]
    pub queue_delay_notice: Option<Duration>,
    /// Megabytes per second this node sends to others that catch up, so that mail is not held up [default: 64]
    #[arg(long, value_name = "MB", env = "MAILNODE_CATCH_UP_RATE", hide_env = true, value_parser = parse::megabytes)]
    pub catch_up_rate: Option<u64>,
    /// Megabytes of memory for reading rows of the index [default: 1/192 of the machine's memory, from 32 to 1024]
    #[arg(long, value_name = "MB", env = "MAILNODE_BLOCK_CACHE", hide_env = true, value_parser = parse::cache_megabytes)]
    pub block_cache: Option<u64>,
    /// Whether this node keeps a full-text index; without it, searches read messages [default: true]
    #[arg(long, value_name = "BOOL", env = "MAILNODE_SEARCH_INDEX", hide_env = true)]
    pub search_index: Option<bool>,
    /// Where metrics are served [default: 127.0.0.1, port 7024 plus the offset]
    #[arg(long, value_name = "ADDR:PORT", env = "MAILNODE_METRICS", hide_env = true, value_parser = parse::socket_address)]
    pub metrics: Option<SocketAddr>,
    /// User to run as when started by root, as NAME or NAME:GROUP [default: mailnode, where there is such a user]
    #[arg(long, value_name = "USER", env = "MAILNODE_USER", hide_env = true, value_parser = parse::user)]
    pub user: Option<String>,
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
