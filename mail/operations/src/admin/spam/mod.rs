//! Executes the commands of the spam filter.

mod doctor;
mod lists;
mod samples;
mod status;

pub use doctor::spam_findings;

use super::errors::unreadable;
use super::{Admin, accounts};
use mail::spam::outgoing::{HeldAccount, HeldMail};
use mail::time::rfc3339;
use mail_api::admin::{
    AdminError, Caller, SpamCommand, SpamHold, SpamMessage, SpamReason, SpamReleased, SpamReply, SpamVerdict,
};
use model::{AccountId, Feature};

pub(super) async fn execute(admin: &Admin, caller: &Caller, command: SpamCommand) -> Result<SpamReply, AdminError> {
    use SpamCommand::*;
    if command.changes() {
        admin.needs_format(Feature::SpamFilter, "using the spam filter").await?;
    } else {
        // Without a quorum, the copy here is what is in force here.
        admin.services.directory.catch_up().await;
    }
    let id = |name: Option<String>| name.map(|name| accounts::existing(admin, &name).map(|(id, _)| id)).transpose();
    Ok(match command {
        Status => SpamReply::Status(status::report(admin).await?.into()),
        Test { message, account } => SpamReply::Verdict(test(admin, message, id(account)?).await?),
        LearnAccount { account } => SpamReply::Learned(samples::learn_account(admin, &account).await?),
        Learn { label, messages, account } => {
            SpamReply::Learned(samples::learn(admin, label, messages, id(account)?).await?)
        }
        Unlearn { messages, account } => SpamReply::Forgotten(samples::unlearn(admin, messages, id(account)?).await?),
        Forget { account } => SpamReply::Forgotten(samples::forget(admin, id(account)?).await?),
        SetEntry { scope, sender, list } => SpamReply::Sender(lists::set(admin, &scope, &sender, list).await?),
        Lists { scope, cursor } => SpamReply::Lists(lists::page(admin, caller, scope, cursor).await?),
        Held => SpamReply::Held(admin.services.spam.held_accounts().map_err(unreadable)?.iter().map(hold).collect()),
        Release { account, discard } => SpamReply::Released(release(admin, &account, discard).await?),
    })
}

async fn test(admin: &Admin, message: SpamMessage, account: Option<AccountId>) -> Result<SpamVerdict, AdminError> {
    let node = admin.services.local_node.clone();
    let dns = cluster::runtime::blocking(move || node.resolver()).await.ok().flatten();
    let dns = dns.ok_or_else(|| AdminError::Unavailable("no resolver; check /etc/resolv.conf or --dns".to_owned()))?;
    let verdict = admin.services.spam.explain(message.into_bytes(), account, &*dns).await;
    let verdict = verdict.map_err(|error| AdminError::Unavailable(format!("the spam filter failed: {error}")))?;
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
    let not_held = || AdminError::NotFound(format!("{name}: its mail is not held; see: mailnode spam held"));
    messages.map(|messages| SpamReleased { messages }).ok_or_else(not_held)
}
