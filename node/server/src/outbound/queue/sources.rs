//! The source addresses of outgoing mail: the address families that they allow, the refusals that concern the IPv6 address, and
//! the addresses of all nodes, which are not replicated. It connects to no mail host.

use bytes::Bytes;
use cluster::Cluster;
use mail_core::peer_messages::Query;
use model::codec;
use protocols_smtp::client::Outcome;
use std::net::{IpAddr, Ipv6Addr};

/// What refusals without a specific status code say when they concern the client's address.
const ADDRESS_WORDS: [&str; 6] = ["ipv6", "ptr", "rdns", "reverse", "spf", "hostname"];

/// The address families in which mail is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Families {
    /// IPv4 and IPv6.
    Both,
    /// IPv4 only.
    Ipv4,
    /// IPv6 only.
    Ipv6,
}

impl Families {
    /// Those of the configured source addresses; both when there is none.
    pub fn of(sources: &[IpAddr]) -> Families {
        match (sources.iter().any(IpAddr::is_ipv4), sources.iter().any(IpAddr::is_ipv6)) {
            (true, false) => Families::Ipv4,
            (false, true) => Families::Ipv6,
            _ => Families::Both,
        }
    }

    /// Whether the address is of one of them.
    pub fn include(self, address: IpAddr) -> bool {
        self == Families::Both || (self == Families::Ipv4) == address.is_ipv4()
    }
}

/// Whether a host that was reached over IPv6 refused or deferred a recipient because of the client's address: its reverse name, its
/// SPF result or its reputation. Large providers are stricter there than over IPv4.
pub(super) fn concerns_ipv6_address(outcome: &Outcome) -> bool {
    let (Outcome::Refused(report) | Outcome::TryLater(report)) = outcome else { return false };
    let is_telling = |word: &str| {
        ADDRESS_WORDS.iter().any(|known| word.trim_matches(':').eq_ignore_ascii_case(known))
            || [word, word.trim_end_matches(':')].iter().any(|word| word.parse::<Ipv6Addr>().is_ok())
    };
    let text = report.reply.text().split_whitespace().filter(|word| !word.contains('@'));
    let mut words = text.flat_map(|word| word.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != ':'));
    report.from_remote
        && match report.reply.enhanced().map(|enhanced| (enhanced.subject, enhanced.detail)) {
            // RFC 7372 section 3: SPF, reverse DNS, several checks. Gmail uses X.7.27 for SPF as well.
            Some((7, 23..=27)) => true,
            // RFC 3463: the address or the mailbox of the recipient, the content.
            Some((1 | 2 | 6, _)) => false,
            _ => words.any(is_telling),
        }
}

/// This node's answer: its host name and its configured source addresses.
pub fn answer(hostname: &str, sources: &[IpAddr]) -> Bytes {
    codec::encode(&(hostname.to_ascii_lowercase(), sources)).into()
}

/// The source addresses of all nodes.
#[derive(Default)]
pub struct ClusterSources {
    /// Host names with an address that mail comes from; nodes may share a name.
    pub addresses: Vec<(String, IpAddr)>,
    /// The nodes that gave no answer.
    pub missing: Vec<String>,
}

/// Asks the other nodes; `hostname` and `sources` are this node's.
pub async fn of_all_nodes(cluster: &Cluster, hostname: &str, sources: &[IpAddr]) -> ClusterSources {
    let mut answers = cluster.ask_members(Bytes::copy_from_slice(&[Query::SourceAddresses.tag()])).await;
    answers.push((hostname.to_owned(), Ok(answer(hostname, sources))));
    let mut all = ClusterSources::default();
    for (node, answer) in answers {
        match answer.ok().and_then(|answer| codec::decode::<(String, Vec<IpAddr>)>(&answer).ok()) {
            Some((host, sources)) => {
                let named = sources.into_iter().filter(|source| !source.is_unspecified());
                all.addresses.extend(named.map(|source| (host.clone(), source)));
            }
            None => all.missing.push(node),
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_smtp::client::{Report, Stage};
    use protocols_smtp::{EnhancedCode, Reply};

    #[test]
    fn refusals_of_the_address_are_told_from_those_of_the_message() {
        for (status, text, expected) in [
            (Some((7, 25)), "The IP address sending this message does not have a PTR record setup", true),
            (Some((7, 26)), "This mail has been blocked because the sender is unauthenticated.", true),
            (Some((7, 1)), "Our system has detected that this\nmessage does not meet IPv6 sending guidelines", true),
            (Some((7, 1)), "Service unavailable; Client host [2001:db8::25] blocked using zen.spamhaus.org", true),
            (Some((7, 1)), "Client host rejected: cannot find your reverse hostname", true),
            (None, "2001:db8::25: listed", true),
            (Some((7, 1)), "Spam message rejected", false),
            (Some((7, 1)), "<spf@example.net>: Relay access denied", false),
            (Some((1, 1)), "No such user here, client 2001:db8::25", false),
            (None, "Mailbox unavailable at 12:30:05", false),
        ] {
            let reply = match status {
                Some((subject, detail)) => Reply::new(550, EnhancedCode::new(5, subject, detail), text),
                None => Reply::plain(550, text),
            };
            let outcome = Outcome::Refused(Report { stage: Stage::DataEnd, reply, from_remote: true });
            assert_eq!(concerns_ipv6_address(&outcome), expected, "{text}");
        }
    }
}
