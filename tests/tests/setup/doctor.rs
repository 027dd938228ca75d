//! The findings of `doctor` without a running node, and the checks of setup that need one.

use super::{Machine, assert_has, between};
use serde_json::Value;
use tests::knot::Knot;
use tests::programs::free_address;
use tests::sink::Sink;

/// One line for each finding.
#[track_caller]
fn doctor(machine: &Machine, flags: &str, code: i32) -> String {
    let output = machine.run(&format!("mailnode --hostname mail.example.org {flags} doctor --json"), code);
    let lines = serde_json::from_str::<Vec<Value>>(&output).unwrap().into_iter().map(|finding| {
        assert_eq!(finding["severity"] == "ok", finding["remedy"] == "", "{finding}");
        ["severity", "check", "text"].map(|name| finding[name].as_str().unwrap()).join(" ") + "\n"
    });
    lines.collect()
}

#[test]
#[ignore = "needs knot"]
fn each_finding_says_what_to_do() {
    let (knot, refusing) = (Knot::start(), Knot::start_at(free_address(), "other.example."));
    let (machine, sink) = (Machine::new(&knot), Sink::start().unwrap());
    let blank = ["problem address", "skipped outgoing", "skipped block-list", "skipped clock", "ok ports", "inodes"];
    assert_has(&doctor(&machine, "", 1), &blank);
    assert_has(&doctor(&machine, &format!("--dns {}", refusing.address), 1), &["problem resolver"]);

    // These addresses are only looked up, never connected to.
    knot.add(
        "mail.example.org. A 192.0.2.7\nmail.example.org. AAAA 2001:db8::7\n\
         7.2.0.192.in-addr.arpa. PTR mail.example.org.\n\
         2.0.0.127.clean.example. A 127.0.0.2\n*.refusing.example. A 127.255.255.254\n*.sold.example. A 127.0.0.2\n\
         2.0.0.127.strict.example. A 127.0.0.2\n7.2.0.192.strict.example. A 127.0.0.4\n\
         7.2.0.192.strict.example. TXT \"spam trap\"",
    );
    machine.install("timedatectl", "echo no");
    let lists = "--check-dnsbl clean.example,refusing.example,sold.example,strict.example";
    let expected = [
        "192.0.2.7, and this machine seems to be behind NAT",
        "2001:db8::7, but this node has no address of that family",
        "ok reverse-dns 192.0.2.7",
        "problem reverse-dns 2001:db8::7",
        "ok block-list 192.0.2.7 is not on clean.example",
        "skipped block-list refusing.example does not serve",
        "skipped block-list sold.example does not serve",
        "problem block-list 192.0.2.7 is on strict.example (spam trap)",
        "problem outgoing",
        "warning clock",
        "warning resolver returns no valid DNSSEC",
    ];
    assert_has(&doctor(&machine, &format!("{lists} --dane --check-smtp 127.0.0.1:9"), 1), &expected);
    let ipv4_only = format!("--source-address 0.0.0.0 --check-smtp {}", sink.address);
    assert_has(&doctor(&machine, &ipv4_only, 0), &["ok outgoing", "warning node no node is running"]);
    assert_has(&doctor(&machine, &format!("{lists} --relay {}", sink.address), 0), &["reached the relay"]);
    assert!(!machine.path("data").exists());
}

#[test]
#[ignore = "needs knot"]
fn a_running_node_fails_the_checks_of_its_ports_records_and_certificate() {
    let knot = Knot::start();
    let machine = Machine::new(&knot);
    let _pop3 = std::net::TcpListener::bind((machine.address, 21_110)).unwrap();
    // Its CA refuses connections.
    let mut setup = machine.start("mailnode setup --hostname mail.example.org --account ann");
    let text = setup.until("Waiting for these records");

    let findings = doctor(&machine, "", 1);
    let expected = ["pop3 is not listening", "is not on port 25", "problem records missing", "warning certificate"];
    assert_has(&findings, &expected);
    assert!(!findings.contains("ok ports") && !findings.contains("ok certificate"), "{findings}");

    knot.add(between(&text, ";; Needed", ";; Recommended"));
    assert!(!setup.until("To retry at once").contains("Log in at"));
}
