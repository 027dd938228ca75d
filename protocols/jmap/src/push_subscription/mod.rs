//! Push subscriptions (RFC 8620 section 7.2): URLs to which an account's state changes are sent. They are objects of the account, and
//! each belongs to the credential with which it was made.

pub(super) mod get;
pub(super) mod set;
mod url;

pub use url::PushUrl;

use base64::Engine;
use base64::alphabet::URL_SAFE;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectRow, objects};
use model::{AccountId, Read, ReadError, UnixMillis};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::fmt;

/// An uncompressed point of P-256 in bytes (RFC 8291 section 3.1).
const PUBLIC_KEY_BYTES: usize = 65;
/// An authentication secret in bytes (RFC 8291 section 3.2).
const AUTH_SECRET_BYTES: usize = 16;

/// Clients write base64url with and without padding.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &URL_SAFE,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// A subscription as it is kept.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PushSubscription {
    /// The client's name for itself and its device.
    pub device_client_id: String,
    /// Where messages are sent; [`PushUrl::parse`] accepts it.
    pub url: String,
    /// How messages are encrypted; `None` sends them as they are.
    pub keys: Option<Keys>,
    /// Nothing is sent from then on.
    pub expires_at: UnixMillis,
    /// Types whose changes are sent; `None` for all.
    pub types: Option<Vec<String>>,
    /// What the client must repeat to show that it receives what is sent to the URL.
    pub code: String,
    /// Whether it did.
    pub is_verified: bool,
    /// Whether the code was sent, or is being sent: an URL that is not verified gets one message only.
    pub is_code_sent: bool,
    /// Names the credential that it ends with. `None` when it was made with one without a name: the login that changes it next gives it
    /// its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credential: Option<String>,
}

/// The client's keys, in base64url.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Keys {
    /// Its public key on the curve P-256.
    pub p256dh: String,
    /// The secret that it shares with this server.
    pub auth: String,
}

/// The URL and keys are private to a device and never logged (I14).
impl fmt::Debug for PushSubscription {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "PushSubscription(verified: {}, expires: {})", self.is_verified, self.expires_at)
    }
}

impl Keys {
    /// Public key and authentication secret; `None` when they have the wrong length.
    pub fn decode(&self) -> Option<([u8; PUBLIC_KEY_BYTES], [u8; AUTH_SECRET_BYTES])> {
        let public = BASE64.decode(&self.p256dh).ok()?.try_into().ok()?;
        Some((public, BASE64.decode(&self.auth).ok()?.try_into().ok()?))
    }
}

impl PushSubscription {
    /// The one in an object's row; `None` when it cannot be read.
    pub fn decode(row: &ObjectRow) -> Option<PushSubscription> {
        serde_json::from_slice(&row.value).ok()
    }

    /// Whether somebody who has logged in with this credential sees it.
    pub fn is_of(&self, credential: Option<&str>) -> bool {
        self.credential.is_none() || self.credential.as_deref() == credential
    }

    /// Its value as an object.
    pub fn encode(&self) -> bytes::Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }

    /// The PushVerification object (RFC 8620 section 7.2.2).
    pub fn verification(&self, id: &str) -> String {
        json!({ "@type": "PushVerification", "pushSubscriptionId": id, "verificationCode": self.code }).to_string()
    }

    /// Of some changed types those that the client wants to hear of.
    pub fn wanted(&self, mut changed: BTreeMap<String, String>) -> BTreeMap<String, String> {
        changed.retain(|name, _| self.types.as_ref().is_none_or(|types| types.contains(name)));
        changed
    }
}

/// An account's subscriptions with their ids and rows, expired ones included.
///
/// # Errors
/// When rows cannot be read.
pub fn subscriptions(
    from: &dyn Read,
    account: AccountId,
) -> Result<Vec<(String, ObjectRow, PushSubscription)>, ReadError> {
    let rows = objects(from, account, Kind::PUSH_SUBSCRIPTION, None, crate::limits::jmap::PUSH_SUBSCRIPTIONS_MAX)?;
    let read = |(id, row): (Vec<u8>, ObjectRow)| {
        let subscription = PushSubscription::decode(&row)?;
        Some((String::from_utf8_lossy(&id).into_owned(), row, subscription))
    };
    Ok(rows.into_iter().filter_map(read).collect())
}
