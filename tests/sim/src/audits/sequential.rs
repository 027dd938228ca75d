//! A mailbox with a single client that sends one command at a time: every read, on any node, must return exactly the
//! state that its commands produced. Messages are moved, copied and appended in several entries and expunged; none may return, be
//! duplicated or vanish, and a COPY or MULTIAPPEND that is undone leaves just the messages that have no other place.

use crate::book::Mail;
use crate::checks::uids::Seen;
use crate::client::{Client, hash_of};
use crate::world::shard_of;
use cluster::runtime::sleep;
use mail_core::accounts::Account;
use model::limits::KEYWORDS_PER_FOLDER_MAX;
use model::mailbox::copy_part::{CopyPart, PartOrder};
use model::mailbox::{MailboxCommand, StoreMode};
use model::{AccountId, BodyHash, Feature, Flags, FolderId, OperationId, Refusal, Reply, Uid, UidSet};
use std::collections::BTreeMap;
use std::time::Duration;

type Folder = BTreeMap<Uid, (BodyHash, Flags)>;

/// What the client knows of its account.
struct Expected {
    account: AccountId,
    inbox: (FolderId, Folder),
    archive: (FolderId, Folder),
    /// The account was made at an earlier format. Its client undoes as the releases of that time did.
    is_old: bool,
}

/// The account of such a client. Consecutive numbers are in different shards.
pub fn owner(number: u64) -> Account {
    let id = AccountId(1_000 + number);
    Account { id, shard: shard_of(id), address: format!("s{}@example.org", id.0) }
}

/// Uses an account of its own for so many steps.
pub async fn run(mut client: Client, Account { id: account, address, .. }: Account, steps: u64) {
    let world = client.world().clone();
    let is_current = |machine| world.cluster(machine).is_some_and(|it| it.supports_stale(Feature::LastPlaces));
    let is_old = !world.machines().into_iter().any(is_current);
    client.command(account, MailboxCommand::CreateAccount { account, address }).await;
    let (Some(inbox), Some(archive)) = (client.read(account, "INBOX").await, client.read(account, "Archive").await)
    else {
        client.world().violation(format!("account {} was made and has no folders", account.0));
        return;
    };
    let (inbox, archive) = ((inbox.folder, Folder::new()), (archive.folder, Folder::new()));
    let mut expected = Expected { account, inbox, archive, is_old };
    for _ in 0..steps {
        step(&mut client, &mut expected).await;
        if client.random().chance(60) {
            compare(&mut client, &expected).await;
        }
        let pause = Duration::from_millis(client.random().range(1, 400));
        sleep(pause).await;
    }
    compare(&mut client, &expected).await;
}

async fn step(client: &mut Client, expected: &mut Expected) {
    let uids: Vec<Uid> = expected.inbox.1.keys().copied().collect();
    let chosen = client.random().pick(&uids).copied();
    match (client.random().below(12), chosen) {
        (0..2, Some(uid)) => flag(client, expected, uid).await,
        (2..4, Some(uid)) => file(client, expected, uid).await,
        (4, Some(uid)) => expunge(client, expected, uid).await,
        (5, Some(_)) => copy_in_parts(client, expected).await,
        (6, _) => append_in_parts(client, expected).await,
        (7, Some(uid)) => label(client, expected, uid).await,
        _ => append(client, expected).await,
    }
}

async fn append(client: &mut Client, expected: &mut Expected) {
    let bytes = client.write();
    let (account, hash) = (expected.account, hash_of(&bytes));
    client.world().book.lock().mail.insert((account, hash), Mail::Tried);
    let deliver = client.random().chance(50);
    let reply = if deliver {
        client.deliver(vec![account], bytes).await
    } else {
        client.append(account, expected.inbox.0, bytes).await
    };
    let uid = match &reply {
        Reply::Appended { uids, .. } => uids.iter().next(),
        Reply::Delivered(all) => all.first().and_then(|one| match one {
            model::reply::Delivered::In { uid, .. } => Some(*uid),
            _ => None,
        }),
        _ => None,
    };
    match uid {
        Some(uid) => drop(expected.inbox.1.insert(uid, (hash, Flags::NONE))),
        None => unexpected(client, "a message was sent", &reply),
    }
}

async fn flag(client: &mut Client, expected: &mut Expected, uid: Uid) {
    let bits = [Flags::SEEN, Flags::FLAGGED, Flags::ANSWERED];
    let bits = client.random().pick(&bits).copied().unwrap_or(Flags::SEEN);
    let uids = UidSet::from_ranges([(uid, uid)]);
    let reply = client.store((expected.account, expected.inbox.0), uids, StoreMode::Add, bits).await;
    match (&reply, expected.inbox.1.get_mut(&uid)) {
        (Reply::Stored { .. }, Some((_, flags))) => *flags |= bits,
        _ => unexpected(client, "a flag was set", &reply),
    }
}

/// Always the same keywords in the same order, so that they have the same bits in both folders.
async fn label(client: &mut Client, expected: &mut Expected, uid: Uid) {
    let (account, folder, uids) = (expected.account, expected.inbox.0, UidSet::range(uid, uid));
    let keywords = (0..KEYWORDS_PER_FOLDER_MAX).map(|number| format!("k{number}")).collect();
    let (mode, flags) = (StoreMode::Add, Flags::NONE);
    let store = MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None };
    match (client.command(account, store).await, expected.inbox.1.get_mut(&uid)) {
        (Reply::Stored { .. }, Some((_, flags))) => *flags |= Flags::KEYWORDS,
        // The format is not active yet.
        (Reply::Refused(Refusal::Limit), _) => {}
        (reply, _) => unexpected(client, "keywords were set", &reply),
    }
}

