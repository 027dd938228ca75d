//! The simulated world: machines, the links between them, what clients were told, and what went wrong.

pub mod admin_node;
pub mod administration;
pub mod alerts;
pub mod application;
pub mod bucket;
pub mod ca;
pub mod delegation;
pub mod feeds;
pub mod handover;
pub mod host;
pub mod inbound;
pub mod internet;
mod latency;
pub mod login_source;
pub mod queue;
pub mod reports;
mod witnesses;
pub mod zones;

use super::book::Book;
use super::executor;
use super::network::{Links, Machine, Weather};
use super::random::Random;
use administration::Administration;
use cluster::runtime::{Instant, sleep};
use cluster::{Cluster, Join, LogBounds};
use host::{Host, Image, Life, Started};
use mail_core::accounts::Proposer;
use mail_core::directory::{Directory, LocalDirectory};
use model::{AccountId, FORMAT, GroupId};
use parking_lot::Mutex;
use queue::Elsewhere;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;
use storage::{LogSize, Store};
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

/// Shards of a simulated cluster: few, because each costs time.
pub const SHARDS: u32 = 2;
/// How often somebody who waits looks again.
pub const LOOK: Duration = Duration::from_millis(50);

/// See the module.
pub struct World {
    /// The links.
    pub links: Arc<Links>,
    /// The machines.
    pub hosts: Mutex<BTreeMap<Machine, Host>>,
    /// What clients know.
    pub book: Mutex<Book>,
    /// Everything beyond the cluster.
    pub elsewhere: Mutex<Elsewhere>,
    /// Set before the first machine starts, in seeds that have an administrator.
    pub administration: OnceLock<Arc<Administration>>,
    /// Set before the first machine starts, in seeds that have a backup.
    pub bucket: OnceLock<Arc<bucket::Bucket>>,
    /// Set before the first machine starts, in seeds that have zones: one of [`zones::LAYOUTS`].
    pub layout: OnceLock<&'static str>,
    /// For whoever draws something.
    pub random: Mutex<Random>,
    /// When the last fault was over; no more come.
    pub healed: Mutex<Option<Instant>>,
    leaving: Mutex<BTreeSet<Machine>>,
    may_have_been_one_node: Mutex<bool>,
    witnesses: Mutex<BTreeSet<Machine>>,
    /// How long the logs of groups may become.
    log_bounds: LogBounds,
    violations: Mutex<Vec<String>>,
    me: Weak<World>,
}

impl World {
    /// A world without machines.
    pub fn new(mut random: Random) -> Arc<Self> {
        let calm = Weather { delay_min_us: 100, delay_max_us: 1_500, loss_percent: 0, twice_percent: 0 };
        Arc::new_cyclic(|me| World {
            links: Links::new(random.fork(), calm),
            hosts: Mutex::default(),
            book: Mutex::default(),
            elsewhere: Mutex::default(),
            administration: OnceLock::new(),
            bucket: OnceLock::new(),
            layout: OnceLock::new(),
            log_bounds: log_bounds(&mut random),
            random: Mutex::new(random),
            healed: Mutex::default(),
            leaving: Mutex::default(),
            may_have_been_one_node: Mutex::default(),
            witnesses: Mutex::default(),
            violations: Mutex::default(),
            me: me.clone(),
        })
    }

    /// Something that must not be.
    pub fn violation(&self, what: String) {
        executor::current().note(&what);
        let mut all = self.violations.lock();
        if all.len() < 20 {
            all.push(what);
        }
    }

    /// What must not have been.
    pub fn violations(&self) -> Vec<String> {
        self.violations.lock().clone()
    }

    /// Adds a blank machine and starts it.
    pub fn add(&self, machine: Machine, join: Option<Join>) {
        self.add_at_format(machine, join, FORMAT);
    }

    /// As [`Self::add`], for a node that announces `format`.
    pub fn add_at_format(&self, machine: Machine, join: Option<Join>, format: u32) {
        let mut host = Host::new(machine, join, format, self.log_bounds, &mut self.random.lock());
        host.zone = self.zone_of(machine);
        host.is_witness = self.is_witness(machine);
        self.hosts.lock().insert(machine, host);
        self.links.machine_comes();
        self.start(machine);
    }

