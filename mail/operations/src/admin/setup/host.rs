//! What setup needs from the machine, and the rules for its name.

use crate::admin::{Admin, unreadable};
use futures::future::BoxFuture;
use mail_api::admin::{AdminError, DnsRecordItem, HostnameChange};
use mail_core::directory::local_domain;
use mail_core::settings::parse;
use mail_flow::delivery::Delivery;
use std::net::IpAddr;

/// The machine's part of setup.
pub trait SetupHost: Send + Sync {
    /// Reads its interfaces and its stored host name.
    fn machine(&self) -> BoxFuture<'_, Result<Machine, AdminError>>;

    /// Stores the name for the next start. If it is new, a node that can restart itself does so shortly.
    fn set_hostname(&self, hostname: String) -> BoxFuture<'_, Result<(), AdminError>>;

    /// Looks up address records, and fills in their results.
    fn check(&self, records: Vec<DnsRecordItem>) -> BoxFuture<'_, Result<Vec<DnsRecordItem>, AdminError>>;

    /// Takes the test message.
    fn delivery(&self) -> &Delivery;
}

/// See [`SetupHost::machine`].
pub struct Machine {
    /// The host name of the next start, if it differs.
    pub next_hostname: Option<String>,
    /// How a new name takes effect.
    pub hostname_change: HostnameChange,
    /// Of its interfaces.
    pub public_addresses: Vec<IpAddr>,
    /// The HTTPS port by IP address, since a new server is not in the DNS; `None` without that port.
    pub direct_origin: Option<String>,
    /// Whether the binary was built with the web page.
    pub has_wizard: bool,
}

pub(super) fn of(admin: &Admin) -> Result<&dyn SetupHost, AdminError> {
    admin.services.local_node.setup_host().ok_or_else(|| AdminError::refused("setup needs a real machine"))
}

pub(super) async fn machine(admin: &Admin) -> Result<Machine, AdminError> {
    let mut machine = of(admin)?.machine().await?;
    // Behind a balancer, the caller cannot choose the node.
    if admin.services.directory.hostnames().map_err(unreadable)?.len() > 1 {
        machine.hostname_change = HostnameChange::Fixed;
    }
    Ok(machine)
}

/// A host name that can be published.
///
/// # Errors
/// What was expected.
pub fn full_hostname(text: &str) -> Result<String, String> {
    let name = parse::hostname(text).ok().filter(|name| name.contains('.') && local_domain(name).is_ok());
    name.ok_or_else(|| "expected a full host name such as mail.example.org".to_owned())
}

/// `mail.example.org` serves `example.org`, `example.org` itself, and a machine without a domain `localhost`.
pub fn default_domain(hostname: &str) -> String {
    let domain = match hostname.split_once('.') {
        Some((_, parent)) if parent.contains('.') => parent,
        Some(_) => hostname,
        None => "localhost",
    };
    local_domain(domain).unwrap_or_else(|_| "localhost".to_owned())
}
