//! What a transfer lists of a mailbox: functions of the rows alone.

use crate::limits::TRANSFER_PAGE_UIDS;
use mail_api::admin::{FirstFoldersChunk, FolderItem, FolderUse, MessageItem, TransferReply};
use model::mailbox::journal::Kind;
use model::mailbox::object::objects;
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view;
use model::{AccountId, FolderId, Read, ReadError, UidSet};
use std::collections::BTreeSet;

/// All folders by name.
pub fn folders(from: &dyn Read, account: AccountId) -> Result<Vec<FolderItem>, ReadError> {
    let subscribed: BTreeSet<String> = view::subscriptions(from, account)?.into_iter().collect();
    let item = |folder: view::FolderView| FolderItem {
        id: folder.id.0,
        subscribed: subscribed.contains(&folder.row.name),
        name: folder.row.name,
        special_use: folder.row.special_use.and_then(folder_use),
        uidvalidity: folder.row.uidvalidity,
        uidnext: folder.row.uidnext,
        messages: folder.row.messages,
        bytes: folder.row.bytes,
    };
    Ok(view::folders(from, account)?.into_iter().map(item).collect())
}

/// The messages of a bounded range of UIDs. A folder that is gone has none.
pub fn messages(from: &dyn Read, account: AccountId, folder: FolderId, after: u32) -> Result<TransferReply, ReadError> {
    let Some(row) = row::folder(from, account, folder)? else {
        return Ok(TransferReply::Messages { items: Vec::new(), keywords: Vec::new(), next: None });
    };
    let last = after.saturating_add(TRANSFER_PAGE_UIDS);
    let uids = UidSet::range(after.saturating_add(1), last);
    let mut states = view::states_of(from, account, folder, &uids)?.into_iter().peekable();
    let mut items = Vec::new();
    view::messages_of(from, account, folder, &uids, &mut |uid, message| {
        while states.next_if(|state| state.uid < uid).is_some() {}
        let flags = states.next_if(|state| state.uid == uid).map_or(0, |state| state.flags.0);
        let (hash, internal_date) = (message.hash.to_hex(), message.internal_date);
        items.push(MessageItem { uid, hash, size: message.size, internal_date, flags });
        Ok(())
    })?;
    let next = (last < row.uidnext.saturating_sub(1)).then_some(last);
    Ok(TransferReply::Messages { items, keywords: row.keywords, next })
}

/// The next chunk of the record of first folders.
pub fn first_folders(from: &dyn Read, account: AccountId, after: Option<&[u8]>) -> Result<TransferReply, ReadError> {
    let next = objects(from, account, Kind::FIRST_FOLDERS, after, 1)?.pop();
    Ok(TransferReply::FirstFolders(next.map(|(id, row)| FirstFoldersChunk { id, entries: row.value.to_vec() })))
}

/// As the rules name it.
pub fn special(folder_use: FolderUse) -> SpecialUse {
    match folder_use {
        FolderUse::Archive => SpecialUse::Archive,
        FolderUse::Drafts => SpecialUse::Drafts,
        FolderUse::Junk => SpecialUse::Junk,
        FolderUse::Sent => SpecialUse::Sent,
        FolderUse::Trash => SpecialUse::Trash,
    }
}

/// Imports merge only the folders that every account starts with.
fn folder_use(special: SpecialUse) -> Option<FolderUse> {
    Some(match special {
        SpecialUse::Archive => FolderUse::Archive,
        SpecialUse::Drafts => FolderUse::Drafts,
        SpecialUse::Junk => FolderUse::Junk,
        SpecialUse::Sent => FolderUse::Sent,
        SpecialUse::Trash => FolderUse::Trash,
        _ => return None,
    })
}
