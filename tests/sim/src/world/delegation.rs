//! Slow work that only counts, so that faults meet delegation in the middle of a stream.

use super::World;
use cluster::Cluster;
use cluster::runtime::sleep;
use mail_core::delegation::{Delegator, Kinds, Out, Work};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::sync::{Arc, Weak};
use std::time::Duration;

/// The time that each answer takes.
const STEP: Duration = Duration::from_millis(150);

/// Answers with each of its numbers.
#[derive(Clone, Serialize, Deserialize)]
pub struct Count {
    /// Those that remain.
    pub numbers: Range<u32>,
    /// Names work that must not begin twice.
    pub once: Option<u64>,
}

impl Work for Count {
    const KIND: &'static str = "sim.count";
    type Context = Weak<World>;
    type Answer = u32;

    /// So it travels in a cluster of three as well.
    fn searches_text(&self) -> bool {
        true
    }

    fn is_repeatable(&self) -> bool {
        self.once.is_none()
    }

    fn advance(&mut self, answer: &u32) {
        self.numbers.start = answer + 1;
    }

    async fn run(self, world: Weak<World>, out: Out<u32>) -> Result<(), StoreError> {
        if let (Some(once), Some(world)) = (self.once, world.upgrade()) {
            let is_first = world.book.lock().begun_once.insert(once);
            if !is_first {
                world.violation(format!("delegation: work {once} is not repeatable and began twice"));
            }
        }
        for number in self.numbers {
            sleep(STEP).await;
            out.send(number).await;
        }
        Ok(())
    }
}

/// Every machine counts as an indexer.
pub fn delegator(cluster: Cluster) -> Delegator {
    Delegator::new(cluster).with_index(true)
}

/// Serves [`Count`] on a machine.
pub fn kinds(world: &Arc<World>, cluster: Cluster) -> Kinds {
    let mut kinds = Kinds::new(&delegator(cluster));
    kinds.work::<Count>(&Arc::downgrade(world));
    kinds
}
