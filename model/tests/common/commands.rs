//! Random mailbox commands.

use super::resources::{removal, resource, with_file};
use super::{ANN, LOG_START_MS, body, keys, queued, to};
use model::Flags;
use model::mailbox::copy_part::{CopyPart, PartOrder};
use model::mailbox::dav::{ResourceAction, ResourceChange, Transaction};
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, FlagPatch, Patch};
use model::mailbox::journal::Kind;
use model::mailbox::kept_uids::Adoption;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::retained::Origin;
use model::mailbox::row::SpecialUse;
use model::mailbox::salvage::Salvaged;
use model::mailbox::sharing::Acl;
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::mailbox::upgrade::IndexPart;
use model::mailbox::upload::Quota;
use model::mailbox::{FiledCopy, FilingRecipient, LocalRecipient, MailboxCommand, NewMessage, StoreMode};
use model::{AccountId, FolderId, OperationId, UidSet};
use proptest::prelude::*;

fn uids() -> impl Strategy<Value = UidSet> {
    prop::collection::vec((1u32..12, 1u32..12), 0..4).prop_map(UidSet::from_ranges)
}

fn folder() -> impl Strategy<Value = FolderId> {
    (1u64..9).prop_map(FolderId)
}

fn name() -> impl Strategy<Value = String> {
    prop::sample::select(vec!["INBOX", "inbox", "Sent", "a", "a/b", "a/b/c", "x", "", "a//b"]).prop_map(String::from)
}

fn keywords() -> impl Strategy<Value = Vec<String>> {
    prop::collection::vec(prop::sample::select(vec!["work", "$Junk", "home"]).prop_map(String::from), 0..3)
}

fn order() -> impl Strategy<Value = PartOrder> {
    prop::sample::select(vec![PartOrder::First, PartOrder::Middle, PartOrder::Last])
}

fn message() -> impl Strategy<Value = NewMessage> {
    (0u8..4, 0u128..64, keywords()).prop_map(|(n, flags, keywords)| NewMessage {
        body: body(n),
        flags: Flags(flags),
        keywords,
        internal_date: None,
        internal_zone: 0,
    })
}

fn messages() -> impl Strategy<Value = Vec<NewMessage>> {
    prop::collection::vec(message(), 1..4)
}

/// Any command of formats 1 to 4 about ann's mailboxes but her removal.
pub fn command_of_format_4() -> impl Strategy<Value = MailboxCommand> {
    let account = ANN;
    let mode = prop::sample::select(vec![StoreMode::Add, StoreMode::Remove, StoreMode::Replace]);
    let recipient = prop::option::of(name()).prop_map(|folder| LocalRecipient { folder, ..to(ANN) });
    prop_oneof![
        4 => (0u8..20, recipient).prop_map(|(id, recipient)| MailboxCommand::Deliver {
            message: OperationId([id; 16]), body: body(id), recipients: vec![recipient, to(AccountId(99))] }),
        4 => (folder(), messages())
            .prop_map(move |(folder, messages)| MailboxCommand::Append { account, folder, messages }),
        4 => (folder(), uids(), mode, 0u128..64, keywords(), prop::option::of(0u64..9)).prop_map(
            move |(folder, uids, mode, flags, keywords, unchanged_since)| MailboxCommand::Store {
                account, folder, uids, mode, flags: Flags(flags), keywords, unchanged_since }),
        4 => (folder(), folder(), uids(), any::<bool>()).prop_map(move |(source, destination, uids, remove)|
            MailboxCommand::Copy { account, source, destination, uids, remove }),
        2 => (folder(), prop::option::of(uids()))
            .prop_map(move |(folder, uids)| MailboxCommand::Expunge { account, folder, uids }),
        2 => name().prop_map(move |name| MailboxCommand::CreateFolder { account, name, special_use: None }),
        1 => name().prop_map(move |name| MailboxCommand::DeleteFolder { account, name }),
        1 => (name(), name()).prop_map(move |(from, to)| MailboxCommand::RenameFolder { account, from, to }),
        1 => (name(), any::<bool>()).prop_map(move |(name, on)| MailboxCommand::Subscribe { account, name, on }),
        2 => (folder(), folder(), uids(), 0u8..3, order()).prop_map(move |(source, destination, uids, copy, order)| {
            let part = CopyPart { source, destination, uids, copy: OperationId([copy; 16]), order };
            MailboxCommand::CopyPart { account, part }
        }),
        1 => (0u8..3).prop_map(move |copy| MailboxCommand::UndoCopy { account, copy: OperationId([copy; 16]) }),
        1 => (0u8..3).prop_map(move |whole| MailboxCommand::UndoParts { account, whole: OperationId([whole; 16]) }),
        1 => Just(MailboxCommand::Reap { account }),
        2 => (0u32..4).prop_map(move |count| MailboxCommand::ReapPart { account, count }),
        1 => Just(MailboxCommand::CreateAccount { account, address: "ann@example.org".into() }),
    ]
}

