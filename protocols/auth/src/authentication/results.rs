//! Writes Authentication-Results (RFC 8601).
//!
//! ```abnf
//! authres-payload = [CFWS] authserv-id [ CFWS authres-version ] ( no-result / 1*resinfo ) [CFWS] CRLF
//! resinfo         = [CFWS] ";" methodspec [ CFWS reasonspec ] [ CFWS 1*propspec ]
//! ```

use super::Outcome;
use super::arc::Arc;
use super::dmarc::Dmarc;
use super::judge::{Results, SignatureResult};
use super::spf::Spf;
use std::fmt::Write as _;

/// Longest line in octets, without the CRLF (RFC 5322 section 2.1.1).
const LINE_BYTES: usize = 74;

/// The field with its CRLF. `host` is the name by which readers know that we wrote it.
pub fn field(host: &str, results: &Results) -> String {
    let mut field = format!("Authentication-Results: {}", value(host));
    for words in parts(results) {
        field.push_str(";\r\n\t");
        let mut line = 8;
        for (place, word) in words.iter().enumerate() {
            if place > 0 && line + 1 + word.len() > LINE_BYTES {
                field.push_str("\r\n\t");
                line = 8;
            } else if place > 0 {
                field.push(' ');
                line += 1;
            }
            field.push_str(word);
            line += word.len();
        }
    }
    field.push_str("\r\n");
    field
}

/// `top`, which ends in CRLF, with the field below it: as it is, and in exactly `bytes` octets, the rest of which is white space. What does
/// not fit is left out: first signatures that do not speak for the author, then all, then every result.
pub fn head(bytes: usize, top: &str, host: &str, results: Option<&Results>) -> Option<(String, Vec<u8>)> {
    let fields = results.into_iter().flat_map(ever_shorter).map(|results| field(host, &results));
    let nothing = std::iter::once_with(|| format!("Authentication-Results: {};\r\n\tnone\r\n", value(host)));
    let whole = fields.chain(nothing).map(|field| format!("{top}{field}")).find(|text| text.len() <= bytes)?;
    Some((whole.clone(), padded(whole, bytes)))
}

fn ever_shorter(results: &Results) -> [Results; 3] {
    let speaks = |signature: &&SignatureResult| {
        signature.by.as_ref().is_some_and(|(domain, ..)| {
            results.dmarc.domain.ends_with(domain.as_str()) || domain.ends_with(&results.dmarc.domain)
        })
    };
    let some = results.dkim.iter().filter(speaks).take(1).cloned().collect();
    [results.dkim.clone(), some, Vec::new()].map(|dkim| Results { dkim, ..results.clone() })
}

/// Spaces in front of the last CRLF, in lines of their own behind a fold where there are many. `text` is at most
/// `bytes` long.
pub fn padded(mut text: String, bytes: usize) -> Vec<u8> {
    let mut missing = bytes - text.len();
    text.truncate(text.len() - 2);
    while missing > 0 {
        let line = missing.min(LINE_BYTES - 2);
        // A line of white space alone would be obsolete syntax (RFC 5322 section 4.2): it gets an empty comment.
        if line >= 5 {
            text.push_str("\r\n\t()");
            text.extend(std::iter::repeat_n(' ', line - 5));
        } else {
            text.extend(std::iter::repeat_n(' ', line));
        }
        missing -= line;
    }
    text.push_str("\r\n");
    text.into_bytes()
}

fn parts(results: &Results) -> Vec<Vec<String>> {
    let mut parts: Vec<_> = results.client.iter().map(|_| spf(&results.spf)).collect();
    if results.dkim.is_empty() {
        parts.push(vec!["dkim=none".to_owned()]);
    }
    parts.extend(results.dkim.iter().map(dkim));
    parts.push(dmarc(&results.dmarc));
    parts.extend(results.arc.as_ref().map(arc));
    parts
}

fn spf(spf: &Spf) -> Vec<String> {
    let property = if spf.is_helo { "smtp.helo" } else { "smtp.mailfrom" };
    vec![format!("spf={}", spf.outcome.name()), format!("{property}={}", value(&spf.domain))]
}

fn dkim(signature: &SignatureResult) -> Vec<String> {
    let mut words = vec![format!("dkim={}", signature.verdict.word.name())];
    if !signature.verdict.reason.is_empty() {
        words.push(format!("reason=\"{}\"", signature.verdict.reason));
    }
    if let Some((domain, selector, algorithm)) = &signature.by {
        words.push(format!("header.d={}", value(domain)));
        words.push(format!("header.s={}", value(selector)));
        words.push(format!("header.a={algorithm}"));
        words.push(format!("header.b={}", value(&signature.start)));
    }
    words
}

