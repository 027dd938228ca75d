//! The calendars of a leaver: what is left to do about their links, a colleague's rights and their meetings, and
//! doing it.

use super::leaver_mail::submitted;
use crate::admin::Admin;
use crate::admin::errors::{blocking, interrupted, transient};
use crate::limits::admin::{CANCELLATION_POLL, CANCELLATION_WAIT};
use cluster::runtime::{Instant, sleep};
use mail_access::dav_service::DavBackend;
use mail_api::admin::{AdminError, Note};
use mail_core::accounts::Account;
use mail_flow::dav::{grant, look, person, transact};
use mail_flow::outbox::Outbox;
use mail_logins::sending_rate::SendingRate;
use model::mailbox::dav::collections;
use model::mailbox::journal::Kind;
use model::mailbox::sharing::Grantee;
use model::{AccountId, ReadError};
use protocols_base::store::StoreError;
use protocols_dav::sharing::{self, Shared};
use protocols_dav::write::upcoming;
use protocols_dav::{Error, Rights, Service, Store, collection, subscription};
use std::collections::BTreeMap;

/// An account's collections at one moment.
pub(in crate::admin) struct Collections {
    shared: Vec<Shared>,
    /// The calendars that have events or tasks.
    in_use: Vec<String>,
}

impl Collections {
    pub async fn read(admin: &Admin, owner: &Account) -> Result<Collections, AdminError> {
        let (id, rows) = (owner.id, admin.services.cluster.read(owner.shard).await);
        let rows = rows.map_err(transient)?;
        let read = move || -> Result<Collections, ReadError> {
            // A subscription may be private, and its owner can no longer end it.
            let subscribed = subscription::calendars(&rows, id).map_err(|error| ReadError(error.to_string()))?;
            let all = collections(&rows, id, Kind::EVENT)?.into_iter();
            let in_use = all.filter(|(id, state)| state.count > 0 && !subscribed.contains(id));
            Ok(Collections { shared: sharing::all(&rows, id)?, in_use: in_use.map(|(id, _)| id).collect() })
        };
        blocking(read).await
    }

    /// The ids of the calendars that have a link.
    pub fn published(&self) -> Vec<String> {
        self.shared.iter().filter(|shared| shared.is_published).map(|shared| shared.id.clone()).collect()
    }

    /// The collections on which `colleague` has at least these rights in person.
    pub fn granted(&self, colleague: AccountId, least: Rights) -> Vec<(Service, String)> {
        let covers =
            |(grantee, rights): &(Grantee, Rights)| *grantee == Grantee::Account(colleague) && *rights >= least;
        let granted = self.shared.iter().filter(|shared| shared.grants.iter().any(covers));
        granted.map(|shared| (shared.service, shared.id.clone())).collect()
    }

    /// The rights that `colleague` has in person, by the calendar's id.
    pub fn calendar_rights(&self, colleague: AccountId) -> BTreeMap<String, Rights> {
        let mut found = BTreeMap::new();
        for shared in self.shared.iter().filter(|shared| shared.service == Service::Calendars) {
            let own = shared.grants.iter().find(|(grantee, _)| *grantee == Grantee::Account(colleague));
            found.extend(own.map(|(_, rights)| (shared.id.clone(), *rights)));
        }
        found
    }

    /// The calendars in use that `colleague` cannot change yet.
    pub fn to_hand_over(&self, colleague: AccountId) -> Vec<(Service, String)> {
        let granted = self.granted(colleague, Rights::Write);
        let all = self.in_use.iter().map(|id| (Service::Calendars, id.clone()));
        all.filter(|calendar| !granted.contains(calendar)).collect()
    }
}

pub(in crate::admin) async fn unpublish(admin: &Admin, owner: &Account, id: String) -> Result<(), AdminError> {
    let plan = move |store: &dyn Store| {
        let calendar = collection::own(store, Service::Calendars)?.into_iter().find(|calendar| calendar.id == id);
        Ok((sharing::unpublish(store, &calendar.ok_or_else(Error::not_found)?)?, ()))
    };
    unless_gone(transact(&admin.services.mailboxes, owner, plan).await)
}

/// `None` revokes the colleague's rights.
pub(in crate::admin) async fn share(
    admin: &Admin,
    (owner, colleague): (&Account, &Account),
    (service, id): (Service, String),
    rights: Option<Rights>,
) -> Result<(), AdminError> {
    let (mailboxes, directory) = (&admin.services.mailboxes, &admin.services.directory);
    unless_gone(grant(mailboxes, directory, owner, (service, &id), &colleague.address, rights).await)
}

/// The ids of the future meetings that the account organises.
pub(in crate::admin) async fn meetings(admin: &Admin, owner: &Account) -> Result<Vec<Vec<u8>>, AdminError> {
    let (directory, account, now) = (admin.services.directory.clone(), owner.clone(), admin.services.clock.now());
    let read = move |store: &dyn Store| upcoming::meetings(store, &person(&directory, &account)?, now);
    look(&admin.services.mailboxes, owner, read).await.map_err(|_| interrupted(StoreError::Unavailable))
}

/// Counts them for a command that also works while the account's shard is down.
pub(in crate::admin) async fn meetings_note(admin: &Admin, owner: &Account) -> Option<Note> {
    let count = meetings(admin, owner).await.ok().map(|ids| ids.len()).filter(|count| *count > 0)?;
    let plural = if count == 1 { "" } else { "s" };
    Some(Note::new(format!("{count} future meeting{plural} that it organises, in the attendees' calendars"), &[]))
}

/// The account's hourly limit does not apply to an administrator.
pub(in crate::admin) async fn cancel(admin: &Admin, owner: &Account, ids: Vec<Vec<u8>>) -> Result<(), AdminError> {
    let services = &admin.services;
    let outbox = Outbox {
        directory: services.directory.clone(),
        delivery: services.delivery.clone(),
        hostname: services.hostname.clone(),
        sending: SendingRate::new(0),
        filters: None,
    };
    unless_gone(DavBackend { mailboxes: services.mailboxes.clone(), outbox }.cancel_meetings(owner, ids).await)
}

/// Waits until the account's mail has been tried once. A cancellation changes local calendars only while its sender
/// exists, and the account may be removed next.
pub(in crate::admin) async fn await_cancellations(admin: &Admin, owner: &Account) -> Result<(), AdminError> {
    let started = Instant::now();
    while submitted(admin, owner.id).await?.queued.iter().any(|item| item.attempts == 0 && !item.held) {
        if started.elapsed() > CANCELLATION_WAIT {
            let error = AdminError::unavailable("the meetings are cancelled, but mail of the account is still queued");
            return Err(error.see("mailnode queue list"));
        }
        sleep(CANCELLATION_POLL).await;
    }
    Ok(())
}

/// A collection may have been deleted since it was read.
fn unless_gone(outcome: Result<(), Error>) -> Result<(), AdminError> {
    match outcome {
        Ok(()) | Err(Error::Status(404, _)) => Ok(()),
        Err(Error::Unavailable) => Err(interrupted(StoreError::Unavailable)),
        Err(error) => Err(AdminError::refused(format!("access has ended, but a calendar is unchanged: {error}"))),
    }
}
