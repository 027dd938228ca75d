//! The findings that only this machine can make, for the survey of any node.

use super::service::NodeAdmin;
use crate::config::Config;
use crate::limits::BACKLOG_SHOWN_MIN;
use crate::privileges::DEFAULT_USER;
use crate::search::Backlog;
use cluster::runtime::blocking;
use mail_core::health::Level::{Notice, Warning};
use mail_core::health::{Finding, Findings, Kind, bounded, is_disk_hung};
use mail_operations::doctor::trusted_balancers;
use storage::RewriteStatus;

const DISK_IS_LOW: &str = "disk space is low: deleted mail may be erased before its retention ends";

pub(super) async fn of_machine(NodeAdmin { services, facts }: &NodeAdmin) -> Findings {
    let name = &services.config.name;
    let cluster = &services.cluster;
    let store = cluster.store().clone();
    let (certificates, leftovers) = tokio::join!(
        bounded(cluster, services.tls.own_warnings()),
        bounded(cluster, async { Ok(blocking(move || store.rebuild_leftovers()).await.unwrap_or_default()) }),
    );
    let mut all = Findings { found: services.outages.get(), unchecked: Vec::new() };
    let values = if is_disk_hung(cluster) { services.settings.last() } else { services.settings.current() };
    services
        .streaks
        .forget_clients(|ip| values.trusts(ip) || values.gateway_networks.iter().any(|it| it.contains(&ip)));
    services.streaks.forget_blocks(|hosts, domain| values.routing.avoids_exchanges(hosts, domain));
    all.found.extend(services.streaks.findings(name));
    all.found.extend(mail_core::runner::findings(services.runner.jobs(), name));
    all.found.extend(trusted_balancers(name, &values.trusted_networks, &services.config.proxy_protocol_from));
    all.found.extend(services.container_gateway.finding(name));
    all.found.extend(running_as_root(&services.config));
    match certificates {
        // It shows its certificate to nobody.
        _ if cluster.is_witness() => {}
        Ok(texts) => all.found.extend(texts.iter().map(|text| Finding::new(Kind::Certificate, Warning, name, text))),
        Err(_) => all.skip(&[Kind::Certificate], Some(name)),
    }
    for listener in &facts.unavailable_listeners {
        all.found.push(Finding::new(Kind::Listener, Warning, name, format!("{name}: {listener}")));
    }
    let leftovers = leftovers.unwrap_or_default().into_iter().map(|directory| {
        let path = services.config.data.join(directory);
        format!(
            "{} holds the data from before a rebuild; delete it once this succeeds: mailnode verify",
            path.display()
        )
    });
    let notices = leftovers
        .chain(mail_flow::undelete::shortage(cluster).map(|_| DISK_IS_LOW.to_owned()))
        .chain(rewriting(cluster.store().rewrite_status()))
        .chain(indexing(facts.search.backlog()))
        .chain(extracting(facts.search.backlog_of_documents()));
    all.found.extend(notices.map(|text| Finding::new(Kind::Other, Notice, name, format!("{name}: {text}"))));
    all
}

/// `--user root` is a choice, and needs no notice.
fn running_as_root(config: &Config) -> Option<Finding> {
    let Config { name, data, user, .. } = config;
    (user.is_none() && rustix::process::geteuid().is_root()).then(|| {
        let text = format!("{name}: the node runs as root; only the process that reads attachments drops its rights");
        let remedy = format!(
            "stop it, and run: useradd --system --user-group {DEFAULT_USER}; chown -R {DEFAULT_USER}: {}",
            data.display()
        );
        Finding::new(Kind::Other, Notice, name, text).remedy(remedy)
    })
}

/// Tables of an earlier release that are being rewritten.
fn rewriting(status: RewriteStatus) -> Option<String> {
    let RewriteStatus { left_bytes, total_bytes } = status;
    let mib = |bytes: u64| bytes.div_ceil(1024 * 1024);
    let (done, total) = (mib(total_bytes.saturating_sub(left_bytes)), mib(total_bytes));
    (left_bytes > 0)
        .then(|| format!("rewriting the index from an earlier release in the background: {done} of {total} MiB done"))
}

/// Messages that the full-text index does not have yet: searches of their accounts are slow.
fn indexing(Backlog { done, total }: Backlog) -> Option<String> {
    let is_behind = total.saturating_sub(done) >= BACKLOG_SHOWN_MIN;
    is_behind.then(|| format!("search index: {} of {} messages", grouped(done), grouped(total)))
}

/// Messages whose attached documents, if they have any, are not found yet.
fn extracting(messages: u64) -> Option<String> {
    (messages >= BACKLOG_SHOWN_MIN)
        .then(|| format!("document search index: at least {} messages left", grouped(messages)))
}

/// A number with commas between thousands.
fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let pieces: Vec<&str> = digits.as_bytes().rchunks(3).rev().filter_map(|piece| str::from_utf8(piece).ok()).collect();
    pieces.join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_index_is_mentioned_while_it_is_behind() {
        let shown = indexing(Backlog { done: 1_200, total: 1_005_000 });
        assert_eq!(shown.unwrap(), "search index: 1,200 of 1,005,000 messages");
        assert_eq!(indexing(Backlog { done: 5_000, total: 5_001 }), None);
    }
}
