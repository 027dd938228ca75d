//! What a run decided. The caller carries it out.

use super::new_mail::NewMail;
use chrono::{DateTime, SecondsFormat};
use model::mailbox::name::canonical;
use model::queue::deliver_by::{ByMode, DeliverBy};
use protocols_base::address::Address;
use protocols_smtp::{Notify, Return};
use std::borrow::Cow;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

/// The result of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outcome {
    /// What to do, in order. Without any the message is discarded.
    pub actions: Vec<Action>,
    /// What to remember for later runs, once the actions are done.
    pub duplicates: Vec<Duplicate>,
    /// Why the script ended early. The actions are then the implicit keep alone (RFC 5228 section 2.10.6).
    pub error: Option<RunError>,
    /// What the owner may want to know of the run.
    pub notes: Vec<Note>,
}

impl Outcome {
    /// The implicit keep alone, of the message as it came (RFC 5293 section 7).
    pub fn failed(mailbox: &str, error: RunError) -> Outcome {
        let origin = Origin { script: error.script, line: error.line };
        let store = Store { mailbox: Mailbox::named(mailbox), flags: Vec::new(), edited: None, origin };
        Outcome { actions: vec![Action::Store(store)], error: Some(error), ..Outcome::default() }
    }
}

/// The command that an action comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    /// As in [`RunError`].
    pub script: usize,
    /// As in [`RunError`].
    pub line: u32,
}

impl Origin {
    /// An error of this command.
    pub fn error(self, text: String) -> RunError {
        RunError { script: self.script, line: self.line, text }
    }
}

/// An error that ended a run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {text}")]
pub struct RunError {
    /// The script, counted from 0, of those that were to run.
    pub script: usize,
    /// The line in it.
    pub line: u32,
    /// A sentence for the script's author.
    pub text: String,
}

/// Something to do with the message.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// Put it into a mailbox.
    Store(Store),
    /// Send it on.
    Redirect(Redirect),
    /// Refuse it.
    Reject(Rejection),
    /// Send a new message.
    Send(Box<NewMail>),
}

/// A copy of a message for a mailbox.
#[derive(Clone, Debug, PartialEq)]
pub struct Store {
    /// Where.
    pub mailbox: Mailbox,
    /// System flags and keywords by name, each once.
    pub flags: Vec<String>,
    /// The message as the script changed it; `None` when it is as it came.
    pub edited: Option<Arc<Edited>>,
    /// The command.
    pub origin: Origin,
}

/// A mailbox, as a script names it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mailbox {
    /// Its name.
    pub name: String,
    /// Whether to make it when it is not there (RFC 5490 section 3.2).
    pub create: bool,
    /// A mailbox of this special use comes first (RFC 8579 section 4).
    pub special_use: Option<String>,
    /// The mailbox with this MAILBOXID comes first (RFC 9042 section 4).
    pub id: Option<String>,
}

/// A message that a script has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edited {
    /// The whole header section with the blank line that ends it.
    pub header: Vec<u8>,
    /// What follows.
    pub body: Vec<Piece>,
}

/// A piece of a message that a script has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Piece {
    /// Octets of the message as it came, from its start.
    Original(Range<u64>),
    /// New ones.
    New(Arc<[u8]>),
}

/// The message for somebody else.
#[derive(Clone, Debug, PartialEq)]
pub struct Redirect {
    /// Whom.
    pub address: Address,
    /// As in [`Store`].
    pub edited: Option<Arc<Edited>>,
    /// When to report (RFC 6009 section 6). With this or `ret`, reports go to the owner of the script.
    pub notify: Option<Notify>,
    /// How much a report of a failure brings back.
    pub ret: Option<Return>,
    /// Until when it is to be delivered (RFC 6009 section 7). Reports go to the owner of the script then, too.
    pub deliver_by: Option<DeliverBy>,
    /// The command.
    pub origin: Origin,
}

/// A refusal (RFC 5429).
#[derive(Clone, Debug, PartialEq)]
pub struct Rejection {
    /// What the sender reads.
    pub reason: String,
    /// To send instead of an SMTP reply, which cannot keep a reason that is not ASCII. Never for `ereject`.
    pub notice: Option<Box<NewMail>>,
}

/// Something by which a later message is known as a duplicate (RFC 7352).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Duplicate {
    /// A hash of handle and unique id.
    pub key: [u8; 32],
    /// For how long it counts.
    pub seconds: u64,
    /// Whether the time begins anew when it is remembered already.
    pub renews: bool,
}

/// A remark about a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The included script it is about.
    pub script: Option<String>,
    /// The line in it.
    pub line: u32,
    /// A sentence.
    pub text: Cow<'static, str>,
}

impl Mailbox {
    /// The mailbox of this name.
    pub fn named(name: &str) -> Mailbox {
        Mailbox { name: name.to_owned(), create: false, special_use: None, id: None }
    }

    /// Whether both are the same one, as far as names tell.
    pub(super) fn is_same(&self, other: &Mailbox) -> bool {
        canonical(&self.name) == canonical(&other.name) && self.special_use == other.special_use && self.id == other.id
    }
}

impl fmt::Display for Mailbox {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(special_use) = &self.special_use {
            write!(formatter, "the mailbox for {special_use}, else ")?;
        }
        if let Some(id) = &self.id {
            write!(formatter, "the mailbox with the id {id:?}, else ")?;
        }
        write!(formatter, "{:?}{}", self.name, if self.create { ", created if missing" } else { "" })
    }
}

/// What a time means, in words.
fn limit(by: &DeliverBy) -> String {
    let at = i64::try_from(by.at).ok().and_then(DateTime::from_timestamp_millis).unwrap_or_default();
    let mode = if by.mode == ByMode::Return { "returned" } else { "reported" };
    let trace = if by.trace { ", traced" } else { "" };
    format!("{mode} if it is not delivered by {}{trace}", at.to_rfc3339_opts(SecondsFormat::Secs, true))
}

/// One line for the owner of the script.
impl fmt::Display for Action {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let edited = |edited: &Option<Arc<Edited>>| match edited {
            None => "",
            Some(edited) if edited.body.iter().any(|piece| matches!(piece, Piece::New(_))) => " with a modified body",
            Some(_) => " with a modified header",
        };
        match self {
            Action::Store(store) => {
                write!(formatter, "store in {}{}", store.mailbox, edited(&store.edited))?;
                if store.flags.is_empty() { Ok(()) } else { write!(formatter, " with flags {}", store.flags.join(" ")) }
            }
            Action::Redirect(redirect) => {
                write!(formatter, "redirect to {}{}", redirect.address, edited(&redirect.edited))?;
                redirect.notify.iter().try_for_each(|notify| write!(formatter, ", notify {notify}"))?;
                redirect.ret.iter().try_for_each(|ret| write!(formatter, ", return {}", ret.keyword()))?;
                redirect.deliver_by.iter().try_for_each(|by| write!(formatter, ", {}", limit(by)))
            }
            Action::Reject(rejection) => write!(formatter, "reject: {:?}", rejection.reason),
            Action::Send(mail) => write!(formatter, "{mail}"),
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(script) = &self.script {
            write!(formatter, "{script}, ")?;
        }
        write!(formatter, "line {}: {}", self.line, self.text)
    }
}
