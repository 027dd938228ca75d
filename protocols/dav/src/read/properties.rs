//! The live properties of principals, homes and collections. A name that has no live value is looked up among the
//! dead properties.

use super::asked::{Asked, Mode};
use super::member::Members;
use super::multistatus::Propstats;
use super::target::{Scope, Target};
use super::text_match::COLLATIONS;
use super::{privileges, sync};
use crate::collection::{self, Listing, Rights};
use crate::context::Person;
use crate::error::Error;
use crate::path::{Path, Segment, Service, User};
use crate::sharing;
use crate::xml::{Element, Name, Node, Writer};
use model::mailbox::dav;
use protocols_ical::limits::ical::{ATTENDEES_PER_INSTANCE_MAX, RESOURCE_BYTES_MAX};
use std::collections::BTreeMap;

/// The live properties that `propname` lists besides those of `allprop`, by namespace.
const LIVE: [(&str, &str); 4] = [
    (
        Name::DAV,
        "current-user-principal principal-collection-set supported-report-set current-user-privilege-set owner acl \
         supported-privilege-set acl-restrictions inherited-acl-set principal-URL alternate-URI-set group-membership \
         quota-used-bytes quota-available-bytes sync-token",
    ),
    (
        Name::CALDAV,
        "calendar-home-set calendar-user-address-set calendar-user-type schedule-inbox-URL schedule-outbox-URL \
         calendar-description calendar-timezone supported-calendar-component-set supported-calendar-data \
         supported-collation-set max-resource-size schedule-calendar-transp schedule-default-calendar-URL \
         calendar-free-busy-set max-attendees-per-instance",
    ),
    (
        Name::CARDDAV,
        "addressbook-home-set addressbook-description supported-address-data supported-collation-set max-resource-size",
    ),
    (Name::CALENDARSERVER, "getctag email-address-set record-type invite allowed-sharing-modes"),
];

/// The content of a property; `None` if the target does not have it.
type Value = Option<Vec<Node>>;

/// Dead properties by their names in Clark's notation.
pub(super) type Dead = BTreeMap<String, Element>;

/// Writes the response about a target.
pub(super) fn respond(
    scope: Scope<'_>,
    target: &Target,
    href: &str,
    asked: &Asked,
    out: &mut Writer,
) -> Result<(), Error> {
    let dead = dead(scope, target)?;
    let mut implied: Vec<Name> = Vec::new();
    if asked.mode == Mode::Names {
        implied.extend(LIVE.into_iter().flat_map(|(it, all)| all.split(' ').map(move |local| Name::fixed(it, local))));
    }
    if asked.mode != Mode::Named {
        implied.extend(dead.values().map(|property| property.name.clone()));
    }
    implied.sort();
    implied.dedup();
    let named = asked.names.iter().map(|(name, is_named)| (name, *is_named));
    let mut propstats = Propstats::default();
    for (name, is_named) in named.chain(implied.iter().filter(|name| !asked.has(name)).map(|name| (name, false))) {
        match property(scope, target, &dead, name)? {
            Some(_) if asked.mode == Mode::Names => propstats.found.empty(name),
            Some(property) => propstats.found.element(&property),
            None if is_named => propstats.missing.push(name),
            None => {}
        }
    }
    propstats.write(out, href, asked.is_minimal);
    Ok(())
}

pub(super) fn dead(scope: Scope<'_>, target: &Target) -> Result<Dead, Error> {
    match target {
        Target::Collection(listing) => Ok(listing.collection.dead.clone()),
        Target::Principal(person) if person.account != scope.context.user.account => Ok(Dead::new()),
        _ if scope.is_at_home() => collection::dead_properties(scope.store, &target.path(scope)),
        _ => Ok(Dead::new()),
    }
}

pub(super) fn property(scope: Scope<'_>, target: &Target, dead: &Dead, name: &Name) -> Result<Option<Element>, Error> {
    let own = match target {
        Target::Principal(person) => of_principal(scope, person, name),
        Target::Collection(listing) => of_collection(scope, listing, name)?,
        _ => None,
    };
    let live = if own.is_some() { own } else { of_any(scope, target, name)? };
    Ok(live.map(|children| element(name, children)).or_else(|| dead.get(&name.clark()).cloned()))
}

/// What a member has from its collection.
pub(super) fn of_member(members: &Members<'_>, name: &Name) -> Option<Element> {
    let value = match name.parts() {
        (Name::DAV, "current-user-principal") => principal(&members.scope.context.user),
        (Name::DAV, "owner") => principal(members.owner),
        (Name::DAV, "current-user-privilege-set") => nodes(privileges::of_collection(members.collection)),
        _ => None,
    };
    value.map(|children| element(name, children))
}

