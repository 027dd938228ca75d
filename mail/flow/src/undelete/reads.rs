//! The reads of retained mail that take many rows or bodies, as work for a node that has the shard.
//!
//! A retained message whose header cannot be read is still listed and restored (I16). Reading headers blocks.
//!
//! [`DeletedMail::copy_first_folders`] copies a removed account's record of first folders ahead of its mail. A
//! selection of messages would leave the record behind, and so would an undelete that is interrupted.
//!
//! Also finds the retained messages that a restore from a backup has put into their folder again. Undelete cannot find
//! that out later: a restored message looks like the undeleted twin of a retained one.

use super::acting::FindActing;
use super::filter::{Filter, Found};
use super::pending::FindPending;
use super::{DeletedMail, present, resources};
use crate::limits::undelete::LISTED_CHARACTERS_MAX;
use crate::limits::{FILES_PER_ENTRY, READ_PATIENCE, THREAD_HEADER_BYTES_MAX};
use bytes::Bytes;
use cluster::runtime::blocking;
use cluster::{Bodies, Cluster};
use mail_api::undelete::DeletedMessage;
use mail_core::accounts::Account;
use mail_core::body::beginning;
use mail_core::delegation::{Call, Kinds, Query};
use mail_core::optional::Step;
use mail_core::replication::reading::read_until;
use mail_core::threads::keys_of_stored;
use mail_core::time::rfc3339;
use mail_mailbox::import::first_folders::adoption;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectResult;
use model::mailbox::retained::{self, Item, Retained, first_id_at};
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, row, view};
use model::txn::{first_in, prefix_end};
use model::{AccountId, BodyHash, FolderId, GroupId, MessageId, ModSeq, Read, ReadError, Reply, Uid, UidSet, key};
use protocols_base::mime::{Envelope, header_in_utf8};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::ControlFlow;

pub fn add_kinds(kinds: &mut Kinds, cluster: &Cluster) {
    kinds.call::<List>(cluster);
    kinds.call::<Threading>(cluster);
    kinds.query::<NextPage>();
    kinds.query::<FindPending>();
    kinds.query::<FindActing>();
    kinds.query::<Skip>();
    kinds.query::<NextChunk>();
    kinds.query::<Returned>();
    kinds.query::<ReapingStep>();
}

/// Reads a shard's rows behind a read barrier, on a blocking thread.
pub(super) async fn read<T: Send + 'static>(
    cluster: &Cluster,
    shard: GroupId,
    read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Result<T, StoreError> {
    let rows = read_until(cluster, shard, READ_PATIENCE).await.map_err(|_| StoreError::Unavailable)?;
    blocking(move || read(&rows)).await.map_err(|_| StoreError::Internal)?.map_err(|error| {
        tracing::warn!(%shard, %error, "failed to read deleted mail");
        StoreError::Unavailable
    })
}

/// A page of messages, events or contacts, the next cursor, and with `is_latest_first` the number of all.
#[derive(Serialize, Deserialize)]
pub(super) struct List {
    pub shard: GroupId,
    pub filter: Filter,
    pub is_latest_first: bool,
}

impl Call for List {
    const KIND: &'static str = "undelete.list";
    type Context = Cluster;
    type Answer = (Vec<DeletedMessage>, Option<String>, u64);

    async fn run(self, cluster: Cluster) -> Result<Self::Answer, StoreError> {
        let (List { shard, filter, is_latest_first }, bodies) = (self, cluster.bodies());
        read(&cluster, shard, move |rows| {
            let (found, count) = if is_latest_first { filter.latest(rows)? } else { (filter.page(rows)?, 0) };
            let mut listed = describe(&bodies, &found);
            listed.extend(resources::describe(rows, filter.account, &found)?);
            Ok((listed, found.cursor(), count))
        })
        .await
    }
}

/// See [`thread_keys`].
#[derive(Serialize, Deserialize)]
pub(super) struct Threading(pub Found);

impl Call for Threading {
    const KIND: &'static str = "undelete.threading";
    type Context = Cluster;
    type Answer = Vec<(MessageId, ThreadKeys)>;

