//! Birthdays and anniversaries as programs and people spell them.

use chrono::{Datelike, NaiveDate};

/// For checking a day without a year.
const LEAP_YEAR: u32 = 2000;
/// With the English name of the month, short or long.
const SPELLED: [&str; 3] = ["%d %B %Y", "%d-%B-%Y", "%B %d, %Y"];

/// How `1/2/1990` is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    DayFirst,
    MonthFirst,
}

/// Whether this stands for no date, as `00000000` and Outlook's `0/0/00` do.
pub fn is_blank(text: &str) -> bool {
    text.chars().all(|character| "0-/. ".contains(character))
}

/// The date in the form of RFC 6350 section 4.3.1, without a time; `None` when it is invalid or ambiguous.
pub fn basic(text: &str, order: Option<Order>) -> Option<String> {
    let spelled = SPELLED.iter().find_map(|format| NaiveDate::parse_from_str(text.trim(), format).ok());
    // A year of two digits is ambiguous.
    if let Some(date) = spelled.filter(|date| date.year() >= 1000) {
        return Some(date.format("%Y%m%d").to_string());
    }
    let text = text.trim().split(['T', ' ']).next()?;
    let number = |digits: &str| digits.parse::<u32>().ok();
    let parts: Vec<&str> = text.splitn(5, ['-', '/', '.']).collect();
    match parts[..] {
        [all] if all.len() == 8 => checked(all.get(..4)?, all.get(4..6)?, all.get(6..)?),
        ["", "", both] if both.len() == 4 => checked("0", both.get(..2)?, both.get(2..)?),
        [year] if year.len() == 4 => number(year).map(|_| text.to_owned()),
        [year, month] if year.len() == 4 => checked(year, month, "1").and(Some(format!("{year}-{month:0>2}"))),
        ["", "", part] | ["", "", "", part] => number(part).map(|_| text.to_owned()),
        ["", "", month, day] => checked("0", month, day),
        [year, month, day] if year.len() == 4 => checked(year, month, day),
        [day, month, year] if year.len() == 4 && text.contains('.') => checked(year, month, day),
        [one, two, year] if year.len() == 4 => match (order, checked(year, two, one), checked(year, one, two)) {
            (Some(Order::DayFirst), date, _) | (Some(Order::MonthFirst), _, date) => date,
            (None, one, other) if one == other => one,
            (None, one, other) => one.xor(other),
        },
        _ => None,
    }
}

/// The year 0 is an unknown one.
fn checked(year: &str, month: &str, day: &str) -> Option<String> {
    let (year, month, day): (u32, u32, u32) = (year.parse().ok()?, month.parse().ok()?, day.parse().ok()?);
    NaiveDate::from_ymd_opt(if year == 0 { LEAP_YEAR } else { year }.try_into().ok()?, month, day)?;
    Some(if year == 0 { format!("--{month:02}{day:02}") } else { format!("{year:04}{month:02}{day:02}") })
}

/// The only order in which this is a date, if there is one.
pub fn order_of(text: &str) -> Option<Order> {
    let fits = |order| basic(text, Some(order)).map(|_| order);
    fits(Order::DayFirst).xor(fits(Order::MonthFirst))
}
