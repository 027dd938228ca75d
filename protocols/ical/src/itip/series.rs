//! An object's instances by RECURRENCE-ID, and how two versions of it differ in meaning. Clients rewrite zones, rules
//! and defaults, and none of that is a change.

use super::history::{Key, Version};
use super::party::{self, NEEDS_ACTION};
use crate::content::{Component, Property};
use crate::limits::ical::{ATTENDEES_PER_INSTANCE_MAX, DERIVED_INSTANCES_MAX, RESOURCE_BYTES_MAX};
use crate::object::{ComponentKind, Object};
use crate::recurrence::{self, Budget};
use crate::time::{DAY_SECONDS, Duration, Form, Range, Time, format_utc, seconds};
use crate::zone::Zones;
use std::collections::{BTreeMap, BTreeSet};

/// What attendees are told about, beside times and each other.
const CONTENT: [&str; 14] = [
    "SUMMARY",
    "DESCRIPTION",
    "LOCATION",
    "STATUS",
    "URL",
    "ATTACH",
    "CONFERENCE",
    "GEO",
    "CLASS",
    "PRIORITY",
    "RESOURCES",
    "CONTACT",
    "COMMENT",
    "COMPLETED",
];
const DEFAULTS: [(&str, &str); 4] =
    [("STATUS", "CONFIRMED"), ("STATUS", NEEDS_ACTION), ("CLASS", "PUBLIC"), ("PRIORITY", "0")];

pub(super) struct Series<'a> {
    pub object: &'a Object,
    /// The address; empty if there is none.
    pub organizer: String,
    /// The master first.
    pub instances: BTreeMap<Key, Instance<'a>>,
    clock: Clock,
    rules: Rules,
}

pub(super) struct Instance<'a> {
    pub key: Key,
    pub component: &'a Component,
    pub version: Version,
    pub is_cancelled: bool,
    pub attendees: BTreeMap<String, &'a Property>,
    /// The attendees whom the server invites: none if the instance or its series is cancelled.
    pub invited: BTreeSet<String>,
    /// Sorted by name.
    pub content: Vec<(&'a str, String)>,
    pub start: Option<i64>,
    /// In seconds.
    pub length: i64,
    /// Whether its start is the same instant for every reader.
    pub is_anchored: bool,
}

/// How far an instance has changed. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    Nothing,
    /// Attendees are told.
    Text,
    /// SEQUENCE rises (RFC 5546 section 2.1.4).
    Revised,
    /// It has occurrences to which nobody has agreed yet, so answers are reset (RFC 6638 section 3.2.8).
    Extended,
    Moved,
}

/// Reads the times that name occurrences.
struct Clock {
    zones: Zones,
    /// The start of the series.
    anchor: Option<Time>,
}

#[derive(Default, PartialEq)]
struct Rules {
    /// The parts of RRULE without its end and defaults.
    pattern: BTreeSet<String>,
    /// A wall-clock time half a year on, which tells apart zones that agree at the start.
    zone_mark: Option<i64>,
    until: Option<i64>,
    count: Option<u64>,
    added: BTreeSet<i64>,
    excluded: BTreeSet<i64>,
}

impl<'a> Series<'a> {
    pub fn of(object: &'a Object) -> Series<'a> {
        Series::beside(object, None)
    }

    /// An object without a master names its occurrences as `other` does.
    pub fn beside(object: &'a Object, other: Option<&Series<'_>>) -> Series<'a> {
        let anchor = object.master().and_then(start_of).or_else(|| other?.clock.anchor.clone());
        let anchor = anchor.or_else(|| object.instances().find_map(start_of));
        Series::anchored(object, anchor)
    }

