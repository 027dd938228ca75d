//! One simulated machine: a disk and rows that lose what was not synced when the power goes, a clock that may be wrong, and
//! the node that runs on them now.

use super::admin_node::Node;
use super::latency::Latency;
use crate::executor::{self, Owner};
use crate::network::{Links, Machine, address_of};
use crate::random::Random;
use cluster::runtime::simulation::Simulation;
use cluster::runtime::{sleep, spawn};
use cluster::scrub::{Rebuild, RebuildError};
use cluster::{Clock, Cluster, Join, LogBounds, StartOptions};
use futures::FutureExt;
use mail_core::delegation::Kinds;
use mail_flow::inbound::Inbound;
use mail_mailbox::Mailboxes;
use mail_operations::backup::Backup;
use model::UnixMillis;
use parking_lot::Mutex;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use storage::disk::{Disk, Failure, FlawedDisk, SimDisk};
use storage::rows::{self, Batch, Column, Rows, RowsRead, SimRows};
use storage::sim::Power;
use storage::{Access, ClosedStore, Store, SyncClock};
use tokio_util::sync::DropGuard;

/// When the simulated world begins, in milliseconds since 1970.
const BEGINNING_MS: i64 = 1_800_000_000_000;
/// How often a node looks after its files.
const KEEPER: Duration = Duration::from_millis(1000);
/// The row of [`Host::add_stray_row`].
pub const STRAY_KEY: &[u8] = b"~stray";

/// See the module.
pub struct Host {
    /// Its number.
    pub machine: Machine,
    /// The format that its node announces from the next start on.
    pub format: u32,
    /// The zone that its node is started with.
    pub zone: Option<String>,
    /// Whether its node is started as a witness.
    pub is_witness: bool,
    /// Its node's limit for lagging replicas from the next start on.
    pub catch_up_bytes_per_second: Option<u64>,
    /// Delays all blocking work of its node.
    pub read_latency: Latency,
    disk: SimDisk,
    flawed: FlawedDisk,
    rows: SimRows,
    power: Power,
    clock: Arc<SkewedClock>,
    syncs: Arc<Syncs>,
    lives: u64,
    /// How it came to its cluster.
    join: Option<Join>,
    /// Its node has run: from now on it must start whenever the machine does.
    has_run: bool,
    log_bounds: LogBounds,
    life: Option<Life>,
}

/// A snapshot of a machine's disk.
pub struct Image {
    disk: SimDisk,
    rows: SimRows,
}

/// What runs since the machine was last switched on.
#[derive(Clone)]
pub struct Life {
    /// Owns its tasks.
    pub owner: Owner,
    /// Its store.
    pub store: Store,
    /// The disk below it.
    pub disk: FlawedDisk,
    /// The node, once it has started.
    pub cluster: Arc<Mutex<Started>>,
    /// What its mail sessions use, once the node has started.
    pub mailboxes: Arc<Mutex<Option<Mailboxes>>>,
    /// The work that it runs for other machines.
    pub kinds: Arc<Mutex<Vec<Kinds>>>,
    /// What its SMTP sessions use, once the node has started.
    pub inbound: Arc<Mutex<Option<Arc<Inbound>>>>,
    /// Its part of the backup.
    pub backup: Arc<Mutex<Option<Backup>>>,
    /// Its background jobs run until the guard is dropped.
    pub jobs: Arc<Mutex<Option<DropGuard>>>,
    /// Its administration, in seeds that have an administrator.
    pub admin: Arc<Mutex<Option<Arc<Node>>>>,
}

/// How a node's start went.
#[derive(Clone)]
pub enum Started {
    /// Not yet.
    Starting,
    /// It runs.
    Running(Cluster),
    /// Its disk has failed a call, so it exits and is started again.
    Exited,
    /// It does not.
    Failed(String),
}

/// A clock that may be wrong.
struct SkewedClock {
    skew_ms: AtomicI64,
}

impl Clock for SkewedClock {
    fn now(&self) -> UnixMillis {
        let since = i64::try_from(executor::current().now().as_millis()).unwrap_or(i64::MAX);
        u64::try_from(BEGINNING_MS + since + self.skew_ms.load(Relaxed)).unwrap_or(0)
    }
}

/// A clock that is never wrong.
pub fn true_clock() -> Arc<dyn Clock> {
    Arc::new(SkewedClock { skew_ms: AtomicI64::new(0) })
}

