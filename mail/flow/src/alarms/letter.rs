//! The text of a reminder. Every node writes the same bytes for it. Pure.

use crate::limits::alarms::ALARM_TEXT_CHARS_MAX;
use model::MessageId;
use model::directory::domain_of;
use protocols_base::address::Address;
use protocols_base::mime::automatic::notice_header;
use protocols_base::mime::write::base64_lines;
use protocols_ical::content::Component;
use protocols_ical::links;
use protocols_ical::recurrence::Occurrence;
use protocols_ical::time::{Form, Time};
use protocols_ical::zone::Zones;

/// The whole message for the account `address`. `heading` and `start` are in its language.
pub fn write(address: &str, id: MessageId, event: &Component, heading: &str, start: &str) -> String {
    let text_of = |name: &str| Some(one_line(&event.property(name)?.text_value())).filter(|text| !text.is_empty());
    let title = text_of("SUMMARY");
    let subject = title.as_ref().map_or_else(|| heading.to_owned(), |title| format!("{heading}: {title}"));

    let mut lines = Vec::from_iter(title);
    lines.push(one_line(start));
    lines.extend(text_of("LOCATION"));
    let urls = links::of(event).into_iter().map(|link| link.url);
    lines.extend(urls.filter(|url| *url == one_line(url)));
    let text = lines.join("\r\n") + "\r\n";

    let (encoding, text) = if text.is_ascii() { ("7bit", text) } else { ("base64", base64_lines(text.as_bytes())) };
    let domain = idna::domain_to_ascii(domain_of(address)).unwrap_or_default();
    let header = notice_header(&domain, Address::parse(address).ok().as_ref(), &subject, id, id.millis());
    format!("{header}Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n{text}")
}

/// On the clock of `home`, the zone of the floating times of `zones`; without one, on the event's.
pub fn start(occurrence: &Occurrence<'_>, zones: &Zones, home: Option<String>) -> Time {
    let form = occurrence.component.property("DTSTART").and_then(Time::of).map_or(Form::Utc, |start| start.form);
    match home.filter(|_| form != Form::Date) {
        Some(home) => Time { local: zones.local(occurrence.start, &Form::Floating), form: Form::Zoned(home) },
        None => Time { local: zones.local(occurrence.start, &form), form },
    }
}

fn one_line(text: &str) -> String {
    let characters = text.trim().chars().take(ALARM_TEXT_CHARS_MAX);
    characters.map(|character| if character.is_control() { ' ' } else { character }).collect()
}
