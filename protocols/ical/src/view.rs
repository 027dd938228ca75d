//! What the guests of a shared calendar see: private events only as busy time, and their own alarms.

use super::content::{Component, Property};
use super::object::{Object, empty_calendar};
use super::time::{Time, parse_utc};
use super::zone::Zones;
use crate::limits::ical::RESOURCE_BYTES_MAX;
use std::collections::BTreeMap;

const TIMES: [&str; 6] = ["DTSTART", "DTEND", "DURATION", "DUE", "COMPLETED", "FREEBUSY"];
const RECURRENCE: [&str; 5] = ["RECURRENCE-ID", "RRULE", "RDATE", "EXRULE", "EXDATE"];
const STATE: [&str; 6] = ["UID", "STATUS", "TRANSP", "CLASS", "DTSTAMP", "SEQUENCE"];
const ZONE: [&str; 6] = ["TZID", "DTSTART", "TZOFFSETFROM", "TZOFFSETTO", "RRULE", "RDATE"];
const PARAMETERS: [&str; 4] = ["TZID", "VALUE", "RANGE", "FBTYPE"];

/// Clients change these whenever they save, also if only an alarm was dismissed.
const BOOKKEEPING: [&str; 5] = ["DTSTAMP", "CREATED", "LAST-MODIFIED", "SEQUENCE", "X-MOZ-GENERATION"];

/// Keeps only what is listed, at every level and also of the parameters.
pub fn busy_only(object: &Object) -> Object {
    let mut calendar = empty_calendar();
    for zone in object.calendar.children("VTIMEZONE") {
        let observances = zone.components.iter().filter(|it| matches!(it.name.as_str(), "STANDARD" | "DAYLIGHT"));
        let components = observances.map(|observance| only(observance, &ZONE)).collect();
        calendar.components.push(Component { components, ..only(zone, &ZONE) });
    }
    let names = [TIMES.as_slice(), RECURRENCE.as_slice(), STATE.as_slice()].concat();
    for instance in object.instances() {
        let mut busy = only(instance, &names);
        busy.set(Property::new("SUMMARY", "Busy"));
        calendar.components.push(busy);
    }
    Object { calendar, uid: object.uid.clone(), kind: object.kind }
}

fn only(component: &Component, names: &[&str]) -> Component {
    let mut kept = Component::new(&component.name);
    for mut property in component.properties.iter().filter(|property| names.contains(&property.name())).cloned() {
        property.set_group(None);
        property.retain_parameters(|name| PARAMETERS.contains(&name));
        kept.properties.push(property);
    }
    kept
}

/// The alarms and dismissals of each instance, for `with_alarms`; empty if there are none. An exception is left out if
/// it has just the master's alarms.
pub fn alarms(object: &Object) -> Vec<u8> {
    let zones = Zones::of(&object.calendar);
    let inherited: Vec<_> = object.master().into_iter().flat_map(|master| master.children("VALARM")).cloned().collect();
    let mut all = Component::new("ALARMS");
    for instance in object.instances() {
        let mut own = Component::new("INSTANCE");
        own.properties.extend(instance.properties.iter().filter(|property| is_dismissal(property)).cloned());
        own.components.extend(instance.children("VALARM").cloned());
        let id = instant(instance, "RECURRENCE-ID", &zones);
        let is_implied = if id.is_some() { own.components == inherited } else { own.components.is_empty() };
        if !is_implied || !own.properties.is_empty() {
            own.properties.extend(id.map(|id| Time::utc(id).property("RECURRENCE-ID")));
            all.components.push(own);
        }
    }
    if all.components.is_empty() { Vec::new() } else { all.write() }
}

/// Replaces all alarms and dismissals. An exception that `alarms` does not list, such as a new one, gets the master's.
pub fn with_alarms(object: &Object, alarms: &[u8]) -> Object {
    let zones = Zones::of(&object.calendar);
    let listed = Component::parse(alarms).map(|all| all.components).unwrap_or_default();
    let mut listed: BTreeMap<_, _> =
        listed.into_iter().map(|own| (own.value("RECURRENCE-ID").and_then(parse_utc), own)).collect();
    let inherited = listed.get(&None).map(|master| master.components.clone()).unwrap_or_default();
    let inherited_bytes: usize = inherited.iter().map(Component::size).sum();
    let may_inherit = inherited_bytes.saturating_mul(object.instances().count()) <= RESOURCE_BYTES_MAX;
    let mut object = object.clone();
    for instance in object.instances_mut() {
        instance.properties.retain(|property| !is_dismissal(property));
        instance.components.retain(|component| component.name != "VALARM");
        match listed.remove(&instant(instance, "RECURRENCE-ID", &zones)) {
            Some(own) => {
                instance.properties.extend(own.properties.into_iter().filter(is_dismissal));
                instance.components.extend(own.components);
            }
            None if may_inherit => instance.components.extend_from_slice(&inherited),
            None => {}
        }
    }
    object
}

/// Ignores also what a client changes by merely saving: order, escapes, time stamps and the wording of zones.
pub fn differs_beyond_alarms(one: &Object, other: &Object) -> bool {
    content(one) != content(other)
}

/// A component in a form that sorts.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Content<'a> {
    name: &'a str,
    properties: Vec<Line<'a>>,
    components: Vec<Content<'a>>,
}

/// Name, parameters and value.
type Line<'a> = (&'a str, Vec<(&'a str, &'a str)>, String);

