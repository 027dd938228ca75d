//! Reads an account's events near the present for the reminders that are due, and for the time of the next. Only
//! events that mention such an alarm are parsed. Blocks.

use super::letter;
use super::trigger::{self, Triggers};
use crate::delivery::plan::caused_by;
use crate::limits::alarms::{ALARM_HORIZON, ALARM_RESCAN_WAIT};
use model::mailbox::dav::{self, Span, Stored};
use model::mailbox::deliver::has_delivered;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::object;
use model::mailbox::row::seconds;
use model::{MessageId, UnixMillis};
use protocols_dav::limits::dav::STEPS_PER_REQUEST_MAX;
use protocols_dav::{Collection, Details, Error, Person, Store, collection, schedule};
use protocols_ical::content::{Component, Property};
use protocols_ical::object::Object;
use protocols_ical::recurrence::Budget;
use protocols_ical::zone::{self, Zones};
use serde_json::Value;

/// The id of webmail's preferences among the account's settings.
const PREFERENCES: &[u8] = b"page";

#[derive(Default)]
pub struct Scan {
    /// The messages that are due and not yet delivered.
    pub reminders: Vec<(MessageId, String)>,
    /// When to scan again; `None` for an account without events.
    pub next: Option<UnixMillis>,
}

struct Scanner<'a> {
    store: &'a dyn Store,
    owner: &'a Person,
    /// UTC seconds, as is `next`.
    now: i64,
    next: i64,
    wanted: usize,
    reminders: Vec<(MessageId, String)>,
    steps: u64,
}

/// Returns at most `wanted` reminders, and none that exceed the quota.
pub fn scan(store: &dyn Store, owner: &Person, now: UnixMillis, wanted: usize) -> Result<Scan, Error> {
    if journal::kind(store.rows(), store.account(), Kind::EVENT)?.count == 0 {
        return Ok(Scan::default());
    }

    let now = seconds(now);
    let next = now + ALARM_HORIZON.as_secs() as i64;
    let mut scanner = Scanner { store, owner, now, next, wanted, reminders: Vec::new(), steps: 0 };
    for calendar in collection::writable(store)? {
        scanner.calendar(&calendar)?;
    }
    Ok(Scan { reminders: scanner.reminders, next: Some(millis(scanner.next)) })
}

impl Scanner<'_> {
    fn calendar(&mut self, calendar: &Collection) -> Result<(), Error> {
        let (rows, account) = (self.store.rows(), self.store.account());
        let near = trigger::near(self.now);
        for id in dav::overlapping(rows, account, Kind::EVENT, &calendar.id, Span { start: near.start, end: near.end })?
        {
            if self.steps > STEPS_PER_REQUEST_MAX {
                break;
            }
            let Some(stored) = dav::resource(rows, account, Kind::EVENT, &id)? else { continue };
            // A body that is being repaired must not hold up the other reminders.
            let Ok(bytes) = self.store.content(&stored.resource.body) else {
                self.next = self.next.min(self.now + ALARM_RESCAN_WAIT.as_secs() as i64);
                continue;
            };
            if trigger::is_mentioned(&bytes)
                && let Ok(object) = Object::parse(&bytes)
            {
                self.event(calendar, &stored, &object)?;
            }
        }
        Ok(())
    }

    fn event(&mut self, calendar: &Collection, stored: &Stored, object: &Object) -> Result<(), Error> {
        let home = home_zone(self.store, calendar)?;
        let zones = Zones::of(&object.calendar).with_floating(home.as_ref());
        let own = Details::of(stored).own_addresses(object, &self.owner.addresses);

        let mut budget = Budget::default();
        let Triggers { due, next } = trigger::triggers(object, &zones, &own, self.now, &mut budget);
        self.steps += Budget::default().left() - budget.left();
        self.next = next.map_or(self.next, |next| next.min(self.next));

        let Some((at, occurrence)) = due.filter(|_| self.reminders.len() < self.wanted) else { return Ok(()) };
        let id = caused_by(MessageId::new(millis(at), [0; 10]), self.owner.account, ("alarm", &object.uid));
        // An event may be in two calendars.
        if self.reminders.iter().any(|(other, _)| *other == id)
            || has_delivered(self.store.rows(), id, self.owner.account)?
        {
            return Ok(());
        }

        let home_name = home.as_ref().and_then(|home| zone::name_of(home.children("VTIMEZONE").next()?));
        let (heading, start) = schedule::reminder_words(self.store, &letter::start(&occurrence, &zones, home_name))?;
        let text = letter::write(&self.owner.address, id, occurrence.component, heading, &start);
        if self.store.room()?.is_none_or(|room| room >= text.len() as u64) {
            self.reminders.push((id, text));
        }
        Ok(())
    }
}

/// A VCALENDAR with the zone of dates and floating times: the calendar's own, or else that of the owner's webmail.
fn home_zone(store: &dyn Store, calendar: &Collection) -> Result<Option<Component>, Error> {
    if let Some(own) = calendar.timezone.as_ref().and_then(|text| Component::parse(text.as_bytes()).ok()) {
        return Ok(Some(own));
    }

    let row = object(store.rows(), store.account(), Kind::SETTINGS, PREFERENCES)?;
    let preferences: Value = row.and_then(|row| serde_json::from_slice(&row.value).ok()).unwrap_or_default();
    let mut names = ["calendarZone", "deviceZone"].into_iter().filter_map(|key| preferences.get(key)?.as_str());
    Ok(names.find(|name| zone::is_known(name)).map(|name| {
        let zone = Component { properties: vec![Property::text("TZID", name)], ..Component::new("VTIMEZONE") };
        Component { components: vec![zone], ..Component::new("VCALENDAR") }
    }))
}

fn millis(seconds: i64) -> UnixMillis {
    UnixMillis::try_from(seconds).unwrap_or_default().saturating_mul(1000)
}
