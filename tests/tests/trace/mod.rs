//! `mailnode trace` says why mail did not arrive, or where it was filed, and the log has one line per refusal.

mod finding;
mod upgraded;

use clients::smtp::Smtp;
use std::fs;
use std::io::Write;
use std::net::{Ipv4Addr, TcpStream};
use tempfile::TempDir;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::node::Node;

const ANN: &str = "ann@example.org";
const BOB: &str = "bob@example.org";
const SENDER: &str = "joe@sender.example";
/// Clients claim their addresses in a PROXY header, on loopback. Only public ones are screened.
const PRIVATE: &str = "192.0.2.1";
const PUBLIC: &str = "11.0.0.1";
const LISTED: &str = "11.0.0.2";
const ALLOWED: &str = "11.0.0.3";
const SCRIPT: &str = r#"require ["fileinto", "reject", "envelope", "mailbox"];
if not envelope :is "to" "ann@example.org" { stop; }
if header :is "subject" "reject" { reject "Not today"; }
if header :is "subject" "discard" { discard; }
if header :is "subject" "file" { fileinto :create "Bills"; fileinto "Archive"; fileinto "Gone"; }
"#;

struct Site {
    node: Node,
    _dns: NameServer,
    data: TempDir,
}

impl Site {
    fn start(flags: &[&str]) -> Site {
        let (data, dns) = (tempfile::tempdir().unwrap(), NameServer::start());
        for name in ["2.0.0.11.list", "2.0.0.127.list", "3.0.0.11.allow", "2.0.0.127.allow"] {
            dns.host(&format!("{name}.example"), Ipv4Addr::new(127, 0, 0, 2));
        }
        dns.text("_dmarc.strict.example", "v=DMARC1; p=reject");
        dns.text("_dmarc.careful.example", "v=DMARC1; p=quarantine");
        let address = dns.address.to_string();
        let usual = ["--dns", &address, "--relay", "127.0.0.1:9", "--proxy-protocol-from", "127.0.0.1/32"];
        let node = Node::start_with(data.path(), &[&usual, flags].concat()).unwrap();
        node.add_account(ANN, PASSWORD);
        node.add_account(BOB, PASSWORD);
        Site { node, _dns: dns, data }
    }

    fn set_script(&self) {
        let file = self.data.path().join("script.sieve");
        fs::write(&file, SCRIPT).unwrap();
        assert!(self.node.cli(&["sieve", "global", "set", "before", file.to_str().unwrap()]).status.success());
    }

    fn connect(&self, service: &str, source: &str, early: &str) -> TcpStream {
        let mut stream = TcpStream::connect(self.node.address(service)).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream.write_all(format!("PROXY TCP4 {source} 127.0.0.1 40000 25\r\n{early}").as_bytes()).unwrap();
        stream
    }

    fn session(&self, service: &str, source: &str) -> Smtp {
        let mut smtp = Smtp::greeted(self.connect(service, source, "")).unwrap();
        smtp.command("EHLO mx.sender.example").unwrap().expect(250).unwrap();
        smtp
    }

    /// Whether it was accepted.
    fn send(&self, source: &str, from: &str, to: &str, subject: &str) -> bool {
        self.session("smtp", source).deliver(from, &[to], &message(from, subject)).is_ok_and(|reply| reply.code == 250)
    }
}

fn message(from: &str, subject: &str) -> Vec<u8> {
    format!("From: {from}\r\nSubject: {subject}\r\n\r\ntext").into_bytes()
}

/// Waits until a line of the trace has all of `words`; returns the trace.
fn traced(node: &Node, about: &str, words: &[&str]) -> String {
    let mut trace = String::new();
    wait_until(&format!("the trace of {about} has {words:?}"), PATIENCE, || {
        let output = node.cli(&["trace", about]);
        let text = String::from_utf8(output.stdout).unwrap();
        if text != trace {
            println!("trace {about}\n{text}");
        }
        trace = text;
        output.stderr.is_empty() && lines_with(&trace, words) > 0
    });
    trace
}

