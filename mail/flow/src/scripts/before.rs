//! What the global script `before` alone says of a message that is about to be forwarded. Changes nothing, and blocks
//! on what it reads.

use super::decision::Filters;
use super::owner::special_use;
use super::refusal::refusal;
use crate::recipients::LocalTarget;
use model::mailbox::name::INBOX;
use model::mailbox::row::SpecialUse;
use model::{MessageId, Read, UnixMillis};
use protocols::mime::ReadAt;
use protocols::sieve::{Action, Mailbox, Script, run_all};
use protocols::smtp::{Mail, Reply};
use std::io;

/// The decision of the script.
#[derive(Clone, Debug, PartialEq)]
pub enum Ruling {
    /// The message goes on to the inbox.
    Keeps,
    /// It goes into another folder for good mail.
    Files,
    /// It is discarded, redirected, or filed in Junk or Trash.
    Stops,
    Rejects(Reply),
}

impl Filters {
    /// Runs `before` for a target. A script that fails keeps the message.
    ///
    /// # Errors
    /// When the message or a row cannot be read.
    pub fn ruling(
        &self,
        before: &Script,
        (rows, target): (&dyn Read, &LocalTarget),
        message: (MessageId, &Mail),
        source: (&mut dyn ReadAt, u64),
        now: UnixMillis,
    ) -> io::Result<Ruling> {
        let (mut owner, occasion) = self.surroundings(rows, message, target, now);
        let mut ruling = Ruling::Stops;
        for action in run_all(&[before], &occasion, source, &mut owner)?.actions {
            match action {
                Action::Reject(rejection) => return Ok(Ruling::Rejects(refusal(&rejection.reason))),
                Action::Store(store) if is_unwanted(&store.mailbox) => {}
                Action::Store(store) if store.mailbox.name.eq_ignore_ascii_case(INBOX) => return Ok(Ruling::Keeps),
                Action::Store(_) => ruling = Ruling::Files,
                Action::Redirect(_) | Action::Send(_) => {}
            }
        }
        Ok(ruling)
    }
}

fn is_unwanted(mailbox: &Mailbox) -> bool {
    let role = mailbox.special_use.as_deref().and_then(special_use).or_else(|| SpecialUse::named(&mailbox.name));
    matches!(role, Some(SpecialUse::Junk | SpecialUse::Trash))
}
