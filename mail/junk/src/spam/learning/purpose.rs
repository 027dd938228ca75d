//! Sorts an account's folders by what can be learned from them. Pure.
//!
//! A name counts at any level, because an import may put a whole mailbox below one folder. To leave out a folder of
//! good mail costs little; to learn a folder of spam as good mail costs much.

use mail_mailbox::signals::names::use_of_level;
use model::mailbox::name::{INBOX, SEPARATOR, is_within};
use model::mailbox::row::SpecialUse;
use model::mailbox::view::{self, FolderView};
use model::{AccountId, Read, ReadError};

/// Parts of names such as `Old spam`, `LearnSpam` and `Quarantäne`.
const SUSPECT_WORDS: [&str; 6] = ["spam", "junk", "phishing", "quarant", "virus", "trash"];

/// The folders that have mail to learn from, each list by name.
#[derive(Default)]
pub struct Folders {
    pub good: Vec<FolderView>,
    /// At most one: the folder with the role.
    pub junk: Vec<FolderView>,
    pub sent: Vec<FolderView>,
}

impl Folders {
    pub fn read(from: &dyn Read, account: AccountId) -> Result<Folders, ReadError> {
        let (all, mut sorted) = (view::folders(from, account)?, Folders::default());
        let roles = all.iter().filter_map(|folder| Some((folder.row.name.as_str(), folder.row.special_use?)));
        let roles: Vec<_> = roles.collect();
        for folder in all.iter().filter(|folder| folder.row.messages > 0) {
            let list = match purpose(&folder.row.name, &roles) {
                Purpose::Good => &mut sorted.good,
                Purpose::Junk => &mut sorted.junk,
                Purpose::Sent => &mut sorted.sent,
                Purpose::Other => continue,
            };
            list.push(folder.clone());
        }
        Ok(sorted)
    }
}

/// Of what the levels of a name say, the greatest counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Purpose {
    Good,
    Sent,
    Other,
    Junk,
}

fn purpose(name: &str, roles: &[(&str, SpecialUse)]) -> Purpose {
    let of_use = |special| match special {
        SpecialUse::Sent => Purpose::Sent,
        SpecialUse::Junk | SpecialUse::Trash => Purpose::Other,
        SpecialUse::Drafts | SpecialUse::Scheduled | SpecialUse::Templates | SpecialUse::Memos => Purpose::Other,
        _ => Purpose::Good,
    };
    if roles.contains(&(name, SpecialUse::Junk)) {
        return Purpose::Junk;
    }
    let lower = name.to_lowercase();
    if SUSPECT_WORDS.iter().any(|word| lower.contains(*word)) {
        return Purpose::Other;
    }
    let inherited = roles.iter().filter(|(parent, _)| name == *parent || (*parent != INBOX && is_within(name, parent)));
    let named = name.split([SEPARATOR, '.']).filter_map(use_of_level);
    inherited.map(|(_, special)| *special).chain(named).map(of_use).max().unwrap_or(Purpose::Good)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_reach_subfolders_and_names_count_at_any_level() {
        let roles = [("Müll", SpecialUse::Junk), ("Out", SpecialUse::Sent), ("Archive", SpecialUse::Archive)];
        for (expected, names) in [
            (Purpose::Good, &["INBOX", "Archive/2019", "Family", "Müller", "Lists/example.com"][..]),
            (Purpose::Junk, &["Müll"]),
            (Purpose::Sent, &["Out", "Out/2019", "Old/Sent Items", "Archive/Envoyés", "INBOX.Sent"]),
            (Purpose::Other, &["Müll/2025", "Old/Junk", "LearnSpam", "Papelera/Sent", "Old/Bozze", "Quarantäne"]),
        ] {
            for name in names {
                assert_eq!(purpose(name, &roles), expected, "{name}");
            }
        }
    }
}
