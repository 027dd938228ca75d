//! Executes the commands of the spam filter.

mod doctor;
mod lists;
mod rescue;
mod samples;
mod status;

pub use doctor::spam_findings;

use super::errors::unreadable;
use super::{Admin, accounts};
use mail::spam::outgoing::{HeldAccount, HeldMail};
use mail::time::rfc3339;
use mail_api::admin::{AdminError, Caller, SpamHold, SpamMessage, SpamReason, SpamReleased, SpamVerdict};
use mail_api::execute;
use model::{AccountId, Feature};

execute! { admin: Admin, caller: Caller;
    SpamStatus => status::report(admin.refreshed().await).await,
    SpamTest { message, account } => test(admin.refreshed().await, message, id(admin, account)?).await,
    SpamLearnAccount { account } => samples::learn_account(upgraded(admin).await?, &account).await,
    SpamLearn { label, messages, account } => {
        samples::learn(upgraded(admin).await?, label, messages, id(admin, account)?).await
    },
    SpamUnlearn { messages, account } => samples::unlearn(upgraded(admin).await?, messages, id(admin, account)?).await,
    SpamForget { account } => samples::forget(upgraded(admin).await?, id(admin, account)?).await,
    SpamSetEntry { scope, sender, list } => lists::set(upgraded(admin).await?, &scope, &sender, list).await,
    SpamLists { scope, cursor } => lists::page(admin.refreshed().await, caller, scope, cursor).await,
    SpamRescue { account, message } => rescue::run(upgraded(admin).await?, &account, &message).await,
    SpamHeld => {
        let held = admin.refreshed().await.services.spam.held_accounts();
        Ok(held.map_err(unreadable)?.iter().map(hold).collect())
    },
    SpamRelease { account, discard } => release(upgraded(admin).await?, &account, discard).await,
}

async fn upgraded(admin: &Admin) -> Result<&Admin, AdminError> {
    admin.needs_format(Feature::SpamFilter, "using the spam filter").await.map(|()| admin)
}

fn id(admin: &Admin, name: Option<String>) -> Result<Option<AccountId>, AdminError> {
    name.map(|name| accounts::existing(admin, &name).map(|(id, _)| id)).transpose()
}

async fn test(admin: &Admin, message: SpamMessage, account: Option<AccountId>) -> Result<SpamVerdict, AdminError> {
    let node = admin.services.local_node.clone();
    let dns = cluster::runtime::blocking(move || node.resolver()).await.ok().flatten();
    let dns = dns.ok_or_else(|| AdminError::unavailable("no resolver").remedy("check /etc/resolv.conf or --dns"))?;
    let verdict = admin.services.spam.explain(message.into_bytes(), account, &*dns).await;
    let verdict = verdict.map_err(|error| AdminError::unavailable(format!("the spam filter failed: {error}")))?;
    let reasons = verdict.reasons.iter().map(|reason| SpamReason {
        name: reason.name().into_owned(),
        points: reason.points.as_f64(),
        detail: reason.sentence(),
    });
    let (score, threshold) = (verdict.score.as_f64(), verdict.threshold.as_f64());
    Ok(SpamVerdict { spam: verdict.is_spam, score, threshold, reasons: reasons.collect() })
}

fn hold(held: &HeldAccount) -> SpamHold {
    let reason = held.cause.name().to_owned();
    SpamHold { account: held.address.clone(), since: rfc3339(held.since), reason, detail: held.detail() }
}

async fn release(admin: &Admin, name: &str, discard: bool) -> Result<SpamReleased, AdminError> {
    let (account, _) = accounts::existing(admin, name)?;
    let messages =
        admin.services.spam.release(account, if discard { HeldMail::Discard } else { HeldMail::Send }).await?;
    let not_held = || AdminError::not_found(format!("{name}: its mail is not held")).remedy("see: mailnode spam held");
    messages.map(|messages| SpamReleased { messages }).ok_or_else(not_held)
}
