//! The filters of `calendar-query` (RFC 4791 section 9.7) and `addressbook-query` (RFC 6352 section 10.5). A card's
//! filter is that of a single component.

use super::member::Among;
use super::text_match::{TextMatch, letters};
use crate::error::Error;
use crate::limits::dav::{FILTER_ELEMENTS_MAX, XML_NAME_BYTES_MAX};
use crate::resource::uid_key;
use crate::xml::{Element, Name};
use protocols_ical::content::{Component, Property};
use protocols_ical::object::{ComponentKind, Object};
use protocols_ical::recurrence::{self, Budget, TooManyInstances};
use protocols_ical::time::{Range, Time, parse_utc};
use protocols_ical::zone::Zones;

pub(super) struct Filter {
    root: ComponentFilter,
    /// Its elements, each of which may examine all of a resource.
    pub size: usize,
}

#[derive(Default)]
struct ComponentFilter {
    name: String,
    is_undefined: bool,
    /// One of the properties and components suffices. A range must always hold.
    is_any: bool,
    range: Option<Range>,
    properties: Vec<PropertyFilter>,
    components: Vec<ComponentFilter>,
}

struct PropertyFilter {
    name: String,
    is_undefined: bool,
    is_any: bool,
    range: Option<Range>,
    texts: Vec<TextMatch>,
    parameters: Vec<ParameterFilter>,
}

struct ParameterFilter {
    name: String,
    is_undefined: bool,
    text: Option<TextMatch>,
}

/// What ranges are tested against. A card has none, and no range holds for it.
type Times<'a> = Option<(&'a Object, &'a Zones)>;

impl Filter {
    /// Reads the filter of a report. Without one, everything matches.
    pub fn parse(report: &Element) -> Result<Filter, Error> {
        let Some(filter) = named(report, "filter").next() else {
            return Ok(Filter { root: ComponentFilter::default(), size: 0 });
        };
        let size = bounded(filter)?.count();
        if report.name.namespace == Name::CARDDAV {
            let properties = named(filter, "prop-filter").map(PropertyFilter::parse).collect::<Result<_, _>>()?;
            let root = ComponentFilter { is_any: is_any(filter), properties, ..ComponentFilter::default() };
            return Ok(Filter { root, size });
        }
        let mut roots = filter.elements();
        let root = match (roots.next(), roots.next()) {
            (None, _) => ComponentFilter::default(),
            (Some(root), None) if root.name.local == "comp-filter" => ComponentFilter::parse(root, None)?,
            _ => return Err(invalid("A filter has one comp-filter.")),
        };
        Ok(Filter { root, size })
    }

    /// Whether everything matches, so that no body needs to be read.
    pub fn is_empty(&self) -> bool {
        let root = &self.root;
        !root.is_undefined && root.range.is_none() && root.properties.is_empty() && root.components.is_empty()
    }

    /// The members of a calendar that can match, as far as an index tells.
    pub fn among(&self) -> Among {
        let uid = self.uid_matches().find_map(TextMatch::exact).map(|uid| Among::Uid(uid_key(uid.trim())));
        let range = self.root.range.or_else(|| self.required().find_map(|filter| filter.range));
        uid.or(range.map(Among::Overlapping)).unwrap_or(Among::All)
    }

    /// False if a resource cannot match, so that it need not be parsed. Python's caldav finds an event by a substring
    /// of its UID, for which there is no index.
    pub fn may_match(&self, bytes: &[u8]) -> bool {
        let wanted = self.uid_matches().find_map(TextMatch::required_letters);
        wanted.is_none_or(|wanted| letters(bytes).contains(&wanted))
    }

    /// The filters of events, tasks and the like that must hold.
    fn required(&self) -> impl Iterator<Item = &ComponentFilter> {
        let root = &self.root;
        let is_required = !root.is_any || root.properties.len() + root.components.len() == 1;
        root.components
            .iter()
            .filter(move |it| is_required && !it.is_undefined && ComponentKind::of(&it.name).is_some())
    }

    /// The tests that the UID must pass.
    fn uid_matches(&self) -> impl Iterator<Item = &TextMatch> {
        let properties = self.required().filter(|it| !it.is_any).flat_map(|it| &it.properties);
        properties.filter(|it| it.name == "UID" && !it.is_undefined && !it.is_any).flat_map(|it| &it.texts)
    }