    /// A REPLY or CANCEL, whose own start may be missing or in any form.
    pub fn about(message: &'a Object, stored: &Series<'_>) -> Series<'a> {
        Series::anchored(message, stored.clock.anchor.clone())
    }

    fn anchored(object: &'a Object, anchor: Option<Time>) -> Series<'a> {
        let clock = Clock { zones: Zones::of(&object.calendar), anchor };
        let (organizer, is_off) =
            (party::organizer(object).unwrap_or_default(), object.master().is_some_and(is_cancelled));
        let mut instances = BTreeMap::new();
        for component in object.instances() {
            let mut instance = Instance::of(component, &clock);
            instance.invited.retain(|address| !is_off && *address != organizer);
            instances.insert(instance.key, instance);
        }
        let rules = object.master().map(|master| Rules::of(master, &clock)).unwrap_or_default();
        Series { object, organizer, instances, clock, rules }
    }

    pub fn key(&self, component: &Component) -> Key {
        self.clock.key(component)
    }

    pub fn master(&self) -> Option<&Instance<'a>> {
        self.instances.get(&None)
    }

    /// The instants of its EXDATEs.
    pub fn excluded(&self) -> &BTreeSet<i64> {
        &self.rules.excluded
    }

    /// The instance that describes an occurrence: its exception, or the master unless that excludes it.
    pub fn covering(&self, key: Key) -> Option<&Instance<'a>> {
        let is_excluded = key.is_some_and(|instant| self.rules.excluded.contains(&instant));
        self.instances.get(&key).or_else(|| self.master().filter(|_| !is_excluded))
    }

    /// An instant in the form of the series' start.
    pub fn time(&self, instant: i64) -> Time {
        self.time_in(instant, self.clock.anchor.as_ref().map_or(Form::Utc, |anchor| anchor.form.clone()))
    }

    pub fn time_in(&self, instant: i64, form: Form) -> Time {
        Time { local: self.clock.zones.local(instant, &form), form }
    }

    /// A new exception that equals its occurrence; `None` if the series has no such occurrence.
    pub fn derive(&self, key: Key) -> Option<Component> {
        recurrence::instance(self.object, &self.clock.zones, &self.time(key?))
    }

    /// How many instances one step may make from the master.
    pub fn room(&self) -> usize {
        self.master().map_or(0, |master| DERIVED_INSTANCES_MAX.min(RESOURCE_BYTES_MAX / master.component.size().max(1)))
    }

    pub fn is_crowded(&self) -> bool {
        self.object.instances().any(|instance| instance.all("ATTENDEE").count() > ATTENDEES_PER_INSTANCE_MAX)
    }

    /// The instances that are not over. A task is over when it is completed, not when it is due.
    pub fn current(&self, now: i64) -> BTreeSet<Key> {
        if matches!(self.object.kind, ComponentKind::Todo) {
            let is_open = |task: &Component| task.property("COMPLETED").is_none() && !has_status(task, "COMPLETED");
            return self.instances.values().filter(|task| is_open(task.component)).map(|task| task.key).collect();
        }
        // Dates and floating times are read as UTC, and a day ends up to twelve hours later elsewhere.
        let is_local =
            self.clock.anchor.as_ref().is_some_and(|start| matches!(start.form, Form::Date | Form::Floating));
        let range = Range { start: now.saturating_sub(if is_local { DAY_SECONDS / 2 } else { 0 }), end: i64::MAX };
        match recurrence::overlapping(self.object, &self.clock.zones, range, &mut Budget::default()) {
            Ok(components) => components.into_iter().map(|component| self.key(component)).collect(),
            Err(_) => self.instances.keys().copied().collect(),
        }
    }

    /// The change of each instance against the one that covered it in `old`.
    pub fn changes(&self, old: &Series<'_>) -> BTreeMap<Key, Change> {
        let mut changes: BTreeMap<Key, Change> = BTreeMap::new();
        for (key, instance) in &self.instances {
            let inherited = match key {
                None => self.change_of_rules(old),
                Some(_) if old.instances.contains_key(key) => Change::Nothing,
                Some(_) if changes.get(&None).is_some_and(|master| *master >= Change::Extended) => Change::Extended,
                Some(_) => Change::Nothing,
            };
            let own = old.covering(*key).map_or(Change::Extended, |base| instance.change(base));
            changes.insert(*key, own.max(inherited));
        }
        changes
    }

    fn change_of_rules(&self, old: &Series<'_>) -> Change {
        let (new, old) = (&self.rules, &old.rules);
        let is_longer = match ((old.until, old.count), (new.until, new.count)) {
            // Clients move UNTIL within its day.
            ((Some(old), _), (Some(new), _)) => new.saturating_sub(old) >= DAY_SECONDS,
            ((_, Some(old)), (_, Some(new))) => new > old,
            // "Delete this and the following" turns COUNT into UNTIL.
            ((None, None), _) | (_, (Some(_), _)) => false,
            _ => true,
        };
        let is_other = (&new.pattern, new.zone_mark) != (&old.pattern, old.zone_mark);
        let is_reinstated = |instant: &i64| !self.instances.contains_key(&Some(*instant));
        if (!new.pattern.is_empty() && (is_other || is_longer))
            || !new.added.is_subset(&old.added)
            || old.excluded.difference(&new.excluded).any(is_reinstated)
        {
            return Change::Extended;
        }
        if new == old { Change::Nothing } else { Change::Revised }
    }
}

