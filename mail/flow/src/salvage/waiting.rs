//! Set-aside mail that cannot return by itself, and the operator's decision whose it is.

use super::{Damaged, Result, Salvage};
use cluster::runtime::blocking_with;
use mail_api::admin::SetAsideItem;
use mail_core::accounts::{Account, Proposer};
use model::mailbox::salvage::Salvaged;
use model::salvage::Lost;
use std::collections::BTreeMap;
use std::io;
use storage::Store;

/// The owner of queued messages.
pub const QUEUE: &str = "queue";

/// How an operator names the owner of an item.
pub(super) fn owner_of(lost: &Lost) -> Option<String> {
    match lost {
        Lost::Mailbox(owner, _) | Lost::Submission(owner, ..) | Lost::Removal(owner) => Some(owner.address.clone()),
        Lost::Reaped(id, _) => Some(format!("account-{}", id.0)),
        Lost::Queued { .. } => Some(QUEUE.to_owned()),
        Lost::Entries | Lost::Account { .. } | Lost::Placement(_) => None,
    }
}

/// The messages that are set aside on this node, by owner.
pub async fn waiting(proposer: &Proposer) -> Result<Vec<SetAsideItem>> {
    let list = |store: &Store| -> io::Result<Vec<SetAsideItem>> {
        let mut items = BTreeMap::new();
        for record in store.salvage_records()?.into_iter().filter(|record| record.is_message) {
            // The job may just have put it back.
            let Ok(lost) = record.read(store) else { continue };
            let Some(owner) = owner_of(&lost) else { continue };
            let item = items.entry(owner.clone()).or_insert_with(|| SetAsideItem { owner, ..SetAsideItem::default() });
            item.messages += 1;
            let file = lost.body().filter(|body| body.inline.is_none());
            item.damaged_files.extend(file.and_then(|body| record.damaged_file(store, body.hash)));
        }
        Ok(items.into_values().collect())
    };
    Ok(blocking_with(proposer.cluster.store(), list).await?)
}

/// Puts the sound messages of `owner` into `account`.
pub async fn assign(proposer: &Proposer, owner: &str, account: &Account) -> Result<()> {
    let salvage = Salvage(proposer.clone());
    let store = proposer.cluster.store();
    let (mut left, mut damaged) = (0, Damaged::default());
    for record in blocking_with(store, |store| store.salvage_records()).await? {
        let reading = record.clone();
        let Ok(lost) = blocking_with(store, move |store| reading.read(store)).await else { continue };
        let is_done = match &lost {
            _ if owner_of(&lost).as_deref() != Some(owner) => false,
            // These are about the account that is gone.
            Lost::Mailbox(_, Salvaged::Counters { .. }) | Lost::Reaped(_, Salvaged::Counters { .. }) => true,
            Lost::Submission(..) | Lost::Removal(_) => true,
            Lost::Mailbox(_, item) | Lost::Reaped(_, item) => {
                salvage.mail(&record, &lost, account, item.clone(), &mut damaged).await?
            }
            Lost::Entries | Lost::Account { .. } | Lost::Placement(_) | Lost::Queued { .. } => false,
        };
        left += u64::from(record.is_message && !is_done);
        if is_done {
            blocking_with(store, move |store| record.remove(store)).await?;
        }
    }
    proposer.cluster.record_salvage(0, left);
    Ok(())
}
