//! The DNS records of a domain, compared with what a name server has.

use crate::dns::{Trouble, Zone};
use hickory_resolver::proto::rr::RecordType;
use node_server::admin::{DnsRecordItem, check_dns};
use node_server::dns::Dns;
use std::net::{IpAddr, Ipv4Addr};

const HERE: Ipv4Addr = Ipv4Addr::new(192, 0, 2, 1);

/// The result and the remark for each record, by its name, type and value.
async fn compared(zone: Zone, records: &[(&str, &str, &str)]) -> Vec<(String, String)> {
    let dns = Dns::at(zone.serve().await).unwrap();
    let item = |(name, kind, value): &(&str, &str, &str)| DnsRecordItem {
        name: format!("{name}."),
        kind: (*kind).into(),
        value: (*value).into(),
        comment: String::new(),
        check: None,
    };
    let mut records: Vec<_> = records.iter().map(item).collect();
    check_dns(&dns, &[IpAddr::from(HERE)], &mut records).await;
    let checks = records.into_iter().map(|record| record.check.unwrap());
    checks.map(|check| (check.result, check.remark)).collect()
}

const RECORDS: [(&str, &str, &str); 7] = [
    ("x.example", "MX", "10 a.x.example."),
    ("x.example", "TXT", "\"v=spf1 ip4:192.0.2.1 -all\""),
    ("one._domainkey.x.example", "TXT", "\"v=DKIM1; k=ed25519; p=AB\" \"CD\""),
    ("_dmarc.x.example", "TXT", "\"v=DMARC1; p=none; rua=mailto:postmaster@x.example\""),
    ("_smtp._tls.x.example", "TXT", "\"v=TLSRPTv1; rua=mailto:postmaster@x.example\""),
    ("_imaps._tcp.x.example", "SRV", "0 1 993 a.x.example."),
    ("1.2.0.192.in-addr.arpa", "PTR", "a.x.example."),
];

#[tokio::test]
async fn records_that_serve_their_purpose_are_right() {
    let zone = Zone::default()
        .mx("x.example", 5, "other.example")
        .mx("x.example", 20, "A.x.example")
        .text("x.example", "some-site-verification=1")
        .text("x.example", "v=spf1 include:hosts.x.example ~all")
        .text("hosts.x.example", "v=spf1 ip4:192.0.2.0/24 -all")
        .text("one._domainkey.x.example", "k=ed25519; p=ABCD")
        .text("_dmarc.x.example", "v=DMARC1; p=reject")
        .text("_smtp._tls.x.example", "v=TLSRPTv1; rua=https://reports.example")
        .service("_imaps._tcp.x.example", 993, "a.x.example")
        .reverse(HERE, "a.x.example");
    let results = compared(zone, &RECORDS).await;
    assert!(results.iter().all(|(result, _)| result == "ok"), "{results:?}");
    assert_eq!(results[3].1, "v=DMARC1; p=reject");
}

#[tokio::test]
async fn what_is_missing_or_wrong_is_said_with_the_remedy() {
    let missing = compared(Zone::default(), &RECORDS).await;
    assert!(missing.iter().all(|(result, _)| result == "missing"), "{missing:?}");
    let zone = Zone::default()
        .mx("x.example", 5, "other.example")
        .text("x.example", "v=spf1 ip4:192.0.2.7 -all")
        .text("one._domainkey.x.example", "v=DKIM1; k=ed25519; p=ABCE")
        .text("_dmarc.x.example", "v=DMARC1; p=none")
        .text("_dmarc.x.example", "v=DMARC1; p=reject")
        .trouble("_smtp._tls.x.example", RecordType::TXT, Trouble::ServFail)
        .service("_imaps._tcp.x.example", 143, "a.x.example")
        .reverse(HERE, "host-1.network.example");
    let expected = [
        ("missing", "the MX records point to other.example"),
        ("wrong", "add to the record: ip4:192.0.2.1"),
        ("wrong", "a different key is published: replace it"),
        ("wrong", "2 records found, but only one is allowed"),
        ("unknown", "no response from DNS: try again later"),
        ("missing", ""),
        ("wrong", "the PTR record points to host-1.network.example"),
    ];
    assert_eq!(compared(zone, &RECORDS).await, expected.map(|(result, remark)| (result.into(), remark.into())));
}

#[tokio::test]
async fn the_spf_record_of_a_host_and_its_source_address_are_compared_at_its_own_name() {
    let records =
        [("a.y.example", "TXT", "\"v=spf1 ip4:192.0.2.1 ip4:192.0.2.7 -all\""), ("a.y.example", "A", "192.0.2.7")];
    let zone = || Zone::default().host("a.y.example", HERE).text("a.y.example", "v=spf1 a -all");
    let expected = [("wrong".into(), "add to the record: ip4:192.0.2.7".into()), ("missing".into(), String::new())];
    assert_eq!(compared(zone(), &records).await, expected);
    let results = compared(zone().host("a.y.example", Ipv4Addr::new(192, 0, 2, 7)), &records).await;
    assert!(results.iter().all(|(result, _)| result == "ok"), "{results:?}");
}

#[tokio::test]
async fn the_path_of_another_dav_server_is_not_wrong() {
    let records = [("_caldavs._tcp.x.example", "TXT", "\"path=/dav/\"")];
    for (published, expected) in [("path=/dav/", "ok"), ("path=/remote.php/dav/", "missing")] {
        let zone = Zone::default().text("_caldavs._tcp.x.example", published);
        assert_eq!(compared(zone, &records).await[0].0, expected);
    }
}

#[tokio::test]
async fn tlsa_and_caa_may_be_absent_but_not_wrong() {
    let key = format!("3 1 1 {}", "07".repeat(32));
    let records = [("_25._tcp.a.x.example", "TLSA", key.as_str()), ("x.example", "CAA", "0 issue \"ca.example\"")];
    let tlsa = |form, octet| Zone::default().tlsa("a.x.example", 25, form, &[octet; 32]);
    for (zone, expected) in [
        (Zone::default(), ["optional", "optional"]),
        (tlsa((3, 1, 1), 7).issuer("x.example", Some("other.example")), ["ok", "ok"]),
        (tlsa((3, 1, 1), 8).issuer("x.example", None), ["wrong", "wrong"]),
        (tlsa((2, 1, 1), 8), ["unknown", "optional"]),
    ] {
        let results: Vec<String> = compared(zone, &records).await.into_iter().map(|(result, _)| result).collect();
        assert_eq!(results, expected);
    }
}
