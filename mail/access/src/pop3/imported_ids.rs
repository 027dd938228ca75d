//! Unique ids that imported messages had for POP3, so that clients do not download them again. They are objects of the account, each
//! with the ids of many messages, and count only while the folder has the UIDVALIDITY that they were stored for.

use mail_core::accounts::Account;
use mail_mailbox::mailbox::Mailboxes;
use model::mailbox::journal::Kind;
use model::mailbox::object::objects;
use model::{AccountId, FolderId, Read, ReadError, Uid, codec};
use protocols::imap::store::StoreError;
use std::collections::BTreeMap;

/// A folder and its UIDVALIDITY.
type Scope = (FolderId, u32);

/// An object's id is this and its first UID.
fn prefix((folder, uidvalidity): Scope) -> Vec<u8> {
    [&folder.0.to_be_bytes()[..], &uidvalidity.to_be_bytes()].concat()
}

/// Stores ids, by UID, that [`protocols::pop3::may_keep_id`] allows and that no other message has. May be repeated.
///
/// # Errors
/// `Limit` when they do not fit into one object; else see [`Mailboxes::change`].
pub async fn keep_pop3_ids(
    mailboxes: &Mailboxes,
    owner: &Account,
    scope: Scope,
    ids: &[(Uid, String)],
) -> Result<(), StoreError> {
    let Some((first, _)) = ids.first() else { return Ok(()) };
    let id = [&prefix(scope)[..], &first.to_be_bytes()].concat();
    mailboxes.put_object(owner, Kind::POP3_IDS, &id, codec::encode(&ids)).await
}

/// The ids of the messages that still exist. Blocks.
pub(super) fn read(
    from: &dyn Read,
    account: AccountId,
    scope: Scope,
    exists: impl Fn(Uid) -> bool,
) -> Result<BTreeMap<Uid, String>, ReadError> {
    let (prefix, mut all) = (prefix(scope), BTreeMap::new());
    let mut after = prefix.clone();
    while let Some((id, row)) = objects(from, account, Kind::POP3_IDS, Some(&after), 1)?.pop()
        && id.starts_with(&prefix)
    {
        let ids: Vec<(Uid, String)> = codec::decode(&row.value)?;
        all.extend(ids.into_iter().filter(|(uid, _)| exists(*uid)));
        after = id;
    }
    Ok(all)
}
