//! The queue of one shard on its leader: looks when something is due, claims what there is room for, and begins attempts. All its
//! knowledge is in the rows; what it keeps itself only spares work.

use super::Outside;
use super::attempt::Cut;
use super::look::{self, Asked, Found};
use super::pacing::destinations::{LOCAL, Turn};
use super::pacing::parked::Parked;
use super::sorting::first_destination;
use super::worker::{Job, Worker};
use crate::limits::queue::{CLAIMED_AT_ONCE_MAX, QUEUE_SLEEP_MAX, QUEUE_SLEEP_MIN, QUEUE_TROUBLE_WAIT, SCHEDULE_AGAIN};
use cluster::runtime::{Instant, spawn};
use cluster::{BodyReader, Notice};
use faults::Fault;
use futures::future::BoxFuture;
use mail_core::ids;
use mail_core::replication::following::follow;
use model::queue::deliver_by::{self, DeliverBy};
use model::queue::row::{Lease, QueueRow};
use model::queue::{QueueCommand, small_body, submitter, view};
use model::{AccountId, Change, Command, GroupId, MessageId, ReadError, Reply as Applied, UnixMillis};
use parking_lot::Mutex;
use protocols_jmap::delivery_status;
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;

/// What a shard's queue starts from; kept by its owner to start it again.
#[derive(Clone)]
pub struct ShardStart {
    /// Its shard.
    pub shard: GroupId,
    /// Carries out attempts.
    pub worker: Arc<Worker>,
    /// Attempts under way, of all shards.
    pub attempts: TaskTracker,
    /// Messages of this shard that are being attempted; outlives the queue, so that a new one does not begin them again.
    pub running: Arc<Mutex<HashSet<MessageId>>>,
    /// When the node stops nothing new is begun, and attempts are cut a little later by the owner.
    pub cut: Cut,
}

/// The row of a claimed message, until when it is to be delivered, its body if that is a row too, its submitter,
/// and the account of its JMAP submission.
type Claimed = (QueueRow, Option<DeliverBy>, Option<Arc<BodyReader>>, Option<AccountId>, Option<AccountId>);

/// What a shard's queue hears.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// Something may be due.
    Look,
    /// A busy destination may have a turn.
    Freed(String),
    /// This node leads the shard now.
    Led,
}

/// Brings an event to the owner of a queue, who has [`ShardQueue::handle`] handle it. False when the queue is gone.
pub type Post = Arc<dyn Fn(Event) -> bool + Send + Sync>;

/// See the module.
pub struct ShardQueue {
    start: ShardStart,
    caller: Caller,
    /// Due messages whose destination is busy.
    parked: Parked,
    /// Stands for the settings, and so the routing table, by which they were parked.
    outside: Arc<dyn Outside>,
    /// Destinations that have called and may have more turns. Every other destination with parked messages will call.
    ready: VecDeque<String>,
    /// Turns for the messages that were unparked for the next look.
    reserved: Vec<Turn>,
    schedule: Schedule,
    /// Messages to look at beside those whose time has come: claimed by an earlier run of this node and never reported,
    /// or parked until now.
    candidates: Vec<MessageId>,
    /// Nothing is begun before this: rows could not be read, or messages not be claimed. The turns given back then call the queues that
    /// wait for one, which would try at once, in circles.
    rests_until: Instant,
    /// When it looks again if nothing calls it before.
    looks_at: Instant,
    _watching: DropGuard,
}

/// Calls the queue, with one [`Event::Look`] on its way at most.
#[derive(Clone)]
struct Caller {
    post: Post,
    is_called: Arc<AtomicBool>,
    /// The time from which on there is new work since the last look.
    due: Arc<AtomicU64>,
}

impl Caller {
    fn call_for(&self, due: UnixMillis) {
        self.due.fetch_min(due, Ordering::AcqRel);
        self.call();
    }

    fn call(&self) {
        if !self.is_called.swap(true, Ordering::AcqRel) {
            // The result has no other receiver when the queue is gone.
            let _ = (self.post)(Event::Look);
        }
    }
}

/// A message chosen for an attempt.
struct Chosen {
    message: MessageId,
    turn: Turn,
}

/// How far the schedule was read. No message is read again and again, and the rows of those that are done are not passed each time.
struct Schedule {
    /// What was due before this was seen.
    since: UnixMillis,
    /// Nothing else is due before this.
    next: UnixMillis,
    /// Destinations with messages before that.
    left: Arc<HashSet<String>>,
    /// When it was last read from its beginning.
    began: Instant,
}

impl Schedule {
    fn new() -> Self {
        Schedule { since: 0, next: 0, left: Arc::default(), began: Instant::now() }
    }

