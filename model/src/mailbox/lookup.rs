//! Reading an account by its Emails and threads, as JMAP does. Nothing here writes.

use super::email::{self, EmailId, EmailRow, Location};
use super::index::AccountIndex;
use super::row;
use super::thread::{self, ThreadId};
use crate::body::BodyHash;
use crate::ids::{AccountId, FolderId, ModSeq};
use crate::key;
use crate::txn::{Read, ReadError, prefix_end, scan_prefix};
use std::ops::ControlFlow;

/// An Email with its places.
#[derive(Clone, Debug, PartialEq)]
pub struct Email {
    /// Its id.
    pub id: EmailId,
    /// Its body.
    pub hash: BodyHash,
    /// Bytes of the body.
    pub size: u64,
    /// `receivedAt` in UTC seconds.
    pub received: i64,
    /// MODSEQ of its creation.
    pub created: ModSeq,
    /// Its thread.
    pub thread: ThreadId,
    /// Its places, ascending; at least one.
    pub locations: Vec<Location>,
}

/// States and sums of an account; `None` until all of it is indexed ([`super::upgrade`]), or when it does not exist.
pub fn index(from: &dyn Read, account: AccountId) -> Result<Option<AccountIndex>, ReadError> {
    let row = row::account(from, account)?.filter(|row| !row.removed);
    Ok(row.and_then(|row| row.index).filter(|index| index.next.is_none()))
}

