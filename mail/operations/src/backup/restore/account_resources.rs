//! Restores the events and vCards that an account lacks, each vCard with its card. It replaces nothing that a user has
//! stored, and sends no mail.

use super::account::Live;
use super::account_plan::Saved;
use super::point::Findings;
use crate::backup::error::{BackupError, Result};
use crate::backup::format::{Location, PackReader};
use crate::limits::dav::STALE_PLANS_MAX;
use bytes::Bytes;
use mail_core::accounts::Account;
use mail_core::quota::usage_of;
use model::directory::quota::{Quota, Usage};
use model::limits::{OBJECT_BYTES_PER_ENTRY_MAX, RESOURCES_PER_ENTRY_MAX};
use model::mailbox::dav::{self, Condition, Resource, ResourceAction, ResourceChange, Stored, Transaction};
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::{AccountId, BodyHash, GroupId, Read, hex};
use protocols_base::store::StoreError;
use protocols_jmap::limits::contacts::VCARD_BYTES_PER_STEP;
use std::collections::{BTreeMap, BTreeSet};

/// An account in some rows.
pub type Rows<'a> = (&'a dyn Read, AccountId);

/// Of a saved resource.
type Id = (Kind, Vec<u8>);

/// The resources to restore.
#[derive(Default)]
pub struct Resources {
    /// In the order of their files in the backup.
    lacking: Vec<Id>,
    /// The files that cannot be read.
    lost: BTreeSet<BodyHash>,
    /// Where the files of all saved resources are.
    pub files: Vec<Location>,
    /// How many of `lacking` are events.
    pub events: u64,
    /// How many are vCards.
    pub contacts: u64,
}

impl Resources {
    /// Compares the accounts, and reads every file that is needed.
    pub fn find(saved: &Saved, former: AccountId, current: Rows<'_>, findings: &mut Findings) -> Result<Resources> {
        let (comparison, mut found) = (Comparison::new((&saved.rows, former), current)?, Resources::default());
        let (mut lacking, mut kept) = (Vec::new(), 0);
        for kind in [Kind::EVENT, Kind::VCARD] {
            let mut after = None::<Vec<u8>>;
            while let Some((id, _)) = object::objects(&saved.rows, former, kind, after.as_deref(), 1)?.pop() {
                after = Some(id.clone());
                let Some(stored) = dav::resource(&saved.rows, former, kind, &id)? else { continue };
                let file = stored.resource.file().map(|body| body.hash);
                let location = file.map(|hash| saved.locations.get(&hash)).transpose()?.flatten();
                found.files.extend(location);
                match comparison.decide(kind, stored)? {
                    Decision::Present => {}
                    Decision::Kept => kept += 1,
                    Decision::Restore(_) => lacking.push((location, file, kind, id)),
                }
            }
        }
        lacking.sort_by_cached_key(|(location, ..)| location.map(Location::sort_key));
        let mut packs = PackReader::new(&saved.objects);
        for (location, file, kind, id) in lacking {
            let read = location.map(|location| findings.survive(packs.read(location, |_| Ok(()))));
            let is_read = read.transpose()?.flatten().is_some();
            if let Some(hash) = file.filter(|_| !is_read) {
                found.lost.insert(hash);
                let Some(Stored { resource, .. }) = dav::resource(&saved.rows, former, kind, &id)? else { continue };
                let path = format!("{}/{}", resource.collection, resource.name);
                if kind == Kind::EVENT {
                    findings.problems.add(format!("the event {path} is lost"));
                    continue;
                }
                findings.problems.add(format!("the vCard {path} is lost; its contact returns as webmail has shown it"));
            }
            found.events += u64::from(kind == Kind::EVENT);
            found.contacts += u64::from(kind == Kind::VCARD);
            found.lacking.push((kind, id));
        }
        if kept > 0 {
            findings.notes.add(format!("events and contacts of which the account keeps its own version: {kept}"));
        }
        Ok(found)
    }

