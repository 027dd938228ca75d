//! Which events and contacts of a page are still retained, and what is in their way. An entry's reply counts only
//! messages, so a restore asks before and after it.

use mail_core::delegation::Query;
use model::mailbox::dav::{self, Resource, ResourceAction, ResourceChange, Transaction, Version};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::retained::{self, Item};
use model::{AccountId, MessageId, Read, ReadError};
use protocols_dav::Details;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// For items of `source` that are to return to `into`.
#[derive(Serialize, Deserialize)]
pub(super) struct FindPending {
    pub source: AccountId,
    pub into: AccountId,
    pub ids: Vec<MessageId>,
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Pending {
    pub count: u64,
    /// Those of which the account has a version.
    pub taken: u64,
    /// Meetings that must not return: the account or an earlier item has their UID (RFC 6638 section 3.2.4.1).
    pub doubles: Vec<MessageId>,
    /// What the others add to the quota.
    pub bytes: u64,
    /// Deletes the present versions that differ, so that they are retained in turn. It sends no mail.
    pub removal: Option<Transaction>,
}

impl Query for FindPending {
    const KIND: &'static str = "undelete.pending";
    type Answer = Pending;

    fn read(self, rows: &dyn Read) -> Result<Pending, ReadError> {
        let (mut pending, mut differing) = (Pending::default(), BTreeSet::new());
        let (calendars, mut meetings) = (dav::collections(rows, self.into, Kind::EVENT)?, BTreeSet::new());
        for id in self.ids {
            let Some(retained) = retained::get(rows, self.source, id)? else { continue };
            let Some(version) = Version::of(&retained.item) else { continue };
            let mut present = versions(rows, self.into, &version, resource_of(&retained.item))?;
            if let Some(meeting) = resource_of(&retained.item).filter(|resource| is_meeting(resource))
                && let Some(uid) = meeting.uid
            {
                for (calendar, _) in calendars.iter().filter(|(calendar, _)| *calendar != meeting.collection) {
                    if let Some(twin) = dav::by_uid(rows, self.into, Kind::EVENT, calendar, uid)? {
                        present.extend(dav::item(rows, self.into, Kind::EVENT, &twin.id)?);
                    }
                }
                if !meetings.insert(uid.0) || !present.is_empty() {
                    pending.doubles.push(id);
                }
            }
            pending.count += 1;
            pending.taken += u64::from(!present.is_empty());
            let counted = resource_of(&retained.item).filter(|resource| !resource.is_generated && present.is_empty());
            pending.bytes += counted.map_or(0, |resource| resource.body.size);
            let others = present.iter().filter(|other| !version.is_in(other)).filter_map(Version::of);
            differing.extend(others.map(|other| (other.kind, other.id.to_vec())));
        }
        if !differing.is_empty() {
            pending.removal = Some(removal(rows, self.into, differing)?);
        }
        Ok(pending)
    }
}

fn is_meeting(resource: &Resource) -> bool {
    let details = resource.span.and_then(|_| model::codec::decode::<Details>(&resource.details).ok());
    details.is_some_and(|details| details.schedule_tag.is_some())
}

fn resource_of(item: &Item) -> Option<&Resource> {
    if let Item::Resource { resource, .. } = item { Some(resource) } else { None }
}

/// What has the item's id, or its UID in its collection.
fn versions(
    rows: &dyn Read,
    account: AccountId,
    version: &Version<'_>,
    resource: Option<&Resource>,
) -> Result<Vec<Item>, ReadError> {
    let (kind, uid) = (version.kind, resource.and_then(|resource| resource.uid));
    // An event whose id has gone to another UID returns under a new one.
    let is_version = |other: &Item| kind == Kind::VCARD || resource_of(other).is_some_and(|other| other.uid == uid);
    let mut found = Vec::from_iter(dav::item(rows, account, kind, version.id)?.filter(is_version));
    if let Some((resource, uid)) = resource.zip(uid)
        && let Some(twin) = dav::by_uid(rows, account, kind, &resource.collection, uid)?
        && twin.id != version.id
    {
        found.extend(dav::item(rows, account, kind, &twin.id)?);
    }
    Ok(found)
}

fn removal(rows: &dyn Read, account: AccountId, ids: BTreeSet<(Kind, Vec<u8>)>) -> Result<Transaction, ReadError> {
    let mut transaction = Transaction::default();
    for (kind, id) in ids {
        if let Some(stored) = dav::resource(rows, account, kind, &id)? {
            let action = ResourceAction::Remove { collection_name: String::new() };
            transaction.resources.push(ResourceChange { kind, id, unchanged_since: Some(stored.changed), action });
        } else {
            let changes = vec![ObjectChange { id, action: ObjectAction::Destroy }];
            transaction.objects.push(ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes });
        }
    }
    Ok(transaction)
}
