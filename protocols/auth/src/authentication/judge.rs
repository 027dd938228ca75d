//! All methods on one message. Questions that do not depend on each other are named together.

use super::Outcome;
use super::arc::{Arc, Forwarder, passes_dmarc, voucher};
use super::dmarc::{self, Dmarc, Identifier, Policy};
use super::lookup::{Answer, Answers, Missing, Question};
use super::spf::{Spf, check_host};
use crate::dkim::{KeyRecord, Signature, Verdict, Verification, Word};
use crate::limits::authentication::AUTHOR_DOMAINS_MAX;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use protocols_base::address::Address;
use protocols_base::mime::{claimed_authors, fields};
use std::net::IpAddr;

/// Who brought the message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Client {
    /// Where it connected from.
    pub address: IpAddr,
    /// What it called itself.
    pub helo: String,
    /// What MAIL said.
    pub sender: Option<Address>,
}

/// What is known of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Results {
    /// The host that SPF was checked for. `None` when it is unknown: then `spf` neither passes nor fails.
    pub client: Option<Client>,
    /// Whether the host may send for the domain of the envelope.
    pub spf: Spf,
    /// By signature, from the top.
    pub dkim: Vec<SignatureResult>,
    /// Whether either speaks for the author.
    pub dmarc: Dmarc,
    /// What came of the ARC sets; `None` without any.
    pub arc: Option<Arc>,
}

impl Results {
    /// Whether the message counts as that of its author, for DMARC or for the word of a trusted forwarder.
    pub fn is_authors(&self) -> bool {
        self.dmarc.outcome == Outcome::Pass || self.voucher().is_some()
    }

    /// The trusted forwarder that found the message good.
    pub fn voucher(&self) -> Option<&str> {
        self.arc.as_ref()?.voucher.as_deref()
    }
}

/// What is known of a signature.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignatureResult {
    /// The verdict.
    pub verdict: Verdict,
    /// `d=`, `s=` and `a=`; `None` when the field cannot be read.
    pub by: Option<(String, String, &'static str)>,
    /// The first characters of `b=`: signatures of one domain differ in them (RFC 6008).
    pub start: String,
}

/// The evaluation of one message.
#[derive(Debug)]
pub struct Authentication {
    client: Option<Client>,
    message: Verification,
    /// UTC seconds.
    now: u64,
    /// Domains whose word about a message is taken for true.
    trusted: Vec<String>,
    answers: Answers,
    /// Verified once.
    dkim: Option<Vec<SignatureResult>>,
}

impl Authentication {
    /// Nothing is known yet. Without a client SPF is not checked. `now` is in UTC seconds.
    pub fn new(client: impl Into<Option<Client>>, message: Verification, now: u64) -> Authentication {
        let client = client.into();
        Authentication { client, message, now, trusted: Vec::new(), answers: Answers::default(), dkim: None }
    }

    /// The same, with forwarders whose word is taken for true; names are in lower case.
    pub fn trusting(mut self, forwarders: &[String]) -> Authentication {
        self.trusted = forwarders.to_vec();
        self
    }

    /// What the DNS has answered goes here.
    pub fn answers(&mut self) -> &mut Answers {
        &mut self.answers
    }

    /// The results.
    ///
    /// # Errors
    /// The questions whose answers are needed next, each once.
    pub fn results(&mut self) -> Result<Results, Vec<Question>> {
        let mut missing = Vec::new();
        let spf = match &self.client {
            Some(client) => check_client(client, &self.answers).map_err(|question| missing.push(question)).ok(),
            None => Some(Spf { outcome: Outcome::None, domain: String::new(), is_helo: false }),
        };
        missing.extend(self.keys());
        let authors = authors(self.message.header());
        // The policy can be asked for before it is known who signed.
        for author in authors.iter().take(AUTHOR_DOMAINS_MAX) {
            missing.extend(dmarc::evaluate(author, &[], &self.answers).err().into_iter().flatten());
        }
        let Some(spf) = spf.filter(|_| missing.is_empty()) else { return Err(unique(missing)) };
        let dkim = match self.dkim.take() {
            Some(dkim) => dkim,
            None => self.verify(),
        };
        let identifiers = identifiers(&spf, &dkim);
        self.dkim = Some(dkim.clone());
        let dmarc = self.dmarc(&authors, &identifiers).map_err(unique)?;
        let arc = self.arc(&dmarc.domain).map_err(unique)?;
        Ok(Results { client: self.client.clone(), spf, dkim, dmarc, arc })
    }

