//! A frozen log: its bytes and the rows it leads to must be the same in every later release (I3, mixed versions).
//!
//! When this fails, replicas of two releases would disagree. Do not change the figures: add a new command or format instead.

use crate::common::{ANN, Group, LOG_START_MS, body, keys, keys_of, queued, retaining, to};
use crate::frozen;
use model::Flags;
use model::directory::DirectoryCommand;
use model::directory::access::{AccessCommand, AccessId, AccessKind, AccessRow, SecondFactor};
use model::directory::row::Credentials;
use model::mailbox::copy_part::{CopyPart, PartOrder};
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::mailbox::retained::Origin;
use model::mailbox::salvage::Salvaged;
use model::mailbox::sharing::Acl;
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::mailbox::upgrade::IndexPart;
use model::mailbox::upload::Quota;
use model::mailbox::{LocalRecipient, MailboxCommand, NewMessage, Rules, StoreMode};
use model::{AccountId, Command, FolderId, GroupId, OperationId, Reply, Txn, UidSet, codec, key};

/// FNV-1a, 64 bits: enough to notice a change, and nothing to depend on.
fn hash(bytes: impl IntoIterator<Item = u8>) -> u64 {
    bytes.into_iter().fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}

fn threaded(command: MailboxCommand) -> Command {
    Command::Threaded(Rules::Format5, keys_of(&command), command)
}

fn log(shard: &Group) -> Vec<MailboxCommand> {
    let (account, inbox, sent) = (ANN, shard.folder("INBOX"), shard.folder("Sent"));
    let uids = UidSet::from_ranges([(1, 2), (4, 9)]);
    let keywords = vec!["$Forwarded".to_string(), "work".to_string()];
    let recipients = vec![to(ANN), LocalRecipient { account: ANN, folder: Some("Archive".into()) }];
    vec![
        MailboxCommand::Deliver { message: OperationId([7; 16]), body: body(1), recipients },
        MailboxCommand::Deliver { message: OperationId([8; 16]), body: body(2), recipients: vec![to(ANN)] },
        MailboxCommand::CreateFolder { account, name: "Projects/2026".into(), special_use: None },
        MailboxCommand::Store {
            account,
            folder: inbox,
            uids: uids.clone(),
            mode: StoreMode::Add,
            flags: Flags(3),
            keywords,
            unchanged_since: Some(9),
        },
        MailboxCommand::Copy { account, source: inbox, destination: sent, uids: uids.clone(), remove: false },
        MailboxCommand::Copy { account, source: sent, destination: inbox, uids: uids.clone(), remove: true },
        MailboxCommand::Expunge { account, folder: inbox, uids: None },
        MailboxCommand::RenameFolder { account, from: "Projects".into(), to: "Old/Projects".into() },
        MailboxCommand::DeleteFolder { account, name: "Old/Projects/2026".into() },
        MailboxCommand::Subscribe { account, name: "Old".into(), on: true },
        MailboxCommand::Reap { account },
    ]
}

/// What only the rules of format 4 allow.
fn log_of_format_4(shard: &Group) -> Vec<MailboxCommand> {
    let (account, inbox, sent) = (ANN, shard.folder("INBOX"), shard.folder("Sent"));
    let message = |keywords: std::ops::Range<u8>| NewMessage {
        body: body(3),
        flags: Flags::SEEN,
        keywords: keywords.map(|number| format!("k{number}")).collect(),
        internal_date: Some(5),
        internal_zone: 60,
    };
    let store = |mode, keyword: &str| MailboxCommand::Store {
        account,
        folder: inbox,
        uids: UidSet::from_ranges([(1, 1)]),
        mode,
        flags: Flags::NONE,
        keywords: vec![keyword.into()],
        unchanged_since: None,
    };
    let copy = |last| {
        let uids = UidSet::from_ranges([(1, last)]);
        MailboxCommand::Copy { account, source: inbox, destination: sent, uids, remove: false }
    };
    vec![
        MailboxCommand::Append { account, folder: inbox, messages: vec![message(0..60), message(50..60)] },
        store(StoreMode::Remove, "k7"),
        store(StoreMode::Add, "other"),
        copy(2),
        copy(3),
        MailboxCommand::CreateFolder { account, name: format!("parent/{}", "n".repeat(255)), special_use: None },
        MailboxCommand::DeleteFolder { account, name: "parent".into() },
        MailboxCommand::RenameFolder { account, from: "parent".into(), to: "other".into() },
        MailboxCommand::Subscribe { account, name: "s".repeat(201), on: true },
    ]
}

