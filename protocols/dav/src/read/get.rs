//! GET and HEAD: of a member, of a whole collection as one file, and of a published calendar.

use super::data::in_version;
use super::member::{Among, Members};
use super::page::{Flow, Page, Part};
use super::target::{Scope, Target, version};
use crate::collection::{Listing, Rights};
use crate::error::Error;
use crate::path::{self, Path, Service};
use crate::request::{Headers, Method};
use crate::response::{Head, Response};
use crate::{resource, sharing};
use protocols_ical::content::with_uid;
use protocols_ical::file::Joiner;
use protocols_ical::object::Object;
use protocols_ical::view;

pub(super) fn get(scope: Scope<'_>, mut page: Page) -> Result<Part, Error> {
    let listing = match &scope.request.path {
        Path::Published(owner, secret) if *owner == scope.store.account() => {
            let collection = sharing::published(scope.store, secret)?.ok_or_else(Error::not_found)?;
            Listing { owner: scope.context.owner.clone(), collection }
        }
        path => match Target::of(scope, path)? {
            Target::Collection(listing) => listing.collection.require(Rights::Read).map(|()| *listing)?,
            _ => {
                let head = Head::new(200).with("content-type", "text/plain; charset=utf-8");
                return Ok(whole(scope, head, b"This is a CalDAV and CardDAV service. Use a client for them.\n"));
            }
        },
    };
    let members = Members::new(scope, &listing, &mut page)?;
    match scope.name() {
        Some(name) => member(&members, name, &mut page),
        None => file(&members, page),
    }
}

/// A converted card keeps its ETag, which the client needs for its next PUT.
fn member(members: &Members<'_>, name: &str, page: &mut Page) -> Result<Part, Error> {
    let (scope, service) = (members.scope, members.collection.service);
    let mut item = members.by_name(name)?.ok_or_else(Error::not_found)?;
    let etag = item.etag(members.collection);
    let mut head = validators(service, &etag);
    if let Some(tag) = resource::schedule_tag(item.stored(members, page)?) {
        head = head.with("schedule-tag", tag);
    }
    if is_unmodified(&scope.request.headers, &etag)? {
        return Ok(Response::empty(Head { status: 304, ..head }).into());
    }
    let bytes = in_version(scope.store, item.served(members, page)?, accepted_version(members));
    Ok(whole(scope, head.with("content-type", service.content_type()), &bytes))
}

/// A member that cannot be read fails the file: a subscriber would delete it, and an export would silently lack it.
fn file(members: &Members<'_>, mut page: Page) -> Result<Part, Error> {
    let (scope, collection) = (members.scope, members.collection);
    let is_calendar = collection.service == Service::Calendars;
    // Weak, because a later part may see newer members.
    let etag = format!("W/\"{}\"", version(collection));
    let head = validators(collection.service, &etag);
    if page.is_first && is_unmodified(&scope.request.headers, &etag)? {
        return Ok(Response::empty(Head { status: 304, ..head }).into());
    }
    let name = path::encode(&collection.name.replace(['@', ':', '/', '\\'], "_"));
    let disposition = format!("attachment; filename*=UTF-8''{name}.{}", if is_calendar { "ics" } else { "vcf" });
    let head = head.with("content-type", collection.service.content_type()).with("content-disposition", disposition);
    if scope.request.method == Method::Head {
        return Ok(Response::empty(head).into());
    }
    if page.is_first && is_calendar {
        page.out.append(&Joiner::head(&collection.name));
    }
    let (is_published, version) = (matches!(scope.request.path, Path::Published(..)), accepted_version(members));
    let flow = members.each(Among::All, &mut page, &mut |mut item, page| {
        if is_calendar {
            let bytes = if is_published { item.content(members, page)? } else { item.served(members, page)? };
            let object = Object::parse(&bytes)?;
            let lines = page.cursor.joiner.add(&if is_published { public(&object) } else { object });
            page.out.append(&lines);
        } else {
            let card = in_version(scope.store, item.served(members, page)?, version);
            let card = with_uid(&card, &item.member.id).map_or(card, bytes::Bytes::from);
            page.out.append(card.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&card[..]));
            page.out.raw(if card.ends_with(b"\n") { "" } else { "\r\n" });
        }
        Ok(true)
    })?;
    if flow == Flow::Done && is_calendar {
        page.out.append(&Joiner::tail());
    }
    Ok(page.finish(head, flow))
}

/// What anybody with the link sees.
fn public(object: &Object) -> Object {
    if object.is_private() { view::busy_only(object) } else { view::with_alarms(object, &[]) }
}

fn validators(service: Service, etag: &str) -> Head {
    let head = Head::new(200).with("etag", etag);
    if service == Service::AddressBooks { head.with("vary", "accept") } else { head }
}

fn whole(scope: Scope<'_>, head: Head, body: &[u8]) -> Part {
    match scope.request.method {
        Method::Head => Response::empty(head.with("content-length", body.len().to_string())).into(),
        _ => Response { head, body: body.to_vec() }.into(),
    }
}

/// Evaluates `If-Match` and `If-None-Match` (RFC 9110 section 13.2.2).
fn is_unmodified(headers: &Headers, etag: &str) -> Result<bool, Error> {
    let is_strong_match = |tag: &str| tag == "*" || (tag == etag && !tag.starts_with("W/"));
    let is_weak_match = |tag: &str| tag == "*" || tag.trim_start_matches("W/") == etag.trim_start_matches("W/");
    if headers.if_match.as_ref().is_some_and(|tags| !tags.split(',').map(str::trim).any(is_strong_match)) {
        return Err(Error::Status(412, "The resource has changed.".to_owned()));
    }
    Ok(headers.if_none_match.as_ref().is_some_and(|tags| tags.split(',').map(str::trim).any(is_weak_match)))
}

/// Whether `Accept` prefers vCard 4.0 or 3.0; `None` if it prefers neither to a card as it is stored.
fn accepted_version(members: &Members<'_>) -> Option<bool> {
    let accept = members.scope.request.headers.accept.as_ref();
    let accept = accept.filter(|_| members.collection.service == Service::AddressBooks)?;
    let accept = accept.to_ascii_lowercase().replace([' ', '\t', '"'], "");
    let choices = accept.split(',').filter_map(|range| {
        let parameter = |name: &str| range.split(';').find_map(|it| it.strip_prefix(name));
        let version = match (range.split(';').next()?, parameter("version=")) {
            ("text/vcard", Some("4.0")) => Some(true),
            ("text/vcard" | "text/x-vcard", Some("3.0")) => Some(false),
            ("text/vcard" | "text/x-vcard" | "text/*" | "*/*", None) => None,
            _ => return None,
        };
        let quality = parameter("q=").map_or(Some(1.0), |quality| quality.parse::<f32>().ok())?;
        (quality > 0.0).then_some(((quality * 1000.0) as u32, version))
    });
    choices.max()?.1
}
