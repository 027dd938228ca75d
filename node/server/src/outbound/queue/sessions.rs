//! Counts sessions with the hosts of one domain for reports on their TLS (RFC 8460): under which policy, and with what result.

use super::smtp_client::Conversation;
use super::tls_fault::TlsFault;
use super::tls_policy::Demand;
use mail_flow::reports::Counts;
use protocols_auth::mta_sts::{self, Mode};
use protocols_auth::reports::tls::{Failure, Fault, Policy, PolicyKind};
use protocols_smtp::client::{Outcome, Stage};
use std::net::IpAddr;

/// The sessions of one message with the hosts of a domain.
pub struct Sessions<'a> {
    counts: &'a Counts,
    /// In A-labels.
    domain: String,
    /// The domain's MTA-STS policy, enforced or not.
    sts: Option<&'a mta_sts::Policy>,
    /// Why that policy is not known although the domain has one.
    sts_fault: Option<TlsFault>,
}

impl<'a> Sessions<'a> {
    /// Of a domain as the envelope has it; `None` for an address in brackets, which has no records.
    pub fn new(
        counts: &'a Counts,
        domain: &str,
        sts: Option<&'a mta_sts::Policy>,
        sts_fault: Option<TlsFault>,
    ) -> Option<Sessions<'a>> {
        let domain = idna::domain_to_ascii(domain).ok().filter(|domain| !domain.starts_with('['))?;
        Some(Sessions { counts, domain, sts, sts_fault })
    }

    /// The policy does not name a host.
    pub fn host_not_named(&self, host: &str) {
        let fault = TlsFault::new(Fault::ValidationFailure, "the policy does not list this MX host");
        self.add(&self.policy(PolicyKind::Sts, &self.domain), Some(failure(&fault, host, None)));
    }

    /// A host is passed over: the signatures of its TLSA records are wrong.
    pub fn records_failed(&self, host: &str) {
        let fault = TlsFault::new(Fault::DnssecInvalid, "");
        self.add(&self.policy(PolicyKind::Tlsa, host), Some(failure(&fault, host, None)));
    }

    /// The first message of a session was sent, or the session failed. `addresses` are this node's and the host's.
    pub fn ended(&self, host: &str, demand: &Demand, addresses: Option<(IpAddr, IpAddr)>, session: &Conversation) {
        let policy = match demand {
            Demand::Opportunistic if let Some(sts) = self.sts => {
                // Under an enforced policy the host was counted before its message waived TLS.
                if sts.mode != Mode::Enforce && !sts.allows(host) {
                    self.host_not_named(host);
                }
                return;
            }
            Demand::Opportunistic => {
                if let Some(fault) = &self.sts_fault {
                    self.add(&self.policy(PolicyKind::Sts, &self.domain), Some(failure(fault, "", None)));
                }
                self.policy(PolicyKind::None, &self.domain)
            }
            Demand::Observed | Demand::Policy(_) => self.policy(PolicyKind::Sts, &self.domain),
            Demand::Records(records) => {
                Policy { texts: records.tlsa.texts(), ..self.policy(PolicyKind::Tlsa, &records.host) }
            }
            Demand::Encryption(host) => self.policy(PolicyKind::Tlsa, host),
            // The login, the message or a rule demands it, and no policy of the domain.
            Demand::Relay | Demand::Message | Demand::Rule(_) => return,
        };
        let unusable = TlsFault::new(Fault::TlsaInvalid, "no usable TLSA record");
        let plain = TlsFault::new(Fault::StartTlsNotSupported, "");
        let fault = match &session.tls_fault {
            Some(fault) => Some(fault),
            None if !session.is_encrypted && is_too_short(session) => return,
            None if !session.is_encrypted => Some(&plain),
            None => matches!(demand, Demand::Encryption(_)).then_some(&unusable),
        };
        self.add(&policy, fault.map(|fault| failure(fault, host, addresses)));
    }

    fn policy(&self, kind: PolicyKind, domain: &str) -> Policy {
        let sts = self.sts.filter(|_| kind == PolicyKind::Sts);
        let (texts, hosts) = sts.map(|policy| (policy.lines(), policy.hosts().to_vec())).unwrap_or_default();
        Policy { kind, domain: domain.to_owned(), texts, hosts }
    }

    fn add(&self, policy: &Policy, failure: Option<Failure>) {
        self.counts.add_session(&self.domain, policy, failure.as_ref());
    }
}

/// Whether the host did not come as far as offering TLS: such troubles pass (RFC 8460 section 4.3.4).
fn is_too_short(session: &Conversation) -> bool {
    session.outcomes.iter().all(|outcome| match outcome {
        Outcome::Delivered(_) => false,
        Outcome::Refused(report) | Outcome::TryLater(report) | Outcome::Unknown(report) => {
            matches!(report.stage, Stage::Greeting | Stage::Hello)
        }
    })
}

fn failure(fault: &TlsFault, host: &str, addresses: Option<(IpAddr, IpAddr)>) -> Failure {
    Failure { fault: fault.fault, reason: fault.reason(), host: host.to_owned(), addresses }
}
