//! Ends what an HTTP client has under way when the credential that it logged in with is revoked (I18). A request is authenticated by
//! its header, and its body, its response or the messages of its WebSocket may take any time after that.

use super::UserMail;
use super::answers::problem;
use futures::future::ready;
use futures::{StreamExt, stream};
use mail_api::mail::{Answer, Content};
use protocols::sasl::Revocation;
use std::io;

/// The HTTP status for a request whose login has ended.
pub const UNAUTHORIZED: u16 = 401;

impl UserMail {
    /// Why the login has ended, by this node's copy of the directory.
    pub(super) fn revocation(&self) -> Option<Revocation> {
        self.backend.passwords.revocation(&self.grant)
    }

    /// The response to any request once the login has ended.
    pub(super) fn refusal(&self) -> Option<Answer> {
        self.revocation().map(|reason| problem(UNAUTHORIZED, "about:blank", reason.text()))
    }

    /// Bytes in either direction. They end with an error when the login does, so that a part is never taken for the whole.
    pub(super) fn until_revoked(&self, content: Content) -> Content {
        let watch = self.backend.passwords.watch(&self.grant);
        let content = content.take_until(watch.clone().revoked());
        let end = stream::once(async move { watch.revocation() }).filter_map(ready);
        content.chain(end.map(|reason| Err(io::Error::new(io::ErrorKind::PermissionDenied, reason.text())))).boxed()
    }
}