fn content(object: &Object) -> Vec<(Option<i64>, Content<'_>)> {
    let zones = Zones::of(&object.calendar);
    let mut instances: Vec<_> =
        object.instances().map(|it| (instant(it, "DTSTART", &zones), Content::of(it))).collect();
    instances.sort_unstable();
    instances
}

impl<'a> Content<'a> {
    fn of(component: &'a Component) -> Content<'a> {
        let counted = component.properties.iter().filter(|it| !is_dismissal(it) && !BOOKKEEPING.contains(&it.name()));
        let mut properties: Vec<_> = counted.map(|it| (it.name(), it.sorted_parameters(), it.text_value())).collect();
        let counted = component.components.iter().filter(|it| it.name != "VALARM");
        let mut components: Vec<_> = counted.map(Content::of).collect();
        properties.sort_unstable();
        components.sort_unstable();
        Content { name: &component.name, properties, components }
    }
}

fn instant(instance: &Component, name: &str, zones: &Zones) -> Option<i64> {
    Some(zones.resolve(&Time::of(instance.property(name)?)?))
}

/// Thunderbird's marks. Other clients keep theirs inside the VALARM (RFC 9074).
fn is_dismissal(property: &Property) -> bool {
    property.name() == "X-MOZ-LASTACK" || property.name().starts_with("X-MOZ-SNOOZE-TIME")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    fn object(text: &str) -> Object {
        Object::parse(text.as_bytes()).unwrap()
    }

    fn text(object: &Object) -> String {
        String::from_utf8(object.write()).unwrap()
    }

    fn triggers(object: &Object) -> Vec<Option<&str>> {
        object.instances().map(|instance| instance.children("VALARM").next()?.value("TRIGGER")).collect()
    }

    #[test]
    fn a_busy_event_has_its_times_and_nothing_else() {
        let marked = samples::APPLE
            .replace("DTEND;", "secret.DTEND;X-NOTE=secret;")
            .replace("BEGIN:DAYLIGHT", "COMMENT:secret\nBEGIN:X-SECRET\nEND:X-SECRET\nBEGIN:DAYLIGHT\nCOMMENT:secret")
            .replace("CALSCALE:GREGORIAN", "X-WR-CALNAME:secret\nBEGIN:X-SECRET\nEND:X-SECRET");
        let busy = text(&busy_only(&object(&marked)));
        for word in ["secret", "dentist", "apple", "valarm", "street"] {
            assert!(!busy.to_lowercase().contains(word), "{word} in {busy}");
        }
        for line in ["SUMMARY:Busy", "DTEND;TZID=Europe/Berlin:20270115T110000", "CLASS:PRIVATE", "TZOFFSETTO:+0200"] {
            assert!(busy.contains(&format!("\r\n{line}\r\n")), "{line} in {busy}");
        }
        let series = object(&text(&busy_only(&object(samples::GOOGLE))));
        assert_eq!(series.instances().count(), 2);
        assert!(series.master().unwrap().property("RRULE").is_some() && !text(&series).contains("mailto"));
    }

    #[test]
    fn a_guests_alarms_replace_the_owners() {
        let owners = object(samples::THUNDERBIRD);
        let bare = with_alarms(&owners, &[]);
        assert!(!text(&bare).contains("VALARM") && !text(&bare).contains("LASTACK") && alarms(&bare).is_empty());
        let guests = object(&samples::THUNDERBIRD.replace("-PT15M", "-PT1H").replace("LASTACK:2027", "LASTACK:2028"));
        let seen = with_alarms(&owners, &alarms(&guests));
        assert_eq!(triggers(&seen), [Some("-PT1H")]);
        assert_eq!(seen.master().unwrap().all("X-MOZ-LASTACK").count(), 1);
        assert_eq!(alarms(&seen), alarms(&guests));
    }

    #[test]
    fn a_new_exception_inherits_alarms_and_a_silenced_one_stays_silent() {
        let series = object(samples::GOOGLE);
        assert_eq!(triggers(&with_alarms(&series, &alarms(&series))), [None, Some("-P0DT0H10M0S")]);
        let mut earlier = series.clone();
        earlier.calendar.components.retain(|component| component.property("RECURRENCE-ID").is_none());
        assert_eq!(triggers(&with_alarms(&series, &alarms(&earlier))), [Some("-P0DT0H10M0S"); 2]);
    }

    #[test]
    fn dismissing_an_alarm_is_no_other_change() {
        let before = object(samples::THUNDERBIRD);
        let dismissed = samples::THUNDERBIRD
            .replace("X-MOZ-GENERATION:2", "X-MOZ-GENERATION:3\nX-MOZ-SNOOZE-TIME-1800000000000000:20270115T090000Z")
            .replace("DTSTAMP:2027", "DTSTAMP:2028")
            .replace("-PT15M", "-PT5M");
        let mut saved = object(&dismissed);
        saved.instances_mut().for_each(|instance| instance.properties.reverse());
        assert!(!differs_beyond_alarms(&before, &saved));
        assert!(differs_beyond_alarms(&before, &object(&dismissed.replace("Water", "Sell"))));
        let moved = object(&samples::OUTLOOK.replace("TZOFFSETTO:+0100", "TZOFFSETTO:+0300"));
        assert!(differs_beyond_alarms(&object(samples::OUTLOOK), &moved));
    }
}
