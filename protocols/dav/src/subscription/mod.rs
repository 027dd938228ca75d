//! Calendars that follow a URL. The calendar's record has the URL and the outcome of the last fetch. Its events are
//! ordinary resources that only a refresh writes, so clients see a read-only calendar.
//!
//! ```text
//! create, change → due → (the caller fetches) → Feed::read → Feed::plans → record
//! ```

mod feed;
#[cfg(test)]
mod tests;

pub use feed::Feed;

use super::collection::{self, Collection};
use super::error::Error;
use super::path::Service;
use super::plan::Plan;
use super::record::{self, Record, Row};
use super::store::{RowsOnly, Store};
use super::write::make;
use super::write::patch::{self, Subject};
use super::xml::Element;
use crate::limits::dav::{FEED_INTERVAL, FEED_RETRY_INTERVAL, FEED_URL_BYTES_MAX, SUBSCRIBED_CALENDARS_MAX};
use model::mailbox::journal::Kind;
use model::{AccountId, ModSeq, Read, UnixMillis};
use serde::{Deserialize, Serialize};
use std::fmt;
use url::Url;

/// Stored as JSON (format 20).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Subscription {
    pub url: FeedUrl,
    /// When the events last agreed with the feed.
    pub fetched_at: Option<UnixMillis>,
    /// Of the last fetch.
    pub failure: Option<Failure>,
    due_at: UnixMillis,
    /// With the calendar's state for which they hold. An undelete or an interrupted refresh leaves another.
    validators: Option<(Validators, ModSeq)>,
}

/// An `http`, `https` or `webcal` URL as the user gave it. It may hold a secret, so `Debug` does not show it (I14).
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedUrl(String);

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidUrl {
    #[error("the URL must begin with https://, http:// or webcal://, followed by a host")]
    Form,
    #[error("a URL with a user name or a password is not supported")]
    Login,
    #[error("the URL is limited to {FEED_URL_BYTES_MAX} bytes")]
    Length,
}

/// For a conditional request (RFC 9110 section 13.1).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Validators {
    pub etag: Option<String>,
    pub last_modified: Option<String>,
}

/// Why a calendar may differ from its feed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    #[serde(rename = "type")]
    pub kind: FailureKind,
    /// For the owner alone: it can name the host.
    pub description: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FailureKind {
    /// The host has no address that may be asked.
    Forbidden,
    Unreachable,
    /// The server has answered with an error.
    Refused,
    TooLarge,
    NotCalendar,
    OverQuota,
    /// Some events cannot be read. The others are up to date.
    Incomplete,
}

/// The next fetch of an account.
#[derive(Clone, Debug)]
pub struct Due {
    pub at: UnixMillis,
    /// The calendar's id.
    pub calendar: String,
    pub url: FeedUrl,
    pub validators: Validators,
}

impl FeedUrl {
    pub fn parse(text: &str) -> Result<FeedUrl, InvalidUrl> {
        let given = FeedUrl(text.trim().to_owned());
        if given.0.len() > FEED_URL_BYTES_MAX {
            return Err(InvalidUrl::Length);
        }
        let url = Url::parse(&given.to_http()).map_err(|_| InvalidUrl::Form)?;
        if !matches!(url.scheme(), "http" | "https") {
            return Err(InvalidUrl::Form);
        }
        if url.username().is_empty() && url.password().is_none() { Ok(given) } else { Err(InvalidUrl::Login) }
    }

    /// What is requested. `webcal` means HTTPS, so that a secret is not sent in the clear.
    pub fn to_http(&self) -> String {
        let is_webcal = |scheme: &str| ["webcal", "webcals"].iter().any(|name| scheme.eq_ignore_ascii_case(name));
        match self.0.split_once(':') {
            Some((scheme, rest)) if is_webcal(scheme) => format!("https:{rest}"),
            _ => self.0.clone(),
        }
    }
}

impl fmt::Debug for FeedUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("FeedUrl(..)")
    }
}

impl Failure {
    pub fn new(kind: FailureKind, description: impl Into<String>) -> Failure {
        Failure { kind, description: description.into() }
    }
}

impl Subscription {
    /// It is due at once.
    fn new(url: FeedUrl) -> Subscription {
        Subscription { url, fetched_at: None, failure: None, due_at: 0, validators: None }
    }
}

