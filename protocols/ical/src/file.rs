//! Whole calendars as `.ics` files: split into one object for each UID, and joined again.
//! Splitting repairs the encoding, and a broken component costs only itself.

mod home_zone;
mod mend;
mod versions;

pub use mend::mended;

use super::content::{Component, Invalid, Property, is_forbidden, lines, whole_characters};
use super::object::{
    ACCESS, ComponentKind, Object, check_times, empty_calendar, is_master, is_public, private, uid_of,
};
use super::time::zone_name;
use super::zone::{self, Zones};
use crate::limits::ical::{
    COMPONENT_DEPTH_MAX, CONTENT_LINES_MAX, FILE_ZONE_COPIES_BYTES_MAX, JOINED_ZONES_MAX, PARAMETER_VALUES_MAX,
    RESOURCE_BYTES_MAX,
};
use home_zone::HomeZone;
use protocols_base::text::{self, Decoded, Doubt};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::vec;
use versions::{Namesakes, Version};

const TAIL: &[u8] = b"END:VCALENDAR\r\n";

/// The properties that describe a whole calendar, each with its other names.
const NAME: &[&str] = &["X-WR-CALNAME", "NAME"];
const DESCRIPTION: &[&str] = &["X-WR-CALDESC"];
const COLOR: &[&str] = &["X-APPLE-CALENDAR-COLOR"];
const PATH: &[&str] = &["X-MAILNODE-PATH"];

/// What a file says of its calendar.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Header {
    pub name: Option<String>,
    pub description: Option<String>,
    pub color: Option<String>,
    /// The last segment of its URL, in an export of this server.
    pub path: Option<String>,
}

/// A file that has been read. It yields its objects in order, and then the components that were skipped.
pub struct Contents {
    pub header: Header,
    /// Whether it has neither a VCALENDAR nor a readable component of one.
    pub is_other_data: bool,
    /// Whether a VCALENDAR lacks its end.
    pub is_cut_short: bool,
    /// Why its text may be wrong; `None` for one of [`read_generated`].
    pub encoding_doubt: Option<Doubt>,
    /// The name in `header` without a guess of the encoding, for deriving ids.
    pub western_name: Option<String>,
    /// How many components had broken lines; see [`mended`].
    pub mended: usize,
    pub method: Option<String>,
    zones: FileZones,
    home_zone: Option<HomeZone>,
    series: vec::IntoIter<Series>,
    skipped: vec::IntoIter<Skipped>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skipped {
    /// `None` also if another version of it was read.
    pub uid: Option<String>,
    pub title: String,
    pub why: Invalid,
}

/// Writes objects as one calendar, with each zone once.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Joiner {
    /// The digest of each definition that was written, by the digest of its name.
    zones: BTreeMap<String, String>,
}

/// A file as repaired text.
#[derive(Default)]
struct Reading {
    text: String,
    doubt: Option<Doubt>,
    /// With a doubt, the file as [`text::western_lines`]. UIDs come from it, so that they do not depend on a guess.
    western: Option<String>,
}

/// The text of a zone, an event or its like, which may lack its first or last line.
struct Piece<'a> {
    text: &'a str,
    is_zone: bool,
    /// Files are sometimes concatenated, and each has its own zones.
    calendar: usize,
}

#[derive(Default)]
struct Cut<'a> {
    header: Header,
    method: Option<String>,
    home_zone: Option<String>,
    pieces: Vec<Piece<'a>>,
    /// The names of components that no calendar holds.
    unknown: Vec<&'a str>,
    /// The calendars that are marked as private.
    marked: BTreeSet<usize>,
    begun: usize,
    ended: usize,
}

/// The components of one UID.
struct Series {
    instances: Vec<Component>,
    /// The calendar of each instance.
    calendars: Vec<usize>,
}

/// The zones of a file, by calendar and `zone::key`.
struct FileZones {
    zones: BTreeMap<(usize, String), Component>,
    bytes_left: usize,
}

/// Each object gets the zones that it names, and no METHOD. A missing UID is derived from the content, so that a second
/// import finds the first.
pub fn read(file: &[u8]) -> Contents {
    read_with(file, None)
}

