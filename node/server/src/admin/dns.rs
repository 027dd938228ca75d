//! The DNS records that a local domain needs, computed from the nodes, the listeners and the keys. Nothing is published here.

use super::dns_check::{check, joined, spf_term};
use super::service::NodeAdmin;
use super::{AdminError, DnsRecordItem, ListenerItem};
use crate::discovery::autoconfig::port;
use crate::discovery::mta_sts::{self, host_names};
use crate::discovery::servers::public_hostname;
use crate::dkim::key_manager;
use crate::dns::Dns;
use crate::http_client::authorities;
use crate::limits::DNS_HOSTS_PATIENCE;
use crate::outbound::queue::sources::{self, ClusterSources};
use crate::tls::tlsa;
use futures::future::join_all;
use hickory_resolver::proto::rr::Name;
use mail_core::directory::routing::RelaySpf;
use mail_operations::admin::hosting::dkim::{items, strings};
use mail_operations::admin::{transient, unreadable};
use protocols_base::address::is_at_or_below;
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::Arc;
use tokio::time::timeout;

/// Services that programs find by SRV records (RFC 6186, RFC 8314 section 5.1, RFC 5804 section 1.8, RFC 8620
/// section 2.2, MS-OXDISCO), by listener. The priorities prefer IMAP to POP3, and implicit TLS to STARTTLS.
const FOUND_BY_SRV: [(&str, &str, u16); 9] = [
    ("submissions", "_submissions", 0),
    ("submission", "_submission", 10),
    ("imaps", "_imaps", 0),
    ("imap", "_imap", 10),
    ("pop3s", "_pop3s", 20),
    ("pop3", "_pop3", 30),
    ("managesieve", "_sieve", 0),
    ("https", "_jmap", 0),
    ("https", "_autodiscover", 0),
];

/// CalDAV and CardDAV over TLS (RFC 6764 section 3), and what they serve.
const DAV_SERVICES: [(&str, &str); 2] = [("_caldavs", "calendars"), ("_carddavs", "contacts")];

/// A host with the addresses that the DNS has for it; none when there is no answer.
struct Host {
    name: String,
    addresses: Vec<IpAddr>,
    /// The source addresses of its nodes that are not among those.
    sources: Vec<IpAddr>,
}

impl Host {
    fn all_addresses(&self) -> impl Iterator<Item = IpAddr> {
        self.addresses.iter().chain(&self.sources).copied()
    }

    fn add_sources(&mut self, all: &ClusterSources) {
        let own = all.addresses.iter().filter(|(name, source)| *name == self.name && !self.addresses.contains(source));
        self.sources = own.map(|(_, source)| *source).collect();
        self.sources.sort_unstable();
        self.sources.dedup();
    }
}

