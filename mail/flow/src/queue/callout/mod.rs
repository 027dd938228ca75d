//! Verifies a recipient of a split domain or relay domain at RCPT, by asking its next hop. Mail that the hop would refuse
//! is not accepted, so its bounce cannot go to a forged sender.

mod memory;
mod prober;
#[cfg(test)]
mod tests;

use super::outside::{NextHop, Outside, Probed};
use crate::limits::callout::{CALLOUT_TEXT_BYTES_MAX, CALLOUTS_AT_ONCE, CALLOUTS_PER_HOP};
use crate::recipients::Resolved;
use mail_core::directory::routing::Downstream;
use mail_core::directory::{Directory, fold, normalise_domain};
use mail_core::live::Live;
use model::ReadError;
use model::directory::domain_aliases;
use model::directory::view::Target;
use prober::Prober;
use protocols::address::Address;
use protocols::smtp::{EnhancedCode, Reply};
use std::sync::Arc;

/// The callouts of a node. Clones share answers and running probes.
#[derive(Clone)]
pub struct Callout {
    directory: Directory,
    prober: Arc<Prober>,
}

impl Callout {
    /// Asks the hops of this directory's routing table.
    pub fn new(directory: Directory, outside: Live<Arc<dyn Outside>>) -> Callout {
        Callout { directory, prober: Arc::new(Prober::new(outside)) }
    }

    /// Succeeds at once for a recipient that needs no callout.
    ///
    /// # Errors
    /// The reply to RCPT: the hop's refusal, or a deferral. Own clients are never deferred.
    pub async fn check(&self, to: &Resolved, is_own_client: bool) -> Result<(), Reply> {
        let routing = self.directory.routing();
        let (address, kind) = match self.to_verify(to) {
            Ok(Some(found)) => found,
            Err(_) if !is_own_client => return Err(Reply::try_later("The directory is temporarily unavailable")),
            Ok(None) | Err(_) => return Ok(()),
        };
        // The recipient has a rule of its own, so the sender does not matter.
        let Some(hop) = NextHop::new(routing.next_hop(None, &address.to_string()), &address, true) else {
            return Ok(());
        };
        match self.prober.ask(routing, hop, address).await {
            Some(Probed::Accepted) => Ok(()),
            Some(Probed::Refused(reply)) => Err(refusal(&reply)),
            _ if is_own_client => Ok(()),
            // A backup MX exists for the time in which the hop is down.
            Some(Probed::Undecided | Probed::Unreachable) if matches!(kind, Downstream::RelayDomain) => Ok(()),
            Some(Probed::Undecided | Probed::Unreachable) => Err(Reply::new(
                451,
                EnhancedCode::new(4, 4, 3),
                "The recipient cannot be verified now, try again later",
            )),
            // Accepting here would let a flood of unknown recipients turn verification off.
            None => {
                let text = format!(
                    "Too many recipients are being verified (limit: {CALLOUTS_PER_HOP} for a next hop, \
                     {CALLOUTS_AT_ONCE} in all), try again later"
                );
                Err(Reply::new(451, EnhancedCode::new(4, 4, 5), text))
            }
        }
    }

    /// The address to ask about. Members of aliases and the addresses that a rule names are the operator's word.
    fn to_verify(&self, to: &Resolved) -> Result<Option<(Address, Downstream)>, ReadError> {
        let [Target::Outside(target)] = to.targets.as_slice() else { return Ok(None) };
        let Some((local, domain)) = target.rsplit_once('@') else { return Ok(None) };
        let Ok(address) = Address::parse(target).or_else(|_| Address::from_parts(local, domain)) else {
            return Ok(None);
        };
        let kind = self.directory.downstream(&format!("{}@{}", address.local_part(), address.domain()))?;
        let Some(kind @ (Downstream::SplitDomain | Downstream::RelayDomain)) = kind else { return Ok(None) };
        Ok(self.is_same_mailbox(&to.recipient.address, &address)?.then_some((address, kind)))
    }

    /// Whether `target` is the address that the client named, or that address in the main domain of a domain alias.
    fn is_same_mailbox(&self, named: &Address, target: &Address) -> Result<bool, ReadError> {
        if fold(named.local_part()) != fold(target.local_part()) {
            return Ok(false);
        }
        let (Ok(own), Ok(main)) = (normalise_domain(named.domain()), normalise_domain(target.domain())) else {
            return Ok(false);
        };
        Ok(own == main || self.directory.with_rows(|rows| domain_aliases::target(rows, &own))? == Some(main))
    }
}

/// The hop's refusal as one line of ASCII. Codes below 550 would be about this session, and 521 would end it.
fn refusal(reply: &Reply) -> Reply {
    let printable = |character: char| match character {
        ' '..='~' => character,
        '\n' => ' ',
        _ => '?',
    };
    let said = String::from_iter(reply.text().chars().map(printable).take(CALLOUT_TEXT_BYTES_MAX));
    let code = if (550..=559).contains(&reply.code()) { reply.code() } else { 550 };
    let enhanced = reply.enhanced().unwrap_or(EnhancedCode::new(5, 1, 1));
    Reply::new(code, enhanced, format!("The recipient's server refuses this address: {said}"))
}
