//! Random but repeatable scripts of replicated commands and of what a node does around them.

use super::driver::GROUP;
use crate::sim::Power;
use model::Flags;
use model::command::Command;
use model::mailbox::copy_part::{CopyPart, PartOrder};
use model::mailbox::dav::{Resource, ResourceAction, ResourceChange, Transaction};
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, FlagPatch, Patch};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::thread::ThreadKeys;
use model::mailbox::upload::Quota;
use model::mailbox::{
    FiledCopy, FilingRecipient, LocalRecipient, MailboxCommand, NewMessage, Rules, StoreMode, retained,
};
use model::memory::MemoryTxn;
use model::queue::row::{Content, DsnEnvelope, QueueRow};
use model::queue::{NewQueued, QueueCommand};
use model::{AccountId, BodyHash, BodyRef, Entry, FORMAT, FolderId, OperationId, UidSet};
use std::ops::ControlFlow;

/// Where scripts of odd seeds have their steps for undelete: early enough for the shortest crash test.
const UNDELETE_AT: usize = 16;

/// The seeds of a test: `quick` of them, or as many as `STORAGE_CRASH_SEEDS` says, from `STORAGE_CRASH_SEED` on. By
/// default they start at one with the rules of format 1.
pub fn seeds(quick: u64) -> std::ops::Range<u64> {
    let number = |name| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    let first = number("STORAGE_CRASH_SEED").unwrap_or(0);
    first..first + number("STORAGE_CRASH_SEEDS").unwrap_or(quick)
}

/// `quick` by default, and `thorough` when `STORAGE_CRASH_SEEDS` asks for a long run.
pub fn effort<T>(quick: T, thorough: T) -> T {
    if std::env::var_os("STORAGE_CRASH_SEEDS").is_some() { thorough } else { quick }
}

/// One thing a node does.
#[derive(Clone, Debug)]
pub enum Step {
    /// Proposes a command: stages its bodies, appends, and later applies.
    Propose(Box<Entry>),
    /// Applies what is appended.
    Apply,
    /// The second passes.
    Tick,
    /// Purges the log up to what is applied.
    Purge,
    /// Appends a record and takes it back.
    Retract(Box<Entry>),
    /// Makes a snapshot and drops it.
    Snapshot,
}

/// Bytes of a body by number: a few distinct ones, so that bodies are shared.
pub fn body_bytes(number: u64) -> Vec<u8> {
    format!("Subject: {number}\r\n\r\n").into_bytes().repeat(3 + number as usize)
}

pub fn body(number: u64, staged: bool) -> BodyRef {
    let bytes = body_bytes(number);
    let hash = BodyHash(*blake3::hash(&bytes).as_bytes());
    BodyRef { hash, size: bytes.len() as u64, inline: (!staged).then(|| bytes.into()) }
}

/// A command as a cluster at `format` proposes it. Messages with equal or neighbouring sizes share a thread.
pub fn at_format(format: u32, command: MailboxCommand) -> Command {
    let keys = command.new_messages().iter().map(|body| ThreadKeys::new(0, [body.size, body.size / 64])).collect();
    Command::mailbox(format, keys, command)
}

/// Creates the card `number`, whose vCard is the staged body `number`.
pub fn put_card(account: AccountId, number: u64) -> MailboxCommand {
    let vcard = Resource {
        collection: "contacts".into(),
        name: number.to_string(),
        uid: None,
        body: body(number, true),
        span: None,
        title: String::new(),
        is_generated: false,
        details: Default::default(),
    };
    let (id, action) = (vec![number as u8], ResourceAction::Put(vcard));
    let resources = vec![ResourceChange { kind: Kind::VCARD, id, unchanged_since: None, action }];
    let objects = vec![card(number, ObjectAction::Create("{}".into()))];
    MailboxCommand::Dav { account, transaction: Transaction { objects, resources, ..Transaction::default() }.into() }
}

pub fn destroy_card(account: AccountId, number: u64) -> MailboxCommand {
    MailboxCommand::Objects { account, changes: card(number, ObjectAction::Destroy) }
}

fn card(number: u64, action: ObjectAction) -> ObjectChanges {
    let changes = vec![ObjectChange { id: vec![number as u8], action }];
    ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes }
}

/// A script of `length` steps; the first makes two accounts. Every eighth seed has the rules of format 1, as old logs do.
pub fn script(seed: u64, length: usize) -> Vec<Step> {
    let power = Power::new(0, seed ^ 0x5eed);
    let dice = |end: u64| power.random(end);
    let format = if seed.is_multiple_of(8) { 1 } else { FORMAT };
    let mut steps = vec![Step::Propose(entry(0, create(format, 1))), Step::Propose(entry(1, create(format, 2)))];
    while steps.len() < length {
        if steps.len() == UNDELETE_AT && !seed.is_multiple_of(2) {
            add_undelete(&mut steps, &dice);
        }
        let at = steps.len() as u64;
        let step = match dice(20) {
            0..12 => Step::Propose(entry(at, command(format, at, &dice))),
            12..15 => Step::Apply,
            15..17 => Step::Tick,
            17 => Step::Purge,
            18 => Step::Retract(entry(at, command(format, at, &dice))),
            _ => Step::Snapshot,
        };
        steps.push(step);
    }
    steps.truncate(length);
    steps
}

