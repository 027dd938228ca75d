//! The directory's leader mails postmasters a list of the spam that is held for the outside members of their aliases.
//! [`super::withheld_expiry`] removes only what is on a list that somebody has taken.

use crate::delivery::{Delivery, OwnMail};
use crate::hold_reason::HoldReason;
use crate::limits::spam::digest::{ENTRIES_MAX, GAP, NOTICE_MAX, SEARCH_INTERVAL};
use crate::limits::spam::outgoing::EXPIRY_BATCH;
use crate::recipients::Policy;
use crate::runner::Outcome;
use crate::spam::SpamFilter;
use crate::spam::digest::held::{self, Held};
use crate::spam::digest::held_ledger::{Sent, aliases, parse, store, taken};
use futures::FutureExt as _;
use model::directory::registry;
use model::directory::view::{self as directory, Target};
use model::queue::view;
use model::{GroupId, MessageId, ReadError, UnixMillis, codec};
use protocols::address::Address;
use protocols::imap::store::StoreError;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The job's state.
#[derive(Clone)]
pub(super) struct Lists {
    pub filter: SpamFilter,
    pub delivery: Delivery,
    pub hostname: String,
    pub last_round: UnixMillis,
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

impl Lists {
    /// Does nothing until the next search is due, or while held spam does not expire.
    pub async fn round(&mut self) -> Outcome {
        let (seconds, now) = (self.filter.retention_defaults().junk_seconds, self.filter.clock.trusted_now());
        let (Some(retention), Some(now)) = (seconds.map(Duration::from_secs), now) else { return Ok(()) };
        if now.abs_diff(self.last_round) < millis(SEARCH_INTERVAL.min(retention / 4)) {
            return Ok(());
        }
        if crate::backup_settings::may_be_trial(&self.filter.directory)? {
            return Ok(());
        }
        // Mail that was accepted later may not be in its queue yet, and would count as listed.
        let settled = now.saturating_sub(millis(SEARCH_INTERVAL.min(retention / 100)));
        let kept_until = now.saturating_add(millis(NOTICE_MAX.min(retention / 2)));
        let mut held = self.held().await?;
        let stored = self.filter.read_shard(GroupId::DIRECTORY, |rows| registry::HELD_SPAM_LISTED.all(rows)).await?;
        let is_recent = |domain: &String| parse(stored.get(domain)).iter().any(|it| now.abs_diff(it.at) < millis(GAP));
        let mut postmasters = BTreeMap::<Vec<Target>, (Address, Vec<&String>)>::new();
        let domains = BTreeSet::from_iter(held.keys().chain(stored.keys()).cloned());
        for domain in &domains {
            if !held.contains_key(domain) && !is_recent(domain) {
                store(&self.filter, domain, stored.get(domain), None).await?;
            } else if let Some((to, targets)) = self.postmaster(domain, now)? {
                postmasters.entry(targets).or_insert((to, Vec::new())).1.push(domain);
            } else {
                tracing::warn!(domain, "held spam is kept: there is no postmaster or administrator to list it to");
            }
        }
        for (to, domains) in postmasters.into_values() {
            if domains.iter().copied().any(is_recent) {
                continue;
            }
            let was_missed = domains.iter().any(|it| parse(stored.get(*it)).iter().any(|it| it.awaited.is_some()));
            let mut new = Vec::<(&String, Held)>::new();
            for domain in domains {
                let listed = taken(stored.get(domain)).last().map(|last| last.until);
                let is_new = |it: &Held| it.row.accepted_at <= settled && Some(it.row.accepted_at) > listed;
                new.extend(held.remove(domain).into_iter().flatten().filter(is_new).map(|it| (domain, it)));
            }
            new.sort_by_key(|(_, it)| it.row.accepted_at);
            let Some(until) = new.iter().take(ENTRIES_MAX).map(|(_, it)| it.row.accepted_at).max() else { continue };
            let more = new.split_off(new.partition_point(|(_, it)| it.row.accepted_at <= until)).len();
            let listed = BTreeSet::from_iter(new.iter().map(|(domain, _)| *domain));
            let entries = Vec::from_iter(new.into_iter().map(|(_, it)| it));
            // The same list has one id all day (I8).
            let mut random = [0; 10];
            let named = Vec::from_iter(entries.iter().map(|it| (it.id, it.alias.as_str())));
            blake3::Hasher::new().update(&codec::encode(&(to.to_string(), named))).finalize_xof().fill(&mut random);
            let id = MessageId::new(now - now % millis(GAP), random);
            let mut text = String::new();
            for entry in entries {
                text += &self.filter.describe_held(entry).await?;
            }
            let text = held::letter(&to, (id, now), &text, more, kept_until);
            // Recorded first, or its arrival could be missed.
            let sent = Sent { at: now, until, kept_until, awaited: Some(id) };
            for domain in listed {
                let mut all = taken(stored.get(domain));
                all.drain(..all.iter().rposition(|it| it.kept_until <= now).unwrap_or(0));
                all.push(sent);
                let json = serde_json::to_string(&all)?;
                store(&self.filter, domain, stored.get(domain), Some(json)).await?;
            }
            self.send(OwnMail { id, to, text, lifetime_ms: millis(GAP) }, was_missed).await?;
        }
        self.last_round = now;
        Ok(())
    }

