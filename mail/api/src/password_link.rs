//! Links that let a user choose a password, once: what administrators and the link's page ask for.

use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::net::IpAddr;
use utoipa::ToSchema;

/// A new link. It cannot be shown again.
#[derive(Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LinkItem {
    /// The account.
    pub address: String,
    /// The token is in the fragment, which browsers send neither to servers nor as a Referer.
    pub url: String,
    /// RFC 3339.
    pub expires: String,
}

/// Why a link set no password.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// It is wrong, used, revoked or expired, or its account is disabled: the client does not learn which.
    #[error("the link is not valid")]
    Invalid,
    /// The password is refused; the link stays valid.
    #[error("{text}")]
    Weak {
        /// `short`, `common`, `name`, `sequence` or `unusable`, for translations.
        kind: &'static str,
        /// The reason in English.
        text: String,
    },
    /// There were too many wrong links or passwords, or the directory has no quorum.
    #[error("cannot verify the link right now, try again later")]
    Unavailable,
}

/// Serves the page of a link. A wrong token counts as a failed login of `peer`.
pub trait PasswordLinks: Send + Sync + 'static {
    /// The address of the link's account. Changes nothing.
    fn check_link<'a>(&'a self, peer: IpAddr, token: &'a str) -> BoxFuture<'a, Result<String, LinkError>>;

    /// Sets the password, which ends the link and the account's sessions. It starts no session.
    fn redeem_link<'a>(
        &'a self,
        peer: IpAddr,
        token: &'a str,
        password: &'a str,
    ) -> BoxFuture<'a, Result<(), LinkError>>;
}

/// Never shows the URL.
impl fmt::Debug for LinkItem {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("LinkItem").field("address", &self.address).finish_non_exhaustive()
    }
}
