//! The replies to the steps of setting up a cluster.

use super::DnsRecordItem;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use utoipa::ToSchema;

/// The domain that setup goes on with.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SetupDomain {
    /// Normalised.
    pub name: String,
    /// Whether it was missing.
    pub is_added: bool,
    /// Whether the cluster has other public domains.
    pub has_others: bool,
}

/// The administrator exists.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct SetupAdministrator {
    /// Whether it kept its password.
    pub is_unchanged: bool,
    /// Its password, if that was generated.
    pub generated: Option<String>,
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
    /// The relay services whose rules the node knows.
    pub relay_providers: Vec<RelayProvider>,
    /// The id of the one that the setting `relay` names.
    pub relay_provider: Option<String>,
}

/// A service that sends mail for its customers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RelayProvider {
    /// Its name in the setting `relay-provider`.
    pub id: String,
    /// Its name for people.
    pub name: String,
    /// Its usual host and port. A word in capitals is the customer's to fill in.
    pub address: String,
    /// What the operator has to do there.
    pub advice: String,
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
