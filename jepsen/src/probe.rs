//! Workloads accept any refusal during a fault, so a cluster that fails half of its accounts passes them. During a
//! lasting cut, this probe records what [`crate::check::availability`] judges: which nodes are ready, whether those
//! serve an account of every shard, and the terms of all groups. It never retries: a refusal is the finding.

use crate::check::availability::{NAME, READY, SERVE, TERMS};
use crate::client::outcome::Outcome;
use crate::client::{Access, health, message};
use crate::history::{Recorder, Value};
use crate::limits::{TERM_INTERVAL, TERM_SAMPLES};
use crate::workload::Worker;
use crate::world::World;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::thread;
use std::time::Instant;

/// A new account goes to the shard with the fewest, so the first 32 accounts of a cluster cover all shards.
const ACCOUNTS: usize = 32;

/// Unique over all cuts, so that an earlier message is not mistaken for the new one.
static NEXT_MESSAGE: AtomicI64 = AtomicI64::new(0);

/// The probe's accounts. Create them before any other.
pub fn accounts() -> impl Iterator<Item = String> {
    (0..ACCOUNTS).map(|number| format!("probe{number}@example.org"))
}

/// Probes the cluster once. `cut` describes the cut, and is unique in the run.
pub fn run(world: &World, access: &Access, recorder: &Arc<Recorder>, cut: &str) {
    let worker = || Worker::new(access.clone(), Arc::clone(recorder), NAME, 0, 0);
    thread::scope(|scope| {
        scope.spawn(|| sample_terms(world, &mut worker(), cut));

        let ready: Vec<_> = (0..world.full_nodes()).filter(|node| is_ready(&mut worker(), *node, cut)).collect();
        // All accounts at once: waiting for one would give the cluster more time for the others.
        for account in accounts() {
            let (mut worker, ready) = (worker(), ready.clone());
            scope.spawn(move || ready.into_iter().for_each(|node| serve(&mut worker, node, &account, cut)));
        }
    });
}

fn is_ready(worker: &mut Worker, node: usize, cut: &str) -> bool {
    worker.go_to(node);
    let ask = |worker: &mut Worker| health::ready(&worker.access, node).and_then(|()| Outcome::Ok(Value::Nil));
    worker.record(READY, Value::map([("cut", cut.into())]), ask).is_some()
}

fn serve(worker: &mut Worker, node: usize, account: &str, cut: &str) {
    let number = NEXT_MESSAGE.fetch_add(1, Ordering::Relaxed);
    worker.go_to(node);
    worker.record(SERVE, Value::map([("cut", cut.into()), ("account", account.into())]), |worker| {
        let sent = worker.submission(None).and_then(|smtp| smtp.send("bob@example.net", account, &message(number)));
        step("SMTP", sent).and_then(|()| step("IMAP", find(worker, account, number)))
    });
}

/// Reads only the newest message: the fault `damage` may have hit older ones.
fn find(worker: &mut Worker, account: &str, number: i64) -> Outcome<Value> {
    let newest = worker.mailbox(account).and_then(|imap| {
        imap.select("INBOX", "").and_then(|_| imap.fetch("*", "UID BODY.PEEK[HEADER.FIELDS (SUBJECT)]"))
    });
    newest.and_then(|newest| {
        let is_found = newest.iter().any(|seen| seen.number == Some(number));
        if is_found { Outcome::Ok(number.into()) } else { Outcome::Fail("the message is missing".to_owned()) }
    })
}

/// Names the protocol in an error.
fn step<T>(protocol: &str, outcome: Outcome<T>) -> Outcome<T> {
    match outcome {
        Outcome::Ok(value) => Outcome::Ok(value),
        Outcome::Fail(why) | Outcome::Unknown(why) => Outcome::Unknown(format!("{protocol}: {why}")),
    }
}

fn sample_terms(world: &World, worker: &mut Worker, cut: &str) {
    let begun = Instant::now();
    for sample in 0..TERM_SAMPLES {
        let due = begun + TERM_INTERVAL * sample;
        while Instant::now() < due {
            thread::park_timeout(due.saturating_duration_since(Instant::now()));
        }
        worker.record(TERMS, Value::map([("cut", cut.into())]), |_| terms(world));
    }
}

/// Pairs of a group and the highest term that any node reports for it. No single node need reach all replicas.
fn terms(world: &World) -> Outcome<Value> {
    let views: Vec<_> = thread::scope(|scope| {
        let asking: Vec<_> = (0..world.size()).map(|node| scope.spawn(move || world.view(node))).collect();
        asking.into_iter().filter_map(|thread| thread.join().ok().flatten()).collect()
    });
    if views.is_empty() {
        return Outcome::Fail("no status".to_owned());
    }

    let mut highest = BTreeMap::new();
    for (group, term) in views.iter().flat_map(|view| view.terms()) {
        let known = highest.entry(group).or_default();
        *known = term.max(*known);
    }
    let pair = |(group, term): (u64, u64)| Value::ints([group, term].map(u64::cast_signed));
    Outcome::Ok(Value::List(highest.into_iter().map(pair).collect()))
}
