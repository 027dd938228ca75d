//! The mail queue, and limits on mail to destinations. The id of a message has 32 hexadecimal digits.

use super::prelude::*;
use crate::admin::QueueChange::{Hold, Redirect, Release, Remove, Retry};

commands! { Queue:
    /// Oldest first.
    "queue-list" QueueList { page: Page, filter: QueueFilter } -> "queue" Vec<QueueItem> {
        text: "queue list",
        rights: allow(&[HelpDesk, ReadOnly], []), effect: Reads, risk: Harmless, redact: nothing,
    }

    "queue-show" QueueShow { id: String } -> "queue" [QueueItem; 1] {
        text: format!("queue show {id}"),
        rights: allow(&[HelpDesk, ReadOnly], []), effect: Reads, risk: Harmless, redact: nothing,
    }

    "queue-change" QueueChange { id: String, change: admin::QueueChange } -> "done" () {
        text: match change {
            Retry => format!("queue retry {id}"),
            Hold => format!("queue hold {id}"),
            Release => format!("queue release {id}"),
            Remove => format!("queue remove {id}"),
            Redirect { from, to } => format!("queue redirect {id} {from} {to}"),
        },
        rights: admins(), effect: Changes(Shard, Atomic),
        risk: match change { Retry | Hold | Release => Harmless, Remove | Redirect { .. } => Dangerous },
        redact: nothing,
    }

    /// `of` is a domain, a relay as `--route` has it, or `default`.
    "sending-limit" SendingLimit { of: String, change: SendingLimitChange } -> "done" () {
        text: match *change {
            SendingLimitChange::Set { connections, per_minute } => {
                format!("queue limit {of}{}{}", option("connections", connections), option("per-minute", per_minute))
            }
            SendingLimitChange::Remove => format!("queue limit {of} --remove"),
        },
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    "sending-limit-list" SendingLimitList -> "sending-limits" Vec<SendingLimitItem> {
        text: "queue limits",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }
}