impl<'a> Instance<'a> {
    fn of(component: &'a Component, clock: &Clock) -> Instance<'a> {
        let lines = component.all("ATTENDEE").filter_map(|attendee| Some((party::address(attendee)?, attendee)));
        let (attendees, is_cancelled) = (BTreeMap::from_iter(lines), is_cancelled(component));
        let served = attendees.iter().filter(|(_, attendee)| !is_cancelled && party::is_served(attendee));
        let invited = served.map(|(address, _)| address.clone()).collect();

        let is_default = |name: &str, text: &str| DEFAULTS.iter().any(|it| it.0 == name && it.1 == text);
        let told = component.properties.iter().filter(|property| CONTENT.contains(&property.name()));
        let mut content = Vec::from_iter(told.map(|it| (it.name(), it.text_value().trim().to_owned())));
        content.retain(|(name, text)| !text.is_empty() && !is_default(name, text));
        content.sort();

        let (key, time) = (clock.key(component), start_of(component));
        let start = time.as_ref().map(|time| clock.zones.resolve(time)).or(key);
        let end = component.property("DTEND").or(component.property("DUE")).and_then(Time::of);
        let length = match (end, component.value("DURATION").and_then(Duration::parse)) {
            (Some(end), _) => clock.zones.resolve(&end).saturating_sub(start.unwrap_or_default()),
            (None, Some(duration)) => duration.days.saturating_mul(DAY_SECONDS).saturating_add(duration.seconds),
            (None, None) if time.as_ref().is_some_and(|time| matches!(time.form, Form::Date)) => DAY_SECONDS,
            (None, None) => 0,
        };
        let is_anchored = time.is_some_and(|time| match &time.form {
            Form::Date | Form::Utc => true,
            Form::Floating => false,
            Form::Zoned(tzid) => clock.zones.offset(tzid, time.local).is_some(),
        });
        let version = version(component);
        Instance { key, component, version, is_cancelled, attendees, invited, content, start, length, is_anchored }
    }

    /// `None` if the address is not among the attendees.
    pub fn answer(&self, address: &str) -> Option<&'static str> {
        self.attendees.get(address).copied().map(party::answer)
    }

    pub fn text(&self, name: &str) -> Option<&str> {
        let at = self.content.partition_point(|(other, _)| *other < name);
        self.content.get(at).filter(|(other, _)| *other == name).map(|(_, text)| text.as_str())
    }

    /// The start of the occurrence that this instance has under `key`.
    pub fn start_at(&self, key: Key) -> Option<i64> {
        if key == self.key { self.start } else { key }
    }

