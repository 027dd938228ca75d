//! Sending to one domain: its hosts in order, their addresses in order, until one takes the message or none is left.
//! In: an envelope and a body; out: one result per recipient. It knows no queue.
//!
//! Each step is boxed, so that a delivery that waits for a silent host holds the memory of that step alone.

use super::connection::{Connector, Stream};
use super::conversation::{Conversation, Introduction, OpenSession, converse};
use super::demand::Demand;
use super::dns::DnsError;
use super::hosts::{Hosts, Place};
use super::idle::IdleSessions;
use super::relay::Relay;
use super::route::{NextHost, Router, no_records};
use super::sessions::Sessions;
use super::sts::Policies;
use crate::limits::{CONTENT_RATE_MIN, DESTINATION_TIMEOUT, MX_HOSTS_MAX, SESSIONS_PER_ATTEMPT};
use crate::reports::Counts;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::limits::queue::SLOW_AFTER;
use mail::queue::Outside;
use mail::queue::parcel::Parcel;
use mail::queue::result::{Obstacle, Protection, RecipientResult, Verdict, bounded};
use mail::queue::shares::Shares;
use protocols::mta_sts::{Mode, Policy};
use protocols::smtp::EnhancedCode;
use protocols::smtp::client::{Outcome, Report, Stage, TlsPolicy};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// Sends. Clones share resolver, TLS configuration and what is known of hosts.
#[derive(Clone)]
pub struct Sender {
    /// Finds hosts.
    pub router: Router,
    /// Connects to them.
    pub connector: Connector,
    /// This node's name for EHLO.
    pub hostname: String,
    /// Which hosts are busy or silent.
    pub hosts: Hosts,
    /// How many sessions a destination may have.
    pub shares: Shares,
    /// Sessions that wait for the next message.
    pub idle: IdleSessions,
    /// What domains demand of the way to their hosts. A relay is not subject to it.
    pub policies: Option<Policies>,
    /// Where sessions are counted for reports on TLS, if they are.
    pub counts: Option<Counts>,
}

/// A relay at this port speaks TLS from the first byte (RFC 8314 section 3.3).
const SUBMISSIONS_PORT: u16 = 465;

/// Where a parcel goes and until when.
#[derive(Clone, Copy)]
struct Errand<'a> {
    domain: &'a str,
    /// The relay that mail for the domain goes through.
    relay: Option<&'a Relay>,
    parcel: &'a Parcel,
    /// The domain's MTA-STS policy, enforced or tested.
    policy: Option<&'a Policy>,
    /// Counts sessions for reports.
    sessions: Option<&'a Sessions<'a>>,
    /// When it must be over: [`DESTINATION_TIMEOUT`].
    deadline: Instant,
}

impl Errand<'_> {
    /// The demand of a message that requires TLS, for a host without TLSA records and policy. RFC 8689 section 4.2.1: that it is a host
    /// of the domain must be known from more than an MX record that anybody may have forged.
    fn verified(&self, host: &NextHost) -> Result<Demand, Obstacle> {
        if host.is_signed || self.relay.is_some() || host.name.eq_ignore_ascii_case(self.domain) {
            return Ok(Demand::Message);
        }
        let text = format!("neither DNSSEC nor an MTA-STS policy confirms {} as a host of {}", host.name, self.domain);
        Err(Obstacle::refused(7, 30, format!("REQUIRETLS: {text}")))
    }

    /// RFC 8689 section 4.2.1: a message that requires TLS does not wait until a host has it.
    fn unprotected(&self, obstacle: Obstacle) -> Obstacle {
        let is_of_tls = matches!(obstacle.reply.enhanced(), Some(EnhancedCode { class: 4, subject: 7, detail: 4 | 5 }));
        if self.parcel.mail.requires_tls && obstacle.host.is_none() && is_of_tls {
            return Obstacle::refused(7, 10, obstacle.reply.text());
        }
        obstacle
    }

    /// What the way to an address must be: a password goes to this machine or under TLS.
    fn demand_at<'a>(&self, address: SocketAddr, demand: &'a Demand) -> &'a Demand {
        let has_login = self.relay.is_some_and(|relay| relay.login.is_some());
        if has_login && !address.ip().is_loopback() { &Demand::Relay } else { demand }
    }
}

