//! A stored event as one user sees it, and the ids of events and their occurrences.

use super::Access;
use crate::error::MethodError;
use model::mailbox::dav::{self, Stored};
use model::mailbox::journal::Kind;
use protocols_dav::{Collection, Details, Error, resource};
use protocols_ical::content::{Component, Property};
use protocols_ical::itip::{self, Role};
use protocols_ical::object::{ComponentKind, Object};
use protocols_ical::zone::{self, Zones};

pub struct Event<'a> {
    pub calendar: &'a Collection,
    pub stored: Stored,
    /// As CalDAV serves it to the user.
    pub object: Object,
    /// The addresses of the calendar's owner, in whose name guests act.
    pub own: Vec<String>,
    is_concealed: bool,
}

impl<'a> Event<'a> {
    /// By the id of its resource; `None` unless that is a readable event in one of `calendars`.
    pub fn load(access: &Access<'_>, calendars: &'a [Collection], id: &[u8]) -> Result<Option<Event<'a>>, Error> {
        let Access { store, context, .. } = *access;
        let Some(stored) = dav::resource(store.rows(), store.account(), Kind::EVENT, id)? else { return Ok(None) };
        let Some(calendar) = calendars.iter().find(|it| it.id == stored.resource.collection) else { return Ok(None) };
        let (object, is_concealed) = match resource::served_event(store, context, calendar, &stored) {
            Ok(served) if served.0.kind == ComponentKind::Event => served,
            Err(Error::Unavailable) => return Err(Error::Unavailable),
            Ok(_) | Err(_) => return Ok(None),
        };
        let details = Details::of(&stored);
        let mut own = details.own_addresses(&object, &context.owner.addresses);
        // Who attends by a mask is no other attendee: an answer for both would tell the organiser whose mask it is.
        if let Some(unlisted) = details.scheduled_as.filter(|address| !context.owner.addresses.contains(address))
            && itip::role(&object, std::slice::from_ref(&unlisted)) == Some(Role::Attendee)
            && itip::role(&object, &own) != Some(Role::Organizer)
        {
            own = vec![unlisted];
        }
        Ok(Some(Event { calendar, stored, object, own, is_concealed }))
    }

    /// Its ETag, without the quotes.
    pub fn version(&self) -> String {
        resource::etag(self.calendar, &self.stored.resource.body.hash, self.stored.changed).replace('"', "")
    }

    pub fn may_edit(&self) -> bool {
        let is_invitee = itip::role(&self.object, &self.own) == Some(Role::Attendee);
        self.calendar.may_write() && !self.is_concealed && !is_invitee
    }

    /// `floating` is a result of [`floating_zone`].
    pub fn zones(&self, floating: &Component) -> Zones {
        Zones::of(&self.object.calendar).with_floating(Some(floating))
    }
}

/// Of the resource with this id, which is hexadecimal text, or of the occurrence with this key.
pub fn id(resource: &[u8], key: Option<&str>) -> String {
    let resource = String::from_utf8_lossy(resource);
    key.map_or_else(|| format!("E{resource}"), |key| format!("E{resource}-{key}"))
}

/// The reverse of [`id`].
pub fn parse_id(id: &str) -> Option<(&[u8], Option<&str>)> {
    let rest = id.strip_prefix('E')?;
    let (resource, key) = rest.split_once('-').map_or((rest, None), |(resource, key)| (resource, Some(key)));
    Some((resource.as_bytes(), key))
}

/// A VCALENDAR that names the zone of the argument `timeZone`, in which dates and floating times are read.
pub fn floating_zone(name: Option<&str>) -> Result<Component, MethodError> {
    let name = name.unwrap_or("Etc/UTC");
    if !zone::is_known(name) {
        return Err(MethodError::invalid_arguments(format!("unknown time zone {name}")));
    }
    let zone = Component { properties: vec![Property::text("TZID", name)], ..Component::new("VTIMEZONE") };
    Ok(Component { components: vec![zone], ..Component::new("VCALENDAR") })
}
