//! Lists, shares and publishes the calendars and address books of an account.

use super::accounts::owner;
use crate::admin::Admin;
use crate::admin::errors::{from_dav, unreadable};
use crate::admin::rights::domain_of;
use futures::FutureExt;
use mail_api::admin::{
    AdminError, CalendarLink, Caller, CollectionGrant, CollectionItem, CollectionKind, CollectionRights, GROUP_PREFIX,
    command,
};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_flow::dav;
use model::mailbox::sharing::Grantee;
use protocols_dav::{Collection, Error, Path, Rights, Service, Store, collection, sharing};

const LEVELS: [(CollectionRights, Rights); 4] = [
    (CollectionRights::FreeBusy, Rights::FreeBusy),
    (CollectionRights::Read, Rights::Read),
    (CollectionRights::Write, Rights::Write),
    (CollectionRights::Share, Rights::Share),
];

execute! { admin: Admin, caller: Caller;
    CalendarList { address } => {
        let owner = open(admin, &address, CollectionKind::AddressBook).await?;
        list(admin, &owner).await
    },
    CalendarShare as request => share(admin, caller, request).await,
    CalendarPublish { address, name } => publish(admin, &address, name).await,
    CalendarUnpublish { address, name } => {
        let owner = open(admin, &address, CollectionKind::Calendar).await?;
        let plan = move |store: &dyn Store| {
            Ok((sharing::unpublish(store, &find(store, CollectionKind::Calendar, &name)?)?, ()))
        };
        dav::transact(&admin.services.mailboxes, &owner, plan).await.map_err(from_dav)
    },
}

/// The service that has collections of this kind.
pub fn dav_service(kind: CollectionKind) -> Service {
    match kind {
        CollectionKind::Calendar => Service::Calendars,
        CollectionKind::AddressBook => Service::AddressBooks,
    }
}

/// The account, whose collections of this kind are current.
async fn open(admin: &Admin, address: &str, kind: CollectionKind) -> Result<Account, AdminError> {
    let owner = owner(admin, address)?;
    if kind == CollectionKind::AddressBook {
        dav::catch_up(&admin.services.mailboxes, &owner).boxed().await.map_err(from_dav)?;
    }
    Ok(owner)
}

async fn list(admin: &Admin, owner: &Account) -> Result<Vec<CollectionItem>, AdminError> {
    let read = |store: &dyn Store| {
        let mut all = Vec::new();
        for kind in [CollectionKind::Calendar, CollectionKind::AddressBook] {
            for collection in collection::own(store, dav_service(kind))? {
                let grants = sharing::grants(store, &collection)?;
                let published = sharing::is_published(store, &collection)?;
                let Collection { id, name, state, .. } = collection;
                let (count, bytes) = (state.count, state.bytes);
                all.push((CollectionItem { kind, id, name, count, bytes, grants: Vec::new(), published }, grants));
            }
        }
        Ok(all)
    };
    let mut items = Vec::new();
    for (mut item, grants) in dav::look(&admin.services.mailboxes, owner, read).boxed().await.map_err(from_dav)? {
        for (grantee, rights) in grants {
            let rights = LEVELS.into_iter().find_map(|(shown, level)| (level == rights).then_some(shown));
            let grant = name_of(admin, grantee)?.zip(rights);
            item.grants.extend(grant.map(|(grantee, rights)| CollectionGrant { grantee, rights }));
        }
        items.push(item);
    }
    Ok(items)
}

/// `None` for a removed account.
pub(in crate::admin) fn name_of(admin: &Admin, grantee: Grantee) -> Result<Option<String>, AdminError> {
    Ok(match grantee.shown() {
        Grantee::Anyone => Some("anyone".to_owned()),
        Grantee::Group(name) => Some(format!("{GROUP_PREFIX}{name}")),
        Grantee::Account(id) => admin.services.directory.account_by_id(id).map_err(unreadable)?.map(|row| row.address),
    })
}

async fn share(admin: &Admin, caller: &Caller, request: command::CalendarShare) -> Result<(), AdminError> {
    let command::CalendarShare { address, kind, name, grantee, rights } = request;
    let grantee = match caller.domains() {
        Some(own) if rights.is_some() || grantee.contains('@') => own_account(admin, own, &grantee)?,
        _ => grantee,
    };
    if kind == CollectionKind::AddressBook && rights == Some(CollectionRights::FreeBusy) {
        return Err(AdminError::refused("an address book has no busy times").remedy("use read, write or share"));
    }
    let (owner, mailboxes) = (open(admin, &address, kind).await?, &admin.services.mailboxes);
    let found = dav::look(mailboxes, &owner, move |store| find_to_share(store, kind, &name)).await.map_err(from_dav)?;
    let rights = LEVELS.into_iter().find_map(|(shown, level)| (Some(shown) == rights).then_some(level));
    let target = (found.service, found.id.as_str());
    dav::grant(mailboxes, &admin.services.directory, &owner, target, &grantee, rights).boxed().await.map_err(from_dav)
}

/// The address of an account in these domains. A group, `anyone` or an alias could reach into others.
fn own_account(admin: &Admin, domains: &[String], name: &str) -> Result<String, AdminError> {
    let is_own = |name: &str| name.contains('@') && domain_of(name).is_some_and(|domain| domains.contains(&domain));
    let forbidden = || AdminError::forbidden(format!("{name}: not an account in one of your domains"));
    if !is_own(name) {
        return Err(forbidden());
    }
    let address = owner(admin, name)?.address;
    if is_own(&address) { Ok(address) } else { Err(forbidden()) }
}

async fn publish(admin: &Admin, address: &str, name: String) -> Result<CalendarLink, AdminError> {
    let owner = open(admin, address, CollectionKind::Calendar).await?;
    let no_port = || AdminError::refused("this node has no HTTPS port").remedy("publish on a node that has one");
    let origin = admin.services.local_node.webmail_origin().ok_or_else(no_port)?;
    let plan = move |store: &dyn Store| sharing::publish(store, &find(store, CollectionKind::Calendar, &name)?);
    let secret = dav::transact(&admin.services.mailboxes, &owner, plan).await.map_err(from_dav)?;
    Ok(CalendarLink { url: format!("{origin}{}", Path::Published(owner.id, secret).href()) })
}

/// As [`find`]. If only the other kind has the name, the error says how to ask for that.
fn find_to_share(store: &dyn Store, kind: CollectionKind, name: &str) -> Result<Collection, Error> {
    let (other, advice) = match kind {
        CollectionKind::Calendar => (CollectionKind::AddressBook, "an address book, so add --address-book"),
        CollectionKind::AddressBook => (CollectionKind::Calendar, "a calendar, so leave out --address-book"),
    };
    match find(store, kind, name) {
        Err(Error::Status(404, _)) if find(store, other, name).is_ok() => {
            Err(Error::Status(404, format!("{name}: no such {kind}; it is {advice}")))
        }
        found => found,
    }
}

/// By its id, or by a name that no other has: a guess could show the wrong one to others.
fn find(store: &dyn Store, kind: CollectionKind, name: &str) -> Result<Collection, Error> {
    let mut found = collection::own(store, dav_service(kind))?;
    let is_id = found.iter().any(|it| it.id == name);
    found.retain(|it| if is_id { it.id == name } else { it.name == name });
    let (status, reason) = match (found.pop(), found.is_empty()) {
        (Some(only), true) => return Ok(only),
        (Some(_), false) => (409, format!("more than one {kind} has this name, so give its ID")),
        (None, _) => (404, format!("no such {kind}")),
    };
    Err(Error::Status(status, format!("{name}: {reason}; see: mailnode calendar list")))
}