/// As [`read`], for a feed or a ticket. Their generators may give one UID to different events, which are then told apart
/// by their starts. In an export, these would be versions of one event. Their times follow
/// X-WR-TIMEZONE; in an export, a floating time is its owner's choice.
pub fn read_generated(file: &[u8]) -> Contents {
    read_with(file, Some(Namesakes::default()))
}

fn read_with(file: &[u8], mut namesakes: Option<Namesakes>) -> Contents {
    let reading = if namesakes.is_some() { Reading::of_generated(file) } else { Reading::of(file) };
    let Cut { header, method, home_zone, pieces, unknown, marked, begun, ended } = cut(&reading.text);
    // Pieces begin and end at lines of ASCII, so both texts have the same ones.
    let western = reading.western.as_deref().map(cut);
    let western_name = western.as_ref().map_or(&header, |western| &western.header).name.clone();
    // The times of an invitation must stay those that its organiser has.
    let is_published = namesakes.is_some() && method.as_ref().is_none_or(|it| it.eq_ignore_ascii_case("PUBLISH"));
    let home_zone = home_zone.filter(|_| is_published && begun == 1).and_then(|name| HomeZone::named(&name));
    let mut zones = FileZones { zones: BTreeMap::new(), bytes_left: FILE_ZONE_COPIES_BYTES_MAX };
    let (mut all, mut places, mut skipped) = (Vec::<Vec<Version>>::new(), BTreeMap::new(), Vec::new());
    let mut mended = 0;
    for (place, piece) in pieces.into_iter().enumerate() {
        if piece.is_zone {
            // Without a broken definition, its name may still be known.
            if let Ok(zone) = Component::parse(piece.text.as_bytes())
                && let Some(name) = zone::name_of(&zone)
            {
                zones.zones.entry((piece.calendar, zone::key(&name))).or_insert(zone);
            }
            continue;
        }
        let next = all.len();
        let read = instance(piece.text).or_else(|why| {
            let again = mend::mended(piece.text).and_then(|text| instance(&text).ok());
            mended += usize::from(again.is_some());
            again.ok_or(why)
        });
        match read {
            Ok((uid, mut instance)) => {
                let uid = western
                    .as_ref()
                    .and_then(|western| copy_uid(western.pieces.get(place)?, &mut instance))
                    .unwrap_or(uid);
                let uid = namesakes.as_mut().and_then(|known| known.rename(&uid, &mut instance)).unwrap_or(uid);
                let version = Version { place, calendar: piece.calendar, instance };
                match all.get_mut(*places.entry(uid).or_insert(next)) {
                    Some(versions) => versions.push(version),
                    None => all.push(vec![version]),
                }
            }
            Err(why) => {
                let (uid, title) = (first_text(piece.text, "UID"), first_text(piece.text, "SUMMARY"));
                skipped.push((place, Skipped { uid, title: title.unwrap_or_default(), why }));
            }
        }
    }
    let (clocks, mut series) = (zones.by_calendar(), Vec::new());
    for versions in all {
        let is_marked = versions.iter().any(|version| marked.contains(&version.calendar));
        series.push(Series::new(versions::newest(versions, &clocks, &mut skipped), is_marked));
    }
    skipped.sort_by_key(|(place, _)| *place);
    let mut skipped: Vec<Skipped> = skipped.into_iter().map(|(_, skipped)| skipped).collect();
    for name in unknown {
        skipped.push(Skipped {
            uid: None,
            title: String::new(),
            why: Invalid::Object(format!("a calendar holds no {name:.40}")),
        });
    }
    let (is_other_data, is_cut_short) = (begun == 0 && series.is_empty(), ended < begun);
    let (series, skipped) = (series.into_iter(), skipped.into_iter());
    Contents {
        header,
        is_other_data,
        is_cut_short,
        encoding_doubt: reading.doubt,
        western_name,
        mended,
        method,
        zones,
        home_zone,
        series,
        skipped,
    }
}

impl Iterator for Contents {
    type Item = Result<Object, Skipped>;

    fn next(&mut self) -> Option<Self::Item> {
        match self.series.next() {
            Some(series) => Some(series.into_object(&mut self.zones, self.home_zone.as_mut())),
            None => self.skipped.next().map(Err),
        }
    }
}

