//! Ids: of operations, messages and sessions. The only place of the node that asks for randomness: the system's, or in a
//! simulation the seed's.

use model::{OperationId, UnixMillis};
use std::fmt;

/// Fresh random bytes.
///
/// Ends the process when the system has none: no id, nonce or password could be trusted any more.
pub fn random<const COUNT: usize>() -> [u8; COUNT] {
    let mut bytes = [0; COUNT];
    if let Err(error) = cluster::runtime::fill_random(&mut bytes) {
        tracing::error!(%error, "failed to get random bytes from the system");
        std::process::abort();
    }
    bytes
}

/// A new operation id; of a message it is the id in logs, `Received` fields and the queue.
pub fn operation(now: UnixMillis) -> OperationId {
    OperationId::new(now, random())
}

/// Names a session in logs: unique in this run of the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct SessionId(pub u64);

impl fmt::Display for SessionId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:x}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_carry_the_time_and_differ() {
        let (first, second) = (operation(77), operation(77));
        assert_eq!(first.millis(), 77);
        assert_ne!(first, second);
    }
}
