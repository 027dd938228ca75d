//! Submissions: Emails on their way out (RFC 8621 section 7). The object and the queued messages that carry it are created and
//! cancelled by one entry, so an Email is sent exactly when the client hears so.

mod create;
pub mod delivery_status;
mod envelope;
pub mod get;
pub mod query;
pub mod scheduled;
pub mod set;

use super::blob::Source;
use super::email::set::too_large;
use super::error::SetError;
use model::UnixMillis;
use model::limits::ALIAS_TARGETS_MAX;
use model::queue::NewQueued;
use protocols_smtp::{Mail, Recipient, Reply};
use serde_json::{Value, json};

/// A message that is to be made ready for the queue.
#[derive(Clone, Debug)]
pub struct Outgoing {
    /// The header section without what others must not see, with the empty line at its end.
    pub header: Vec<u8>,
    /// The rest of the message.
    pub content: Source,
    /// Who sends.
    pub mail: Mail,
    /// To whom, at least one.
    pub recipients: Vec<Recipient>,
    /// Not before this.
    pub send_at: UnixMillis,
}

/// A message that is ready for the queue.
#[derive(Clone, Debug)]
pub struct Prepared {
    /// Its rows.
    pub queued: Vec<NewQueued>,
    /// A queued address, and an alias of the envelope that leads to it after an earlier recipient did.
    pub overlaps: Vec<(String, String)>,
}

/// Why a message cannot be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refused {
    /// These recipients cannot be.
    Recipients(Vec<String>),
    /// The account would write to more than so many recipients within an hour.
    TooMany(u32),
    /// It alone has more recipients than that, so waiting cannot help.
    OverHourlyLimit(u32),
    /// Its lists have too many members; the text names the limit.
    TooManyMembers(String),
    /// It has more than so many bytes.
    TooLarge(u64),
    /// A content filter, or the global script `before`, rejects or defers it.
    Filtered(Reply),
    /// It cannot be stored now.
    Unavailable,
}

impl Refused {
    fn to_error(&self) -> SetError {
        let hourly = |limit: &u32| format!("an account is limited to {limit} recipients within an hour");
        match self {
            Refused::Recipients(invalid) => {
                SetError::new("invalidRecipients", "unknown recipients, or restricted lists")
                    .with("invalidRecipients", json!(invalid))
            }
            // RFC 8620 section 5.3.
            Refused::TooMany(limit) => SetError::new("rateLimit", format!("{}, try again later", hourly(limit))),
            Refused::OverHourlyLimit(limit) => {
                SetError::new("tooManyRecipients", hourly(limit)).with("maxRecipients", json!(limit))
            }
            Refused::TooManyMembers(text) => {
                SetError::new("tooManyRecipients", text.clone()).with("maxRecipients", json!(ALIAS_TARGETS_MAX))
            }
            Refused::TooLarge(bytes_max) => too_large(*bytes_max),
            // Also for a deferral: clients repeat `serverUnavailable` without a word to their user.
            Refused::Filtered(reply) => SetError::new("forbiddenToSend", reply.to_string()),
            Refused::Unavailable => {
                SetError::new("serverUnavailable", "the message cannot be stored now, try again later")
            }
        }
    }
}

/// A submission as it is kept.
type Kept = serde_json::Map<String, Value>;