    /// By the domain of the alias.
    async fn held(&self) -> Result<BTreeMap<String, Vec<Held>>, StoreError> {
        let mut all = BTreeMap::<String, Vec<Held>>::new();
        for shard in Vec::from_iter(self.filter.cluster.shards()) {
            let read = self.filter.read_shard(shard, move |from| {
                let (mut found, mut after) = (Vec::new(), None);
                loop {
                    let page = view::list(from, after, EXPIRY_BATCH)?;
                    let Some(&(last, _)) = page.last() else { return Ok(found) };
                    after = Some(last);
                    for (id, mut row) in page {
                        if matches!(HoldReason::of(&row), Some(HoldReason::WithheldSpam(_))) {
                            let aliases = aliases(&row);
                            row.recipients = Vec::new();
                            for (domain, alias) in aliases {
                                found.push((domain, Held { shard, id, alias, row: row.clone() }));
                            }
                        }
                    }
                }
            });
            for (domain, held) in read.await? {
                all.entry(domain).or_default().push(held);
            }
        }
        Ok(all)
    }

    /// The sender may have named any domain as that of the original recipient. For those, this host's postmaster counts.
    fn postmaster(&self, domain: &str, now: UnixMillis) -> Result<Option<(Address, Vec<Target>)>, ReadError> {
        let policy = Policy { directory: &self.filter.directory, hostname: &self.hostname, now };
        let local = policy.directory.is_local_domain(domain)?.then_some(domain);
        for domain in local.into_iter().chain([policy.hostname]) {
            let Ok(to) = Address::from_parts("postmaster", domain) else { continue };
            let targets = policy.targets_of_own_mail(&to).map_err(|reply| ReadError(reply.to_string()))?;
            if !targets.iter().all(Target::is_waiting) {
                return Ok(Some((to, targets)));
            }
        }
        Ok(None)
    }

    /// If the previous list `was_missed`, the oldest administrator's inbox gets a copy. Perhaps nobody reads that
    /// inbox, so the copy does not count.
    async fn send(&self, list: OwnMail, was_missed: bool) -> Outcome {
        let (id, text) = (list.id, list.text.clone());
        let now = self.filter.clock.now();
        let policy = Policy { directory: &self.filter.directory, hostname: &self.hostname, now };
        let failed = |reply: protocols::smtp::Reply| format!("a list of held spam was not sent: {reply}");
        let targets = policy.targets_of_own_mail(&list.to).map_err(failed)?;
        let readers = self.delivery.readers(None, targets).boxed().await.map_err(failed)?;
        if readers.is_empty() {
            tracing::warn!(%id, "held spam is kept: no target of the postmaster takes its list");
        } else {
            self.delivery.queue_own_for(readers, list).await?;
            tracing::info!(%id, "list of held spam sent to the postmaster");
        }
        if !was_missed {
            return Ok(());
        }
        tracing::warn!(%id, "held spam is kept: the postmaster has not taken the previous list");
        let admin = self.filter.read_shard(GroupId::DIRECTORY, |rows| directory::first_admin(rows)).await?;
        if let Some((account, row)) = admin {
            let stored = self.delivery.notify_owner((row.shard, account), id, text).await;
            stored.map_err(|reply| format!("a list of held spam was not delivered: {reply}"))?;
        }
        Ok(())
    }
}
