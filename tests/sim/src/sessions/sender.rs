//! Somebody who sends letters over SMTP to one or both of the accounts that are used through sessions, each again until it
//! is taken. A retry may make a second copy, except after a 4xx reply of the same process.

use super::line::Line;
use super::user::write;
use super::{Service, connect};
use crate::checks::minority::Alone;
use crate::executor;
use crate::network::Machine;
use crate::random::Random;
use crate::world::World;
use crate::world::application::{accounts, name_of, owner};
use crate::world::inbound::{ALLOWED, GREYLIST_DELAY_MS, unlisted};
use cluster::runtime::{sleep, timeout};
use mail_flow::scripts::stored::StoredScript;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{AccountId, Reply};
use std::sync::Arc;
use std::time::Duration;

/// How often a letter is given to a server before its writer gives up.
const TRIES_MAX: u64 = 4;

/// How long a script may take to be stored.
const FILTER_PATIENCE: Duration = Duration::from_secs(2);

/// See the module.
pub struct Sender {
    world: Arc<World>,
    number: u64,
    random: Random,
}

/// What became of one try.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sent {
    /// It is there.
    Taken,
    /// The reply was 4xx. It may be there.
    Deferred,
    /// There was no reply. It may be there.
    Unknown,
    /// It is not.
    Refused,
}

impl Sender {
    /// A sender.
    pub fn new(world: &Arc<World>, number: u64) -> Self {
        let random = world.random.lock().fork();
        Sender { world: world.clone(), number, random }
    }

    /// Sends so many letters.
    pub async fn run(mut self, letters: u64) {
        for _ in 0..letters {
            let pause = Duration::from_millis(self.random.range(1, 1_200));
            sleep(pause).await;
            let [first, second] = accounts();
            let to = match self.random.below(3) {
                0 => vec![second],
                1 => vec![first, second],
                _ => vec![first],
            };
            self.send(&to).await;
            self.filter(first).await;
        }
    }

    /// Gives an account a script if it has none: its mail is marked from then on, and stored as the script decides.
    async fn filter(&self, account: AccountId) {
        let Some(life) = self.world.life(self.world.any_machine()) else { return };
        let Some(mailboxes) = life.mailboxes.lock().clone() else { return };
        let script = StoredScript {
            name: "marks".into(),
            is_active: true,
            text: "require \"imap4flags\"; addflag \"$sorted\"; keep;".into(),
        };
        let create = ObjectAction::Create(serde_json::to_vec(&script).unwrap_or_default().into());
        let changes = vec![ObjectChange { id: b"marks".to_vec(), action: create }];
        let changes = ObjectChanges { kind: Kind::SIEVE_SCRIPT, if_in_state: None, changes };
        let owner = owner(account);
        let change = mailboxes.change(&owner, MailboxCommand::Objects { account, changes });
        // Behind the next letter it is tried again.
        let _ = timeout(FILTER_PATIENCE, change).await;
    }

    /// A new letter, with its number.
    pub fn write(&mut self) -> (u64, Arc<[u8]>) {
        write(&self.world, &mut self.random, self.number)
    }

    /// One transaction, with no time limit and no entry in the book.
    pub async fn attempt(&self, machine: Machine, to: AccountId, bytes: &[u8]) -> Sent {
        let Some(line) = connect(&self.world, machine, Service::Smtp(ALLOWED)) else { return Sent::Refused };
        Conversation::new(line).send(&[to], bytes).await.unwrap_or(Sent::Unknown)
    }

    /// The process of a machine, which remembers the attempts that it defers.
    fn remembering(&self, machine: Machine) -> Option<(Machine, executor::Owner)> {
        self.world.cluster(machine)?;
        Some((machine, self.world.life(machine)?.owner))
    }

