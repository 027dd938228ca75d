//! An RRULE as its parts, for edits that keep the other parts and their order.

use crate::content::{Component, Property};
use crate::recurrence::rule::Rule;
use crate::recurrence::series::EASTERNMOST_SECONDS;
use crate::recurrence::wall::{self, DAY};
use crate::time::{Form, Time};
use crate::zone::Zones;

/// Names and values are in upper case, except the values of `X-` parts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RuleText(Vec<(String, String)>);

impl RuleText {
    /// The rules of a master, without empty lines.
    pub fn all(master: &Component) -> Vec<RuleText> {
        master.all("RRULE").filter(|line| is_rule(line)).map(RuleText::of).collect()
    }

    fn of(line: &Property) -> RuleText {
        let parts = line.value().split(';').filter(|part| !part.trim().is_empty()).map(|part| {
            let (name, value) = part.split_once('=').unwrap_or((part, ""));
            let name = name.trim().to_ascii_uppercase();
            let value =
                if name.starts_with("X-") { value.to_owned() } else { value.replace(' ', "").to_ascii_uppercase() };
            (name, value)
        });
        RuleText(parts.collect())
    }

    /// Replaces the rules of [`RuleText::all`] in their order; `None` removes one.
    pub fn replace_all(master: &mut Component, rules: Vec<Option<RuleText>>) {
        let mut rules = rules.into_iter();
        master.properties.retain_mut(|line| {
            if !is_rule(line) {
                return true;
            }
            let Some(rule) = rules.next().flatten() else { return false };
            if rule != RuleText::of(line) {
                // Evolution's copy of the rule's end.
                line.set_parameter("X-EVOLUTION-ENDDATE", None);
                line.set_value(&rule.text());
            }
            true
        });
        master.properties.extend(rules.flatten().map(|rule| Property::new("RRULE", &rule.text())));
    }

    pub fn parts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }

    /// The last part of that name, which is the one that counts.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().rfind(|(other, _)| other == name).map(|(_, value)| value.as_str())
    }

    pub fn set(&mut self, name: &str, value: Option<&str>) {
        let at = self.0.iter().position(|(other, _)| other == name).unwrap_or(self.0.len());
        self.0.retain(|(other, _)| other != name);
        if let Some(value) = value {
            self.0.insert(at, (name.to_owned(), value.to_owned()));
        }
    }

    /// UNTIL on the clock of a series that starts in this form.
    pub fn until(&self, form: &Form, zones: &Zones) -> Option<Time> {
        let until = Time::parse(self.get("UNTIL")?, None)?;
        let written = wall::of(until.local);
        let last = match (&until.form, form) {
            (Form::Date, _) => written + DAY - 1,
            (Form::Utc, Form::Zoned(_)) => wall::of(zones.local(written, form)),
            (Form::Utc, Form::Date) if written % 900 == 0 => written + EASTERNMOST_SECONDS,
            _ => written,
        };
        Some(wall::time(last, form))
    }

    /// `last` is in the form of DTSTART. A time in a known zone is written in UTC (RFC 5545 section 3.3.10).
    pub fn set_until(&mut self, last: &Time, zones: &Zones) {
        let is_known = matches!(&last.form, Form::Zoned(tzid) if zones.offset(tzid, last.local).is_some());
        let text = if is_known { Time::utc(zones.resolve(last)).text() } else { last.text() };
        self.set("UNTIL", Some(&text));
    }

    pub fn is_valid(&self) -> bool {
        self.rule(&Time::utc(0)).is_some()
    }

    pub(super) fn rule(&self, start: &Time) -> Option<Rule> {
        Rule::parse(&self.text(), start).ok()
    }

    fn text(&self) -> String {
        self.parts().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(";")
    }
}

fn is_rule(line: &Property) -> bool {
    line.is("RRULE") && !line.value().trim().is_empty()
}
