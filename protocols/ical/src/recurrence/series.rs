//! The recurrence set of an object (RFC 5545 section 3.8.5): DTSTART, RRULE and RDATE, less EXDATE, with exceptions.
//! An occurrence is identified by its key, the instant of its original start, however that is written.

use super::budget::{Budget, TooManyInstances};
use super::rule::Rule;
use super::timing::{self, Timing};
use super::walk::Walk;
use super::wall::{self, DAY};
use crate::content::Component;
use crate::object::Object;
use crate::time::{Duration, Form, Range, Time};
use crate::zone::Zones;
use std::collections::{BTreeMap, BTreeSet};

pub const RECURRENCE_PROPERTIES: [&str; 4] = ["RRULE", "RDATE", "EXDATE", "EXRULE"];

/// The key of the master, which thus precedes its exceptions.
pub const MASTER: i64 = i64::MIN;

/// New Zealand's offset in summer. With one more hour, Hawaii's midnight would count as the next day.
pub const EASTERNMOST_SECONDS: i64 = 13 * 3600;

/// An original start.
#[derive(Clone)]
pub struct Start {
    pub key: i64,
    pub time: Time,
    /// Of an RDATE that is a period.
    pub length: Option<Duration>,
}

/// An occurrence, where it takes place.
pub struct Slot {
    pub id: Start,
    pub start: Time,
    pub span: Range,
}

/// The master or an exception.
pub struct Instance<'a> {
    pub component: &'a Component,
    pub timing: Timing,
    pub id: Start,
    /// The occurrences that it governs move by these seconds of wall-clock time, and into this form.
    shift: i64,
    form: Form,
}

pub struct Series<'a, 'z> {
    pub zones: &'z Zones,
    /// Components that belong to no recurrence set: the only one of most objects, and those without a time.
    pub alone: Vec<&'a Component>,
    instances: BTreeMap<i64, Instance<'a>>,
    /// The keys of the master and of exceptions with RANGE=THISANDFUTURE. Each governs the occurrences up to the next.
    pub governors: BTreeSet<i64>,
    pub rules: Vec<Rule>,
    /// DTSTART and RDATE.
    pub dates: BTreeMap<i64, Start>,
    pub excluded: BTreeSet<i64>,
    /// Wall-clock midnights: an EXDATE that is a date excludes its whole day.
    excluded_days: BTreeSet<i64>,
}

impl<'a, 'z> Series<'a, 'z> {
    /// Costs nothing, and resolves no time, for an object that does not recur.
    pub fn of(object: &'a Object, zones: &'z Zones, budget: &mut Budget) -> Result<Self, TooManyInstances> {
        let mut series = Series {
            zones,
            alone: object.instances().collect(),
            instances: BTreeMap::new(),
            governors: BTreeSet::new(),
            rules: Vec::new(),
            dates: BTreeMap::new(),
            excluded: BTreeSet::new(),
            excluded_days: BTreeSet::new(),
        };
        let recurs = |name: &str| name == "RECURRENCE-ID" || RECURRENCE_PROPERTIES.contains(&name);
        if !series.alone.iter().flat_map(|it| &it.properties).any(|property| recurs(property.name())) {
            return Ok(series);
        }
        let mut components = std::mem::take(&mut series.alone);
        components.sort_by_cached_key(|component| (component.property("RECURRENCE-ID").is_some(), sequence(component)));
        for component in components {
            budget.spend_reading(component)?;
            match (Timing::of(component, zones), component.property("RECURRENCE-ID").map(Time::of)) {
                (Some(timing), Some(Some(id))) => series.add_exception(component, timing, id, budget)?,
                (Some(timing), None) if series.first().is_none() => series.add_master(component, timing, budget)?,
                _ => series.alone.push(component),
            }
        }
        Ok(series)
    }

