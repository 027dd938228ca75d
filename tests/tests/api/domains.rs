//! A domain that gets another name, and one that moves to another server.

use super::{Client, Server, run};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::dav::{Dav, calendar};
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::node::Node;

/// Standard error of a command that ends with `code`.
#[track_caller]
fn warned(node: &Node, command: &str, code: i32) -> String {
    let output = node.cli(&Vec::from_iter(command.split(' ')));
    assert_eq!(output.status.code(), Some(code), "{command}: {output:?}");
    String::from_utf8(output.stderr).unwrap()
}

fn login(node: &Node, user: &str) -> Option<Imap> {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(user, PASSWORD).is_ok().then_some(imap)
}

fn deliver(node: &Node, to: &str) {
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    let message = format!("From: far@example.net\r\nSubject: {to}\r\n\r\nx\r\n");
    smtp.deliver("far@example.net", &[to], message.as_bytes()).unwrap().expect(250).unwrap();
}

fn activate_script(node: &Node, user: &str, script: &str) {
    let mut sieve = TcpStream::connect(node.address("managesieve")).unwrap();
    let login = STANDARD.encode(format!("\0{user}\0{PASSWORD}"));
    let put = format!("PUTSCRIPT \"main\" {{{}+}}\r\n{script}", script.len());
    write!(sieve, "AUTHENTICATE \"PLAIN\" \"{login}\"\r\n{put}\r\nSETACTIVE \"main\"\r\nLOGOUT\r\n").unwrap();
    sieve.read_to_end(&mut Vec::new()).unwrap();
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "{part:?} is not in: {text}");
}

