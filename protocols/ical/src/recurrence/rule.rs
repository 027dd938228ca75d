//! A recurrence rule (RFC 5545 section 3.3.10): its text, its periods, and the days and times that its BY parts admit.
//! All times are wall-clock seconds.

use super::wall::{self, DAY};
use crate::content::{Component, Invalid};
use crate::limits::ical::RULES_MAX;
use crate::time::{Form, Time};
use jiff::civil::Date;
use std::collections::BTreeSet;

const WEEK: i64 = 7 * DAY;
pub const WEEKDAYS: [&str; 7] = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"];
/// For BYHOUR, BYMINUTE and BYSECOND: the seconds of the unit, and how many make the next larger unit.
pub const CLOCK: [(i64, i64); 3] = [(3600, 24), (60, 60), (1, 60)];

#[derive(Clone, Copy, Default, PartialEq)]
enum Frequency {
    #[default]
    Yearly,
    Monthly,
    Weekly,
    /// DAILY and below, with the seconds of a period.
    Every(i64),
}

/// Lists are sorted and unique, and an empty one admits everything. What the text leaves to DTSTART is filled in.
#[derive(Default)]
pub struct Rule {
    /// DTSTART.
    pub first: i64,
    pub count: Option<usize>,
    pub until: Option<Time>,
    /// BYSETPOS.
    pub positions: Vec<i64>,
    frequency: Frequency,
    interval: i64,
    week_start: i64,
    months: Vec<i64>,
    weeks: Vec<i64>,
    year_days: Vec<i64>,
    month_days: Vec<i64>,
    /// The weekday and its ordinal, which is 0 for all.
    weekdays: Vec<(i64, i64)>,
    /// In the order of `CLOCK`.
    clock: [Vec<i64>; 3],
}

impl Rule {
    /// The rules of a component that begins at `start`. Parameters are ignored: Evolution's only repeat the COUNT.
    pub fn all(component: &Component, start: &Time) -> Result<Vec<Rule>, Invalid> {
        let texts = || component.all("RRULE").map(|rule| rule.value().trim()).filter(|text| !text.is_empty());
        if texts().count() > RULES_MAX {
            return Err(Invalid::TooLarge(format!("more than {RULES_MAX} recurrence rules")));
        }
        texts().map(|text| Rule::parse(&text.to_ascii_uppercase(), start)).collect()
    }

    /// recur = recur-rule-part *( ";" recur-rule-part )
    pub fn parse(text: &str, start: &Time) -> Result<Rule, Invalid> {
        let mut rule = Rule { first: wall::of(start.local), interval: 1, ..Rule::default() };
        let mut has_frequency = false;
        for part in text.split(';').filter(|part| !part.trim().is_empty()) {
            let (name, value) = part.split_once('=').unwrap_or((part, ""));
            has_frequency |= name.trim() == "FREQ";
            if rule.read(name.trim(), value.trim()).is_none() {
                return Err(Invalid::Syntax(format!("the RRULE part {part:.40} is invalid or not supported")));
            }
        }
        if !has_frequency {
            return Err(Invalid::Syntax("an RRULE has no FREQ".to_owned()));
        }
        rule.complete(start);
        Ok(rule)
    }

    fn read(&mut self, name: &str, value: &str) -> Option<()> {
        let within = |least: i64, most: i64| list(value, |item| number(item, least, most));
        let signed = |most: i64| within(-most, most).filter(|numbers| !numbers.contains(&0));
        match name {
            "FREQ" => self.frequency = frequency(value)?,
            "INTERVAL" => self.interval = number(value, 1, i64::from(u32::MAX))?,
            // Some clients write 0 or -1 for no count.
            "COUNT" => self.count = usize::try_from(value.parse::<i64>().ok()?).ok().filter(|count| *count > 0),
            "UNTIL" => self.until = Some(Time::parse(value, None)?),
            "WKST" => self.week_start = weekday(value)?,
            "BYMONTH" => self.months = within(1, 12)?,
            "BYWEEKNO" => self.weeks = signed(53)?,
            "BYYEARDAY" => self.year_days = signed(366)?,
            "BYMONTHDAY" => self.month_days = signed(31)?,
            "BYDAY" => self.weekdays = list(value, numbered_weekday)?,
            "BYHOUR" => self.clock[0] = within(0, 23)?,
            "BYMINUTE" => self.clock[1] = within(0, 59)?,
            // A leap second is the second before it (section 3.3.12).
            "BYSECOND" => self.clock[2] = list(value, |item| Some(number(item, 0, 60)?.min(59)))?,
            "BYSETPOS" => self.positions = signed(366)?,
            // Of RFC 7529, only the values that change nothing.
            "RSCALE" if value == "GREGORIAN" => {}
            "SKIP" if value == "OMIT" => {}
            _ if name.starts_with("X-") => {}
            _ => return None,
        }
        Some(())
    }