    fn add_master(
        &mut self,
        master: &'a Component,
        timing: Timing,
        budget: &mut Budget,
    ) -> Result<(), TooManyInstances> {
        self.rules = Rule::all(master, &timing.start).map_err(|_| TooManyInstances)?;
        let first = self.start(timing.start.clone(), None);
        let form = first.time.form.clone();
        let is_all_day = form == Form::Date;
        let id = Start { key: MASTER, ..first.clone() };
        self.instances.insert(MASTER, Instance { component: master, timing, id, shift: 0, form });
        self.governors.insert(MASTER);
        self.dates.insert(first.key, first);
        let zones = self.zones;
        for (time, length) in master.all("RDATE").flat_map(|property| timing::dates(property, zones)) {
            let start = self.identify(time, length.filter(|_| !is_all_day), budget)?;
            if start.length.is_some() || !self.dates.contains_key(&start.key) {
                self.dates.insert(start.key, start);
            }
        }
        for (time, _) in master.all("EXDATE").flat_map(|property| timing::dates(property, zones)) {
            if time.form == Form::Date {
                self.excluded_days.insert(wall::of(time.local));
            }
            let key = self.identify(time, None, budget)?.key;
            self.excluded.insert(key);
        }
        Ok(())
    }

    /// Replaces an earlier exception for the same occurrence. Its own RRULE, RDATE and EXDATE mean nothing.
    fn add_exception(
        &mut self,
        component: &'a Component,
        timing: Timing,
        id: Time,
        budget: &mut Budget,
    ) -> Result<(), TooManyInstances> {
        let id = self.identify(id, None, budget)?;
        let range = component.property("RECURRENCE-ID").and_then(|property| property.parameter("RANGE"));
        let (mut shift, mut form) = (0, timing.start.form.clone());
        if let Some(first) = self.first()
            && range.is_some_and(|range| range.eq_ignore_ascii_case("THISANDFUTURE"))
        {
            let mut start = timing.start.local;
            // A start that is written in UTC does not take the series out of its zone.
            if form == Form::Utc && matches!(first.form, Form::Zoned(_)) {
                start = self.zones.local(wall::of(start), &first.form);
                form = first.form.clone();
            }
            shift = wall::of(start) - self.wall_of(&id);
            self.governors.insert(id.key);
        } else {
            self.governors.remove(&id.key);
        }
        self.instances.insert(id.key, Instance { component, timing, id, shift, form });
        Ok(())
    }

    /// The master's start.
    pub fn first(&self) -> Option<&Time> {
        self.instances.get(&MASTER).map(|master| &master.timing.start)
    }

    fn start(&self, time: Time, length: Option<Duration>) -> Start {
        Start { key: self.zones.resolve(&time), time, length }
    }

    /// Reads an RDATE, EXDATE or RECURRENCE-ID. What its form lacks, a zone or a time of day, is taken from DTSTART.
    pub fn identify(
        &self,
        time: Time,
        length: Option<Duration>,
        budget: &mut Budget,
    ) -> Result<Start, TooManyInstances> {
        budget.spend_time()?;
        let Some(first) = self.first() else { return Ok(self.start(time, length)) };
        let written = wall::of(time.local);
        let wall = match (&first.form, &time.form) {
            (Form::Utc | Form::Zoned(_), Form::Utc | Form::Zoned(_)) => return Ok(self.start(time, length)),
            (_, Form::Date) => written + wall::of(first.local).rem_euclid(DAY),
            _ => written,
        };
        Ok(self.start(wall::time(wall, &first.form), length))
    }

    /// On the master's clock.
    pub fn wall_of(&self, id: &Start) -> i64 {
        match self.first() {
            Some(first) if first.form != id.time.form => wall::of(self.zones.local(id.key, &first.form)),
            _ => wall::of(id.time.local),
        }
    }

    fn is_excluded(&self, id: &Start) -> bool {
        self.excluded.contains(&id.key)
            || (!self.excluded_days.is_empty() && self.excluded_days.contains(&wall::midnight(self.wall_of(id))))
    }

