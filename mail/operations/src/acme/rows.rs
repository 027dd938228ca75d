//! The stored rows: settings in JSON that change only by compare-and-swap. A new field needs a default.
//! Types that hold a secret have no `Debug` (I14).

use super::Acme;
use mail_api::admin::ChallengeKind;
use mail_core::ids;
use mail_core::replication::propose::propose_in_directory;
use model::directory::registry::{self, SettingKey};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::{Read, ReadError, Refusal, Reply, UnixMillis};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use std::ops::Deref;

/// An account at a CA.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Account {
    /// Its key ID.
    pub url: String,
    /// PKCS #8 in Base64.
    pub key: String,
    /// From the CA's directory.
    pub terms_of_service: Option<String>,
    /// From the CA's directory.
    pub caa_identities: Vec<String>,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Registration {
    pub revision: u64,
    pub scope: (String, Option<String>),
    pub account: Account,
}

/// The key of a certificate.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Key {
    /// PKCS #8 in Base64.
    pub private: String,
    /// The value of the TLSA record that names it.
    pub tlsa: String,
}

/// What a handshake needs for a name.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Keys {
    /// PEM; empty before the first certificate.
    pub chain: String,
    /// The key of that chain.
    pub current: Option<Key>,
    /// The key of the next certificate, if it is another.
    pub next: Option<Key>,
}

/// What renewal needs of a certificate.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Validity {
    /// Its beginning.
    pub not_before: UnixMillis,
    /// Its end.
    pub not_after: UnixMillis,
    /// Its identifier for renewal information (RFC 9773 section 4.1).
    pub id: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Progress {
    pub issued: Option<Issued>,
    pub order: Option<Order>,
    pub obstacle: Option<Obstacle>,
    pub backoff: Backoff,
    /// Counts `certificate renew`, which the scheduler answers at once.
    pub requests: u64,
    /// Whether the operator has asked for a certificate ahead of time.
    pub forced: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Issued {
    pub validity: Validity,
    pub directory: String,
    pub received_at: UnixMillis,
    pub renew_at: UnixMillis,
    /// When renewal information is fetched next.
    pub ari_at: UnixMillis,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Order {
    pub url: String,
    pub revision: u64,
    pub challenge: ChallengeKind,
    /// The CA's latest failure to validate, while it keeps trying.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
}

/// Why a name is not ordered.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Obstacle {
    pub reason: String,
    /// The name does not point here, which is no fault in the optional names of a domain.
    pub elsewhere: bool,
}

/// Of one name, or of the whole CA.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Backoff {
    pub revision: u64,
    /// In a row.
    pub failures: u32,
    pub failed_at: UnixMillis,
    pub until: UnixMillis,
    pub reason: String,
    /// The name's addresses then, if others may help.
    pub addresses: Vec<IpAddr>,
}

/// A value with the text that it was read from. A missing row is the default value.
#[derive(Clone)]
pub(super) struct Row<T> {
    name: SettingKey,
    text: Option<String>,
    value: T,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum StoreError {
    #[error("modified concurrently; try again")]
    Stale,
    #[error("too large to be stored")]
    TooLarge,
    #[error("{0}")]
    Unavailable(String),
}

impl<T: Default + PartialEq + Serialize + DeserializeOwned> Row<T> {
    pub fn read(rows: &dyn Read, name: SettingKey) -> Result<Self, ReadError> {
        view::setting(rows, &name).and_then(|text| Row::parse(name, text))
    }

    pub fn parse(name: SettingKey, text: Option<String>) -> Result<Self, ReadError> {
        let value = text.as_deref().map(serde_json::from_str).transpose();
        // The parser's error could quote a secret.
        let value = value.map_err(|_| ReadError(format!("the setting \"{}\" is malformed", name.as_str())))?;
        Ok(Row { name, text, value: value.unwrap_or_default() })
    }

    /// Changes the value here, and returns the swap that stores it.
    #[must_use]
    pub fn update(&mut self, change: impl FnOnce(&mut T)) -> Swap {
        change(&mut self.value);
        let text = serde_json::to_string(&self.value).ok().filter(|_| self.value != T::default());
        Swap::new(self.name.clone(), std::mem::replace(&mut self.text, text.clone()), text)
    }

    #[must_use]
    pub fn set(&mut self, value: T) -> Swap {
        self.update(|old| *old = value)
    }
}

impl<T> Deref for Row<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}

/// The certificate and keys of a name in lower case with A-labels, by one point read.
///
/// # Errors
/// When the row cannot be read.
pub fn keys(rows: &dyn Read, name: &str) -> Result<Keys, ReadError> {
    Ok(Row::read(rows, registry::ACME_KEYS.of(name))?.value)
}

impl Acme {
    pub(super) async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let directory = self.directory.clone();
        let found = cluster::runtime::blocking(move || directory.with_rows(read)).await;
        found.map_err(unavailable)?.map_err(unavailable)
    }

    /// Waits until the local rows show every acknowledged change.
    pub(super) async fn barrier(&self) -> Result<(), StoreError> {
        self.directory.catch_up_for_change(&self.cluster).await.map_err(unavailable)
    }

    /// Applies all swaps or none.
    pub(super) async fn commit(&self, swaps: Vec<Swap>) -> Result<(), StoreError> {
        if swaps.iter().all(|swap| swap.expected == swap.value) {
            return Ok(());
        }
        let command = DirectoryCommand::SwapSettings { swaps };
        let operation = ids::operation(self.clock.now());
        let reply = propose_in_directory(&self.cluster, operation, command).await;
        match reply.map_err(unavailable)? {
            Reply::Refused(Refusal::Limit) => Err(StoreError::TooLarge),
            Reply::Refused(_) => Err(StoreError::Stale),
            _ => Ok(()),
        }
    }
}

pub(super) fn unavailable(error: impl ToString) -> StoreError {
    StoreError::Unavailable(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::acme::Configuration;

    fn survives<T: Default + PartialEq + Serialize + DeserializeOwned>(text: &str) {
        let later = text.replacen('{', r#"{"of_a_later_release":1,"#, 1);
        let row = Row::<T>::parse(registry::ACME_OUTAGE, Some(later)).unwrap();
        assert_eq!(serde_json::to_value(&*row).unwrap(), text.parse::<serde_json::Value>().unwrap());
    }

    #[test]
    fn the_rows_of_format_14_are_read() {
        survives::<Configuration>(
            r#"{"enabled":true,"revision":2,"options":{"directory":"https://ca.example/dir","roots":["AA=="],
            "contact":"a@example.org","external_account":{"name":"id","algorithm":"hmac-sha256","secret":[1]},
            "challenges":["dns-01","http-01","tls-alpn-01"],"dns_server":["ns.example",53],"dns_key":null}}"#,
        );
        survives::<Registration>(
            r#"{"revision":2,"scope":["https://ca.example/dir","id"],
            "account":{"url":"u","key":"AA==","terms_of_service":"t","caa_identities":["ca.example"]}}"#,
        );
        survives::<Keys>(r#"{"chain":"c","current":{"private":"AA==","tlsa":"3 1 1 00"},"next":null}"#);
        survives::<Progress>(
            r#"{"issued":{"validity":{"not_before":1,"not_after":9,"id":"a.b"},"directory":"d","received_at":2,
            "renew_at":6,"ari_at":3},"order":{"url":"u","revision":2,"challenge":"http-01"},
            "obstacle":{"reason":"r","elsewhere":true},"requests":1,"forced":true,
            "backoff":{"revision":2,"failures":1,"failed_at":7,"until":8,"reason":"r","addresses":["192.0.2.1"]}}"#,
        );
    }
}
