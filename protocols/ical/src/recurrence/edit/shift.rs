//! Moves a whole series on the wall clock, into another zone, or between times and whole days. The old and the new
//! rule are both expanded, and the move is refused unless each old instance has its own new one.

use super::pattern::{self, Monthly};
use super::rule_text::RuleText;
use super::times::{Times, in_form, is_anchored, replace_dates, set_time};
use super::{Refusal, id_of, master_mut};
use crate::content::Component;
use crate::limits::ical::{MOVE_CHECK_INSTANCES_MAX, MOVE_CHECK_YEARS_MAX};
use crate::object::Object;
use crate::recurrence::budget::Budget;
use crate::recurrence::rule::Rule;
use crate::recurrence::series::{MASTER, Series, Start};
use crate::recurrence::walk::Walk;
use crate::recurrence::wall::{self, DAY};
use crate::time::{Duration, Form, Time};
use crate::zone::Zones;
use std::collections::BTreeSet;

/// How the master's clock changes.
struct Step {
    old: Form,
    new: Form,
    /// Whole days if `new` is a date.
    seconds: i64,
}

/// The wall-clock times of a rule's instances, from DTSTART on.
struct Run {
    walls: Vec<i64>,
    /// Whether the rule ends with the last of them.
    is_whole: bool,
}

/// Where the original starts of a series go, as wall-clock times.
struct Mapping {
    step: Step,
    monthly: Option<Monthly>,
    /// DTSTART and the instances of the rules.
    ruled: BTreeSet<i64>,
}

/// Moves the series as its occurrence `id`, or without one its master, moves from `from` to `to`. Components keep their
/// order and their lengths. Without a master, exceptions keep their RECURRENCE-ID.
pub fn shift(object: &Object, zones: &Zones, id: Option<&Time>, from: &Time, to: &Time) -> Result<Object, Refusal> {
    let (mut moved, mut budget) = (object.clone(), Budget::default());
    let series = Series::of(object, zones, &mut budget)?;
    let step = Step::new(&series.first().unwrap_or(from).form, from, to, zones);
    let Some(first) = series.first() else {
        let old = wall::of(from.local);
        moved.instances_mut().for_each(|instance| step.move_instance(instance, old, step.apply(old), zones));
        return Ok(moved);
    };
    let exceptions = series.instances().map(|instance| &instance.id).filter(|id| id.key != MASTER);
    let named: Vec<&Start> = series.dates.values().chain(exceptions).collect();
    let id = id.map(|id| series.identify(id.clone(), None, &mut budget)).transpose()?;
    let keys = named.iter().copied().chain(&id).map(|id| id.key).chain(series.excluded.iter().copied());
    let last_named = keys.max().unwrap_or_default().saturating_add(2 * DAY);
    let mut runs = Vec::new();
    for rule in &series.rules {
        runs.push(Run::of(&series, rule, &first.form, last_named, &mut budget)?);
    }

    let (first, texts) = (wall::of(first.local), object.master().map(RuleText::all).unwrap_or_default());
    let ruled = runs.iter().flat_map(|run| &run.walls).copied().chain([first]).collect();
    let mut mapping = Mapping { step, monthly: None, ruled };
    if let [text] = texts.as_slice() {
        let anchor = id.map(|id| mapping.wall_of(&series, &id)).filter(|at| mapping.ruled.contains(at));
        let anchor = anchor.unwrap_or(first);
        mapping.monthly = Monthly::of(text, anchor, mapping.step.apply(anchor));
    }
    let (mut rules, mut taken) = (Vec::new(), BTreeSet::new());
    for (text, run) in texts.iter().zip(&runs) {
        let (text, walls) = mapping.rule(text, run, first, zones, &mut budget)?;
        rules.push(Some(text));
        taken.extend(walls);
    }
    let mut all = mapping.ruled.clone();
    all.extend(named.iter().map(|id| mapping.wall_of(&series, id)));
    let targets: BTreeSet<i64> = all.iter().map(|at| mapping.apply(*at)).collect();
    if targets.len() < all.len() || all.difference(&mapping.ruled).any(|at| taken.contains(&mapping.apply(*at))) {
        return Err(Refusal::Inexpressible);
    }
    taken.extend(targets);

    for instance in moved.instances_mut() {
        let id = id_of(instance).map(|id| series.identify(id, None, &mut budget)).transpose()?;
        let old = id.as_ref().map_or(first, |id| mapping.wall_of(&series, id));
        mapping.step.move_instance(instance, old, mapping.apply(old), zones);
        if id.is_some() {
            set_time(instance, "RECURRENCE-ID", &mapping.time(old));
        }
    }
    if let Some(master) = master_mut(&mut moved) {
        RuleText::replace_all(master, rules);
        mapping.move_dates(master, &series, &all, &taken, &mut budget)?;
    }
    Ok(moved)
}