    pub fn matches_card(&self, card: &Component) -> bool {
        self.root.holds(card, None, &mut Budget::default()).unwrap_or(true)
    }

    pub fn matches(&self, object: &Object, zones: &Zones, budget: &mut Budget) -> Result<bool, TooManyInstances> {
        if self.root.is_undefined || !self.root.holds(&object.calendar, Some((object, zones)), budget)? {
            return Ok(false);
        }
        // The RFC gives a range on VCALENDAR no meaning. Python's caldav sends it to search components of all types.
        let Some(range) = self.root.range else { return Ok(true) };
        Ok(!recurrence::overlapping(object, zones, range, budget)?.is_empty())
    }
}

impl ComponentFilter {
    fn parse(element: &Element, parent: Option<&str>) -> Result<ComponentFilter, Error> {
        let (name, range) = (name_of(element)?, range_of(element)?);
        let is_instance = ComponentKind::of(&name).is_some();
        let is_placed = match (parent, name.as_str()) {
            (_, "VCALENDAR") => parent.is_none(),
            (None, _) => false,
            (Some(parent), "VALARM") => matches!(parent, "VEVENT" | "VTODO"),
            (Some(parent), _) => !is_instance || parent == "VCALENDAR",
        };
        if !is_placed {
            return Err(invalid("A comp-filter names a component that cannot be there."));
        }
        if range.is_some() && !is_instance && !matches!(name.as_str(), "VCALENDAR" | "VALARM") {
            return Err(invalid("A time-range is given for a component without a time."));
        }
        let components = named(element, "comp-filter").map(|child| ComponentFilter::parse(child, Some(name.as_str())));
        let components = components.collect::<Result<_, _>>()?;
        let properties = named(element, "prop-filter").map(PropertyFilter::parse).collect::<Result<_, _>>()?;
        let (is_undefined, is_any) = (is_undefined(element), is_any(element));
        Ok(ComponentFilter { name, is_undefined, is_any, range, properties, components })
    }

    /// Whether a child of `parent` matches.
    fn holds_in(&self, parent: &Component, times: Times<'_>, budget: &mut Budget) -> Result<bool, TooManyInstances> {
        let mut children: Vec<&Component> = parent.children(&self.name).collect();
        if self.is_undefined || children.is_empty() {
            return Ok(self.is_undefined && children.is_empty());
        }
        let timed = self.range.zip(times);
        if let Some((range, (object, zones))) = timed.filter(|_| self.name != "VALARM") {
            children = recurrence::overlapping(object, zones, range, budget)?;
        }
        for child in children {
            if !self.holds(child, times, budget)? {
                continue;
            }
            match timed.filter(|_| self.name == "VALARM") {
                Some((range, (object, zones)))
                    if !recurrence::alarm_overlaps(object, parent, child, zones, range, budget)? => {}
                _ => return Ok(true),
            }
        }
        Ok(false)
    }

    /// Whether the properties and children of a component match.
    fn holds(&self, component: &Component, times: Times<'_>, budget: &mut Budget) -> Result<bool, TooManyInstances> {
        if self.properties.iter().any(|filter| filter.holds_in(component, times) == self.is_any) {
            return Ok(self.is_any);
        }
        for filter in &self.components {
            if filter.holds_in(component, times, budget)? == self.is_any {
                return Ok(self.is_any);
            }
        }
        Ok(!self.is_any || (self.properties.is_empty() && self.components.is_empty()))
    }
}

impl PropertyFilter {
    fn parse(element: &Element) -> Result<PropertyFilter, Error> {
        Ok(PropertyFilter {
            name: name_of(element)?,
            is_undefined: is_undefined(element),
            is_any: is_any(element),
            range: range_of(element)?,
            texts: named(element, "text-match").map(TextMatch::parse).collect::<Result<_, _>>()?,
            parameters: named(element, "param-filter").map(ParameterFilter::parse).collect::<Result<_, _>>()?,
        })
    }

