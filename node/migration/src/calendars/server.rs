//! Copies calendars and address books from another server, and changes nothing there.
//!
//! They are found by discovery (RFC 6764 section 6).

use super::super::report::Report;
use super::super::source::Stop;
use super::Target;
use super::multistatus::{self, Entry, Fault, prop, propfind, segments};
use mail_api::admin::CollectionKind::{self, AddressBook, Calendar};
use node_server::admin::TransferClient;
use node_server::http_client::{Login, NoAnswer, Question};
use node_server::limits::DAV_MULTIGET_HREFS_MAX;
use protocols_dav::import::{Batch, Item, Wanted};
use protocols_dav::{Element, Name};
use protocols_ical::content::Component;
use protocols_jmap::vcard;
use std::collections::BTreeMap;
use url::Url;

/// Copies all that the server's URL leads to. A collection that fails does not stop the others.
///
/// # Errors
/// When the server refuses the login or stays away, or the node fails.
pub fn import_server(node: &mut TransferClient, login: &Login, report: &mut Report) -> Result<(), Stop> {
    let all = discover(login, report).map_err(|fault| stop(login, &fault))?;
    if all.is_empty() && report.problem_count == 0 {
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

/// The properties that a new collection takes over, beside its name.
const KEPT: [Name; 7] = [
    Name::caldav("calendar-description"),
    Name::carddav("addressbook-description"),
    Name::apple("calendar-color"),
    Name::apple("calendar-order"),
    Name::caldav("calendar-timezone"),
    Name::caldav("schedule-calendar-transp"),
    Name::caldav("supported-calendar-component-set"),
];

/// What Nextcloud and SOGo, and Baïkal, call the collection that every user has.
const DEFAULT_SEGMENTS: [&str; 2] = ["personal", "default"];

/// A calendar or an address book there.
#[derive(Debug)]
pub struct Found {
    pub kind: CollectionKind,
    pub url: Url,
    pub wanted: Wanted,
    /// Whether it goes into the default collection although its path is another.
    pub is_redirected: bool,
}

/// The URL of one calendar or address book gives only that.
fn discover(login: &Login, report: &mut Report) -> Result<Vec<Found>, Fault> {
    match propfind(login, login.server(), "0", &asked()).map(|entries| entries.first().and_then(single)) {
        Ok(Some(only)) => return Ok(vec![only]),
        Err(fault) if fault.is_final() => return Err(fault),
        Ok(None) | Err(_) => {}
    }
    let (mut all, mut missing) = (Vec::new(), Vec::new());
    for kind in [Calendar, AddressBook] {
        match homes(login, kind) {
            Ok((principal, homes)) => all.extend(collections(login, kind, &principal, &homes, report)?),
            Err(fault) if fault.is_final() => return Err(fault),
            Err(fault) => missing.push((kind, fault)),
        }
    }
    missing.sort_by_key(|(_, fault)| is_telling(fault));
    if let Some((_, fault)) = missing.last().filter(|_| missing.len() == 2) {
        return Err(Fault::Content(format!("found neither CalDAV nor CardDAV: {fault}")));
    }
    for (kind, fault) in missing {
        let (place, reason) = (login.server().as_str(), format!("no {kind} was found: {fault}"));
        if is_telling(&fault) { report.problem(place, reason) } else { report.note(place, reason) }
    }
    Ok(all)
}

/// A collection that the operator has named. Another user's is kept apart from the user's own.
fn single(entry: &Entry) -> Option<Found> {
    let mut only = [Calendar, AddressBook].into_iter().find_map(|kind| found(entry, kind))?;
    if entry.links(&Name::dav("current-user-principal")).iter().any(|principal| is_foreign(entry, principal)) {
        only.wanted.name = Some(format!("{} (copy)", only.wanted.name.unwrap_or_else(|| entry.name())));
        only.wanted.segment = Some(segments(&entry.url).join("-"));
    }
    choose_default(only.kind, std::slice::from_mut(&mut only), None);
    Some(only)
}

/// Whether it says more than that the service is not there.
fn is_telling(fault: &Fault) -> bool {
    match fault {
        Fault::Http(NoAnswer::Status(status)) => status.is_server_error() && status.as_u16() != 501,
        Fault::Http(_) => true,
        Fault::Content(_) => false,
    }
}

/// The principal and its home set, from the first starting point that has one.
fn homes(login: &Login, kind: CollectionKind) -> Result<(Url, Vec<Url>), Fault> {
    let (well_known, home_set) = match kind {
        Calendar => ("/.well-known/caldav", Name::caldav("calendar-home-set")),
        AddressBook => ("/.well-known/carddav", Name::carddav("addressbook-home-set")),
    };
    let links = |url: &Url, name: &Name| -> Result<Vec<Url>, Fault> {
        let entries = propfind(login, url, "0", std::slice::from_ref(name))?;
        Ok(entries.iter().flat_map(|entry| entry.links(name)).collect())
    };
    let mut reason = Fault::Content(format!("the server names no {}", home_set.local));
    for start in ["", well_known, "/"].into_iter().filter_map(|path| login.server().join(path).ok()) {
        let found = links(&start, &Name::dav("current-user-principal")).and_then(|mut principals| {
            // Without that property, the URL may be the principal's.
            let principal = principals.pop().unwrap_or(start);
            links(&principal, &home_set).map(|homes| (principal, homes))
        });
        match found {
            Ok((principal, homes)) if !homes.is_empty() => return Ok((principal, homes)),
            Err(fault) if fault.is_final() => return Err(fault),
            Err(fault) if is_telling(&fault) => reason = fault,
            Ok(_) | Err(_) => {}
        }
    }
    Err(reason)
}

fn collections(
    login: &Login,
    kind: CollectionKind,
    principal: &Url,
    homes: &[Url],
    report: &mut Report,
) -> Result<Vec<Found>, Fault> {
    let mut entries = Vec::new();
    for home in homes {
        match propfind(login, home, "1", &asked()) {
            Ok(more) => entries.extend(more),
            Err(fault) if fault.is_final() => return Err(fault),
            Err(fault) => report.problem(home.as_str(), fault.to_string()),
        }
    }
    Ok(select(&entries, kind, principal, report))
}

/// The user's own collections among the members of homes, each with another segment.
pub fn select(entries: &[Entry], kind: CollectionKind, principal: &Url, report: &mut Report) -> Vec<Found> {
    let mut all: Vec<Found> = Vec::new();
    for entry in entries {
        let place = entry.url.as_str();
        match (found(entry, kind), &entry.failure) {
            (_, Some(status)) => report.problem(place, format!("the server returned {status}")),
            _ if kind == Calendar && entry.is(&Name::calendarserver("subscribed")) => {
                report.leave_out(place, "a subscription; add it again in the calendar program");
            }
            // Another mailnode computes its book of colleagues, as this one does.
            (Some(_), _) if entry.name() == "~directory" => {}
            (Some(_), _) if is_foreign(entry, principal) => {
                report.leave_out(place, "it is another user's; to copy it, name this URL");
            }
            (Some(mut new), _) => {
                if all.iter().any(|other| other.wanted.segment == new.wanted.segment) {
                    new.wanted.segment = Some(segments(&new.url).join("-"));
                }
                all.push(new);
            }
            (None, _) => {}
        }
    }
    let sole_book = (kind == AddressBook && all.len() == 1).then_some(0);
    choose_default(kind, &mut all, sole_book);
    all
}

fn is_foreign(entry: &Entry, principal: &Url) -> bool {
    let user = |url: &Url| segments(url).pop().map(|name| name.to_lowercase());
    entry.is(&Name::calendarserver("shared"))
        || entry.links(&Name::dav("owner")).iter().any(|owner| user(owner) != user(principal))
}

/// Some clients show only the first address book, and invitations go into the default calendar. `fallback` is the
/// position of the default if no path shows it.
fn choose_default(kind: CollectionKind, all: &mut [Found], fallback: Option<usize>) {
    let default = mail_operations::admin::dav_service(kind).default_id();
    let position = |segment: &str| all.iter().position(|it| it.wanted.segment.as_deref() == Some(segment));
    let main = [default].into_iter().chain(DEFAULT_SEGMENTS).find_map(position).or(fallback);
    if let Some(main) = main.and_then(|index| all.get_mut(index)) {
        main.is_redirected = main.wanted.segment.as_deref() != Some(default);
        main.wanted.segment = Some(default.to_owned());
    }
}

fn found(entry: &Entry, kind: CollectionKind) -> Option<Found> {
    let resource_type = if kind == Calendar { Name::caldav("calendar") } else { Name::carddav("addressbook") };
    let is_set = |property: &Element| property.elements().next().is_some() || !property.text().trim().is_empty();
    // Radicale answers for the properties of calendars on address books too.
    let fits = |property: &Element| (property.name.namespace == Name::CARDDAV) == (kind == AddressBook);
    let kept = entry.properties.iter().filter(|it| KEPT.contains(&it.name) && fits(it) && is_set(it));
    let name = entry.property(&Name::dav("displayname")).map(Element::text);
    let wanted = Wanted { name, segment: Some(entry.name()), properties: kept.cloned().collect() };
    entry.is(&resource_type).then(|| Found { kind, url: entry.url.clone(), wanted, is_redirected: false })
}

fn asked() -> Vec<Name> {
    ["resourcetype", "displayname", "owner", "current-user-principal"].map(Name::dav).into_iter().chain(KEPT).collect()
}