    /// The key records that are still to be asked for.
    fn keys(&self) -> Vec<Question> {
        let open = self.message.signatures(self.now).filter_map(|(signature, certain)| certain.ok().and(signature));
        let missing = |signature: &Signature| self.answers.get(key_question(signature)).err();
        open.filter_map(missing).map(|Missing(question)| question).collect()
    }

    fn verify(&self) -> Vec<SignatureResult> {
        let signatures = self.message.signatures(self.now);
        let result = |(signature, certain): (Option<&Signature>, Result<(), Verdict>)| {
            let by = |signature: &Signature| {
                (ascii(&signature.domain), signature.selector.clone(), signature.algorithm.name())
            };
            let start = |signature: &Signature| STANDARD.encode(&signature.value).chars().take(8).collect();
            SignatureResult {
                verdict: match (signature, certain) {
                    (Some(signature), Ok(())) => self.verdict(signature),
                    (_, certain) => certain.err().unwrap_or(Verdict::new(Word::Neutral, "no signature")),
                },
                by: signature.map(by),
                start: signature.map(start).unwrap_or_default(),
            }
        };
        signatures.map(result).collect()
    }

    fn verdict(&self, signature: &Signature) -> Verdict {
        match self.key(signature) {
            Ok(key) => self.message.verify(signature, &key),
            Err(verdict) => verdict,
        }
    }

    fn key(&self, signature: &Signature) -> Result<KeyRecord, Verdict> {
        let no_key = Verdict::new(Word::PermError, "no key record");
        let texts = match self.answers.get(key_question(signature)) {
            Ok(Answer::Texts(texts)) => texts,
            Ok(Answer::Trouble) | Err(_) => {
                return Err(Verdict::new(Word::TempError, "key record temporarily unavailable"));
            }
            Ok(_) => return Err(no_key),
        };
        // RFC 6376 section 3.6.2.2: of several records any may be taken.
        texts.iter().map(|text| KeyRecord::parse(text)).reduce(|first, next| first.or(next)).unwrap_or(Err(no_key))
    }

    /// RFC 8617 section 5.2. A stranger can write fifty sets: the keys of all but the last are asked for when that one is good.
    fn arc(&self, author: &str) -> Result<Option<Arc>, Vec<Question>> {
        let chain = match self.message.chain(self.now) {
            None => return Ok(None),
            Some(Ok(chain)) => chain,
            Some(Err(reason)) => return Ok(Some(Arc::broken(reason))),
        };
        let ask = |signatures: &mut dyn Iterator<Item = &Signature>| {
            let missing = |signature| self.answers.get(key_question(signature)).err().map(|Missing(question)| question);
            let questions: Vec<Question> = signatures.filter_map(missing).collect();
            if questions.is_empty() { Ok(()) } else { Err(questions) }
        };
        let newest_first = chain.sets().iter().enumerate().rev();
        ask(&mut newest_first.clone().take(1).map(|(_, set)| &set.seal).chain([chain.newest()]))?;
        let by_host = self.verdict(chain.newest());
        if by_host.word != Word::Pass {
            return Ok(Some(Arc::broken(by_host.reason)));
        }
        let mut forwarders = Vec::new();
        for (place, set) in newest_first.clone() {
            let verdict = self.key(&set.seal).map_or_else(|verdict| verdict, |key| chain.verify(place, &key));
            if verdict.word != Word::Pass {
                return Ok(Some(Arc::broken(verdict.reason)));
            }
            if forwarders.is_empty() {
                ask(&mut newest_first.clone().map(|(_, set)| &set.seal))?;
            }
            let domain = ascii(&set.seal.domain);
            forwarders.push(Forwarder { domain, has_passed_dmarc: passes_dmarc(&set.results, author) });
        }
        Ok(Some(Arc { outcome: Outcome::Pass, reason: "", voucher: voucher(forwarders, &self.trusted) }))
    }

