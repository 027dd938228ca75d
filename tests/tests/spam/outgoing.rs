//! Holding the outgoing mail of accounts that send spam or collect bounces.

use super::{ANN, BOB, GTUBE, message};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};
use tests::name_server::NameServer;
use tests::programs::{Program, require};
use tests::sink::Sink;

const FAR: &str = "far@example.net";

struct Senders {
    cluster: Cluster,
    relay: Sink,
    _dns: NameServer,
}

impl Senders {
    fn start(nodes: usize) -> Senders {
        let (relay, dns) = (Sink::start().unwrap(), NameServer::start());
        let flags = ["--relay", &relay.address.to_string(), "--dns", &dns.address.to_string()];
        let site = Senders { cluster: Cluster::start_with(nodes, Shape { relays: false }, &flags), relay, _dns: dns };
        site.cluster.add_account(ANN);
        site.cluster.add_account(BOB);
        site
    }

    fn run(&self, command: &str) -> Value {
        let json = (command.starts_with("spam") || command == "queue list").then_some("--json");
        let output = self.cluster.cli(0, &command.split(' ').chain(json).collect::<Vec<_>>());
        assert!(output.status.success(), "{command}: {}", String::from_utf8_lossy(&output.stderr));
        serde_json::from_slice(&output.stdout).unwrap_or_default()
    }

    /// With the null sender, so that only the login identifies the account.
    fn submit(&self, node: usize, account: &str, to: &[&str], text: &str) {
        let mut smtp = Smtp::connect(self.cluster.address(node, "submission")).unwrap();
        smtp.command("EHLO client.example").unwrap();
        let login = BASE64_STANDARD.encode(format!("\0{account}\0{PASSWORD}"));
        smtp.command(&format!("AUTH PLAIN {login}")).unwrap().expect(235).unwrap();
        smtp.deliver("", to, message(account, "news", text).as_bytes()).unwrap().expect(250).unwrap();
    }

    fn mail_list(&self, account: &str, valid: usize, invalid: usize) {
        let name = |number| if number < valid { "reader" } else { "no-such-user" };
        let to: Vec<_> = (0..valid + invalid).map(|number| format!("{}{number}@example.net", name(number))).collect();
        self.submit(0, account, &to.iter().map(String::as_str).collect::<Vec<_>>(), "Minutes of the meeting");
    }

    /// Waits until the relay has taken `sent` messages in all, and the queue has only `held` messages on hold.
    fn settle(&self, sent: usize, held: usize) {
        self.cluster.wait_until(&format!("{sent} messages are sent and {held} held"), PATIENCE, || {
            let queue = self.run("queue list");
            let queue = queue.as_array().unwrap();
            self.relay.counts().taken == sent && queue.len() == held && queue.iter().all(|item| item["held"] == true)
        });
    }

