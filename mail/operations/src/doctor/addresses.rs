//! Checks how other servers see this host: its addresses, their reverse names, and block lists.

use super::{Network, not_configured};
use crate::limits::alerts::LOOKUP_TIMEOUT;
use cluster::runtime::timeout;
use futures::future::join_all;
use futures::join;
use mail_api::admin::Finding;
use mail_api::admin::Severity::{Problem, Skipped, Warning};
use mail_core::dns::Resolver;
use mail_core::ip::is_public;
use mail_flow::inbound::{DnsList, Listing};
use protocols_auth::authentication::{Answer, Question};
use std::net::IpAddr;

async fn look_up(dns: &dyn Resolver, question: Question) -> Answer {
    timeout(LOOKUP_TIMEOUT, dns.answer(&question)).await.unwrap_or(Answer::Trouble)
}

/// The addresses of a name or an address literal; `None` when a query fails.
pub async fn addresses_of(dns: &dyn Resolver, host: &str) -> Option<Vec<IpAddr>> {
    if let Ok(address) = host.parse() {
        return Some(vec![address]);
    }
    let (four, six) =
        join!(look_up(dns, Question::Addresses4(host.to_owned())), look_up(dns, Question::Addresses6(host.to_owned())));
    let found = |answer| match answer {
        Answer::Addresses(addresses) => Some(addresses),
        Answer::Trouble => None,
        _ => Some(Vec::new()),
    };
    Some([found(four)?, found(six)?].concat())
}

impl Network<'_> {
    pub(super) async fn check_addresses(&self) -> Vec<Finding> {
        let host = self.hostname;
        if !host.contains('.') {
            let remedy = "give the node its full name: mailnode setup --hostname mail.example.org";
            return vec![Problem.finding("address", format!("the host name {host} has no domain"), remedy)];
        }
        let Some(published) = addresses_of(self.dns, host).await else {
            let remedy = "check /etc/resolv.conf or --dns, and the name servers of the domain";
            return vec![Problem.finding("resolver", format!("the lookup of {host} failed"), remedy)];
        };
        let mut findings = vec![Finding::ok("resolver", "answers queries")];
        findings.extend(published.iter().map(|address| self.forward(*address)));
        if published.is_empty() {
            let remedy = "publish an A record with the public address of this machine, and AAAA if it has IPv6";
            findings.push(Problem.finding("address", format!("{host} has no address in the DNS"), remedy));
        }
        if self.next_hop.as_ref().is_some_and(|hop| hop.is_relay) {
            let text = "reverse names and block lists do not matter: a relay sends the mail";
            findings.push(Finding::ok("reverse-dns", text));
            return findings;
        }
        let senders = self.senders(&published);
        for address in senders.iter().filter(|address| !published.is_empty() && !published.contains(address)) {
            let text = format!("mail may leave from {address}, which is not an address of {host}");
            let remedy = "publish it, or set --source-address (0.0.0.0 turns IPv6 off for outgoing mail)";
            findings.push(Warning.finding("address", text, remedy));
        }
        let (reverse, lists) = join!(
            join_all(senders.iter().map(|address| self.reverse(*address))),
            block_lists(self.dns, &self.block_lists, &senders)
        );
        findings.extend(reverse.into_iter().chain(lists));
        findings.extend(self.block_lists.is_empty().then(|| not_configured("block-list", "check-dnsbl ZONE")));
        findings
    }

    /// The addresses that receivers are likely to see. Behind NAT only the DNS knows them.
    fn senders(&self, published: &[IpAddr]) -> Vec<IpAddr> {
        let of_family = |is_ipv4: bool| {
            let all =
                |addresses: &[IpAddr]| Vec::from_iter(addresses.iter().copied().filter(|at| at.is_ipv4() == is_ipv4));
            let public = |addresses: &[IpAddr]| all(addresses).into_iter().find(|address| is_public(*address));
            let is_published = all(published).iter().any(|at| is_public(*at) && self.local_addresses.contains(at));
            let local = public(&self.local_addresses).filter(|_| !is_published);
            public(self.source_addresses).or(local).map_or_else(|| all(published), |address| vec![address])
        };
        [true, false].into_iter().flat_map(of_family).filter(|address| self.sends_over(address)).collect()
    }

    fn forward(&self, address: IpAddr) -> Finding {
        let text = format!("{} is {address}", self.hostname);
        let mut family = self.local_addresses.iter().filter(|local| local.is_ipv4() == address.is_ipv4()).peekable();
        if self.local_addresses.contains(&address) && is_public(address) {
            Finding::ok("address", text)
        } else if self.local_addresses.contains(&address) || address.is_loopback() {
            let remedy = "publish the public address, unless this server is only for a private network";
            Warning.finding("address", format!("{text}, which the Internet cannot reach"), remedy)
        } else if family.peek().is_none() {
            let remedy = "remove that record, unless a balancer forwards its connections here";
            Warning.finding("address", format!("{text}, but this node has no address of that family"), remedy)
        } else if let Some(own) = family.find(|local| is_public(**local)) {
            let remedy = "correct the record, unless a balancer forwards its connections here";
            Warning.finding("address", format!("{text}, but this machine is {own}"), remedy)
        } else {
            let remedy = "make sure that ports 25, 80, 443, 465, 587 and 993 are forwarded here";
            Warning.finding("address", format!("{text}, and this machine seems to be behind NAT"), remedy)
        }
    }

    async fn reverse(&self, address: IpAddr) -> Finding {
        let (check, host) = ("reverse-dns", self.hostname);
        let or = if address.is_ipv6() { ", or send over IPv4 only: --source-address 0.0.0.0" } else { "" };
        let remedy = format!("have your network provider set the PTR record of {address} to {host}{or}");
        match look_up(self.dns, Question::Names(address)).await {
            Answer::Names(names) if names.iter().any(|name| name.eq_ignore_ascii_case(host)) => {
                Finding::ok(check, format!("{address} is named {host}"))
            }
            Answer::Names(names) => Warning.finding(check, format!("{address} is named {}", names.join(", ")), remedy),
            Answer::Trouble => Skipped.finding(check, format!("the lookup of {address} failed"), "try again later"),
            _ => Problem.finding(check, format!("{address} has no name, so many servers reject its mail"), remedy),
        }
    }
}

