//! How many deliveries run at a time, over all shards of this node, and who waits for a turn. A destination is a domain, a
//! group of MX hosts, the relay, or [`LOCAL`]. It delivers nothing itself: who waits is called when a turn may be free.
//!
//! Each destination has this node's share of its limits ([`super::shares`]), and all together have [`DELIVERIES_MAX`] places. A
//! delivery that became slow gives its place to others, as long as there are not too many slow ones, and some places are kept for
//! destinations that answered lately: hosts that hang do not hold up those that answer. Source addresses may have a limit
//! over all destinations ([`super::source`]).

use super::exchanges::KnownExchanges;
use super::pace::Feedback;
use super::places::Places;
use super::shares::{Share, Shares};
use super::slot::Slot;
use super::source::Source;
use crate::limits::queue::{
    ANSWER_REMEMBERED, ANSWERS_REMEMBERED_MAX, LOCAL_DELIVERIES_MAX, PACES_REMEMBERED_MAX, SLOW_AFTER,
    SLOW_AFTER_FOR_STRANGERS, SOURCE_LOOK_INTERVAL,
};
use cluster::runtime::{Instant, sleep_until, spawn};
use model::UnixMillis;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

/// The destination of messages for mailboxes here; no domain is called so.
pub const LOCAL: &str = "";

/// Called once when a turn may be free; must be quick and must not call back into [`Destinations`]. False when the turn is of
/// no use any more.
pub(in crate::queue) type Waiter = Box<dyn FnOnce() -> bool + Send>;

/// The destinations in use. Clones share them.
#[derive(Clone, Default)]
pub struct Destinations {
    inner: Arc<Mutex<Inner>>,
    pub(in crate::queue) shares: Shares,
    pub(in crate::queue) exchanges: KnownExchanges,
}

#[derive(Default)]
struct Inner {
    slots: HashMap<String, Slot>,
    places: Places,
    source: Source,
    answered: HashMap<String, Instant>,
}

/// The right to deliver to one destination; dropping it calls those that wait for one.
pub struct Turn {
    destination: String,
    is_slow: bool,
    inner: Arc<Mutex<Inner>>,
    shares: Shares,
}

impl Destinations {
    /// With the limits of the cluster.
    pub fn limited(shares: Shares) -> Destinations {
        Destinations { shares, ..Destinations::default() }
    }

    /// See [`Shares::refresh`]. Blocks.
    pub fn refresh_limits(&self) {
        self.shares.refresh();
    }

    /// Takes a turn for a message that was accepted at this time, or keeps `waiter` to be called when one may be free.
    pub fn take_or_wait(
        &self,
        destination: &str,
        accepted_at: UnixMillis,
        waiter: impl FnOnce() -> bool + Send + 'static,
    ) -> Option<Turn> {
        let now = Instant::now();
        let mut inner = self.inner.lock();
        let waiter = self.wait_in(&mut inner, destination, Box::new(waiter), now)?;
        let (leaves, of_sources) = (destination != LOCAL, self.shares.of_sources());
        if leaves && inner.source.free(of_sources, now) == 0 {
            if inner.source.wait(waiter) {
                spawn(self.clone().call_for_source());
            }
            return None;
        }
        let answers = inner.answers(destination);
        if !inner.places.take(answers) {
            inner.places.wait(answers, accepted_at, waiter);
            return None;
        }
        if leaves {
            inner.source.begin(of_sources, now);
        }
        let slot = inner.slots.entry(destination.to_owned());
        slot.or_insert_with(|| Slot::new(self.share(destination))).begin(now);
        let Destinations { inner, shares, .. } = self.clone();
        Some(Turn { destination: destination.to_owned(), is_slow: false, inner, shares })
    }

    /// Calls those that wait for the limit of the source addresses, as long as there are any.
    async fn call_for_source(self) {
        loop {
            let now = Instant::now();
            let Some(next) = self.inner.lock().source.next_look(now, now + SOURCE_LOOK_INTERVAL) else { return };
            sleep_until(next).await;
            let called = self.inner.lock().source.next(self.shares.of_sources(), Instant::now());
            call(&self.inner, called);
        }
    }

