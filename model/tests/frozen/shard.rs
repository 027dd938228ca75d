//! Samples of the commands of shards. `golden.rs` applies them in this order; add new ones before the removals.

use super::{Encoded, Sample, samples};
use crate::common::resources::{create, objects, removal, resource};
use crate::common::{ANN, LOG_START_MS, body, keys};
use model::directory::DirectoryCommand;
use model::mailbox::copy_part::{CopyPart, PartOrder};
use model::mailbox::dav::{Condition, ResourceAction, ResourceChange, Transaction};
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, FlagPatch, Patch};
use model::mailbox::journal::Kind;
use model::mailbox::kept_uids::Adoption;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::retained::{Cause, Item, Origin, Retained};
use model::mailbox::row::SpecialUse;
use model::mailbox::salvage::Salvaged;
use model::mailbox::sharing::Acl;
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::mailbox::upgrade::IndexPart;
use model::mailbox::upload::Quota;
use model::mailbox::{FiledCopy, FilingRecipient, LocalRecipient, MailboxCommand, NewMessage, Rules, StoreMode};
use model::queue::deliver_by::{ByMode, DeliverBy};
use model::queue::row::{Content, DsnEnvelope, Lease, Notify, Progress, QueueRecipient, QueueRow};
use model::queue::{Attempt, NewQueued, QueueCommand};
use model::{BodyHash, BodyRef, Command, Entry, Flags, FolderId, NodeId, OperationId, UidSet};

pub(super) fn encode(encoded: &mut Encoded) {
    let reap = || MailboxCommand::Reap { account: ANN };
    let entry = Entry { operation: id(1), proposed_at: LOG_START_MS, command: Command::Mailbox(reap()) };
    encoded.add(vec![Sample { name: "Entry", since: 1, value: entry }]);
    encoded.add(samples!(Command:
        1 Directory(DirectoryCommand::AddDomain { name: "x".into() }),
        1 Mailbox(reap()),
        1 Queue(QueueCommand::Retry { message: id(1) }),
        4 MailboxBy(Rules::Format4, reap()),
        5 Threaded(Rules::Format5, vec![keys(9)], reap()),
        13 Checksum,
        15 Audited(crate::audit::record(1).into(), Some(Command::Mailbox(reap()).into())),
        19 Resume(model::resume::Resume { message: id(1), abandoned: vec![id(2)], attempt: id(3) }),
        19 Noop,
        19 ClockInDoubt(Command::Checksum.into()),
        19 AuditedAbout(crate::audit::record(1).into(), crate::audit::subjects(), None),
    ));
    encoded.add(mailbox_commands());
    encoded.add(queue_commands());
    encoded.add(email_changes());
    encoded.add(samples!(Rules: 4 First, 4 Format4, 5 Format5, 9 Format9, 13 Retaining, 19 Format19, 19 Retaining19,
        20 Format20, 20 Retaining20));
    encoded.add(samples!(StoreMode: 1 Replace, 1 Add, 1 Remove));
    encoded.add(samples!(SpecialUse: 1 Archive, 1 Drafts, 1 Junk, 1 Sent, 1 Trash,
        18 All, 18 Flagged, 18 Important, 18 Memos, 18 Scheduled, 18 Snoozed, 18 Templates));
    let others = model::queue::handover::Others {
        accounts: vec![(model::AccountId(7), "b".into())],
        addresses: vec!["a".into()],
        record: None,
    };
    let record = model::queue::row::Record { root: model::OperationId([9; 16]), id: model::OperationId([9; 16]) };
    encoded.add(samples!(Progress: 1 Pending, 1 Delivered, 1 Failed, 19 PendingFor(model::AccountId(7)),
        19 PendingVia(model::AccountId(7), "a".into()), 19 PendingHandover(Some(Box::new(others))),
        19 PendingWithheld(vec!["a".into()]), 19 PendingThrough("a".into()), 20 PendingArchive(vec!["a".into()]),
        19 PendingAs { record, account: Some(model::AccountId(7)), via: Some("a".into()) },
        19 PendingOnce { content: [9; 32], account: Some(model::AccountId(7)), via: Some("a".into()) }));
    encoded.add(samples!(PartOrder: 3 First, 3 Middle, 3 Last));
    encoded.add(samples!(Patch: 5 Replace(vec![1_u8]), 5 Change { add: vec![2], remove: vec![3] }));
    encoded.add(samples!(ObjectAction:
        5 Create(vec![1].into()),
        5 Update { value: vec![2].into(), unchanged_since: Some(3) },
        5 Destroy,
    ));
    encoded.add(samples!(Effect: 6 Nothing, 6 Send(queued(1)), 6 Cancel(vec![id(2)]), 17 SendFrom(queued(3))));
    let deleted = Retained { cause: Cause::FolderDeleted, origin: None, item: Item::Folder };
    let origin = Origin { folder: model::FolderId(2), name: "Sent".into(), special_use: Some(SpecialUse::Sent) };
    let item = Box::new(Item::Resource {
        kind: Kind::VCARD,
        id: vec![5],
        resource: resource("c", "n", 1),
        card: Some(vec![6].into()),
        collection_name: "C".into(),
        file_index: 7,
    });
    encoded.add(samples!(Salvaged: 19 Counters { uidvalidity: 1 },
        19 Message { origin, message: message(3), earlier: 5, deliveries: vec![id(4)], unexamined: vec![],
            acl: Acl::default() },
        19 Delivery(id(4)), 19 Deleted(id(6), Box::new(deleted), body(7), Acl::default()),
        19 Removed(vec![(id(8), keys(9))]), 19 Untraced(id(4)),
        19 Resource { item, is_deleted: true, replaces: Some(8), shared_until: 9 }));
    encoded.add(samples!(ResourceAction:
        19 Put(resource("c", "n", 1)), 19 Remove { collection_name: "C".into() }, 19 Replace));
    encoded.add(samples!(Condition:
        19 Object { kind: Kind::CALENDAR, id: vec![1], changed: Some(2) },
        19 KindState { kind: Kind::ITIP, state: 3 },
        19 Collection { kind: Kind::EVENT, collection: "c".into(), state: 4 },
    ));
    encoded.add(samples!(ByMode: 8 Notify, 8 Return));
}

