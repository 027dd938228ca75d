//! What the routing table allows, and how a recipient is spelt for a server behind this cluster.

use super::{Policy, Sender};
use mail_core::directory::routing::Hop;
use mail_core::directory::{fold, normalise_domain};
use model::ReadError;
use model::directory::view::Target;
use protocols_base::address::Address;
use protocols_smtp::{EnhancedCode, Reply};

/// The local part that stands for the null sender at a relay that refuses it. Postfix has the same name.
pub const DOUBLE_BOUNCE: &str = "double-bounce";

impl Policy<'_> {
    /// Whether rules refuse all that a recipient leads to, or it is the bounce of a bounce. No catch-all may take
    /// that: if it forwards to a dead address, each bounce would cause another.
    pub(super) fn check_refused(&self, sender: Sender<'_>, to: &Address, targets: &[Target]) -> Result<(), Reply> {
        let routing = self.directory.routing();
        let is_refused =
            |target: &Target| matches!(target, Target::Outside(to) if routing.next_hop(None, to) == Hop::Reject);
        let is_double_bounce = sender.address.is_none() && to.local_part().eq_ignore_ascii_case(DOUBLE_BOUNCE);
        if (!targets.is_empty() && targets.iter().all(is_refused)) || (is_double_bounce && self.caught(to)?.is_some()) {
            return Err(Reply::new(550, EnhancedCode::new(5, 1, 1), "Recipient address rejected"));
        }
        Ok(())
    }

    /// Whether a rule refuses the sender.
    pub(super) fn check_access(&self, sender: Sender<'_>) -> Result<(), Reply> {
        let address = sender.address.filter(|_| !sender.may_relay());
        match address.is_some_and(|address| self.directory.routing().rejecting_rule(&address.to_string()).is_some()) {
            true => Err(Reply::forbidden("Sender address rejected")),
            false => Ok(()),
        }
    }

    /// Gives a routed address of a local domain its local part as it was written (RFC 5321 section 2.4).
    pub(super) fn respell(&self, address: &Address, targets: &mut [Target]) -> Result<(), ReadError> {
        let [Target::Outside(target)] = targets else { return Ok(()) };
        let Some((local, domain)) = target.rsplit_once('@') else { return Ok(()) };
        if local == fold(address.local_part()) && self.directory.is_local_domain(domain)? {
            let is_own = normalise_domain(address.domain()).is_ok_and(|own| own == domain);
            let written = if is_own { Ok(address.clone()) } else { Address::from_parts(address.local_part(), domain) };
            if let Ok(written) = written {
                *target = written.to_string();
            }
        }
        Ok(())
    }
}

/// Whether the next server gets a local part that it could read as a further address, as in `a%b@c`, `b!a@c` or
/// `"a@b"@c`. It trusts this cluster, and would relay it.
pub(super) fn passes_source_route(address: &Address, targets: &[Target]) -> bool {
    let local = fold(address.local_part());
    let is_passed_on = |target: &Target| match target {
        Target::Outside(to) => Address::parse(to).is_ok_and(|to| fold(to.local_part()) == local),
        Target::Account { .. } | Target::Waiting { .. } => false,
    };
    local.contains(['%', '!', '@']) && targets.iter().any(is_passed_on)
}