impl Step {
    /// `clock` is the form of the master's start. `from` may be an exception's start, in a form of its own.
    fn new(clock: &Form, from: &Time, to: &Time, zones: &Zones) -> Step {
        let on_clock = |time: &Time| wall::of(in_form(time, clock, zones).local);
        let days = wall::midnight(wall::of(to.local)) - wall::midnight(wall::of(from.local));
        let (new, seconds) = if (from.form == Form::Date) != (*clock == Form::Date) {
            (clock, days)
        } else if to.form == Form::Date {
            (&to.form, days)
        } else if from.form == to.form {
            (clock, on_clock(to) - on_clock(from))
        } else {
            (&to.form, wall::of(to.local) - on_clock(from))
        };
        Step { old: clock.clone(), new: new.clone(), seconds }
    }

    fn apply(&self, at: i64) -> i64 {
        wall::of(wall::time(at + self.seconds, &self.new).local)
    }

    /// Moves an instance whose original start moves from `old` to `new`. One in a zone of its own stays in it.
    fn move_instance(&self, instance: &mut Component, old: i64, new: i64, zones: &Zones) {
        let Some(Times { start, length }) = Times::of(instance, zones) else { return };
        let (on_clock, days) = (in_form(&start, &self.old, zones), wall::midnight(new) - wall::midnight(old));
        // As exact time, which DTEND can express. A date gets its days back.
        let exact = Duration { days: 0, seconds: length.days * DAY + length.seconds };
        let length = if start.form == Form::Date { exact } else { length };
        let is_alike = is_anchored(&start.form) && is_anchored(&self.old) && on_clock.local == start.local;
        let is_utc_for_zone = start.form == Form::Utc && is_anchored(&self.old);
        let start = if start.form == self.old || is_alike || is_utc_for_zone {
            let at =
                if on_clock.form == self.old { on_clock.local } else { zones.local(zones.resolve(&start), &self.old) };
            wall::time(wall::of(at) + if self.new == Form::Date { days } else { new - old }, &self.new)
        } else {
            let has_date = [&start.form, &self.old, &self.new].contains(&&Form::Date);
            wall::time(wall::of(start.local) + if has_date { days } else { new - old }, &start.form)
        };
        Times::new(start, length).write(instance, zones);
    }
}

impl Run {
    /// Goes on past the wall-clock time `last_named`: to the rule's end, or far enough to compare endless rules.
    fn of(
        series: &Series<'_, '_>,
        rule: &Rule,
        form: &Form,
        last_named: i64,
        budget: &mut Budget,
    ) -> Result<Run, Refusal> {
        let (last_wall, last_key) = series.until(rule, form);
        let horizon = last_named.saturating_add(MOVE_CHECK_YEARS_MAX * 366 * DAY);
        let is_endless = rule.count.is_none() && last_wall > horizon;
        let mut walk = Walk::new(rule, wall::MIN, last_wall.min(horizon));
        let (mut walls, mut beyond) = (vec![rule.first], 0);
        while let Some(at) = walk.advance(budget)? {
            beyond += usize::from(is_endless && at > last_named);
            let is_over = at > last_wall - 2 * DAY && series.zones.resolve(&wall::time(at, form)) > last_key;
            if is_over || beyond > MOVE_CHECK_INSTANCES_MAX {
                break;
            }
            walls.push(at);
        }
        Ok(Run { is_whole: last_wall <= horizon || rule.count == Some(walls.len()), walls })
    }
}

