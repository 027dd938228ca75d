//! A meeting that is filed in a calendar of another account, by MOVE or by a DELETE and a PUT.
//!
//! Answers go to the organiser's account, and attendees take changes of a UID from one organiser only. If Ann moves
//! her meeting into Bob's calendar, it therefore becomes a meeting of Bob's with another UID: he invites, and the
//! deletion of her copy cancels hers. An invitation cannot leave the account that its organiser writes to.
//!
//! No plan spans two accounts. The caller asks the account that the meeting comes from, and passes the answer to the
//! PUT in its headers.

use super::deleted;
use super::target::Target;
use crate::collection::{self, Rights};
use crate::context::Context;
use crate::error::Error;
use crate::path::{Path, Segment, Service, User};
use crate::request::{Headers, Method, Request};
use crate::resource::{Details, etag, hash_of, served, uid_key};
use crate::store::Store;
use crate::xml::Name;
use bytes::Bytes;
use model::mailbox::dav;
use model::mailbox::journal::Kind;
use model::{AccountId, hex};
use protocols_ical::content::Property;
use protocols_ical::itip::{self, Role};
use protocols_ical::object::Object;

/// What a PUT that creates a resource does with a meeting of another account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refiling {
    /// The calendar's owner becomes its organiser.
    TakeOver,
    /// It stays where it is, and the PUT is refused.
    Stays,
    /// The PUT is refused, but the client has deleted the invitation already. The caller stores it again.
    Returns,
}

/// A PUT that may bring a meeting from another account.
pub struct Suspect {
    /// An address of that account.
    pub origin: String,
    uid: String,
    is_invitation: bool,
}

/// A MOVE or COPY to another account. The PUT comes first, so that a failure loses nothing.
pub struct Crossing {
    pub put: Request,
    pub delete: Option<Request>,
}

impl Suspect {
    pub fn of(context: &Context, request: &Request) -> Option<Suspect> {
        let object = creates_event(request).then(|| Object::parse(&request.body).ok())??;
        let organizer = itip::organizer(&object).filter(|it| !context.owner.addresses.contains(it))?;
        if !has_guests(&object) || itip::is_past(&object, context.seconds()) {
            return None;
        }

        let role = itip::role(&object, &itip::invited_as(&object, &context.user.addresses));
        // SCHEDULE-STATUS never travels in a message, so only an organiser's own copy has it for attendees.
        let is_organizers_copy = attendees(&object).any(|line| line.parameter("SCHEDULE-STATUS").is_some());
        let (origin, is_invitation) = match role {
            Some(Role::Organizer) if is_sent_by_client(&object) => return None,
            Some(Role::Organizer) => (organizer, false),
            _ if is_organizers_copy => (organizer, false),
            Some(Role::Attendee) if context.is_guest() => (context.user.address.clone(), true),
            _ => return None,
        };
        Some(Suspect { origin, uid: object.uid, is_invitation })
    }

    /// `store` and `context` are those of the origin. `None` if the meeting does not come from there.
    pub fn judge(&self, store: &dyn Store, context: &Context) -> Result<Option<Refiling>, Error> {
        let mut calendars = collection::list(store, context, Service::Calendars)?;
        calendars.retain(|calendar| calendar.require(Rights::Write).is_ok());

        let mut is_stored = false;
        for calendar in &calendars {
            let key = uid_key(&self.uid);
            is_stored |= dav::by_uid(store.rows(), store.account(), Kind::EVENT, &calendar.id, key)?.is_some();
        }
        if !is_stored && (calendars.is_empty() || deleted::last_sent(store, &self.uid)?.is_none()) {
            return Ok(None);
        }

        Ok(Some(match (self.is_invitation, is_stored) {
            // It may be a mere copy, for which nobody must be invited.
            (_, true) => Refiling::Stays,
            (true, false) => Refiling::Returns,
            (false, false) => Refiling::TakeOver,
        }))
    }
}

/// Whether [`Suspect::of`] can find anything. It does not parse.
pub fn creates_event(request: &Request) -> bool {
    let Headers { if_match, if_schedule_tag_match, .. } = &request.headers;
    let is_event = request.method == Method::Put && matches!(request.path, Path::Resource(Service::Calendars, ..));
    is_event && if_match.is_none() && if_schedule_tag_match.is_none()
}

/// The PUT for [`Refiling::Returns`], into the user's default calendar. It takes back the answer DECLINED.
pub fn returning(user: AccountId, refused: &Request) -> Request {
    let segment = Segment::Own(Service::Calendars.default_id().to_owned());
    let name = format!("{}.ics", hex::encode(&hash_of(&refused.body).0[..16]));
    let path = Path::Resource(Service::Calendars, User::Id(user), segment, name);

    let headers = Headers { accept_language: refused.headers.accept_language.clone(), ..Headers::default() };
    Request { method: Method::Put, path, headers, body: refused.body.clone() }
}

