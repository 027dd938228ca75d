//! COPY and MOVE where one entry cannot do it: between accounts, which may be in different shards, and into mailboxes
//! whose users may not set all flags. Messages are appended with the flags that may be set; a MOVE then expunges them
//! where they were.

use super::reading::{self, RowRead, Rows};
use super::reads::States;
use mail_core::accounts::Account;
use mail_mailbox::Mailboxes;
use mail_mailbox::append::Appends;
use mail_mailbox::parts::{self, PartOf};
use model::directory::quota::Usage;
use model::mailbox::seen::seen;
use model::mailbox::{MailboxCommand, StoreMode, muting, row, view};
use model::{AccountId, BodyHash, Flags, FolderId, Read, ReadError, Reply, Uid, UidSet};
use protocols_base::store::StoreError;
use protocols_imap::rights::permitted;
use protocols_imap::store::{Absent, Copied, FlagNames, Rights};
use serde::{Deserialize, Serialize};

/// A message as it is copied.
#[derive(Serialize, Deserialize)]
pub(super) struct Original {
    uid: Uid,
    hash: BodyHash,
    size_bytes: u64,
    internal_date: i64,
    flags: FlagNames,
    /// By the user who copies.
    is_read: bool,
}

/// A COPY between two mailboxes.
#[derive(Clone, Copy)]
pub struct Between<'a> {
    /// Who copies.
    pub user: AccountId,
    /// From, with its owner.
    pub source: (&'a Account, FolderId),
    /// To, with its owner.
    pub target: (&'a Account, FolderId),
    /// What the user may do there.
    pub rights: Rights,
    /// Whether `$muted` goes along.
    pub may_mute: bool,
}

/// Copies messages, all or none: when one fails, those before it are removed again, unless this node fails too. Gives back which of the
/// originals the user has read, too.
///
/// # Errors
/// `Gone` when a message does not exist and `absent` has that refused; `OverQuota` of the target's owner; `Unknown` if
/// some copies are left; else as [`Mailboxes::change`].
pub async fn copy(
    mailboxes: &Mailboxes,
    between: Between<'_>,
    uids: UidSet,
    absent: Absent,
) -> Result<(Copied, UidSet), StoreError> {
    let Between { user, source, target, .. } = between;
    let (folder, count) = (source.1, uids.len());
    let mut originals = reading::current(mailboxes, source.0, Originals { folder, user, uids }).await?;
    if absent == Absent::Refused && (originals.len() as u64) < count {
        return Err(StoreError::Gone);
    }
    let read = originals.iter().filter(|original| original.is_read).map(|original| original.uid).collect();
    for original in &mut originals {
        original.flags = original.copied_flags(between);
    }
    let bytes = originals.iter().map(|original| original.size_bytes).sum();
    mailboxes.check_room(target.0, Usage { bytes, messages: originals.len() as u64 }).await?;
    let mut copied = Copied::default();
    match append(mailboxes, source.0, target, originals, &mut copied).await {
        Ok(()) => Ok((copied, read)),
        Err(error) if error == StoreError::Unknown || copied.pairs.is_empty() => Err(error),
        Err(error) if undo(mailboxes, between, &copied).await == Ok(true) => Err(error),
        Err(_) => Err(StoreError::Unknown),
    }
}

/// Removes the copies whose originals are still in place (I22). Returns whether that was all of them.
async fn undo(mailboxes: &Mailboxes, between: Between<'_>, copied: &Copied) -> Result<bool, StoreError> {
    let (owner, folder) = between.source;
    let uids = copied.pairs.iter().map(|pair| pair.0).collect();
    let originals = reading::current(mailboxes, owner, States { folder, uids, guest: None }).await?;
    let staying = originals.iter().filter(|state| !state.flags.contains(Flags::DELETED));
    let staying: UidSet = staying.map(|state| state.uid).collect();

    let spare = copied.pairs.iter().filter(|pair| staying.contains(pair.0)).map(|pair| pair.1).collect();
    remove(mailboxes, between.target, spare).await?;
    Ok(staying.len() == copied.pairs.len() as u64)
}

impl Original {
    /// The flags of the copy. `\Seen` is its owner's: in an own mailbox it says what the user has read, and between two mailboxes of
    /// the same owner it goes along.
    fn copied_flags(&self, Between { user, source, target, rights, may_mute }: Between<'_>) -> FlagNames {
        let was_seen = self.flags.system.contains(Flags::SEEN);
        let is_seen = if target.0.id == user { self.is_read } else { target.0.id == source.0.id && was_seen };
        let seen = if is_seen { Flags::SEEN } else { Flags::NONE };
        let FlagNames { system, mut keywords } = permitted(self.flags.clone(), rights);
        keywords.retain(|name| may_mute || !muting::mutes(name));
        FlagNames { system: (system & !Flags::SEEN) | seen, keywords }
    }
}

/// See [`originals`].
#[derive(Serialize, Deserialize)]
pub(super) struct Originals {
    folder: FolderId,
    user: AccountId,
    uids: UidSet,
}

impl RowRead for Originals {
    const KIND: &'static str = "imap.originals";
    type Answer = Vec<Original>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        originals(from, (account, self.folder), self.user, &self.uids)
    }
}

