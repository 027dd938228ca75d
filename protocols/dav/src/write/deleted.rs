//! The last messages of an account's deleted meetings. If one is stored again, its messages must be newer.

use crate::error::Error;
use crate::limits::dav::DELETED_MEETINGS_MAX;
use crate::plan::Plan;
use crate::record::{self, Row};
use crate::resource::uid_key;
use crate::store::Store;
use model::hex;
use model::mailbox::journal::Kind;
use protocols_ical::itip::Version;

/// The id in `DAV_STATE`.
const ID: &str = "deleted";

/// By the keys of their UIDs in hex, the oldest first.
type Deleted = Row<Vec<(String, Version)>>;

/// `None` unless this meeting is among them.
pub fn last_sent(store: &dyn Store, uid: &str) -> Result<Option<Version>, Error> {
    let (deleted, key): (Deleted, _) = (record::read(store, Kind::DAV_STATE, ID)?, key_of(uid));
    Ok(deleted.value.into_iter().find(|(other, _)| *other == key).map(|(_, version)| version))
}

pub fn note(store: &dyn Store, uid: &str, sent: Version, plan: &mut Plan) -> Result<(), Error> {
    let (mut deleted, key): (Deleted, _) = (record::read(store, Kind::DAV_STATE, ID)?, key_of(uid));
    deleted.value.retain(|(other, _)| *other != key);
    deleted.value.push((key, sent));

    let excess = deleted.value.len().saturating_sub(DELETED_MEETINGS_MAX);
    deleted.value.drain(..excess);
    plan.save(&deleted)
}

fn key_of(uid: &str) -> String {
    hex::encode(&uid_key(uid).0)
}
