//! The checks of `doctor` and `setup`: judges what decides whether mail will arrive, and says what to do.
//! The node supplies the measurements, the resolver and the connection; nothing here needs a running cluster.

mod addresses;
mod gateways;
mod machine;
mod outgoing;
mod records;
mod trust;

pub use addresses::{addresses_of, block_lists};
pub use gateways::gateway_networks;
pub use machine::{clock, of_survey, smtp_port};
pub use outgoing::{NextHop, SmtpProbe};
pub use records::{address_record, domain, is_needed, is_open, result, to_publish, zone};
pub use trust::{trusted_balancers, trusted_networks};

use futures::future::BoxFuture;
use mail_api::admin::{Finding, Severity};
use mail_core::dns::Resolver;
use std::net::IpAddr;

/// The mail server that is probed once the operator accepts outside checks.
pub const WELL_KNOWN_SERVER: &str = "gmail-smtp-in.l.google.com:25";
/// The block lists that are queried once the operator accepts outside checks.
pub const WELL_KNOWN_LISTS: [&str; 2] = ["zen.spamhaus.org", "bl.spamcop.net"];

/// How a machine is connected.
pub struct Network<'a> {
    /// The resolver of outgoing mail, which may know local names.
    pub sending_dns: &'a dyn Resolver,
    /// Sees what other servers see.
    pub dns: &'a dyn Resolver,
    /// Connects to the next hop.
    pub probe: &'a dyn SmtpProbe,
    /// Its host name.
    pub hostname: &'a str,
    /// The addresses on which it listens.
    pub local_addresses: Vec<IpAddr>,
    /// The setting `source-address`.
    pub source_addresses: &'a [IpAddr],
    /// What is probed for outgoing mail.
    pub next_hop: Option<NextHop>,
    /// Zones of block lists.
    pub block_lists: Vec<String>,
}

impl Network<'_> {
    /// Checks the resolver, addresses, reverse names, block lists and outgoing connections.
    pub fn check(&self) -> BoxFuture<'_, Vec<Finding>> {
        Box::pin(async move {
            let (mut findings, outgoing) = futures::join!(self.check_addresses(), self.check_outgoing());
            findings.extend(outgoing);
            findings
        })
    }

    /// Whether mail is sent in the family of this address.
    fn sends_over(&self, address: &IpAddr) -> bool {
        self.source_addresses.is_empty() || self.source_addresses.iter().any(|own| own.is_ipv4() == address.is_ipv4())
    }
}

fn not_configured(check: &str, setting: &str) -> Finding {
    let remedy = format!("run mailnode doctor --outside-checks, or: mailnode settings set {setting}");
    Severity::Skipped.finding(check, "this check would contact a third party", remedy)
}
