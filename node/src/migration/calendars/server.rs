//! Copies calendars and address books from another server, and changes nothing there.

use super::super::report::Report;
use super::super::source::Stop;
use super::Target;
use super::discovery::{Found, discover};
use super::multistatus::{self, Entry, Fault, prop, propfind, segments};
use mail_api::admin::CollectionKind;
use node_server::admin::TransferClient;
use node_server::http_client::{Login, Question};
use node_server::limits::DAV_MULTIGET_HREFS_MAX;
use protocols::dav::import::{Batch, Item, Wanted};
use protocols::dav::{Element, Name};
use protocols::ical::content::Component;
use protocols::vcard;
use std::collections::BTreeMap;

/// Copies all that the server's URL leads to. A collection that fails does not stop the others.
///
/// # Errors
/// When the server refuses the login or stays away, or the node fails.
pub fn import_server(node: &mut TransferClient, login: &Login, report: &mut Report) -> Result<(), Stop> {
    let all = discover(login, report).map_err(|fault| stop(login, &fault))?;
    if all.is_empty() {
        report.note(login.server().as_str(), "this user has no calendar and no address book");
    }
    all.iter().try_for_each(|collection| copy(node, login, collection, report))
}

fn stop(login: &Login, fault: &Fault) -> Stop {
    match fault {
        Fault::Http(error) if error.is_status(401) => {
            Stop::Source(format!("{}: the user name or password was refused (Basic authentication)", login.server()))
        }
        _ => Stop::Source(format!("{}: {fault}", login.server())),
    }
}

fn copy(node: &mut TransferClient, login: &Login, from: &Found, report: &mut Report) -> Result<(), Stop> {
    let members = match members(login, from, report) {
        Ok(members) => members,
        Err(fault) if fault.is_final() => return Err(stop(login, &fault)),
        Err(fault) => {
            report.problem(from.url.as_str(), fault.to_string());
            return Ok(());
        }
    };
    if from.is_redirected
        && let Err(error) = Target::open(node, from.kind, &Wanted::default(), report)
    {
        report.problem(from.url.as_str(), error.to_string());
        return Ok(());
    }
    let (target, mut batch) = (Target::open(node, from.kind, &from.wanted, report)?, Batch::default());
    for some in members.chunks(DAV_MULTIGET_HREFS_MAX) {
        let mut fetched = match multiget(login, from, some) {
            Err(fault) if fault.is_final() => return Err(stop(login, &fault)),
            // One member can spoil a whole response.
            fetched => fetched.unwrap_or_default(),
        };
        for member in some {
            let get = || Ok(login.ask(&member.url, Question { method: "GET", xml: None })?.body);
            let (name, label) = (member.name(), member.url.path().to_owned());
            let bytes: Result<Vec<u8>, Fault> = fetched.remove(&name).map_or_else(get, Ok);
            match bytes {
                Ok(bytes) => {
                    let bytes = usable(from.kind, bytes, &label, report).into();
                    batch.push(label, Item { name: Some(name), bytes });
                }
                Err(fault) if fault.is_final() => return Err(stop(login, &fault)),
                Err(fault) => report.problem(label, fault.to_string()),
            }
            if batch.is_full() {
                target.store(node, std::mem::take(&mut batch), report)?;
            }
        }
    }
    target.store(node, batch, report)
}

fn members(login: &Login, from: &Found, report: &mut Report) -> Result<Vec<Entry>, Fault> {
    let (own, mut members) = (segments(&from.url), Vec::new());
    for entry in propfind(login, &from.url, "1", &[Name::dav("resourcetype"), Name::dav("getetag")])? {
        match &entry.failure {
            // For the collection itself, 507 says that the list is incomplete.
            Some(status) => report.problem(entry.url.path(), format!("the server's listing has {status}")),
            None if segments(&entry.url) == own => {}
            None if entry.is(&Name::dav("collection")) => {
                report.leave_out(entry.url.as_str(), "a collection inside another; to copy it, name this URL");
            }
            None => members.push(Entry { properties: Vec::new(), ..entry }),
        }
    }
    Ok(members)
}

/// The content of members by their names. Some may be missing.
fn multiget(login: &Login, from: &Found, members: &[Entry]) -> Result<BTreeMap<String, Vec<u8>>, Fault> {
    let (root, data) = match from.kind {
        CollectionKind::Calendar => (Name::caldav("calendar-multiget"), Name::caldav("calendar-data")),
        CollectionKind::AddressBook => (Name::carddav("addressbook-multiget"), Name::carddav("address-data")),
    };
    let hrefs = members.iter().map(|member| Element::href(member.url.path()));
    let body = Element::new(root).with(prop(&[Name::dav("getetag"), data.clone()])).with_all(hrefs);
    let entries = multistatus::ask(login, &from.url, ("REPORT", "1"), &body)?;
    Ok(entries.iter().filter_map(|entry| Some((entry.name(), content(&entry.property(&data)?.text())?))).collect())
}

/// XML turns CRLF into LF, unless the server escapes the CR (RFC 4791 section 9.6).
pub fn content(text: &str) -> Option<Vec<u8>> {
    let text = Some(text.trim_ascii_start()).filter(|text| !text.is_empty())?;
    Some(if text.contains('\r') { text.into() } else { text.replace('\n', "\r\n").into_bytes() })
}

/// Servers keep cards of version 2.1 and in old encodings. Those are converted, as by `import contacts`.
pub fn usable(kind: CollectionKind, bytes: Vec<u8>, label: &str, report: &mut Report) -> Vec<u8> {
    let is_current = |card: Component| matches!(card.value("VERSION").map(str::trim), Some("3.0" | "4.0"));
    if kind == CollectionKind::Calendar || Component::parse(&bytes).is_ok_and(is_current) {
        return bytes;
    }
    let Ok([Ok(converted)]) = <[_; 1]>::try_from(vcard::as_resources(&bytes)) else { return bytes };
    report.note(label, "no valid vCard 3.0 or 4.0, and so converted");
    converted
}
