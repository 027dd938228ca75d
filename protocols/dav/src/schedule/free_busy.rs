//! The request for busy time that a client posts to its outbox (RFC 6638 section 5). Each attendee is in another
//! account, so the caller asks [`busy`] for each and passes the answers to [`FreeBusyRequest::response`].

use super::seconds;
use crate::collection;
use crate::context::Context;
use crate::error::Error;
use crate::limits::dav::{FREE_BUSY_ATTENDEES_MAX, FREE_BUSY_DAYS_MAX, FREE_BUSY_REQUEST_BYTES_MAX};
use crate::path::Service;
use crate::record;
use crate::resource::Details;
use crate::response::Response;
use crate::store::Store;
use crate::xml::{Element, Name};
use model::UnixMillis;
use model::mailbox::dav::{self, Span};
use model::mailbox::journal::Kind;
use protocols_ical::content::{Component, Property, as_text};
use protocols_ical::free_busy::FreeBusy;
use protocols_ical::itip::{self, Method};
use protocols_ical::object::Object;
use protocols_ical::recurrence::Budget;
use protocols_ical::time::{DAY_SECONDS, Range, Time};
use protocols_ical::zone::Zones;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FreeBusyRequest {
    /// One of the user's addresses.
    pub organizer: String,
    /// Bare addresses in lower case; empty for an attendee without one.
    pub attendees: Vec<String>,
    pub range: Range,
    /// The attendees' URIs as the client wrote them, by which it finds their answers.
    recipients: Vec<String>,
    uid: String,
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Availability {
    Known(FreeBusy),
    /// There is no such user, or none whose calendars the organiser may ask about.
    Unknown,
    /// The account cannot be read now.
    Unavailable,
}

impl FreeBusyRequest {
    pub fn parse(context: &Context, body: &[u8]) -> Result<FreeBusyRequest, Error> {
        let invalid = |text: &str| Error::precondition(400, Name::caldav("valid-scheduling-message"), text);
        if body.len() > FREE_BUSY_REQUEST_BYTES_MAX {
            let text = format!("A request for busy time has at most {FREE_BUSY_REQUEST_BYTES_MAX} bytes.");
            return Err(Error::precondition(403, Name::caldav("max-resource-size"), text));
        }
        let calendar = Component::parse(body)?;
        let is_request = calendar.value("METHOD").is_some_and(|method| method.trim().eq_ignore_ascii_case("REQUEST"));
        let request = calendar.children("VFREEBUSY").next().filter(|_| is_request);
        let request = request.ok_or_else(|| invalid("The outbox takes only a REQUEST with a VFREEBUSY."))?;
        let organizer = request.property("ORGANIZER").and_then(itip::address);
        let Some(organizer) = organizer.filter(|organizer| context.user.addresses.contains(organizer)) else {
            let text = "The organiser is not one of your addresses.";
            return Err(Error::precondition(403, Name::caldav("valid-organizer"), text));
        };
        let zones = Zones::of(&calendar);
        let instant = |name: &str| request.property(name).and_then(Time::of).map(|time| zones.resolve(&time));
        let range = instant("DTSTART").zip(instant("DTEND")).map(|(start, end)| Range { start, end });
        let range =
            range.filter(|it| (1..=FREE_BUSY_DAYS_MAX * DAY_SECONDS).contains(&it.end.saturating_sub(it.start)));
        let range =
            range.ok_or_else(|| invalid(&format!("DTEND must follow DTSTART within {FREE_BUSY_DAYS_MAX} days.")))?;
        let recipients = Vec::from_iter(request.all("ATTENDEE").map(|attendee| attendee.value().to_owned()));
        if recipients.is_empty() {
            return Err(invalid("The request names no attendee."));
        }
        if recipients.len() > FREE_BUSY_ATTENDEES_MAX {
            let text = format!("A request for busy time has at most {FREE_BUSY_ATTENDEES_MAX} attendees.");
            return Err(Error::precondition(403, Name::caldav("max-attendees-per-instance"), text));
        }
        let attendees = request.all("ATTENDEE").map(|attendee| itip::address(attendee).unwrap_or_default()).collect();
        let uid = request.value("UID").unwrap_or("free-busy").to_owned();
        Ok(FreeBusyRequest { organizer, attendees, range, recipients, uid })
    }

    /// `answers` are in the order of the attendees.
    pub fn response(&self, answers: Vec<Availability>, now: UnixMillis) -> Response {
        let element = |name: &'static str| Element::new(Name::caldav(name));
        let mut root = element("schedule-response");
        for (recipient, answer) in self.recipients.iter().zip(answers) {
            let (status, data) = match answer {
                Availability::Known(busy) => ("2.0;Success", Some(self.reply(recipient, &busy, now))),
                Availability::Unknown => ("3.7;Invalid calendar user", None),
                Availability::Unavailable => ("5.1;Service unavailable", None),
            };
            let response = element("response")
                .with(element("recipient").with(Element::href(recipient)))
                .with(element("request-status").with_text(status))
                .with_all(data.map(|data| element("calendar-data").with_text(&as_text(&data))));
            root = root.with(response);
        }
        Response::xml(200, &root)
    }

    fn reply(&self, recipient: &str, busy: &FreeBusy, now: UnixMillis) -> Vec<u8> {
        let mut reply = busy.component(self.range, seconds(now));
        reply.set(Property::new("UID", &self.uid));
        reply.set(Property::new("ORGANIZER", &format!("mailto:{}", self.organizer)));
        reply.set(Property::new("ATTENDEE", recipient));
        Component { components: vec![reply], ..itip::calendar(Method::Reply) }.write()
    }
}

/// When `context.owner` is busy, by their opaque calendars: all for a colleague, or else those on which the user has
/// any right. `None` if the user has a right on none.
pub fn busy(store: &dyn Store, context: &Context, range: Range, is_colleague: bool) -> Result<Option<FreeBusy>, Error> {
    let (rows, account, span) = (store.rows(), store.account(), Span { start: range.start, end: range.end });
    let mut found: Option<FreeBusy> = None;
    for calendar in collection::own(store, Service::Calendars)? {
        if !is_colleague && context.is_guest() {
            let sharing = record::sharing(store, Service::Calendars, &calendar.id)?;
            if sharing.value.rights_of(context.user.account, &context.access).is_none() {
                continue;
            }
        }
        let busy = found.get_or_insert_default();
        if calendar.is_transparent {
            continue;
        }
        let timezone = calendar.timezone.as_ref().and_then(|text| Component::parse(text.as_bytes()).ok());
        for id in dav::overlapping(rows, account, Kind::EVENT, &calendar.id, span)? {
            let Some(stored) = dav::resource(rows, account, Kind::EVENT, &id)? else { continue };
            let object = Object::parse(&store.content(&stored.resource.body)?)?;
            let zones = Zones::of(&object.calendar).with_floating(timezone.as_ref());
            let own = Details::of(&stored).own_addresses(&object, &context.owner.addresses);
            let is_own = |address: &str| own.iter().any(|own| own == address);
            busy.add(&object, &zones, range, &is_own, &mut Budget::default())?;
        }
    }
    Ok(found)
}

/// Answers a POST to the outbox from the user's own account alone, for a caller that asks no others.
pub fn post(store: &dyn Store, context: &Context, body: &[u8]) -> Result<Response, Error> {
    let request = FreeBusyRequest::parse(context, body)?;
    let own = busy(store, context, request.range, false)?;
    let answer = |address: &String| match own.as_ref().filter(|_| context.owner.addresses.contains(address)) {
        Some(busy) => Availability::Known(busy.clone()),
        None => Availability::Unknown,
    };
    Ok(request.response(request.attendees.iter().map(answer).collect(), context.now))
}
