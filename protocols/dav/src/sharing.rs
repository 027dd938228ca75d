//! Who else may use a collection, and its secret link. Both are one object in the owner's account, as with shared
//! mailboxes (docs/decisions/shared-mailboxes.md). A hint in a guest's account names the owner, and is never removed.

use super::collection::{self, Collection, Rights};
use super::context::Context;
use super::error::Error;
use super::path::{Path, Segment, Service};
use super::plan::Plan;
use super::record::{self, Grant, Sharing};
use super::request::{Method, Request};
use super::resource::hash_of;
use super::store::{RowsOnly, Store};
use super::xml::{Element, Name};
use crate::limits::dav::GRANTS_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object;
use model::mailbox::sharing::Grantee;
use model::{AccountId, Read, ReadError, hex};
use std::collections::BTreeSet;

/// The grants and the link of one collection.
#[derive(Clone, Debug, PartialEq)]
pub struct Shared {
    pub service: Service,
    pub id: String,
    pub grants: Vec<(Grantee, Rights)>,
    /// Accounts that have removed it from their home.
    pub left: BTreeSet<AccountId>,
    pub is_published: bool,
}

impl Shared {
    /// The highest rights of an account of the owner's tenant.
    pub fn rights_of(&self, user: AccountId, groups: &BTreeSet<String>) -> Option<Rights> {
        let grants = self.grants.iter().map(|(grantee, rights)| (grantee, *rights));
        record::highest(grants, &self.left, user, &access(user, groups))
    }
}

/// The grantees that cover a user, in the accounts of its tenant.
pub fn access(user: AccountId, groups: &BTreeSet<String>) -> Vec<Grantee> {
    [Grantee::Account(user), Grantee::Anyone].into_iter().chain(groups.iter().cloned().map(Grantee::Group)).collect()
}

/// Every collection of an account, shared or not, by its display name.
pub fn named_collections(rows: &dyn Read, account: AccountId) -> Result<Vec<(String, Shared)>, Error> {
    let (store, mut found) = (RowsOnly(rows, account), Vec::new());
    for service in [Service::Calendars, Service::AddressBooks] {
        for Collection { id, name, .. } in collection::own(&store, service)? {
            let sharing = record::sharing(&store, service, &id)?.value;
            found.push((name, shared(service, id, sharing)));
        }
    }
    Ok(found)
}

fn shared(service: Service, id: String, Sharing { grants, left, link }: Sharing) -> Shared {
    let grants = grants.into_iter().map(|grant| (grant.grantee, grant.rights)).collect();
    Shared { service, id, grants, left, is_published: link.is_some() }
}

/// Of each collection of an account that is shared or has been.
pub fn all(rows: &dyn Read, account: AccountId) -> Result<Vec<Shared>, ReadError> {
    let mut found = Vec::new();
    for (key, row) in object::objects(rows, account, Kind::DAV_SHARING, None, usize::MAX)? {
        let key = String::from_utf8_lossy(&key);
        for service in [Service::Calendars, Service::AddressBooks] {
            if let Some(id) = key.strip_prefix(record::sharing_id(service, "").as_str())
                && !record::is_void(rows, account, (service, id), row.changed)?
            {
                found.push(shared(service, id.to_owned(), serde_json::from_slice(&row.value).unwrap_or_default()));
            }
        }
    }
    Ok(found)
}

/// Gives a grantee rights, or with `None` takes them away. `label` is the address under which it is listed.
pub fn set(
    store: &dyn Store,
    collection: &Collection,
    grantee: &Grantee,
    label: &str,
    rights: Option<Rights>,
) -> Result<Plan, Error> {
    Ok(edit(store, collection, &[(grantee.clone(), label.to_owned(), rights)], None)?.0)
}

