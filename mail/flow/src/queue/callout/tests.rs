//! Callouts for a relay domain against a scripted hop, on a paused clock.

use super::*;
use crate::limits::callout::{CALLOUT_GOOD_REFRESH, CALLOUT_QUEUE_TIMEOUT, CALLOUT_REFUSAL_LIFETIME};
use crate::queue::parcel::Parcel;
use crate::queue::result::RecipientResult;
use futures::future::{BoxFuture, FutureExt as _, join_all};
use mail_core::directory::DirectorySource;
use mail_core::directory::routing::Routing;
use model::memory::MemoryTxn;
use parking_lot::Mutex;
use protocols_smtp::Recipient;
use std::time::Duration;
use tokio::time::advance;

struct NoRows;

impl DirectorySource for NoRows {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        Ok(Box::new(MemoryTxn::new()))
    }
}

struct Scripted {
    answer: Mutex<Probed>,
    delay: Duration,
    probes: Mutex<usize>,
}

impl Outside for Scripted {
    fn send<'a>(&'a self, _: &'a NextHop, _: &'a Parcel, _: &'a [u32]) -> BoxFuture<'a, Vec<RecipientResult>> {
        panic!("a callout sends nothing")
    }

    fn probe<'a>(&'a self, _: &'a NextHop, _: &'a Address) -> BoxFuture<'a, Probed> {
        *self.probes.lock() += 1;
        let answer = self.answer.lock().clone();
        cluster::runtime::sleep(self.delay).map(move |()| answer).boxed()
    }

    fn exchanges<'a>(&'a self, _: &'a NextHop) -> BoxFuture<'a, Result<Vec<String>, crate::queue::result::Obstacle>> {
        std::future::ready(Ok(Vec::new())).boxed()
    }

    fn close(&self) -> BoxFuture<'_, ()> {
        std::future::ready(()).boxed()
    }
}

fn table(item: &str) -> Arc<Routing> {
    Arc::new(Routing::new(vec![item.parse().unwrap()], None, None))
}

fn start(answer: Probed, delay: Duration) -> (Callout, Arc<Scripted>, Arc<Mutex<Arc<Routing>>>) {
    let hop = Arc::new(Scripted { answer: Mutex::new(answer), delay, probes: Mutex::new(0) });
    let routing = Arc::new(Mutex::new(table("relay:example.net=one.test:25")));
    let current = Arc::clone(&routing);
    let directory = Directory::new(NoRows).routed_by(Live::new(move || current.lock().clone()));
    let outside: Arc<dyn Outside> = hop.clone();
    (Callout::new(directory, outside.into()), hop, routing)
}

fn unknown() -> Probed {
    Probed::Refused(Reply::plain(550, "unknown"))
}

async fn code(callout: &Callout, user: usize, is_own_client: bool) -> u16 {
    let address = format!("u{user}@example.net");
    let recipient = Recipient::new(Address::parse(&address).unwrap());
    let to = Resolved::new(recipient, vec![Target::Outside(address)]);
    callout.check(&to, is_own_client).await.map_or_else(|reply| reply.code(), |()| 250)
}

#[tokio::test(start_paused = true)]
async fn concurrent_askers_share_a_probe_and_answers_expire() {
    let (callout, hop, _) = start(unknown(), Duration::from_secs(1));
    assert_eq!(join_all((0..20).map(|_| code(&callout, 0, false))).await, [550; 20]);
    *hop.answer.lock() = Probed::Accepted;
    assert_eq!((code(&callout, 0, true).await, *hop.probes.lock()), (550, 1));
    advance(CALLOUT_REFUSAL_LIFETIME).await;
    assert_eq!(code(&callout, 0, false).await, 250);
    *hop.answer.lock() = unknown();
    assert_eq!(code(&callout, 0, false).await, 250);
    advance(CALLOUT_GOOD_REFRESH).await;
    assert_eq!(code(&callout, 0, false).await, 550);
}

#[tokio::test(start_paused = true)]
async fn a_silent_hop_is_asked_once_until_the_table_changes() {
    let (callout, hop, routing) = start(unknown(), Duration::from_secs(3600));
    assert_eq!([code(&callout, 0, false).await, code(&callout, 1, false).await], [250, 250]);
    assert_eq!(*hop.probes.lock(), 1);
    *routing.lock() = table("relay:example.net=one.test:25");
    assert_eq!(code(&callout, 1, false).await, 250);
    assert_eq!(*hop.probes.lock(), 2);
}

#[tokio::test(start_paused = true)]
async fn a_flood_is_deferred_and_own_clients_and_known_recipients_are_not() {
    let (callout, hop, _) = start(Probed::Accepted, CALLOUT_QUEUE_TIMEOUT * 2);
    assert_eq!(code(&callout, 101, false).await, 250);
    advance(CALLOUT_GOOD_REFRESH).await;
    *hop.answer.lock() = unknown();
    let codes = join_all((0..102).map(|user| code(&callout, user, user == 100))).await;
    let count = |wanted: u16| codes.iter().filter(|code| **code == wanted).count();
    assert_eq!((count(550), count(451)), (CALLOUTS_PER_HOP, 100 - CALLOUTS_PER_HOP));
    assert_eq!(codes[100..], [250, 250]);
}

#[test]
fn a_refusal_is_one_short_line_of_ascii() {
    let said = refusal(&Reply::plain(521, format!("a\nb\u{1b}é{}", "x".repeat(1_000))));
    assert!(said.to_string().starts_with("550 5.1.1 The recipient's server refuses this address: a b??x"), "{said}");
    assert!(said.text().len() < CALLOUT_TEXT_BYTES_MAX + 50);
}
