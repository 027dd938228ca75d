//! `recurrenceRules` (RFC 8984 section 4.3.3) and RRULE.

use super::{invalid, times};
use crate::error::SetError;
use protocols_ical::content::Component;
use protocols_ical::limits::ical::RULES_MAX;
use protocols_ical::recurrence::edit::{RuleText, Times, in_form};
use protocols_ical::time::{Form, Time};
use protocols_ical::zone::Zones;
use serde_json::{Map, Value, json};

pub const NAME: &str = "recurrenceRules";

#[derive(Clone, Copy)]
enum Kind {
    Word,
    Number,
    Numbers,
    /// Numbers in strings.
    Months,
    Days,
    Until,
}

/// FREQ is first, as RFC 5545 section 3.3.10 demands.
const PARTS: [(&str, &str, Kind); 16] = [
    ("frequency", "FREQ", Kind::Word),
    ("rscale", "RSCALE", Kind::Word),
    ("skip", "SKIP", Kind::Word),
    ("interval", "INTERVAL", Kind::Number),
    ("count", "COUNT", Kind::Number),
    ("until", "UNTIL", Kind::Until),
    ("firstDayOfWeek", "WKST", Kind::Word),
    ("byMonth", "BYMONTH", Kind::Months),
    ("byWeekNo", "BYWEEKNO", Kind::Numbers),
    ("byYearDay", "BYYEARDAY", Kind::Numbers),
    ("byMonthDay", "BYMONTHDAY", Kind::Numbers),
    ("byDay", "BYDAY", Kind::Days),
    ("byHour", "BYHOUR", Kind::Numbers),
    ("byMinute", "BYMINUTE", Kind::Numbers),
    ("bySecond", "BYSECOND", Kind::Numbers),
    ("bySetPosition", "BYSETPOS", Kind::Numbers),
];

const DEFAULTS: [(&str, &str); 4] = [("INTERVAL", "1"), ("WKST", "MO"), ("RSCALE", "GREGORIAN"), ("SKIP", "OMIT")];

/// A rule that a patch gives. Its UNTIL is a floating time on the clock that the client sees.
pub struct Given {
    text: RuleText,
    /// Whether it has the end that was shown. A cut or a move has then adapted the stored one.
    keeps_end: bool,
}

pub fn show(master: &Component, zones: &Zones) -> Value {
    let rules = RuleText::all(master);
    let Some(Times { start, .. }) = Times::of(master, zones).filter(|_| !rules.is_empty()) else { return Value::Null };
    rules.iter().map(|rule| show_rule(rule, &start.form, zones)).collect()
}

fn show_rule(rule: &RuleText, form: &Form, zones: &Zones) -> Value {
    let mut shown = Map::from_iter([("@type".to_owned(), json!("RecurrenceRule"))]);
    for (name, part, kind) in PARTS {
        let Some(text) = rule.get(part).filter(|text| !text.is_empty()) else { continue };
        let numbers = || text.split(',').filter_map(|item| item.parse::<i64>().ok());
        let value: Option<Value> = match kind {
            Kind::Word => Some(json!(text.to_ascii_lowercase())),
            Kind::Number => numbers().find(|number| *number > 0).map(Value::from),
            Kind::Numbers => Some(numbers().collect()),
            Kind::Months => Some(numbers().map(|month| month.to_string()).collect()),
            Kind::Days => Some(text.split(',').filter_map(show_day).collect()),
            Kind::Until => rule.until(form, zones).map(|last| json!(times::local_text(&times::shown(&last, zones)))),
        };
        shown.extend(value.map(|value| (name.to_owned(), value)));
    }
    Value::Object(shown)
}

fn show_day(text: &str) -> Option<Value> {
    let (ordinal, day) = text.split_at_checked(text.len().checked_sub(2)?)?;
    let day = day.to_ascii_lowercase();
    Some(match ordinal.parse::<i64>().ok().filter(|ordinal| *ordinal != 0) {
        Some(ordinal) => json!({ "@type": "NDay", "day": day, "nthOfPeriod": ordinal }),
        None => json!({ "@type": "NDay", "day": day }),
    })
}

