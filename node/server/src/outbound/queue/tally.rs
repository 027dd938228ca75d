//! The results of one attempt at one domain: what its hosts said of each recipient, and which recipients the next host may still take.

use super::route::NextHost;
use super::smtp_client::Conversation;
use super::sources::concerns_ipv6_address;
use mail_flow::delivery::bounded;
use mail_flow::queue::result::{Obstacle, Protection, RecipientResult, Verdict};
use protocols_smtp::client::Outcome;
use std::net::IpAddr;

/// A conversation that came as far as deciding about a recipient.
pub(super) struct Session {
    pub conversation: Conversation,
    pub protection: Protection,
    /// The host's address; `None` for a Unix socket.
    pub address: Option<IpAddr>,
}

/// What hosts said of each recipient so far.
pub(super) struct Tally {
    places: Vec<u32>,
    /// Pairwise with `places`: the result, and whether it is the last word of this attempt.
    results: Vec<(Option<RecipientResult>, bool)>,
    obstacle: Option<Obstacle>,
}

impl Tally {
    pub fn new(places: &[u32]) -> Self {
        Tally { places: places.to_vec(), results: vec![(None, false); places.len()], obstacle: None }
    }

    /// The recipients that another host may still take, by their index.
    pub fn open(&self) -> Vec<usize> {
        let open = self.results.iter().enumerate().filter(|(_, (_, is_last))| !is_last);
        open.map(|(index, _)| index).collect()
    }

    /// Something that stands in the way to one host.
    pub fn obstruct(&mut self, obstacle: Obstacle) {
        if obstacle.verdict == Verdict::Later {
            // A refusal over IPv6 is not final while IPv4 may still work.
            let open = self.results.iter_mut().filter(|(_, is_last)| !is_last).filter_map(|(kept, _)| kept.as_mut());
            open.filter(|kept| kept.verdict == Verdict::Refused)
                .for_each(|kept| *kept = obstacle.result(kept.recipient));
        }
        self.obstacle = Some(milder(self.obstacle.take(), obstacle));
    }

    /// What one host said to recipients with these indexes. RFC 5321 section 5.1: after 4xx the next host is tried, as Postfix
    /// does. After the end of the data without a reply it is not: that may be a second copy (RFC 1047).
    ///
    /// With `has_ipv4`, recipients that were refused because of this node's IPv6 address stay open. Returns whether there are any.
    pub fn take(&mut self, host: &NextHost, indexes: &[usize], session: Session, has_ipv4: bool) -> bool {
        let Session { conversation, protection, address } = session;
        let mut needs_ipv4 = false;
        let reports = conversation.offers_dsn;
        for (index, outcome) in indexes.iter().zip(conversation.outcomes) {
            let (Some(place), Some((kept, is_last))) = (self.places.get(*index), self.results.get_mut(*index)) else {
                continue;
            };
            let is_of_address =
                has_ipv4 && address.is_some_and(|address| address.is_ipv6()) && concerns_ipv6_address(&outcome);
            needs_ipv4 |= is_of_address;
            *is_last = !is_of_address && !matches!(outcome, Outcome::TryLater(_));
            // A bounce names the host as a domain (RFC 3464 section 2.3.5).
            let name = if address.is_some() { host.name.as_str() } else { "localhost" };
            let result = result(name, *place, outcome, reports);
            *kept = Some(RecipientResult { protection: Some(protection), ..result });
        }
        needs_ipv4
    }

    pub fn results(self, domain: &str) -> Vec<RecipientResult> {
        let obstacle = self
            .obstacle
            .unwrap_or_else(|| Obstacle::later(4, 4, format!("no mail server for {domain} was reachable")));
        let pairs = self.places.into_iter().zip(self.results);
        pairs.map(|(place, (result, _))| result.unwrap_or_else(|| obstacle.result(place))).collect()
    }
}

/// While one host may still take it, the message is not refused.
pub(super) fn milder(before: Option<Obstacle>, now: Obstacle) -> Obstacle {
    match before {
        Some(before) if before.verdict == Verdict::Later && now.verdict == Verdict::Refused => before,
        _ => now,
    }
}

fn result(host: &str, recipient: u32, outcome: Outcome, reports: bool) -> RecipientResult {
    let (verdict, reply, from_remote) = match outcome {
        Outcome::Delivered(reply) => (Verdict::Relayed { reports }, reply, true),
        Outcome::Refused(report) => (Verdict::Refused, report.reply, report.from_remote),
        Outcome::TryLater(report) | Outcome::Unknown(report) => (Verdict::Later, report.reply, report.from_remote),
    };
    let host = from_remote.then(|| host.to_owned());
    RecipientResult { recipient, verdict, reply: bounded(reply), host, protection: None, expired: false }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_smtp::client::{Report, Stage};

    #[test]
    fn one_host_to_try_later_outweighs_another_that_refuses() {
        let (later, refused) = (Obstacle::later(4, 1, "down"), Obstacle::refused(7, 1, "go away"));
        assert_eq!(milder(Some(later.clone()), refused.clone()), later);
        assert_eq!(milder(Some(refused.clone()), later.clone()), later);
        assert_eq!(milder(None, refused.clone()), refused);
    }

    fn said(code: u16) -> Outcome {
        let report =
            Report { stage: Stage::Recipient, reply: protocols_smtp::Reply::plain(code, "x"), from_remote: true };
        match code {
            250 => Outcome::Delivered(report.reply),
            400..=499 => Outcome::TryLater(report),
            _ => Outcome::Refused(report),
        }
    }

    fn verdicts(conversations: &[&[u16]], obstacle: Option<Obstacle>) -> Vec<(u32, Verdict)> {
        let host = NextHost { name: "mx.example".into(), port: 25, is_signed: false };
        let (mut tally, address) = (Tally::new(&[7, 8]), Some(IpAddr::from([192, 0, 2, 1])));
        obstacle.into_iter().for_each(|obstacle| tally.obstruct(obstacle));
        for codes in conversations {
            let outcomes = codes.iter().map(|code| said(*code)).collect();
            let open = tally.open();
            let conversation = Conversation {
                outcomes,
                offers_dsn: false,
                offers_login: false,
                broke_early: false,
                is_encrypted: false,
                tls_fault: None,
                session: None,
            };
            tally.take(&host, &open, Session { conversation, protection: Protection::None, address }, true);
        }
        tally.results("example").iter().map(|result| (result.recipient, result.verdict)).collect()
    }

    #[test]
    fn after_4xx_the_next_host_decides() {
        let relayed = Verdict::Relayed { reports: false };
        assert_eq!(verdicts(&[&[450, 250], &[250]], None), [(7, relayed), (8, relayed)]);
        assert_eq!(verdicts(&[&[450, 550], &[550]], None), [(7, Verdict::Refused), (8, Verdict::Refused)]);
        assert_eq!(verdicts(&[&[450, 250], &[450]], None), [(7, Verdict::Later), (8, relayed)]);
        let down = Obstacle::later(4, 1, "down");
        assert_eq!(verdicts(&[&[550, 250]], Some(down.clone())), [(7, Verdict::Refused), (8, relayed)]);
        assert_eq!(verdicts(&[], Some(down)), [(7, Verdict::Later), (8, Verdict::Later)]);
        let gone = Obstacle::refused(1, 2, "gone");
        assert_eq!(verdicts(&[&[450, 250]], Some(gone)), [(7, Verdict::Later), (8, relayed)]);
    }
}