/// Makes the deletions so far retain, and adds one whose messages are restored, purged or left to expire.
fn add_undelete(steps: &mut Vec<Step>, dice: &dyn Fn(u64) -> u64) {
    let account = AccountId(1);
    let propose = |steps: &mut Vec<Step>, command| {
        steps.push(Step::Propose(entry(steps.len() as u64, at_format(FORMAT, command))))
    };
    let message = |number| NewMessage {
        body: body(number, dice(2) == 0),
        flags: Flags::DELETED,
        keywords: Vec::new(),
        internal_date: None,
        internal_zone: 0,
    };
    propose(steps, MailboxCommand::Append { account, folder: FolderId(1), messages: (4..7).map(message).collect() });
    propose(steps, MailboxCommand::Expunge { account, folder: FolderId(1), uids: None });
    let (mut rows, mut ids) = (MemoryTxn::new(), Vec::new());
    let entries = steps.iter_mut().filter_map(|step| if let Step::Propose(entry) = step { Some(entry) } else { None });
    for (index, entry) in (1..).zip(entries) {
        if let Command::MailboxBy(rules, _) = &mut entry.command {
            *rules = Rules::Retaining;
        }
        model::apply(&mut rows, GROUP, index, entry).unwrap();
    }
    let mut collect = |id, _| {
        ids.push(id);
        ControlFlow::Continue(())
    };
    retained::visit(&rows, account, retained::first_id_at(0), &mut collect).unwrap();
    steps.extend([Step::Apply, Step::Tick, Step::Purge, Step::Tick]);
    let items = Vec::from_iter(ids.pop().map(|id| (id, ThreadKeys::default())));
    propose(steps, MailboxCommand::Undelete { account, source: account, items });
    propose(steps, MailboxCommand::PurgeRetained { account, ids: Vec::from_iter(ids.pop()) });
    propose(steps, MailboxCommand::ExpireRetained { before: dice(2) * u64::MAX, is_urgent: false });
}

fn entry(at: u64, command: Command) -> Box<Entry> {
    Box::new(Entry { operation: operation(at), proposed_at: 1_700_000_000_000 + at * 1000, command })
}

fn operation(at: u64) -> OperationId {
    OperationId::new(1_700_000_000_000 + at * 1000, [at as u8; 10])
}

fn create(format: u32, account: u64) -> Command {
    let address = format!("user{account}@example.org");
    at_format(format, MailboxCommand::CreateAccount { account: AccountId(account), address })
}

fn command(format: u32, at: u64, dice: &dyn Fn(u64) -> u64) -> Command {
    let account = AccountId(1 + dice(2));
    let folder = FolderId(1 + if dice(2) == 0 { 0 } else { dice(8) });
    let name = |dice: &dyn Fn(u64) -> u64| ["Work", "Work/Old", "Play", "Trash"][dice(4) as usize].to_owned();
    let uids = UidSet::from_ranges([(1 + dice(2) as u32, 1 + dice(4) as u32)]);
    let command = match dice(if format == FORMAT { 21 } else { 17 }) {
        0..4 => MailboxCommand::Deliver {
            message: operation(at),
            body: body(dice(4), dice(3) == 0),
            recipients: vec![
                LocalRecipient { account: AccountId(1), folder: None },
                LocalRecipient { account, folder: Some(name(dice)) },
            ],
        },
        4..6 => {
            let new = |number, staged| NewMessage {
                body: body(number, staged),
                flags: [Flags::NONE, Flags::SEEN][dice(2) as usize],
                keywords: Vec::new(),
                internal_date: None,
                internal_zone: 0,
            };
            MailboxCommand::Append { account, folder, messages: vec![new(dice(4), dice(3) == 0), new(dice(4), false)] }
        }
        6..8 => MailboxCommand::Store {
            account,
            folder,
            uids,
            mode: [StoreMode::Replace, StoreMode::Add, StoreMode::Remove][dice(3) as usize],
            flags: [Flags::SEEN, Flags::DELETED, Flags::FLAGGED | Flags::DELETED, Flags::ANSWERED][dice(4) as usize],
            keywords: if dice(3) == 0 { vec!["$Label1".into()] } else { Vec::new() },
            unchanged_since: None,
        },
        8..10 => MailboxCommand::Copy {
            account,
            source: folder,
            destination: FolderId(1 + dice(8)),
            uids,
            remove: dice(2) == 0,
        },
        10 => MailboxCommand::Expunge { account, folder, uids: None },
        11 => MailboxCommand::CreateFolder { account, name: name(dice), special_use: None },
        12 => MailboxCommand::DeleteFolder { account, name: name(dice) },
        13 => MailboxCommand::RenameFolder { account, from: name(dice), to: name(dice) },
        14 if dice(12) == 0 => MailboxCommand::RemoveAccount { account },
        14 => MailboxCommand::Reap { account },
        15..17 => return Command::Queue(queue_command(at, dice)),
        _ => later_command(at, account, folder, dice),
    };
    at_format(format, command)
}