fn id(n: u8) -> OperationId {
    OperationId([n; 16])
}

fn message(n: u8) -> NewMessage {
    NewMessage {
        body: body(n),
        flags: Flags(5),
        keywords: vec!["k".into()],
        internal_date: Some(-9),
        internal_zone: -60,
    }
}

fn email_changes() -> Vec<Sample<EmailChange>> {
    samples!(EmailChange:
        5 Create { message: message(20), mailboxes: vec![FolderId(1), FolderId(2)] },
        5 Update {
            id: EmailId([20; 20]),
            mailboxes: Patch::Change { add: vec![FolderId(3)], remove: vec![FolderId(2)] },
            flags: FlagPatch { set: Flags(2), clear: Flags(1) },
            keywords: Patch::Replace(vec!["w".into()]),
        },
        5 Destroy(EmailId([3; 20])),
    )
}

pub fn mailbox_commands() -> Vec<Sample<MailboxCommand>> {
    let (account, folder, other, new) = (ANN, FolderId(1), FolderId(2), FolderId(8));
    let uids = || UidSet::from_ranges([(1, 1), (3, 4)]);
    let recipients = || vec![LocalRecipient { account, folder: Some("INBOX".into()) }];
    let object = || ObjectChange { id: vec![9], action: ObjectAction::Create(vec![1, 2].into()) };
    let copy = FiledCopy { body: 1, folder: Some("Junk".into()), flags: Flags(4), keywords: vec!["f".into()] };
    let submission = SubmissionChange { object: object(), effect: Effect::Send(queued(30)) };
    let emails = super::up_to(5, email_changes()).collect();
    let transaction = Box::new(Transaction {
        conditions: vec![Condition::KindState { kind: Kind::EVENT, state: 1 }],
        objects: vec![objects(Kind::CALENDAR, "c", create("{}"))],
        resources: vec![ResourceChange { kind: Kind::EVENT, id: vec![2], unchanged_since: Some(3), action: removal() }],
        messages: Vec::new(),
    });
    samples!(MailboxCommand:
        1 CreateAccount { account, address: "ann@x".into() },
        1 Deliver { message: id(1), body: body(2), recipients: recipients() },
        1 Append { account, folder, messages: vec![message(3), message(4), message(5)] },
        1 Store {
            account,
            folder,
            uids: uids(),
            mode: StoreMode::Add,
            flags: Flags(12),
            keywords: vec!["s".into()],
            unchanged_since: Some(1 << 60),
        },
        1 Copy { account, source: folder, destination: other, uids: uids(), remove: false },
        1 CreateFolder { account, name: "a/b".into(), special_use: Some(SpecialUse::Junk) },
        1 RenameFolder { account, from: "a".into(), to: "c".into() },
        1 Subscribe { account, name: "c".into(), on: true },
        3 CopyPart {
            account,
            part: CopyPart { source: folder, destination: other, uids: uids(), copy: id(6), order: PartOrder::First },
        },
        3 UndoCopy { account, copy: id(6) },
        5 Index { account, part: IndexPart { at: (other, 3), messages: vec![(4, keys(9))] } },
        5 Objects {
            account,
            changes: ObjectChanges { kind: Kind::IDENTITY, if_in_state: Some(0), changes: vec![object()] },
        },
        5 Emails { account, changes: EmailChanges { if_in_state: None, changes: emails } },
        6 Upload { account, id: OperationId::new(5, [8; 10]), body: BodyRef { inline: None, ..body(9) } },
        6 ForgetUploads,
        6 Submissions { account, changes: SubmissionChanges { if_in_state: Some(0), changes: vec![submission] } },
        8 File {
            message: id(10),
            bodies: vec![body(11), body(12)],
            recipients: vec![FilingRecipient { account, copies: vec![copy] }],
        },
        8 AppendAt { account, folder: new, uids: UidSet::range(5, 5), messages: vec![message(13)] },
        8 Adopt {
            account,
            adoption: Adoption { folder: new, messages: 1, uidnext: 6, uidvalidity: 300, uidnext_there: 9 },
        },
        9 AppendPart { account, folder, whole: id(14), order: PartOrder::First, messages: vec![message(15)] },
        10 AppendByName { account, name: "Sent".into(), messages: vec![message(16)] },
        11 DeliverUnfiltered { message: id(17), body: body(18), recipients: recipients() },
        1 Expunge { account, folder, uids: Some(uids()) },
        1 DeleteFolder { account, name: "c/b".into() },
        3 ReapPart { account, count: 2 },
        13 Undelete { account, source: model::AccountId(8), items: vec![(id(19), keys(20))] },
        13 PurgeRetained { account, ids: vec![id(21)] },
        13 ExpireRetained { before: 22, is_urgent: true },
        18 ConfigureFolder {
            account, name: "Sent".into(), special_use: Some(Some(SpecialUse::Junk)), sort_order: Some(23),
        },
        19 Salvage { account, item: Salvaged::Counters { uidvalidity: 42 }.into() },
        19 ExpungeUnchanged { account, folder, uids: uids(), since: 24 },
        19 Dav { account, transaction },
        21 UndoParts { account, whole: id(14) },
        13 Resync { is_first: true },
        18 UploadEvicting { account, id: id(40), body: body(41), quota: Quota { count: 2, bytes: 300 } },
        18 LargeScripts {
            account,
            changes: ObjectChanges { kind: Kind::SIEVE_SCRIPT, if_in_state: Some(0), changes: vec![object()] },
        },
        1 RemoveAccount { account },
        1 Reap { account },
    )
}

