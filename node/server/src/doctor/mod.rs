//! Takes the measurements that [`mail_operations::doctor`] judges, in a running node or without one.

mod gateway;
mod interfaces;
mod probe;
mod relay_login;
#[cfg(test)]
mod tests;

pub use gateway::ContainerGateway;
pub use interfaces::local_addresses;
pub use probe::{Probe, read_greeting};

use crate::config::Config;
use crate::dns::Dns;
use cluster::{Clock, SystemClock};
use futures::future::BoxFuture;
use mail_api::admin::{DoctorRequest, Finding, Severity};
use mail_core::directory::routing::Endpoint;
use mail_core::dns::list::{DnsList, Purpose};
use mail_core::settings::Values;
use mail_operations::doctor::{self, Network, NextHop, WELL_KNOWN_LISTS, WELL_KNOWN_SERVER};
use mail_operations::limits::alerts::LOOKUP_TIMEOUT;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use storage::disk::Space;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

/// Checks the disk, the clock and, except on a witness, the network.
pub fn check<'a>(config: &'a Arc<Config>, values: &'a Values, request: DoctorRequest) -> BoxFuture<'a, Vec<Finding>> {
    Box::pin(async move {
        let data = config.data.clone();
        let (mut findings, disk, is_synchronized) = tokio::join!(
            network(config, values, request),
            spawn_blocking(move || disk(&data)),
            timeout(LOOKUP_TIMEOUT, spawn_blocking(is_clock_synchronized)),
        );
        findings.extend(disk.ok());
        let gateway = spawn_blocking(gateway::of_container).await.ok().flatten();
        findings.extend(doctor::trusted_networks(&values.trusted_networks, &config.forwarded_from, gateway));
        findings.extend(doctor::gateway_networks(&values.gateway_networks, &values.trusted_networks, gateway));
        findings.push(doctor::clock(SystemClock.now(), is_synchronized.ok().and_then(Result::ok).flatten()));
        findings
    })
}

async fn network(config: &Arc<Config>, values: &Values, request: DoctorRequest) -> Vec<Finding> {
    if config.witness {
        return Vec::new();
    }
    let own = Arc::clone(config);
    let prepared =
        spawn_blocking(move || (Dns::configured(own.dns), Dns::without_hosts_file(own.dns), local_addresses(&own)))
            .await;
    let Ok((Ok(dns), Ok(public_dns), local_addresses)) = prepared else {
        return vec![Severity::Problem.finding("resolver", "there is none", "check /etc/resolv.conf or --dns")];
    };
    let relay = match values.routing.relay().map(|relay| &relay.address) {
        Some(Endpoint::Tcp(address)) => Some(address.clone()),
        Some(Endpoint::Unix(_)) | None => None,
    };
    let is_relay = relay.is_some();
    let well_known = WELL_KNOWN_SERVER.parse().ok().filter(|_| request.outside_checks);
    let server = relay.or_else(|| values.check_smtp.clone()).or(well_known);
    let network = Network {
        dns: &public_dns,
        sending_dns: &dns,
        probe: &Probe(&config.source_addresses, &values.routing),
        hostname: &config.hostname,
        local_addresses,
        source_addresses: &config.source_addresses,
        next_hop: server.map(|server| NextHop { host: server.host, port: server.port, is_relay }),
        block_lists: if request.outside_checks && values.check_dnsbl.is_empty() {
            WELL_KNOWN_LISTS.map(str::to_owned).to_vec()
        } else {
            block_lists(values)
        },
    };
    let lacks_dnssec = async { values.dane && timeout(LOOKUP_TIMEOUT, dns.clone().can_validate()).await != Ok(true) };
    let login = Box::pin(relay_login::check(config, &dns, &values.routing));
    let (mut findings, lacks_dnssec, login) = tokio::join!(network.check(), lacks_dnssec, login);
    findings.extend(login);
    if lacks_dnssec {
        let text = "returns no valid DNSSEC signatures, so DANE is not enforced";
        findings.push(Severity::Warning.finding("resolver", text, "run a resolver that does, such as unbound"));
    }
    findings
}

/// The block lists in which the nodes' own addresses are looked up: only ones that the operator has named.
pub fn block_lists(values: &Values) -> Vec<String> {
    if values.check_dnsbl.is_empty() {
        let blocking = DnsList::of_items(&values.dnsbl).into_iter().filter(|list| list.purpose() == Purpose::Block);
        return blocking.map(|list| list.zone().to_owned()).collect();
    }
    values.check_dnsbl.clone()
}

/// Checks the file system on which `data` is, or would be created. Blocks.
pub fn disk(data: &Path) -> Finding {
    match rustix::fs::statvfs(data.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."))) {
        Ok(stat) => mail_core::health::free_space(Space {
            total: stat.f_blocks.saturating_mul(stat.f_frsize),
            free: stat.f_bavail.saturating_mul(stat.f_frsize),
            files: stat.f_files,
            files_free: stat.f_favail,
        }),
        Err(error) => Severity::Problem.finding("disk", format!("{}: {error}", data.display()), "check --data"),
    }
}

/// timedatectl reports the kernel's state, whichever NTP client sets it. Blocks.
fn is_clock_synchronized() -> Option<bool> {
    let arguments = ["show", "--property", "NTPSynchronized", "--value"];
    let output = Command::new("timedatectl").args(arguments).stdin(Stdio::null()).output().ok()?;
    output.status.success().then(|| output.stdout.trim_ascii() == b"yes")
}
