//! *absurd*: legal and absurd commands, with strings and counts at and beyond their bounds, by IMAP, SMTP and CLI, beside
//! ordinary mail. Any answer will do; no replica may stop for good, and each acknowledged ordinary message is in its mailbox exactly once.

use super::{Worker, Workload, insist, read_everywhere};
use crate::check::{Verdict, absurd};
use crate::client::mailbox::Mailbox;
use crate::client::message;
use crate::client::outcome::Outcome;
use crate::history::{Operation, Value};
use anyhow::Result;
use fastrand::Rng;
use std::iter;
use std::sync::atomic::{AtomicI64, Ordering};

/// Mailboxes, each in a shard of its own choice.
const MAILBOXES: i64 = 2;
/// Lengths at and beyond the bounds of names, lines and paths.
const LENGTHS: [usize; 20] =
    [0, 1, 2, 31, 63, 64, 65, 84, 85, 86, 127, 200, 201, 254, 255, 256, 264, 999, 1_001, 7_000];
/// What names are made of: letters, what is escaped on disk, what separates, what is wide, what is composed, what is no text.
const PIECES: [&str; 16] =
    ["l", "%", "/", ".", " ", "\"", "\\", "~", "&", "*", "\u{e9}", "e\u{301}", "\u{65e5}", "\u{1f600}", "\t", "\u{7f}"];
/// COPY doubles a folder up to about so many messages: beyond the 65,000 names that a file can have on ext4.
const COPIES_POWER_MAX: u32 = 16;

/// The workload.
#[derive(Default)]
pub struct Absurd {
    next: AtomicI64,
}

fn user(mailbox: i64) -> String {
    format!("absurd{mailbox}@example.org")
}

/// A string of one piece or of several, as long as some bound or off by one.
fn text(random: &mut Rng) -> String {
    let length = LENGTHS[random.usize(0..LENGTHS.len())];
    let one = PIECES[random.usize(0..PIECES.len())];
    let mixed = random.bool();
    let mut pieces = iter::repeat_with(|| if mixed { PIECES[random.usize(0..PIECES.len())] } else { one });
    let mut text = String::new();
    while text.len() < length {
        text.extend(pieces.next());
    }
    text
}

/// Levels of a folder, more than any bound allows at times.
fn path(random: &mut Rng) -> String {
    match random.u8(0..4) {
        0 => vec!["a"; random.usize(1..300)].join("/"),
        1 => format!("deep/{}", text(random)),
        _ => text(random),
    }
}

/// As a non-synchronising literal (RFC 7888), which carries any octet.
fn literal(text: &str) -> String {
    format!("{{{}+}}\r\n{text}", text.len())
}

fn imap_command(random: &mut Rng) -> String {
    let name = literal(&path(random));
    match random.u8(0..12) {
        0..=2 => format!("CREATE {name}"),
        3 => format!("RENAME {name} {}", literal(&path(random))),
        4 => format!("DELETE {name}"),
        5 => format!("SUBSCRIBE {name}"),
        6 => {
            format!("APPEND scratch ({}) {}", text(random).replace([' ', '"'], "x"), literal("Subject: x\r\n\r\nx\r\n"))
        }
        7 => format!("APPEND scratch \"01-Jan-0000 00:00:00 +0000\" {}", literal(&text(random))),
        8 => format!("APPEND scratch {}", literal(&format!("{}: {}\r\n\r\n", text(random), text(random)))),
        9 => format!(
            "STORE 1 +FLAGS ({})",
            (0..random.usize(0..80)).map(|n| format!("k{n} ")).collect::<String>().trim_end()
        ),
        10 => format!("SEARCH TEXT {}", literal(&text(random))),
        _ => format!("COPY 1:* {name}"),
    }
}

/// One message is copied onto its own folder until it has more names than a file can have.
fn double(session: &mut Mailbox, random: &mut Rng) -> Outcome<()> {
    let _ = session.change("CREATE many");
    session.append("many", b"Subject: many\r\n\r\nx\r\n").and_then(|_| session.change("SELECT many")).and_then(|_| {
        for _ in 0..random.u32(0..=COPIES_POWER_MAX) {
            if let Outcome::Fail(why) | Outcome::Unknown(why) = session.change("COPY 1:* many") {
                return Outcome::Fail(why);
            }
        }
        session.change("SELECT INBOX").and_then(|_| session.change("DELETE many")).and_then(|_| Outcome::Ok(()))
    })
}

fn by_imap(worker: &mut Worker) -> Outcome<()> {
    let mut random = worker.random.fork();
    let mailbox = random.i64(0..MAILBOXES);
    worker.mailbox(&user(mailbox)).and_then(|session| {
        // Whether it exists already does not matter.
        let _ = session.change("CREATE scratch");
        let command = imap_command(&mut random);
        session.change("SELECT scratch").and_then(|_| match random.u8(0..40) {
            0 => double(session, &mut random),
            _ => session.change(&command).and_then(|_| Outcome::Ok(())),
        })
    })
}

