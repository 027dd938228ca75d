//! The times of an event and the rhythm of a series, in words.

use super::words::{self, Language};
use protocols_ical::content::Component;
use protocols_ical::time::{self, DAY_SECONDS, Duration, Form, Time};
use protocols_ical::zone::Zones;
use std::collections::BTreeMap;

const FREQUENCIES: [&str; 4] = ["DAILY", "WEEKLY", "MONTHLY", "YEARLY"];
const WEEKDAYS: [&str; 7] = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"];
/// In the order of [`words::NTH`].
const ORDINALS: [&str; 5] = ["1", "2", "3", "4", "-1"];

pub fn day(language: Language, time: &Time) -> String {
    let weekday = usize::from(time.local.weekday().to_monday_zero_offset().unsigned_abs());
    let month = usize::from(time.local.month().unsigned_abs()) - 1;

    let text = language.say(words::DATE).replace("{weekday}", language.item(words::WEEKDAYS, weekday));
    let text = text.replace("{month}", language.item(words::MONTHS, month));
    text.replace("{day}", &time.local.day().to_string()).replace("{year}", &time.local.year().to_string())
}

/// With its zone.
pub fn moment(language: Language, time: &Time) -> String {
    if time.form == Form::Date {
        return day(language, time);
    }
    format!("{}, {}{}", day(language, time), clock(time), zone(time))
}

/// From its start to its end.
pub fn span(language: Language, instance: &Component) -> Option<String> {
    let start = instance.property("DTSTART").and_then(Time::of)?;
    let later = |time: &Time, seconds: i64| Time {
        local: time::civil(time::seconds(time.local).saturating_add(seconds)),
        form: time.form.clone(),
    };
    let length = instance.value("DURATION").and_then(Duration::parse);
    let length = length.map(|it| it.days.saturating_mul(DAY_SECONDS).saturating_add(it.seconds));
    let end = instance.property("DTEND").and_then(Time::of).or_else(|| Some(later(&start, length?)));
    // The end of an all-day event is the day after it.
    let end = end.map(|end| if end.form == Form::Date { later(&end, -DAY_SECONDS) } else { end });

    Some(match end.filter(|end| end.form != start.form || end.local > start.local) {
        Some(end) if (end.local.date(), &end.form) == (start.local.date(), &start.form) => {
            format!("{}, {} - {}{}", day(language, &start), clock(&start), clock(&end), zone(&start))
        }
        Some(end) => format!("{} - {}", moment(language, &start), moment(language, &end)),
        None => moment(language, &start),
    })
}

/// `None` unless it is a series.
pub fn rhythm(language: Language, master: &Component, zones: &Zones) -> Option<String> {
    if master.property("RDATE").is_some() {
        return Some(language.say(words::SPECIAL_RULE).to_owned());
    }
    let rule = master.value("RRULE")?.trim().to_ascii_uppercase();
    let start = master.property("DTSTART").and_then(Time::of)?;
    let mut parts = BTreeMap::from_iter(rule.split(';').filter_map(|part| part.split_once('=')));

    let count = parts.remove("COUNT").and_then(|count| count.parse::<u32>().ok()).filter(|count| *count > 0);
    let until = parts.remove("UNTIL").and_then(|until| Time::parse(until, None)).map(|until| match until.form {
        Form::Utc => Time { local: zones.local(time::seconds(until.local), &start.form), form: Form::Date },
        _ => until,
    });

    let mut said = vec![pattern(language, parts, &start).unwrap_or_else(|| language.say(words::SPECIAL_RULE).into())];
    said.extend(count.map(|count| language.fill(words::TIMES, &count.to_string())));
    said.extend(until.map(|until| language.fill(words::UNTIL, &day(language, &until))));
    Some(said.join(", "))
}

/// `None` for a rule that these words would misstate.
fn pattern(language: Language, mut parts: BTreeMap<&str, &str>, start: &Time) -> Option<String> {
    let frequency = parts.remove("FREQ")?;
    let unit = FREQUENCIES.iter().position(|name| *name == frequency)?;
    let every = match parts.remove("INTERVAL").map_or(Ok(1), str::parse::<u32>).ok()? {
        1 => language.item(words::EVERY, unit).to_owned(),
        interval => language.item(words::EVERY_FEW, unit).replace("{}", &interval.to_string()),
    };

    let (days, is_yearly) = (parts.remove("BYDAY"), frequency == "YEARLY");
    let is_implied = |(name, value): (&&str, &&str)| match *name {
        "WKST" => true,
        "BYMONTHDAY" => unit >= 2 && days.is_none() && value.parse() == Ok(start.local.day()),
        "BYMONTH" => is_yearly && value.parse() == Ok(start.local.month()),
        _ => false,
    };
    if !parts.iter().all(is_implied) || (is_yearly && days.is_some()) {
        return None;
    }

    let Some(days) = days else { return Some(every) };
    let days: Option<Vec<String>> = days.split(',').map(|item| weekday(language, item)).collect();
    Some(format!("{every} ({})", days?.join(", ")))
}

/// weekdaynum = [[plus / minus] ordwk] weekday
fn weekday(language: Language, item: &str) -> Option<String> {
    let index = WEEKDAYS.iter().position(|name| item.ends_with(name))?;
    let name = language.item(words::WEEKDAYS, index);

    match item.strip_suffix(WEEKDAYS[index])?.trim_start_matches('+') {
        "" => Some(name.to_owned()),
        ordinal => Some(language.item(words::NTH, ORDINALS.iter().position(|it| *it == ordinal)?).replace("{}", name)),
    }
}

fn clock(time: &Time) -> String {
    time.local.strftime("%H:%M").to_string()
}

fn zone(time: &Time) -> String {
    match &time.form {
        Form::Date | Form::Floating => String::new(),
        Form::Utc => " (UTC)".to_owned(),
        Form::Zoned(zone) => format!(" ({zone})"),
    }
}