/// The messages that exist, by UID ascending.
fn originals(
    from: &dyn Read,
    (account, folder): (AccountId, FolderId),
    user: AccountId,
    uids: &UidSet,
) -> Result<Vec<Original>, ReadError> {
    let keywords = row::folder(from, account, folder)?.map(|row| row.keywords).unwrap_or_default();
    let states = view::states_of(from, account, folder, uids)?;
    let seen = if user == account { None } else { Some(seen(from, account, folder, user)?) };
    let mut originals = Vec::with_capacity(states.len());
    view::messages_of(from, account, folder, uids, &mut |uid, row| {
        if let Ok(at) = states.binary_search_by_key(&uid, |state| state.uid)
            && let Some(state) = states.get(at)
        {
            let set = keywords.iter().enumerate().filter(|(number, _)| state.flags.has_keyword(*number));
            let flags = FlagNames {
                system: state.flags & Flags::SYSTEM,
                keywords: set.map(|(_, keyword)| keyword.clone()).collect(),
            };
            let is_read = seen.as_ref().map_or(state.flags.contains(Flags::SEEN), |seen| seen.uids().contains(uid));
            let (hash, size_bytes, internal_date) = (row.hash, row.size, row.internal_date);
            originals.push(Original { uid, hash, size_bytes, internal_date, flags, is_read });
        }
        Ok(())
    })?;
    Ok(originals)
}

async fn append(
    mailboxes: &Mailboxes,
    source: &Account,
    (owner, folder): (&Account, FolderId),
    originals: Vec<Original>,
    copied: &mut Copied,
) -> Result<(), StoreError> {
    let (cluster, pieces) = (mailboxes.proposer.cluster.clone(), mailboxes.pieces.clone());
    let mut appends = Appends::new(cluster, pieces, owner.shard, folder);
    let (mut waiting, last) = (Vec::new(), originals.last().map(|original| original.uid));
    let mut bodies = mailboxes.body_stream(source).verifying();
    let expected: Vec<_> = originals.iter().map(|original| (original.hash, original.size_bytes)).collect();
    bodies.announce(expected);
    for Original { uid, hash, size_bytes, internal_date, flags, .. } in originals {
        appends.start(flags, Some(internal_date));
        bodies.open(hash, size_bytes).await?;
        while let Some(piece) = bodies.next().await.map_err(|error| {
            tracing::warn!(%error, "failed to copy a message");
            StoreError::Unavailable
        })? {
            appends.chunk(&piece).await;
        }
        appends.end().await;
        waiting.push(uid);
        if appends.is_full() || last == Some(uid) {
            let command = MailboxCommand::Append { account: owner.id, folder, messages: appends.take()? };
            let Reply::Appended { uidvalidity, uids, .. } = mailboxes.change_unordered(owner, command).await? else {
                return Err(StoreError::Internal);
            };
            copied.uidvalidity = uidvalidity;
            copied.pairs.extend(waiting.drain(..).zip(UidSet::iter(&uids)));
        }
    }
    Ok(())
}

/// Expunges messages, whatever their flags.
///
/// # Errors
/// As [`Mailboxes::change`]; some messages may be left.
pub async fn remove(
    mailboxes: &Mailboxes,
    (owner, folder): (&Account, FolderId),
    uids: UidSet,
) -> Result<(), StoreError> {
    if uids.is_empty() {
        return Ok(());
    }
    let account = owner.id;
    for uids in parts::divide(mailboxes, owner, folder, uids, PartOf::Files).await? {
        let mark = MailboxCommand::Store {
            account,
            folder,
            uids: uids.clone(),
            mode: StoreMode::Add,
            flags: Flags::DELETED,
            keywords: Vec::new(),
            unchanged_since: None,
        };
        mailboxes.change(owner, mark).await?;
        mailboxes.proposer.expunge_moved(owner, folder, uids).await?;
    }
    Ok(())
}
