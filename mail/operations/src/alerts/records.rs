//! The sensors that query the DNS: for records that are missing or wrong, and for entries of block lists.
//! A failed query is never a change.

use super::monitor::Checked;
use super::{Alerts, Kind, Observation, Sensor};
use crate::admin::Admin;
use crate::doctor::{addresses_of, block_lists, is_needed, is_open, result};
use crate::limits::alerts::{DELAYS_PER_DNS_ROUND, DOMAINS_PER_OBSERVATION};
use cluster::runtime::Instant;
use futures::future::BoxFuture;
use mail_api::admin::{Caller, DnsRecordItem, Severity, command};
use mail_core::dns::Resolver;
use mail_core::health::RecordFaults;
use model::directory::registry;
use model::directory::settings::Swap;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Watches the records of the local domains, some domains in each observation, and stores [`RecordFaults`].
pub struct RecordSensor {
    admin: Arc<Admin>,
    /// The host names with which the domains were checked. A new node changes the records of all.
    hosts: Arc<[String]>,
    /// When each checked domain is checked again.
    due_at: BTreeMap<String, Instant>,
}

/// Looks up the addresses of the nodes' host names in block lists.
pub struct BlockListSensor(pub Arc<dyn Resolver>);

impl RecordSensor {
    /// `admin` executes `dns --check`.
    pub fn new(admin: Arc<Admin>) -> RecordSensor {
        RecordSensor { admin, hosts: Arc::default(), due_at: BTreeMap::new() }
    }

    /// The domains to check now: first those never checked with the present hosts, then the most overdue.
    fn due(&mut self, domains: &[String], hosts: Arc<[String]>) -> Vec<String> {
        let known = std::mem::take(&mut self.due_at);
        if hosts == self.hosts {
            self.due_at.extend(domains.iter().filter_map(|domain| Some((domain.clone(), *known.get(domain)?))));
        }
        self.hosts = hosts;
        let mut due = Vec::from_iter(domains.iter().map(|domain| (self.due_at.get(domain).copied(), domain)));
        due.retain(|(at, _)| at.is_none_or(|at| at <= Instant::now()));
        due.sort_unstable();
        due.into_iter().take(DOMAINS_PER_OBSERVATION).map(|(_, domain)| domain.clone()).collect()
    }

    /// `None` when the DNS does not say. Remembers the records that are right.
    async fn check(&self, alerts: &Alerts, domain: &str, stored: Option<String>) -> Option<RecordFaults> {
        let command = command::DnsRecords { domain: domain.to_owned(), check: true };
        let mut records = mail_api::call(&*self.admin, Caller::local("alerts"), command).await.ok()?;
        // Without the hosts' addresses the other records cannot be judged.
        if records.iter().any(|record| record.kind == "A" && result(record) == "unknown") {
            return None;
        }
        // Mail flows without them, so an operator may withdraw them.
        records.retain(|record| match record.kind.as_str() {
            "SRV" => false,
            "TXT" => !record.value.starts_with("\"path="),
            "CNAME" => record.name.starts_with("mta-sts."),
            _ => true,
        });
        let known: BTreeSet<String> = stored.iter().flat_map(|text| text.lines()).map(str::to_owned).collect();
        let published = published(&records, &known);
        if published != known {
            let value = Vec::from_iter(published).join("\n");
            alerts.swap(Swap::new(registry::ALERTS_PUBLISHED.of(domain), stored, Some(value))).await.ok()?;
        }
        let (former, mut others): (Vec<_>, Vec<_>) = records.iter().partition(|record| known.contains(&key(record)));
        others.retain(|record| domain.contains('.') && is_needed(record, domain) && !self.admin.is_delegated(record));
        let faults = RecordFaults { changed: faults_of(&former), unpublished: faults_of(&others) };
        let is_unknown = |records: &[&DnsRecordItem]| records.iter().any(|record| result(record) == "unknown");
        let is_in_doubt = is_unknown(&former) || (faults.unpublished.is_empty() && is_unknown(&others));
        (!faults.changed.is_empty() || !is_in_doubt).then_some(faults)
    }
}

/// Each text once: a domain has an MX record for each node.
fn faults_of(records: &[&DnsRecordItem]) -> Vec<String> {
    let open = records.iter().filter(|record| is_open(record));
    let texts =
        open.map(|record| format!("{} {} is {}", record.kind, record.name.trim_end_matches('.'), result(record)));
    Vec::from_iter(BTreeSet::from_iter(texts))
}

