//! Where folders of another server go: names that can be here, and one folder for each special use.

use super::source::{Role, SourceFolder};
pub use mail_mailbox::import::foreign_names::decode_level;
use mail_mailbox::import::foreign_names::{former_name, plain_name, usual_names};
use model::mailbox::name::{INBOX, SEPARATOR, SNOOZED, is_within};
use model::mailbox::row::SpecialUse;
use node_server::admin::{FolderItem, FolderUse};
use std::collections::{BTreeMap, BTreeSet};

const USES: [(FolderUse, SpecialUse); 5] = [
    (FolderUse::Sent, SpecialUse::Sent),
    (FolderUse::Drafts, SpecialUse::Drafts),
    (FolderUse::Trash, SpecialUse::Trash),
    (FolderUse::Junk, SpecialUse::Junk),
    (FolderUse::Archive, SpecialUse::Archive),
];

/// Takes the mail of a source's [`SNOOZED`].
pub const IMPORTED_SNOOZED: &str = "Snoozed_";

/// Takes shared folders without a prefix, whose names the user's own may have once they lose theirs.
const PUBLIC: &str = "Public";

/// Where a folder goes.
#[derive(Clone, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Target {
    /// Full name here.
    pub name: String,
    /// Given to the folder when it is created.
    pub special_use: Option<FolderUse>,
}

/// Where each folder goes, in their order. `here` are the folders of the mailbox; `below` is a folder that all of them go into.
pub fn targets(folders: &[SourceFolder], here: &[FolderItem], below: Option<&str>) -> Vec<Target> {
    let mut targets = fresh_targets(folders, here, below);
    let wanted: BTreeSet<String> = targets.iter().map(|target| target.name.clone()).collect();
    let existing: BTreeSet<&String> = here.iter().map(|folder| &folder.name).collect();
    // A repeated import continues in the folders that an earlier release created.
    for target in &mut targets {
        if let Some(former) = former_name(&target.name)
            && existing.contains(&former)
            && !existing.contains(&target.name)
            && !wanted.contains(&former)
        {
            target.name = former;
        }
    }
    targets
}

fn fresh_targets(folders: &[SourceFolder], here: &[FolderItem], below: Option<&str>) -> Vec<Target> {
    let has_prefix = is_all_below_inbox(folders);
    let plain = |folder: &SourceFolder| {
        let parent = (has_prefix && folder.is_bare).then(|| PUBLIC.to_owned());
        plain_name(&[parent.as_slice(), &folder.levels].concat(), has_prefix && is_in_inbox(folder))
    };
    let plain: Vec<String> = folders.iter().map(plain).collect();
    if let Some(below) = below {
        let target = |name| Target { name: format!("{below}{SEPARATOR}{name}"), special_use: None };
        return plain.iter().map(target).collect();
    }
    let mut renamed: Vec<(String, String, FolderUse)> = Vec::new();
    for (special, stored) in USES {
        let Some(name) = with_use(folders, &plain, special, usual_names(stored)) else { continue };
        let there = here.iter().find(|folder| folder.special_use == Some(special));
        renamed.push((name.to_owned(), there.map_or(name, |folder| &folder.name).to_owned(), special));
    }
    // The longest first: a folder may lie below another one that is renamed.
    renamed.sort_by_key(|(from, ..)| std::cmp::Reverse(from.len()));
    let target = |name: &String| match renamed.iter().find(|(from, ..)| is_within(name, from)) {
        Some((from, to, special)) => {
            let rest = name.get(from.len()..).unwrap_or_default();
            Target { name: format!("{to}{rest}"), special_use: rest.is_empty().then_some(*special) }
        }
        None => Target { name: name.clone(), special_use: None },
    };
    let mut targets: Vec<Target> = plain.iter().map(target).collect();
    for (target, _) in targets.iter_mut().zip(folders).filter(|(_, folder)| folder.role == Some(Role::Ordinary)) {
        avoid_expiry(&mut target.name, here);
    }
    targets
}

/// Mail in the trash and in the junk folder expires, so their namesakes are not merged with them.
fn avoid_expiry(name: &mut String, here: &[FolderItem]) {
    if let Some(folder) = expiring(here).find(|folder| is_within(name, &folder.name)) {
        name.insert(folder.name.len(), '_');
    }
}

/// The trash and the junk folder.
pub fn expiring(here: &[FolderItem]) -> impl Iterator<Item = &FolderItem> {
    here.iter().filter(|folder| expires(folder.special_use))
}

/// Whether a folder of the source can be an earlier one under a new name. One that has moved below Trash was deleted:
/// that is how mail programs do it.
pub fn may_be_renamed(target: &Target, here: &[FolderItem]) -> bool {
    target.special_use.is_none()
        && here.iter().all(|it| it.name != target.name)
        && !expiring(here).any(|top| is_within(&target.name, &top.name))
}

/// Whether it is the use of the trash or the junk folder.
pub fn expires(special_use: Option<FolderUse>) -> bool {
    matches!(special_use, Some(FolderUse::Trash | FolderUse::Junk))
}