#[test]
fn a_renamed_domain_has_all_at_its_new_name_and_receives_at_both() {
    let Server { node, admin, .. } = &Server::start();
    for user in ["lea", "max", "kim", "vault"] {
        node.add_account(&format!("{user}@example.org"), PASSWORD);
    }
    for command in [
        "settings set spam-filter false",
        "alias add all@example.org lea@example.org kim@example.org",
        "catch-all example.org lea@example.org",
        "route add archive:example.org=vault@example.org",
        "domain tenant example.org firm",
        "account role max@example.org domain-admin --domain example.org",
        "account remove kim@example.org",
        "domain add example.com",
        "alias add all@example.com far@example.net",
    ] {
        run(node, command);
    }
    let token = Client::token(node, "firm --role domain-admin --domain example.org");
    login(node, "lea@example.org").unwrap().ok("SETACL INBOX max@example.org lr").unwrap();
    login(node, "max@example.org").unwrap().ok("SUBSCRIBE \"Other Users/lea@example.org/INBOX\"").unwrap();
    let meeting = |domain: &str, day: u8| {
        let text = format!(
            "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Test//EN\r\nBEGIN:VEVENT\r\nUID:a\r\n\
             DTSTART:2090010{day}T100000Z\r\nORGANIZER:mailto:lea@example.org\r\nATTENDEE:mailto:max@example.org\r\n\
             END:VEVENT\r\nEND:VCALENDAR\r\n"
        );
        let (lea, max) = (format!("lea@{domain}"), format!("max@{domain}"));
        let dav = |user: &str| Dav::login(node.address("https"), user, PASSWORD);
        dav(&lea).request("PUT", &format!("{}a.ics", calendar(&lea)), &[], text.as_bytes()).unwrap();
        let export = || String::from_utf8(dav(&max).request("GET", &calendar(&max), &[], b"").unwrap().body).unwrap();
        wait_until("Max has the meeting", PATIENCE, || export().contains(&format!("DTSTART:2090010{day}")));
    };
    meeting("example.org", 4);

    let state = || ["/domains", "/aliases", "/settings", "/removed-accounts"].map(|path| admin.get(path));
    let before = state();
    let refusal = warned(node, "domain rename example.org example.com", 1);
    assert!(refusal.contains("both all@example.org and all@example.com exist"), "{refusal}");
    assert_eq!(state(), before);
    run(node, "alias remove all@example.com");
    run(node, "domain remove example.com");

    let before = state();
    let planned =
        admin.call("POST /domains/example.org/rename", json!({ "name": "example.com", "dry_run": true })).ok();
    assert_eq!(state(), before);
    let done: Value = serde_json::from_str(&run(node, "domain rename example.org example.com --json")).unwrap();
    assert_eq!((&done["effects"], &done["accounts"]), (&planned["effects"], &json!(4)));
    let effects = done["effects"].as_array().unwrap();
    assert!(effects.iter().any(|it| it["subject"] == "all@example.com" && it["object"] == "lea@example.com"));
    assert!(effects.iter().all(|it| it["change"] == "begins"), "{effects:?}");
    assert!(effects.iter().any(|it| it["object"] == "domain-admin of example.com"), "{effects:?}");
    assert!(done["dns"].to_string().contains("._domainkey.example.com."), "{done}");

    let addresses = ["all@example.org", "all@example.com", "lea@example.org", "x@example.org", "x@example.com"];
    addresses.iter().for_each(|to| deliver(node, to));
    for user in ["lea", "vault@example.com"] {
        let mut imap = login(node, user).unwrap();
        imap.ok("EXAMINE INBOX").unwrap();
        let mut search = |to: &&str| imap.ok(&format!("SEARCH SUBJECT {to}")).unwrap().number_after("SEARCH").is_some();
        wait_until(&format!("{user} has all mail"), PATIENCE, || addresses.iter().all(&mut search));
    }
    assert!(login(node, "lea@example.org").is_none());
    let subscribed = login(node, "max@example.com").unwrap().ok("LSUB \"\" *").unwrap().text();
    assert!(subscribed.contains("lea@example.com/INBOX") && !subscribed.contains("example.org"), "{subscribed}");
    meeting("example.com", 5);
    assert_eq!(token.call("GET /accounts/lea@example.com", "").outcome(), "ok");
    assert_eq!(run(node, "domain list").lines().filter(|line| line.trim_end().ends_with("firm")).count(), 2);

    run(node, "undelete kim@example.com");
    assert_eq!(admin.get("/aliases?q=all")["items"][0]["targets"], json!(["lea@example.com", "kim@example.com"]));
    assert!(run(node, "domain rename example.org example.com").contains("0 accounts, 0 aliases\n"));
}

#[test]
fn a_customer_who_moves_away_stays_in_the_lists_of_others() {
    let Server { node, admin, .. } = &Server::start();
    run(node, "domain add gone.example");
    ["x@gone.example", "lea@example.org"].iter().for_each(|address| node.add_account(address, PASSWORD));
    run(node, "alias add info@gone.example x@gone.example");
    run(node, "alias add team@example.org lea@example.org x@gone.example info@gone.example");
    run(node, "alias add only@example.org x@gone.example");
    let targets =
        || ["team", "only"].map(|name| admin.get(&format!("/aliases?q={name}"))["items"][0]["targets"].clone());
    let before = targets();

    assert!(warned(node, "domain remove gone.example", 1).contains("--keep-references"));
    run(node, "account remove x@gone.example --keep-references");
    let warning = warned(node, "domain remove gone.example", 0);
    assert!(warning.contains("can undelete the removed account x@gone.example"), "{warning}");
    assert_eq!(targets(), before);
    deliver(node, "only@example.org");
    wait_until("the mail is queued for the other server", PATIENCE, || {
        run(node, "queue list").contains("x@gone.example")
    });
}

