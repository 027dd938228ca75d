//! Pairs each negative reply with the sender and recipients that it refuses. It sees every command line and every
//! reply, so no check has to report its own refusals.

use super::super::reply::Reply;
use crate::limits::smtp::REFUSED_PATH_BYTES_MAX;
use protocols_base::address::Address;
use std::collections::VecDeque;

/// What a reply refuses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// The connection, or HELO, EHLO or LHLO.
    Connection,
    /// MAIL.
    Sender,
    /// RCPT.
    Recipient,
    /// DATA or BDAT, or an open transaction when the server closes the connection.
    Message,
}

/// A 4xx or 5xx reply that keeps mail out. Commands that fail only because an earlier one was refused cause none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    /// What was refused.
    pub stage: Stage,
    /// Empty for the null sender and before MAIL. It may be malformed, as may the recipients.
    pub sender: String,
    /// Those that the reply is about.
    pub recipients: Vec<String>,
    /// The reply.
    pub reply: Reply,
}

impl Refusal {
    /// A reply in place of the greeting.
    pub fn of_connection(reply: Reply) -> Refusal {
        Refusal { stage: Stage::Connection, sender: String::new(), recipients: Vec::new(), reply }
    }
}

/// The envelope as the client wrote it.
#[derive(Default)]
pub(super) struct Tracker {
    /// The command that has no final reply yet, and its path.
    stage: Option<Stage>,
    path: String,
    sender: Option<String>,
    recipients: VecDeque<String>,
    is_per_recipient: bool,
}

impl Tracker {
    /// `input` begins with a command line, which may be malformed.
    pub(super) fn command(&mut self, input: &[u8], in_transaction: bool) {
        if !in_transaction {
            *self = Tracker::default();
        }
        let verb = input.first_chunk::<4>().map(|verb| verb.map(|octet| octet.to_ascii_uppercase()));
        self.stage = match verb.as_ref() {
            Some(b"HELO" | b"EHLO" | b"LHLO") => Some(Stage::Connection),
            Some(b"MAIL") => Some(Stage::Sender),
            Some(b"RCPT") if self.sender.is_some() => Some(Stage::Recipient),
            Some(b"DATA" | b"BDAT") if !self.recipients.is_empty() => Some(Stage::Message),
            _ => None,
        };
        if matches!(self.stage, Some(Stage::Sender | Stage::Recipient)) {
            self.path = path(input);
        }
    }

    /// The next replies are for one recipient each (RFC 2033 section 4.2).
    pub(super) fn expect_reply_per_recipient(&mut self) {
        self.is_per_recipient = true;
    }

    /// What a reply refuses, if anything.
    pub(super) fn reply(&mut self, reply: &Reply, in_transaction: bool) -> Option<Refusal> {
        if reply.code() == 354 {
            return None;
        }
        let ends_transaction = reply.code() == 421 && in_transaction && !self.recipients.is_empty();
        let stage = self.stage.take().or(ends_transaction.then_some(Stage::Message))?;
        let mut path = std::mem::take(&mut self.path);
        if self.is_per_recipient {
            path = self.recipients.pop_front()?;
            self.stage = Some(stage);
        }
        if reply.is_positive() {
            match stage {
                Stage::Sender => self.sender = Some(path),
                Stage::Recipient => self.recipients.push_back(path),
                Stage::Connection | Stage::Message => {}
            }
            return None;
        }
        let sender = if stage == Stage::Sender { &path } else { self.sender.as_deref().unwrap_or_default() };
        let recipients = match stage {
            Stage::Connection | Stage::Sender => Vec::new(),
            Stage::Message if !self.is_per_recipient => self.recipients.iter().map(|to| normalised(to)).collect(),
            Stage::Recipient | Stage::Message => vec![normalised(&path)],
        };
        Some(Refusal { stage, sender: normalised(sender), recipients, reply: reply.clone() })
    }
}

/// The path of MAIL or RCPT, without angle brackets and parameters.
fn path(input: &[u8]) -> String {
    let input = input.get(..REFUSED_PATH_BYTES_MAX).unwrap_or(input);
    let line = String::from_utf8_lossy(input.split(|octet| b"\r\n".contains(octet)).next().unwrap_or_default());
    let argument = line.split_once(':').unwrap_or_default().1;
    let path = match argument.split_once('<') {
        Some((_, rest)) => rest.split('>').next().and_then(|inner| inner.rsplit('<').next()),
        None => argument.split_whitespace().next(),
    };
    path.unwrap_or_default().trim().to_owned()
}

fn normalised(path: &str) -> String {
    Address::parse(path).map_or_else(|_| path.to_owned(), |address| address.to_string())
}