/// Plans a calendar that follows `url`, and returns its id. `properties` is the body of a MKCALENDAR.
pub fn create(store: &dyn Store, url: FeedUrl, properties: &Element) -> Result<(Plan, String), Error> {
    let existing = collection::own(store, Service::Calendars)?;
    if existing.iter().filter(|calendar| calendar.is_subscribed).count() >= SUBSCRIBED_CALENDARS_MAX {
        return Err(Error::Status(507, format!("An account is limited to {SUBSCRIBED_CALENDARS_MAX} subscriptions.")));
    }

    let mut record = Record::default();
    set_properties(&mut record, properties)?;
    record.dav.subscription = Some(Subscription::new(url));
    make::create(store, Service::Calendars, &existing, record)
}

/// Makes a subscription due, with this URL. `properties` is the body of a PROPPATCH.
pub fn change(store: &dyn Store, calendar: &Collection, url: FeedUrl, properties: &Element) -> Result<Plan, Error> {
    let old = calendar.subscription.clone().ok_or_else(Error::forbidden)?;
    let new = if old.url == url { Subscription { due_at: 0, failure: None, ..old } } else { Subscription::new(url) };

    let mut row = record::read::<Record>(store, Kind::CALENDAR, &calendar.id)?;
    set_properties(&mut row.value, properties)?;
    save(row, new)
}

/// The subscription of an account that is due first.
pub fn due(rows: &dyn Read, account: AccountId) -> Result<Option<Due>, Error> {
    let calendars = collection::own(&RowsOnly(rows, account), Service::Calendars)?;
    let due = |calendar: Collection| {
        let Subscription { url, due_at, validators, .. } = calendar.subscription?;
        let (at, validators) = match validators {
            Some((_, state)) if state != calendar.state.state => (0, Validators::default()),
            Some((validators, _)) => (due_at, validators),
            None => (due_at, Validators::default()),
        };
        Some(Due { at, calendar: calendar.id, url, validators })
    };
    Ok(calendars.into_iter().filter_map(due).min_by_key(|due| due.at))
}

/// The ids of the account's calendars that follow a URL.
pub fn calendars(rows: &dyn Read, account: AccountId) -> Result<Vec<String>, Error> {
    let all = collection::own(&RowsOnly(rows, account), Service::Calendars)?;
    Ok(all.into_iter().filter(|calendar| calendar.is_subscribed).map(|calendar| calendar.id).collect())
}

/// Plans the record of a fetch whose events are committed. The plan is empty if the subscription has ended meanwhile.
pub fn record(
    store: &dyn Store,
    due: &Due,
    outcome: Result<Validators, Failure>,
    now: UnixMillis,
) -> Result<Plan, Error> {
    let Some(Collection { subscription: Some(old), state, .. }) = due.find(store)? else { return Ok(Plan::default()) };
    let failure = outcome.as_ref().err().cloned();
    let is_fetched = failure.as_ref().is_none_or(|failure| failure.kind == FailureKind::Incomplete);
    let interval = if is_fetched { FEED_INTERVAL } else { FEED_RETRY_INTERVAL };

    let new = Subscription {
        url: old.url,
        fetched_at: if is_fetched { Some(now) } else { old.fetched_at },
        failure,
        due_at: now + interval.as_secs() * 1000,
        validators: outcome.ok().map(|validators| (validators, state.state)),
    };
    save(record::read(store, Kind::CALENDAR, &due.calendar)?, new)
}

impl Due {
    /// Its calendar, unless that is gone or follows another URL now.
    fn find(&self, store: &dyn Store) -> Result<Option<Collection>, Error> {
        let found = collection::own(store, Service::Calendars)?.into_iter().find(|it| it.id == self.calendar);
        Ok(found.filter(|calendar| calendar.subscription.as_ref().is_some_and(|it| it.url == self.url)))
    }
}

fn set_properties(record: &mut Record, update: &Element) -> Result<(), Error> {
    patch::apply(update, Subject::Collection(Service::Calendars), None, record)?.error().map_or(Ok(()), Err)
}

fn save(mut row: Row<Record>, subscription: Subscription) -> Result<Plan, Error> {
    let mut plan = Plan::default();
    row.value.dav.subscription = Some(subscription);
    plan.save(&row)?;
    Ok(plan)
}
