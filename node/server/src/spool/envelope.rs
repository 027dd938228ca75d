//! The format of a spool file: a line that names the format, the file and its owner, the envelope as a line of JSON,
//! and the message.

use crate::limits::spool::{ADDRESS_BYTES_MAX, FULL_NAME_CHARACTERS_MAX, RECIPIENTS_MAX};
use data_encoding::HEXLOWER;
use protocols_smtp::limits::smtp::ENVELOPE_ID_BYTES_MAX;
use protocols_smtp::{Notify, Return, xtext};
use ring::rand::{SecureRandom, SystemRandom};
use serde::{Deserialize, Serialize};
use std::io;

/// For the owner, and through the directory's group for the node.
pub(super) const FILE_MODE: u32 = 0o640;

/// What `sendmail` was told about a message. The fields are those of [`super::Spooled`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// `None` is the null sender.
    pub sender: Option<String>,
    /// They may lack a domain.
    pub recipients: Vec<String>,
    /// For a missing From field.
    pub full_name: Option<String>,
    /// The value of NOTIFY (RFC 3461).
    pub notify: Option<String>,
    /// The value of RET.
    pub ret: Option<String>,
    /// The value of ENVID, as xtext.
    pub envelope_id: Option<String>,
}

impl Envelope {
    /// Both ends check, because a user can write a file without `sendmail`.
    pub(super) fn check(&self) -> Result<(), String> {
        let has_control = |text: &str| text.chars().any(char::is_control);
        let is_bad_address = |text: &String| text.is_empty() || text.len() > ADDRESS_BYTES_MAX || has_control(text);
        let is_bad_name = |name: &str| name.chars().count() > FULL_NAME_CHARACTERS_MAX || has_control(name);
        let is_id = |id: &str| {
            (1..=ENVELOPE_ID_BYTES_MAX).contains(&id.len()) && xtext::decode(id).is_some_and(|id| id.is_ascii())
        };
        if self.recipients.is_empty() {
            Err("no recipients".to_owned())
        } else if self.recipients.len() > RECIPIENTS_MAX {
            Err(format!("too many recipients (limit: {RECIPIENTS_MAX} per message)"))
        } else if self.recipients.iter().chain(&self.sender).any(is_bad_address) {
            Err(format!(
                "an address is empty, has control characters or is too long (limit: {ADDRESS_BYTES_MAX} bytes)"
            ))
        } else if self.full_name.as_deref().is_some_and(is_bad_name) {
            Err(format!(
                "the name has control characters or is too long (limit: {FULL_NAME_CHARACTERS_MAX} characters)"
            ))
        } else if self.notify.as_deref().is_some_and(|value| Notify::parse(value).is_none())
            || self.ret.as_deref().is_some_and(|value| Return::parse(value).is_none())
            || self.envelope_id.as_deref().is_some_and(|id| !is_id(id))
        {
            Err("NOTIFY, RET or ENVID is not valid".to_owned())
        } else {
            Ok(())
        }
    }
}

/// Ties the content to name and owner, so that a file that somebody wrote for another purpose is not sent as theirs.
pub(super) fn first_line(name: &str, uid: u32) -> String {
    format!("mailnode-spool 1 {name} {uid}\n")
}

/// A name that other users cannot guess. They can reach a file only by its name.
pub(super) fn random_name() -> io::Result<String> {
    let mut id = [0; 16];
    SystemRandom::new().fill(&mut id).map_err(|_| io::Error::other("the system gives no random bytes"))?;
    Ok(HEXLOWER.encode(&id))
}
