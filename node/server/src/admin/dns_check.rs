//! Compares the records that a domain needs with what the DNS has. A record that serves its purpose is right, whatever else it says.

use super::{DnsCheckItem, DnsRecordItem};
use crate::dns::{Dns, DnsError};
use crate::limits::DNS_CHECK_PATIENCE;
use futures::future::join_all;
use hickory_resolver::proto::rr::Name;
use mail_core::dkim::public_key;
use protocols_auth::authentication::{Answer, Answers, Outcome, Question, check_host};
use protocols_auth::mta_sts::record_id;
use protocols_auth::tlsa::Tlsa;
use std::net::IpAddr;
use tokio::time::{Instant, timeout_at};

/// Fills in the result for each record. `addresses` are those of the hosts.
pub async fn check(dns: &Dns, addresses: &[IpAddr], records: &mut [DnsRecordItem]) {
    let deadline = Instant::now() + DNS_CHECK_PATIENCE;
    let compared = records.iter().map(|record| timeout_at(deadline, compare(dns, addresses, record)));
    let results = join_all(compared).await.into_iter().map(|result| result.unwrap_or_else(|_| unknown()));
    let results: Vec<DnsCheckItem> = results.collect();
    records.iter_mut().zip(results).for_each(|(record, result)| record.check = Some(result));
}

async fn compare(dns: &Dns, addresses: &[IpAddr], record: &DnsRecordItem) -> DnsCheckItem {
    let name = record.name.trim_end_matches('.').to_owned();
    match record.kind.as_str() {
        "MX" if record.value.is_empty() => item("missing", "the host name has no domain; set --hostname"),
        "MX" => named(dns.answer(&Question::Exchanges(name)).await, record, "the MX records point to"),
        "PTR" => named(names_of(dns, &record.name).await, record, "the PTR record points to"),
        "SRV" => service(dns.services(&name).await, &record.value),
        "TLSA" if record.value.is_empty() => item("unknown", &record.comment),
        "TLSA" => optional(dns.unvalidated_tlsa(&name).await, |found| certificate(found, &record.value)),
        "CAA" => optional(dns.issuers(&name).await, issuers),
        "CNAME" => match dns.addresses(&name).await {
            Ok(found) if found.iter().any(|address| addresses.contains(address)) => with_found(item("ok", ""), found),
            Ok(found) => with_found(item("missing", ""), found),
            Err(DnsError::Bogus | DnsError::Trouble(_)) => unknown(),
            _ => item("missing", ""),
        },
        "TXT" => match dns.answer(&Question::Texts(name.clone())).await {
            Answer::Texts(found) => {
                let result = text(dns, &name, &joined(&record.value), &found).await;
                with_found(result, found.iter().map(|text| String::from_utf8_lossy(text)))
            }
            Answer::Trouble => unknown(),
            _ => item("missing", ""),
        },
        _ => match dns.addresses(&name).await {
            Ok(found) if found.iter().any(|address| address.to_string() == record.value) => {
                with_found(item("ok", ""), found)
            }
            Err(DnsError::Bogus | DnsError::Trouble(_)) => unknown(),
            _ if record.value.is_empty() => item("missing", "the host has no address"),
            found => with_found(item("missing", ""), found.unwrap_or_default()),
        },
    }
}

/// A host that is to be among the names of an answer.
fn named(answer: Answer, record: &DnsRecordItem, what: &str) -> DnsCheckItem {
    let host = record.value.rsplit(' ').next().unwrap_or_default().trim_end_matches('.');
    let result = match &answer {
        Answer::Names(names) if names.iter().any(|name| name.eq_ignore_ascii_case(host)) => item("ok", ""),
        // More hosts may take mail; of an address that has another name the record is to be changed.
        Answer::Names(names) if record.kind == "MX" => item("missing", &format!("{what} {}", names.join(", "))),
        Answer::Names(names) => item("wrong", &format!("{what} {}", names.join(", "))),
        Answer::Trouble => unknown(),
        _ => item("missing", ""),
    };
    if let Answer::Names(names) = answer { with_found(result, names) } else { result }
}

fn service(found: Result<Vec<(String, u16)>, DnsError>, expected: &str) -> DnsCheckItem {
    let mut words = expected.split(' ').skip(2);
    let (port, host) = (words.next().unwrap_or_default(), words.next().unwrap_or_default().trim_end_matches('.'));
    let result = match &found {
        Ok(found) if found.iter().any(|(name, at)| name.eq_ignore_ascii_case(host) && at.to_string() == port) => {
            item("ok", "")
        }
        Ok(_) | Err(DnsError::NoSuchName | DnsError::NoRecord | DnsError::BadName) => item("missing", ""),
        Err(_) => unknown(),
    };
    with_found(result, found.iter().flatten().map(|(name, port)| format!("{port} {name}")))
}

/// Records without which mail works, but which do harm when they are wrong.
fn optional<T: ToString>(found: Result<Vec<T>, DnsError>, judge: impl FnOnce(&[T]) -> DnsCheckItem) -> DnsCheckItem {
    match found {
        Ok(found) if !found.is_empty() => with_found(judge(&found), found),
        Err(DnsError::Bogus | DnsError::Trouble(_)) => unknown(),
        _ => item("optional", "not published"),
    }
}

