//! Folders of an IMAP server and the messages in them, without their bytes.

use super::super::folder_labels::FolderLabels;
use super::super::names::decode_level;
use super::super::report::Report;
use super::super::source::{Item, Role, SourceFolder, Stop};
use super::connection::{Connection, quoted};
use super::session::Session;
use super::value::Value;
use chrono::DateTime;
use node_server::admin::FolderUse;
use std::collections::HashSet;
use std::io;

/// A folder on the server.
#[derive(Clone, Debug, PartialEq)]
pub struct Mailbox {
    /// Its name as the server writes it.
    wire: String,
    /// What an import needs to know of it.
    pub folder: SourceFolder,
}

/// What EXAMINE says of a folder.
#[derive(Debug, Default, PartialEq)]
pub struct Selected {
    /// Its UIDVALIDITY.
    pub uidvalidity: u32,
    /// Its UIDNEXT; 0 if the server does not say it.
    pub uidnext: u32,
    /// Messages in it.
    pub messages: u64,
}

/// Special uses by their attributes (RFC 6154 section 2).
const ROLES: [(&str, Role); 6] = [
    ("\\all", Role::All),
    ("\\archive", Role::Use(FolderUse::Archive)),
    ("\\drafts", Role::Use(FolderUse::Drafts)),
    ("\\junk", Role::Use(FolderUse::Junk)),
    ("\\sent", Role::Use(FolderUse::Sent)),
    ("\\trash", Role::Use(FolderUse::Trash)),
];

impl Session {
    /// Every folder that can have messages. Those that are skipped are in the report.
    pub fn mailboxes(&mut self, report: &mut Report) -> Result<Vec<Mailbox>, Stop> {
        let listed = self.run(|connection| connection.list("LIST"))?.map_err(|error| self.stop(&error))?;
        let subscribed = self.run(|connection| connection.list("LSUB"))?.unwrap_or_else(|error| {
            report.problem("subscriptions", error.to_string());
            Vec::new()
        });
        let subscribed: HashSet<String> = subscribed.into_iter().map(|(mailbox, _)| mailbox.wire).collect();
        let has_all = listed.iter().any(|(mailbox, _)| mailbox.folder.role == Some(Role::All));
        let mut mailboxes = Vec::new();
        for (mut mailbox, attributes) in listed {
            let is = |name: &str| attributes.iter().any(|attribute| attribute == name);
            let place = mailbox.folder.levels.join("/");
            if is("\\noselect") || is("\\nonexistent") {
                continue;
            }
            if has_all && (is("\\flagged") || is("\\important")) {
                report.leave_out(place, "this folder only shows messages of other folders");
                continue;
            }
            mailbox.folder.subscribed = subscribed.contains(&mailbox.wire);
            match self.run(|connection| connection.count(&mailbox.wire))? {
                Ok(messages) => {
                    mailbox.folder.messages = messages;
                    mailboxes.push(mailbox);
                }
                Err(error) => report.problem(place, format!("the folder was skipped: {error}")),
            }
        }
        Ok(mailboxes)
    }

    /// Selects a folder and lists its messages by UID. What is missing is in the report.
    pub fn messages(&mut self, mailbox: &Mailbox, report: &mut Report) -> Result<Option<(Selected, Vec<Item>)>, Stop> {
        let place = mailbox.folder.levels.join("/");
        let listed = self.run(|connection| {
            let (selected, mut labels) = (connection.examine(mailbox)?, FolderLabels::default());
            let items = if selected.messages == 0 { Vec::new() } else { connection.list_messages(&mut labels)? };
            Ok((selected, items, labels))
        })?;
        let skipped = |error| report.problem(&place, format!("the folder was skipped: {error}"));
        let Ok((selected, items, labels)) = listed.map_err(skipped) else { return Ok(None) };
        labels.report(&place, report);
        if (items.len() as u64) < selected.messages {
            report.problem(&place, format!("the server listed only {} of {} messages", items.len(), selected.messages));
        }
        let undated = items.iter().filter(|item| item.date.is_none()).count();
        if undated > 0 {
            report.problem(&place, format!("messages dated today, as they have no valid INTERNALDATE: {undated}"));
        }
        Ok(Some((selected, items)))
    }
}

impl Connection {
    fn list(&mut self, command: &str) -> io::Result<Vec<(Mailbox, Vec<String>)>> {
        let mut listed = Vec::new();
        self.command(&format!("{command} \"\" \"*\""), |values| listed.extend(mailbox(values)))?;
        Ok(listed)
    }