    /// Gives the waiter back when the destination has a turn.
    fn wait_in(&self, inner: &mut Inner, destination: &str, waiter: Waiter, now: Instant) -> Option<Waiter> {
        if !self.is_busy(inner, destination, now) {
            return Some(waiter);
        }
        let next = inner.slots.get_mut(destination).and_then(|slot| slot.wait(waiter, now));
        if let Some(next) = next {
            spawn(call_at(next, self.inner.clone(), destination.to_owned()));
        }
        None
    }

    /// Whether the destination has a turn left, so that a message with several destinations need not wait for a busy one.
    pub fn has_turn(&self, destination: &str) -> bool {
        !self.is_busy(&mut self.inner.lock(), destination, Instant::now())
    }

    fn is_busy(&self, inner: &mut Inner, destination: &str, now: Instant) -> bool {
        let answers = inner.answers(destination);
        let Some(slot) = inner.slots.get_mut(destination) else { return false };
        slot.renew(self.share(destination));
        slot.is_busy(answers, now)
    }

    fn share(&self, destination: &str) -> Share {
        if destination == LOCAL {
            return Share { deliveries: LOCAL_DELIVERIES_MAX, interval: Duration::ZERO };
        }
        self.shares.of(destination)
    }

    /// Waits for a turn. Cancel-safe.
    pub async fn take(&self, destination: &str, accepted_at: UnixMillis) -> Turn {
        loop {
            let (free, freed) = tokio::sync::oneshot::channel();
            if let Some(turn) = self.take_or_wait(destination, accepted_at, move || free.send(()).is_ok()) {
                return turn;
            }
            // The sender is kept until it is called, so this ends by being called.
            let _ = freed.await;
        }
    }

    /// A host of this destination has said something about a message.
    pub fn answered(&self, destination: &str, feedback: Feedback) {
        let now = Instant::now();
        let mut inner = self.inner.lock();
        if inner.answered.len() >= ANSWERS_REMEMBERED_MAX && !inner.answered.contains_key(destination) {
            inner.answered.clear();
        }
        inner.answered.insert(destination.to_owned(), now);
        if let Some(slot) = inner.slots.get_mut(destination) {
            slot.hear(feedback, now);
        }
    }

    /// After so long a delivery to this destination counts as slow. One that connects in vain holds no piece of the message yet.
    pub fn slow_after(&self, destination: &str) -> Duration {
        if self.inner.lock().answers(destination) { SLOW_AFTER } else { SLOW_AFTER_FOR_STRANGERS }
    }
}

impl Inner {
    fn answers(&self, destination: &str) -> bool {
        let lately = |at: &Instant| at.elapsed() < ANSWER_REMEMBERED;
        destination == LOCAL || self.answered.get(destination).is_some_and(lately)
    }
}

impl Turn {
    /// What it is for.
    pub fn destination(&self) -> &str {
        &self.destination
    }

    /// The delivery takes long: its place goes to others, unless there are too many slow ones already.
    pub fn slow_down(&mut self) {
        let mut inner = self.inner.lock();
        if self.is_slow || !inner.places.slow_down() {
            return;
        }
        self.is_slow = true;
        let called = inner.places.next();
        drop(inner);
        call(&self.inner, called);
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        let mut inner = self.inner.lock();
        inner.places.leave(self.is_slow);
        let mut called = inner.places.next();
        if self.destination != LOCAL {
            inner.source.end();
            called.append(&mut inner.source.next(self.shares.of_sources(), Instant::now()));
        }
        if let Some(slot) = inner.slots.get_mut(&self.destination) {
            called.append(&mut slot.end());
            let now = Instant::now();
            if slot.is_idle(now) {
                inner.slots.remove(&self.destination);
            } else if inner.slots.len() > PACES_REMEMBERED_MAX {
                inner.slots.retain(|_, slot| !slot.is_idle(now));
            }
        }
        drop(inner);
        call(&self.inner, called);
    }
}

/// Calls those that wait for a destination when its next delivery may begin.
async fn call_at(next: Instant, inner: Arc<Mutex<Inner>>, destination: String) {
    sleep_until(next).await;
    let called = inner.lock().slots.get_mut(&destination).map(Slot::take_waiters);
    call(&inner, called.unwrap_or_default());
}

