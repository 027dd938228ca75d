//! One message to 5,000 recipients in 50 domains is stored once and sent once to each domain.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::smtp::Smtp;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::time::Duration;
use tests::cluster::wait_until;
use tests::node::Node;
use tests::sink::Sink;

const DOMAINS: usize = 50;
const RECIPIENTS: usize = 5_000;
const PATIENCE: Duration = Duration::from_secs(120);

fn submit(node: &Node, body: &[u8]) {
    let mut smtp = Smtp::connect(node.address("submission")).unwrap();
    smtp.command("EHLO laptop.example.org").unwrap().expect(250).unwrap();
    let plain = STANDARD.encode("\0ann@example.org\0secret-of-ann");
    smtp.command(&format!("AUTH PLAIN {plain}")).unwrap().expect(235).unwrap();
    let recipients: Vec<String> =
        (0..RECIPIENTS).map(|number| format!("r{number}@d{}.test", number % DOMAINS)).collect();
    let recipients: Vec<&str> = recipients.iter().map(String::as_str).collect();
    smtp.deliver("ann@example.org", &recipients, body).unwrap().expect(250).unwrap();
}

/// Files of at least so many bytes, in all folders below one.
fn files(directory: &Path, bytes: u64) -> usize {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let count = |entry: fs::DirEntry| match entry.metadata() {
        Ok(metadata) if metadata.is_dir() => files(&entry.path(), bytes),
        metadata => usize::from(metadata.is_ok_and(|metadata| metadata.len() >= bytes)),
    };
    entries.map(count).sum()
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_message_to_five_thousand_is_stored_once_and_sent_once_to_each_domain() {
    let hosts: Vec<Sink> = (0..DOMAINS).map(|_| Sink::start().unwrap()).collect();
    hosts.iter().for_each(Sink::close);
    let routes: Vec<String> =
        hosts.iter().enumerate().map(|(number, host)| format!("--route=d{number}.test={}", host.address)).collect();
    let mut flags = vec!["--recipients-per-hour", "0"];
    flags.extend(routes.iter().map(String::as_str));
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start_with(directory.path(), &flags).unwrap();
    node.add_account("ann@example.org", "secret-of-ann");
    let body = [b"Subject: to all\r\n\r\n".as_slice(), &b"more than an entry holds\r\n".repeat(5_000)].concat();
    submit(&node, &body);
    let begun = || hosts.iter().map(|host| host.counts().begun).sum::<usize>();
    wait_until("every domain is sent to", PATIENCE, || begun() >= DOMAINS);
    assert_eq!(files(&node.data().join("bodies"), body.len() as u64), 1);
    hosts.iter().for_each(Sink::open);
    wait_until("all hosts have it", PATIENCE, || hosts.iter().all(|host| host.counts().taken > 0));
    let queue = || String::from_utf8(node.cli(&["queue", "list", "--json"]).stdout).unwrap();
    wait_until("the queue is empty", PATIENCE, || queue().trim() == "[]");
    let recipients: Vec<String> = hosts.iter().flat_map(|host| host.counts().recipients).collect();
    let unique: BTreeSet<&String> = recipients.iter().collect();
    assert_eq!((begun(), recipients.len(), unique.len()), (DOMAINS, RECIPIENTS, RECIPIENTS));
    assert!(node.stop().0.success());
}
