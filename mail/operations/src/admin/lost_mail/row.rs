//! A lost message has only its row left. This reads what the row says of it, and which command removes it. Pure.

use cluster::scrub::BodyHolder;
use mail_api::admin::{LostItem, LostKind};
use mail_core::time::rfc3339;
use model::mailbox::{MailboxCommand, dav, retained, row};
use model::{AccountId, BodyHash, FolderId, GroupId, MessageId, ModSeq, Read, ReadError, Uid, held_body, queue};

/// A row whose body has no sound copy.
pub struct LostRow {
    pub shard: GroupId,
    pub hash: BodyHash,
    pub item: LostItem,
    pub removal: Removal,
}

pub enum Removal {
    Mailbox(Box<MailboxCommand>),
    Queue(MessageId),
    /// An upload expires, and an event or a contact is its owner's to replace or delete.
    None,
}

type Found = Result<Option<(LostItem, Removal)>, ReadError>;

impl LostRow {
    /// `None` when the row is gone, or has another body: the node that named it may be behind or diverged.
    pub fn read(
        rows: &dyn Read,
        (shard, holder, hash): (GroupId, BodyHolder, BodyHash),
    ) -> Result<Option<LostRow>, ReadError> {
        let found = match holder {
            BodyHolder::Message(account, folder, uid) => in_folder(rows, (account, folder, uid), hash)?,
            BodyHolder::Held(id) => held(rows, id, hash)?,
        };
        Ok(found.map(|(item, removal)| LostRow { shard, hash, item, removal }))
    }
}

fn in_folder(rows: &dyn Read, (account, folder, uid): (AccountId, FolderId, Uid), hash: BodyHash) -> Found {
    let Some(message) = row::message(rows, account, folder, uid)?.filter(|message| message.hash == hash) else {
        return Ok(None);
    };

    let item = LostItem {
        address: address(rows, account)?,
        folder: row::folder(rows, account, folder)?.map(|folder| folder.name),
        uid: Some(uid),
        date: date(&message),
        ..item(LostKind::Message, hash, message.size)
    };
    let uids = std::iter::once(uid).collect();
    let expunge = MailboxCommand::ExpungeUnchanged { account, folder, uids, since: ModSeq::MAX };
    Ok(Some((item, Removal::Mailbox(expunge.into()))))
}

fn held(rows: &dyn Read, id: MessageId, hash: BodyHash) -> Found {
    let Some((_, size)) = held_body::body_of(rows, id)?.filter(|(own, _)| *own == hash) else { return Ok(None) };

    if let Some(queued) = queue::view::message(rows, id)? {
        let item = LostItem {
            address: Some(queued.sender),
            queue_id: Some(id.to_hex()),
            date: Some(rfc3339(queued.accepted_at)),
            ..item(LostKind::Queued, hash, size)
        };
        return Ok(Some((item, Removal::Queue(id))));
    }

    if let Some((account, deleted)) = retained::by_id(rows, id)?
        && let Some(message) = deleted.message()
    {
        let item = LostItem {
            address: address(rows, account)?,
            folder: deleted.origin.as_ref().map(|origin| origin.name.clone()),
            date: date(message),
            ..item(LostKind::Deleted, hash, size)
        };
        return Ok(Some((item, Removal::Mailbox(MailboxCommand::PurgeRetained { account, ids: vec![id] }.into()))));
    }

    let mut item = item(LostKind::Other, hash, size);
    if let Some(dav::Held { account, resource, .. }) = dav::held(rows, id)? {
        item.address = address(rows, account)?;
        item.folder = Some(format!("{}/{}", resource.collection, resource.name));
    }
    Ok(Some((item, Removal::None)))
}

fn item(kind: LostKind, hash: BodyHash, size: u64) -> LostItem {
    LostItem { kind, address: None, folder: None, uid: None, queue_id: None, date: None, size, body: hash.to_hex() }
}

fn address(rows: &dyn Read, account: AccountId) -> Result<Option<String>, ReadError> {
    Ok(row::account(rows, account)?.map(|row| row.address))
}

fn date(message: &row::MessageRow) -> Option<String> {
    u64::try_from(message.internal_date).ok().map(|seconds| rfc3339(seconds.saturating_mul(1000)))
}
