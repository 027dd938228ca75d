//! Mail that is put back comes without its times. Nothing would ever return it from Snoozed or carry out its reminder,
//! so it gets a time that is due. Imports, which bring no times either, avoid Snoozed.

use crate::limits::PROPOSAL_DEADLINE;
use crate::limits::snooze::TIMELESS_ATTEMPTS_MAX;
use cluster::runtime::blocking;
use mail_core::accounts::{Account, Proposer};
use mail_core::replication::reading::read_until;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectResult, object};
use model::mailbox::retained::{Item, Retained};
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::{MailboxCommand, lookup, view};
use model::{AccountId, FolderId, Read, ReadError, Reply, UnixMillis};
use protocols_base::store::StoreError;
use protocols_jmap::reminder::{self, AWAITING};
use protocols_jmap::snooze::{self, Snooze};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The ids of the times that must exist, with the folder that each names.
type Needed = BTreeMap<Vec<u8>, FolderId>;

/// Whether a folder of another time or account may have been Snoozed.
pub fn is_snoozed_folder(name: &str, special_use: Option<SpecialUse>) -> bool {
    special_use.map_or(name.eq_ignore_ascii_case("Snoozed"), |role| role == SpecialUse::Snoozed)
}

/// Makes due those of the `emails` that wait without a time. It can be repeated.
///
/// # Errors
/// As [`Proposer::carry_out`]; `Limit` when the account has no room for the times.
pub async fn wake_timeless(proposer: &Proposer, owner: &Account, emails: BTreeSet<EmailId>) -> Result<(), StoreError> {
    if emails.is_empty() {
        return Ok(());
    }
    let account = owner.id;
    write(proposer, owner, move |rows| needed(rows, account, &emails)).await.map(drop)
}

/// Writes the times of retained `items` before they are put back, so that no failure leaves one without. Returns the
/// Emails that have got one.
pub(super) async fn expect_back(
    proposer: &Proposer,
    owner: &Account,
    items: Vec<Retained>,
) -> Result<BTreeSet<EmailId>, StoreError> {
    if items.is_empty() {
        return Ok(BTreeSet::new());
    }
    let account = owner.id;
    let times = write(proposer, owner, move |rows| expected(rows, account, &items)).await?;
    Ok(times.keys().filter_map(|id| snooze::parse_object_id(id).or(reminder::parse_object_id(id))).collect())
}

async fn write(
    proposer: &Proposer,
    owner: &Account,
    find: impl Fn(&dyn Read) -> Result<Needed, ReadError> + Send + Sync + 'static,
) -> Result<Needed, StoreError> {
    let find = Arc::new(find);
    for _ in 0..TIMELESS_ATTEMPTS_MAX {
        let rows = read_until(&proposer.cluster, owner.shard, PROPOSAL_DEADLINE).await;
        let rows = rows.map_err(|_| StoreError::Unavailable)?;
        let (account, now, find) = (owner.id, proposer.clock.now(), Arc::clone(&find));
        let planned = blocking(move || {
            let times = find(&rows)?;
            Ok::<_, ReadError>((commands(&rows, account, &times, now)?, times))
        });
        let (planned, times) = planned.await.map_err(|_| StoreError::Internal)?.map_err(|_| StoreError::Unavailable)?;
        let mut is_done = true;
        for command in planned {
            let reply = proposer.carry_out(owner, proposer.operation(), command).await?;
            let Reply::Objects { results, .. } = reply else { return Err(StoreError::Internal) };
            if results.contains(&ObjectResult::OverQuota) {
                return Err(StoreError::Limit);
            }
            is_done &= results.iter().all(|result| *result == ObjectResult::Done);
        }
        if is_done {
            return Ok(times);
        }
    }
    Err(StoreError::Unavailable)
}

/// A time that lies ahead stays. One that has passed is written again, since the job may be about to forget it.
fn commands(
    from: &dyn Read,
    account: AccountId,
    times: &Needed,
    now: UnixMillis,
) -> Result<Vec<MailboxCommand>, ReadError> {
    let mut changes = Vec::new();
    for (id, &folder) in times {
        let kept = object(from, account, Kind::SNOOZE, id)?;
        let ahead = kept.as_ref().and_then(Snooze::decode).filter(|time| time.until > now);
        if ahead.is_some_and(|time| time.folder() == folder) {
            continue;
        }
        let value = Snooze { until: ahead.map_or(now, |time| time.until), mailbox: folder.0 }.encode();
        let action = match kept {
            Some(_) => ObjectAction::Update { value, unchanged_since: None },
            None => ObjectAction::Create(value),
        };
        changes.push(ObjectChange { id: id.clone(), action });
    }
    let command = |changes: &[ObjectChange]| {
        let changes = ObjectChanges { kind: Kind::SNOOZE, if_in_state: None, changes: changes.to_vec() };
        MailboxCommand::Objects { account, changes }
    };
    Ok(changes.chunks(OBJECTS_PER_ENTRY_MAX).map(command).collect())
}

