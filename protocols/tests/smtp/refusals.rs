//! The machine reports each refusal once, with its envelope, however the input is cut.

use super::driver::{Driver, config};
use protocols_smtp::server::{Refusal, Server, Service, Tls};

const ENVELOPE: &str = "MAIL FROM:<a@b.org>\nRCPT TO:<full@c.org>\nRCPT TO:<d@c.org>\n";
const LEAVES: fn(&mut Server) = Server::handle_end_of_input;

#[track_caller]
fn assert_refusals(service: Service, input: &str, end: fn(&mut Server), expected: &[&str]) {
    let hello = if service == Service::Lmtp { "LHLO" } else { "EHLO" };
    for size in [1, usize::MAX] {
        let mut driver = Driver::new(config(service, Tls::Absent));
        driver.feed(format!("{hello} a\n{input}").replace('\n', "\r\n").as_bytes(), size);
        end(&mut driver.server);
        driver.pump();
        let line = |Refusal { stage, sender, recipients, reply }| {
            format!("{stage:?} {} {sender}>{}", reply.code(), recipients.join(","))
        };
        assert_eq!(Vec::from_iter(driver.refusals.into_iter().map(line)), expected);
    }
}

#[test]
fn commands_that_follow_a_refusal_cause_no_other() {
    let input =
        "MAIL FROM:<spam@b.org>\nRCPT TO:<d@c.org>\nDATA\nmail from:<>\nRCPT TO:<unknown@c.org>\nBDAT 0 LAST\nFOO\n";
    assert_refusals(Service::Mx, input, LEAVES, &["Sender 550 spam@b.org>", "Recipient 550 >unknown@c.org"]);
    let chunks = format!("{ENVELOPE}BDAT 650\n{}BDAT 0 LAST\n", "Received: x\n".repeat(50));
    assert_refusals(Service::Lmtp, &chunks, LEAVES, &["Message 554 a@b.org>full@c.org,d@c.org"]);
}

#[test]
fn lmtp_refuses_a_message_for_single_recipients() {
    let input = format!("{ENVELOPE}DATA\n\n.\n").repeat(2);
    assert_refusals(Service::Lmtp, &input, Server::timeout, &["Message 452 a@b.org>full@c.org"; 2]);
    assert_refusals(Service::Mx, &input, Server::timeout, &["Message 452 a@b.org>full@c.org,d@c.org"; 2]);
}

#[test]
fn a_message_that_ends_with_the_connection_is_reported_if_the_server_refused_it() {
    for rest in ["", "DATA\nSubject"] {
        let input = format!("{ENVELOPE}{rest}");
        assert_refusals(Service::Mx, &input, Server::timeout, &["Message 421 a@b.org>full@c.org,d@c.org"]);
        assert_refusals(Service::Mx, &input, LEAVES, &[]);
    }
    for end in ["", ".\n"] {
        let input = format!("{ENVELOPE}DATA\n\n{}{end}", "too much\n".repeat(11_000));
        assert_refusals(Service::Mx, &input, LEAVES, &["Message 552 a@b.org>full@c.org,d@c.org"]);
    }
}
