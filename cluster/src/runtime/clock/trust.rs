//! Whether a node's clock may decide that something has expired (I19).

use serde::{Deserialize, Serialize};
use std::fmt;

/// What a node knows about its system clock. Differences are positive when that clock is ahead.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClockTrust {
    /// It runs steadily, and the other nodes confirm it.
    Trusted,
    /// It has not been compared with another node's yet.
    #[default]
    Unconfirmed,
    /// It shows a long stop before this start, which may also have been a jump.
    Resumed {
        /// The apparent length of the stop.
        stopped_ms: u64,
    },
    /// It has jumped, and no other node confirms it. The node continues its earlier time.
    Jumped {
        /// The difference to that time.
        by_ms: i64,
    },
    /// It differs from another node's, and no majority decides.
    Disputed {
        /// The difference.
        offset_ms: i64,
    },
    /// It differs from trusted clocks. The node uses their time.
    Disagrees {
        /// The difference.
        offset_ms: i64,
    },
}

impl ClockTrust {
    /// Whether the node may erase, expire, prune and bounce.
    pub fn is_trusted(self) -> bool {
        self == ClockTrust::Trusted
    }

    /// False when a node with a trusted clock should lead instead.
    pub fn may_lead(self) -> bool {
        !matches!(self, ClockTrust::Disagrees { .. })
    }
}

/// Continues a sentence whose subject is the clock.
impl fmt::Display for ClockTrust {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let offset = |ms: i64| format!("{} {}", length(ms.unsigned_abs()), if ms > 0 { "ahead of" } else { "behind" });
        match *self {
            ClockTrust::Trusted => write!(out, "is trusted"),
            ClockTrust::Unconfirmed => write!(out, "is not confirmed yet"),
            ClockTrust::Resumed { stopped_ms } => {
                write!(out, "is not confirmed yet after a stop of {}", length(stopped_ms))
            }
            ClockTrust::Jumped { by_ms } => {
                write!(out, "has jumped {} {}", length(by_ms.unsigned_abs()), if by_ms > 0 { "ahead" } else { "back" })
            }
            ClockTrust::Disputed { offset_ms } => {
                write!(out, "is {} another node's, and no majority agrees", offset(offset_ms))
            }
            ClockTrust::Disagrees { offset_ms } => write!(out, "is {} the cluster's time", offset(offset_ms)),
        }
    }
}

fn length(ms: u64) -> String {
    let units = [(86_400_000, "days"), (3_600_000, "h"), (60_000, "min")];
    let (unit_ms, name) = units.into_iter().find(|(unit_ms, _)| ms >= 2 * unit_ms).unwrap_or((1_000, "s"));
    format!("{} {name}", ms.saturating_add(unit_ms / 2) / unit_ms)
}
