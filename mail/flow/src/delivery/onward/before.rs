//! Lets the global script `before` decide ahead of forwarding. Scripts run when a mailbox gets a message, but by then a
//! forwarding has sent it on: a site that rejects `*.exe` would pass the file to Ann's private address.
//!
//! So the script is tried when the message is accepted. If it does not keep the message for an account, that account
//! gets it in place of its outside targets, and the script's real run there rejects, files or discards it. The outside
//! members of an alias have no mailbox: their copy is held in the queue, unless the whole message is rejected.

use super::Forwarding;
use crate::delivery::Withheld;
use crate::delivery::commit::{try_blocking, unread};
use crate::recipients::{LocalTarget, Resolved, members};
use crate::scripts::{Filters, Ruling};
use mail_core::accounts::account_of;
use mail_core::optional::Step;
use mail_core::trace::TraceEvent;
use mail_mailbox::reading::source::MessageSource;
use model::directory::view::Target;
use model::memory::MemoryTxn;
use model::{AccountId, BodyRef, GroupId, MessageId, Read};
use protocols_sieve::Script;
use protocols_smtp::{Mail, Reply};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Stands for the outside members of an alias. Account ids begin at 1.
const NO_ACCOUNT: AccountId = AccountId(0);
/// Why their copy is held, in listings of the queue.
const SUMMARY: &str = "stopped by the global script before";

/// The script and one message.
struct Trial<'a> {
    forwarding: Forwarding<'a>,
    filters: &'a Arc<Filters>,
    before: Arc<Script>,
    id: MessageId,
    mail: &'a Mail,
    body: &'a BodyRef,
}

/// The outside targets that are to be held for one recipient.
#[derive(Default)]
struct Stopped {
    targets: BTreeSet<Target>,
    rejection: Option<Reply>,
}

impl Forwarding<'_> {
    /// Changes the targets of `recipients` as the script decides, and adds those that are to be held to `withheld`.
    ///
    /// # Errors
    /// The script's rejection if it holds for all and no mailbox can give it, or a temporary reply.
    pub async fn ask_before(
        self,
        (id, mail, body): (MessageId, &Mail, &BodyRef),
        recipients: &mut [Resolved],
        withheld: &mut Option<Withheld>,
    ) -> Result<(), Reply> {
        let Some(filters) = self.filters else { return Ok(()) };
        let Some(before) = filters.before().map_err(unread)? else { return Ok(()) };
        let trial = Trial { forwarding: self, filters, before, id, mail, body };

        let (mut held, mut sent) = (BTreeSet::<Target>::new(), BTreeSet::<Target>::new());
        let (mut rejection, mut is_wanted) = (None, false);
        for to in recipients {
            let stopped = trial.decide(to).await?;
            let others = Vec::from_iter(to.targets.iter().filter(|target| !stopped.targets.contains(*target)).cloned());
            is_wanted |= !to.is_archive_copy() && (stopped.rejection.is_none() || !others.is_empty());
            rejection = rejection.or(stopped.rejection);
            sent.extend(others);
            held.extend(stopped.targets);
        }
        if let Some(reply) = rejection.filter(|_| !is_wanted) {
            return Err(reply);
        }

        let held = &held - &sent;
        if !held.is_empty() {
            let empty = || Withheld { targets: BTreeSet::new(), summary: SUMMARY.to_owned() };
            withheld.get_or_insert_with(empty).targets.extend(held);
        }
        Ok(())
    }
}

impl Trial<'_> {
    async fn decide(&self, to: &mut Resolved) -> Result<Stopped, Reply> {
        let (address, written) = (to.recipient.address.clone(), to.recipient.address.to_string());
        let is_forwarded =
            |target: &&Target| matches!(target, Target::Outside(it) if !it.eq_ignore_ascii_case(&written));
        let all = BTreeSet::from_iter(to.targets.iter().filter(is_forwarded).cloned());
        if all.is_empty() || to.is_archive_copy() {
            return Ok(Stopped::default());
        }
        let directory = self.filters.policy(self.forwarding.shards.clock.now()).directory;
        let members = members(directory, &address);

        let (mut cleared, mut kept) = (BTreeSet::<Target>::new(), BTreeSet::<Target>::new());
        for member in &members {
            let Target::Account { account, address: own, .. } = member else { continue };
            let Ok(expansion) = directory.expand_account(own).map_err(unread)? else { continue };
            let forwards = Vec::from_iter(expansion.targets.iter().filter(|target| all.contains(*target)).cloned());
            if forwards.is_empty() {
                continue;
            }
            let Some(row) = directory.account_by_id(*account).map_err(unread)? else { continue };

            let target = LocalTarget::new(*account, own.clone(), address.clone(), None);
            if self.ruling(Some(row.shard), target).await? == Ruling::Keeps {
                cleared.extend(forwards);
                continue;
            }
            kept.extend(forwards);
            if !to.targets.iter().any(|target| account_of(target) == Some(*account)) {
                to.targets.push(member.clone());
            }
        }

        // What no account forwards: members of aliases, and the targets of routes.
        let is_direct =
            |target: &&Target| !cleared.contains(*target) && (members.contains(target) || !kept.contains(*target));
        let direct = BTreeSet::from_iter(all.iter().filter(is_direct).cloned());
        let kept = &(&kept - &cleared) - &direct;
        to.targets.retain(|target| !kept.contains(target));

        let ruling = match direct.is_empty() {
            true => Ruling::Keeps,
            false => self.ruling(None, LocalTarget::new(NO_ACCOUNT, written.clone(), address, None)).await?,
        };
        let stopped = match ruling {
            Ruling::Keeps => Stopped::default(),
            Ruling::Stops => Stopped { targets: direct, rejection: None },
            Ruling::Rejects(reply) => Stopped { targets: direct, rejection: Some(reply) },
        };
        if !kept.is_empty() || !stopped.targets.is_empty() {
            tracing::info!(id = %self.id, alias = written, "{}", TraceEvent::StoppedByScript);
        }
        Ok(stopped)
    }

    /// Without a shard, the script sees an account that has nothing.
    async fn ruling(&self, shard: Option<GroupId>, target: LocalTarget) -> Result<Ruling, Reply> {
        let shards = self.forwarding.shards;
        let rows: Box<dyn Read + Send> = match shard {
            Some(shard) => Box::new(shards.rows(shard).await?),
            None => Box::new(MemoryTxn::new()),
        };
        let (filters, before) = (Arc::clone(self.filters), Arc::clone(&self.before));
        let (id, mail, body) = (self.id, self.mail.clone(), self.body.clone());
        let (bodies, now) = (shards.cluster.bodies(), shards.clock.now());
        try_blocking(move || {
            let source = MessageSource::of(&bodies, &body);
            let run = || filters.ruling(&before, (&*rows, &target), (id, &mail), (&mut &source, body.size), now);
            Step::Script.run(id, run).unwrap_or(Ok(Ruling::Keeps))
        })
        .await
    }
}
