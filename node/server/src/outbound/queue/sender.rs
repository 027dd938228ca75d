//! Sending to one next hop: its hosts in order, their addresses in order, until one takes the message or none is left.
//! In: an envelope and a body; out: one result per recipient. It knows no queue.
//!
//! Each step is boxed, so that a delivery that waits for a silent host holds the memory of that step alone.

use super::connection::{Connector, Peer, Stream, connect_unix};
use super::deferrals::{defer_for_relay, name_failed_handshake};
use super::hosts::{Hosts, Place};
use super::idle::IdleSessions;
use super::logins::Logins;
use super::refusals::{count_at_exchanges, count_at_relay};
use super::route::{NextHost, Router, no_records};
use super::sessions::Sessions;
use super::smtp_client::{Conversation, Introduction, OpenSession, Purpose, converse};
use super::sources::Families;
use super::sts::Policies;
use super::tally::{Session, Tally, milder};
use super::tls_policy::Demand;
use crate::dns::DnsError;
use crate::limits::{CONTENT_RATE_MIN, DESTINATION_TIMEOUT, MX_HOSTS_MAX, SESSIONS_PER_ATTEMPT};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::directory::routing::{Endpoint, Relay};
use mail_core::health::Streaks;
use mail_flow::delivery::bounded;
use mail_flow::limits::queue::SLOW_AFTER;
use mail_flow::queue::pacing::shares::Shares;
use mail_flow::queue::parcel::Parcel;
use mail_flow::queue::result::{Obstacle, RecipientResult, Verdict};
use mail_flow::queue::{NextHop, Outside, Probed};
use mail_flow::reports::Counts;
use parking_lot::Mutex;
use protocols_auth::mta_sts::{Mode, Policy};
use protocols_base::address::Address;
use protocols_smtp::EnhancedCode;
use protocols_smtp::client::{Outcome, Report, Stage, TlsPolicy};
use std::net::IpAddr;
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
    /// Has the credentials for relays.
    pub logins: Logins,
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
    /// Counts the refusals of relays and MX hosts.
    pub streaks: Streaks,
}

/// Where a parcel or a probe goes and until when.
#[derive(Clone, Copy)]
pub(super) struct Errand<'a> {
    pub hop: &'a NextHop,
    pub purpose: Purpose<'a>,
    /// The domain's MTA-STS policy, enforced or tested.
    pub policy: Option<&'a Policy>,
    /// Counts sessions for reports.
    pub sessions: Option<&'a Sessions<'a>>,
    /// The addresses of a host that are tried.
    pub families: Families,
    /// When it must be over: for a parcel, [`DESTINATION_TIMEOUT`].
    pub deadline: Instant,
    /// Gets this node's address in the latest connection.
    pub source: &'a Mutex<Option<IpAddr>>,
}

impl Errand<'_> {
    /// The demand of a message that requires TLS, for a host without TLSA records and policy. RFC 8689 section 4.2.1: that it is a host
    /// of the domain must be known from more than an MX record that anybody may have forged.
    fn verified(&self, host: &NextHost) -> Result<Demand, Obstacle> {
        let domain = &self.hop.domain;
        if host.is_signed || self.hop.relay.is_some() || host.name.eq_ignore_ascii_case(domain) {
            return Ok(Demand::Message);
        }
        let text = format!("neither DNSSEC nor an MTA-STS policy confirms {} as an MX host of {domain}", host.name);
        let obstacle = if self.has_trusted_clock() { Obstacle::refused } else { Obstacle::later };
        Err(obstacle(7, 30, format!("REQUIRETLS: {text}")))
    }

    /// Under a wrong clock no certificate is valid, which must not bounce mail (I19).
    fn has_trusted_clock(&self) -> bool {
        self.purpose.parcel().is_some_and(|parcel| parcel.clock.trusted_now().is_some())
    }

    fn requires_tls(&self) -> bool {
        self.purpose.parcel().is_some_and(|parcel| parcel.mail.requires_tls)
    }

    async fn waives_tls(&self) -> bool {
        match self.purpose {
            Purpose::Send(parcel) => waives_tls(parcel).await,
            Purpose::Probe(_) => false,
        }
    }

    /// RFC 8689 section 4.2.1: a message that requires TLS does not wait until a host has it.
    fn unprotected(&self, obstacle: Obstacle) -> Obstacle {
        let is_of_tls = matches!(obstacle.reply.enhanced(), Some(EnhancedCode { class: 4, subject: 7, detail: 4 | 5 }));
        if self.requires_tls() && obstacle.host.is_none() && is_of_tls && self.has_trusted_clock() {
            return Obstacle::refused(7, 10, obstacle.reply.text());
        }
        obstacle
    }

    /// What the way to an address must be: a password goes to this machine or under TLS. Mail for an LMTP server on
    /// this machine does not leave it, so no rule is about that.
    fn demand_at<'a>(&self, address: &Peer, demand: &'a Demand) -> &'a Demand {
        match &self.hop.relay {
            Some(relay) if relay.login.is_some() && !address.is_local() => &Demand::Relay,
            Some(relay) if relay.lmtp && address.is_local() && matches!(demand, Demand::Rule(_)) => {
                &Demand::Opportunistic
            }
            _ => demand,
        }
    }

    /// The demand on a message that waives the domain's policy. No sender can waive the operator's rule.
    fn waived(&self) -> Demand {
        Demand::Opportunistic.at_least(self.hop.tls)
    }
}