fn object_change() -> impl Strategy<Value = ObjectChange> {
    let action = prop_oneof![
        Just(ObjectAction::Create(vec![1].into())),
        Just(ObjectAction::Update { value: vec![2, 3].into(), unchanged_since: None }),
        Just(ObjectAction::Destroy),
    ];
    (0u8..3, action).prop_map(|(id, action)| ObjectChange { id: vec![id], action })
}

fn email_change() -> impl Strategy<Value = EmailChange> {
    let id = || (0u8..6).prop_map(|n| EmailId::of(&body(n).hash));
    let folders = || prop::collection::vec(folder(), 0..3);
    let mailboxes = prop_oneof![
        folders().prop_map(Patch::Replace),
        (folders(), folders()).prop_map(|(add, remove)| Patch::Change { add, remove }),
    ];
    let keywords = prop_oneof![
        keywords().prop_map(Patch::Replace),
        (keywords(), keywords()).prop_map(|(add, remove)| Patch::Change { add, remove }),
    ];
    let flags = (0u128..32, 0u128..32).prop_map(|(set, clear)| FlagPatch { set: Flags(set), clear: Flags(clear) });
    prop_oneof![
        (message(), folders()).prop_map(|(message, mailboxes)| EmailChange::Create { message, mailboxes }),
        (id(), mailboxes, flags, keywords).prop_map(|(id, mailboxes, flags, keywords)| EmailChange::Update {
            id,
            mailboxes,
            flags,
            keywords
        }),
        id().prop_map(EmailChange::Destroy),
    ]
}

/// Commands of formats 8 to 11 that add messages.
fn addition() -> impl Strategy<Value = MailboxCommand> {
    let account = ANN;
    let copy = (0u16..2, prop::option::of(name()), 0u128..64, keywords())
        .prop_map(|(body, folder, flags, keywords)| FiledCopy { body, folder, flags: Flags(flags), keywords });
    prop_oneof![
        (0u8..20, prop::collection::vec(copy, 0..3)).prop_map(move |(id, copies)| MailboxCommand::File {
            message: OperationId([id; 16]),
            bodies: vec![body(id), body(id + 1)],
            recipients: vec![FilingRecipient { account, copies }],
        }),
        (folder(), 1u32..12, messages()).prop_map(move |(folder, first, messages)| {
            let uids = UidSet::range(first, first + messages.len() as u32 - 1);
            MailboxCommand::AppendAt { account, folder, uids, messages }
        }),
        (folder(), 0u8..3, order(), messages()).prop_map(move |(folder, whole, order, messages)| {
            MailboxCommand::AppendPart { account, folder, whole: OperationId([whole; 16]), order, messages }
        }),
        (name(), messages()).prop_map(move |(name, messages)| MailboxCommand::AppendByName { account, name, messages }),
        (0u8..20).prop_map(|id| MailboxCommand::DeliverUnfiltered {
            message: OperationId([id; 16]),
            body: body(id),
            recipients: vec![to(ANN)],
        }),
    ]
}

