//! The user's rights as the privileges of RFC 3744, RFC 4791 section 6.1 and RFC 6638 section 6.

use super::target::{Scope, Target};
use crate::collection::{Collection, Rights};
use crate::path::Segment;
use crate::xml::{Element, Name};

const READ: [&str; 3] = ["read", "read-acl", "read-current-user-privilege-set"];
const WRITE: [&str; 5] = ["write", "write-properties", "write-content", "bind", "unbind"];
const DELIVER: [&str; 4] =
    ["schedule-deliver", "schedule-deliver-invite", "schedule-deliver-reply", "schedule-query-freebusy"];
const SEND: [&str; 4] = ["schedule-send", "schedule-send-invite", "schedule-send-reply", "schedule-send-freebusy"];

/// The `privilege` elements of the user on a target.
pub(super) fn of(scope: Scope<'_>, target: &Target) -> Vec<Element> {
    match target {
        Target::Collection(listing) => of_collection(&listing.collection),
        Target::Home(_) => elements(&[&READ, &WRITE], &[]),
        Target::Outbox => elements(&[&READ], &SEND),
        Target::Principal(person) if person.account == scope.context.user.account => {
            elements(&[&READ, &["write-properties"]], &[])
        }
        Target::Root | Target::Principals | Target::Homes(_) | Target::Principal(_) => elements(&[&READ], &[]),
    }
}

/// A guest who may only read can still set its own name and colour. It is not told `write-properties`, with which
/// Thunderbird shows a calendar as writable.
pub(super) fn of_collection(collection: &Collection) -> Vec<Element> {
    let free_busy: &[&str] = if collection.components.is_empty() { &[] } else { &["read-free-busy"] };
    match collection.rights {
        _ if collection.segment == Segment::Inbox => elements(&[&READ, &["write-properties", "unbind"]], &DELIVER),
        Rights::FreeBusy => elements(&[], free_busy),
        _ if collection.may_write() => elements(&[&READ, &WRITE], free_busy),
        _ => elements(&[&READ], free_busy),
    }
}

/// The content of `supported-privilege-set`.
pub(super) fn supported() -> Element {
    let read = aggregate(&READ, Name::dav).with(leaf(Name::caldav("read-free-busy")));
    let scheduling = [aggregate(&DELIVER, Name::caldav), aggregate(&SEND, Name::caldav)];
    leaf(Name::dav("all")).with(read).with(aggregate(&WRITE, Name::dav)).with_all(scheduling)
}

fn elements(dav: &[&[&'static str]], caldav: &[&'static str]) -> Vec<Element> {
    let dav = dav.iter().copied().flatten().copied().map(Name::dav);
    dav.chain(caldav.iter().copied().map(Name::caldav)).map(privilege).collect()
}

fn privilege(name: Name) -> Element {
    Element::new(Name::dav("privilege")).with(Element::new(name))
}

fn leaf(name: Name) -> Element {
    let description = Element::new(Name::dav("description")).with_attribute("xml:lang", "en").with_text(&name.local);
    Element::new(Name::dav("supported-privilege")).with(privilege(name)).with(description)
}

/// The first privilege, containing the others.
fn aggregate(locals: &[&'static str], name: fn(&'static str) -> Name) -> Element {
    let mut leaves = locals.iter().copied().map(name).map(leaf);
    leaves.next().unwrap_or_else(|| leaf(Name::dav("all"))).with_all(leaves)
}
