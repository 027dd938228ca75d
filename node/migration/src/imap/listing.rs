//! Folders of an IMAP server.

use super::super::names::decode_level;
use super::super::report::Report;
use super::super::source::{Role, SourceFolder, Stop};
use super::connection::{Connection, GMAIL, ending, quoted};
use super::namespaces::Namespaces;
use super::session::Session;
use super::stand_ins::OtherFolders;
use super::value::{Value, parse};
use model::limits::REPLY_TEXT_BYTES_MAX;
use node_server::admin::FolderUse;
use std::collections::HashSet;
use std::io;

/// A folder on the server.
#[derive(Clone, Debug, PartialEq)]
pub struct Mailbox {
    /// Its name as the server writes it.
    pub wire: String,
    /// What the server writes between levels.
    pub delimiter: char,
    /// What an import needs to know of it.
    pub folder: SourceFolder,
}

impl Mailbox {
    /// Whether it is the folder with this name or lies below it, in any case. The name may have `/` between its levels,
    /// or be written as the server does.
    fn is_within(&self, name: &str) -> bool {
        let is_below = |own: &str, delimiter: char| {
            let path = |name: &str| format!("{}{delimiter}", name.trim_end_matches(delimiter).to_lowercase());
            path(own).starts_with(&path(name))
        };
        let is_decoded_below = |delimiter: char| is_below(&self.folder.levels.join(&delimiter.to_string()), delimiter);
        is_decoded_below('/') || is_decoded_below(self.delimiter) || is_below(&self.wire, self.delimiter)
    }

    /// As [`Self::is_within`]. If all of the user's folders are below `INBOX`, the name may lack that prefix.
    fn is_named_by(&self, name: &str, has_prefix: bool) -> bool {
        let is_within_inbox = |delimiter: char| self.is_within(&format!("INBOX{delimiter}{name}"));
        self.is_within(name)
            || (has_prefix && !name.is_empty() && ['/', self.delimiter].into_iter().any(is_within_inbox))
    }
}

/// What EXAMINE says of a folder.
#[derive(Debug, Default, PartialEq)]
pub struct Selected {
    /// Its UIDVALIDITY.
    pub uidvalidity: u32,
    /// Its UIDNEXT; 0 if the server does not say it.
    pub uidnext: u32,
    /// Messages in it, if the server says that.
    pub messages: Option<u64>,
}

