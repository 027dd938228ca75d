//! The global script `before` on its own: what it says of a message that is about to be forwarded, and what it may do
//! with spam. Stores nothing, and blocks on what it reads.

use super::decision::Filters;
use super::owner::{Owner, special_use};
use super::refusal::refusal;
use crate::recipients::LocalTarget;
use model::mailbox::name::{SEPARATOR, is_within};
use model::mailbox::row::SpecialUse;
use model::mailbox::view;
use model::{MessageId, Read, ReadError, UnixMillis};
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
                Action::Store(store) if is_unwanted(&owner, &store.mailbox).map_err(io::Error::other)? => {}
                Action::Store(_) => return Ok(Ruling::Keeps),
                Action::Redirect(_) | Action::Send(_) => {}
            }
        }
        Ok(Ruling::Stops)
    }
}

/// A `before` that does not ask about spam only means to sort good mail. So spam stays in `junk`, wherever that script
/// files it, but for Trash.
pub(super) fn keep_in_junk(owner: &Owner<'_>, actions: &mut [Action], junk: &str) -> Result<(), ReadError> {
    for action in actions {
        if let Action::Store(store) = action
            && store.origin.script == 0
            && (!is_unwanted(owner, &store.mailbox)? || falls_to_inbox(owner, &store.mailbox)?)
        {
            store.mailbox = Mailbox::named(junk);
        }
    }
    Ok(())
}

fn falls_to_inbox(owner: &Owner<'_>, mailbox: &Mailbox) -> Result<bool, ReadError> {
    Ok(!mailbox.create && owner.folder(mailbox)?.is_none())
}

/// Whether a copy goes to another folder than Junk or Trash, and is not marked as deleted.
pub(super) fn keeps(owner: &Owner<'_>, actions: &[Action]) -> Result<bool, ReadError> {
    for action in actions {
        if let Action::Store(store) = action
            && !store.flags.iter().any(|flag| flag.eq_ignore_ascii_case("\\Deleted"))
            && !is_unwanted(owner, &store.mailbox)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether it is Junk or Trash, or below one. A script may spell it as another server did: `INBOX.Trash.Old`.
fn is_unwanted(owner: &Owner<'_>, mailbox: &Mailbox) -> Result<bool, ReadError> {
    const UNWANTED: [SpecialUse; 2] = [SpecialUse::Junk, SpecialUse::Trash];
    let by_name = |name: &str| SpecialUse::named(name.split(SEPARATOR).next()?);
    let role = mailbox.special_use.as_deref().and_then(special_use).or_else(|| by_name(&mailbox.name));
    if role.is_some_and(|role| UNWANTED.contains(&role)) {
        return Ok(true);
    }

    let name = owner.folder(mailbox)?.map_or_else(|| owner.new_folder(&mailbox.name), Ok)?;
    for role in UNWANTED {
        // An account has no folders before its first message.
        let folder = view::special(owner.rows, owner.account, Some(role))?;
        if folder.map_or_else(|| by_name(&name) == Some(role), |it| is_within(&name, &it.row.name)) {
            return Ok(true);
        }
    }
    Ok(false)
}