impl Header {
    fn note(&mut self, line: &str) {
        let Header { name, description, color, path } = self;
        for (value, names) in [(name, NAME), (description, DESCRIPTION), (color, COLOR), (path, PATH)] {
            *value = value.take().or_else(|| text_of(line, names));
        }
    }

    /// The beginning of a file, which [`Joiner`] continues.
    pub fn write(&self) -> Vec<u8> {
        let (Header { name, description, color, path }, mut calendar) = (self, empty_calendar());
        for (value, names) in [(name, NAME), (description, DESCRIPTION), (color, COLOR), (path, PATH)] {
            calendar.properties.extend(names.first().zip(value.as_ref()).map(|(name, it)| Property::text(name, it)));
        }
        let mut head = calendar.write();
        head.truncate(head.len() - TAIL.len());
        head
    }
}

impl Reading {
    /// Empty for what is no text.
    fn of(file: &[u8]) -> Reading {
        if text::binary_kind(file).is_some() {
            return Reading::default();
        }
        if text::is_utf16(file) {
            return Reading { text: repair(&text::decode(file).text), ..Reading::default() };
        }

        let file = whole_characters(file);
        let Decoded { text: decoded, doubt } = text::decode(&file);
        Reading { text: repair(&decoded), doubt, western: doubt.map(|_| repair(&text::western_lines(&file))) }
    }

    /// Nobody would see a note about a guess. Generators also cut a title within a character, which must not make
    /// the rest of their UTF-8 pass for a code page.
    fn of_generated(file: &[u8]) -> Reading {
        if text::binary_kind(file).is_some() || text::is_utf16(file) {
            return Reading::of(file);
        }
        Reading { text: repair(&text::western_lines(&whole_characters(file))), ..Reading::default() }
    }
}

/// With usual line ends, and without the characters that cannot be stored.
fn repair(text: &str) -> String {
    let has_line_feeds = text.contains('\n');
    let repaired = |character: char| match character {
        '\r' if !has_line_feeds => Some('\n'),
        // Word's line and page breaks.
        '\u{b}' | '\u{c}' => Some(' '),
        _ => (character != '\u{feff}' && !is_forbidden(character)).then_some(character),
    };
    without_padding(text.chars().filter_map(repaired).collect())
}

/// A space after every line is no content. Before a fold it would split a word, a time or a UID.
fn without_padding(text: String) -> String {
    let lines = || text.lines().filter(|line| !line.is_empty());
    if !lines().all(|line| line.ends_with(' ')) {
        return text;
    }
    lines().flat_map(|line| [line.strip_suffix(' ').unwrap_or(line), "\n"]).collect()
}

/// Only the lines that begin and end a piece are read, so a fault stays within one.
fn cut(text: &str) -> Cut<'_> {
    let text = text.trim_start_matches('\u{feff}').trim_ascii_start();
    let mut cut = Cut::default();
    // Of the piece that is being read: where it starts, and after its BEGIN whether it is a zone.
    let (mut start, mut open, mut end) = (0_usize, None, 0_usize);
    for line in lines(text) {
        let at = end;
        end += line.len();
        let (head, value) = line.split_once(':').map_or((line, ""), |(head, value)| (head, value.trim_ascii()));
        let (is_begin, is_end) = (head.eq_ignore_ascii_case("BEGIN"), head.eq_ignore_ascii_case("END"));
        let (is_calendar, is_zone) = (value.eq_ignore_ascii_case("VCALENDAR"), value.eq_ignore_ascii_case("VTIMEZONE"));
        if !(is_begin || is_end) || !(is_calendar || is_zone || ComponentKind::of(value).is_some()) {
            if open.is_none() {
                cut.header.note(line);
                cut.method = cut.method.take().or_else(|| text_of(line, &["METHOD"]));
                cut.home_zone = cut.home_zone.take().or_else(|| text_of(line, &["X-WR-TIMEZONE"]));
                cut.marked.extend(text_of(line, &[ACCESS]).is_some_and(|it| !is_public(&it)).then_some(cut.begun));
                // These are parts of a piece that lacks its BEGIN, or of an unknown component.
                let is_part = ["VALARM", "STANDARD", "DAYLIGHT", "AVAILABLE"].map(|it| it.eq_ignore_ascii_case(value));
                cut.unknown.extend((is_begin && !is_part.contains(&true)).then_some(value));
            }
            continue;
        }
        let closes = is_end && !is_calendar;
        if let Some(is_zone) = open.take().or(closes.then_some(is_zone)) {
            let text = text.get(start..if closes { end } else { at }).unwrap_or_default();
            cut.pieces.push(Piece { text, is_zone, calendar: cut.begun });
        }
        cut.begun += usize::from(is_begin && is_calendar);
        cut.ended += usize::from(is_end && is_calendar);
        (start, open) = if is_begin && !is_calendar { (at, Some(is_zone)) } else { (end, None) };
    }
    let (text, calendar) = (text.get(start..).unwrap_or_default(), cut.begun);
    cut.pieces.extend(open.map(|is_zone| Piece { text, is_zone, calendar }));
    cut
}

