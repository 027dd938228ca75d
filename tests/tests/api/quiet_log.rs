//! Real mail and the ordinary mistakes of clients cause no warnings.

use super::site::{ANN, Site};
use serde_json::json;
use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpStream};
use tests::real_mail::real_mail;

/// Without those about the machine that runs the test.
fn warnings(site: Site) -> Vec<String> {
    let is_warning = |line: &&str| matches!(line.split_whitespace().nth(1), Some("WARN" | "ERROR"));
    let is_of_machine = |line: &str| line.contains("running as root") || line.contains("open file limit is low");
    site.node.stop().1.lines().filter(is_warning).filter(|line| !is_of_machine(line)).map(str::to_owned).collect()
}

#[test]
fn delivering_searching_and_reading_real_mail_causes_no_warning() {
    // Naming the default level changes nothing.
    let site = Site::start("", &[("MAILNODE_LOG", "info")]);
    let misplaced = b"Content-Type: text/html\r\n\r\n<table><b>text<tr><p>more</table>\r\n".to_vec();
    for message in real_mail(10).into_iter().map(|mail| mail.bytes).chain([misplaced]) {
        site.smtp("smtp").deliver("bob@example.net", &[ANN], &message).unwrap();
    }
    let mut imap = site.imap();
    for command in ["SELECT INBOX", "SEARCH TEXT invoice", "THREAD REFERENCES UTF-8 ALL", "FETCH 1:* (BODY PREVIEW)"] {
        imap.ok(command).unwrap();
    }
    let mut position = 0;
    while let Some(ids) = site.jmap("Email/query", json!({ "position": position, "limit": 20 }))["ids"].as_array()
        && !ids.is_empty()
    {
        site.jmap("SearchSnippet/get", json!({ "emailIds": ids, "filter": { "text": "the" } }));
        for id in ids {
            site.web.at_root(&format!("GET /message/{}/{}", site.account, id.as_str().unwrap()), "").ok();
        }
        position += ids.len();
    }
    assert!(position > 30, "{position}");
    assert_eq!(warnings(site), [""; 0]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mistakes_of_clients_cause_no_warning_and_the_hourly_limit_causes_one() {
    let site = Site::start("--recipients-per-hour 2", &[]);
    // A client that cancels its TLS handshake, and one that is set up for the wrong port.
    for bytes in [&b"\x15\x03\x03\x00\x02\x01\x64"[..], b"EHLO laptop\r\n"] {
        for service in ["imaps", "submissions", "https", "imap"] {
            let mut socket = TcpStream::connect(site.node.address(service)).unwrap();
            socket.write_all(bytes).unwrap();
            // The node may reset the connection.
            let _ = socket.shutdown(Shutdown::Write).and_then(|()| socket.read_to_end(&mut Vec::new()));
        }
    }
    site.imap().send(b"a APPEND INBOX {100000+}\r\nSubject: cut").unwrap();
    assert_eq!(site.web.at_root("POST /login", json!({ "name": ANN, "password": "mistyped" })).status / 100, 4);
    let mut smtp = site.smtp("submission");
    smtp.command(&format!("MAIL FROM:<{ANN}>")).unwrap().expect(250).unwrap();
    for number in 0..20 {
        smtp.command(&format!("RCPT TO:<u{number}@example.org>")).unwrap().expect(550).unwrap();
        let reply = smtp.command(&format!("RCPT TO:<u{number}@example.net>")).unwrap();
        assert_eq!(reply.text.contains("recipients-per-hour: 2"), number >= 2, "{}", reply.text);
    }
    smtp.command("DATA").unwrap().expect(354).unwrap();
    drop(smtp);
    let warnings = warnings(site);
    assert!(matches!(&warnings[..], [one] if one.contains("rate limit") && one.contains(ANN)), "{warnings:#?}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_log_cuts_a_command_with_many_addresses() {
    let site = Site::start("", &[("MAILNODE_LOG", "info")]);
    let members = String::from_iter((0..500).map(|number| format!(" u{number}@example.net")));
    super::run(&site.node, &format!("alias add all@example.org{members}"));
    let log = site.node.stop().1;
    let line = log.lines().find(|line| line.contains("alias add all@")).unwrap();
    assert!(line.len() < 1_000, "{line}");
}
