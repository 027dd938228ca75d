//! What the hosts that led a message on vouch for (RFC 8617): a list or a forwarder that changes a message breaks its signature, and says here
//! that it was good before.

use super::Outcome;
use super::strip::unquoted;

/// The result of a chain (RFC 8617 section 4.4).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arc {
    /// `Pass` or `Fail`.
    pub outcome: Outcome,
    /// Why it failed, for people; empty for a good one.
    pub reason: &'static str,
    /// The trusted domain for whose word the message counts as its author's, in A-labels and lower case.
    pub voucher: Option<String>,
}

/// A domain that led the message on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Forwarder {
    /// Its name, in A-labels and lower case.
    pub(super) domain: String,
    /// Whether it found that DMARC passes for the author.
    pub(super) has_passed_dmarc: bool,
}

impl Arc {
    pub(super) fn broken(reason: &'static str) -> Arc {
        Arc { outcome: Outcome::Fail, reason, voucher: None }
    }
}

/// The domain that found DMARC passed, when it and all behind it are in `trusted`: one that is not could have written what stands below it.
/// The last forwarder comes first.
pub(super) fn voucher(forwarders: Vec<Forwarder>, trusted: &[String]) -> Option<String> {
    let mut behind = forwarders.into_iter().take_while(|forwarder| trusted.contains(&forwarder.domain));
    behind.find(|forwarder| forwarder.has_passed_dmarc).map(|forwarder| forwarder.domain)
}

/// Whether results of this host say that the ARC sets of a message are good.
pub fn finds_chain_good(results: &str) -> bool {
    unquoted(&results.to_lowercase())
        .iter()
        .skip(1)
        .any(|result| result.split_ascii_whitespace().next() == Some("arc=pass"))
}

/// Whether the results of a host (RFC 8601, behind `i=…;`) say that DMARC passes for this author's domain.
pub(super) fn passes_dmarc(results: &[u8], author: &str) -> bool {
    let text = unquoted(&String::from_utf8_lossy(results).to_lowercase());
    text.iter().skip(1).any(|result| {
        let mut words = result.split_ascii_whitespace();
        let from = result.split_ascii_whitespace().find_map(|word| word.strip_prefix("header.from="));
        words.next() == Some("dmarc=pass") && from == Some(author)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_results_for_the_author_count() {
        let cases = [
            (
                " mx.list.example; spf=pass smtp.mailfrom=x.example; dmarc=pass (p=none dis=none) header.from=x.example",
                true,
            ),
            ("mx; DMARC=pass\r\n\tpolicy.dmarc=none\r\n\theader.from=\"X.example\"", true),
            ("mx; dmarc=pass header.from=y.example", false),
            ("mx; dmarc=pass", false),
            (
                "mx; dmarc=fail (dmarc=pass header.from=x.example; dmarc=pass header.from=x.example) header.from=x.example",
                false,
            ),
            ("mx; spf=pass smtp.mailfrom=\"a; dmarc=pass header.from=x.example \"", false),
            ("dmarc=pass header.from=x.example", false),
        ];
        for (results, passes) in cases {
            assert_eq!(passes_dmarc(results.as_bytes(), "x.example"), passes, "{results}");
        }
    }

    #[test]
    fn trust_ends_at_the_first_stranger() {
        let forwarder = |domain: &str, has_passed_dmarc| Forwarder { domain: domain.to_owned(), has_passed_dmarc };
        let trusted = ["list.example".to_owned(), "university.example".to_owned()];
        let long = || vec![forwarder("university.example", false), forwarder("list.example", true)];
        assert_eq!(voucher(long(), &trusted).as_deref(), Some("list.example"));
        assert_eq!(voucher(long(), &trusted[..1]), None);
        assert_eq!(voucher(vec![forwarder("evil.example", true), forwarder("list.example", true)], &trusted), None);
        assert_eq!(voucher(Vec::new(), &trusted), None);
    }
}
