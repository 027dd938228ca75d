//! Two full nodes and a witness, from outside.

mod a_body_is_damaged;
mod a_link_breaks;
mod a_server_is_destroyed;
mod both_servers_are_rolled_back;
mod mail_is_restored;
mod ordinary_slips;
mod the_role;
mod the_witness_changes;
mod the_witness_is_full;

use serde_json::Value;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use tests::cluster::{Cluster, PATIENCE, Shape};

const ANN: &str = "ann@example.org";

const A: usize = 0;
const B: usize = 1;
const WITNESS: usize = 2;

/// Bytes of a message that travels inside its log entry, and of one that travels beside it.
const SMALL: usize = 300;
const LARGE: usize = 300_000;

fn pair(flags: &[&str]) -> Cluster {
    Cluster::start_with(2, Shape { relays: false }, flags)
}

/// A pair with its witness and the account [`ANN`].
fn start(flags: &[&str]) -> Cluster {
    let mut cluster = pair(flags);
    cluster.grow_witness();
    cluster.wait_whole();
    cluster.add_account(ANN);
    cluster
}

/// Each line is unique to the subject.
fn letter(subject: &str, bytes: usize) -> String {
    let head = format!("From: <bob@example.net>\r\nSubject: {subject}\r\nMessage-ID: <{subject}@example.net>\r\n\r\n");
    let lines = (0..=bytes / 66).map(|line| format!("{}\r\n", blake3::hash(format!("{subject} {line}").as_bytes())));
    std::iter::once(head).chain(lines).collect()
}

/// Sends a message to [`ANN`]; returns the code of the reply that decided.
fn offer(cluster: &Cluster, node: usize, letter: &str) -> io::Result<u16> {
    let mut smtp = cluster.smtp(node)?;
    for (command, expected) in
        [("MAIL FROM:<bob@example.net>", 250), (&*format!("RCPT TO:<{ANN}>"), 250), ("DATA", 354)]
    {
        let code = smtp.command(command)?.code;
        if code != expected {
            return Ok(code);
        }
    }
    smtp.send(letter.as_bytes())?;
    Ok(smtp.command(".")?.code)
}

/// Delivers a small and a large message, retrying as a sender would, and returns them.
fn deliver(cluster: &Cluster, node: usize, subject: &str) -> Vec<String> {
    let letters = [SMALL, LARGE].map(|bytes| letter(&format!("{subject}-{bytes}"), bytes));
    for letter in &letters {
        cluster.wait_until(&format!("the mail {subject:?} is accepted"), PATIENCE, || {
            let code = offer(cluster, node, letter).ok();
            assert!(code < Some(500), "{subject} was rejected with {code:?}");
            code == Some(250)
        });
    }
    letters.into()
}

/// The FETCH responses with the whole text of each message in the inbox.
fn fetch(imap: &mut clients::imap::Imap) -> io::Result<Vec<String>> {
    imap.ok("EXAMINE INBOX")?;
    let responses = imap.ok("FETCH 1:* BODY.PEEK[]")?.untagged;
    Ok(responses.iter().map(|response| String::from_utf8_lossy(response).into_owned()).collect())
}

/// Whether each letter is there unchanged, below its trace fields.
fn has_all(inbox: &[String], letters: &[String]) -> bool {
    let has =
        |letter: &str| inbox.iter().any(|it| it.trim_end().strip_suffix(')').is_some_and(|it| it.ends_with(letter)));
    letters.iter().all(|letter| has(letter))
}

/// Waits until a node serves all these letters, and returns its inbox.
fn served(cluster: &Cluster, node: usize, letters: &[String]) -> Vec<String> {
    cluster.wait_for(&format!("{} serves every message", cluster.name(node)), PATIENCE, || {
        fetch(&mut cluster.imap(node, ANN).ok()?).ok().filter(|inbox| has_all(inbox, letters))
    })
}

/// All files below a directory, if it exists.
fn files(directory: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path());
    paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

/// The file in which a node stores a letter.
fn body_file(cluster: &Cluster, node: usize, letter: &str) -> Option<PathBuf> {
    let mut bodies = files(&cluster.data(node).join("bodies")).into_iter();
    bodies.find(|path| fs::read(path).is_ok_and(|bytes| bytes.ends_with(letter.as_bytes())))
}

fn wait_released(cluster: &Cluster, witness: usize) {
    let bodies = cluster.data(witness).join("bodies");
    cluster.wait_until("the witness has released every body", PATIENCE, || files(&bodies).is_empty());
}

/// Whether a node's status has a finding of this kind; `None` without a status.
fn has_finding(cluster: &Cluster, node: usize, kind: &str) -> Option<bool> {
    Some(cluster.status(node)?["attention"].as_array()?.iter().any(|finding| finding["kind"] == kind))
}

/// Runs a command that must succeed, with `--json`.
#[track_caller]
fn json(cluster: &Cluster, node: usize, arguments: &[&str]) -> Value {
    let output = cluster.cli(node, &[arguments, &["--json"]].concat());
    assert!(output.status.success(), "{arguments:?}: {output:?}");
    serde_json::from_slice(&output.stdout).unwrap()
}

/// Removes a node, and ends its process once it is off the list.
fn remove(cluster: &mut Cluster, asked: usize, node: usize) {
    let name = cluster.name(node).to_owned();
    let removed = cluster.cli(asked, &["node", "remove", &name, "--yes"]);
    assert!(removed.status.success(), "{removed:?}");
    cluster.wait_until("the removed node is off the list", 2 * PATIENCE, || {
        cluster.names_of_members(asked).is_some_and(|names| !names.contains(&name))
    });
    cluster.kill(node);
}

fn destroy(cluster: &mut Cluster, node: usize) {
    cluster.kill(node);
    fs::remove_dir_all(cluster.data(node)).unwrap();
}
