//! Proposes the entries that put one message into the mailboxes of one shard.
//!
//! A reply does not say whether an entry was appended: `451` follows both a shard that cannot be read and a proposal
//! that timed out. Only in the second case must the sender's retry be recognised (I8), so [`Committer`] keeps track.

use super::bodies::as_file;
use super::shards::{Shards, unavailable};
use crate::delivery::listed;
use crate::delivery::plan::entries::{Batch, Entry};
use crate::limits::{ACCEPT_PATIENCE, FILED_INLINE_BYTES_MAX};
use crate::recipients::LocalTarget;
use crate::scripts::{Arrival, Copy, is_spam};
use cluster::ProposeError;
use mail_core::TRACE;
use mail_core::accounts::{Account, propose_for};
use mail_core::metrics::Metrics;
use mail_core::replication::rules::by_latest_rules;
use mail_core::trace::TraceEvent;
use model::mailbox::MailboxCommand;
use model::mailbox::name::INBOX;
use model::reply::Delivered;
use model::{GroupId, MessageId, OperationId, Reply as Applied};
use protocols_smtp::{EnhancedCode, Reply};
use spam::{Reason, Verdict};
use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

/// One answer for each recipient or target, in order.
pub type Results = Vec<Result<(), Reply>>;

/// The end of an attempt to store a message.
pub struct Attempt {
    /// The error is the reply for all, when nothing is certain.
    pub results: Result<Results, Reply>,
    /// Whether an entry with the message was applied or may still be, whatever `results` say.
    pub may_be_stored: bool,
}

/// One attempt in one shard.
pub struct Committer<'a> {
    pub shards: &'a Shards,
    pub metrics: &'a Metrics,
    pub shard: GroupId,
    pub arrival: &'a Arrival,
    /// See [`Attempt::may_be_stored`].
    pub may_be_stored: bool,
}

impl Committer<'_> {
    /// Answers for each account of the main entry, which is proposed under `operation`.
    pub async fn commit(&mut self, operation: OperationId, batch: &Batch<'_>) -> Result<Results, Reply> {
        self.commit_each(&batch.before).await?;

        let targets = batch.main.targets();
        let command = self.command(&batch.main).await?;
        let reply = self.propose(operation, command, &targets).await?;
        self.results(reply, &targets)
    }

    /// Proposes entries in order, under fresh operation ids, until one fails.
    pub async fn commit_each(&mut self, entries: &[Entry<'_>]) -> Result<(), Reply> {
        for entry in entries {
            let command = self.command(entry).await?;
            match self.propose(self.shards.operation(), command, &entry.targets()).await? {
                Applied::Delivered(outcome) if !outcome.contains(&Delivered::Full) => {}
                _ => return Err(unavailable()),
            }
        }
        Ok(())
    }

    /// `targets` has one target for each account of the command.
    pub async fn propose(
        &mut self,
        operation: OperationId,
        command: MailboxCommand,
        targets: &[&LocalTarget],
    ) -> Result<Applied, Reply> {
        let Committer { shards, shard, .. } = *self;
        let command = by_latest_rules(&shards.cluster, command).await.map_err(|error| shards.refusal(shard, &error))?;
        let _hold = shards.cluster.hold(&command);

        // The first proposal may deliver to some accounts, and the one for the unknown accounts then fail.
        let is_applied = AtomicBool::new(false);
        let unknown = |reply: &Applied| {
            let Applied::Delivered(outcome) = reply else { return Vec::new() };
            is_applied.store(true, Relaxed);
            unknown_accounts(shard, targets, outcome)
        };
        let by = (&shards.cluster, &*shards.clock);
        let proposed = propose_for(by, (shard, operation), command, ACCEPT_PATIENCE, unknown).await;

        self.may_be_stored |= is_applied.into_inner() || proposed == Err(ProposeError::Unknown);
        proposed.map_err(|error| shards.refusal(shard, &error))
    }

    /// Counts and logs what the shard has delivered; answers for every target in order.
    pub fn results(&self, reply: Applied, targets: &[&LocalTarget]) -> Result<Results, Reply> {
        let outcome = match reply {
            Applied::Delivered(outcome) if outcome.len() == targets.len() => outcome,
            _ => return Err(unavailable()),
        };

        let copies = outcome.iter().filter(|delivered| matches!(delivered, Delivered::In { .. })).count();
        self.metrics.deliveries_local.add(copies as u64);
        record_verdicts(self.metrics, self.arrival.id, targets, &outcome);
        Ok(outcome.into_iter().map(result).collect())
    }

    /// The entry's command. Small bodies beyond [`FILED_INLINE_BYTES_MAX`] are staged as files.
    async fn command(&self, entry: &Entry<'_>) -> Result<MailboxCommand, Reply> {
        let mut command = entry.command().ok_or_else(unavailable)?;
        let bodies = match &mut command {
            MailboxCommand::Deliver { body, .. } => std::slice::from_mut(body),
            MailboxCommand::File { bodies, .. } => bodies,
            _ => &mut [][..],
        };

        let mut inline_bytes = 0;
        for body in bodies {
            let bytes = body.inline.as_ref().map_or(0, |bytes| bytes.len());
            if inline_bytes + bytes > FILED_INLINE_BYTES_MAX {
                *body = as_file(&self.shards.cluster, body.clone()).await?;
            } else {
                inline_bytes += bytes;
            }
        }
        Ok(command)
    }
}