fn queued(n: u8) -> Vec<NewQueued> {
    let recipient = |address: &str, success, failure| QueueRecipient {
        address: address.into(),
        original: Some("o@y".into()),
        notify: Notify { success, failure, delay: false },
        progress: Progress::Pending,
        last_text: "text".into(),
    };
    let row = QueueRow {
        sender: "ann@x".into(),
        dsn: DsnEnvelope { return_full: Some(true), envelope_id: Some("e".into()) },
        content: Content { eight_bit: n.is_multiple_of(2), binary: false, smtp_utf8: true },
        accepted_at: 2,
        expires_at: 1_900_000_000_000,
        next_attempt_at: 3,
        attempts: 4,
        delay_told: false,
        hash: BodyHash([n; 32]),
        size: 5,
        lease: None,
        recipients: vec![recipient("a@y", true, false), recipient("b@y", true, true)],
    };
    let body = BodyRef { hash: BodyHash([n; 32]), size: 3, inline: Some(vec![n; 3].into()) };
    vec![NewQueued { message: id(n), body, row }]
}

pub fn queue_commands() -> Vec<Sample<QueueCommand>> {
    let (message, holder) = (id(40), NodeId(2));
    let attempts = |recipient, progress| vec![Attempt { recipient, progress, text: "reply".into() }];
    samples!(QueueCommand:
        1 Enqueue(queued(40)),
        1 Claim { messages: vec![message], lease: Lease { holder, until: 1_800_000_000_000 } },
        4 Note { message, holder, attempts: attempts(0, Progress::Failed), notices: queued(41) },
        1 Report {
            message,
            holder,
            attempts: attempts(1, Progress::Pending),
            next_attempt_at: 1_750_000_000_000,
            delay_told: true,
            notices: queued(42),
        },
        7 Schedule { message, at: u64::MAX },
        7 Redirect { message, from: "b@y".into(), to: "c@y".into() },
        1 Retry { message },
        8 EnqueueBy { by: DeliverBy { at: 9, mode: ByMode::Return, trace: false }, messages: queued(43) },
        9 EnqueueSmall(queued(44)),
        17 EnqueueFrom { account: ANN, small: true, messages: queued(45) },
        19 RedirectTo { message, from: "b@y".into(), to: "c@y".into(), account: model::AccountId(7) },
        19 Release { message, content: [9; 32], expires_at: 5 },
        19 Expire { message },
        19 HandOver { message, known: 5, messages: queued(40) },
        19 Discard { message },
        1 Remove { message },
    )
}
