//! What a message's folder and flags say about it, and what a change of them means. Pure.

use super::names::implied_use;
use model::Flags;
use model::mailbox::row::{FolderRow, SpecialUse};

/// What a user's action says about a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Signal {
    /// Moved into Junk or marked as junk.
    Junk,
    /// Moved out of Junk, or marked as not junk when it was.
    NotJunk,
    /// Taken out of Trash, or its junk keyword removed. It only reverses an earlier [`Signal::Junk`].
    Withdrawn,
    /// Uploaded to an ordinary folder, which is how mbsync moves mail. Otherwise as [`Signal::Withdrawn`].
    Uploaded,
    /// Answered.
    Answered,
    /// Read and kept.
    Kept,
    /// Uploaded to Sent. It names correspondents, and is no sample.
    Sent,
}

impl Signal {
    /// Whether it counts only for a message that was learned as spam.
    pub fn only_reverses(self) -> bool {
        matches!(self, Signal::Withdrawn | Signal::Uploaded)
    }
}

/// What a folder is for. For a message in several folders, the greatest counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    #[default]
    Trash,
    Ordinary,
    Junk,
    /// For mail that the user has written and not sent, such as Drafts.
    Own,
    Sent,
}

impl Role {
    pub fn of(folder: &FolderRow) -> Role {
        match folder.special_use.or_else(|| implied_use(&folder.name)) {
            Some(SpecialUse::Junk) => Role::Junk,
            Some(SpecialUse::Trash) => Role::Trash,
            Some(SpecialUse::Sent) => Role::Sent,
            Some(SpecialUse::Drafts | SpecialUse::Scheduled | SpecialUse::Templates) => Role::Own,
            _ => Role::Ordinary,
        }
    }
}

/// Stands for all spellings of `$Junk` in a [`State`].
pub const JUNK: Flags = Flags(1 << 8);
/// Stands for all spellings of `$NotJunk`.
pub const NOT_JUNK: Flags = Flags(1 << 9);

/// [`JUNK`] and [`NOT_JUNK`] as far as they are among these keywords (RFC 9051 section 2.3.2, and older spellings).
pub fn junk_flags<'a>(keywords: impl IntoIterator<Item = &'a String>) -> Flags {
    let flag = |name: &String| match name.trim_start_matches('$').to_ascii_lowercase().as_str() {
        "junk" => JUNK,
        "notjunk" | "nonjunk" => NOT_JUNK,
        _ => Flags::NONE,
    };
    keywords.into_iter().map(flag).collect()
}

/// A message's place and flags, independent of any folder's keyword table.
#[derive(Clone, Copy, Debug, Default)]
pub struct State {
    pub role: Role,
    /// System flags, [`JUNK`] and [`NOT_JUNK`].
    pub flags: Flags,
}

impl State {
    pub fn of(folder: &FolderRow, flags: Flags) -> State {
        let keywords = folder.keywords.iter().enumerate().filter(|(bit, _)| flags.has_keyword(*bit));
        State { role: Role::of(folder), flags: flags & Flags::SYSTEM | junk_flags(keywords.map(|(_, name)| name)) }
    }

    /// What it means to upload a message in this state.
    pub(super) fn upload_signal(self) -> Option<Signal> {
        match self.role {
            _ if self.flags.contains(Flags::DRAFT) => None,
            Role::Junk => Some(Signal::Junk),
            Role::Sent => Some(Signal::Sent),
            Role::Ordinary if !self.flags.intersects(JUNK | Flags::DELETED) => Some(Signal::Uploaded),
            _ => None,
        }
    }

    /// The signal that reverses `correction`, if this state clearly contradicts it. A message in several folders may
    /// be on its way out of Junk.
    pub(super) fn reversal(self, correction: Signal, folders: usize) -> Option<Signal> {
        match (correction, self.role, folders) {
            (Signal::Junk, Role::Ordinary, 1..) if !self.flags.contains(JUNK) => Some(Signal::Withdrawn),
            (Signal::NotJunk | Signal::Withdrawn, Role::Junk, 1) if !self.flags.contains(NOT_JUNK) => {
                Some(Signal::Junk)
            }
            _ => None,
        }
    }

