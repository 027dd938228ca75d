//! An old copy of a data directory is recovered twice. Clients never meet a number that they know with another meaning.

use clients::imap::Imap;
use clients::pop3::Pop3;
use serde_json::{Value, json};
use std::path::Path;
use tests::cluster::{Cluster, PATIENCE, Shape};
use tests::node::{self, Node};
use tests::programs::{Program, require};

const ANN: &str = "ann@example.org";
const PASSWORD: &str = "wind over water";
const TYPES: [&str; 3] = ["Email", "Mailbox", "Thread"];

/// What clients remember of one history.
#[derive(Debug)]
struct Known {
    /// UIDVALIDITY, HIGHESTMODSEQ and the id of a new account.
    rising: [u64; 3],
    /// The id of a new folder, and the UIDL of a new message.
    names: [String; 2],
    states: [Value; 3],
}

fn session(node: &Node, user: &str) -> Imap {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(user, PASSWORD).unwrap();
    imap
}

fn account_id(node: &Node, address: &str) -> u64 {
    let shown: Value = serde_json::from_slice(&node.cli(&["account", "show", address, "--json"]).stdout).unwrap();
    shown["id"].as_u64().unwrap()
}

fn jmap(node: &Node, method: &str, mut arguments: Value) -> Value {
    arguments["accountId"] = format!("A{:x}", account_id(node, ANN)).into();
    let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
    let request = json!({ "using": using, "methodCalls": [[method, arguments, "0"]] }).to_string();
    let (user, url) = (format!("{ANN}:{PASSWORD}"), format!("https://{}/jmap/api", node.address("https")));
    let curl = Program::new("curl", node.data().parent().unwrap());
    let response = curl.args(["-sSk", "-u", &user, "-H", "Content-Type: application/json", "-d", &request, &url]);
    serde_json::from_str::<Value>(&response.run().ok()).unwrap()["methodResponses"][0][1].take()
}

/// Makes the same changes in every history, but for the text of the message.
fn work(node: &Node, word: &str) -> Known {
    let mut ann = session(node, ANN);
    ann.append("INBOX", "", format!("Subject: {word}\r\n\r\n{word}\r\n").as_bytes()).unwrap();
    ann.ok("CREATE New").unwrap();
    let selected = ann.ok("SELECT INBOX (CONDSTORE)").unwrap();
    assert!(ann.ok("FETCH 2 ENVELOPE").unwrap().text().contains(word));
    for word in ["original", word] {
        let found = jmap(node, "Email/query", json!({ "filter": { "text": word } }));
        assert_eq!(found["ids"].as_array().map(Vec::len), Some(1), "{word}: {found}");
    }
    let mut pop3 = Pop3::connect(node.address("pop3")).unwrap();
    pop3.login(ANN, PASSWORD).unwrap();
    node.add_account("bob@example.org", PASSWORD);
    let [uidvalidity, modseq] = ["UIDVALIDITY", "HIGHESTMODSEQ"].map(|word| selected.number_after(word).unwrap());
    let names = [ann.ok("STATUS New (MAILBOXID)").unwrap().text(), pop3.ok("UIDL 2").unwrap()];
    // The id of a shared mailbox is made of those of its account and folder.
    session(node, "bob@example.org").ok(&format!("SETACL INBOX {ANN} lri")).unwrap();
    ann.ok("COPY 1 \"Other Users/bob@example.org/INBOX\"").unwrap();
    ann.ok("EXAMINE \"Other Users/bob@example.org/INBOX\"").unwrap();
    assert!(ann.ok("FETCH 1 BODY[]").unwrap().text().contains("original"));
    Known {
        rising: [uidvalidity, modseq, account_id(node, "bob@example.org")],
        names,
        states: TYPES.map(|name| jmap(node, &format!("{name}/get"), json!({ "ids": [] }))["state"].take()),
    }
}

fn copy(from: &Path, to: &Path) {
    assert!(std::process::Command::new("cp").arg("-a").args([from, to]).status().unwrap().success());
}

#[test]
#[ignore = "needs curl"]
fn clients_resynchronise_after_each_recovery_of_an_old_copy() {
    require(&["curl"]);
    let directory = tempfile::tempdir().unwrap();
    let [data, old] = ["data", "old"].map(|name| directory.path().join(name));
    let first = Node::start(&data).unwrap();
    first.add_account(ANN, PASSWORD);
    session(&first, ANN).append("INBOX", "", b"Subject: original\r\n\r\ntext\r\n").unwrap();
    first.stop();
    copy(&data, &old);
    let mut lost = work(&Node::start(&data).unwrap(), "lost");
    for word in ["once", "twice"] {
        let data = directory.path().join(word);
        copy(&old, &data);
        let recovered = node::command().args(["cluster", "recover", "--yes", "--data"]).arg(&data).output().unwrap();
        assert!(recovered.status.success(), "{recovered:?}");
        let node = Node::start(&data).unwrap();
        let now = work(&node, word);
        assert!(now.rising.iter().zip(&lost.rising).all(|(now, lost)| now > lost), "{now:?} after {lost:?}");
        assert!(now.names.iter().zip(&lost.names).all(|(now, lost)| now != lost), "{now:?} after {lost:?}");
        for (at, name) in TYPES.iter().enumerate() {
            let since =
                |known: &Known| jmap(&node, &format!("{name}/changes"), json!({ "sinceState": known.states[at] }));
            assert_eq!(since(&lost)["type"], "cannotCalculateChanges", "{name}");
            assert_eq!(since(&now)["newState"], now.states[at], "{name}");
        }
        lost = now;
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn so_do_the_clients_of_a_shard_that_starts_empty() {
    let mut cluster = Cluster::start_with(4, Shape { relays: false }, &[]);
    let users: Vec<String> = (0..32).map(|number| format!("u{number}@example.org")).collect();
    let modseq = |cluster: &Cluster, node, user: &String| {
        let status = || cluster.imap(node, user).and_then(|mut imap| imap.ok("STATUS INBOX (HIGHESTMODSEQ)")).ok();
        cluster.wait_for("the inbox is served", PATIENCE, status).number_after("HIGHESTMODSEQ").unwrap()
    };
    users.iter().for_each(|user| cluster.add_account(user));
    let before = users.iter().map(|user| modseq(&cluster, 3, user)).max().unwrap();
    (0..4).for_each(|node| cluster.kill(node));
    let recovered = cluster.cli(3, &["cluster", "recover", "--yes"]);
    assert!(String::from_utf8_lossy(&recovered.stdout).contains("no local replica; all mail of"), "{recovered:?}");
    cluster.restart(3);
    let new = cluster.grow();
    cluster.wait_whole();
    assert!(users.iter().all(|user| modseq(&cluster, new, user) > before));
    cluster.finish();
}
