//! Which names are ordered, when, and where their certificates are served.

use super::proxy::Proxy;
use super::*;
use tests::programs::{Program, free_address};

#[test]
#[ignore = "needs knot, pebble, openssl and curl"]
fn a_name_is_ordered_once_it_points_here_and_is_served_on_every_port() {
    let mut site = Site::start(Options::default(), &[]);
    let (node, proxy, idn) = (&site.node, Proxy::start(&site.pebble), "autoconfig.xn--bcher-kva.example");
    run(node, &["domain", "add", "bücher.example"]);
    proxy.turn_on(node);
    wait_for_state(node, HOST, "waiting", "no A or AAAA record");
    assert!(warnings(node).contains("mail.example.org has no certificate"));
    site.knot.add(&format!(
        "{HOST_RECORD}\n{idn}. CNAME {HOST}.\nautodiscover.example.org. A 127.0.0.2\n\
         xn--bcher-kva.example. CAA 0 issue \"other.example\""
    ));
    let own = site.served(HOST, &[]);
    wait_for_state(node, "autodiscover.example.org", "waiting", "belongs to no node");
    let forbidden = wait_for_state(node, idn, "waiting", "CAA records forbid");
    assert_eq!(proxy.requests("/order-plz").len(), 1);
    assert_eq!(warnings(node), "[]");
    let advised = run(node, &["dns", "example.org"]);
    assert!(advised.contains("0 issue \"ca.example\"") && advised.contains("\nmta-sts.example.org."), "{advised}");
    site.knot.add(forbidden["reason"].as_str().unwrap().split_once("publish: ").unwrap().1);
    site.served(idn, &[]);
    run(node, &["domain", "remove", "bücher.example"]);
    wait_for_state(node, idn, "retired", "no longer");
    assert_eq!(node.cli(&["certificate", "renew", "autoconfig.bücher.example"]).status.code(), Some(1));

    site.node.kill();
    site.node = start_node(&site.directory, &site.knot, &[]);
    let root = &site.pebble.root_file;
    for address in ["https", "imaps", "pop3s", "submissions"].map(|service| site.node.address(service)) {
        handshake(root, address, idn, true).unwrap();
        assert_eq!(handshake(root, address, HOST, false).unwrap(), own);
    }
    let starttls =
        [("smtp", "smtp"), ("submission", "smtp"), ("imap", "imap"), ("pop3", "pop3"), ("managesieve", "sieve")];
    for (service, protocol) in starttls {
        for (asked, served) in [(idn, idn), ("unknown.example", HOST)] {
            Program::new("openssl", site.directory.path())
                .args(["s_client", "-connect", &site.node.address(service).to_string(), "-starttls", protocol])
                .args(["-CAfile", root, "-verify_return_error", "-servername", asked, "-verify_hostname", served])
                .run()
                .ok();
        }
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_failing_name_holds_up_no_other_and_is_retried_when_its_address_changes() {
    let site = Site::start(Options::default(), &[]);
    run(&site.node, &["settings", "set", "public-hostname", "imap.example.org"]);
    site.knot.add(&format!("{HOST_RECORD}\nimap.example.org. A {}", free_address().ip()));
    site.turn_on(&[]);
    wait_for_state(&site.node, "imap.example.org", "failed", "http-01 failed");
    site.served(HOST, &[]);
    // The second back-off is longer than the test waits.
    run(&site.node, &["certificate", "renew"]);
    wait_for_state(&site.node, "imap.example.org", "failed", "tls-alpn-01 failed");
    site.knot.remove("imap.");
    site.knot.add("imap.example.org. A 127.0.0.1");
    site.served("imap.example.org", &[]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_new_key_waits_for_its_tlsa_record() {
    let site = Site::start(Options::default(), &[]);
    site.knot.add(&format!("{HOST_RECORD}\n_25._tcp.{HOST}. TLSA 3 1 1 {}", "ab".repeat(32)));
    let publish = |old: &[u8]| {
        let item = wait_for_state(&site.node, HOST, "waiting", "TLSA records do not name the new key");
        let (record, advised) = (item["reason"].as_str().unwrap(), run(&site.node, &["dns", "example.org"]));
        site.knot.add(record.split_once("publish: ").unwrap().1);
        let new = site.served(HOST, old);
        assert!(record.ends_with(&tlsa(&new)) && advised.contains(&tlsa(&new)), "{record}\n{advised}");
        new
    };
    site.turn_on(&[]);
    let first = publish(&[]);
    run(&site.node, &["certificate", "renew", "MAIL.example.org."]);
    let second = site.served(HOST, &first);
    assert_eq!(tlsa(&first), tlsa(&second));
    run(&site.node, &["certificate", "renew", HOST, "--new-key"]);
    assert_ne!(tlsa(&publish(&second)), tlsa(&first));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_new_record_is_seen_while_the_resolver_still_denies_it() {
    let address = SocketAddr::new(free_address().ip(), 53);
    std::net::UdpSocket::bind(address).expect("needs root, for port 53");
    let resolver = Knot::start_at(free_address(), "example.org");
    let zone = Knot::start_at(address, "example.org");
    resolver.add(&format!("@ NS ns\nns A {}", address.ip()));
    let pebble = Pebble::start(address, Options::default());
    let directory = tempfile::tempdir().unwrap();
    let (server, key) = (address.ip().to_string(), zone.key_file());
    let flags = ["--acme", "--acme-challenge", "dns-01", "--acme-dns-server", &server, "--acme-dns-key", &key];
    let node = start_node(&directory, &resolver, &[&pebble.flags()[..], &flags].concat());
    wait_for_state(&node, HOST, "valid", "");
    wait_for_state(&node, "mta-sts.example.org", "waiting", "no A or AAAA record");
    zone.add("mail A 127.0.0.1\nmta-sts CNAME mail");
    wait_for_state(&node, "mta-sts.example.org", "valid", "");
    zone.add(&format!("_25._tcp.mail TLSA 3 1 1 {}", "ab".repeat(32)));
    run(&node, &["certificate", "renew", HOST, "--new-key"]);
    wait_for_state(&node, HOST, "waiting", "TLSA records do not name the new key");
}