/// `None` if `new` means the same as `old`, the value that was shown.
pub fn read(old: &Value, new: &Value) -> Result<Option<Vec<Given>>, SetError> {
    if old == new {
        return Ok(None);
    }
    let new = read_all(new).ok_or_else(|| invalid(NAME, "has a rule that is invalid or not supported"))?;
    let old = read_all(old);
    if old.as_ref() == Some(&new) {
        return Ok(None);
    }
    let old = old.unwrap_or_default();
    let given = new.into_iter().enumerate().map(|(at, text)| {
        let keeps_end = old.get(at).is_some_and(|old| ["COUNT", "UNTIL"].iter().all(|it| old.get(it) == text.get(it)));
        Given { text, keeps_end }
    });
    Ok(Some(given.collect()))
}

fn read_all(rules: &Value) -> Option<Vec<RuleText>> {
    if rules.is_null() {
        return Some(Vec::new());
    }
    rules.as_array().filter(|rules| rules.len() <= RULES_MAX)?.iter().map(read_rule).collect()
}

fn read_rule(rule: &Value) -> Option<RuleText> {
    let rule = rule.as_object()?;
    if !rule.keys().all(|key| key == "@type" || PARTS.iter().any(|part| part.0 == key.as_str())) {
        return None;
    }
    let mut text = RuleText::default();
    for (name, part, kind) in PARTS {
        let Some(value) = rule.get(name).filter(|value| !value.is_null()) else { continue };
        let list = |read: fn(&Value) -> Option<String>| -> Option<String> {
            Some(value.as_array()?.iter().map(read).collect::<Option<Vec<_>>>()?.join(","))
        };
        let value = match kind {
            Kind::Word => read_word(value)?,
            Kind::Number => value.as_u64().filter(|number| *number > 0)?.to_string(),
            Kind::Numbers => list(|number| Some(number.as_i64()?.to_string()))?,
            Kind::Months => list(|month| Some(month.as_str()?.parse::<u8>().ok()?.to_string()))?,
            Kind::Days => list(read_day)?,
            Kind::Until => times::read_local(value.as_str()?)?.text(),
        };
        if !value.is_empty() && !DEFAULTS.contains(&(part, value.as_str())) {
            text.set(part, Some(&value));
        }
    }
    (text.is_valid() && (text.get("COUNT").is_none() || text.get("UNTIL").is_none())).then_some(text)
}

fn read_word(word: &Value) -> Option<String> {
    let word = word.as_str()?;
    (!word.is_empty() && word.bytes().all(|byte| byte.is_ascii_alphabetic())).then(|| word.to_ascii_uppercase())
}

fn read_day(day: &Value) -> Option<String> {
    let name = read_word(day.get("day")?)?;
    match day.get("nthOfPeriod").filter(|ordinal| !ordinal.is_null()) {
        Some(ordinal) => Some(format!("{}{name}", ordinal.as_i64().filter(|ordinal| *ordinal != 0)?)),
        None => Some(name),
    }
}

/// Replaces the rules of a master that has its final start. Each keeps the `X-` parts of the one in its place.
pub fn write(master: &mut Component, given: &[Given], zones: &Zones) -> Result<(), SetError> {
    let start = Times::of(master, zones).ok_or_else(|| invalid(NAME, "needs a start"))?.start;
    let (stored, shown_form) = (RuleText::all(master), times::shown(&start, zones).form);
    let mut rules = Vec::new();
    for (at, Given { text, keeps_end }) in given.iter().enumerate() {
        let (mut text, stored) = (text.clone(), stored.get(at));
        if let Some(stored) = stored.filter(|_| *keeps_end) {
            for name in ["COUNT", "UNTIL"] {
                text.set(name, stored.get(name));
            }
        } else if let Some(until) = text.get("UNTIL").and_then(|until| Time::parse(until, None)) {
            text.set_until(&in_form(&in_form(&until, &shown_form, zones), &start.form, zones), zones);
        }
        for (name, value) in stored.iter().flat_map(|stored| stored.parts()).filter(|part| part.0.starts_with("X-")) {
            text.set(name, Some(value));
        }
        rules.push(Some(text));
    }
    RuleText::replace_all(master, rules);
    Ok(())
}
