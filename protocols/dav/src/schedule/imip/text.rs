//! The subject and the text of scheduling mail: first what has changed, then the event as it is.

use super::times;
use super::words::{self, Language, Phrase};
use crate::limits::dav::{INVITATION_TEXT_BYTES_MAX, INVITATION_TITLE_BYTES_MAX};
use crate::plan::cut;
use protocols_ical::content::{Component, Property};
use protocols_ical::itip::{self, Message, Method};
use protocols_ical::limits::ical::DESCRIBED_CHANGES_MAX;
use protocols_ical::object::ComponentKind;
use protocols_ical::time::Time;
use protocols_ical::zone::Zones;
use std::collections::BTreeSet;

/// The text for one VCALENDAR.
pub struct Text<'a> {
    language: Language,
    zones: Zones,
    instances: Vec<&'a Component>,
    pub subject: String,
    lines: Vec<String>,
}

impl<'a> Text<'a> {
    pub fn of(language: Language, message: &'a Message) -> Text<'a> {
        let mut text = Text::new(language, heading(message), &message.calendar);
        for (before, after) in message.changes.iter().take(DESCRIBED_CHANGES_MAX) {
            text.add_change(before.as_ref(), after.as_ref());
        }
        text.add_ellipsis(message.changes.len());
        if !message.changes.is_empty() {
            text.lines.push(String::new());
        }

        text.add_event();
        text
    }

    /// It has only the subject.
    pub fn new(language: Language, heading: Phrase, calendar: &'a Component) -> Text<'a> {
        let (what, instances) = (language.say(heading), instances(calendar));
        let title = instances.first().and_then(|first| line_of(first, "SUMMARY"));
        let subject = title.map_or_else(|| what.to_owned(), |title| format!("{what}: {title}"));

        let lines = vec![subject.clone(), String::new()];
        Text { language, zones: Zones::of(calendar), instances, subject, lines }
    }

    /// With CRLF at the end of each line.
    pub fn body(&self) -> String {
        self.lines.iter().flat_map(|line| line.split('\n')).flat_map(|line| [line, "\r\n"]).collect()
    }

    fn add_change(&mut self, before: Option<&Component>, after: Option<&Component>) {
        let language = self.language;
        let (before, after) = match (before, after) {
            (Some(before), Some(after)) => (before, after),
            (Some(gone), None) => return self.add(words::CANCELLED, times::span(language, gone)),
            (None, new) => return self.add(words::ADDED, new.and_then(|new| times::span(language, new))),
        };

        let mut details = Vec::new();
        for ((label, old), (_, new)) in self.facts(before).into_iter().zip(self.facts(after)) {
            if old != new {
                details.push(format!("  {}", language.say(label)));
                for (word, value) in [(words::BEFORE, old), (words::NOW, new)] {
                    details.push(format!("    {}: {}", language.say(word), value.as_deref().unwrap_or("-")));
                }
            }
        }
        if text_of(before, "DESCRIPTION") != text_of(after, "DESCRIPTION") {
            details.push(format!("  {}", language.say(words::DESCRIPTION)));
        }
        if attendees(before) != attendees(after) {
            details.push(format!("  {}", language.say(words::ATTENDEES)));
        }

        if !details.is_empty() {
            let occurrence = before.property("RECURRENCE-ID").and_then(|_| before.property("DTSTART"));
            let day = occurrence.and_then(Time::of).map(|start| format!(" {}", times::day(language, &start)));
            self.lines.push(format!("{}:{}", language.say(words::CHANGED), day.unwrap_or_default()));
            self.lines.append(&mut details);
        }
    }

    /// Describes the first instance. The others are the exceptions of a series, or further occurrences.
    fn add_event(&mut self) {
        let Some(first) = self.instances.first().copied() else { return };
        let is_occurrence = first.property("RECURRENCE-ID").is_some();
        let [_, when, due, repeats, location] = self.facts(first);

        self.add(when.0, when.1);
        if is_occurrence {
            for other in self.instances.clone().into_iter().take(DESCRIBED_CHANGES_MAX).skip(1) {
                self.add(words::WHEN, times::span(self.language, other));
            }
            self.add_ellipsis(self.instances.len());
        }
        for (label, value) in [due, repeats, location] {
            self.add(label, value);
        }

        if is_occurrence {
            self.lines.push(self.language.say(words::OCCURRENCES).to_owned());
        } else if first.property("RRULE").is_some() && (self.instances.len() > 1 || first.property("EXDATE").is_some())
        {
            self.lines.push(self.language.say(words::EXCEPTIONS).to_owned());
        }
        self.lines.extend(text_of(first, "DESCRIPTION").map(|description| format!("\n{description}")));
    }

    fn facts(&self, instance: &Component) -> [(Phrase, Option<String>); 5] {
        let due = instance.property("DUE").and_then(Time::of);
        [
            (words::TITLE, line_of(instance, "SUMMARY")),
            (words::WHEN, times::span(self.language, instance)),
            (words::DUE, due.map(|due| times::moment(self.language, &due))),
            (words::REPEATS, times::rhythm(self.language, instance, &self.zones)),
            (words::LOCATION, text_of(instance, "LOCATION").map(|place| place.replace('\n', ", "))),
        ]
    }

    fn add(&mut self, label: Phrase, value: Option<String>) {
        self.lines.extend(value.map(|value| format!("{}: {value}", self.language.say(label))));
    }

    fn add_ellipsis(&mut self, count: usize) {
        self.lines.extend((count > DESCRIBED_CHANGES_MAX).then(|| "...".to_owned()));
    }
}

fn heading(message: &Message) -> Phrase {
    let first = instances(&message.calendar).first().copied();
    match (message.method, first.and_then(|first| first.property("ATTENDEE")?.parameter("PARTSTAT"))) {
        (Method::Request, _) if message.is_update => words::UPDATED,
        (Method::Request, _) => words::INVITATION,
        (Method::Cancel, _) => words::CANCELLED,
        (Method::Reply, Some("ACCEPTED")) => words::ACCEPTED,
        (Method::Reply, Some("DECLINED")) => words::DECLINED,
        (Method::Reply, Some("TENTATIVE")) => words::TENTATIVE,
        (Method::Reply, Some("COMPLETED")) => words::COMPLETED,
        (Method::Reply, _) => words::REPLY,
    }
}

fn instances(calendar: &Component) -> Vec<&Component> {
    calendar.components.iter().filter(|it| ComponentKind::of(&it.name).is_some()).collect()
}

fn attendees(instance: &Component) -> BTreeSet<String> {
    instance.all("ATTENDEE").filter_map(itip::address).collect()
}

fn line_of(instance: &Component, name: &str) -> Option<String> {
    text_of(instance, name).map(|text| cut(&text, INVITATION_TITLE_BYTES_MAX).replace(char::is_control, " "))
}

fn text_of(instance: &Component, name: &str) -> Option<String> {
    let text = instance.property(name).map(Property::text_value)?;
    Some(cut(text.trim(), INVITATION_TEXT_BYTES_MAX).to_owned()).filter(|text| !text.is_empty())
}
