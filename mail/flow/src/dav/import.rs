//! Runs the plans of an import, for the command line and for users. None of them sends mail.

use super::{catch_up, transact};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_mailbox::Mailboxes;
use protocols_dav::import::{self, Ensured, Imported, Item, Wanted};
use protocols_dav::{Error, Service, Store, collection};
use std::sync::Arc;

/// Finds the collection of an import, or creates it.
///
/// # Errors
/// 503 before the format is active; else as [`transact`].
pub async fn ensure_collection(
    mailboxes: &Mailboxes,
    owner: &Account,
    service: Service,
    wanted: Wanted,
) -> Result<Ensured, Error> {
    prepare(mailboxes, owner, service).await?;
    transact(mailboxes, owner, move |store| import::ensure_collection(store, service, &wanted)).boxed().await
}

/// Stores items in the owner's collection with this `id`. Returns the results of the first ones, and why the others
/// have none. After `Unavailable`, some of those may be stored too.
pub fn import<'a>(
    mailboxes: &'a Mailboxes,
    owner: &'a Account,
    (service, id): (Service, &'a str),
    items: Vec<Item>,
) -> BoxFuture<'a, (Vec<Imported>, Option<Error>)> {
    Box::pin(async move {
        let (items, mut results) = (Arc::new(items), Vec::new());
        if let Err(error) = prepare(mailboxes, owner, service).await {
            return (results, Some(error));
        }
        while results.len() < items.len() {
            let (items, id, done) = (items.clone(), id.to_owned(), results.len());
            let plan = move |store: &dyn Store| {
                let collection = collection::own(store, service)?.into_iter().find(|collection| collection.id == id);
                let gone = || Error::Status(404, "The calendar or address book has been deleted.".to_owned());
                import::plan(store, &collection.ok_or_else(gone)?, items.get(done..).unwrap_or_default())
            };
            match transact(mailboxes, owner, plan).boxed().await {
                Ok(more) => results.extend(more),
                Err(error) => return (results, Some(error)),
            }
        }
        (results, None)
    })
}

/// Cards that only JMAP has written would be doubled.
async fn prepare(mailboxes: &Mailboxes, owner: &Account, service: Service) -> Result<(), Error> {
    if service == Service::AddressBooks {
        catch_up(mailboxes, owner).boxed().await?;
    }
    Ok(())
}
