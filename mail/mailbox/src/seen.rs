//! Changes what a user has read in a mailbox of another ([`model::mailbox::seen`]).
//!
//! Also shows such a mailbox with the guest's own `\Seen`.

use super::{Listener, Mailboxes};
use faults::Fault;
use mail_core::accounts::Account;
use mail_core::delegation::{Kinds, Query};
use model::limits::{OBJECTS_PER_ENTRY_MAX, SEEN_RANGES_MAX};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::mailbox::seen::{Seen, id, kind, seen, user_and_folder};
use model::mailbox::{MailboxCommand, row, view};
use model::{AccountId, FolderId, ModSeq, Read, ReadError, Reply, UidSet, key};
use protocols_base::store::StoreError;
use protocols_imap::store::{Changes, MailboxStatus, Selected};
use protocols_jmap::limits::jmap::TRIES_MAX;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Who uses a mailbox that is not their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guest(pub AccountId);

/// A change of what a guest has read.
#[derive(Serialize, Deserialize)]
pub struct Planned {
    seen: Seen,
    /// `None` when nothing changes.
    pub action: Option<ObjectAction>,
    /// Others of the type, when this is a new one, and whether their mailboxes exist.
    pub others: Vec<(Vec<u8>, bool)>,
}

impl Mailboxes {
    /// Hears of changes of what a guest has read in mailboxes of an account from now on.
    pub fn listen_for_guest(&self, owner: AccountId, guest: Guest) -> Listener {
        self.fanout.listen_to_objects(owner, kind(guest.0))
    }

    /// Makes messages read or unread for a guest, in one entry; gives back all that the guest has read. `exists` says whether an
    /// account does: what removed ones have read is removed with the first change in another mailbox.
    ///
    /// # Errors
    /// `Limit` when it takes too many ranges; else as [`Mailboxes::change`].
    pub async fn mark_for_guest(
        &self,
        (owner, folder): (&Account, FolderId),
        guest: Guest,
        (uids, is_seen): (&UidSet, bool),
        exists: impl Fn(AccountId) -> bool,
    ) -> Result<Seen, StoreError> {
        for _ in 0..TRIES_MAX {
            let (account, uids) = (owner.id, uids.clone());
            let marking = Marking { owner: account, folder, guest, uids, is_seen };
            let Planned { seen, action, others } = self.delegator.query(owner, marking).await??;
            let Some(action) = action else { return Ok(seen) };
            let is_gone = |(id, has_mailbox): &(Vec<u8>, bool)| {
                !has_mailbox || user_and_folder(id).is_some_and(|(user, _)| !exists(user))
            };
            let gone = others.into_iter().filter(is_gone).map(|(id, _)| (id, ObjectAction::Destroy));
            let changes = gone.chain([(id(guest.0, folder), action)]);
            let changes = changes.map(|(id, action)| ObjectChange { id, action }).collect();
            let changes = ObjectChanges { kind: kind(guest.0), if_in_state: None, changes };
            // The object's MODSEQ orders changes that meet.
            let done = self.change_unordered(owner, MailboxCommand::Objects { account, changes }).await?;
            let Reply::Objects { state, results } = done else { return Err(StoreError::Internal) };
            match results.last() {
                Some(ObjectResult::Done) => return Ok(seen.stored_at(state)),
                Some(ObjectResult::Stale | ObjectResult::Exists | ObjectResult::NotFound) => {}
                _ => return Err(StoreError::Limit),
            }
        }
        Err(StoreError::Unavailable)
    }
}

#[derive(Serialize, Deserialize)]
struct Marking {
    owner: AccountId,
    folder: FolderId,
    guest: Guest,
    uids: UidSet,
    is_seen: bool,
}

impl Query for Marking {
    const KIND: &'static str = "mailbox.plan-seen";
    type Answer = Result<Planned, StoreError>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        plan(from, (self.owner, self.folder), self.guest, (&self.uids, self.is_seen))
    }
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<Marking>();
}

