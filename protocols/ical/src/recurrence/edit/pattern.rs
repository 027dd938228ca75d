//! The BY parts of a rule whose instances move. These are proposals: `shift` expands each before it takes it.

use super::rule_text::RuleText;
use crate::recurrence::rule::{self, CLOCK, WEEKDAYS};
use crate::recurrence::wall::{self, DAY};
use jiff::civil::Date;

const CLOCK_PARTS: [&str; 3] = ["BYHOUR", "BYMINUTE", "BYSECOND"];

/// The move of a rule that names one day of a month. The second Tuesday becomes the second Wednesday, although that is
/// not always the next day.
pub struct Monthly {
    pub text: RuleText,
    months: i64,
    day: Day,
}

enum Day {
    /// A shorter month has its last day instead.
    Number(i64),
    /// The ordinal is 1 to 4, or -1.
    Weekday { ordinal: i64, weekday: i64 },
}

impl Monthly {
    /// For a move of the instance at `from` to `to`. `None` if the day stays, or the rule is of another kind.
    pub fn of(text: &RuleText, from: i64, to: i64) -> Option<Monthly> {
        let is_one = |list: &str| !list.contains(',');
        let (weekdays, days, positions) = (text.get("BYDAY"), text.get("BYMONTHDAY"), text.get("BYSETPOS"));
        let is_yearly = match (text.get("FREQ")?, text.get("BYMONTH")) {
            ("MONTHLY", None) => false,
            ("YEARLY", None) if weekdays.is_none() && days.is_none() => true,
            ("YEARLY", Some(months)) if is_one(months) => true,
            _ => return None,
        };
        if wall::midnight(from) == wall::midnight(to) || text.get("BYWEEKNO").or(text.get("BYYEARDAY")).is_some() {
            return None;
        }
        let (mut moved, target) = (text.clone(), wall::local(to).date());
        let day = match (weekdays, days, positions) {
            (None, None, None) | (None, Some("28,29" | "28,29,30"), Some("-1")) => {
                by_number(&mut moved, target, is_yearly)
            }
            (None, Some(days), None) if is_one(days) => by_number(&mut moved, target, is_yearly),
            (Some(weekday), None, None) if is_one(weekday) && weekday.len() > 2 => by_weekday(&mut moved, to, weekday),
            (Some(weekday), None, Some(position)) if weekday.len() == 2 && is_one(position) => {
                by_weekday(&mut moved, to, position)
            }
            _ => return None,
        };
        if is_yearly && moved.get("BYMONTH").or(moved.get("BYMONTHDAY")).is_some() {
            moved.set("BYMONTH", Some(&target.month().to_string()));
        }
        Some(Monthly { text: moved, months: month_of(to) - month_of(from), day })
    }

    /// The midnight of the day to which the instance at `from` moves.
    pub fn midnight(&self, from: i64) -> Option<i64> {
        let month = month_of(from) + self.months;
        let first = Date::new(i16::try_from(month / 12).ok()?, i8::try_from(month % 12 + 1).ok()?, 1).ok()?;
        let (start, days) = (wall::of(first.at(0, 0, 0, 0)), i64::from(first.days_in_month()));
        let index = match self.day {
            Day::Number(number) => number.min(days) - 1,
            Day::Weekday { ordinal, weekday } => {
                let earliest = (weekday - wall::weekday(start)).rem_euclid(7);
                earliest + 7 * if ordinal < 0 { (days - 1 - earliest) / 7 } else { ordinal - 1 }
            }
        };
        Some(start + index * DAY)
    }
}

/// No month loses its instance for being too short. Outlook writes such days in the same way.
fn by_number(text: &mut RuleText, target: Date, is_yearly: bool) -> Day {
    let stays_last = text.get("BYMONTHDAY") == Some("-1") && target.day() == target.days_in_month();
    let number = if stays_last { 31 } else { i64::from(target.day()) };
    let is_always_there = !stays_last && (number <= 28 || (is_yearly && target.month() != 2));
    let (days, position) = match number {
        _ if is_always_there => (text.get("BYMONTHDAY").map(|_| number.to_string()), None),
        29 if !is_yearly => (Some("28,29".to_owned()), Some("-1")),
        30 => (Some("28,29,30".to_owned()), Some("-1")),
        _ => (Some("-1".to_owned()), None),
    };
    text.set("BYMONTHDAY", days.as_deref());
    text.set("BYSETPOS", position);
    Day::Number(number)
}

/// `old` begins with the old ordinal.
fn by_weekday(text: &mut RuleText, to: i64, old: &str) -> Day {
    let (target, weekday) = (wall::local(to).date(), wall::weekday(to));
    let is_last = target.day() > 28 || (old.starts_with('-') && target.day() + 7 > target.days_in_month());
    let ordinal = if is_last { -1 } else { (i64::from(target.day()) + 6) / 7 };
    if text.get("BYSETPOS").is_some() {
        text.set("BYDAY", Some(weekday_name(weekday)));
        text.set("BYSETPOS", Some(&ordinal.to_string()));
    } else {
        text.set("BYDAY", Some(&format!("{ordinal}{}", weekday_name(weekday))));
    }
    Day::Weekday { ordinal, weekday }
}

/// The rule with each day that it names so many days later, and that also with its weeks beginning so much later.
pub fn by_days(text: &RuleText, days: i64) -> Vec<RuleText> {
    let mut text = text.clone();
    let later = |item: &str| {
        let (ordinal, name) = item.split_at_checked(item.len().checked_sub(2)?)?;
        Some(format!("{ordinal}{}", weekday_name(rule::weekday(name)? + days)))
    };
    replace_items(&mut text, "BYDAY", &later);
    for name in ["BYMONTHDAY", "BYYEARDAY"] {
        replace_items(&mut text, name, &|item| Some((item.parse::<i64>().ok()? + days).to_string()));
    }
    let mut with_weeks = text.clone();
    with_weeks.set("WKST", later(text.get("WKST").unwrap_or("MO")).as_deref());
    vec![text, with_weeks]
}

/// Moves the times of day that the rule names as DTSTART moves. `to` is `None` for a series of whole days.
pub fn move_clock(text: &mut RuleText, from: i64, to: Option<i64>) {
    for (name, (unit, units)) in CLOCK_PARTS.into_iter().zip(CLOCK) {
        let Some(to) = to else {
            text.set(name, None);
            continue;
        };
        let difference = to.div_euclid(unit) - from.div_euclid(unit);
        replace_items(text, name, &|item| Some((item.parse::<i64>().ok()? + difference).rem_euclid(units).to_string()));
    }
}

fn replace_items(text: &mut RuleText, name: &str, replace: &dyn Fn(&str) -> Option<String>) {
    let Some(list) = text.get(name) else { return };
    let items: Vec<String> = list.split(',').filter_map(replace).collect();
    text.set(name, Some(&items.join(",")));
}

fn weekday_name(weekday: i64) -> &'static str {
    WEEKDAYS.get(usize::try_from(weekday.rem_euclid(7)).unwrap_or_default()).copied().unwrap_or_default()
}

fn month_of(at: i64) -> i64 {
    let local = wall::local(at);
    i64::from(local.year()) * 12 + i64::from(local.month()) - 1
}
