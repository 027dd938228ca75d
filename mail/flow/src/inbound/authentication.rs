//! Finds out whether a message of another host comes from where it says, while it arrives and when it is complete, and what follows for it.
//! The rules are in `protocols_auth::authentication`; this asks the DNS, within its time.

use super::gateway::{host_before, is_listed};
use crate::limits::inbound::{AUTHENTICATION_PATIENCE, PRIVATE_AUTHENTICATION_PATIENCE};
use cluster::runtime::{Instant, timeout_at};
use futures::future::{join, join_all};
use ipnet::IpNet;
use mail_core::directory::Directory;
use mail_core::dns::Resolver;
use mail_core::health::{Service, Streaks};
use mail_core::ip::is_public;
use protocols_auth::authentication::{
    Answers, Authentication, Client, Outcome, Policy, Results, Stripper, check_client,
};
use protocols_auth::dkim::Verifier;
use protocols_base::address::Address;
use protocols_base::mime::with_plain_from;
use protocols_smtp::received_from::Source;
use protocols_smtp::{Envelope, Reply, srs};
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
    /// Hosts whose Received fields are believed.
    pub gateways: Vec<IpNet>,
    /// Counts the mail of private clients that goes to Junk, for `status`.
    pub streaks: Streaks,
}

/// Who brings a message that is checked.
enum Bringer {
    Host(Client),
    /// With the envelope sender.
    Gateway(Option<Address>),
}

/// A message while it arrives.
pub struct Arriving {
    /// Who brings it, when that is a host of others or a gateway: then it is checked.
    checked: Option<(Bringer, Verifier)>,
    stripper: Stripper,
    passed: Vec<u8>,
    /// Whether `passed` gathers the header section, whose From field may have to be replaced.
    holds_header: bool,
}

impl Authenticator {
    /// Whether a client passes on mail of other hosts. The site's own clients do not, whatever their address.
    pub fn is_gateway(&self, from: super::Client, peer: IpAddr) -> bool {
        !from.is_submitting() && from != super::Client::Unnamed && is_listed(&self.gateways, peer)
    }

    /// `None` for LMTP, whose clients are trusted: they may have written results under the name of this host. Mail of a
    /// gateway is checked even then. A host in a private network is checked only for a policy to enforce.
    pub fn begin(&self, from: super::Client, peer: IpAddr, envelope: &Envelope) -> Option<Arriving> {
        let is_gateway = self.is_gateway(from, peer);
        if from == super::Client::Agent && !is_gateway {
            return None;
        }
        let address = peer.to_canonical();
        let bringer = || match (is_gateway, envelope.mail.sender.clone()) {
            (true, sender) => Bringer::Gateway(sender),
            (false, sender) => Bringer::Host(Client { address, helo: envelope.helo.clone(), sender }),
        };
        let is_checked = is_gateway || (from.is_stranger() && (is_public(address) || self.enforces));
        let nodes = self.directory.hostnames().unwrap_or_default();
        let names = nodes.iter().chain([&self.hostname]).cloned();
        Some(Arriving {
            checked: is_checked.then(|| (bringer(), Verifier::default())),
            stripper: Stripper::new(names.filter(|name| !name.is_empty())),
            passed: Vec::new(),
            holds_header: is_checked,
        })
    }

    /// The results for a complete message; `None` when it is not checked. Trouble with the DNS is one of them and never an error. `now` is
    /// in UTC seconds.
    pub async fn judge(&self, arriving: Arriving, now: u64) -> Option<Results> {
        let (bringer, verifier) = arriving.checked?;
        let message = verifier.finish();
        let (client, is_ambiguous) = match bringer {
            Bringer::Host(client) => (Some(client), false),
            Bringer::Gateway(sender) => match host_before(&self.gateways, message.header()) {
                Source::Peer(host) => {
                    let given = Client { address: host.address, helo: host.helo, sender };
                    (Some(Box::pin(self.before_rewriting(given)).await), false)
                }
                source => (None, source == Source::Ambiguous),
            },
        };
        let is_private = client.as_ref().is_some_and(|client| !is_public(client.address));
        let patience = if is_private { PRIVATE_AUTHENTICATION_PATIENCE } else { AUTHENTICATION_PATIENCE };
        let deadline = Instant::now() + patience;
        let mut authentication = Authentication::new(client, message, now).trusting(&self.trusted_forwarders);
        loop {
            let questions = match authentication.results() {
                // A client can make its own field ambiguous, which must not excuse it.
                Ok(mut results) if is_ambiguous => {
                    results.spf.outcome = Outcome::PermError;
                    return Some(results);
                }
                // Without a host, only signatures are checked. SPF might have passed, so DMARC has not failed.
                Ok(results) if results.client.is_none() && results.dmarc.outcome == Outcome::Fail => return None,
                Ok(results) => return self.unless_private(results),
                Err(questions) => questions,
            };
            // Each has its own timeout, or a sender's silent name server would cost the answer about the author.
            let asked = join_all(questions.iter().map(|question| timeout_at(deadline, self.dns.answer(question))));
            let answers = asked.await;
            for (question, answer) in questions.into_iter().zip(answers) {
                match answer {
                    Ok(answer) => authentication.answers().add(question, answer),
                    Err(_) => authentication.answers().end(),
                }
            }
        }
    }

