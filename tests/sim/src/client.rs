//! Simulated clients. They do through a node's cluster handle what its SMTP and IMAP sessions do: each tries a command
//! under one operation id on whatever node it reaches until it is answered, as RFC 5321 lets a sender do.

use super::checks::uids::Seen;
use super::checks::{exactly_once, minority, uids};
use super::executor;
use super::network::Machine;
use super::random::Random;
use super::world::{LOOK, World, shard_of};
use cluster::runtime::{sleep, timeout};
use cluster::{Cluster, ProposeError, ReadError};
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::{LocalRecipient, MailboxCommand, NewMessage, Rules, StoreMode, view};
use model::queue::row::{Content, DsnEnvelope, Notify, Progress, QueueRecipient, QueueRow};
use model::queue::{NewQueued, QueueCommand};
use model::{AccountId, BodyHash, BodyRef, Command, Flags, FolderId, GroupId, MessageId, OperationId, Reply, UidSet};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// How long a client waits for what it reads before it goes elsewhere.
const READ_PATIENCE: Duration = Duration::from_secs(6);

/// No seed lasts so long: only a wrong clock can make a message bounce.
const QUEUE_LIFETIME_MS: u64 = 5 * 86_400_000;

/// One client: where it is connected now, and its dice.
pub struct Client {
    world: Arc<World>,
    /// Its name in operation ids and bodies.
    pub number: u64,
    random: Random,
    machine: Machine,
    drawn: u64,
}

impl Client {
    /// A client that connects to any machine.
    pub fn new(world: &Arc<World>, number: u64) -> Self {
        let random = world.random.lock().fork();
        Client { world: world.clone(), number, random, machine: world.any_machine(), drawn: 0 }
    }

    /// Its dice.
    pub fn random(&mut self) -> &mut Random {
        &mut self.random
    }

    /// The world it lives in.
    pub fn world(&self) -> &Arc<World> {
        &self.world
    }

    /// A new operation id. As with random ones, no two differ only in the last three bytes, which derived ids change.
    pub fn operation(&mut self) -> OperationId {
        self.drawn += 1;
        let mut bytes = [0; 10];
        bytes[..2].copy_from_slice(&(self.number as u16).to_be_bytes());
        bytes[2..7].copy_from_slice(&self.drawn.to_be_bytes()[3..]);
        bytes[9] = bytes[6];
        OperationId::new(1_800_000_000_000, bytes)
    }

    /// The bytes of a new message; some are too large to ride in an entry.
    pub fn write(&mut self) -> Vec<u8> {
        self.drawn += 1;
        let text = format!("Subject: {} of {}\r\n\r\n", self.drawn, self.number);
        let copies = if self.random.chance(10) { 1_700 } else { 1 };
        text.into_bytes().repeat(copies)
    }

    async fn reconnect(&mut self) {
        self.machine = self.world.any_machine();
        let wait = Duration::from_millis(self.random.range(5, 200));
        sleep(wait).await;
    }

    /// Has a command carried out, however often it must be tried. The reply is the one that counts.
    pub async fn carry_out(
        &mut self,
        group: GroupId,
        make: impl Fn(&Cluster) -> Result<Command, String> + Clone + Send + 'static,
    ) -> Reply {
        let operation = self.operation();
        loop {
            if self.random.chance(10) {
                self.reconnect().await;
            }
            let machine = self.machine;
            let before = minority::Alone::now(&self.world, machine);
            let make = make.clone();
            let patience = Duration::from_millis(self.random.range(300, 5_000));
            let asked = self.world.ask(machine, move |cluster| async move {
                let command = match make(&cluster)? {
                    Command::Mailbox(command) => {
                        by_latest_rules(&cluster, command).await.map_err(|error| error.to_string())?
                    }
                    other => other,
                };
                Ok::<_, String>(cluster.propose_within(group, operation, command, patience).await)
            });
            // A paused machine does not answer; its clients try another.
            let asked = timeout(patience + Duration::from_millis(500), asked);
            match asked.await.unwrap_or(None) {
                Some(Ok(Ok(reply))) => {
                    before.check_acknowledged(&self.world, &reply);
                    self.world.book.lock().done += 1;
                    executor::current().note("done");
                    return reply;
                }
                Some(Ok(Err(ProposeError::TooLarge { bytes }))) => {
                    self.world.violation(format!("an entry of {bytes} bytes is too large"));
                    return Reply::Done;
                }
                Some(Ok(Err(ProposeError::Unknown))) | None => self.world.book.lock().unknown += 1,
                Some(Ok(Err(_))) | Some(Err(_)) => {}
            }
            self.reconnect().await;
        }
    }

