//! A shard or directory in memory with a log index that counts up, for the tests of the rules.

pub mod commands;
pub mod counting;
pub mod resources;

use model::Flags;
use model::mailbox::retained::{self, Retained};
use model::mailbox::thread::ThreadKeys;
use model::mailbox::upgrade::{self, IndexPart};
use model::mailbox::{LocalRecipient, MailboxCommand, NewMessage, Rules, view};
use model::memory::MemoryTxn;
use model::queue::NewQueued;
use model::queue::row::{Content, DsnEnvelope, Notify, Progress, QueueRecipient, QueueRow};
use model::{
    AccountId, BodyHash, BodyRef, Command, Entry, FORMAT, FolderId, GroupId, OperationId, Outcome, Reply, apply, codec,
};

pub const ANN: AccountId = AccountId(7);
/// The time of a group's first entry, in UTC milliseconds. Each later one is 10 ms younger.
pub const LOG_START_MS: u64 = 1_700_000_000_000;

#[derive(Clone)]
pub struct Group {
    pub rows: MemoryTxn,
    pub group: GroupId,
    pub index: u64,
    /// What was applied, as it stands in the log.
    log: Vec<(u64, Vec<u8>)>,
}

impl Group {
    pub fn new(group: GroupId) -> Self {
        Group { rows: MemoryTxn::new(), group, index: 0, log: Vec::new() }
    }

    /// The rows of another replica, which applies the same log.
    pub fn replica(&self) -> MemoryTxn {
        let mut rows = MemoryTxn::new();
        for (index, bytes) in &self.log {
            let entry = codec::decode(bytes).expect("an entry of the log is readable");
            apply(&mut rows, self.group, *index, &entry).expect("memory rows are readable");
        }
        rows
    }

    /// A shard with ann's account in it.
    pub fn shard() -> Self {
        let mut shard = Group::new(GroupId(1));
        let reply = shard.mailbox(MailboxCommand::CreateAccount { account: ANN, address: "ann@example.org".into() });
        assert_eq!(reply, Reply::Done);
        shard
    }

    /// A shard with ann's account as format 1 created it: without an index.
    pub fn first_shard() -> Self {
        let mut shard = Group::new(GroupId(1));
        shard.mailbox_at(1, MailboxCommand::CreateAccount { account: ANN, address: "ann@example.org".into() });
        shard
    }

    pub fn entry(&self, command: Command) -> Entry {
        let at = LOG_START_MS + self.index * 10;
        Entry { operation: OperationId::new(at, [self.index as u8; 10]), proposed_at: at, command }
    }

    pub fn apply_entry(&mut self, entry: &Entry) -> Outcome {
        self.index += 1;
        self.log.push((self.index, codec::encode(entry)));
        apply(&mut self.rows, self.group, self.index, entry).expect("memory rows are readable")
    }

    pub fn apply(&mut self, command: Command) -> Outcome {
        let entry = self.entry(command);
        self.apply_entry(&entry)
    }

    /// Applies a command as a cluster at the current format proposes it.
    pub fn mailbox(&mut self, command: MailboxCommand) -> Reply {
        self.mailbox_at(FORMAT, command)
    }

    /// Applies a command as a cluster at `format` proposes it.
    pub fn mailbox_at(&mut self, format: u32, command: MailboxCommand) -> Reply {
        self.apply(at_format(format, command)).reply
    }

    /// Indexes the next part of ann's account, `count` messages at most; whether more is left.
    pub fn index_part(&mut self, count: usize) -> bool {
        let Some(waiting) = upgrade::next(&self.rows, ANN, count).unwrap() else { return false };
        let messages = waiting.messages.into_iter().map(|(uid, hash, _)| (uid, keys(hash.0[0]))).collect();
        let part = IndexPart { at: waiting.at, messages };
        match self.mailbox(MailboxCommand::Index { account: ANN, part }) {
            Reply::Indexed { more } => more,
            other => panic!("{other:?}"),
        }
    }

