//! Which folder each file of a directory or archive stands for.
//!
//! ```text
//! Thunderbird   Mail/ACCOUNT/Work.sbd/Plans    beside Plans.msf; also below ImapMail
//! Apple Mail    Work/Plans.mbox/mbox           beside table_of_contents
//! Dovecot       Work/Plans                     with .imap and .subscriptions
//! our export    Work/Plans.mbox                with mailnode-folders.json
//! Takeout       Takeout/Mail/NAME.mbox         the folders are in the messages
//! ```
//!
//! The layouts of readpst and Zimbra have their own modules.

use super::super::folder_list::{self, FOLDER_LIST, PERSONAL};
use super::super::report::Report;
use super::super::source::SourceFolder;
use super::files::{Content, Kind, MailFile, TAKEOUT, decode_name, extension};
use node_server::limits::MBOX_SUBSCRIPTIONS_BYTES_MAX;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::io::{self, Read, Seek, SeekFrom};

pub const SUBSCRIPTIONS: &str = ".subscriptions";
pub const NOT_MBOX: &str = "not an mbox file";
const UNFINISHED: &str = "part of an export that has not finished; run the export again";
/// Indexes, settings and logs that programs keep beside their mail.
const SIDE_EXTENSIONS: [&str; 11] =
    ["msf", "dat", "html", "json", "plist", "lock", "toc", "ini", "db", "sqlite", "log"];
const LOCAL_FOLDERS: &str = "Local Folders";

/// Takeout has mail in `Takeout/PRODUCT/NAME.mbox`, where the name of the product is translated.
pub fn is_other_takeout_data(names: &[String]) -> bool {
    names.first().is_some_and(|top| top == TAKEOUT) && names.last().is_some_and(|name| extension(name) != "mbox")
}

/// What the files show about the whole.
struct Layout {
    /// Files that have a Thunderbird index.
    indexed: HashSet<Vec<String>>,
    is_profile: bool,
    is_takeout: bool,
    /// Accounts of the profile that have mail, without Local Folders.
    accounts: BTreeSet<String>,
    /// Dovecot's mail directory.
    root: Vec<String>,
    subscriptions: Option<HashSet<Vec<String>>>,
}

/// The levels of folders by the names of their files.
pub type Placed = HashMap<Vec<String>, Vec<String>>;

/// The folders that exports among the files have listed.
pub fn exported(files: &[MailFile]) -> io::Result<Placed> {
    let mut exported = Placed::new();
    for file in files {
        let Some((_, parents)) = file.names.split_last().filter(|(name, _)| *name == FOLDER_LIST) else { continue };
        let (mut list, range) = file.open()?;
        list.seek(SeekFrom::Start(range.start))?;
        for (path, name) in folder_list::read(list.take(range.end - range.start))? {
            let names = parents.iter().cloned().chain(path.split('/').map(|name| decode_name(name.as_bytes())));
            exported.insert(names.collect(), [parents.to_vec(), folder_list::levels(&name)].concat());
        }
    }
    Ok(exported)
}