#[test]
fn giving_up_an_old_name_says_whose_mail_then_leaves() {
    let Server { node, admin, .. } = &Server::start();
    run(node, "domain add a.example");
    ["ann@a.example", "bob@a.example"].iter().for_each(|address| node.add_account(address, PASSWORD));
    activate_script(node, "ann@a.example", "redirect \"bob@a.example\";");
    run(node, "settings set report-address bob@a.example");

    let state = || ["/domains", "/domains/a.example/dkim"].map(|path| admin.get(path));
    let before = state();
    assert_has(&run(node, "domain alias b.example a.example --dry-run"), "bob@b.example now goes to bob@a.example");
    assert_eq!(state(), before);

    let script = "the script \"main\" of ann@b.example";
    for command in ["domain rename a.example b.example --dry-run", "domain rename a.example b.example"] {
        assert_has(&warned(node, command, 0), &format!("bob@a.example is still named by {script}"));
    }
    assert_has(&run(node, "domain show a.example"), script);
    run(node, "alias add team@b.example bob@a.example");

    let before = state();
    assert_has(&run(node, "domain alias a.example --off --dry-run"), "team@b.example is refused");
    let text = run(node, "domain remove a.example --dry-run");
    assert_has(&text, "mail for ann@b.example and team@b.example now goes to bob@a.example");
    let planned = admin.call("POST /domains/a.example/remove", json!({ "dry_run": true })).ok();
    assert_eq!(state(), before);

    let done: Value = serde_json::from_str(&run(node, "domain remove a.example --json")).unwrap();
    assert_eq!((&done["effects"], &done["warnings"]), (&planned["effects"], &planned["warnings"]));
    for part in ["the alias team@b.example", "of ann@b.example", "the setting report-address"] {
        assert_has(&done["warnings"].to_string(), part);
    }
    assert!(!run(node, "domain list").contains("a.example"));

    run(node, "account leave ann@b.example");
    assert_has(&warned(node, "account enable ann@b.example", 0), "no Sieve script is active (it has \"main\")");
}

#[test]
fn another_name_of_an_account_is_explained_where_it_is_taken_literally() {
    let Server { node, admin, .. } = &Server::start();
    ["yan@example.org", "quin@example.org", "kim@example.org"].iter().for_each(|name| node.add_account(name, PASSWORD));
    run(node, "domain alias c.example example.org");
    run(node, "account rename quin@example.org q@example.org");
    run(node, "alias add all@example.org quin@example.org yan@c.example");

    for command in ["account show yan@c.example", "account leave yan@c.example", "group add staff yan@c.example"] {
        assert_has(&warned(node, command, 1), "yan@c.example: no such account; this address leads to yan@example.org");
    }
    assert_has(&warned(node, "account remove quin@c.example", 1), "leads to q@example.org");
    let tenant = Client::token(node, "c --role domain-admin --domain c.example");
    let refusal = tenant.call("GET /accounts/yan@c.example", "").json().to_string();
    assert!(refusal.contains("no such account") && !refusal.contains("example.org"), "{refusal}");
    for (typed, listed) in [("yan@example.org", "yan@c.example"), ("q@example.org", "quin@example.org")] {
        let refusal = warned(node, &format!("alias member remove all@example.org {typed}"), 1);
        assert_has(&refusal, &format!("is a member as {listed}"));
    }

    run(node, "account remove kim@example.org");
    assert_has(&warned(node, "undelete kim@c.example", 1), "kim@example.org");
    run(node, "alias add kim@example.org yan@example.org");
    assert_has(&warned(node, "undelete kim@example.org", 1), "--into");

    let taken = "yan@c.example takes mail that would go to yan@example.org";
    assert_eq!(warned(node, "alias add yan@c.example yan@example.org", 0).matches(taken).count(), 0);
    assert_has(&warned(node, "alias add yan@c.example q@example.org --replace", 0), taken);
    run(node, "alias remove yan@c.example");
    assert_has(&warned(node, "account add yan@c.example --generate", 0), taken);
    let added = admin.call("POST /accounts", json!({ "address": "new@c.example" })).ok();
    assert_has(&added["warnings"].to_string(), "mail for new@example.org does not reach new@c.example");
}
