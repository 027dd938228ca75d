//! A user who reads messages in a mailbox of another (RFC 4314), in two sessions at a time and on any machine. What was acknowledged
//! holds everywhere, a client that was away learns of each change (RFC 7162), and the owner has read nothing by it.

use super::imap_client::ImapClient;
use super::sharer::{GUEST, OWNER, PATIENCE};
use crate::imap_responses::{Answer, Status, Untagged};
use crate::random::Random;
use crate::world::World;
use crate::world::application::name_of;
use cluster::runtime::{sleep, timeout};
use model::{AccountId, Flags, ModSeq, Uid};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// Messages of a mailbox.
const MESSAGES: u64 = 6;

/// Marks messages so many times.
pub async fn run(world: Arc<World>, steps: u64) {
    let mut random = world.random.lock().fork();
    let mut mailbox = None;
    for step in 0..steps {
        sleep(Duration::from_millis(random.range(1, 600))).await;
        // Of a mailbox in which something may still happen nothing is certain any more.
        let current = match mailbox.take() {
            Some(mailbox) => Some(mailbox),
            None => Mailbox::make(&world, step).await,
        };
        if let Some(current) = current {
            mailbox = current.mark(&world, &mut random).await;
        }
    }
}

struct Mailbox {
    /// As the owner calls it.
    name: String,
    /// As the guest calls it.
    shared: String,
    uidvalidity: u64,
    /// What the guest has read.
    seen: BTreeSet<Uid>,
    /// What a client of the guest knows that comes back now and then, and up to which MODSEQ.
    cached: (ModSeq, BTreeSet<Uid>),
}

impl Mailbox {
    async fn make(world: &Arc<World>, step: u64) -> Option<Mailbox> {
        let name = format!("read{step}");
        let mut owner = log_in(world, OWNER).await?;
        done(&mut owner, &format!("CREATE {name}")).await?;
        for number in 0..MESSAGES {
            let message = format!("Subject: {number}\r\n\r\n{name}\r\n");
            let append = format!("APPEND {name} (\\Flagged)");
            let appended = timeout(PATIENCE, owner.exchange(&append, Some((message.as_bytes(), false)))).await;
            appended.ok().flatten().filter(|answer| answer.status == Status::Ok)?;
        }
        done(&mut owner, &format!("SETACL {name} {}@example.org lrs", name_of(GUEST))).await?;
        let shared = format!("\"Other Users/{}@example.org/{name}\"", name_of(OWNER));
        let selected = done(&mut log_in(world, GUEST).await?, &format!("SELECT {shared}")).await?;
        let (uidvalidity, modseq) = (selected.number("UIDVALIDITY")?, selected.number("HIGHESTMODSEQ")?);
        Some(Mailbox { name, shared, uidvalidity, seen: BTreeSet::new(), cached: (modseq, BTreeSet::new()) })
    }

    /// Marks two messages at the same time, and compares what is told then. `None` when the outcome is unknown.
    async fn mark(mut self, world: &Arc<World>, random: &mut Random) -> Option<Mailbox> {
        let first = random.range(1, MESSAGES + 1);
        let second = first % MESSAGES + 1;
        let marks = [first, second].map(|uid| (uid as Uid, random.chance(60)));
        let stored = marks.map(|(uid, is_seen)| self.store(world, uid, is_seen));
        if futures::future::join_all(stored).await.contains(&None) {
            return None;
        }
        for (uid, is_seen) in marks {
            if is_seen {
                self.seen.insert(uid)
            } else {
                self.seen.remove(&uid)
            };
        }
        self.compare(world).await;
        if random.chance(40) {
            self.come_back(world).await;
        }
        Some(self)
    }

    async fn store(&self, world: &Arc<World>, uid: Uid, is_seen: bool) -> Option<()> {
        let mut guest = log_in(world, GUEST).await?;
        done(&mut guest, &format!("SELECT {}", self.shared)).await?;
        let sign = if is_seen { '+' } else { '-' };
        done(&mut guest, &format!("UID STORE {uid} {sign}FLAGS.SILENT (\\Seen)")).await.map(drop)
    }

    /// Both users look at all messages.
    async fn compare(&self, world: &Arc<World>) {
        let none = BTreeSet::new();
        for (account, name, expected) in [(GUEST, &self.shared, &self.seen), (OWNER, &self.name, &none)] {
            if let Some(seen) = fetch(world, account, name).await {
                world.happened("messages read in a mailbox of another");
                if seen != *expected {
                    let user = name_of(account);
                    world.violation(format!("guest: {user} has read {expected:?} in {name}, and was told {seen:?}"));
                }
            }
        }
    }

    /// A client that was away asks for what has changed since.
    async fn come_back(&mut self, world: &Arc<World>) {
        let (modseq, known) = &mut self.cached;
        let select = format!("SELECT {} (QRESYNC ({} {modseq}))", self.shared, self.uidvalidity);
        let Some(mut guest) = log_in(world, GUEST).await else { return };
        let Some(answer) = done(&mut guest, &select).await else { return };
        for (uid, is_seen) in flags(&answer) {
            if is_seen {
                known.insert(uid)
            } else {
                known.remove(&uid)
            };
        }
        *modseq = answer.number("HIGHESTMODSEQ").unwrap_or(*modseq);
        if *known != self.seen {
            let (name, seen) = (&self.name, &self.seen);
            world.violation(format!("guest: {seen:?} are read in {name}, and a client that came back knows {known:?}"));
            known.clone_from(seen);
        }
    }
}

async fn fetch(world: &Arc<World>, account: AccountId, name: &str) -> Option<BTreeSet<Uid>> {
    let mut client = log_in(world, account).await?;
    done(&mut client, &format!("SELECT {name}")).await?;
    let fetched = done(&mut client, "UID FETCH 1:* (FLAGS)").await?;
    Some(flags(&fetched).filter(|(_, is_seen)| *is_seen).map(|(uid, _)| uid).collect())
}

/// The messages that an answer names, and whether they are read.
fn flags(answer: &Answer) -> impl Iterator<Item = (Uid, bool)> {
    answer.told.iter().filter_map(|told| match told {
        Untagged::Fetch(fetched) => Some((fetched.uid, fetched.flags?.contains(Flags::SEEN))),
        _ => None,
    })
}

async fn log_in(world: &Arc<World>, account: AccountId) -> Option<ImapClient> {
    ImapClient::log_in(world, world.any_machine(), account, PATIENCE).await
}

/// The answer to a command that succeeded and told the truth of now.
async fn done(client: &mut ImapClient, command: &str) -> Option<Answer> {
    timeout(PATIENCE, client.exchange(command, None)).await.ok().flatten().filter(Answer::is_fresh)
}
