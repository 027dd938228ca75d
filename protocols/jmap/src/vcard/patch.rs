//! Carries an edit of a card's JSContact into its stored vCard. The edit is the difference between that JSContact and
//! the one that the bytes yield, so a line that JSContact does not show is never touched. Items are matched by
//! content: their keys are not in the vCard.

use super::Card;
use super::derive::{self, derive};
use super::facts::{self, Fact, elements, is_blank};
use super::properties::basic_timestamp;
use super::version::{self, APPLE_KIND, APPLE_MEMBER, APPLE_OMIT_YEAR, set_values, types, values};
use crate::limits::contacts::PAIRED_LINES_MAX;
use protocols_ical::content::{Component, Property};
use serde_json::Value;
use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeSet;

const LABEL: &str = "X-ABLABEL";
/// Lines that only describe another line of their group.
const ANNOTATIONS: [&str; 2] = [LABEL, "X-ABADR"];
/// Programs read one of each, so a new one replaces one that JSContact does not show.
const SINGLE: [&str; 6] = ["FN", "N", "KIND", "BDAY", "ANNIVERSARY", "PHOTO"];
/// Their values are lists, with a fact for each element.
const LISTS: [&str; 2] = ["CATEGORIES", "NICKNAME"];
/// With another value, these are another fact.
const KEYED_BY_VALUE: [&str; 3] = ["CATEGORIES", "MEMBER", "RELATED"];
/// Parameters that describe the value, and end with it.
const OF_VALUE: [&str; 6] = ["VALUE", "ENCODING", "CHARSET", "MEDIATYPE", APPLE_OMIT_YEAR, "X-ABCROP-RECTANGLE"];

/// The vCard with what `card` says. It stays as it is if either cannot be converted.
pub fn patch(vcard: &Component, card: &Card) -> Component {
    let shown = derive(vcard).lines;
    let old = derive::convert(vcard, &shown, true).and_then(|old| facts::of(&old));
    let (Some(mut old), Some(new)) = (old, facts::of(card)) else { return vcard.clone() };
    let mut editor = Editor::new(vcard, &old);
    let mut added = Vec::new();
    for fact in new {
        match old.iter().position(|other| other.says_the_same(&fact)) {
            Some(at) => drop(old.remove(at)),
            None => added.push(fact),
        }
    }
    let mut removed = Vec::from_iter(old.into_iter().filter_map(|fact| Some((source(vcard, &fact)?, fact))));
    for (at, old, new) in pairs(&mut removed, &mut added) {
        editor.change(at, &old, &new);
    }
    // The JSContact of an import, or an edited one, may have more than fits into a derived one.
    let hidden = vcard.properties.iter().enumerate().filter(|(at, _)| shown.binary_search(at).is_err());
    let hidden = BTreeSet::from_iter(hidden.map(|(_, line)| (name(line), line.value())));
    for fact in added.iter().filter(|fact| !hidden.contains(&(name(&fact.property), fact.property.value()))) {
        editor.add(fact);
    }
    for (at, fact) in &removed {
        editor.remove(*at, fact);
    }
    let mut patched = Component { components: vcard.components.clone(), ..editor.finish() };
    if patched != *vcard {
        version::name_group(&mut patched, vcard.property("FN").map(Property::text_value).as_deref());
    }
    if patched != *vcard
        && let (Some(line), Some(revision)) = (patched.property_mut("REV"), revision(card))
    {
        line.set_value(&revision);
    }
    patched
}

/// A card as vCard 3.0; only with its name if it cannot be converted.
pub fn generate(card: &Card, uid: &str) -> Component {
    let mut vcard = Component::new("VCARD");
    let full = facts::name_of(card);
    vcard.properties = vec![
        Property::new("VERSION", "3.0"),
        Property::text("UID", uid),
        Property::text("FN", &full),
        Property::new("N", ";;;;"),
    ];
    vcard.properties.extend(revision(card).map(|revision| Property::new("REV", &revision)));
    vcard.properties.extend(facts::unknown(card));
    let mut editor = Editor::new(&vcard, &[]);
    facts::of(card).iter().flatten().for_each(|fact| editor.add(fact));
    let mut vcard = editor.finish();
    version::name_group(&mut vcard, None);
    vcard
}

fn revision(card: &Card) -> Option<String> {
    basic_timestamp(card.get("updated").and_then(Value::as_str)?)
}

/// As vCard 4.0 calls it.
fn name(line: &Property) -> &str {
    match line.name() {
        APPLE_KIND => "KIND",
        APPLE_MEMBER => "MEMBER",
        "X-ANNIVERSARY" => "ANNIVERSARY",
        name => name,
    }
}