/// The accounts that the shard does not know.
fn unknown_accounts(shard: GroupId, targets: &[&LocalTarget], outcome: &[Delivered]) -> Vec<Account> {
    let refused = targets.iter().zip(outcome).filter(|(_, delivered)| **delivered == Delivered::NoAccount);
    refused.map(|(target, _)| Account { id: target.account, shard, address: target.address.clone() }).collect()
}

fn result(delivered: Delivered) -> Result<(), Reply> {
    match delivered {
        Delivered::In { .. } => Ok(()),
        Delivered::NoAccount => Err(gone()),
        Delivered::Full => Err(Reply::new(552, EnhancedCode::new(5, 2, 2), "The mailbox is full")),
    }
}

pub fn gone() -> Reply {
    Reply::new(550, EnhancedCode::new(5, 1, 1), "No such mailbox")
}

/// Records for `mailnode trace` in which folder each copy was filed, and why. `stored` has the copies for each
/// recipient, before they were merged.
pub fn trace_filed<'a>((shard, id): (GroupId, MessageId), stored: impl Iterator<Item = (&'a LocalTarget, &'a [Copy])>) {
    let mut filed: BTreeMap<(&str, Option<String>), Vec<&str>> = BTreeMap::new();
    for (target, copies) in stored {
        for copy in copies {
            filed.entry(explained(target, copy)).or_default().push(&target.address);
        }
    }
    for ((folder, reason), mut addresses) in filed {
        addresses.dedup();
        let (shard, to) = (shard.0, listed(addresses.iter()));
        tracing::debug!(target: TRACE, %id, shard, to, folder, reason, "{}", TraceEvent::Filed);
    }
}

/// The folder that has the copy, and the reason unless it is the default.
fn explained<'a>(target: &LocalTarget, copy: &'a Copy) -> (&'a str, Option<String>) {
    let wanted = &copy.folder;
    if wanted.eq_ignore_ascii_case(INBOX) {
        return (INBOX, None);
    }
    let cause = if target.folder.as_ref() != Some(wanted) {
        "a Sieve script filed it".to_owned()
    } else if is_spam(target) || target.is_junk {
        "it was classified as junk".to_owned()
    } else {
        format!("it was addressed to {}", target.recipient)
    };
    if copy.is_missing {
        (INBOX, Some(format!("{cause} but the folder {wanted} does not exist")))
    } else {
        (wanted, Some(cause))
    }
}

/// Counts and traces the verdicts of the targets that got the message. `outcome` is in their order.
fn record_verdicts(metrics: &Metrics, id: MessageId, targets: &[&LocalTarget], outcome: &[Delivered]) {
    let counters = &metrics.spam;
    let mut alike: BTreeMap<String, (&Verdict, Vec<&str>)> = BTreeMap::new();
    for (target, delivered) in targets.iter().zip(outcome) {
        let (Some(verdict), Delivered::In { .. }) = (&target.verdict, delivered) else { continue };
        let judged = if verdict.is_spam { &counters.judged_spam } else { &counters.judged_ham };
        judged.increment();
        verdict.reasons.iter().for_each(|reason| counters.reasons.increment(reason.cause.kind()));
        alike.entry(verdict.summary()).or_insert((verdict, Vec::new())).1.push(&target.address);
    }
    for (Verdict { is_spam, score, threshold, reasons }, addresses) in alike.into_values() {
        let (to, verdict) = (listed(addresses.iter()), if *is_spam { "spam" } else { "not spam" });
        let explained = |reason: &Reason| format!("{} ({reason})", reason.sentence().trim_end_matches('.'));
        let reasons = reasons.iter().map(explained).collect::<Vec<_>>().join(". ");
        tracing::debug!(target: TRACE, %id, to, verdict, %score, %threshold, reasons, "{}", TraceEvent::Judged);
    }
}
