//! The messages of a folder, without their bytes. If the server fails to list all at once, the missing ones are asked
//! for in smaller and smaller ranges, so that a damaged message costs no other.

use super::super::folder_labels::FolderLabels;
use super::super::report::Report;
use super::super::source::{Item, Stop};
use super::backoff::{Backoff, THROTTLED, classify};
use super::connection::{Connection, GMAIL, ending};
use super::digest;
use super::listing::{Mailbox, Selected, attribute};
use super::session::Session;
use super::value::{Value, parse};
use chrono::DateTime;
use node_server::limits::IMPORT_SEARCHED_MAX;
use std::collections::BTreeMap;
use std::io;

/// What the server has listed so far. Outlasts connections.
struct Listed<'a> {
    mailbox: &'a Mailbox,
    uidvalidity: u32,
    items: BTreeMap<u32, Item>,
    labels: FolderLabels,
}

impl Session {
    /// Selects a folder and lists its messages by UID. What is missing is in the report.
    pub fn messages(&mut self, mailbox: &Mailbox, report: &mut Report) -> Result<Option<(Selected, Vec<Item>)>, Stop> {
        let place = mailbox.folder.levels.join("/");
        let selected = self.run(|connection| connection.examine(mailbox))?;
        let skipped = |error| report.problem(&place, format!("the folder was skipped: {error}"));
        let Ok(selected) = selected.map_err(skipped) else { return Ok(None) };
        let (uidvalidity, counted) = (selected.uidvalidity, mailbox.folder.messages);
        let total = match selected.messages {
            Some(total) if total > 0 || counted == 0 => total,
            // The folder may have been emptied since it was counted.
            _ => self.run(|connection| connection.count(&mailbox.wire))?.unwrap_or(counted),
        };
        let is_empty = total == 0 && selected.messages.is_some();
        let mut listed = Listed { mailbox, uidvalidity, items: BTreeMap::new(), labels: FolderLabels::default() };
        let result = if is_empty { Ok(()) } else { self.run(|connection| listed.fetch(connection, "1:*"))? };
        if result.is_err() || (listed.items.len() as u64) < total {
            let reported = self.list_missing(&mut listed, total, report)?;
            let count = listed.items.len() as u64;
            if count + reported < total {
                let cause = result.err().map(|error| format!(": {error}")).unwrap_or_default();
                report.problem(
                    &place,
                    format!(
                        "the server listed only {count} of {}{cause}",
                        mail_core::units::count(total, "message", "messages")
                    ),
                );
            }
        }
        self.controls.add_messages(mailbox, &listed.items.keys().copied().collect::<Vec<_>>());
        listed.labels.report(&place, report);
        let items: Vec<Item> = listed.items.into_values().enumerate().map(|(at, item)| Item { at, ..item }).collect();
        let undated = items.iter().filter(|item| item.date.is_none()).count();
        if undated > 0 {
            report.problem(&place, format!("messages dated today, as they have no valid INTERNALDATE: {undated}"));
        }
        Ok(Some((selected, items)))
    }

    /// Returns how many messages it has reported as problems.
    fn list_missing(&mut self, listed: &mut Listed<'_>, total: u64, report: &mut Report) -> Result<u64, Stop> {
        let uids = self.run(|connection| listed.search(connection, total))?.unwrap_or_default();
        self.controls.add_messages(listed.mailbox, &uids);
        let (mut ranges, mut reported) = (vec![uids], 0);
        while let Some(mut range) = ranges.pop() {
            range.retain(|uid| !listed.items.contains_key(uid));
            match *range.as_slice() {
                [] => {}
                [uid] => {
                    let result = self.run(|connection| listed.fetch(connection, &uid.to_string()))?;
                    if !listed.items.contains_key(&uid) {
                        let cause = result.err().map(|error| format!(": {error}")).unwrap_or_default();
                        let place = format!("{}, UID {uid}", listed.mailbox.folder.levels.join("/"));
                        report.problem(place, format!("the server did not list the message{cause}"));
                        reported += 1;
                    }
                }
                [first, .., last] => {
                    // Whatever fails here is asked for again, in halves.
                    let set = format!("{first}:{last}");
                    let _ = self.run_with(Backoff::without_retries(), |connection| listed.fetch(connection, &set))?;
                    let upper = range.split_off(range.len() / 2);
                    ranges.extend([upper, range]);
                }
            }
        }
        Ok(reported)
    }
}