    /// Against the same instance or its master, without the rules.
    pub fn change(&self, base: &Instance<'_>) -> Change {
        if (self.start, self.length) != (base.start_at(self.key), base.length) {
            Change::Moved
        } else if base.is_cancelled && !self.is_cancelled {
            Change::Extended
        } else if self.text("STATUS") != base.text("STATUS") || !base.invited.is_subset(&self.invited) {
            Change::Revised
        } else if self.content != base.content || self.invited != base.invited {
            Change::Text
        } else {
            Change::Nothing
        }
    }
}

impl Clock {
    fn key(&self, component: &Component) -> Key {
        component.property("RECURRENCE-ID").and_then(Time::of).map(|time| self.instant(&time))
    }

    /// Outlook names an occurrence of an all-day series by midnight in its zone, and others leave out zone or time.
    fn instant(&self, time: &Time) -> i64 {
        let Some(anchor) = &self.anchor else { return self.zones.resolve(time) };
        let local = match (&anchor.form, &time.form) {
            (Form::Date, _) | (_, Form::Date) => time.local.date().to_datetime(anchor.local.time()),
            (Form::Floating, _) | (_, Form::Floating) => time.local,
            _ => return self.zones.resolve(time),
        };
        self.zones.resolve(&Time { local, form: anchor.form.clone() })
    }
}

impl Rules {
    fn of(master: &Component, clock: &Clock) -> Rules {
        let instants = |name: &str| -> BTreeSet<i64> {
            master.all(name).flat_map(Time::all).map(|time| clock.instant(&time)).collect()
        };
        let mut rules = Rules { added: instants("RDATE"), excluded: instants("EXDATE"), ..Rules::default() };
        let rule = master.value("RRULE").unwrap_or_default().trim().to_ascii_uppercase();
        let has_gaps = rule.split(';').any(|part| part.starts_with("INTERVAL=") && part != "INTERVAL=1");
        for (name, value) in rule.split(';').filter_map(|part| part.split_once('=')) {
            match (name, value) {
                ("UNTIL", _) => rules.until = Time::parse(value, None).map(|time| clock.instant(&time)),
                ("COUNT", _) => rules.count = value.parse().ok(),
                ("INTERVAL", "1") | ("WKST", "MO") => {}
                ("WKST", _) if !has_gaps => {}
                _ if name.len() > "BYMONTHDAY".len() => {}
                _ => rules.pattern.extend(value.split(',').map(|item| format!("{name}={item}"))),
            }
        }
        rules.zone_mark = clock.anchor.as_ref().filter(|_| !rules.pattern.is_empty()).map(|anchor| {
            let later = clock.zones.resolve(anchor).saturating_add(182 * DAY_SECONDS);
            clock.zones.resolve(&Time { local: Time::utc(later).local, form: anchor.form.clone() })
        });
        rules
    }
}

pub(super) fn start_of(instance: &Component) -> Option<Time> {
    instance.property("DTSTART").or(instance.property("DUE")).and_then(Time::of)
}

fn has_status(instance: &Component, status: &str) -> bool {
    instance.value("STATUS").is_some_and(|own| own.trim().eq_ignore_ascii_case(status))
}

pub fn is_cancelled(instance: &Component) -> bool {
    has_status(instance, "CANCELLED")
}

/// What is missing counts as 0. Some clients write DTSTAMP without its `Z`.
pub fn version(instance: &Component) -> Version {
    let sequence = instance.value("SEQUENCE").and_then(|sequence| sequence.trim().parse().ok());
    let stamp = instance.property("DTSTAMP").and_then(Time::of);
    (sequence.unwrap_or(0), stamp.map_or(0, |stamp| seconds(stamp.local)))
}

/// Leaves alone what is so already.
pub(super) fn set_version(instance: &mut Component, (sequence, stamp): Version) {
    let old = version(instance);
    if old.0 != sequence {
        instance.set(Property::new("SEQUENCE", &sequence.to_string()));
    }
    if old.1 != stamp {
        instance.set(Property::new("DTSTAMP", &format_utc(stamp)));
    }
}