/// Any command that changes ann's folders, messages or objects, except her removal and `Adopt`, which changes a
/// UIDVALIDITY. Parts of the index are as wrong as they can be.
pub fn command() -> impl Strategy<Value = MailboxCommand> {
    let account = ANN;
    let messages = prop::collection::btree_map(0u32..12, (0u8..20).prop_map(keys), 0..4);
    let part = (0u64..9, 0u32..12, messages).prop_map(|(folder, uid, messages)| IndexPart {
        at: (FolderId(folder), uid),
        messages: messages.into_iter().collect(),
    });
    let kind = prop::sample::select(vec![Kind::IDENTITY, Kind::SIEVE_SCRIPT]);
    let changes = (kind, prop::collection::vec(object_change(), 1..4)).prop_map(|(kind, changes)| ObjectChanges {
        kind,
        if_in_state: None,
        changes,
    });
    prop_oneof![
        12 => command_of_format_4(),
        4 => addition(),
        2 => prop::collection::vec(email_change(), 1..4).prop_map(move |changes| {
            MailboxCommand::Emails { account, changes: EmailChanges { if_in_state: None, changes } }
        }),
        1 => part.prop_map(move |part| MailboxCommand::Index { account, part }),
        1 => changes.prop_map(move |changes| MailboxCommand::Objects { account, changes }),
    ]
}

/// Several commands: those of [`command`], adoptions, uploads, some of them expired, and submissions, some of them held.
/// No two send a message with the same id.
pub fn commands(count: std::ops::Range<usize>) -> impl Strategy<Value = Vec<MailboxCommand>> {
    prop::collection::vec(any_command(), count).prop_map(|mut commands| {
        let all = commands.iter_mut().filter_map(|command| match command {
            MailboxCommand::Submissions { changes, .. } => Some(&mut changes.changes),
            _ => None,
        });
        let sent = all.flatten().filter_map(|change| match &mut change.effect {
            Effect::Send(new) => Some(new),
            _ => None,
        });
        for (number, new) in (FIRST_SENT..).zip(sent.flatten()) {
            new.message = OperationId([number; 16]);
        }
        commands
    })
}

/// The first message that random commands send.
const FIRST_SENT: u8 = 20;

fn salvaged() -> impl Strategy<Value = Salvaged> {
    prop_oneof![
        any::<u16>().prop_map(|uidvalidity| Salvaged::Counters { uidvalidity: uidvalidity.into() }),
        (0u8..20).prop_map(|id| Salvaged::Delivery(OperationId([id; 16]))),
        (folder(), name(), message(), 0u64..2, 0u8..40).prop_map(|(folder, name, message, earlier, id)| {
            let deliveries = Vec::from_iter((id < 20).then_some(OperationId([id; 16])));
            let unexamined = if id < 10 { deliveries.clone() } else { Vec::new() };
            Salvaged::Message {
                origin: Origin { folder, name, special_use: None },
                message,
                earlier,
                deliveries,
                unexamined,
                acl: Acl::default(),
            }
        }),
    ]
}

/// `unchanged_since` depends on the rows, so the test fills it in.
fn resource_change() -> impl Strategy<Value = ResourceChange> {
    let put =
        (prop::sample::select(vec!["a", "b"]), 0u8..3, 0u8..3, any::<bool>()).prop_map(|(at, name, n, is_file)| {
            let resource = resource(at, &name.to_string(), n);
            ResourceAction::Put(if is_file { with_file(resource, n) } else { resource })
        });
    let action = prop_oneof![4 => put, 2 => Just(removal()), 1 => Just(ResourceAction::Replace)];
    let kind = prop::sample::select(vec![Kind::EVENT, Kind::VCARD]);
    (kind, 0u8..2, action).prop_map(|(kind, id, action)| ResourceChange {
        kind,
        id: vec![id],
        unchanged_since: None,
        action,
    })
}