impl Listed<'_> {
    /// Lists a set of UIDs. Keeps what comes before a failure.
    fn fetch(&mut self, connection: &mut Connection, set: &str) -> io::Result<()> {
        connection.reselect(self.mailbox, self.uidvalidity)?;
        let (id, before) = (if connection.can(GMAIL) { " X-GM-MSGID" } else { "" }, self.items.len());
        let tag = connection.send(&format!("UID FETCH {set} (UID FLAGS INTERNALDATE RFC822.SIZE{id})"))?;
        loop {
            let response = connection.response()?;
            match ending(&response, &tag) {
                // Gmail: `OK Success [THROTTLED]`.
                Some(Ok(())) if self.items.len() == before && classify(&response).kind() == THROTTLED => {
                    return Err(classify(&response));
                }
                Some(result) => return result,
                None => self.add(&parse(&response)),
            }
        }
    }

    /// All UIDs, ascending. A server has them in its index, and opens no message for them.
    fn search(&self, connection: &mut Connection, total: u64) -> io::Result<Vec<u32>> {
        connection.reselect(self.mailbox, self.uidvalidity)?;
        let mut uids: Vec<u32> = Vec::new();
        for first in (1..=total).step_by(IMPORT_SEARCHED_MAX) {
            let last = first + IMPORT_SEARCHED_MAX as u64 - 1;
            let last = if last < total { last.to_string() } else { "*".to_owned() };
            connection.command(&format!("UID SEARCH {first}:{last}"), |values| {
                if values.get(1).is_some_and(|kind| kind.text().eq_ignore_ascii_case("SEARCH")) {
                    uids.extend(values.iter().filter_map(Value::number::<u32>));
                }
            })?;
        }
        uids.sort_unstable();
        uids.dedup();
        Ok(uids)
    }

    /// `* 12 FETCH (UID 5 FLAGS (\Seen) INTERNALDATE "17-Jul-1996 02:44:25 -0700" RFC822.SIZE 44827)`.
    fn add(&mut self, values: &[Value]) {
        let [_, _, kind, attributes, ..] = values else { return };
        let attributes = attributes.list();
        let uid: Option<u32> = attribute(attributes, "UID").and_then(Value::number);
        let Some(uid) = uid.filter(|_| kind.text().eq_ignore_ascii_case("FETCH")) else { return };
        let size: Option<u64> = attribute(attributes, "RFC822.SIZE").and_then(Value::number);
        let date = attribute(attributes, "INTERNALDATE").map(Value::text).unwrap_or_default();
        let date = DateTime::parse_from_str(date.trim(), "%d-%b-%Y %H:%M:%S %z").ok().map(|date| date.timestamp());
        // An unsolicited FETCH response has only flags.
        let detail = (date.is_some(), size.is_some());
        if self.items.get(&uid).is_some_and(|item| (item.date.is_some(), item.size.is_some()) >= detail) {
            return;
        }
        let id = match attribute(attributes, "X-GM-MSGID").and_then(Value::number::<u64>) {
            // The same in all folders, so All Mail is not downloaded a second time.
            Some(id) => Some(digest(&format!("gmail {id}"))),
            None if self.uidvalidity == 0 => None,
            None => Some(digest(&format!("{} {uid} {date:?} {}", self.uidvalidity, self.mailbox.wire))),
        };
        let mut item = Item { bytes: size.unwrap_or_default(), size, date, uid: Some(uid), id, ..Item::default() };
        for flag in attribute(attributes, "FLAGS").map(Value::list).unwrap_or_default() {
            self.labels.add(&mut item.labels, &flag.text());
        }
        self.items.insert(uid, item);
    }
}
