//! Files are damaged under real nodes: no client gets a wrong byte, and the damage is repaired or reported (I15).

mod bodies;
mod database;
mod foreign;

use std::fs;
use std::path::{Path, PathBuf};
use tests::cluster::{Cluster, Shape};
use tests::scrape::Scrape;

const USER: &str = "ann@example.org";

fn start(nodes: usize, flags: &[&str]) -> Cluster {
    // The index would read, and so repair, bodies at times of its own.
    let flags = [&["--search-index", "false"], flags].concat();
    let cluster = Cluster::start_with(nodes, Shape { relays: false }, &flags);
    cluster.add_account(USER);
    cluster
}

fn invoice(number: usize, lines: usize) -> String {
    let text: String = (0..lines).map(|line| format!("item {line:09}\r\n")).collect();
    format!("From: <{USER}>\r\nSubject: invoice {number}\r\n\r\n{text}Please pay 1000 EUR.\r\n")
}

fn files(path: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(path) else { return vec![path.to_owned()] };
    entries.flat_map(|entry| files(&entry.unwrap().path())).collect()
}

/// The file with this content, below a directory of a node.
fn find(cluster: &Cluster, node: usize, directory: &str, content: &str) -> Option<PathBuf> {
    let mut files = files(&cluster.data(node).join(directory)).into_iter();
    files.find(|path| fs::read(path).is_ok_and(|bytes| bytes == content.as_bytes()))
}

/// Runs a command that must end with `code`; returns its standard output and error.
fn cli(cluster: &Cluster, node: usize, arguments: &[&str], code: i32) -> String {
    let output = cluster.cli(node, arguments);
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {text}");
    text
}

/// The responses to a command in the inbox, with its status.
fn imap(cluster: &Cluster, node: usize, command: &str) -> String {
    let mut imap = cluster.imap(node, USER).unwrap();
    imap.ok("EXAMINE INBOX").unwrap();
    let answer = imap.command(command).unwrap();
    answer.text() + &answer.status
}

fn metric(cluster: &Cluster, node: usize, name: &str) -> f64 {
    Scrape::fetch(cluster.address(node, "metrics")).unwrap().value(name).unwrap()
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "{part:.200} is not in: {text:.2000}");
}
