//! `mailboxexists` (RFC 5490), `mailboxidexists` (RFC 9042) and `specialuse_exists` (RFC 8579).

use crate::account::Account;
use crate::compile::{Entry, Template};
use crate::extension::Extension;
use crate::run::{Halt, Run, Test};
use std::io;

/// What an answer of the account costs.
pub(super) const LOOKUP_WORK: usize = 20_000;

pub(super) const MAILBOX_EXISTS: Entry<dyn Test> = Entry {
    name: "mailboxexists",
    needs: Some(Extension::Mailbox),
    compile: |call| {
        let wanted = call.list("names of mailboxes")?;
        Ok(Box::new(Exists { mailbox: None, wanted, ask: |account, _, name| account.has_mailbox(name) }))
    },
};

pub(super) const MAILBOX_ID_EXISTS: Entry<dyn Test> = Entry {
    name: "mailboxidexists",
    needs: Some(Extension::MailboxId),
    compile: |call| {
        let wanted = call.list("ids of mailboxes")?;
        Ok(Box::new(Exists { mailbox: None, wanted, ask: |account, _, id| account.has_mailbox_id(id) }))
    },
};

pub(super) const SPECIAL_USE_EXISTS: Entry<dyn Test> = Entry {
    name: "specialuse_exists",
    needs: Some(Extension::SpecialUse),
    compile: |call| {
        let mailbox = if call.left() > 1 { Some(call.text("the name of a mailbox")?) } else { None };
        let wanted = call.list("special uses such as \"\\\\Junk\"")?;
        Ok(Box::new(Exists { mailbox, wanted, ask: |account, mailbox, use_| account.has_special_use(mailbox, use_) }))
    },
};

/// Asks the account for one of the things in a list.
type Question = fn(&mut dyn Account, Option<&str>, &str) -> io::Result<bool>;

#[derive(Debug)]
struct Exists {
    mailbox: Option<Template>,
    /// All of them must be there.
    wanted: Vec<Template>,
    ask: Question,
}

impl Test for Exists {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let mailbox = self.mailbox.as_ref().map(|mailbox| run.text(mailbox)).transpose()?;
        for wanted in run.texts(&self.wanted)? {
            run.spend(LOOKUP_WORK)?;
            if !(self.ask)(run.account, mailbox.as_deref(), &wanted)? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