    /// Starts a node that could not join again, with another invitation.
    pub fn invite(&self, machine: Machine, join: Join) {
        if let Some(host) = self.hosts.lock().get_mut(&machine) {
            host.invite(join);
        }
        self.crash(machine);
        self.start(machine);
    }

    /// Switches a machine off for good.
    pub fn retire(&self, machine: Machine) {
        self.crash(machine);
        let gone = self.hosts.lock().remove(&machine);
        drop(gone);
    }

    /// Lets a machine stand still, and go on after a while. Nothing happens to what is in its memory.
    pub fn pause(self: &Arc<Self>, machine: Machine, length: Duration) {
        let Some(owner) = self.life(machine).map(|life| life.owner) else { return };
        self.links.pause(machine);
        executor::current().pause(owner);
        let world = self.clone();
        let going_on = async move {
            sleep(length).await;
            if world.life(machine).is_some_and(|life| life.owner == owner) {
                world.links.resume(machine);
            }
            executor::current().resume(owner);
        };
        executor::current().spawn_for(executor::WORLD, Box::pin(going_on));
    }

    /// Switches a machine on.
    pub fn start(&self, machine: Machine) {
        let mut hosts = self.hosts.lock();
        let Some(host) = hosts.get_mut(&machine).filter(|host| host.life().is_none()) else { return };
        let started = host.start(&self.links, SHARDS);
        let life = host.life().cloned();
        drop(hosts);
        if let (Some(life), Some(world)) = (life, self.me.upgrade()) {
            let running = life.cluster;
            let tending = async move {
                let cluster = loop {
                    let started = running.lock().clone();
                    match started {
                        Started::Running(cluster) => break cluster,
                        Started::Starting => sleep(LOOK).await,
                        Started::Exited => return world.restart_later(machine, life.owner),
                        Started::Failed(_) => return,
                    }
                };
                let clock = cluster.clock();
                if world.is_witness(machine) {
                    let stop = CancellationToken::new();
                    let runner = mail_core::runner::on_node(&cluster, stop.clone());
                    mail_flow::jobs::start_on_witness(&runner, &Proposer { cluster, clock });
                    *life.jobs.lock() = Some(stop.drop_guard());
                    return;
                }
                let directory = || Directory::new(LocalDirectory(cluster.clone()));
                let spam = world.administration.get().map(|_| admin_node::idle_spam_filter(&cluster, &directory()));
                let tallies = spam.as_ref().map(|spam| spam.holds.tallies().clone()).unwrap_or_default();
                let stop = CancellationToken::new();
                let runner = mail_core::runner::on_node(&cluster, stop.clone());
                // The queue needs them for invitations. Seeds without DAV start them later, which keeps their traces.
                let has_dav = world.book.lock().has_dav;
                let early = has_dav.then(|| application::start(cluster.clone(), clock.clone()));
                queue::run(&world, machine, &cluster, &clock, spam, early.clone(), &runner);
                let counting = delegation::kinds(&world, cluster.clone());
                let mailboxes = early.unwrap_or_else(|| application::start(cluster, clock));
                let jmap = mail_access::jmap::kinds(&mailboxes, &application::outbox(mailboxes.proposer()));
                *life.kinds.lock() = vec![counting, mail_access::served::kinds(&mailboxes), jmap];
                let backup = bucket::start(world.bucket.get().cloned(), mailboxes.proposer(), &runner);
                *life.backup.lock() = Some(backup.clone());
                *life.jobs.lock() = Some(stop.clone().drop_guard());
                *life.inbound.lock() = Some(inbound::start(mailboxes.proposer(), backup.clone(), tallies));
                match world.administration.get() {
                    Some(shared) => {
                        *life.admin.lock() =
                            Some(Arc::new(admin_node::start(shared, machine, mailboxes.clone(), backup, &runner, stop)))
                    }
                    None => {
                        mail_flow::jobs::start(&runner, mailboxes.proposer(), queue::RETRY.into(), Default::default())
                    }
                }
                if has_dav {
                    mail_flow::jobs::start_alarms(&runner, mailboxes.clone(), Directory::new(application::Owners));
                    mail_flow::dav::subscriptions::start(&runner, mailboxes.clone(), Arc::new(feeds::Feeds));
                }
                *life.mailboxes.lock() = Some(mailboxes);
            };
            executor::current().spawn_for(life.owner, Box::pin(tending));
        }
        if let Err(reason) = started {
            self.violation(reason);
        }
    }