/// Syncs that take their time.
struct Syncs {
    random: Mutex<Random>,
    longest_us: AtomicU64,
    latency: Latency,
}

impl SyncClock for Syncs {
    fn sync(&self, then: Box<dyn FnOnce() + Send>) {
        let longest = self.longest_us.load(Relaxed);
        let wait = Duration::from_micros(self.random.lock().range(longest / 20, longest));
        let latency = self.latency.clone();
        spawn(async move {
            sleep(wait).await;
            latency.pass().await;
            then();
        });
    }
}

impl Host {
    /// A blank machine. The first has no `join` and makes a cluster of its own.
    pub fn new(machine: Machine, join: Option<Join>, format: u32, log_bounds: LogBounds, random: &mut Random) -> Self {
        let power = Power::new(u64::MAX, random.number());
        let syncs =
            Syncs { random: Mutex::new(random.fork()), longest_us: AtomicU64::new(2_000), latency: Latency::default() };
        let disk = SimDisk::new(power.clone());
        Host {
            machine,
            format,
            zone: None,
            is_witness: false,
            catch_up_bytes_per_second: None,
            read_latency: Latency::default(),
            flawed: FlawedDisk::new(Arc::new(disk.clone())),
            disk,
            rows: SimRows::new(power.clone()),
            power,
            clock: Arc::new(SkewedClock { skew_ms: AtomicI64::new(0) }),
            syncs: Arc::new(syncs),
            lives: 0,
            join,
            has_run: false,
            log_bounds,
            life: None,
        }
    }

    /// Gives another invitation to a node that could not make use of its own.
    pub fn invite(&mut self, join: Join) {
        self.join = Some(join);
    }

    /// Whether its node may fail to start: it has not belonged to the cluster yet.
    pub fn is_coming(&self) -> bool {
        self.join.is_some() && !self.has_run
    }

    /// Its node runs.
    pub fn runs(&mut self) {
        self.has_run = true;
    }

    /// A snapshot of its disk as a power cut would leave it.
    pub fn image(&self) -> Image {
        Image { disk: self.disk.image(), rows: self.rows.image() }
    }

    /// Its files and rows, also while it is off. Reading them cannot fail, and its node does not notice.
    pub fn media(&self) -> (SimDisk, SimRows) {
        (self.disk.clone(), self.rows.clone())
    }

    /// Replaces its disk while it is off.
    pub fn restore(&mut self, Image { disk, rows }: Image) {
        disk.recover();
        self.flawed = FlawedDisk::new(Arc::new(disk.clone()));
        self.disk = disk;
        self.rows = rows;
    }

    /// Is added to each sync of its log.
    pub fn sync_latency(&self) -> &Latency {
        &self.syncs.latency
    }

    /// Fills its disk, or with `None` frees it.
    pub fn set_free_percent(&self, percent: Option<u64>) {
        self.disk.set_free_percent(percent);
    }

    /// What runs on it.
    pub fn life(&self) -> Option<&Life> {
        self.life.as_ref()
    }

    /// From now on its syncs take up to so long.
    pub fn set_sync_time(&self, longest: Duration) {
        self.syncs.longest_us.store(u64::try_from(longest.as_micros()).unwrap_or(u64::MAX), Relaxed);
    }

    /// From now on operations of its disk fail, until [`Self::heal_disk`].
    pub fn spoil_disk(&self, failure: Failure) {
        self.flawed.fail(Failure { first: self.flawed.operations() + failure.first, ..failure });
    }

    /// Its disk is well again, and an operator has each replica that has failed tried at once.
    pub fn heal_disk(&self) {
        self.flawed.heal();
        if let Some(Life { cluster, store, .. }) = &self.life
            && let Started::Running(cluster) = &*cluster.lock()
        {
            store.groups().into_iter().for_each(|group| cluster.rebuild_now(group));
        }
    }

    /// Adds a row to a group behind its last one, as a bug in apply or bad memory could.
    pub fn add_stray_row(&self, group: model::GroupId) -> std::io::Result<()> {
        let range = storage::key::under(group.0.to_be_bytes().to_vec());
        let mut key = Vec::new();
        // The first generation is the one that is read.
        self.rows.scan(Column::Index, &range.start..&range.end, &mut |first, _| {
            key.extend(first.iter().take(storage::key::generation(group, 0).len()).chain(STRAY_KEY));
            std::ops::ControlFlow::Break(())
        })?;
        let mut batch = Batch::default();
        batch.put(Column::Index, key, Vec::new());
        self.rows.write(batch, rows::Sync::Yes)
    }

