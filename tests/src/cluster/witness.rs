//! A witness in a cluster under test: its join and its promotion. It serves no client, so `status` shows it ready.

use super::{Cluster, PATIENCE};
use std::time::Duration;

impl Cluster {
    /// Joins a new witness and returns its number; groups may still be on their way.
    ///
    /// # Panics
    /// When it does not join.
    pub fn grow_witness(&mut self) -> usize {
        let node = self.add_member();
        self.join_witness(node);
        node
    }

    /// As [`Self::grow_witness`], for a place from [`Self::add_member`]. Later starts do not repeat `--witness`.
    ///
    /// # Panics
    /// When it does not join.
    pub fn join_witness(&mut self, node: usize) {
        let (host, token) = self.invitation();
        self.members[node].is_witness = true;
        self.spawn(node, &["--join", &host, "--token", &token, "--witness"]);
        self.ready(node);
    }

    /// Promotes a running witness, and waits until it is listed as a full node and serves.
    ///
    /// # Panics
    /// When that is refused for long, or does not end.
    pub fn promote(&mut self, node: usize) {
        // It is refused while the witness holds a body.
        self.wait_until("the promotion is accepted", PATIENCE, || {
            let output = self.cli(node, &["node", "promote", "--yes"]);
            eprint!("{}", String::from_utf8_lossy(&output.stderr));
            output.status.success()
        });
        self.wait_until("the witness is a full node", 2 * PATIENCE, || {
            self.witnesses(node).is_some_and(|names| !names.iter().any(|name| name == self.name(node)))
                && self.smtp(node).is_ok()
        });
        self.members[node].is_witness = false;
    }

    /// The names of the witnesses, as a node says; `None` while it knows no members.
    pub fn witnesses(&self, asked: usize) -> Option<Vec<String>> {
        let status = self.status(asked)?;
        let nodes = status["nodes"].as_array().filter(|nodes| !nodes.is_empty())?;
        let witnesses = nodes.iter().filter(|node| node["witness"] == true);
        witnesses.map(|node| node["name"].as_str().map(str::to_owned)).collect()
    }

    pub(super) fn witness_ready(&mut self, node: usize) {
        super::wait_until("the witness answers `status`", PATIENCE, || {
            let process = self.members[node].node.as_mut().expect("it was started");
            if let Some((code, log)) = process.ended(Duration::ZERO) {
                panic!("the witness ended with {code:?}: {log}");
            }
            self.status(node).is_some_and(|status| status["pid"] == self.node(node).pid())
        });
    }
}
