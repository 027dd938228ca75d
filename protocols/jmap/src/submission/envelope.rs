//! The envelope of a submission: as the client gives it, or out of the Email's header (RFC 8621 section 7).

use crate::error::SetError;
use crate::limits::jmap::{ENVELOPE_ID_BYTES_MAX, HOLD_SECONDS_MAX, UNDO_SECONDS_MAX};
use chrono::DateTime;
use model::UnixMillis;
use model::limits::RECIPIENTS_MAX;
use protocols_base::address::Address;
use protocols_base::mime::Envelope as Header;
use protocols_smtp::{Mail, Notify, Recipient, Return};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// As clients see it.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Envelope {
    pub mail_from: Person,
    pub rcpt_to: Vec<Person>,
}

/// An address with parameters of ESMTP.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Person {
    pub email: String,
    #[serde(default)]
    pub parameters: Option<BTreeMap<String, Option<String>>>,
}

/// What an envelope says in the words of SMTP.
pub struct Read {
    pub mail: Mail,
    pub recipients: Vec<Recipient>,
    pub send_at: UnixMillis,
    /// Held until a time that the sender chose, and not only for "Undo".
    pub is_scheduled: bool,
}

fn invalid(text: &str) -> SetError {
    SetError::invalid_properties(["envelope"], text)
}

fn hold_limit() -> String {
    format!("at most {HOLD_SECONDS_MAX} seconds (maxDelayedSend)")
}

impl Envelope {
    /// The people of a header, each once.
    pub fn of(header: &Header, from: &str) -> Envelope {
        let (mut seen, mut rcpt_to) = (BTreeSet::new(), Vec::new());
        for person in header.to.iter().chain(&header.cc).chain(&header.bcc) {
            if let Some(email) = person.address().filter(|email| seen.insert(email.to_lowercase())) {
                rcpt_to.push(Person { email, parameters: None });
            }
        }
        Envelope { mail_from: Person { email: from.to_owned(), parameters: None }, rcpt_to }
    }

    /// Reads addresses and parameters.
    pub fn read(&self, now: UnixMillis) -> Result<Read, SetError> {
        if self.rcpt_to.is_empty() {
            return Err(SetError::new("noRecipients", "the message has no recipients"));
        }
        if self.rcpt_to.len() > RECIPIENTS_MAX {
            let error =
                SetError::new("tooManyRecipients", format!("a message is limited to {RECIPIENTS_MAX} recipients"));
            return Err(error.with("maxRecipients", json!(RECIPIENTS_MAX)));
        }
        let mut bad = Vec::new();
        let mut recipients = Vec::new();
        for person in &self.rcpt_to {
            match Address::parse(&person.email) {
                Ok(address) => recipients.push(Recipient { notify: notify(person)?, ..Recipient::new(address) }),
                Err(_) => bad.push(person.email.clone()),
            }
        }
        if !bad.is_empty() {
            let error = SetError::new("invalidRecipients", "invalid recipient addresses");
            return Err(error.with("invalidRecipients", json!(bad)));
        }
        let sender = Address::parse(&self.mail_from.email).map_err(|_| invalid("invalid sender address"))?;
        let mail = Mail { sender: Some(sender), ..Mail::default() };
        let mut read = Read { mail, recipients, send_at: now, is_scheduled: false };
        for (name, value) in self.mail_from.parameters.iter().flatten() {
            read.take(&name.to_ascii_uppercase(), value.as_deref(), now)?;
        }
        Ok(read)
    }
}

impl Read {
    fn take(&mut self, name: &str, value: Option<&str>, now: UnixMillis) -> Result<(), SetError> {
        match (name, value) {
            // RFC 4865 section 4.
            ("HOLDFOR", Some(seconds)) => {
                let seconds = seconds.parse::<u64>().ok().filter(|seconds| *seconds <= HOLD_SECONDS_MAX);
                self.send_at = now
                    + 1_000
                        * seconds.ok_or_else(|| invalid(&format!("HOLDFOR must be a number of {}", hold_limit())))?;
                self.is_scheduled = self.send_at > now + 1_000 * UNDO_SECONDS_MAX;
            }
            ("HOLDUNTIL", Some(date)) => {
                let date = DateTime::parse_from_rfc3339(date)
                    .ok()
                    .and_then(|date| u64::try_from(date.timestamp_millis()).ok());
                let date = date.filter(|date| *date <= now + 1_000 * HOLD_SECONDS_MAX);
                self.send_at =
                    date.ok_or_else(|| invalid(&format!("HOLDUNTIL must be a date in {}", hold_limit())))?.max(now);
                self.is_scheduled = self.send_at > now;
            }
            ("RET", Some("FULL")) => self.mail.ret = Some(Return::Full),
            ("RET", Some("HDRS")) => self.mail.ret = Some(Return::Headers),
            ("ENVID", Some(id)) if id.len() <= ENVELOPE_ID_BYTES_MAX && !id.contains(char::is_control) => {
                self.mail.envelope_id = Some(id.to_owned());
            }
            ("ENVID", _) => return Err(invalid(&format!("ENVID is limited to {ENVELOPE_ID_BYTES_MAX} bytes of text"))),
            ("SIZE" | "BODY" | "SMTPUTF8", _) => {}
            _ => return Err(invalid("unknown sender parameter")),
        }
        Ok(())
    }
}

/// NOTIFY (RFC 3461 section 4.1).
fn notify(person: &Person) -> Result<Option<Notify>, SetError> {
    let mut notify = None;
    for (name, value) in person.parameters.iter().flatten() {
        let words = value.as_deref().unwrap_or_default().to_ascii_uppercase();
        if !name.eq_ignore_ascii_case("NOTIFY") {
            return Err(invalid("unknown recipient parameter"));
        }
        let mut read = Notify::NEVER;
        for word in words.split(',') {
            match word {
                "NEVER" => {}
                "SUCCESS" => read.success = true,
                "FAILURE" => read.failure = true,
                "DELAY" => read.delay = true,
                _ => return Err(invalid("invalid NOTIFY value")),
            }
        }
        notify = Some(read);
    }
    Ok(notify)
}

/// The value of an `envelope` property.
pub fn parse(value: Value) -> Result<Option<Envelope>, SetError> {
    serde_json::from_value(value).map_err(|error| invalid(&error.to_string()))
}
