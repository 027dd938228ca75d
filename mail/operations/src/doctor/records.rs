//! Which of a domain's checked DNS records mail needs, and which are still to be published. Pure.

use mail_api::admin::Severity::{Problem, Skipped, Warning};
use mail_api::admin::{DnsRecordItem, Finding};
use protocols_base::address::is_at_or_below;
use std::net::IpAddr;

/// Reserved for examples (RFC 2606 sections 2 and 3), so that nobody can publish records under them.
const EXAMPLE_DOMAINS: [&str; 4] = ["example", "example.com", "example.net", "example.org"];

/// The result of a record's check; empty without one.
pub fn result(record: &DnsRecordItem) -> &str {
    record.check.as_ref().map_or("", |check| &check.result)
}

/// Whether the record is to be published or corrected.
pub fn is_open(record: &DnsRecordItem) -> bool {
    matches!(result(record), "missing" | "wrong")
}

/// Whether mail needs it: addresses, MX, SPF, DKIM and DMARC. `domain` may be in either form.
pub fn is_needed(record: &DnsRecordItem, domain: &str) -> bool {
    let domain = format!("{}.", idna::domain_to_ascii(domain).unwrap_or_default());
    match (record.kind.as_str(), record.name.strip_suffix(&domain)) {
        ("A" | "AAAA" | "MX", _) | ("TXT", Some("" | "_dmarc.")) => true,
        ("TXT", Some(labels)) => labels.ends_with("._domainkey."),
        _ => false,
    }
}

/// The A or AAAA record of this server, unchecked.
pub fn address_record(hostname: &str, address: IpAddr) -> DnsRecordItem {
    DnsRecordItem {
        name: format!("{hostname}."),
        kind: if address.is_ipv4() { "A" } else { "AAAA" }.to_owned(),
        value: address.to_string(),
        comment: "Address of this server".to_owned(),
        check: None,
    }
}

/// Lines of a zone file (RFC 1035 section 5.1).
pub fn zone(records: &[DnsRecordItem]) -> String {
    let mut text = String::new();
    for DnsRecordItem { name, kind, value, comment, .. } in records {
        if !comment.is_empty() {
            text.push_str(&format!("; {comment}\n"));
        }
        if kind == "MX" {
            text.push_str(&example_warning(name, value).unwrap_or_default());
        }
        // What belongs to another zone, needs a decision or is not known, is only shown.
        let mark = if ["PTR", "TLSA", "CAA"].contains(&kind.as_str()) || value.is_empty() { "; " } else { "" };
        text.push_str(format!("{mark}{name} IN {kind} {value}").trim_end());
        text.push('\n');
    }
    text
}

/// A comment line for an MX record that would send a real domain's mail to a host name copied from an example.
fn example_warning(name: &str, value: &str) -> Option<String> {
    let domain = name.trim_end_matches('.');
    let host = value.split_once(' ')?.1.trim_end_matches('.');
    let is_example = |name: &str| EXAMPLE_DOMAINS.iter().any(|example| is_at_or_below(name, example));
    (is_example(host) && !is_example(domain)).then(|| {
        format!(
            "; WARNING: {host} is an example name, so mail for {domain} would not arrive. First change --hostname, or \
             MAIL_HOSTNAME in the compose file's .env\n"
        )
    })
}

/// Sums up the records of a domain.
pub fn domain(domain: &str, records: &[DnsRecordItem]) -> Finding {
    let remedy = format!("publish what this prints: mailnode dns {domain} --check");
    let listed = |is_meant: &dyn Fn(&DnsRecordItem) -> bool| {
        let meant = records.iter().filter(|record| is_meant(record));
        let names =
            Vec::from_iter(meant.map(|record| format!("{} {}", record.kind, record.name.trim_end_matches('.'))));
        (!names.is_empty()).then(|| names.join(", "))
    };
    if let Some(names) = listed(&|record| is_open(record) && is_needed(record, domain)) {
        Problem.finding("records", format!("missing or wrong: {names}"), remedy)
    } else if let Some(names) = listed(&|record| result(record) == "wrong" && record.kind != "PTR") {
        Warning.finding("records", format!("wrong: {names}"), remedy)
    } else if listed(&|record| result(record) == "unknown" && is_needed(record, domain)).is_some() {
        Skipped.finding("records", format!("lookups for {domain} failed"), "try again later")
    } else {
        Finding::ok("records", format!("{domain} has its MX, SPF, DKIM and DMARC records"))
    }
}

/// The records that are not known to be right, so that one paste suffices. A missing address of `hostname` is filled
/// in from `addresses`, and comments say what has to be replaced.
pub fn to_publish(records: &[DnsRecordItem], hostname: &str, addresses: &[IpAddr]) -> Vec<DnsRecordItem> {
    let (mut hosts, mut others) = (Vec::new(), Vec::new());
    for record in records {
        let is_spf = record.value.starts_with("\"v=spf1");
        // A published SPF record cannot be checked for a host that has no address yet.
        let is_right = result(record) == "ok" && !(is_spf && record.value.contains(&format!(" a:{hostname} ")));
        if is_right || (result(record) == "optional" && matches!(record.kind.as_str(), "TLSA" | "CAA")) {
            continue;
        }
        let remark = record.check.as_ref().map_or("", |check| &check.remark);
        if record.kind == "A"
            && record.value.is_empty()
            && record.name == format!("{hostname}.")
            && !addresses.is_empty()
        {
            hosts.extend(addresses.iter().map(|address| address_record(hostname, *address)));
        } else if is_spf && result(record) != "missing" {
            let comment = "Replaces the SPF record of this name: keep any other senders that it lists".to_owned();
            others.push(DnsRecordItem { comment, ..record.clone() });
        } else if is_open(record) && !remark.is_empty() && !record.value.is_empty() {
            others.push(DnsRecordItem { comment: format!("At present {remark}"), ..record.clone() });
        } else {
            others.push(record.clone());
        }
    }
    [hosts, others].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mx_zone(domain: &str, value: &str) -> String {
        let name = format!("{domain}.");
        zone(&[DnsRecordItem { name, kind: "MX".into(), value: value.into(), comment: String::new(), check: None }])
    }

    #[test]
    fn an_example_host_is_a_warning_above_the_mx_of_another_domain() {
        let text = mx_zone("firm.test", "10 mail.example.org.");
        assert!(text.starts_with("; WARNING: mail.example.org is an example name"), "{text}");
        assert!(text.ends_with("\nfirm.test. IN MX 10 mail.example.org.\n"), "{text}");

        for (domain, value) in
            [("shop.example", "10 mail.example.org."), ("firm.test", "10 mail.myexample.org."), ("firm.test", "")]
        {
            assert!(!mx_zone(domain, value).contains("WARNING"), "{domain} {value}");
        }
    }
}
