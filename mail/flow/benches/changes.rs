//! How long a client's question takes what changed in a large mailbox, and which Emails a thread has, as JMAP will ask: behind a
//! read barrier, without protocol and HTTP.
//!
//! `cargo bench -p mail-flow --bench changes -- [messages, 100000] [questions, 500]`

use bytes::Bytes;
use cluster::{Cluster, StartOptions, SystemClock};
use mail_core::accounts::{Account, Proposer};
use mail_core::body::Pieces;
use mail_core::limits::PROPOSAL_DEADLINE;
use mail_mailbox::Mailboxes;
use mail_mailbox::write_queue::Unsupervised;
use model::Flags;
use model::mailbox::changes::{self, Since};
use model::mailbox::email::EmailId;
use model::mailbox::{MailboxCommand, NewMessage, StoreMode, lookup, view};
use model::{AccountId, BodyHash, BodyRef, FolderId, GroupId, Reply, UidSet};
use std::sync::Arc;
use std::time::Instant;
use storage::{Options, Store};

/// Messages of one entry.
const TOGETHER: u64 = 100;
/// Messages of one conversation.
const THREAD: u64 = 10;
/// Messages that change between two questions.
const CHANGED: u32 = 10;

#[tokio::main(flavor = "multi_thread", worker_threads = 2)]
async fn main() {
    let argument = |at: usize, default: u64| {
        std::env::args().filter(|argument| argument != "--bench").nth(at).map_or(default, |text| text.parse().unwrap())
    };
    let (messages, questions) = (argument(1, 100_000), argument(2, 500));
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(Options {
        data: directory.path().join("data"),
        decode: Arc::new(cluster::decode_record),
        progress: Box::new(|_, _| ()),
        block_cache_bytes: None,
        witness: false,
    })
    .unwrap();
    let cluster = Cluster::start(StartOptions::alone(store.clone(), "bench")).await.unwrap();
    let proposer = Proposer { cluster: cluster.clone(), clock: Arc::new(SystemClock) };
    let mailboxes = Mailboxes::start(proposer.clone(), Arc::new(Unsupervised(proposer.clone())), Pieces::default(), 2);
    mail_flow::jobs::start(
        &mail_core::runner::on_node(&cluster, Default::default()),
        &proposer,
        Default::default(),
        Default::default(),
    );
    let owner = Account { id: AccountId(1), shard: GroupId(1), address: "ann@example.org".into() };
    owner.make(&cluster, proposer.operation(), PROPOSAL_DEADLINE).await.unwrap();
    let (account, shard) = (owner.id, owner.shard);
    let folder =
        mailboxes.read(shard, move |from| view::folder_by_name(from, account, "INBOX")).await.unwrap().unwrap().id;
    for first in (0..messages).step_by(TOGETHER as usize) {
        let messages = (first..first + TOGETHER).map(message).collect();
        mailboxes.change(&owner, MailboxCommand::Append { account, folder, messages }).await.unwrap();
    }

    let state = async || mailboxes.read(shard, move |from| lookup::index(from, account)).await.unwrap().unwrap().emails;
    let (mut changes_took, mut thread_took) = (Vec::new(), Vec::new());
    for question in 0..questions {
        let since = Since::state(state().await);
        let first = 1 + u32::try_from(question * 7_919 % (messages - u64::from(CHANGED))).unwrap();
        store_flags(&mailboxes, &owner, folder, first, question % 2 == 0).await;
        let began = Instant::now();
        let changed =
            mailboxes.read(shard, move |from| changes::emails(from, account, &since, 500)).await.unwrap().unwrap();
        changes_took.push(began.elapsed());
        assert!(changed.updated.len() <= CHANGED as usize && !changed.has_more);
        let id = EmailId::of(&message(u64::from(first)).body.hash);
        let began = Instant::now();
        let thread = mailboxes.read(shard, move |from| {
            let email = lookup::email(from, account, id)?;
            email.map_or(Ok(None), |email| lookup::thread(from, account, email.thread))
        });
        let thread = thread.await.unwrap().unwrap();
        thread_took.push(began.elapsed());
        assert_eq!(thread.len() as u64, THREAD);
    }
    println!("{messages} messages, {questions} questions each, median / 99 % in microseconds");
    for (name, mut took) in [("changes of 10 messages", changes_took), ("the Emails of a thread", thread_took)] {
        took.sort_unstable();
        println!("{name}: {} / {}", took[took.len() / 2].as_micros(), took[took.len() * 99 / 100].as_micros());
    }
    drop(mailboxes);
    cluster.shutdown().await;
    tokio::task::spawn_blocking(move || store.close().unwrap()).await.unwrap();
}

/// Ten messages in a row are a conversation.
fn message(number: u64) -> NewMessage {
    let first = number / THREAD * THREAD;
    let text = format!(
        "Message-ID: <{number}@example.net>\r\nReferences: <{first}@example.net>\r\nSubject: Re: talk {first}\r\n\r\n{number}\r\n"
    );
    let bytes = Bytes::from(text);
    let (hash, size) = (BodyHash(*blake3::hash(&bytes).as_bytes()), bytes.len() as u64);
    let body = BodyRef { hash, size, inline: Some(bytes) };
    NewMessage { body, flags: Flags::NONE, keywords: Vec::new(), internal_date: None, internal_zone: 0 }
}

async fn store_flags(mailboxes: &Mailboxes, owner: &Account, folder: FolderId, first: u32, set: bool) {
    let command = MailboxCommand::Store {
        account: owner.id,
        folder,
        uids: UidSet::from_ranges([(first, first + CHANGED - 1)]),
        mode: if set { StoreMode::Add } else { StoreMode::Remove },
        flags: Flags::FLAGGED,
        keywords: Vec::new(),
        unchanged_since: None,
    };
    assert!(matches!(mailboxes.change(owner, command).await.unwrap(), Reply::Stored { .. }));
}
