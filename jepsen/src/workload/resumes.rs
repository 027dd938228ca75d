//! *mail-resumes*: a client hangs up in the middle of a COPY or MOVE of several entries. It comes back, copies what the
//! destination lacks, and empties the source once it has seen every message arrive. None may vanish afterwards.

use super::copies::append;
use super::{Worker, Workload, read_everywhere};
use crate::check::{Verdict, resumes};
use crate::client::mailbox::Mailbox;
use crate::client::outcome::Outcome;
use crate::history::{Operation, Value};
use crate::limits::COPIES_UNDONE_PATIENCE;
use anyhow::Result;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

const USER: &str = "resumes0@example.org";
/// Messages of each source: four entries of a COPY, and one of an APPEND.
const MESSAGES: i64 = 400;
/// The client hangs up within this time of its command, which takes about as long.
const HANG_UP_MS_MAX: u64 = 150;

/// The workload.
#[derive(Default)]
pub struct MailResumes {
    next: AtomicI64,
    /// The numbers of the sources whose messages were acknowledged.
    filled: Mutex<BTreeSet<i64>>,
}

fn names(number: i64) -> [String; 2] {
    [format!("from-{number}"), format!("to-{number}")]
}

fn fill(session: &mut Mailbox, number: i64) -> Outcome<Value> {
    let [from, to] = names(number);
    let messages = append(&from, number * MESSAGES..(number + 1) * MESSAGES);
    in_turn(session, &[format!("CREATE {from}"), format!("CREATE {to}"), messages])
}

fn in_turn(session: &mut Mailbox, commands: &[String]) -> Outcome<Value> {
    let next = |done: Outcome<Value>, command: &String| {
        done.and_then(|_| session.change(command)).and_then(|_| Outcome::Ok(Value::Nil))
    };
    commands.iter().fold(Outcome::Ok(Value::Nil), next)
}

fn hang_up(worker: &mut Worker, number: i64) {
    let [from, to] = names(number);
    let command = format!("{} 1:* {to}", ["COPY", "UID COPY", "MOVE"][worker.random.usize(..3)]);
    let wait = Duration::from_millis(worker.random.u64(..HANG_UP_MS_MAX));

    if let Some(session) = worker.mailbox(USER).ok()
        && session.select(&from, "").ok().is_some()
    {
        session.start(&command);
        thread::park_timeout(wait);
    }
    worker.move_on();
}

/// The different messages of a folder.
fn contents(session: &mut Mailbox, folder: &str) -> Outcome<BTreeSet<i64>> {
    session.numbers(folder).and_then(|numbers| Outcome::Ok(BTreeSet::from_iter(numbers)))
}

/// Returns how many copies it has found.
fn resume(session: &mut Mailbox, number: i64) -> Outcome<Value> {
    let [from, to] = names(number);
    let mut found = 0;
    // The source's UIDs count from 1.
    let rest = contents(session, &to).and_then(|seen| {
        found = seen.len() as i64;
        in_turn(session, &[format!("SELECT {from}"), format!("UID COPY {}:{} {to}", found + 1, MESSAGES + 1)])
    });

    rest.and_then(|_| contents(session, &to)).and_then(|seen| {
        if seen.len() as i64 != MESSAGES {
            return Outcome::Fail("nothing: the destination is not complete".to_owned());
        }
        let delete = format!("UID STORE 1:{MESSAGES} +FLAGS.SILENT (\\Deleted)");
        in_turn(session, &[format!("SELECT {from}"), delete, "EXPUNGE".to_owned()])
            .and_then(|_| Outcome::Ok(found.into()))
    })
}

/// How many different messages the two folders have.
fn left(session: &mut Mailbox, number: i64) -> Outcome<Value> {
    let [from, to] = names(number);
    contents(session, &from).and_then(|source| {
        contents(session, &to).and_then(|destination| Outcome::Ok((source.union(&destination).count() as i64).into()))
    })
}

impl Workload for MailResumes {
    fn name(&self) -> &'static str {
        "resumes"
    }

    fn accounts(&self) -> Vec<String> {
        vec![USER.to_owned()]
    }

    fn prepare(&self, _: &mut Worker) -> Result<()> {
        Ok(())
    }

    fn turn(&self, worker: &mut Worker) {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let filling = |worker: &mut Worker| worker.mailbox(USER).and_then(|session| fill(session, number));
        if worker.record("fill", number.into(), filling).is_none() {
            return;
        }
        self.filled.lock().unwrap_or_else(PoisonError::into_inner).insert(number);

        hang_up(worker, number);
        worker.record("resume", number.into(), |worker| worker.mailbox(USER).and_then(|it| resume(it, number)));
        worker.leave_if_stale();
    }

    fn finish(&self, worker: &mut Worker) -> Result<()> {
        // Nothing shows a client that the leaders have cleaned up.
        let cleaned_up = Instant::now() + COPIES_UNDONE_PATIENCE;
        while let Some(wait) = cleaned_up.checked_duration_since(Instant::now()) {
            thread::park_timeout(wait);
        }

        let filled = self.filled.lock().unwrap_or_else(PoisonError::into_inner).clone();
        read_everywhere("the final read of a source and its destination", worker, filled, |worker, number| {
            let read = |worker: &mut Worker| worker.mailbox(USER).and_then(|session| left(session, *number));
            worker.record("final-read", (*number).into(), read).map(drop)
        })
    }

    fn check(&self, operations: &[Operation<'_>]) -> Verdict {
        resumes::check(operations, MESSAGES)
    }

    fn writes(&self) -> &'static [&'static str] {
        &["fill"]
    }
}
