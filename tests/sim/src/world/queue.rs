//! Mail to elsewhere: every machine runs the product's queue (`mail_flow::queue`), as the actors of a node do. There is no DNS and no
//! SMTP here: what is sent arrives at [`Elsewhere`], which counts, and looks at the sender's claim.

use super::application::Owners;
use super::handover::{self, Handovers};
use super::{SHARDS, World, reports};
use crate::network::Machine;
use crate::random::Random;
use cluster::runtime::{sleep, spawn, timeout};
use cluster::{Clock, Cluster};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::directory::routing::Routing;
use mail_core::directory::{Directory, DirectorySource};
use mail_core::dkim::SigningKeys;
use mail_core::retry::Retry;
use mail_core::runner::{Runner, Scope};
use mail_flow::delivery::Delivery;
use mail_flow::imip::Calendars;
use mail_flow::queue::pacing::destinations::Destinations;
use mail_flow::queue::parcel::Parcel;
use mail_flow::queue::result::{RecipientResult, Verdict};
use mail_flow::queue::shard::{Event, ShardQueue, ShardStart};
use mail_flow::queue::{ClaimTerms, NextHop, Outside, Probed, Worker};
use mail_junk::spam::SpamFilter;
use mail_mailbox::Mailboxes;
use model::memory::MemoryTxn;
use model::queue::row::{Lease, QueueRow};
use model::queue::view;
use model::{GroupId, MessageId, NodeId, ReadError};
use parking_lot::Mutex;
use protocols_base::address::Address;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

/// In a node a claim holds for minutes; here a run lasts seconds.
const CLAIMS: ClaimTerms =
    ClaimTerms { length_ms: 4_000, renewal: Duration::from_secs(1), margin: Duration::from_secs(1) };
/// When what could not be sent is tried again, in milliseconds; nothing is given up.
pub const RETRY: Retry =
    Retry { first_ms: 700, soon_ms: 700, longest_ms: 700, lifetime_ms: u64::MAX, delay_told_after_ms: u64::MAX };
/// Where a Sieve script redirects mail to.
pub const REDIRECT_DOMAIN: &str = "redirected.test";
/// An address of the local domain without an account: a rule sends its mail to [`ROUTED_TO`].
pub const ROUTED: &str = "another@example.org";
const ROUTED_TO: &str = "example.com:25";
/// Destinations of each message.
pub const DESTINATIONS: u32 = 2;

/// Everything beyond this cluster, and what is known of what goes there.
#[derive(Default)]
pub struct Elsewhere {
    /// Messages that were acknowledged, with their shards.
    pub accepted: BTreeMap<MessageId, GroupId>,
    /// How often each message arrived at each of its destinations.
    pub arrived: BTreeMap<(MessageId, u32), u64>,
    /// Messages with copies that have waited.
    pub handovers: Handovers,
    /// Every attempt is deferred.
    pub is_down: bool,
}

/// Runs the queues of every shard on a machine for as long as its node lives. Must run as a task of that node.
/// Invitations reach calendars only through `calendars`.
pub fn run(
    world: &Arc<World>,
    machine: Machine,
    cluster: &Cluster,
    clock: &Arc<dyn Clock>,
    spam: Option<SpamFilter>,
    calendars: Option<Mailboxes>,
    runner: &Runner,
) {
    let mut delivery =
        Delivery::new(cluster.clone(), clock.clone(), RETRY, Arc::default()).placed_by(Directory::new(Owners));
    if let Some(spam) = spam {
        delivery = delivery.judged_by(spam);
    }
    if let Some(mailboxes) = calendars {
        let hostname = "node.example.org".to_owned();
        delivery =
            delivery.scheduling_in(Calendars::new(mailboxes, Directory::new(Owners), hostname, Default::default()));
    }
    let (mut posts, destinations) = (BTreeMap::new(), Destinations::default());
    for shard in (1..=SHARDS).map(GroupId) {
        let random = Mutex::new(world.random.lock().fork());
        let way = Way { world: world.clone(), machine, node: cluster.node(), shard, random };
        let worker = Worker {
            readers: Default::default(),
            cluster: cluster.clone(),
            // Knows the accounts that send scheduled messages, and the only local recipient: `handover::MEMBER`.
            directory: Directory::new(Owners).routed_by(routing()),
            delivery: delivery.clone(),
            outside: (Arc::new(way) as Arc<dyn Outside>).into(),
            hostname: "node.example.org".into(),
            destinations: destinations.clone(),
            clock: clock.clone(),
            retry: RETRY.into(),
            expiry: Default::default(),
            signing: SigningKeys::new(Directory::new(NobodyHere)),
            claims: CLAIMS,
            metrics: Arc::default(),
        };
        let (sender, events) = unbounded_channel();
        let start = ShardStart {
            shard,
            worker: Arc::new(worker),
            attempts: Default::default(),
            running: Arc::default(),
            cut: Default::default(),
        };
        spawn(tend(start, sender.clone(), events));
        posts.insert(shard, sender);
    }
    runner.serve("queue-wake-up", Scope::Shards, posts, |posts, job| async move {
        posts.get(&job.group()).map(|post| post.send(Event::Led))
    });
}

fn routing() -> Arc<Routing> {
    let rule = format!("{ROUTED}={ROUTED_TO}").parse().expect("the rule is valid");
    Arc::new(Routing::new(vec![rule], None, None))
}

async fn tend(
    start: ShardStart,
    sender: tokio::sync::mpsc::UnboundedSender<Event>,
    mut events: UnboundedReceiver<Event>,
) {
    let mut queue = ShardQueue::start(start, Arc::new(move |event| sender.send(event).is_ok())).await;
    let mut wait = Duration::ZERO;
    loop {
        let event = timeout(wait, events.recv()).await.ok().flatten();
        wait = queue.handle(event.unwrap_or(Event::Look)).await;
    }
}