    fn complete(&mut self, start: &Time) {
        if self.year_days.is_empty() && self.month_days.is_empty() && self.weekdays.is_empty() {
            if self.frequency == Frequency::Weekly || !self.weeks.is_empty() {
                self.weekdays.push((wall::weekday(self.first), 0));
            } else if matches!(self.frequency, Frequency::Yearly | Frequency::Monthly) {
                self.month_days.push(i64::from(start.local.day()));
                if self.frequency == Frequency::Yearly && self.months.is_empty() {
                    self.months.push(i64::from(start.local.month()));
                }
            }
        }
        let (first, grain) = (self.first, self.grain());
        for (values, (unit, units)) in self.clock.iter_mut().zip(CLOCK) {
            if start.form == Form::Date {
                values.clear();
            }
            if values.is_empty() && unit < grain {
                values.push(first.div_euclid(unit).rem_euclid(units));
            }
        }
    }

    /// The seconds that the BY parts admit or reject as a whole: a day, or a shorter period. Smaller units expand it.
    pub fn grain(&self) -> i64 {
        if let Frequency::Every(seconds) = self.frequency { seconds } else { DAY }
    }

    /// The start and end of the first period of the rule that ends after `from`.
    pub fn period_from(&self, from: i64) -> (i64, i64) {
        let number = self.period_number(from);
        let number = number + (self.period_number(self.first) - number).rem_euclid(self.interval);
        (self.period_start(number), self.period_start(number + 1))
    }

    fn period_number(&self, at: i64) -> i64 {
        match self.frequency {
            Frequency::Yearly => i64::from(wall::local(at).year()),
            Frequency::Monthly => {
                let local = wall::local(at);
                i64::from(local.year()) * 12 + i64::from(local.month()) - 1
            }
            // 1 January 1970 was a Thursday.
            Frequency::Weekly => (at + (3 - self.week_start) * DAY).div_euclid(WEEK),
            Frequency::Every(seconds) => at.div_euclid(seconds),
        }
    }

    fn period_start(&self, number: i64) -> i64 {
        let month = |months: i64| {
            let date = Date::new(i16::try_from(months / 12).ok()?, i8::try_from(months % 12 + 1).ok()?, 1).ok()?;
            Some(wall::of(date.at(0, 0, 0, 0)))
        };
        match self.frequency {
            Frequency::Yearly => month(number * 12).unwrap_or(wall::MAX + 1),
            Frequency::Monthly => month(number).unwrap_or(wall::MAX + 1),
            Frequency::Weekly => number * WEEK - (3 - self.week_start) * DAY,
            Frequency::Every(seconds) => number * seconds,
        }
    }

    /// `None` if the BY parts admit the grain that starts at `at`; else the next time that they might admit.
    pub fn rejects(&self, at: i64) -> Option<i64> {
        let date = wall::local(at).date();
        if !admits(&self.months, &[i64::from(date.month())]) {
            return Some(wall::midnight(at) + i64::from(date.days_in_month() - date.day() + 1) * DAY);
        }
        if !self.admits_day(date, at) {
            return Some(wall::midnight(at) + DAY);
        }
        let mut limits = self.clock.iter().zip(CLOCK).filter(|(_, (unit, _))| *unit >= self.grain());
        limits.find_map(|(values, (unit, units))| {
            let number = at.div_euclid(unit);
            (!admits(values, &[number.rem_euclid(units)])).then_some((number + 1) * unit)
        })
    }

