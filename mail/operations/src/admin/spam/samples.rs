//! Makes the filter learn and forget. Each command returns when this node's model has the change.

use crate::admin::Admin;
use crate::admin::errors::unavailable;
use crate::admin::people::accounts;
use mail_api::admin::{AdminError, SpamForgotten, SpamLabel, SpamLearned, SpamMessage};
use mail_junk::spam::learning::{Counts, LearnError};
use model::AccountId;
use model::directory::spam::{Label, pools};
use std::collections::BTreeSet;

pub async fn learn_account(admin: &Admin, name: &str) -> Result<SpamLearned, AdminError> {
    let counts = admin.services.spam.learner.learn_folders(&accounts::owner(admin, name)?).await.map_err(failed)?;
    Ok(SpamLearned { folders: Some(counts.folders), correspondents: Some(counts.correspondents), ..learned(counts) })
}

pub async fn learn(
    admin: &Admin,
    label: SpamLabel,
    messages: Vec<SpamMessage>,
    account: Option<AccountId>,
) -> Result<SpamLearned, AdminError> {
    let (label, mut counts) = (if label == SpamLabel::Spam { Label::Spam } else { Label::Ham }, Counts::default());
    for message in messages {
        match admin.services.spam.learner.learn_message(account, message.into_bytes(), label).await {
            Err(LearnError::NotAMessage) => counts.unreadable += 1,
            outcome => counts += outcome.map_err(failed)?,
        }
    }
    admin.services.spam.samples.caught_up().await.map_err(|error| unavailable(&error))?;
    Ok(learned(counts))
}

pub async fn unlearn(
    admin: &Admin,
    messages: Vec<SpamMessage>,
    account: Option<AccountId>,
) -> Result<SpamForgotten, AdminError> {
    let mut samples = 0;
    for message in messages {
        match admin.services.spam.learner.forget_message(account, message.into_bytes()).await {
            Err(LearnError::NotAMessage) => {}
            outcome => samples += u64::from(outcome.map_err(failed)?),
        }
    }
    admin.services.spam.samples.caught_up().await.map_err(|error| unavailable(&error))?;
    Ok(SpamForgotten { samples })
}

/// Without an account, the samples of all owners.
pub async fn forget(admin: &Admin, account: Option<AccountId>) -> Result<SpamForgotten, AdminError> {
    let owners = match account {
        Some(_) => BTreeSet::from([account]),
        None => admin.read_directory(pools).await?.iter().map(|pool| pool.account).collect(),
    };
    let (filter, mut samples) = (&admin.services.spam, 0);
    for owner in owners {
        samples += filter.samples.forget_owner(owner).await.map_err(|error| unavailable(&error))?;
    }
    filter.samples.caught_up().await.map_err(|error| unavailable(&error))?;
    Ok(SpamForgotten { samples })
}

fn learned(Counts { spam, ham, known, own, unconfirmed, older, unreadable, .. }: Counts) -> SpamLearned {
    let skipped =
        [("known", known), ("own", own), ("unconfirmed", unconfirmed), ("older", older), ("unreadable", unreadable)];
    let skipped = skipped.into_iter().filter(|(_, count)| *count > 0).map(|(reason, count)| (reason.to_owned(), count));
    SpamLearned { spam, ham, skipped: skipped.collect(), folders: None, correspondents: None }
}

fn failed(error: LearnError) -> AdminError {
    match error {
        LearnError::Unavailable => AdminError::unavailable(error.to_string()),
        LearnError::Off | LearnError::NotAMessage => AdminError::refused(error.to_string()),
    }
}