impl Outside for Sender {
    fn destination(&self, domain: &str) -> String {
        self.router.destination(domain)
    }

    fn send<'a>(
        &'a self,
        domain: &'a str,
        parcel: &'a Parcel,
        places: &'a [u32],
    ) -> BoxFuture<'a, Vec<RecipientResult>> {
        Sender::send(self, domain, parcel, places).boxed()
    }

    fn close(&self) -> BoxFuture<'_, ()> {
        self.idle.close().boxed()
    }
}

impl Sender {
    /// Sends a parcel towards a domain. `places` are those of its recipients in the queue row, pairwise.
    pub async fn send(&self, domain: &str, parcel: &Parcel, places: &[u32]) -> Vec<RecipientResult> {
        let (hosts, policy) = futures::join!(self.router.hosts(domain).boxed(), self.policy(domain).boxed());
        let hosts = match hosts {
            Ok(hosts) => hosts,
            Err(obstacle) => return places.iter().map(|place| obstacle.result(*place)).collect(),
        };
        let policy = policy.as_deref();
        let counted = self.counted(domain, parcel, policy).await;
        let content = Duration::from_secs(parcel.body.len() / CONTENT_RATE_MIN);
        let deadline = Instant::now() + DESTINATION_TIMEOUT + content;
        let relay = self.router.relay(domain);
        let mut tally = Tally::new(places);
        let mut sessions = 0;
        for host in hosts.iter().take(MX_HOSTS_MAX) {
            if sessions == SESSIONS_PER_ATTEMPT || Instant::now() >= deadline {
                break;
            }
            let open = tally.open();
            let parcel = parcel.to_some(&open);
            let errand = Errand { domain, relay, parcel: &parcel, policy, sessions: counted.as_ref(), deadline };
            match self.try_host(host, errand).await {
                Ok(session) => {
                    sessions += 1;
                    tally.take(host, &open, session);
                }
                Err(obstacle) => tally.obstruct(errand.unprotected(obstacle)),
            }
            if tally.open().is_empty() {
                break;
            }
        }
        if hosts.len() > MX_HOSTS_MAX {
            tally.obstruct(Obstacle::later(4, 4, format!("{domain} has more hosts, to be tried another time")));
        }
        tally.results(domain)
    }

    async fn policy(&self, domain: &str) -> Option<Arc<Policy>> {
        if self.router.relay(domain).is_some() {
            return None;
        }
        self.policies.as_ref()?.of(domain).await.filter(|policy| policy.mode != Mode::None)
    }

    /// Counts the sessions that are opened for a parcel. Those with a relay are not subject to policies, and those that carry reports are not
    /// reported (RFC 8460 section 3).
    async fn counted<'a>(&'a self, domain: &str, parcel: &Parcel, policy: Option<&'a Policy>) -> Option<Sessions<'a>> {
        let counts = self.counts.as_ref().filter(|_| self.router.relay(domain).is_none())?;
        if parcel.mail.sender.is_none() && waives_tls(parcel).await {
            return None;
        }
        let fault = self.policies.as_ref().filter(|_| policy.is_none()).and_then(|policies| policies.fault(domain));
        Sessions::new(counts, domain, policy, fault)
    }

