//! A site whose port 25 is closed sets up a relay, and publishes an SPF record that covers it.

use super::{Machine, assert_has};
use std::fs;
use tests::knot::Knot;
use tests::sink::Sink;

#[test]
#[ignore = "needs knot"]
fn setup_stores_a_relay_and_the_records_cover_it() {
    let knot = Knot::start();
    let (machine, sink) = (Machine::new(&knot), Sink::start().unwrap());
    fs::write(machine.path("login"), "ann\nsecret\n").unwrap();
    let setup = "mailnode setup --hostname mail.example.org --no-acme --no-wait --relay";
    assert_has(&machine.run(&format!("{setup} ses"), 2), &["email-smtp.REGION.amazonaws.com"]);
    assert_has(&machine.run(&format!("{setup} {} --relay-spf all", sink.address), 2), &["one SPF term"]);
    assert!(!machine.path("data").exists());

    let mut node = machine.start(&format!("{setup} {} --relay-login login", sink.address));
    let relay = format!("the relay {}", sink.address);
    assert_has(&node.until("The node runs until"), &[&format!("goes through {relay}"), &format!("{relay} fails it")]);

    assert_has(&node.text(), &[&format!("{relay} accepts the login")]);

    fs::write(machine.path("wrong"), "ann\nwrong\n").unwrap();
    machine.run("mailnode settings set relay-login wrong", 0);
    let checked = machine.run("mailnode doctor", 1);
    assert!(checked.contains("535 5.7.8 wrong password") && !checked.contains("accepts the login"), "{checked}");

    let said = machine.run(&format!("mailnode settings set relay-provider {}=microsoft365", sink.address), 0);
    assert_has(&said, &["the relay is Microsoft 365"]);
    let records = machine.run("mailnode dns example.org", 0);
    assert!(records.contains(" include:spf.protection.outlook.com -all") && !records.contains("fails it"), "{records}");
    assert_has(&machine.run("mailnode queue limits --json", 0), &["\"per_minute\": 30"]);

    // The login was meant for the first relay.
    let second = Sink::start().unwrap();
    machine.run(&format!("{setup} {} --relay-spf spf.example.net", second.address), 0);
    assert!(!machine.run("mailnode settings export", 0).contains("\nrelay-login"));
    assert_has(&machine.run("mailnode dns example.org", 0), &[" include:spf.example.net -all"]);
}
