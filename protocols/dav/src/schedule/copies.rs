//! The resources of one UID in all calendars of an account, which has at most one copy of a meeting.
//!
//! A new invitation that continues a stored meeting, as the second part of a split series does, is filed as the
//! attendee has filed that one.

use crate::collection::Collection;
use crate::error::Error;
use crate::limits::dav::RELATED_MEETINGS_MAX;
use crate::plan::Plan;
use crate::resource::uid_key;
use crate::store::Store;
use bytes::Bytes;
use model::mailbox::dav::{self, Condition, Stored};
use model::mailbox::journal::Kind;
use protocols_ical::content::{Component, Invalid, Property};
use protocols_ical::itip;
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use protocols_ical::object::Object;

pub struct Found<'a> {
    pub calendar: &'a Collection,
    pub stored: Stored,
    pub object: Object,
}

/// The first resource of this UID that `is_wanted`, and whether there is any.
pub fn find<'a>(
    store: &dyn Store,
    calendars: &'a [Collection],
    uid: &str,
    is_wanted: impl Fn(&Object) -> bool,
) -> Result<(Option<Found<'a>>, bool), Error> {
    let (key, mut is_taken) = (uid_key(uid), false);
    for calendar in calendars {
        let Some(stored) = dav::by_uid(store.rows(), store.account(), Kind::EVENT, &calendar.id, key)? else {
            continue;
        };
        is_taken = true;
        if let Ok(object) = Object::parse(&store.content(&stored.resource.body)?)
            && is_wanted(&object)
        {
            return Ok((Some(Found { calendar, stored, object }), true));
        }
    }
    Ok((None, is_taken))
}

/// Commits only while no calendar but `target` can have gained the UID. Within a calendar, apply keeps it unique.
pub fn rely_on_absence(calendars: &[Collection], target: &Collection, plan: &mut Plan) {
    for other in calendars.iter().filter(|calendar| calendar.id != target.id) {
        plan.require(Condition::Collection {
            kind: Kind::EVENT,
            collection: other.id.clone(),
            state: other.state.state,
        });
    }
}

/// The bytes of an object that scheduling has changed. It must not have grown beyond what can be read again.
pub fn readable(object: &Object) -> Result<Bytes, Invalid> {
    if object.calendar.size() > RESOURCE_BYTES_MAX {
        return Err(Invalid::TooLarge(format!("more than {RESOURCE_BYTES_MAX} bytes")));
    }
    let bytes = object.write();
    Object::parse(&bytes)?;
    Ok(bytes.into())
}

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
        if let (Some(found), _) = find(store, calendars, uid.trim(), is_earlier)? {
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