    /// Sets its clock before or behind the others.
    pub fn set_clock(&self, skew_ms: i64) {
        self.clock.skew_ms.store(skew_ms, Relaxed);
    }

    /// Switches it on and starts its node; of the last life only what the disk kept is there. An error when the disk's
    /// content does not open.
    pub fn start(&mut self, links: &Arc<Links>, shards: u32) -> Result<(), String> {
        self.lives += 1;
        let owner = u64::from(self.machine) * 1_000_000 + self.lives;
        self.power.restore(u64::MAX);
        // A real node removes its ballast file.
        if self.disk.space().is_ok_and(|space| space.free == 0) {
            self.set_free_percent(Some(1));
        }
        self.set_aside().map_err(|error| format!("machine {}: the data is not set aside: {error}", self.machine))?;
        let (disk, rows) = (Arc::new(self.flawed.clone()), Arc::new(self.rows.clone()));
        let store = Store::open_with_clock(disk, rows, Arc::new(cluster::decode_record), self.syncs.clone());
        let store = store.map_err(|error| format!("machine {}: the store does not open: {error}", self.machine))?;
        let options = StartOptions {
            bind: address_of(self.machine),
            join: self.join.clone(),
            clock: self.clock.clone(),
            shards,
            catch_up_bytes_per_second: self.catch_up_bytes_per_second,
            format: self.format,
            zone: self.zone.clone(),
            witness: self.is_witness,
            log_bounds: self.log_bounds,
            // Every other machine is always busy.
            busy_proposals: if self.machine.is_multiple_of(2) { 0 } else { cluster::limits::BUSY_PROPOSALS },
            network: Some(links.of(self.machine)),
            ..StartOptions::alone(store.clone(), &format!("n{}", self.machine))
        };
        let started = Arc::new(Mutex::new(Started::Starting));
        self.life = Some(Life {
            owner,
            store: store.clone(),
            disk: self.flawed.clone(),
            cluster: started.clone(),
            mailboxes: Arc::default(),
            kinds: Arc::default(),
            inbound: Arc::default(),
            backup: Arc::default(),
            jobs: Arc::default(),
            admin: Arc::default(),
        });
        let executor = executor::current();
        executor.set_disk_delay(owner, read_delay(store.clone(), self.read_latency.clone()));
        let (disk, failed) = (self.flawed.clone(), self.flawed.failed());
        let start = async move {
            let now = match Cluster::start(options).await {
                Ok(cluster) => Started::Running(cluster),
                Err(_) if disk.failed() > failed => Started::Exited,
                Err(error) => Started::Failed(error.to_string()),
            };
            *started.lock() = now;
        };
        executor.spawn_for(owner, Box::pin(start));
        let background = async move {
            loop {
                sleep(KEEPER).await;
                store.measure_space();
                if let Err(error) = store.tick() {
                    tracing::error!(%error, "the background work failed");
                }
            }
        };
        executor.spawn_for(owner, Box::pin(background));
        Ok(())
    }

    /// Begins a scheduled rebuild, as a real node does before it opens its store.
    fn set_aside(&mut self) -> Result<(), RebuildError> {
        if let Some(rebuild) = Rebuild::scheduled_in(ClosedStore::on_disk(Arc::new(self.disk.clone())))? {
            rebuild.set_aside(self.clock.now())?;
            self.rows = SimRows::new(self.power.clone());
        }
        Ok(())
    }

    /// The power goes: everything that ran is gone, and what was not synced is lost, kept or torn.
    pub fn crash(&mut self, links: &Arc<Links>) {
        self.power.restore(0);
        links.power_off(self.machine);
        if let Some(life) = self.life.take() {
            executor::current().kill(life.owner);
            let gone = std::mem::replace(&mut *life.cluster.lock(), Started::Starting);
            drop((gone, life));
        }
        self.disk.recover();
        self.rows.recover();
    }
}

/// The store sees the delay as a read in progress.
fn read_delay(store: Store, latency: Latency) -> executor::DiskDelay {
    Box::new(move || {
        if latency.get().is_zero() {
            return None;
        }
        let store = store.clone();
        let delay = latency.clone().pass();
        let read = async move {
            let watch = store.io_watch();
            let _read = watch.begin(Access::Read);
            delay.await;
        };
        Some(read.boxed())
    })
}
