//! For the tests of this crate and of those above it: an account in memory, changed by the real rules.

use bytes::Bytes;
use mail_core::threads::keys_of_relations;
use model::Flags;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, NewMessage, Rules};
use model::memory::MemoryTxn;
use model::{AccountId, BodyHash, BodyRef, Command, Entry, GroupId, OperationId, Read, Reply};
use protocols_base::mime::Relations;

/// A message as commands name it.
pub fn body_of(text: &str) -> BodyRef {
    let inline = Bytes::copy_from_slice(text.as_bytes());
    BodyRef { hash: BodyHash(*blake3::hash(&inline).as_bytes()), size: text.len() as u64, inline: Some(inline) }
}

/// The keys of its thread.
pub fn keys_of(text: &str) -> ThreadKeys {
    keys_of_relations(&Relations::parse(text.as_bytes()))
}

/// One account with its first folders.
pub struct Sample {
    rules: Rules,
    rows: MemoryTxn,
    index: u64,
    /// Whose.
    pub account: AccountId,
}

impl Default for Sample {
    fn default() -> Sample {
        Sample::new()
    }
}

impl Sample {
    /// A fresh account.
    pub fn new() -> Self {
        Self::by(Rules::First)
    }

    /// One that is made and changed by these rules.
    pub fn by(rules: Rules) -> Self {
        let mut sample = Sample { rules, rows: MemoryTxn::new(), index: 0, account: AccountId(7) };
        let address = "ann@example.org".to_owned();
        sample.apply(MailboxCommand::CreateAccount { account: sample.account, address });
        sample
    }

    /// Its rows.
    pub fn rows(&self) -> &dyn Read {
        &self.rows
    }

    /// Applies one command as the next log entry.
    pub fn apply(&mut self, command: MailboxCommand) -> Reply {
        self.apply_entry(match self.rules {
            Rules::First => Command::Mailbox(command),
            rules => Command::MailboxBy(rules, command),
        })
    }

    /// Applies a command that brings this message, with the keys of its thread.
    pub fn apply_threaded(&mut self, text: &str, command: MailboxCommand) -> Reply {
        self.apply_entry(Command::Threaded(self.rules, vec![keys_of(text)], command))
    }

    /// Appends a message that joins its thread.
    pub fn append_threaded(&mut self, folder: &str, text: &str, keywords: &[&str]) {
        let folder = model::mailbox::view::folder_id(&self.rows, self.account, folder).unwrap().unwrap();
        let (body, keywords) = (body_of(text), keywords.iter().map(|name| (*name).to_owned()).collect());
        let message = NewMessage { body, flags: Flags::NONE, keywords, internal_date: None, internal_zone: 0 };
        self.apply_threaded(text, MailboxCommand::Append { account: self.account, folder, messages: vec![message] });
    }

    fn apply_entry(&mut self, command: Command) -> Reply {
        self.index += 1;
        let mut random = [0; 10];
        random[2..].copy_from_slice(&self.index.to_be_bytes());
        let entry = Entry {
            operation: OperationId::new(1_000_000_000_000, random),
            proposed_at: 1_000_000_000_000 + self.index,
            command,
        };
        model::apply(&mut self.rows, GroupId(1), self.index, &entry).unwrap().reply
    }

    /// Appends messages, one command each.
    pub fn append(&mut self, folder: &str, bodies: &[&str]) {
        let folder = model::mailbox::view::folder_id(&self.rows, self.account, folder).unwrap().unwrap();
        for body in bodies {
            let body = body_of(body);
            let message =
                NewMessage { body, flags: Flags::NONE, keywords: Vec::new(), internal_date: None, internal_zone: 0 };
            self.apply(MailboxCommand::Append { account: self.account, folder, messages: vec![message] });
        }
    }
}
