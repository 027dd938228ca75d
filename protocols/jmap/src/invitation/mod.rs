//! The Email property `invitation`: what the calendar part of a message says (RFC 5545, RFC 5546), for people.

use protocols_ical::attached::Attached;
use protocols_ical::content::{Component, Property};
use protocols_ical::limits::ical::DESCRIBED_INSTANCES_MAX;
use protocols_ical::object::{ComponentKind, Object};
use protocols_ical::recurrence::edit::{RuleText, Times};
use protocols_ical::time::{DAY_SECONDS, Form, Time, civil, seconds};
use protocols_ical::zone::Zones;
use protocols_ical::{itip, links};
use serde_json::{Value, json};

/// What a reply repeats of the event (RFC 5546 section 3.2.3).
const REPEATED: [&str; 7] = ["UID", "SEQUENCE", "RECURRENCE-ID", "DTSTART", "DTEND", "SUMMARY", "ORGANIZER"];

const WEEKDAYS: [&str; 7] = ["SU", "MO", "TU", "WE", "TH", "FR", "SA"];

/// The end of the year 9999.
const LAST_SECOND: i64 = 253_402_300_799;

/// How the times of one event are shown.
#[derive(Clone, Copy, PartialEq)]
enum Shown {
    Day,
    Utc,
    /// Without a zone, or in an unknown one.
    Local,
}

/// An event with its times.
struct Event<'a> {
    component: &'a Component,
    zones: Zones,
    times: Times,
    shown: Shown,
}

/// `None` if it has no event with a start.
pub fn read(text: &str) -> Option<Value> {
    let attached = Attached::read(text.as_bytes()).ok()?;
    let events = attached.objects.iter().filter(|object| object.kind == ComponentKind::Event);
    let mut events = events.filter_map(|object| Some((object, Event::first_of(object)?)));
    let (object, event) = events.next()?;
    let others = events.take(DESCRIBED_INSTANCES_MAX).map(|(_, other)| {
        json!({ "summary": text_of(other.component, "SUMMARY"), "start": other.start(), "end": other.end() })
    });

    let component = event.component;
    let unknown_zone = match &event.times.start.form {
        Form::Zoned(name) if event.shown == Shown::Local => Some(name),
        _ => None,
    };
    let link = |link: links::Link| json!({ "url": link.url, "title": link.title, "isCall": link.is_call });
    let zones = object.calendar.children("VTIMEZONE").flat_map(Component::write).collect::<Vec<u8>>();
    Some(json!({
        "method": attached.method,
        "uid": object.uid,
        "summary": text_of(component, "SUMMARY"),
        "description": text_of(component, "DESCRIPTION"),
        "location": text_of(component, "LOCATION"),
        "comment": text_of(component, "COMMENT"),
        "links": Vec::from_iter(links::of(component).into_iter().map(link)),
        "start": event.start(),
        "end": event.end(),
        "unknownZone": unknown_zone,
        "recurrenceId": original_start(component).map(|time| event.show(&time)),
        "repeats": RuleText::all(component).first().map(|rule| recurrence(&event, rule)),
        "exceptions": exceptions(object, &event),
        "others": Vec::from_iter(others),
        "organizer": component.property("ORGANIZER").and_then(person),
        "people": Vec::from_iter(component.all("ATTENDEE").filter_map(person)),
        "replyZones": String::from_utf8_lossy(&zones),
        "replyProperties": String::from_iter(REPEATED.iter().filter_map(|name| Some(component.property(name)?.written()))),
    }))
}