    /// As a service manager does, unless that life of the machine has ended by then.
    fn restart_later(self: Arc<Self>, machine: Machine, owner: executor::Owner) {
        let restart = async move {
            sleep(Duration::from_secs(1)).await;
            if self.life(machine).is_some_and(|life| life.owner == owner) {
                self.happened("start after a disk error");
                self.crash(machine);
                self.start(machine);
            }
        };
        executor::current().spawn_for(executor::WORLD, Box::pin(restart));
    }

    /// Takes the power from a machine.
    pub fn crash(&self, machine: Machine) {
        // Tasks are dropped here, and what they drop may look for the machine.
        let host = self.hosts.lock().remove(&machine);
        let Some(mut host) = host else { return };
        host.crash(&self.links);
        self.hosts.lock().insert(machine, host);
    }

    /// Switches a machine off, and restores an earlier image of its disk.
    pub fn roll_back(&self, machine: Machine, image: Image) {
        self.crash(machine);
        self.with_host(machine, |host| host.restore(image));
        self.happened("rollback");
    }

    /// Stops a node as an operator would, and switches the machine off.
    pub async fn stop(&self, machine: Machine) {
        let Some(life) = self.life(machine) else { return };
        let (told, stopped) = oneshot::channel();
        let stop = async move {
            let running = life.cluster.lock().clone();
            life.mailboxes.lock().take();
            life.kinds.lock().clear();
            life.inbound.lock().take();
            life.admin.lock().take();
            life.backup.lock().take();
            life.jobs.lock().take();
            if let Started::Running(cluster) = running {
                cluster.shutdown().await;
                *life.cluster.lock() = Started::Starting;
            }
            let failed = life.disk.failed();
            let closed = life.store.close();
            let is_full = life.store.disk().space().is_ok_and(|space| space.free == 0);
            // The store is right to report what its disk refuses; the next start recovers as after a kill.
            drop(told.send(if is_full || life.disk.failed() > failed { Ok(()) } else { closed }));
        };
        let Some(owner) = self.life(machine).map(|life| life.owner) else { return };
        executor::current().spawn_for(owner, Box::pin(stop));
        if let Ok(Err(error)) = stopped.await {
            self.violation(format!("machine {machine}: the store does not close: {error}"));
        }
        self.crash(machine);
    }

    /// What runs on a machine.
    pub fn life(&self, machine: Machine) -> Option<Life> {
        self.hosts.lock().get(&machine)?.life().cloned()
    }

    /// The node of a machine, when it has started.
    pub fn cluster(&self, machine: Machine) -> Option<Cluster> {
        let life = self.life(machine)?;
        let started = life.cluster.lock().clone();
        let is_coming = self.hosts.lock().get_mut(&machine).is_some_and(|host| {
            if matches!(started, Started::Running(_)) {
                host.runs();
            }
            host.is_coming()
        });
        match started {
            Started::Running(cluster) => Some(cluster),
            Started::Starting | Started::Exited => None,
            Started::Failed(reason) => {
                if !is_coming {
                    self.violation(format!("machine {machine}: the node does not start: {reason}"));
                }
                None
            }
        }
    }

    /// The stores of the running nodes that have a replica of a group, with their machines. The store of another node may know the
    /// group as well: sessions keep digests there of what they read elsewhere.
    pub fn stores_with(&self, group: GroupId) -> Vec<(Machine, Store)> {
        let clusters = self.machines().into_iter().filter_map(|machine| Some((machine, self.cluster(machine)?)));
        let held = clusters.filter(|(_, cluster)| cluster.groups().any(|held| held == group));
        held.map(|(machine, cluster)| (machine, cluster.store().clone())).collect()
    }

