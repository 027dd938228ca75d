//! The address in From, and whether SPF or DKIM confirm its domain. An arriving message and its stored copy give the
//! same answer, because both are judged by the text of our Authentication-Results field.

use super::address_hash;
use mail_core::directory::{normalise_address, normalise_domain, unquoted};
use model::directory::domain_of;
use model::directory::spam::AddressHash;
use protocols_auth::authentication::{Results, field};
use protocols_base::address::is_at_or_below;
use protocols_base::mime::fields;
use spam::Excerpt;

/// The author of a message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sender {
    /// Normalised; `None` unless From has exactly one valid address.
    pub address: Option<String>,
    /// DMARC passes, or the domain has no policy and SPF or DKIM pass for it, a parent or a subdomain.
    pub is_authenticated: bool,
    /// The domains of the DKIM signatures that pass.
    pub signers: Vec<String>,
    /// What its host called itself. A stored copy does not say.
    pub helo: Option<String>,
}

impl Sender {
    /// Of a message that has just been checked.
    pub fn of(excerpt: &Excerpt, results: Option<&Results>) -> Sender {
        let text = results.map(|results| field("", results)).unwrap_or_default();
        let helo = results.and_then(|results| results.client.as_ref()).map(|client| client.helo.clone());
        Sender { helo, ..Sender::by_results(excerpt, text.as_bytes()) }
    }

    /// Of a stored message that begins with `header`. Only results above the first Received field are ours.
    pub fn of_stored(excerpt: &Excerpt, header: &[u8]) -> Sender {
        let mut ours = fields(header).take_while(|field| !field.is("Received"));
        let results = ours.find(|field| field.is("Authentication-Results"));
        Sender::by_results(excerpt, results.map(|field| field.value).unwrap_or_default())
    }

    fn by_results(excerpt: &Excerpt, results: &[u8]) -> Sender {
        let address = match excerpt.authors.as_slice() {
            [author] => normalised(&author.address),
            _ => None,
        };
        let results = without_quoted_strings(results);
        let is_authenticated = address.as_ref().is_some_and(|from| confirms(&results, domain_of(from)));
        Sender { address, is_authenticated, signers: signers(&results), helo: None }
    }

    /// The address, if it is authenticated.
    pub fn authenticated(&self) -> Option<&str> {
        self.address.as_deref().filter(|_| self.is_authenticated)
    }

    /// What rows store of an authenticated address.
    pub fn hash(&self) -> Option<AddressHash> {
        self.authenticated().map(address_hash)
    }
}

/// The form in which addresses of headers, envelopes, contacts and lists are compared.
pub(super) fn normalised(address: &str) -> Option<String> {
    normalise_address(&unquoted(address).ok()?).ok()
}

fn confirms(results: &str, author: &str) -> bool {
    let mut is_confirmed = false;
    for result in results.split(';').skip(1) {
        let mut words = result.split_whitespace();
        let method = words.next();
        let mut domain = |property: &str| normalise_domain(words.find_map(|word| word.strip_prefix(property))?).ok();
        let is_aligned = |domain: String| {
            let is_related = is_at_or_below(&domain, author) || is_at_or_below(author, &domain);
            is_related && domain.contains('.') && author.contains('.')
        };
        match method {
            Some("dmarc=pass") => return domain("header.from=").is_some_and(|domain| domain == author),
            Some("dmarc=fail") => return false,
            Some("spf=pass") => is_confirmed |= domain("smtp.mailfrom=").is_some_and(is_aligned),
            Some("dkim=pass") => is_confirmed |= domain("header.d=").is_some_and(is_aligned),
            _ => {}
        }
    }
    is_confirmed
}

fn signers(results: &str) -> Vec<String> {
    let signer = |result: &str| {
        let mut words = result.split_whitespace();
        words.next().filter(|method| *method == "dkim=pass")?;
        words.find_map(|word| word.strip_prefix("header.d=")).map(str::to_owned)
    };
    results.split(';').skip(1).filter_map(signer).collect()
}

/// Quoted strings hold a sender's text, which may look like results.
fn without_quoted_strings(value: &[u8]) -> String {
    let (mut plain, mut is_quoted, mut bytes) = (String::new(), false, value.iter());
    while let Some(&byte) = bytes.next() {
        match byte {
            b'"' => is_quoted = !is_quoted,
            b'\\' if is_quoted => _ = bytes.next(),
            _ if is_quoted => {}
            _ => plain.push(char::from(byte)),
        }
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_authenticated(top: &str, from: &str) -> bool {
        let message = format!("{top}\r\nReceived: by mx\r\nFrom: {from}\r\n\r\n");
        Sender::of_stored(&Excerpt::of(message.as_bytes()), message.as_bytes()).is_authenticated
    }

    #[test]
    fn only_aligned_results_authenticate() {
        for (results, expected) in [
            ("dmarc=pass header.from=a.shop.example", true),
            ("spf=pass smtp.mailfrom=bounce.a.shop.example; dmarc=none", true),
            ("spf=fail smtp.mailfrom=x.example;\r\n\tdkim=pass header.d=shop.example; dmarc=none", true),
            ("dkim=pass header.d=shop.example; dmarc=fail header.from=a.shop.example", false),
            ("dkim=pass header.d=b.shop.example; dkim=pass header.d=example; dkim=pass header.d=hop.example", false),
            ("dmarc=pass header.from=x.example", false),
            (r#"dkim=fail header.s="\"; dkim=pass header.d=shop.example ""#, false),
        ] {
            let top = format!("Authentication-Results: mx; {results}");
            assert_eq!(is_authenticated(&top, "Ann@A.shop.example"), expected, "{results}");
        }
    }

    #[test]
    fn foreign_results_and_several_authors_do_not_authenticate() {
        let top = "Authentication-Results: mx; dmarc=pass header.from=xn--bcher-kva.example";
        assert!(is_authenticated(top, "a@bücher.example"));
        assert!(!is_authenticated(top, "a@bücher.example, b@x.example"));
        assert!(!is_authenticated(&format!("Received: by mx\r\n{top}"), "a@bücher.example"));
    }

    #[test]
    fn stored_hashes_stay_what_they_are() {
        assert_eq!(address_hash("abc").0, 0x6437_b3ac_3846_5133);
    }
}
