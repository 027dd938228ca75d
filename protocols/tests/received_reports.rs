//! DMARC and TLS reports with the flaws that providers give them.

use protocols_auth::reports::{gzip, read_packed};

const DMARC: &str = "<feedback><report_metadata><org_name>Büro</org_name><email>a</email></report_metadata>\
    <policy_published><domain>x.example</domain></policy_published><record><row><source_ip>192.0.2.1</source_ip>\
    <count>2</count><policy_evaluated><dkim>pass</dkim></policy_evaluated></row>\
    <identifiers><header_from>x.example</header_from></identifiers></record></feedback>";
const TLS: &str = r#"{"report-id":"1","date-range":{"start-datetime":"2026-01-01T00:00:00Z"},"policies":[{
    "policy":{"policy-domain":"x.example"},"summary":{"total-successful-session-count":7},"failure-details":[]}]}"#;

fn assert_same(clean: &str, mut variants: Vec<Vec<u8>>) {
    let marked = format!("\u{feff}{clean}");
    variants.extend([marked.encode_utf16().flat_map(u16::to_le_bytes).collect(), marked.into()]);
    for file in variants {
        for packed in [&file, &[gzip(&file), b"\r\n".into()].concat()] {
            let expected = read_packed(clean.as_bytes()).unwrap();
            assert_eq!(read_packed(packed).ok(), Some(expected), "{}", file.escape_ascii());
        }
    }
}

#[test]
fn flawed_dmarc_reports_say_the_same_as_clean_ones() {
    let clean = read_packed(DMARC.as_bytes()).unwrap();
    assert_eq!((clean.organization.as_str(), clean.passed, clean.failed), ("Büro", 2, 0));
    let edits = [
        ("pass", " Pass\n"),
        ("dkim", "DKIM"),
        ("x.example", "X.Example."),
        ("<domain>x.example</domain>", ""),
        ("<feedback>", "<xs:schema xmlns:xs='x'><feedback>"),
        (">a<", ">A & B <a@b.example><"),
    ];
    let mut variants: Vec<Vec<u8>> = edits.map(|(old, new)| DMARC.replace(old, new).into()).into();
    variants.push(format!("<?xml version='1.0' encoding='ISO-8859-1'?>{DMARC}").chars().map(|it| it as u8).collect());
    assert_same(DMARC, variants);
    for (old, new) in [(">2<", ">two<"), ("</record>", ""), ("</feedback>", "")] {
        assert!(read_packed(DMARC.replace(old, new).as_bytes()).is_err(), "{old}");
    }
}

#[test]
fn flawed_tls_reports_say_the_same_as_clean_ones() {
    let clean = read_packed(TLS.as_bytes()).unwrap();
    assert_eq!((clean.begin, clean.passed, clean.failed), (1_767_225_600, 7, 0));
    let edits = [("[]", "null"), ("\"1\"", "1"), (":7", ":\"7\""), ("00Z", "00"), ("x.example", "X.example.")];
    assert_same(TLS, edits.map(|(old, new)| TLS.replace(old, new).into()).into());
}