fn any_command() -> impl Strategy<Value = MailboxCommand> {
    let account = ANN;
    let upload = (any::<bool>(), 0u8..9).prop_map(|(is_over, n)| {
        let created_at = if is_over { 5 } else { LOG_START_MS };
        (OperationId::new(created_at, [n; 10]), body(n))
    });
    let sent = FIRST_SENT..FIRST_SENT + 6;
    let effect = prop_oneof![
        Just(Effect::Nothing),
        any::<bool>().prop_map(|is_held| {
            Effect::Send(vec![queued(FIRST_SENT, if is_held { LOG_START_MS + 60_000 } else { LOG_START_MS })])
        }),
        prop::collection::vec(sent.prop_map(|n| OperationId([n; 16])), 0..3).prop_map(Effect::Cancel),
    ];
    let change = (object_change(), effect).prop_map(|(object, effect)| SubmissionChange { object, effect });
    let changes = prop::collection::vec(change, 1..4);
    let role = prop::option::of(prop::option::of(prop::sample::select(SpecialUse::EVERY.to_vec())));
    prop_oneof![
        20 => command(),
        2 => (name(), role, prop::option::of(0u32..3)).prop_map(move |(name, special_use, sort_order)| {
            MailboxCommand::ConfigureFolder { account, name, special_use, sort_order }
        }),
        1 => (folder(), 0u32..3, 1u32..4).prop_map(move |(folder, messages, uidvalidity)| {
            let adoption = Adoption { folder, messages: messages.into(), uidnext: messages + 1, uidvalidity, uidnext_there: 9 };
            MailboxCommand::Adopt { account, adoption }
        }),
        3 => (upload, 0u64..3).prop_map(move |((id, body), count)| match count {
            0 => MailboxCommand::Upload { account, id, body },
            _ => MailboxCommand::UploadEvicting { account, id, body, quota: Quota { count, ..Quota::CURRENT } },
        }),
        1 => Just(MailboxCommand::ForgetUploads),
        1 => prop::collection::vec(object_change(), 1..4).prop_map(move |changes| {
            let changes = ObjectChanges { kind: Kind::SIEVE_SCRIPT, if_in_state: None, changes };
            MailboxCommand::LargeScripts { account, changes }
        }),
        // Ids of retained items depend on the log, so the test fills them in.
        2 => Just(MailboxCommand::Undelete { account, source: account, items: Vec::new() }),
        1 => Just(MailboxCommand::PurgeRetained { account, ids: Vec::new() }),
        1 => (LOG_START_MS..LOG_START_MS + 400, any::<bool>())
            .prop_map(|(before, is_urgent)| MailboxCommand::ExpireRetained { before, is_urgent }),
        2 => salvaged().prop_map(move |item| MailboxCommand::Salvage { account, item: item.into() }),
        4 => prop::collection::vec(resource_change(), 1..3).prop_map(move |resources| {
            MailboxCommand::Dav { account, transaction: Transaction { resources, ..Transaction::default() }.into() }
        }),
        1 => prop::collection::vec(object_change(), 1..4).prop_map(move |changes| {
            let changes = ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes };
            MailboxCommand::Objects { account, changes }
        }),
        1 => Just(MailboxCommand::Resync { is_first: true }),
        2 => (folder(), uids(), prop::sample::select(vec![0, 5, u64::MAX]))
            .prop_map(move |(folder, uids, since)| MailboxCommand::ExpungeUnchanged { account, folder, uids, since }),
        2 => changes.prop_map(move |changes| {
            MailboxCommand::Submissions { account, changes: SubmissionChanges { if_in_state: None, changes } }
        }),
    ]
}
