//! A received iTIP message: read, cleaned of what only its recipient may set, and checked against its sender.

use super::answers::{self, Answer};
use super::history::History;
use super::message::{self, Method};
use super::party;
use super::reason::Reason;
use super::series::Series;
use super::update::{self, Update};
use crate::attached::Attached;
use crate::content::Property;
use crate::object::Object;
use crate::recurrence::{self, edit};
use crate::time::{Form, Time};
use crate::zone::Zones;

#[derive(Clone, Debug)]
pub struct Incoming {
    pub method: Method,
    /// With its METHOD, and without alarms and scheduling parameters.
    pub object: Object,
}

impl Incoming {
    pub fn parse(bytes: &[u8]) -> Result<Incoming, Reason> {
        Incoming::of(&Attached::read(bytes)?)
    }

    pub fn of(attached: &Attached) -> Result<Incoming, Reason> {
        let mut methods = [Method::Request, Method::Cancel, Method::Reply].into_iter();
        let method = methods.find(|it| it.name() == attached.method).ok_or(Reason::UnsupportedMethod)?;
        // Without one of its exceptions, a series would show a wrong time.
        if let Some(fault) = &attached.fault {
            return Err(fault.clone().into());
        }
        let [object] = attached.objects.as_slice() else { return Err(Reason::Invalid) };

        let mut object = object.clone();
        object.calendar.set(Property::new("METHOD", method.name()));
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
            && party::organizer(&self.object).is_none_or(|named| party::organizer_names(stored).contains(&named))
    }

    /// Old versions of Exchange name an occurrence by the midnight before it. It then gets the time of the series.
    pub fn align(&mut self, stored: &Object) {
        let series = Series::of(stored);
        let Some(start) = stored.master().and_then(|master| Time::of(master.property("DTSTART")?)) else { return };
        let zones = Zones::of(&stored.calendar);

        for line in self.object.instances_mut().filter_map(|instance| instance.property_mut("RECURRENCE-ID")) {
            let Some(named) = Time::of(line).filter(|it| it.form != Form::Date && it.local == it.local.start_of_day())
            else {
                continue;
            };
            let meant = Time { local: named.local.date().to_datetime(start.local.time()), form: start.form.clone() };
            let exists = |time: &Time| series.derive(Some(zones.resolve(time))).is_some();
            if !exists(&named) && exists(&meant) {
                let range = line.parameter("RANGE").map(str::to_owned);
                *line = meant.property("RECURRENCE-ID");
                line.set_parameter("RANGE", range.as_deref());
            }
        }
    }

    /// Applies a REQUEST or CANCEL to the object that it [concerns](Self::concerns), or makes a new one.
    ///
    /// `sender` are the authenticated addresses. One must be the organiser's, or have sent an invitation that the user
    /// has answered: iCloud and booking systems write from an address of their own. SENT-BY counts for nothing, since
    /// anyone can write it.
    pub fn update(
        &self,
        stored: Option<&Object>,
        sender: &[String],
        own: &[String],
        history: &History,
    ) -> Result<Update, Reason> {
        let entitled = match stored {
            Some(stored) => [party::organizer_names(stored), history.inviters()].concat(),
            None => Vec::from_iter(party::organizer(&self.object)),
        };
        if !entitled.iter().any(|address| sender.contains(address)) {
            return Err(Reason::NotOrganizer);
        }
        self.apply_to(stored, own, history)
    }

    /// As [`Self::update`], on the user's word.
    pub fn apply_to(&self, stored: Option<&Object>, own: &[String], history: &History) -> Result<Update, Reason> {
        if party::organizer(&self.object).is_some_and(|organizer| own.contains(&organizer)) {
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

    /// The attendee who answers in a REPLY.
    pub fn respondent(&self) -> Option<String> {
        self.respondent_line().and_then(party::address)
    }

    fn respondent_line(&self) -> Option<&Property> {
        self.object.instances().find_map(|instance| instance.property("ATTENDEE"))
    }

    /// Applies a REPLY on the organiser's word: as the answer of `attendee`, or else of its respondent, who becomes an
    /// attendee if need be.
    pub fn answer_for(&self, stored: &Object, attendee: Option<&str>, history: &mut History) -> Result<Object, Reason> {
        let named = self.respondent().ok_or(Reason::NotAttendee)?;
        let address = attendee.map_or_else(|| named.clone(), str::to_owned);
        let mut reply = self.clone();
        for line in reply.object.instances_mut().flat_map(|instance| instance.all_mut("ATTENDEE")) {
            if party::address(line).as_ref() == Some(&named) {
                line.set_value(&format!("mailto:{address}"));
            }
        }

        let is_new = attendee.is_none() && !party::attendees(stored).contains(&named);
        let stored = if is_new { self.with_respondent(stored)? } else { stored.clone() };
        let (object, _) = reply.answer(&stored, &[address], history)?;
        for instance in
            Series::about(&self.object, &Series::of(&stored)).instances.values().filter(|_| attendee.is_some())
        {
            history.note_reply(&named, instance.key, instance.version);
        }
        Ok(object)
    }

    /// Whether [`Self::answer_for`] has taken this REPLY, or a later one, for the answer of another attendee.
    pub fn is_recorded(&self, stored: &Object, history: &History) -> bool {
        let (named, reply) = (self.respondent().unwrap_or_default(), Series::about(&self.object, &Series::of(stored)));
        reply.instances.values().all(|instance| history.reply(&named, instance.key) >= Some(instance.version))
    }

    /// The respondent is invited to the series, or to the occurrences that they have answered.
    fn with_respondent(&self, stored: &Object) -> Result<Object, Reason> {
        let mut line = self.respondent_line().ok_or(Reason::NotAttendee)?.clone();
        line.set_parameter("PARTSTAT", None);
        let (series, zones, mut object) = (Series::of(stored), Zones::of(&stored.calendar), stored.clone());

        if self.object.master().is_some() {
            object.instances_mut().for_each(|instance| instance.properties.push(line.clone()));
            return Ok(object);
        }
        let instants = Vec::from_iter(Series::about(&self.object, &series).instances.into_keys().flatten());
        if instants.len() > series.room().max(1) {
            return Err(Reason::TooManyExceptions);
        }
        for instant in instants {
            let at = edit::detach(&mut object, &zones, &series.time(instant)).map_err(|_| Reason::UnknownEvent)?;
            object.calendar.components.get_mut(at).into_iter().for_each(|it| it.properties.push(line.clone()));
        }
        Ok(object)
    }
}