    fn admits_day(&self, date: Date, at: i64) -> bool {
        let in_month = ordinals(i64::from(date.day()), i64::from(date.days_in_month()));
        let weekday = wall::weekday(at);
        let has = |ordinal: i64| self.weekdays.binary_search(&(weekday, ordinal)).is_ok();
        let is_listed_weekday = || match self.frequency {
            Frequency::Yearly if self.months.is_empty() => has(0) || in_weeks(in_year(date)).into_iter().any(has),
            Frequency::Yearly | Frequency::Monthly => has(0) || in_weeks(in_month).into_iter().any(has),
            Frequency::Weekly | Frequency::Every(_) => self.weekdays.iter().any(|(listed, _)| *listed == weekday),
        };
        // A week belongs to the year of its fourth day.
        let fourth_day = || wall::local(at + (3 - (weekday - self.week_start).rem_euclid(7)) * DAY).date();
        admits(&self.month_days, &in_month)
            && (self.year_days.is_empty() || admits(&self.year_days, &in_year(date)))
            && (self.weekdays.is_empty() || is_listed_weekday())
            && (self.weeks.is_empty() || admits(&self.weeks, &in_weeks(in_year(fourth_day()))))
    }

    /// The lists that expand a grain, each with the seconds of its unit; the smallest unit first. None is empty.
    pub fn expansions(&self) -> impl Iterator<Item = (&[i64], i64)> {
        let grain = self.grain();
        let lists = self.clock.iter().zip(CLOCK).rev().map(|(values, (unit, _))| (values.as_slice(), unit));
        lists.filter(move |(_, unit)| *unit < grain)
    }
}

fn admits(list: &[i64], names: &[i64]) -> bool {
    list.is_empty() || names.iter().any(|name| list.binary_search(name).is_ok())
}

/// A day counted from the start and from the end: the last of 30 is `[30, -1]`.
fn ordinals(day: i64, days: i64) -> [i64; 2] {
    [day, day - days - 1]
}

fn in_year(date: Date) -> [i64; 2] {
    ordinals(i64::from(date.day_of_year()), i64::from(date.days_in_year()))
}

/// The ordinals of a day among the days of its weekday.
fn in_weeks([from_start, from_end]: [i64; 2]) -> [i64; 2] {
    [(from_start + 6) / 7, (from_end - 6) / 7]
}

/// Exchange writes spaces after the commas.
fn list<T: Ord>(text: &str, read: impl Fn(&str) -> Option<T>) -> Option<Vec<T>> {
    let mut items = BTreeSet::new();
    for item in text.split(',').map(str::trim).filter(|item| !item.is_empty()) {
        items.insert(read(item)?);
    }
    Some(items.into_iter().collect())
}

fn number(text: &str, least: i64, most: i64) -> Option<i64> {
    text.parse::<i64>().ok().filter(|number| (least..=most).contains(number))
}

fn frequency(text: &str) -> Option<Frequency> {
    Some(match text {
        "YEARLY" => Frequency::Yearly,
        "MONTHLY" => Frequency::Monthly,
        "WEEKLY" => Frequency::Weekly,
        "DAILY" => Frequency::Every(DAY),
        "HOURLY" => Frequency::Every(3600),
        "MINUTELY" => Frequency::Every(60),
        "SECONDLY" => Frequency::Every(1),
        _ => return None,
    })
}

pub fn weekday(text: &str) -> Option<i64> {
    WEEKDAYS.into_iter().zip(0_i64..).find_map(|(name, number)| (name == text).then_some(number))
}

/// weekdaynum = [[plus / minus] ordwk] weekday
fn numbered_weekday(text: &str) -> Option<(i64, i64)> {
    let (ordinal, name) = text.split_at_checked(text.len().checked_sub(2)?)?;
    Some((weekday(name)?, if ordinal.is_empty() { 0 } else { number(ordinal, -53, 53)? }))
}
