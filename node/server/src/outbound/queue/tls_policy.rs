//! What the connection to a host must be before mail goes over it, and what came of it.

use super::smtp_client::Conversation;
use mail_core::directory::routing::RequiredTls;
use mail_core::hold_reason::RelayFault;
use mail_flow::delivery::bounded;
use mail_flow::queue::result::{Obstacle, Protection};
use protocols_auth::tlsa::TlsaRecords;
use protocols_smtp::client::{Report, TlsPolicy};
use protocols_smtp::{EnhancedCode, Reply};
use std::sync::Arc;

/// What must be shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Demand {
    /// Nothing: TLS if it is offered, with any certificate. A forged one is no worse than no TLS at all (RFC 7435).
    Opportunistic,
    /// The same, and reports say whether the certificate would do: the domain tests its MTA-STS policy (RFC 8461 section 5).
    Observed,
    /// A certificate of a known authority, since the relay gets a password.
    Relay,
    /// A certificate of a known authority: the MTA-STS policy of this domain is enforced (RFC 8461 section 5).
    Policy(String),
    /// A certificate that the host's TLSA records name (RFC 7672).
    Records(Arc<Records>),
    /// A certificate of a known authority: the sender of the message demands it (RFC 8689 section 4.2.1).
    Message,
    /// TLS, with any certificate: this host has TLSA records, and none that can be used (RFC 7672 section 2.2).
    Encryption(String),
    /// What a rule of the routing table requires.
    Rule(RequiredTls),
}

/// What a certificate is compared with.
#[derive(Debug, PartialEq, Eq)]
pub struct Records {
    /// The host, without aliases.
    pub host: String,
    /// The domain whose mail it takes.
    pub domain: String,
    /// Its records.
    pub tlsa: TlsaRecords,
}

impl Demand {
    /// Whether plain text will do.
    pub fn is_opportunistic(&self) -> bool {
        matches!(self, Demand::Opportunistic | Demand::Observed)
    }

    /// This, or what a rule requires if that is more.
    #[must_use]
    pub fn at_least(self, rule: Option<RequiredTls>) -> Demand {
        match rule {
            Some(level @ RequiredTls::Encrypted) if self.is_opportunistic() => Demand::Rule(level),
            Some(level @ RequiredTls::Verified) if self.takes_any_certificate() => Demand::Rule(level),
            _ => self,
        }
    }

    /// Whether no certificate is refused.
    pub fn takes_any_certificate(&self) -> bool {
        self.is_opportunistic() || matches!(self, Demand::Encryption(_) | Demand::Rule(RequiredTls::Encrypted))
    }

    /// What the client machine makes of it.
    pub fn tls_policy(&self) -> TlsPolicy {
        if self.is_opportunistic() { TlsPolicy::Opportunistic } else { TlsPolicy::Required }
    }

    /// How mail that was handed over was protected.
    pub fn protection(&self, is_encrypted: bool) -> Protection {
        match self {
            _ if !is_encrypted => Protection::None,
            Demand::Opportunistic | Demand::Observed | Demand::Encryption(_) | Demand::Rule(RequiredTls::Encrypted) => {
                Protection::Opportunistic
            }
            Demand::Records(_) => Protection::Dane,
            Demand::Relay => Protection::Relay,
            Demand::Message | Demand::Rule(RequiredTls::Verified) => Protection::Verified,
            Demand::Policy(_) => Protection::Sts,
        }
    }

    /// What stands in the way to a host that does not meet it. Never for good: policies change (RFC 8461 section 5), and somebody
    /// on the way may have made the host fail.
    pub fn obstacle(&self, host: &str, conversation: &Conversation, report: &Report) -> Obstacle {
        let said = report.reply.text();
        let error = conversation.tls_fault.as_ref().map(|fault| format!(": {fault}")).unwrap_or_default();
        self.unmet(report.reply.enhanced(), &format!("{host}: {said}{error}"))
    }

    /// As [`Self::obstacle`], for what went wrong in these words.
    pub fn unmet(&self, enhanced: Option<EnhancedCode>, text: &str) -> Obstacle {
        // RFC 3463 X.7.5: cryptographic failure.
        let enhanced = enhanced.filter(|enhanced| enhanced.class == 4).unwrap_or(EnhancedCode::new(4, 7, 5));
        let by = match self {
            Demand::Opportunistic | Demand::Observed => String::new(),
            Demand::Relay => return Obstacle::deferred(bounded(RelayFault::Tls(enhanced).reply(text.to_owned()))),
            Demand::Rule(_) => " (TLS is required by a tls: rule of the routing table)".to_owned(),
            Demand::Message => " (TLS is required by the sender of the message)".to_owned(),
            Demand::Records(records) => format!(" (TLS is required by the TLSA records of {})", records.host),
            Demand::Encryption(host) => format!(" (TLS is required by the TLSA records of {host})"),
            Demand::Policy(domain) => format!(" (TLS is required by the MTA-STS policy of {domain})"),
        };
        Obstacle::deferred(bounded(Reply::new(451, enhanced, format!("{text}{by}"))))
    }
}