impl Outside for Sender {
    fn send<'a>(
        &'a self,
        hop: &'a NextHop,
        parcel: &'a Parcel,
        places: &'a [u32],
    ) -> BoxFuture<'a, Vec<RecipientResult>> {
        Sender::send(self, hop, parcel, places).boxed()
    }

    fn probe<'a>(&'a self, hop: &'a NextHop, recipient: &'a Address) -> BoxFuture<'a, Probed> {
        super::probe::probe(self, hop, recipient).boxed()
    }

    fn exchanges<'a>(&'a self, hop: &'a NextHop) -> BoxFuture<'a, Result<Vec<String>, Obstacle>> {
        self.router.exchanges(&hop.domain).boxed()
    }

    fn close(&self) -> BoxFuture<'_, ()> {
        self.idle.close().boxed()
    }
}

impl Sender {
    /// Sends a parcel to a next hop. `places` are those of its recipients in the queue row, pairwise.
    pub async fn send(&self, hop: &NextHop, parcel: &Parcel, places: &[u32]) -> Vec<RecipientResult> {
        let (hosts, policy) = futures::join!(self.router.hosts(hop).boxed(), self.policy(hop).boxed());
        let hosts = match hosts.map_err(|obstacle| defer_for_backup(hop, obstacle)) {
            Ok(hosts) => hosts,
            Err(obstacle) => return places.iter().map(|place| obstacle.result(*place)).collect(),
        };
        let (domain, policy) = (hop.domain.as_str(), policy.as_deref());
        let counted = self.counted(hop, parcel, policy).await;
        let content = Duration::from_secs(parcel.body.len() / CONTENT_RATE_MIN);
        let deadline = Instant::now() + DESTINATION_TIMEOUT + content;
        let mut tally = Tally::new(places);
        let (mut sessions, mut families) = (0, self.router.families());
        let mut untried = hosts.iter().take(MX_HOSTS_MAX);
        let mut again = None;
        let source = &Mutex::new(None);
        while let Some(host) = again.take().or_else(|| untried.next()) {
            if sessions == SESSIONS_PER_ATTEMPT || Instant::now() >= deadline {
                break;
            }
            let open = tally.open();
            let parcel = parcel.to_some(&open);
            let purpose = Purpose::Send(&parcel);
            let errand = Errand { hop, purpose, policy, sessions: counted.as_ref(), families, deadline, source };
            match self.try_host(host, &parcel, errand).await {
                Ok(session) => {
                    if tally.take(host, &open, session, families == Families::Both) {
                        tracing::info!(id = %parcel.message, host = host.name, "IPv6 address refused, retrying over IPv4");
                        (again, families) = (Some(host), Families::Ipv4);
                    } else {
                        sessions += 1;
                    }
                }
                Err(obstacle) => tally.obstruct(errand.unprotected(defer_for_backup(hop, obstacle))),
            }
            if tally.open().is_empty() {
                break;
            }
        }
        if hosts.len() > MX_HOSTS_MAX {
            tally.obstruct(Obstacle::later(4, 4, format!("the remaining MX hosts of {domain} will be tried later")));
        }
        let results = tally.results(domain);
        match &hop.relay {
            Some(relay) => count_at_relay(&self.streaks, relay, &results),
            None => count_at_exchanges(&self.streaks, domain, &hosts, *source.lock(), &results),
        }
        results
    }

    pub(super) async fn policy(&self, hop: &NextHop) -> Option<Arc<Policy>> {
        if hop.relay.is_some() {
            return None;
        }
        self.policies.as_ref()?.of(&hop.domain).await.filter(|policy| policy.mode != Mode::None)
    }

