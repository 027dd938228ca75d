//! The inbound policy of a simulated machine: two DNS lists, a junk score, and a greylist that the nodes share.

use super::application::{Owners, delivery, pieces};
use super::host::true_clock;
use cluster::Bodies;
use cluster::runtime::{sleep, spawn};
use futures::future::BoxFuture;
use mail_core::accounts::Proposer;
use mail_core::directory::Directory;
use mail_core::dns::Resolver;
use mail_core::peer_messages::Broadcast;
use mail_flow::inbound::{Authenticator, DnsList, Greylist, Inbound, ReportIntake, Screening, Thresholds};
use mail_junk::spam::outgoing::Tallies;
use mail_logins::sending_rate::SendingRate;
use mail_operations::backup::Backup;
use model::{BodyRef, MessageId, UnixMillis};
use protocols_auth::authentication::{Answer, Question, Results};
use protocols_smtp::Envelope;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::time::Duration;

/// A host on the allow list. These addresses are only names within the simulation; private ones are not screened.
pub const ALLOWED: IpAddr = IpAddr::V4(Ipv4Addr::new(11, 0, 0, 1));
/// A host on the block list.
pub const BLOCKED: IpAddr = IpAddr::V4(Ipv4Addr::new(11, 0, 0, 2));
/// How soon a greylisted host may retry: short, as a run is.
pub const GREYLIST_DELAY_MS: u64 = 400;
/// How often a node sends what its greylist has learned.
const SYNC_INTERVAL: Duration = Duration::from_millis(250);
const DNS_LATENCY: Duration = Duration::from_millis(3);
const HOSTNAME: &str = "mx.example.org";

/// A host on no list, in a network of its own.
pub fn unlisted(network: u8) -> IpAddr {
    IpAddr::V4(Ipv4Addr::new(12, 0, network, 1))
}

/// Starts the inbound policy of a node, with an empty greylist.
pub fn start(proposer: &Proposer, backup: Backup, tallies: Tallies) -> Arc<Inbound> {
    let greylist = Greylist::new(&[7; 32]).waiting(GREYLIST_DELAY_MS);
    share(&greylist, backup, tallies, proposer);
    let directory = Directory::new(Owners);
    let space = proposer.cluster.store().space_watch();
    Arc::new(Inbound {
        hostname: HOSTNAME.into(),
        directory: directory.clone(),
        delivery: delivery(proposer).placed_by(directory.clone()),
        bodies: proposer.cluster.bodies(),
        clock: proposer.clock.clone(),
        metrics: Arc::default(),
        pieces: pieces(),
        authenticator: Authenticator {
            dns: Arc::new(Lists),
            directory,
            hostname: HOSTNAME.into(),
            enforces: true,
            trusted_forwarders: Vec::new(),
            gateways: Vec::new(),
            streaks: Default::default(),
        },
        screening: Screening {
            dns: Arc::new(Lists),
            block_lists: vec![DnsList::new("block.example".into())],
            allow_lists: vec![DnsList::new("allow.example".into())],
            requires_name: false,
            greylist: Some(greylist),
            // Out of reach: the checks expect every message in the inbox.
            thresholds: Some(Thresholds { junk: 100, quarantine: None, reject: None }),
            greeting_delay: Duration::ZERO,
        },
        counts: None,
        callout: None,
        reports: Arc::new(NoReports),
        sending: SendingRate::new(0),
        is_full: Arc::new(move || space.status().full),
    })
}

/// Exchanges the greylist's updates with the other nodes, and passes on their other broadcasts.
fn share(greylist: &Greylist, backup: Backup, tallies: Tallies, proposer: &Proposer) {
    let (receiver, clock) = (greylist.clone(), proposer.clock.clone());
    proposer.cluster.set_notice_handler(Arc::new(move |notice: &[u8]| {
        let heard = match Broadcast::of(notice) {
            Some(Broadcast::Backup) => backup.hear(notice),
            Some(Broadcast::OutgoingSpam) => tallies.hear(notice, true_clock().now()),
            _ => receiver.hear(notice, clock.now()),
        };
        heard.expect("nodes send no other notices here");
    }));
    let (greylist, cluster) = (greylist.clone(), proposer.cluster.clone());
    spawn(async move {
        loop {
            sleep(SYNC_INTERVAL).await;
            if let Some(notice) = greylist.take_news() {
                cluster.notify_members(notice.into()).await;
            }
        }
    });
}

/// A DNS that has the two lists, with their test entries, and nothing else.
struct Lists;

impl Resolver for Lists {
    fn answer<'a>(&'a self, question: &'a Question) -> BoxFuture<'a, Answer> {
        const ENTRIES: [&str; 4] =
            ["2.0.0.127.allow.example", "2.0.0.127.block.example", "1.0.0.11.allow.example", "2.0.0.11.block.example"];
        Box::pin(async move {
            sleep(DNS_LATENCY).await;
            match question {
                Question::Addresses4(name) if ENTRIES.contains(&name.as_str()) => {
                    Answer::Addresses(vec![Ipv4Addr::new(127, 0, 0, 2).into()])
                }
                _ => Answer::Nothing { name_exists: false },
            }
        })
    }
}

struct NoReports;

impl ReportIntake for NoReports {
    fn reporter(&self, _: &Envelope, _: Option<&Results>) -> Option<String> {
        None
    }

    fn take(&self, _: Arc<Bodies>, _: MessageId, _: UnixMillis, _: String, _: BodyRef) {}
}