fn of_any(scope: Scope<'_>, target: &Target, name: &Name) -> Result<Value, Error> {
    let user = &scope.context.user;
    let owner = match target {
        Target::Collection(listing) => Some(&listing.owner),
        Target::Home(_) | Target::Outbox => Some(user),
        _ => None,
    };
    let has_quota = owner.is_some_and(|owner| owner.account == user.account) && scope.is_at_home();
    Ok(match name.parts() {
        (Name::DAV, "resourcetype") => nodes(resource_types(scope, target)?.into_iter().map(Element::new)),
        (Name::DAV, "current-user-principal") => principal(user),
        (Name::DAV, "principal-collection-set") => link(&Path::Principals),
        (Name::DAV, "owner") => owner.and_then(principal),
        (Name::DAV, "supported-report-set") => nodes(
            target
                .reports(false)
                .into_iter()
                .map(|report| dav_element("supported-report").with(dav_element("report").with(Element::new(report)))),
        ),
        (Name::DAV, "current-user-privilege-set") => nodes(privileges::of(scope, target)),
        (Name::DAV, "supported-privilege-set") => nodes([privileges::supported()]),
        // The user's own entry. `CS:invite` has the others, for those who may share.
        (Name::DAV, "acl") => {
            let who = dav_element("principal").with(Element::href(&Path::Principal(scope.user()).href()));
            let grant = dav_element("grant").with_all(privileges::of(scope, target));
            nodes([dav_element("ace").with_all([who, grant, dav_element("protected")])])
        }
        (Name::DAV, "acl-restrictions") => nodes(["grant-only", "no-invert"].map(dav_element)),
        (Name::DAV, "inherited-acl-set") => Some(Vec::new()),
        (Name::DAV, "quota-used-bytes") if has_quota => text(dav::used_bytes(scope.store.rows(), user.account)?),
        (Name::DAV, "quota-available-bytes") if has_quota => scope.store.room()?.and_then(text),
        (Name::CALENDARSERVER, "getctag") => target.ctag(scope)?.and_then(text),
        _ => None,
    })
}

fn resource_types(scope: Scope<'_>, target: &Target) -> Result<Vec<Name>, Error> {
    let mut types = vec![Name::dav("collection")];
    match target {
        Target::Principal(_) => types.push(Name::dav("principal")),
        Target::Outbox => types.push(Name::caldav("schedule-outbox")),
        Target::Collection(it) if it.collection.segment == Segment::Inbox => types.push(Name::caldav("schedule-inbox")),
        Target::Collection(it) => {
            types.push(match it.collection.service {
                Service::Calendars => Name::caldav("calendar"),
                Service::AddressBooks => Name::carddav("addressbook"),
            });
            if matches!(it.collection.segment, Segment::Shared { .. }) {
                types.push(Name::calendarserver("shared"));
            } else if !sharing::sharees(scope.store, &it.collection)?.is_empty() {
                types.push(Name::calendarserver("shared-owner"));
            }
        }
        Target::Root | Target::Principals | Target::Homes(_) | Target::Home(_) => {}
    }
    Ok(types)
}

pub(super) fn of_principal(scope: Scope<'_>, person: &Person, name: &Name) -> Value {
    let user = User::Id(person.account);
    let mailtos = || nodes(person.addresses.iter().map(|address| mailto(address)));
    match name.parts() {
        (Name::DAV, "displayname") => text(display_name(person)),
        (Name::DAV, "principal-URL") => principal(person),
        (Name::DAV, "alternate-URI-set") | (Name::CALDAV, "calendar-user-address-set") => mailtos(),
        (Name::CALDAV, "calendar-user-type") => text("INDIVIDUAL"),
        (Name::CALENDARSERVER, "record-type") => text("users"),
        (Name::CALENDARSERVER, "email-address-set") => {
            nodes(person.addresses.iter().map(|it| Element::new(Name::calendarserver("email-address")).with_text(it)))
        }
        // Also of others, who alone can open it: Python's caldav fails on a principal without one.
        (Name::CALDAV, "calendar-home-set") => link(&Path::Home(Service::Calendars, user)),
        _ if person.account != scope.context.user.account => None,
        (Name::CARDDAV, "addressbook-home-set") => link(&Path::Home(Service::AddressBooks, user)),
        (Name::CALDAV, "schedule-inbox-URL") => link(&Path::Collection(Service::Calendars, user, Segment::Inbox)),
        (Name::CALDAV, "schedule-outbox-URL") => link(&Path::Collection(Service::Calendars, user, Segment::Outbox)),
        (Name::DAV, "group-membership") => Some(Vec::new()),
        _ => None,
    }
}

