//! Finds gateway networks from which strangers could pose as any host, or that have no effect. Pure.

use ipnet::IpNet;
use mail_api::admin::Finding;
use mail_api::admin::Severity::Warning;
use mail_core::ip::has_public;
use std::net::IpAddr;

const CHECK: &str = "gateways";
const REMEDY: &str = "list only your gateways and backup MXs with mailnode settings set gateway-network";
/// Shorter prefixes are wider than the networks of the largest mail services.
const IPV4_PREFIX_MIN: u8 = 12;
/// See [`IPV4_PREFIX_MIN`].
const IPV6_PREFIX_MIN: u8 = 24;

/// What may be deliberate, and so is only shown by `doctor`. `router` is the gateway of the node's container.
pub fn gateway_networks(gateways: &[IpNet], trusted: &[IpNet], router: Option<IpAddr>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for network in gateways {
        let prefix_min = if network.addr().is_ipv4() { IPV4_PREFIX_MIN } else { IPV6_PREFIX_MIN };
        let wide = (has_public(network) && network.prefix_len() < prefix_min)
            .then(|| format!("is wider than /{prefix_min}, and each of its hosts can pose as any sender"));
        let router = router.filter(|router| network.contains(router)).map(|router| {
            format!("contains the container's gateway {router}, from which outside clients can appear to connect")
        });
        let texts = [wide, router].into_iter().flatten();
        findings.extend(texts.map(|text| Warning.finding(CHECK, format!("{network} {text}"), REMEDY)));
        if let Some(other) = trusted.iter().find(|other| network.contains(*other) || other.contains(network)) {
            let text = format!("{network} overlaps the trusted network {other}, whose mail is not checked at all");
            findings.push(Warning.finding(CHECK, text, "take the gateways out of the setting trusted-network"));
        }
    }
    if findings.is_empty() && !gateways.is_empty() {
        findings.push(Finding::ok(CHECK, "no gateway network is too wide"));
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    fn warnings(gateways: &str, trusted: &str, router: &str) -> usize {
        let networks = |text: &str| text.split_whitespace().map(|one| one.parse().unwrap()).collect::<Vec<IpNet>>();
        let findings = gateway_networks(&networks(gateways), &networks(trusted), router.parse().ok());
        findings.iter().filter(|finding| finding.severity == Warning).count()
    }

    #[test]
    fn wide_and_ineffective_gateway_networks_are_warnings() {
        assert_eq!(warnings("10.0.0.0/8 1.1.1.1/32 52.100.0.0/14 2a01:111::/32 fd00::/8", "127.0.0.0/8", ""), 0);
        assert_eq!(warnings("0.0.0.0/1 52.0.0.0/8 2000::/3", "", ""), 3);
        assert_eq!(warnings("10.0.0.0/24", "10.0.0.0/8", "10.0.0.1"), 2);
    }
}
