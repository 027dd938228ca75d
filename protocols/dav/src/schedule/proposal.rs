//! An attendee's proposal of another time (RFC 5546 section 3.2.7). Only its time counts, and only the organiser's
//! word applies it.

use super::copies::{self, Found};
use super::standing::Standing;
use super::{imip, operation, seconds};
use crate::context::Context;
use crate::error::Error;
use crate::plan::Plan;
use crate::request::Headers;
use crate::resource::Details;
use crate::store::Store;
use protocols_ical::attached::Attached;
use protocols_ical::content::{Component, Property};
use protocols_ical::itip::{self, History};
use protocols_ical::object::{Object, empty_calendar};
use protocols_ical::recurrence::edit::{self, Times};
use protocols_ical::time::{Form, format_utc};
use protocols_ical::zone::Zones;

/// What a refusal repeats of the proposal (RFC 5546 section 3.2.8).
const REPEATED: [&str; 6] = ["UID", "SEQUENCE", "RECURRENCE-ID", "DTSTART", "DTEND", "DURATION"];

pub(super) struct Proposal {
    object: Object,
    times: Times,
    proposer: Option<String>,
}

impl Proposal {
    /// `None` unless it is a COUNTER with a time. It may list all attendees, of whom the `sender` is then the proposer.
    pub fn of(attached: &Attached, sender: Option<&str>) -> Option<Proposal> {
        let object = attached.objects.first().filter(|_| attached.method == "COUNTER")?;
        let times = Times::of(object.instances().next()?, &Zones::of(&object.calendar))?;

        let mut attendees = itip::attendees(object);
        attendees.retain(|address| itip::organizer(object).as_ref() != Some(address));
        let sole = attendees.first().filter(|_| attendees.len() == 1);
        let proposer = sole.or(sender.and_then(|sender| attendees.get(sender))).cloned();
        Some(Proposal { object: object.clone(), times, proposer })
    }

    pub fn uid(&self) -> &str {
        &self.object.uid
    }

    pub fn proposer(&self) -> Option<String> {
        self.proposer.clone()
    }

    pub fn occurrence(&self, stored: &Object) -> Option<i64> {
        itip::sole_occurrence(&self.object, stored)
    }

    /// Also says whether it can be accepted or declined here.
    pub fn compare(&self, found: &Found<'_>) -> (Standing, bool) {
        let history = History(Details::of(&found.stored).replies);
        let Some((mut object, at)) = self.detached(&found.object) else { return (Standing::Differs, false) };
        let Some(event) = object.calendar.components.get_mut(at) else { return (Standing::Differs, false) };

        let (zones, own_zones) = (Zones::of(&found.object.calendar), Zones::of(&self.object.calendar));
        let span = |times: &Times, zones: &Zones| (zones.resolve(&times.start), times.end(zones));
        if Times::of(event, &zones).is_some_and(|stored| span(&stored, &zones) == span(&self.times, &own_zones)) {
            return (Standing::Same, false);
        }
        if itip::is_cancelled(event) {
            return (Standing::Cancelled, false);
        }

        let is_declined = self.proposer().is_some_and(|it| history.is_declined(&it, itip::latest(&self.object)));
        let is_outdated = itip::version(event).0 > itip::latest(&self.object).0;
        if is_declined || is_outdated { (Standing::Newer, false) } else { (Standing::Differs, true) }
    }

    /// Moves the meeting, which asks all attendees again.
    pub fn accept(
        &self,
        store: &dyn Store,
        context: &Context,
        found: &Found<'_>,
        plan: &mut Plan,
    ) -> Result<(), Error> {
        let (zones, own_zones) = (Zones::of(&found.object.calendar), Zones::of(&self.object.calendar));
        let (mut object, at) = self.detached(&found.object).ok_or_else(Error::not_found)?;
        let event = object.calendar.components.get_mut(at).ok_or_else(Error::not_found)?;

        // The meeting keeps its zone.
        let mut times = self.times.clone();
        if matches!(times.start.form, Form::Utc | Form::Zoned(_)) {
            let form = Times::of(event, &zones).map(|stored| stored.start.form);
            let form = form.filter(|form| matches!(form, Form::Zoned(_))).unwrap_or(Form::Utc);
            times.start.local = zones.local(own_zones.resolve(&times.start), &form);
            times.start.form = form;
        }
        times.write(event, &zones);

        let old = Some((&found.stored, &found.object));
        let scheduled = operation::put(store, context, found.calendar, old, &object, &Headers::default(), plan)?;
        let object = scheduled.object.unwrap_or(object);
        let (name, bytes) = (&found.stored.resource.name, copies::readable(&object)?);
        plan.put_event(store, found.calendar, name, Some(&found.stored), &object, bytes, &scheduled.details)
    }

    /// Tells the proposer, and remembers that.
    pub fn decline(
        &self,
        store: &dyn Store,
        context: &Context,
        found: &Found<'_>,
        plan: &mut Plan,
    ) -> Result<(), Error> {
        let refused = || Error::Status(403, "No answer can be sent to the proposer.".to_owned());
        let to = self.proposer().filter(|to| imip::is_deliverable(context, to)).ok_or_else(refused)?;
        let from = itip::organizer(&found.object).ok_or_else(refused)?;
        plan.messages.push(imip::declined_proposal(store, context, &from, &to, &self.refusal(context, &from, &to)));

        let mut details = Details::of(&found.stored);
        let mut history = History(details.replies);
        history.note_declined(&to, itip::latest(&self.object));
        details.replies = history.0;
        let (name, bytes) = (&found.stored.resource.name, store.content(&found.stored.resource.body)?);
        plan.put_event(store, found.calendar, name, Some(&found.stored), &found.object, bytes, &details)
    }

    /// It tells nothing that the proposal did not: its sender may be a stranger.
    fn refusal(&self, context: &Context, from: &str, to: &str) -> Component {
        let mut event = Component::new("VEVENT");
        for source in self.object.instances().take(1) {
            let names = REPEATED.iter().chain(&["SUMMARY"]);
            event.properties.extend(names.filter_map(|name| source.property(name)).cloned());
        }
        event.set(Property::new("DTSTAMP", &format_utc(seconds(context.now))));
        event.set(Property::new("ORGANIZER", &format!("mailto:{from}")));
        event.set(Property::new("ATTENDEE", &format!("mailto:{to}")));

        let mut calendar = empty_calendar();
        calendar.set(Property::new("METHOD", "DECLINECOUNTER"));
        calendar.components.extend(self.object.calendar.children("VTIMEZONE").cloned().chain([event]));
        calendar
    }

    /// The stored object with a component that describes only what the proposal is about, and that one's index. `None`
    /// for a whole series, whose rule the organiser has to change.
    fn detached(&self, stored: &Object) -> Option<(Object, usize)> {
        let mut object = stored.clone();
        let at = match self.occurrence(stored).and_then(|instant| itip::occurrence_at(stored, instant)) {
            Some(id) => edit::detach(&mut object, &Zones::of(&stored.calendar), &id).ok()?,
            None => {
                let is_single = |master: &&Component| master.property("RRULE").or(master.property("RDATE")).is_none();
                edit::position(stored, stored.master().filter(is_single)?)?
            }
        };
        Some((object, at))
    }
}