    fn count(&mut self, name: &str) -> io::Result<u64> {
        let mut count = 0;
        self.command(&format!("STATUS {} (MESSAGES)", quoted(name)?), |values| {
            let items = values.last().map(Value::list).unwrap_or_default();
            count = attribute(items, "MESSAGES").and_then(Value::number).unwrap_or(count);
        })?;
        Ok(count)
    }

    /// Selects a folder for reading alone.
    pub fn examine(&mut self, mailbox: &Mailbox) -> io::Result<Selected> {
        let mut selected = Selected::default();
        self.selected = None;
        self.command(&format!("EXAMINE {}", quoted(&mailbox.wire)?), |values| match values {
            [_, count, kind, ..] if kind.text().eq_ignore_ascii_case("EXISTS") => {
                selected.messages = count.number().unwrap_or_default();
            }
            [_, _, code, ..] => {
                let code = code.text().to_ascii_uppercase();
                let number = |name| code.strip_prefix(name)?.strip_suffix(']')?.parse().ok();
                selected.uidvalidity = number("[UIDVALIDITY ").unwrap_or(selected.uidvalidity);
                selected.uidnext = number("[UIDNEXT ").unwrap_or(selected.uidnext);
            }
            _ => {}
        })?;
        self.selected = Some(selected.uidvalidity);
        Ok(selected)
    }

    /// The messages of the folder that is selected, by UID.
    fn list_messages(&mut self, labels: &mut FolderLabels) -> io::Result<Vec<Item>> {
        let mut all = Vec::new();
        self.command("UID FETCH 1:* (UID FLAGS INTERNALDATE RFC822.SIZE)", |values| {
            all.extend(message(values, labels))
        })?;
        // An unsolicited FETCH response has only flags.
        all.sort_by_key(|item| (item.uid, item.date.is_none(), item.size.is_none()));
        all.dedup_by_key(|item| item.uid);
        all.iter_mut().enumerate().for_each(|(at, item)| item.at = at);
        Ok(all)
    }
}

/// `* LIST (\HasNoChildren) "/" "a/b"`, with the attributes in lower case.
fn mailbox(values: &[Value]) -> Option<(Mailbox, Vec<String>)> {
    let [_, kind, attributes, delimiter, name, ..] = values else { return None };
    if !["LIST", "LSUB"].contains(&kind.text().to_ascii_uppercase().as_str()) {
        return None;
    }
    let attributes: Vec<String> = attributes.list().iter().map(|value| value.text().to_ascii_lowercase()).collect();
    let (wire, delimiter) = (name.text(), delimiter.text());
    // NIL means that the name has no levels.
    let levels: Vec<String> = match delimiter.chars().next().filter(|_| delimiter.chars().count() == 1) {
        Some(delimiter) => wire.split(delimiter).map(|level| decode_level(level.as_bytes())).collect(),
        None => vec![decode_level(wire.as_bytes())],
    };
    let role = ROLES.iter().find(|(name, _)| attributes.iter().any(|has| has == name)).map(|(_, role)| *role);
    let folder = SourceFolder { levels, role, subscribed: false, messages: 0 };
    Some((Mailbox { wire, folder }, attributes))
}

/// `* 12 FETCH (UID 5 FLAGS (\Seen) INTERNALDATE "17-Jul-1996 02:44:25 -0700" RFC822.SIZE 44827)`.
fn message(values: &[Value], labels: &mut FolderLabels) -> Option<Item> {
    let [_, _, kind, attributes, ..] = values else { return None };
    if !kind.text().eq_ignore_ascii_case("FETCH") {
        return None;
    }
    let attributes = attributes.list();
    let uid = attribute(attributes, "UID")?.number()?;
    let size: Option<u64> = attribute(attributes, "RFC822.SIZE").and_then(Value::number);
    let date = attribute(attributes, "INTERNALDATE").map(Value::text).unwrap_or_default();
    let date = DateTime::parse_from_str(date.trim(), "%d-%b-%Y %H:%M:%S %z").ok().map(|date| date.timestamp());
    let mut item = Item { bytes: size.unwrap_or_default(), size, date, uid: Some(uid), ..Item::default() };
    let flags = attribute(attributes, "FLAGS").map(Value::list).unwrap_or_default();
    flags.iter().for_each(|flag| labels.add(&mut item.labels, &flag.text()));
    Some(item)
}

/// The value behind a name in a list of pairs.
pub fn attribute<'a>(pairs: &'a [Value], name: &str) -> Option<&'a Value> {
    pairs.chunks_exact(2).find_map(|pair| match pair {
        [key, value] if key.text().eq_ignore_ascii_case(name) => Some(value),
        _ => None,
    })
}
