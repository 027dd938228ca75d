//! A rolling upgrade of four nodes, each of which lacks some shards: in every mix of releases, every node takes mail
//! for an account and gives the same answers by IMAP, POP3 and JMAP. `tests/upgrade.sh OLD` runs it.

use clients::pop3::Pop3;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::env;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};
use tests::node::run_binary;
use tests::programs::{Program, require};

const NODES: usize = 4;
const SHARDS: usize = 32;

/// The accounts in use, each with the number of its messages.
type Inboxes = BTreeMap<String, usize>;

fn subject(account: &str, number: usize) -> String {
    format!("number {number:03} for {account}")
}

fn body(number: usize) -> String {
    format!("a quince and a pear{number:03}")
}

/// For each node, the shards of which it has no replica.
fn lacked_shards(cluster: &Cluster) -> Option<Vec<Vec<Value>>> {
    let status = cluster.status(0)?;
    let mut lacked = vec![Vec::new(); NODES];
    for row in status["shards"].as_array()? {
        let replicas = row["replicas"].as_array()?;
        for (node, shards) in lacked.iter_mut().enumerate() {
            if replicas.iter().all(|replica| replica["node"] != cluster.name(node)) {
                shards.push(row["shard"].clone());
            }
        }
    }
    Some(lacked)
}

/// For each node, an account whose shard it lacks.
fn distant_accounts(cluster: &Cluster) -> Option<Vec<String>> {
    let listed: Value = serde_json::from_slice(&cluster.cli(0, &["account", "list", "--json"]).stdout).ok()?;
    let rows = listed.as_array()?;
    let account_in = |shards: &Vec<Value>| {
        let addresses = rows.iter().filter(|row| shards.contains(&row["shard"])).map(|row| &row["address"]);
        addresses.filter_map(Value::as_str).find(|address| address.starts_with("user")).map(str::to_owned)
    };
    lacked_shards(cluster)?.iter().map(account_in).collect()
}

fn deliver(cluster: &Cluster, node: usize, account: &str, number: usize) {
    let message = format!("From: <bob@example.net>\r\nSubject: {}\r\n\r\n{}", subject(account, number), body(number));
    let reply = cluster.smtp(node).unwrap().deliver("bob@example.net", &[account], message.as_bytes()).unwrap();
    assert_eq!(reply.code, 250, "node {node}, {account}: {}", reply.text);
    let is_filed = || cluster.count(node, account, "INBOX").is_ok_and(|count| count >= number as u64);
    cluster.wait_until(&format!("node {node} shows message {number} of {account}"), PATIENCE, is_filed);
}

/// The UIDL and the messages.
fn by_pop3(cluster: &Cluster, node: usize, account: &str, count: usize) -> (String, Vec<String>) {
    let mut pop3 = Pop3::connect(cluster.address(node, "pop3")).unwrap();
    pop3.login(account, PASSWORD).unwrap();
    let mut lines = |command: &str| String::from_utf8(pop3.lines(command).unwrap()).unwrap();
    let ids = lines("UIDL");
    assert_eq!(ids.lines().count(), count, "{ids}");
    let messages = Vec::from_iter((1..=count).map(|number| lines(&format!("RETR {number}"))));
    for (number, message) in (1..).zip(&messages) {
        let has_subject = message.contains(&subject(account, number));
        assert!(has_subject && message.trim_end().ends_with(&body(number)), "message {number}: {message}");
    }
    (ids, messages)
}

/// Checks that the inbox holds exactly these messages. Returns the folders, UIDVALIDITY and UIDNEXT.
fn by_imap(cluster: &Cluster, node: usize, account: &str, messages: &[String]) -> Value {
    let (mut imap, count) = (cluster.imap(node, account).unwrap(), messages.len());
    let folders = imap.ok("LIST \"\" *").unwrap().text();
    assert!(folders.contains("INBOX"), "{folders}");
    let selected = imap.ok("SELECT INBOX").unwrap();
    assert_eq!(selected.exists(), Some(count as u64));

    let all = Vec::from_iter((1..=count).map(|number| number.to_string())).join(" ");
    for (word, expected) in [("quince".to_owned(), all), (format!("pear{count:03}"), count.to_string())] {
        let found = imap.ok(&format!("SEARCH BODY {word}")).unwrap().text();
        assert!(found.contains(&format!("* SEARCH {expected}\n")), "{word}: {found}");
    }
    let fetched = imap.ok("FETCH 1:* BODY.PEEK[]").unwrap().text();
    assert_eq!(fetched.matches("BODY[]").count(), count, "{fetched}");
    for (number, message) in (1..).zip(messages) {
        let response = format!("* {number} FETCH (BODY[] {{{}}}\r\n{message}", message.len());
        assert!(fetched.contains(&response), "message {number}: {fetched}");
    }
    json!([folders, selected.number_after("[UIDVALIDITY").unwrap(), selected.number_after("[UIDNEXT").unwrap()])
}