/// `domain` is local and normalised.
pub(super) async fn records(
    admin: &NodeAdmin,
    domain: &str,
    must_check: bool,
) -> Result<Vec<DnsRecordItem>, AdminError> {
    let keys = key_manager(&admin.services).ensure(domain).await.map_err(AdminError::unavailable)?;
    let ascii =
        idna::domain_to_ascii(domain).map_err(|_| AdminError::refused(format!("{domain}: not a domain name")))?;
    let server = admin.services.config.dns;
    let dns = tokio::task::spawn_blocking(move || Dns::without_hosts_file(server))
        .await
        .map_err(transient)?
        .map_err(transient)?;
    let services = &admin.services;
    let (public, hosts, sources, certificates) = futures::join!(
        join_all(public_hostname(services).map(|name| resolved(&dns, name))),
        hosts(admin, &dns),
        sources::of_all_nodes(&services.cluster, &services.config.hostname, &services.config.source_addresses),
        tlsa::of_all_nodes(&services.cluster, &services.config.hostname, &services.tls),
    );
    let mut hosts = hosts?;
    hosts.iter_mut().for_each(|host| host.add_sources(&sources));
    let mut records = mail_records(&ascii, &hosts, &sources.missing);
    records.extend(helo_records(&ascii, &hosts, |name| services.directory.is_local_domain(name).unwrap_or_default()));
    for record in &mut records {
        let name = mail_core::directory::normalise_domain(record.name.trim_end_matches('.')).unwrap_or_default();
        if record.kind == "TXT" && services.directory.is_local_domain(&name).unwrap_or_default() {
            let directory = services.directory.clone();
            let relays = tokio::task::spawn_blocking(move || directory.relay_spf(&name)).await.map_err(transient)?;
            add_relays(record, &relays.map_err(unreadable)?);
        }
    }
    let published = items(domain, &keys, admin.services.clock.now()).into_iter().map(|key| key.record);
    records.extend(published.enumerate().map(|(place, record)| DnsRecordItem {
        comment: if place == 0 { "Keys for signing outgoing mail (DKIM)".to_owned() } else { String::new() },
        ..record
    }));
    records.extend(policy_records(&ascii, admin.services.settings.current().report_address.as_deref()));
    let authorities = tokio::task::spawn_blocking(authorities).await;
    let authorities = Arc::new(authorities.map_err(transient)?);
    let acme = services.acme.status().await?;
    // Without such a certificate the node has no policy to show.
    if services.tls.is_trusted(&services.config.hostname, &authorities) {
        records.extend(sts_records(&ascii, &hosts));
    } else if acme.is_some() {
        let comment = "Host of the MTA-STS policy, so that it gets a certificate".to_owned();
        records.extend(sts_records(&ascii, &hosts).pop().map(|alias| DnsRecordItem { comment, ..alias }));
    }
    let for_users = if public.is_empty() { &hosts } else { &public };
    records.extend(service_records(&ascii, for_users, &admin.facts.listeners));
    records.extend(dav_records(&ascii, for_users, &admin.facts.listeners));
    records.extend(for_users.first().into_iter().flat_map(|host| setup_records(&ascii, host)));
    let is_unresolved = |host: &&Host| host.addresses.is_empty() && hosts.iter().all(|node| node.name != host.name);
    records.extend(public.iter().filter(is_unresolved).flat_map(host_records));
    records.extend(tlsa_records(certificates, &hosts));
    records.push(caa_record(
        &ascii,
        acme.as_ref().and_then(|acme| acme.caa_identities.first()).map_or("letsencrypt.org", String::as_str),
    ));
    records.extend(hosts.iter().flat_map(host_records));
    if must_check {
        let addresses: Vec<IpAddr> = hosts.iter().chain(&public).flat_map(|host| host.addresses.clone()).collect();
        check(&dns, &addresses, &mut records).await;
        allow_other_servers(&mut records, &ascii);
    }
    Ok(records)
}

/// The nodes' host names, each once.
async fn hosts(admin: &NodeAdmin, dns: &Dns) -> Result<Vec<Host>, AdminError> {
    let names = host_names(&admin.services.directory).map_err(unreadable)?;
    Ok(join_all(names.into_iter().map(|name| resolved(dns, name))).await)
}

async fn resolved(dns: &Dns, name: String) -> Host {
    let found = timeout(DNS_HOSTS_PATIENCE, dns.addresses(&name)).await;
    let mut addresses = found.ok().and_then(Result::ok).unwrap_or_default();
    addresses.sort_unstable();
    Host { name, addresses, sources: Vec::new() }
}

fn record(name: String, kind: &str, value: String, comment: &str) -> DnsRecordItem {
    DnsRecordItem { name, kind: kind.to_owned(), value, comment: comment.to_owned(), check: None }
}

/// Where mail for the domain goes, and from where it comes. The source addresses of the `unanswered` nodes are unknown.
fn mail_records(domain: &str, hosts: &[Host], unanswered: &[String]) -> Vec<DnsRecordItem> {
    if hosts.is_empty() {
        // An SPF record without hosts would forbid all mail of the domain.
        let comment = format!(
            "No MX, SPF or SRV records: the host name has no domain; restart the node with --hostname mail.{domain} or similar"
        );
        return vec![record(format!("{domain}."), "MX", String::new(), &comment)];
    }
    let mut records: Vec<DnsRecordItem> = hosts
        .iter()
        .enumerate()
        .map(|(place, host)| {
            let comment = if place == 0 { "Mail servers for the domain (MX)" } else { "" };
            record(format!("{domain}."), "MX", format!("10 {}.", host.name), comment)
        })
        .collect();
    let mut comment = "Servers allowed to send mail for the domain (SPF): add any others you use".to_owned();
    if hosts.iter().flat_map(|host| &host.sources).any(|source| !is_public(*source)) {
        comment.push_str(", and the public NAT address of any private source address");
    }
    if !unanswered.is_empty() {
        comment.push_str(&format!(". The source addresses of {} are unknown: no response", unanswered.join(", ")));
    }
    records.push(record(format!("{domain}."), "TXT", spf(hosts), &comment));
    records
}