/// Calls waiters; for each that is gone the next one gets the place.
fn call(inner: &Arc<Mutex<Inner>>, waiters: Vec<Waiter>) {
    let gone = waiters.into_iter().map(|waiter| waiter()).filter(|wanted| !wanted).count();
    if gone > 0 {
        let next = inner.lock().places.next();
        if !next.is_empty() {
            call(inner, next);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::queue::{DELIVERIES_KEPT_FOR_ANSWERING, DELIVERIES_MAX, SLOW_DELIVERIES_MAX};
    use model::directory::sending::{ALL_SOURCES, CONNECTIONS_DEFAULT, SendingLimit, SendingLimits};
    use std::sync::atomic::{AtomicUsize, Ordering};

    /// All turns that destinations may have of which nothing is known, each at a name of its own.
    fn fill(destinations: &Destinations) -> Vec<Turn> {
        let take = |number| destinations.take_or_wait(&format!("{number}.example"), 0, || true);
        (0..DELIVERIES_MAX - DELIVERIES_KEPT_FOR_ANSWERING).map(|number| take(number).unwrap()).collect()
    }

    /// As many turns as a destination gets.
    fn take_all(destinations: &Destinations, destination: &str) -> Vec<Turn> {
        std::iter::from_fn(|| destinations.take_or_wait(destination, 0, || true)).collect()
    }

    #[test]
    fn a_full_destination_calls_who_waits_and_others_stay_free() {
        let destinations = Destinations::default();
        let woken = Arc::new(AtomicUsize::new(0));
        let waiter = || {
            let woken = woken.clone();
            move || {
                woken.fetch_add(1, Ordering::Relaxed);
                true
            }
        };
        destinations.answered("a.example", Feedback::Taken);
        let turns: Vec<_> =
            (0..CONNECTIONS_DEFAULT).map(|_| destinations.take_or_wait("a.example", 0, waiter()).unwrap()).collect();
        assert!(destinations.take_or_wait("a.example", 0, waiter()).is_none());
        assert!(!destinations.has_turn("a.example"));
        assert!(destinations.has_turn("b.example"));
        assert!(destinations.take_or_wait("b.example", 0, waiter()).is_some());
        drop(turns);
        assert_eq!(woken.load(Ordering::Relaxed), 1);
        let inner = destinations.inner.lock();
        assert!(inner.slots.is_empty() && inner.places.brisk == 0);
    }

    #[test]
    fn a_destination_gets_one_delivery_until_it_answers() {
        let destinations = Destinations::default();
        assert_eq!(take_all(&destinations, "a.example").len(), 1);
        assert_eq!(destinations.slow_after("a.example"), SLOW_AFTER_FOR_STRANGERS);
        destinations.answered("a.example", Feedback::Nothing);
        assert_eq!(take_all(&destinations, "a.example").len(), CONNECTIONS_DEFAULT as usize);
        assert_eq!(destinations.slow_after("a.example"), SLOW_AFTER);
    }

    #[tokio::test]
    async fn a_waiter_that_left_does_not_swallow_the_turn() {
        let destinations = Destinations::default();
        let turn = destinations.take("a.example", 0).await;
        let mut left = Box::pin(destinations.take("a.example", 0));
        let mut stays = Box::pin(destinations.take("a.example", 0));
        assert!(futures::poll!(&mut left).is_pending() && futures::poll!(&mut stays).is_pending());
        drop(left);
        drop(turn);
        stays.await;
    }

    #[tokio::test]
    async fn a_share_is_kept_for_destinations_that_answer() {
        let destinations = Destinations::default();
        let _strangers = fill(&destinations);
        assert!(destinations.take_or_wait("good.example", 0, || true).is_none());
        destinations.answered("good.example", Feedback::Taken);
        assert!(destinations.take_or_wait("good.example", 0, || true).is_some());
        assert!(destinations.take_or_wait(LOCAL, 0, || true).is_some());
    }

    #[tokio::test]
    async fn slow_deliveries_give_their_places_to_others() {
        let destinations = Destinations::default();
        let mut turns = fill(&destinations);
        let mut left = Box::pin(destinations.take("left.example", 0));
        let mut stays = Box::pin(destinations.take("new.example", 0));
        assert!(futures::poll!(&mut left).is_pending() && futures::poll!(&mut stays).is_pending());
        drop(left);
        turns[0].slow_down();
        turns[0].slow_down();
        let turn = stays.await;
        assert_eq!(destinations.inner.lock().places.slow, 1);
        drop((turn, turns));
        let inner = destinations.inner.lock();
        assert_eq!((inner.places.brisk, inner.places.slow, inner.places.waiting()), (0, 0, 0));
    }

    #[tokio::test]
    async fn too_many_slow_ones_keep_their_places() {
        let destinations = Destinations::default();
        let mut all = Vec::new();
        for _ in 0..=SLOW_DELIVERIES_MAX / (DELIVERIES_MAX - DELIVERIES_KEPT_FOR_ANSWERING) {
            let number = all.len();
            let take = |place: usize| destinations.take_or_wait(&format!("{number}-{place}.example"), 0, || true);
            all.extend((0..DELIVERIES_MAX).map_while(take).map(|mut turn| {
                turn.slow_down();
                turn
            }));
        }
        assert_eq!(destinations.inner.lock().places.slow, SLOW_DELIVERIES_MAX);
        assert_eq!(all.len(), SLOW_DELIVERIES_MAX + DELIVERIES_MAX - DELIVERIES_KEPT_FOR_ANSWERING);
    }

    #[tokio::test(start_paused = true)]
    async fn a_rate_sets_deliveries_apart_and_holds_up_no_other_destination() {
        let interval = Duration::from_secs(3);
        let mut limits = SendingLimits::default();
        limits.set(Some("slow.example"), SendingLimit { connections: None, per_minute: Some(20) });
        let (destinations, began) = (Destinations::limited(Shares::fixed(limits)), Instant::now());
        destinations.answered("slow.example", Feedback::Taken);
        drop(destinations.take("slow.example", 0).await);
        assert!(!destinations.has_turn("slow.example"));
        for _ in 0..50 {
            drop(destinations.take("other.example", 0).await);
        }
        assert!(began.elapsed() < interval);
        let _turns = futures::join!(destinations.take("slow.example", 0), destinations.take("slow.example", 0));
        assert!(began.elapsed() >= interval * 2 && began.elapsed() < interval * 3);
    }

    #[test]
    fn a_destination_that_complains_has_fewer_turns_also_after_a_pause() {
        let destinations = Destinations::default();
        let turn = destinations.take_or_wait("a.example", 0, || true).unwrap();
        destinations.answered("a.example", Feedback::TooFast);
        drop(turn);
        assert_eq!(take_all(&destinations, "a.example").len(), CONNECTIONS_DEFAULT as usize / 2);
    }

    fn with_source_limit(connections: Option<u32>, per_minute: Option<u32>) -> Destinations {
        let mut limits = SendingLimits::default();
        limits.set(Some(ALL_SOURCES), SendingLimit { connections, per_minute });
        Destinations::limited(Shares::fixed(limits))
    }

    #[tokio::test(start_paused = true)]
    async fn connections_of_a_source_count_over_all_destinations_but_not_for_mailboxes_here() {
        let destinations = with_source_limit(Some(2), None);
        let (one, _two) = (destinations.take("a.example", 0).await, destinations.take("b.example", 0).await);
        // It is called first and takes no turn.
        assert!(destinations.take_or_wait("c.example", 0, || true).is_none());
        let mut third = Box::pin(destinations.take("d.example", 0));
        assert!(futures::poll!(&mut third).is_pending());
        assert!(destinations.take_or_wait(LOCAL, 0, || true).is_some());
        drop(one);
        third.await;
    }

    #[tokio::test(start_paused = true)]
    async fn the_rate_of_a_source_sets_deliveries_to_different_destinations_apart() {
        let (destinations, began) = (with_source_limit(None, Some(20)), Instant::now());
        let take = |name| destinations.take(name, 0);
        let _turns = futures::join!(take("a.example"), take("b.example"), take("c.example"));
        assert_eq!(began.elapsed().as_secs(), 6);
    }
}
