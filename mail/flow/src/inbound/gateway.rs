//! Mail that a gateway or backup MX passes on: the checks concern the host before it, which its Received fields name.
//! The gateway has accepted the message, so a rejection would bounce to a sender who may be forged. No check rejects.

use super::envelope::TOO_MANY_RECIPIENTS;
use crate::limits::inbound::GATEWAY_HOPS_MAX;
use ipnet::IpNet;
use mail_core::ip::is_public;
use protocols_auth::authentication::{Outcome, Results};
use protocols_base::mime::fields;
use protocols_smtp::header_peek::HeaderFacts;
use protocols_smtp::received_from::Source;
use protocols_smtp::{EnhancedCode, Reply};
use std::net::IpAddr;

/// The transaction of a gateway.
#[derive(Default)]
pub(super) struct Relayed {
    /// Known once the header section has ended.
    pub facts: HeaderFacts,
    /// Whether its recipients admit senders by their address.
    is_restricted: bool,
}

impl Relayed {
    /// SPF is known only after DATA, so restricted lists get a transaction of their own (I21). `accepted` is how many
    /// recipients this one has.
    ///
    /// # Errors
    /// The reply that asks for another transaction.
    pub fn check_recipient(&mut self, is_restricted: bool, accepted: usize) -> Result<(), Reply> {
        if accepted > 0 && is_restricted != self.is_restricted {
            let text = "Send to restricted lists and to other recipients in separate transactions";
            return Err(Reply::new(452, TOO_MANY_RECIPIENTS, text));
        }
        self.is_restricted = is_restricted;
        Ok(())
    }

    /// Why a message to a restricted list waits for an operator, if it does.
    ///
    /// # Errors
    /// The reply that defers it while SPF is unknown.
    pub fn reason_to_hold(&self, results: Option<&Results>) -> Result<Option<String>, Reply> {
        let Some(results) = results.filter(|_| self.is_restricted) else { return Ok(None) };
        let reason = match results.spf.outcome {
            Outcome::Fail | Outcome::SoftFail => "the list does not accept senders that fail SPF",
            Outcome::PermError if results.client.is_none() => "the host before the gateway cannot be checked",
            Outcome::TempError => return Err(spf_unreadable()),
            _ => return Ok(None),
        };
        Ok(Some(reason.to_owned()))
    }
}

/// RFC 7372 section 3.2.
pub(super) fn spf_unreadable() -> Reply {
    Reply::new(451, EnhancedCode::new(4, 7, 24), "The sender's SPF record cannot be read, try again later")
}

pub(super) fn is_listed(gateways: &[IpNet], address: IpAddr) -> bool {
    gateways.iter().any(|network| network.contains(&address.to_canonical()))
}

/// The public host that gave a message to the gateways. `header` is as a gateway sent it, so the first Received field
/// is that gateway's. Each further one is believed only if the field above names a gateway or loopback as its client.
///
/// `Unknown` also if the client is private or has logged in: SPF and DNS lists do not cover those. Never `Internal`.
pub(super) fn host_before(gateways: &[IpNet], header: &[u8]) -> Source {
    for field in fields(header).filter(|field| field.is("Received")).take(GATEWAY_HOPS_MAX) {
        let peer = match Source::of(field.value) {
            Source::Peer(peer) => peer,
            Source::Internal => continue,
            unreadable => return unreadable,
        };
        // A login on loopback is webmail, whose user may have written the next field.
        let is_trusted = if peer.address.is_loopback() { !peer.has_login } else { is_listed(gateways, peer.address) };
        if !is_trusted {
            return if is_public(peer.address) && !peer.has_login { Source::Peer(peer) } else { Source::Unknown };
        }
    }
    Source::Unknown
}

#[cfg(test)]
mod tests {
    use super::*;

    fn from(address: &str, protocol: &str) -> String {
        format!("Received: from h.test (n.test [{address}])\r\n\tby gw with {protocol} id 1; date\r\nX-Other: 1\r\n")
    }

    /// A forged field that names 9.9.9.9 follows `top`.
    fn found(top: &str) -> Option<String> {
        let gateways: [IpNet; 2] = ["10.0.0.0/24".parse().unwrap(), "2a00:1::/48".parse().unwrap()];
        let header = format!("{top}{}\r\n", from("9.9.9.9", "ESMTP"));
        let Source::Peer(peer) = host_before(&gateways, header.as_bytes()) else { return None };
        Some(peer.address.to_string())
    }

    #[test]
    fn the_walk_passes_gateways_and_their_filters_and_stops_at_the_first_other_host() {
        let inner = ["127.0.0.1", "IPv6:::1", "10.0.0.7", "IPv6:2a00:1::7"].map(|one| from(one, "ESMTP")).concat();
        let inner = inner + "Received: (qmail 1 invoked from network); date\r\n";
        for top in ["", inner.as_str()] {
            assert_eq!(found(&format!("{top}{}", from("8.8.8.8", "ESMTPS"))).as_deref(), Some("8.8.8.8"));
        }
    }

    #[test]
    fn nothing_below_a_local_or_unreadable_hop_is_believed() {
        for top in [
            from("10.0.1.7", "ESMTP"),
            from("8.8.8.8", "ESMTPSA"),
            from("127.0.0.1", "ESMTPA"),
            from("unknown", "ESMTP"),
            from("127.0.0.1] [8.8.8.8", "ESMTP"),
            "Received: by gw (Postfix, from userid 33) id 1; date\r\n".to_owned(),
            "Subject: the header section ends\r\n\r\n".to_owned(),
            from("127.0.0.1", "ESMTP").repeat(GATEWAY_HOPS_MAX),
        ] {
            assert_eq!(found(&top), None, "{top}");
        }
    }

    #[test]
    fn restricted_lists_share_no_transaction_with_others() {
        for first in [false, true] {
            let mut relayed = Relayed::default();
            assert!(relayed.check_recipient(first, 0).is_ok() && relayed.check_recipient(!first, 1).is_err());
            assert!(relayed.check_recipient(first, 1).is_ok());
        }
    }
}
