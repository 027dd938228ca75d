//! An administrator's daily commands, each by what becomes of mail afterwards.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use std::io::Write;
use std::net::TcpStream;
use tests::cluster::{PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::node::Node;
use tests::programs::require;
use tests::sink::Sink;

const PASSWORD: &str = "wind over water";

struct Office {
    node: Node,
    relay: Sink,
    dns: NameServer,
    _directory: tempfile::TempDir,
}

/// `ann@` is short for `ann@example.org`.
fn full(word: &str) -> String {
    if word.ends_with('@') { format!("{word}example.org") } else { word.to_owned() }
}

impl Office {
    fn start(flags: &[&str]) -> Office {
        let (directory, relay, dns) = (tempfile::tempdir().unwrap(), Sink::start().unwrap(), NameServer::start());
        let usual = format!(
            "--ephemeral-ports --bind 127.0.0.1 --hostname mail.example.org --relay {} --dns {}",
            relay.address, dns.address
        );
        let flags: Vec<_> = usual.split(' ').chain(flags.iter().copied()).collect();
        let mut node = Node::spawn(&directory.path().join("data"), &flags).unwrap();
        node.ready().unwrap();
        ["ann@", "bob@"].iter().for_each(|user| node.add_account(&full(user), PASSWORD));
        Office { node, relay, dns, _directory: directory }
    }

    #[track_caller]
    fn exits(&self, code: i32, command: &str) -> String {
        let words: Vec<_> = command.split(' ').map(full).collect();
        let output = self.node.cli(&words.iter().map(String::as_str).collect::<Vec<_>>());
        let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(code), "{command}: {said}");
        said
    }

    #[track_caller]
    fn run(&self, command: &str) -> String {
        self.exits(0, command)
    }

    fn receive(&self, from: &str, to: &str) -> u16 {
        send(Smtp::connect(self.node.address("smtp")).unwrap(), None, from, to)
    }

    fn submit(&self, user: &str, from: &str, to: &str) -> u16 {
        send(Smtp::connect(self.node.address("submission")).unwrap(), Some(user), from, to)
    }

    #[track_caller]
    fn has(&self, user: &str, folder: &str, count: u64) -> Imap {
        let mut imap = Imap::connect(self.node.address("imap")).unwrap();
        imap.login(&full(user), PASSWORD).unwrap();
        let mut exists = || imap.ok(&format!("EXAMINE {folder}")).unwrap().exists().unwrap();
        wait_until(&format!("mail of {user}"), PATIENCE, || exists() >= count);
        assert_eq!(exists(), count);
        imap
    }

    fn relayed(&self, to: &str, count: usize) {
        let seen = || self.relay.counts().recipients.iter().filter(|line| line.to_lowercase().contains(to)).count();
        wait_until(&format!("mail to {to}"), PATIENCE, || seen() == count);
    }

    /// Queues a message for later. The sender's INBOX gets the original.
    fn schedule(&self, user: &str, to: &[&str]) {
        self.send_after(3600, user, to);
    }

    fn send_after(&self, seconds: u32, user: &str, to: &[&str]) {
        self.receive(user, user);
        let email = self.jmap(user, "Email/query", json!({}))["ids"][0].take();
        let from = json!({ "email": full(user), "parameters": { "HOLDFOR": seconds.to_string() } });
        let to = Vec::from_iter(to.iter().map(|to| json!({ "email": full(to) })));
        let later = json!({ "emailId": email, "identityId": "own", "envelope": { "mailFrom": from, "rcptTo": to } });
        self.jmap(user, "EmailSubmission/set", json!({ "create": { "s": later } }));
    }

    fn queued(&self, filter: &str) -> Vec<String> {
        let queue: Vec<Value> = serde_json::from_str(&self.run(&format!("queue list --json {filter}"))).unwrap();
        queue.iter().map(|item| item["id"].as_str().unwrap().to_owned()).collect()
    }

    fn jmap(&self, user: &str, method: &str, arguments: Value) -> Value {
        self.node.jmap((&full(user), PASSWORD), method, arguments)
    }
}