/// As [`set`] for each of `grants`, and as [`publish`] or [`unpublish`], in one plan. Returns a new link's secret.
pub fn edit(
    store: &dyn Store,
    collection: &Collection,
    grants: &[(Grantee, String, Option<Rights>)],
    is_published: Option<bool>,
) -> Result<(Plan, Option<String>), Error> {
    let secret = (is_published == Some(true)).then(|| hex::encode(&store.random()));
    if secret.is_some() && collection.service != Service::Calendars {
        return Err(Error::Status(403, "Only a calendar can be published.".into()));
    }
    let needed = if is_published.is_some() { Rights::Owner } else { Rights::Share };
    let plan = update(store, collection, needed, |sharing| {
        for (grantee, label, rights) in grants {
            match rights {
                Some(rights) => grant(store, sharing, grantee, label, *rights)?,
                None => sharing.grants.retain(|grant| grant.grantee.shown() != grantee.shown()),
            }
        }
        if is_published.is_some() {
            sharing.link = secret.as_ref().map(|secret| hash_of(secret.as_bytes()).to_hex());
        }
        Ok(())
    })?;
    Ok((plan, secret))
}

/// In the order in which they were first given.
pub fn grants(store: &dyn Store, collection: &Collection) -> Result<Vec<(Grantee, Rights)>, Error> {
    Ok(read(store, collection)?.grants.into_iter().map(|grant| (grant.grantee, grant.rights)).collect())
}

/// As [`grants`], by their labels.
pub fn sharees(store: &dyn Store, collection: &Collection) -> Result<Vec<(String, Rights)>, Error> {
    Ok(read(store, collection)?.grants.into_iter().map(|grant| (grant.label, grant.rights)).collect())
}

/// The addresses in a POST of `CS:share`, in lower case. Empty for any other request.
pub fn named(request: &Request) -> Vec<String> {
    match (request.method, &request.path) {
        (Method::Post, Path::Collection(_, _, Segment::Own(_) | Segment::Shared { .. })) => {
            instructions(&request.body).unwrap_or_default().into_iter().map(|(address, _)| address).collect()
        }
        _ => Vec::new(),
    }
}

/// Gives a calendar a new link, which ends an earlier one. Only the secret's hash is stored.
pub fn publish(store: &dyn Store, collection: &Collection) -> Result<(Plan, String), Error> {
    edit(store, collection, &[], Some(true)).map(|(plan, secret)| (plan, secret.unwrap_or_default()))
}

pub fn unpublish(store: &dyn Store, collection: &Collection) -> Result<Plan, Error> {
    Ok(edit(store, collection, &[], Some(false))?.0)
}

pub fn is_published(store: &dyn Store, collection: &Collection) -> Result<bool, Error> {
    Ok(read(store, collection)?.link.is_some())
}

/// The calendar of a link, as a guest who may read gets it.
pub fn published(store: &dyn Store, secret: &str) -> Result<Option<Collection>, Error> {
    let link = Some(hash_of(secret.as_bytes()).to_hex());
    for calendar in collection::own(store, Service::Calendars)? {
        let row = record::sharing(store, calendar.service, &calendar.id)?;
        if row.value.link == link {
            let segment = Segment::Shared { owner: store.account(), id: calendar.id.clone() };
            return Ok(Some(Collection { segment, rights: Rights::Read, granted: row.changed, ..calendar }));
        }
    }
    Ok(None)
}

/// The accounts that have shared a collection with `account`, ascending. They may have stopped since.
pub fn hinted_owners(rows: &dyn Read, account: AccountId) -> Result<Vec<AccountId>, ReadError> {
    let hints = object::objects(rows, account, Kind::DAV_SHARED_BY, None, usize::MAX)?;
    Ok(hints.iter().filter_map(|(id, _)| id.first_chunk()).map(|id| AccountId(u64::from_be_bytes(*id))).collect())
}

/// The grantees in the value of a `Kind::DAV_SHARING` object who need a hint.
pub fn readers(value: &[u8]) -> Vec<Grantee> {
    let sharing: Sharing = serde_json::from_slice(value).unwrap_or_default();
    sharing.grants.into_iter().filter(|grant| grant.rights >= Rights::Read).map(|grant| grant.grantee).collect()
}

