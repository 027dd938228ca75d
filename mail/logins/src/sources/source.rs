//! A source of logins as the application sees it. The node provides PAM, LDAP and OpenID Connect, the simulation a fake.

use futures::FutureExt;
use futures::future::{BoxFuture, ready};
use mail_api::admin::{AuthStep, Source};
use model::UnixMillis;
use parking_lot::Mutex;
use protocols_base::sasl::Password;
use std::net::IpAddr;
use std::sync::Arc;

/// A pending request to a source. Dropping it releases its connection or process.
pub type Pending<'a, T> = BoxFuture<'a, Result<T, SourceError>>;

/// Why a request failed. The texts are for operators, and contain no secret.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SourceError {
    /// A wrong password, an unknown user or an invalid token.
    #[error("{0}")]
    Rejected(String),
    /// The credential is right, but the user may not log in.
    #[error("{0}")]
    Disabled(String),
    /// An outage or a wrong configuration, which says nothing about the user.
    #[error("{0}")]
    Unavailable(String),
}

/// A user as the source has it. Nothing is normalised or validated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct User {
    /// Survives a rename: `entryUUID`, `objectGUID`, the uid, or issuer and subject.
    pub id: String,
    /// Empty if the source has none, or has not verified it.
    pub address: String,
    /// The display name; may be empty.
    pub name: String,
    /// Further addresses.
    pub aliases: Vec<String>,
    /// In any order.
    pub groups: Vec<Group>,
    /// `None` leaves the quota to the cluster.
    pub quota_bytes: Option<u64>,
    /// Whether logins are barred.
    pub disabled: bool,
    /// Changes with the password, such as `pwdLastSet`; empty if the source has no such value.
    pub password_stamp: String,
    /// Set for a system user, whose id may be given to another person later.
    pub uid: Option<u32>,
}

/// A group as the source has it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Group {
    /// Need not be unique.
    pub name: String,
    /// Tells it from others with its name, such as a DN. Its members share the text.
    pub id: Arc<str>,
}

/// A group whose name is its id.
impl From<String> for Group {
    fn from(name: String) -> Group {
        Group { id: name.as_str().into(), name }
    }
}

impl From<&str> for Group {
    fn from(name: &str) -> Group {
        name.to_owned().into()
    }
}

/// All users of a source. A listing that may be incomplete is an error.
#[derive(Clone, Debug, Default)]
pub struct Listing {
    /// In any order.
    pub users: Vec<User>,
    /// Entries that were left out, with the reason (I17). Values only in summary, so that they hide no entry.
    pub warnings: Vec<String>,
}

/// What a user presents.
pub enum Proof<'a> {
    /// A password as it was typed, never empty.
    Password {
        /// [`User::id`].
        id: &'a str,
        /// The account's address, for sources whose ids can be reused.
        address: &'a str,
        /// The password.
        password: &'a Password,
        /// The client.
        peer: IpAddr,
    },
    /// An access token of the provider.
    Token(&'a Password),
    /// The authorization code with which a browser has returned.
    Code(&'a Password, &'a Flow),
}

/// The parameters of one authorization code flow.
pub struct Flow {
    /// Where the browser returns.
    pub redirect_uri: String,
    /// RFC 6749 section 4.1.1.
    pub state: String,
    /// Expected in the ID token.
    pub nonce: String,
    /// RFC 7636 section 4.1.
    pub verifier: Password,
    /// Whether the user must log in again although the provider has a session.
    pub reauthenticate: bool,
    /// The `iss` with which the browser has returned (RFC 9207).
    pub issuer: Option<String>,
}

/// A successful login.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Authenticated {
    /// Who it is. The groups may be missing.
    pub user: User,
    /// When a token expires.
    pub expires_at: Option<UnixMillis>,
}

/// A client of one source. Every request has a time limit.
pub trait LoginSource: Send + Sync {
    /// Checks the connection and the configuration, without a user.
    fn probe<'a>(&'a self, steps: &'a Steps) -> Pending<'a, ()>;

    /// Checks a credential. One of a kind that the source does not know is rejected.
    fn authenticate<'a>(&'a self, proof: Proof<'a>, steps: &'a Steps) -> Pending<'a, Authenticated>;

    /// The user with this primary address, as [`Self::list`] would have it, but without groups that have namesakes.
    fn find<'a>(&'a self, _address: &'a str, _steps: &'a Steps) -> Pending<'a, Option<User>> {
        ready(Ok(None)).boxed()
    }

    /// All users.
    fn list(&self) -> Pending<'_, Listing> {
        ready(Err(SourceError::Unavailable("this source cannot list its users".to_owned()))).boxed()
    }

    /// Where a browser goes to log in.
    fn authorization_url<'a>(&'a self, _flow: &'a Flow) -> Pending<'a, String> {
        ready(Err(SourceError::Rejected("this source has no single sign-on".to_owned()))).boxed()
    }
}

/// Makes the clients of sources.
pub trait Connector: Send + Sync {
    /// Validates the options, without any I/O.
    ///
    /// # Errors
    /// Names the invalid option.
    fn client(&self, source: &Source) -> Result<Arc<dyn LoginSource>, String>;
}

/// The steps of a request, for `auth test`.
#[derive(Default)]
pub struct Steps(Mutex<Vec<AuthStep>>);

impl Steps {
    /// Records a step that succeeded.
    pub fn passed(&self, name: &str, detail: impl Into<String>) {
        self.0.lock().push(AuthStep { name: name.to_owned(), ok: true, detail: detail.into() });
    }

    /// Records a step that failed, and returns its error.
    pub fn failed(&self, name: &str, error: SourceError) -> SourceError {
        self.0.lock().push(AuthStep { name: name.to_owned(), ok: false, detail: error.to_string() });
        error
    }

    /// In the order in which they ended.
    pub fn into_list(self) -> Vec<AuthStep> {
        self.0.into_inner()
    }
}
