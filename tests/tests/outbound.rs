//! Mail out of the built binary: through a relay with a password, from source addresses, and
//! to fifty hosts, of which some hang, dribble or refuse, while the node is stopped, killed and
//! started. The hosts listen on port 25 of addresses in 127.76.0.0/16, which takes root or `net.ipv4.ip_unprivileged_port_start`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::smtp::Smtp;
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};
use tests::cluster::{Cluster, Shape};
use tests::node::Node;
use tests::sink::Sink;

const HOSTS: u8 = 50;
const PATIENCE: Duration = Duration::from_secs(120);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Hangs,
    Dribbles,
    Refuses,
    Lives,
}

fn kind(number: u8) -> Kind {
    match number % 5 {
        0 => Kind::Hangs,
        1 => Kind::Dribbles,
        2 => Kind::Refuses,
        _ => Kind::Lives,
    }
}

/// A host, how many messages it took, and how many connections.
#[derive(Default)]
struct Host {
    taken: AtomicUsize,
    connections: AtomicUsize,
}

fn serve(number: u8) -> Arc<Host> {
    let address = (Ipv4Addr::new(127, 76, 0, number), 25);
    let listener = TcpListener::bind(address).expect("port 25 of a loopback address is free to this user");
    let host = Arc::new(Host::default());
    let counted = host.clone();
    thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            counted.connections.fetch_add(1, Ordering::SeqCst);
            let counted = counted.clone();
            // A client that goes away ends its connection only.
            thread::spawn(move || drop(talk(&stream, kind(number), &counted)));
        }
    });
    host
}

fn talk(stream: &TcpStream, kind: Kind, host: &Host) -> std::io::Result<()> {
    let (mut lines, mut output) = (BufReader::new(stream), stream);
    match kind {
        Kind::Hangs => drop(std::io::copy(&mut lines, &mut std::io::sink())),
        Kind::Dribbles => loop {
            output.write_all(b"2")?;
            thread::park_timeout(Duration::from_secs(1));
        },
        Kind::Refuses | Kind::Lives => output.write_all(b"220 host ESMTP\r\n")?,
    }
    let mut is_content = false;
    let mut line = String::new();
    while lines.read_line(&mut line)? > 0 {
        let verb = line.trim_end().to_ascii_uppercase();
        let reply = match verb.as_str() {
            "." if is_content => {
                is_content = false;
                host.taken.fetch_add(1, Ordering::SeqCst);
                "250 taken\r\n"
            }
            _ if is_content => "",
            "DATA" => {
                is_content = true;
                "354 go\r\n"
            }
            _ if verb.starts_with("RCPT") && kind == Kind::Refuses => "550 5.1.1 no\r\n",
            _ => "250 ok\r\n",
        };
        output.write_all(reply.as_bytes())?;
        line.clear();
    }
    Ok(())
}

/// A name server: `d<number>.test` has the address of that host and nothing else.
fn name_server() -> SocketAddr {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    let address = socket.local_addr().unwrap();
    thread::spawn(move || {
        let mut query = [0; 512];
        while let Ok((length, peer)) = socket.recv_from(&mut query) {
            if let Some(answer) = answer(&query[..length]) {
                let _ = socket.send_to(&answer, peer);
            }
        }
    });
    address
}

/// RFC 1035 section 4.1: the header, the question again, and an A record when that of a host was asked for.
fn answer(query: &[u8]) -> Option<Vec<u8>> {
    let first = 13 + usize::from(*query.get(12)?);
    let end = query[12..].iter().position(|octet| *octet == 0)? + 12 + 5;
    let number = query.get(14..first).and_then(|digits| std::str::from_utf8(digits).ok()?.parse::<u8>().ok());
    let number = number.filter(|_| query.get(end - 4..end - 2) == Some(&[0, 1]));
    let mut answer = query.get(..2)?.to_vec();
    answer.extend([0x81, 0x80, 0, 1, 0, u8::from(number.is_some()), 0, 0, 0, 0]);
    answer.extend(query.get(12..end)?);
    if let Some(number) = number {
        answer.extend([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, 127, 76, 0, number]);
    }
    Some(answer)
}

fn submit(node: &Node) {
    let mut smtp = Smtp::connect(node.address("submission")).unwrap();
    smtp.command("EHLO laptop.example.org").unwrap().expect(250).unwrap();
    let plain = STANDARD.encode("\0ann@example.org\0secret-of-ann");
    smtp.command(&format!("AUTH PLAIN {plain}")).unwrap().expect(235).unwrap();
    let recipients: Vec<String> = (1..=HOSTS).map(|number| format!("x@d{number}.test")).collect();
    let recipients: Vec<&str> = recipients.iter().map(String::as_str).collect();
    smtp.deliver("ann@example.org", &recipients, b"Subject: to all\r\n\r\nhello").unwrap().expect(250).unwrap();
}

/// Recipients of the message in the queue in this state, as operators see it.
fn in_state(node: &Node, state: &str) -> usize {
    let output = node.cli(&["queue", "list", "--json"]);
    let items: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let recipients = items.as_array().into_iter().flatten().filter_map(|item| item["recipients"].as_array()).flatten();
    recipients.filter(|recipient| recipient["state"] == state).count()
}

