//! Writes each calendar as an `.ics` file, from which `import calendar` restores it.

use super::super::report::Report;
use super::personal::{call, create, stem, unexpected};
use mail_api::admin::{CalendarFile, EventItem, MessageItem, TransferReply, TransferRequest};
use node_server::admin::{ClientError, TransferClient};
use protocols_ical::file::Joiner;
use protocols_ical::object::Object;
use std::collections::HashSet;
use std::io::{self, BufWriter, Write};
use std::path::Path;

pub fn export(node: &mut TransferClient, directory: &Path, report: &mut Report) -> io::Result<Option<String>> {
    let TransferReply::Calendars(calendars) = call(node, &TransferRequest::Calendars)? else {
        return Err(unexpected());
    };
    let (mut taken, mut events) = (HashSet::new(), 0);
    for calendar in &calendars {
        let name = if calendar.name.is_empty() { &calendar.id } else { &calendar.name };
        let path = directory.join(format!("{}.ics", stem(&name.replace(char::is_control, "_"), &mut taken)));
        let mut file = BufWriter::new(create(&path)?);
        events += write(node, calendar, &mut file, report)?;
        file.flush()?;
        for setting in &calendar.omitted {
            report.note(format!("calendar {name:?}"), format!("not exported: {setting}"));
        }
    }
    report.events = events;
    Ok((!calendars.is_empty()).then(|| "the calendars, for `mailnode import calendar`".to_owned()))
}

/// Returns the number of events.
fn write(
    node: &mut TransferClient,
    calendar: &CalendarFile,
    file: &mut impl Write,
    report: &mut Report,
) -> io::Result<u64> {
    let (mut joiner, mut after, mut count) = (Joiner::default(), None, 0);
    file.write_all(calendar.head.as_bytes())?;
    loop {
        let request = TransferRequest::Events { calendar: calendar.id.clone(), after };
        let TransferReply::Events(items) = call(node, &request)? else { return Err(unexpected()) };
        after = items.last().map(|item| item.name.clone());
        if after.is_none() {
            return file.write_all(&Joiner::tail()).map(|()| count);
        }
        for item in items {
            let place = format!("calendar {:?}, {}", calendar.name, item.name);
            match read(node, item)? {
                Ok(object) => {
                    file.write_all(&joiner.add(&object))?;
                    count += 1;
                }
                Err(reason) => report.problem(place, reason),
            }
        }
    }
}

/// An event that the node cannot read is an inner error, so that the others follow.
fn read(node: &mut TransferClient, item: EventItem) -> io::Result<Result<Object, String>> {
    let EventItem { hash, size, text, .. } = item;
    let (is_inline, mut bytes) = (text.is_some(), text.unwrap_or_default().into_bytes());
    if !is_inline {
        match node.read(&MessageItem { uid: 0, hash, size, internal_date: 0, flags: 0 }, &mut bytes) {
            Err(ClientError::Node(error)) => return Ok(Err(error.to_string())),
            read => read.map_err(io::Error::other)??,
        }
    }
    Ok(Object::parse(&bytes).map_err(|error| error.to_string()))
}