/// An SPF record for these hosts. Addresses cost its readers no query; the name serves while there are none.
fn spf(hosts: &[Host]) -> String {
    let mut terms = vec!["v=spf1".to_owned()];
    for host in hosts {
        let name = host.addresses.is_empty().then(|| format!("a:{}", host.name));
        for term in name.into_iter().chain(host.all_addresses().map(spf_term)) {
            if !terms.contains(&term) {
                terms.push(term);
            }
        }
    }
    strings(&format!("{} -all", terms.join(" ")))
}

/// Lets an SPF record cover the relays of its domain, or says that it does not.
fn add_relays(record: &mut DnsRecordItem, relays: &RelaySpf) {
    let own = joined(&record.value);
    let terms = own.trim_end_matches(" -all").split(' ').chain(relays.terms.iter().map(String::as_str));
    record.value = strings(&format!("{} -all", Vec::from_iter(terms).join(" ")));
    if !relays.unknown.is_empty() {
        record.comment = format!(
            "Servers allowed to send mail for the domain (SPF). Incomplete: mail through the relay {} fails it until \
             its provider's include: is in the setting relay-spf",
            relays.unknown.join(" and ")
        );
    }
}

/// Mail from the null sender is checked by the name in EHLO (RFC 7208 section 10.1.3). A name has one SPF record only, so a host that
/// is also a local domain has that of the domain.
fn helo_records(domain: &str, hosts: &[Host], is_local: impl Fn(&str) -> bool) -> Vec<DnsRecordItem> {
    let mut comment = "SPF for the host name, which is checked for bounces and automatic replies";
    let helo_record = |host: &Host| {
        let senders = if is_local(&host.name) { hosts } else { std::slice::from_ref(host) };
        record(format!("{}.", host.name), "TXT", spf(senders), std::mem::take(&mut comment))
    };
    hosts.iter().filter(|host| host.name != domain).map(helo_record).collect()
}

/// RFC 9989 section 5.1.4: a new domain begins with `p=none`. `address` is where the operator wants reports.
fn policy_records(domain: &str, address: Option<&str>) -> Vec<DnsRecordItem> {
    let own = || format!("postmaster@{domain}");
    let address = address.and_then(|address| {
        let (name, at) = address.rsplit_once('@')?;
        Some((format!("{}@{at}", in_uri(name)), idna::domain_to_ascii(at).ok()?))
    });
    let (to, at) = address.unwrap_or_else(|| (own(), domain.to_owned()));
    let dmarc = format!("v=DMARC1; p=none; rua=mailto:{to}");
    let reports = format!("v=TLSRPTv1; rua=mailto:{to}");
    let mut records = vec![
        record(
            format!("_dmarc.{domain}."),
            "TXT",
            strings(&dmarc),
            "Policy for forged mail (DMARC): switch to p=quarantine or p=reject once reports show that all your mail \
             passes",
        ),
        record(format!("_smtp._tls.{domain}."), "TXT", strings(&reports), "Reports of TLS failures (TLS-RPT)"),
    ];
    // RFC 9990 section 4. Where it is not needed it does no harm.
    if !is_at_or_below(&at, domain) {
        let comment = format!("Authorizes sending reports about {domain} to an address at {at}");
        records.push(record(format!("{domain}._report._dmarc.{at}."), "TXT", strings("v=DMARC1"), &comment));
    }
    records
}

/// What has a meaning in `rua` or in the record around it is written by its number (RFC 8460 section 3).
fn in_uri(name: &str) -> String {
    let is_plain = |octet: u8| octet.is_ascii_alphanumeric() || b"-._~+".contains(&octet);
    let written = |octet: u8| if is_plain(octet) { char::from(octet).to_string() } else { format!("%{octet:02X}") };
    name.bytes().map(written).collect()
}