/// A command of a format after the first that adds or removes files.
fn later_command(at: u64, account: AccountId, folder: FolderId, dice: &dyn Fn(u64) -> u64) -> MailboxCommand {
    let any_body = || body(dice(4), dice(3) == 0);
    let message = || NewMessage {
        body: any_body(),
        flags: Flags::SEEN,
        keywords: Vec::new(),
        internal_date: None,
        internal_zone: 0,
    };
    let emails =
        |change| MailboxCommand::Emails { account, changes: EmailChanges { if_in_state: None, changes: vec![change] } };
    let (whole, order, other) = (operation(0), PartOrder::First, FolderId(1 + dice(6)));
    match dice(13) {
        0 => {
            let part = CopyPart { source: folder, destination: other, uids: UidSet::range(1, 1), copy: whole, order };
            MailboxCommand::CopyPart { account, part }
        }
        1 => MailboxCommand::AppendPart { account, folder, whole, order, messages: vec![message()] },
        2 | 3 | 8 if at.is_multiple_of(3) => put_card(account, 0),
        2 | 3 | 8 if at % 6 == 1 => destroy_card(account, 0),
        2 => MailboxCommand::UndoParts { account, whole },
        3 => MailboxCommand::ReapPart { account, count: 2 },
        4 => emails(EmailChange::Create { message: message(), mailboxes: vec![folder, other] }),
        5 => emails(EmailChange::Update {
            id: EmailId::of(&any_body().hash),
            mailboxes: Patch::Replace(vec![other]),
            flags: FlagPatch { set: Flags::FLAGGED, clear: Flags::SEEN },
            keywords: Patch::Replace(Vec::new()),
        }),
        6 => emails(EmailChange::Destroy(EmailId::of(&any_body().hash))),
        // Half of the uploads have expired.
        7 => MailboxCommand::UploadEvicting {
            quota: Quota { count: 1 + at % 2, ..Quota::CURRENT },
            account,
            id: if dice(2) == 0 { operation(at) } else { OperationId::new(at, [0; 10]) },
            body: any_body(),
        },
        8 => MailboxCommand::ForgetUploads,
        9 => {
            let copy = |body, folder| FiledCopy { body, folder, flags: Flags::NONE, keywords: Vec::new() };
            let recipients =
                vec![FilingRecipient { account, copies: vec![copy(0, None), copy(1, Some("Junk".into()))] }];
            MailboxCommand::File { message: operation(at), bodies: vec![any_body(), any_body()], recipients }
        }
        10 => MailboxCommand::AppendAt { account, folder, uids: UidSet::range(9, 9), messages: vec![message()] },
        11 => MailboxCommand::AppendByName { account, name: "INBOX".into(), messages: vec![message()] },
        _ => {
            let recipients = vec![LocalRecipient { account, folder: None }];
            MailboxCommand::DeliverUnfiltered { message: operation(at), body: any_body(), recipients }
        }
    }
}

fn queue_command(at: u64, dice: &dyn Fn(u64) -> u64) -> QueueCommand {
    let message = operation(dice(at));
    match dice(8) {
        0..4 => return QueueCommand::Remove { message },
        4 => return QueueCommand::Schedule { message, at: dice(at) },
        _ => {}
    }
    let body = body(dice(4), dice(2) == 0);
    let row = QueueRow {
        sender: String::new(),
        dsn: DsnEnvelope::default(),
        content: Content::default(),
        accepted_at: at,
        expires_at: u64::MAX,
        next_attempt_at: at,
        attempts: 0,
        delay_told: false,
        hash: body.hash,
        size: body.size,
        lease: None,
        recipients: vec![model::queue::row::QueueRecipient {
            address: "x@elsewhere.example".into(),
            original: None,
            notify: Default::default(),
            progress: model::queue::row::Progress::Pending,
            last_text: String::new(),
        }],
    };
    let new = vec![NewQueued { message: operation(at), body, row }];
    let is_row = model::queue::small_body::fit(&new) && at.is_multiple_of(3);
    if is_row { QueueCommand::EnqueueSmall(new) } else { QueueCommand::Enqueue(new) }
}
