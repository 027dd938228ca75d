//! The roles of folders under their names in IMAP and Sieve (RFC 6154) and in JMAP (RFC 8621 section 2).

use super::name::SNOOZED;
use super::row::SpecialUse;
use super::view::FolderView;
use crate::format::Feature;

impl SpecialUse {
    /// Every role. The inbox has none: its name identifies it.
    pub const EVERY: [SpecialUse; 12] = [
        Self::Archive,
        Self::Drafts,
        Self::Junk,
        Self::Sent,
        Self::Trash,
        Self::All,
        Self::Flagged,
        Self::Important,
        Self::Memos,
        Self::Scheduled,
        Self::Snoozed,
        Self::Templates,
    ];

    /// The role with this name, in any case and without a backslash.
    pub fn named(name: &str) -> Option<SpecialUse> {
        Self::EVERY.into_iter().find(|special_use| special_use.role().eq_ignore_ascii_case(name))
    }

    /// IMAP's attribute, with its backslash.
    pub const fn attribute(self) -> &'static str {
        self.names().0
    }

    /// JMAP's `role`.
    pub const fn role(self) -> &'static str {
        self.names().1
    }

    const fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Archive => ("\\Archive", "archive"),
            Self::Drafts => ("\\Drafts", "drafts"),
            Self::Junk => ("\\Junk", "junk"),
            Self::Sent => ("\\Sent", "sent"),
            Self::Trash => ("\\Trash", "trash"),
            Self::All => ("\\All", "all"),
            Self::Flagged => ("\\Flagged", "flagged"),
            Self::Important => ("\\Important", "important"),
            Self::Memos => ("\\Memos", "memos"),
            Self::Scheduled => ("\\Scheduled", "scheduled"),
            Self::Snoozed => ("\\Snoozed", "snoozed"),
            Self::Templates => ("\\Templates", "templates"),
        }
    }

    /// The feature that introduced it; `None` for the roles of format 1.
    pub const fn feature(self) -> Option<Feature> {
        match self {
            Self::Archive | Self::Drafts | Self::Junk | Self::Sent | Self::Trash => None,
            _ => Some(Feature::Conformance),
        }
    }
}

/// Shows the folder named [`SNOOZED`] with that role, unless it has another or another folder has this one. Before
/// format 18 the name was the only way to have it. `folders` are all of an account.
pub fn imply_snoozed(folders: &mut [FolderView]) {
    if folders.iter().all(|folder| folder.row.special_use != Some(SpecialUse::Snoozed))
        && let Some(named) = folders.iter_mut().find(|folder| folder.row.name == SNOOZED)
    {
        named.row.special_use.get_or_insert(SpecialUse::Snoozed);
    }
}