/// The mail files by name, each with its folder. Reports other files that might hold mail.
pub fn arrange(mut files: Vec<MailFile>, placed: &Placed, report: &mut Report) -> Vec<(MailFile, SourceFolder)> {
    files.sort_by(|one, other| one.names.cmp(&other.names));
    let layout = Layout::of(&files);
    let (mut arranged, mut reported) = (Vec::new(), HashSet::new());
    let mut others = BTreeMap::<_, Vec<String>>::new();
    for file in files {
        let directory = file.place.rsplit_once('/').map_or("", |(directory, _)| directory);
        if file.place.ends_with(".mbox.part") {
            report.problem(file.place, UNFINISHED);
        } else if file.names.is_empty() {
            arranged.push((file, SourceFolder::default()));
        } else if let Some(levels) = placed.get(&file.names).cloned() {
            arranged.push((file, SourceFolder { levels, subscribed: true, ..SourceFolder::default() }));
        } else if layout.is_side_file(&file) || is_personal(&file) {
            continue;
        } else if let Some(reason) = other_store(&file) {
            if reported.insert(directory.to_owned()) {
                report.problem(directory, reason);
            }
        } else if let Some(reason) = other_import(&file) {
            others.entry((directory.to_owned(), reason)).or_default().push(file.place);
        } else if file.kind == Kind::Archive {
            report.problem(file.place, "an archive; import it separately");
        } else if let Content::Unread(reason) = &file.content {
            report.problem(&file.place, reason);
        } else if file.kind == Kind::Other && !layout.indexed.contains(&file.names) {
            report.problem(file.place, NOT_MBOX);
        } else {
            if file.place.contains("ImapMail/") && reported.insert("ImapMail".to_owned()) {
                let text = "Thunderbird's copies of IMAP folders may lack messages and current flags; \
                    prefer: mailnode import imap";
                report.note(directory, text);
            }
            let levels = layout.levels(&file);
            let subscribed = layout.subscriptions.as_ref().is_none_or(|all| all.contains(&levels));
            arranged.push((file, SourceFolder { levels, subscribed, ..SourceFolder::default() }));
        }
    }

    // A directory with a file for each item is named once.
    for ((directory, reason), places) in others {
        report.leave_out(if let [place] = &places[..] { place } else { &directory }, reason);
    }
    arranged
}

/// Whether it is a script, or the contacts or identities, of an export.
fn is_personal(file: &MailFile) -> bool {
    !file.is_mail() && file.kind != Kind::Archive && file.names.iter().any(|name| name == PERSONAL)
}

impl Layout {
    fn of(files: &[MailFile]) -> Layout {
        let indexed = |file: &MailFile| {
            let (name, parents) = file.names.split_last()?;
            Some([parents, &[name.strip_suffix(".msf")?.to_owned()]].concat())
        };
        let indexed: HashSet<Vec<String>> = files.iter().filter_map(indexed).collect();
        let has = |name: &str| files.iter().any(|file| file.name() == name);
        let is_local = |file: &MailFile| in_account(&file.names).is_some_and(|(account, _)| account == LOCAL_FOLDERS);
        let is_profile =
            has("prefs.js") || files.iter().any(is_local) || indexed.iter().any(|names| in_account(names).is_some());
        let mail = files.iter().filter(|file| file.kind == Kind::Mbox && !is_local(file));
        let accounts = mail.filter_map(|file| Some(in_account(&file.names)?.0.clone())).collect();
        let root = |file: &MailFile| {
            let at = file.names.iter().position(|name| name == ".imap" || name == SUBSCRIPTIONS)?;
            Some(file.names.get(..at)?.to_vec())
        };
        let roots: BTreeSet<Vec<String>> = files.iter().filter_map(root).collect();
        let root = roots.first().filter(|first| roots.iter().all(|other| other.starts_with(first)));
        let subscriptions = files.iter().find(|file| file.name() == SUBSCRIPTIONS).and_then(subscriptions);
        let (root, is_takeout) = (root.cloned().unwrap_or_default(), has("archive_browser.html"));
        Layout { indexed, is_profile, is_takeout, accounts, root, subscriptions }
    }

    fn is_side_file(&self, file: &MailFile) -> bool {
        let suffix = extension(file.name());
        let is_search_copy = file.names.iter().any(|name| name.ends_with(".mozmsgs"));
        if is_search_copy || file.name().starts_with("._") {
            return true;
        }
        // `readpst -k` has all its files in hidden directories.
        let is_of_kmail = other_import(file).is_some() && file.names.iter().any(|name| name.ends_with(".directory"));
        if file.kind == Kind::Mbox || self.indexed.contains(&file.names) || is_of_kmail {
            return false;
        }
        let is_in_store = file.names.iter().any(|name| name == "Mail" || name == "ImapMail");
        (self.is_profile && !is_in_store)
            || ((self.is_takeout && suffix != "mbox") || is_other_takeout_data(&file.names))
            || SIDE_EXTENSIONS.contains(&suffix.as_str())
            || file.name() == "table_of_contents"
            || file.name().starts_with("dovecot")
            || (file.names.iter().any(|name| name.starts_with('.')) && other_store(file).is_none())
    }

