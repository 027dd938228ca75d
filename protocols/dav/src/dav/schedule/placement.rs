//! Where a new invitation goes. One that continues a stored meeting, as the second part of a split series does, is
//! filed as the attendee has filed that one.

use super::copies;
use crate::dav::collection::Collection;
use crate::dav::error::Error;
use crate::dav::store::Store;
use crate::limits::dav::RELATED_MEETINGS_MAX;
use protocols_ical::ical::content::{Component, Property};
use protocols_ical::ical::itip;
use protocols_ical::ical::object::Object;
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;

/// The calendar of a RELATED-TO meeting of the same organiser, whose settings `new` then gets, or else the first that
/// takes its kind. `own` are the attendee's addresses.
pub fn place<'a>(
    store: &dyn Store,
    calendars: &'a [Collection],
    new: &mut Object,
    own: &[String],
) -> Result<Option<&'a Collection>, Error> {
    let (organizer, kind) = (itip::organizer(new), new.kind.name());
    let relations = new.instances().flat_map(|instance| instance.all("RELATED-TO"));
    let uids: Vec<String> = relations.take(RELATED_MEETINGS_MAX).map(Property::text_value).collect();
    for uid in uids {
        let is_earlier = |other: &Object| other.kind.name() == kind && itip::organizer(other) == organizer;
        if let (Some(found), _) = copies::find(store, calendars, uid.trim(), is_earlier)? {
            inherit(new, &found.object, own);
            return Ok(Some(found.calendar));
        }
    }
    Ok(calendars.iter().find(|calendar| calendar.components.iter().any(|name| name == kind)))
}

fn inherit(new: &mut Object, earlier: &Object, own: &[String]) {
    if earlier.is_private() && !new.is_private() {
        new.instances_mut().for_each(|instance| instance.set(Property::new("CLASS", "PRIVATE")));
    }
    let Some(source) = earlier.master().or_else(|| earlier.instances().last()) else { return };
    let settings = settings(source, own);
    if settings.size().saturating_mul(new.instances().count()) > RESOURCE_BYTES_MAX {
        return;
    }
    for instance in new.instances_mut() {
        settings.properties.iter().for_each(|property| instance.set(property.clone()));
        instance.components.extend_from_slice(&settings.components);
    }
}

/// Without alarms at a fixed time, which would ring twice, and the transparency that clients give a declined event.
fn settings(source: &Component, own: &[String]) -> Component {
    let has_declined = source.all("ATTENDEE").any(|line| {
        itip::address(line).is_some_and(|address| own.contains(&address))
            && line.parameter("PARTSTAT").is_some_and(|answer| answer.eq_ignore_ascii_case("DECLINED"))
    });
    let transparency = source.property("TRANSP").filter(|_| !has_declined);
    let is_relative = |alarm: &&Component| alarm.value("TRIGGER").is_some_and(|when| when.contains(['P', 'p']));
    Component {
        name: source.name.clone(),
        properties: source.property("COLOR").into_iter().chain(transparency).cloned().collect(),
        components: source.children("VALARM").filter(is_relative).cloned().collect(),
    }
}
