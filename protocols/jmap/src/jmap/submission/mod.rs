//! Submissions: Emails on their way out (RFC 8621 section 7). The object and the queued messages that carry it are created and
//! cancelled by one entry, so an Email is sent exactly when the client hears so.

mod envelope;
pub mod get;
pub mod query;
pub mod scheduled;
pub mod set;

use super::blob::Source;
use super::error::SetError;
use model::UnixMillis;
use protocols_smtp::smtp::{Mail, Recipient};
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

/// Why a message cannot be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refused {
    /// These recipients cannot be.
    Recipients(Vec<String>),
    /// The account has written to too many recipients within an hour.
    TooMany,
    /// It has more than so many bytes.
    TooLarge(u64),
    /// It cannot be stored now.
    Unavailable,
}

impl Refused {
    fn to_error(&self) -> SetError {
        match self {
            Refused::Recipients(invalid) => {
                SetError::new("invalidRecipients", "unknown recipients, or restricted lists")
                    .with("invalidRecipients", json!(invalid))
            }
            // RFC 8620 section 5.3.
            Refused::TooMany => SetError::new("rateLimit", "too many recipients within an hour, try again later"),
            // RFC 8621 section 7.5.
            Refused::TooLarge(bytes_max) => {
                SetError::new("tooLarge", "the message is too large").with("maxSize", json!(bytes_max))
            }
            Refused::Unavailable => {
                SetError::new("serverUnavailable", "the message cannot be stored now, try again later")
            }
        }
    }
}

/// A submission as it is kept.
type Kept = serde_json::Map<String, Value>;