/// The next `count` accounts of a shard above `after`, ascending, with what [`index`] returns; those without are left out.
pub fn accounts(
    from: &dyn Read,
    after: Option<AccountId>,
    count: usize,
) -> Result<Vec<(AccountId, AccountIndex)>, ReadError> {
    let start = key::account(AccountId(after.map_or(0, |after| after.0.saturating_add(1))));
    let (mut accounts, mut failed) = (Vec::new(), None);
    from.scan(&start..&prefix_end(b"A"), &mut |key, value| {
        match row::decode_account(value) {
            Ok(row) => {
                let index = row.index.filter(|index| !row.removed && index.next.is_none());
                accounts.extend(key::number_at(key, 1).map(AccountId).zip(index));
            }
            Err(error) => failed = Some(error),
        }
        if failed.is_none() && accounts.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    failed.map_or(Ok(accounts), Err)
}

/// An Email. Places in folders that wait to be reaped are left out.
pub fn email(from: &dyn Read, account: AccountId, id: EmailId) -> Result<Option<Email>, ReadError> {
    let Some(row) = email::read(from, account, id)? else { return Ok(None) };
    let mut locations: Vec<Location> = row.location().into_iter().collect();
    if row.has_others() {
        add_further(from, &key::locations_of(account, id), usize::MAX, &mut locations)?;
    }
    locations.sort_unstable();
    let mut seen: Option<(FolderId, bool)> = None;
    let mut live = Vec::with_capacity(locations.len());
    for at in locations {
        let is_live = match seen {
            Some((folder, is_live)) if folder == at.folder => is_live,
            _ => from.get(&key::garbage(account, at.folder))?.is_none(),
        };
        seen = Some((at.folder, is_live));
        live.extend(is_live.then_some(at));
    }
    Ok((!live.is_empty()).then(|| Email {
        id,
        hash: row.hash(id),
        size: row.size,
        received: row.received,
        created: row.created,
        thread: row.thread(id),
        locations: live,
    }))
}

/// Up to `count` places of an Email, also in folders that wait to be reaped. The first is usually its oldest.
pub(super) fn first_locations(
    from: &dyn Read,
    account: AccountId,
    id: EmailId,
    count: usize,
) -> Result<Vec<Location>, ReadError> {
    let Some(row) = email::read(from, account, id)? else { return Ok(Vec::new()) };
    let mut locations: Vec<Location> = row.location().into_iter().collect();
    if row.has_others() {
        add_further(from, &key::locations_of(account, id), count, &mut locations)?;
    }
    Ok(locations)
}

/// The places of the Emails with this [`EmailId::short`], in no order.
pub fn locations(from: &dyn Read, account: AccountId, short: u64) -> Result<Vec<Location>, ReadError> {
    let prefix = |table| [key::of_account(table, account).as_slice(), &short.to_be_bytes()].concat();
    let mut rows = Vec::new();
    scan_prefix(from, &prefix(b'E'), &mut |_, value| {
        rows.push(email::decode(value));
        ControlFlow::Continue(())
    })?;
    let rows = rows.into_iter().collect::<Result<Vec<_>, _>>()?;
    let mut locations: Vec<Location> = rows.iter().filter_map(EmailRow::location).collect();
    if rows.iter().any(EmailRow::has_others) {
        add_further(from, &prefix(b'L'), usize::MAX, &mut locations)?;
    }
    Ok(locations)
}

/// Adds the places that have a row `L` with this prefix, until there are `count`.
fn add_further(from: &dyn Read, prefix: &[u8], count: usize, locations: &mut Vec<Location>) -> Result<(), ReadError> {
    scan_prefix(from, prefix, &mut |key, _| {
        let folder = key::number_at(key, 29).map(FolderId);
        locations.extend(folder.zip(key::trailing_uid(key)).map(|(folder, uid)| Location { folder, uid }));
        if locations.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })
}

/// The Emails of a thread, oldest first (RFC 8621 section 3) and within a second by arrival; `None`
/// when the thread does not exist.
pub fn thread(from: &dyn Read, account: AccountId, id: ThreadId) -> Result<Option<Vec<EmailId>>, ReadError> {
    let mut emails = Vec::new();
    for member in thread::members(from, account, id, usize::MAX)? {
        emails.extend(
            email(from, account, member)?.map(|email| ((email.received, email.created, member != id.founder), member)),
        );
    }
    emails.sort_unstable();
    Ok((!emails.is_empty()).then(|| emails.into_iter().map(|(_, email)| email).collect()))
}

/// An Email and one of its places, as its row has them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Listed {
    /// Its id.
    pub id: EmailId,
    /// Bytes of the body.
    pub size: u64,
    /// `receivedAt` in UTC seconds.
    pub received: i64,
    /// MODSEQ of its creation.
    pub created: ModSeq,
    /// Its thread.
    pub thread: ThreadId,
    /// One of its places.
    pub location: Option<Location>,
}

/// Visits every Email of an account by id. Further places are those of [`further_locations`].
pub fn emails(from: &dyn Read, account: AccountId, visit: &mut dyn FnMut(Listed)) -> Result<(), ReadError> {
    let mut failed = None;
    scan_prefix(from, &key::of_account(b'E', account), &mut |key, value| {
        match (key::trailing_email(key), email::decode(value)) {
            (Some(id), Ok(row)) => visit(Listed {
                id,
                size: row.size,
                received: row.received,
                created: row.created,
                thread: row.thread(id),
                location: row.location(),
            }),
            (_, row) => failed = row.err(),
        }
        if failed.is_none() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    failed.map_or(Ok(()), Err)
}

/// The places of Emails that have several, but for the one in each Email's row; in the order of the Emails' ids.
pub fn further_locations(from: &dyn Read, account: AccountId) -> Result<Vec<(EmailId, Location)>, ReadError> {
    let mut found = Vec::new();
    scan_prefix(from, &key::of_account(b'L', account), &mut |key, _| {
        let id = key.get(9..29).and_then(key::trailing_email);
        let at = key::number_at(key, 29).map(FolderId).zip(key::trailing_uid(key));
        found.extend(id.zip(at).map(|(id, (folder, uid))| (id, Location { folder, uid })));
        ControlFlow::Continue(())
    })?;
    Ok(found)
}

/// Whether any Email has several places.
pub fn has_further_locations(from: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    let mut any = false;
    scan_prefix(from, &key::of_account(b'L', account), &mut |_, _| {
        any = true;
        ControlFlow::Break(())
    })?;
    Ok(any)
}