    /// What the way to a host must be. TLSA records win over a policy (RFC 8461 section 2).
    async fn demand(&self, host: &NextHost, errand: Errand<'_>) -> Result<Demand, Obstacle> {
        let requires_tls = errand.parcel.mail.requires_tls;
        let by_records = self.router.tlsa(errand.domain, host).boxed().await.map_err(|error| {
            if let (DnsError::Bogus, Some(sessions)) = (&error, errand.sessions) {
                sessions.records_failed(&host.name);
            }
            no_records(&host.name, &error)
        })?;
        if let Some(demand) = by_records.filter(|demand| !requires_tls || !demand.takes_any_certificate()) {
            return Ok(demand);
        }
        let enforced = errand.policy.filter(|policy| policy.mode == Mode::Enforce);
        let Some(policy) = enforced else {
            let is_observed = errand.policy.is_some_and(|policy| policy.allows(&host.name));
            return match (requires_tls, is_observed) {
                (true, _) => errand.verified(host),
                (false, true) => Ok(Demand::Observed),
                (false, false) => Ok(Demand::Opportunistic),
            };
        };
        let demand = Demand::Policy(errand.domain.to_owned());
        if policy.allows(&host.name) {
            return Ok(demand);
        }
        errand.sessions.iter().for_each(|all| all.host_not_named(&host.name));
        Err(demand.unmet(None, &format!("{} is no MX host of the policy", host.name)))
    }

    /// Sends in an open session with a host, or tries its addresses. `Err` when no session came as far as deciding about a recipient.
    async fn try_host(&self, host: &NextHost, errand: Errand<'_>) -> Result<Session, Obstacle> {
        let demand = match self.demand(host, errand).await {
            Err(_) if waives_tls(errand.parcel).await => Demand::Opportunistic,
            demand => demand?,
        };
        let addresses = self.router.addresses(errand.domain, host).boxed().await?;
        // What was verified for one domain says nothing about another one that has the same host: the demand names its domain.
        let fits = |open: &OpenSession| {
            let demand = errand.demand_at(open.address, &demand);
            open.host == host.name
                && addresses.contains(&open.address)
                && open.demand == *demand
                && open.relay.as_ref() == errand.relay
        };
        let share = self.shares.of(&self.router.destination(errand.domain));
        let (place, open) = self.idle.enter(&self.hosts.allowing(share.deliveries), host, fits).boxed().await?;
        let began = Instant::now();
        if let Some(open) = open {
            let demand = open.demand.clone();
            let conversation = open.send(errand.parcel, errand.deadline).boxed().await;
            if !conversation.needs_new_session() {
                return Ok(self.leave(host, place, began, judge(host, &demand, conversation)?));
            }
            tracing::debug!(host = host.name, "an open session was of no use, a new one is opened");
        }
        let mut worst = None;
        for address in addresses {
            match self.try_address(host, address, errand, &demand).await {
                Ok(session) => return Ok(self.leave(host, place, began, session)),
                Err(obstacle) => worst = Some(milder(worst, obstacle)),
            }
            if Instant::now() >= errand.deadline {
                break;
            }
        }
        let obstacle = worst.unwrap_or_else(|| Obstacle::later(4, 4, format!("no address of {}", host.name)));
        if began.elapsed() >= SLOW_AFTER && obstacle.verdict == Verdict::Later {
            place.is_silent(obstacle.clone());
        } else {
            place.answered();
        }
        Err(obstacle)
    }

    /// After a message: notes how the host behaved, and keeps the session when it can take another one.
    fn leave(&self, host: &NextHost, place: Place, began: Instant, mut session: Session) -> Session {
        let is_unknown = |outcome: &Outcome| matches!(outcome, Outcome::Unknown(_));
        if began.elapsed() >= SLOW_AFTER && session.conversation.outcomes.iter().all(is_unknown) {
            // Each message it takes without a word may be a second copy later.
            let text = format!("{} took a message and said nothing", host.name);
            place.is_silent(Obstacle::later(4, 2, text));
            return session;
        }
        place.answered();
        if let Some(open) = session.conversation.session.take() {
            self.idle.keep(open, place);
        }
        session
    }

    async fn try_address(
        &self,
        host: &NextHost,
        address: SocketAddr,
        errand: Errand<'_>,
        demand: &Demand,
    ) -> Result<Session, Obstacle> {
        let mut demand = errand.demand_at(address, demand);
        let (mut first, own_address) = self.talk(host, address, errand, (demand, demand.tls_policy())).await?;
        let addresses = own_address.map(|own| (own, address.ip()));
        errand.sessions.iter().for_each(|all| all.ended(&host.name, demand, addresses, &first));
        let may_be_waived = !demand.is_opportunistic() && *demand != Demand::Relay;
        if tls_failed(&first) && may_be_waived && waives_tls(errand.parcel).await {
            demand = &Demand::Opportunistic;
            (first, _) = self.talk(host, address, errand, (demand, demand.tls_policy())).await?;
        }
        // RFC 3207 section 4.1: TLS that does not work leaves the choice to the client; plain is better than not at all
        // for mail that any host could have asked for in the plain.
        let conversation = if tls_failed(&first) && demand.is_opportunistic() {
            self.talk(host, address, errand, (demand, TlsPolicy::Never)).await?.0
        } else {
            first
        };
        judge(host, demand, conversation)
    }