/// A directory without a domain: every address leads elsewhere.
pub struct NobodyHere;

impl DirectorySource for NobodyHere {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        Ok(Box::new(MemoryTxn::new()))
    }
}

/// The way from one machine to elsewhere, for the messages of one shard.
struct Way {
    world: Arc<World>,
    machine: Machine,
    node: NodeId,
    shard: GroupId,
    random: Mutex<Random>,
}

impl Outside for Way {
    /// The other side takes it, sooner or later, or says that it does not now.
    fn send<'a>(
        &'a self,
        hop: &'a NextHop,
        parcel: &'a Parcel,
        places: &'a [u32],
    ) -> BoxFuture<'a, Vec<RecipientResult>> {
        async move {
            self.check(parcel.message, places, "begins to send");
            let (takes, length) = {
                let mut random = self.random.lock();
                (random.chance(70), Duration::from_millis(random.range(5, 2_500)))
            };
            sleep(length).await;
            let takes = takes && !self.world.elsewhere.lock().is_down;
            if takes {
                self.check(parcel.message, places, "sends");
                self.check_hop(hop, parcel);
                self.arrive(&hop.domain, parcel, places);
                // Its answer is still on the way.
                sleep(length / 8).await;
            }
            places.iter().map(|place| result(*place, takes)).collect()
        }
        .boxed()
    }

    fn probe<'a>(&'a self, _: &'a NextHop, _: &'a Address) -> BoxFuture<'a, Probed> {
        std::future::ready(Probed::Unreachable).boxed()
    }

    fn exchanges<'a>(
        &'a self,
        _: &'a NextHop,
    ) -> BoxFuture<'a, Result<Vec<String>, mail_flow::queue::result::Obstacle>> {
        std::future::ready(Ok(Vec::new())).boxed()
    }

    fn close(&self) -> BoxFuture<'_, ()> {
        std::future::ready(()).boxed()
    }
}

impl Way {
    fn arrive(&self, destination: &str, parcel: &Parcel, places: &[u32]) {
        let message = parcel.message;
        if destination == REDIRECT_DOMAIN {
            for to in &parcel.recipients {
                self.world.book.lock().filed.redirects.entry(to.address.to_string()).or_default().insert(message);
            }
            return;
        }
        if destination == handover::DOMAIN {
            for to in &parcel.recipients {
                let copy = (parcel.mail.envelope_id.clone().unwrap_or_default(), to.address.to_string());
                self.world.elsewhere.lock().handovers.arrived.entry(copy).or_default().insert(message);
            }
            return;
        }
        let is_own_mail = destination.ends_with(reports::SUFFIX) || destination == super::alerts::DOMAIN;
        if let Some(administration) = self.world.administration.get().filter(|_| is_own_mail) {
            let replicas = self.world.stores_with(self.shard).into_iter();
            let mut own = replicas.filter(|(machine, _)| *machine == self.machine);
            let row =
                own.find_map(|(_, store)| view::message(&store.state(self.shard).ok()?.read().ok()?, message).ok()?);
            let mail = (message, row.map(|row| row.accepted_at));
            administration.internet.mailed.lock().entry(destination.to_owned()).or_default().insert(mail);
            return;
        }
        for place in places {
            *self.world.elsewhere.lock().arrived.entry((message, *place)).or_default() += 1;
        }
    }

    /// Only mail for [`ROUTED`] goes to the host of its rule.
    fn check_hop(&self, hop: &NextHop, parcel: &Parcel) {
        let destination = hop.destination();
        for to in parcel.recipients.iter().map(|to| to.address.to_string()) {
            if (to == ROUTED) != (destination == ROUTED_TO) {
                self.world.violation(format!("routing: {} for {to} was sent to {destination}", parcel.message));
            }
        }
    }

    /// I7: a machine sends under a claim that is in the log and no later one replaced, and nothing that the log knows to be
    /// delivered. Wrong clocks and diverged histories make a second sending possible.
    fn check(&self, message: MessageId, places: &[u32], what: &str) {
        if ["clock jump", "divergence"].iter().any(|fault| self.world.book.lock().faults.contains_key(fault)) {
            return;
        }
        let replicas = self.world.stores_with(self.shard);
        let is_here = replicas.iter().any(|(machine, _)| *machine == self.machine);
        let rows: Vec<QueueRow> = replicas
            .iter()
            .filter_map(|(_, store)| view::message(&store.state(self.shard).ok()?.read().ok()?, message).ok()?)
            .collect();
        let latest: Option<&Lease> = rows.iter().filter_map(|row| row.lease.as_ref()).max_by_key(|lease| lease.until);
        let is_claimed = latest.is_some_and(|lease| lease.holder == self.node);
        let Way { machine, shard, .. } = self;
        if is_here && !rows.is_empty() && !is_claimed {
            self.world.violation(format!("I7: machine {machine} {what} {message} of {shard}, claimed by {latest:?}"));
        }
        let is_known = |place: &u32| rows.iter().any(|row| !row.recipients[*place as usize].progress.is_pending());
        if let Some(place) = places.iter().find(|place| is_known(place)) {
            self.world.violation(format!(
                "I7: machine {machine} {what} {message} of {shard} to {place} again, which the log has as delivered"
            ));
        }
    }
}

fn result(recipient: u32, sent: bool) -> RecipientResult {
    let (verdict, code) = if sent { (Verdict::Relayed { reports: true }, 250) } else { (Verdict::Later, 450) };
    let reply = protocols_smtp::Reply::plain(code, "said");
    RecipientResult { recipient, verdict, reply, host: Some("elsewhere".into()), protection: None, expired: false }
}