/// The code of the first refusal, or 250.
fn send(mut smtp: Smtp, user: Option<&str>, from: &str, to: &str) -> u16 {
    let (from, to) = (full(from), full(to));
    smtp.command("EHLO client.example.net").unwrap();
    let login = user.map(|user| format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{}\0{PASSWORD}", full(user)))));
    let message = format!("From: {from}\r\nTo: {to}\r\nSubject: Lunch\r\n\r\nAt noon?\r\n.");
    let lines =
        login.into_iter().chain([format!("MAIL FROM:<{from}>"), format!("RCPT TO:<{to}>"), "DATA".into(), message]);
    lines.map(|line| smtp.command(&line).unwrap().code).find(|code| *code >= 400).unwrap_or(250)
}

#[test]
#[ignore = "needs curl"]
fn a_renamed_account_keeps_its_mail_its_lists_and_its_signature() {
    require(&["curl"]);
    let office = Office::start(&[]);
    office.run("domain alias example.com example.org");
    office.run("alias add all@ ann@example.com bob@");
    office.has("ann@", "INBOX", 0).ok("SETACL Archive anyone lr").unwrap();
    let mut bob = office.has("bob@", "INBOX", 0);
    bob.ok("SUBSCRIBE \"Other Users/ann@example.org/Archive\"").unwrap();
    office.receive("eve@example.net", "ann@");
    office.jmap("ann@", "Identity/set", json!({ "update": { "own": { "name": "Lee", "textSignature": "Bye" } } }));
    assert!(office.exits(1, "account rename ann@ all@").contains("already exists"));
    assert!(office.run("account rename Ann@ berg@").contains("also updated: all@example.org"));
    office.run("account rename ann@ berg@");
    office.run("account name berg@ Bérg");
    let own = &office.jmap("berg@", "Identity/get", json!({}))["list"][0];
    assert_eq!([&own["email"], &own["name"], &own["textSignature"]], ["berg@example.org", "Bérg", "Bye"]);
    assert_eq!(office.submit("ann@", "ann@", "bob@"), 535);
    assert_eq!(office.submit("berg@", "ann@", "ann+Archive@"), 250);
    office.has("berg@", "Archive", 1);
    assert_eq!(office.run("alias remove ann@"), "");
    office.receive("eve@example.net", "all@");
    office.has("berg@", "INBOX", 2);
    let subscribed = bob.ok("LSUB \"\" *").unwrap().text();
    assert!(subscribed.contains("/berg@example.org/Archive") && !subscribed.contains("/ann@"), "{subscribed}");
    assert!(office.run("account rename berg@ bob@example.com").contains("no longer goes to bob@example.org"));
}

#[test]
#[ignore = "needs curl"]
fn queued_mail_goes_to_its_account_and_not_to_the_next_holder_of_the_address() {
    require(&["curl"]);
    let office = Office::start(&[]);
    office.node.add_account(&full("cyd@"), PASSWORD);
    office.schedule("ann@", &["bob@", "cyd+Archive@"]);
    office.run("account remove bob@");
    office.run("account rename cyd@ lee@");
    office.run("alias remove cyd@");
    ["bob@", "cyd@"].iter().for_each(|user| office.node.add_account(&full(user), PASSWORD));
    assert_eq!(office.queued("--to cyd+Archive@"), Vec::<String>::new());
    office.run(&format!("queue retry {}", office.queued("--to lee+Archive@")[0]));
    office.has("lee@", "Archive", 1);
    let bounce = office.has("ann@", "INBOX", 2).ok("FETCH 2 BODY[]").unwrap().text();
    assert!(bounce.contains("rfc822; bob@example.org") && bounce.contains("5.1.1"), "{bounce}");
    office.has("bob@", "INBOX", 0);
    office.has("cyd@", "Archive", 0);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_bounce_goes_to_the_senders_account_and_not_to_the_next_holder_of_the_address() {
    require(&["curl"]);
    let office = Office::start(&[]);
    office.node.add_account(&full("gone@"), PASSWORD);
    office.schedule("ann@", &["gone@"]);
    // Too soon to count as scheduled, which a removal would cancel.
    office.send_after(60, "bob@", &["gone@"]);
    office.run("account remove gone@");
    office.run("account remove bob@");
    office.run("account rename ann@ lee@");
    office.run("alias remove ann@");
    ["ann@", "bob@"].iter().for_each(|user| office.node.add_account(&full(user), PASSWORD));
    for id in office.queued("--to gone@") {
        office.run(&format!("queue retry {id}"));
    }
    let bounce = office.has("lee@", "INBOX", 2).ok("FETCH 2 BODY[]").unwrap().text();
    assert!(bounce.contains("rfc822; gone@example.org"), "{bounce}");
    wait_until("the removed sender's is held", PATIENCE, || office.queued("--held").len() == 1);
    office.run(&format!("queue release {}", office.queued("--held")[0]));
    wait_until("the queue is empty", PATIENCE, || office.queued("--to example.org").is_empty());
    office.has("ann@", "INBOX", 0);
    office.has("bob@", "INBOX", 0);
}

#[test]
#[ignore = "needs curl"]
fn removing_an_account_cancels_its_scheduled_mail() {
    require(&["curl"]);
    let office = Office::start(&[]);
    office.schedule("ann@", &["eve@example.net", "bob@"]);
    let destroyed = office.jmap("ann@", "EmailSubmission/query", json!({}))["ids"].take();
    assert_eq!(office.jmap("ann@", "EmailSubmission/set", json!({ "destroy": destroyed }))["destroyed"], destroyed);
    office.schedule("ann@", &["ida@example.net"]);
    office.schedule("bob@", &["zoe@example.com"]);
    office.run("account remove ann@");
    office.run("undelete ann@");
    assert_eq!(["example.net", "bob@", "example.com"].map(|to| office.queued(&format!("--to {to}")).len()), [0, 0, 1]);
    office.node.cli_with_input(&["account", "password", &full("ann@"), "--password-stdin"], PASSWORD);
    let drafts = office.jmap("ann@", "Email/query", json!({ "filter": { "hasKeyword": "$draft" } }));
    assert_eq!(drafts["ids"].as_array().unwrap().len(), 1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn undelete_does_not_send_a_scheduled_message_after_all() {
    require(&["curl"]);
    let office = Office::start(&[]);
    office.schedule("ann@", &["eve@example.net"]);
    let emails = office.jmap("ann@", "Email/query", json!({}))["ids"].take();
    office.jmap("ann@", "Email/set", json!({ "destroy": emails }));
    office.run("undelete ann@");
    office.has("ann@", "INBOX", 1);
    assert_eq!(office.jmap("ann@", "EmailSubmission/get", json!({}))["list"][0]["undoStatus"], "canceled");
    office.run(&format!("queue retry {}", office.queued("--to example.net")[0]));
    wait_until("the queue is empty", PATIENCE, || office.queued("--to example.net").is_empty());
    assert_eq!(office.relay.counts().recipients, Vec::<String>::new());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_deleted_scheduled_message_is_cancelled_when_its_submission_is_destroyed() {
    require(&["curl"]);
    let office = Office::start(&[]);
    office.schedule("ann@", &["ida@example.net"]);
    office.run(&format!("queue remove {} --yes", office.queued("--from ann@")[0]));
    office.schedule("ann@", &["eve@example.net", "bob@"]);
    let mut imap = office.has("ann@", "INBOX", 2);
    imap.ok("SELECT INBOX").unwrap();
    imap.ok("MOVE 1:2 Trash").unwrap();
    assert_eq!(office.queued("--from ann@").len(), 2);
    let ids = office.jmap("ann@", "EmailSubmission/query", json!({}))["ids"].take();
    let answer = office.jmap("ann@", "EmailSubmission/set", json!({ "destroy": ids }));
    assert_eq!(answer["destroyed"].as_array().map(Vec::len), Some(2), "{answer}");
    assert_eq!(office.queued("--from ann@").len(), 0);
    let drafts = office.jmap("ann@", "Email/query", json!({ "filter": { "hasKeyword": "$draft" } }));
    assert_eq!(drafts["ids"].as_array().unwrap().len(), 1);
}

#[test]
#[ignore = "needs curl"]
fn a_leaver_sends_nothing_more_and_a_colleague_gets_the_mailbox() {
    require(&["curl"]);
    let office = Office::start(&[]);
    ["eve@example.net", "ida@example.net"].iter().for_each(|to| office.schedule("ann@", &[to]));
    let mut sieve = TcpStream::connect(office.node.address("managesieve")).unwrap();
    let login = STANDARD.encode(format!("\0{}\0{PASSWORD}", full("ann@")));
    let script = "redirect \"ann@home.example\";";
    let put = format!("PUTSCRIPT \"home\" {{{}+}}\r\n{script}", script.len());
    write!(sieve, "AUTHENTICATE \"PLAIN\" \"{login}\"\r\n{put}\r\nSETACTIVE \"home\"\r\n").unwrap();
    let scripts = || serde_json::from_str::<Value>(&office.run("sieve list ann@ --json")).unwrap()[0].take();
    wait_until("the script is active", PATIENCE, || office.run("sieve list ann@").contains(" active"));
    assert_eq!(scripts()["outside_targets"], json!(["ann@home.example"]));
    assert_eq!(office.run("sieve show ann@"), script);
    office.run("app-password add ann@ phone");

    let leave = "account leave ann@ --hand-to bob@ --reply Gone";
    office.exits(1, "account leave ann@ --hand-to ann@");
    let plan = office.run(&format!("{leave} --dry-run"));
    for step in ["disable the account", "remove 1 app password", "ann@home.example", "with bob@example.org", "reply"] {
        assert!(plan.contains(step), "{step}: {plan}");
    }
    assert_eq!(office.run(leave), plan.replace("This would:", "Done:").replace("would change:", "has changed:"));
    assert!(office.run(leave).starts_with("Nothing is left to do."));
    assert_eq!(scripts()["active"], false);
    assert_eq!(office.receive("joe@example.net", "ann@"), 250);
    office.relayed("joe@example.net", 1);
    let inbox = "\"Other Users/ann@example.org/INBOX\"";
    office.has("bob@", inbox, 3);
    office.run("account leave ann@ --take-from bob@");
    assert!(office.has("bob@", "INBOX", 0).ok(&format!("EXAMINE {inbox}")).is_err());

    for id in office.queued("--from ann@") {
        office.run(&format!("queue retry {id}"));
    }
    wait_until("both are held", PATIENCE, || office.queued("--held").len() == 2);
    office.run("queue release --all");
    office.run(&format!("queue release {}", office.queued("--held --to ida@example.net")[0]));
    office.relayed("ida@example.net", 1);
    let release = format!("queue release {}", office.queued("--held --to eve@example.net")[0]);
    assert!(office.run("account enable ann@").contains(&release));
    office.run("account remove ann@");
    wait_until("the other is cancelled", PATIENCE, || office.queued("--from ann@").is_empty());
    assert_eq!(office.relay.counts().recipients.len(), 2);
}

#[test]
fn an_archive_keeps_its_junk_from_its_first_copy_on() {
    let office = Office::start(&[]);
    office.run("route add archive-to:ann@example.org=bob@example.org");
    office.receive("eve@example.net", "ann@");
    wait_until("the choice is recorded", PATIENCE, || {
        office.run("account retention bob@").lines().any(|line| line.starts_with("Junk") && line.contains("never"))
    });
}

#[test]
fn an_archive_account_is_not_forwarded_unasked() {
    let office = Office::start(&[]);
    office.run("route add archive-to:ann@example.org=bob@example.org");
    let refusal = office.exits(1, "account forward bob@ eve@example.net --no-copy");
    assert!(refusal.contains("archive-to:ann@example.org"), "{refusal}");
    assert!(office.run("account forward bob@ eve@example.net").contains("also gets the copies"));
    office.run("account forward ann@ eve@example.net --no-copy");

    // Copies of her own mail make her no archive.
    office.run("route add archive-from:ann@example.org=ann@example.org");
    let route = "route add archive-from:bob@example.org=ann@example.org";
    assert!(office.exits(1, route).contains("is forwarded to eve@example.net"));
    office.run(&format!("{route} --yes"));
    office.run("route add archive-to:bob@example.org=ann@example.org");
}

#[test]
fn mail_that_is_queued_for_a_new_domain_waits_for_its_address() {
    let office = Office::start(&[]);
    office.run("settings set queue-retry-first 1");
    office.run("route add new.example=127.0.0.1:9");
    assert_eq!(office.submit("bob@", "bob@", "carl@new.example"), 250);
    office.run("domain add new.example");
    office.run("route remove new.example --yes");
    wait_until("it waits", PATIENCE, || office.run("queue list --json").contains("no such user yet"));

    let id = office.queued("--to new.example").remove(0);
    office.run("alias add carl@new.example ann@");
    // The queue's own attempt may come first.
    office.node.cli(&["queue", "retry", &id]);
    office.has("ann@", "INBOX", 1);
}

#[test]
#[ignore = "needs curl"]
fn queued_mail_does_not_end_unannounced() {
    let office = Office::start(&[]);
    office.schedule("ann@", &["eve@example.net"]);
    office.run("route add other.example=discard");
    for command in ["route add example.net=discard", "settings set route eve@example.net=discard"] {
        assert!(office.exits(1, command).contains("would be discarded or bounced: 1"), "{command}");
    }
    office.run("route add example.net=discard eve@example.net=mx");
    assert!(office.exits(1, "route remove eve@example.net").contains("would be discarded or bounced: 1"));
    office.run("route remove eve@example.net --yes");
    assert!(office.run("account remove ann@").contains("cancel 1 scheduled message"));

    office.run("settings set queue-retry-first 1");
    office.run("route add example.org=127.0.0.1:9");
    assert_eq!(office.submit("bob@", "bob@", "Carl@"), 250);
    assert!(office.exits(1, "route remove example.org").contains("would be discarded or bounced: 1"));
    office.run("route remove example.org --yes");
    wait_until("it has bounced", PATIENCE, || office.queued("--to example.org").is_empty());

    office.run("route add down.example=127.0.0.1:9");
    assert_eq!(office.submit("bob@", "bob@", "eve@down.example"), 250);
    office.run("settings set queue-expiry 1d");
    wait_until("its retries have made the message a second old", PATIENCE, || {
        let queue: Value = serde_json::from_str(&office.run("queue list --json --to down.example")).unwrap();
        queue[0]["attempts"].as_u64() >= Some(3)
    });
    assert!(office.exits(1, "settings set queue-expiry 1s").contains("would be discarded or bounced: 1"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_deleted_message_that_was_scheduled_in_anothers_name_is_cancelled() {
    require(&["curl"]);
    let office = Office::start(&[]);
    office.run("account send-as add ann@ bob@");
    office.receive("bob@", "ann@");
    let email = office.jmap("ann@", "Email/query", json!({}))["ids"][0].take();
    let from = json!({ "email": full("bob@"), "parameters": { "HOLDFOR": "3600" } });
    let envelope = json!({ "mailFrom": from, "rcptTo": [{ "email": "eve@example.net" }] });
    let later = json!({ "emailId": email, "identityId": "own", "envelope": envelope });
    office.jmap("ann@", "EmailSubmission/set", json!({ "create": { "s": later } }));
    office.jmap("ann@", "Email/set", json!({ "destroy": [email] }));
    office.run(&format!("queue retry {}", office.queued("--to example.net")[0]));
    wait_until("the queue is empty", PATIENCE, || office.queued("--to example.net").is_empty());
    assert_eq!(office.relay.counts().recipients, Vec::<String>::new());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn queued_mail_follows_an_undeleted_account_and_a_redirection_to_the_next_holder() {
    require(&["curl"]);
    let office = Office::start(&[]);
    ["cyd@", "dee@"].iter().for_each(|user| office.node.add_account(&full(user), PASSWORD));
    office.schedule("ann@", &["bob@", "cyd@", "dee@"]);
    office.run("account remove bob@");
    office.run("undelete bob@");
    assert!(
        office
            .node
            .cli_with_input(&["account", "password", &full("bob@"), "--password-stdin"], PASSWORD)
            .status
            .success()
    );
    office.run("account remove cyd@");
    office.node.add_account(&full("cyd@"), PASSWORD);
    office.run("account rename dee@ lee@");
    let id = &office.queued("--to bob@")[0];
    office.run(&format!("queue redirect {id} cyd@ cyd@"));
    office.run(&format!("queue redirect {id} lee@ lee+Archive@"));
    office.run(&format!("queue retry {id}"));
    office.has("bob@", "INBOX", 1);
    office.has("cyd@", "INBOX", 1);
    office.has("lee@", "Archive", 1);
}

#[test]
fn forwarding_and_the_vacation_reply() {
    let office = Office::start(&[]);
    office.run("account forward ann@ bob@ home@example.net");
    office.receive("eve@example.net", "ann@");
    assert!(office.run("account forward ann@ home@example.net --no-copy").contains("replaced: bob@example.org home@"));
    office.receive("eve@example.net", "ann@");
    office.relayed("home@example.net", 2);
    office.has("ann@", "INBOX", 1);
    office.run("account forward ann@ bob@ --no-copy");
    assert_eq!(
        [office.submit("bob@", "ann@", "x@example.net"), office.submit("ann@", "ann@", "x@example.net")],
        [553, 250]
    );
    assert!(office.run("account show ann@").contains("bob@example.org (no copy)"));

    assert!(office.exits(1, "account vacation ann@ --text Away --until 2020-01-01").contains("in the future"));
    assert!(
        office.run("account vacation ann@ --text Sailing --subject Away --until 2099-01-01").contains("without a copy")
    );
    assert!(office.run("account vacation ann@ --until 2099-02-02T00:00:00Z").contains("2099-02-02"));
    office.run("account forward ann@ --off");
    office.has("bob@", "INBOX", 1);
    office.submit("bob@", "bob@", "ann@");
    let reply = office.has("bob@", "INBOX", 2).ok("FETCH 2 BODY[]").unwrap().text();
    assert!(reply.contains("Subject: Away") && reply.contains("Sailing"), "{reply}");
    office.run("account vacation ann@ --off");
    let shown: Value = serde_json::from_str(&office.run("account vacation ann@ --json")).unwrap();
    assert_eq!((&shown["enabled"], &shown["text"]), (&json!(false), &json!("Sailing")));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn odd_targets_are_refused_named_or_delivered() {
    let office = Office::start(&[]);
    for targets in ["a@example.net,b@example.net", "mailto:a@example.net"] {
        assert!(office.exits(1, &format!("account forward ann@ {targets}")).contains("one plain address"));
    }
    office.run("catch-all example.org bob@");
    assert!(office.run("alias add odd@ a..b@example.net tpyo@").contains("the catch-all gets its mail"));
    office.receive("eve@example.net", "odd@");
    office.relayed("a..b", 1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_command_without_effect_says_so() {
    let office = Office::start(&[]);
    office.run("domain alias example.com example.org");
    office.run("catch-all example.org bob@");
    office.run("alias add me@ ann@");
    for (command, warning) in [
        ("alias add *@ ann@", "mailnode catch-all example.org"),
        ("alias add shop-*@ ann@", "not a wildcard"),
        ("catch-all example.com --off", "mailnode catch-all example.org --off"),
        ("account forward ann@ me@", "nothing is forwarded"),
        ("settings set route example.org=127.0.0.1:9 example.net=127.0.0.1:9", "in force for example.org"),
        ("domain add example.net", "split delivery is in force for example.net"),
    ] {
        let said = office.run(command);
        assert!(said.contains(warning) && said.matches("warning:").count() == 1, "{command}: {said}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_catch_all_does_not_join_a_closed_list() {
    let office = Office::start(&[]);
    office.node.add_account(&full("cleo@"), PASSWORD);
    office.run("catch-all example.org cleo@");
    office.run("alias add hr@ ann@ bob@");
    office.run("alias senders hr@ members bob@");
    office.run("account send-as add ann@ bob@");
    let said = office.run("account remove bob@ --yes");
    assert!(said.contains("the send-as grants of ann@example.org"), "{said}");
    let tries = [("cleo@", "hr@"), ("bob@", "hr@"), ("hr@", "ann@")];
    assert_eq!(tries.map(|(from, to)| office.submit("cleo@", from, to)), [550, 550, 553]);
    assert_eq!(office.submit("ann@", "ann@", "hr+Archive@"), 250);
    office.has("ann@", "Archive", 1);
    office.has("cleo@", "Archive", 0);
    office.has("cleo@", "INBOX", 0);
}

#[test]
fn members_and_senders_of_a_list() {
    let office = Office::start(&[]);
    assert!(office.run("alias add team@ anne@ bob@").contains("anne@example.org leads nowhere"));
    assert!(office.run("alias list").contains("lead nowhere: anne@example.org"));
    assert_eq!(office.run("alias add team@ ann@ --replace"), "replaced: anne@example.org bob@example.org\n");
    assert!(office.exits(1, "alias member remove team@ ann@").contains("at least one member"));
    office.run("alias member add team@ bob@ Pat@example.net Sam@example.net");
    assert!(office.exits(1, "alias member remove team@ bob@ eve@").contains("eve@example.org is not a member"));
    office.run("alias member remove team@ bob@ sam@example.net");
    office.run("alias add everyone@ team@");
    office.run("alias add board@ bob@");
    for (senders, expected) in [
        ("members", [250, 550, 250, 550, 550]),
        ("accounts", [250, 250, 550, 550, 550]),
        ("board@ @example.net", [550, 250, 250, 250, 550]),
        ("anyone", [250; 5]),
    ] {
        office.run(&format!("alias senders team@ {senders}"));
        let [ann, bob] = ["ann@", "bob@"].map(|user| office.submit(user, user, "team+x@"));
        let [pat, sam, forged] =
            ["pat@example.net", "sam@example.net", "ann@"].map(|from| office.receive(from, "everyone@"));
        assert_eq!([ann, bob, pat, sam, forged], expected, "{senders}");
    }
    office.has("ann@", "INBOX", 12);
    office.has("bob@", "INBOX", 0);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_restricted_list_refuses_a_member_that_fails_spf() {
    let office = Office::start(&["--proxy-protocol-from", "127.0.0.0/8"]);
    office.dns.text("example.net", "v=spf1 ip4:11.0.0.7 ~all");
    office.run("alias add team@ ann@ pat@example.net");
    office.run("alias senders team@ members");
    for (host, to, expected) in [(7, "team@", 250), (8, "team@", 550), (8, "ann@", 250)] {
        let mut stream = TcpStream::connect(office.node.address("smtp")).unwrap();
        stream.write_all(format!("PROXY TCP4 11.0.0.{host} 127.0.0.1 40000 25\r\n").as_bytes()).unwrap();
        assert_eq!(send(Smtp::greeted(stream).unwrap(), None, "pat@example.net", to), expected, "{host} {to}");
    }
}

#[test]
fn a_domain_alias_has_the_addresses_of_its_domain_and_abuse_reaches_the_administrator() {
    let office = Office::start(&[]);
    office.exits(1, "domain alias example.com exmaple.org");
    assert!(!office.run("domain list").contains("example.com"));
    office.run("domain alias example.com example.org");
    assert_eq!(office.submit("bob@", "bob@example.com", "ann@example.com"), 250);
    assert_eq!(office.receive("eve@example.net", "nobody@example.com"), 550);
    office.run("account forward admin@ ann@");
    assert_eq!(office.receive("eve@example.net", "Abuse@example.com"), 250);
    office.has("ann@", "INBOX", 2);
    office.run("settings set alert-to postmaster@");
    office.run("alert test");
    office.has("ann@", "INBOX", 3);
    office.run("alias add postmaster@ bob@");
    office.receive("eve@example.net", "abuse@");
    office.has("bob@", "INBOX", 1);
    office.run("domain alias example.com --off");
    assert_eq!(office.receive("eve@example.net", "ann@example.com"), 550);
}
