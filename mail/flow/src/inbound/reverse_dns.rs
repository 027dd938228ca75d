//! The reverse name of a client's address, and whether its address records confirm it (RFC 8601 section 3).

use crate::limits::inbound::{DNS_LIST_PATIENCE, HOST_NAMES_MAX};
use cluster::runtime::timeout;
use futures::future::join_all;
use mail_core::dns::Resolver;
use protocols_auth::authentication::{Answer, Question};
use std::net::IpAddr;

/// The result of the look-up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostName {
    /// A PTR name that resolves to the address.
    Confirmed(String),
    /// The first PTR name; none resolves to the address.
    Unconfirmed(String),
    /// There is no PTR record.
    Missing,
    /// The DNS failed or timed out, which is no fault of the host.
    Unknown,
}

impl HostName {
    /// Looks it up within [`DNS_LIST_PATIENCE`].
    pub async fn look_up(dns: &dyn Resolver, address: IpAddr) -> HostName {
        if address.is_loopback() {
            return HostName::Confirmed("localhost".to_owned());
        }
        timeout(DNS_LIST_PATIENCE, resolve(dns, address)).await.unwrap_or(HostName::Unknown)
    }

    /// Whether the DNS has answered, and has no name that resolves to the address.
    pub fn has_failed(&self) -> bool {
        matches!(self, HostName::Unconfirmed(_) | HostName::Missing)
    }
}

async fn resolve(dns: &dyn Resolver, address: IpAddr) -> HostName {
    let mut names = match dns.answer(&Question::Names(address)).await {
        Answer::Names(names) => names,
        Answer::Trouble => return HostName::Unknown,
        _ => return HostName::Missing,
    };
    names.truncate(HOST_NAMES_MAX);
    let ask = if address.is_ipv4() { Question::Addresses4 } else { Question::Addresses6 };
    let questions: Vec<Question> = names.iter().cloned().map(ask).collect();
    let answers = join_all(questions.iter().map(|question| dns.answer(question))).await;
    let confirms = |answer: &Answer| matches!(answer, Answer::Addresses(found) if found.contains(&address));
    match names.iter().zip(&answers).find(|(_, answer)| confirms(answer)) {
        Some((name, _)) => HostName::Confirmed(name.clone()),
        None if answers.contains(&Answer::Trouble) => HostName::Unknown,
        None => names.into_iter().next().map_or(HostName::Missing, HostName::Unconfirmed),
    }
}
