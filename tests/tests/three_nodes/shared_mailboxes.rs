//! One user lets another use a mailbox (RFC 4314). Their accounts are in different shards, and each may be connected to
//! any node.

use clients::imap::Imap;
use tests::cluster::{Cluster, PATIENCE};

const ANN: &str = "ann@example.org";
const BOB: &str = "bob@example.org";
const TEAM: &str = "\"Other Users/ann@example.org/Team\"";

fn shard_of(cluster: &Cluster, account: &str) -> u64 {
    let listed = cluster.cli(0, &["account", "list", "--json"]).stdout;
    let accounts: serde_json::Value = serde_json::from_slice(&listed).unwrap();
    let row = accounts.as_array().unwrap().iter().find(|row| row["address"] == account).unwrap();
    row["shard"].as_u64().unwrap()
}

fn append(imap: &mut Imap, mailbox: &str) {
    let appended = imap.append(mailbox, "", b"Subject: plan\r\n\r\ntext\r\n").unwrap();
    assert!(appended.status.starts_with("OK"), "{}", appended.status);
}

/// The messages that a user has read.
fn seen(imap: &mut Imap) -> String {
    let text = imap.ok("UID SEARCH SEEN").unwrap().text();
    text.lines().find(|line| line.starts_with("* SEARCH")).unwrap_or_default().trim_end().to_owned()
}

#[test]
#[ignore = "long: .ci/full processes"]
fn operators_mark_shared_accounts_and_make_groups() {
    let cluster = Cluster::start(3);
    cluster.add_account(ANN);
    cluster.add_account(BOB);
    let run = |cluster: &Cluster, node, arguments: &[&str]| {
        let output = cluster.cli(node, arguments);
        assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    };
    run(&cluster, 0, &["account", "share", ANN]);
    assert!(run(&cluster, 0, &["account", "list"]).contains("shared"));
    run(&cluster, 1, &["group", "add", "sales", BOB]);
    let mut ann = cluster.imap(2, ANN).unwrap();
    ann.ok("CREATE Team").unwrap();
    append(&mut ann, "Team");
    ann.ok("SETACL Team $sales lr").unwrap();
    let team = TEAM.replace("Other Users", "Shared");
    let select = format!("SELECT {team}");
    let mut bobs: Vec<Imap> = (0..3).map(|node| cluster.imap(node, BOB).unwrap()).collect();
    for (node, bob) in bobs.iter_mut().enumerate() {
        // Each node learns of settings of the directory in its own time.
        let name = cluster.name(node);
        cluster.wait_for(&format!("{name} to list it"), PATIENCE, || {
            bob.ok("LIST \"\" *").unwrap().text().contains(&team).then_some(())
        });
        assert_eq!(bob.ok(&select).unwrap().exists(), Some(1));
    }
    run(&cluster, 1, &["group", "remove", "sales", BOB]);
    for bob in &mut bobs {
        assert!(bob.command("FETCH 1 (FLAGS)").is_ok_and(|answer| answer.status.starts_with("NO")));
    }
    assert!(!run(&cluster, 1, &["group", "list"]).contains("sales"));
    cluster.finish();
}

#[test]
fn every_node_shares_them_and_ends_it() {
    let mut cluster = Cluster::start(3);
    cluster.add_account(ANN);
    cluster.add_account(BOB);
    assert_ne!(shard_of(&cluster, ANN), shard_of(&cluster, BOB));
    let mut ann = cluster.imap(0, ANN).unwrap();
    ann.ok("CREATE Team").unwrap();
    append(&mut ann, "Team");
    ann.ok(&format!("SETACL Team {BOB} lrswite")).unwrap();
    let mut bobs: Vec<Imap> = (0..3).map(|node| cluster.imap(node, BOB).unwrap()).collect();
    for (node, bob) in bobs.iter_mut().enumerate() {
        let listed = bob.ok("LIST \"\" * RETURN (MYRIGHTS)").unwrap().text();
        assert!(listed.contains(&format!("* MYRIGHTS {TEAM} \"lrswited\"")), "on {}: {listed}", cluster.name(node));
        append(bob, TEAM);
        assert_eq!(bob.ok(&format!("SELECT {TEAM}")).unwrap().exists(), Some(node as u64 + 2));
        bob.ok("COPY 1 INBOX").unwrap();
    }
    bobs[1].ok("UID MOVE 2:3 Archive").unwrap();
    // What he reads on one node he has read on all.
    bobs[0].ok("FETCH 1 (BODY[])").unwrap();
    for bob in &mut bobs {
        assert_eq!(seen(bob), "* SEARCH 1");
    }
    ann.ok("SELECT Team").unwrap();
    assert!(ann.ok("UID SEARCH ALL").unwrap().text().contains("* SEARCH 1 4"));
    // A node fails, and the others go on sharing.
    cluster.kill(0);
    let mut ann = cluster.wait_for("another node to serve her", PATIENCE, || {
        let mut ann = cluster.imap(1, ANN).ok()?;
        ann.command("STATUS Team (MESSAGES)").ok().filter(|answer| answer.status.starts_with("OK"))?;
        Some(ann)
    });
    assert!(bobs[2].ok("FETCH 1 (FLAGS BODY.PEEK[])").unwrap().text().contains("Subject: plan"));
    assert_eq!(seen(&mut bobs[2]), "* SEARCH 1");
    ann.ok("SELECT Team").unwrap();
    assert_eq!(seen(&mut ann), "* SEARCH");
    // What she takes away ends with his next command, on another node.
    ann.ok(&format!("DELETEACL Team {BOB}")).unwrap();
    assert!(bobs[2].command("FETCH 1 (FLAGS)").is_ok_and(|answer| answer.status.starts_with("NO")));
    let mut bob = cluster.imap(1, BOB).unwrap();
    assert!(!bob.ok("LIST \"\" *").unwrap().text().contains("Other Users"));
    assert!(bob.command(&format!("SELECT {TEAM}")).unwrap().status.starts_with("NO [NONEXISTENT]"));
    cluster.finish();
}