fn until(what: &str, condition: impl Fn() -> bool) {
    let end = Instant::now() + PATIENCE;
    while !condition() {
        assert!(Instant::now() < end, "waited in vain: {what}");
        thread::park_timeout(Duration::from_millis(20));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn every_living_destination_gets_one_copy_through_stops_and_a_kill() {
    let hosts: Vec<Arc<Host>> = (1..=HOSTS).map(serve).collect();
    let of =
        |wanted: Kind| hosts.iter().zip(1..).filter(move |(_, number)| kind(*number) == wanted).map(|(host, _)| host);
    let copies = || of(Kind::Lives).map(|host| host.taken.load(Ordering::SeqCst)).collect::<Vec<_>>();
    let arrived = || copies().iter().filter(|count| **count > 0).count();
    let hanging = || of(Kind::Hangs).map(|host| host.connections.load(Ordering::SeqCst)).sum::<usize>();
    let directory = tempfile::tempdir().unwrap();
    let dns = name_server().to_string();
    let start = || Node::start_with(directory.path(), &["--dns", &dns, "--queue-retry-first", "1"]).unwrap();

    let node = start();
    node.add_account("ann@example.org", "secret-of-ann");
    submit(&node);
    until("one host has it", || arrived() >= 1);
    let (status, log) = node.stop();
    assert!(status.success(), "{log}");

    let mut node = start();
    until("all living hosts have it", || arrived() == 20);
    until("operators see who has it while others hang", || in_state(&node, "delivered") == 20);
    let before = hanging();
    node.kill();

    let node = start();
    until("the others are tried again", || hanging() > before);
    let (status, log) = node.stop();
    assert!(status.success(), "{log}");

    let before = hanging();
    let node = start();
    until("and again", || hanging() > before);
    // Refusals are noted together, a minute after the first.
    until("operators see who refused it while others hang", || in_state(&node, "failed") == 10);
    assert_eq!(in_state(&node, "delivered"), 20);
    assert!(node.stop().0.success());
    assert_eq!(copies(), [1; 20]);
}

#[test]
fn mail_waits_while_the_relay_refuses_the_password_and_status_says_why() {
    let (directory, sink) = (tempfile::tempdir().unwrap(), Sink::start().unwrap());
    let (dns, login) = (name_server().to_string(), directory.path().join("login"));
    let start = |name: &str, relay: SocketAddr, more: &[&str]| {
        let flags = ["--dns", &dns, "--relay", &relay.to_string()];
        Node::start_with(&directory.path().join(name), &[&flags[..], more].concat()).unwrap()
    };
    let relay = start("relay", sink.address, &[]);
    std::fs::write(&login, "ann@example.org\nsecret-at-the-relay\n").unwrap();
    let node = start("node", relay.address("submission"), &["--relay-login", login.to_str().unwrap()]);
    node.add_account("ann@example.org", "secret-of-ann");
    let mut smtp = Smtp::connect(node.address("submission")).unwrap();
    smtp.command("EHLO laptop.example.org").unwrap().expect(250).unwrap();
    smtp.command(&format!("AUTH PLAIN {}", STANDARD.encode("\0ann@example.org\0secret-of-ann"))).unwrap();
    let content = b"From: ann@example.org\r\n\r\nhello";
    smtp.deliver("ann@example.org", &["x@example.net"], content).unwrap().expect(250).unwrap();
    let status = || String::from_utf8(node.cli(&["status"]).stdout).unwrap();
    until("it was tried", || status().contains("deferred") || status().contains("queue     0"));
    let expected = "1 message is deferred: authentication at the relay 127.0.0.1 failed: 535 5.7.8";
    assert!(status().contains(expected), "{}", status());

    relay.add_account("ann@example.org", "secret-at-the-relay");
    assert!(node.cli(&["queue", "retry", "--all"]).status.success());
    until("it arrives", || sink.counts().taken == 1);
    until("the note is gone", || !status().contains("deferred"));
    assert!(node.stop().0.success() && relay.stop().0.success());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn dns_covers_the_source_addresses_and_helo_names_of_all_nodes() {
    let (mut cluster, dns) = (Cluster::first(Shape { relays: false }), name_server().to_string());
    let (host, token) = cluster.invitation();
    let [second, third] = [cluster.add_member(), cluster.add_member()];
    cluster.spawn(second, &["--join", &host, "--token", &token, "--dns", &dns, "--source-address", "192.0.2.2,::"]);
    cluster.ready(second);
    let (host, token) = cluster.invitation();
    cluster.spawn(third, &["--join", &host, "--token", &token, "--dns", &dns, "--source-address", "2001:db8::3"]);
    cluster.ready(third);
    let zone = || String::from_utf8(cluster.cli(second, &["dns", "example.org"]).stdout).unwrap();
    until("it knows all nodes", || zone().contains("MX 10 n3.example.org.") && !zone().contains("unknown"));
    let zone = zone();
    for line in [
        "example.org. IN TXT \"v=spf1 ip4:127.76.0.1 ip4:127.76.0.2 ip4:192.0.2.2 ip4:127.76.0.3 ip6:2001:db8::3 -all\"",
        "n1.example.org. IN TXT \"v=spf1 ip4:127.76.0.1 -all\"",
        "n3.example.org. IN TXT \"v=spf1 ip4:127.76.0.3 ip6:2001:db8::3 -all\"",
        "n3.example.org. IN AAAA 2001:db8::3",
        "; 2.2.0.192.in-addr.arpa. IN PTR n2.example.org.",
    ] {
        assert!(zone.lines().any(|printed| printed == line), "{line}\n{zone}");
    }
    cluster.finish();
}