    /// A conversation, and the address of this node in it.
    async fn talk(
        &self,
        host: &NextHost,
        address: SocketAddr,
        errand: Errand<'_>,
        (demand, mut tls): (&Demand, TlsPolicy),
    ) -> Result<(Conversation, Option<IpAddr>), Obstacle> {
        let stream = self.connector.connect(address, &host.name, errand.domain).await?;
        let own_address = stream.local_addr().ok().map(|address| address.ip());
        let mut stream: Box<dyn Stream> = Box::new(stream);
        if address.port() == SUBMISSIONS_PORT {
            let secured = self.connector.start_tls(&host.name, address, stream, demand).boxed().await;
            let secured = secured.map_err(|fault| Obstacle::later(4, 1, format!("TLS with {}: {fault}", host.name)));
            stream = secured?.stream;
            tls = TlsPolicy::Active;
        }
        let introduction = Introduction {
            hostname: &self.hostname,
            host: &host.name,
            address,
            tls,
            demand,
            relay: errand.relay,
            deadline: errand.deadline,
        };
        Ok((converse(&self.connector, stream, introduction, errand.parcel).boxed().await, own_address))
    }
}

/// A conversation that came as far as deciding about a recipient.
struct Session {
    conversation: Conversation,
    protection: Protection,
}

/// `Err` when it did not come so far.
fn judge(host: &NextHost, demand: &Demand, conversation: Conversation) -> Result<Session, Obstacle> {
    match conversation.outcomes.first().filter(|_| conversation.broke_early).and_then(report) {
        Some((_, report)) if report.stage == Stage::StartTls && !demand.is_opportunistic() => {
            Err(demand.obstacle(&host.name, &conversation, report))
        }
        Some((verdict, report)) => Err(Obstacle {
            verdict,
            reply: bounded(report.reply.clone()),
            host: report.from_remote.then(|| host.name.clone()),
        }),
        None => Ok(Session { protection: demand.protection(conversation.is_encrypted), conversation }),
    }
}

/// What hosts said of each recipient so far.
struct Tally {
    places: Vec<u32>,
    /// Pairwise with `places`: the result, and whether it is the last word of this attempt.
    results: Vec<(Option<RecipientResult>, bool)>,
    obstacle: Option<Obstacle>,
}

impl Tally {
    fn new(places: &[u32]) -> Self {
        Tally { places: places.to_vec(), results: vec![(None, false); places.len()], obstacle: None }
    }

    /// The recipients that another host may still take, by their index.
    fn open(&self) -> Vec<usize> {
        let open = self.results.iter().enumerate().filter(|(_, (_, is_last))| !is_last);
        open.map(|(index, _)| index).collect()
    }

    /// Something that stands in the way to one host.
    fn obstruct(&mut self, obstacle: Obstacle) {
        self.obstacle = Some(milder(self.obstacle.take(), obstacle));
    }

    /// What one host said to recipients with these indexes. RFC 5321 section 5.1: after 4xx the next host is tried, as Postfix
    /// does. After the end of the data without a reply it is not: that may be a second copy (RFC 1047).
    fn take(&mut self, host: &NextHost, indexes: &[usize], session: Session) {
        let Session { conversation, protection } = session;
        let reports = conversation.offers_dsn;
        for (index, outcome) in indexes.iter().zip(conversation.outcomes) {
            let (Some(place), Some((kept, is_last))) = (self.places.get(*index), self.results.get_mut(*index)) else {
                continue;
            };
            *is_last = !matches!(outcome, Outcome::TryLater(_));
            let result = result(host, *place, outcome, reports);
            *kept = Some(RecipientResult { protection: Some(protection), ..result });
        }
    }