/// RFC 8461 section 3.1, and where the policy is found.
fn sts_records(domain: &str, hosts: &[Host]) -> Vec<DnsRecordItem> {
    let Some(first) = hosts.first() else { return Vec::new() };
    let names: Vec<String> = hosts.iter().map(|host| host.name.clone()).collect();
    let comment = format!(
        "Require TLS for mail to these hosts (MTA-STS): publish once each has a publicly trusted certificate that \
         also covers mta-sts.{domain}, and the domain has no other MX"
    );
    vec![
        record(format!("_mta-sts.{domain}."), "TXT", strings(&mta_sts::record(&names)), &comment),
        record(format!("mta-sts.{domain}."), "CNAME", format!("{}.", first.name), ""),
    ]
}

fn service_records(domain: &str, hosts: &[Host], listeners: &[ListenerItem]) -> Vec<DnsRecordItem> {
    let served = FOUND_BY_SRV
        .iter()
        .filter_map(|(listener, service, priority)| Some((service, priority, port(listeners, listener)?)));
    let of_hosts = served.flat_map(|(service, priority, port)| {
        hosts
            .iter()
            .map(move |host| (format!("{service}._tcp.{domain}."), format!("{priority} 1 {port} {}.", host.name)))
    });
    let mut comment = "Service discovery for mail clients";
    of_hosts.map(|(name, value)| record(name, "SRV", value, std::mem::take(&mut comment))).collect()
}

/// The TXT record has the path (RFC 6764 section 4).
fn dav_records(domain: &str, hosts: &[Host], listeners: &[ListenerItem]) -> Vec<DnsRecordItem> {
    let Some(port) = port(listeners, "https").filter(|_| !hosts.is_empty()) else { return Vec::new() };
    let mut records = Vec::new();
    for (service, content) in DAV_SERVICES {
        let name = format!("{service}._tcp.{domain}.");
        let mut comment = format!("Service discovery for {content}: leave out if another server has them");
        for host in hosts {
            let value = format!("0 1 {port} {}.", host.name);
            records.push(record(name.clone(), "SRV", value, &std::mem::take(&mut comment)));
        }
        records.push(record(name, "TXT", strings(&format!("path={}", mail_api::dav::ROOT)), ""));
    }
    records
}

fn setup_records(domain: &str, host: &Host) -> [DnsRecordItem; 2] {
    [("autoconfig", "Thunderbird and other clients"), ("autodiscover", "Outlook")].map(|(label, clients)| {
        let comment = format!("Autoconfiguration for {clients}: the certificate must also cover this name");
        record(format!("{label}.{domain}."), "CNAME", format!("{}.", host.name), &comment)
    })
}

/// Outlook needs only one of its two records, and a domain may leave both to an Exchange server. Its calendars and
/// contacts may be on another server too.
fn allow_other_servers(records: &mut [DnsRecordItem], domain: &str) {
    let labels = ["autodiscover", "_autodiscover._tcp", "_caldavs._tcp", "_carddavs._tcp"];
    let names = labels.map(|label| format!("{label}.{domain}."));
    let optional = records.iter_mut().filter(|record| names.contains(&record.name));
    for check in optional.filter_map(|record| record.check.as_mut()).filter(|check| check.result == "missing") {
        (check.result, check.remark) = ("optional".to_owned(), "not published, or points elsewhere".to_owned());
    }
}

/// RFC 7672 section 2.2.3.
fn tlsa_records(answers: Result<BTreeSet<(String, String)>, String>, hosts: &[Host]) -> Vec<DnsRecordItem> {
    let advice = "Optional, for DNSSEC-signed zones (DANE): publish a new key before the certificate uses it, or incoming \
         mail will fail";
    let (keys, mut comment) = match answers {
        Ok(keys) => (keys, advice.to_owned()),
        Err(node) => {
            let unknown = hosts.iter().map(|host| (host.name.clone(), String::new()));
            (unknown.collect(), format!("DANE keys unknown: no response from {node}"))
        }
    };
    let keys = keys.into_iter().filter(|(name, _)| hosts.iter().any(|host| host.name == *name));
    keys.map(|(host, value)| record(format!("_25._tcp.{host}."), "TLSA", value, &std::mem::take(&mut comment)))
        .collect()
}