/// Indexing an account of before, one with an index from the start, threads and objects.
fn log_of_format_5(shard: &Group) -> Vec<Command> {
    let (account, inbox, sent) = (ANN, shard.folder("INBOX"), shard.folder("Sent"));
    let ben = AccountId(8);
    let message = |n| NewMessage {
        body: body(n),
        flags: Flags::NONE,
        keywords: vec![],
        internal_date: Some(5),
        internal_zone: 60,
    };
    let part = |at, messages| MailboxCommand::Index { account, part: IndexPart { at, messages } };
    let uids = UidSet::from_ranges([(1, 2)]);
    let object = |id: &[u8], action| ObjectChange { id: id.to_vec(), action };
    let update = ObjectAction::Update { value: vec![3].into(), unchanged_since: Some(99) };
    let changes = vec![
        object(b"a", ObjectAction::Create(vec![1, 2].into())),
        object(b"b", ObjectAction::Create(vec![].into())),
        object(b"a", update),
        object(b"b", ObjectAction::Destroy),
    ];
    let mailbox = [
        part((FolderId(0), 0), vec![]),
        part((inbox, 1), vec![(1, keys(1)), (2, keys(2))]),
        part((inbox, 3), vec![]),
        MailboxCommand::Append { account, folder: inbox, messages: vec![message(2), message(4), message(9)] },
        MailboxCommand::Copy { account, source: inbox, destination: sent, uids: uids.clone(), remove: false },
        MailboxCommand::Copy { account, source: inbox, destination: sent, uids, remove: true },
        MailboxCommand::CreateAccount { account: ben, address: "ben@example.org".into() },
        MailboxCommand::Deliver { message: OperationId([7; 16]), body: body(1), recipients: vec![to(ANN), to(ben)] },
        MailboxCommand::Subscribe { account, name: "Sent".into(), on: false },
        MailboxCommand::DeleteFolder { account, name: "Sent".into() },
        MailboxCommand::ReapPart { account, count: 3 },
        MailboxCommand::Objects {
            account,
            changes: ObjectChanges { kind: Kind::IDENTITY, if_in_state: Some(0), changes },
        },
    ];
    mailbox.into_iter().map(threaded).collect()
}

/// Uploads, and submissions with a hold: sent, cancelled, and too late to be cancelled.
fn log_of_format_6() -> Vec<MailboxCommand> {
    let account = ANN;
    let object = |id: &[u8], action| ObjectChange { id: id.to_vec(), action };
    let update = |value: u8| ObjectAction::Update { value: vec![value].into(), unchanged_since: Some(99) };
    let submissions = |if_in_state, changes: Vec<(ObjectChange, Effect)>| MailboxCommand::Submissions {
        account,
        changes: SubmissionChanges {
            if_in_state,
            changes: changes.into_iter().map(|(object, effect)| SubmissionChange { object, effect }).collect(),
        },
    };
    let create = |id: &[u8]| object(id, ObjectAction::Create(vec![1, 2].into()));
    vec![
        // Over before the log begins, so that the next command finds it.
        MailboxCommand::Upload { account, id: OperationId::new(5, [1; 10]), body: body(1) },
        MailboxCommand::Upload { account, id: OperationId::new(LOG_START_MS, [2; 10]), body: body(2) },
        MailboxCommand::ForgetUploads,
        submissions(
            Some(0),
            vec![
                (
                    create(b"held"),
                    Effect::Send(vec![queued(3, LOG_START_MS + 60_000), queued(4, LOG_START_MS + 60_000)]),
                ),
                (create(b"due"), Effect::Send(vec![queued(5, 0)])),
                (create(b"note"), Effect::Nothing),
            ],
        ),
        submissions(
            None,
            vec![
                (object(b"held", update(3)), Effect::Cancel(vec![OperationId([3; 16]), OperationId([4; 16])])),
                (object(b"due", update(3)), Effect::Cancel(vec![OperationId([5; 16])])),
                (object(b"note", ObjectAction::Destroy), Effect::Nothing),
            ],
        ),
    ]
}

