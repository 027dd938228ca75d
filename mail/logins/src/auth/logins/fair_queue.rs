//! Fair turns at something scarce: networks take turns, known ones first and guessing ones last, and when too many wait the network
//! with the most loses its last. A flood from one place so delays itself.

use super::Key;
use crate::limits::logins::CHECKS_IN_A_ROW;
use parking_lot::Mutex;
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use tokio::sync::oneshot;

/// For whom a turn is. Those of the same queue wait for each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Queue {
    /// An operator's command, or work behind a login.
    Own,
    /// A network in which the account has logged in before.
    Known(Option<Key>),
    /// Any other network; `None` is this machine.
    Unknown(Option<Key>),
    /// One of these from which many logins failed lately.
    Guessing(Option<Key>),
}

impl Queue {
    /// The place of its ring: who has the first free turn.
    fn rank(self) -> usize {
        match self {
            Queue::Own | Queue::Known(_) => 0,
            Queue::Unknown(_) => 1,
            Queue::Guessing(_) => 2,
        }
    }
}

/// Gives out turns. Clones share them.
#[derive(Clone)]
pub struct Turns {
    state: Arc<Mutex<State>>,
}

struct State {
    free: usize,
    waiting: usize,
    waiting_max: usize,
    /// By [`Queue::rank`], each with how often a ring before it was served while it waited.
    rings: [(Ring, u32); 3],
}

/// Queues that take turns.
#[derive(Default)]
struct Ring {
    order: VecDeque<Queue>,
    queues: HashMap<Queue, VecDeque<oneshot::Sender<Turn>>>,
}

/// The right to go on; given to the next when dropped.
pub struct Turn {
    state: Option<Arc<Mutex<State>>>,
}

impl Turns {
    /// So many at once; so many may wait.
    pub fn new(at_once: usize, waiting_max: usize) -> Turns {
        let state = State { free: at_once, waiting: 0, waiting_max, rings: Default::default() };
        Turns { state: Arc::new(Mutex::new(state)) }
    }

    /// Waits for a turn; `None` when too many wait.
    pub async fn take(&self, queue: Queue) -> Option<Turn> {
        let receiver = {
            let mut state = self.state.lock();
            if state.free > 0 {
                state.free -= 1;
                return Some(Turn { state: Some(Arc::clone(&self.state)) });
            }
            if state.waiting >= state.waiting_max && !state.make_room(queue) {
                return None;
            }
            let (sender, receiver) = oneshot::channel();
            state.waiting += 1;
            if let Some((ring, _)) = state.rings.get_mut(queue.rank()) {
                ring.push(queue, sender);
            }
            receiver
        };
        // An error: it lost its place.
        receiver.await.ok()
    }

    /// How many wait.
    pub fn waiting(&self) -> usize {
        self.state.lock().waiting
    }
}

impl State {
    /// Takes the last place of the longest queue with less right than `newcomer`, or of one that is longer than its own.
    fn make_room(&mut self, newcomer: Queue) -> bool {
        let rank = newcomer.rank();
        let mut lost = false;
        for (at, (ring, _)) in self.rings.iter_mut().enumerate().skip(rank).rev() {
            let own = ring.queues.get(&newcomer).map_or(0, VecDeque::len);
            lost = lost || ring.drop_last_of_longest(if at == rank { own + 1 } else { 0 });
        }
        self.waiting -= usize::from(lost);
        lost
    }

    /// The first ring in which somebody waits has the turn, unless a later one was passed over too often.
    fn next(&mut self) -> Option<oneshot::Sender<Turn>> {
        let waits = |(_, (ring, _)): &(usize, &(Ring, u32))| !ring.order.is_empty();
        let is_due = |(_, (_, passed)): &(usize, &(Ring, u32))| *passed >= CHECKS_IN_A_ROW;
        let mut waiting = self.rings.iter().enumerate().filter(waits);
        let due = waiting.clone().rev().find(is_due);
        let (rank, _) = due.or_else(|| waiting.next())?;
        for (ring, passed) in self.rings.iter_mut().skip(rank + 1) {
            *passed = if ring.order.is_empty() { 0 } else { *passed + 1 };
        }
        let (ring, passed) = self.rings.get_mut(rank)?;
        *passed = 0;
        let next = ring.pop();
        self.waiting -= usize::from(next.is_some());
        next
    }
}

impl Ring {
    fn push(&mut self, queue: Queue, sender: oneshot::Sender<Turn>) {
        let waiting = self.queues.entry(queue).or_default();
        if waiting.is_empty() {
            self.order.push_back(queue);
        }
        waiting.push_back(sender);
    }

    /// The first of the queue whose turn it is; that queue is last then.
    fn pop(&mut self) -> Option<oneshot::Sender<Turn>> {
        let queue = self.order.pop_front()?;
        let waiting = self.queues.get_mut(&queue)?;
        let first = waiting.pop_front();
        if waiting.is_empty() {
            self.queues.remove(&queue);
        } else {
            self.order.push_back(queue);
        }
        first
    }