impl<'a> Event<'a> {
    /// The exceptions of a series may come before it.
    fn first_of(object: &'a Object) -> Option<Event<'a>> {
        Event::of(object.master().or(object.instances().next())?, Zones::of(&object.calendar))
    }

    fn of(component: &'a Component, zones: Zones) -> Option<Event<'a>> {
        let times = Times::of(component, &zones)?;
        // Outlook writes whole days from midnight to midnight in the organiser's zone.
        let is_all_day = component.value("X-MICROSOFT-CDO-ALLDAYEVENT").is_some_and(|it| it.trim() == "TRUE");
        let shown = match &times.start.form {
            Form::Date => Shown::Day,
            Form::Utc => Shown::Utc,
            _ if is_all_day => Shown::Day,
            Form::Zoned(name) if zones.offset(name, times.start.local).is_some() => Shown::Utc,
            Form::Zoned(_) | Form::Floating => Shown::Local,
        };
        Some(Event { component, zones, times, shown })
    }

    fn start(&self) -> String {
        self.show(&self.times.start)
    }

    /// Of whole days the last one, where DTEND is the day after it.
    fn end(&self) -> String {
        let (start, end) = (self.zones.resolve(&self.times.start), self.times.end(&self.zones));
        let end = end.saturating_sub(if self.shown == Shown::Day { DAY_SECONDS / 2 } else { 0 });
        let end = if (start..LAST_SECOND).contains(&end) { end } else { start };
        match self.shown {
            Shown::Utc => self.show(&Time::utc(end)),
            _ => self.show(&Time { local: self.zones.local(end, &self.times.start.form), form: Form::Floating }),
        }
    }

    fn show(&self, time: &Time) -> String {
        match self.shown {
            Shown::Day => time.local.strftime("%Y-%m-%d").to_string(),
            Shown::Utc => civil(self.zones.resolve(time)).strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
            Shown::Local => time.local.strftime("%Y-%m-%dT%H:%M:%S").to_string(),
        }
    }
}

/// The occurrences that are moved or cancelled. Of many, the last ones: the first are over.
fn exceptions(object: &Object, series: &Event<'_>) -> Vec<Value> {
    let mut all = Vec::new();
    for excluded in series.component.all("EXDATE").flat_map(Time::all).map(|time| series.show(&time)) {
        all.push((excluded.clone(), excluded.clone(), excluded, true));
    }
    for component in object.instances().filter(|component| !std::ptr::eq(*component, series.component)) {
        let event = Event::of(component, series.zones.clone());
        let Some((id, event)) = original_start(component).zip(event) else { continue };
        let (id, is_cancelled) = (series.show(&id), itip::is_cancelled(component));
        if is_cancelled || event.start() != id || event.times.length != series.times.length {
            all.push((id, event.start(), event.end(), is_cancelled));
        }
    }

    all.sort();
    let last = all.split_off(all.len().saturating_sub(DESCRIBED_INSTANCES_MAX)).into_iter();
    last.map(|(id, start, end, is_cancelled)| json!({ "recurrenceId": id, "start": start, "end": end, "isCancelled": is_cancelled })).collect()
}

fn recurrence(event: &Event<'_>, rule: &RuleText) -> Value {
    let part = |name: &str| rule.get(name).map(|value| value.trim().to_ascii_uppercase());
    let days = part("BYDAY").unwrap_or_default();
    let days: Option<Vec<usize>> = days.split(',').map(|day| WEEKDAYS.iter().position(|name| *name == day)).collect();
    let days = days.filter(|_| part("BYSETPOS").is_none() && part("BYMONTHDAY").is_none()).unwrap_or_default();

    // The rule counts days in the event's zone, but `start` may be in UTC.
    let day_of = |instant: i64| instant.div_euclid(DAY_SECONDS);
    let (start, is_utc) = (&event.times.start, event.shown == Shown::Utc);
    let shift = if is_utc { day_of(event.zones.resolve(start)) - day_of(seconds(start.local)) } else { 0 };
    let days = days.into_iter().filter_map(|at| WEEKDAYS.get((at as i64 + shift).rem_euclid(7) as usize));

    let until = part("UNTIL").and_then(|until| Time::parse(&until, None)).map(|until| match until.form {
        Form::Utc if is_utc => event.show(&until),
        _ => until.local.strftime("%Y-%m-%d").to_string(),
    });
    let number = |name: &str| part(name)?.parse::<u32>().ok();
    json!({
        "frequency": part("FREQ").unwrap_or_default(),
        "interval": number("INTERVAL").unwrap_or(1),
        "days": Vec::from_iter(days),
        "count": number("COUNT"),
        "until": until,
    })
}

fn original_start(component: &Component) -> Option<Time> {
    Time::of(component.property("RECURRENCE-ID")?)
}

fn person(line: &Property) -> Option<Value> {
    // A comma outside quotes splits a name, which is joined again here.
    let name = Vec::from_iter(line.parameters().filter(|(name, _)| *name == "CN").map(|(_, part)| part.trim()));
    let name = Some(name.join(", ")).filter(|name| !name.is_empty());
    let status = line.parameter("PARTSTAT").unwrap_or_default().trim().to_ascii_uppercase();

    // As it is written, if only the case differs.
    let address = itip::address(line)?;
    let written = line.value().trim().rsplit(':').next().filter(|written| written.eq_ignore_ascii_case(&address));
    Some(json!({ "email": written.unwrap_or(&address), "name": name, "status": status }))
}

fn text_of(component: &Component, name: &str) -> String {
    component.property(name).map(|property| property.text_value().trim().to_owned()).unwrap_or_default()
}
