//! The directory's leader lets the spam filter learn from mail that it has not seen arrive: from an account after an
//! import, and from all accounts after the filter was off. Rows say what is left, so the next leader continues.

use crate::limits::spam::learning::{KEPT_AFTER, UNASKED_ACCOUNTS_PER_ROUND};
use crate::spam::Learner;
use mail_core::runner::Outcome;
use model::AccountId;
use model::directory::registry::{SPAM_UNLEARNED, SPAM_UNLEARNED_AFTER};
use model::directory::view;
use model::mailbox::row::seconds;

pub async fn round(learner: &Learner) -> Outcome {
    let after = learner.node.context().stored_time(&SPAM_UNLEARNED_AFTER)?;
    if !learner.node.is_on() {
        if after != Some(0) {
            learner.node.context().swap_time(&SPAM_UNLEARNED_AFTER, after, Some(0)).await?;
            tracing::info!("the spam filter is off, and will learn from existing mail when it is switched on");
        }
        return Ok(());
    }
    let requested = learn_requested(learner).await;
    if let Some(after) = after {
        learn_next_accounts(learner, after).await?;
    }
    requested
}

/// An account whose shard is unavailable waits, and the others go on.
async fn learn_requested(learner: &Learner) -> Outcome {
    let requests = learner.node.directory.with_rows(|rows| SPAM_UNLEARNED.first(rows, UNASKED_ACCOUNTS_PER_ROUND))?;
    let mut outcome: Outcome = Ok(());
    for (account, request) in requests {
        let (account, request) = (AccountId(account.parse()?), request.parse::<u64>()?);
        if let Err(error) = learner.learn_unasked(account, i64::MAX).await {
            outcome = Err(error.into());
            continue;
        }
        let name = SPAM_UNLEARNED.of(account);
        // A request that came meanwhile stays for the next round.
        if learner.node.context().stored_time(&name)? == Some(request) {
            learner.node.context().swap_time(&name, Some(request), None).await?;
        }
    }
    outcome
}

async fn learn_next_accounts(learner: &Learner, after: u64) -> Outcome {
    let Some(now) = learner.node.clock.trusted_now() else { return Ok(()) };
    // Without a filter, newer spam may still wait to be sorted out. The job for kept mail comes to it later.
    let arrived_before = seconds(now.saturating_sub(KEPT_AFTER.as_millis() as u64));
    let accounts = learner
        .node
        .directory
        .with_rows(|rows| view::accounts_after(rows, AccountId(after), UNASKED_ACCOUNTS_PER_ROUND))?;
    for (account, _) in &accounts {
        learner.learn_unasked(*account, arrived_before).await?;
    }
    let last = accounts.last().filter(|_| accounts.len() == UNASKED_ACCOUNTS_PER_ROUND).map(|(account, _)| account.0);
    learner.node.context().swap_time(&SPAM_UNLEARNED_AFTER, Some(after), last).await
}