    /// Makes an account as the first release did, so that it is indexed while it is used.
    pub async fn create_old_account(&mut self, account: AccountId, address: String) {
        let command = Command::MailboxBy(Rules::First, MailboxCommand::CreateAccount { account, address });
        self.carry_out(shard_of(account), move |_| Ok(command.clone())).await;
    }

    /// Carries out a mailbox command without new bodies.
    pub async fn command(&mut self, account: AccountId, command: MailboxCommand) -> Reply {
        self.carry_out(shard_of(account), move |_| Ok(Command::Mailbox(command.clone()))).await
    }

    /// Delivers a message to accounts of one shard, as LMTP and SMTP do.
    pub async fn deliver(&mut self, accounts: Vec<AccountId>, bytes: Vec<u8>) -> Reply {
        let message = self.operation();
        self.deliver_as(message, accounts, bytes).await
    }

    /// As [`Self::deliver`] under a given id, which a queue repeats.
    pub async fn deliver_as(&mut self, message: OperationId, accounts: Vec<AccountId>, bytes: Vec<u8>) -> Reply {
        let Some(first) = accounts.first().copied() else { return Reply::Done };
        let make = move |cluster: &Cluster| {
            let recipients = accounts.iter().map(|account| LocalRecipient { account: *account, folder: None });
            let (body, recipients) = (stage(cluster, &bytes)?, recipients.collect());
            Ok(Command::Mailbox(MailboxCommand::Deliver { message, body, recipients }))
        };
        self.carry_out(shard_of(first), make).await
    }

    /// Whether a single attempt through `machine` delivers a message.
    pub async fn deliver_once(&mut self, machine: Machine, account: AccountId, bytes: Vec<u8>) -> bool {
        let message = self.operation();
        let attempt = self.world.ask(machine, move |cluster| async move {
            let (body, recipients) = (stage(&cluster, &bytes).ok()?, vec![LocalRecipient { account, folder: None }]);
            let command = by_latest_rules(&cluster, MailboxCommand::Deliver { message, body, recipients }).await;
            cluster.propose(shard_of(account), message, command.ok()?).await.ok()
        });
        matches!(attempt.await, Some(Some(Reply::Delivered(_))))
    }

    /// Appends a message, as IMAP does.
    pub async fn append(&mut self, account: AccountId, folder: FolderId, bytes: Vec<u8>) -> Reply {
        self.append_by(account, bytes, move |messages| MailboxCommand::Append { account, folder, messages }).await
    }

    /// Carries out the command that `command` makes of a new message.
    pub async fn append_by(
        &mut self,
        account: AccountId,
        bytes: Vec<u8>,
        command: impl Fn(Vec<NewMessage>) -> MailboxCommand + Clone + Send + 'static,
    ) -> Reply {
        let make = move |cluster: &Cluster| {
            let body = stage(cluster, &bytes)?;
            let message =
                NewMessage { body, flags: Flags::NONE, keywords: Vec::new(), internal_date: None, internal_zone: 0 };
            Ok(Command::Mailbox(command(vec![message])))
        };
        self.carry_out(shard_of(account), make).await
    }

    /// Gives a message for elsewhere to a shard's queue; its id, once it is accepted.
    pub async fn send_out(&mut self, shard: GroupId, submitter: Option<AccountId>, bytes: Vec<u8>) -> MessageId {
        let message = self.operation();
        self.send_out_as(message, shard, submitter, bytes).await;
        message
    }

    /// As [`Self::send_out`], with this id.
    pub async fn send_out_as(
        &mut self,
        message: MessageId,
        shard: GroupId,
        submitter: Option<AccountId>,
        bytes: Vec<u8>,
    ) {
        let make = move |cluster: &Cluster| {
            let mut row = queue_row(&["somebody@example.net", crate::world::queue::ROUTED]);
            let body = stage(cluster, &bytes)?;
            // Some claim their recipients in the directory, as rescued spam does. Each has its own content.
            let is_chosen = submitter.is_none() && body.hash.0[1] < 64;
            if is_chosen {
                row.send_once(std::array::from_fn(|at| message.0[at % 16]));
            }
            let new = NewQueued { message, body, row };
            // Half of the small ones, so that both kinds are in each queue.
            let new = vec![new];
            let is_row = model::queue::small_body::fit(&new) && new.iter().all(|new| new.body.hash.0[0] % 2 == 0);
            Ok(Command::Queue(match submitter {
                Some(account) => QueueCommand::EnqueueFrom { account, small: is_row, messages: new },
                None if is_row => QueueCommand::EnqueueSmall(new),
                None => QueueCommand::Enqueue(new),
            }))
        };
        match self.carry_out(shard, make).await {
            Reply::Done => drop(self.world.elsewhere.lock().accepted.insert(message, shard)),
            reply => self.world.violation(format!("a message was queued and the answer was {reply:?}")),
        }
    }