/// The text of a line that has one of these names, unless it is empty.
fn text_of(line: &str, names: &[&str]) -> Option<String> {
    let property = Property::read(line, &mut { PARAMETER_VALUES_MAX }).ok()??;
    names.contains(&property.name()).then(|| property.text_value().trim().to_owned()).filter(|text| !text.is_empty())
}

fn first_text(text: &str, name: &str) -> Option<String> {
    lines(text).find_map(|line| text_of(line, &[name]))
}

fn instance(text: &str) -> Result<(String, Component), Invalid> {
    let mut instance = Component::parse(text.as_bytes())?;
    check_times(&instance)?;
    if let Some(uid) = uid_of(&instance) {
        return Ok((uid, instance));
    }
    let uid = digest(&versions::lasting(&instance).write());
    instance.set(Property::new("UID", &uid));
    Ok((uid, instance))
}

/// Gives `target` the UID of another reading of it, and returns that.
fn copy_uid(source: &Piece<'_>, target: &mut Component) -> Option<String> {
    let (uid, source) = instance(source.text).ok().or_else(|| instance(&mend::mended(source.text)?).ok())?;
    target.set(source.property("UID")?.clone());
    Some(uid)
}

impl Series {
    fn new(versions: Vec<Version>, is_marked: bool) -> Series {
        let calendars = versions.iter().map(|version| version.calendar).collect();
        let instances = versions.into_iter().map(|version| version.instance).collect();
        Series { instances: if is_marked { private(instances) } else { instances }, calendars }
    }

    fn into_object(mut self, zones: &mut FileZones, home_zone: Option<&mut HomeZone>) -> Result<Object, Skipped> {
        let home_zone = home_zone.and_then(|zone| zone.adopt(&mut self.instances));
        let named = self.instances.iter().find(|instance| is_master(instance)).or(self.instances.first());
        let (uid, named) = (named.and_then(uid_of), named.and_then(|instance| instance.property("SUMMARY")));
        let title = named.map(Property::text_value).unwrap_or_default();
        let object = zones.copies(&self.calendars, &self.instances).and_then(|mut components| {
            let key = |definition: &Component| zone::name_of(definition).map(|name| zone::key(&name));
            let missing = home_zone.filter(|home| components.iter().all(|known| key(known) != key(home)));
            components.extend(missing);
            components.extend(self.instances);
            let calendar = Component { components, ..empty_calendar() };
            check_size(&calendar)?;
            Object::new(calendar)
        });
        object.map_err(|why| Skipped { uid, title, why })
    }
}

impl FileZones {
    fn by_calendar(&self) -> BTreeMap<usize, Zones> {
        let mut calendars = BTreeMap::new();
        for ((calendar, _), zone) in &self.zones {
            calendars.entry(*calendar).or_insert_with(|| Component::new("VCALENDAR")).components.push(zone.clone());
        }
        calendars.into_iter().map(|(number, calendar)| (number, Zones::of(&calendar))).collect()
    }

