//! Large mail over slow, long and lossy lines between the nodes: it is accepted as long as replicas take bytes of it, and
//! neither leaders nor small mail suffer meanwhile.

use clients::smtp::{Reply, Smtp};
use std::env;
use std::net::SocketAddr;
use std::sync::Arc;
use std::thread;
use std::time::Duration;
use tests::cluster::{Cluster, PASSWORD, PATIENCE};
use tests::relay::{Line, Way};

const USER: &str = "ann@example.org";

/// Gets small mail meanwhile.
const OTHER: &str = "bob@example.org";

/// 20 Mbit/s, 20 ms each way, one datagram in a hundred lost.
const LINE: Line =
    Line { bytes_per_second: 2_500_000, queue_bytes: 250_000, delay: Duration::from_millis(20), lost_per_mille: 10 };

/// A client waits so long after the final dot (RFC 5321 section 4.5.3.2.6).
const FINAL_DOT: Duration = Duration::from_secs(600);

/// Megabytes of the large messages: `SLOW_LINK_MB=30` for a run by hand.
fn megabytes() -> usize {
    env::var("SLOW_LINK_MB").ok().and_then(|text| text.parse().ok()).unwrap_or(8)
}

/// A message that is unlike others, so that no body is there already.
fn large(node: usize) -> Vec<u8> {
    let line = format!("{node} a line of a large message that takes its time on a slow link\r\n");
    let mut text = format!("From: <zoe@example.net>\r\nSubject: large {node}\r\n\r\n").into_bytes();
    text.extend(line.as_bytes().repeat(megabytes() * 1_000_000 / line.len()));
    text
}

fn deliver(through: SocketAddr, to: &str, message: &[u8]) -> Reply {
    let mut smtp = Smtp::connect_patiently(through, FINAL_DOT).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.deliver("zoe@example.net", &[to], message).unwrap()
}

/// The terms of all groups once leaders have spread and none moves any more.
pub fn settled_terms(cluster: &Cluster) -> Vec<(u64, u64)> {
    let mut last = (Vec::new(), 0);
    cluster.wait_for("leaders stay where they are", PATIENCE, || {
        let terms = cluster.view(0)?.terms();
        last = if terms == last.0 { (terms, last.1 + 1) } else { (terms, 0) };
        thread::park_timeout(Duration::from_millis(500));
        (last.1 >= 14).then(|| last.0.clone())
    })
}

#[test]
#[ignore = "long: .ci/full processes"]
fn large_mail_is_accepted_through_every_node_and_leaders_stay() {
    let cluster = Cluster::start(3);
    cluster.add_account(USER);
    cluster.add_account(OTHER);
    for (from, to) in (0..3).flat_map(|from| (0..3).map(move |to| (from, to))).filter(|(from, to)| from != to) {
        cluster.set_way(from, to, Way::Line(LINE));
    }
    let terms = settled_terms(&cluster);
    for node in 0..3 {
        let [through, beside] = [node, (node + 1) % 3].map(|node| cluster.address(node, "smtp"));
        thread::scope(|scope| {
            // Small mail stops when this is dropped, by a panic too.
            let sending = Arc::new(());
            let is_sending = Arc::downgrade(&sending);
            let small = scope.spawn(move || {
                let mut taken = 0;
                while is_sending.strong_count() > 0 {
                    let reply = deliver(beside, OTHER, b"Subject: small\r\n\r\nhello");
                    assert_eq!(reply.code, 250, "small mail beside a large one: {reply:?}");
                    taken += 1;
                }
                taken
            });
            let message = large(node);
            let reply = deliver(through, USER, &message);
            drop(sending);
            assert_eq!(reply.code, 250, "through node {node}: {reply:?}");
            assert!(small.join().unwrap() > 0);
        });
    }
    assert_eq!(cluster.view(0).unwrap().terms(), terms, "there was an election");
    cluster.heal();
    for node in 0..3 {
        let mut imap = clients::imap::Imap::connect(cluster.address(node, "imap")).unwrap();
        imap.login(USER, PASSWORD).unwrap();
        imap.ok("EXAMINE INBOX").unwrap();
        let sizes = imap.ok("FETCH 1:* (RFC822.SIZE)").unwrap();
        let sizes: Vec<usize> = sizes.text().lines().filter_map(size).collect();
        assert!(sizes.len() == 3 && sizes.iter().all(|size| *size > megabytes() * 999_000), "{sizes:?}");
    }
    cluster.finish();
}

fn size(line: &str) -> Option<usize> {
    line.split_once("RFC822.SIZE ")?.1.trim_end_matches(')').parse().ok()
}