    fn levels(&self, file: &MailFile) -> Vec<String> {
        let mut names = file.names.strip_prefix(self.root.as_slice()).unwrap_or(&file.names);
        let mut levels = Vec::new();
        if let Some((account, rest)) = in_account(names).filter(|_| self.is_profile) {
            names = rest;
            levels.extend((self.accounts.len() > 1 && account != LOCAL_FOLDERS).then(|| account.clone()));
        }
        names = match names {
            // Thunderbird's store with a file for each message.
            [parents @ .., cur, _] if file.kind == Kind::Message && cur == "cur" => parents,
            [parents @ .., _] if file.kind == Kind::Message => parents,
            [parents @ .., name] if name == "mbox" && parents.last().is_some_and(|it| extension(it) == "mbox") => {
                parents
            }
            _ => names,
        };
        let level = |name: &String| match name.rsplit_once('.') {
            Some((stem, _)) if ["sbd", "mbox", "mbx"].contains(&extension(name).as_str()) => stem.to_owned(),
            _ => name.clone(),
        };
        levels.extend(names.iter().map(level));
        levels
    }
}

/// The Thunderbird account of a path, and the path within it.
fn in_account(names: &[String]) -> Option<(&String, &[String])> {
    let store = names.iter().rev().skip(2).position(|name| name == "Mail" || name == "ImapMail")?;
    names.get(names.len() - 2 - store..)?.split_first()
}

/// How to import a message that is kept in another format.
fn other_store(file: &MailFile) -> Option<&'static str> {
    match file.names.as_slice() {
        _ if file.kind != Kind::Other => None,
        [.., name] if extension(name) == "emlx" => Some("Apple Mail's own store; use Mailbox, Export Mailbox there"),
        [.., parent, _] if parent == "cur" || parent == "new" => Some("a Maildir; use: mailnode import maildir"),
        _ => None,
    }
}

/// How to import a file that is not mail.
fn other_import(file: &MailFile) -> Option<&'static str> {
    let is_packed = !matches!(file.content, Content::Disk { .. });
    match file.kind {
        Kind::Contacts if is_packed => Some("contacts; unpack the archive, and use: mailnode import contacts"),
        Kind::Calendar if is_packed => Some("calendar items; unpack the archive, and use: mailnode import calendar"),
        Kind::Contacts => Some("contacts; use: mailnode import contacts"),
        Kind::Calendar => Some("calendar items; use: mailnode import calendar"),
        _ => None,
    }
}

/// Dovecot divides levels by tabs, and in older versions by slashes.
fn subscriptions(file: &MailFile) -> Option<HashSet<Vec<String>>> {
    let text = file.read_start(MBOX_SUBSCRIPTIONS_BYTES_MAX).ok()?;
    let levels = |line: &[u8]| line.trim_ascii_end().split(|byte| b"\t/".contains(byte)).map(decode_name).collect();
    Some(text.split(|byte| *byte == b'\n').map(levels).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_of_an_unfinished_export_are_problems() {
        let (top, mut report) = (tempfile::tempdir().unwrap(), Report::default());
        std::fs::write(top.path().join("INBOX.mbox.part"), "From a Thu Jan  1 00:00:00 2026\nSubject: a\n").unwrap();
        let files = super::super::files::list(top.path(), None, &mut report).unwrap();
        assert!(arrange(files, &Placed::new(), &mut report).is_empty());
        assert_eq!(report.problem_count, 1);
    }
}