pub fn plan(
    from: &dyn Read,
    (owner, folder): (AccountId, FolderId),
    guest: Guest,
    (uids, is_seen): (&UidSet, bool),
) -> Result<Result<Planned, StoreError>, ReadError> {
    let Some(row) = row::folder(from, owner, folder)? else { return Ok(Err(StoreError::NonExistent)) };
    let index = row::account(from, owner)?.and_then(|row| row.index);
    if index.is_none_or(|index| index.modseq < row.highest_modseq) {
        // Until mail of an early release is indexed, the change would have a MODSEQ that clients take for an old one.
        return Ok(Err(StoreError::Unavailable));
    }
    let before = object::object(from, owner, kind(guest.0), &id(guest.0, folder))?;
    let seen = seen(from, owner, folder, guest.0)?;
    let existing: UidSet = view::states_of(from, owner, folder, uids)?.iter().map(|state| state.uid).collect();
    let Some(mut seen) = seen.after(&existing, is_seen) else {
        return Ok(Ok(Planned { seen, action: None, others: Vec::new() }));
    };
    if seen.is_untidy() {
        seen.tidy(&view::states(from, owner, folder)?);
    }
    if seen.uids().ranges().len() > SEEN_RANGES_MAX {
        return Ok(Err(StoreError::Limit));
    }
    let value = seen.encode().into();
    let (action, others) = match before {
        Some(row) => {
            let unchanged_since = (!faults::planted(Fault::SeenOverwritten)).then_some(row.changed);
            (ObjectAction::Update { value, unchanged_since }, Vec::new())
        }
        None => (ObjectAction::Create(value), others(from, owner, guest)?),
    };
    Ok(Ok(Planned { seen, action: Some(action), others }))
}

/// The first objects of the guest's type, and whether their mailboxes exist.
fn others(from: &dyn Read, owner: AccountId, guest: Guest) -> Result<Vec<(Vec<u8>, bool)>, ReadError> {
    let mut others = Vec::new();
    for (id, _) in object::objects(from, owner, kind(guest.0), None, OBJECTS_PER_ENTRY_MAX - 1)? {
        let Some((_, folder)) = user_and_folder(&id) else { continue };
        others.push((
            id,
            row::folder(from, owner, folder)?.is_some() && from.get(&key::garbage(owner, folder))?.is_none(),
        ));
    }
    Ok(others)
}

impl Guest {
    /// The mailbox as the guest selects it.
    pub fn selected(self, from: &dyn Read, owner: AccountId, mut selected: Selected) -> Result<Selected, ReadError> {
        let seen = seen(from, owner, selected.folder, self.0)?;
        let messages = Arc::make_mut(&mut selected.messages);
        seen.mark(messages);
        selected.highest_modseq = selected.highest_modseq.max(seen.modseq());
        selected.has_own_seen = true;
        Ok(selected)
    }

    /// Changes since a MODSEQ, with those of what the guest has read.
    pub fn changes(
        self,
        from: &dyn Read,
        (owner, folder): (AccountId, FolderId),
        since: ModSeq,
        mut changes: Changes,
    ) -> Result<Changes, ReadError> {
        let seen = seen(from, owner, folder, self.0)?;
        let others = seen.changed_since(since).without(changes.changed.iter().map(|state| state.uid));
        changes.changed.extend(view::states_of(from, owner, folder, &others)?);
        changes.changed.sort_unstable_by_key(|state| state.uid);
        seen.mark(&mut changes.changed);
        changes.highest_modseq = changes.highest_modseq.max(seen.modseq());
        Ok(changes)
    }

    /// The counts of a mailbox as the guest sees them.
    pub fn status(self, from: &dyn Read, owner: AccountId, status: MailboxStatus) -> Result<MailboxStatus, ReadError> {
        let Some(row) = row::folder(from, owner, status.folder)? else { return Ok(status) };
        let seen = seen(from, owner, status.folder, self.0)?;
        let unseen = seen.unseen(from, owner, &view::FolderView { id: status.folder, row })?;
        let highest_modseq = status.highest_modseq.max(seen.modseq());
        Ok(MailboxStatus { unseen: u32::try_from(unseen).unwrap_or(u32::MAX), highest_modseq, ..status })
    }
}
