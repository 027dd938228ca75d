//! Runs every command of the guide's first page as it is written there.

use super::{Machine, Running, assert_has, between};
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::knot::Knot;
use tests::node::Node;
use tests::pebble::{Options, Pebble};
use tests::programs::Program;

const GUIDE: &str = include_str!("../../../docs/guide/first-domain.md");

/// Pastes the records once, and waits for the end of the setup.
fn paste(setup: &mut Running, knot: &Knot) -> String {
    let text = setup.until("Waiting for these records");
    let records = between(&text, ";; Needed", ";; End");
    for rest in records.split("; Replaces ").skip(1) {
        knot.remove(&format!("{} IN TXT", between(rest, "\n", " ")));
    }
    knot.add(records);
    setup.until("Log in at")
}

/// Submits over verified TLS, and returns the message as another provider has stored it.
fn send(machine: &Machine, host: &str, password: &str, pebble: &Pebble, provider: &Node) -> String {
    let curl = Program::new("curl", machine.home.path())
        .args(["-sS", "--noproxy", "*", "--cacert", &pebble.root_file, &format!("smtps://{host}:21465")])
        .args([
            "--resolve",
            &format!("{host}:21465:{}", machine.address),
            "--user",
            &format!("ann@example.org:{password}"),
        ])
        .args(["--mail-from", "ann@example.org", "--mail-rcpt", "bob@example.net", "-T", "-"]);
    curl.input(format!("From: ann@example.org\r\nSubject: by {host}\r\n\r\nHello\r\n")).run().ok();
    let mut imap = clients::imap::Imap::connect_patiently(provider.address("imap"), PATIENCE).unwrap();
    imap.login("bob@example.net", PASSWORD).unwrap();
    let mut message = String::new();
    wait_until("the message arrives", PATIENCE, || {
        imap.ok("EXAMINE INBOX").unwrap();
        message = imap.ok("UID FETCH * BODY.PEEK[]").unwrap().text();
        message.contains(&format!("Subject: by {host}"))
    });
    message
}

/// Verifies a fetched message with dkimpy, against the records that setup has printed.
fn assert_signed(fetched: &str, printed: &str) {
    let python = crate::clients::dkimpy::python();
    let texts = printed.lines().filter_map(|line| line.split_once(" IN TXT "));
    let records =
        serde_json::Value::from_iter(texts.map(|(name, text)| (name, text.trim_matches('"').replace("\" \"", ""))));
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients/dkimpy_verify.py");
    let verify = Program::new(python, &std::env::temp_dir()).args([script, &records.to_string(), "/dev/stdin"]);
    assert_eq!(verify.input(between(fetched, "}\r\n", "\r\n)")).run().ok(), "2 of 2\n");
}

#[test]
#[ignore = "needs knot, pebble, dkimpy and curl"]
fn the_first_page_leads_to_signed_mail_over_trusted_tls_on_two_nodes() {
    let knot = Knot::start();
    let ports = Options { http_port: 21_080, tls_port: 21_443, ..Options::default() };
    let pebble = Pebble::start(knot.address, ports);
    let (elsewhere, dns) = (tempfile::tempdir().unwrap(), knot.address.to_string());
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--hostname", "mx.example.net", "--dns", &dns];
    let mut provider = Node::spawn(elsewhere.path(), &flags).unwrap();
    provider.ready().unwrap();
    provider.add_account("bob@example.net", PASSWORD);
    let [first, second] = [(); 2].map(|()| {
        let mut machine = Machine::new(&knot);
        machine.variables.extend([
            ("MAILNODE_ACME_DIRECTORY", pebble.directory.clone()),
            ("MAILNODE_ACME_CA", pebble.ca_file.clone()),
            ("MAILNODE_ROUTE", format!("example.net={}", provider.address("smtp"))),
            ("MAILNODE_CHECK_SMTP", provider.address("smtp").to_string()),
            ("SSL_CERT_FILE", pebble.root_file.clone()),
        ]);
        machine
    });
    let blocks = GUIDE.split("```sh\n").skip(1).map(|rest| Vec::from_iter(between(rest, "", "```").lines()));
    let [setup, checks, further] = &Vec::from_iter(blocks)[..] else { panic!("the guide has other steps") };
    let ([setup], [invite, join]) = (&setup[..], &further[..]) else { panic!("the guide needs more commands") };

    let mut node = first.start(setup);
    let text = paste(&mut node, &knot);
    assert_has(&text, &["has a trusted certificate", "https://mail.example.org:21443/"]);
    let password = between(&text, "only once: ", "\n");
    assert_signed(&send(&first, "mail.example.org", password, &pebble, &provider), &text);
    for line in checks {
        first.run(line, 0);
    }

    let invitation = first.run(invite, 0);
    let (address, token) = (between(&invitation, "--join ", " "), between(&invitation, "--token ", "\n"));
    let mut joined = second.start(&join.replace("ADDRESS", address).replace("TOKEN", token));
    assert_has(&paste(&mut joined, &knot), &["as one of 2 nodes"]);
    assert_signed(&send(&second, "mail2.example.org", password, &pebble, &provider), &text);
    assert!(!std::fs::read_to_string(second.path("data/setup.toml")).unwrap().contains(token));
}