    fn results(self, domain: &str) -> Vec<RecipientResult> {
        let obstacle =
            self.obstacle.unwrap_or_else(|| Obstacle::later(4, 4, format!("no host for {domain} was reached")));
        let pairs = self.places.into_iter().zip(self.results);
        pairs.map(|(place, (result, _))| result.unwrap_or_else(|| obstacle.result(place))).collect()
    }
}

/// RFC 8689 section 4.2.2: what a domain demands is tried first and does not stop such a message.
async fn waives_tls(parcel: &Parcel) -> bool {
    if parcel.mail.requires_tls {
        // Section 4.1: then the field does not count. Section 5: a report is not lost for want of TLS.
        return parcel.mail.sender.is_none();
    }
    parcel.header_facts().boxed().await.map(|facts| facts.waives_tls).unwrap_or_else(|error| {
        tracing::error!(%error, "a body cannot be read");
        false
    })
}

fn tls_failed(conversation: &Conversation) -> bool {
    let at_tls = |outcome: &Outcome| report(outcome).is_some_and(|(_, report)| report.stage == Stage::StartTls);
    conversation.outcomes.iter().all(at_tls)
}

fn report(outcome: &Outcome) -> Option<(Verdict, &Report)> {
    match outcome {
        Outcome::Delivered(_) => None,
        Outcome::Refused(report) => Some((Verdict::Refused, report)),
        Outcome::TryLater(report) | Outcome::Unknown(report) => Some((Verdict::Later, report)),
    }
}

/// While one host may still take it, the message is not refused.
fn milder(before: Option<Obstacle>, now: Obstacle) -> Obstacle {
    match before {
        Some(before) if before.verdict == Verdict::Later && now.verdict == Verdict::Refused => before,
        _ => now,
    }
}

fn result(host: &NextHost, recipient: u32, outcome: Outcome, reports: bool) -> RecipientResult {
    let (verdict, reply, from_remote) = match outcome {
        Outcome::Delivered(reply) => (Verdict::Relayed { reports }, reply, true),
        Outcome::Refused(report) => (Verdict::Refused, report.reply, report.from_remote),
        Outcome::TryLater(report) | Outcome::Unknown(report) => (Verdict::Later, report.reply, report.from_remote),
    };
    let host = from_remote.then(|| host.name.clone());
    RecipientResult { recipient, verdict, reply: bounded(reply), host, protection: None, expired: false }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_host_to_try_later_outweighs_another_that_refuses() {
        let (later, refused) = (Obstacle::later(4, 1, "down"), Obstacle::refused(7, 1, "go away"));
        assert_eq!(milder(Some(later.clone()), refused.clone()), later);
        assert_eq!(milder(Some(refused.clone()), later.clone()), later);
        assert_eq!(milder(None, refused.clone()), refused);
    }

    fn said(code: u16) -> Outcome {
        let report =
            Report { stage: Stage::Recipient, reply: protocols::smtp::Reply::plain(code, "x"), from_remote: true };
        match code {
            250 => Outcome::Delivered(report.reply),
            400..=499 => Outcome::TryLater(report),
            _ => Outcome::Refused(report),
        }
    }

    fn verdicts(conversations: &[&[u16]], obstacle: Option<Obstacle>) -> Vec<(u32, Verdict)> {
        let host = NextHost { name: "mx.example".into(), port: 25, is_signed: false };
        let mut tally = Tally::new(&[7, 8]);
        obstacle.into_iter().for_each(|obstacle| tally.obstruct(obstacle));
        for codes in conversations {
            let outcomes = codes.iter().map(|code| said(*code)).collect();
            let open = tally.open();
            let conversation = Conversation {
                outcomes,
                offers_dsn: false,
                broke_early: false,
                is_encrypted: false,
                tls_fault: None,
                session: None,
            };
            tally.take(&host, &open, Session { conversation, protection: Protection::None });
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