/// The keys of the expected records that are right now or have been before.
fn published(records: &[DnsRecordItem], known: &BTreeSet<String>) -> BTreeSet<String> {
    let right = records.iter().filter(|record| result(record) == "ok" || known.contains(&key(record))).map(key);
    // A host's A record is listed only while it is missing, and its PTR record only while it is not.
    let hosts = records.iter().filter(|record| record.kind == "PTR").map(|record| format!("A {} ", record.value));
    right.chain(hosts).collect()
}

/// Of records that share a name, such as one MX for each node, each is published on its own.
fn key(DnsRecordItem { kind, name, value, .. }: &DnsRecordItem) -> String {
    format!("{kind} {name} {}", if matches!(kind.as_str(), "MX" | "A" | "AAAA") { value } else { "" })
}

impl Sensor for RecordSensor {
    fn kinds(&self) -> &'static [Kind] {
        &[Kind::Dns]
    }

    fn observe<'a>(&'a mut self, alerts: &'a Alerts) -> BoxFuture<'a, Result<Observation, String>> {
        Box::pin(async move {
            let (domains, mut seen) = (alerts.domains().await?, Observation::default());
            let families = [registry::ALERTS_PUBLISHED, registry::ALERTS_DNS];
            let stored = self
                .admin
                .read_directory(|rows| Ok([registry::ALERTS_PUBLISHED.all(rows)?, registry::ALERTS_DNS.all(rows)?]));
            let [mut published, mut faulty] = stored.await.map_err(|error| error.to_string())?;
            let due = self.due(&domains, alerts.directory.hostnames().map_err(|error| error.to_string())?);
            for domain in &domains {
                let (known, before) = (published.remove(domain), faulty.remove(domain));
                if !due.contains(domain) {
                    seen.add(Kind::Dns, domain, None);
                    continue;
                }
                let faults = self.check(alerts, domain, known).await;
                let row = faults.as_ref().map_or_else(|| before.clone(), RecordFaults::row);
                // The operator who corrects a record waits for the finding to end.
                let delays = if row.is_some() { 1 } else { DELAYS_PER_DNS_ROUND };
                self.due_at.insert(domain.clone(), Instant::now() + alerts.host.options().delay * delays);
                if row != before {
                    alerts.swap(Swap::new(registry::ALERTS_DNS.of(domain), before, row)).await?;
                }
                seen.add(Kind::Dns, domain, faults.map(|faults| faults.describe_changed(domain)));
            }
            for (family, rows) in families.iter().zip([published, faulty]) {
                for (removed, row) in rows {
                    alerts.swap(Swap::new(family.of(&removed), Some(row), None)).await?;
                }
            }
            Ok(seen)
        })
    }
}

impl BlockListSensor {
    async fn check(&self, host: &str, zones: &[String]) -> Checked {
        let addresses = addresses_of(&*self.0, host).await?;
        let findings = block_lists(&*self.0, zones, &addresses).await;
        let listed = findings.iter().filter(|finding| finding.severity == Severity::Problem);
        let listed = Vec::from_iter(listed.map(|finding| format!("{}; {}", finding.text, finding.remedy)));
        if listed.is_empty() {
            return findings.iter().all(|finding| finding.severity == Severity::Ok).then_some(None);
        }
        Some(Some(listed.join(". ")))
    }
}

impl Sensor for BlockListSensor {
    fn kinds(&self) -> &'static [Kind] {
        &[Kind::BlockList]
    }

    fn interval(&self, delay: Duration) -> Duration {
        delay * DELAYS_PER_DNS_ROUND
    }

    fn observe<'a>(&'a mut self, alerts: &'a Alerts) -> BoxFuture<'a, Result<Observation, String>> {
        Box::pin(async move {
            let hosts = alerts.directory.hostnames().map_err(|error| error.to_string())?;
            let mut seen = Observation::default();
            // One alert for each list: one that refuses queries must not keep the alert of another open.
            for zone in alerts.host.options().block_lists {
                let list = mail_flow::inbound::DnsList::new(zone.clone());
                for host in hosts.iter() {
                    let checked = self.check(host, std::slice::from_ref(&zone)).await;
                    seen.add(Kind::BlockList, &format!("{host} on {}", list.name()), checked);
                }
            }
            Ok(seen)
        })
    }
}