    async fn run(self, cluster: Cluster) -> Result<Self::Answer, StoreError> {
        let bodies = cluster.bodies();
        blocking(move || thread_keys(&bodies, &self.0)).await.map_err(|_| StoreError::Internal)
    }
}

/// See [`Filter::page`].
#[derive(Serialize, Deserialize)]
pub(super) struct NextPage(pub Filter);

impl Query for NextPage {
    const KIND: &'static str = "undelete.page";
    type Answer = Found;

    fn read(self, rows: &dyn Read) -> Result<Found, ReadError> {
        self.0.page(rows)
    }
}

/// See [`present::skip`].
#[derive(Serialize, Deserialize)]
pub(super) struct Skip {
    pub source: AccountId,
    pub into: AccountId,
    pub start: ModSeq,
    pub found: Found,
}

impl Query for Skip {
    const KIND: &'static str = "undelete.skip";
    type Answer = (Found, u64);

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        present::skip(rows, (self.source, self.into), self.start, self.found)
    }
}

/// See [`find`].
#[derive(Serialize, Deserialize)]
pub(super) struct Returned {
    pub account: AccountId,
    pub folder: FolderId,
    pub first: Uid,
}

impl Query for Returned {
    const KIND: &'static str = "undelete.returned";
    type Answer = Vec<MessageId>;

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        find(rows, self.account, self.folder, self.first)
    }
}

/// The next command that turns the mail of deleted folders or of a removed account into retained mail.
#[derive(Serialize, Deserialize)]
pub(super) struct ReapingStep {
    pub account: AccountId,
    pub is_removed: bool,
}

impl Query for ReapingStep {
    const KIND: &'static str = "undelete.reaping";
    type Answer = Option<MailboxCommand>;

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        let ReapingStep { account, is_removed } = self;
        let Some(row) = row::account(rows, account)? else { return Ok(None) };
        if is_removed && !row.removed {
            return Ok(Some(MailboxCommand::RemoveAccount { account }));
        }
        let garbage = key::garbage_of(account);
        let is_pending = !first_in(rows, &garbage..&prefix_end(&garbage), 1)?.is_empty();
        Ok((is_pending || row.removed).then_some(MailboxCommand::ReapPart { account, count: FILES_PER_ENTRY as u32 }))
    }
}

/// The items as `MailboxCommand::Undelete` names them.
fn thread_keys(bodies: &Bodies, found: &Found) -> Vec<(MessageId, ThreadKeys)> {
    let keys = |id, item: &Retained| {
        keys_of_stored(bodies, &item.message()?.hash).map_err(|error| Step::Threading.report_failure(id, error)).ok()
    };
    found.items.iter().map(|(id, item)| (*id, keys(id, item).unwrap_or_default())).collect()
}

/// The messages among the items.
pub fn describe(bodies: &Bodies, found: &Found) -> Vec<DeletedMessage> {
    let describe = |(id, item): &(MessageId, Retained)| {
        let (message, folder) = (item.message()?, item.origin.as_ref()?.name.clone());
        let read = Step::Preview.run(id, || author_and_subject(bodies, &message.hash));
        let read = read.and_then(|read| read.map_err(|error| Step::Preview.report_failure(id, error)).ok());
        let [from, subject] = read.unwrap_or_default();
        Some(DeletedMessage {
            id: id.to_hex(),
            deleted: rfc3339(id.millis()),
            folder,
            size: message.size,
            from,
            subject,
        })
    };
    found.items.iter().filter_map(describe).collect()
}

fn author_and_subject(bodies: &Bodies, hash: &BodyHash) -> io::Result<[String; 2]> {
    let header = beginning(&bodies.open_body(hash)?, THREAD_HEADER_BYTES_MAX)?;
    let envelope = Envelope::parse(&header_in_utf8(&header));
    let author = envelope.from.first().and_then(|from| from.decoded_name().or_else(|| from.address()));
    let cut = |text: Option<String>| text.unwrap_or_default().chars().take(LISTED_CHARACTERS_MAX).collect();
    Ok([author, envelope.decoded_subject()].map(cut))
}

