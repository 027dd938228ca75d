//! Cuts a series in two at an occurrence. Dates and exceptions go to the part that has their original start.

use super::rule_text::RuleText;
use super::times::{Times, in_form, replace_dates};
use super::{Refusal, heir, master_mut, retain_exceptions, unless_empty};
use crate::object::Object;
use crate::recurrence::budget::Budget;
use crate::recurrence::rule::Rule;
use crate::recurrence::series::Series;
use crate::recurrence::walk::Walk;
use crate::recurrence::wall::{self, DAY};
use crate::time::{Form, Time};
use crate::zone::Zones;

/// Where a rule that begins before the cut passes it.
struct Crossing {
    /// Its instances before the cut, with DTSTART and excluded ones, as COUNT counts.
    count: usize,
    /// Wall-clock times.
    last: i64,
    next: i64,
}

/// The occurrences before `id`; `None` if there are none.
pub fn head(object: &Object, zones: &Zones, id: &Time) -> Result<Option<Object>, Refusal> {
    let mut budget = Budget::default();
    let series = Series::of(object, zones, &mut budget)?;
    let cut = series.identify(id.clone(), None, &mut budget)?.key;
    let mut head = part(object, &series, &mut budget, &|key| key < cut)?;
    if let (Some(master), Some(first)) = (master_mut(&mut head), series.first()) {
        let mut rules = Vec::new();
        if zones.resolve(first) >= cut {
            master.properties.push(first.property("EXDATE"));
        } else {
            for (rule, mut text) in series.rules.iter().zip(RuleText::all(master)) {
                match crossing(&series, rule, &first.form, cut, &mut budget)? {
                    None => {}
                    Some(crossing) if rule.count.is_some() => text.set("COUNT", Some(&crossing.count.to_string())),
                    Some(crossing) => {
                        // Some clients read only the date of UNTIL.
                        let eve = wall::midnight(wall::of(zones.local(cut, &first.form))) - 1;
                        let until = eve.min(crossing.next - 1).max(crossing.last);
                        text.set("COUNT", None);
                        text.set_until(&wall::time(until, &first.form), zones);
                    }
                }
                rules.push(Some(text));
            }
        }
        RuleText::replace_all(master, rules);
    }
    Ok(unless_empty(head, zones))
}

/// The occurrence `id`, which must exist, and those after it, still with the same UID.
pub fn tail(object: &Object, zones: &Zones, id: &Time) -> Result<Object, Refusal> {
    let mut budget = Budget::default();
    let series = Series::of(object, zones, &mut budget)?;
    let id = series.identify(id.clone(), None, &mut budget)?;
    let mut tail = part(object, &series, &mut budget, &|key| key >= id.key)?;
    tail.calendar.components.extend(heir(object, &series, id.key, &mut budget)?);
    let first = series.first().filter(|first| zones.resolve(first) < id.key);
    if let (Some(master), Some(first)) = (master_mut(&mut tail), first) {
        let (mut rules, mut next) = (Vec::new(), None);
        for (rule, mut text) in series.rules.iter().zip(RuleText::all(master)) {
            let Some(crossing) = crossing(&series, rule, &first.form, id.key, &mut budget)? else {
                rules.push(None);
                continue;
            };
            // A rule takes its rhythm from DTSTART, which must therefore be one of its instances.
            if next.replace(crossing.next).is_some_and(|other| other != crossing.next) {
                return Err(Refusal::Inexpressible);
            }
            if let Some(count) = rule.count {
                text.set("COUNT", Some(&count.saturating_sub(crossing.count).to_string()));
            }
            rules.push(Some(text));
        }
        RuleText::replace_all(master, rules);
        let start = next.map_or_else(|| in_form(&id.time, &first.form, zones), |next| wall::time(next, &first.form));
        if next.is_none() && !series.dates.contains_key(&id.key) {
            master.properties.push(start.property("RDATE"));
        }
        if let Some(times) = Times::of(master, zones) {
            Times::new(start, times.length).write(master, zones);
        }
    }
    Ok(tail)
}

/// The object with those exceptions, RDATEs and EXDATEs whose key `keep` accepts.
fn part(
    object: &Object,
    series: &Series<'_, '_>,
    budget: &mut Budget,
    keep: &dyn Fn(i64) -> bool,
) -> Result<Object, Refusal> {
    let mut part = object.clone();
    retain_exceptions(&mut part, series, budget, keep)?;
    if let Some(master) = master_mut(&mut part) {
        for name in ["RDATE", "EXDATE"] {
            replace_dates(master, name, series.zones, &mut |value| {
                let key = series.identify(value.0.clone(), None, budget)?.key;
                Ok(if keep(key) { vec![value] } else { Vec::new() })
            })?;
        }
    }
    Ok(part)
}

/// `None` if the rule ends before the cut.
fn crossing(
    series: &Series<'_, '_>,
    rule: &Rule,
    form: &Form,
    cut: i64,
    budget: &mut Budget,
) -> Result<Option<Crossing>, Refusal> {
    let (last_wall, last_key) = series.until(rule, form);
    let (mut walk, mut count, mut last) = (Walk::new(rule, wall::MIN, last_wall), 1, rule.first);
    while let Some(next) = walk.advance(budget)? {
        budget.spend_time()?;
        let key = series.zones.resolve(&wall::time(next, form));
        if key > last_key {
            break;
        }
        if key >= cut {
            // The times in a gap name the same instants as those after it, so both parts would have them.
            if rule.grain() < DAY && wall::of(series.zones.local(key, form)) != next {
                return Err(Refusal::Inexpressible);
            }
            return Ok(Some(Crossing { count, last, next }));
        }
        (count, last) = (count + 1, next);
    }
    Ok(None)
}