    /// The master, then the exceptions in their original order.
    pub fn instances(&self) -> impl Iterator<Item = &Instance<'a>> {
        self.instances.values()
    }

    /// The instance that gives the occurrence with this key its properties, unless it has an exception of its own.
    pub fn governor(&self, key: i64) -> Option<&Instance<'a>> {
        self.instances.get(self.governors.range(..key).next_back()?)
    }

    fn place(&self, governor: &Instance<'_>, id: Start) -> Slot {
        let start = match governor.id.key {
            MASTER => id.time.clone(),
            _ => wall::time(self.wall_of(&id) + governor.shift, &governor.form),
        };
        Slot { span: timing::span(self.zones, &start, id.length.unwrap_or(governor.timing.length)), start, id }
    }

    /// The occurrences of `instance` in `range`, in no order and with duplicates. The search ends with the first that
    /// `is_enough` accepts.
    pub fn search(
        &self,
        instance: &Instance<'_>,
        range: Range,
        is_enough: &dyn Fn(&Slot) -> bool,
        budget: &mut Budget,
    ) -> Result<Vec<Slot>, TooManyInstances> {
        let (key, timing) = (instance.id.key, &instance.timing);
        let mut slots = Vec::new();
        let mut keep = |slot: Slot| {
            let overlaps = timing.overlaps(slot.span, range);
            let is_last = overlaps && is_enough(&slot);
            slots.extend(overlaps.then_some(slot));
            is_last
        };
        let is_done = key != MASTER
            && !self.is_excluded(&instance.id)
            && keep(Slot { id: instance.id.clone(), start: timing.start.clone(), span: timing.span(self.zones) });
        if !is_done && self.governors.contains(&key) {
            let next = self.governors.range(key + 1..).next().copied().unwrap_or(i64::MAX);
            let from = wall::earliest(self.zones, range.start.saturating_sub(timing.length.seconds), &instance.form);
            let to = wall::latest(self.zones, range.end, &instance.form);
            let walls = (from - timing.length.days * DAY - instance.shift, to - instance.shift);
            self.starts((key, next), walls, budget, &mut |id| keep(self.place(instance, id)))?;
        }
        Ok(slots)
    }

    /// The occurrences of `instance` in `range`, each once.
    pub fn slots(
        &self,
        instance: &Instance<'_>,
        range: Range,
        budget: &mut Budget,
    ) -> Result<Vec<Slot>, TooManyInstances> {
        let mut slots = self.search(instance, range, &|_| false, budget)?;
        // Two rules can yield one instant, and so can a time in a gap and the time after the gap.
        slots.sort_by_key(|slot| slot.id.key);
        slots.dedup_by_key(|slot| slot.id.key);
        Ok(slots)
    }

    /// Visits the original starts in the half-open range `keys` that have no EXDATE or exception, until `visit` returns
    /// true. Rules are followed only between the wall-clock times `walls`.
    pub fn starts(
        &self,
        keys: (i64, i64),
        walls: (i64, i64),
        budget: &mut Budget,
        visit: &mut dyn FnMut(Start) -> bool,
    ) -> Result<(), TooManyInstances> {
        let Some(first) = self.first() else { return Ok(()) };
        let mut offer = |id: Start| !self.instances.contains_key(&id.key) && !self.is_excluded(&id) && visit(id);
        for (_, id) in self.dates.range(keys.0..keys.1) {
            budget.spend_time()?;
            if offer(id.clone()) {
                return Ok(());
            }
        }
        let from = walls.0.max(wall::earliest(self.zones, keys.0, &first.form));
        let to = walls.1.min(wall::latest(self.zones, keys.1, &first.form));
        for rule in &self.rules {
            budget.spend_time()?;
            let (last_wall, last_key) = self.until(rule, &first.form);
            let mut walk = Walk::new(rule, from, to.min(last_wall));
            while let Some(wall) = walk.advance(budget)? {
                budget.spend_time()?;
                let id = self.start(wall::time(wall, &first.form), None);
                let is_due = id.key <= last_key && (keys.0..keys.1).contains(&id.key);
                if is_due && !self.dates.contains_key(&id.key) && offer(id) {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// The last wall-clock time and the last key that UNTIL allows. A date includes its whole day, and UTC means
    /// nothing to a series without a zone.
    pub fn until(&self, rule: &Rule, form: &Form) -> (i64, i64) {
        let Some(until) = &rule.until else { return (wall::MAX, i64::MAX) };
        let written = wall::of(until.local);
        match (&until.form, form) {
            (Form::Date, _) => (written + DAY - 1, i64::MAX),
            (Form::Utc, Form::Zoned(_)) => (wall::latest(self.zones, written, form), written),
            // Outlook writes the last day as its local midnight in UTC, which east of Greenwich is on the day before.
            (Form::Utc, Form::Date) if written % 900 == 0 => (written + EASTERNMOST_SECONDS, i64::MAX),
            _ => (written, i64::MAX),
        }
    }

    /// The instance that `recurrence_id` names, and where the occurrence is unless that instance is its own exception.
    /// An occurrence that is too costly to confirm is taken to exist, so that no answer or cancellation for it is lost.
    pub fn find(
        &self,
        recurrence_id: &Time,
        budget: &mut Budget,
    ) -> Result<Option<(&Instance<'a>, Option<Slot>)>, TooManyInstances> {
        let id = self.identify(recurrence_id.clone(), None, budget)?;
        if let Some(exception) = self.instances.get(&id.key) {
            return Ok((!self.is_excluded(&id)).then_some((exception, None)));
        }
        let Some(governor) = self.governor(id.key) else { return Ok(None) };
        let mut found = None;
        let search = self.starts((id.key, id.key.saturating_add(1)), (wall::MIN, wall::MAX), budget, &mut |id| {
            found = Some(id);
            true
        });
        if search.is_err() && !self.is_excluded(&id) {
            let form = &self.first().unwrap_or(&id.time).form;
            found = Some(Start { time: wall::time(self.wall_of(&id), form), ..id.clone() });
        }
        Ok(found.map(|id| (governor, Some(self.place(governor, id)))))
    }

    /// Whether `instance` has an occurrence in `range`, or takes one out of it (RFC 4791 section 9.6.6).
    pub fn impacts(
        &self,
        instance: &Instance<'_>,
        range: Range,
        budget: &mut Budget,
    ) -> Result<bool, TooManyInstances> {
        let key = instance.id.key;
        if let Some(governor) = self.governor(key) {
            budget.spend_time()?;
            let original = self.place(governor, self.dates.get(&key).unwrap_or(&instance.id).clone()).span;
            let moves_later_ones = self.governors.contains(&key) && original.start <= range.end;
            if moves_later_ones || governor.timing.overlaps(original, range) {
                return Ok(true);
            }
        }
        Ok(key == MASTER || !self.search(instance, range, &|_| true, budget)?.is_empty())
    }

    /// Widens `hull` to the occurrences of RDATE and RRULE, excluded or not. It must hold every instance's own span.
    pub fn widen(&self, mut hull: Range, budget: &mut Budget) -> Result<Range, TooManyInstances> {
        let Some(first) = self.first() else { return Ok(hull) };
        for id in self.dates.values() {
            if let Some(governor) = self.governor(id.key) {
                budget.spend_time()?;
                hull = timing::hull(hull, self.place(governor, id.clone()).span);
            }
        }
        for rule in &self.rules {
            let until = self.until(rule, &first.form).0;
            let last = if rule.count.is_some() { last_counted(rule, until, budget).unwrap_or(until) } else { until };
            if last >= wall::MAX {
                return Ok(Range { start: hull.start, end: i64::MAX });
            }
            let id = self.start(wall::time(last, &first.form), None);
            for governor in self.governors.iter().filter_map(|key| self.instances.get(key)) {
                budget.spend_time()?;
                hull.end = hull.end.max(self.place(governor, id.clone()).span.end);
            }
        }
        Ok(hull)
    }
}

fn last_counted(rule: &Rule, until: i64, budget: &mut Budget) -> Result<i64, TooManyInstances> {
    let (mut walk, mut last) = (Walk::new(rule, wall::MIN, until), rule.first);
    while let Some(wall) = walk.advance(budget)? {
        last = wall;
    }
    Ok(last)
}

/// Decides only between two exceptions for one occurrence. An exception applies whatever the master's SEQUENCE is.
fn sequence(component: &Component) -> i64 {
    component.value("SEQUENCE").and_then(|text| text.trim().parse().ok()).unwrap_or(0)
}
