//! Finds trusted networks through which strangers could relay. Pure.

use ipnet::IpNet;
use mail_api::admin::Finding;
use mail_api::admin::Severity::Warning;
use mail_core::health::{self, Kind, Level};
use mail_core::ip::has_public;
use std::net::IpAddr;

const CHECK: &str = "relaying";
const REMEDY: &str = "list only your own hosts with mailnode settings set trusted-network, or let them log in";

/// What may be deliberate, and so is only shown by `doctor`. `gateway` is that of the node's container.
pub fn trusted_networks(trusted: &[IpNet], http_proxies: &[IpNet], gateway: Option<IpAddr>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for network in trusted {
        let public =
            has_public(network).then(|| "has public addresses, which may all relay without a login".to_owned());
        let proxy = overlapping(network, http_proxies)
            .map(|proxy| format!("contains the proxy {proxy}; if that also forwards SMTP, anybody can relay"));
        let gateway = gateway.filter(|gateway| network.contains(gateway)).map(|gateway| {
            format!("contains the container's gateway {gateway}, from which outside clients can appear to connect")
        });
        let texts = [public, proxy, gateway].into_iter().flatten();
        findings.extend(texts.map(|text| Warning.finding(CHECK, format!("{network} {text}"), REMEDY)));
    }
    if findings.is_empty() && !trusted.is_empty() {
        findings.push(Finding::ok(CHECK, "no trusted network is public"));
    }
    findings
}

/// The trusted networks that contain a load balancer of `node`. Every node's survey shows them.
pub fn trusted_balancers(node: &str, trusted: &[IpNet], balancers: &[IpNet]) -> Vec<health::Finding> {
    let finding = |network: &IpNet| {
        let text = format!(
            "the trusted network {network} contains the proxy {} of {node}; connections for which that proxy names no \
             client can relay",
            overlapping(network, balancers)?
        );
        Some(health::Finding::new(Kind::Other, Level::Warning, node, text).remedy(REMEDY))
    };
    trusted.iter().filter_map(finding).collect()
}

fn overlapping<'a>(network: &IpNet, others: &'a [IpNet]) -> Option<&'a IpNet> {
    others.iter().find(|other| network.contains(*other) || other.contains(network))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn networks(text: &str) -> Vec<IpNet> {
        text.split_whitespace().map(|network| network.parse().unwrap()).collect()
    }

    fn warnings(trusted: &str, proxies: &str, gateway: &str) -> usize {
        let findings = trusted_networks(&networks(trusted), &networks(proxies), gateway.parse().ok());
        findings.iter().filter(|finding| finding.severity == Warning).count()
    }

    #[test]
    fn a_network_that_is_partly_public_is_a_warning() {
        assert_eq!(warnings("127.0.0.0/8 10.1.0.0/16 172.16.0.0/12 ::1/128 fd00::/8", "", ""), 0);
        assert_eq!(warnings("0.0.0.0/0 10.0.0.0/7 172.0.0.0/8 1.1.1.1/32 ::/0 2a00:1450::/32", "", ""), 6);
    }

    #[test]
    fn so_is_one_with_a_proxy_or_the_gateway() {
        assert_eq!(warnings("10.0.0.0/24", "10.0.1.0/24", "10.0.1.1"), 0);
        assert_eq!(warnings("10.0.0.0/24", "10.0.0.0/8", "10.0.0.1"), 2);
        let found = trusted_balancers("a", &networks("10.0.0.0/24 10.0.1.0/24"), &networks("10.0.0.7/32"));
        assert_eq!(found.len(), 1);
    }
}
