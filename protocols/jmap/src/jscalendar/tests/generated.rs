//! Each edit at each occurrence of many series: the expansions before and after differ only as the edit says.

use super::{destroyed, edited, events, expanded, object};
use crate::jscalendar::{Edited, Scope, occurrence_key, times};
use protocols_ical::content::as_text;
use protocols_ical::itip::add_zones;
use protocols_ical::recurrence::Occurrence;
use protocols_ical::recurrence::edit::Times;
use protocols_ical::time::{DAY_SECONDS, Form, Time, civil, seconds};
use protocols_ical::zone::Zones;
use serde_json::json;
use std::ops::Range;

const HOUR: i64 = 3600;

/// From Tuesday, 9 March 2027, across the change of clocks. True if a move keeps the distances between instances.
const RULES: [(&str, bool); 7] = [
    ("FREQ=DAILY;INTERVAL=5;COUNT=6", true),
    ("FREQ=WEEKLY;UNTIL=20270413", true),
    ("FREQ=WEEKLY;INTERVAL=2;BYDAY=TU,SU;COUNT=6", true),
    ("FREQ=MONTHLY;BYDAY=2TU;UNTIL=20270812T100000Z", false),
    ("FREQ=MONTHLY;BYDAY=TU;BYSETPOS=2;COUNT=5", false),
    ("FREQ=MONTHLY;BYMONTHDAY=9;COUNT=5", false),
    ("FREQ=YEARLY;COUNT=5", false),
];

#[derive(Clone, Debug, PartialEq)]
struct Seen {
    /// On the wall clock.
    start: i64,
    length: String,
    title: String,
}

/// In the order of their original starts, with their keys.
fn seen(text: &str) -> (Vec<String>, Vec<Seen>) {
    let object = object(text);
    let zones = Zones::of(&object.calendar);
    let mut all = expanded(&object, &zones);
    all.sort_by_key(|it| it.recurrence_id.as_ref().map(|id| zones.resolve(id)));
    let entry = |it: &Occurrence<'_>| {
        let Times { start, length } = Times::of_occurrence(it, &zones).unwrap();
        let title = it.component.value("SUMMARY").unwrap().to_owned();
        let key = occurrence_key(it.recurrence_id.as_ref().unwrap(), &zones);
        (key, Seen { start: seconds(start.local), length: length.text(), title })
    };
    all.iter().map(entry).unzip()
}

fn seen_in(texts: [Option<String>; 2]) -> Vec<Seen> {
    texts.iter().flatten().flat_map(|text| seen(text).1).collect()
}

/// With an EXDATE, a moved exception, and an RDATE before and after the rule.
fn series(form: &Form, rule: &str) -> String {
    let line =
        |name: &str, at: i64| Time { local: civil(at), form: form.clone() }.property(name).written().into_owned();
    let (hour, length) = if *form == Form::Date { (0, DAY_SECONDS) } else { (HOUR, HOUR) };
    let span = |at: i64| [line("DTSTART", at), line("DTEND", at + length)].concat();
    let first = seconds(Time::parse("20270309", None).unwrap().local) + 10 * hour;
    let master = format!("{}RRULE:{rule}\nSUMMARY:Usual\n", span(first));
    let starts: Vec<i64> = seen(&events(&[&master])).1.iter().map(|it| it.start).collect();
    let dates = [
        line("EXDATE", starts[1]),
        line("RDATE", first - 40 * DAY_SECONDS),
        line("RDATE", starts[starts.len() - 1] + 40 * DAY_SECONDS),
    ];
    let exception = format!("{}{}SUMMARY:Usual", line("RECURRENCE-ID", starts[3]), span(starts[3] + 2 * length));
    let mut series = object(&events(&[&exception, &format!("{master}{}", dates.concat())]));
    add_zones(&mut series);
    as_text(&series.write()).into_owned()
}

fn check(text: &str, key: &str, at: usize, before: &[Seen], moves: &[i64], is_rigid: bool) {
    let scopes: [(Scope<'_>, Range<usize>); 3] =
        [(Scope::This(key), at..at + 1), (Scope::Following(key), at..before.len()), (Scope::All(key), 0..before.len())];
    for (scope, reach) in scopes {
        let mut expected = before.to_vec();
        expected.drain(reach.clone());
        assert_eq!(seen_in([destroyed(text, scope), None]), expected, "destroy {scope:?} in {text}");

        for distance in moves {
            let start = times::local_text(&Time::utc(before[at].start + distance));
            let case = format!("{scope:?} to {start} in {text}");
            let result = edited(text, scope, json!({ "start": start, "title": "New" }));
            let Edited { kept, split } = result.unwrap_or_else(|error| panic!("{error:?}: {case}"));
            let after = seen_in([kept, split]);
            assert_eq!(after.len(), before.len(), "{case}");
            for (index, (old, new)) in before.iter().zip(&after).enumerate() {
                let is_exact = is_rigid || index == at || *distance == 0;
                let start = if is_exact { old.start + distance } else { new.start };
                let moved = Seen { start, length: old.length.clone(), title: "New".to_owned() };
                assert_eq!(new, if reach.contains(&index) { &moved } else { old }, "{case}");
                assert!((new.start - old.start - distance).abs() < 14 * DAY_SECONDS, "{case}");
            }
        }
    }
}

#[test]
fn no_edit_loses_or_doubles_an_occurrence() {
    for form in [Form::Zoned("Europe/Berlin".to_owned()), Form::Utc, Form::Floating, Form::Date] {
        let across_midnight = if form == Form::Date { DAY_SECONDS } else { 15 * HOUR };
        let moves = [0, across_midnight, -10 * DAY_SECONDS];
        for (rule, is_rigid) in RULES {
            let text = series(&form, rule);
            let (keys, before) = seen(&text);
            for (at, key) in keys.iter().enumerate() {
                check(&text, key, at, &before, &moves, is_rigid);
            }
        }
    }
}
