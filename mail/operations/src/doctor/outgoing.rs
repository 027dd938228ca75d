//! Checks that mail can leave: connects to the relay or to another mail server, once in each address family.

use super::{Network, addresses_of, not_configured};
use crate::limits::alerts::PROBE_TIMEOUT;
use cluster::runtime::timeout;
use futures::future::{BoxFuture, join_all};
use mail_api::admin::Finding;
use mail_api::admin::Severity::{Problem, Warning};
use mail_core::ip::is_public;
use std::io;
use std::net::IpAddr;

const CHECK: &str = "outgoing";

/// The server that is probed.
pub struct NextHop {
    /// A name or an address.
    pub host: String,
    /// Its port.
    pub port: u16,
    /// Whether all mail goes there.
    pub is_relay: bool,
}

/// Connects to mail servers.
pub trait SmtpProbe: Send + Sync {
    /// Succeeds if the server greets. Sends no mail.
    fn greet(&self, address: IpAddr, port: u16) -> BoxFuture<'_, io::Result<()>>;
}

impl Network<'_> {
    pub(super) async fn check_outgoing(&self) -> Vec<Finding> {
        let Some(NextHop { host, port, is_relay }) = &self.next_hop else {
            return vec![not_configured(CHECK, "check-smtp HOST:25")];
        };
        let mut targets = addresses_of(self.sending_dns, host).await.unwrap_or_default();
        targets.retain(|address| self.sends_over(address));
        targets.dedup_by_key(|address| address.is_ipv4());
        if !self.local_addresses.iter().any(|local| local.is_ipv6() && is_public(*local)) {
            // IPv4 comes first.
            targets.truncate(1);
        }
        if targets.is_empty() {
            let remedy = "check that name, the resolver and --source-address";
            return vec![Problem.finding(CHECK, format!("no usable address was found for {host}"), remedy)];
        }
        let greet = |address: IpAddr| async move {
            let greeted = timeout(PROBE_TIMEOUT, self.probe.greet(address, *port)).await;
            (address, greeted.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into())))
        };
        let results = join_all(targets.into_iter().map(greet)).await;
        let severity = if results.iter().any(|(_, greeted)| greeted.is_ok()) { Warning } else { Problem };
        let remedy = if *is_relay {
            "check the setting relay and the firewall"
        } else {
            "ask your provider to open outgoing port 25, or use a relay: mailnode settings set relay HOST:587"
        };
        let finding = |(address, greeted): (IpAddr, io::Result<()>)| {
            let (role, version) = (if *is_relay { "the relay " } else { "" }, if address.is_ipv4() { 4 } else { 6 });
            let target = format!("{role}{host} on port {port} over IPv{version}");
            match greeted {
                Ok(()) => Finding::ok(CHECK, format!("reached {target}")),
                Err(error) => severity.finding(CHECK, format!("cannot reach {target}: {error}"), remedy),
            }
        };
        results.into_iter().map(finding).collect()
    }
}