async fn file(client: &mut Client, expected: &mut Expected, uid: Uid) {
    let (account, source, destination) = (expected.account, expected.inbox.0, expected.archive.0);
    let uids = UidSet::from_ranges([(uid, uid)]);
    let reply =
        client.command(account, MailboxCommand::Copy { account, source, destination, uids, remove: true }).await;
    let to = match &reply {
        Reply::Copied { to, .. } => to.iter().next(),
        _ => None,
    };
    match (to, expected.inbox.1.remove(&uid)) {
        (Some(to), Some(moved)) => drop(expected.archive.1.insert(to, moved)),
        _ => unexpected(client, "a message was moved", &reply),
    }
}

async fn expunge(client: &mut Client, expected: &mut Expected, uid: Uid) {
    let (account, folder) = (expected.account, expected.inbox.0);
    let uids = UidSet::from_ranges([(uid, uid)]);
    client.store((account, folder), uids.clone(), StoreMode::Add, Flags::DELETED).await;
    let reply = client.command(account, MailboxCommand::Expunge { account, folder, uids: Some(uids) }).await;
    expected.inbox.1.remove(&uid);
    if !matches!(&reply, Reply::Expunged { uids, .. } if uids.iter().eq([uid])) {
        unexpected(client, "a message was expunged", &reply);
    }
}

/// A COPY as a session makes it of many messages, one in each part. Half of them are undone before the last part.
async fn copy_in_parts(client: &mut Client, expected: &mut Expected) {
    let (account, source, destination) = (expected.account, expected.inbox.0, expected.archive.0);
    let messages: Vec<_> = expected.inbox.1.iter().map(|(uid, message)| (*uid, *message)).collect();
    let (copy, is_undone) = (client.operation(), client.random().chance(50));
    let mut made = Folder::new();
    for (at, (uid, message)) in messages.iter().enumerate() {
        let order = match at {
            0 => PartOrder::First,
            at if at + 1 == messages.len() && !is_undone => PartOrder::Last,
            _ => PartOrder::Middle,
        };
        let part = CopyPart { source, destination, uids: UidSet::from_ranges([(*uid, *uid)]), copy, order };
        let reply = client.command(account, MailboxCommand::CopyPart { account, part }).await;
        match &reply {
            Reply::Copied { to, .. } => made.extend(to.iter().map(|to| (to, *message))),
            _ => unexpected(client, "a part was copied", &reply),
        }
    }
    // A single message is the first part and never the last.
    if is_undone || messages.len() < 2 {
        // The client has seen a message in both folders.
        if let Some((uid, _)) = client.random().pick(&messages).copied().filter(|_| !expected.is_old) {
            expunge(client, expected, uid).await;
        }
        undo(client, expected, copy, made).await;
    } else {
        expected.archive.1.extend(made);
    }
}

/// The same for a MULTIAPPEND.
async fn append_in_parts(client: &mut Client, expected: &mut Expected) {
    let (account, folder) = (expected.account, expected.archive.0);
    let (whole, is_undone) = (client.operation(), client.random().chance(50));
    let mut made = Folder::new();
    for order in [PartOrder::First, if is_undone { PartOrder::Middle } else { PartOrder::Last }] {
        let bytes = client.write();
        let hash = hash_of(&bytes);
        client.world().book.lock().mail.insert((account, hash), Mail::Tried);
        let part = move |messages| MailboxCommand::AppendPart { account, folder, whole, order, messages };
        match client.append_by(account, bytes, part).await {
            Reply::Appended { uids, .. } => made.extend(uids.iter().map(|uid| (uid, (hash, Flags::NONE)))),
            reply => unexpected(client, "a part was appended", &reply),
        }
    }
    if is_undone {
        undo(client, expected, whole, made).await;
    } else {
        expected.archive.1.extend(made);
    }
}

async fn undo(client: &mut Client, expected: &mut Expected, whole: OperationId, mut made: Folder) {
    let account = expected.account;
    let command = match expected.is_old {
        true => MailboxCommand::UndoCopy { account, copy: whole },
        false => MailboxCommand::UndoParts { account, whole },
    };
    while client.command(account, command.clone()).await != (Reply::Reaped { more: false }) {}

    let has = |hash: BodyHash| expected.inbox.1.values().chain(expected.archive.1.values()).any(|it| it.0 == hash);
    made.retain(|_, (hash, _)| !expected.is_old && !has(*hash));
    expected.archive.1.extend(made);
}

async fn compare(client: &mut Client, expected: &Expected) {
    for (name, (_, messages)) in [("INBOX", &expected.inbox), ("Archive", &expected.archive)] {
        let seen = client.read(expected.account, name).await;
        let shown = seen.as_ref().map(shown);
        if shown.as_ref() != Some(messages) {
            let (number, account) = (client.number, expected.account.0);
            let difference = difference(messages, &shown.unwrap_or_default());
            client
                .world()
                .violation(format!("sequential: client {number} read {name} of account {account}: {difference}"));
        }
    }
}

fn shown(seen: &Seen) -> Folder {
    seen.messages.iter().map(|(uid, (state, hash))| (*uid, (*hash, state.flags))).collect()
}

fn difference(expected: &Folder, shown: &Folder) -> String {
    let missing: Vec<&Uid> = expected.keys().filter(|uid| !shown.contains_key(uid)).collect();
    let extra: Vec<&Uid> = shown.keys().filter(|uid| !expected.contains_key(uid)).collect();
    let other: Vec<&Uid> =
        expected.keys().filter(|uid| shown.get(uid).is_some_and(|at| Some(at) != expected.get(uid))).collect();
    format!("UIDs {missing:?} are missing, {extra:?} too many, {other:?} not as they were left")
}

fn unexpected(client: &Client, what: &str, reply: &Reply) {
    client.world().violation(format!("sequential: {what} and the answer was {reply:?}"));
}
