//! Somebody who deletes mail by POP3, in an account of its own (RFC 1939 section 6). After each session the inbox is as its end promises:
//! an acknowledged QUIT has deleted all messages that were marked, a session without QUIT none, and one without an answer all or none.

use super::imap_client::ImapClient;
use super::line::Line;
use super::{Service, connect};
use crate::imap_responses::{Status, Untagged};
use crate::random::Random;
use crate::world::World;
use crate::world::application::name_of;
use cluster::runtime::{sleep, timeout};
use model::{AccountId, Uid};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The account.
pub const ACCOUNT: AccountId = AccountId(5_003);
/// How long an answer is waited for.
const PATIENCE: Duration = Duration::from_secs(5);

/// How a session ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    /// `+OK` to QUIT.
    Acknowledged,
    /// The connection was closed without QUIT.
    Left,
    /// No answer to QUIT, or `-ERR`.
    Unknown,
}

/// Has so many sessions, each after some new messages.
pub async fn run(world: Arc<World>, sessions: u64) {
    let mut random = world.random.lock().fork();
    // The messages that must be there.
    let mut inbox = BTreeSet::new();
    for session in 0..sessions {
        sleep(Duration::from_millis(random.range(1, 600))).await;
        for _ in 0..random.range(1, 4) {
            inbox.extend(append(&world, session).await);
        }
        let (mut marked, mut has_quit) = (BTreeSet::new(), false);
        let talk = talk(&world, &mut random, &inbox, (&mut marked, &mut has_quit));
        let answer = timeout(PATIENCE, talk).await.ok().flatten();
        let end = match answer {
            Some(end) => end,
            None if has_quit => End::Unknown,
            None => End::Left,
        };
        check(&world, &inbox, &marked, end).await;
        if end != End::Left {
            inbox.retain(|uid| !marked.contains(uid));
        }
    }
}

/// A new message; `None` when it is not known to be there.
async fn append(world: &Arc<World>, session: u64) -> Option<Uid> {
    let mut client = ImapClient::log_in(world, world.any_machine(), ACCOUNT, PATIENCE).await?;
    let letter = format!("Subject: session {session}\r\n\r\n");
    let appended = client.exchange("APPEND INBOX", Some((letter.as_bytes(), false)));
    let answer = timeout(PATIENCE, appended).await.ok().flatten().filter(|answer| answer.status == Status::Ok)?;
    answer.code("APPENDUID")?.split(' ').nth(1)?.parse().ok()
}

/// One session: `marked` has the messages that it deletes, and `has_quit` whether QUIT was sent. `None` without an answer.
async fn talk(
    world: &Arc<World>,
    random: &mut Random,
    inbox: &BTreeSet<Uid>,
    (marked, has_quit): (&mut BTreeSet<Uid>, &mut bool),
) -> Option<End> {
    let line = connect(world, world.any_machine(), Service::Pop3)?;
    let mut client = Client { line, come: Vec::new() };
    client.answer().await?;
    for command in [format!("USER {}", name_of(ACCOUNT)), "PASS anything".to_owned()] {
        client.command(&command).await.filter(|is_ok| *is_ok)?;
    }
    client.command("UIDL").await.filter(|is_ok| *is_ok)?;
    let mut listed = Vec::new();
    loop {
        let line = client.line().await?;
        if line == "." {
            break;
        }
        let (number, id) = line.split_once(' ')?;
        listed.push((number.to_owned(), Uid::from_str_radix(id.get(..8)?, 16).ok()?));
    }
    let is_listed = |uid: &&Uid| listed.iter().any(|(_, known)| known == *uid);
    let missing: Vec<&Uid> = inbox.iter().filter(|uid| !is_listed(uid)).collect();
    if !missing.is_empty() {
        world.violation(format!("I1: POP3 does not list the UIDs {missing:?} of account {}", ACCOUNT.0));
    }
    for (number, uid) in listed.iter().filter(|(_, uid)| inbox.contains(uid)) {
        if random.chance(50) && client.command(&format!("DELE {number}")).await? {
            marked.insert(*uid);
        }
    }
    if random.chance(20) {
        return Some(End::Left);
    }
    *has_quit = true;
    Some(if client.command("QUIT").await? { End::Acknowledged } else { End::Unknown })
}

/// Compares what is there with what the session has promised, if a machine shows it as it is now.
async fn check(world: &Arc<World>, inbox: &BTreeSet<Uid>, marked: &BTreeSet<Uid>, end: End) {
    let Some(there) = timeout(PATIENCE, read(world)).await.ok().flatten() else { return };
    world.happened("session of POP3 checked");
    let lost: Vec<&Uid> = inbox.iter().filter(|uid| !marked.contains(uid) && !there.contains(uid)).collect();
    let left = marked.iter().filter(|uid| there.contains(uid)).count();
    let is_kept = match end {
        End::Acknowledged => left == 0,
        End::Left => left == marked.len(),
        End::Unknown => left == 0 || left == marked.len(),
    };
    if !lost.is_empty() || !is_kept {
        let of = format!("{left} of {} deleted messages are there, and the UIDs {lost:?} are not", marked.len());
        world.violation(format!("I1: a session of POP3 ended so: {end:?}, and {of}"));
    }
}

/// The UIDs in the inbox; `None` when they may be out of date.
async fn read(world: &Arc<World>) -> Option<BTreeSet<Uid>> {
    let mut client = ImapClient::log_in(world, world.any_machine(), ACCOUNT, PATIENCE).await?;
    client.exchange("SELECT INBOX", None).await.filter(|answer| answer.is_fresh())?;
    let answer = client.exchange("UID FETCH 1:* (FLAGS)", None).await.filter(|answer| answer.is_fresh())?;
    let uids = answer.told.iter().filter_map(|told| match told {
        Untagged::Fetch(message) => Some(message.uid),
        _ => None,
    });
    Some(uids.collect())
}

struct Client {
    line: Line,
    come: Vec<u8>,
}

impl Client {
    /// Whether the answer is `+OK`.
    async fn command(&mut self, command: &str) -> Option<bool> {
        self.line.send(format!("{command}\r\n").into_bytes()).await.then_some(())?;
        self.answer().await
    }

    async fn answer(&mut self) -> Option<bool> {
        Some(self.line().await?.starts_with("+OK"))
    }

    async fn line(&mut self) -> Option<String> {
        loop {
            if let Some(end) = self.come.windows(2).position(|pair| pair == b"\r\n") {
                let line: Vec<u8> = self.come.drain(..end + 2).take(end).collect();
                return String::from_utf8(line).ok();
            }
            self.come.extend_from_slice(&self.line.receive().await?);
        }
    }
}
