//! Wrong clocks erase no deleted mail, and hold up neither the queue nor a restore.

use super::*;
use chrono::{TimeDelta, Utc};
use clients::clock;
use clients::smtp::Smtp;
use serde_json::json;
use tests::cluster::{Cluster, Shape, wait_until};
use tests::programs::require;

const DAY_SECONDS: i64 = 86_400;
const SUSPENDED: &str = "expiry is suspended";
const RESUMED: &str = "expiry resumes";

/// A node whose relay is a closed port, with a backup, a deleted message and a deferred one.
struct Site {
    node: Node,
    shell: Shell,
}

impl Site {
    fn new() -> Site {
        let shell = Shell::new(None);
        let site = Site { node: start(&shell, 0), shell };
        site.node.add_account(ANN, PASSWORD);
        site.shell.run("live", &format!("alias add both@example.org {ANN} far@example.net")).ok();
        site.shell.run("live", "backup set target --key-file key").ok();
        site.deliver("before");
        expunge(&mut login(&site.node, ANN), "INBOX", "1");
        site.shell.save();
        site
    }

    fn deliver(&self, subject: &str) {
        let mut smtp = Smtp::connect_patiently(self.node.address("smtp"), PATIENCE).unwrap();
        smtp.command("EHLO example.net").unwrap();
        smtp.deliver("bob@example.net", &["both@example.org"], &letter(subject, 0)).unwrap().expect(250).unwrap();
        wait_until("all mail is deferred", PATIENCE, || self.queue().iter().all(|item| item["attempts"] != 0));
    }

    fn queue(&self) -> Vec<Value> {
        self.shell.json("live", "queue list").as_array().unwrap().clone()
    }

    /// The response to one call of Ann's.
    fn jmap(&self, method: &str, arguments: Value) -> Value {
        self.node.jmap((ANN, PASSWORD), method, arguments)
    }

    fn set_clock(&self, days: i64, logged: &str) {
        clock::set(&self.shell.path("clock"), days * DAY_SECONDS).unwrap();
        wait_until(logged, PATIENCE, || self.node.log().contains(logged));
    }

    /// Works under the wrong clock, corrects it, and looks for harm.
    fn assert_unharmed(&self) {
        self.deliver("during");
        self.shell.save();
        self.shell.fails("live", "backup prune", 1, "clock");
        self.set_clock(0, RESUMED);
        self.deliver("after");
        let moment = Utc::now().to_rfc3339();
        let tomorrow = (Utc::now() + TimeDelta::days(1)).to_rfc3339();
        let is_near = |time: &Value| time.as_str().unwrap() < tomorrow.as_str();
        wait_until("ordinary retries", PATIENCE, || self.queue().iter().all(|item| is_near(&item["next_attempt"])));
        let senders: Vec<Value> = self.queue().iter().map(|item| item["sender"].clone()).collect();
        assert_eq!(senders, ["bob@example.net"; 3], "nothing has bounced");
        assert_eq!(self.shell.json("live", &format!("undelete {ANN} --list")).as_array().unwrap().len(), 1);
        append(&mut login(&self.node, ANN), "INBOX", "", &letter("too-late", 0));
        assert!(self.shell.save() < tomorrow);
        assert!(is_near(&self.shell.json("live", "status")["backup"]["saved_until"]));
        let restore = format!("restore target --key-file key --at {moment}");
        assert_eq!(self.shell.json("restored", &restore)["messages"], 2);
    }
}

fn start(shell: &Shell, days_ahead: i64) -> Node {
    clock::set(&shell.path("clock"), days_ahead * DAY_SECONDS).unwrap();
    let environment = clock::environment(&shell.path("clock"));
    let environment = environment.each_ref().map(|(name, value)| (*name, value.as_str()));
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--hostname", "mail.example.org"];
    let mut node = Node::spawn_in(&shell.path("live"), &flags, &environment).unwrap();
    node.ready().unwrap();
    node
}

/// It cannot be told from a long stop, so the node writes wrong times.
#[test]
#[ignore = "long: .ci/full processes"]
fn a_single_node_starts_two_months_ahead() {
    let mut site = Site::new();
    site.node.kill();
    site.node = start(&site.shell, 60);
    site.assert_unharmed();
}