    /// Proposes the expiry of a message that is not on hold. `checks::outside` misses it if that removes it.
    pub async fn expire_too_late(&mut self, shard: GroupId, message: MessageId) {
        let make = move |_: &Cluster| Ok(Command::Queue(QueueCommand::Expire { message }));
        self.carry_out(shard, make).await;
    }

    /// Sets or clears flags.
    pub async fn store(&mut self, place: (AccountId, FolderId), uids: UidSet, mode: StoreMode, flags: Flags) -> Reply {
        let (account, folder) = place;
        let keywords = Vec::new();
        let command = MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None };
        self.command(account, command).await
    }

    /// Reads a folder on any node until one answers, and checks what every reading must show.
    pub async fn read(&mut self, account: AccountId, name: &'static str) -> Option<Seen> {
        loop {
            if self.random.chance(30) {
                self.machine = self.world.any_machine();
            }
            let must = exactly_once::Must::now(&self.world, account);
            let marks = uids::Floor::now(&self.world, account, name);
            let group = shard_of(account);
            let asked = self.world.ask(self.machine, move |cluster| async move {
                let rows = cluster.read(group).await?;
                let broken = |error: model::ReadError| ReadError::Broken(error.to_string());
                // Blocking is waiting for other tasks here, so rows that are elsewhere are read as they are in a node.
                let read = cluster::runtime::blocking(move || look(&rows, account, name));
                read.await.map_err(|error| ReadError::Broken(error.to_string()))?.map_err(broken)
            });
            if let Ok(Some(Ok(seen))) = timeout(READ_PATIENCE, asked).await {
                if let Some(seen) = &seen {
                    self.world.book.lock().reads += 1;
                    marks.check(&self.world, self.machine, seen);
                    must.check(&self.world, self.machine, name, seen);
                }
                return seen;
            }
            sleep(LOOK).await;
            self.reconnect().await;
        }
    }
}

/// A folder as these rows have it.
pub fn look(rows: &dyn model::Read, account: AccountId, name: &str) -> Result<Option<Seen>, model::ReadError> {
    let Some(found) = view::folder_by_name(rows, account, name)? else { return Ok(None) };
    let states = view::states(rows, account, found.id)?;
    let mut messages = BTreeMap::new();
    let uids = UidSet::from_ranges(states.iter().map(|state| (state.uid, state.uid)));
    let mut hashes = BTreeMap::new();
    view::messages_of(rows, account, found.id, &uids, &mut |uid, row| {
        hashes.insert(uid, row.hash);
        Ok(())
    })?;
    for state in states {
        let hash = hashes.get(&state.uid).copied();
        let missing = || model::ReadError(format!("message {} has a state and no row", state.uid));
        messages.insert(state.uid, (state, hash.ok_or_else(missing)?));
    }
    Ok(Some(Seen { folder: found.id, row: found.row, messages }))
}

/// The row of a message that is due, without its body.
pub fn queue_row(addresses: &[&str]) -> QueueRow {
    let recipient = |address: &str| QueueRecipient {
        address: address.into(),
        original: None,
        notify: Notify::default(),
        progress: Progress::Pending,
        last_text: String::new(),
    };
    QueueRow {
        sender: "a@example.org".into(),
        dsn: DsnEnvelope::default(),
        content: Content::default(),
        accepted_at: 1_800_000_000_000,
        expires_at: 1_800_000_000_000 + QUEUE_LIFETIME_MS,
        next_attempt_at: 0,
        attempts: 0,
        delay_told: false,
        hash: BodyHash([0; 32]),
        size: 0,
        lease: None,
        recipients: addresses.iter().copied().map(recipient).collect(),
    }
}

/// Stages a body on the node that is about to name it.
pub fn stage(cluster: &Cluster, bytes: &[u8]) -> Result<BodyRef, String> {
    let mut staged = cluster.bodies().stage();
    staged.write(bytes).map_err(|error| error.to_string())?;
    staged.finish().map_err(|error| error.to_string())
}

/// The hash of a message's bytes.
pub fn hash_of(bytes: &[u8]) -> BodyHash {
    BodyHash(*blake3::hash(bytes).as_bytes())
}
