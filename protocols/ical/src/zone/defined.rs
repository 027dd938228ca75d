//! The offsets that a VTIMEZONE defines: the observance that began last is in force (RFC 5545 section 3.6.5).

use super::database;
use crate::content::Component;
use crate::limits::ical::{ZONE_RULES_AT_ONCE_MAX, ZONE_RULES_MAX};
use crate::time::{DAY_SECONDS, Time, civil, seconds};
use jiff::civil::{Date, DateTime};
use jiff::tz::{Offset, TimeZone};

pub(super) const WEEKDAYS: [&str; 7] = ["SU", "MO", "TU", "WE", "TH", "FR", "SA"];

#[derive(Debug)]
pub(super) struct Defined {
    /// Sorted. It has the first onset of each rule, and the last of each that ends.
    listed: Vec<Onset>,
    rules: Vec<Rule>,
    /// For the time before the first onset.
    earlier: TimeZone,
}

/// Offsets are in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Onset {
    instant: i64,
    from: i32,
    to: i32,
}

#[derive(Debug)]
struct Rule {
    day: Day,
    first: DateTime,
    /// In local time.
    until: Option<DateTime>,
    from: i32,
    to: i32,
}

/// The day that a rule such as `FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU` picks in each year.
#[derive(Debug)]
pub(super) struct Day {
    month: i8,
    /// From Sunday.
    weekday: Option<i8>,
    /// A `bit` for each, and 0 for all. Every time in the zone is tested against it.
    month_days: u64,
    /// Among the days that match; negative from the end.
    position: i8,
}

impl Defined {
    /// `None` if an observance is not understood. `named` is what Windows means by the zone's name.
    pub(super) fn read(zone: &Component, named: Option<TimeZone>) -> Option<Defined> {
        let (mut listed, mut rules) = (Vec::new(), Vec::new());
        for observance in zone.children("STANDARD").chain(zone.children("DAYLIGHT")) {
            let to = parse_offset(observance.value("TZOFFSETTO")?)?;
            let from = observance.value("TZOFFSETFROM").and_then(parse_offset).unwrap_or(to);
            let first = Time::of(observance.property("DTSTART")?)?.local;
            let dates = observance.all("RDATE").flat_map(Time::all).map(|time| time.local);
            listed.extend(dates.chain([first]).map(|local| Onset::new(local, from, to)));
            if let Some(text) = observance.value("RRULE") {
                let text = text.trim().to_ascii_uppercase();
                let rule = Rule { day: Day::read(&text, first.date())?, first, until: until(&text, first), from, to };
                listed.extend(rule.until.iter().flat_map(|until| rule.onsets_up_to(until.year())));
                rules.push(rule);
            }
        }
        listed.sort_unstable();
        let earlier = named.unwrap_or(TimeZone::fixed(Offset::from_seconds(listed.first()?.from).ok()?));
        (rules.len() <= ZONE_RULES_MAX).then_some(Defined { listed, rules, earlier })
    }

    pub(super) fn offset_of_local(&self, local: DateTime) -> i32 {
        // The new offset counts from the end of the skipped or repeated hour.
        let wall = seconds(local);
        let last = self.last(local.year(), |onset| onset.instant + i64::from(onset.from.max(onset.to)) <= wall);
        last.map_or_else(|| database::offset_of_local(&self.earlier, local), |onset| onset.to)
    }

    pub(super) fn offset_at(&self, instant: i64) -> i32 {
        let last = self.last(civil(instant).year(), |onset| onset.instant <= instant);
        last.map_or_else(|| database::offset_at(&self.earlier, instant), |onset| onset.to)
    }

    fn last(&self, year: i16, has_begun: impl Fn(&Onset) -> bool) -> Option<Onset> {
        let listed = self.listed.partition_point(&has_begun).checked_sub(1).and_then(|at| self.listed.get(at));
        let is_in_force = |rule: &&Rule| rule.first.year() <= year && rule.until.is_none_or(|it| year <= it.year());
        let rules = self.rules.iter().filter(is_in_force).take(ZONE_RULES_AT_ONCE_MAX);
        rules.flat_map(|rule| rule.onsets_up_to(year)).filter(&has_begun).chain(listed.copied()).max()
    }
}