    fn copies(&mut self, calendars: &[usize], instances: &[Component]) -> Result<Vec<Component>, Invalid> {
        let mut sources: Vec<_> = instances.iter().zip(calendars).collect();
        // The master's definition counts first.
        sources.sort_by_cached_key(|(instance, _)| !is_master(instance));
        let mut found = BTreeMap::new();
        for (instance, calendar) in sources {
            for key in instance.properties.iter().filter_map(zone_name).map(|name| zone::key(&name)) {
                if let Some(zone) = self.zones.get(&(*calendar, key.clone())) {
                    found.entry(key).or_insert(zone);
                }
            }
        }
        let mut copies = Vec::new();
        for zone in found.into_values() {
            if self.bytes_left == 0 {
                return Err(Invalid::TooLarge("the time zones of the file are too large: import it in parts".into()));
            }
            // A copy shares the text of its properties, but `check_size` counts their parameters again.
            let own = |it: &Component| size_of::<Component>() + it.name.len() + size_of_val(it.properties.as_slice());
            let bytes = sum(zone, &own) + sum(zone, &parameter_values);
            self.bytes_left = self.bytes_left.saturating_sub(bytes);
            copies.push(zone.clone());
        }
        Ok(copies)
    }
}

/// What is stored must parse again, and its parts were only bounded one by one.
fn check_size(calendar: &Component) -> Result<(), Invalid> {
    let check = |found: usize, max: usize, unit: &str| {
        if found > max { Err(Invalid::TooLarge(format!("more than {max} {unit}"))) } else { Ok(()) }
    };
    check(calendar.size(), RESOURCE_BYTES_MAX, "bytes")?;
    check(sum(calendar, &|it| it.properties.len() + 2), CONTENT_LINES_MAX, "content lines")?;
    check(sum(calendar, &parameter_values), PARAMETER_VALUES_MAX, "parameter values")?;
    check(depth(calendar), COMPONENT_DEPTH_MAX, "levels of components")
}

fn parameter_values(component: &Component) -> usize {
    component.properties.iter().map(|property| property.parameters().count()).sum()
}

fn depth(component: &Component) -> usize {
    1 + component.components.iter().map(depth).max().unwrap_or(0)
}

/// Over a component and all below it.
fn sum(component: &Component, measure: &dyn Fn(&Component) -> usize) -> usize {
    measure(component) + component.components.iter().map(|child| sum(child, measure)).sum::<usize>()
}

fn digest(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_hex().chars().take(32).collect()
}

impl Joiner {
    pub fn head(name: &str) -> Vec<u8> {
        Header { name: Some(name.to_owned()), ..Header::default() }.write()
    }

    /// The object's instances, after those of its zones that are new.
    pub fn add(&mut self, object: &Object) -> Vec<u8> {
        let (mut text, mut renamed) = (Vec::new(), BTreeMap::new());
        for zone in object.calendar.children("VTIMEZONE") {
            let Some(mut name) = zone::name_of(zone) else { continue };
            let (mut zone, definition) = (zone.clone(), digest(&zone.write()));
            // Outlook calls different zones "Customized Time Zone".
            if self.zones.get(&digest(name.as_bytes())).is_some_and(|it| *it != definition) && !zone::is_known(&name) {
                let key = zone::key(&name);
                name = format!("Zone {definition}");
                zone.set(Property::text("TZID", &name));
                renamed.insert(key, name.clone());
            }
            let name = digest(name.as_bytes());
            if !self.zones.contains_key(&name) {
                text.extend(zone.write());
                self.zones.extend((self.zones.len() < JOINED_ZONES_MAX).then_some((name, definition)));
            }
        }
        for mut instance in object.detached_instances() {
            for property in instance.properties.iter_mut().filter(|_| !renamed.is_empty()) {
                if let Some(name) = zone_name(property).and_then(|name| renamed.get(&zone::key(&name))) {
                    // The tail of an unquoted name may be in the value.
                    let times = property.value().rsplit(':').next().unwrap_or_default().to_owned();
                    property.set_parameter("TZID", Some(name.as_str()));
                    property.set_value(&times);
                }
            }
            text.extend(instance.write());
        }
        text
    }

    pub fn tail() -> Vec<u8> {
        TAIL.to_vec()
    }
}

#[cfg(test)]
mod tests;
