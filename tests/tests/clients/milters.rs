//! Real content filters: Debian's rspamd, and `libmilter.c`. Clients get public addresses by the PROXY protocol.

use super::jmap::{anonymous, ask, curl, parse};
use super::world::{PASSWORD, USER, World};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::json;
use std::io::Write;
use std::net::Ipv4Addr;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;
use tests::cluster::{PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::node::Node;
use tests::programs::{Program, Server, require, require_file};
use tests::rspamd::{GTUBE, Rspamd, SPAM};
use tests::sink::Sink;
use tokio::net::TcpSocket;
use tokio::runtime::Builder;

/// A client whose reverse name is confirmed, one that claims the same name, and one without any.
const NAMED: Ipv4Addr = Ipv4Addr::new(11, 0, 0, 1);
const FORGED: Ipv4Addr = Ipv4Addr::new(11, 0, 0, 2);
const NAMELESS: Ipv4Addr = Ipv4Addr::new(11, 0, 0, 3);
const BALANCER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);
const HOST: &str = "mx.sender.example";
const SENDER: &str = "bob@sender.example";

fn name_server() -> NameServer {
    let dns = NameServer::start();
    dns.host(HOST, NAMED);
    dns.reverse(NAMED, HOST);
    dns.reverse(FORGED, HOST);
    dns
}

struct Filtered {
    node: Node,
    _data: TempDir,
}

impl Filtered {
    fn start(dns: &NameServer, milter: &str) -> Filtered {
        let (data, dns) = (tempfile::tempdir().unwrap(), dns.address.to_string());
        let relay = Sink::start().unwrap().address.to_string();
        let flags = ["--dns", &dns, "--relay", &relay, "--milter", milter];
        let node = Node::start_with(
            data.path(),
            &[&flags[..], &["--proxy-protocol-from", &format!("{BALANCER}/32")]].concat(),
        )
        .unwrap();
        node.add_account(USER, PASSWORD);
        Filtered { node, _data: data }
    }

    fn smtp(&self, source: Ipv4Addr, helo: &str) -> Smtp {
        // The standard library cannot choose a source address.
        let connect = async {
            let socket = TcpSocket::new_v4()?;
            socket.bind((BALANCER, 0).into())?;
            socket.connect(self.node.address("smtp")).await?.into_std()
        };
        let mut stream = Builder::new_current_thread().enable_io().build().unwrap().block_on(connect).unwrap();
        stream.set_nonblocking(false).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream.write_all(format!("PROXY TCP4 {source} 127.0.0.1 40000 25\r\n").as_bytes()).unwrap();
        let mut smtp = Smtp::greeted(stream).unwrap();
        smtp.command(&format!("EHLO {helo}")).unwrap().expect(250).unwrap();
        smtp
    }

    /// The messages of a folder, once it has so many.
    fn messages(&self, folder: &str, count: usize) -> Vec<String> {
        let mut imap = Imap::connect(self.node.address("imap")).unwrap();
        imap.login(USER, PASSWORD).unwrap();
        let mut found = Vec::new();
        wait_until(&format!("{count} messages in {folder}"), PATIENCE, || {
            imap.ok(&format!("EXAMINE {folder}")).unwrap();
            found = imap.ok("UID FETCH 1:* BODY.PEEK[]").unwrap().untagged;
            found.len() >= count
        });
        assert_eq!(found.len(), count, "{folder}");
        assert!(!self.node.log().contains("milter failed"), "{}", self.node.log());
        found.into_iter().map(|message| String::from_utf8(message).unwrap()).collect()
    }
}

fn message(from: &str, fields: &str, text: &str) -> Vec<u8> {
    let usual = "Subject: Lunch\r\nDate: Tue, 22 Dec 2026 12:00:00 +0000\r\nMessage-ID: <1@sender.example>\r\n\
                 MIME-Version: 1.0\r\nContent-Type: text/plain";
    format!("{fields}From: Bob <{from}>\r\nTo: Ann <{USER}>\r\n{usual}\r\n\r\n{text}").into_bytes()
}

fn assert_fields(message: &str, fields: &[&str]) {
    for field in fields {
        assert!(message.contains(&format!("\r\n{field}\r\n")), "no {field} in {message}");
    }
}