/// RFC 8659 section 4.2.
fn caa_record(domain: &str, issuer: &str) -> DnsRecordItem {
    let comment =
        "Optional: one record for each CA that issues certificates for the domain, including for web servers (CAA)";
    record(format!("{domain}."), "CAA", format!("0 issue {}", strings(issuer)), comment)
}

/// The addresses that a host's name lacks, and the names of its addresses, which belong to the zones of its network.
fn host_records(host: &Host) -> Vec<DnsRecordItem> {
    let name = format!("{}.", host.name);
    let public_sources = || host.sources.iter().copied().filter(|source| is_public(*source));
    let mut comment = "Source addresses of the host: receivers expect forward-confirmed reverse DNS";
    let forward = |source: IpAddr| {
        let kind = if source.is_ipv4() { "A" } else { "AAAA" };
        record(name.clone(), kind, source.to_string(), std::mem::take(&mut comment))
    };
    let mut records: Vec<DnsRecordItem> = public_sources().map(forward).collect();
    if records.is_empty() && host.addresses.is_empty() {
        let comment = "No address found for this host: it needs an A or AAAA record to send and receive mail";
        return vec![record(name, "A", String::new(), comment)];
    }
    let mut comment = "Reverse DNS, set by your network provider: receivers expect it for hosts that send mail";
    let reverse = host.addresses.iter().copied().chain(public_sources()).map(|address| Name::from(address).to_ascii());
    records.extend(reverse.map(|reverse| record(reverse, "PTR", name.clone(), std::mem::take(&mut comment))));
    records
}

