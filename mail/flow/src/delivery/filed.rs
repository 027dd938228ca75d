//! Records for `mailnode trace` in which folder each copy of a message was filed, and why.

use super::listed;
use crate::recipients::LocalTarget;
use crate::scripts::{Copy, is_spam};
use mail_core::TRACE;
use mail_core::trace::TraceEvent;
use model::mailbox::name::INBOX;
use model::{GroupId, MessageId};
use std::collections::BTreeMap;

/// `stored` has the copies for each recipient, before they were merged.
pub(super) fn trace<'a>(
    (shard, id): (GroupId, MessageId),
    stored: impl Iterator<Item = (&'a LocalTarget, &'a [Copy])>,
) {
    let mut filed: BTreeMap<(&str, Option<String>), Vec<&str>> = BTreeMap::new();
    for (target, copies) in stored {
        for copy in copies {
            filed.entry(explained(target, copy)).or_default().push(&target.address);
        }
    }
    for ((folder, reason), mut addresses) in filed {
        addresses.dedup();
        let (shard, to) = (shard.0, listed(addresses.iter()));
        tracing::debug!(target: TRACE, %id, shard, to, folder, reason, "{}", TraceEvent::Filed);
    }
}

/// The folder that has the copy, and the reason unless it is the default.
fn explained<'a>(target: &LocalTarget, copy: &'a Copy) -> (&'a str, Option<String>) {
    let wanted = &copy.folder;
    if wanted.eq_ignore_ascii_case(INBOX) {
        return (INBOX, None);
    }
    let cause = if target.folder.as_ref() != Some(wanted) {
        "a Sieve script filed it".to_owned()
    } else if is_spam(target) || target.is_junk {
        "it was classified as junk".to_owned()
    } else {
        format!("it was addressed to {}", target.recipient)
    };
    if copy.is_missing {
        (INBOX, Some(format!("{cause} but the folder {wanted} does not exist")))
    } else {
        (wanted, Some(cause))
    }
}
