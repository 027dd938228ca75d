//! A cluster is saved to Garage under load while its leaders are killed. Then all nodes are lost, and clients that
//! have seen more than the backup meet the restored one.

use super::*;
use clients::smtp::Smtp;
use serde_json::json;
use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Mutex;
use tests::cluster::{Cluster, Shape, wait_until};
use tests::programs::require;

const USERS: [&str; 3] = [ANN, "bob@example.org", "cy@example.org"];

pub(super) fn deliver(node: SocketAddr, to: &[&str], subject: &str, bytes: usize) -> bool {
    let reply = Smtp::connect_patiently(node, PATIENCE).and_then(|mut smtp| {
        smtp.command("EHLO client.example.net")?;
        smtp.deliver("dan@example.net", to, &letter(subject, bytes))
    });
    reply.is_ok_and(|reply| reply.code == 250)
}

fn subjects_in(text: &str) -> Vec<String> {
    let mut subjects: Vec<String> =
        text.lines().filter_map(|line| Some(line.strip_prefix("Subject: ")?.into())).collect();
    subjects.sort();
    subjects
}

fn subjects(node: &Node, user: &str) -> Vec<String> {
    let mut imap = login(node, user);
    imap.ok("EXAMINE INBOX").unwrap();
    subjects_in(&imap.ok("UID FETCH 1:* BODY.PEEK[]").unwrap().text())
}

fn mbsync(shell: &Shell, node: &Node) -> Vec<String> {
    let configuration = format!(
        "IMAPStore far\nHost {}\nPort {}\nUser {ANN}\nPass \"{PASSWORD}\"\nSSLType None\nAuthMechs LOGIN\n\
         Timeout 90\n\nMaildirStore near\nInbox ./inbox\n\n\
         Channel all\nFar :far:\nNear :near:\nCreate Near\nExpunge Both\nSyncState *\n",
        node.address("imap").ip(),
        node.address("imap").port()
    );
    fs::write(shell.path("mbsyncrc"), configuration).unwrap();
    Program::new("mbsync", shell.home.path()).args(["-c", "mbsyncrc", "-a"]).run().ok();
    subjects_in(&files(&shell.path("inbox")).iter().map(|file| fs::read_to_string(file).unwrap()).collect::<String>())
}

