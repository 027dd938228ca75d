//! Gathers what a script decides, and how its actions go together (RFC 5228 section 2.10).

use super::{Halt, Run};
use crate::error::Conflict;
use crate::limits::sieve::ACTIONS_MAX;
use crate::new_mail::{NewMail, Purpose};
use crate::outcome::{Action, Duplicate, Mailbox, Note, Outcome, Redirect, Rejection, Store};

#[derive(Debug, Default)]
pub(super) struct Results {
    actions: Vec<Action>,
    duplicates: Vec<Duplicate>,
    /// Whether an action has taken the place of the implicit keep (RFC 5228 section 2.10.2).
    is_keep_cancelled: bool,
    has_vacation: bool,
    /// Whether a redirect or rejection was skipped, so that the message must be stored somewhere.
    has_suspended: bool,
}

impl Results {
    pub(super) fn is_keep_cancelled(&self) -> bool {
        self.is_keep_cancelled
    }

    pub(super) fn outcome(self, notes: Vec<Note>) -> Outcome {
        Outcome { actions: self.actions, duplicates: self.duplicates, error: None, notes }
    }

    fn sent(&self) -> impl Iterator<Item = &NewMail> {
        self.actions.iter().filter_map(|action| match action {
            Action::Send(mail) => Some(&**mail),
            _ => None,
        })
    }

    fn add(&mut self, action: Action) -> Result<(), Halt> {
        let is_counted = |action: &Action| !matches!(action, Action::Redirect(_));
        if is_counted(&action) && self.actions.iter().filter(|other| is_counted(other)).count() >= ACTIONS_MAX {
            return Err(Conflict::Actions.into());
        }
        // RFC 5429 section 2.4: a message is either refused or taken.
        let is_reject = |action: &Action| matches!(action, Action::Reject(_));
        let is_notice = |action: &Action| matches!(action, Action::Send(mail) if mail.purpose == Purpose::Notification);
        let conflicts = match is_reject(&action) {
            true => self.actions.iter().any(|other| !is_notice(other)),
            false => !is_notice(&action) && self.actions.iter().any(is_reject),
        };
        if conflicts {
            return Err(Conflict::Reject.into());
        }
        self.actions.push(action);
        Ok(())
    }
}

impl Run<'_> {
    /// The message is not kept if nothing else happens.
    pub(crate) fn cancel_keep(&mut self) {
        self.results.is_keep_cancelled = true;
    }

    /// What happens to a message that the script did nothing about.
    pub(super) fn keep_implicitly(&mut self) -> Result<(), Halt> {
        let is_stored = || self.results.actions.iter().any(|action| matches!(action, Action::Store(_)));
        if self.results.is_keep_cancelled && (!self.results.has_suspended || is_stored()) {
            return Ok(());
        }
        self.store(Mailbox::named(&self.occasion.mailbox), self.flags.clone())
    }

    /// Stores the message as it is now. In a mailbox that has it already, the last flags win (RFC 5232 section 3).
    pub(crate) fn store(&mut self, mailbox: Mailbox, flags: Vec<String>) -> Result<(), Halt> {
        self.naming.deliveries += 1;
        let stored = self.results.actions.iter_mut().find_map(|action| match action {
            Action::Store(store) if store.mailbox.is_same(&mailbox) => Some(store),
            _ => None,
        });
        if let Some(store) = stored {
            store.flags = flags;
            store.mailbox.create |= mailbox.create;
            return Ok(());
        }
        let edited = self.mail.edited();
        self.results.add(Action::Store(Store { mailbox, flags, edited, origin: self.origin() }))
    }

    /// Sends the message on, once to each address.
    pub(crate) fn redirect(&mut self, redirect: Redirect) -> Result<(), Halt> {
        self.naming.deliveries += 1;
        if self.is_suspended(Some(&redirect.address))? {
            self.results.has_suspended = true;
            return Ok(());
        }
        let addresses = || {
            self.results.actions.iter().filter_map(|action| match action {
                Action::Redirect(redirect) => Some(&redirect.address),
                _ => None,
            })
        };
        if addresses().any(|address| *address == redirect.address) {
            return Ok(());
        }
        let redirects_max = self.account.redirects_max();
        if addresses().count() >= redirects_max {
            return Err(Conflict::Redirects(redirects_max).into());
        }
        self.results.add(Action::Redirect(redirect))
    }

    pub(crate) fn reject(&mut self, rejection: Rejection) -> Result<(), Halt> {
        if self.is_suspended(None)? {
            self.results.has_suspended = true;
            return Ok(());
        }
        self.results.add(Action::Reject(rejection))
    }

    /// Sends a new message. Nobody is notified of the same twice (RFC 5436 section 2.7).
    pub(crate) fn send(&mut self, mail: NewMail) -> Result<(), Halt> {
        let is_same = |other: &NewMail| other.recipients == mail.recipients && other.subject == mail.subject;
        let is_sent = mail.purpose == Purpose::Notification && self.results.sent().any(is_same);
        if is_sent { Ok(()) } else { self.results.add(Action::Send(Box::new(mail))) }
    }

    /// How many messages the script has sent.
    pub(crate) fn sent_count(&self) -> usize {
        self.results.sent().count()
    }

    /// RFC 5230 section 4.7: a script answers once.
    pub(crate) fn begin_vacation(&mut self) -> Result<(), Halt> {
        if std::mem::replace(&mut self.results.has_vacation, true) {
            return Err(Conflict::Vacations.into());
        }
        Ok(())
    }

    /// Remembers something once the run has succeeded.
    pub(crate) fn remember(&mut self, duplicate: Duplicate) {
        self.results.duplicates.retain(|known| known.key != duplicate.key);
        if self.results.duplicates.len() < ACTIONS_MAX {
            self.results.duplicates.push(duplicate);
        }
    }
}
