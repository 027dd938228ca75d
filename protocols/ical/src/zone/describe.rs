//! Writes a zone of the database as a VTIMEZONE, with yearly rules where it has them, because Outlook reads only those.

use super::database;
use super::defined::{Day, WEEKDAYS};
use crate::content::{Component, Property};
use crate::time::{DAY_SECONDS, Form, Time, civil};
use jiff::civil::DateTime;
use std::cmp::Reverse;
use std::collections::BTreeMap;

const YEAR_SECONDS: i64 = 366 * DAY_SECONDS;

/// Changes are read this far ahead. Weekdays repeat after 28 years.
const YEARS_AHEAD: i64 = 32;

/// A rule that fits the last so many of those years is taken to be endless.
const YEARS_OF_A_RULE: usize = 20;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Observance {
    is_daylight: bool,
    from: i32,
    to: i32,
    name: String,
}

/// Valid from `around` on. `None` if the name is neither IANA's nor Windows'.
pub fn definition(tzid: &str, around: i64) -> Option<Component> {
    let zone = database::named(tzid)?;
    let start = database::timestamp(around.saturating_sub(YEAR_SECONDS));
    let end = start.as_second() + YEARS_AHEAD * YEAR_SECONDS;
    let initial = zone.to_offset_info(start);
    let mut from = initial.offset().seconds();
    let mut onsets: BTreeMap<Observance, Vec<DateTime>> = BTreeMap::new();
    let mut observances = Vec::new();
    // Where changes go on, the year before `around` has one of each kind, and they cover the time after them.
    if zone.following(start).next().is_none_or(|change| change.timestamp().as_second() > around) {
        let name = initial.abbreviation().to_owned();
        let observance = Observance { is_daylight: initial.dst().is_dst(), from, to: from, name };
        observances.push(observance.component(civil(start.as_second().min(0)), None));
    }
    for change in zone.following(start).take_while(|change| change.timestamp().as_second() < end) {
        let (to, name) = (change.offset().seconds(), change.abbreviation().to_owned());
        let local = civil(change.timestamp().as_second() + i64::from(from));
        onsets.entry(Observance { is_daylight: change.dst().is_dst(), from, to, name }).or_default().push(local);
        from = to;
    }
    for (observance, onsets) in &onsets {
        let goes_on = onsets.last().is_some_and(|last| *last >= civil(end - YEAR_SECONDS - 31 * DAY_SECONDS));
        let (rule, years) = yearly_rule(onsets).filter(|_| goes_on).unzip();
        let (single, ruled) = onsets.split_at_checked(onsets.len() - years.unwrap_or(0))?;
        observances.extend(single.iter().map(|onset| observance.component(*onset, None)));
        observances.extend(ruled.first().map(|onset| observance.component(*onset, rule.as_deref())));
    }
    observances.sort_by(|one, other| one.value("DTSTART").cmp(&other.value("DTSTART")));
    Some(Component {
        name: "VTIMEZONE".into(),
        properties: vec![Property::text("TZID", tzid)],
        components: observances,
    })
}

/// The rule that explains the most onsets, counted from the last, and their number.
fn yearly_rule(onsets: &[DateTime]) -> Option<(String, usize)> {
    let last = *onsets.last()?;
    let weekday = WEEKDAYS.get(usize::try_from(last.weekday().to_sunday_zero_offset()).ok()?)?;
    let ordinals = [-1, 1, 2, 3, 4].map(|ordinal| format!("{ordinal}{weekday}"));
    let weeks = ((last.day() - 6).max(1)..=last.day().min(25)).map(|first| {
        let days: Vec<String> = (first..first + 7).map(|day| day.to_string()).collect();
        format!("{weekday};BYMONTHDAY={}", days.join(","))
    });
    let fitted = ordinals.into_iter().chain(weeks).filter_map(|day| {
        let rule = format!("FREQ=YEARLY;BYMONTH={};BYDAY={day}", last.month());
        let day = Day::read(&rule, last.date())?;
        let expected = (0..=last.year()).rev().map(|year| day.in_year(year).map(|day| day.to_datetime(last.time())));
        let years =
            onsets.iter().rev().zip(expected).take_while(|(onset, expected)| Some(**onset) == *expected).count();
        Some((rule, years))
    });
    fitted.min_by_key(|(_, years)| Reverse(*years)).filter(|(_, years)| *years >= YEARS_OF_A_RULE)
}

impl Observance {
    fn component(&self, onset: DateTime, rule: Option<&str>) -> Component {
        let mut component = Component::new(if self.is_daylight { "DAYLIGHT" } else { "STANDARD" });
        component.properties = vec![
            Time { local: onset, form: Form::Floating }.property("DTSTART"),
            Property::new("TZOFFSETFROM", &offset_text(self.from)),
            Property::new("TZOFFSETTO", &offset_text(self.to)),
            Property::text("TZNAME", &self.name),
        ];
        component.properties.extend(rule.map(|rule| Property::new("RRULE", rule)));
        component
    }
}

fn offset_text(offset: i32) -> String {
    let (sign, size) = (if offset < 0 { '-' } else { '+' }, offset.unsigned_abs());
    let seconds = if size.is_multiple_of(60) { String::new() } else { format!("{:02}", size % 60) };
    format!("{sign}{:02}{:02}{seconds}", size / 3600, size / 60 % 60)
}
