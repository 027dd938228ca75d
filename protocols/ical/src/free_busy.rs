//! Busy time, gathered from calendar objects and written as a VFREEBUSY (RFC 4791 section 7.10). It keeps nothing of an
//! event but its times.

use super::content::{Component, Property};
use super::object::{ComponentKind, Object};
use super::recurrence::{self, Budget, TooManyInstances};
use super::time::{Range, format_utc};
use super::zone::Zones;
use crate::limits::ical::BUSY_PERIODS_MAX;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ptr;

/// FBTYPE, without FREE.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Busy {
    Firm,
    Tentative,
    Unavailable,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct FreeBusy {
    /// For each type, the ends of periods by their starts. Periods of one type neither overlap nor touch.
    periods: BTreeMap<Busy, BTreeMap<i64, i64>>,
}

impl FreeBusy {
    /// Adds the object's busy time within `range`. `is_own` is given bare addresses in lower case, and says which are
    /// the calendar owner's: what the owner declined is free, and what they have not accepted is tentative.
    pub fn add(
        &mut self,
        object: &Object,
        zones: &Zones,
        range: Range,
        is_own: &dyn Fn(&str) -> bool,
        budget: &mut Budget,
    ) -> Result<(), TooManyInstances> {
        match object.kind {
            ComponentKind::Event => {
                let types =
                    object.instances().filter_map(|event| Some((ptr::from_ref(event), of_event(event, is_own)?)));
                let types: BTreeMap<*const Component, Busy> = types.collect();
                if types.is_empty() {
                    return Ok(());
                }
                for occurrence in recurrence::occurrences(object, zones, range, budget)? {
                    if let Some(busy) = types.get(&ptr::from_ref(occurrence.component)) {
                        self.insert(*busy, Range { start: occurrence.start, end: occurrence.end }, range)?;
                    }
                }
            }
            ComponentKind::FreeBusy => {
                for property in object.instances().flat_map(|component| component.all("FREEBUSY")) {
                    let Some(busy) = of_property(property) else { continue };
                    recurrence::periods(property, zones).try_for_each(|period| self.insert(busy, period, range))?;
                }
            }
            ComponentKind::Todo | ComponentKind::Journal => {}
        }
        Ok(())
    }

    fn insert(&mut self, busy: Busy, period: Range, range: Range) -> Result<(), TooManyInstances> {
        let (mut start, mut end) = (period.start.max(range.start), period.end.min(range.end));
        if start >= end {
            return Ok(());
        }
        let periods = self.periods.entry(busy).or_default();
        while let Some((&other_start, &other_end)) = periods.range(..=end).next_back()
            && other_end >= start
        {
            periods.remove(&other_start);
            (start, end) = (start.min(other_start), end.max(other_end));
        }
        periods.insert(start, end);
        let count: usize = self.periods.values().map(BTreeMap::len).sum();
        if count > BUSY_PERIODS_MAX { Err(TooManyInstances) } else { Ok(()) }
    }

    /// The start, end and type of each period, sorted.
    pub fn periods(&self) -> Vec<(i64, i64, Busy)> {
        let mut sorted = Vec::new();
        for (busy, periods) in &self.periods {
            sorted.extend(periods.iter().map(|(start, end)| (*start, *end, *busy)));
        }
        sorted.sort_unstable();
        sorted
    }

    /// The VFREEBUSY, with its periods sorted by start. The caller adds UID, ORGANIZER and ATTENDEE as needed.
    pub fn component(&self, range: Range, now: i64) -> Component {
        let mut component = Component::new("VFREEBUSY");
        for (name, instant) in [("DTSTAMP", now), ("DTSTART", range.start), ("DTEND", range.end)] {
            if instant != i64::MIN && instant != i64::MAX {
                component.properties.push(Property::new(name, &format_utc(instant)));
            }
        }
        for (start, end, busy) in self.periods() {
            let name = match busy {
                Busy::Firm => "BUSY",
                Busy::Tentative => "BUSY-TENTATIVE",
                Busy::Unavailable => "BUSY-UNAVAILABLE",
            };
            let period = format!("{}/{}", format_utc(start), format_utc(end));
            component.properties.push(Property::new("FREEBUSY", &period).with("FBTYPE", name));
        }
        component
    }
}

fn is(value: Option<&str>, word: &str) -> bool {
    value.is_some_and(|value| value.trim().eq_ignore_ascii_case(word))
}