#[test]
fn so_has_the_salvage_of_format_19() {
    let origin = Origin { folder: FolderId(20), name: "Lost".into(), special_use: None };
    let message =
        NewMessage { body: body(6), flags: Flags::SEEN, keywords: vec![], internal_date: Some(5), internal_zone: 0 };
    let items = [
        Salvaged::Counters { uidvalidity: 42 },
        Salvaged::Message { origin, message, earlier: 0, deliveries: vec![], unexamined: vec![], acl: Acl::default() },
        Salvaged::Delivery(OperationId::new(LOG_START_MS, [4; 10])),
    ];
    let log = items.map(|item| retaining(MailboxCommand::Salvage { account: ANN, item: item.into() }));
    let mut states =
        every_state(&mut Group::shard(), log) + &every_state(&mut Group::new(GroupId::DIRECTORY), directory_log(19));
    let mut directory = Group::new(GroupId::DIRECTORY);
    directory.rows.put(&model::directory::row::key::counter("format"), &19_u64.to_be_bytes());
    states += &every_state(&mut directory, [Command::Directory(DirectoryCommand::SkipAccountIds), Command::Noop]);
    assert_eq!(format!("{:016x}", hash(states.bytes())), "1990b382fcb83d4b");
}

/// Every change of accesses, for the first account of a directory.
fn directory_log_of_format_6() -> Vec<DirectoryCommand> {
    let row = |kind, expires_at| AccessRow {
        kind,
        hash: [9; 32],
        name: "phone".into(),
        protocols: vec!["imap".into(), "smtp".into()],
        created_at: 7,
        expires_at,
        used_at: None,
    };
    let factor = SecondFactor { secret: vec![1, 2, 3], last_step: 4, recovery: vec![[5; 32], [6; 32]] };
    let commands = [
        AccessCommand::Add(row(AccessKind::Session, Some(u64::MAX))),
        AccessCommand::Add(row(AccessKind::AppPassword, None)),
        AccessCommand::Used(AccessId(2), 8),
        AccessCommand::SetFactor(Some(factor)),
        AccessCommand::UseStep(5),
        AccessCommand::UseStep(5),
        AccessCommand::UseRecovery([6; 32]),
        AccessCommand::RemoveSessions,
        AccessCommand::Remove(AccessId(1)),
    ];
    let accounts = [
        DirectoryCommand::AddDomain { name: "x".into() },
        DirectoryCommand::AddAccount {
            address: "ann@x".into(),
            shard: GroupId(1),
            credentials: Credentials::foreign("{PLAIN}x".into()),
            admin: false,
        },
    ];
    let access = commands.into_iter().map(|command| DirectoryCommand::Access { account: AccountId(1), command });
    accounts.into_iter().chain(access).collect()
}

/// Applies a log and gives the hashes of its bytes and of the rows.
fn frozen(shard: &mut Group, log: impl IntoIterator<Item = Command>) -> String {
    let mut bytes = Vec::new();
    for command in log {
        let entry = shard.entry(command);
        bytes.extend(codec::encode(&entry));
        shard.apply_entry(&entry);
    }
    let rows = shard.rows.rows().iter().flat_map(|(key, value)| key.iter().chain(value).copied());
    format!("{:016x} {:016x}", hash(bytes), hash(rows))
}

/// As [`frozen`], with the rows after every entry: what a later entry removes counts too.
fn every_state(group: &mut Group, log: impl IntoIterator<Item = Command>) -> String {
    let states: String = log.into_iter().map(|command| frozen(group, [command])).collect();
    format!("{:016x}", hash(states.bytes()))
}

#[test]
fn the_frozen_log_has_the_same_bytes_and_leads_to_the_same_rows() {
    let mut shard = Group::first_shard();
    let log = log(&shard).into_iter().map(Command::Mailbox);
    assert_eq!(frozen(&mut shard, log), "999c2b5aa76185ba 6b4ddf77925ef104");
}

