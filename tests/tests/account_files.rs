//! Accounts as Dovecot and spreadsheets hand them over: every password scheme, a table from Excel, and a quota of 0.

use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use std::time::Instant;
use tests::cluster::{PASSWORD, PATIENCE};
use tests::node::{Node, binary};
use tests::programs::{Program, require};

fn cli(node: &Node, line: &str, input: impl Into<Vec<u8>>) -> String {
    Program::new(binary(), node.data())
        .args(line.split(' '))
        .args(["--data"])
        .args([node.data()])
        .input(input)
        .run()
        .ok()
}

fn login(node: &Node, address: &str) {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(address, PASSWORD).unwrap_or_else(|error| panic!("{address}: {error}"));
}

fn utf16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
#[ignore = "long: .ci/full processes"]
fn every_scheme_of_doveadm_logs_in_and_is_replaced() {
    require(&["doveadm"]);
    let home = tempfile::tempdir().unwrap();
    let doveadm = |flags: &[&str]| Program::new("doveadm", home.path()).args(["-O", "pw"]).args(flags).run().ok();
    let node = Node::start(&home.path().join("data")).unwrap();
    let (mut addresses, mut file) = (Vec::new(), String::new());
    for scheme in doveadm(&["-l"]).split_whitespace() {
        let address = format!("{}@example.org", scheme.to_ascii_lowercase());
        file += &format!("{address}:{}\n", doveadm(&["-s", scheme, "-u", &address, "-p", PASSWORD]).trim());
        addresses.push(address);
    }
    let report: Value = serde_json::from_str(&cli(&node, "account import - --json", file)).unwrap();
    assert_eq!(report["made"], addresses.len());
    let is_weak = |address: &str| report["weak_hashes"].as_array().unwrap().iter().any(|row| row["address"] == address);
    assert!(is_weak("md5-crypt@example.org") && !is_weak("blf-crypt@example.org"), "{report}");
    addresses.iter().for_each(|address| login(&node, address));
    let deadline = Instant::now() + PATIENCE;
    while cli(&node, "account export", "").matches("{ARGON2ID}").count() <= addresses.len() {
        assert!(Instant::now() < deadline, "{}", node.log());
    }
    login(&node, "des-crypt@example.org");
}

#[test]
fn a_table_and_a_password_from_windows_are_read_and_a_quota_of_0_is_no_limit() {
    let home = tempfile::tempdir().unwrap();
    let node = Node::start(home.path()).unwrap();
    let table = format!("Staff\r\nE-Mail\tName\tPassword\tRoom\r\nann@example.org\t=Zoë\t{PASSWORD}\t7\r\n\t\t\t\r\n");
    let report: Value = serde_json::from_str(&cli(&node, "account import - --json", utf16(&table))).unwrap();
    let notes = ["line 1 is above the header and was skipped", "unknown column \"Room\" was skipped"];
    assert_eq!(report["notes"], json!(notes));
    login(&node, "ann@example.org");
    assert!(cli(&node, "account export", "").contains("ann@example.org,'=Zoë,"));
    assert_eq!(node.cli_with_input(&["account", "import", "-"], "").status.code(), Some(2));

    cli(&node, "account add bob@example.org --password-stdin", utf16(&format!("\r\n{PASSWORD}\r\n")));
    login(&node, "bob@example.org");

    cli(&node, "quota set default 1", "");
    for limits in ["0", "1G --messages 0"] {
        assert!(cli(&node, &format!("quota set ann@example.org {limits}"), "").contains("0 means no limit"));
        let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
        smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
        smtp.deliver("cy@example.net", &["ann@example.org"], b"Subject: a\r\n\r\nb\r\n").unwrap().expect(250).unwrap();
    }
}