#[test]
#[ignore = "needs curl"]
fn scheduled_and_snoozed_mail_waits_after_a_long_stop() {
    require(&["curl"]);
    let shell = Shell::new(None);
    let mut site = Site { node: start(&shell, 0), shell };
    site.node.add_account(ANN, PASSWORD);
    append(&mut login(&site.node, ANN), "INBOX", "", format!("From: {ANN}\r\nSubject: later\r\n\r\nx\r\n").as_bytes());
    let email = site.jmap("Email/query", json!({}))["ids"][0].as_str().unwrap().to_owned();
    let submit = |site: &Site, to: &str, seconds: i64| {
        let from = json!({ "email": ANN, "parameters": { "HOLDFOR": seconds.to_string() } });
        let envelope = json!({ "mailFrom": from, "rcptTo": [{ "email": to }] });
        let create = json!({ "s": { "emailId": email, "identityId": "own", "envelope": envelope } });
        let created = site.jmap("EmailSubmission/set", json!({ "create": create }));
        assert!(created["created"]["s"].is_object(), "{created}");
    };
    let attempted = |site: &Site| site.queue().iter().filter(|item| item["attempts"] != 0).count();
    let snoozed = |site: &Site| login(&site.node, ANN).ok("EXAMINE Snoozed").unwrap().exists();
    submit(&site, "later@example.net", 10 * DAY_SECONDS);
    let folder = site.jmap("Mailbox/set", json!({ "create": { "s": { "name": "Snoozed" } } }))["created"]["s"].take();
    let until = (Utc::now() + TimeDelta::days(10)).format("%Y-%m-%dT%H:%M:%SZ").to_string();
    let snooze = json!({ "mailboxIds": { folder["id"].as_str().unwrap(): true }, "snoozed": { "until": until } });
    site.jmap("Email/set", json!({ "update": { &email: snooze } }));

    site.node.kill();
    site.node = start(&site.shell, 11);
    submit(&site, "soon@example.net", 2);
    wait_until("new mail leaves", PATIENCE, || attempted(&site) > 0);
    assert_eq!((attempted(&site), snoozed(&site)), (1, Some(1)));

    site.node.kill();
    fs::remove_file(site.shell.path("live/cluster/clock")).unwrap();
    site.node = start(&site.shell, 11);
    wait_until("both are due", PATIENCE, || (attempted(&site), snoozed(&site)) == (2, Some(0)));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_clock_of_a_single_node_jumps_a_year() {
    for days in [365, -365] {
        let site = Site::new();
        site.set_clock(days, SUSPENDED);
        site.assert_unharmed();
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn one_of_three_nodes_starts_years_ahead_and_works_by_the_time_of_the_others() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    cluster.add_account(ANN);
    assert_eq!(cluster.deliver(0, ANN, "before").unwrap().code, 250);
    expunge(&mut cluster.imap(0, ANN).unwrap(), "INBOX", "1");
    let wrong = cluster.leader_of(ANN);
    cluster.kill(wrong);
    cluster.set_clock(wrong, 2 * 365 * 24);
    cluster.restart(wrong);
    cluster.wait_whole();
    cluster.wait_until("it is outvoted", PATIENCE, || cluster.log(wrong).contains("ahead of the cluster's time"));
    assert_eq!(cluster.deliver(wrong, ANN, "during").unwrap().code, 250);
    let mut imap = cluster.imap(wrong, ANN).unwrap();
    imap.ok("EXAMINE INBOX").unwrap();
    let search = format!("SEARCH BEFORE {}", (Utc::now() + TimeDelta::days(2)).format("%d-%b-%Y"));
    assert_eq!(imap.ok(&search).unwrap().number_after("SEARCH"), Some(1));
    cluster.set_clock(wrong, 0);
    cluster.wait_until("it leads again", PATIENCE, || {
        cluster.log(wrong).contains(RESUMED) && cluster.led_by(0, wrong) > Some(0)
    });
    cluster.set_clock(wrong, 365 * 24);
    cluster.wait_until("it leads nothing after a jump", PATIENCE, || cluster.led_by(0, wrong) == Some(0));
    let deleted = cluster.cli(0, &["undelete", ANN, "--list", "--json"]).stdout;
    assert_eq!(serde_json::from_slice::<Vec<Value>>(&deleted).unwrap().len(), 1);
    cluster.finish();
}