/// The destination of a MOVE or COPY, if it is in another account than the source.
pub fn foreign_destination(user: AccountId, request: &Request) -> Option<&Path> {
    let is_transfer = matches!(request.method, Method::Move | Method::Copy);
    let destination = request.headers.destination.as_ref().filter(|_| is_transfer)?;
    (destination.owner().unwrap_or(user) != request.path.owner().unwrap_or(user)).then_some(destination)
}

/// Reads the source of a request that has a [`foreign_destination`].
pub fn crossing(store: &dyn Store, context: &Context, request: &Request) -> Result<Crossing, Error> {
    let is_move = request.method == Method::Move;
    let from = Target::find(store, context, &request.path)?.ok_or_else(Error::not_found)?;
    let (collection, source) = (&from.collection, from.stored.as_ref().ok_or_else(Error::not_found)?);
    if is_move {
        collection.require(Rights::Write)?;
    }
    from.check_not_private(store)?;
    from.check_headers(&request.headers)?;

    let path = match &request.headers.destination {
        Some(path @ Path::Resource(service, ..)) if service.resource_kind() == collection.kind => path.clone(),
        _ => return Err(Error::Status(403, "The resource cannot be stored at this destination.".into())),
    };
    let body = served(store, context, collection, source)?;
    let mut refiling = None;
    if collection.kind == Kind::EVENT {
        let object = Object::parse(&body)?;
        refiling = on_leaving(context, &object, &Details::of(source));
    }
    if refiling == Some(Refiling::Stays) || (refiling.is_some() && !is_move) {
        return Err(stays());
    }

    let plain = Headers { accept_language: request.headers.accept_language.clone(), ..Headers::default() };
    let if_none_match = (!request.headers.overwrite).then(|| "*".to_owned());
    let headers = Headers { if_none_match, refiling, ..plain.clone() };
    let put = Request { method: Method::Put, path, headers, body };

    let if_match = Some(etag(collection, &source.resource.body.hash, source.changed));
    let headers = Headers { if_match, ..plain };
    let delete = Request { method: Method::Delete, path: request.path.clone(), headers, body: Bytes::new() };
    Ok(Crossing { put, delete: is_move.then_some(delete) })
}

fn on_leaving(context: &Context, object: &Object, details: &Details) -> Option<Refiling> {
    let role = itip::role(object, &details.own_addresses(object, &context.owner.addresses))?;
    if !has_guests(object) || itip::is_past(object, context.seconds()) {
        return None;
    }
    Some(if role == Role::Organizer && !is_sent_by_client(object) { Refiling::TakeOver } else { Refiling::Stays })
}

/// What a PUT stores in place of `sent`, if the calendar's owner takes the meeting over.
pub(super) fn taken_over(
    context: &Context,
    target: &Target<'_>,
    headers: &Headers,
    sent: &Object,
) -> Result<Option<Object>, Error> {
    // It is derived, so that a repeated request makes no second meeting.
    let uid = hex::encode(&hash_of(format!("{} {}", context.owner.account.0, sent.uid).as_bytes()).0[..16]);
    match (&target.stored, headers.refiling) {
        (Some(stored), _) if stored.resource.uid == Some(uid_key(&uid)) => {}
        (None, Some(Refiling::TakeOver)) => {}
        (None, Some(Refiling::Stays | Refiling::Returns)) => return Err(stays()),
        _ => return Ok(None),
    }

    let (mut object, organizer) = (sent.clone(), context.organizer());
    let is_present = |address: String| [&context.owner, &context.user].iter().any(|it| it.addresses.contains(&address));
    for instance in object.instances_mut() {
        instance.set(Property::text("UID", &uid));
        instance.set(organizer.clone());
        for line in instance.all_mut("ATTENDEE") {
            line.set_parameter("SCHEDULE-STATUS", None);
            if !itip::address(line).is_some_and(is_present) {
                line.set_parameter("PARTSTAT", Some("NEEDS-ACTION"));
                line.set_parameter("RSVP", Some("TRUE"));
            }
        }
    }
    Ok(Some(Object::new(object.calendar)?))
}

fn attendees(object: &Object) -> impl Iterator<Item = &Property> {
    object.instances().flat_map(|instance| instance.all("ATTENDEE"))
}

fn has_guests(object: &Object) -> bool {
    let organizer = itip::organizer(object);
    itip::attendees(object).into_iter().any(|address| Some(address) != organizer)
}

/// The server could not cancel what a client has sent.
fn is_sent_by_client(object: &Object) -> bool {
    attendees(object).any(|line| line.parameter("SCHEDULE-AGENT").is_some_and(|it| it.eq_ignore_ascii_case("CLIENT")))
}

fn stays() -> Error {
    let text = "This meeting must stay in the calendars of its account, where its updates and answers arrive.";
    Error::precondition(403, Name::caldav("unique-scheduling-object-resource"), text)
}
