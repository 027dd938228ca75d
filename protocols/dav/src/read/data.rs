//! `calendar-data` (RFC 4791 section 9.6) and `address-data` (RFC 6352 section 10.4). Unless the client asks for
//! something else, they are the served bytes, and cards are in version 3.0.

use super::filter::{self, has_name, name_of, named};
use super::member::Members;
use super::page::Page;
use crate::error::Error;
use crate::path::Service;
use crate::store::Store;
use crate::xml::{Element, Name};
use bytes::Bytes;
use protocols_ical::content::{Component, Property};
use protocols_ical::object::Object;
use protocols_ical::recurrence;
use protocols_ical::time::{Duration, Range, parse_utc};

#[derive(Default)]
pub(super) struct Data {
    selection: Option<Selection>,
    expand: Option<Range>,
    limit_recurrence: Option<Range>,
    limit_free_busy: Option<Range>,
    /// Of a card.
    is_version_4: Option<bool>,
}

/// The parts of a component that are wanted.
struct Selection {
    name: String,
    /// Empty for all. With the flag, a property loses its value.
    properties: Vec<(String, bool)>,
    /// `None` for all.
    components: Option<Vec<Selection>>,
}

impl Data {
    /// The service whose data an element of this name holds.
    pub fn service_of(name: &Name) -> Option<Service> {
        match name.parts() {
            (Name::CALDAV, "calendar-data") => Some(Service::Calendars),
            (Name::CARDDAV, "address-data") => Some(Service::AddressBooks),
            _ => None,
        }
    }

    pub fn parse(element: &Element) -> Result<Data, Error> {
        filter::bounded(element)?;
        let media_type = element.attribute("content-type").and_then(|it| it.split(';').next());
        let media_type = media_type.map(|it| it.trim().to_ascii_lowercase());
        let format = (media_type.as_deref(), element.attribute("version"));
        let unsupported = |name| Error::precondition(403, name, "This media type or version is not supported.");
        if element.name.namespace == Name::CARDDAV {
            let (None | Some("text/vcard" | "text/x-vcard"), None | Some("3.0" | "4.0")) = format else {
                return Err(unsupported(Name::carddav("supported-address-data")));
            };
            let properties = properties(element)?;
            let is_partial = !properties.is_empty();
            let selection = is_partial.then(|| Selection { name: "VCARD".to_owned(), properties, components: None });
            // Apple's devices name no version, and lose what only 4.0 can say.
            return Ok(Data { selection, is_version_4: Some(format.1 == Some("4.0")), ..Data::default() });
        }
        let (None | Some("text/calendar"), None | Some("2.0")) = format else {
            return Err(unsupported(Name::caldav("supported-calendar-data")));
        };
        let range = |local: &'static str| {
            let invalid = || Error::bad_request(format!("The {local} needs times in UTC, in order."));
            named(element, local).next().map(|child| filter::range(child).ok_or_else(invalid)).transpose()
        };
        let selection = named(element, "comp").next().map(Selection::parse).transpose()?;
        Ok(Data {
            selection: selection.filter(|it| !it.properties.is_empty() || it.components.is_some()),
            expand: range("expand")?,
            limit_recurrence: range("limit-recurrence-set")?,
            limit_free_busy: range("limit-freebusy-set")?,
            is_version_4: None,
        })
    }

    /// What the client gets of the served bytes.
    pub fn render(&self, members: &Members<'_>, served: Bytes, page: &mut Page) -> Result<Bytes, Error> {
        let bytes = in_version(members.scope.store, served, self.is_version_4);
        let mut component = if let Some(range) = self.expand {
            let object = Object::parse(&bytes)?;
            let zones = members.zones(&object, page);
            page.metered(|budget| recurrence::expand(&object, &zones, range, budget))?
        } else if let Some(range) = self.limit_recurrence {
            let object = Object::parse(&bytes)?;
            let zones = members.zones(&object, page);
            page.metered(|budget| recurrence::limit(&object, &zones, range, budget))
        } else if self.selection.is_some() || self.limit_free_busy.is_some() {
            Component::parse(&bytes)?
        } else {
            return Ok(bytes);
        };
        if let Some(range) = self.limit_free_busy {
            for child in &mut component.components {
                child.properties.retain_mut(|property| !property.is("FREEBUSY") || keep_periods(property, range));
            }
        }
        if let Some(selection) = &self.selection {
            selection.apply(&mut component);
        }
        Ok(component.write().into())
    }
}

impl Selection {
    /// An empty `comp` is the whole component, as in the example of RFC 4791 section 7.8.1.
    fn parse(element: &Element) -> Result<Selection, Error> {
        let components: Vec<Selection> = named(element, "comp").map(Selection::parse).collect::<Result<_, _>>()?;
        let has_all = element.elements().next().is_none() || named(element, "allcomp").next().is_some();
        let components = (!has_all).then_some(components);
        Ok(Selection { name: name_of(element)?, properties: properties(element)?, components })
    }

    fn apply(&self, component: &mut Component) {
        component.properties.retain_mut(|property| {
            let wanted = self.properties.iter().find(|(name, _)| has_name(property, name));
            if let Some((_, true)) = wanted {
                property.set_value("");
            }
            // No client can parse a card without its version.
            wanted.is_some() || self.properties.is_empty() || (self.name == "VCARD" && property.is("VERSION"))
        });
        let Some(selections) = &self.components else { return };
        component.components.retain_mut(|child| {
            let Some(selection) = selections.iter().find(|it| it.name == child.name) else { return false };
            selection.apply(child);
            true
        });
    }
}

/// A card in the version that is asked for. One that cannot be converted stays as it is: in the other version most
/// clients still read it, whereas a refused card would be missing from the device.
pub(super) fn in_version(store: &dyn Store, card: Bytes, is_version_4: Option<bool>) -> Bytes {
    let Some(is_version_4) = is_version_4 else { return card };
    let line: &[u8] = if is_version_4 { b"VERSION:4.0" } else { b"VERSION:3.0" };
    if card.split(|byte| *byte == b'\n').any(|own| own.trim_ascii_end().eq_ignore_ascii_case(line)) {
        return card;
    }
    store.convert(&card, is_version_4).map_or(card, Bytes::from)
}

fn properties(parent: &Element) -> Result<Vec<(String, bool)>, Error> {
    named(parent, "prop").map(|prop| Ok((name_of(prop)?, prop.attribute("novalue") == Some("yes")))).collect()
}

/// Removes the periods of a FREEBUSY that are outside the range, and returns whether any is left.
fn keep_periods(property: &mut Property, range: Range) -> bool {
    let overlaps = |period: &str| -> Option<bool> {
        let (start, end) = period.split_once('/')?;
        let start = parse_utc(start)?;
        let after = |it: Duration| start.saturating_add(it.days.saturating_mul(86_400)).saturating_add(it.seconds);
        let end = parse_utc(end).or_else(|| Duration::parse(end).map(after))?;
        Some(range.start < end && start < range.end)
    };
    let kept: Vec<&str> = property.value().split(',').filter(|period| overlaps(period).unwrap_or(true)).collect();
    let kept = kept.join(",");
    property.set_value(&kept);
    !kept.is_empty()
}