/// Gives each use to one of the folders that a server's configuration names for it: one with mail if there is any, and
/// first the one with our own name, which would otherwise be merged with it.
pub fn assign_uses(folders: &mut [SourceFolder], uses: &[(String, FolderUse)]) {
    for (special, stored) in USES {
        let is_named = |folder: &&mut SourceFolder| {
            let names = [".", "/"].map(|separator| folder.levels.join(separator));
            uses.iter().any(|(name, known)| *known == special && names.contains(name))
        };
        let is_usual = |name: String| usual_names(stored).first().is_some_and(|usual| name.eq_ignore_ascii_case(usual));
        let named = folders.iter_mut().filter(is_named);
        if let Some(folder) = named.min_by_key(|it| (it.messages == 0, !is_usual(it.levels.join("/")))) {
            folder.role = Some(Role::Use(special));
        }
    }
}

/// Each folder goes under its own name.
pub fn exact_targets(folders: &[SourceFolder], below: Option<&str>) -> Vec<Target> {
    let prefix = below.map_or(String::new(), |below| format!("{below}{SEPARATOR}"));
    let name = |folder: &SourceFolder| format!("{prefix}{}", plain_name(&folder.levels, false));
    folders.iter().map(|folder| Target { name: name(folder), special_use: None }).collect()
}

/// Imported mail has no wake-up time. In Snoozed it would wait for ever, and leave by itself after an undelete, a
/// restore or a salvage. Two folders of the source are not merged for that.
pub fn avoid_snoozed(targets: &mut [Target]) {
    if targets.iter().all(|target| target.name != IMPORTED_SNOOZED) {
        for target in targets.iter_mut().filter(|target| target.name == SNOOZED) {
            IMPORTED_SNOOZED.clone_into(&mut target.name);
        }
    }
}

/// The folder with this use: the server says so, or else its name does.
fn with_use<'a>(
    folders: &[SourceFolder],
    plain: &'a [String],
    special: FolderUse,
    usual: &[&str],
) -> Option<&'a String> {
    let has_role = |role| folders.iter().position(|folder| folder.role == Some(role));
    let all = || has_role(Role::All).filter(|_| special == FolderUse::Archive);
    let is_named = |(folder, name): (&SourceFolder, &String), usual: &str| {
        folder.role != Some(Role::Ordinary) && name.to_lowercase() == usual
    };
    let named = || usual.iter().find_map(|usual| folders.iter().zip(plain).position(|it| is_named(it, usual)));
    has_role(Role::Use(special)).or_else(named).or_else(all).and_then(|at| plain.get(at))
}

/// Whether the server keeps all of the user's own folders below the inbox, as Courier and Cyrus do.
pub fn is_all_below_inbox(folders: &[SourceFolder]) -> bool {
    folders.iter().all(|folder| folder.is_foreign || is_in_inbox(folder))
}

/// As [`targets`], but folders below the inbox stay there.
pub fn prefixed_targets(folders: &[SourceFolder], here: &[FolderItem], below: Option<&str>) -> Vec<Target> {
    // A folder beside the inbox has that effect.
    let mut targets = targets(&[folders, &[SourceFolder::default()]].concat(), here, below);
    targets.truncate(folders.len());
    targets
}

/// Whether an earlier import has left the folders below the inbox. Mail decides, not names: a mail program that still
/// has the old server's paths creates such folders too.
pub fn was_prefix_kept(folders: &[SourceFolder], here: &[FolderItem], below: Option<&str>) -> bool {
    let messages: BTreeMap<&String, u64> = here.iter().map(|folder| (&folder.name, folder.messages)).collect();
    let arrived = |targets: Vec<Target>| -> u64 {
        let held = |target: &Target| messages.get(&target.name).copied().unwrap_or(0);
        folders.iter().zip(&targets).map(|(folder, target)| held(target).min(folder.messages)).sum()
    };
    arrived(prefixed_targets(folders, here, below)) > arrived(targets(folders, here, below))
}

