//! How long a folder keeps its mail: its owner's choice, or else the site's default. `mail/junk/src/expiry/` removes the mail.
//!
//! A choice is an object of the account with the folder's id, so it follows a rename and applies to no other folder.
//! A return to the default leaves an empty object, so that every choice has a MODSEQ, by which expiry notices it.

use bytes::Bytes;
use model::limits::OBJECTS_PER_KIND_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectRow, object, objects};
use model::mailbox::role::imply_snoozed;
use model::mailbox::row::{FolderRow, SpecialUse};
use model::mailbox::view::{self, FolderView};
use model::{AccountId, FolderId, Read, ReadError};
use std::collections::BTreeMap;

/// Days that an owner has chosen; 0 keeps the mail.
pub type Days = u32;

const DAY_SECONDS: u64 = 24 * 3600;

/// The folder of each account that a default is for, without its subfolders.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selector {
    /// The one with this special use.
    Role(SpecialUse),
    /// The one with this full name.
    Name(String),
}

/// The site's settings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Defaults {
    /// `folder-retention`, in seconds.
    pub folders: Vec<(Selector, u64)>,
    /// `junk-retention`, while it has an effect.
    pub junk_seconds: Option<u64>,
}

/// What a rule follows from, in the order of precedence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The owner's choice.
    Owner,
    /// A default for the folder's name.
    Name,
    /// A default for its role.
    Role,
    /// `junk-retention`.
    Junk,
}

/// What applies to one folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    /// 0 keeps the mail.
    pub seconds: u64,
    /// Why it applies.
    pub source: Source,
}

impl Defaults {
    /// The rule of a folder whose owner has chosen `days`.
    pub fn rule(&self, folder: &FolderRow, days: Option<Days>) -> Option<Rule> {
        if !may_expire(folder.special_use) {
            return None;
        }
        let default =
            |wanted: Selector| self.folders.iter().find(|(selector, _)| *selector == wanted).map(|item| item.1);
        let by_precedence = [
            (days.map(|days| u64::from(days) * DAY_SECONDS), Source::Owner),
            (default(Selector::Name(folder.name.clone())), Source::Name),
            (folder.special_use.and_then(|role| default(Selector::Role(role))), Source::Role),
            (self.junk_seconds.filter(|_| folder.special_use == Some(SpecialUse::Junk)), Source::Junk),
        ];
        by_precedence.into_iter().find_map(|(seconds, source)| Some(Rule { seconds: seconds?, source }))
    }

    /// How long such a folder keeps its mail; `None` for ever.
    pub fn seconds(&self, folder: &FolderRow, days: Option<Days>) -> Option<u64> {
        self.rule(folder, days).map(|rule| rule.seconds).filter(|seconds| *seconds > 0)
    }
}

/// False for the folders where mail waits to be used.
pub fn may_expire(role: Option<SpecialUse>) -> bool {
    !matches!(role, Some(SpecialUse::Drafts | SpecialUse::Scheduled | SpecialUse::Snoozed | SpecialUse::Templates))
}

/// All folders of an account by name, with the roles that clients see.
///
/// # Errors
/// When a row cannot be read.
pub fn folders(rows: &dyn Read, account: AccountId) -> Result<Vec<FolderView>, ReadError> {
    let mut all = view::folders(rows, account)?;
    imply_snoozed(&mut all);
    Ok(all)
}

/// The objects of a kind whose ids are those of folders, which may have been deleted.
///
/// # Errors
/// When a row cannot be read.
pub fn by_folder(rows: &dyn Read, account: AccountId, kind: Kind) -> Result<BTreeMap<FolderId, ObjectRow>, ReadError> {
    let all = objects(rows, account, kind, None, OBJECTS_PER_KIND_MAX as usize)?.into_iter();
    Ok(all.filter_map(|(id, row)| Some((FolderId(u64::from_be_bytes(id.try_into().ok()?)), row))).collect())
}

/// The id of a folder's object.
pub fn object_id(folder: FolderId) -> Vec<u8> {
    folder.0.to_be_bytes().to_vec()
}

/// All choices of an account, including those for folders that were deleted lately.
///
/// # Errors
/// When a row cannot be read.
pub fn choices(rows: &dyn Read, account: AccountId) -> Result<BTreeMap<FolderId, Days>, ReadError> {
    Ok(by_folder(rows, account, Kind::RETENTION)?
        .iter()
        .filter_map(|(folder, row)| Some((*folder, decode(row)?)))
        .collect())
}

/// The choice for one folder.
///
/// # Errors
/// When its row cannot be read.
pub fn choice(rows: &dyn Read, account: AccountId, folder: FolderId) -> Result<Option<Days>, ReadError> {
    Ok(object(rows, account, Kind::RETENTION, &object_id(folder))?.as_ref().and_then(decode))
}

/// The change of [`Kind::RETENTION`] that makes `new` the choice; `None` if it is already.
///
/// # Errors
/// When its row cannot be read.
pub fn change(
    rows: &dyn Read,
    account: AccountId,
    folder: FolderId,
    new: Option<Days>,
) -> Result<Option<ObjectChange>, ReadError> {
    let id = object_id(folder);
    let value = new.map(|days| Bytes::copy_from_slice(&days.to_be_bytes())).unwrap_or_default();
    let action = match object(rows, account, Kind::RETENTION, &id)? {
        old if old.as_ref().and_then(decode) == new => return Ok(None),
        Some(_) => ObjectAction::Update { value, unchanged_since: None },
        None => ObjectAction::Create(value),
    };
    Ok(Some(ObjectChange { id, action }))
}

/// The choice in an object; `None` for the default. What a later release wrote otherwise keeps the mail.
pub fn decode(row: &ObjectRow) -> Option<Days> {
    (!row.value.is_empty()).then(|| <[u8; 4]>::try_from(&row.value[..]).map_or(0, Days::from_be_bytes))
}
