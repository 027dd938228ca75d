//! The order of messages that SORT and THREAD found (RFC 5256). Whoever has the messages gives the keys of one after the other to a
//! [`Collector`]; what it makes of them is pure.

mod sort;
pub mod thread;

pub use sort::{Criterion, SortKey};
pub use thread::{Algorithm, ThreadPart};

use super::types::{FolderId, Uid};
use protocols_base::mime::OrderKeys;
use serde::{Deserialize, Serialize};
use sort::Sorter;
use thread::Threader;

/// What the client wants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// `SORT`: the first criterion counts most.
    Sort(Vec<Criterion>),
    /// `THREAD`
    Thread(Algorithm),
}

/// Messages to be put in order.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OrderPlan {
    /// Where they are.
    pub folder: FolderId,
    /// Ascending.
    pub uids: Vec<Uid>,
    /// The order.
    pub order: Order,
}

/// Messages in order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ordered {
    /// Of [`Order::Sort`].
    Sorted(Vec<Uid>),
    /// Of [`Order::Thread`].
    Threads(Vec<ThreadPart>),
}

/// Takes the keys of messages in ascending order of their UIDs. It may be kept to put them in order again together with later ones.
pub enum Collector {
    /// For [`Order::Sort`].
    Sort(Sorter),
    /// For [`Order::Thread`].
    Thread(Threader),
}

impl Collector {
    /// Without messages.
    pub fn new(order: &Order) -> Collector {
        match order {
            Order::Sort(criteria) => Collector::Sort(Sorter::new(criteria)),
            Order::Thread(algorithm) => Collector::Thread(Threader::new(*algorithm)),
        }
    }

    /// Adds a message.
    pub fn add(&mut self, uid: Uid, keys: OrderKeys) {
        match self {
            Collector::Sort(sorter) => sorter.add(uid, keys),
            Collector::Thread(threader) => threader.add(uid, keys),
        }
    }

    /// Removes all messages but these, which ascend.
    pub fn retain(&mut self, wanted: &[Uid]) {
        match self {
            Collector::Sort(sorter) => sorter.retain(wanted),
            Collector::Thread(threader) => threader.retain(wanted),
        }
    }

    /// Bytes of memory that it takes, about.
    pub fn bytes(&self) -> usize {
        match self {
            Collector::Sort(sorter) => sorter.bytes(),
            Collector::Thread(threader) => threader.bytes(),
        }
    }

    /// Puts them in order: some hundred milliseconds for a million messages.
    pub fn finish(&self) -> Ordered {
        match self {
            Collector::Sort(sorter) => Ordered::Sorted(sorter.finish()),
            Collector::Thread(threader) => Ordered::Threads(threader.finish()),
        }
    }
}
