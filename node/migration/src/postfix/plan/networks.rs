//! `mynetworks` as trusted networks. Only the operator makes a public one trusted.

use super::super::parse::table::words;
use super::Planner;
use std::net::IpAddr;

const NAME: &str = "mynetworks";
const DOCKER: &str = "it may contain the gateway of a Docker bridge, which Docker's proxy gives as the address of \
                      outside clients; they could then relay, so trust single containers instead";

pub(super) fn plan(planner: &mut Planner<'_>) {
    let postconf = &planner.host.postconf;
    let lists = ["smtpd_relay_restrictions", "smtpd_recipient_restrictions"].map(|name| postconf.get(name));
    // Each list can refuse on its own.
    let refuses = |list: &str| {
        let mut earlier = words(list).into_iter().take_while(|word| !matches!(*word, "permit_mynetworks" | "permit"));
        earlier.any(|word| matches!(word, "reject" | "defer") || word.ends_with("_unauth_destination"))
    };
    if lists.iter().any(|list| refuses(list.as_str())) {
        return planner.not_needed(NAME, "the restrictions did not let these networks relay");
    }
    let (is_set, items) = (postconf.is_set(NAME), planner.items(NAME));
    if !is_set {
        planner.set(NAME, "trusted-network", "127.0.0.0/8", "Postfix's default");
        planner.set(NAME, "trusted-network", "::1/128", "Postfix's default");
    }
    let has_exclusions = items.iter().any(|(_, item)| item.starts_with('!'));
    for (place, item) in items {
        let network = item.replace(['[', ']'], "");
        let (address, length) = network.split_once('/').unwrap_or((network.as_str(), "128"));
        let (Ok(address), Ok(length)) = (address.parse::<IpAddr>(), length.parse::<u8>()) else {
            planner.not_carried(&place, format!("{item}: `trusted-network` takes no host names or exclusions"));
            continue;
        };
        let is_loopback = address.to_canonical().is_loopback();
        if is_loopback && (!is_set || address.to_canonical() != address) {
            planner.not_needed(&place, format!("{network} is loopback"));
            continue;
        }
        let doubt = match is_private(address, length) {
            false => "is public",
            true if !is_set => "was only Postfix's guess",
            true if has_exclusions && !is_loopback => "may have exceptions",
            true => {
                let remark = if may_hold_docker_gateway(address, length) { DOCKER } else { "relays without a login" };
                planner.set(&place, "trusted-network", network.as_str(), remark);
                continue;
            }
        };
        let how = "if all of it may relay without a login, add it to the setting `trusted-network`";
        planner.not_carried(&place, format!("{network} {doubt}; {how}"));
    }
}

/// Docker takes its bridges from 172.16.0.0/12, and gives the gateway the first address.
fn may_hold_docker_gateway(address: IpAddr, length: u8) -> bool {
    let IpAddr::V4(address) = address else { return false };
    matches!(address.octets(), [172, 16..=31, _, last] if length < 32 || last == 1)
}

/// Whether the whole network is loopback, private (RFC 1918, RFC 4193) or link-local.
fn is_private(address: IpAddr, length: u8) -> bool {
    match address {
        IpAddr::V4(address) => match address.octets() {
            [10 | 127, ..] => length >= 8,
            [172, 16..=31, ..] => length >= 12,
            [192, 168, ..] | [169, 254, ..] => length >= 16,
            _ => false,
        },
        IpAddr::V6(address) if address.is_loopback() => length == 128,
        IpAddr::V6(address) => {
            address.is_unique_local() && length >= 7 || address.is_unicast_link_local() && length >= 10
        }
    }
}
