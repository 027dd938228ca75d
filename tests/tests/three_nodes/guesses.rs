//! Guesses at a password on one node count on all of them, and the owner of another account notices nothing.

use clients::imap::Imap;
use std::net::SocketAddr;
use std::thread;
use tests::cluster::{Cluster, PASSWORD, PATIENCE};

const USER: &str = "ann@example.org";
const OTHER: &str = "bob@example.org";
/// More than a node needs to hear of them, fewer than it would refuse by itself.
const GUESSES_MAX: u32 = 40;

fn login(node: SocketAddr, user: &str, password: &str) -> String {
    let mut imap = Imap::connect(node).unwrap();
    imap.command(&format!("LOGIN \"{user}\" \"{password}\"")).unwrap().status
}

fn is_refused(node: SocketAddr, guess: &str) -> bool {
    login(node, USER, guess).starts_with("NO [UNAVAILABLE]")
}

#[test]
#[ignore = "long: .ci/full processes"]
fn guesses_on_one_node_are_refused_on_the_others() {
    let cluster = Cluster::start(3);
    for user in [USER, OTHER] {
        cluster.add_account(user);
    }
    let nodes = [0, 1, 2].map(|node| cluster.address(node, "imap"));
    thread::scope(|scope| {
        for guesser in 0..20 {
            scope.spawn(move || {
                (0..GUESSES_MAX).any(|number| is_refused(nodes[0], &format!("wrong {guesser} {number}")))
            });
        }
    });
    for node in [nodes[1], nodes[2]] {
        let mut guesses = 0;
        cluster.wait_for("a refusal on a node that nobody guessed at", PATIENCE, || {
            guesses += 1;
            assert!(guesses < GUESSES_MAX, "the node counts alone");
            is_refused(node, &format!("wrong {guesses}")).then_some(())
        });
    }
    for node in nodes {
        assert!(login(node, OTHER, PASSWORD).starts_with("OK"));
    }
    cluster.finish();
}