    /// Whether a machine's node has given up joining.
    pub fn was_not_let_in(&self, machine: Machine) -> bool {
        let started = self.life(machine).map(|life| life.cluster.lock().clone());
        matches!(started, Some(Started::Failed(_))) && self.hosts.lock().get(&machine).is_some_and(Host::is_coming)
    }

    /// All machines.
    pub fn machines(&self) -> Vec<Machine> {
        self.hosts.lock().keys().copied().collect()
    }

    /// Lets a node do something; `None` when it does not run, or is gone before it has answered.
    pub async fn ask<T, F>(&self, machine: Machine, what: impl FnOnce(Cluster) -> F) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        let cluster = self.cluster(machine)?;
        let owner = self.life(machine)?.owner;
        let (told, answer) = oneshot::channel();
        let asked = what(cluster);
        executor::current().spawn_for(owner, Box::pin(async move { drop(told.send(asked.await)) }));
        answer.await.ok()
    }

    /// Waits until something is so, at most so long.
    pub async fn until(&self, patience: Duration, mut is_so: impl FnMut() -> bool) -> bool {
        let deadline = Instant::now() + patience;
        while !is_so() {
            if Instant::now() >= deadline {
                return false;
            }
            sleep(LOOK).await;
        }
        true
    }

    /// A fault or change happened.
    pub fn happened(&self, name: &'static str) {
        *self.book.lock().faults.entry(name).or_default() += 1;
        executor::current().note(name);
    }

    /// The machines whose node belongs to the cluster and was not asked to leave.
    pub fn staying(&self) -> Vec<Machine> {
        let leaving = self.leaving.lock();
        let hosts = self.hosts.lock();
        hosts
            .values()
            .filter(|host| !host.is_coming())
            .map(|host| host.machine)
            .filter(|machine| !leaving.contains(machine))
            .collect()
    }

    /// A machine is to be taken out; false when that was begun before.
    pub fn begins_to_leave(&self, machine: Machine) -> bool {
        let is_new = self.leaving.lock().insert(machine);
        let staying = self.staying();
        // Beside a witness that stays, the removal of a full node is refused until its successor is there.
        if staying.len() <= 1 && !staying.iter().any(|other| self.is_witness(*other)) {
            *self.may_have_been_one_node.lock() = true;
        }
        is_new
    }

    /// Whether all machines but one were asked to leave before a successor had joined.
    pub fn may_have_been_one_node(&self) -> bool {
        *self.may_have_been_one_node.lock()
    }

    /// Acts on a machine, unless it is retired.
    pub fn with_host<T>(&self, machine: Machine, act: impl FnOnce(&mut Host) -> T) -> Option<T> {
        self.hosts.lock().get_mut(&machine).map(act)
    }

    /// How many machines were asked to leave so far.
    pub fn leaving(&self) -> usize {
        self.leaving.lock().len()
    }

    /// A number above those of all machines so far, also of removed ones.
    pub fn unused_machine(&self) -> Machine {
        let removed = self.leaving.lock().last().copied();
        self.machines().into_iter().chain(removed).max().unwrap_or(0) + 1
    }

    /// A machine that serves clients, drawn by chance.
    pub fn any_machine(&self) -> Machine {
        let machines = self.full_machines();
        self.random.lock().pick(&machines).copied().unwrap_or(1)
    }
}

/// As short as a run of seconds needs, so that who was away, or is new, must be given a snapshot now and then.
fn log_bounds(random: &mut Random) -> LogBounds {
    let size = |entries| LogSize { entries, bytes: u64::MAX / 4 };
    let normal = random.range(8, 120);
    LogBounds { normal: size(normal), away: size(normal * random.range(1, 4)) }
}

/// The shard an account lives in.
pub fn shard_of(account: AccountId) -> GroupId {
    GroupId(1 + (account.0 % u64::from(SHARDS)) as u32)
}

/// Every group of a simulated cluster.
pub fn groups() -> impl Iterator<Item = GroupId> {
    (0..=SHARDS).map(GroupId)
}