/// For comparing values.
fn plain(value: &str) -> Cow<'_, str> {
    let value = value.trim().trim_start_matches("urn:uuid:");
    if value.contains('\\') { Cow::Owned(Property::new("X", value).text_value()) } else { Cow::Borrowed(value) }
}

/// The position of the line that a derived fact came from.
fn source(vcard: &Component, fact: &Fact) -> Option<usize> {
    let (wanted, value) = (name(&fact.property), plain(fact.property.value()));
    // A place has the key of its date.
    if let Some(key) = fact.key.as_deref().filter(|_| !wanted.ends_with("PLACE")) {
        return derive::line_of(key);
    }
    let has_value = |line: &Property| match wanted {
        "CATEGORIES" => elements(line.value()).into_iter().any(|element| plain(element) == value),
        _ => plain(line.value()) == value,
    };
    let lines = &vcard.properties;
    let first = || lines.iter().position(|line| name(line) == wanted).filter(|_| !KEYED_BY_VALUE.contains(&wanted));
    lines.iter().position(|line| name(line) == wanted && has_value(line)).or_else(first)
}

/// Takes out the old and new facts that are one item before and after the edit, the most alike first.
fn pairs(removed: &mut Vec<(usize, Fact)>, added: &mut Vec<Fact>) -> Vec<(usize, Fact, Fact)> {
    let is_editable = |fact: &Fact| name(&fact.property) != "MEMBER";
    let olds = removed.iter().enumerate().filter(|(_, (_, old))| is_editable(old)).take(PAIRED_LINES_MAX);
    let mut candidates = Vec::new();
    for (one, (_, old)) in olds {
        let news = added.iter().enumerate().filter(|(_, new)| new.property.is(old.property.name()));
        for (other, new) in news.take(PAIRED_LINES_MAX) {
            candidates.extend(likeness(old, new).map(|likeness| (Reverse(likeness), one, other)));
        }
    }
    candidates.sort_unstable();
    let mut olds = Vec::from_iter(removed.drain(..).map(Some));
    let mut news = Vec::from_iter(added.drain(..).map(Some));
    let mut pairs = Vec::new();
    for (_, one, other) in candidates {
        if let (Some(old @ Some(_)), Some(new @ Some(_))) = (olds.get_mut(one), news.get_mut(other)) {
            pairs.extend(old.take().zip(new.take()).map(|((at, old), new)| (at, old, new)));
        }
    }
    removed.extend(olds.into_iter().flatten());
    added.extend(news.into_iter().flatten());
    pairs
}

fn likeness(old: &Fact, new: &Fact) -> Option<(bool, bool, usize)> {
    let (one, other) = (old.property.value(), new.property.value());
    let start = one.bytes().zip(other.bytes()).take_while(|(one, other)| one == other).count();
    let end = one.bytes().rev().zip(other.bytes().rev()).take_while(|(one, other)| one == other).count();
    let is_of_a_kind = old.label == new.label && old.property.parameters().eq(new.property.parameters());
    (one == other || !KEYED_BY_VALUE.contains(&name(&old.property))).then_some((
        one == other,
        is_of_a_kind,
        start + end,
    ))
}

/// Lines keep their positions until the end.
struct Editor {
    lines: Vec<Option<Property>>,
    is_version_4: bool,
    /// Positions of lines whose place a new one of their name takes.
    spare: Vec<usize>,
    /// In lower case.
    groups: BTreeSet<String>,
    /// Of the last group that was added.
    group_number: usize,
}

impl Editor {
    fn new(vcard: &Component, old: &[Fact]) -> Editor {
        let known = BTreeSet::from_iter(old.iter().map(|fact| name(&fact.property)));
        let is_spare = |line: &Property| match name(line) {
            single if SINGLE.contains(&single) => !known.contains(single),
            _ => is_blank(line) && line.group().is_none(),
        };
        let lines = &vcard.properties;
        Editor {
            lines: lines.iter().cloned().map(Some).collect(),
            is_version_4: version::is_4(vcard),
            spare: lines.iter().enumerate().filter(|(_, line)| is_spare(line)).map(|(at, _)| at).collect(),
            groups: lines.iter().filter_map(Property::group).map(str::to_ascii_lowercase).collect(),
            group_number: 0,
        }
    }

    fn finish(self) -> Component {
        Component { properties: self.lines.into_iter().flatten().collect(), ..Component::new("VCARD") }
    }

    fn line(&mut self, at: usize) -> Option<&mut Property> {
        self.lines.get_mut(at)?.as_mut()
    }