/// Whether it is the inbox or lies below it.
pub fn is_in_inbox(folder: &SourceFolder) -> bool {
    folder.levels.first().is_some_and(|first| first.eq_ignore_ascii_case(INBOX))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::limits::FOLDER_NAME_BYTES_MAX;

    fn folder(name: &str, role: Option<Role>) -> SourceFolder {
        SourceFolder { levels: name.split('.').map(str::to_owned).collect(), role, ..SourceFolder::default() }
    }

    fn here() -> Vec<FolderItem> {
        let item = |(name, special_use): (&str, Option<FolderUse>)| FolderItem {
            id: 1,
            name: name.to_owned(),
            special_use,
            subscribed: true,
            uidvalidity: 1,
            uidnext: 1,
            messages: 0,
            bytes: 0,
        };
        let all = [("INBOX", None), ("Sent", Some(FolderUse::Sent)), ("Archive", Some(FolderUse::Archive))];
        all.map(item).to_vec()
    }

    fn names(folders: &[SourceFolder]) -> Vec<String> {
        targets(folders, &here(), None).into_iter().map(|target| target.name).collect()
    }

    #[test]
    fn wildcards_are_kept_unless_an_earlier_import_replaced_them() {
        let folders = [folder("100% done", None), folder("100_ done", None)];
        assert_eq!(names(&folders[..1]), ["100% done"]);
        let earlier = [FolderItem { name: "100_ done".into(), ..here().remove(0) }];
        assert_eq!(targets(&folders[..1], &earlier, None)[0].name, "100_ done");
        assert_eq!(targets(&folders, &earlier, None)[0].name, "100% done");
    }

    #[test]
    fn snoozed_gets_another_name_unless_the_source_has_that_too() {
        let avoided = |names: [&str; 2]| {
            let mut targets = exact_targets(&names.map(|name| folder(name, None)), None);
            avoid_snoozed(&mut targets);
            Vec::from_iter(targets.into_iter().map(|target| target.name))
        };
        assert_eq!(avoided(["Snoozed", "Old.Snoozed"]), ["Snoozed_", "Old/Snoozed"]);
        assert_eq!(avoided(["Snoozed", "Snoozed_"]), ["Snoozed", "Snoozed_"]);
    }

    #[test]
    fn each_use_has_one_folder() {
        let folders = [
            folder("INBOX", None),
            folder("Sent Items", None),
            folder("Gesendet", Some(Role::Use(FolderUse::Sent))),
            folder("Gesendet.2019", None),
            folder("spam", None),
        ];
        assert_eq!(names(&folders), ["INBOX", "Sent Items", "Sent", "Sent/2019", "spam"]);
        let spam = targets(&folders, &here(), None).pop().unwrap();
        assert_eq!(spam.special_use, Some(FolderUse::Junk));
        let restored = targets(&folders, &here(), Some("Old")).into_iter().map(|target| target.name);
        assert_eq!(restored.take(3).collect::<Vec<_>>(), ["Old/INBOX", "Old/Sent Items", "Old/Gesendet"]);
        let google = [folder("inbox", None), folder("[Gmail].All Mail", Some(Role::All))];
        assert_eq!(names(&google), ["INBOX", "Archive"]);
    }

    #[test]
    fn folders_below_the_inbox_come_up_when_all_are_there() {
        assert_eq!(names(&[folder("INBOX", None), folder("INBOX.Work.A", None)]), ["INBOX", "Work/A"]);
        let mixed = [folder("INBOX", None), folder("INBOX.Work", None), folder("Old", None)];
        assert_eq!(names(&mixed), ["INBOX", "INBOX/Work", "Old"]);
    }

    #[test]
    fn a_shared_folder_beside_the_inbox_changes_no_other_name() {
        let public = SourceFolder { is_foreign: true, ..folder("Public.News", None) };
        let folders = [folder("INBOX", None), folder("INBOX.Sent", None), folder("INBOX.Work", None), public];
        assert_eq!(names(&folders), ["INBOX", "Sent", "Work", "Public/News"]);

        let bare = SourceFolder { is_foreign: true, is_bare: true, ..folder("Work", None) };
        let folders = [bare, folder("INBOX.Work", None)];
        assert_eq!(names(&folders), ["Public/Work", "Work"]);
        assert_eq!(prefixed_targets(&folders, &here(), None)[0].name, "Work");
    }

    #[test]
    fn the_mail_of_an_earlier_import_shows_whether_it_kept_the_inbox_prefix() {
        let archive = Some(Role::Use(FolderUse::Archive));
        let folders = [("INBOX.Sent", None), ("INBOX.Work", None), ("INBOX.Old", archive), ("INBOX.Old.2023", None)];
        let folders = folders.map(|(name, role)| SourceFolder { messages: 10, ..folder(name, role) });
        let was_kept = |filled: &[(&str, u64)]| {
            let item = |&(name, messages): &(&str, u64)| FolderItem { name: name.into(), messages, ..here().remove(0) };
            was_prefix_kept(&folders, &Vec::from_iter(here().into_iter().chain(filled.iter().map(item))), None)
        };
        assert!(!was_kept(&[]));
        assert!(was_kept(&[("INBOX/Work", 10), ("Archive/2023", 10), ("Sent", 3)]));
        assert!(!was_kept(&[("Sent", 10), ("INBOX/Sent", 2), ("INBOX/Work", 0)]));
    }

    #[test]
    fn names_that_cannot_be_are_changed() {
        let odd =
            |levels: &[&str]| plain_name(&levels.iter().map(|&level| level.to_owned()).collect::<Vec<_>>(), false);
        assert_eq!(odd(&["a/b", "..", "", "x*\0"]), "a_b/_/_/x*_");
        assert_eq!(odd(&["Shared", "info@example.test", "x"]), "Shared_/info@example.test/x");
        assert_eq!(odd(&[]), "_");
        let long = odd(&["\u{1F4EC}".repeat(300).as_str(), "b", "c"]);
        assert!(model::mailbox::name::canonical(&long).is_some() && long.len() <= FOLDER_NAME_BYTES_MAX);
        assert_eq!(decode_level(b"Entw&APw-rfe"), "Entwürfe");
        assert_eq!(decode_level("Entwürfe".as_bytes()), "Entwürfe");
        assert_eq!(decode_level(b"R&D"), "R&D");
    }
}