    async fn send(&mut self, to: &[AccountId]) {
        let (number, bytes) = self.write();
        let mut deferred_by = None;
        let peer = if self.random.chance(25) { unlisted(0) } else { ALLOWED };
        for _ in 0..TRIES_MAX {
            let last = deferred_by.take().filter(|_| self.random.chance(70));
            let machine = last.map_or_else(|| self.world.any_machine(), |(machine, _)| machine);
            let process = self.remembering(machine);
            let may_get_copy = if last.is_some() && last == process { &[] } else { to };
            let Some(line) = connect(&self.world, machine, Service::Smtp(peer)) else {
                sleep(Duration::from_millis(self.random.range(5, 200))).await;
                continue;
            };
            may_get_copy.iter().for_each(|account| self.world.book.lock().letters.begin(*account, number, &bytes));
            let before = Alone::now(&self.world, machine);
            let patience = Duration::from_millis(self.random.range(800, 9_500));
            let mut conversation = Conversation::new(line);
            let sent = timeout(patience, conversation.send(to, &bytes)).await.unwrap_or(None);
            match sent.unwrap_or(if conversation.has_sent { Sent::Unknown } else { Sent::Refused }) {
                Sent::Taken => {
                    before.check_acknowledged(&self.world, &Reply::Done);
                    self.taken(to, number);
                    return;
                }
                Sent::Deferred => deferred_by = process,
                Sent::Unknown => self.world.book.lock().unknown += 1,
                Sent::Refused => {
                    may_get_copy.iter().for_each(|account| self.world.book.lock().letters.refused(*account, number));
                    if peer != ALLOWED {
                        sleep(Duration::from_millis(GREYLIST_DELAY_MS)).await;
                    }
                }
            }
        }
    }

    fn taken(&self, to: &[AccountId], number: u64) {
        executor::current().note("taken");
        let mut book = self.world.book.lock();
        book.commands += 1;
        to.iter().for_each(|account| book.letters.acknowledged(*account, number));
    }
}

/// One connection.
pub(super) struct Conversation {
    line: Line,
    come: Vec<u8>,
    /// The whole message has left, with its last dot.
    has_sent: bool,
}

impl Conversation {
    pub(super) fn new(line: Line) -> Self {
        Conversation { line, come: Vec::new(), has_sent: false }
    }

    /// Sends an envelope without a message, and returns the code of the reply to RCPT; `None` when an earlier step fails.
    pub(super) async fn offer(&mut self, to: AccountId) -> Option<u16> {
        let mut code = self.reply().await?;
        for command in envelope(&[to]) {
            if code >= 400 {
                return None;
            }
            self.say(format!("{command}\r\n").into_bytes()).await?;
            code = self.reply().await?;
        }
        Some(code)
    }

    /// Sends one message; `None` when the connection is lost.
    async fn send(&mut self, to: &[AccountId], bytes: &[u8]) -> Option<Sent> {
        let mut commands = envelope(to);
        commands.push("DATA".to_owned());
        self.reply().await?;
        for command in commands {
            self.say(format!("{command}\r\n").into_bytes()).await?;
            if self.reply().await? >= 400 {
                return Some(Sent::Refused);
            }
        }
        let stuffed = String::from_utf8_lossy(bytes).replace("\r\n.", "\r\n..");
        self.has_sent = true;
        self.say(format!("{stuffed}.\r\n").into_bytes()).await?;
        let outcome = match self.reply().await? {
            200..300 => Sent::Taken,
            400..500 => Sent::Deferred,
            _ => Sent::Refused,
        };
        Some(outcome)
    }

    async fn say(&mut self, bytes: Vec<u8>) -> Option<()> {
        self.line.send(bytes).await.then_some(())
    }

    /// The code of the next reply.
    async fn reply(&mut self) -> Option<u16> {
        loop {
            while let Some(end) = self.come.windows(2).position(|pair| pair == b"\r\n") {
                let line: Vec<u8> = self.come.drain(..end + 2).collect();
                if line.get(3) != Some(&b'-') {
                    return std::str::from_utf8(line.get(..3)?).ok()?.parse().ok();
                }
            }
            self.come.extend_from_slice(&self.line.receive().await?);
        }
    }
}

/// The commands before DATA.
fn envelope(to: &[AccountId]) -> Vec<String> {
    let mut commands = vec!["EHLO client.example.net".to_owned(), "MAIL FROM:<somebody@example.net>".to_owned()];
    commands.extend(to.iter().map(|account| format!("RCPT TO:<{}@example.org>", name_of(*account))));
    commands
}