    /// Whether a queue had more than `more_than`.
    fn drop_last_of_longest(&mut self, more_than: usize) -> bool {
        let longest = self.queues.iter().max_by_key(|(_, waiting)| waiting.len()).map(|(queue, _)| *queue);
        let Some((queue, waiting)) = longest.and_then(|queue| Some((queue, self.queues.get_mut(&queue)?))) else {
            return false;
        };
        if waiting.len() <= more_than {
            return false;
        }
        waiting.pop_back();
        if waiting.is_empty() {
            self.queues.remove(&queue);
            self.order.retain(|other| *other != queue);
        }
        true
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        let Some(state) = self.state.take() else { return };
        loop {
            let next = {
                let mut locked = state.lock();
                let next = locked.next();
                if next.is_none() {
                    locked.free += 1;
                }
                next
            };
            let Some(next) = next else { return };
            match next.send(Turn { state: Some(Arc::clone(&state)) }) {
                Ok(()) => return,
                // It does not wait any more: the turn goes on to the one behind it.
                Err(mut turn) => turn.state = None,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unknown(number: u8) -> Queue {
        Queue::Unknown(Some(Key::from_bytes([number; 16])))
    }

    fn known(number: u8) -> Queue {
        Queue::Known(Some(Key::from_bytes([number; 16])))
    }

    /// Lets the tasks given wait in this order, then gives turns one by one; says who had them in which order.
    async fn served(turns: &Turns, queues: &[Queue]) -> Vec<Queue> {
        let held = turns.take(Queue::Own).await.unwrap();
        let served = Arc::new(Mutex::new(Vec::new()));
        let mut tasks = Vec::new();
        for queue in queues {
            let (turns, served, queue) = (turns.clone(), Arc::clone(&served), *queue);
            tasks.push(tokio::spawn(async move {
                if let Some(_turn) = turns.take(queue).await {
                    served.lock().push(queue);
                }
            }));
            for _ in 0..10 {
                tokio::task::yield_now().await;
            }
        }
        drop(held);
        for task in tasks {
            task.await.unwrap();
        }
        assert_eq!(turns.waiting(), 0);
        served.lock().clone()
    }

    #[tokio::test]
    async fn networks_take_turns_however_many_one_has() {
        let turns = Turns::new(1, 100);
        let queues: Vec<Queue> = [unknown(1); 5].into_iter().chain([unknown(2), unknown(3)]).collect();
        let order = served(&turns, &queues).await;
        assert_eq!(order[..3], [unknown(1), unknown(2), unknown(3)]);
        assert_eq!(order.len(), 7);
    }

    #[tokio::test]
    async fn known_networks_go_first_but_others_are_not_left_out() {
        let turns = Turns::new(1, 100);
        let order = served(&turns, &[unknown(1), known(1), known(2), known(3), known(4), known(5)]).await;
        assert_eq!(order, [known(1), known(2), known(3), unknown(1), known(4), known(5)]);
    }

    #[tokio::test]
    async fn who_guesses_waits_for_all_others_but_not_for_ever() {
        let turns = Turns::new(1, 100);
        let guesser = Queue::Guessing(Some(Key::from_bytes([9; 16])));
        let order = served(&turns, &[guesser, guesser, unknown(1), unknown(2), known(3), unknown(4), unknown(5)]).await;
        assert_eq!(order, [known(3), unknown(1), unknown(2), guesser, unknown(4), unknown(5), guesser]);
    }

    #[tokio::test]
    async fn when_too_many_wait_the_largest_crowd_loses_a_place() {
        let turns = Turns::new(1, 4);
        let order = served(&turns, &[unknown(1), unknown(1), unknown(1), unknown(2), unknown(3), unknown(1)]).await;
        assert_eq!(order, [unknown(1), unknown(2), unknown(3), unknown(1)]);
        // Each has one: the newcomer has no better right. A known network has.
        let order = served(&turns, &[unknown(1), unknown(2), unknown(3), unknown(4), unknown(5), known(6)]).await;
        assert_eq!(order.len(), 4);
        assert_eq!(order[0], known(6));
        assert!(!order.contains(&unknown(5)));
    }

    #[tokio::test]
    async fn a_turn_nobody_waits_for_any_more_goes_to_the_next() {
        let turns = Turns::new(1, 10);
        let held = turns.take(Queue::Own).await.unwrap();
        let gone = tokio::spawn({
            let turns = turns.clone();
            async move { turns.take(unknown(1)).await.is_some() }
        });
        while turns.waiting() < 1 {
            tokio::task::yield_now().await;
        }
        let stays = tokio::spawn({
            let turns = turns.clone();
            async move { turns.take(unknown(2)).await.is_some() }
        });
        while turns.waiting() < 2 {
            tokio::task::yield_now().await;
        }
        gone.abort();
        assert!(gone.await.is_err());
        drop(held);
        assert!(stays.await.unwrap());
        let _again = turns.take(unknown(3)).await.unwrap();
    }
}
