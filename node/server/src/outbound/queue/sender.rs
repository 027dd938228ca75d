//! Sending to one domain: its hosts in order, their addresses in order, until one takes the message or none is left.
//! In: an envelope and a body; out: one result per recipient. It knows no queue.
//!
//! Each step is boxed, so that a delivery that waits for a silent host holds the memory of that step alone.

use super::connection::{Connector, Stream};
use super::hosts::{Hosts, Place};
use super::idle::IdleSessions;
use super::route::{NextHost, Router, no_records};
use super::sessions::Sessions;
use super::smtp_client::{Conversation, Introduction, OpenSession, converse};
use super::sources::Families;
use super::sts::Policies;
use super::tally::{Session, Tally, milder};
use super::tls_policy::Demand;
use crate::config::relay::Relay;
use crate::dns::DnsError;
use crate::limits::{CONTENT_RATE_MIN, DESTINATION_TIMEOUT, MX_HOSTS_MAX, SESSIONS_PER_ATTEMPT};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::delivery::bounded;
use mail::hold_reason::RelayFault;
use mail::limits::queue::SLOW_AFTER;
use mail::queue::Outside;
use mail::queue::parcel::Parcel;
use mail::queue::result::{Obstacle, RecipientResult, Verdict};
use mail::queue::shares::Shares;
use mail::reports::Counts;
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
    /// The addresses of a host that are tried.
    families: Families,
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
        let text =
            format!("neither DNSSEC nor an MTA-STS policy confirms {} as an MX host of {}", host.name, self.domain);
        let obstacle = if self.has_trusted_clock() { Obstacle::refused } else { Obstacle::later };
        Err(obstacle(7, 30, format!("REQUIRETLS: {text}")))
    }

    /// Under a wrong clock no certificate is valid, which must not bounce mail (I19).
    fn has_trusted_clock(&self) -> bool {
        self.parcel.clock.trusted_now().is_some()
    }

    /// RFC 8689 section 4.2.1: a message that requires TLS does not wait until a host has it.
    fn unprotected(&self, obstacle: Obstacle) -> Obstacle {
        let is_of_tls = matches!(obstacle.reply.enhanced(), Some(EnhancedCode { class: 4, subject: 7, detail: 4 | 5 }));
        if self.parcel.mail.requires_tls && obstacle.host.is_none() && is_of_tls && self.has_trusted_clock() {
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
        let (mut sessions, mut families) = (0, self.router.families());
        let mut untried = hosts.iter().take(MX_HOSTS_MAX);
        let mut again = None;
        while let Some(host) = again.take().or_else(|| untried.next()) {
            if sessions == SESSIONS_PER_ATTEMPT || Instant::now() >= deadline {
                break;
            }
            let open = tally.open();
            let parcel = parcel.to_some(&open);
            let errand =
                Errand { domain, relay, parcel: &parcel, policy, sessions: counted.as_ref(), families, deadline };
            match self.try_host(host, errand).await {
                Ok(session) => {
                    if tally.take(host, &open, session, families == Families::Both) {
                        tracing::info!(id = %parcel.message, host = host.name, "IPv6 address refused, retrying over IPv4");
                        (again, families) = (Some(host), Families::Ipv4);
                    } else {
                        sessions += 1;
                    }
                }
                Err(obstacle) => tally.obstruct(errand.unprotected(obstacle)),
            }
            if tally.open().is_empty() {
                break;
            }
        }
        if hosts.len() > MX_HOSTS_MAX {
            tally.obstruct(Obstacle::later(4, 4, format!("the remaining MX hosts of {domain} will be tried later")));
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
        Err(demand.unmet(None, &format!("{} is not an MX host allowed by the policy", host.name)))
    }

    /// Sends in an open session with a host, or tries its addresses. `Err` when no session came as far as deciding about a recipient.
    async fn try_host(&self, host: &NextHost, errand: Errand<'_>) -> Result<Session, Obstacle> {
        let demand = match self.demand(host, errand).await {
            Err(_) if waives_tls(errand.parcel).await => Demand::Opportunistic,
            demand => demand?,
        };
        let addresses = self.router.addresses(errand.domain, host, errand.families).boxed().await?;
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
            let (demand, address) = (open.demand.clone(), open.address);
            let conversation = open.send(errand.parcel, errand.deadline).boxed().await;
            if !conversation.needs_new_session() {
                return Ok(self.leave(host, place, began, judge((host, address), errand, &demand, conversation)?));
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
        let obstacle = worst.unwrap_or_else(|| Obstacle::later(4, 4, format!("no address for {}", host.name)));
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
            let text = format!("{} did not reply after the end of the message", host.name);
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
        judge((host, address), errand, demand, conversation)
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

/// Defers a recipient when the relay refused the login or demands one (RFC 4954 section 6).
fn defer_failed_login(relay: &str, outcome: &mut Outcome) {
    let (Outcome::Refused(report) | Outcome::TryLater(report)) = &*outcome else { return };
    if report.stage == Stage::Auth || matches!(report.reply.code(), 530 | 534 | 535 | 538) {
        let reply = RelayFault::Login.reply(format!("authentication at the relay {relay} failed: {}", report.reply));
        *outcome = Outcome::TryLater(Report { stage: report.stage, reply: bounded(reply), from_remote: false });
    }
}

/// `Err` when the conversation did not come as far as deciding about a recipient.
fn judge(
    (host, address): (&NextHost, SocketAddr),
    errand: Errand<'_>,
    demand: &Demand,
    mut conversation: Conversation,
) -> Result<Session, Obstacle> {
    if errand.relay.is_some() {
        conversation.outcomes.iter_mut().for_each(|outcome| defer_failed_login(&host.name, outcome));
    }
    match conversation.outcomes.first().filter(|_| conversation.broke_early).and_then(report) {
        Some((_, report)) if report.stage == Stage::StartTls && !demand.is_opportunistic() => {
            Err(demand.obstacle(&host.name, &conversation, report))
        }
        Some((verdict, report)) => Err(Obstacle {
            verdict,
            reply: bounded(report.reply.clone()),
            host: report.from_remote.then(|| host.name.clone()),
        }),
        None => {
            let protection = demand.protection(conversation.is_encrypted);
            Ok(Session { conversation, protection, address: address.ip() })
        }
    }
}

/// RFC 8689 section 4.2.2: what a domain demands is tried first and does not stop such a message.
async fn waives_tls(parcel: &Parcel) -> bool {
    if parcel.mail.requires_tls {
        // Section 4.1: then the field does not count. Section 5: a report is not lost for want of TLS.
        return parcel.mail.sender.is_none();
    }
    parcel.header_facts().boxed().await.map(|facts| facts.waives_tls).unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a message body");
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