    /// There is new work, due at this time or later.
    fn expect(&mut self, due: UnixMillis) {
        (self.since, self.next) = (self.since.min(due), self.next.min(due));
    }
}

impl ShardQueue {
    /// Starts; the first event comes by itself.
    pub async fn start(start: ShardStart, post: Post) -> ShardQueue {
        let caller = Caller { post, is_called: Arc::default(), due: Arc::default() };
        let stop = CancellationToken::new();
        spawn(stop.clone().run_until_cancelled_owned(watch(start.clone(), caller.clone())));
        let candidates = orphans(&start).await.unwrap_or_default();
        caller.call();
        ShardQueue {
            outside: start.worker.outside.get(),
            start,
            caller,
            parked: Parked::default(),
            ready: VecDeque::new(),
            reserved: Vec::new(),
            schedule: Schedule::new(),
            candidates,
            rests_until: Instant::now(),
            looks_at: Instant::now(),
            _watching: stop.drop_guard(),
        }
    }

    /// Claims and begins what is due. When nothing comes for the time returned, the owner has it handle [`Event::Look`].
    pub fn handle(&mut self, event: Event) -> BoxFuture<'_, Duration> {
        Box::pin(async move {
            match event {
                Event::Look => self.caller.is_called.store(false, Ordering::Release),
                Event::Freed(destination) if !self.may_begin() => {
                    // Dropping the turn calls the next shard. This one asks for no more until it can use them.
                    if self.turn_for_line(&destination).is_some() {
                        self.ready.push_back(destination);
                    }
                }
                Event::Freed(destination) => {
                    self.ready.push_back(destination);
                    self.unpark();
                    if self.reserved.is_empty() {
                        // Another shard was quicker. Nothing has changed here since the last look.
                        return self.looks_at.saturating_duration_since(Instant::now()).max(QUEUE_SLEEP_MIN);
                    }
                }
                Event::Led => {
                    // What it claimed when it led before, and lost hold of since.
                    self.candidates.extend(orphans(&self.start).await.unwrap_or_default());
                    self.schedule = Schedule::new();
                }
            }
            if self.start.cut.stop.is_cancelled() {
                self.reserved.clear();
                return QUEUE_SLEEP_MAX;
            }
            let rest = self.rests_until.saturating_duration_since(Instant::now());
            let wait = if rest.is_zero() { self.begin_what_is_due().await } else { rest };
            self.reserved.clear();
            self.looks_at = Instant::now() + wait;
            wait
        })
    }

    fn may_begin(&self) -> bool {
        let ShardStart { worker, shard, cut, .. } = &self.start;
        worker.cluster.leads(*shard) && !cut.stop.is_cancelled() && Instant::now() >= self.rests_until
    }

    fn rest(&mut self) -> Duration {
        self.rests_until = Instant::now() + QUEUE_TROUBLE_WAIT;
        QUEUE_TROUBLE_WAIT
    }

    /// Claims and begins as much as there are turns for; how long there will be no more.
    async fn begin_what_is_due(&mut self) -> Duration {
        loop {
            if !self.start.worker.cluster.leads(self.start.shard) {
                return QUEUE_SLEEP_MAX;
            }
            self.unpark();
            let Ok(found) = self.look().await else { return self.rest() };
            let is_complete = found.messages.len() < CLAIMED_AT_ONCE_MAX;
            let chosen = self.choose(found.messages);
            let begun = !chosen.is_empty();
            if begun && !self.claim_and_begin_all(chosen).await {
                self.schedule = Schedule::new();
                return self.rest();
            }
            if is_complete && self.ready.is_empty() && self.candidates.is_empty() {
                return self.until(self.schedule.next);
            }
        }
    }

    /// Reads what is due and neither running nor parked, on a blocking thread.
    async fn look(&mut self) -> Result<Found, ReadError> {
        if self.schedule.began.elapsed() >= SCHEDULE_AGAIN {
            self.schedule = Schedule::new();
        }
        let worker = self.start.worker.clone();
        let outside = worker.outside.get();
        if !Arc::ptr_eq(&outside, &self.outside) {
            self.parked.keep_only_first();
            (self.outside, self.schedule) = (outside, Schedule::new());
        }
        // Taken before the view is opened: the view may lack changes that are notified later.
        self.schedule.expect(self.caller.due.swap(UnixMillis::MAX, Ordering::AcqRel));
        let view = worker.cluster.read_stale(self.start.shard).map_err(|error| ReadError(error.to_string()))?;
        let first = self.candidates.len().saturating_sub(CLAIMED_AT_ONCE_MAX);
        let candidates = self.candidates.split_off(first);
        let (since, next, left) = (self.schedule.since, self.schedule.next, self.schedule.left.clone());
        let (running, parked) = (self.start.running.clone(), self.parked.clone());
        let reserved: HashSet<String> = self.reserved.iter().map(|turn| turn.destination().to_owned()).collect();
        let looked = self.start.worker.readers.run(move || {
            worker.destinations.refresh_limits();
            let asked = Asked {
                now: worker.clock.now(),
                doubtful_stop: worker.clock.doubtful_stop(),
                holder: worker.cluster.node(),
                candidates,
                is_running: &|message| running.lock().contains(&message),
                is_parked: &|message| parked.contains(message),
                since,
                next,
                is_crowded: &|destination| left.contains(destination) || parked.is_crowded(destination),
            };
            look::due(&view, asked, |row| {
                let has_turn =
                    |destination: &str| reserved.contains(destination) || worker.destinations.has_turn(destination);
                first_destination(
                    row,
                    worker.clock.now(),
                    &worker.directory,
                    |hop| worker.likely_destination(hop),
                    has_turn,
                )
                .unwrap_or_else(|| LOCAL.to_owned())
            })
        });
        let found = looked.await?;
        Arc::make_mut(&mut self.schedule.left).extend(found.left.iter().cloned());
        (self.schedule.since, self.schedule.next) = (found.seen_until, found.next);
        Ok(found)
    }

    /// Takes a turn for each; those that find none are parked.
    fn choose(&mut self, found: Vec<(MessageId, String)>) -> Vec<Chosen> {
        let mut chosen = Vec::new();
        for (message, destination) in found {
            match self.take_turn(&destination, message) {
                Some(turn) => chosen.push(Chosen { message, turn }),
                None => self.parked.push(destination, message),
            }
        }
        // The messages that waited for these are gone: another shard may need them.
        self.reserved.clear();
        chosen
    }

    fn take_turn(&mut self, destination: &str, message: MessageId) -> Option<Turn> {
        match self.reserved.iter().position(|turn| turn.destination() == destination) {
            Some(index) => Some(self.reserved.swap_remove(index)),
            // Others of this shard are waiting already: no overtaking, and one call is enough.
            None if self.parked.has_line(destination) => None,
            None => self.try_to_take(destination, message),
        }
    }

    /// A turn, or else the destination calls when it may have one. A queue that is gone has no use for it.
    fn try_to_take(&self, destination: &str, message: MessageId) -> Option<Turn> {
        let (post, freed) = (self.caller.post.clone(), destination.to_owned());
        self.start.worker.destinations.take_or_wait(destination, message.millis(), move || post(Event::Freed(freed)))
    }

    /// The same for the first message that is parked for a destination.
    fn turn_for_line(&self, destination: &str) -> Option<Turn> {
        self.try_to_take(destination, self.parked.first(destination)?)
    }

    /// Makes parked messages candidates, as many as their destinations have turns and one entry can claim.
    fn unpark(&mut self) {
        while self.reserved.len() < CLAIMED_AT_ONCE_MAX
            && let Some(destination) = self.ready.pop_front()
        {
            let Some(turn) = self.turn_for_line(&destination) else { continue };
            self.reserved.push(turn);
            self.candidates.extend(self.parked.pop(&destination));
            if self.parked.has_line(&destination) {
                self.ready.push_back(destination);
            } else if self.schedule.left.contains(&destination) {
                // The next ones are in the part of the schedule that was read before.
                self.schedule = Schedule::new();
            }
        }
    }

    /// See [`Self::claim_and_begin`]; messages for mailboxes here are claimed for themselves, and shorter.
    async fn claim_and_begin_all(&mut self, chosen: Vec<Chosen>) -> bool {
        let (local, outside): (Vec<_>, Vec<_>) =
            chosen.into_iter().partition(|chosen| chosen.turn.destination() == LOCAL);
        let mut all = true;
        for chosen in [local, outside] {
            all &= chosen.is_empty() || self.claim_and_begin(chosen).await;
        }
        all
    }

    /// Claims in one proposal, by the terms of the first message. False when something could not be claimed now.
    async fn claim_and_begin(&mut self, chosen: Vec<Chosen>) -> bool {
        let worker = &self.start.worker;
        let now = worker.clock.now();
        let claims = worker.claims.of(chosen.first().map_or(LOCAL, |chosen| chosen.turn.destination()));
        let lease = Lease { holder: worker.cluster.node(), until: now + claims.length_ms };
        let messages: Vec<MessageId> = chosen.iter().map(|chosen| chosen.message).collect();
        let claimed = if faults::planted(Fault::StaleLeaderSends) {
            messages
        } else {
            let command = Command::Queue(QueueCommand::Claim { messages, lease: lease.clone() });
            match worker.cluster.propose(self.start.shard, ids::operation(now), command).await {
                Ok(Applied::Claimed(claimed)) => claimed,
                other => {
                    tracing::warn!(shard = self.start.shard.0, ?other, "failed to claim queued messages");
                    return false;
                }
            }
        };
        let mut rows = self.reread(claimed.clone(), lease.clone()).await.unwrap_or_default();
        // The claims end then. Those of other nodes may end before.
        let ends = if claimed.len() == chosen.len() { lease.until } else { 0 };
        self.schedule.next = self.schedule.next.min(ends);
        let mut all = true;
        for Chosen { message, turn } in chosen.into_iter().filter(|chosen| claimed.contains(&chosen.message)) {
            let Some((row, by, body, submitter, submission)) = rows.remove(&message) else {
                // Claimed, but the rows here do not say so yet.
                self.candidates.push(message);
                all = false;
                continue;
            };
            self.start.running.lock().insert(message);
            let is_outgoing = turn.destination() != LOCAL;
            let (shard, turn) = (self.start.shard, Some(turn));
            self.begin(Job {
                shard,
                message,
                row,
                by,
                body,
                submitter,
                is_outgoing,
                submission,
                lease_until: lease.until,
                claims,
                turn,
            });
        }
        all
    }

    /// The claimed rows as they are under this claim. What was looked at before may be older than the last results of another
    /// node, and their recipients would get a second copy.
    async fn reread(&self, claimed: Vec<MessageId>, lease: Lease) -> Result<HashMap<MessageId, Claimed>, ReadError> {
        let view = self.start.worker.cluster.read_stale(self.start.shard);
        let view = view.map_err(|error| ReadError(error.to_string()))?;
        let is_ours =
            move |row: &QueueRow| row.lease.as_ref() == Some(&lease) || faults::planted(Fault::StaleLeaderSends);
        let read = self.start.worker.readers.run(move || {
            let mut rows = HashMap::new();
            for message in claimed {
                if let Some(row) = view::message(&view, message)?.filter(&is_ours) {
                    let body = small_body::of(&view, message)?.map(|bytes| Arc::new(BodyReader::from(bytes)));
                    let submitter = submitter::of(&view, message)?;
                    let submission = submitter.map_or(Ok(None), |_| delivery_status::account_of(&view, message))?;
                    rows.insert(message, (row, deliver_by::of(&view, message)?, body, submitter, submission));
                }
            }
            Ok(rows)
        });
        read.await
    }

    fn begin(&self, job: Job) {
        let (worker, cut) = (self.start.worker.clone(), self.start.cut.clone());
        let ended = Ended { running: self.start.running.clone(), message: job.message, caller: self.caller.clone() };
        spawn(self.start.attempts.track_future(async move {
            let _ended = ended;
            worker.attempt(job, &cut).await;
        }));
    }

    fn until(&self, next: UnixMillis) -> Duration {
        let wait = Duration::from_millis(next.saturating_sub(self.start.worker.clock.now()));
        let wait = if self.schedule.left.is_empty() { wait } else { wait.min(SCHEDULE_AGAIN) };
        // Never zero: what is due now and still was not found must not turn this into a spin.
        wait.clamp(QUEUE_SLEEP_MIN, QUEUE_SLEEP_MAX)
    }
}

/// Notes that an attempt ended, also when it panicked or was cut. The report may have been seen, and the message passed
/// over as still running, before this: so it is looked at again.
struct Ended {
    running: Arc<Mutex<HashSet<MessageId>>>,
    message: MessageId,
    caller: Caller,
}

impl Drop for Ended {
    fn drop(&mut self) {
        self.running.lock().remove(&self.message);
        self.caller.call();
    }
}

/// What this node claimed in an earlier run; see [`look::claimed_by`].
async fn orphans(start: &ShardStart) -> Option<Vec<MessageId>> {
    let (cluster, shard) = (start.worker.cluster.clone(), start.shard);
    let rows = cluster.read_stale(shard).ok()?;
    let holder = cluster.node();
    start.worker.readers.run(move || look::claimed_by(&rows, holder)).await.ok()
}

/// Turns the changes of a shard into one [`Event::Look`] at a time.
async fn watch(start: ShardStart, caller: Caller) {
    let hear = |notice| match notice {
        Notice::Lagged => caller.call_for(0),
        Notice::Changed(Change::Queue(due)) => caller.call_for(due),
        Notice::Changed(_) => {}
    };
    match follow(&start.worker.cluster, start.shard, hear).await {}
}
