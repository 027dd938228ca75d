//! A rolling upgrade: three nodes of an earlier release get this one, one after the other, while clients work. Nothing is lost or
//! doubled, and a client that was away fetches the exact difference. `tests/upgrade.sh OLD` runs it.

use super::loaded::Loaded;
use clients::imap::Imap;
use std::env;
use tests::cluster::{Cluster, PATIENCE};
use tests::node::run_binary;

const USER: &str = "away@example.org";

/// UIDVALIDITY, HIGHESTMODSEQ, and UIDs with flags of a folder that nobody else changes.
#[derive(Debug, PartialEq)]
struct Kept {
    uidvalidity: u64,
    modseq: u64,
    messages: Vec<String>,
}

fn look(imap: &mut Imap) -> Kept {
    let selected = imap.ok("SELECT INBOX (CONDSTORE)").unwrap();
    let number = |name| selected.number_after(name).unwrap();
    let (uidvalidity, modseq) = (number("[UIDVALIDITY"), number("[HIGHESTMODSEQ"));
    let fetched = imap.ok("UID FETCH 1:* (FLAGS)").unwrap().text();
    Kept { uidvalidity, modseq, messages: fetched.lines().map(str::to_owned).collect() }
}

#[test]
#[ignore = "long: tests/upgrade.sh, with the binary of an earlier release"]
fn nodes_get_a_new_release_one_by_one_while_clients_work() {
    let old = env::var_os("MAILNODE_OLD_BINARY").expect("MAILNODE_OLD_BINARY names it");
    run_binary(Some(old.into()));
    let mut loaded = Loaded::on(Cluster::start(3));
    loaded.cluster.add_account(USER);
    let mut imap = loaded.cluster.imap(0, USER).unwrap();
    for number in 1..=6 {
        let references = if number > 1 { "References: <1@example.net>\r\n" } else { "" };
        let text = format!("Subject: Re: talk\r\nMessage-ID: <{number}@example.net>\r\n{references}\r\n{number}\r\n");
        imap.append("INBOX", "", text.as_bytes()).unwrap();
    }
    imap.ok("SELECT INBOX").unwrap();
    imap.ok("STORE 2,5 +FLAGS (\\Seen $Work)").unwrap();
    imap.ok("STORE 4 +FLAGS (\\Deleted)").unwrap();
    imap.ok("EXPUNGE").unwrap();
    let before = look(&mut imap);

    let load = loaded.work();
    loaded.progress("on the earlier release", 200);
    run_binary(None);
    for node in 0..3 {
        loaded.cluster.kill(node);
        loaded.cluster.restart(node);
        loaded.progress("after a node was upgraded", 100);

        // Leadership passes from each release to the other.
        for drained in [node, (node + 1) % 3] {
            let name = format!("n{}", drained + 1);
            for command in [&["node", "drain", &name, "--wait", "--yes"][..], &["node", "undrain", &name]] {
                let done = loaded.cluster.cli(0, command);
                assert!(done.status.success(), "{command:?}: {done:?}");
            }
        }
    }

    let mut imap = loaded.cluster.imap(1, USER).unwrap();
    imap.ok("SELECT INBOX").unwrap();
    let threads = imap.ok("FETCH 1:* (THREADID)").unwrap().text();
    let ids: Vec<&str> = threads.lines().filter_map(|line| line.split_once("THREADID ")).map(|(_, id)| id).collect();
    assert!(ids.len() == 5 && ids.iter().all(|id| *id == ids[0]), "one conversation: {threads}");
    loaded.progress("after the format rose", 100);
    assert!(loaded.cluster.cli(0, &["alias", "add", "team@example.org", USER]).status.success());
    loaded.cluster.wait_until("the current format is active", PATIENCE, || {
        loaded.cluster.cli(0, &["alias", "send-as", "team@example.org", "off"]).status.success()
    });
    load.stop();
    loaded.check(&[0, 1, 2]);

    for node in 0..3 {
        let after = look(&mut loaded.cluster.imap(node, USER).unwrap());
        assert_eq!((after.uidvalidity, &after.messages), (before.uidvalidity, &before.messages));
        assert!(after.modseq >= before.modseq, "HIGHESTMODSEQ fell from {} to {}", before.modseq, after.modseq);
    }
    imap.ok("STORE 1 +FLAGS (\\Answered)").unwrap();
    imap.ok("STORE 5 +FLAGS (\\Deleted)").unwrap();
    imap.ok("EXPUNGE").unwrap();
    let mut returning = loaded.cluster.imap(2, USER).unwrap();
    returning.ok("ENABLE QRESYNC").unwrap();
    let Kept { uidvalidity, modseq, .. } = before;
    let difference = returning.ok(&format!("SELECT INBOX (QRESYNC ({uidvalidity} {modseq}))")).unwrap().text();
    let changed: Vec<&str> = difference.lines().filter(|line| line.contains(" FETCH ")).collect();
    assert!(changed.len() == 1 && changed[0].contains("UID 1 "), "{difference}");
    assert!(
        difference.contains("VANISHED (EARLIER) 6\n") || difference.ends_with("VANISHED (EARLIER) 6"),
        "{difference}"
    );
}