/// Whether other hosts see a source address as it is, not behind NAT.
fn is_public(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => {
            let is_carrier_grade = matches!(address.octets(), [100, 64..=127, ..]);
            !(address.is_private() || address.is_loopback() || address.is_link_local() || is_carrier_grade)
        }
        IpAddr::V6(address) => !(address.is_unique_local() || address.is_loopback() || address.is_unicast_link_local()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_go_where_the_operator_wants_them() {
        let records = |address| {
            let records = policy_records("example.org", address).into_iter();
            records.map(|record| format!("{} {}", record.name, record.value)).collect::<Vec<_>>()
        };
        let own = records(None);
        assert!(own.len() == 2 && own[1].contains("rua=mailto:postmaster@example.org"), "{own:?}");
        assert_eq!(records(Some("re!ports@mail.example.org")).len(), 2);
        let other = records(Some("re!ports@example.net"));
        assert!(other[0].contains("rua=mailto:re%21ports@example.net"), "{other:?}");
        assert_eq!(other[2], "example.org._report._dmarc.example.net. \"v=DMARC1\"");
    }

    #[test]
    fn every_node_takes_and_sends_mail() {
        let host = |name: &str, addresses: &[&str]| Host {
            name: name.into(),
            addresses: addresses.iter().map(|address| address.parse().unwrap()).collect(),
            sources: Vec::new(),
        };
        let hosts = [host("a.example.org", &["192.0.2.1", "2001:db8::1"]), host("b.example.org", &[])];
        let listener =
            |name: &str, port| ListenerItem { name: name.into(), address: format!("[::]:{port}"), tls: String::new() };
        let listeners =
            [listener("imaps", 993), listener("smtp", 25), listener("pop3s", 995), listener("managesieve", 4190)];
        let mut records = mail_records("example.org", &hosts, &[]);
        records.extend(service_records("example.org", &hosts[..1], &listeners));
        records.extend(hosts.iter().flat_map(host_records));
        let lines: Vec<String> =
            records.iter().map(|record| format!("{} {} {}", record.name, record.kind, record.value)).collect();
        let expected = [
            "example.org. MX 10 a.example.org.",
            "example.org. MX 10 b.example.org.",
            "example.org. TXT \"v=spf1 ip4:192.0.2.1 ip6:2001:db8::1 a:b.example.org -all\"",
            "_imaps._tcp.example.org. SRV 0 1 993 a.example.org.",
            "_pop3s._tcp.example.org. SRV 20 1 995 a.example.org.",
            "_sieve._tcp.example.org. SRV 0 1 4190 a.example.org.",
            "1.2.0.192.in-addr.arpa. PTR a.example.org.",
            &format!("1.{}8.b.d.0.1.0.0.2.ip6.arpa. PTR a.example.org.", "0.".repeat(23)),
            "b.example.org. A ",
        ];
        assert_eq!(lines, expected);
    }

    #[test]
    fn calendars_and_contacts_are_announced_but_may_be_elsewhere() {
        let hosts = ["a.example.org", "b.example.org"];
        let hosts = hosts.map(|name| Host { name: name.into(), addresses: Vec::new(), sources: Vec::new() });
        let https = [ListenerItem { name: "https".into(), address: "[::]:8443".into(), tls: String::new() }];
        assert!(dav_records("example.org", &hosts, &[]).is_empty());
        assert!(dav_records("example.org", &[], &https).is_empty());
        let mut records = dav_records("example.org", &hosts, &https);
        records.extend(service_records("example.org", &hosts[..1], &https));
        let missing = crate::admin::DnsCheckItem { result: "missing".into(), remark: String::new(), found: Vec::new() };
        records.iter_mut().for_each(|record| record.check = Some(missing.clone()));
        allow_other_servers(&mut records, "example.org");
        let line = |record: &DnsRecordItem| {
            format!("{} {} {} {}", mail_operations::doctor::result(record), record.name, record.kind, record.value)
        };
        let expected = [
            "optional _caldavs._tcp.example.org. SRV 0 1 8443 a.example.org.",
            "optional _caldavs._tcp.example.org. SRV 0 1 8443 b.example.org.",
            "optional _caldavs._tcp.example.org. TXT \"path=/dav/\"",
            "optional _carddavs._tcp.example.org. SRV 0 1 8443 a.example.org.",
            "optional _carddavs._tcp.example.org. SRV 0 1 8443 b.example.org.",
            "optional _carddavs._tcp.example.org. TXT \"path=/dav/\"",
            "missing _jmap._tcp.example.org. SRV 0 1 8443 a.example.org.",
            "optional _autodiscover._tcp.example.org. SRV 0 1 8443 a.example.org.",
        ];
        assert_eq!(Vec::from_iter(records.iter().map(line)), expected);
    }

    #[test]
    fn source_addresses_and_helo_names_are_covered() {
        let address = |text: &str| text.parse::<IpAddr>().unwrap();
        let host = |name: &str, at| Host { name: name.into(), addresses: vec![address(at)], sources: Vec::new() };
        let mut hosts = [host("a.example.net", "192.0.2.1"), host("example.org", "192.0.2.2")];
        let addresses = [("a.example.net", "192.0.2.7"), ("example.org", "192.0.2.2"), ("example.org", "10.0.0.2")];
        let addresses = addresses.map(|(name, source)| (name.to_owned(), address(source))).to_vec();
        let sources = ClusterSources { addresses, missing: vec!["c".into()] };
        hosts.iter_mut().for_each(|host| host.add_sources(&sources));
        let mut records = mail_records("example.org", &hosts, &sources.missing).split_off(2);
        assert!(records[0].comment.contains("private") && records[0].comment.contains("addresses of c are unknown"));
        records.extend(helo_records("example.org", &hosts, |name| name == "example.org"));
        records.extend(hosts.iter().flat_map(host_records));
        let lines: Vec<String> =
            records.iter().map(|record| format!("{} {} {}", record.name, record.kind, record.value)).collect();
        let expected = [
            "example.org. TXT \"v=spf1 ip4:192.0.2.1 ip4:192.0.2.7 ip4:192.0.2.2 ip4:10.0.0.2 -all\"",
            "a.example.net. TXT \"v=spf1 ip4:192.0.2.1 ip4:192.0.2.7 -all\"",
            "a.example.net. A 192.0.2.7",
            "1.2.0.192.in-addr.arpa. PTR a.example.net.",
            "7.2.0.192.in-addr.arpa. PTR a.example.net.",
            "2.2.0.192.in-addr.arpa. PTR example.org.",
        ];
        assert_eq!(lines, expected);
        let of_another_domain = helo_records("other.example", &hosts, |name| name == "example.org");
        assert_eq!(of_another_domain[1].value, records[0].value);
    }
}
