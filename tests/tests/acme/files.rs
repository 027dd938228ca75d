//! What operators bring: keys, their own certificate, and a webroot.

use super::*;
use std::fs;
use std::io::Write;
use tests::knot::SECRET;
use tests::pebble::EXTERNAL_ACCOUNT;

#[test]
#[ignore = "long: .ci/full processes"]
fn an_external_account_and_tsig_keys_are_used_and_never_shown() {
    let site = Site::start(Options { requires_external_account: true, ..Options::default() }, &[]);
    let (node, (id, secret)) = (&site.node, EXTERNAL_ACCOUNT);
    let wrong = site.write("wrong", "hmac-sha256:update:d3Jvbmc=");
    let mut shown = site.turn_on(&["--acme-dns-server", &site.knot.address.to_string(), "--acme-dns-key", &wrong]);
    wait_for_state(node, HOST, "waiting", "--acme-eab");
    shown += &site.turn_on(&["--acme-eab", &site.write("eab", &format!("\u{feff}{id}\r\n{secret}\r\n"))]);
    wait_for_state(node, HOST, "failed", "rejects the update");
    let before = list(node)["acme"].clone();
    assert!(before["terms_of_service"].is_string() && before["account"].is_string());

    for (flag, value, expected) in [
        ("--acme-dns-key", site.write("md5", &format!("hmac-md5:update:{SECRET}")), "algorithm must be"),
        ("--acme-eab", site.write("half", secret), "two lines"),
        ("--acme-contact", "a?b@example.org".to_owned(), "one mail address"),
    ] {
        let output = node.cli(&[&["certificate", "on", flag, &value][..], &site.pebble.flags()].concat());
        shown += &String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && shown.contains(expected), "{shown}");
    }
    let bind =
        site.write("bind", &format!("key \"update\" {{\n\talgorithm hmac-sha256;\n\tsecret \"{SECRET}\";\n}};\n"));
    shown += &site.turn_on(&["--acme-dns-key", &bind, "--acme-contact", "ann@example.org", "--json"]);
    site.served(HOST, &[]);
    assert_eq!(list(node)["acme"]["account"], before["account"]);
    shown.extend([list(node).to_string(), run(node, &["settings", "export"]), node.log()]);
    // The last is the beginning of every P-256 key.
    assert!(![secret, SECRET, "MIGHAgEA"].iter().any(|secret| shown.contains(secret)), "{shown}");
}

#[test]
#[ignore = "needs knot, pebble and curl"]
fn a_certificate_file_wins_for_its_names_until_it_expires() {
    let (file, key) = (tempfile::NamedTempFile::new().unwrap(), rcgen::KeyPair::generate().unwrap());
    let path = file.path().to_str().unwrap();
    let write = |name: &str, until: i32| {
        let mut parameters = rcgen::CertificateParams::new([name.to_owned()]).unwrap();
        parameters.not_after = rcgen::date_time_ymd(until, 1, 1);
        fs::write(path, parameters.self_signed(&key).unwrap().pem() + &key.serialize_pem()).unwrap();
    };
    write("other.example", 2999);
    let site = Site::start(Options::default(), &["--certificate", path, "--private-key", path]);
    let (node, address) = (&site.node, site.node.address("imaps"));
    assert!(run(node, &["status"]).contains("the certificate file is for other.example, not for mail.example.org"));
    site.knot.add(HOST_RECORD);
    site.turn_on(&[]);
    site.served(HOST, &[]);
    handshake(path, address, "other.example", true).unwrap();
    assert_eq!(warnings(node), "[]");
    write("*.example.org", 2999);
    node.signal(rustix::process::Signal::HUP);
    wait_for("the file is served", || handshake(path, address, HOST, false).ok());
    write("*.example.org", 2020);
    node.signal(rustix::process::Signal::HUP);
    site.served(HOST, &[]);
    assert!(warnings(node).contains("expired at 2020-01-01"));
}

#[test]
fn the_webroot_serves_challenges_and_nothing_else() {
    let directory = tempfile::tempdir().unwrap();
    let (root, challenges) = (directory.path(), directory.path().join(".well-known/acme-challenge"));
    let node = Node::start_with(&root.join("data"), &["--acme-webroot", root.to_str().unwrap()]).unwrap();
    fs::create_dir_all(challenges.join("folder")).unwrap();
    fs::write(challenges.join("a-B_1"), "a-B_1.thumbprint").unwrap();
    fs::write(challenges.join("large"), [b'a'; 5000]).unwrap();
    fs::write(root.join("private"), "private").unwrap();
    std::os::unix::fs::symlink(root.join("private"), challenges.join("link")).unwrap();
    let get = |token: &str| {
        let mut stream = TcpStream::connect(node.address("http")).unwrap();
        write!(stream, "GET /.well-known/acme-challenge/{token} HTTP/1.0\r\nHost: {HOST}\r\n\r\n").unwrap();
        io::read_to_string(stream).unwrap()
    };
    assert!(get("a-B_1").starts_with("HTTP/1.0 200") && get("a-B_1").ends_with("\r\n\r\na-B_1.thumbprint"));
    for token in ["missing", "folder", "large", "link", "..%2F..%2Fprivate"] {
        assert!(get(token).starts_with("HTTP/1.0 404"), "{token}");
    }
    assert!(get("../../private").starts_with("HTTP/1.0 308"));
    assert_eq!(list(&node)["acme"], Value::Null);
}
