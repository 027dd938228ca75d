//! The sensors that query the DNS: for records that were right and no longer are, and for entries of block lists.
//! A failed query is never a change.

use super::monitor::Checked;
use super::{Alerts, Kind, Observation, Sensor};
use crate::admin::Admin;
use crate::doctor::{addresses_of, block_lists, is_open, result};
use futures::future::BoxFuture;
use mail::dns::Resolver;
use mail::limits::alerts::{DELAYS_PER_DNS_ROUND, DOMAINS_PER_ROUND};
use mail_api::admin::{Caller, DnsRecordItem, Severity, command};
use model::directory::registry;
use model::directory::settings::Swap;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// Watches the records of the local domains, some domains in each round.
pub struct RecordSensor {
    admin: Arc<Admin>,
    rounds: usize,
}

/// Looks up the addresses of the nodes' host names in block lists.
pub struct BlockListSensor(pub Arc<dyn Resolver>);

impl RecordSensor {
    /// `admin` executes `dns --check`.
    pub fn new(admin: Arc<Admin>) -> RecordSensor {
        RecordSensor { admin, rounds: 0 }
    }

    async fn check(&self, alerts: &Alerts, domain: &str, stored: Option<String>) -> Checked {
        let command = command::DnsRecords { domain: domain.to_owned(), check: true };
        let mut records = mail_api::call(&*self.admin, Caller::local("alerts"), command).await.ok()?;
        // Without the hosts' addresses the other records cannot be judged.
        if records.iter().any(|record| record.kind == "A" && result(record) == "unknown") {
            return None;
        }
        // Mail flows without them, so an operator may withdraw them.
        records
            .retain(|record| record.kind != "SRV" && (record.kind != "CNAME" || record.name.starts_with("mta-sts.")));
        let known: BTreeSet<String> = stored.iter().flat_map(|text| text.lines()).map(str::to_owned).collect();
        let published = published(&records, &known);
        if published != known {
            let value = Vec::from_iter(published).join("\n");
            alerts.swap(Swap::new(registry::ALERTS_PUBLISHED.of(domain), stored, Some(value))).await.ok()?;
        }
        records.retain(|record| known.contains(&key(record)));
        let changed = Vec::from_iter(
            records
                .iter()
                .filter(|record| is_open(record))
                .map(|record| format!("{} {} is {}", record.kind, record.name.trim_end_matches('.'), result(record))),
        );
        if changed.is_empty() {
            return records.iter().all(|record| result(record) != "unknown").then_some(None);
        }
        Some(Some(format!(
            "DNS records are no longer right (see: mailnode dns {domain} --check): {}",
            changed.join(", ")
        )))
    }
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

    fn interval(&self, delay: Duration) -> Duration {
        delay * DELAYS_PER_DNS_ROUND
    }

    fn observe<'a>(&'a mut self, alerts: &'a Alerts) -> BoxFuture<'a, Result<Observation, String>> {
        Box::pin(async move {
            let (domains, mut seen) = (alerts.domains().await?, Observation::default());
            let stored = self.admin.read_directory(|rows| registry::ALERTS_PUBLISHED.all(rows)).await;
            let mut stored = stored.map_err(|error| error.to_string())?;
            let batch = self.rounds % domains.len().div_ceil(DOMAINS_PER_ROUND).max(1);
            self.rounds += 1;
            for (index, domain) in domains.iter().enumerate() {
                let (row, is_due) = (stored.remove(domain), index / DOMAINS_PER_ROUND == batch);
                seen.add(Kind::Dns, domain, if is_due { self.check(alerts, domain, row).await } else { None });
            }
            for (removed, row) in stored {
                alerts.swap(Swap::new(registry::ALERTS_PUBLISHED.of(&removed), Some(row), None)).await?;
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
                let list = mail::inbound::DnsList::new(zone.clone());
                for host in hosts.iter() {
                    let checked = self.check(host, std::slice::from_ref(&zone)).await;
                    seen.add(Kind::BlockList, &format!("{host} on {}", list.name()), checked);
                }
            }
            Ok(seen)
        })
    }
}