#[test]
fn so_has_the_frozen_log_of_format_4() {
    let mut shard = Group::first_shard();
    let log = log_of_format_4(&shard).into_iter().map(|command| Command::MailboxBy(Rules::Format4, command));
    assert_eq!(frozen(&mut shard, log), "2ed29f583e589c08 8845b0f0a920040f");
}

#[test]
fn so_has_the_frozen_log_of_format_5() {
    let mut shard = Group::first_shard();
    let (account, folder) = (ANN, shard.folder("INBOX"));
    let messages = [1, 2].map(|n| NewMessage {
        body: body(n),
        flags: Flags::SEEN,
        keywords: vec![],
        internal_date: Some(5),
        internal_zone: 60,
    });
    shard.mailbox_at(1, MailboxCommand::Append { account, folder, messages: messages.to_vec() });
    let log = log_of_format_5(&shard);
    assert_eq!(frozen(&mut shard, log), "3435cd0bc8cda8c5 d692cb8a20971624");
}

#[test]
fn so_has_the_frozen_log_of_format_6() {
    let mut shard = Group::shard();
    let log = log_of_format_6().into_iter().map(|command| Command::Threaded(Rules::Format5, Vec::new(), command));
    assert_eq!(frozen(&mut shard, log), "79773f378e19f76e e7f588ea7669b1f6");
}

#[test]
fn so_has_the_frozen_log_of_accesses() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    let log = directory_log_of_format_6().into_iter().map(Command::Directory);
    assert_eq!(frozen(&mut directory, log), "f9bccee1449b300a b43e1f99c7403474");
}

/// The samples of [`frozen`] in their order, which is chosen so that few are refused.
#[test]
fn so_has_every_command_of_format_11() {
    let mut shard = Group::new(GroupId(1));
    shard.mailbox_at(11, MailboxCommand::CreateAccount { account: ANN, address: "ann@x".into() });
    shard.mailbox_at(11, MailboxCommand::CreateFolder { account: ANN, name: "a/b".into(), special_use: None });
    let mailbox = frozen::up_to(11, frozen::mailbox_commands()).map(|command| crate::common::at_format(11, command));
    let log = mailbox.chain(frozen::up_to(11, frozen::queue_commands()).map(Command::Queue));
    let mut directory = Group::new(GroupId::DIRECTORY);
    assert_eq!(
        [every_state(&mut shard, log), every_state(&mut directory, directory_log(11))],
        ["ad91d8bf81b5e528", "40b9de2b3c118481"]
    );
}

#[test]
fn so_has_every_directory_command_of_format_12() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    assert_eq!(every_state(&mut directory, directory_log(12)), "5bfe78139bf1c8ba");
}

#[test]
fn so_have_undelete_and_resynchronisation_of_format_13() {
    use MailboxCommand::*;
    let (mut shard, account, heir) = (Group::shard(), ANN, AccountId(8));
    shard.append("INBOX", 3, Flags::DELETED | Flags::SEEN, &["work"]);
    shard.append("Junk", 1, Flags::FLAGGED, &[]);
    let run = |shard: &mut Group, log: &[MailboxCommand]| every_state(shard, log.iter().cloned().map(retaining));
    let changes = vec![ObjectChange { id: vec![1], action: ObjectAction::Create(vec![2].into()) }];
    let log = [
        Objects { account, changes: ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes } },
        Expunge { account, folder: shard.folder("INBOX"), uids: None },
        DeleteFolder { account, name: "Junk".into() },
        Reap { account },
        Reap { account },
    ];
    let mut states = run(&mut shard, &log);
    let mut log = vec![
        PurgeRetained { account, ids: vec![shard.retained(ANN)[0].0] },
        shard.undelete_into(ANN),
        Resync { is_first: true },
        CreateAccount { account: heir, address: "ann@example.org".into() },
        RemoveAccount { account },
    ];
    log.extend(vec![Reap { account }; 20]);
    states += &run(&mut shard, &log);
    let log =
        [ExpireRetained { before: shard.retained(ANN)[1].0.millis(), is_urgent: true }, shard.undelete_into(heir)];
    states += &run(&mut shard, &log);
    let log = [
        DirectoryCommand::SkipAccountIds,
        DirectoryCommand::RetireAccount { address: "dan@x".into() },
        DirectoryCommand::ForgetRetired { address: "dan@x".into(), account: AccountId(4) },
    ];
    states += &every_state(&mut Group::new(GroupId::DIRECTORY), directory_log(12).chain(log.map(Command::Directory)));
    assert_eq!(format!("{:016x}", hash(states.bytes())), "2fc8319a07ba3b7b");
}

