//! Starts the queue of every shard and starts one again, after a pause, when it fails. Stops them all in good order.
//!
//! A [`ShardActor`] brings its queue events, one after the other, and calls it when its time has come.

use super::backlog;
use crate::actors::children::{Children, remind};
use crate::limits::QUEUE_STOP_TIMEOUT;
use mail_core::runner::{Runner, Scope};
use mail_flow::limits::queue::QUEUE_TROUBLE_WAIT;
use mail_flow::queue::attempt::Cut;
use mail_flow::queue::shard::{Event, ShardQueue, ShardStart};
use mail_flow::queue::{Outside, Worker};
use model::GroupId;
use ractor::{Actor, ActorProcessingErr, ActorRef, MessagingErr, SupervisionEvent};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;

/// The running queue.
pub struct Queue {
    supervisor: ActorRef<Message>,
    handle: ractor::concurrency::JoinHandle<()>,
    attempts: TaskTracker,
    cut: Cut,
    outside: Arc<dyn Outside>,
    _jobs: DropGuard,
}

impl Queue {
    /// Starts the queues of all shards.
    ///
    /// # Errors
    /// When an actor cannot be started.
    pub async fn start(worker: Worker, runner: &Runner) -> Result<Queue, ractor::SpawnErr> {
        let (attempts, cut) = (TaskTracker::new(), Cut::default());
        let first = ShardStart {
            shard: GroupId::DIRECTORY,
            worker: Arc::new(worker),
            attempts: attempts.clone(),
            running: Arc::default(),
            cut: cut.clone(),
        };
        let starts =
            GroupId::shards().map(|shard| ShardStart { shard, running: Arc::default(), ..first.clone() }).collect();
        let (supervisor, handle) = Supervisor::spawn(None, Supervisor, starts).await?;
        let stop = CancellationToken::new();
        let runner = runner.until(stop.clone());
        runner.serve("queue-metrics", Scope::Node, (first.worker.clone(), attempts.clone()), backlog::count);
        runner.serve("queue-wake-up", Scope::Shards, supervisor.clone(), |supervisor, job| async move {
            supervisor.cast(Message::Led(job.group()))
        });
        Ok(Queue { supervisor, handle, attempts, cut, outside: first.worker.outside.get(), _jobs: stop.drop_guard() })
    }

    /// Begins nothing new, gives attempts under way a bounded time, then cuts them: they report what they know. What was cut is
    /// tried again by the next start, or by the shard's next leader.
    pub async fn stop(self) {
        self.cut.stop.cancel();
        self.attempts.close();
        if timeout(QUEUE_STOP_TIMEOUT, self.attempts.wait()).await.is_err() {
            tracing::info!(attempts = self.attempts.len(), "aborting deliveries in progress; they will be retried");
            self.cut.now.cancel();
            self.attempts.wait().await;
        }
        self.outside.close().await;
        self.supervisor.stop(None);
        // The handle fails only when the supervisor panicked, which its runtime has reported.
        let _ = self.handle.await;
    }
}

struct Supervisor;

enum Message {
    /// Start this one again.
    Restart(Box<ShardStart>),
    /// This node leads this shard now.
    Led(GroupId),
}

struct Child {
    actor: ActorRef<Event>,
    start: ShardStart,
}

impl Actor for Supervisor {
    type Msg = Message;
    type State = Children<Child>;
    type Arguments = Vec<ShardStart>;

    async fn pre_start(
        &self,
        myself: ActorRef<Message>,
        starts: Vec<ShardStart>,
    ) -> Result<Children<Child>, ActorProcessingErr> {
        let mut children = Children::default();
        for start in starts {
            spawn(&myself, start, &mut children).await?;
        }
        Ok(children)
    }

    async fn handle(
        &self,
        myself: ActorRef<Message>,
        message: Message,
        children: &mut Children<Child>,
    ) -> Result<(), ActorProcessingErr> {
        let start = match message {
            Message::Restart(start) => start,
            Message::Led(shard) => {
                for child in children.iter().filter(|child| child.start.shard == shard) {
                    // A queue that has just failed looks around when it is started again.
                    let _ = child.actor.cast(Event::Led);
                }
                return Ok(());
            }
        };
        let shard = start.shard.0;
        if let Err(error) = spawn(&myself, (*start).clone(), children).await {
            tracing::error!(shard, %error, "failed to restart a shard's queue");
            restart_later(&myself, *start);
        }
        Ok(())
    }

    /// One for one: a shard's queue that fails concerns no other.
    async fn handle_supervisor_evt(
        &self,
        myself: ActorRef<Message>,
        event: SupervisionEvent,
        children: &mut Children<Child>,
    ) -> Result<(), ActorProcessingErr> {
        if let Some((Child { start, .. }, reason)) = children.ended(event)
            && !start.cut.stop.is_cancelled()
        {
            tracing::error!(shard = start.shard.0, reason, "shard queue failed, restarting");
            restart_later(&myself, start);
        }
        Ok(())
    }
}

async fn spawn(
    myself: &ActorRef<Message>,
    start: ShardStart,
    children: &mut Children<Child>,
) -> Result<(), ActorProcessingErr> {
    let (actor, _) = ShardActor::spawn_linked(None, ShardActor, start.clone(), myself.get_cell()).await?;
    children.insert(actor.get_id(), Child { actor, start });
    Ok(())
}

fn restart_later(myself: &ActorRef<Message>, start: ShardStart) {
    remind(myself, QUEUE_TROUBLE_WAIT, move || Message::Restart(Box::new(start)));
}

/// See the module.
pub struct ShardActor;

/// The queue and its alarm.
pub struct ShardState {
    queue: ShardQueue,
    timer: Option<JoinHandle<Result<(), MessagingErr<Event>>>>,
}

impl Actor for ShardActor {
    type Msg = Event;
    type State = ShardState;
    type Arguments = ShardStart;

    async fn pre_start(&self, myself: ActorRef<Event>, start: ShardStart) -> Result<ShardState, ActorProcessingErr> {
        let post = Arc::new(move |event| myself.cast(event).is_ok());
        Ok(ShardState { queue: ShardQueue::start(start, post).await, timer: None })
    }

    async fn handle(
        &self,
        myself: ActorRef<Event>,
        event: Event,
        state: &mut ShardState,
    ) -> Result<(), ActorProcessingErr> {
        let wait = state.queue.handle(event).await;
        state.wake_after(&myself, wait);
        Ok(())
    }

    async fn handle_supervisor_evt(
        &self,
        _: ActorRef<Event>,
        _: SupervisionEvent,
        _: &mut ShardState,
    ) -> Result<(), ActorProcessingErr> {
        Ok(())
    }
}

impl ShardState {
    fn wake_after(&mut self, myself: &ActorRef<Event>, wait: Duration) {
        if let Some(timer) = self.timer.take() {
            timer.abort();
        }
        self.timer = Some(myself.send_after(wait, || Event::Look));
    }
}
