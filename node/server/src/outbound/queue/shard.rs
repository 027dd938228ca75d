//! The actor of one shard's queue: brings it events, one after the other, and calls it when its time has come.

use mail::queue::shard::{Event, ShardQueue, ShardStart};
use ractor::{Actor, ActorProcessingErr, ActorRef, MessagingErr, SupervisionEvent};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinHandle;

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