#[test]
#[ignore = "needs rspamd"]
fn rspamd_sends_spam_to_junk_and_knows_the_name_of_the_client() {
    let dns = name_server();
    let rspamd = Rspamd::start(dns.address);
    let site = Filtered::start(&dns, &rspamd.address());
    let mut smtp = site.smtp(NAMED, HOST);
    let mut send = |fields: &str, text: &str| smtp.deliver(SENDER, &[USER], &message(SENDER, fields, text)).unwrap();
    assert_eq!(send("", GTUBE).code, 554);
    for (fields, text) in [("", SPAM), ("X-Spam: No\r\n", SPAM), ("", "At noon?")] {
        send(fields, text).expect(250).unwrap();
    }
    let ham = message(SENDER, "", "At noon?");
    site.smtp(FORGED, HOST).deliver(SENDER, &[USER], &ham).unwrap().expect(250).unwrap();
    let inbox = site.messages("INBOX", 2);
    assert!(inbox[0].contains("X-Spamd-Result: ") && !inbox[0].contains("HFILTER_HOSTNAME_UNKNOWN"), "{}", inbox[0]);
    assert!(inbox[1].contains("HFILTER_HOSTNAME_UNKNOWN"), "{}", inbox[1]);
    for spam in site.messages("Junk", 2) {
        // Where `spamtest` of Sieve looks.
        let (ours, senders) = spam.split_once("\r\nReceived: ").unwrap();
        assert!(ours.contains("\r\nX-Spam: Yes") && !senders.contains("X-Spam:"), "{spam}");
    }
}

/// Compiles and starts `libmilter.c`; gives the value for `--milter` too.
fn libmilter(home: &Path, steps: &str) -> (Server, String) {
    require_file("libmilter-dev", "/usr/include/libmilter/mfapi.h");
    require(&["cc"]);
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients/libmilter.c");
    Program::new("cc", home).args([source, "-o", "filter", "-lmilter", "-pthread"]).run().ok();
    let socket = home.join("filter.sock");
    let address = format!("unix:{}", socket.display());
    let mut command = Command::new(home.join("filter"));
    command.args([&address, steps]);
    let server = Server::start(command);
    wait_until("the filter listens", PATIENCE, || UnixStream::connect(&socket).is_ok());
    (server, address)
}

