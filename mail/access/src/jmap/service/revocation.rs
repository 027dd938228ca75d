//! Ends what an HTTP client has under way when the credential that it logged in with is revoked (I18). A request is authenticated by
//! its header, and its body, its response or the messages of its WebSocket may take any time after that.

use super::UserMail;
use super::answers::problem;
use mail_api::mail::{Answer, Content};
use protocols_base::sasl::Revocation;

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

    /// Bytes in either direction, which end with the login.
    pub(super) fn until_revoked(&self, content: Content) -> Content {
        self.backend.passwords.watch(&self.grant).guard(content)
    }
}