impl Mapping {
    fn apply(&self, at: i64) -> i64 {
        let plain = self.step.apply(at);
        let monthly = self.monthly.as_ref().filter(|_| self.ruled.contains(&at));
        monthly.and_then(|monthly| monthly.midnight(at)).map_or(plain, |day| day + plain.rem_euclid(DAY))
    }

    fn time(&self, at: i64) -> Time {
        wall::time(self.apply(at), &self.step.new)
    }

    /// As the rule has it, also where an instance in a gap is named by the time after the gap.
    fn wall_of(&self, series: &Series<'_, '_>, id: &Start) -> i64 {
        let (zones, form, written) = (series.zones, &self.step.old, series.wall_of(id));
        let is_instance = |at: &i64| self.ruled.contains(at) && zones.resolve(&wall::time(*at, form)) == id.key;
        let readings = [written, wall::earliest(zones, id.key, form), wall::latest(zones, id.key, form)];
        readings.into_iter().find(is_instance).unwrap_or(written)
    }

    /// The moved rule and its instances.
    fn rule(
        &self,
        old: &RuleText,
        run: &Run,
        first: i64,
        zones: &Zones,
        budget: &mut Budget,
    ) -> Result<(RuleText, Vec<i64>), Refusal> {
        let expected: Vec<i64> = run.walls.iter().map(|at| self.apply(*at)).collect();
        let (start, new_first) = (self.time(first), self.apply(first));
        let last = expected.last().copied().unwrap_or(new_first);
        let until = old.until(&self.step.old, zones).map(|until| wall::of(until.local));
        let proposals = match &self.monthly {
            Some(monthly) => vec![monthly.text.clone()],
            None => pattern::by_days(old, (wall::midnight(new_first) - wall::midnight(first)) / DAY),
        };
        for mut text in proposals {
            pattern::move_clock(&mut text, first, (start.form != Form::Date).then_some(new_first));
            let Some(mut rule) = text.rule(&start) else { continue };
            let has_count = rule.count.take().is_some();
            let (mut walk, mut walls) = (Walk::new(&rule, wall::MIN, last), vec![new_first]);
            while let Some(at) = walk.advance(budget)? {
                walls.push(at);
            }
            // A rule that skipped short months may no longer do so.
            let has_all = self.monthly.is_some() && expected.iter().all(|at| walls.binary_search(at).is_ok());
            if walls != expected && !has_all {
                continue;
            }
            if has_count && run.is_whole {
                text.set("COUNT", Some(&walls.len().to_string()));
            }
            if let Some(until) = until {
                let fits =
                    !run.is_whole || (until >= last && Walk::new(&rule, last + 1, until).advance(budget)?.is_none());
                if !fits || self.step.old != self.step.new {
                    text.set_until(&wall::time(if fits { until } else { last }, &self.step.new), zones);
                }
            }
            return Ok((text, walls));
        }
        Err(Refusal::Inexpressible)
    }

    /// `all` are the original starts before the move, and `taken` those after it.
    fn move_dates(
        &self,
        master: &mut Component,
        series: &Series<'_, '_>,
        all: &BTreeSet<i64>,
        taken: &BTreeSet<i64>,
        budget: &mut Budget,
    ) -> Result<(), Refusal> {
        replace_dates(master, "RDATE", series.zones, &mut |(time, length)| {
            let at = self.wall_of(series, &series.identify(time, None, budget)?);
            Ok(vec![(self.time(at), length.filter(|_| self.step.old != Form::Date))])
        })?;
        let mut days = BTreeSet::new();
        replace_dates(master, "EXDATE", series.zones, &mut |(time, _)| {
            if time.form == Form::Date && self.step.old != Form::Date {
                let day = wall::of(time.local);
                let end = if days.insert(day) { day + DAY } else { day };
                return Ok(all.range(day..end).map(|at| (self.time(*at), None)).collect());
            }
            let at = self.wall_of(series, &series.identify(time, None, budget)?);
            // One that excluded nothing must not begin to.
            let is_kept = all.contains(&at) || !taken.contains(&self.apply(at));
            Ok(if is_kept { vec![(self.time(at), None)] } else { Vec::new() })
        })
    }
}