    fn wait_for_hold(&self, cause: &str) {
        let held = self.cluster.wait_for("an account is held", PATIENCE, || self.run("spam held").get(0).cloned());
        assert!(held["account"] == ANN && held["reason"] == cause, "{held}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn spam_spread_over_nodes_is_held_on_all_until_a_release() {
    let site = Senders::start(3);
    for sent in 1..=4 {
        site.submit(sent % 3, ANN, &[FAR], GTUBE);
        site.settle(sent, 0);
    }
    assert_eq!(site.run("spam held"), json!([]));
    site.submit(2, ANN, &[FAR], GTUBE);
    site.wait_for_hold("spam");
    (0..3).for_each(|node| site.submit(node, ANN, &[FAR, BOB], "Lunch?"));
    site.submit(1, BOB, &[FAR], "Not held");
    site.settle(5, 4);
    assert_eq!(site.cluster.count(0, BOB, "INBOX").unwrap(), 3);
    let notices = || site.cluster.count(0, ANN, "INBOX").unwrap();
    site.cluster.wait_until("the owner is notified", PATIENCE, || notices() > 0);
    site.run("queue release --all");
    site.run("queue release --to example.net");
    site.settle(5, 4);
    let status = String::from_utf8(site.cluster.cli(0, &["status"]).stdout).unwrap();
    assert!(status.contains(&format!("the outgoing mail of {ANN} is held")), "{status}");

    assert_eq!(site.run(&format!("spam release {ANN}"))["messages"], 4);
    site.settle(9, 0);
    (0..3).for_each(|node| site.submit(node, ANN, &[FAR], GTUBE));
    site.settle(12, 0);
    assert_eq!(notices(), 1);
    assert_eq!(site.run("spam held"), json!([]));
    site.cluster.finish();
}

#[test]
fn a_hold_for_bounces_survives_a_restart_and_raises_an_alert() {
    let mut site = Senders::start(1);
    site.mail_list(BOB, 75, 25);
    // Refusals of the server's address do not count.
    let listed: Vec<_> = (0..25).map(|number| format!("listed-host{number}@example.net")).collect();
    site.submit(0, BOB, &listed.iter().map(String::as_str).collect::<Vec<_>>(), "Agenda");
    // The same addresses count once.
    (0..2).for_each(|_| site.mail_list(ANN, 0, 19));
    site.settle(1, 0);
    assert_eq!(site.run("spam held"), json!([]));
    site.submit(0, ANN, &["no-such-user@example.net"], "One more");
    site.wait_for_hold("bounces");
    site.settle(1, 0);

    site.cluster.kill(0);
    site.cluster.restart(0);
    site.run(&format!("settings set alert-to {BOB}"));
    site.run("settings set alert-delay 1s");
    site.mail_list(ANN, 1, 30);
    let mut imap = site.cluster.imap(0, BOB).unwrap();
    site.cluster.wait_for("the alert arrives", PATIENCE, || {
        imap.ok("EXAMINE INBOX").unwrap();
        imap.ok("SEARCH BODY \"20 of 39 recipients\"").unwrap().number_after("SEARCH")
    });
    site.settle(1, 1);

    site.run(&format!("spam release {ANN}"));
    site.settle(2, 0);
    site.mail_list(ANN, 1, 0);
    site.settle(3, 0);
    site.cluster.finish();
}

#[test]
#[ignore = "long: .ci/full runs it"]
fn forwarded_mail_with_a_forged_sender_does_not_count() {
    let site = Senders::start(1);
    site.run("alias add old@example.org no-such-user@example.net");
    let mut smtp = site.cluster.smtp(0).unwrap();
    for _ in 0..20 {
        let forged = message(ANN, "forged", "Hello");
        smtp.deliver(ANN, &["old@example.org"], forged.as_bytes()).unwrap().expect(250).unwrap();
    }
    site.settle(0, 0);
    assert_eq!(site.cluster.count(0, ANN, "INBOX").unwrap(), 20);
    site.submit(0, ANN, &[FAR], "Still sent");
    site.settle(1, 0);
    site.cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn scheduled_jmap_mail_is_held_and_can_be_discarded() {
    require(&["curl"]);
    let (site, home) = (Senders::start(1), tempfile::tempdir().unwrap());
    site.cluster.imap(0, ANN).unwrap().append("Sent", "", message(ANN, "offer", GTUBE).as_bytes()).unwrap();
    let curl = |path: &str, more: &[&str]| -> Value {
        let (url, user) =
            (format!("https://{}/jmap/{path}", site.cluster.address(0, "https")), format!("{ANN}:{PASSWORD}"));
        let curl = Program::new("curl", home.path()).args(["-sSk", "--noproxy", "*", "-u", &user, &url]).args(more);
        serde_json::from_str(&curl.run().ok()).unwrap()
    };
    let session = curl("session", &[]);
    let call = |method: &str, mut arguments: Value| {
        let using = ["core", "mail", "submission"].map(|name| format!("urn:ietf:params:jmap:{name}"));
        arguments["accountId"] = session["primaryAccounts"][&using[1]].clone();
        let request = json!({ "using": using, "methodCalls": [[method, arguments, "0"]] }).to_string();
        curl("api", &["--json", &request])["methodResponses"][0][1].take()
    };
    let email = call("Email/query", json!({}))["ids"][0].take();
    let send = |to: &str, parameters: Value| {
        let envelope = json!({ "mailFrom": { "email": ANN, "parameters": parameters }, "rcptTo": [{ "email": to }] });
        let submission = json!({ "emailId": email, "identityId": "own", "envelope": envelope });
        let result = call("EmailSubmission/set", json!({ "create": { "new": submission } }));
        assert!(result["created"]["new"].is_object(), "{result}");
    };
    (0..4).for_each(|_| send(FAR, Value::Null));
    site.settle(4, 0);
    (0..2).for_each(|_| send(FAR, json!({ "HOLDFOR": "1" })));
    site.settle(4, 2);

    site.run(&format!("queue release {}", site.run("queue list")[0]["id"].as_str().unwrap()));
    site.settle(5, 1);
    for to in [FAR, BOB] {
        send(to, json!({ "HOLDFOR": "86400" }));
    }
    assert_eq!(site.run(&format!("spam release {ANN} --discard --yes"))["messages"], 2);
    let left = site.run("queue list");
    assert!(left[0]["recipients"][0]["address"] == BOB && left[1].is_null(), "{left}");
    assert_eq!((site.relay.counts().taken, site.run("spam held")), (5, json!([])));
    site.cluster.finish();
}

#[test]
#[ignore = "long: .ci/full runs it"]
fn held_mail_outlasts_the_setting_and_the_account() {
    let site = Senders::start(1);
    site.mail_list(ANN, 0, 20);
    site.wait_for_hold("bounces");
    site.submit(0, ANN, &[FAR], &"Too large for a row\r\n".repeat(4_000));
    site.settle(0, 1);
    site.run("settings set spam-hold-outgoing false");
    site.submit(0, ANN, &[FAR], GTUBE);
    site.settle(1, 1);
    site.run(&format!("account remove {ANN} --yes"));
    assert_eq!(site.run("spam held"), json!([]));
    site.run(&format!("queue release {}", site.run("queue list")[0]["id"].as_str().unwrap()));
    site.settle(2, 0);
    site.cluster.finish();
}
