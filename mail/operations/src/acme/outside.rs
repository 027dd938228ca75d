//! The CA and the DNS as ordering sees them. The node provides real ones, the simulation fakes.

use super::{Account, Configuration, Key, Validity};
use futures::future::BoxFuture;
use mail_api::admin::{AcmeOptions, ChallengeKind};
use model::UnixMillis;
use protocols_auth::tlsa::Tlsa;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// Why a request to the CA failed, by who has to back off.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CaError {
    /// All names wait, at least for so many milliseconds. Orders stay open.
    #[error("the CA is unavailable: {0}")]
    Unavailable(String, u64),
    /// This name waits for so many milliseconds. The others slow down, since the limit may be the account's.
    #[error("the CA's rate limit is reached: {0}")]
    RateLimited(String, u64),
    /// This name waits, and its order is given up.
    #[error("{0}")]
    Rejected(String),
    /// The account has to be registered again.
    #[error("the CA does not know the account")]
    UnknownAccount,
}

/// RFC 8555 section 7.1.6. An invalid order is [`CaError::Rejected`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OrderStatus {
    /// The challenge with this key authorization is not validated yet.
    Pending(String),
    /// It is pending, but the CA does not offer this kind of challenge.
    NotOffered,
    /// The CA is validating or signing.
    Processing,
    /// It can be finalized.
    Ready,
    /// The chain in PEM.
    Valid(String),
}

/// The response to a poll of an order.
#[derive(Clone, Debug)]
pub struct Polled {
    /// How far the order is.
    pub status: OrderStatus,
    /// Why validation has failed so far, while the CA keeps trying (RFC 8555 section 8.2).
    pub problem: Option<String>,
    /// The pause that the CA asks for; zero if it names none.
    pub retry_after: Duration,
}

/// When the CA wants a certificate renewed (RFC 9773 section 4.2).
#[derive(Clone, Copy, Debug)]
pub struct RenewalWindow {
    /// Not before.
    pub start: UnixMillis,
    /// Not after.
    pub end: UnixMillis,
    /// When to ask again.
    pub retry_after_ms: u64,
}

/// An ACME client, with the cryptography that goes with it. Every request has a timeout.
pub trait Authority: Send + Sync {
    /// Creates an account, or updates the contact of an `existing` one. One that the CA has deactivated is replaced.
    fn register<'a>(
        &'a self,
        configuration: &'a Configuration,
        existing: Option<&'a Account>,
    ) -> BoxFuture<'a, Result<Account, CaError>>;

    /// Prepares requests of an account.
    fn session<'a>(
        &'a self,
        configuration: &'a Configuration,
        account: &'a Account,
    ) -> BoxFuture<'a, Result<Arc<dyn Session>, CaError>>;

    /// A key for certificates.
    ///
    /// # Errors
    /// When the system has no randomness.
    fn generate_key(&self) -> Result<Key, String>;

    /// Parses an issued chain.
    ///
    /// # Errors
    /// When it is not for this name and key.
    fn inspect(&self, chain: &str, name: &str, key: &Key) -> Result<Validity, String>;
}

/// The requests of one account. An order is named by its URL.
pub trait Session: Send + Sync {
    /// Opens an order. `replaces` is the [`Validity::id`] of the certificate that it renews.
    fn new_order<'a>(&'a self, name: &'a str, replaces: Option<&'a str>) -> BoxFuture<'a, Result<String, CaError>>;

    /// Fetches an order.
    fn status<'a>(&'a self, order: &'a str, kind: ChallengeKind) -> BoxFuture<'a, Result<Polled, CaError>>;

    /// Asks the CA to validate, unless it has begun. Returns the pause that it asks for.
    fn validate<'a>(&'a self, order: &'a str, kind: ChallengeKind) -> BoxFuture<'a, Result<Duration, CaError>>;

    /// Sends the signing request, unless the CA has one. Returns the pause that it asks for.
    fn finalize<'a>(&'a self, order: &'a str, name: &'a str, key: &'a Key) -> BoxFuture<'a, Result<Duration, CaError>>;

    /// `Rejected` when the CA has no renewal information for this [`Validity::id`].
    fn renewal_window<'a>(&'a self, id: &'a str) -> BoxFuture<'a, Result<RenewalWindow, CaError>>;
}

/// The DNS. A failed lookup is `None`, and a negative answer is empty.
pub trait NameService: Send + Sync {
    /// A and AAAA records, bypassing caches as the CA does.
    fn addresses<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<Vec<IpAddr>>>;

    /// Likewise, one element for each CAA record at this very name: the CA if it is an `issue` property.
    fn caa<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<Vec<Option<String>>>>;

    /// TLSA records through a cache, as senders see them.
    fn tlsa<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<Vec<Tlsa>>>;

    /// Adds a TXT record, and waits until the zone's name servers have it.
    fn publish<'a>(
        &'a self,
        options: &'a AcmeOptions,
        name: &'a str,
        text: &'a str,
    ) -> BoxFuture<'a, Result<(), String>>;

    /// Deletes that record.
    fn withdraw<'a>(
        &'a self,
        options: &'a AcmeOptions,
        name: &'a str,
        text: &'a str,
    ) -> BoxFuture<'a, Result<(), String>>;
}
