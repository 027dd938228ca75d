//! Finds the Maildir in a home directory, and names the mail that lies beside it.

use super::super::report::Report;
use super::beneath::Beneath;
use super::folders::is_folder;
use super::strays::{is_hidden, misplaced_mail};
use std::path::{Path, PathBuf};

/// Where servers keep the mail in a home directory, the likeliest first.
const USUAL: [&str; 7] = ["Maildir", ".maildir", "maildir", ".Maildir", "mail", "Mail", ".mail"];

/// The path of the Maildir from `top`: empty, unless that is a home directory.
pub fn locate(top: &Beneath, report: &mut Report) -> PathBuf {
    let exists = |path: PathBuf| top.directory(&path).is_ok();
    let has_inbox =
        |path: &Path| ["", "INBOX", "Inbox", "inbox", ".INBOX"].iter().any(|it| exists(path.join(it).join("cur")));
    let found = USUAL.iter().map(Path::new).find(|path| has_inbox(path) || is_folder(top, path));
    let Some(maildir) = found.filter(|_| !has_inbox(Path::new(""))) else { return PathBuf::new() };
    for name in top.list(Path::new(""), report).iter().map(Path::new).filter(|name| *name != maildir) {
        if holds_mail(top, name) {
            report.problem(top.place(name), format!("mail outside {}; import it separately", maildir.display()));
        }
    }
    maildir.to_owned()
}

/// Looks one level deep only: a home directory may hold millions of other files.
fn holds_mail(top: &Beneath, path: &Path) -> bool {
    // `.vacation.msg` only looks like a message.
    let is_mail_file = |path: &Path| !path.file_name().is_some_and(is_hidden) && misplaced_mail(top, path).is_some();
    let is_mail = |path: &Path| top.directory(&path.join("cur")).is_ok() || is_mail_file(path);
    let names = top.directory(path).and_then(|directory| Beneath::names(&directory)).unwrap_or_default();
    is_mail(path) || names.iter().any(|name| is_mail(&path.join(name)))
}
