//! The CalDAV and CardDAV backend behind `web`: logs users in, gathers what `protocols_dav` needs, and runs it by
//! `dav`. Reads go to a node that has the shard. Changes are planned and proposed here, where they can be retried (I8).

mod admission;
mod context;
mod free_busy;
mod import;
mod read;
mod send;
mod server;
mod shares;
mod write;

pub(crate) use context::access;
pub use server::DavServer;
pub(crate) use write::{Planned, Via};

use futures::FutureExt;
use mail_api::dav::DavResponse;
use mail_core::accounts::Account;
use mail_core::delegation::Kinds;
use mail_flow::dav;
use mail_flow::outbox::Outbox;
use mail_mailbox::Mailboxes;
use protocols_dav::{Error, Method, Path, Request, Response, Segment, Service};

/// Answers requests whose user is known. [`DavServer`] adds logins and limits.
#[derive(Clone)]
pub struct DavBackend {
    /// The accounts' rows and bodies.
    pub mailboxes: Mailboxes,
    /// The directory, and what queues scheduling messages.
    pub outbox: Outbox,
}

pub(crate) fn add_kinds(kinds: &mut Kinds, mailboxes: &Mailboxes) {
    kinds.work::<read::ReadParts>(mailboxes);
    kinds.call::<shares::ListShares>(mailboxes);
    kinds.call::<free_busy::ReadBusy>(mailboxes);
    kinds.query::<shares::ListHints>();
}

impl DavBackend {
    /// The response for `user`, who is `None` only for a published calendar.
    ///
    /// # Errors
    /// What the client gets instead. After `Unavailable`, a change may have been made.
    pub async fn answer(&self, user: Option<&Account>, request: Request) -> Result<DavResponse, Error> {
        if let Path::Published(owner, _) = request.path {
            return self.read_published(owner, request).boxed().await;
        }
        let user = user.ok_or_else(Error::forbidden)?;
        let (owner, context) = self.gather(user, &request).boxed().await?;
        if request.method.is_read() && request.method != Method::Options && has_cards(&request.path) {
            dav::catch_up(&self.mailboxes, &owner).boxed().await?;
        }
        if request.method.is_read() {
            return self.read(user.id, owner, context, request).await;
        }
        if request.method == Method::Post && matches!(request.path, Path::Collection(_, _, Segment::Outbox)) {
            return self.free_busy(user, context, request).boxed().await.map(whole);
        }
        if import::is_import(&request) {
            return self.import(user, request).boxed().await.map(whole);
        }
        self.write(&owner, context, request).boxed().await.map(whole)
    }
}

fn has_cards(path: &Path) -> bool {
    matches!(
        path,
        Path::Home(Service::AddressBooks, _)
            | Path::Collection(Service::AddressBooks, ..)
            | Path::Resource(Service::AddressBooks, ..)
    )
}

fn whole(Response { head, body }: Response) -> DavResponse {
    DavResponse { status: head.status, headers: head.headers, body, rest: None }
}
