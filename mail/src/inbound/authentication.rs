//! Finds out whether a message of another host comes from where it says, while it arrives and when it is complete, and what follows for it.
//! The rules are in `protocols::authentication`; this asks the DNS, within its time.

use crate::directory::Directory;
use crate::dns::Resolver;
use crate::ip::is_public;
use crate::limits::inbound::AUTHENTICATION_PATIENCE;
use cluster::runtime::{Instant, timeout_at};
use futures::future::join_all;
use protocols::authentication::{Answers, Authentication, Client, Outcome, Policy, Results, Stripper, check_client};
use protocols::dkim::Verifier;
use protocols::smtp::{EnhancedCode, Envelope, Reply};
use std::net::IpAddr;
use std::sync::Arc;

/// What it takes.
pub struct Authenticator {
    /// Asked about senders.
    pub dns: Arc<dyn Resolver>,
    /// Knows the nodes, whose results are ours.
    pub directory: Directory,
    /// This host's name.
    pub hostname: String,
    /// Whether the policies of other domains are applied.
    pub enforces: bool,
    /// Domains whose ARC seal vouches for what they forward.
    pub trusted_forwarders: Vec<String>,
}

/// A message while it arrives.
pub struct Arriving {
    /// Who brings it, when that is a host of others: then it is checked.
    checked: Option<(Client, Verifier)>,
    stripper: Stripper,
    passed: Vec<u8>,
}

impl Authenticator {
    /// `None` for LMTP, whose clients are trusted: they may have written results under the name of this host. Hosts in a private network
    /// are not checked: they are one's own, or a proxy hides the real one, and SPF says nothing about either.
    pub fn begin(&self, from: super::Client, peer: IpAddr, envelope: &Envelope) -> Option<Arriving> {
        if from == super::Client::Agent {
            return None;
        }
        let address = peer.to_canonical();
        let client = || Client { address, helo: envelope.helo.clone(), sender: envelope.mail.sender.clone() };
        let is_checked = from == super::Client::Stranger && is_public(address);
        let nodes = self.directory.hostnames().unwrap_or_default();
        let names = nodes.iter().chain([&self.hostname]).cloned();
        Some(Arriving {
            checked: is_checked.then(|| (client(), Verifier::default())),
            stripper: Stripper::new(names.filter(|name| !name.is_empty())),
            passed: Vec::new(),
        })
    }

    /// The results for a complete message; `None` when it is not checked. Trouble with the DNS is one of them and never an error. `now` is
    /// in UTC seconds.
    pub async fn judge(&self, arriving: Arriving, now: u64) -> Option<Results> {
        let (client, verifier) = arriving.checked?;
        let deadline = Instant::now() + AUTHENTICATION_PATIENCE;
        let mut authentication = Authentication::new(client, verifier.finish(), now).trusting(&self.trusted_forwarders);
        loop {
            let questions = match authentication.results() {
                Ok(results) => return Some(results),
                Err(questions) => questions,
            };
            let asked = join_all(questions.iter().map(|question| self.dns.answer(question)));
            match timeout_at(deadline, asked).await {
                Ok(answers) => {
                    let known = questions.into_iter().zip(answers);
                    known.for_each(|(question, answer)| authentication.answers().add(question, answer));
                }
                Err(_) => authentication.answers().end(),
            }
        }
    }

    /// The domain that lets a host send, by its SPF record, before the message comes.
    pub async fn responsible_domain(&self, client: &Client) -> Option<String> {
        self.spf(client).await.and_then(|(outcome, domain)| (outcome == Outcome::Pass).then_some(domain))
    }

    /// The result of SPF and the domain that it is about; `None` when the DNS takes too long.
    pub async fn spf(&self, client: &Client) -> Option<(Outcome, String)> {
        let (deadline, mut answers) = (Instant::now() + AUTHENTICATION_PATIENCE, Answers::default());
        loop {
            let question = match check_client(client, &answers) {
                Ok(spf) => return Some((spf.outcome, spf.domain)),
                Err(question) => question,
            };
            let answer = timeout_at(deadline, self.dns.answer(&question)).await.ok()?;
            answers.add(question, answer);
        }
    }

    /// What the author's domain asks for, when it is to be done.
    pub fn policy(&self, results: &Results) -> Policy {
        let applies = self.enforces && results.dmarc.outcome == Outcome::Fail && results.voucher().is_none();
        if applies { results.dmarc.policy } else { Policy::None }
    }
}

impl Arriving {
    /// Whether there will be results.
    pub fn is_checked(&self) -> bool {
        self.checked.is_some()
    }

    /// Takes the next octets of the message and returns those that are to be stored: without results that claim to be ours.
    pub fn take(&mut self, octets: &[u8]) -> &[u8] {
        if let Some((_, verifier)) = &mut self.checked {
            verifier.push(octets);
        }
        self.passed.clear();
        self.stripper.push(octets, &mut self.passed);
        &self.passed
    }

    /// The header section ends: what was held back of it.
    pub fn end_header(&mut self) -> Vec<u8> {
        let mut rest = Vec::new();
        self.stripper.end_header(&mut rest);
        rest
    }

    /// The message ends: what was held back.
    pub fn rest(&mut self) -> Vec<u8> {
        let mut rest = Vec::new();
        self.stripper.finish(&mut rest);
        rest
    }
}

/// RFC 9989 section 7.2: the text names DMARC.
pub fn refusal(results: &Results) -> Reply {
    let domain: String = results.dmarc.domain.chars().filter(char::is_ascii_graphic).take(255).collect();
    let text = format!("Rejected by the DMARC policy of {domain}");
    Reply::new(550, EnhancedCode::new(5, 7, 1), text)
}
