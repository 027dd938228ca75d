//! Records which held spam was listed to a domain's postmaster, and how far each list has got. Lists name their
//! messages, since salvage or a wrong clock can put a message into the queue with an earlier date.

use super::Receipt;
use crate::limits::spam::digest::{GAP, HELD_LEDGER_BYTES_MAX};
use crate::spam::SpamFilter;
use cluster::runtime::blocking;
use mail_core::directory::normalise_domain;
use mail_core::ids;
use mail_core::runner::Outcome;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, domain_of, registry};
use model::limits::OPERATION_MEMORY_MS;
use model::queue::row::{Progress, QueueRow};
use model::{Command, GroupId, MessageId, Reply, UnixMillis};
use protocols::imap::store::StoreError;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A [`registry::HELD_SPAM_LISTED`] row.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct HeldLedger {
    /// The row as it was read.
    #[serde(skip)]
    stored: Option<String>,
    /// The fingerprint of the postmaster's targets.
    targets: u64,
    /// Mail that was accepted up to then and is on no list stays, and is not listed: its list did not fit any more.
    forgotten_until: Option<UnixMillis>,
    /// The oldest first.
    lists: Vec<Sent>,
}

/// A list that was sent.
#[derive(Clone, Serialize, Deserialize)]
pub struct Sent {
    pub id: MessageId,
    pub at: UnixMillis,
    /// The ids of those that are still held, in hexadecimal.
    pub messages: BTreeSet<String>,
    /// When the last of them was accepted.
    pub until: UnixMillis,
    /// They stay until then at least.
    pub kept_until: UnixMillis,
    pub receipt: Receipt,
}

impl Sent {
    fn is_recent(&self, now: UnixMillis) -> bool {
        u128::from(now.abs_diff(self.at)) < GAP.as_millis()
    }
}

impl HeldLedger {
    /// After a row that cannot be parsed, the mail is listed again.
    fn parse(json: String) -> HeldLedger {
        let ledger: HeldLedger = serde_json::from_str(&json).unwrap_or_default();
        HeldLedger { stored: Some(json), ..ledger }
    }

    /// Whether the next list is not due yet.
    pub fn is_recent(&self, now: UnixMillis) -> bool {
        self.lists.iter().any(|sent| sent.is_recent(now))
    }

    /// Whether a list has reached nobody.
    pub fn has_missed(&self) -> bool {
        self.lists.iter().any(|sent| sent.receipt == Receipt::Missing)
    }

    /// The lists that may still be confirmed. Later, shards do not remember where they have stored them.
    pub fn awaited(&self, now: UnixMillis) -> Vec<(MessageId, Receipt)> {
        let open = self.lists.iter().filter(|sent| sent.receipt != Receipt::Confirmed);
        Vec::from_iter(open.filter(|sent| now.abs_diff(sent.at) < OPERATION_MEMORY_MS).map(|it| (it.id, it.receipt)))
    }

    pub fn needs_listing(&self, message: MessageId, accepted_at: UnixMillis) -> bool {
        let name = message.to_hex();
        match self.lists.iter().find(|sent| sent.messages.contains(&name)) {
            Some(sent) => sent.receipt == Receipt::Missing,
            None => Some(accepted_at) > self.forgotten_until,
        }
    }

    fn lets_go(&self, message: MessageId, now: UnixMillis) -> bool {
        let name = message.to_hex();
        self.lists
            .iter()
            .any(|it| it.receipt == Receipt::Confirmed && it.kept_until <= now && it.messages.contains(&name))
    }

    /// Forgets the messages that are not `held`, and the unconfirmed lists to other `targets`. One that returns to the
    /// queue is listed again.
    pub fn update(&mut self, held: &[(MessageId, UnixMillis)], targets: u64, now: UnixMillis) {
        let is_same = std::mem::replace(&mut self.targets, targets) == targets;
        let names = BTreeSet::from_iter(held.iter().map(|(message, _)| message.to_hex()));
        for sent in &mut self.lists {
            let stands = is_same || sent.receipt == Receipt::Confirmed;
            sent.messages.retain(|name| stands && names.contains(name));
        }
        self.lists.retain(|sent| !sent.messages.is_empty() || sent.is_recent(now));
        self.forgotten_until = self.forgotten_until.filter(|until| is_same && held.iter().any(|(_, at)| at <= until));
    }

    /// Whether another list fits, if need be instead of the oldest unconfirmed ones. Blocks.
    pub fn make_room(&mut self) -> bool {
        while serde_json::to_string(&self.lists).is_ok_and(|json| json.len() > HELD_LEDGER_BYTES_MAX) {
            let Some(oldest) = self.lists.iter().position(|sent| sent.receipt == Receipt::Unconfirmed) else {
                return false;
            };
            let until = self.lists.remove(oldest).until;
            self.forgotten_until = self.forgotten_until.max(Some(until));
        }
        true
    }

    /// It replaces a list that has reached nobody.
    pub fn push(&mut self, sent: Sent) {
        self.lists.retain(|sent| sent.receipt != Receipt::Missing);
        self.lists.push(sent);
    }

    /// Whether that changes it. The notice begins with the confirmation.
    fn record(&mut self, id: MessageId, receipt: Receipt, now: UnixMillis) -> bool {
        let Some(sent) = self.lists.iter_mut().find(|sent| sent.id == id && sent.receipt < receipt) else {
            return false;
        };
        sent.receipt = receipt;
        if receipt == Receipt::Confirmed {
            sent.kept_until = sent.kept_until.saturating_add(now.saturating_sub(sent.at));
        }
        true
    }