impl Onset {
    fn new(local: DateTime, from: i32, to: i32) -> Onset {
        Onset { instant: seconds(local) - i64::from(from), from, to }
    }
}

impl Rule {
    /// Those of `year` and of the year before.
    fn onsets_up_to(&self, year: i16) -> impl Iterator<Item = Onset> {
        let days = [year - 1, year].into_iter().filter_map(move |year| self.day.in_year(year));
        days.map(move |day| day.to_datetime(self.first.time()))
            .filter(move |local| self.first <= *local && self.until.is_none_or(|until| *local <= until))
            .map(move |local| Onset::new(local, self.from, self.to))
    }
}

impl Day {
    /// `rule` is in upper case.
    pub(super) fn read(rule: &str, first: Date) -> Option<Day> {
        if part(rule, "FREQ")? != "YEARLY" || part(rule, "BYYEARDAY").is_some() {
            return None;
        }
        let month = part(rule, "BYMONTH").map_or(Some(first.month()), |month| month.parse().ok())?;
        let days = part(rule, "BYMONTHDAY").into_iter().flat_map(|days| days.split(','));
        let mut month_days = days.map(|day| bit(day.parse().ok()?)).try_fold(0_u64, |all, day| Some(all | day?))?;
        let (mut weekday, mut position) = (None, part(rule, "BYSETPOS").unwrap_or("1"));
        if let Some(day) = part(rule, "BYDAY") {
            let (number, ordinal) = (0..).zip(WEEKDAYS).find_map(|(at, name)| Some((at, day.strip_suffix(name)?)))?;
            weekday = Some(number);
            position = if ordinal.is_empty() { position } else { ordinal };
        } else if month_days == 0 {
            month_days = bit(first.day())?;
        }
        // For Windows the fifth is the last.
        let position = position.parse::<i8>().ok().filter(|it| *it != 0).map(|it| if it == 5 { -1 } else { it })?;
        (1..=12).contains(&month).then_some(Day { month, weekday, month_days, position })
    }

    pub(super) fn in_year(&self, year: i16) -> Option<Date> {
        let first = Date::new(year, self.month, 1).ok()?;
        let (length, first_weekday) = (first.days_in_month(), first.weekday().to_sunday_zero_offset());
        let is_listed = |day: i8| bit(day).is_some_and(|bit| self.month_days & bit != 0);
        let mut days = (1..=length)
            .filter(|day| self.weekday.is_none_or(|weekday| (first_weekday + day - 1) % 7 == weekday))
            .filter(|day| self.month_days == 0 || is_listed(*day) || is_listed(*day - length - 1));
        let skipped = usize::from(self.position.unsigned_abs()).checked_sub(1)?;
        let day = if self.position < 0 { days.nth_back(skipped) } else { days.nth(skipped) };
        Date::new(year, self.month, day?).ok()
    }
}

/// Of a day of the month. Negative ones count from the end.
fn bit(day: i8) -> Option<u64> {
    1_u64.checked_shl(u32::try_from(i32::from(day) + 31).ok()?)
}

fn part<'a>(rule: &'a str, name: &str) -> Option<&'a str> {
    rule.split(';').find_map(|part| part.strip_prefix(name)?.strip_prefix('='))
}

fn until(rule: &str, first: DateTime) -> Option<DateTime> {
    // UNTIL should be in UTC, and is often local or a date. Onsets are a year apart, so a day more is harmless.
    let stated = part(rule, "UNTIL").and_then(|until| Time::parse(until, None));
    stated.map(|until| civil(seconds(until.local) + DAY_SECONDS)).or_else(|| {
        let last_year = (first.year() - 1).checked_add(part(rule, "COUNT")?.parse().ok()?)?;
        DateTime::new(last_year, 12, 31, 23, 59, 59, 0).ok()
    })
}

/// utc-offset = ("+" / "-") hour minute [second]
fn parse_offset(text: &str) -> Option<i32> {
    let text = text.trim();
    let digits = text.strip_prefix(['+', '-']).unwrap_or(text).replace(':', "");
    let two = |at: usize| digits.get(at..at + 2)?.parse::<u8>().ok().map(i32::from);
    let offset = two(0)? * 3600 + two(2).unwrap_or(0) * 60 + two(4).unwrap_or(0);
    (i64::from(offset) < DAY_SECONDS).then_some(if text.starts_with('-') { -offset } else { offset })
}
