//! The contract between JMAP's methods and whatever holds the mail.

use super::contacts::QueryCache;
use super::email::index::EmailIndex;
use super::error::SetError;
use super::guest::Guest;
use super::own_address::{AddressKind, OwnAddress};
use model::directory::quota::Quota;
use model::mailbox::email::EmailId;
use model::mailbox::lookup::Email;
use model::mailbox::sharing::{Grantee, Rights};
use model::{AccountId, BodyHash, FolderId, Read, ReadError, UnixMillis};
use protocols_base::concealment::Concealment;
use protocols_base::mime::{Digest, ReadAt, preview};
use protocols_base::retention::Defaults;
use protocols_base::store::Indexed;
use protocols_dav::directory::Colleague;
use protocols_smtp::{Mail, Recipient};
use std::io;
use std::sync::Arc;
use words::Condition;

/// A set of Emails.
type Emails = Box<dyn Fn(EmailId) -> bool + Send + Sync>;

/// What the index of attached documents answers to a condition.
pub struct Documents {
    /// Those with a document that has the words.
    pub has: Emails,
    /// Those whose documents, if they have any, are not indexed yet; `None` if any Email may be among them.
    pub lacks: Option<Emails>,
}

/// One account in one state. Everything it answers within a call belongs to this state.
pub trait Store {
    /// Whose.
    fn account(&self) -> AccountId;

    /// Who owns it, and where it is.
    fn owner(&self) -> &Owner;

    /// The user's access, if the account is another's. [`Self::rows`] is not limited to it; [`Self::emails`] is.
    fn guest(&self) -> Option<&Guest> {
        None
    }

    /// The own account of a guest.
    fn home(&self) -> Option<&dyn Store> {
        None
    }

    /// The existing account or group that an identifier of an ACL names.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn grantee(&self, _identifier: &str) -> Result<Option<Grantee>, ReadError> {
        Ok(None)
    }

    /// The reverse of [`Self::grantee`]; `None` for an account that was removed.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn identifier(&self, _grantee: &Grantee) -> Result<Option<String>, ReadError> {
        Ok(None)
    }

    /// The rows of its shard.
    fn rows(&self) -> &dyn Read;

    /// Every Email of the account, as far as lists are made of it.
    ///
    /// # Errors
    /// When rows cannot be read.
    fn emails(&self) -> Result<Arc<EmailIndex>, ReadError>;

    /// Where results of ContactCard/query are kept between pages.
    fn contact_queries(&self) -> Option<&QueryCache> {
        None
    }

    /// What the full-text index answers to a condition; `None` when it cannot help, and messages have to be read.
    fn search(&self, _condition: &Condition) -> Option<Indexed> {
        None
    }

    /// `None` if attached documents are not searched.
    fn search_documents(&self, _condition: &Condition) -> Option<Documents> {
        None
    }

    /// The indexed documents of these Emails that have the words, each by the index of its part.
    fn matching_documents(&self, _condition: &Condition, _emails: &[EmailId]) -> Vec<(EmailId, u32)> {
        Vec::new()
    }

    /// Envelope and structure of a message.
    ///
    /// # Errors
    /// When its bytes are not here and cannot be fetched now.
    fn digest(&self, email: &Email) -> io::Result<Digest>;

    /// Bytes that rows name.
    ///
    /// # Errors
    /// As [`Self::digest`].
    fn bytes(&self, hash: BodyHash, size: u64) -> io::Result<Box<dyn ReadAt + '_>>;

    /// The bytes of a message.
    ///
    /// # Errors
    /// As [`Self::digest`].
    fn body(&self, email: &Email) -> io::Result<Box<dyn ReadAt + '_>> {
        self.bytes(email.hash, email.size)
    }

    /// The text that lets a person recognise a message ([`preview`]).
    ///
    /// # Errors
    /// As [`Self::digest`].
    fn preview(&self, email: &Email) -> io::Result<String> {
        preview(&self.digest(email)?.structure, &mut *self.body(email)?)
    }

    /// Whether mail from this address may be sent by the owner.
    fn may_send_as(&self, address: &str) -> bool;

    /// The owner's addresses that can be enumerated, then those of `candidates` that are the owner's. Each comes once.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn own_addresses(&self, _candidates: &[String]) -> Result<Vec<OwnAddress>, ReadError> {
        Ok(vec![OwnAddress { email: self.owner().address.clone(), kind: AddressKind::Account, may_send: true }])
    }

    /// The first `count` wanted colleagues of the owner.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn colleagues(&self, _is_wanted: &dyn Fn(&Colleague) -> bool, _count: usize) -> Result<Vec<Colleague>, ReadError> {
        Ok(Vec::new())
    }

    /// Keeps the owner's real addresses out of a message that is from a masked address.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn conceal(&self, _header: &[u8], _mail: &Mail, _recipients: &[Recipient]) -> Result<Concealment, ReadError> {
        Ok(Concealment::Needless)
    }

    /// The setting `message-size`.
    fn message_bytes_max(&self) -> u64;

    /// The setting `sieve-redirects`.
    fn redirects_max(&self) -> usize;

    /// The site's settings for the expiry of mail.
    fn retention_defaults(&self) -> Defaults;

    /// The time, for what is created.
    fn now(&self) -> UnixMillis;

    /// Random bytes, for ids.
    fn random(&self) -> [u8; 10];
}

/// The user's rights in a folder.
pub fn rights_in(store: &dyn Store, folder: FolderId) -> Rights {
    store.guest().map_or(Rights::ALL, |guest| guest.rights(folder))
}

/// Refuses an action on a mailbox for which rights are missing.
pub fn require(rights: Rights, needed: Rights, action: &str) -> Result<(), SetError> {
    if rights.contains(needed) {
        return Ok(());
    }
    Err(SetError::new("forbidden", format!("you may not {action} this mailbox")))
}

/// The owner of an account.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Owner {
    /// The address of the account.
    pub address: String,
    /// The owner's name; empty when it is not known.
    pub name: String,
    /// The name of this host, for Message-IDs.
    pub hostname: String,
    /// Names the credential with which the client has logged in; `None` when it has no name.
    pub credential: Option<String>,
    /// The most that the account may store.
    pub quota: Quota,
}
