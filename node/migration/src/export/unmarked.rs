//! Sorts a directory that an earlier release has exported into. It does not say whose it is, and may have the mail of
//! several accounts, so each file is judged by itself. What is not shown to be the account's is moved out, not removed.

use super::super::folder_list::{FOLDER_LIST, PERSONAL};
use super::maildir::{NAME_MARK, identity};
use super::surplus::{messages_in, names_in};
use node_server::admin::{ClientError, TransferClient};
use std::collections::HashSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// What describes the mail in a directory, and goes when all of that goes.
const SIDE_FILES: [&str; 2] = [FOLDER_LIST, PERSONAL];
/// The same, but a server that has mail there may need them.
const SERVER_FILES: [&str; 3] = ["subscriptions", "dovecot-keywords", "dovecot-uidlist"];

/// What such a directory has.
#[derive(Debug, Default)]
pub struct Unmarked {
    /// Exported files and folders that may be somebody else's, as relative paths.
    pub doubtful: Vec<PathBuf>,
    /// Whether it has mail that no export has written. It stays: a server may be using the directory.
    pub has_foreign_mail: bool,
    /// Maildir files with the date, UID and hash of one of the account's messages.
    own: usize,
    /// The other Maildir files of an export.
    others: usize,
    has_mbox: bool,
}

impl Unmarked {
    /// Compares a directory with the mailbox that `node` has opened.
    pub fn of(directory: &Path, mut node: TransferClient) -> Result<Unmarked, ClientError> {
        let mut messages = HashSet::new();
        for folder in node.folders()? {
            node.messages(folder.id, |item, _| {
                messages.insert(identity(&item));
            })?;
        }
        Ok(Unmarked::sort(directory, &messages))
    }

    fn sort(directory: &Path, messages: &HashSet<String>) -> Unmarked {
        // Every mbox export has this file. Such files are never updated, so the account loses nothing by new ones.
        let has_mbox = directory.join("INBOX.mbox").is_file();
        let (mut found, mut empty) = (Unmarked { has_mbox, ..Unmarked::default() }, Vec::new());
        let (mut doubtful, mut has_staying) = found.sort_folder(directory, Path::new(""), messages);
        for name in names_in(directory) {
            let path = directory.join(&name);
            if name.starts_with('.') && path.join("cur").is_dir() {
                let (files, stays) = found.sort_folder(directory, Path::new(&name), messages);
                has_staying |= stays;
                match (stays, files.is_empty()) {
                    (true, _) => doubtful.extend(files),
                    (false, false) => doubtful.push(name.into()),
                    (false, true) => empty.push(PathBuf::from(name)),
                }
            } else if has_mbox && is_mbox(&path) {
                doubtful.push(name.into());
            } else {
                found.has_foreign_mail |= name.ends_with(".mbox") || messages_in(&path).next().is_some();
            }
        }
        // Names of folders and keywords tell of their owner, too.
        if !found.has_foreign_mail && (!doubtful.is_empty() || !has_staying) {
            doubtful.append(&mut empty);
        }
        if !has_staying {
            let servers = SERVER_FILES.into_iter().filter(|_| !found.has_foreign_mail);
            let names = SIDE_FILES.into_iter().chain(servers).map(PathBuf::from);
            doubtful.extend(names.filter(|name| directory.join(name).exists()));
        }
        Unmarked { doubtful, ..found }
    }

    /// The doubtful files of a Maildir's folder, and whether it has others.
    fn sort_folder(&mut self, root: &Path, folder: &Path, messages: &HashSet<String>) -> (Vec<PathBuf>, bool) {
        let (mut doubtful, mut stays) = (Vec::new(), false);
        for part in ["cur", "new", "tmp"].map(|part| folder.join(part)) {
            for name in names_in(&root.join(&part)) {
                match name.split_once(NAME_MARK).map(|(identity, _)| messages.contains(identity)) {
                    Some(true) => (self.own, stays) = (self.own + 1, true),
                    Some(false) => doubtful.push(part.join(&name)),
                    None => (self.has_foreign_mail, stays) = (true, true),
                }
            }
        }
        self.others += doubtful.len();
        (doubtful, stays)
    }

    /// Whether the directory is evidently the account's export, so that the doubtful files are what it has deleted.
    pub fn is_mostly_own(&self) -> bool {
        !self.has_mbox && self.own > self.others
    }

    /// Moves the doubtful paths into a new directory beside the canonical `directory`, and returns that.
    pub fn move_aside(&self, directory: &Path) -> io::Result<PathBuf> {
        let mut number = 1;
        let aside = loop {
            let mut name = directory.as_os_str().to_owned();
            name.push(format!(".unattributed-{number}"));
            match fs::create_dir(&name) {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
                created => break created.map(|()| PathBuf::from(name))?,
            }
        };
        for path in &self.doubtful {
            let to = aside.join(path);
            fs::create_dir_all(to.parent().unwrap_or(&aside))?;
            fs::rename(directory.join(path), to)?;
        }
        Ok(aside)
    }
}

/// A file of an mbox export, or a directory with nothing but such files.
fn is_mbox(path: &Path) -> bool {
    if !path.symlink_metadata().is_ok_and(|found| found.is_dir()) {
        return [".mbox", ".mbox.part"].iter().any(|end| path.to_string_lossy().ends_with(*end));
    }
    let names: Vec<String> = names_in(path).collect();
    !names.is_empty() && names.iter().all(|name| is_mbox(&path.join(name)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_maildir_with_folders_as_directories_is_foreign_and_keeps_its_files() {
        let top = tempfile::tempdir().unwrap();
        fs::create_dir_all(top.path().join("Work/cur")).unwrap();
        for name in ["Work/cur/by-dovecot", "subscriptions"] {
            fs::write(top.path().join(name), "x").unwrap();
        }
        let found = Unmarked::sort(top.path(), &HashSet::new());
        assert!(found.has_foreign_mail && found.doubtful.is_empty(), "{found:?}");
    }

    #[test]
    fn only_what_an_export_wrote_and_the_account_lacks_is_moved() {
        let top = tempfile::tempdir().unwrap();
        let directory = top.path().join("out");
        let staying = ["cur/own.mailnode,S=1:2,S", ".Live/cur/by-dovecot", "notes/a.txt", "subscriptions"];
        let going = ["cur/x.mailnode,S=1:2,", ".Lawyer/cur/y.mailnode,S=1:2,", "INBOX.mbox", "Work/Plans.mbox"];
        for path in staying.iter().chain(&going).map(|path| directory.join(path)) {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "x").unwrap();
        }
        let found = Unmarked::sort(&directory, &HashSet::from(["own".to_owned()]));
        assert!(found.has_foreign_mail && !found.is_mostly_own(), "{found:?}");
        let aside = found.move_aside(&directory).unwrap();
        assert_eq!(aside, top.path().join("out.unattributed-1"));
        assert!(staying.iter().all(|path| directory.join(path).exists()) && !directory.join(".Lawyer").exists());
        assert!(going.iter().all(|path| aside.join(path).exists() && !directory.join(path).exists()));
    }
}
