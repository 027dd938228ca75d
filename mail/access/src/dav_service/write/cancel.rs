//! Cancels a leaver's meetings for an administrator, in the leaver's name.

use crate::dav_service::{DavBackend, Planned, Via};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use protocols_dav::write::upcoming;
use protocols_dav::{Context, Error, Store};

impl DavBackend {
    /// `ids` are from [`upcoming::meetings`]. Each is one transaction with its mail.
    pub fn cancel_meetings<'a>(&'a self, owner: &'a Account, ids: Vec<Vec<u8>>) -> BoxFuture<'a, Result<(), Error>> {
        async move {
            let (_, context) = self.open(owner, owner.id).await?;
            for id in ids {
                let planner = move |store: &dyn Store, context: &Context| -> Planned<()> {
                    Ok((upcoming::cancel(store, context, &id)?, Some(())))
                };
                self.change(owner, context.clone(), Via::CalDav, planner).await?;
            }
            Ok(())
        }
        .boxed()
    }
}
