//! What scenarios share: three machines in random roles, and a client with an account in each shard.

use crate::book::Mail;
use crate::checks::outside::leader;
use crate::checks::{acknowledged, bodies, liveness, status};
use crate::client::{Client, hash_of};
use crate::network::Machine;
use crate::random::Random;
use crate::world::host::true_clock;
use crate::world::{World, groups};
use cluster::runtime::{Instant, sleep};
use model::mailbox::MailboxCommand;
use model::reply::Delivered;
use model::{AccountId, MessageId, Reply};
use std::sync::Arc;
use std::time::Duration;

/// One in each shard.
pub const ACCOUNTS: [AccountId; 2] = [AccountId(9_000), AccountId(9_001)];
/// A number that no other client has.
pub const CLIENT: u64 = 900;
/// A disk that has relapsed counts as sick for 40 s more, and replicas are rebuilt one at a time.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);
/// Too large to travel in an entry.
const LARGE_BYTES: usize = 40_000;

/// See the module.
pub struct Stage {
    pub world: Arc<World>,
    pub random: Random,
    pub client: Client,
    /// The machine that gets sick.
    pub sick: Machine,
    /// The other two.
    pub peers: [Machine; 2],
}

impl Stage {
    /// `None` unless there are three machines. Each stage of a seed needs a `client` number of its own.
    pub async fn prepare(world: &Arc<World>, mut random: Random, client: u64) -> Option<Self> {
        let mut machines: [Machine; 3] = world.machines().try_into().ok()?;
        machines.sort_by_cached_key(|_| random.number());
        // A node that leads nothing has nothing to hand over.
        machines.sort_by_key(|machine| !groups().any(|group| leader(world, group) == Some(*machine)));
        if world.has_witness() && random.chance(30) {
            machines.sort_by_key(|machine| !world.is_witness(*machine));
        }
        let [sick, peers @ ..] = machines;
        let mut client = Client::new(world, client);
        for account in ACCOUNTS {
            let address = format!("s{}@example.org", account.0);
            client.command(account, MailboxCommand::CreateAccount { account, address }).await;
        }
        let stage = Stage { world: world.clone(), random, client, sick, peers };
        stage.recover().await;
        Some(stage)
    }

    /// Waits until `status` says that any node may be lost, which needs no operator.
    pub async fn recover(&self) {
        let world = &self.world;
        let began = Instant::now();
        let is_healthy = |machine| {
            world.cluster(machine).is_some_and(|cluster| cluster.disk().condition == cluster::DiskCondition::Healthy)
        };
        while !world.machines().into_iter().all(is_healthy)
            || status::expendable(world, self.sick).await != world.machines()
        {
            if began.elapsed() > RECOVERY_TIMEOUT {
                return world.violation(format!("I19: the cluster stays degraded; {}", liveness::replicas(world)));
            }
            sleep(Duration::from_secs(1)).await;
        }
        liveness::members(world).await;
        liveness::check(world).await;
    }

    /// Delivers so many messages to each account.
    pub async fn deliver(&mut self, count: u64) {
        for account in (0..count).flat_map(|_| ACCOUNTS) {
            let bytes = self.client.write();
            self.deliver_to(account, bytes).await;
        }
    }

    /// Delivers a small and a large message to each account.
    pub async fn deliver_both_sizes(&mut self) {
        self.deliver(1).await;
        for account in ACCOUNTS {
            let mut bytes = self.client.write();
            bytes.resize(LARGE_BYTES, b'x');
            self.deliver_to(account, bytes).await;
        }
    }

    /// Every replica has all acknowledged mail, and every full one the bodies too.
    pub async fn check_mail(&mut self) {
        for account in ACCOUNTS {
            self.client.read(account, "INBOX").await;
        }
        liveness::check(&self.world).await;
        acknowledged::check(&self.world);
        bodies::check(&self.world);
    }

    /// Retries until the message is acknowledged.
    pub async fn deliver_to(&mut self, account: AccountId, bytes: Vec<u8>) {
        let key = (account, hash_of(&bytes));
        self.world.book.lock().mail.insert(key, Mail::Tried);
        match self.client.deliver(vec![account], bytes).await {
            Reply::Delivered(each) if matches!(each[..], [Delivered::In { .. }]) => {
                self.world.book.lock().mail.insert(key, Mail::Acknowledged);
            }
            reply => self.world.violation(format!("a message was sent and the answer was {reply:?}")),
        }
    }

    /// Queues a message for other servers in each shard.
    pub async fn send_out(&mut self) {
        for shard in groups().skip(1) {
            let bytes = self.client.write();
            // The time in its id shows a salvage that it was queued after the fork.
            let drawn = self.client.operation();
            let message = MessageId::new(true_clock().now(), std::array::from_fn(|at| drawn.0[6 + at]));
            self.client.send_out_as(message, shard, None, bytes).await;
        }
    }

    /// The sick node leads no group, and the others take writes.
    pub async fn check_handover(&self, sickness: impl std::fmt::Debug) {
        let Stage { world, sick, .. } = self;
        let leads = |group: &_| world.cluster(*sick).is_some_and(|cluster| cluster.leads(*group));
        for group in groups().filter(leads) {
            world.violation(format!("I19: machine {sick} still leads {group} with {sickness:?}"));
        }
        for group in status::blocked_groups(world).await {
            world.violation(format!("I19: {group} takes no writes while machine {sick} has {sickness:?}"));
        }
    }
}
