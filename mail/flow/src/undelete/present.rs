//! Leaves out the retained messages that their folder already had when a run of undelete began. The account's MODSEQ at
//! that time travels in the cursor, so that a twin which an earlier page has restored does not count.

use super::filter::Found;
use model::mailbox::email::EmailId;
use model::mailbox::retained::{Cause, Origin};
use model::mailbox::{lookup, row};
use model::{AccountId, BodyHash, FolderId, ModSeq, Read, ReadError, key};
use protocols_base::store::StoreError;
use std::collections::BTreeMap;

/// Removes the MODSEQ from a cursor that has one.
pub fn take_start(cursor: &mut Option<String>) -> Result<Option<ModSeq>, StoreError> {
    let Some((id, start)) = cursor.as_deref().and_then(|cursor| cursor.split_once('-')) else { return Ok(None) };
    let start = start.parse().map_err(|_| StoreError::Cannot)?;
    *cursor = Some(id.to_owned());
    Ok(Some(start))
}

/// The reverse of [`take_start`].
pub fn with_start(cursor: String, start: Option<ModSeq>) -> String {
    start.map(|start| format!("{cursor}-{start}")).unwrap_or(cursor)
}

/// The page without the messages of which their folder in `into` has a copy unchanged since `start`, and their number.
pub fn skip(
    rows: &dyn Read,
    (source, into): (AccountId, AccountId),
    start: ModSeq,
    found: Found,
) -> Result<(Found, u64), ReadError> {
    let (mut items, mut skipped, mut known) = (Vec::new(), 0, BTreeMap::new());
    for (id, item) in found.items {
        // What a removed account had deleted only passes to the new one, and stays deleted.
        if (source == into || item.cause == Cause::AccountRemoved)
            && let Some((message, origin)) = item.message().zip(item.origin.as_ref())
            && let Some(folder) = destination(rows, (source, into), origin)?
        {
            let is_present = match known.get(&(folder, message.hash)) {
                Some(is_present) => *is_present,
                None => has_copy(rows, (into, folder), &message.hash, start)?,
            };
            known.insert((folder, message.hash), is_present);
            if is_present {
                skipped += 1;
                continue;
            }
        }
        items.push((id, item));
    }
    Ok((Found { items, next: found.next }, skipped))
}

/// The folder that `MailboxCommand::Undelete` chooses, unless it has to create one.
fn destination(
    rows: &dyn Read,
    (source, into): (AccountId, AccountId),
    origin: &Origin,
) -> Result<Option<FolderId>, ReadError> {
    let is_live = source == into
        && rows.get(&key::garbage(into, origin.folder))?.is_none()
        && row::folder(rows, into, origin.folder)?.is_some();
    if is_live { Ok(Some(origin.folder)) } else { row::folder_id(rows, into, &origin.name) }
}

fn has_copy(
    rows: &dyn Read,
    (account, folder): (AccountId, FolderId),
    hash: &BodyHash,
    start: ModSeq,
) -> Result<bool, ReadError> {
    let Some(email) = lookup::email(rows, account, EmailId::of(hash))? else { return Ok(false) };
    for at in email.locations.iter().filter(|at| at.folder == folder) {
        if row::state(rows, account, folder, at.uid)?.is_some_and(|state| state.modseq <= start) {
            return Ok(true);
        }
    }
    Ok(false)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::undelete::filter::Filter;
    use mail_api::undelete::Selection;
    use mail_mailbox::sample::Sample;
    use model::Reply;
    use model::mailbox::{MailboxCommand, Rules};

    #[test]
    fn only_a_copy_in_the_same_folder_from_before_the_run_counts() {
        let mut sample = Sample::by(Rules::Retaining);
        let account = sample.account;
        let create = || MailboxCommand::CreateFolder { account, name: "News".into(), special_use: None };
        sample.apply(create());
        sample.append("News", &["again", "twin", "elsewhere"]);
        sample.apply(MailboxCommand::DeleteFolder { account, name: "News".into() });
        while sample.apply(MailboxCommand::Reap { account }) == (Reply::Reaped { more: true }) {}
        sample.apply(create());
        sample.append("INBOX", &["elsewhere"]);
        sample.append("News", &["again"]);
        let now = |sample: &Sample| lookup::index(sample.rows(), account).unwrap().unwrap().modseq;
        let start = now(&sample);
        sample.append("News", &["twin"]);
        let skipped = |start| {
            let found = Filter::new(account, &Selection::default()).unwrap().page(sample.rows()).unwrap();
            skip(sample.rows(), (account, account), start, found).unwrap().1
        };
        assert_eq!([skipped(start), skipped(now(&sample))], [1, 2]);
    }
}