    fn holds_in(&self, component: &Component, times: Times<'_>) -> bool {
        let mut properties = component.properties.iter().filter(|property| has_name(property, &self.name));
        if self.is_undefined { properties.next().is_none() } else { properties.any(|it| self.holds(it, times)) }
    }

    fn holds(&self, property: &Property, times: Times<'_>) -> bool {
        let is_within = |range: Range| {
            let Some((_, zones)) = times else { return false };
            Time::all(property).iter().any(|time| (range.start..range.end).contains(&zones.resolve(time)))
        };
        if !self.range.is_none_or(is_within) {
            return false;
        }
        if self.texts.is_empty() && self.parameters.is_empty() {
            return true;
        }
        let value = property.text_value();
        let texts = self.texts.iter().map(|text| text.holds([value.as_str()]));
        let mut results = texts.chain(self.parameters.iter().map(|filter| filter.holds_in(property)));
        if self.is_any { results.any(|holds| holds) } else { results.all(|holds| holds) }
    }
}

impl ParameterFilter {
    fn parse(element: &Element) -> Result<ParameterFilter, Error> {
        let text = named(element, "text-match").next().map(TextMatch::parse).transpose()?;
        Ok(ParameterFilter { name: name_of(element)?, is_undefined: is_undefined(element), text })
    }

    fn holds_in(&self, property: &Property) -> bool {
        let values = property.parameters().filter(|(name, _)| *name == self.name).map(|(_, value)| value);
        match (property.parameter(&self.name), self.is_undefined) {
            (Some(_), false) => self.text.as_ref().is_none_or(|text| text.holds(values)),
            (found, _) => found.is_none() && self.is_undefined,
        }
    }
}

/// Whether a property has a name, which includes the group if it has a dot (RFC 6352 section 10.5.1).
pub(super) fn has_name(property: &Property, name: &str) -> bool {
    match name.split_once('.') {
        Some((group, name)) => property.is(name) && property.group().is_some_and(|it| it.eq_ignore_ascii_case(group)),
        None => property.is(name),
    }
}

/// The attributes `start` and `end`, of which one may be missing (RFC 4791 section 9.9).
pub(super) fn range(element: &Element) -> Option<Range> {
    let (start, end) = (element.attribute("start"), element.attribute("end"));
    start.or(end)?;
    let (start, end) = (start.map_or(Some(i64::MIN), parse_utc)?, end.map_or(Some(i64::MAX), parse_utc)?);
    (start <= end).then_some(Range { start, end })
}

/// Refuses a tree that would be too much work for each resource.
pub(super) fn bounded(element: &Element) -> Result<&Element, Error> {
    if element.count() > FILTER_ELEMENTS_MAX {
        let name = &element.name.local;
        return Err(Error::Status(413, format!("The {name} has more than {FILTER_ELEMENTS_MAX} elements.")));
    }
    Ok(element)
}

/// The children of a name in the namespace of their parent.
pub(super) fn named<'a>(parent: &'a Element, local: &'static str) -> impl Iterator<Item = &'a Element> {
    parent.elements().filter(move |child| child.name.local == local && child.name.namespace == parent.name.namespace)
}

/// The attribute `name`, in upper case.
pub(super) fn name_of(element: &Element) -> Result<String, Error> {
    let missing = || Error::bad_request(format!("A {} has no valid name.", element.name.local));
    let name = element.attribute("name").filter(|name| name.len() <= XML_NAME_BYTES_MAX);
    name.map(str::to_ascii_uppercase).ok_or_else(missing)
}

fn range_of(filter: &Element) -> Result<Option<Range>, Error> {
    let parse = |element: &Element| range(element).ok_or_else(|| invalid("A time-range needs times in UTC, in order."));
    named(filter, "time-range").next().map(parse).transpose()
}

fn is_undefined(filter: &Element) -> bool {
    named(filter, "is-not-defined").next().is_some()
}

/// CardDAV's default is `anyof`. CalDAV has no `test`, but Apple's clients send one.
fn is_any(filter: &Element) -> bool {
    filter.attribute("test").map_or(filter.name.namespace == Name::CARDDAV, |test| test == "anyof")
}

fn invalid(text: &str) -> Error {
    Error::precondition(403, Name::caldav("valid-filter"), text)
}
