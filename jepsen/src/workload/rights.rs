//! *rights*: an owner changes the rights of a guest by SETACL, and the guest asks for them by MYRIGHTS (RFC 4314), each
//! through any node and in sessions that outlive many changes: linearizable, so a revoked right is gone everywhere.

use super::{Worker, Workload, insist, read_everywhere};
use crate::check::{Verdict, registers};
use crate::client::outcome::Outcome;
use crate::history::{Operation, Value};
use anyhow::Result;
use std::ops::Range;
use std::time::Instant;

const OWNER: &str = "rights0@example.org";
const GUEST: &str = "rights1@example.org";
/// The rights that change; a value has one bit for each. The guest always has `lr`.
const RIGHTS: &str = "swip";
/// How long a mailbox is in use, seconds: no history grows without end.
const TERM_SECONDS: u64 = 20;

/// The workload.
pub struct Rights {
    /// One mailbox for each.
    keys: Range<i64>,
    begun: Instant,
}

impl Rights {
    /// With mailboxes for so many minutes.
    pub fn new(minutes: f64) -> Rights {
        Rights { keys: 0..(minutes * 60.0 / TERM_SECONDS as f64).ceil() as i64 + 2, begun: Instant::now() }
    }
}

fn grant(worker: &mut Worker, key: i64, value: i64) -> Outcome<Value> {
    let rights: String =
        RIGHTS.char_indices().filter(|(bit, _)| value >> bit & 1 == 1).map(|(_, right)| right).collect();
    let done = worker.mailbox(OWNER).and_then(|session| session.change(&format!("SETACL box{key} {GUEST} lr{rights}")));
    done.and_then(|_| Outcome::Ok(value.into()))
}

fn read(worker: &mut Worker, key: i64) -> Option<()> {
    let read = worker.record("read", Value::map([("key", key.into())]), |worker| {
        let command = format!("MYRIGHTS \"Other Users/{OWNER}/box{key}\"");
        worker.mailbox(GUEST).and_then(|session| session.read(&command)).and_then(|answer| {
            // No order explains a response without rights.
            Outcome::Ok(Value::map([("value", value_of(&answer.text()).unwrap_or(-1).into())]))
        })
    });
    read.map(drop)
}

fn value_of(response: &str) -> Option<i64> {
    let (_, rights) = response.lines().find(|line| line.contains("MYRIGHTS \""))?.rsplit_once(' ')?;
    Some(RIGHTS.char_indices().filter(|(_, right)| rights.contains(*right)).map(|(bit, _)| 1 << bit).sum())
}

impl Workload for Rights {
    fn name(&self) -> &'static str {
        "rights"
    }

    fn accounts(&self) -> Vec<String> {
        vec![OWNER.to_owned(), GUEST.to_owned()]
    }

    fn prepare(&self, worker: &mut Worker) -> Result<()> {
        for key in self.keys.clone() {
            insist("a shared mailbox", worker, |worker| {
                // An earlier try may have created it; without it SETACL fails.
                let _ = worker.mailbox(OWNER).and_then(|session| session.change(&format!("CREATE box{key}")));
                grant(worker, key, 0)
            })?;
        }
        Ok(())
    }

    fn turn(&self, worker: &mut Worker) {
        let term = (self.begun.elapsed().as_secs() / TERM_SECONDS) as i64;
        let key = term % self.keys.end;
        // Clients swap roles with each term, so that every node serves both.
        if (worker.number as i64 + term) % 2 == 0 {
            let value = worker.random.i64(0..1 << RIGHTS.len());
            worker.record("write", Value::map([("key", key.into()), ("value", value.into())]), |worker| {
                grant(worker, key, value)
            });
        } else {
            let _ = read(worker, key);
        }
        worker.leave_if_stale();
    }

    fn finish(&self, worker: &mut Worker) -> Result<()> {
        read_everywhere("the final read of rights", worker, self.keys.clone(), |worker, key| read(worker, *key))
    }

    fn check(&self, operations: &[Operation<'_>]) -> Verdict {
        registers::plain(operations)
    }

    fn writes(&self) -> &'static [&'static str] {
        &["write"]
    }
}