    /// Reaps until nothing is left to reap.
    pub fn reap(&mut self) {
        while self.mailbox(MailboxCommand::ReapPart { account: ANN, count: 3 }) == (Reply::Reaped { more: true }) {}
    }

    /// What is retained of an account, the oldest first.
    pub fn retained(&self, account: AccountId) -> Vec<(OperationId, Retained)> {
        let mut all = Vec::new();
        let mut add = |id, item| {
            all.push((id, item));
            std::ops::ControlFlow::Continue(())
        };
        retained::visit(&self.rows, account, retained::first_id_at(0), &mut add).unwrap();
        all
    }

    /// The command that restores all that is retained of ann.
    pub fn undelete_into(&self, account: AccountId) -> MailboxCommand {
        let keys = |item: &Retained| item.message().map(|row| keys(row.hash.0[0])).unwrap_or_default();
        let items = self.retained(ANN).iter().map(|(id, item)| (*id, keys(item))).collect();
        MailboxCommand::Undelete { account, source: ANN, items }
    }

    pub fn folder(&self, name: &str) -> FolderId {
        view::folder_by_name(&self.rows, ANN, name).unwrap().unwrap_or_else(|| panic!("no folder {name}")).id
    }

    pub fn folder_row(&self, name: &str) -> model::mailbox::row::FolderRow {
        view::folder_by_name(&self.rows, ANN, name).unwrap().unwrap().row
    }

    pub fn uids(&self, name: &str) -> Vec<u32> {
        view::states(&self.rows, ANN, self.folder(name)).unwrap().iter().map(|state| state.uid).collect()
    }

    /// Appends `count` messages with these flags and keywords.
    pub fn append(&mut self, name: &str, count: u8, flags: Flags, keywords: &[&str]) -> Reply {
        let folder = self.folder(name);
        let message = |n: u8| NewMessage {
            body: body(n),
            flags,
            keywords: keywords.iter().map(|k| k.to_string()).collect(),
            internal_date: Some(5),
            internal_zone: 60,
        };
        self.mailbox(MailboxCommand::Append { account: ANN, folder, messages: (0..count).map(message).collect() })
    }
}

pub fn body(n: u8) -> BodyRef {
    BodyRef { hash: BodyHash([n; 32]), size: 100 + u64::from(n), inline: Some(vec![n; 3].into()) }
}

pub fn to(account: AccountId) -> LocalRecipient {
    LocalRecipient { account, folder: None }
}

/// A message for one recipient elsewhere, with the body `n`, which is first tried at `next_attempt_at`.
pub fn queued(n: u8, next_attempt_at: u64) -> NewQueued {
    let recipient = QueueRecipient {
        address: "bob@example.net".into(),
        original: None,
        notify: Notify::default(),
        progress: Progress::Pending,
        last_text: String::new(),
    };
    let row = QueueRow {
        sender: "ann@example.org".into(),
        dsn: DsnEnvelope::default(),
        content: Content::default(),
        accepted_at: LOG_START_MS,
        expires_at: LOG_START_MS + 1_000_000,
        next_attempt_at,
        attempts: 0,
        delay_told: false,
        hash: BodyHash([0; 32]),
        size: 0,
        lease: None,
        recipients: vec![recipient],
    };
    NewQueued { message: OperationId([n; 16]), body: body(n), row }
}

/// The keys of the message with the body `n`: it answers message n / 2 and names n / 4 before that.
pub fn keys(n: u8) -> ThreadKeys {
    ThreadKeys::new(u64::from(n % 5 == 4), [n, n / 2, n / 4].map(u64::from))
}

pub fn keys_of(command: &MailboxCommand) -> Vec<ThreadKeys> {
    command.new_messages().iter().map(|body| keys(body.hash.0[0])).collect()
}

pub fn at_format(format: u32, command: MailboxCommand) -> Command {
    Command::mailbox(format, keys_of(&command), command)
}

/// As a cluster with undelete on proposes it.
pub fn retaining(command: MailboxCommand) -> Command {
    Command::Threaded(Rules::Retaining, keys_of(&command), command)
}

pub fn latest(command: MailboxCommand) -> Command {
    at_format(FORMAT, command)
}
