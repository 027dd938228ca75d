//! `summary` counts the mail of all nodes, and the daily mail comes once although its sender is lost.

use super::{OPERATOR, cli};
use serde_json::Value;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};

/// The subjects of the operator's summaries.
fn subjects(cluster: &Cluster, node: usize) -> Option<Vec<String>> {
    let mut imap = cluster.imap(node, OPERATOR).ok()?;
    imap.ok("EXAMINE INBOX").ok()?;
    let text = imap.ok("UID FETCH 1:* BODY.PEEK[HEADER.FIELDS (SUBJECT)]").ok()?.text();
    Some(text.lines().filter(|line| line.contains("[mailnode] Summary of 2")).map(str::to_owned).collect())
}

fn json(cluster: &Cluster, node: usize, line: &str) -> Value {
    serde_json::from_slice(&cluster.node(node).cli_with_input(&Vec::from_iter(line.split(' ')), PASSWORD).stdout)
        .unwrap_or_default()
}

#[test]
fn the_summary_covers_all_nodes_and_is_mailed_once() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    cli(cluster.node(0), &format!("account add {OPERATOR} --admin --password-stdin"), 0);
    for node in 0..3 {
        cluster.wait_until("a message is accepted", PATIENCE, || {
            cluster.deliver(node, OPERATOR, "counted").is_ok_and(|reply| reply.code == 250)
        });
    }
    cluster.wait_until("all nodes' mail is counted", PATIENCE, || {
        let summary = json(&cluster, 0, "summary --json");
        ["received", "delivered"].iter().all(|figure| summary[*figure].as_u64() >= Some(3))
    });
    assert_eq!(subjects(&cluster, 0), Some(Vec::new()));

    cli(cluster.node(0), "settings set daily-summary true", 0);
    cluster.wait_until("the summary arrives", PATIENCE, || subjects(&cluster, 0).is_some_and(|all| !all.is_empty()));
    let leader_seen_by = |cluster: &Cluster, asked: usize| {
        let status = cluster.status(asked)?;
        (0..3).find(|node| status["shards"][0]["leader"] == cluster.name(*node))
    };
    let lost = cluster.wait_for("a leader of the directory", PATIENCE, || leader_seen_by(&cluster, 0));
    cluster.kill(lost);
    let next = cluster.wait_for("the next leader has run the job", PATIENCE, || {
        let next = leader_seen_by(&cluster, (lost + 1) % 3).filter(|next| *next != lost)?;
        let status = cluster.status(next)?;
        let job = status["jobs"].as_array()?.iter().find(|job| job["name"] == "daily-summary")?;
        job["last_success_at"].is_string().then_some(next)
    });
    let printed = cli(cluster.node(next), "summary", 0);
    assert!(printed.contains(&format!("Node {} did not answer", cluster.name(lost))), "{printed}");
    // Another day may have begun meanwhile.
    let all = cluster.wait_for("the inbox is read", PATIENCE, || subjects(&cluster, next));
    assert_eq!(all.iter().filter(|subject| **subject == all[0]).count(), 1, "{all:?}");
}