fn of_collection(scope: Scope<'_>, listing: &Listing, name: &Name) -> Result<Value, Error> {
    let collection = &listing.collection;
    let (namespace, is_inbox) = match collection.service {
        Service::Calendars => (Name::CALDAV, collection.segment == Segment::Inbox),
        Service::AddressBooks => (Name::CARDDAV, false),
    };
    let new = |local: &'static str| Element::new(Name::fixed(namespace, local));
    let format = |local: &'static str, media_type: &str, version: &str| {
        nodes([new(local).with_attribute("content-type", media_type).with_attribute("version", version)])
    };
    Ok(match name.parts() {
        (Name::DAV, "displayname") => text(&collection.name),
        (Name::DAV, "sync-token") if sync::quirk_needs_etags(scope, collection) => None,
        (Name::DAV, "sync-token") => text(sync::current_token(listing)),
        (Name::CALENDARSERVER, "invite") if !is_inbox && collection.segment != Segment::Directory => {
            nodes(invite(scope, listing)?)
        }
        (Name::CALENDARSERVER, "allowed-sharing-modes") if !is_inbox && collection.rights >= Rights::Share => {
            nodes([Element::new(Name::calendarserver("can-be-shared"))])
        }
        (other, _) if other != namespace => None,
        (_, "max-resource-size") => text(RESOURCE_BYTES_MAX),
        (Name::CALDAV, "max-attendees-per-instance") => text(ATTENDEES_PER_INSTANCE_MAX),
        (_, "supported-collation-set") => nodes(COLLATIONS.map(|(it, _)| new("supported-collation").with_text(it))),
        (Name::CALDAV, "calendar-description") | (Name::CARDDAV, "addressbook-description") => {
            collection.description.as_ref().and_then(text)
        }
        // Version 4.0 is stored and served on request too. If it were announced, DAVx5 would send it, and every card
        // would be converted for Apple's devices.
        (Name::CARDDAV, "supported-address-data") => format("address-data-type", "text/vcard", "3.0"),
        (Name::CALDAV, "supported-calendar-data") => format("calendar-data", "text/calendar", "2.0"),
        (Name::CALDAV, "supported-calendar-component-set") => {
            nodes(collection.components.iter().map(|component| new("comp").with_attribute("name", component)))
        }
        (Name::CALDAV, "calendar-timezone") => collection.timezone.as_ref().and_then(text),
        (Name::CALDAV, "schedule-calendar-transp") if !is_inbox => {
            nodes([new(if collection.is_transparent { "transparent" } else { "opaque" })])
        }
        (Name::CALDAV, "schedule-default-calendar-URL") if is_inbox => {
            let segment = Segment::Own(Service::Calendars.default_id().to_owned());
            link(&Path::Collection(Service::Calendars, scope.user(), segment))
        }
        // From a draft of RFC 6638; Apple's clients still read it.
        (Name::CALDAV, "calendar-free-busy-set") if is_inbox => {
            let opaque = collection::own(scope.store, Service::Calendars)?.into_iter().filter(|it| !it.is_transparent);
            nodes(opaque.map(|it| Element::href(&Path::Collection(it.service, scope.user(), it.segment).href())))
        }
        _ => None,
    })
}

/// Who shares a collection with whom. A guest sees only itself, unless it may share and asks the collection directly.
fn invite(scope: Scope<'_>, Listing { owner, collection }: &Listing) -> Result<Vec<Element>, Error> {
    let new = |local: &'static str| Element::new(Name::calendarserver(local));
    let sharees = match collection.rights >= Rights::Share && scope.store.account() == owner.account {
        true => sharing::sharees(scope.store, collection)?,
        false => vec![(scope.context.user.address.clone(), collection.rights)],
    };
    let organizer =
        new("organizer").with_all([mailto(&owner.address), new("common-name").with_text(display_name(owner))]);
    let users = sharees.into_iter().map(|(address, rights)| {
        let access = match rights {
            Rights::FreeBusy => Element::new(Name::caldav("read-free-busy")),
            Rights::Read => new("read"),
            Rights::Write | Rights::Share | Rights::Owner => new("read-write"),
        };
        let name = new("common-name").with_text(&address);
        new("user").with_all([mailto(&address), name, new("invite-accepted"), new("access").with(access)])
    });
    Ok((collection.rights != Rights::Owner).then_some(organizer).into_iter().chain(users).collect())
}

fn display_name(person: &Person) -> &str {
    if person.name.is_empty() { &person.address } else { &person.name }
}

fn element(name: &Name, children: Vec<Node>) -> Element {
    Element { name: name.clone(), attributes: Vec::new(), children }
}

fn dav_element(local: &'static str) -> Element {
    Element::new(Name::dav(local))
}

fn mailto(address: &str) -> Element {
    Element::href(&format!("mailto:{address}"))
}

fn nodes(elements: impl IntoIterator<Item = Element>) -> Value {
    Some(elements.into_iter().map(Node::Element).collect())
}

fn text(value: impl ToString) -> Value {
    Some(vec![Node::Text(value.to_string())])
}

fn link(path: &Path) -> Value {
    nodes([Element::href(&path.href())])
}

fn principal(person: &Person) -> Value {
    link(&Path::Principal(User::Id(person.account)))
}