    /// What the change to `after` means.
    pub(super) fn signal(self, after: State) -> Option<Signal> {
        let (gained, lost) = (after.flags & !self.flags, self.flags & !after.flags);
        match (self.role, after.role) {
            (Role::Own | Role::Sent, _) | (_, Role::Own | Role::Sent) => None,
            _ if after.flags.contains(Flags::DRAFT) => None,
            (Role::Ordinary | Role::Trash, Role::Junk) => Some(Signal::Junk),
            _ if gained.contains(JUNK) => Some(Signal::Junk),
            (_, Role::Trash) => None,
            (Role::Junk, Role::Ordinary) => Some(Signal::NotJunk),
            // What a client without MOVE leaves behind.
            _ if after.flags.contains(Flags::DELETED) => None,
            (_, Role::Junk) => gained.contains(NOT_JUNK).then_some(Signal::NotJunk),
            _ if gained.contains(NOT_JUNK) && self.flags.contains(JUNK) => Some(Signal::NotJunk),
            (Role::Trash, _) => Some(Signal::Withdrawn),
            _ if lost.contains(JUNK) => Some(Signal::Withdrawn),
            _ if after.flags.contains(JUNK) => None,
            _ if gained.contains(Flags::ANSWERED) => Some(Signal::Answered),
            // On unread mail, the keyword may be the guess of a client's own filter.
            _ => (gained.contains(NOT_JUNK) && after.flags.contains(Flags::SEEN)).then_some(Signal::Kept),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Role::{Junk, Ordinary, Own, Trash};
    use super::*;

    #[test]
    fn changes_of_folder_and_flags_have_their_signals() {
        let none = Flags::NONE;
        for (before, after, signal) in [
            ((Ordinary, none), (Junk, none), Some(Signal::Junk)),
            ((Ordinary, none), (Trash, JUNK), Some(Signal::Junk)),
            ((Junk, JUNK), (Ordinary, JUNK), Some(Signal::NotJunk)),
            ((Junk, none), (Junk, NOT_JUNK), Some(Signal::NotJunk)),
            ((Junk, JUNK), (Trash, none), None),
            ((Junk, none), (Junk, Flags::ANSWERED), None),
            ((Own, none), (Junk, JUNK), None),
            ((Ordinary, Flags::DRAFT), (Junk, Flags::DRAFT), None),
            ((Trash, none), (Ordinary, none), Some(Signal::Withdrawn)),
            ((Ordinary, JUNK), (Ordinary, none), Some(Signal::Withdrawn)),
            ((Ordinary, JUNK), (Ordinary, Flags::DELETED), None),
            ((Ordinary, none), (Ordinary, Flags::ANSWERED), Some(Signal::Answered)),
            ((Ordinary, none), (Ordinary, NOT_JUNK), None),
            ((Ordinary, Flags::SEEN), (Ordinary, Flags::SEEN | NOT_JUNK), Some(Signal::Kept)),
        ] {
            let [before, after] = [before, after].map(|(role, flags)| State { role, flags });
            assert_eq!(before.signal(after), signal, "{before:?} to {after:?}");
        }
    }

    #[test]
    fn only_a_clear_contradiction_reverses_a_correction() {
        for (correction, role, flags, folders, expected) in [
            (Signal::Junk, Ordinary, Flags::SEEN, 1, Some(Signal::Withdrawn)),
            (Signal::Junk, Ordinary, JUNK, 1, None),
            (Signal::Junk, Ordinary, Flags::NONE, 0, None),
            (Signal::Junk, Trash, Flags::NONE, 1, None),
            (Signal::NotJunk, Junk, Flags::NONE, 1, Some(Signal::Junk)),
            (Signal::NotJunk, Junk, Flags::NONE, 2, None),
            (Signal::NotJunk, Junk, NOT_JUNK, 1, None),
        ] {
            assert_eq!(State { role, flags }.reversal(correction, folders), expected, "{correction:?} in {role:?}");
        }
    }

    #[test]
    fn folders_without_special_use_go_by_their_top_level_name() {
        let names = ["Deleted Items", "INBOX/Spam", "Junk/2025", "Lists/spam", "INBOX"];
        let (trash, junk) = (Some(SpecialUse::Trash), Some(SpecialUse::Junk));
        assert_eq!(names.map(implied_use), [trash, junk, junk, None, None]);
    }
}