#[test]
#[ignore = "needs libmilter and cc"]
fn a_decision_of_libmilter_holds_for_its_message_or_its_session() {
    let home = tempfile::tempdir().unwrap();
    let (_filter, address) = libmilter(home.path(), "all");
    let site = Filtered::start(&name_server(), &address);
    let send = |smtp: &mut Smtp, from: &str, to: &[&str], text: &str| {
        smtp.deliver(from, to, &message(SENDER, "", text)).unwrap().expect(250).unwrap();
    };
    let mut smtp = site.smtp(NAMED, HOST);
    send(&mut smtp, SENDER, &["ann+accept@example.org", "ann+reject@example.org"], "unfiltered");
    send(&mut smtp, SENDER, &["ann+discard@example.org", USER], "lost");
    send(&mut smtp, "accept@sender.example", &[USER], "unfiltered");
    smtp.command("MAIL FROM:<reject@sender.example>").unwrap().expect(550).unwrap();
    smtp.command("MAIL FROM:<>").unwrap().expect(250).unwrap();
    assert_eq!(smtp.command("RCPT TO:<ann+reject@example.org>").unwrap().text, "5.7.1 100% unwanted");
    smtp.command("EHLO second.sender.example").unwrap().expect(250).unwrap();
    send(&mut smtp, SENDER, &[USER], "seen");
    let mut smtp = site.smtp(NAMED, "accept.example");
    (0..2).for_each(|_| send(&mut smtp, "reject@sender.example", &[USER], "unfiltered"));
    send(&mut site.smtp(FORGED, "discard.example"), SENDER, &[USER], "seen");
    send(&mut site.smtp(NAMELESS, HOST), SENDER, &[USER], "seen");

    for outcome in ["discarded by a milter: mail from", "550 5.7.1 100% unwanted"] {
        wait_until(outcome, PATIENCE, || {
            String::from_utf8_lossy(&site.node.cli(&["trace", USER]).stdout).contains(outcome)
        });
    }

    let (seen, others): (Vec<_>, Vec<_>) =
        site.messages("INBOX", 7).into_iter().partition(|one| one.contains("X-Host"));
    assert!(others.len() == 4 && others.iter().all(|one| one.contains("\r\nunfiltered")), "{others:?}");
    assert_fields(&seen[0], &["X-Host: mx.sender.example", "X-Helo: second.sender.example"]);
    assert_fields(&seen[1], &["X-Host: [11.0.0.2]", "X-Macro: _=mx.sender.example [11.0.0.2] (may be forged)"]);
    assert_fields(&seen[2], &["X-Host: [11.0.0.3]", "X-Macro: {client_name}=unknown", "X-Macro: {auth_type}=none"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn libmilter_gets_the_macros_of_steps_that_it_skips() {
    let home = tempfile::tempdir().unwrap();
    let (_filter, address) = libmilter(home.path(), "end");
    let site = Filtered::start(&name_server(), &address);
    let mut smtp = Smtp::connect(site.node.address("submission")).unwrap();
    smtp.command("EHLO laptop.example.org").unwrap().expect(250).unwrap();
    let plain = STANDARD.encode(format!("\0{USER}\0{PASSWORD}"));
    smtp.command(&format!("AUTH PLAIN {plain}")).unwrap().expect(235).unwrap();
    for count in 1..=2 {
        let reply = smtp.deliver(USER, &[USER], &message(USER, "", "A note")).unwrap().expect(250).unwrap();
        let id = format!("i={}", reply.text.rsplit(' ').next().unwrap());
        let macros = [
            &id,
            "j=mail.example.org",
            "_=localhost [127.0.0.1]",
            "{daemon_name}=ORIGINATING",
            "{auth_type}=PLAIN",
            "{auth_authen}=ann@example.org",
            "{mail_addr}=ann@example.org",
            "{rcpt_addr}=ann@example.org",
        ];
        let delivered = site.messages("INBOX", count).pop().unwrap();
        macros.iter().for_each(|value| assert_fields(&delivered, &[&format!("X-Macro: {value}")]));
    }
}

#[test]
#[ignore = "needs libmilter, curl, python3 and cc"]
fn mail_by_jmap_passes_libmilter_and_its_quarantine_outlasts_a_release_of_all() {
    let home = tempfile::tempdir().unwrap();
    let (filter, address) = libmilter(home.path(), "all");
    let (dns, relay) = (name_server(), Sink::start().unwrap());
    let flags = ["--milter", &address, "--dns", &dns.address.to_string(), "--relay", &relay.address.to_string()];
    let world = World::start_with(&["curl"], &flags);
    let session = parse(&curl(&world, "/jmap/session").run().ok());
    let account = &session["primaryAccounts"]["urn:ietf:params:jmap:mail"];
    let query = json!([["Mailbox/query", { "accountId": account, "filter": { "role": "drafts" } }, "m"]]);
    let drafts = ask(&world, "--http2", query)[0]["ids"][0].as_str().unwrap().to_owned();
    // Why it is not sent, if so.
    let send = |to: &str| {
        let email = json!({
            "mailboxIds": { &drafts: true }, "from": [{ "email": USER }], "to": [{ "email": to }],
            "textBody": [{ "partId": "1" }], "bodyValues": { "1": { "value": "original" } },
        });
        let submission = json!({ "identityId": "own", "emailId": "#e" });
        let calls = json!([
            ["Email/set", { "accountId": account, "create": { "e": email } }, "e"],
            ["EmailSubmission/set", { "accountId": account, "create": { "s": submission } }, "s"],
        ]);
        let set = ask(&world, "--http2", calls)[1].clone();
        let error = &set["notCreated"]["s"];
        assert!(set["created"]["s"].is_object() || error["type"] == "forbiddenToSend", "{set}");
        error["description"].as_str().unwrap_or_default().to_owned()
    };
    let inbox = |count: usize| {
        let mut imap = Imap::connect(world.address("imap")).unwrap();
        imap.login(USER, PASSWORD).unwrap();
        wait_until("the inbox fills", PATIENCE, || imap.ok("EXAMINE INBOX").unwrap().exists() == Some(count as u64));
        String::from_utf8(imap.ok(&format!("FETCH {count} BODY.PEEK[]")).unwrap().untagged.concat()).unwrap()
    };

    assert_eq!(send("reject@example.net"), "550 5.7.1 <reject@example.net>: 100% unwanted");
    assert!(send("defer@example.net").starts_with("451 4.7.1"));
    for to in ["discard@example.net", "ann+virus@example.org", "clean@example.net"] {
        assert_eq!(send(to), "", "{to}");
    }
    let cleaned = inbox(1);
    assert_fields(&cleaned, &["X-Macro: {auth_authen}=ann@example.org", "X-Macro: {auth_type}=HTTP", "\r\ncleaned"]);
    assert!(!cleaned.contains("original"), "{cleaned}");
    let trace = || world.cli(&["trace", USER]);
    for step in ["100% unwanted", "discarded by a milter", "changed by a milter: body and envelope"] {
        wait_until(step, PATIENCE, || trace().contains(step));
    }

    for selection in [&["--all"][..], &["--from", USER]] {
        let said = world.node.cli(&[&["queue", "release"], selection].concat());
        assert_eq!(said.stdout, b"0 of 0 messages\n");
        assert!(said.stderr.starts_with(b"skipped 1 quarantined message"));
    }
    let token = world.cli(&["api-token", "create", "release", "--role", "admin"]);
    let release = ["--oauth2-bearer", token.trim(), "--json", r#"{"action":"release","all":true}"#];
    assert_eq!(parse(&anonymous(&world, "/api/v1/queue-changes").args(release).run().ok())["count"], 0);
    assert_eq!(parse(&world.cli(&["queue", "list", "--held", "--json"]))[0]["quarantined"], true);
    world.cli(&["queue", "release", "--all", "--include-quarantined"]);
    assert!(inbox(2).contains("\r\n\r\noriginal"));

    drop(filter);
    assert!(send(USER).starts_with("451 4.7.1 The content filter is unavailable"));
}
