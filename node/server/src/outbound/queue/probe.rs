//! Asks a next hop whether it accepts a recipient, over the connection that a delivery would make. It bypasses the
//! sessions and places of deliveries; `mail_flow::queue::Callout` bounds how many run.

use super::sender::{Errand, Sender};
use super::smtp_client::{Conversation, Purpose};
use super::tls_policy::Demand;
use crate::limits::MX_HOSTS_MAX;
use futures::FutureExt as _;
use mail_core::hold_reason::RelayFault;
use mail_flow::delivery::bounded;
use mail_flow::limits::callout::{CALLOUT_ADDRESS_TIMEOUT, CALLOUT_QUIT_TIMEOUT};
use mail_flow::queue::{NextHop, Probed};
use protocols_base::address::Address;
use protocols_smtp::Reply;
use protocols_smtp::client::{Outcome, Stage};
use tokio::time::{Instant, timeout, timeout_at};

/// The first host that gets as far as RCPT decides. A worse MX host may be a backup that accepts everybody.
pub(super) async fn probe(sender: &Sender, hop: &NextHop, recipient: &Address) -> Probed {
    let (hosts, policy) = futures::join!(sender.router.hosts(hop).boxed(), sender.policy(hop).boxed());
    let (purpose, policy, families) = (Purpose::Probe(recipient), policy.as_deref(), sender.router.families());
    let source = &Default::default();
    let errand = Errand { hop, purpose, policy, sessions: None, families, deadline: Instant::now(), source };
    let hosts = hosts.unwrap_or_default();
    for host in hosts.iter().take(MX_HOSTS_MAX) {
        let Ok(demand) = sender.demand(host, errand).boxed().await else { continue };
        let addresses = sender.router.addresses(hop, host, families).boxed().await;
        for address in addresses.unwrap_or_default() {
            let deadline = Instant::now() + CALLOUT_ADDRESS_TIMEOUT;
            let attempt = sender.try_address(host, &address, Errand { deadline, ..errand }, &demand).boxed();
            // The conversation ends itself at the deadline. This bounds connecting and handshakes.
            match timeout_at(deadline + CALLOUT_QUIT_TIMEOUT, attempt).await {
                Ok(Ok(session)) => match finish(session.conversation).await {
                    Probed::Unreachable => {}
                    probed => return probed,
                },
                Ok(Err(obstacle)) => tracing::debug!(host = %host.name, reply = %obstacle.reply, "probe failed"),
                Err(_) => tracing::debug!(host = %host.name, "probe timed out"),
            }
        }
    }
    Probed::Unreachable
}

/// Whether the hop's relay accepts its login and has the TLS for it. `None` if it does not get that far.
pub async fn check_login(sender: &Sender, hop: &NextHop, recipient: &Address) -> Option<Result<(), Reply>> {
    let (purpose, families, source) = (Purpose::Probe(recipient), sender.router.families(), &Default::default());
    let deadline = Instant::now() + CALLOUT_ADDRESS_TIMEOUT;
    let errand = Errand { hop, purpose, policy: None, sessions: None, families, deadline, source };
    let attempt = async {
        let host = sender.router.hosts(hop).await.ok()?.pop()?;
        let address =
            sender.router.addresses(hop, &host, families).await.ok()?.into_iter().min_by_key(|peer| peer.ip())?;
        match sender.try_address(&host, &address, errand, &Demand::Opportunistic).boxed().await {
            Ok(session) => {
                let refusal = session.conversation.outcomes.first().and_then(login_refusal);
                finish(session.conversation).await;
                Some(refusal.map_or(Ok(()), Err))
            }
            Err(obstacle) => RelayFault::text_in(&obstacle.reply.to_string()).map(|_| Err(obstacle.reply.clone())),
        }
    };
    timeout_at(deadline + CALLOUT_QUIT_TIMEOUT, attempt).await.ok()?
}

/// A refusal at AUTH, or a later demand for a login, is no obstacle: it is the recipient's outcome.
fn login_refusal(outcome: &Outcome) -> Option<Reply> {
    let Outcome::TryLater(report) = outcome else { return None };
    (!report.from_remote && RelayFault::is_of_login(&report.reply)).then(|| report.reply.clone())
}

async fn finish(conversation: Conversation) -> Probed {
    let Conversation { outcomes, session, .. } = conversation;
    if let Some(session) = session {
        // Nothing depends on it.
        let _ = timeout(CALLOUT_QUIT_TIMEOUT, session.quit()).await;
    }
    match outcomes.into_iter().next() {
        Some(Outcome::Delivered(_)) => Probed::Accepted,
        Some(Outcome::Refused(report)) if report.stage == Stage::Recipient => Probed::Refused(bounded(report.reply)),
        Some(Outcome::TryLater(report)) if report.stage == Stage::Recipient => Probed::Undecided,
        _ => Probed::Unreachable,
    }
}