fn dmarc(dmarc: &Dmarc) -> Vec<String> {
    let mut words = vec![format!("dmarc={}", dmarc.outcome.name())];
    if dmarc.outcome == Outcome::Fail {
        words.push(format!("policy.dmarc={}", dmarc.policy.name()));
    }
    if !dmarc.domain.is_empty() {
        words.push(format!("header.from={}", value(&dmarc.domain)));
    }
    words
}

fn arc(arc: &Arc) -> Vec<String> {
    let reason = (!arc.reason.is_empty()).then(|| format!("reason=\"{}\"", arc.reason));
    [format!("arc={}", arc.outcome.name())].into_iter().chain(reason).collect()
}

/// A token, or a quoted string (RFC 2045 section 5.1); whatever a client sent cannot end the field.
fn value(text: &str) -> String {
    let is_token = |character: char| character.is_ascii_graphic() && !"()<>@,;:\\\"/[]?=".contains(character);
    if !text.is_empty() && text.chars().all(is_token) {
        return text.to_owned();
    }
    let mut quoted = String::from("\"");
    for character in text.chars().take(VALUE_CHARACTERS_MAX) {
        match character {
            '"' | '\\' => {
                let _ = write!(quoted, "\\{character}");
            }
            ' '..='~' => quoted.push(character),
            _ => quoted.push('?'),
        }
    }
    quoted + "\""
}

/// Domains have no more.
const VALUE_CHARACTERS_MAX: usize = 255;

#[cfg(test)]
mod tests {
    use super::super::dmarc::Policy;
    use super::super::judge::Client;
    use super::*;
    use crate::dkim::{Verdict, Word};
    use protocols_base::mime::fields;

    fn results(signatures: usize) -> Results {
        let signature = |number: usize| SignatureResult {
            verdict: Verdict::new(Word::Fail, "body hash did not verify"),
            by: Some((format!("s{number}.example"), "x".repeat(60), "rsa-sha256")),
            start: "ab/+cdef".into(),
        };
        Results {
            client: Some(Client { address: [192, 0, 2, 1].into(), helo: String::new(), sender: None }),
            spf: Spf { outcome: Outcome::SoftFail, domain: "evil\r\nX: \"y".into(), is_helo: true },
            dkim: (0..signatures).map(signature).collect(),
            dmarc: Dmarc { outcome: Outcome::Fail, policy: Policy::Quarantine, ..Dmarc::none("s7.example") },
            arc: None,
        }
    }

    #[test]
    fn nothing_a_client_says_leaves_its_value() {
        let field = field("mx.example.org", &results(1));
        assert_eq!(fields(field.as_bytes()).count(), 1);
        assert!(field.contains("smtp.helo=\"evil??X: \\\"y\"") && field.contains("header.b=\"ab/+cdef\""), "{field}");
        assert!(field.contains("dmarc=fail policy.dmarc=quarantine header.from=s7.example\r\n"), "{field}");
    }

    #[test]
    fn the_reserved_octets_are_filled_exactly() {
        let top = "Return-Path: <a@x.example>\r\n";
        for (signatures, kept) in [(0, 0), (1, 1), (3, 3), (8, 1)] {
            let (fields, head) = head(1024, top, "mx.example.org", Some(&results(signatures))).unwrap();
            assert!(fields.len() <= 1024 && head.starts_with(fields.trim_end().as_bytes()));
            let text = String::from_utf8(head).unwrap();
            assert_eq!((text.len(), protocols_base::mime::fields(text.as_bytes()).count()), (1024, 2));
            assert!(text.starts_with(top) && text.ends_with("\r\n") && text.lines().all(|line| line.len() <= 78));
            assert_eq!(text.matches("header.d=").count(), kept, "{text}");
            assert!(kept != 1 || signatures == 1 || text.contains("header.d=s7.example"));
        }
        for length in 0..200 {
            assert_eq!(padded("A: b\r\n".into(), 6 + length).len(), 6 + length);
        }
        let (shortest, _) = head(80, top, "mx.example.org", Some(&results(0))).unwrap();
        assert!(shortest.ends_with("mx.example.org;\r\n\tnone\r\n"));
        assert_eq!(head(60, top, "mx.example.org", Some(&results(0))), None);
    }
}
