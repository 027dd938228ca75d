//! Chooses among the versions of a series in one file: concatenated exports repeat it.

use super::Skipped;
use crate::content::{Component, Invalid, Property};
use crate::object::is_master;
use crate::time::{Form, Time, parse_utc};
use crate::zone::Zones;
use std::cmp::Reverse;
use std::collections::BTreeMap;

const NEWER: &str = "a newer version has the same UID";

/// Greater for a newer version.
type Revision = (u32, Option<i64>);

/// A master or an exception.
pub(super) struct Version {
    /// Among the pieces of the file.
    pub(super) place: usize,
    pub(super) calendar: usize,
    pub(super) instance: Component,
}

/// The start of the first master of each UID and SEQUENCE.
#[derive(Default)]
pub(super) struct Namesakes(BTreeMap<(String, u32), String>);

impl Namesakes {
    /// Gives a further master with another start a UID of its own, and returns that.
    pub(super) fn rename(&mut self, uid: &str, instance: &mut Component) -> Option<String> {
        let start = instance.value("DTSTART").filter(|_| is_master(instance))?.trim().to_owned();
        let first = self.0.entry((uid.to_owned(), revision(instance).0)).or_insert_with(|| start.clone());
        let own = (*first != start).then(|| format!("{uid}-{start}"))?;
        instance.set(Property::text("UID", &own));
        Some(own)
    }
}

/// One version of each instance of a UID, in the file's order. Exceptions go with the master of their calendar if that
/// is outdated. What is dropped is reported with its place, unless it differs only in DTSTAMP from what stays.
pub(super) fn newest(
    mut versions: Vec<Version>,
    zones: &BTreeMap<usize, Zones>,
    skipped: &mut Vec<(usize, Skipped)>,
) -> Vec<Version> {
    let kind = versions.first().map(|first| first.instance.name.clone()).unwrap_or_default();
    let mut masters = BTreeMap::new();
    for master in versions.iter().filter(|it| it.instance.name == kind && is_master(&it.instance)) {
        let known = masters.entry(master.calendar).or_insert((0, None));
        *known = revision(&master.instance).max(*known);
    }
    let latest = masters.values().max();
    let is_outdated = |version: &Version| masters.get(&version.calendar).is_some_and(|it| Some(it) < latest);
    versions.sort_by_cached_key(|it| (is_outdated(it), Reverse(revision(&it.instance))));
    let (mut kept, no_zones) = (BTreeMap::<_, (Version, Component, Revision)>::new(), Zones::default());
    for version in versions {
        let key = occurrence(&version.instance, zones.get(&version.calendar).unwrap_or(&no_zones));
        let (content, own) = (lasting(&version.instance), revision(&version.instance));
        let why = match kept.get(&key) {
            _ if version.instance.name != kind => "another kind of component has the same UID",
            Some((_, winner, _)) if *winner == content => continue,
            _ if is_outdated(&version) => NEWER,
            Some((_, _, winner)) if *winner > own => NEWER,
            Some(_) => "an earlier component has the same UID",
            None => {
                kept.insert(key, (version, content, own));
                continue;
            }
        };
        let title = version.instance.property("SUMMARY").map(Property::text_value).unwrap_or_default();
        skipped.push((version.place, Skipped { uid: None, title, why: Invalid::Object(why.into()) }));
    }
    let mut kept: Vec<Version> = kept.into_values().map(|(version, ..)| version).collect();
    kept.sort_by_key(|version| version.place);
    kept
}

/// The RECURRENCE-ID, in whichever zone it is written.
fn occurrence(instance: &Component, zones: &Zones) -> Option<Time> {
    let time = Time::of(instance.property("RECURRENCE-ID")?)?;
    let is_resolved = matches!(&time.form, Form::Zoned(tzid) if zones.offset(tzid, time.local).is_some());
    Some(if is_resolved { Time::utc(zones.resolve(&time)) } else { time })
}

fn revision(instance: &Component) -> Revision {
    let time = |name: &str| instance.value(name).and_then(|value| parse_utc(value.trim()));
    let sequence = instance.value("SEQUENCE").and_then(|value| value.trim().parse::<u32>().ok());
    (sequence.unwrap_or(0), time("LAST-MODIFIED").or_else(|| time("DTSTAMP")))
}

/// Without DTSTAMP, which is often the time of the export.
pub(super) fn lasting(instance: &Component) -> Component {
    let mut lasting = instance.clone();
    lasting.remove("DTSTAMP");
    lasting
}
