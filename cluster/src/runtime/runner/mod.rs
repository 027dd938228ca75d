//! Runs background jobs where their [`Scope`] says, restarts them after a panic, and records how each fares. A job is
//! either [periodic](Runner::repeat) or [continuous](Runner::serve). The runner knows no job.

mod handle;
mod periodic;
mod record;

pub use handle::JobHandle;
pub use periodic::Schedule;
pub use record::JobStatus;

use crate::limits::LEADERSHIP_LOOK_INTERVAL;
use crate::runtime::clock::NodeClock;
use crate::runtime::{next_beat, spawn, timeout_at};
use futures::FutureExt;
use futures::future::BoxFuture;
use model::{GroupId, UnixMillis};
use parking_lot::Mutex;
use record::Record;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// How one run of a job ended.
pub type Outcome = Result<(), Box<dyn std::error::Error + Send + Sync>>;

/// Groups with their terms.
type Leaderships = BTreeSet<(GroupId, u64)>;

/// The group and term that one instance of a job works for; `None` in [`Scope::Node`].
type Instance = Option<(GroupId, u64)>;

type Body = Arc<dyn Fn(JobHandle) -> BoxFuture<'static, ()> + Send + Sync>;

/// Where a job runs. A leader's job has one instance for each group and term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Scope {
    /// On every node.
    #[default]
    Node,
    /// On the directory's leader.
    Directory,
    /// For each shard, on its leader.
    Shards,
    /// For the directory and each shard, on its leader.
    Groups,
}

/// What the runner needs to know about its node.
pub trait Host: Send + Sync + 'static {
    /// The groups led now, with their terms.
    fn leaderships(&self) -> Leaderships;

    /// Whether an election, or a fault with a finding of its own such as a lost quorum, can explain a failure.
    fn is_impaired(&self) -> bool;

    /// The time.
    fn now(&self) -> UnixMillis;
}

/// The jobs of one node. Clones share them.
#[derive(Clone)]
pub struct Runner {
    host: Arc<dyn Host>,
    led: watch::Receiver<Leaderships>,
    records: Arc<Mutex<BTreeMap<&'static str, Record>>>,
    stop: CancellationToken,
    /// The tasks of all jobs, for a shutdown to wait for.
    pub tasks: TaskTracker,
}

impl Scope {
    /// Its name in `status`.
    pub fn name(self) -> &'static str {
        match self {
            Scope::Node => "node",
            Scope::Directory => "directory",
            Scope::Shards => "shards",
            Scope::Groups => "groups",
        }
    }

    fn instances(self, led: &Leaderships) -> BTreeSet<Instance> {
        let led = led.iter().filter(|(group, _)| match self {
            Scope::Node => false,
            Scope::Directory => group.is_directory(),
            Scope::Shards => !group.is_directory(),
            Scope::Groups => true,
        });
        led.copied().map(Some).chain((self == Scope::Node).then_some(None)).collect()
    }
}

/// The host of the cluster's own jobs, which run on every node from before it has any group.
struct AnyNode(Arc<NodeClock>);

impl Host for AnyNode {
    fn leaderships(&self) -> Leaderships {
        Leaderships::new()
    }

    fn is_impaired(&self) -> bool {
        false
    }

    fn now(&self) -> UnixMillis {
        self.0.now()
    }
}

impl Runner {
    /// The runner of the cluster's own jobs, which knows no leaderships.
    pub(crate) fn of_cluster(clock: Arc<NodeClock>, stop: CancellationToken, tasks: TaskTracker) -> Runner {
        let (_, led) = watch::channel(Leaderships::new());
        Runner { host: Arc::new(AnyNode(clock)), led, records: Arc::default(), stop, tasks }
    }

    /// A runner with its own host, end and tasks, which shares this one's list of jobs.
    pub fn with_host(&self, host: impl Host, stop: CancellationToken) -> Runner {
        Runner { records: self.records.clone(), ..Runner::new(host, stop) }
    }

    /// Its jobs end when `stop` is cancelled.
    fn new(host: impl Host, stop: CancellationToken) -> Runner {
        let host: Arc<dyn Host> = Arc::new(host);
        let (sender, led) = watch::channel(host.leaderships());
        let polled = host.clone();
        spawn(async move {
            while timeout_at(next_beat(LEADERSHIP_LOOK_INTERVAL), sender.closed()).await.is_err() {
                let current = polled.leaderships();
                faults::mark_if("leadership regained between two polls", || {
                    let known = sender.borrow();
                    current.difference(&known).any(|gained| known.iter().any(|before| before.0 == gained.0))
                });
                sender.send_if_modified(|known| std::mem::replace(known, current) != *known);
            }
        });
        Runner { host, led, records: Arc::default(), stop, tasks: TaskTracker::new() }
    }

    /// The same runner, for jobs that end with another token instead.
    pub fn until(&self, stop: CancellationToken) -> Runner {
        Runner { stop, ..self.clone() }
    }

    /// Starts a continuous job: a task for each instance, which is dropped when its leadership ends. After a panic
    /// `body` is called again, with a new clone of `context`. A body that returns is done for that term.
    pub fn serve<C: Clone + Send + Sync + 'static, F: Future + Send + 'static>(
        &self,
        name: &'static str,
        scope: Scope,
        context: C,
        body: impl Fn(C, JobHandle) -> F + Send + Sync + 'static,
    ) {
        let body: Body = Arc::new(move |job| body(context.clone(), job).map(drop).boxed());
        self.spawn(follow_scope(self.register(name, scope), scope, body).boxed());
    }

    /// Lists a job. Only one that runs on a thread of its own calls this itself.
    pub fn register(&self, name: &'static str, scope: Scope) -> JobHandle {
        self.records.lock().entry(name).or_insert_with(|| Record::new(name, scope));
        JobHandle { runner: self.clone(), name, instance: None }
    }

    /// All jobs, by name. Reads memory only.
    pub fn jobs(&self) -> Vec<JobStatus> {
        let led = self.led.borrow().clone();
        self.records.lock().values().map(|record| record.status(&led)).collect()
    }

    fn spawn(&self, task: BoxFuture<'static, ()>) {
        spawn(self.tasks.track_future(self.stop.clone().run_until_cancelled_owned(task)));
    }
}

async fn follow_scope(job: JobHandle, scope: Scope, body: Body) {
    let mut led = job.runner.led.clone();
    let mut running = BTreeMap::new();
    loop {
        let current = scope.instances(&led.borrow_and_update());
        running.retain(|instance, _| current.contains(instance));
        for instance in current {
            running.entry(instance).or_insert_with(|| JobHandle { instance, ..job.clone() }.supervise(body.clone()));
        }
        changed(&mut led).await;
    }
}

async fn changed(led: &mut watch::Receiver<Leaderships>) {
    // The sender goes only with the runtime.
    if led.changed().await.is_err() {
        std::future::pending().await
    }
}

fn is_current(instance: Instance, led: &Leaderships) -> bool {
    instance.is_none_or(|leadership| led.contains(&leadership))
}

#[cfg(test)]
mod tests;