fn of_event(event: &Component, is_own: &dyn Fn(&str) -> bool) -> Option<Busy> {
    let names_owner = |property: &Property| {
        let address = property.value().trim().to_lowercase();
        is_own(address.strip_prefix("mailto:").unwrap_or(&address))
    };
    let attendee = event.all("ATTENDEE").find(|attendee| names_owner(attendee));
    let answer = attendee.map(|attendee| attendee.parameter("PARTSTAT").unwrap_or("NEEDS-ACTION"));
    let status = event.value("STATUS");
    if is(event.value("TRANSP"), "TRANSPARENT")
        || is(status, "CANCELLED")
        || is(answer, "DECLINED")
        || is(answer, "DELEGATED")
    {
        return None;
    }
    // Organisers do not answer their own invitations.
    let is_unanswered = is(answer, "NEEDS-ACTION") && event.property("ORGANIZER").is_some_and(|it| !names_owner(it));
    Some(if is(status, "TENTATIVE") || is(answer, "TENTATIVE") || is_unanswered { Busy::Tentative } else { Busy::Firm })
}

/// An unknown type is BUSY (RFC 5545 section 3.2.9).
fn of_property(property: &Property) -> Option<Busy> {
    match property.parameter("FBTYPE").unwrap_or_default().to_ascii_uppercase().as_str() {
        "FREE" => None,
        "BUSY-TENTATIVE" => Some(Busy::Tentative),
        "BUSY-UNAVAILABLE" => Some(Busy::Unavailable),
        _ => Some(Busy::Firm),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recurrence::tests::{at, event, object_of, range};

    /// The periods on 4 January 2027, as `TYPE start end`.
    fn busy(objects: &[Object]) -> Vec<String> {
        let (mut busy, day) = (FreeBusy::default(), range("20270104..20270105"));
        for object in objects {
            let is_own = |address: &str| address == "ann@example.org";
            busy.add(object, &Zones::of(&object.calendar), day, &is_own, &mut Budget::default()).unwrap();
        }
        let component = busy.component(day, at("2027"));
        assert_eq!(component.value("DTEND"), Some("20270105T000000Z"));
        let text = |it: &Property| {
            format!("{} {} {}", it.parameter("FBTYPE").unwrap(), &it.value()[9..13], &it.value()[26..30])
        };
        component.all("FREEBUSY").map(text).collect()
    }

    #[test]
    fn transparency_status_and_the_owners_answer_decide_the_type() {
        for (lines, expected) in [
            ("STATUS:CONFIRMED", Some("BUSY")),
            ("STATUS:TENTATIVE", Some("BUSY-TENTATIVE")),
            ("STATUS:CANCELLED", None),
            ("TRANSP:TRANSPARENT", None),
            ("ATTENDEE;PARTSTAT=DECLINED:MAILTO:Ann@example.org", None),
            ("ATTENDEE;PARTSTAT=DECLINED:mailto:bob@example.org", Some("BUSY")),
            ("ORGANIZER:mailto:bob@example.org ATTENDEE:mailto:ann@example.org", Some("BUSY-TENTATIVE")),
            ("ORGANIZER:mailto:ann@example.org ATTENDEE:mailto:ann@example.org", Some("BUSY")),
        ] {
            let found = busy(&[event(&format!("DTSTART:20270104T090000Z DURATION:PT1H {lines}"))]);
            assert_eq!(found, Vec::from_iter(expected.map(|name| format!("{name} 0900 1000"))), "{lines}");
        }
    }

    #[test]
    fn periods_of_one_type_are_merged_and_cut_to_the_range() {
        let objects = [
            event("DTSTART:20270101T230000Z DURATION:PT2H RRULE:FREQ=DAILY"),
            event("DTSTART:20270104T090000Z DURATION:PT1H RDATE:20270104T110000Z"),
            event("DTSTART:20270104T100000Z DURATION:PT1H"),
            event("DTSTART:20270104T150000Z"),
            event(
                "DTSTART:20270103T170000Z DURATION:PT1H RRULE:FREQ=DAILY \
                 | RECURRENCE-ID:20270104T170000Z DTSTART:20270104T170000Z DURATION:PT1H STATUS:CANCELLED",
            ),
            object_of("VTODO", "DTSTART:20270104T190000Z DURATION:PT1H"),
            object_of(
                "VFREEBUSY",
                "FREEBUSY;FBTYPE=BUSY-UNAVAILABLE:20270104T113000Z/PT1H FREEBUSY;FBTYPE=FREE:20270104T200000Z/PT1H",
            ),
        ];
        assert_eq!(
            busy(&objects),
            ["BUSY 0000 0100", "BUSY 0900 1200", "BUSY-UNAVAILABLE 1130 1230", "BUSY 2300 0000"]
        );
    }

    #[test]
    fn the_periods_of_an_answer_are_bounded() {
        let mut busy = FreeBusy::default();
        let mut add =
            |number: i64| busy.insert(Busy::Firm, Range { start: 2 * number, end: 2 * number + 1 }, Range::ALL);
        assert_eq!((1..=BUSY_PERIODS_MAX as i64).try_for_each(&mut add), Ok(()));
        assert_eq!(add(0), Err(TooManyInstances));
    }
}
