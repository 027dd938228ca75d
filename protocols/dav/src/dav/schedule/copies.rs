//! The resources of one UID in all calendars of an account, which has at most one copy of a meeting.

use crate::dav::collection::Collection;
use crate::dav::error::Error;
use crate::dav::plan::Plan;
use crate::dav::resource::uid_key;
use crate::dav::store::Store;
use bytes::Bytes;
use model::mailbox::dav::{self, Condition, Stored};
use model::mailbox::journal::Kind;
use protocols_ical::ical::content::Invalid;
use protocols_ical::ical::object::Object;
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;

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
