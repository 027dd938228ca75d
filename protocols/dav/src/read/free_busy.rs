//! `free-busy-query` (RFC 4791 section 7.10): the one thing that `Rights::FreeBusy` allows.

use super::member::{Among, Members};
use super::page::{Flow, Page, Part};
use crate::error::Error;
use crate::path::Service;
use crate::response::Head;
use model::hex;
use model::mailbox::dav::Span;
use protocols_ical::content::{Component, Property};
use protocols_ical::object::{ComponentKind, Object, empty_calendar};
use protocols_ical::recurrence::Budget;
use protocols_ical::time::{Range, format_utc};
use protocols_ical::zone::Zones;

/// How far an open range reaches from its other end. The answer states both ends.
const OPEN_RANGE_SECONDS: i64 = 366 * 86_400;

/// Only the last part has a body. An unavailable member fails the report, since its time would look free.
pub(super) fn report(members: &Members<'_>, range: Range, mut page: Page) -> Result<Part, Error> {
    let range = match range {
        Range { start: i64::MIN, end } => Range { start: end.saturating_sub(OPEN_RANGE_SECONDS), end },
        Range { start, end: i64::MAX } => Range { start, end: start.saturating_add(OPEN_RANGE_SECONDS) },
        range => range,
    };
    let is_own = |address: &str| members.owner.addresses.iter().any(|own| own == address);
    let mut busy = std::mem::take(&mut page.cursor.busy);
    let flow = members.each(Among::Overlapping(range), &mut page, &mut |mut item, page| {
        let is_added = Object::parse(&item.content(members, page)?).is_ok_and(|object| {
            let zones = members.zones(&object, page);
            page.metered(|budget| busy.add(&object, &zones, range, &is_own, budget)).is_ok()
        });
        if !is_added {
            let span = item.stored(members, page)?.resource.span.unwrap_or(Span::ALL);
            busy.add(&perhaps_busy(span, range), &Zones::default(), range, &is_own, &mut Budget::default())?;
        }
        Ok(true)
    })?;
    if flow == Flow::Done {
        let mut component = busy.component(range, (members.scope.context.now / 1000) as i64);
        component.set(Property::new("UID", &hex::encode(&members.scope.store.random())));
        page.out.append(&Component { components: vec![component], ..empty_calendar() }.write());
    }
    page.cursor.busy = busy;
    Ok(page.finish(Head::new(200).with("content-type", Service::Calendars.content_type()), flow))
}

/// Stands in for a series that cannot be expanded: all the time in which it may occur is tentative.
fn perhaps_busy(span: Span, range: Range) -> Object {
    let period = format!("{}/{}", format_utc(span.start.max(range.start)), format_utc(span.end.min(range.end)));
    let mut component = Component::new("VFREEBUSY");
    component.set(Property::new("FREEBUSY", &period).with("FBTYPE", "BUSY-TENTATIVE"));
    let calendar = Component { components: vec![component], ..empty_calendar() };
    Object { calendar, uid: String::new(), kind: ComponentKind::FreeBusy }
}
