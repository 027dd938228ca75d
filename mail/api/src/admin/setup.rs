//! The steps of setting up a cluster, for `mailnode setup` and the wizard. Each can be repeated.

use super::{AcmeOptions, DnsRecordItem};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::net::IpAddr;
use utoipa::ToSchema;

/// A step. Unless stated otherwise, the reply is [`super::AdminReply::Done`].
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SetupCommand {
    /// Replies [`SetupReply::Status`].
    Status,
    /// Creates the link to the wizard, which replaces the previous one. Replies [`super::AdminReply::PasswordLink`].
    Link,
    /// Changes the host name of a new cluster's only node, which then restarts if it can.
    Host {
        /// Its full name.
        hostname: String,
        /// For its A and AAAA records.
        public_addresses: Vec<IpAddr>,
    },
    /// Adds a domain if it is missing. Replies [`SetupReply::Domain`].
    Domain {
        /// `None` is the local domain nearest to the host name, else the host name's.
        name: Option<String>,
    },
    /// Adds an administrator if it is missing. Replies [`SetupReply::Administrator`].
    Administrator {
        /// In a local domain.
        address: String,
        /// `None` generates one.
        password: Option<String>,
        /// An existing account gets the password too: its first one was never shown.
        is_unclaimed: bool,
    },
    /// Renames the first administrator of a new cluster. The old address and its domain stay if they are in use.
    FirstAddress {
        /// The new address.
        address: String,
    },
    /// Sets `check-smtp` and `check-dnsbl` to well-known hosts where they are empty, or takes those out again.
    OutsideChecks {
        /// Which of the two.
        enabled: bool,
    },
    /// Turns ACME on, unless it is on or the node has a certificate. Replies [`SetupReply::Acme`].
    Acme(Box<AcmeOptions>),
    /// Checks the DNS records and the certificate. Replies [`SetupReply::Progress`].
    Progress {
        /// `None` is the one in [`SetupStatus`].
        domain: Option<String>,
        /// Empty for those in [`SetupStatus`].
        public_addresses: Vec<IpAddr>,
    },
    /// Queues a message with a fixed text. Replies [`SetupReply::Sent`].
    TestMessage {
        /// One address.
        to: String,
    },
    /// Ends the first run and its link.
    Finish,
}

/// The result of a [`SetupCommand`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SetupReply {
    /// What is configured.
    Status(Box<SetupStatus>),
    /// The domain that setup goes on with.
    Domain {
        /// Normalised.
        name: String,
        /// Whether it was missing.
        is_added: bool,
        /// Whether the cluster has other public domains.
        has_others: bool,
    },
    /// The administrator exists.
    Administrator {
        /// Whether it kept its password.
        is_unchanged: bool,
        /// Its password, if that was generated.
        generated: Option<String>,
    },
    /// The CA's directory, if this command has turned ACME on.
    Acme(Option<String>),
    /// What is published.
    Progress(SetupProgress),
    /// The message is queued.
    Sent(TestMessage),
}

/// The answers so far.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SetupStatus {
    /// The first administrator of a new cluster; null once setup has finished.
    pub administrator: Option<String>,
    /// The domain that is being set up.
    pub domain: String,
    /// The host name in force.
    pub hostname: String,
    /// The one that the node has after its restart, if that differs.
    pub next_hostname: Option<String>,
    /// How the host name can be changed.
    pub hostname_change: HostnameChange,
    /// For the host's A and AAAA records.
    #[schema(value_type = Vec<String>)]
    pub public_addresses: Vec<IpAddr>,
    /// Where users log in, such as `https://mail.example.org`.
    pub origin: Option<String>,
    /// Whether port 25 is tested against another server.
    pub outside_checks: bool,
    /// The CA's directory; null while ACME is off.
    pub acme_directory: Option<String>,
    /// Whether the node was given a certificate.
    pub has_own_certificate: bool,
}

/// A node reads its host name when it starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum HostnameChange {
    /// The node restarts itself.
    Automatic,
    /// The operator restarts it.
    Manual,
    /// Its configuration sets the name, or the cluster has several nodes.
    Fixed,
}

/// The checked records of a domain, and the certificate of the host.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SetupProgress {
    /// One record for each public address of the host. Mail needs only one of them.
    pub addresses: Vec<DnsRecordItem>,
    /// The records that mail needs.
    pub needed: Vec<DnsRecordItem>,
    /// The others.
    pub recommended: Vec<DnsRecordItem>,
    /// What is left to publish, as a zone file; null when no needed record is.
    pub zone: Option<String>,
    /// Null unless ACME is on and the host has no certificate yet.
    pub pending_certificate: Option<PendingCertificate>,
}

/// A certificate that has not been issued.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct PendingCertificate {
    /// Why, if that is known.
    pub reason: Option<String>,
    /// Whether the last attempt failed.
    pub has_failed: bool,
}

/// A queued test message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct TestMessage {
    /// For the trace.
    pub id: String,
}

impl SetupCommand {
    /// Whether it can change something.
    pub fn changes(&self) -> bool {
        !matches!(self, Self::Status | Self::Progress { .. })
    }

    pub(super) fn is_dangerous(&self) -> bool {
        matches!(self, Self::Link | Self::Host { .. } | Self::Administrator { .. } | Self::FirstAddress { .. })
    }
}

impl fmt::Display for SetupCommand {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status => write!(out, "setup: status"),
            Self::Link => write!(out, "setup --link"),
            Self::Host { hostname, public_addresses } => {
                write!(out, "setup --hostname {hostname}")?;
                public_addresses.iter().try_for_each(|address| write!(out, " --public-address {address}"))
            }
            Self::Domain { name: Some(name) } => write!(out, "setup --domain {name}"),
            Self::Domain { name: None } => write!(out, "setup: default domain"),
            Self::Administrator { address, .. } => write!(out, "setup --account {address}"),
            Self::FirstAddress { address } => write!(out, "setup: first administrator {address}"),
            Self::OutsideChecks { enabled: true } => write!(out, "setup --outside-checks"),
            Self::OutsideChecks { enabled: false } => write!(out, "setup: no outside checks"),
            Self::Acme(_) => write!(out, "setup: certificate on"),
            Self::Progress { .. } => write!(out, "setup: progress"),
            Self::TestMessage { to } => write!(out, "setup: test message to {to}"),
            Self::Finish => write!(out, "setup: finish"),
        }
    }
}