fn certificate(found: &[Tlsa], expected: &str) -> DnsCheckItem {
    if found.iter().any(|record| record.to_string() == expected) {
        return item("ok", "");
    }
    if found.iter().all(|record| (record.usage, record.selector, record.matching) == (3, 1, 1)) {
        return item(
            "wrong",
            "only other keys are published: servers that enforce DANE cannot deliver until this one is added",
        );
    }
    item("unknown", "the published records are not of type 3 1 1 and were not checked")
}

fn issuers(found: &[String]) -> DnsCheckItem {
    let allowed: Vec<&str> = found.iter().map(String::as_str).filter(|name| !name.is_empty()).collect();
    if allowed.is_empty() {
        return item("wrong", "no CA is allowed to issue certificates: add yours");
    }
    item("ok", &format!("allowed CAs: {}", allowed.join(", ")))
}

/// The version at the start of a text says what it is for; other texts of the name do not matter.
async fn text(dns: &Dns, name: &str, expected: &str, found: &[Vec<u8>]) -> DnsCheckItem {
    let version = expected.split([' ', ';']).next().unwrap_or_default();
    let texts: Vec<String> = found.iter().map(|text| String::from_utf8_lossy(text).into_owned()).collect();
    let same: Vec<&String> =
        texts.iter().filter(|text| text.split([' ', ';']).next().is_some_and(|word| word == version)).collect();
    match (version, same.as_slice()) {
        // RFC 6376 section 3.6.1: the version may be left out.
        ("v=DKIM1", _) if texts.iter().any(|text| public_key(text) == public_key(expected)) => item("ok", ""),
        ("v=DKIM1", _) => item("wrong", "a different key is published: replace it"),
        (_, []) => item("missing", ""),
        ("v=spf1", [published]) => sources(dns, name, expected, published).await,
        // Its id says that the list of hosts has changed.
        ("v=STSv1", [only]) if id_of(only) != id_of(expected) => {
            item("wrong", "the policy has changed: replace the record")
        }
        (_, [only]) => item("ok", if version == "v=DMARC1" { only } else { "" }),
        (_, several) => item("wrong", &format!("{} records found, but only one is allowed", several.len())),
    }
}

fn id_of(text: &str) -> Option<String> {
    record_id(&[text.as_bytes().to_vec()])
}

/// The mechanism of an SPF record that names this address.
pub(super) fn spf_term(address: IpAddr) -> String {
    format!("{}:{address}", if address.is_ipv4() { "ip4" } else { "ip6" })
}

/// Whether the published SPF record covers every address of the expected one, and has its includes and networks.
async fn sources(dns: &Dns, domain: &str, expected: &str, published: &str) -> DnsCheckItem {
    let addresses: Vec<IpAddr> = expected.split(' ').filter_map(|term| term.split_once(':')?.1.parse().ok()).collect();
    let outcomes = join_all(addresses.iter().map(|address| outcome(dns, domain, *address))).await;
    let is_published =
        |term: &str| published.split(' ').any(|own| own.trim_start_matches('+').eq_ignore_ascii_case(term));
    let of_relays = expected.split(' ').filter(|term| term.starts_with("include:") || term.contains('/'));
    let refused: Vec<String> = addresses
        .iter()
        .zip(&outcomes)
        .filter(|(_, outcome)| !matches!(outcome, Outcome::Pass | Outcome::TempError))
        .map(|(address, _)| spf_term(*address))
        .chain(of_relays.filter(|term| !is_published(term)).map(str::to_owned))
        .collect();
    match outcomes.first() {
        _ if outcomes.contains(&Outcome::PermError) => item("wrong", "the record is invalid: replace it"),
        _ if !refused.is_empty() => item("wrong", &format!("add to the record: {}", refused.join(" "))),
        None => item("unknown", "the hosts have no addresses"),
        _ if outcomes.contains(&Outcome::TempError) => unknown(),
        _ => item("ok", ""),
    }
}

async fn outcome(dns: &Dns, domain: &str, address: IpAddr) -> Outcome {
    let (mailbox, mut answers) = (format!("postmaster@{domain}"), Answers::default());
    // The rules bound the number of questions (RFC 7208 section 4.6.4).
    loop {
        match check_host(address, domain, &mailbox, domain, &answers) {
            Ok(outcome) => return outcome,
            Err(question) => {
                let answer = dns.answer(&question).await;
                answers.add(question, answer);
            }
        }
    }
}

async fn names_of(dns: &Dns, reverse: &str) -> Answer {
    match address(reverse) {
        Some(address) => dns.answer(&Question::Names(address)).await,
        None => Answer::Nothing { name_exists: false },
    }
}

/// The address of a name below `in-addr.arpa` or `ip6.arpa`, which has its final dot.
fn address(reverse: &str) -> Option<IpAddr> {
    Name::from_ascii(reverse).ok()?.parse_arpa_name().ok().map(|network| network.addr())
}

/// The text of a TXT record in a zone file.
pub(super) fn joined(value: &str) -> String {
    value.trim_matches('"').replace("\" \"", "")
}

fn unknown() -> DnsCheckItem {
    item("unknown", "no response from DNS: try again later")
}

fn item(result: &str, remark: &str) -> DnsCheckItem {
    DnsCheckItem { result: result.to_owned(), remark: remark.to_owned(), found: Vec::new() }
}

fn with_found(item: DnsCheckItem, found: impl IntoIterator<Item = impl ToString>) -> DnsCheckItem {
    DnsCheckItem { found: found.into_iter().map(|value| value.to_string()).collect(), ..item }
}
