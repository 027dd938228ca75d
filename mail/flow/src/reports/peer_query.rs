//! What nodes ask each other about reports.

use bytes::Bytes;
use mail_core::peer_messages::Query;
use model::codec;
use serde::{Deserialize, Serialize};

/// A question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Question {
    /// The counts of a day for the domains of a slice, a [`super::tables::Day`].
    Counts {
        /// The day.
        day: u64,
        /// The slice.
        slice: u64,
    },
    /// The latest reports of other hosts, as a list of the node's `Arrival`s.
    Received {
        /// Only those on this domain.
        domain: Option<String>,
    },
}

impl Question {
    /// As it is sent.
    pub fn encode(&self) -> Bytes {
        codec::encode_as(Query::Reports.tag(), self).into()
    }

    /// Reads one.
    ///
    /// # Errors
    /// When it is another kind of question, in words.
    pub fn decode(question: &[u8]) -> Result<Question, String> {
        codec::decode_as(Query::Reports.tag(), question).map_err(|error| error.to_string())
    }
}
