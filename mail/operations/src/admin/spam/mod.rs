//! Executes the commands of the spam filter.
//!
//! `spam rescue` is the way back from a Junk digest for a user who cannot follow its links.

mod dns_lists;
mod doctor;
mod lists;
mod samples;
mod status;
pub mod suggested;

pub use doctor::spam_findings;

use super::Admin;
use super::errors::{transient, unreadable};
use super::people::accounts;
use mail_api::admin::{AdminError, Caller, SpamHold, SpamMessage, SpamReason, SpamReleased, SpamVerdict};
use mail_api::execute;
use mail_api::junk_link::Whereabouts;
use mail_core::dns::Resolver;
use mail_core::time::rfc3339;
use mail_flow::digest::{Rescue, named_account, named_email};
use mail_junk::spam::outgoing::{HeldAccount, HeldMail};
use model::AccountId;

execute! { admin: Admin, caller: Caller;
    SpamStatus => status::report(admin.refreshed().await).await,
    SpamTest { message, account } => test(admin.refreshed().await, message, id(admin, account)?).await,
    SpamLearnAccount { account } => samples::learn_account(admin, &account).await,
    SpamLearn { label, messages, account } => {
        samples::learn(admin, label, messages, id(admin, account)?).await
    },
    SpamUnlearn { messages, account } => samples::unlearn(admin, messages, id(admin, account)?).await,
    SpamForget { account } => samples::forget(admin, id(admin, account)?).await,
    SpamSetEntry { scope, sender, list } => lists::set(admin, &scope, &sender, list).await,
    SpamLists { scope, cursor } => lists::page(admin.refreshed().await, caller, scope, cursor).await,
    SpamDnsLists => dns_lists::show(admin).await,
    SpamChooseDnsLists(choice) => dns_lists::choose(admin, choice).await,
    SpamTestDnsLists => dns_lists::test(admin.refreshed().await).await,
    SpamRescue { account, message } => rescue(admin, &account, &message).await,
    SpamHeld => {
        let held = admin.refreshed().await.services.spam.holds.held_accounts();
        Ok(held.map_err(unreadable)?.iter().map(hold).collect())
    },
    SpamRelease { account, discard } => release(admin, &account, discard).await,
}

fn id(admin: &Admin, name: Option<String>) -> Result<Option<AccountId>, AdminError> {
    name.map(|name| accounts::existing(admin, &name).map(|(id, _)| id)).transpose()
}

async fn resolver(admin: &Admin) -> Result<Box<dyn Resolver>, AdminError> {
    let node = admin.services.local_node.clone();
    let dns = cluster::runtime::blocking(move || node.resolver()).await.ok().flatten();
    dns.ok_or_else(|| AdminError::unavailable("no resolver").remedy("check /etc/resolv.conf or --dns"))
}

async fn test(admin: &Admin, message: SpamMessage, account: Option<AccountId>) -> Result<SpamVerdict, AdminError> {
    let dns = resolver(admin).await?;
    let verdict = admin.services.spam.judge.explain(message.into_bytes(), account, &*dns).await;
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
        admin.services.spam.holds.release(account, if discard { HeldMail::Discard } else { HeldMail::Send }).await?;
    let not_held = || AdminError::not_found(format!("{name}: its mail is not held")).remedy("see: mailnode spam held");
    messages.map(|messages| SpamReleased { messages }).ok_or_else(not_held)
}

/// Returns the ID of the message, which is in the inbox then.
async fn rescue(admin: &Admin, name: &str, message: &str) -> Result<String, AdminError> {
    let owner = accounts::owner(admin, name)?;
    let email = named_email(message).ok_or_else(|| AdminError::refused("not an ID or a link from a Junk digest"))?;
    let services = &admin.services;
    let rescue = Rescue { filter: &services.spam, delivery: &services.delivery, mailboxes: &services.mailboxes };
    let found = rescue.rescue(&owner, email).await;
    match found.map_err(transient)? {
        Whereabouts::Inbox | Whereabouts::Forwarded => Ok(email.to_string()),
        Whereabouts::Unforwarded => {
            let text = format!("the message is in the inbox of {name}, but not on its way to all targets");
            Err(AdminError::refused(text)
                .remedy("a target waits for its new user, or has failed too often today; try again later"))
        }
        // Only now: an account that was restored under a new id still has the messages of its old links.
        Whereabouts::Gone if named_account(message).is_some_and(|account| account != owner.id) => {
            Err(AdminError::refused(format!("the link belongs to another account, not to {name}"))
                .remedy("use the address in the command at the end of the digest".to_owned()))
        }
        Whereabouts::Gone => Err(AdminError::not_found(format!("{name} has no such message"))
            .remedy(format!("if it has expired, restore it first: mailnode undelete {name}"))),
        Whereabouts::Elsewhere | Whereabouts::Junk { .. } => {
            Err(AdminError::refused(format!("{name} has moved the message to another folder")))
        }
    }
}
