//! Events that a mail offers without inviting anybody, such as tickets and appointments (RFC 5546 section 3.2.1).
//! They are stored as an import stores them, so nothing is sent and nothing is added twice.

use super::copies::{self, Found};
use super::standing::{Applied, Missing, Standing, Wishes};
use crate::collection::Collection;
use crate::error::Error;
use crate::import::{self, Imported, Item};
use crate::plan::Plan;
use crate::resource::Details;
use crate::store::Store;
use protocols_ical::attached::Attached;
use protocols_ical::content::{Component, Property};
use protocols_ical::object::Object;
use protocols_ical::{itip, view};

const SETTINGS: [&str; 3] = ["TRANSP", "COLOR", "CATEGORIES"];

type Compared<'a> = (Standing, Option<Found<'a>>);

/// Of the event that needs most attention.
pub(super) fn compare<'a>(
    store: &dyn Store,
    calendars: &'a [Collection],
    attached: &Attached,
) -> Result<(Standing, Option<Missing>, Option<Found<'a>>), Error> {
    // An import names what it leaves out; a card could not.
    if attached.fault.is_some() {
        return Ok((Standing::Unreadable, None, None));
    }

    let all = compare_each(store, calendars, attached)?;
    let urgency = |(standing, _): &Compared<'_>| match standing {
        Standing::Absent => 0,
        Standing::Differs => 1,
        Standing::Same => 3,
        _ => 2,
    };

    Ok(match all.into_iter().min_by_key(urgency) {
        Some((Standing::Absent, _)) | None => (Standing::Absent, Some(Missing::Add), None),
        Some((Standing::Differs, found)) => (Standing::Differs, Some(Missing::Update), found),
        Some((standing, found)) => (standing, None, found),
    })
}

/// Adds the events that are missing, or else replaces one that has changed, as after a rebooking.
pub(super) fn apply(
    store: &dyn Store,
    calendars: &[Collection],
    attached: &Attached,
    wishes: &Wishes,
    plan: &mut Plan,
) -> Result<Applied, Error> {
    let all = Vec::from_iter(attached.objects.iter().zip(compare_each(store, calendars, attached)?));
    let absent = Vec::from_iter(all.iter().filter(|(_, (it, _))| *it == Standing::Absent).map(|(object, _)| *object));
    let changed = Vec::from_iter(all.iter().filter(|(_, (standing, _))| *standing == Standing::Differs));

    let done = match changed.first() {
        Some((object, (_, Some(found)))) if absent.is_empty() => {
            let object = with_settings_of(object, &found.object);
            let (name, bytes) = (&found.stored.resource.name, copies::readable(&object)?);
            let details = Details::of(&found.stored);
            plan.put_event(store, found.calendar, name, Some(&found.stored), &object, bytes, &details)?;
            1
        }
        _ => add(store, calendars, &absent, wishes, plan)?,
    };
    Ok(if done < absent.len() + changed.len() { Applied::Partly } else { Applied::Done })
}

/// Without what would let its writer make the server send mail: alarms by mail, and attendees, whom a user that it
/// names as organiser would tell of every change.
fn harmless(object: &Object) -> Object {
    let mut object = object.clone();
    let is_mailed = |alarm: &Component| alarm.value("ACTION").is_some_and(|it| it.trim().eq_ignore_ascii_case("EMAIL"));
    for instance in object.instances_mut() {
        instance.remove("ATTENDEE");
        instance.components.retain(|component| !is_mailed(component));
    }
    object
}

/// The new version with what the user has set in the stored one.
fn with_settings_of(new: &Object, stored: &Object) -> Object {
    let mut object = view::with_alarms(&harmless(new), &view::alarms(stored));
    let source = stored.master().or(stored.instances().next());
    let settings = Vec::from_iter(SETTINGS.iter().filter_map(|name| source?.property(name)));
    for instance in object.instances_mut() {
        settings.iter().for_each(|setting| instance.set(Property::clone(setting)));
        if stored.is_private() {
            instance.set(Property::new("CLASS", "PRIVATE"));
        }
    }
    object
}

/// Returns how many of them fit the plan.
fn add(
    store: &dyn Store,
    calendars: &[Collection],
    objects: &[&Object],
    wishes: &Wishes,
    plan: &mut Plan,
) -> Result<usize, Error> {
    let takes_all = |calendar: &&Collection| {
        objects.iter().all(|object| calendar.components.iter().any(|name| name == object.kind.name()))
    };
    let is_wanted = |calendar: &&Collection| wishes.calendar.as_ref().is_none_or(|id| *id == calendar.id);
    let calendar = calendars.iter().filter(is_wanted).find(takes_all);
    let calendar = calendar.ok_or_else(|| Error::Status(403, "No such calendar takes these events.".to_owned()))?;

    let items =
        Vec::from_iter(objects.iter().map(|object| Item { name: None, bytes: harmless(object).write().into() }));
    let (added, results) = import::plan(store, calendar, &items)?;
    if let Some(Imported::Refused(reason)) = results.iter().find(|it| matches!(it, Imported::Refused(_))) {
        return Err(Error::Status(403, reason.clone()));
    }
    plan.append(added);
    copies::rely_on_absence(calendars, calendar, plan);
    Ok(results.len())
}

fn compare_each<'a>(
    store: &dyn Store,
    calendars: &'a [Collection],
    attached: &Attached,
) -> Result<Vec<Compared<'a>>, Error> {
    let compare = |object: &Object| {
        let (found, is_taken) = copies::find(store, calendars, &object.uid, |stored| stored.kind == object.kind)?;
        let standing = match &found {
            None if is_taken => Standing::Other,
            None => Standing::Absent,
            Some(found) if itip::has_content_of(&found.object, &with_settings_of(object, &found.object)) => {
                Standing::Same
            }
            Some(found) if itip::organizer(&found.object) != itip::organizer(object) => Standing::Other,
            // A meeting changes only by scheduling.
            Some(found) if Details::of(&found.stored).scheduled_as.is_some() => Standing::Newer,
            Some(found) if itip::latest(&found.object) > itip::latest(object) => Standing::Newer,
            Some(_) => Standing::Differs,
        };
        Ok((standing, found))
    };
    attached.objects.iter().map(compare).collect()
}