fn lines_with(text: &str, words: &[&str]) -> usize {
    text.lines().filter(|line| words.iter().all(|word| line.contains(word))).count()
}

#[test]
fn each_refusal_is_logged_once_and_found_by_sender_recipient_and_host() {
    let site = Site::start(&["--dnsbl", "list.example", "--dnswl", "allow.example", "--greylist"]);
    site.set_script();
    assert!(site.node.cli(&["quota", "set", BOB, "--messages", "1"]).status.success());
    assert!(site.send(PRIVATE, SENDER, BOB, "fills the mailbox"));
    let hops = "\r\nReceived: by a relay".repeat(50);
    let cases = [
        (PRIVATE, "a@sender.example", "nobody@example.org", "", "550 5.1.1"),
        (PRIVATE, "b@sender.example", "a..b@@example.org", "", "501"),
        (PRIVATE, "c@sender.example", BOB, "", ".2.2"),
        (LISTED, "d@sender.example", ANN, "", "list.example"),
        (PUBLIC, "e@sender.example", ANN, "", "Greylisted"),
        (ALLOWED, "f@strict.example", ANN, "", "DMARC"),
        (PRIVATE, "g@sender.example", ANN, "reject", "Not today"),
        (PRIVATE, "h@sender.example", ANN, hops.as_str(), "mail loop detected"),
    ];
    for (source, from, to, subject, reason) in cases {
        assert!(!site.send(source, from, to, subject), "{reason}");
        for about in [source, &from.to_uppercase(), to, "mx.sender.example"] {
            traced(&site.node, about, &["refused", source, from, to, reason]);
        }
    }
    let trace = traced(&site.node, "g@sender.example", &["rejected by a Sieve script for ann@example.org"]);
    assert_eq!(traced(&site.node, trace.lines().next().unwrap(), &["Not today"]), trace, "by its id");
    traced(&site.node, "strict.example", &["sender checked", "DMARC fail"]);

    let (_, log) = site.node.stop();
    assert_eq!(lines_with(&log, &[" refused ", "reply="]) + lines_with(&log, &["aborted"]), cases.len(), "{log}");
    for (_, from, to, _, reason) in cases {
        assert_eq!(lines_with(&log, &[from, to, reason]), 1, "{reason}: {log}");
    }
    traced(&Node::start(site.data.path()).unwrap(), LISTED, &["list.example"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn refusals_are_traced_on_all_ports_and_before_any_recipient() {
    let site = Site::start(&["--greeting-delay", "5"]);
    site.set_script();
    assert!(Smtp::greeted(site.connect("smtp", PUBLIC, "EHLO early\r\n")).is_err());
    traced(&site.node, PUBLIC, &["connection refused", "before the greeting"]);
    let _crowd = Vec::from_iter((0..51).map(|_| site.connect("smtp", LISTED, "")));
    traced(&site.node, LISTED, &["connection refused", "too many connections from this address"]);

    site.session("smtp", PRIVATE).command(&format!("MAIL FROM:<{SENDER}> SIZE=9999999999")).unwrap();
    traced(&site.node, SENDER, &["refused at MAIL", "552"]);
    site.session("submission", PRIVATE).command(&format!("MAIL FROM:<{ANN}>")).unwrap();
    traced(&site.node, ANN, &["refused at MAIL", "Authentication required"]);

    let mut lmtp = Smtp::connect(site.node.address("lmtp")).unwrap();
    lmtp.command("LHLO agent").unwrap();
    lmtp.deliver(SENDER, &[ANN], &message(SENDER, "reject")).unwrap().expect(550).unwrap();
    traced(&site.node, ANN, &["refused at DATA", "(agent)", "Not today"]);
    lmtp.send(format!("MAIL FROM:<>\r\nRCPT TO:<{BOB}>\r\nBDAT 2\r\nabRSET\r\n").as_bytes()).unwrap();
    traced(&site.node, BOB, &["message aborted", "the client reset the transaction"]);
}

#[test]
fn the_trace_names_the_folder_and_the_reason() {
    let site = Site::start(&["--junk-score", "2", "--spam-filter=false"]);
    let filed = |source, from, to, subject, expected: &str| {
        assert!(site.send(source, from, to, subject), "{expected}");
        traced(&site.node, ANN, &[expected])
    };
    filed(PRIVATE, SENDER, ANN, "", "in the mailbox of ann@example.org, folder INBOX");
    filed(PRIVATE, SENDER, "ann+Archive@example.org", "", "folder Archive, because it was addressed to ann+Archive@");
    filed(PRIVATE, SENDER, "ann+x@example.org", "", "INBOX, because it was addressed to ann+x@example.org but the");
    filed(PUBLIC, SENDER, ANN, "", "classified as junk because of its junk score");
    filed(PUBLIC, "joe@careful.example", ANN, "", "classified as junk because it failed DMARC");
    site.set_script();
    filed(PRIVATE, SENDER, ANN, "file", "folder Bills, because a Sieve script filed it");
    let trace = filed(PRIVATE, SENDER, ANN, "discard", "discarded by a Sieve script: mail from joe@sender.example");
    let counts =
        ["Junk, because it was classified", "Archive, because a Sieve", "but the folder Gone", "in the mailbox"];
    assert_eq!(counts.map(|text| lines_with(&trace, &[text])), [2, 1, 1, 8]);

    // Mail for two shards goes through the queue.
    site.session("smtp", PUBLIC).deliver(SENDER, &[ANN, BOB], &message(SENDER, "")).unwrap().expect(250).unwrap();
    traced(&site.node, BOB, &["of bob@example.org, folder Junk, because it was classified as junk"]);
    let trace = traced(&site.node, ANN, &["delivery attempt 1 to ann", "succeeded"]);
    assert!(!trace.contains('{') && !trace.contains("None"), "{trace}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_flood_is_bounded_and_displaces_only_its_own_refusals() {
    const FLOODER: &str = "11.0.0.66";
    let site = Site::start(&[]);
    let folder = site.data.path().join("trace");
    assert!(site.send(PRIVATE, SENDER, ANN, "wanted"));
    assert!(!site.send(PUBLIC, "other@strict.example", ANN, ""));
    assert!(!site.send(FLOODER, "first@strict.example", ANN, ""));
    traced(&site.node, ANN, &["first@strict.example"]);

    // Long addresses fill the file with few refusals.
    let recipients = format!("RCPT TO:<ann+{}@example.org>\r\n", "x".repeat(60)).repeat(27);
    let looped = "Received:\r\n".repeat(50);
    let transaction = format!("MAIL FROM:<flood@sender.example>\r\n{recipients}BDAT {} LAST\r\n{looped}", looped.len());
    let (mut smtp, mut largest) = (site.session("smtp", FLOODER), 0);
    wait_until("the file is compacted", 4 * PATIENCE, || {
        for _ in 0..1000 {
            smtp.send(transaction.as_bytes()).unwrap();
            while smtp.read().unwrap().code != 554 {}
        }
        let bytes = fs::metadata(folder.join("refusals")).unwrap().len();
        assert!(bytes <= 16 << 20);
        largest = bytes.max(largest);
        bytes < largest
    });

    let trace = traced(&site.node, ANN, &["refused", "other@strict.example"]);
    assert_eq!(["in the mailbox", "refused"].map(|text| lines_with(&trace, &[text])), [1, 50]);
    traced(&site.node, "first@strict.example", &["no matching events"]);
    let files = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let segments = files.filter(|path| path.extension().is_some_and(|extension| extension == "jsonl"));
    let accepted: String = segments.map(|path| fs::read_to_string(path).unwrap()).collect();
    assert!(accepted.contains(SENDER) && !accepted.contains("strict") && !accepted.contains(FLOODER), "{accepted}");
}