    /// Returns how many events and how many contacts it has restored. It compares again, since clients may be writing.
    pub fn restore(
        &self,
        live: &Live<'_>,
        (saved, former): (&Saved, AccountId),
        account: &Account,
        findings: &mut Findings,
    ) -> Result<(u64, u64)> {
        let (mut packs, mut rest) = (PackReader::new(&saved.objects), self.lacking.as_slice());
        let (mut events, mut contacts, mut stale_plans) = (0, 0, 0);
        while !rest.is_empty() {
            let rows = live.read(account.shard)?;
            let comparison = Comparison::new((&saved.rows, former), (&rows, account.id))?;
            let (batch, later) = comparison.batch(rest, &self.lost)?;
            let quota = Quota::of(&live.read(GroupId::DIRECTORY)?, account.id, &account.address)?;
            let more = Usage { bytes: batch.quota_bytes, messages: 0 };
            if more.bytes > 0 && !quota.has_room(usage_of(&rows, account.id)?, more) {
                return Err(StoreError::OverQuota.into());
            }
            drop(rows);
            let large = batch.files.keys().map(|hash| read_file(saved, &mut packs, hash)).collect::<Result<_>>()?;
            let is_empty = batch.events + batch.contacts == 0;
            match if is_empty { Ok(()) } else { live.commit(account, batch.transaction, large) } {
                Ok(()) => (events, contacts) = (events + batch.events, contacts + batch.contacts),
                Err(StoreError::Stale) if stale_plans < STALE_PLANS_MAX => {
                    stale_plans += 1;
                    continue;
                }
                Err(StoreError::Limit) => {
                    findings.problems.add("some events or contacts exceed the account's limits".to_owned());
                }
                Err(error) => return Err(error.into()),
            }
            (rest, stale_plans) = (later, 0);
        }
        Ok((events, contacts))
    }
}

fn read_file(saved: &Saved, packs: &mut PackReader, hash: &BodyHash) -> Result<Bytes> {
    let absent = || BackupError::Damaged(format!("the body {hash:?} is not in the backup"));
    let mut bytes = Vec::new();
    packs.read(saved.locations.get(hash)?.ok_or_else(absent)?, |piece| {
        bytes.extend_from_slice(piece);
        Ok(())
    })?;
    Ok(bytes.into())
}

/// What becomes of a saved resource.
enum Decision {
    /// The account has it.
    Present,
    /// The account has another version.
    Kept,
    Restore(Box<Restored>),
}

struct Restored {
    id: Vec<u8>,
    resource: Resource,
    /// A generated vCard.
    replaces: Option<Stored>,
    /// The value of a vCard's card, unless the account has that card.
    card: Option<Bytes>,
    /// A vCard must not outlive its card.
    condition: Option<Condition>,
}

/// One transaction.
#[derive(Default)]
struct Batch {
    transaction: Transaction,
    /// Their sizes.
    files: BTreeMap<BodyHash, u64>,
    inline_bytes: usize,
    quota_bytes: u64,
    events: u64,
    contacts: u64,
}

impl Batch {
    /// Until it is, there is room for the largest card with its vCard.
    fn is_full(&self) -> bool {
        self.events + self.contacts >= RESOURCES_PER_ENTRY_MAX as u64
            || self.inline_bytes > OBJECT_BYTES_PER_ENTRY_MAX / 2
            || self.files.values().sum::<u64>() > VCARD_BYTES_PER_STEP as u64
    }

    /// Of a resource whose file is lost, only its card can return.
    fn add(&mut self, kind: Kind, restored: Restored, lost: &BTreeSet<BodyHash>) {
        let Restored { id, resource, replaces, card, condition } = restored;
        let is_lost = lost.contains(&resource.body.hash);
        if is_lost && card.is_none() {
            return;
        }
        self.events += u64::from(kind == Kind::EVENT);
        self.contacts += u64::from(kind == Kind::VCARD);
        self.transaction.conditions.extend(condition);
        if let Some(value) = card {
            self.inline_bytes += value.len();
            let changes = vec![ObjectChange { id: id.clone(), action: ObjectAction::Create(value) }];
            self.transaction.objects.push(ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes });
        }
        if is_lost {
            return;
        }
        let Resource { body, name, details, is_generated, .. } = &resource;
        self.files.extend(resource.file().map(|file| (file.hash, file.size)));
        self.inline_bytes += body.inline.as_ref().map_or(0, Bytes::len) + name.len() + details.len();
        self.quota_bytes += if *is_generated { 0 } else { body.size };
        let (unchanged_since, action) = (replaces.map(|old| old.changed), ResourceAction::Put(resource));
        self.transaction.resources.push(ResourceChange { kind, id, unchanged_since, action });
    }
}

/// The saved account and the current one.
struct Comparison<'a> {
    saved: Rows<'a>,
    current: Rows<'a>,
    /// Those of the current account that have members, each with the kind of these.
    collections: Vec<(Kind, String)>,
}