    /// A private client is a device of the site, or a proxy that hides the real one. SPF says nothing about either, so
    /// its results count only if a policy applies.
    fn unless_private(&self, results: Results) -> Option<Results> {
        let Some(client) = private_client(&results) else { return Some(results) };
        if self.policy(&results) == Policy::None {
            return None;
        }
        self.streaks.failed(Service::PrivateClient, &client.to_string(), shown_domain(&results));
        Some(results)
    }

    /// The client with the sender that it gave to the gateway. An SRS address is the gateway's work, unless SPF shows
    /// that the client is the forwarder. The client could have given either address, so SRS needs no verification here.
    async fn before_rewriting(&self, given: Client) -> Client {
        let Some(sender) = given.sender.as_ref().and_then(srs::unverified_original) else { return given };
        let original = Client { sender: Some(sender), ..given.clone() };
        let passed = join(self.responsible_domain(&original), self.responsible_domain(&given)).await;
        match passed {
            (None, Some(_)) => given,
            _ => original,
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

    /// What the author's domain asks for, when it is to be done. A private client is never refused: a device would
    /// lose its message.
    pub fn policy(&self, results: &Results) -> Policy {
        let applies = self.enforces && results.dmarc.outcome == Outcome::Fail && results.voucher().is_none();
        let strictest = if private_client(results).is_some() { Policy::Quarantine } else { Policy::Reject };
        if applies { results.dmarc.policy.min(strictest) } else { Policy::None }
    }
}

impl Arriving {
    /// Whether there will be results.
    pub fn is_checked(&self) -> bool {
        self.checked.is_some()
    }

    /// Takes the next octets of the message and returns those that are to be stored: without results that claim to be
    /// ours, and with a From field that shows only the authors that are checked.
    pub fn take(&mut self, octets: &[u8]) -> &[u8] {
        if let Some((_, verifier)) = &mut self.checked {
            verifier.push(octets);
        }
        if !self.holds_header {
            self.passed.clear();
        }
        self.stripper.push(octets, &mut self.passed);

        if self.holds_header && self.stripper.is_in_body() {
            (self.passed, self.holds_header) = (with_plain_from(&self.passed), false);
        }
        if self.holds_header { &[] } else { &self.passed }
    }

    /// The header section ends, and is kept for content filters: what was held back of it, with From as it came.
    pub fn end_header(&mut self) -> Vec<u8> {
        let mut rest = self.take_held();
        self.stripper.end_header(&mut rest);
        rest
    }

    /// The message ends: what was held back.
    pub fn rest(&mut self) -> Vec<u8> {
        let (is_header, mut rest) = (self.holds_header, self.take_held());
        self.stripper.finish(&mut rest);
        if is_header { with_plain_from(&rest) } else { rest }
    }

    fn take_held(&mut self) -> Vec<u8> {
        if std::mem::take(&mut self.holds_header) { std::mem::take(&mut self.passed) } else { Vec::new() }
    }
}

fn private_client(results: &Results) -> Option<IpAddr> {
    results.client.as_ref().map(|client| client.address).filter(|address| !is_public(*address))
}

/// Empty if From has too many.
fn shown_domain(results: &Results) -> String {
    results.dmarc.domain.chars().filter(char::is_ascii_graphic).take(255).collect()
}

/// RFC 9989 section 7.2: the text names DMARC.
pub fn refusal(results: &Results) -> Reply {
    if results.dmarc.domain.is_empty() {
        return Reply::forbidden("Rejected by DMARC: From names too many domains");
    }
    Reply::forbidden(format!("Rejected by the DMARC policy of {}", shown_domain(results)))
}
