//! A milter and a relay that do not answer appear in every view, although no mail arrives.

use super::{Webhook, cli, configure, wait_for_events};
use serde_json::{Value, json};
use std::io::{Read, Write};
use std::os::unix::net::UnixListener;
use tests::node::Node;
use tests::programs::free_address;
use tests::scrape::Scrape;
use tests::sink::Sink;

/// Version 6, no actions, every step.
const MILTER_OPTIONS: &[u8; 17] = b"\0\0\0\x0dO\0\0\0\x06\0\0\0\0\0\0\0\0";

#[test]
#[ignore = "long: .ci/full processes"]
fn a_dead_milter_and_relay_are_named_until_they_answer() {
    let home = tempfile::tempdir().unwrap();
    let socket = home.path().join("milter");
    let webhook = Webhook::start();
    let node = Node::start_with(&home.path().join("data"), &["--dns", &free_address().to_string()]).unwrap();
    configure(&node, &webhook, "1s");
    cli(&node, &format!("settings set milter unix:{}", socket.display()), 0);
    cli(&node, &format!("settings set relay {}", free_address()), 0);
    let titles = ["milter (mail)", "relay (mail)"];
    wait_for_events(&webhook, &titles, &["begin"]);
    for shown in [cli(&node, "status", 0), cli(&node, "doctor", 1)] {
        for part in ["not accepting mail", "/milter does not answer", "does not answer mail on port"] {
            assert!(shown.contains(part), "{part}: {shown}");
        }
    }
    let status = || serde_json::from_str::<Value>(&cli(&node, "status --json", 0)).unwrap();
    assert_eq!(status()["health"]["deferring"], json!(["mail"]));
    let scrape = Scrape::fetch(node.address("metrics")).unwrap();
    for name in ["mailnode_milters_down", "mailnode_relays_down", "mailnode_ready"] {
        assert_eq!(scrape.value(name), Some(1.0), "{name}");
    }

    let milter = UnixListener::bind(socket).unwrap();
    std::thread::spawn(move || {
        for mut stream in milter.incoming().flatten() {
            let _ = stream.read_exact(&mut [0; MILTER_OPTIONS.len()]).and_then(|()| stream.write_all(MILTER_OPTIONS));
        }
    });
    let sink = Sink::start().unwrap();
    cli(&node, &format!("settings set relay {}", sink.address), 0);
    wait_for_events(&webhook, &titles, &["begin", "end"]);
    assert_eq!(status()["available"], true);
}
