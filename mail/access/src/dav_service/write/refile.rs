//! Runs the requests that bring a resource from one account into another. `protocols_dav::write::refile` has the
//! rules.

use crate::dav_service::{DavBackend, has_cards};
use futures::FutureExt;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_flow::dav::{self, account_at, in_directory};
use protocols_dav::write::refile::{self, Crossing, Refiling, Suspect};
use protocols_dav::{Context, Error, Request, Response, Store};

impl DavBackend {
    /// A MOVE or COPY from `owner` to another account.
    pub(super) async fn cross(
        &self,
        (user, owner): (&Account, &Account),
        context: Context,
        request: Request,
    ) -> Result<Response, Error> {
        if has_cards(&request.path) {
            dav::catch_up(&self.mailboxes, owner).boxed().await?;
        }
        let source = context.clone();
        let read = move |store: &dyn Store| refile::crossing(store, &source, &request);
        let Crossing { put, delete } = dav::look(&self.mailboxes, owner, read).await?;

        let (destination, there) = self.gather(user, &put).boxed().await?;
        let response = self.write_within(&destination, there, put).boxed().await?;
        if let Some(delete) = delete {
            self.write_within(owner, context, delete).boxed().await?;
        }
        Ok(response)
    }

    /// A PUT that may create an event.
    pub(super) async fn create_event(
        &self,
        (user, owner): (&Account, &Account),
        context: Context,
        mut request: Request,
    ) -> Result<Response, Error> {
        request.headers.refiling = self.refiling(user, &context, &request).boxed().await?;
        let returns = request.headers.refiling == Some(Refiling::Returns);
        let returning = returns.then(|| refile::returning(user.id, &request));

        let response = self.write_within(owner, context, request).boxed().await;
        if let Some(returning) = returning.filter(|_| response.is_err()) {
            let (_, own) = self.gather(user, &returning).boxed().await?;
            self.write_within(user, own, returning).boxed().await?;
        }
        response
    }

    async fn refiling(&self, user: &Account, context: &Context, request: &Request) -> Result<Option<Refiling>, Error> {
        let (context, request) = (context.clone(), request.clone());
        let find = move |directory: &Directory| {
            let Some(suspect) = Suspect::of(&context, &request) else { return Ok(None) };
            Ok(account_at(directory, &suspect.origin)?.map(|(origin, _)| (origin, suspect)))
        };
        let Some((origin, suspect)) = in_directory(&self.outbox.directory, find).await? else { return Ok(None) };

        match self.open(user, origin).await {
            Ok((origin, there)) => dav::look(&self.mailboxes, &origin, move |store| suspect.judge(store, &there)).await,
            // It belongs to another tenant.
            Err(Error::Status(404, _)) => Ok(None),
            Err(error) => Err(error),
        }
    }
}
