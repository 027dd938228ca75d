//! Notices a next hop that refuses this node rather than single messages: a relay that takes nothing, or a provider
//! that has blocked the node's address. Users see such refusals as bounces; the operator gets a finding.

use super::route::NextHost;
use mail_core::directory::routing::Relay;
use mail_core::health::{Block, Service, Streaks};
use mail_flow::queue::result::{RecipientResult, Verdict};
use mail_junk::spam::outgoing::{is_about_recipient, names_ip_address};
use protocols_smtp::{EnhancedCode, Reply};
use std::net::IpAddr;

/// Counts the results of one attempt at a relay.
pub(super) fn count_at_relay(streaks: &Streaks, relay: &Relay, results: &[RecipientResult]) {
    let is_refused = |result: &RecipientResult| {
        matches!(result.verdict, Verdict::Refused | Verdict::Later) && !result.blames_message()
    };
    if !results.iter().all(is_refused) {
        streaks.worked(Service::Relay, &relay.address);
    } else if let Some(result) = results.iter().find(|result| result.host.is_some()) {
        streaks.failed(Service::Relay, &relay.address.to_string(), result.reply.to_string());
    }
}

/// Counts the results of one attempt at the MX hosts of a domain. `source` is the address that it came from.
pub(super) fn count_at_exchanges(
    streaks: &Streaks,
    domain: &str,
    hosts: &[NextHost],
    source: Option<IpAddr>,
    results: &[RecipientResult],
) {
    let Some(group) = group_of(hosts) else { return };
    if results.iter().any(|result| matches!(result.verdict, Verdict::Relayed { .. })) {
        streaks.worked(Service::Exchanges, &group);
    } else if let Some(result) = results.iter().find(|result| result.host.is_some() && is_by_policy(&result.reply)) {
        streaks.blocked(&group, Block { domain: domain.to_owned(), source }, result.reply.to_string());
    }
}

/// A deferral counts only if it closes the connection or names an address: greylisting does neither.
fn is_by_policy(reply: &Reply) -> bool {
    let names_address = names_ip_address(reply.text());
    let may_be_policy = matches!(reply.enhanced(), None | Some(EnhancedCode { subject: 7, .. }));
    if reply.is_permanent() {
        !is_about_recipient(reply) && (may_be_policy || names_address)
    } else {
        may_be_policy && (reply.code() == 421 || names_address)
    }
}

/// A pattern for `mx:` rules that covers these hosts' other domains too. Providers give each customer a host below one
/// name, as in `example-com.mail.protection.outlook.com`. `None` for an address literal.
fn group_of(hosts: &[NextHost]) -> Option<String> {
    let names = hosts.iter().map(|host| host.name.to_ascii_lowercase()).filter(|name| name.parse::<IpAddr>().is_err());
    let name = names.min_by_key(|name| (name.matches('.').count(), name.clone()))?;

    // `com` and `co.uk` are no provider.
    let is_registry = |parent: &str| match parent.split_once('.') {
        Some((label, top)) => label.len() <= 3 && top.len() == 2,
        None => true,
    };
    match name.split_once('.') {
        Some((_, parent)) if !is_registry(parent) => Some(format!("*.{parent}")),
        _ => Some(name),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blocks_are_told_from_other_refusals() {
        for (code, status, text, expected) in [
            (550, Some((7, 1)), "part of their network is on our block list (S3150)", true),
            (554, None, "Nemesis ESMTP Service not available\nIP address is black listed.", true),
            (553, Some((3, 0)), "DNSBL:RBL 521< 192.0.2.1 >_is_blocked.", true),
            (421, Some((7, 0)), "[TSS04] Messages temporarily deferred", true),
            (451, Some((7, 650)), "The mail server [192.0.2.1] has been temporarily rate limited", true),
            (451, Some((7, 1)), "Greylisting in action, please come back later", false),
            (421, Some((3, 2)), "Shutting down", false),
            (550, Some((1, 1)), "No such user, 192.0.2.1", false),
            (550, None, "Mailbox unavailable", false),
            (552, Some((3, 4)), "Message too big", false),
        ] {
            let reply = match status {
                Some((subject, detail)) => {
                    Reply::new(code, EnhancedCode::new((code / 100) as _, subject, detail), text)
                }
                None => Reply::plain(code, text),
            };
            assert_eq!(is_by_policy(&reply), expected, "{text}");
        }
    }

    #[test]
    fn a_group_covers_a_provider_and_never_a_registry() {
        for (names, expected) in [
            ("a-com.mail.protection.outlook.com", Some("*.mail.protection.outlook.com")),
            ("alt1.gmail-smtp-in.l.google.com gmail-smtp-in.l.google.com", Some("*.l.google.com")),
            ("example.co.uk", Some("example.co.uk")),
            ("example.com", Some("example.com")),
            ("192.0.2.1", None),
        ] {
            let host = |name: &str| NextHost { name: name.to_owned(), port: 25, is_signed: false };
            assert_eq!(group_of(&Vec::from_iter(names.split(' ').map(host))).as_deref(), expected);
        }
    }
}
