//! The folders in what `readpst` makes of an Outlook PST. `TOP` is the name of the PST, and no folder of it.
//!
//! ```text
//! readpst          Inbox.mbox                                    all folders side by side
//! readpst -r, -u   TOP/Inbox/mbox
//! readpst -k       .TOP.directory/.Inbox.directory/Inbox.mbox
//! readpst -M       TOP/Inbox/1                                   a file for each message
//! readpst -e, -m   TOP/Inbox/1.eml                               with -m, beside a copy in 1.msg
//! readpst -S       TOP/Inbox/1                                   without its attachments, which are in 1-NAME
//! ```

use super::super::report::Report;
use super::files::{Kind, MailFile, extension, is_number};
use super::layout::Placed;
use model::mailbox::name::INBOX;
use node_server::limits::MBOX_WRITER_BYTES;
use std::collections::HashSet;
use std::io;

/// Part of the MIME boundary of every message that it writes.
const SIGNATURE: &str = "boundary-LibPST-iamunique";
/// A PST names its inbox in Outlook's language: English, German, French, Spanish, Italian, Dutch or Portuguese.
const INBOXES: [&str; 7] = [
    "inbox",
    "posteingang",
    "boîte de réception",
    "bandeja de entrada",
    "posta in arrivo",
    "postvak in",
    "caixa de entrada",
];
const SEPARATE_ATTACHMENTS: &str = "readpst -S has taken the attachments out of the messages; run it with -r instead";

/// Nothing if the files are another program's. Removes those that only repeat a message.
///
/// # Errors
/// For the output of `-S`: a later import of the whole messages would add each a second time.
pub fn place(files: &mut Vec<MailFile>, report: &mut Report) -> io::Result<Placed> {
    if !is_its_output(files) {
        return Ok(Placed::new());
    }
    let messages: HashSet<_> = files.iter().filter(|it| it.kind == Kind::Message).map(|it| it.names.clone()).collect();
    let is_beside = |file: &MailFile, message: String| {
        file.names.split_last().is_some_and(|(_, parents)| messages.contains(&[parents, &[message]].concat()))
    };
    if files.iter().any(|file| file.name().split_once('-').is_some_and(|(it, _)| is_beside(file, it.to_owned()))) {
        return Err(io::Error::other(SEPARATE_ATTACHMENTS));
    }
    files.retain(|file| {
        let is_copy = file.name().strip_suffix(".msg").is_some_and(|it| is_beside(file, format!("{it}.eml")));
        !is_copy && file.name() != "temp_file_attachment"
    });

    let mut placed: Placed =
        files.iter().filter(|it| it.is_mail()).filter_map(|it| Some((it.names.clone(), levels(it)?))).collect();
    let top = top(files, &placed);
    if let Some(top) = &top {
        report.note(top, "taken as the name of the PST, so its folders are at the top here");
    }
    for levels in placed.values_mut() {
        if top.is_some() && levels.len() > 1 {
            levels.remove(0);
        }
        if let Some(first) = levels.first_mut().filter(|first| is_inbox(first)) {
            INBOX.clone_into(first);
        }
    }
    Ok(placed)
}

fn is_its_output(files: &[MailFile]) -> bool {
    let mail = || files.iter().filter(|file| file.is_mail());
    let is_signed = |file: &MailFile| {
        file.read_start(MBOX_WRITER_BYTES).is_ok_and(|start| String::from_utf8_lossy(&start).contains(SIGNATURE))
    };
    // Mail that once came from a PST keeps its boundaries in any other program, so the names must fit too.
    let first = mail().filter(|file| levels(file).is_some()).min_by_key(|file| &file.names);
    first.is_some_and(|first| (first.names.len() > 1 && mail().all(|file| file.name() == "mbox")) || is_signed(first))
}

/// With `TOP`. `None` for a name that readpst does not write.
fn levels(file: &MailFile) -> Option<Vec<String>> {
    let (name, parents) = file.names.split_last()?;
    let folders = parents.iter().map(|parent| undecorated(parent).to_owned()).collect();
    let Some(parent) = parents.last() else {
        if name == "mbox" {
            return Some(folders);
        }
        // A second folder of the same name becomes `NAME.mbox00000001`.
        let (stem, repeat) = name.rsplit_once(".mbox")?;
        let name = if repeat.is_empty() { stem.to_owned() } else { format!("{stem} {}", repeat.parse::<u32>().ok()?) };
        return Some(vec![name]);
    };
    let is_its_name = match file.kind {
        Kind::Message => is_number(name.strip_suffix(".eml").unwrap_or(name)),
        // `NAME.mbox/mbox` is Apple Mail's.
        _ if name == "mbox" => extension(parent) != "mbox",
        _ => name.strip_suffix(".mbox").is_some_and(|stem| *parent == format!(".{stem}.directory")),
    };
    is_its_name.then_some(folders)
}

fn undecorated(directory: &str) -> &str {
    directory.strip_prefix('.').and_then(|rest| rest.strip_suffix(".directory")).unwrap_or(directory)
}

/// The one directory that holds all items, unless it is a folder: the path of the import may be `TOP` itself.
fn top(files: &[MailFile], placed: &Placed) -> Option<String> {
    let items = files.iter().filter(|file| file.is_mail() || matches!(file.kind, Kind::Contacts | Kind::Calendar));
    let tops: HashSet<&str> = items.filter_map(|file| Some(undecorated(file.names.first()?))).collect();
    let top = tops.iter().next().filter(|top| tops.len() == 1 && !is_inbox(top))?;

    let has_mail = placed.values().any(|levels| levels.len() <= 1);
    let has_inbox = placed.values().any(|levels| levels.get(1).is_some_and(|name| is_inbox(name)));
    (has_inbox || !has_mail).then(|| (*top).to_owned())
}

fn is_inbox(name: &str) -> bool {
    INBOXES.contains(&name.to_lowercase().as_str())
}