    /// Does nothing without a change, and fails if the row has changed since it was read.
    pub async fn store(&mut self, filter: &SpamFilter, domain: &str) -> Outcome {
        let is_empty = self.lists.is_empty() && self.forgotten_until.is_none();
        let ledger = self.clone();
        let new = if is_empty { None } else { Some(blocking(move || serde_json::to_string(&ledger)).await??) };
        if new == self.stored {
            return Ok(());
        }
        let swaps = vec![Swap::new(registry::HELD_SPAM_LISTED.of(domain), self.stored.clone(), new.clone())];
        let (operation, command) = (ids::operation(filter.clock.now()), DirectoryCommand::SwapSettings { swaps });
        let reply = filter.cluster.propose(GroupId::DIRECTORY, operation, Command::Directory(command)).await?;
        if reply != Reply::Done {
            return Err(format!("a list of held spam was not recorded: {reply:?}").into());
        }
        self.stored = new;
        Ok(())
    }
}

/// By domain.
pub async fn read(filter: &SpamFilter) -> Result<BTreeMap<String, HeldLedger>, StoreError> {
    let read = filter.read_shard(GroupId::DIRECTORY, |rows| {
        let all = registry::HELD_SPAM_LISTED.all(rows)?;
        Ok(BTreeMap::from_iter(all.into_iter().map(|(domain, json)| (domain, HeldLedger::parse(json)))))
    });
    read.await
}

/// Does nothing unless `message` is a list that has not got that far before.
pub async fn record(filter: &SpamFilter, message: MessageId, receipt: Receipt) -> Outcome {
    for (domain, mut ledger) in read(filter).await? {
        if ledger.record(message, receipt, filter.clock.now()) {
            ledger.store(filter, &domain).await?;
        }
    }
    Ok(())
}

/// Whether the postmasters of all its aliases have known of a held message for long enough.
pub fn may_expire(ledgers: &BTreeMap<String, HeldLedger>, message: MessageId, row: &QueueRow, now: UnixMillis) -> bool {
    aliases(row).keys().all(|domain| ledgers.get(domain).is_some_and(|ledger| ledger.lets_go(message, now)))
}

/// One for each domain. Never from ORCPT, which the sender writes: a row that does not name its aliases, as before
/// format 19, has the empty domain.
pub fn aliases(row: &QueueRow) -> BTreeMap<String, String> {
    let Some(first) = row.recipients.first() else { return BTreeMap::new() };
    let with_domain = |alias: &String| (normalise_domain(domain_of(alias)).unwrap_or_default(), alias.clone());
    match &first.progress {
        Progress::PendingWithheld(aliases) if !aliases.is_empty() => aliases.iter().rev().map(with_domain).collect(),
        _ => BTreeMap::from([(String::new(), first.address.clone())]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 24 * 3600 * 1000;
    const LATER: UnixMillis = 999 * DAY;

    fn id(at: UnixMillis) -> MessageId {
        MessageId::new(at, [1; 10])
    }

    /// Of messages that were accepted at these times.
    fn list(at: UnixMillis, accepted: std::ops::Range<UnixMillis>, receipt: Receipt) -> Sent {
        let (until, messages) = (accepted.end - 1, accepted.map(|at| id(at).to_hex()).collect());
        Sent { id: id(at), at, messages, until, kept_until: at + 7 * DAY, receipt }
    }

    fn ledger(receipt: Receipt) -> HeldLedger {
        HeldLedger { lists: vec![list(DAY, 5..6, receipt)], ..HeldLedger::default() }
    }

    #[test]
    fn an_unconfirmed_list_is_not_repeated_and_lets_nothing_go() {
        let mut ledger = ledger(Receipt::Missing);
        assert!(ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER));
        assert!(ledger.record(id(DAY), Receipt::Unconfirmed, DAY));
        assert!(!ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER));
        assert!(ledger.record(id(DAY), Receipt::Confirmed, 3 * DAY));
        assert!(!ledger.record(id(DAY), Receipt::Unconfirmed, 3 * DAY));
        let ledger = HeldLedger::parse(serde_json::to_string(&ledger).unwrap());
        assert!(!ledger.lets_go(id(5), 10 * DAY - 1) && ledger.lets_go(id(5), 10 * DAY));
    }

    #[test]
    fn salvaged_mail_is_listed_although_it_is_older_than_the_last_list() {
        let mut ledger = ledger(Receipt::Confirmed);
        assert!(ledger.needs_listing(id(4), 4) && !ledger.lets_go(id(4), LATER));
        // Also if it was listed before it went missing.
        ledger.update(&[], 0, DAY);
        assert!(ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER) && ledger.is_recent(DAY));
    }

    #[test]
    fn a_new_postmaster_gets_what_was_not_confirmed() {
        for (receipt, targets, expected) in
            [(Receipt::Unconfirmed, 0, false), (Receipt::Unconfirmed, 1, true), (Receipt::Confirmed, 1, false)]
        {
            let mut ledger = ledger(receipt);
            ledger.update(&[(id(5), 5)], targets, LATER);
            assert_eq!(ledger.needs_listing(id(5), 5), expected);
        }
    }

    #[test]
    fn a_full_ledger_neither_repeats_a_list_nor_lets_its_mail_go() {
        let full = |receipt| HeldLedger { lists: vec![list(DAY, 0..5_000, receipt)], ..HeldLedger::default() };
        assert!(!full(Receipt::Confirmed).make_room());
        let mut ledger = full(Receipt::Unconfirmed);
        assert!(ledger.make_room() && ledger.needs_listing(id(5_000), 5_000));
        assert!(!ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER));
    }
}
