//! The global script `before` on its own: what it says of a message that is about to be forwarded, and what it may do
//! with spam. Stores nothing, and blocks on what it reads.

use super::decision::Filters;
use super::owner::special_use;
use super::refusal::refusal;
use crate::recipients::LocalTarget;
use model::mailbox::name::SEPARATOR;
use model::mailbox::row::SpecialUse;
use model::{MessageId, Read, UnixMillis};
use protocols_base::mime::ReadAt;
use protocols_sieve::{Action, Mailbox, Script, run_all};
use protocols_smtp::{Mail, Reply};
use std::io;

/// The decision of the script.
#[derive(Clone, Debug, PartialEq)]
pub enum Ruling {
    /// The message goes on to the inbox, or another folder for good mail.
    Keeps,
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
        for action in run_all(&[before], &occasion, source, &mut owner)?.actions {
            match action {
                Action::Reject(rejection) => return Ok(Ruling::Rejects(refusal(&rejection.reason))),
                Action::Store(store) if is_unwanted(&store.mailbox) => {}
                Action::Store(_) => return Ok(Ruling::Keeps),
                Action::Redirect(_) | Action::Send(_) => {}
            }
        }
        Ok(Ruling::Stops)
    }
}

/// A `before` that does not ask about spam only means to sort good mail. So spam stays in `junk`, wherever that script
/// files it, but for Trash.
pub(super) fn keep_in_junk(actions: &mut [Action], junk: &str) {
    for action in actions {
        if let Action::Store(store) = action
            && store.origin.script == 0
            && !is_unwanted(&store.mailbox)
        {
            store.mailbox = Mailbox::named(junk);
        }
    }
}

/// Whether a copy goes to another folder than Junk or Trash, and is not marked as deleted.
pub(super) fn keeps(actions: &[Action]) -> bool {
    let is_deleted = |flags: &[String]| flags.iter().any(|flag| flag.eq_ignore_ascii_case("\\Deleted"));
    actions
        .iter()
        .any(|action| matches!(action, Action::Store(it) if !is_unwanted(&it.mailbox) && !is_deleted(&it.flags)))
}

/// Whether it is Junk or Trash, or below one.
fn is_unwanted(mailbox: &Mailbox) -> bool {
    let top = mailbox.name.split(SEPARATOR).next().unwrap_or_default();
    let role = mailbox.special_use.as_deref().and_then(special_use).or_else(|| SpecialUse::named(top));
    matches!(role, Some(SpecialUse::Junk | SpecialUse::Trash))
}
