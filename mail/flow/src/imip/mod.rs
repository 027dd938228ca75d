//! Applies scheduling mail (iMIP, RFC 6047) to calendars. Delivery and the queue call it, so it imports neither.
//! `protocols_dav::schedule` decides what a message changes; this module finds the message and proves its author.

mod author;
mod failure;
mod message;
mod outcome;
mod own_reply;
mod pass_on;
mod receive;

pub use author::authenticated_sender;
pub(crate) use message::Scheduling;
pub(crate) use outcome::Outcome;
pub(crate) use receive::Recipient;

use crate::limits::dav::PASSED_ON_REPLIES_MAX;
use failure::Deferrals;
use mail_core::directory::Directory;
use mail_mailbox::Mailboxes;
use mail_mailbox::contacts::ContactIndex;
use message::Ordinary;
use std::sync::Arc;
use tokio::sync::Semaphore;

/// The calendars of all accounts, as mail reaches them.
pub struct Calendars {
    mailboxes: Mailboxes,
    directory: Directory,
    hostname: String,
    contacts: ContactIndex,
    ordinary: Ordinary,
    deferrals: Deferrals,
    passing_on: Arc<Semaphore>,
}

impl Calendars {
    /// `hostname` is this node's, and `contacts` the index that Sieve and the spam filter use.
    pub fn new(mailboxes: Mailboxes, directory: Directory, hostname: String, contacts: ContactIndex) -> Calendars {
        let (ordinary, passing_on) = (Ordinary::default(), Arc::new(Semaphore::new(PASSED_ON_REPLIES_MAX)));
        Calendars { mailboxes, directory, hostname, contacts, ordinary, deferrals: Deferrals::default(), passing_on }
    }
}
