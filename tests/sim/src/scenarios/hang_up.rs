//! A machine dies in the middle of a COPY of several entries, and its client goes on from what it sees. Whatever the
//! shard's leader cleans up later, every message stays where the client has left it (I22).

use super::stage::Stage;
use crate::book::Mail;
use crate::client::{hash_of, look};
use crate::imap_responses::Status;
use crate::network::Machine;
use crate::sessions::imap_client::ImapClient;
use crate::world::{World, shard_of};
use cluster::runtime::sleep;
use model::AccountId;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::time::Duration;

const ACCOUNT: AccountId = AccountId(9_002);
/// A COPY of so many has four parts, and its undo two entries.
const MESSAGES: usize = 400;
const LOGIN_TIMEOUT: Duration = Duration::from_secs(30);
/// By then the leader has found the COPY abandoned, and has dealt with it.
const CLEANED_UP_AFTER: Duration = Duration::from_secs(180);

/// What the client does when it is back.
#[derive(Clone, Copy, Debug)]
enum Reaction {
    /// Copies what the destination lacks, and empties the source at once.
    Resumes,
    /// The same, but empties the source minutes later.
    ResumesSlowly,
    /// Moves the originals of the copies that it sees to Trash.
    TidiesUp,
    /// Gives the whole command again.
    Repeats,
    Nothing,
}

pub async fn run(stage: &mut Stage) {
    use Reaction::*;
    stage.world.happened("scenario: hang-up");
    let reaction = [Resumes, ResumesSlowly, TidiesUp, Repeats, Nothing][stage.random.below(5) as usize];
    if play(stage, reaction).await.is_none() {
        stage.world.violation(format!("liveness: a command of a client that {reaction:?} fails on a healthy cluster"));
    }
}

async fn play(stage: &mut Stage, reaction: Reaction) -> Option<()> {
    let world = stage.world.clone();
    let machine = *stage.random.pick(&world.full_machines())?;
    let mut client = select_inbox(stage, machine).await?;
    succeed(&mut client, &multiappend(&world)).await?;

    let parts_before = 1 + stage.random.below(3) as usize;
    tokio::select! {
        biased;
        () = until_copied(&world, parts_before * MESSAGES / 4) => {}
        _ = client.exchange("COPY 1:* Archive", None) => {}
    }
    world.crash(machine);
    drop(client);
    world.start(machine);
    stage.recover().await;

    let seen = stage.client.read(ACCOUNT, "Archive").await?.messages.len();
    if seen == MESSAGES {
        return Some(());
    }
    faults::mark("a client finds a part of its COPY");
    let expected = react(stage, machine, reaction, seen).await?;
    sleep(CLEANED_UP_AFTER).await;

    let archive = stage.client.read(ACCOUNT, "Archive").await?.messages;
    let different = BTreeSet::from_iter(archive.values().map(|(_, hash)| hash)).len();
    if (archive.len(), different) != (expected, expected) {
        let found = format!("{} messages, {different} of them different", archive.len());
        world.violation(format!("I22: a client saw {seen} copies and {reaction:?}: {found}, instead of {expected}"));
    }
    Some(())
}

/// Returns how many messages the destination must have in the end.
async fn react(stage: &Stage, machine: Machine, reaction: Reaction, seen: usize) -> Option<usize> {
    let mut client = select_inbox(stage, machine).await?;
    match reaction {
        Reaction::Resumes | Reaction::ResumesSlowly => {
            succeed(&mut client, &format!("COPY {}:* Archive", seen + 1)).await?;
            if matches!(reaction, Reaction::ResumesSlowly) {
                sleep(CLEANED_UP_AFTER).await;
            }
            succeed(&mut client, "STORE 1:* +FLAGS.SILENT (\\Deleted)").await?;
            succeed(&mut client, "EXPUNGE").await.map(|()| MESSAGES)
        }
        Reaction::TidiesUp if seen > 0 => succeed(&mut client, &format!("MOVE 1:{seen} Trash")).await.map(|()| seen),
        Reaction::Repeats => succeed(&mut client, "COPY 1:* Archive").await.map(|()| MESSAGES),
        Reaction::TidiesUp | Reaction::Nothing => Some(0),
    }
}

async fn select_inbox(stage: &Stage, machine: Machine) -> Option<ImapClient> {
    let mut client = ImapClient::log_in(&stage.world, machine, ACCOUNT, LOGIN_TIMEOUT).await?;
    succeed(&mut client, "SELECT INBOX").await.map(|()| client)
}

async fn succeed(client: &mut ImapClient, command: &str) -> Option<()> {
    client.exchange(command, None).await.filter(|answer| answer.status == Status::Ok).map(drop)
}

/// The command that fills the inbox.
fn multiappend(world: &World) -> String {
    let mut command = "APPEND INBOX".to_owned();
    for number in 0..MESSAGES {
        let message = format!("Subject: {number} of a large COPY\r\n\r\n");
        world.book.lock().mail.insert((ACCOUNT, hash_of(message.as_bytes())), Mail::Tried);
        let _ = write!(command, " {{{}+}}\r\n{message}", message.len());
    }
    command
}

/// Waits until some replica has so many copies.
async fn until_copied(world: &World, count: usize) {
    let shard = shard_of(ACCOUNT);
    let copies = |store: &storage::Store| {
        let rows = store.state(shard).and_then(|state| state.read()).ok()?;
        Some(look(&rows, ACCOUNT, "Archive").ok()??.messages.len())
    };
    while !world.stores_with(shard).iter().any(|(_, store)| copies(store) >= Some(count)) {
        sleep(Duration::from_millis(1)).await;
    }
}