/// The Emails that a search for all of them finds, in the order of delivery.
fn by_jmap(cluster: &Cluster, node: usize, account: &str, count: usize) -> Vec<Value> {
    let curl = |path: &str, more: &[&str]| {
        let url = format!("https://{}/jmap/{path}", cluster.address(node, "https"));
        let login = format!("{account}:{PASSWORD}");
        let program = Program::new("curl", &env::temp_dir()).args(["-fsSk", "--user", &login, &url]).args(more);
        serde_json::from_str::<Value>(&program.run().ok()).unwrap()
    };
    let using = ["core", "mail"].map(|name| format!("urn:ietf:params:jmap:{name}"));
    let id = curl("session", &[])["primaryAccounts"][&using[1]].take();
    let query = json!({ "accountId": id, "filter": { "text": "quince" } });
    let get = json!({
        "accountId": id,
        "#ids": { "resultOf": "0", "name": "Email/query", "path": "/ids" },
        "properties": ["blobId", "mailboxIds", "size", "subject", "bodyValues"],
        "fetchTextBodyValues": true,
    });
    let request = json!({ "using": using, "methodCalls": [["Email/query", query, "0"], ["Email/get", get, "1"]] });
    let response = curl("api", &["--json", &request.to_string()]);
    let mut emails = response["methodResponses"][1][1]["list"].as_array().cloned().unwrap_or_default();
    assert_eq!(emails.len(), count, "{response}");
    emails.sort_by_key(|email| email["subject"].to_string());
    for (number, email) in (1..).zip(&emails) {
        assert_eq!(email["subject"], subject(account, number));
        assert!(email["bodyValues"].to_string().contains(&body(number)), "{email}");
    }
    emails
}

/// Delivers one message to each account through each node, then reads each account through each node.
fn use_every_node(cluster: &Cluster, inboxes: &mut Inboxes, upgraded: usize) {
    // Only the first node is asked: it is always of the release of the command line.
    let is_whole = || cluster.view(0).is_some_and(|view| view.whole(NODES).is_ok());
    cluster.wait_until("a whole cluster", PATIENCE, is_whole);
    // The same accounts every time, unless a shard has moved.
    for account in cluster.wait_for("every node lacks an account", PATIENCE, || distant_accounts(cluster)) {
        inboxes.entry(account).or_default();
    }
    for (account, count) in inboxes {
        for node in 0..NODES {
            *count += 1;
            deliver(cluster, node, account, *count);
        }
        let answers = |node: usize| {
            println!("{upgraded} nodes are upgraded; node {node} reads {account}");
            let (ids, messages) = by_pop3(cluster, node, account, *count);
            let imap = by_imap(cluster, node, account, &messages);
            json!([ids, messages, imap, by_jmap(cluster, node, account, *count)])
        };
        let first = answers(0);
        for node in 1..NODES {
            assert_eq!(answers(node), first);
        }
    }
}

#[test]
#[ignore = "long: tests/upgrade.sh, with the binary of an earlier release"]
fn every_node_serves_every_account_in_each_mix_of_releases() {
    require(&["curl"]);
    run_binary(Some(env::var_os("MAILNODE_OLD_BINARY").expect("MAILNODE_OLD_BINARY names it").into()));
    let mut cluster = Cluster::start_with(NODES, Shape { relays: false }, &[]);
    // A new account goes to the emptiest shard, so every shard gets one.
    for number in 0..SHARDS {
        cluster.add_account(&format!("user{number}@example.org"));
    }
    cluster.wait_until("the shards are spread evenly", PATIENCE, || {
        lacked_shards(&cluster).is_some_and(|lacked| lacked.iter().all(|shards| shards.len() == SHARDS / NODES))
    });
    let mut inboxes = Inboxes::new();
    use_every_node(&cluster, &mut inboxes, 0);

    run_binary(None);
    for node in 0..NODES {
        cluster.kill(node);
        cluster.restart(node);
        use_every_node(&cluster, &mut inboxes, node + 1);
    }
    cluster.finish();
}
