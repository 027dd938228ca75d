//! Lists and removes mail whose body has no sound copy, as when both full nodes were rolled back beside a witness. Its
//! rows remain, and fail every client that fetches a whole folder.
//!
//! The listing starts from the nodes' records of damage. A removal takes the bodies that the caller has listed, and
//! trusts no record: every node and the backup must say again that they lack them (I19).

mod row;

use super::errors::blocking;
use super::{Admin, queue};
use cluster::runtime::blocking_with;
use cluster::scrub::{BodySearch, SearchError};
use mail_api::admin::{AdminError, LostPage, LostRemoval, QueueChange};
use mail_api::execute;
use model::{BodyHash, Command, Reply, hex};
use row::{LostRow, Removal};
use std::collections::BTreeSet;

execute! { admin: Admin;
    LostMailList { after } => list(admin, after.as_deref()).await,
    LostMailRemove { bodies } => remove(admin, &bodies).await,
}

async fn list(admin: &Admin, after: Option<&str>) -> Result<LostPage, AdminError> {
    let cluster = &admin.services.cluster;
    let bodies = cluster.recorded_as_lost(after.map(hash).transpose()?).await.map_err(unanswered)?;
    let Some(last) = bodies.last().map(BodyHash::to_hex) else { return Ok(LostPage::default()) };

    let search = cluster.search_bodies(bodies, false).await.map_err(unanswered)?;
    let items = lost_rows(admin, &search).await?.into_iter().map(|row| row.item).collect();
    Ok(LostPage { items, next: Some(last) })
}

/// Works in rounds, because a search names only the first rows of a body. The last one clears the records of damage.
async fn remove(admin: &Admin, bodies: &[String]) -> Result<LostRemoval, AdminError> {
    let bodies = bodies.iter().map(|text| hash(text)).collect::<Result<BTreeSet<_>, _>>()?;

    let mut removed = 0;
    loop {
        let search = admin.services.cluster.search_bodies(bodies.clone(), true).await.map_err(unanswered)?;
        let rows = lost_rows(admin, &search).await?;
        refuse_if_repairable(admin, &search, &rows).await?;

        let before = removed;
        for row in rows {
            removed += u64::from(remove_row(admin, row).await?);
        }
        if removed == before {
            return Ok(LostRemoval { removed, remaining: search.holders.len() as u64 });
        }
    }
}

/// The rows of the bodies that no node has, as their shards' leaders have them now.
async fn lost_rows(admin: &Admin, search: &BodySearch) -> Result<Vec<LostRow>, AdminError> {
    let holders = Vec::from_iter(search.holders.iter().filter(|(.., hash)| !search.sound.contains_key(hash)).copied());

    let mut found = Vec::new();
    for of_shard in holders.chunk_by(|one, other| one.0 == other.0) {
        let Some(&(shard, ..)) = of_shard.first() else { continue };
        let rows = admin.services.cluster.read(shard).await;
        let rows = rows.map_err(|error| AdminError::unavailable(format!("{shard}: {error}")))?;

        let of_shard = of_shard.to_vec();
        let read = move || of_shard.into_iter().filter_map(|held| LostRow::read(&rows, held).transpose()).collect();
        found.extend(blocking::<Vec<LostRow>>(read).await?);
    }
    Ok(found)
}

async fn refuse_if_repairable(admin: &Admin, search: &BodySearch, rows: &[LostRow]) -> Result<(), AdminError> {
    let refusal = |source: &str, hash: &BodyHash| {
        let reason = format!("not removed: {source} has a sound copy of {}", storage::bodies::place(hash));
        Err(AdminError::refused(reason).remedy("repair the message with: mailnode verify"))
    };
    if let Some((hash, node)) = search.sound.first_key_value() {
        return refusal(node, hash);
    }

    let wanted = BTreeSet::from_iter(rows.iter().map(|row| (row.shard, row.hash)));
    match blocking_with(&admin.services.backup, move |backup| backup.first_sound_copy(&wanted)).await {
        Ok(None) => Ok(()),
        Ok(Some(hash)) => refusal("the backup", &hash),
        Err(error) => {
            let reason = format!("not removed: the backup may have a sound copy, and cannot be read ({error})");
            Err(AdminError::unavailable(reason).remedy("repair it, or give it up with: mailnode backup off"))
        }
    }
}

/// Whether the row was removed. Nothing is retained for undelete, where it would still count as damage.
async fn remove_row(admin: &Admin, LostRow { shard, item, removal, .. }: LostRow) -> Result<bool, AdminError> {
    let is_removed = match removal {
        Removal::Mailbox(command) => {
            let command = Command::mailbox(admin.services.cluster.active_format_stale(), Vec::new(), *command);
            match admin.try_to_propose(shard, command).await? {
                Reply::Expunged { uids, .. } => !uids.is_empty(),
                Reply::Counted { messages } => messages > 0,
                _ => false,
            }
        }
        Removal::Queue(id) => match queue::change(admin, &id.to_hex(), QueueChange::Remove).await {
            // A delivery attempt holds it.
            Err(error) if error.is_refusal() => false,
            changed => changed.map(|()| true)?,
        },
        Removal::None => false,
    };

    if is_removed {
        tracing::warn!(?item, "removed a message without a sound copy");
    }
    Ok(is_removed)
}

fn hash(text: &str) -> Result<BodyHash, AdminError> {
    hex::decode(text).map(BodyHash).ok_or_else(|| AdminError::refused(format!("{text:?} is not the hash of a body")))
}

fn unanswered(error: SearchError) -> AdminError {
    AdminError::unavailable(error.to_string()).remedy("start every node, and repeat the command")
}
