//! Decides which of the queued copies of rescued or released spam goes to a recipient.
//!
//! An attempt claims the recipient in the directory before it sends, and records the arrival there before the queue
//! forgets the recipient. A claim holds while its copy is pending, so after a bounce or a removal the next copy goes.

use crate::delivery::commit::{Shards, unavailable, unread};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, registry, view as directory};
use model::limits::SETTINGS_PER_ENTRY_MAX;
use model::queue::row::{Progress, QueueRecipient};
use model::queue::view;
use model::{AccountId, Command, GroupId, MessageId, Reply as Applied, UnixMillis};
use protocols_smtp::Reply;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// What all copies of a message for one recipient have in common. It names their [`registry::SPAM_SENT`] row.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct CopyName(String);

/// How a message stands with a recipient.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The recipient, or the next server, has taken a copy.
    Arrived,
    /// This queued message has the claim.
    Claimed(MessageId),
    Open,
}

/// The value of a row.
#[derive(Serialize, Deserialize)]
struct Record {
    shard: GroupId,
    message: MessageId,
    at: UnixMillis,
    has_arrived: bool,
}

/// The values of rows as they were read.
type Stored = BTreeMap<CopyName, Option<String>>;

impl CopyName {
    /// An account is the same recipient at all its addresses.
    pub fn new(content: &[u8; 32], account: Option<AccountId>, address: &str) -> CopyName {
        let recipient = account.map_or_else(|| address.to_lowercase(), |account| account.0.to_string());
        CopyName(blake3::keyed_hash(content, recipient.as_bytes()).to_hex().to_string())
    }

    fn of_choice(message: MessageId, address: &str) -> CopyName {
        CopyName::new(&blake3::derive_key("mailnode redirect of held spam", &message.0), None, address)
    }
}

/// `None` unless the recipient is pending and needs a claim.
pub fn copy_of(to: &QueueRecipient) -> Option<CopyName> {
    let Progress::PendingOnce { content, account, .. } = &to.progress else { return None };
    Some(CopyName::new(content, *account, &to.address))
}

fn parse(value: &str) -> Option<Record> {
    serde_json::from_str(value).ok()
}

/// Claims those that are open for a queued message, and says how all stand then. A lost race is an error.
pub async fn claim_copies(
    shards: &Shards,
    (shard, message): (GroupId, MessageId),
    names: Vec<CopyName>,
) -> Result<BTreeMap<CopyName, Standing>, Reply> {
    let mut stored = read_rows(shards, names).await?;
    let mut standings = standings_by(shards, &stored).await?;
    stored.retain(|name, _| standings.get(name) == Some(&Standing::Open));
    for name in stored.keys() {
        standings.insert(name.clone(), Standing::Claimed(message));
    }
    replace(shards, stored, Some(Record { shard, message, at: shards.clock.now(), has_arrived: false })).await?;
    Ok(standings)
}

/// Records that recipients have taken a queued message. Again is no error.
pub async fn record_arrivals(
    shards: &Shards,
    (shard, message): (GroupId, MessageId),
    names: Vec<CopyName>,
) -> Result<(), Reply> {
    let stored = read_rows(shards, names).await?;
    replace(shards, stored, Some(Record { shard, message, at: shards.clock.now(), has_arrived: true })).await
}

/// Records that an operator has redirected a held message to this address, which its row does not show.
pub async fn record_choice(shards: &Shards, (shard, message): (GroupId, MessageId), to: &str) -> Result<(), Reply> {
    let stored = read_rows(shards, vec![CopyName::of_choice(message, to)]).await?;
    replace(shards, stored, Some(Record { shard, message, at: shards.clock.now(), has_arrived: false })).await
}

/// Those of `addresses` without a [`record_choice`].
pub async fn unchosen(shards: &Shards, message: MessageId, mut addresses: Vec<String>) -> Result<Vec<String>, Reply> {
    let stored = read_rows(shards, addresses.iter().map(|to| CopyName::of_choice(message, to)).collect()).await?;
    addresses.retain(|to| !matches!(stored.get(&CopyName::of_choice(message, to)), Some(Some(_))));
    Ok(addresses)
}

/// Removes the rows that were written before this time.
pub async fn forget_copies(shards: &Shards, before: UnixMillis) -> Result<(), Reply> {
    let old = shards.read(GroupId::DIRECTORY, move |rows| {
        let mut all = registry::SPAM_SENT.all(rows)?;
        all.retain(|_, value| parse(value).is_none_or(|record| record.at < before));
        Ok(all.into_iter().map(|(name, value)| (CopyName(name), Some(value))).collect())
    });
    replace(shards, old.await?, None).await
}

pub async fn standings(shards: &Shards, names: Vec<CopyName>) -> Result<BTreeMap<CopyName, Standing>, Reply> {
    let stored = read_rows(shards, names).await?;
    standings_by(shards, &stored).await
}

/// The copies that a queued message has yet to deliver; none if it has left the queue.
pub async fn pending_copies(shards: &Shards, shard: GroupId, message: MessageId) -> Result<BTreeSet<CopyName>, Reply> {
    shards
        .read(shard, move |rows| {
            let recipients = view::message(rows, message)?.map(|row| row.recipients).unwrap_or_default();
            Ok(recipients.iter().filter_map(copy_of).collect())
        })
        .await
}

/// A copy that arrives after `stored` was read can seem open, but its row has changed, so a claim fails.
async fn standings_by(shards: &Shards, stored: &Stored) -> Result<BTreeMap<CopyName, Standing>, Reply> {
    let (mut standings, mut pending) = (BTreeMap::new(), BTreeMap::<MessageId, BTreeSet<CopyName>>::new());
    for (name, value) in stored {
        let record = value.as_deref().and_then(parse);
        let standing = match record {
            None => Standing::Open,
            Some(Record { has_arrived: true, .. }) => Standing::Arrived,
            Some(Record { shard, message, .. }) => {
                let copies = match pending.remove(&message) {
                    Some(copies) => copies,
                    None => pending_copies(shards, shard, message).await?,
                };
                let is_pending = copies.contains(name);
                pending.insert(message, copies);
                if is_pending { Standing::Claimed(message) } else { Standing::Open }
            }
        };
        standings.insert(name.clone(), standing);
    }
    Ok(standings)
}

async fn read_rows(shards: &Shards, names: Vec<CopyName>) -> Result<Stored, Reply> {
    shards
        .read(GroupId::DIRECTORY, move |rows| {
            let mut stored = Stored::new();
            for name in names {
                let value = directory::setting(rows, &registry::SPAM_SENT.of(name.0.as_str()))?;
                stored.insert(name, value);
            }
            Ok(stored)
        })
        .await
}

/// Fails if one of the rows has changed.
async fn replace(shards: &Shards, stored: Stored, new: Option<Record>) -> Result<(), Reply> {
    let new = new.map(|record| serde_json::to_string(&record)).transpose().map_err(unread)?;
    let mut all = Vec::new();
    for (name, old) in stored {
        all.push(Swap::new(registry::SPAM_SENT.of(name.0.as_str()), old, new.clone()));
    }
    for swaps in all.chunks(SETTINGS_PER_ENTRY_MAX) {
        let command = Command::Directory(DirectoryCommand::SwapSettings { swaps: swaps.to_vec() });
        if shards.propose_in(GroupId::DIRECTORY, shards.operation(), command).await? != Applied::Done {
            return Err(unavailable());
        }
    }
    Ok(())
}
