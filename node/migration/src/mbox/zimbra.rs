//! Folders, flags and dates in Zimbra's export of an account.
//!
//! ```text
//! 0000000002-Inbox.meta                  a folder
//! Inbox/0000000261-SUBJECT.eml           a message
//! Inbox/0000000261-SUBJECT.eml.meta      its folder and state as JSON, unless exported with meta=0
//! Inbox!1/0000000790-SUBJECT.eml         the same folder: each 500 items get a new directory
//! Contacts/NAME.meta                     another item, in Zimbra's own format
//! ```

use super::super::labels;
use super::super::report::Report;
use super::files::{Kind, MailFile, State, is_number};
use super::layout::Placed;
use node_server::admin::Labels;
use node_server::limits::MBOX_META_BYTES_MAX;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet, HashMap};

pub const META: &str = ".meta";
const UNREADABLE: &str = "not readable as Zimbra's JSON, so its message comes without flags";
/// Of Zimbra's `MailItem.Type`.
const MESSAGE: u8 = 5;
/// Folders, saved searches, tags, conversations and links to other users' folders, which have no content.
const STRUCTURE: [u8; 5] = [1, 2, 3, 4, 13];
/// The letters of `FlagStr`, with their names in IMAP.
const FLAGS: [(char, &str); 6] = [
    ('r', "\\Answered"),
    ('f', "\\Flagged"),
    ('d', "\\Draft"),
    ('x', "\\Deleted"),
    ('w', "$Forwarded"),
    ('n', "$MDNSent"),
];
/// The name of a message's file begins with its id, padded to this length.
const ID_DIGITS: usize = 10;

/// Zimbra's `ItemData`.
#[derive(Deserialize)]
struct Meta {
    #[serde(rename = "type")]
    kind: u8,
    /// Of its folder, followed by the name of an item that has one. The directory's name has characters replaced.
    #[serde(rename = "Path")]
    path: String,
    /// UTC seconds.
    date: i64,
    unread: u32,
    #[serde(rename = "FlagStr", default)]
    flags: String,
    /// See [`tag_names`].
    #[serde(rename = "TagNames", default)]
    tags: String,
}

/// Gives each message its state. Removes the `.meta` files, and reports and removes other items.
pub fn place(files: &mut Vec<MailFile>, report: &mut Report) -> Placed {
    let mut metas = HashMap::new();
    files.retain(|file| {
        match read_meta(file) {
            Some((item, meta)) => drop(metas.insert(item, meta)),
            None if file.name().ends_with(".eml.meta") => report.problem(&file.place, UNREADABLE),
            None => return true,
        }
        false
    });
    files.retain(|file| metas.get(&file.names).is_none_or(|meta| meta.kind == MESSAGE));

    let (mut placed, mut lost_tags) = (Placed::new(), BTreeSet::new());
    for file in files {
        if let Some(meta) = metas.remove(&file.names) {
            file.state = Some(State { labels: meta.labels(&mut lost_tags), date: meta.date });
            placed.insert(file.names.clone(), meta.levels());
        } else if let Some(levels) = levels_by_name(file) {
            placed.insert(file.names.clone(), levels);
        }
    }

    let mut others = BTreeMap::<String, u64>::new();
    for (item, meta) in BTreeMap::from_iter(metas) {
        if meta.kind == MESSAGE {
            report.problem(item.join("/"), "the message is missing; there is only its .meta file");
        } else if !STRUCTURE.contains(&meta.kind) {
            *others.entry(meta.levels().join("/")).or_default() += 1;
        }
    }
    for (folder, count) in others {
        let reason = format!("items that are not mail: {count}; for contacts and calendars, use: mailnode import dav");
        report.leave_out(folder, reason);
    }
    for tag in lost_tags {
        report.note(format!("tag {tag:?}"), "not kept, since it cannot be a keyword in IMAP");
    }
    placed
}

/// With the path of the item that it describes.
fn read_meta(file: &MailFile) -> Option<(Vec<String>, Meta)> {
    let (name, parents) = file.names.split_last()?;
    let item = [parents, &[name.strip_suffix(META)?.to_owned()]].concat();
    Some((item, serde_json::from_slice(&file.read_start(MBOX_META_BYTES_MAX).ok()?).ok()?))
}

fn levels_by_name(file: &MailFile) -> Option<Vec<String>> {
    let [parents @ .., directory, name] = file.names.as_slice() else { return None };
    let has_id = name.split_once('-').is_some_and(|(id, _)| id.len() == ID_DIGITS && is_number(id));
    let (folder, batch) = directory.rsplit_once('!')?;
    (file.kind == Kind::Message && has_id && is_number(batch)).then(|| [parents, &[folder.to_owned()]].concat())
}

impl Meta {
    fn levels(&self) -> Vec<String> {
        let folder = self.path.rsplit_once('/').map_or("", |(folder, _)| folder);
        folder.split('/').filter(|level| !level.is_empty()).map(str::to_owned).collect()
    }

    fn labels(&self, lost_tags: &mut BTreeSet<String>) -> Labels {
        let mut found = Labels::default();
        let flags = FLAGS.into_iter().filter(|(letter, _)| self.flags.contains(*letter)).map(|(_, name)| name);
        flags.chain((self.unread == 0).then_some("\\Seen")).for_each(|name| labels::add(&mut found, name));

        for tag in tag_names(&self.tags) {
            let keyword = tag.replace(' ', "_");
            labels::add(&mut found, &keyword);
            if !found.keywords.iter().any(|known| known.eq_ignore_ascii_case(&keyword)) {
                lost_tags.insert(tag);
            }
        }
        found
    }
}

/// Splits at colons. A backslash escapes a colon or a backslash.
fn tag_names(list: &str) -> Vec<String> {
    let (mut names, mut name) = (Vec::new(), String::new());
    let mut characters = list.chars().peekable();
    while let Some(character) = characters.next() {
        match character {
            '\\' => name.push(characters.next_if(|next| matches!(next, ':' | '\\')).unwrap_or('\\')),
            ':' => names.push(std::mem::take(&mut name)),
            _ => name.push(character),
        }
    }

    names.push(name);
    names.retain(|name| !name.is_empty());
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backslash_escapes_a_colon_or_a_backslash() {
        assert_eq!(tag_names(r"Client\:Acme:Todo"), ["Client:Acme", "Todo"]);
        assert_eq!(tag_names(r"a\\:b\c::d\"), [r"a\", r"b\c", r"d\"]);
    }
}