/// Removes a shared collection from the user's home. A group keeps its grant for the other members.
pub(super) fn leave(store: &dyn Store, context: &Context, collection: &Collection) -> Result<Plan, Error> {
    let user = context.user.account;
    let mut plan = update(store, collection, Rights::FreeBusy, |sharing| {
        sharing.grants.retain(|grant| grant.grantee != Grantee::Account(user));
        if sharing.rights_of(user, &context.access).is_some() {
            sharing.left.insert(user);
        }
        Ok(())
    })?;
    let own = record::guest(store, collection.service, &collection.id, user)?;
    plan.destroy(own.kind, own.id.as_bytes(), own.changed);
    Ok(plan)
}

/// Plans a change of the sharing by a user with the `needed` rights.
pub(super) fn update(
    store: &dyn Store,
    collection: &Collection,
    needed: Rights,
    change: impl FnOnce(&mut Sharing) -> Result<(), Error>,
) -> Result<Plan, Error> {
    collection.require(needed)?;
    if collection.kind == Kind::ITIP {
        return Err(Error::forbidden());
    }
    let mut row = record::sharing(store, collection.service, &collection.id)?;
    let (mut plan, before) = (Plan::default(), row.value.clone());
    change(&mut row.value)?;
    if row.value != before {
        plan.rely_on(collection);
        plan.adopt(collection)?;
        plan.save(&row)?;
    }
    Ok(plan)
}

pub(super) fn grant(
    store: &dyn Store,
    sharing: &mut Sharing,
    grantee: &Grantee,
    label: &str,
    rights: Rights,
) -> Result<(), Error> {
    if rights == Rights::Owner || *grantee == Grantee::Account(store.account()) {
        return Err(Error::Status(403, "A collection has one owner, who has all rights.".into()));
    }
    let old = sharing.grants.iter_mut().find(|grant| grant.grantee.shown() == grantee.shown());
    // A grant to `anyone` that reaches other domains does so until its rights are raised.
    let stored = old.as_ref().filter(|old| old.rights >= rights).map_or(grantee, |old| &old.grantee).clone();
    let new = Grant { grantee: stored, label: label.to_owned(), rights };
    // A grant to themselves, or a new one to a group, invites those who have left again.
    match grantee {
        Grantee::Account(account) => sharing.left.retain(|left| left != account),
        Grantee::Anyone | Grantee::Group(_) if old.is_none() => sharing.left.clear(),
        Grantee::Anyone | Grantee::Group(_) => {}
    }
    match old {
        Some(old) => *old = new,
        None => sharing.grants.push(new),
    }
    if sharing.grants.len() > GRANTS_MAX { Err(too_many_grants()) } else { Ok(()) }
}

/// The addresses of a `CS:share` with their new rights, in order.
pub(super) fn instructions(body: &[u8]) -> Result<Vec<(String, Option<Rights>)>, Error> {
    let share = Element::parse(body).ok().filter(|root| root.name == Name::calendarserver("share"));
    let share = share.ok_or_else(|| Error::Status(415, "A collection accepts only a POST of CS:share.".into()))?;
    let mut instructions = Vec::new();
    for element in share.elements() {
        let has = |access: &str| element.elements().any(|child| child.name.local == access);
        let rights = match element.name.parts() {
            (Name::CALENDARSERVER, "set") if has("read-write") => Some(Rights::Write),
            (Name::CALENDARSERVER, "set") if has("read-free-busy") => Some(Rights::FreeBusy),
            (Name::CALENDARSERVER, "set") => Some(Rights::Read),
            (Name::CALENDARSERVER, "remove") => None,
            _ => continue,
        };
        let href = element.child(&Name::dav("href")).ok_or_else(|| Error::bad_request("A sharee has no href."))?;
        let href = href.text().trim().to_lowercase();
        instructions.push((href.strip_prefix("mailto:").unwrap_or(&href).to_owned(), rights));
    }
    if instructions.len() > GRANTS_MAX { Err(too_many_grants()) } else { Ok(instructions) }
}

fn read(store: &dyn Store, collection: &Collection) -> Result<Sharing, Error> {
    Ok(record::sharing(store, collection.service, &collection.id)?.value)
}

fn too_many_grants() -> Error {
    Error::Status(507, format!("A collection can be shared with {GRANTS_MAX} users and groups."))
}