impl<'a> Comparison<'a> {
    fn new(saved: Rows<'a>, current: Rows<'a>) -> Result<Self> {
        let mut collections = Vec::new();
        for kind in [Kind::EVENT, Kind::VCARD] {
            let all = dav::collections(current.0, current.1, kind)?.into_iter();
            collections.extend(all.filter(|(_, state)| state.count > 0).map(|(id, _)| (kind, id)));
        }
        Ok(Comparison { saved, current, collections })
    }

    /// The transaction for the first of `ids`, and those that are left.
    fn batch<'b>(&self, mut ids: &'b [Id], lost: &BTreeSet<BodyHash>) -> Result<(Batch, &'b [Id])> {
        let mut batch = Batch::default();
        while let Some(((kind, id), rest)) = ids.split_first().filter(|_| !batch.is_full()) {
            ids = rest;
            let Some(stored) = dav::resource(self.saved.0, self.saved.1, *kind, id)? else { continue };
            if let Decision::Restore(restored) = self.decide(*kind, stored)? {
                batch.add(*kind, *restored, lost);
            }
        }
        Ok((batch, ids))
    }

    fn decide(&self, kind: Kind, Stored { mut id, mut resource, .. }: Stored) -> Result<Decision> {
        let (rows, account) = self.current;
        let mut present = dav::resource(rows, account, kind, &id)?;
        if kind == Kind::EVENT && present.as_ref().is_some_and(|other| other.resource.uid != resource.uid) {
            id = derived_id(&id);
            present = dav::resource(rows, account, kind, &id)?;
        }
        let (mut card, mut condition) = (None, None);
        if kind == Kind::VCARD {
            let saved = object::object(self.saved.0, self.saved.1, Kind::CONTACT_CARD, &id)?.map(|row| row.value);
            let own = object::object(rows, account, Kind::CONTACT_CARD, &id)?;
            let changed = own.as_ref().map(|own| own.changed);
            condition = Some(Condition::Object { kind: Kind::CONTACT_CARD, id: id.clone(), changed });
            let has_own_bytes = present.as_ref().is_some_and(|other| !other.resource.is_generated);
            match own {
                None => card = saved,
                // The mirror patches the saved bytes to match the account's card.
                Some(_) if !resource.is_generated && !has_own_bytes => {}
                Some(own) if Some(&own.value) != saved.as_ref() => return Ok(Decision::Kept),
                Some(_) if resource.is_generated => return Ok(Decision::Present),
                Some(_) => {}
            }
        }
        let (replaces, version) = match present {
            Some(other) if other.resource.is_generated => (Some(other), None),
            other => (None, other),
        };
        if let Some(other) = version.or(self.twin(kind, &id, &resource)?) {
            return Ok(if other.resource.body.hash == resource.body.hash { Decision::Present } else { Decision::Kept });
        }
        resource.name = self.free_name(kind, &id, &resource)?;
        Ok(Decision::Restore(Box::new(Restored { id, resource, replaces, card, condition })))
    }

    /// Another resource with its UID: in its collection, or in one to which a client has moved it.
    fn twin(&self, kind: Kind, id: &[u8], resource: &Resource) -> Result<Option<Stored>> {
        let Some(uid) = resource.uid else { return Ok(None) };
        for (_, collection) in self.collections.iter().filter(|(of, _)| *of == kind) {
            let find = |(rows, account): Rows<'_>| dav::by_uid(rows, account, kind, collection, uid);
            if let Some(other) = find(self.current)?.filter(|other| other.id != id)
                && (*collection == resource.collection || find(self.saved)?.is_none())
            {
                return Ok(Some(other));
            }
        }
        Ok(None)
    }

    /// Its own name, or one that neither account has.
    fn free_name(&self, kind: Kind, id: &[u8], resource: &Resource) -> Result<String> {
        let extension = if kind == Kind::EVENT { "ics" } else { "vcf" };
        let holder =
            |(rows, account): Rows<'_>, name: &str| dav::by_name(rows, account, kind, &resource.collection, name);
        let (mut name, mut stem) = (resource.name.clone(), id.to_vec());
        while holder(self.current, &name)?.is_some_and(|other| other.id != id)
            || (name != resource.name && holder(self.saved, &name)?.is_some())
        {
            stem = derived_id(&stem);
            name = format!("{}.{extension}", String::from_utf8_lossy(&stem));
        }
        Ok(name)
    }
}

/// The same in every run.
fn derived_id(id: &[u8]) -> Vec<u8> {
    hex::encode(&blake3::hash(id).as_bytes()[..16]).into_bytes()
}

#[cfg(test)]
mod tests;
