//! A received iTIP message: read, cleaned of what only its recipient may set, and checked against its sender.

use super::answers::{self, Answer};
use super::history::History;
use super::message::{self, Method};
use super::party;
use super::reason::Reason;
use super::series::Series;
use super::update::{self, Update};
use crate::ical::content::Component;
use crate::ical::object::Object;
use crate::ical::recurrence;
use crate::limits::ical::RESOURCE_BYTES_MAX;

#[derive(Clone, Debug)]
pub struct Incoming {
    pub method: Method,
    /// With its METHOD, and without alarms and scheduling parameters.
    pub object: Object,
}

impl Incoming {
    pub fn parse(bytes: &[u8]) -> Result<Incoming, Reason> {
        if bytes.len() > RESOURCE_BYTES_MAX {
            return Err(Reason::Full);
        }
        let calendar = Component::parse(bytes)?;
        let name = calendar.value("METHOD").unwrap_or_default().trim();
        let mut methods = [Method::Request, Method::Cancel, Method::Reply].into_iter();
        let method = methods.find(|it| it.name().eq_ignore_ascii_case(name)).ok_or(Reason::UnsupportedMethod)?;
        let mut object = Object::new(calendar)?;
        object.instances_mut().for_each(message::strip);
        if !party::is_schedulable(&object) {
            return Err(Reason::UnsupportedMethod);
        }
        // Exchange leaves the organiser out of some replies.
        if !party::has_one_organizer(&object) || (method != Method::Reply && party::organizer(&object).is_none()) {
            return Err(Reason::Invalid);
        }
        if Series::of(&object).is_crowded() {
            return Err(Reason::Full);
        }
        recurrence::check(&object)?;
        Ok(Incoming { method, object })
    }

    /// Whether it is about this stored object of its UID. `own` are the recipient's addresses.
    pub fn concerns(&self, stored: &Object, own: &[String]) -> bool {
        let Some(organizer) = party::organizer(stored) else { return false };
        stored.kind.name() == self.object.kind.name()
            && own.contains(&organizer) == (self.method == Method::Reply)
            && party::organizer(&self.object).is_none_or(|named| named == organizer)
    }

    /// Applies a REQUEST or CANCEL to the object that it [concerns](Self::concerns), or makes a new one.
    /// `sender` are the authenticated addresses. SENT-BY counts for nothing, since anyone can write it.
    pub fn update(
        &self,
        stored: Option<&Object>,
        sender: &[String],
        own: &[String],
        history: &History,
    ) -> Result<Update, Reason> {
        let organizer = party::organizer(&self.object).filter(|it| sender.contains(it)).ok_or(Reason::NotOrganizer)?;
        if own.contains(&organizer) {
            return Err(Reason::OwnEvent);
        }
        let own = party::invited_as(stored.unwrap_or(&self.object), own);
        let own = party::invited_as(&self.object, &own);
        match self.method {
            Method::Request => update::request(stored, &self.object, &own, history),
            Method::Cancel => update::cancel(stored, &self.object, &own),
            Method::Reply => Err(Reason::UnsupportedMethod),
        }
    }

    /// Applies a REPLY to the object that it [concerns](Self::concerns). Also returns the answers that count, even if
    /// the object had them already.
    pub fn answer(
        &self,
        stored: &Object,
        sender: &[String],
        history: &mut History,
    ) -> Result<(Object, Vec<Answer>), Reason> {
        answers::record(stored, answers::of_reply(stored, &self.object, sender)?, history)
    }
}
