//! The meetings that an account organises and that are not over, and their cancellation when its owner leaves.

use crate::collection::{self, Collection};
use crate::context::{Context, Person};
use crate::error::Error;
use crate::plan::Plan;
use crate::request::Headers;
use crate::schedule;
use crate::store::Store;
use model::UnixMillis;
use model::mailbox::dav::{self, Span, Stored};
use model::mailbox::journal::Kind;
use protocols_ical::content::Property;
use protocols_ical::itip::{self, Author, History};
use protocols_ical::object::Object;

/// The ids of those whose attendees [`cancel`] would tell.
pub fn meetings(store: &dyn Store, owner: &Person, now: UnixMillis) -> Result<Vec<Vec<u8>>, Error> {
    let now = i64::try_from(now / 1000).unwrap_or_default();
    let author = Author { addresses: &owner.addresses, now, is_deliverable: &|_| true };
    let has_attendees = |object: &Object| {
        itip::removal(object, false, &author, &mut History::default()).is_ok_and(|messages| !messages.is_empty())
    };

    let mut found = Vec::new();
    for calendar in collection::writable(store)? {
        let span = Span { start: now, ..Span::ALL };
        for id in dav::overlapping(store.rows(), store.account(), Kind::EVENT, &calendar.id, span)? {
            if load(store, &id)?.is_some_and(|(_, object)| has_attendees(&object)) {
                found.push(id);
            }
        }
    }
    Ok(found)
}

/// Marks one of the [`meetings`] as cancelled, which tells its attendees. It stays in the calendar.
pub fn cancel(store: &dyn Store, context: &Context, id: &[u8]) -> Result<Plan, Error> {
    let mut plan = Plan::default();
    let Some((stored, old)) = load(store, id)? else { return Ok(plan) };
    let is_its_own = |calendar: &Collection| calendar.id == stored.resource.collection;
    let calendar = collection::writable(store)?.into_iter().find(is_its_own).ok_or(Error::Unavailable)?;

    let mut new = old.clone();
    new.instances_mut().for_each(|instance| instance.set(Property::new("STATUS", "CANCELLED")));
    let before = Some((&stored, &old));
    let scheduled = schedule::put(store, context, &calendar, before, &new, &Headers::default(), &mut plan)?;

    let (new, name) = (scheduled.object.unwrap_or(new), &stored.resource.name);
    plan.put_event_beyond_quota(store, &calendar, name, Some(&stored), &new, new.write().into(), &scheduled.details)?;
    Ok(plan)
}

/// Without SCHEDULE-AGENT: the client that has sent the invitations will send nothing more.
fn load(store: &dyn Store, id: &[u8]) -> Result<Option<(Stored, Object)>, Error> {
    let Some(stored) = dav::resource(store.rows(), store.account(), Kind::EVENT, id)? else { return Ok(None) };
    let Ok(mut object) = Object::parse(&store.content(&stored.resource.body)?) else { return Ok(None) };

    for line in object.instances_mut().flat_map(|instance| instance.all_mut("ATTENDEE")) {
        if line.parameter("SCHEDULE-AGENT").is_some_and(|agent| agent.eq_ignore_ascii_case("CLIENT")) {
            line.set_parameter("SCHEDULE-AGENT", None);
        }
    }
    Ok(Some((stored, object)))
}
