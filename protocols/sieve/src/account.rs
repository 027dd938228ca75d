//! What a script may ask about its surroundings: facts of the delivery, and answers of the account it belongs to.

use crate::limits::sieve::REDIRECTS_DEFAULT;
use protocols_base::address::Address;
use std::io;

/// Facts of one delivery.
#[derive(Clone, Debug)]
pub struct Occasion {
    /// The sender of the envelope; `None` is the null sender.
    pub sender: Option<Address>,
    /// The recipient of the envelope by which the message came to this account.
    pub recipient: Address,
    /// The account's own address.
    pub owner: Address,
    /// Where `keep` puts messages: INBOX, or the mailbox that a sub-address names.
    pub mailbox: String,
    /// The time, in UTC seconds since 1970: the same for the whole run (RFC 5260 section 5).
    pub now: i64,
    /// The server's time zone in minutes east of UTC.
    pub zone_minutes: i16,
    /// This host's name.
    pub hostname: String,
    /// Names the delivery: messages that the script sends have ids made from it, the same ones when it is run again.
    pub id: String,
}

/// Where a script is that another one includes (RFC 6609 section 3.2).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Library {
    /// Among those of the account.
    #[default]
    Personal,
    /// Among those for all accounts.
    Global,
}

/// The account that a script belongs to. Errors are those of its storage: the message must be tried again.
pub trait Account {
    /// Whether there is a mailbox of this name.
    fn has_mailbox(&mut self, name: &str) -> io::Result<bool>;

    /// Whether there is a mailbox with this MAILBOXID (RFC 8474).
    fn has_mailbox_id(&mut self, id: &str) -> io::Result<bool>;

    /// Whether this mailbox, or any when none is named, has a special use such as `\Junk` (RFC 6154).
    fn has_special_use(&mut self, mailbox: Option<&str>, attribute: &str) -> io::Result<bool>;

    /// Whether mail to this address reaches the account.
    fn owns(&mut self, address: &Address) -> io::Result<bool>;

    /// Whether this is a local address whose mail reaches several recipients, as that of a team does.
    fn is_group(&mut self, address: &Address) -> io::Result<bool>;

    /// The owner's display name for a vacation response.
    fn name(&mut self) -> io::Result<Option<String>> {
        Ok(None)
    }

    /// Whether [`super::Duplicate::key`] is remembered, for a test that keeps it so many `seconds`.
    fn is_duplicate(&mut self, key: &[u8; 32], seconds: u64) -> io::Result<bool>;

    /// The value of an annotation of a mailbox, or of the account when none is named (RFC 5464). `entry` is in lower case.
    fn metadata(&mut self, mailbox: Option<&str>, entry: &str) -> io::Result<Option<String>>;

    /// The mail addresses of the owner's contacts.
    fn contacts(&mut self) -> io::Result<Vec<String>>;

    /// The address as a contact has it, if one does. By default it is searched in [`Self::contacts`].
    fn contact(&mut self, address: &str) -> io::Result<Option<String>> {
        Ok(self.contacts()?.into_iter().find(|known| known.eq_ignore_ascii_case(address)))
    }

    /// To how many addresses one run may redirect a message.
    fn redirects_max(&self) -> usize {
        REDIRECTS_DEFAULT
    }

    /// Whether a redirect, notification or reply to this address is to be skipped. `None` stands for a rejection, whose
    /// text goes to whoever has connected. `script` is as in [`super::Origin`];
    /// `is_personal` says that the command runs within a script that was included from [`Library::Personal`].
    fn is_suspended(&mut self, _to: Option<&Address>, _script: usize, _is_personal: bool) -> io::Result<bool> {
        Ok(false)
    }

    /// The text of another script.
    fn script(&mut self, library: Library, name: &str) -> io::Result<Option<Vec<u8>>>;
}