#[test]
fn so_have_the_directory_commands_of_format_14() {
    let log =
        [Command::Directory(DirectoryCommand::AddDomain { name: "y".into() })].into_iter().chain(directory_log(14));
    assert_eq!(every_state(&mut Group::new(GroupId::DIRECTORY), log), "6cc48fce4c9c2db7");
}

#[test]
fn so_have_roles_and_audit_records_of_format_15() {
    let log = [crate::audit::add_domain("y", crate::audit::record(1))].into_iter().chain(directory_log(15));
    assert_eq!(every_state(&mut Group::new(GroupId::DIRECTORY), log), "c7eab474f2eaf9fb");
}

#[test]
fn so_has_the_synchronisation_of_format_16() {
    let batches = frozen::up_to(16, frozen::sync_changes()).map(frozen::sync);
    let log = directory_log(16).chain(batches.map(DirectoryCommand::Sync).map(Command::Directory));
    assert_eq!(every_state(&mut Group::new(GroupId::DIRECTORY), log), "6f87bdc6f08ba1d6");
}

#[test]
fn so_has_the_spam_filter_of_format_17() {
    let commands = frozen::up_to(17, frozen::spam_commands()).map(DirectoryCommand::Spam);
    let log = directory_log(17).chain(commands.map(Command::Directory));
    assert_eq!(every_state(&mut Group::new(GroupId::DIRECTORY), log), "42b0bf237010cd65");
}

#[test]
fn so_have_roles_uploads_scripts_and_lists_of_format_18() {
    let (mut shard, quota) = (Group::shard(), Quota { count: 2, bytes: 1_000 });
    shard.append("Sent", 2, Flags::NONE, &[]);
    let new = frozen::mailbox_commands().into_iter().filter(|sample| sample.since == 18).map(|sample| sample.value);
    let upload =
        |n| MailboxCommand::UploadEvicting { account: ANN, id: OperationId::new(5, [n; 10]), body: body(n), quota };
    let log = new.chain([upload(1), upload(2), MailboxCommand::ForgetUploads]);
    let mut states = every_state(&mut shard, log.map(retaining));

    let mut directory = Group::new(GroupId::DIRECTORY);
    directory.rows.put(&model::directory::row::key::counter("format"), &18_u64.to_be_bytes());
    let add = (0..1_001).map(|n| format!("{n}@y")).collect();
    let log = [
        DirectoryCommand::AddDomain { name: "x".into() },
        DirectoryCommand::SetAlias { address: "all@x".into(), targets: vec!["group:g".into()] },
        DirectoryCommand::ChangeMembers { address: "all@x".into(), add, remove: Vec::new() },
    ];
    states += &every_state(&mut directory, log.map(Command::Directory));
    assert_eq!(model::directory::view::alias(&directory.rows, "all@x").unwrap().unwrap().targets.len(), 1_002);
    assert_eq!(format!("{:016x}", hash(states.bytes())), "b67daf5f7683f31c");
}

fn directory_log(format: u32) -> impl Iterator<Item = Command> {
    let members = frozen::up_to(format, frozen::member_commands()).map(DirectoryCommand::Members);
    let access = frozen::up_to(format, frozen::access_commands());
    let access = access.map(|command| DirectoryCommand::Access { account: AccountId(1), command });
    members.chain(frozen::up_to(format, frozen::directory_commands())).chain(access).map(Command::Directory)
}

#[test]
fn replies_of_format_6_keep_their_bytes() {
    let results = vec![ObjectResult::Done, ObjectResult::TooLate];
    assert_eq!(codec::encode(&Reply::Objects { state: 3, results }), [1, 14, 3, 2, 0, 8]);
    assert_eq!(codec::encode(&Reply::Access(AccessId(9))), [1, 16, 9]);
}