/// The next retained chunk: the id of its item, and its own id and value.
#[derive(Serialize, Deserialize)]
pub(super) struct NextChunk {
    account: AccountId,
    after: Option<MessageId>,
}

impl Query for NextChunk {
    const KIND: &'static str = "undelete.first-folders";
    type Answer = Option<(MessageId, Vec<u8>, Bytes)>;

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        let (start, mut found) = (self.after.unwrap_or(first_id_at(0)), None);
        retained::visit(rows, self.account, start, &mut |at, retained| match retained.item {
            Item::Object { kind: Kind::FIRST_FOLDERS, id, value } if Some(at) != self.after => {
                found = Some((at, id, value));
                ControlFlow::Break(())
            }
            _ => ControlFlow::Continue(()),
        })?;
        Ok(found)
    }
}

impl DeletedMail {
    /// The chunks stay retained, since the rest of the mail may go to another account.
    pub(super) async fn copy_first_folders(&self, into: &Account) -> Result<(), StoreError> {
        let (account, mut after) = (into.id, None);
        while let Some((at, id, value)) = self.query(NextChunk { account: self.account, after }).await? {
            after = Some(at);
            let Some(command) = self.read(move |rows| adoption(rows, account, id, value)).await? else { continue };
            let reply = self.proposer.carry_out(into, self.proposer.operation(), command).await?;
            let Reply::Objects { results, .. } = reply else { return Err(StoreError::Internal) };
            if !matches!(results[..], [ObjectResult::Done | ObjectResult::Exists]) {
                return Err(StoreError::Limit);
            }
        }
        Ok(())
    }
}

/// For each message of `folder` from the UID `first` on, one identical item that undelete would put there.
pub fn find(rows: &dyn Read, account: AccountId, folder: FolderId, first: Uid) -> Result<Vec<MessageId>, ReadError> {
    let folders = view::folders(rows, account)?;
    let Some(target) = folders.iter().find(|it| it.id == folder && it.row.uidnext > first) else {
        return Ok(Vec::new());
    };
    let live: BTreeSet<FolderId> = folders.iter().map(|it| it.id).collect();
    let mut deleted: BTreeMap<BodyHash, Vec<MessageId>> = BTreeMap::new();
    retained::visit(rows, account, first_id_at(0), &mut |id, item| {
        if let Some((message, origin)) = item.message().zip(item.origin.as_ref())
            && (origin.folder == folder || (origin.name == target.row.name && !live.contains(&origin.folder)))
        {
            deleted.entry(message.hash).or_default().push(id);
        }
        ControlFlow::Continue(())
    })?;
    let mut found = Vec::new();
    view::messages_of(rows, account, folder, &UidSet::range(first, Uid::MAX), &mut |_, message| {
        found.extend(deleted.get_mut(&message.hash).and_then(Vec::pop));
        Ok(())
    })?;
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::Reply;
    use model::mailbox::{MailboxCommand, Rules};

    #[test]
    fn a_restored_message_stands_for_one_deleted_copy_of_its_folder() {
        let mut sample = Sample::by(Rules::Retaining);
        let account = sample.account;
        let create = || MailboxCommand::CreateFolder { account, name: "News".into(), special_use: None };
        sample.apply(create());
        sample.append("News", &["twin", "twin", "other"]);
        sample.apply(MailboxCommand::DeleteFolder { account, name: "News".into() });
        while sample.apply(MailboxCommand::Reap { account }) == (Reply::Reaped { more: true }) {}
        sample.apply(create());
        let found = |sample: &Sample, name: &str, first: Uid| {
            let folder = view::folder_id(sample.rows(), account, name).unwrap().unwrap();
            find(sample.rows(), account, folder, first).unwrap().len()
        };
        sample.append("INBOX", &["other"]);
        sample.append("News", &["twin", "new"]);
        assert_eq!([found(&sample, "INBOX", 1), found(&sample, "News", 1), found(&sample, "News", 2)], [0, 1, 0]);
        sample.append("News", &["twin", "twin"]);
        assert_eq!(found(&sample, "News", 1), 2);
    }
}
