//! Records for `mailnode trace` in which folder each copy of a message was filed, and why.

use super::{Delivery, listed};
use crate::TRACE;
use crate::recipients::LocalTarget;
use crate::scripts::{JUNK, is_spam};
use crate::trace::TraceEvent;
use cluster::runtime::blocking;
use model::mailbox::name::INBOX;
use model::mailbox::view::folder_id;
use model::reply::Delivered;
use model::{AccountId, FolderId, GroupId, MessageId};
use std::collections::BTreeMap;

/// The id of INBOX, except in accounts that were created after a disaster recovery.
const FIRST_FOLDER: FolderId = FolderId(1);

/// The folders that scripts chose for an account, each with whether it is missing; `None` when no script ran.
pub(super) type Chosen = Option<Vec<(String, bool)>>;

impl Delivery {
    /// `outcome` is in the order of `targets`, and so is `chosen` unless it is empty.
    pub(super) async fn trace_filing(
        &self,
        (shard, id): (GroupId, MessageId),
        targets: &[LocalTarget],
        chosen: &[Chosen],
        outcome: &[Delivered],
    ) {
        let mut filed: BTreeMap<(&str, Option<String>), Vec<&str>> = BTreeMap::new();
        for (place, (target, delivered)) in targets.iter().zip(outcome).enumerate() {
            let Delivered::In { folder: first, .. } = delivered else { continue };
            let wanted: Vec<(&str, bool)> = match chosen.get(place) {
                Some(Some(folders)) => folders.iter().map(|(name, is_missing)| (name.as_str(), *is_missing)).collect(),
                _ => vec![(target.folder.as_deref().unwrap_or(INBOX), false)],
            };
            for (copy, (name, mut is_missing)) in wanted.into_iter().enumerate() {
                // The shard reports the folder of the first copy only.
                if copy == 0 && name != INBOX {
                    is_missing = self.is_inbox(shard, target.account, *first).await;
                }
                filed.entry(explained(target, name, is_missing)).or_default().push(&target.address);
            }
        }
        for ((folder, reason), addresses) in filed {
            let (shard, to) = (shard.0, listed(addresses.iter()));
            tracing::debug!(
                target: TRACE,
                %id, shard, to, folder, reason,
                "{}", TraceEvent::Filed
            );
        }
    }

    /// Asks no other node, because the client is waiting for its reply.
    async fn is_inbox(&self, shard: GroupId, account: AccountId, folder: FolderId) -> bool {
        if folder == FIRST_FOLDER {
            return true;
        }
        let Ok(rows) = self.cluster.read_stale(shard) else { return false };
        matches!(blocking(move || folder_id(&rows, account, INBOX)).await, Ok(Ok(Some(inbox))) if inbox == folder)
    }
}

/// The folder that has the copy, and the reason unless it is the default.
fn explained<'a>(target: &LocalTarget, wanted: &'a str, is_missing: bool) -> (&'a str, Option<String>) {
    if wanted.eq_ignore_ascii_case(INBOX) {
        return (INBOX, None);
    }
    let cause = if target.folder.as_deref() != Some(wanted) {
        "a Sieve script filed it".to_owned()
    } else if is_spam(target) || (wanted == JUNK && target.recipient.sub_address().1 != Some(JUNK)) {
        "it was classified as junk".to_owned()
    } else if wanted == JUNK {
        // The queue marks junk by this sub-address. An earlier event has the verdict, if there was one.
        format!("it was classified as junk or addressed to +{JUNK}")
    } else {
        format!("it was addressed to {}", target.recipient)
    };
    if is_missing {
        (INBOX, Some(format!("{cause} but the folder {wanted} does not exist")))
    } else {
        (wanted, Some(cause))
    }
}