#[test]
fn so_have_the_directory_commands_of_format_20() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    directory.rows.put(&model::directory::row::key::counter("format"), &20_u64.to_be_bytes());
    let address = || "dan@x".to_owned();
    let (shard, credentials) = (GroupId(1), Credentials::foreign(String::new()));
    let log = [
        DirectoryCommand::AddDomain { name: "x".into() },
        DirectoryCommand::AddDomain { name: "y".into() },
        DirectoryCommand::AddAccount { address: address(), shard, credentials, admin: false },
        DirectoryCommand::SetAlias { address: "all@x".into(), targets: vec![address()] },
        DirectoryCommand::RestrictAlias { address: "all@x".into(), senders: Some(Default::default()) },
        DirectoryCommand::CopyAlias { old: "all@x".into(), new: "all@y".into() },
        DirectoryCommand::RetireAccount { address: address() },
        DirectoryCommand::RenameRetired { address: address(), account: AccountId(1), new: "dan@y".into() },
    ];
    assert_eq!(every_state(&mut directory, log.map(Command::Directory)), "a10fbafb84abf07f");
}

#[test]
fn so_has_the_undo_of_format_21() {
    let mut shard = Group::shard();
    (0..2).for_each(|_| drop(shard.append("INBOX", 130, Flags::NONE, &[])));
    let (account, whole) = (ANN, OperationId([9; 16]));
    let (source, destination) = (shard.folder("INBOX"), shard.folder("Archive"));
    let part = CopyPart { source, destination, uids: UidSet::range(1, 260), copy: whole, order: PartOrder::First };
    let undo = MailboxCommand::UndoParts { account, whole };
    let log = [MailboxCommand::CopyPart { account, part }, undo.clone(), undo];
    assert_eq!(every_state(&mut shard, log.map(retaining)), "28ccc0e877d68666");
}

#[test]
fn rows_of_format_5_keep_their_bytes() {
    let mut shard = Group::shard();
    let (account, folder) = (ANN, shard.folder("INBOX"));
    let message =
        NewMessage { body: body(6), flags: Flags::NONE, keywords: vec![], internal_date: Some(5), internal_zone: 0 };
    shard.mailbox(MailboxCommand::Append { account, folder, messages: vec![message] });
    let row = |key: Vec<u8>| shard.rows.rows().get(&key).unwrap().clone();
    let id = EmailId::of(&body(6).hash);
    // The rest of the hash, size, date (zigzag), MODSEQ, founded a thread, not shared, three keys, INBOX 1, no other place.
    let [own, parent, before] = [6, 3, 1].map(|n: u64| n.to_be_bytes());
    let email = [&[1][..], &[6; 12], &[106, 10, 2, 0, 0, 3], &own, &parent, &before, &[1, 1, 1, 0]].concat();
    assert_eq!(row(key::email(ANN, id)), email);
    let thread = [&[1][..], &[6; 20], &[2]].concat();
    assert_eq!(row(key::thread_key(ANN, keys(6).as_slice()[0])), thread);
}

#[test]
fn rows_of_format_9_keep_their_bytes() {
    let state = model::mailbox::row::MessageState { uid: 1, modseq: 2, flags: Flags::SEEN | Flags::keyword(58) };
    assert_eq!(state.to_bytes(), [2_u64, 1, 4].map(u64::to_be_bytes).concat());
}

#[test]
fn rows_of_format_19_keep_their_bytes() {
    let (mut shard, message) = (Group::shard(), OperationId::new(LOG_START_MS, [4; 10]));
    shard.mailbox_at(19, MailboxCommand::Deliver { message, body: body(6), recipients: vec![to(ANN)] });
    // The version, INBOX 1, one Email.
    let record = [&[2_u8, 1, 1, 1][..], &[6; 20]].concat();
    assert_eq!(shard.rows.rows().get(&key::delivered(message, ANN)), Some(&record));
    let tombstone = [&b"O"[..], &OperationId::new(5, [0; 10]).0, &message.0].concat();
    assert_eq!(key::tombstone(5, message), tombstone);
}
