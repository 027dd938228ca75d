//! *dav*: clients on different nodes add lines to the same events by conditional PUTs, and each follows the calendar by
//! `sync-collection` with small limits. No update is lost, and no sync misses a change.

use super::{Worker, Workload, insist, read_everywhere};
use crate::check::{Verdict, updates};
use crate::client::calendar::{Calendar, Changes};
use crate::client::number_in;
use crate::client::outcome::Outcome;
use crate::history::{Operation, Value};
use anyhow::Result;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

const USER: &str = "dav@example.org";
/// Then all clients turn to a new event, so that none grows without end.
const PUTS_PER_EVENT: i64 = 16;
/// More than rides inside a log entry.
const PADDING_BYTES: usize = 40_000;
/// Changes in one report, at most.
const LIMIT_MAX: usize = 3;
/// Reports of one turn: enough to catch up after a fault.
const REPORTS_MAX: usize = 20;

/// The workload.
#[derive(Default)]
pub struct Dav {
    next: AtomicI64,
    /// The sync token of each client.
    tokens: Mutex<BTreeMap<usize, String>>,
}

fn calendar(worker: &Worker) -> Calendar<'_> {
    Calendar { access: &worker.access, node: worker.node, user: USER }
}

fn elements(text: &str) -> impl Iterator<Item = i64> {
    text.lines().filter_map(number_in)
}

/// An event with the elements of `old` and a new one. Every fourth version is large.
fn version(event: i64, old: &str, element: i64) -> String {
    let mut lines = Vec::from_iter(elements(old).chain([element]).map(|number| format!("COMMENT:mj-{number}-\r\n")));
    lines.extend((element % 4 == 0).then(|| format!("DESCRIPTION:{}\r\n", "x".repeat(PADDING_BYTES))));
    format!(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:jepsen\r\nBEGIN:VEVENT\r\nUID:{event}\r\n\
         DTSTAMP:20270101T000000Z\r\nDTSTART:20270104T100000Z\r\n{}END:VEVENT\r\nEND:VCALENDAR\r\n",
        lines.concat()
    )
}

fn result(changes: Option<&Changes>) -> Outcome<Value> {
    let Some(changes) = changes else { return Outcome::Fail("the sync token is invalid".to_owned()) };
    let reported = Value::ints(changes.events.iter().flat_map(|event| elements(event)));
    Outcome::Ok(Value::map([("elements", reported), ("complete", changes.is_complete.into())]))
}

impl Dav {
    fn tokens(&self) -> MutexGuard<'_, BTreeMap<usize, String>> {
        self.tokens.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn put(&self, worker: &mut Worker) {
        let element = self.next.fetch_add(1, Ordering::Relaxed);
        let event = element / PUTS_PER_EVENT;
        let name = format!("{event}.ics");
        let read = calendar(worker).get(&name);
        let Outcome::Ok(old) = read else { return worker.move_on() };
        let (etag, old) = old.unzip();
        let text = version(event, &old.unwrap_or_default(), element);
        let replaces = etag.as_deref().map_or(Value::Nil, Value::from);
        let value = Value::map([("event", event.into()), ("element", element.into()), ("etag", replaces)]);
        worker.record("put", value.clone(), |worker| {
            calendar(worker).put(&name, etag.as_deref(), &text).and_then(|()| Outcome::Ok(value))
        });
    }

    /// One report for a client; whether it has caught up.
    fn sync(&self, worker: &mut Worker, client: usize, limit: Option<usize>) -> Option<bool> {
        let token = self.tokens().get(&client).cloned().unwrap_or_default();
        let synced = worker.record("sync", Value::map([("client", (client as i64).into())]), |worker| {
            calendar(worker).sync(&token, limit).and_then(|changes| {
                let outcome = result(changes.as_ref());
                self.tokens().insert(client, changes.map(|changes| changes.token).unwrap_or_default());
                outcome
            })
        });
        Some(*synced?.get("complete") == Value::Bool(true))
    }

    fn read(worker: &mut Worker) -> Option<()> {
        let read = worker.record("final-read", Value::Nil, |worker| {
            calendar(worker).read_all().and_then(|changes| result(changes.as_ref()))
        });
        read.map(drop)
    }
}

impl Workload for Dav {
    fn name(&self) -> &'static str {
        "dav"
    }

    fn accounts(&self) -> Vec<String> {
        vec![USER.to_owned()]
    }

    fn prepare(&self, worker: &mut Worker) -> Result<()> {
        insist("the calendar", worker, |worker| calendar(worker).sync("", None)).map(drop)
    }

    fn turn(&self, worker: &mut Worker) {
        if worker.random.u8(0..4) != 0 {
            return self.put(worker);
        }
        // A token must hold on every node.
        worker.move_on();
        let (client, limit) = (worker.number, worker.random.usize(1..=LIMIT_MAX));
        for _ in 0..REPORTS_MAX {
            if self.sync(worker, client, Some(limit)) != Some(false) {
                break;
            }
        }
    }

    fn finish(&self, worker: &mut Worker) -> Result<()> {
        let clients = Vec::from_iter(self.tokens().keys().copied());
        read_everywhere("the final sync", worker, clients, |worker, client| {
            // After a truncated report, the next try continues it.
            self.sync(worker, *client, None)?.then_some(())
        })?;
        read_everywhere("the final read", worker, [()], |worker, ()| Self::read(worker))
    }

    fn check(&self, operations: &[Operation<'_>]) -> Verdict {
        updates::check(operations)
    }

    fn writes(&self) -> &'static [&'static str] {
        &["put"]
    }
}
