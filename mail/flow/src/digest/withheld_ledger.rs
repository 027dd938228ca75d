//! Reads and writes the [`HeldLedger`] of each domain, which is a row of the directory.

use cluster::runtime::blocking;
use mail_core::ids;
use mail_core::runner::Outcome;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::ledger::{HeldLedger, Receipt};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, registry};
use model::{Command, GroupId, MessageId, Reply};
use protocols::imap::store::StoreError;
use std::collections::BTreeMap;

/// By domain.
pub async fn read(filter: &SpamFilter) -> Result<BTreeMap<String, HeldLedger>, StoreError> {
    let read = filter.read_shard(GroupId::DIRECTORY, |rows| {
        let all = registry::HELD_SPAM_LISTED.all(rows)?;
        Ok(BTreeMap::from_iter(all.into_iter().map(|(domain, json)| (domain, HeldLedger::parse(json)))))
    });
    read.await
}

/// Does nothing unless `message` is a list that has not got that far before.
pub async fn record(filter: &SpamFilter, message: MessageId, receipt: Receipt) -> Outcome {
    for (domain, mut ledger) in read(filter).await? {
        if ledger.record(message, receipt, filter.clock.now()) {
            store(filter, &mut ledger, &domain).await?;
        }
    }
    Ok(())
}

/// Does nothing without a change, and fails if the row has changed since it was read.
pub async fn store(filter: &SpamFilter, ledger: &mut HeldLedger, domain: &str) -> Outcome {
    let copy = ledger.clone();
    let new = if ledger.is_empty() { None } else { Some(blocking(move || serde_json::to_string(&copy)).await??) };
    if new == ledger.stored {
        return Ok(());
    }

    let swaps = vec![Swap::new(registry::HELD_SPAM_LISTED.of(domain), ledger.stored.clone(), new.clone())];
    let command = Command::Directory(DirectoryCommand::SwapSettings { swaps });
    let reply = filter.cluster.propose(GroupId::DIRECTORY, ids::operation(filter.clock.now()), command).await?;
    if reply != Reply::Done {
        return Err(format!("a list of held spam was not recorded: {reply:?}").into());
    }
    ledger.stored = new;
    Ok(())
}