    /// A message with authors in several domains passes when all of them do (RFC 9989 section 11.5 warns of what is hidden there).
    fn dmarc(&self, authors: &[String], identifiers: &[Identifier]) -> Result<Dmarc, Vec<Question>> {
        if authors.len() > AUTHOR_DOMAINS_MAX {
            return Ok(Dmarc { outcome: Outcome::Fail, policy: Policy::Reject, ..Dmarc::none("") });
        }

        let mut worst = None;
        for author in authors {
            let dmarc = dmarc::evaluate(author, identifiers, &self.answers)?;
            let weight = |dmarc: &Dmarc| {
                ((dmarc.outcome == Outcome::Fail).then_some(dmarc.policy), dmarc.outcome != Outcome::Pass)
            };
            if worst.as_ref().is_none_or(|worst| weight(worst) < weight(&dmarc)) {
                worst = Some(dmarc);
            }
        }
        Ok(worst.unwrap_or_else(|| Dmarc::none("")))
    }
}

/// SPF alone, which can be evaluated before the message comes.
///
/// # Errors
/// The question whose answer is missing.
pub fn check_client(client: &Client, answers: &Answers) -> Result<Spf, Question> {
    let Client { address, helo, sender } = client;
    let helo_domain = ascii(helo);
    // RFC 7208 section 2.4: the null sender stands for the postmaster of HELO.
    let (domain, mailbox) = match sender {
        Some(sender) => (ascii(sender.domain()), format!("{}@{}", sender.local_part(), ascii(sender.domain()))),
        None => (helo_domain.clone(), format!("postmaster@{helo_domain}")),
    };
    let outcome = check_host(*address, &domain, &mailbox, &helo_domain, answers)?;
    Ok(Spf { outcome, domain, is_helo: sender.is_none() })
}

fn key_question(signature: &Signature) -> Question {
    Question::Texts(ascii(&signature.key_name()))
}

fn identifiers(spf: &Spf, dkim: &[SignatureResult]) -> Vec<Identifier> {
    let by_host = match spf.outcome {
        Outcome::Pass | Outcome::TempError => {
            Some(Identifier { domain: spf.domain.clone(), is_dkim: false, is_certain: spf.outcome == Outcome::Pass })
        }
        _ => None,
    };
    let by_signature = dkim.iter().filter_map(|signature| {
        let is_certain = signature.verdict.word == Word::Pass;
        let counts = is_certain || signature.verdict.word == Word::TempError;
        let (domain, ..) = signature.by.as_ref().filter(|_| counts)?;
        Some(Identifier { domain: domain.clone(), is_dkim: true, is_certain })
    });
    // What is certain first: it may spare questions.
    let mut identifiers: Vec<_> = by_host.into_iter().chain(by_signature).collect();
    identifiers.sort_by_key(|identifier| !identifier.is_certain);
    identifiers
}

/// The domains of the authors, each once; at most one more than are evaluated.
fn authors(header: &[u8]) -> Vec<String> {
    let from = fields(header).filter(|field| field.is("From")).flat_map(|field| claimed_authors(field.value));
    let domain = |address: protocols_base::mime::Address| String::from_utf8(address.host?.to_vec()).ok();
    let mut domains: Vec<String> = Vec::new();
    for domain in from.filter_map(domain).filter(|domain| !domain.is_empty()).map(|domain| ascii(&domain)) {
        if !domains.contains(&domain) && domains.len() <= AUTHOR_DOMAINS_MAX {
            domains.push(domain);
        }
    }
    domains
}

/// In A-labels and lower case (RFC 9989 section 5.3.1); what cannot be converted is asked for as it is, and not found.
fn ascii(domain: &str) -> String {
    let domain = domain.trim_end_matches('.');
    if domain.is_ascii() {
        return domain.to_ascii_lowercase();
    }
    idna::domain_to_ascii(domain).unwrap_or_else(|_| domain.to_lowercase())
}

