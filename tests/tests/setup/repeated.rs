//! Setup after an interruption, beside a node, under systemd and with wrong input.

use super::{Machine, assert_has};
use std::fs;
use std::net::TcpListener;
use tests::cluster::{PATIENCE, wait_until};
use tests::knot::Knot;

#[test]
#[ignore = "needs knot"]
fn an_interrupted_setup_keeps_its_answers_and_goes_on_beside_the_node() {
    let knot = Knot::start();
    let machine = Machine::new(&knot);
    machine.start("mailnode setup --hostname MX.example.org. --account ann --no-acme").until("Waiting for");
    let mut node = machine.start("mailnode");
    node.until("is ready: node mx");
    let again = machine.run("mailnode setup --account ann --no-wait", 0);
    assert_has(&again, &["keeps its password", "MX 10 mx.example.org.", "Log in at"]);
    assert_has(&machine.run("mailnode certificate list --json", 0), &["\"acme\": null"]);
    assert!(!machine.run("mailnode account list", 0).contains("admin@"));
    assert!(!machine.path("data/initial-password").exists());
    let more = machine.run("mailnode setup --domain example.net --account bob --no-wait", 0);
    assert_has(&more, &["Added the domain example.net", "Created the administrator bob@example.net"]);
    assert_has(&machine.run("mailnode setup --join 127.0.0.1:9 --token MN1.a.b.c", 2), &["a cluster of its own"]);
    assert_has(&machine.run("mailnode setup --hostname other.example.org", 2), &["stop it"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn setup_stores_the_chosen_dns_lists_and_reports_their_test() {
    const KEY: &str = "abcdefghijklmnopqrstuvwxyz";
    let knot = Knot::start();
    let machine = Machine::new(&knot);
    let setup =
        "mailnode setup --hostname mail.example.org --no-acme --no-wait --spamhaus-key key --dns-lists zen,surbl";
    fs::write(machine.path("key"), "short").unwrap();
    assert_has(&machine.run(setup, 2), &["expected a Spamhaus key"]);
    assert!(!machine.path("data").exists());

    fs::write(machine.path("key"), KEY).unwrap();
    let mut node = machine.start(setup);
    let text = node.until("The node runs until");
    assert_has(&text, &["asks Spamhaus ZEN, SURBL.", "zen.dq.spamhaus.net is ignored", "multi.surbl.org is ignored"]);
    assert!(!text.contains(KEY) && !fs::read_to_string(machine.path("data/setup.toml")).unwrap().contains(KEY));
    machine.run("mailnode setup --no-wait", 0);
    assert_has(&machine.run("mailnode spam dns-lists show", 0), &["on, with key", "dbl    off"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn beside_a_web_server_setup_orders_no_certificate() {
    let knot = Knot::start();
    let machine = Machine::new(&knot);
    let _apache = [21_080, 21_443].map(|port| TcpListener::bind((machine.address, port)).unwrap());
    let mut node = machine.start("mailnode setup --hostname mail.example.org --no-wait");
    assert_has(&node.until("The node runs until"), &["ACME stays off", "Behind a web server"]);
    assert_has(&machine.run("mailnode certificate list --json", 0), &["\"acme\": null"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_failed_join_and_a_mistyped_domain_can_be_corrected() {
    let knot = Knot::start();
    let machine = Machine::new(&knot);
    machine.run("mailnode setup --hostname mail.example.org --join 127.0.0.1:9 --token wrong", 5);
    assert_has(&machine.run("mailnode setup", 5), &["resuming the join", "data/setup.toml"]);
    fs::remove_file(machine.path("data/setup.toml")).unwrap();
    let setup = |domain: &str| {
        let line = format!("mailnode setup --hostname mail.{domain} --account ann@{domain} --no-acme --no-wait");
        machine.start(&line).until("The node runs until")
    };
    assert_has(&setup("typo.example"), &["administrator ann@typo.example"]);
    assert_has(&setup("example.org"), &["administrator ann@example.org", "MX 10 mail.example.org."]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn wrong_input_and_a_used_port_change_nothing() {
    let knot = Knot::start();
    let machine = Machine::new(&knot);
    fs::write(machine.path("own.toml"), "hostname = \"own.example.org\"\n").unwrap();
    let _exim = TcpListener::bind((machine.address, 21_025)).unwrap();
    for (line, code, words) in [
        ("setup --hostname mail", 2, "full host name"),
        ("setup --hostname 192.0.2.1", 2, "full host name"),
        ("setup --hostname a.example.org --domain example.org --account a@example.net", 2, "must be in example.org"),
        ("setup --hostname a.example.org --join 127.0.0.1:9", 2, "token"),
        ("setup --hostname a.example.org --config own.toml", 2, "another value in own.toml"),
        ("--hostname a.example.org setup", 2, "after `setup`"),
        ("setup --config own.toml", 5, "set smtp = \"ADDR:PORT\", or stop the program"),
    ] {
        assert_has(&machine.run(&format!("mailnode {line}"), code), &[words]);
        assert!(!machine.path("data").exists(), "{line}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn on_a_terminal_setup_asks_and_starts_the_service() {
    tests::programs::require(&["script"]);
    let knot = Knot::start();
    let machine = Machine::new(&knot);
    let own = "check-smtp = \"127.0.0.1:9\"\n";
    fs::write(machine.path("my settings"), own).unwrap();
    let systemctl = r#"case $* in
        *Environment*) echo "MAILNODE_DATA=$MAILNODE_DATA \"MAILNODE_CONFIG=my settings\"";;
        *SubState*) [ -e calls ] && echo running;;
        *) echo "$1 with $MAILNODE_CONFIG" >> calls;;
    esac"#;
    machine.install("systemctl", systemctl);
    fs::write(machine.path("answers"), "mail\n mail.example.org \n\nann\nmaybe\nno\nno\n\n").unwrap();
    let setup = machine.start("/usr/bin/script -qec 'mailnode setup --generate --no-wait' /dev/null < answers");
    let calls = || fs::read_to_string(machine.path("calls")).unwrap_or_default();
    wait_until("the service is started", PATIENCE, || calls() == "enable with my settings\nrestart with my settings\n");
    let _service = machine.start("mailnode --config 'my settings'");
    let text = setup.ends_with(0);
    assert_has(&text, &["full host name", "Mail domain [example.org]", "yes or no", "administrator ann@example.org"]);
    assert_has(&text, &["problem  outgoing", "skipped  block-list", "Log in at https://mail.example.org"]);
    assert_has(&text, &["free below 1,000 users", "under these terms? [no]", "skipped  dns-lists"]);
    assert!(!text.contains("Certificates are ordered"));
    assert_eq!(fs::read_to_string(machine.path("my settings")).unwrap(), own);
}