/// What LIST or LSUB returns.
#[derive(Default)]
struct Listing {
    /// With their attributes.
    folders: Vec<(Mailbox, Vec<String>)>,
    /// The beginnings of malformed responses.
    malformed: Vec<String>,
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

const ALL_MAIL_HIDDEN: &str = "Gmail hides this folder, so archived messages without a label are not imported; \
                               enable \"Show in IMAP\" for it in Gmail's label settings, and run the command again";

const FOREIGN: &str = "it is shared or another user's; to copy it, name it with --include";

impl Session {
    /// Every folder that can have messages. Those that are skipped are in the report.
    pub fn mailboxes(&mut self, report: &mut Report) -> Result<Vec<Mailbox>, Stop> {
        let listed = self.run(|connection| Ok((connection.list("LIST")?, connection.can(GMAIL))))?;
        let (Listing { folders: mut listed, malformed }, is_gmail) = listed.map_err(|error| self.stop(&error))?;
        for response in malformed {
            report.problem("folders", format!("a folder may be missing, as this response is malformed: {response}"));
        }
        if listed.is_empty() {
            report.problem("folders", "the server listed none, so only INBOX was tried");
        }
        // RFC 9051 section 5.1: every user has it.
        if !listed.iter().any(|(mailbox, _)| mailbox.wire.eq_ignore_ascii_case("INBOX")) {
            let folder = SourceFolder { levels: vec!["INBOX".to_owned()], ..SourceFolder::default() };
            listed.push((Mailbox { wire: "INBOX".to_owned(), delimiter: '/', folder }, Vec::new()));
        }
        self.controls.set_folders(listed.iter().map(|(mailbox, _)| mailbox));
        let names: Vec<String> = listed.iter().map(|(mailbox, _)| mailbox.folder.levels.join("/")).collect();
        self.other_folders = OtherFolders::among(&names);
        let subscribed = self.run(|connection| connection.list("LSUB"))?.unwrap_or_else(|error| {
            report.problem("subscriptions", error.to_string());
            Listing::default()
        });
        let subscribed: HashSet<String> = subscribed.folders.into_iter().map(|(mailbox, _)| mailbox.wire).collect();
        let has_all = listed.iter().any(|(mailbox, _)| mailbox.folder.role == Some(Role::All));
        if is_gmail && !has_all {
            report.note("All Mail", ALL_MAIL_HIDDEN);
        }
        let namespaces = self.run(Connection::namespaces)?.unwrap_or_else(|error| {
            report.problem("namespaces", format!("shared folders are taken as the user's own: {error}"));
            Namespaces::default()
        });
        if namespaces.may_hide_shares() {
            report.note("namespaces", "Zimbra lists accepted shares as own folders; they are copied unless excluded");
        }
        let (excluded, included) = (self.server.run.excluded.clone(), self.server.run.included.clone());
        let has_prefix = listed.iter().all(|(it, _)| it.is_within("INBOX") || namespaces.is_foreign(&it.wire));
        for (flag, names) in [("--exclude", &excluded), ("--include", &included)] {
            for name in names.iter().filter(|name| !listed.iter().any(|(it, _)| it.is_named_by(name, has_prefix))) {
                report.note(name, format!("{flag} names no folder of the server"));
            }
        }
        // A name that a shared folder has does not also stand for the user's own below `INBOX`.
        let is_exact = |name: &&String| listed.iter().any(|(it, _)| it.is_within(name));
        let exact: HashSet<&String> = excluded.iter().chain(&included).filter(is_exact).collect();
        let mut mailboxes = Vec::new();
        for (mut mailbox, attributes) in listed {
            let is = |name: &str| attributes.iter().any(|attribute| attribute == name);
            let place = mailbox.folder.levels.join("/");
            if is("\\noselect") || is("\\nonexistent") {
                continue;
            }
            let is_named = |name: &String| mailbox.is_named_by(name, has_prefix && !exact.contains(name));
            let is_among = |names: &[String]| names.iter().any(is_named);
            let (is_excluded, is_foreign) = (is_among(&excluded), namespaces.is_foreign(&mailbox.wire));
            self.has_foreign_folders |= is_foreign;
            if is_excluded || (is_foreign && !is_among(&included)) {
                // The user's own folders get the same names whichever others are copied.
                self.has_excluded_beside_inbox |= !is_foreign && !mailbox.is_within("INBOX");
                report.leave_out(place, if is_excluded { "this folder is excluded" } else { FOREIGN });
                continue;
            }
            if has_all && (is("\\flagged") || is("\\important")) {
                report.leave_out(place, "this folder only shows messages of other folders");
                continue;
            }
            mailbox.folder.role = mailbox.folder.role.filter(|_| !is_foreign);
            mailbox.folder.is_foreign = is_foreign;
            mailbox.folder.is_bare = namespaces.is_bare(&mailbox.wire);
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
}

impl Connection {
    fn list(&mut self, command: &str) -> io::Result<Listing> {
        let (tag, mut listing) = (self.send(&format!("{command} \"\" \"*\""))?, Listing::default());
        loop {
            let response = self.response()?;
            if let Some(result) = ending(&response, &tag) {
                return result.map(|()| listing);
            }
            let values = parse(&response);
            listing.folders.extend(mailbox(&values));
            // Only a list may follow the name (RFC 9051 section 7.3.1).
            let is_sound = matches!(
                values.as_slice(),
                [_, _, Value::List(_), Value::Text(_), Value::Text(_)]
                    | [_, _, Value::List(_), Value::Text(_), Value::Text(_), Value::List(_)]
            );
            if !is_sound && values.get(1).is_some_and(|kind| kind.text().eq_ignore_ascii_case(command)) {
                let start = response.get(..REPLY_TEXT_BYTES_MAX).unwrap_or(response.as_slice());
                listing.malformed.push(String::from_utf8_lossy(start).trim_end().to_owned());
            }
        }
    }

    /// The messages in a folder, by STATUS.
    pub fn count(&mut self, name: &str) -> io::Result<u64> {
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
                selected.messages = count.number();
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

    /// Selects the folder that was listed last, if the connection is new. Fails if its UIDs are no longer the same.
    pub fn reselect(&mut self, mailbox: &Mailbox, uidvalidity: u32) -> io::Result<()> {
        let now = match self.selected {
            Some(now) => now,
            None => self.examine(mailbox)?.uidvalidity,
        };
        if now != uidvalidity {
            return Err(io::Error::other("the server's UIDs have changed; run the command again to resume"));
        }
        Ok(())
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
    let delimiter = delimiter.chars().next().filter(|_| delimiter.chars().count() == 1);
    let levels: Vec<String> = match delimiter {
        Some(delimiter) => wire.split(delimiter).map(|level| decode_level(level.as_bytes())).collect(),
        None => vec![decode_level(wire.as_bytes())],
    };
    let role = ROLES.iter().find(|(name, _)| attributes.iter().any(|has| has == name)).map(|(_, role)| *role);
    let folder = SourceFolder { levels, role, ..SourceFolder::default() };
    Some((Mailbox { wire, delimiter: delimiter.unwrap_or('/'), folder }, attributes))
}

/// The value behind a name in a list of pairs.
pub fn attribute<'a>(pairs: &'a [Value], name: &str) -> Option<&'a Value> {
    pairs.as_chunks().0.iter().find_map(|[key, value]| key.text().eq_ignore_ascii_case(name).then_some(value))
}