    fn change(&mut self, at: usize, old: &Fact, new: &Fact) {
        let [before, after] = [old, new].map(|fact| version::property(&fact.property, self.is_version_4));
        let Some(line) = self.line(at) else { return };
        if before.value() != after.value() {
            let value = with_element(line, &before, Some(after.value())).unwrap_or_else(|| after.value().to_owned());
            line.set_value(&value);
            let format = matches!(line.name(), "PHOTO" | "LOGO" | "SOUND").then_some("TYPE");
            for parameter in OF_VALUE.into_iter().chain(format) {
                set_values(line, parameter, &values(&after, parameter));
            }
        }
        let parameters = BTreeSet::from_iter(before.parameters().chain(after.parameters()).map(|(name, _)| name));
        for parameter in parameters.into_iter().filter(|name| values(&before, name) != values(&after, name)) {
            let new = if parameter == "TYPE" { merged_types(line, &before, &after) } else { values(&after, parameter) };
            set_values(line, parameter, &new);
        }
        if old.label != new.label {
            // That of an address is its text.
            if !line.is("ADR") {
                line.set_parameter("LABEL", None);
            }
            self.set_label(at, new.label.as_deref());
        }
    }

    fn add(&mut self, fact: &Fact) {
        let new = version::property(&fact.property, self.is_version_4);
        // Programs read one line of categories.
        if new.is("CATEGORIES")
            && let Some(line) = self.lines.iter_mut().flatten().find(|line| line.is("CATEGORIES"))
        {
            let comma = if line.value().is_empty() { "" } else { "," };
            let list = format!("{}{comma}{}", line.value(), new.value());
            return line.set_value(&list);
        }
        let fits = |at: &usize| self.lines.get(*at).and_then(Option::as_ref).is_some_and(|it| name(it) == name(&new));
        let spare = self.spare.iter().position(fits);
        let at = spare.map_or(self.lines.len(), |spare| self.spare.remove(spare));
        match self.lines.get_mut(at) {
            Some(line) => *line = Some(new),
            None => self.lines.push(Some(new)),
        }
        self.set_label(at, fact.label.as_deref());
    }

    fn remove(&mut self, at: usize, old: &Fact) {
        let Some(line) = self.line(at) else { return };
        let rest = if line.is("N") { Some(";;;;".to_owned()) } else { with_element(line, &old.property, None) };
        if let Some(rest) = rest.filter(|rest| !rest.is_empty()) {
            return line.set_value(&rest);
        }
        let Some(line) = self.lines.get_mut(at).and_then(Option::take) else { return };
        let Some(group) = line.group() else { return };
        let mut others = self.lines.iter().flatten().filter(|other| is_in(other, group));
        if others.all(|other| ANNOTATIONS.contains(&other.name())) {
            self.remove_all(|other| is_in(other, group));
        }
    }

    fn remove_all(&mut self, is_gone: impl Fn(&Property) -> bool) {
        self.lines.iter_mut().filter(|line| line.as_ref().is_some_and(&is_gone)).for_each(|line| *line = None);
    }

    fn set_label(&mut self, at: usize, label: Option<&str>) {
        let group = self.line(at).and_then(|line| line.group().map(str::to_owned));
        let is_label = |line: &Property| line.is(LABEL) && group.as_ref().is_some_and(|group| is_in(line, group));
        let mut new = match label {
            Some(label) => Property::text(LABEL, label),
            None if group.is_some() => return self.remove_all(is_label),
            None => return,
        };
        if let Some(old) = self.lines.iter_mut().flatten().find(|line| is_label(line)) {
            return old.set_value(new.value());
        }
        let group = group.unwrap_or_else(|| self.new_group());
        new.set_group(Some(&group));
        self.lines.push(Some(new));
        if let Some(line) = self.line(at) {
            line.set_group(Some(&group));
        }
    }

    fn new_group(&mut self) -> String {
        loop {
            self.group_number += 1;
            let group = format!("item{}", self.group_number);
            if !self.groups.contains(&group) {
                return group;
            }
        }
    }
}

fn is_in(line: &Property, group: &str) -> bool {
    line.group().is_some_and(|own| own.eq_ignore_ascii_case(group))
}

/// The value of a list with one element replaced or removed; `None` if the line is no list.
fn with_element(line: &Property, old: &Property, new: Option<&str>) -> Option<String> {
    let list = LISTS.contains(&line.name()).then(|| elements(line.value()))?;
    let is_old = |element: &str| plain(element) == plain(old.value());
    Some(Vec::from_iter(list.into_iter().filter_map(|it| if is_old(it) { new } else { Some(it) })).join(","))
}

/// Types that JSContact does not have, such as `INTERNET`, stay.
fn merged_types(line: &Property, before: &Property, after: &Property) -> Vec<String> {
    let has = |types: &[String], kind: &str| types.iter().any(|other| other.eq_ignore_ascii_case(kind));
    let (mut merged, before, after) = (types(line), types(before), types(after));
    merged.retain(|kind| !has(&before, kind) || has(&after, kind));
    let new = Vec::from_iter(after.into_iter().filter(|kind| !has(&merged, kind)));
    merged.extend(new);
    merged
}
