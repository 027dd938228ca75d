//! The folder that a recipient's mail goes to unless a script decides otherwise: Trash, Junk, that of its
//! sub-address, or the inbox.

use crate::delivery::commit::{Shards, try_blocking};
use crate::recipients::{JUNK, LocalTarget};
use crate::scripts::is_spam;
use cluster::ReadView;
use mail_core::accounts::Account;
use mail_core::directory::fold;
use model::mailbox::name::is_within;
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view::{self, FolderView};
use model::{AccountId, GroupId, Read, ReadError};
use protocols_smtp::Reply;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Mail programs make it without its role.
const TRASH: &str = "Trash";

/// The targets, with the names that their folders have in the account.
pub async fn with_folders<'a>(
    shards: &Shards,
    shard: GroupId,
    submitter: Option<AccountId>,
    targets: &'a [LocalTarget],
) -> Result<Cow<'a, [LocalTarget]>, Reply> {
    if targets.iter().all(|target| target.folder.is_none() && !is_spam(target) && !target.is_unwanted()) {
        return Ok(Cow::Borrowed(targets));
    }
    let (rows, mut targets) = (rows_with_folders(shards, shard, targets).await?, targets.to_vec());
    let named = try_blocking(move || {
        targets.iter_mut().try_for_each(|target| name_folder(&rows, submitter, target)).map(|()| targets)
    });
    named.await.map(Cow::Owned)
}

/// The rows of a shard. An account that has had no mail yet is made there first, with its default folders.
pub async fn rows_with_folders(shards: &Shards, shard: GroupId, targets: &[LocalTarget]) -> Result<ReadView, Reply> {
    let rows = shards.rows(shard).await?;
    let accounts = BTreeMap::from_iter(targets.iter().map(|target| (target.account, target.address.clone())));
    let found = try_blocking(move || {
        let mut unknown = Vec::new();
        for (id, address) in accounts {
            unknown.extend(row::account(&rows, id)?.is_none().then_some(Account { id, shard, address }));
        }
        Ok::<_, ReadError>((rows, unknown))
    });
    let (rows, unknown) = found.await?;
    if unknown.is_empty() {
        return Ok(rows);
    }
    drop(rows);
    for account in unknown {
        shards.make(&account).await?;
    }
    shards.rows(shard).await
}

fn name_folder(rows: &dyn Read, submitter: Option<AccountId>, target: &mut LocalTarget) -> Result<(), ReadError> {
    if target.is_unwanted() {
        let trash = view::special(rows, target.account, Some(SpecialUse::Trash))?.map(|folder| folder.row.name);
        target.is_folder_missing = trash.is_none() && view::folder_id(rows, target.account, TRASH)?.is_none();
        target.folder = Some(trash.unwrap_or_else(|| TRASH.to_owned()));
        return Ok(());
    }
    let is_junk = is_spam(target) || target.is_junk;
    let Some(asked) = is_junk.then(|| JUNK.to_owned()).or_else(|| target.folder.take()) else { return Ok(()) };
    let (folders, folded) = (view::folders(rows, target.account)?, fold(&asked));
    let found = (folders.iter().find(|folder| is_junk && folder.row.special_use == Some(SpecialUse::Junk)))
        .or_else(|| folders.iter().find(|folder| folder.row.name == asked))
        .or_else(|| folders.iter().find(|folder| fold(&folder.row.name) == folded));
    // An alias or a catch-all may lead to any folder, and so may the owner's own mail.
    let is_senders_choice = !is_junk
        && submitter != Some(target.account)
        && target.recipient.sub_address().1.is_some_and(|written| fold(written) == folded);
    target.is_folder_missing = found.is_none();
    target.folder = match found {
        Some(folder) if is_senders_choice && is_closed(folder, &folders) => None,
        Some(folder) => Some(folder.row.name.clone()),
        None => Some(asked),
    };
    Ok(())
}

/// Whether mail in a folder would pass for the owner's own, or vanish unseen.
fn is_closed(folder: &FolderView, all: &[FolderView]) -> bool {
    use SpecialUse::{Drafts, Junk, Scheduled, Sent, Snoozed, Templates, Trash};
    // Mail programs make some of these without a role.
    let role = |folder: &FolderView| folder.row.special_use.or_else(|| SpecialUse::named(&folder.row.name));
    matches!(role(folder), Some(Drafts | Junk | Scheduled | Sent | Snoozed | Templates))
        || all.iter().any(|parent| role(parent) == Some(Trash) && is_within(&folder.row.name, &parent.row.name))
}