pub(super) fn jmap(shell: &Shell, node: &Node, method: &str, mut arguments: Value) -> Value {
    let curl = |path: &str, more: &[&str]| -> Value {
        let (user, url) = (format!("{ANN}:{PASSWORD}"), format!("https://{}{path}", node.address("https")));
        let curl = Program::new("curl", shell.home.path()).args(["-fsSkL", "--noproxy", "*", "-u", &user, &url]);
        serde_json::from_str(&curl.args(more).run().ok()).unwrap()
    };
    let (session, using) = (curl("/.well-known/jmap", &[]), ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"]);
    arguments["accountId"] = session["primaryAccounts"][using[1]].clone();
    let request = json!({ "using": using, "methodCalls": [[method, arguments, "c"]] }).to_string();
    let api = session["apiUrl"].as_str().unwrap();
    curl(&api[api.find("/jmap").unwrap()..], &["--json", &request])["methodResponses"][0][1].clone()
}

/// Delivers until `faults` returns, every fourth message to all users; returns what was acknowledged before that.
fn under_load(
    cluster: &mut Cluster,
    faults: impl FnOnce(&mut Cluster, &dyn Fn()) -> String,
) -> Vec<(&'static str, String)> {
    let (nodes, acknowledged) = ([0, 1, 2].map(|node| cluster.address(node, "smtp")), &Mutex::new(Vec::new()));
    let saved_until = std::thread::scope(|scope| {
        let (_running, stopped) = std::sync::mpsc::channel::<()>();
        scope.spawn(move || {
            let pause = || stopped.recv_timeout(std::time::Duration::from_millis(100));
            for number in (0..).take_while(|_| pause() == Err(std::sync::mpsc::RecvTimeoutError::Timeout)) {
                let (to, subject) = (if number % 4 == 0 { &USERS[..] } else { &USERS[..1] }, format!("load-{number}"));
                if deliver(nodes[number % 3], to, &subject, number % 5 * 10_000) {
                    let at = chrono::Utc::now().to_rfc3339();
                    acknowledged.lock().unwrap().extend(to.iter().map(|user| (at.clone(), *user, subject.clone())));
                }
            }
        });
        faults(cluster, &|| {
            let before = acknowledged.lock().unwrap().len();
            wait_until("more mail is accepted", PATIENCE, || acknowledged.lock().unwrap().len() > before + 12);
        })
    });
    let acknowledged = std::mem::take(&mut *acknowledged.lock().unwrap());
    let saved = acknowledged.into_iter().filter(|(at, ..)| at[..23] < saved_until[..23]);
    saved.map(|(_, user, subject)| (user, subject)).collect()
}

#[test]
#[ignore = "needs mbsync, Garage and curl"]
fn all_nodes_are_lost_and_every_saved_message_returns() {
    require(&["mbsync", "curl"]);
    let s3 = S3::garage();
    let shell = Shell::new(Some(s3));
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &["--search-index", "false"]);
    USERS.iter().for_each(|user| cluster.add_account(user));
    shell.run(cluster.data(0), "alias add out@example.org far@example.net").ok();
    wait_until("a message is queued", PATIENCE, || {
        deliver(cluster.address(0, "smtp"), &["out@example.org"], "out", 50_000)
    });
    let saved = under_load(&mut cluster, |cluster, more_mail| {
        let now = |cluster: &Cluster, node| {
            let saved =
                || serde_json::from_str::<Value>(&shell.run(cluster.data(node), "backup now --json").stdout).ok();
            cluster.wait_for("a backup", PATIENCE, saved)["until"].as_str().unwrap().to_owned()
        };
        more_mail();
        shell.run(cluster.data(0), "backup set s3://mail --key-file key").ok();
        for _ in 0..2 {
            let leader = cluster.leader_of(ANN);
            cluster.kill(leader);
            more_mail();
            now(cluster, (leader + 1) % 3);
            cluster.restart(leader);
            more_mail();
        }
        now(cluster, 0)
    });
    let moment = chrono::Utc::now().to_rfc3339();
    wait_until("mail after the backup", PATIENCE, || deliver(cluster.address(0, "smtp"), &[ANN], "lost", 100));
    assert!(mbsync(&shell, cluster.node(0)).contains(&"lost".to_owned()));
    let state = jmap(&shell, cluster.node(0), "Email/get", json!({ "ids": [] }))["state"].clone();
    cluster.finish();

    shell.run("none", "backup verify s3://mail --key-file key").ok();
    assert!(shell.json("new", &format!("restore s3://mail --key-file key --at {moment}"))["held"].as_u64() > Some(0));
    let node = shell.start("new");
    let queue = || shell.json("new", "queue list").as_array().unwrap().clone();
    assert!(queue().iter().all(|message| message["held"] == true), "{:?}", queue());
    shell.run("new", "queue release --all --skip-quarantined").ok();
    wait_until("local mail has left the queue", PATIENCE, || {
        queue().iter().all(|message| message.to_string().contains("far@example.net"))
    });
    for user in USERS {
        let found = subjects(&node, user);
        let missing: Vec<_> = saved.iter().filter(|(to, subject)| *to == user && !found.contains(subject)).collect();
        assert!(missing.is_empty() && BTreeSet::from_iter(&found).len() == found.len(), "{missing:?} in {found:?}");
    }

    assert!(deliver(node.address("smtp"), &[ANN], "new", 100));
    let expected = subjects(&node, ANN);
    assert!(!expected.contains(&"lost".to_owned()));
    assert_eq!(mbsync(&shell, &node), expected);
    assert_eq!(jmap(&shell, &node, "Email/changes", json!({ "sinceState": state }))["type"], "cannotCalculateChanges");
    assert_eq!(jmap(&shell, &node, "Email/query", json!({ "calculateTotal": true }))["total"], expected.len());
}