    /// Counts the sessions that are opened for a parcel. Those with a relay are not subject to policies, and those that carry reports are not
    /// reported (RFC 8460 section 3).
    async fn counted<'a>(&'a self, hop: &NextHop, parcel: &Parcel, policy: Option<&'a Policy>) -> Option<Sessions<'a>> {
        let (counts, domain) = (self.counts.as_ref().filter(|_| hop.relay.is_none())?, hop.domain.as_str());
        if parcel.mail.sender.is_none() && waives_tls(parcel).await {
            return None;
        }
        let fault = self.policies.as_ref().filter(|_| policy.is_none()).and_then(|policies| policies.fault(domain));
        Sessions::new(counts, domain, policy, fault)
    }

    /// What the way to a host must be.
    pub(super) async fn demand(&self, host: &NextHost, errand: Errand<'_>) -> Result<Demand, Obstacle> {
        if errand.hop.relay.as_ref().is_some_and(|relay| matches!(relay.address, Endpoint::Unix(_))) {
            // Nobody can listen in.
            return Ok(Demand::Opportunistic);
        }
        Ok(self.published_demand(host, errand).await?.at_least(errand.hop.tls))
    }

    /// What the domain or the message demands. TLSA records win over a policy (RFC 8461 section 2).
    async fn published_demand(&self, host: &NextHost, errand: Errand<'_>) -> Result<Demand, Obstacle> {
        let requires_tls = errand.requires_tls();
        let by_records = self.router.tlsa(&errand.hop.domain, host).boxed().await.map_err(|error| {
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
        let demand = Demand::Policy(errand.hop.domain.clone());
        if policy.allows(&host.name) {
            return Ok(demand);
        }
        errand.sessions.iter().for_each(|all| all.host_not_named(&host.name));
        Err(demand.unmet(None, &format!("{} is not an MX host allowed by the policy", host.name)))
    }

    /// Sends in an open session with a host, or tries its addresses. `Err` when no session came as far as deciding about a recipient.
    async fn try_host(&self, host: &NextHost, parcel: &Parcel, errand: Errand<'_>) -> Result<Session, Obstacle> {
        let demand = match self.demand(host, errand).await {
            Err(_) if errand.waives_tls().await => errand.waived(),
            demand => demand?,
        };
        let addresses = self.router.addresses(errand.hop, host, errand.families).boxed().await?;
        // What was verified for one domain says nothing about another one that has the same host: the demand names its domain.
        let fits = |open: &OpenSession| {
            let demand = errand.demand_at(&open.address, &demand);
            open.host == host.name
                && addresses.contains(&open.address)
                && open.demand == *demand
                // With its login: a session never serves another one.
                && open.relay == errand.hop.relay
        };
        let share = self.shares.of(&errand.hop.destination());
        let (place, open) = self.idle.enter(&self.hosts.allowing(share.deliveries), host, fits).boxed().await?;
        let began = Instant::now();
        if let Some(open) = open {
            let (demand, address) = (open.demand.clone(), open.address.clone());
            let conversation = open.send(parcel, errand.deadline).boxed().await;
            if !conversation.needs_new_session() {
                return Ok(self.leave(host, place, began, judge((host, &address), errand, &demand, conversation)?));
            }
            tracing::debug!(host = host.name, "an open session was of no use, a new one is opened");
        }
        let mut worst = None;
        for address in addresses {
            match self.try_address(host, &address, errand, &demand).await {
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

    pub(super) async fn try_address(
        &self,
        host: &NextHost,
        address: &Peer,
        errand: Errand<'_>,
        demand: &Demand,
    ) -> Result<Session, Obstacle> {
        let waived = errand.waived();
        let mut demand = errand.demand_at(address, demand);
        let (mut first, own_address) = self.talk(host, address, errand, (demand, demand.tls_policy())).await?;
        *errand.source.lock() = own_address;
        let addresses = own_address.zip(address.ip());
        errand.sessions.iter().for_each(|all| all.ended(&host.name, demand, addresses, &first));
        let may_be_waived = !demand.is_opportunistic() && *demand != Demand::Relay && *demand != waived;
        if tls_failed(&first) && may_be_waived && errand.waives_tls().await {
            demand = &waived;
            (first, _) = self.talk(host, address, errand, (demand, demand.tls_policy())).await?;
        }
        // RFC 3207 section 4.1: TLS that does not work leaves the choice to the client; plain is better than not at all
        // for mail that any host could have asked for in the plain.
        let conversation = if tls_failed(&first) && demand.is_opportunistic() {
            let mut plain = self.talk(host, address, errand, (demand, TlsPolicy::Never)).await?.0;
            let fault = first.tls_fault.map_or_else(|| "STARTTLS was refused".to_owned(), |fault| fault.to_string());
            tracing::info!(host = host.name, fault, "TLS handshake failed, tried again without TLS");
            plain.outcomes.iter_mut().for_each(|outcome| name_failed_handshake(&host.name, &fault, outcome));
            plain
        } else {
            first
        };
        judge((host, address), errand, demand, conversation)
    }

    /// A conversation, and the address of this node in it.
    async fn talk(
        &self,
        host: &NextHost,
        address: &Peer,
        errand: Errand<'_>,
        (demand, tls): (&Demand, TlsPolicy),
    ) -> Result<(Conversation, Option<IpAddr>), Obstacle> {
        let relay = errand.hop.relay.as_ref();
        let credentials = match relay {
            Some(relay) => self.logins.credentials(relay).boxed().await?,
            None => None,
        };

        let (stream, own_address, tls) = match address {
            Peer::Unix(path) => {
                let stream: Box<dyn Stream> = Box::new(connect_unix(path).await?);
                (stream, None, TlsPolicy::Never)
            }
            Peer::Tcp(address) => {
                let stream = self.connector.connect(*address, &host.name, &errand.hop.domain).await?;
                let own_address = stream.local_addr().ok().map(|address| address.ip());
                let stream: Box<dyn Stream> = Box::new(stream);
                if relay.and_then(Relay::implicit_tls_port).is_some() {
                    let secured = self.connector.start_tls(&host.name, *address, stream, demand).boxed().await;
                    let failed = |fault| {
                        let text = format!("TLS with {}: {fault}", host.name);
                        if *demand == Demand::Relay { demand.unmet(None, &text) } else { Obstacle::later(4, 1, text) }
                    };
                    (secured.map_err(failed)?.stream, own_address, TlsPolicy::Active)
                } else {
                    (stream, own_address, tls)
                }
            }
        };
        let introduction = Introduction {
            hostname: &self.hostname,
            host: &host.name,
            address: address.clone(),
            tls,
            demand,
            relay,
            credentials,
            deadline: errand.deadline,
        };
        let conversation = converse(&self.connector, stream, introduction, errand.purpose).boxed().await;

        let oauth = relay.and_then(|relay| relay.oauth.as_deref());
        if let Some(client) = oauth.filter(|_| failed_at(Stage::Auth, &conversation)) {
            self.logins.forget(client).await;
        }
        Ok((conversation, own_address))
    }
}

/// A backup MX keeps mail while DNS names no better host: it has accepted that mail in the domain's name.
fn defer_for_backup(hop: &NextHop, obstacle: Obstacle) -> Obstacle {
    let status = obstacle.reply.enhanced().map(|status| (status.class, status.subject, status.detail));
    let lacks_host = obstacle.host.is_none() && matches!(status, Some((5, 1, 2 | 10) | (5, 4, 4 | 6)));
    if hop.is_downstream && hop.relay.is_none() && lacks_host {
        return Obstacle::later(4, 4, format!("no better MX host than this one: {}", obstacle.reply.text()));
    }
    obstacle
}

/// `Err` when the conversation did not come as far as deciding about a recipient.
fn judge(
    (host, address): (&NextHost, &Peer),
    errand: Errand<'_>,
    demand: &Demand,
    mut conversation: Conversation,
) -> Result<Session, Obstacle> {
    defer_for_relay(&host.name, errand.hop, &mut conversation);
    // A probe that broke off at RCPT has reached the host. Else one odd address would make a hop look dead for all.
    let is_probed = |report: &Report| errand.purpose.parcel().is_none() && report.stage == Stage::Recipient;
    let early = conversation.outcomes.first().filter(|_| conversation.broke_early).and_then(report);
    match early.filter(|(_, report)| !is_probed(report)) {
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
    failed_at(Stage::StartTls, conversation)
}

fn failed_at(stage: Stage, conversation: &Conversation) -> bool {
    let is_there = |outcome: &Outcome| report(outcome).is_some_and(|(_, report)| report.stage == stage);
    conversation.outcomes.iter().all(is_there)
}

fn report(outcome: &Outcome) -> Option<(Verdict, &Report)> {
    match outcome {
        Outcome::Delivered(_) => None,
        Outcome::Refused(report) => Some((Verdict::Refused, report)),
        Outcome::TryLater(report) | Outcome::Unknown(report) => Some((Verdict::Later, report)),
    }
}
