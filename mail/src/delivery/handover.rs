//! Resolves a copy that has waited for a withheld address like new mail for that address.
//!
//! Mailboxes here get it from the row that has waited (I7). Each outside address gets a row whose id follows from the
//! message and that address, so neither another attempt nor another waiting copy sends it twice (I8).

use super::filtering::unread;
use super::lineage::renewed;
use super::script_copies::Content;
use super::sending::caused_by;
use super::top::Top;
use super::{Delivery, Handling, Withheld, shard_for};
use crate::directory::{Directory, Resolution, fold};
use crate::dkim::is_sent_here;
use crate::limits::queue::HANDOVER_MARKS_MAX;
use crate::mailbox::source::MessageSource;
use crate::recipients::{JUNK, Policy, Resolved, Sender};
use crate::scripts::Arrival;
use cluster::runtime::blocking;
use model::directory::view::Target;
use model::{AccountId, ReadError, codec};
use protocols::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols::mime::read_range;
use protocols::smtp::{EnhancedCode, Notify, Recipient, Reply};
use spam::Verdict;
use std::collections::BTreeSet;

/// A copy whose address has got its next holder.
pub(crate) struct Handover<'a> {
    pub recipient: Recipient,
    pub is_archive_copy: bool,
    /// See [`others`].
    pub others: &'a [u64],
}

/// What each waiting copy of a message keeps of the targets that have their own. Those that do not fit are mailboxes
/// first, which take a row once anyway.
pub(super) fn others<'a>(targets: impl Iterator<Item = &'a Target> + Clone) -> Vec<u64> {
    let Some(room) = HANDOVER_MARKS_MAX.checked_div(targets.clone().filter(|to| to.is_waiting()).count()) else {
        return Vec::new();
    };
    let marks = BTreeSet::from_iter(targets.filter_map(|to| Some((to.is_local(), mark(to)?))));
    marks.into_iter().map(|(_, mark)| mark).take(room).collect()
}

/// Rows store it, so it never changes.
fn mark(target: &Target) -> Option<u64> {
    let name = match target {
        Target::Account { account, .. } => account.0.to_string(),
        Target::Outside(address) => fold(address),
        Target::Waiting { .. } => return None,
    };
    blake3::hash(&codec::encode(&name)).as_bytes().first_chunk().copied().map(u64::from_be_bytes)
}

impl Delivery {
    /// Queues the copy for the outside targets that have none, and returns the local ones. May be repeated.
    ///
    /// # Errors
    /// The reply that new mail would get.
    pub(crate) async fn hand_over(
        &self,
        policy: Policy<'_>,
        arrival: &Arrival,
        copy: Handover<'_>,
    ) -> Result<Vec<Target>, Reply> {
        let (bodies, body, directory) = (self.cluster.bodies(), arrival.body.clone(), policy.directory);
        let read = move || read_range(&mut &MessageSource::of(&bodies, &body), 0..body.size, HEADER_SECTION_BYTES_MAX);
        let header = blocking(read).await.map_err(|error| unread(&error))?.map_err(|error| unread(&error))?;
        let verdict = Top::of(&header).and_then(|top| top.verdict).map(|(verdict, _)| verdict);
        let address = &copy.recipient.address;
        let name = format!("{}@{}", address.local_part(), address.domain());
        let mut targets = if copy.is_archive_copy {
            let found = directory.with_rows(|rows| directory.routing().archive_targets(rows, &fold(&name)));
            found.map_err(|error| unread(&error))?.unwrap_or_default()
        } else if arrival.mail.sender.is_none() && is_sent_here(&header) {
            policy.targets_of_own_mail(address)?
        } else {
            let sender =
                Sender { account: arrival.submitter, address: arrival.mail.sender.as_ref(), is_trusted: false };
            policy.check_recipient(sender, &copy.recipient).await?.targets
        };
        if targets.is_empty() {
            return Err(Reply::new(550, EnhancedCode::new(5, 1, 1), "No such user here"));
        }
        let is_spam = !copy.is_archive_copy && verdict.as_ref().is_some_and(|verdict| verdict.is_spam);
        if is_spam {
            keep_from_forwarding(directory, &name, &mut targets).map_err(|error| unread(&error))?;
        }
        let is_junk = address.sub_address().1 == Some(JUNK);
        let is_held = is_spam || (is_junk && arrival.submitter.is_none() && targets.iter().any(Target::is_local));
        let others = BTreeSet::from_iter(copy.others.iter().copied());
        targets.retain(|target| mark(target).is_none_or(|mark| !others.contains(&mark)));
        let (mut local, outside): (Vec<_>, Vec<_>) = targets.into_iter().partition(Target::is_local);
        for target in outside {
            let is_held = is_held && leaves_site(directory, &target);
            self.queue_handed_over(arrival, &copy, target, (verdict.clone(), is_held)).await?;
        }
        for target in local.iter_mut().filter(|_| is_junk) {
            if let Target::Account { folder, .. } = target {
                *folder = Some(JUNK.to_owned());
            }
        }
        Ok(local)
    }

    async fn queue_handed_over(
        &self,
        arrival: &Arrival,
        copy: &Handover<'_>,
        target: Target,
        (verdict, is_held): (Option<Verdict>, bool),
    ) -> Result<(), Reply> {
        // The rows of one message differ in the last byte of their ids.
        let mut message = renewed(arrival.id, self.clock.now());
        message.0[15] = 0;
        let id = caused_by(message, AccountId(0), ("handover", fold(target.address())));
        if self.is_queued(id).await? {
            return Ok(());
        }
        let summary = verdict.as_ref().map(Verdict::summary).unwrap_or_default();
        let withheld = is_held.then(|| Withheld { targets: BTreeSet::from([target.clone()]), summary });
        let to = if copy.is_archive_copy {
            Resolved::archive_copy(copy.recipient.address.clone(), vec![target])
        } else {
            // The row that has waited reports the success.
            let notify = copy.recipient.notify.map(|notify| Notify { success: false, ..notify });
            Resolved::new(Recipient { notify, ..copy.recipient.clone() }, vec![target])
        };
        let (body, lineage, received) = (arrival.body.clone(), String::new(), String::new());
        let content = Content::Redirected { body, lineage, edited: None, received, verdict };
        let message = self.stage(id, arrival.mail.clone(), vec![to], content).await?;
        let handling = Handling { submitter: arrival.submitter, withheld, transmitted: None };
        self.enqueue(&message, (shard_for(self.cluster.shards(), id, |_| false), id), &handling).await
    }
}

/// As at reception, an account keeps the spam that it would forward to another site. Members of aliases stay targets.
fn keep_from_forwarding(directory: &Directory, address: &str, targets: &mut Vec<Target>) -> Result<(), ReadError> {
    let Resolution::Targets(members) = directory.resolve(address)? else { return Ok(()) };
    for member in members.iter() {
        let Target::Account { address, .. } = member else { continue };
        let Ok(forwarding) = directory.expand_account(address)? else { continue };
        let is_stopped = |to: &Target| leaves_site(directory, to) && targets.contains(to);
        if forwarding.targets.iter().any(is_stopped) && !targets.contains(member) {
            targets.push(member.clone());
        }
    }
    targets.retain(|target| !leaves_site(directory, target) || members.contains(target));
    Ok(())
}

fn leaves_site(directory: &Directory, target: &Target) -> bool {
    !target.is_local() && !directory.downstream(target.address()).is_ok_and(|downstream| downstream.is_some())
}
