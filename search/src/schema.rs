//! What the index keeps: one document for each Email, more for a long one, and one for each account that records how far it is
//! indexed. Texts are in [`crate::postings`].

use model::mailbox::email::EmailId;
use model::{AccountId, ModSeq};
use tantivy::schema::{Field as Column, NumericOptions, Schema, Term};

/// How far an account is indexed. Emails are indexed in the order of their creation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The account's state when indexing began; later the state up to which its changes were followed.
    pub state: ModSeq,
    /// Every Email that was created up to this MODSEQ is indexed. Below `state` until all are.
    pub covered: ModSeq,
}

/// The columns.
#[derive(Clone, Copy, Debug)]
pub struct Columns {
    /// The account of every document.
    pub account: Column,
    /// Account and Email, or the account alone: what is replaced and deleted.
    pub key: Column,
    /// The beginning of the Email's id: what a search returns.
    pub email: Column,
    /// See [`Progress::state`]. In the document of an attached file: the number of its MIME part.
    pub state: Column,
    /// See [`Progress::covered`].
    pub covered: Column,
}

impl Columns {
    /// The schema and its columns. A change of either, or of how words are cut, takes a new [`crate::index::VERSION`].
    pub fn new() -> (Schema, Columns) {
        let mut schema = Schema::builder();
        let fast = || NumericOptions::default().set_fast();
        let columns = Columns {
            account: schema.add_u64_field("account", NumericOptions::default().set_indexed()),
            key: schema.add_bytes_field("key", tantivy::schema::INDEXED),
            email: schema.add_u64_field("email", fast()),
            state: schema.add_u64_field("state", fast()),
            covered: schema.add_u64_field("covered", fast()),
        };
        (schema.build(), columns)
    }

    /// Finds the document of an Email, or that of its account.
    pub fn key(&self, account: AccountId, email: Option<EmailId>) -> Term {
        Term::from_field_bytes(self.key, &key(account, email))
    }

    /// Finds all documents of an account.
    pub fn all_of(&self, account: AccountId) -> Term {
        Term::from_field_u64(self.account, account.0)
    }
}

/// The value of [`Columns::key`].
pub fn key(account: AccountId, email: Option<EmailId>) -> Vec<u8> {
    let email = email.as_ref().map_or(&[][..], |email| &email.0);
    [&account.0.to_be_bytes(), email].concat()
}