/// Looks up each address in each list. Only an entry is a `Problem`.
pub async fn block_lists(dns: &dyn Resolver, zones: &[String], addresses: &[IpAddr]) -> Vec<Finding> {
    let mut lookups = Vec::new();
    for zone in zones {
        lookups.extend(addresses.iter().map(|address| block_list(dns, DnsList::new(zone.clone()), *address)));
    }
    let mut findings = Vec::from_iter(join_all(lookups).await.into_iter().flatten());
    findings.dedup();
    findings
}

async fn block_list(dns: &dyn Resolver, list: DnsList, address: IpAddr) -> Option<Finding> {
    let (check, name) = ("block-list", list.name());
    Some(match timeout(LOOKUP_TIMEOUT, list.listing(dns, address)).await.ok().flatten() {
        Some(Listing::Absent) => Finding::ok(check, format!("{address} is not on {name}")),
        Some(Listing::Listed) => {
            let reason = timeout(LOOKUP_TIMEOUT, list.reason(dns, address)).await.ok().flatten();
            let reason = reason.map(|reason| format!(" ({reason})")).unwrap_or_default();
            let remedy = "look for abuse with mailnode queue list, then ask the list for removal, or use a relay";
            Problem.finding(check, format!("{address} is on {name}{reason}"), remedy)
        }
        // Many lists have no IPv6 addresses at all.
        Some(Listing::NotServed) if address.is_ipv6() => return None,
        Some(Listing::Refused | Listing::NotServed) => {
            let remedy = "lists refuse public resolvers: run your own, such as unbound; also check the list's name";
            Skipped.finding(check, format!("{name} does not serve this resolver"), remedy)
        }
        None => Skipped.finding(check, format!("the lookup in {name} failed"), "try again later"),
    })
}