fn unique(questions: Vec<Question>) -> Vec<Question> {
    let mut unique = Vec::with_capacity(questions.len());
    for question in questions {
        if !unique.contains(&question) {
            unique.push(question);
        }
    }
    unique
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::authentication::field;
    use crate::dkim::{Algorithm, Signer, SigningKey, Verifier};

    const SEED: [u8; 32] = [7; 32];

    fn signed(message: &str, domain: &str) -> String {
        let mut signer = Signer::default();
        signer.push(message.as_bytes());
        let key = SigningKey::new(Algorithm::Ed25519Sha256, &SEED).unwrap();
        signer.finish().unwrap().sign(&key, domain, "one", 1_000_000_000).unwrap() + message
    }

    fn authenticated(message: &str, sender: Option<&str>, records: &[(&str, String)]) -> Results {
        let mut verifier = Verifier::default();
        verifier.push(message.as_bytes());
        let sender = sender.map(|sender| Address::parse(sender).unwrap());
        let client = Client { address: "192.0.2.1".parse().unwrap(), helo: "mx.x.example".into(), sender };
        let trusted = ["list.example".to_owned()];
        let mut authentication = Authentication::new(client, verifier.finish(), 1_000_000_000).trusting(&trusted);
        let mut asked = Vec::new();
        loop {
            let questions = match authentication.results() {
                Ok(results) => return results,
                Err(questions) => questions,
            };
            for question in questions {
                assert!(!asked.contains(&question), "{question:?} is asked once");
                asked.push(question.clone());
                let record = records.iter().find(|(name, _)| question == Question::Texts((*name).into()));
                let answer = match record {
                    Some((_, text)) if text == "trouble" => Answer::Trouble,
                    Some((_, text)) => Answer::Texts(vec![text.as_bytes().to_vec()]),
                    None => Answer::Nothing { name_exists: false },
                };
                authentication.answers().add(question, answer);
            }
        }
    }

    fn records(key: &str) -> Vec<(&'static str, String)> {
        let published = SigningKey::new(Algorithm::Ed25519Sha256, &SEED).unwrap().record();
        vec![
            ("x.example", "v=spf1 ip4:192.0.2.1 -all".into()),
            ("y.example", "v=spf1 -all".into()),
            ("_dmarc.x.example", "v=DMARC1; p=reject".into()),
            ("one._domainkey.x.example", if key.is_empty() { published } else { key.into() }),
        ]
    }

    const MESSAGE: &str = "From: A <a@x.example>\r\nSubject: s\r\n\r\nbody\r\n";

    #[test]
    fn either_method_speaks_for_the_author() {
        let both = authenticated(&signed(MESSAGE, "x.example"), Some("a@x.example"), &records(""));
        assert_eq!(
            (both.spf.outcome, both.dkim[0].verdict, both.dmarc.outcome),
            (Outcome::Pass, Verdict::PASS, Outcome::Pass)
        );
        let text = field("mx.example.org", &both);
        let start = &both.dkim[0].start;
        let expected = format!(
            "Authentication-Results: mx.example.org;\r\n\tspf=pass smtp.mailfrom=x.example;\r\n\t\
             dkim=pass header.d=x.example header.s=one header.a=ed25519-sha256\r\n\theader.b=\"{start}\";\r\n\t\
             dmarc=pass header.from=x.example\r\n"
        );
        assert_eq!(text.replace('"', ""), expected.replace('"', ""));
        let by_signature = authenticated(&signed(MESSAGE, "x.example"), Some("a@y.example"), &records(""));
        assert_eq!((by_signature.spf.outcome, by_signature.dmarc.outcome), (Outcome::Fail, Outcome::Pass));
        let by_host = authenticated(MESSAGE, Some("a@x.example"), &records(""));
        assert_eq!((by_host.dkim.len(), by_host.dmarc.outcome), (0, Outcome::Pass));
    }

    #[test]
    fn a_forged_author_fails_and_trouble_does_not() {
        let forged = authenticated(&signed(MESSAGE, "y.example"), Some("a@y.example"), &records(""));
        assert_eq!((forged.dmarc.outcome, forged.dmarc.policy), (Outcome::Fail, Policy::Reject));
        let unknown = authenticated(&signed(MESSAGE, "x.example"), Some("a@y.example"), &records("trouble"));
        assert_eq!(unknown.dmarc.outcome, Outcome::TempError);
        let hidden = format!("From: b@free.example\r\n{MESSAGE}");
        let two = authenticated(&hidden, Some("a@free.example"), &records(""));
        assert_eq!((two.dmarc.outcome, two.dmarc.domain.as_str()), (Outcome::Fail, "x.example"));
        let report = authenticated(MESSAGE, None, &records(""));
        assert_eq!((report.spf.is_helo, report.spf.domain.as_str()), (true, "mx.x.example"));
        assert_eq!(authenticated("Subject: none\r\n\r\n", None, &[]).dmarc.outcome, Outcome::None);
    }

    #[test]
    fn no_other_author_excuses_a_forged_one() {
        let mut records = records("");
        records.push(("_dmarc.lax.example", "v=DMARC1; p=none".into()));
        for (from, domain) in [
            ("b@free.example \"Bank\" <a@x.example>", "x.example"),
            ("<b@free.example> \"Bank\" <a@x.example>", "x.example"),
            ("=?utf-8?q?a=40x.example?=, b@free.example", "x.example"),
            ("b@lax.example, a@x.example", "x.example"),
            ("b@1.example, b@2.example, b@3.example, b@4.example, a@x.example", ""),
        ] {
            let dmarc = authenticated(&format!("From: {from}\r\n\r\n"), Some("b@free.example"), &records).dmarc;
            assert_eq!(
                (dmarc.outcome, dmarc.policy, &*dmarc.domain),
                (Outcome::Fail, Policy::Reject, domain),
                "{from}"
            );
        }
    }

    /// The message as `domain` leads it on, which has found `results`.
    fn sealed(message: &str, domain: &str, results: &str) -> String {
        let mut signer = Signer::default();
        signer.push(message.as_bytes());
        let key = SigningKey::new(Algorithm::Ed25519Sha256, &SEED).unwrap();
        let by = crate::dkim::Signatory { key: &key, domain, selector: "one", now: 1_000_000_000 };
        signer.finish().unwrap().seal(results, true, &by).unwrap().unwrap() + message
    }

    fn vouched(message: &str) -> Option<Arc> {
        let published = SigningKey::new(Algorithm::Ed25519Sha256, &SEED).unwrap().record();
        let keys = ["one._domainkey.list.example", "one._domainkey.far.example"].map(|name| (name, published.clone()));
        let records = [records("").as_slice(), &keys].concat();
        authenticated(message, Some("owner@list.example"), &records).arc
    }

    #[test]
    fn trusted_forwarders_vouch_for_what_they_change() {
        const GOOD: &str = " mx.list.example; dmarc=pass header.from=x.example";
        let changed = MESSAGE.replace("body", "body\r\n-- \r\nlist footer");
        let once = sealed(&changed, "list.example", GOOD);
        let pass = |voucher: Option<&str>| {
            Some(Arc { outcome: Outcome::Pass, reason: "", voucher: voucher.map(str::to_owned) })
        };
        assert_eq!(vouched(MESSAGE), None);
        assert_eq!(vouched(&once), pass(Some("list.example")));
        // A host behind it that is not trusted could have invented the list's words, were they not sealed: trust ends there.
        assert_eq!(vouched(&sealed(&once, "far.example", GOOD)), pass(None));
        let twice = sealed(&sealed(&changed, "far.example", GOOD), "list.example", " mx.list.example; dmarc=fail");
        assert_eq!(vouched(&twice), pass(None));
        let reason = |message: &str| vouched(message).map(|arc| (arc.outcome, arc.voucher, arc.reason));
        let fail = |reason| Some((Outcome::Fail, None, reason));
        assert_eq!(reason(&once.replace("list footer", "evil footer")), fail("body hash did not verify"));
        assert_eq!(reason(&twice.replace("i=2", "i=3")), fail("ARC sets out of sequence"));
        assert_eq!(reason(&once.replace("cv=none", "cv=pass")), fail("chain marked as failed by an earlier hop"));
        assert_eq!(reason(&once.replace("dmarc=pass", "dmarc=none")), fail("signature did not verify"));
        assert_eq!(reason(&once.replace("ARC-Seal", "X-Seal")), fail("incomplete ARC sets"));
        assert_eq!(reason(&sealed(&changed, "y.example", GOOD)), fail("no key record"));
        let many = (0..51).fold(changed, |message, _| format!("ARC-Seal: i=1\r\n{message}"));
        assert_eq!(reason(&many), fail("incomplete ARC sets"));
    }

    #[test]
    fn without_answers_everything_is_a_temporary_error() {
        let mut verifier = Verifier::default();
        verifier.push(signed(MESSAGE, "x.example").as_bytes());
        let client = Client {
            address: "192.0.2.1".parse().unwrap(),
            helo: "x".into(),
            sender: Address::parse("a@x.example").ok(),
        };
        let mut authentication = Authentication::new(client, verifier.finish(), 1_000_000_000);
        authentication.answers().end();
        let results = authentication.results().unwrap();
        assert_eq!((results.spf.outcome, results.dmarc.outcome), (Outcome::TempError, Outcome::TempError));
        assert_eq!(results.dkim[0].verdict.word, Word::TempError);
    }
}