fn by_smtp(worker: &mut Worker) -> Outcome<()> {
    let mut random = worker.random.fork();
    let lines = |text: String| text.replace(['\r', '\n', '\t', '\u{7f}'], "x");
    let (from, to) = (lines(text(&mut random)), lines(text(&mut random)));
    let (from, to) = match random.u8(0..4) {
        0 => (format!("{from}@example.net"), user(0)),
        1 => (String::new(), format!("\"{to}\"@example.org")),
        2 => (format!("bob@{from}"), format!("absurd1+{to}@example.org")),
        _ => (from, to),
    };
    let content = format!("Subject: absurd\r\nTo: {to}\r\n\r\n{}\r\n", text(&mut random).replace('.', ","));
    worker.submission(None).and_then(|session| session.send(&from, &to, content.as_bytes()))
}

fn by_cli(worker: &mut Worker) -> Outcome<()> {
    let mut random = worker.random.fork();
    // An argument cannot hold more, and one that begins with a dash is a flag.
    let name = text(&mut random).replace('\0', "").trim_start_matches('-').to_owned();
    let address = format!("{name}@example.org");
    let line: Vec<&str> = match random.u8(0..7) {
        0 | 1 => vec!["account", "add", &address, "--password-stdin"],
        2 => vec!["alias", "add", &address, "absurd0@example.org"],
        3 => vec!["alias", "add", "absurd-alias@example.org", &address, "--replace"],
        4 => vec!["domain", "add", &name],
        5 => vec!["account", "remove", &address],
        _ => vec!["domain", "remove", &name],
    };
    worker.access.cli(worker.node, &line, "open sesame\n").and_then(|_| Outcome::Ok(()))
}

fn is_trouble(line: &&str) -> bool {
    line.contains("has stopped") || line.contains("could not be created")
}

impl Absurd {
    fn add(&self, worker: &mut Worker) {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let mailbox = number % MAILBOXES;
        let value = Value::map([("element", number.into()), ("mailbox", mailbox.into())]);
        let result = value.clone();
        let by_append = worker.random.bool();
        worker.record("add", value, |worker| {
            let done = if by_append {
                let appended = worker.mailbox(&user(mailbox));
                appended.and_then(|session| session.append("kept", &message(number))).and_then(|_| Outcome::Ok(()))
            } else {
                let session = worker.submission(None);
                let to = format!("absurd{mailbox}+kept@example.org");
                session.and_then(|session| session.send("bob@example.net", &to, &message(number)))
            };
            done.and_then(|()| Outcome::Ok(result))
        });
    }
}

impl Workload for Absurd {
    fn name(&self) -> &'static str {
        "absurd"
    }

    fn accounts(&self) -> Vec<String> {
        (0..MAILBOXES).map(user).collect()
    }

    fn prepare(&self, worker: &mut Worker) -> Result<()> {
        for mailbox in 0..MAILBOXES {
            insist("a folder", worker, |worker| {
                worker.mailbox(&user(mailbox)).and_then(|session| session.change("CREATE kept"))
            })?;
        }
        Ok(())
    }

    fn turn(&self, worker: &mut Worker) {
        if worker.random.u8(0..3) == 0 {
            self.add(worker);
        } else {
            let kind = worker.random.usize(0..3);
            let (name, act) = [("imap", by_imap as fn(&mut Worker) -> _), ("smtp", by_smtp), ("cli", by_cli)][kind];
            worker.record("absurd", Value::map([("by", name.into())]), |worker| {
                act(worker).and_then(|()| Outcome::Ok(Value::Nil))
            });
        }
        worker.leave_if_stale();
    }

    fn finish(&self, worker: &mut Worker) -> Result<()> {
        read_everywhere("the final read", worker, 0..MAILBOXES, |worker, mailbox| {
            let mailbox = *mailbox;
            let read = worker.record("final-read", Value::map([("mailbox", mailbox.into())]), |worker| {
                let session = worker.mailbox(&user(mailbox));
                let numbers = session.and_then(|session| session.numbers("kept"));
                numbers.and_then(|numbers| Outcome::Ok(Value::map([("elements", Value::ints(numbers))])))
            });
            read.map(drop)
        })?;
        // Names on disk that met an error are made within a minute.
        read_everywhere("a status without a stopped replica", worker, [()], |worker, ()| {
            let read = worker.record("final-status", Value::Nil, |worker| {
                worker.access.cli(worker.node, &["status"], "").and_then(|said| match said.lines().find(is_trouble) {
                    None => Outcome::Ok(Value::Nil),
                    Some(line) => Outcome::Fail(line.to_owned()),
                })
            });
            read.map(drop)
        })
    }

    fn check(&self, operations: &[Operation<'_>]) -> Verdict {
        absurd::check(operations)
    }

    fn writes(&self) -> &'static [&'static str] {
        &["add"]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_reach_and_pass_their_bounds() {
        let mut random = Rng::with_seed(1);
        let texts: Vec<String> = iter::repeat_with(|| text(&mut random)).take(2_000).collect();
        for bound in [0, 64, 65, 255, 256] {
            assert!(texts.iter().any(|text| text.len() == bound), "{bound}");
        }
        assert!(texts.iter().any(|text| !text.is_empty() && text.chars().all(|piece| piece == '%')));
        assert!(iter::repeat_with(|| path(&mut random)).take(200).any(|path| path.matches('/').count() > 32));
    }

    #[test]
    fn a_literal_counts_octets() {
        assert_eq!(literal("\u{e9}"), "{2+}\r\n\u{e9}");
    }
}