fn needed(from: &dyn Read, account: AccountId, emails: &BTreeSet<EmailId>) -> Result<Needed, ReadError> {
    let snoozed = view::special(from, account, Some(SpecialUse::Snoozed))?.map(|folder| folder.id);
    let mut needed = Needed::new();
    for &id in emails {
        let Some(email) = lookup::email(from, account, id)? else { continue };
        let waits_in = snoozed.filter(|folder| email.locations.iter().any(|at| at.folder == *folder));
        needed.extend(waits_in.map(|folder| (snooze::object_id(id), folder)));
        if reminder::is_pending(from, account, id)? {
            needed.insert(reminder::object_id(id), row::NO_FOLDER);
        }
    }
    Ok(needed)
}

/// Snoozed may return only with the items. Their times then name no folder.
fn expected(from: &dyn Read, account: AccountId, items: &[Retained]) -> Result<Needed, ReadError> {
    let snoozed = view::special(from, account, Some(SpecialUse::Snoozed))?;
    let mut needed = Needed::new();
    for item in items {
        let (Item::Message { row: message, keywords, .. }, Some(origin)) = (&item.item, &item.origin) else { continue };
        let email = EmailId::of(&message.hash);
        if is_snoozed_folder(&origin.name, origin.special_use)
            || snoozed.as_ref().is_some_and(|folder| folder.id == origin.folder || folder.row.name == origin.name)
        {
            needed.insert(snooze::object_id(email), snoozed.as_ref().map_or(row::NO_FOLDER, |folder| folder.id));
        }
        if keywords.iter().any(|name| name.eq_ignore_ascii_case(AWAITING)) {
            needed.insert(reminder::object_id(email), row::NO_FOLDER);
        }
    }
    Ok(needed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::snooze::plan::plan;
    use mail_mailbox::sample::{Sample, body_of};
    use model::MessageId;
    use model::mailbox::{Rules, retained};
    use std::ops::ControlFlow;

    const NOW: UnixMillis = 5_000;

    #[test]
    fn mail_without_a_time_comes_to_the_inbox_and_a_time_ahead_stays() {
        let mut sample = Sample::by(Rules::Format19);
        let account = sample.account;
        sample.apply(MailboxCommand::CreateFolder { account, name: "Snoozed".into(), special_use: None });
        sample.append("Snoozed", &["timeless", "later", "imported"]);
        sample.append_threaded("Sent", "Subject: Offer\r\n\r\n", &[AWAITING]);
        sample.append("Sent", &["plain"]);
        let id = |text: &str| EmailId::of(&body_of(text).hash);
        let all = BTreeSet::from(["timeless", "later", "Subject: Offer\r\n\r\n", "plain"].map(id));
        let wake = |sample: &Sample, emails: &BTreeSet<EmailId>, now: UnixMillis| {
            commands(sample.rows(), account, &needed(sample.rows(), account, emails).unwrap(), now).unwrap()
        };
        for (emails, now) in [(&BTreeSet::from([id("later")]), NOW + 1), (&all, NOW)] {
            for command in wake(&sample, emails, now) {
                sample.apply(command);
            }
        }
        for command in plan(sample.rows(), &|_| Vec::new(), &|_| false, account, NOW).unwrap().commands {
            sample.apply(command);
        }
        let count = |name: &str| view::folder_by_name(sample.rows(), account, name).unwrap().unwrap().row.messages;
        assert_eq!(["INBOX", "Snoozed", "Sent"].map(count), [2, 2, 2]);
        assert!(wake(&sample, &all, NOW).is_empty());
    }

    #[test]
    fn a_time_that_is_written_before_the_mail_and_its_folder_are_back_wakes_it() {
        let mut sample = Sample::by(Rules::Retaining19);
        let account = sample.account;
        let fill = |sample: &mut Sample| {
            sample.apply(MailboxCommand::CreateFolder { account, name: "Snoozed".into(), special_use: None });
            sample.append("Snoozed", &["deleted"]);
        };
        fill(&mut sample);
        sample.apply(MailboxCommand::DeleteFolder { account, name: "Snoozed".into() });
        while sample.apply(MailboxCommand::Reap { account }) == (Reply::Reaped { more: true }) {}
        let mut items = Vec::new();
        let mut collect = |_: MessageId, item: Retained| {
            items.push(item);
            ControlFlow::Continue(())
        };
        retained::visit(sample.rows(), account, retained::first_id_at(0), &mut collect).unwrap();
        let times = expected(sample.rows(), account, &items).unwrap();
        for command in commands(sample.rows(), account, &times, NOW).unwrap() {
            sample.apply(command);
        }
        fill(&mut sample);
        for command in plan(sample.rows(), &|_| Vec::new(), &|_| false, account, NOW).unwrap().commands {
            sample.apply(command);
        }
        let count = |name: &str| view::folder_by_name(sample.rows(), account, name).unwrap().unwrap().row.messages;
        assert_eq!(["INBOX", "Snoozed"].map(count), [1, 0]);
    }
}
