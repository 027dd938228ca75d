//! What leaves the node by submission, by JMAP and as a report carries signatures that dkimpy verifies, by the records that the node prints.

use super::jmap::{ask, curl, parse};
use super::world::{PASSWORD, USER, World};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use std::env;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;
use std::time::Duration;
use tests::node::Node;
use tests::programs::{Program, require_file};

/// Where `.ci/run` installs it, below the home directory.
const PYTHON: &str = ".cache/mailnode-tools/jmap-clients/python/bin/python";

/// A host that refuses recipients called `refused`, and hands over what it takes. `hello` is its reply to EHLO.
fn sink(hello: &'static str) -> (SocketAddr, Receiver<Vec<u8>>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let (taken, messages) = channel();
    thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            let taken = taken.clone();
            thread::spawn(move || drop(talk(&stream, hello, &taken)));
        }
    });
    (address, messages)
}

fn talk(stream: &TcpStream, hello: &str, taken: &Sender<Vec<u8>>) -> io::Result<()> {
    let (mut lines, mut output) = (BufReader::new(stream), stream);
    output.write_all(b"220 sink ESMTP\r\n")?;
    let (mut content, mut line) = (None, Vec::new());
    while lines.read_until(b'\n', &mut line)? > 0 {
        let reply = match &mut content {
            Some(_) if line == b".\r\n" => {
                let _ = taken.send(content.take().unwrap_or_default());
                "250 taken\r\n"
            }
            Some(content) => {
                content.extend_from_slice(line.strip_prefix(b".").unwrap_or(&line));
                ""
            }
            None if line.starts_with(b"DATA") => {
                content = Some(Vec::new());
                "354 go\r\n"
            }
            None if line.starts_with(b"RCPT TO:<refused") => "550 5.1.1 no\r\n",
            None if line.starts_with(b"EHLO") => hello,
            None => "250 ok\r\n",
        };
        output.write_all(reply.as_bytes())?;
        line.clear();
    }
    Ok(())
}

/// A name server that knows no name.
fn name_server() -> String {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    let address = socket.local_addr().unwrap().to_string();
    thread::spawn(move || {
        let mut message = [0; 512];
        while let Ok((length, peer)) = socket.recv_from(&mut message) {
            // RFC 1035 section 4.1.1: a response, NXDOMAIN.
            message[2..4].copy_from_slice(&[0x81, 0x83]);
            let _ = socket.send_to(&message[..length], peer);
        }
    });
    address
}

fn submit(address: SocketAddr, content: &str) {
    let mut smtp = Smtp::connect(address).unwrap();
    smtp.command("EHLO laptop.example.org").unwrap().expect(250).unwrap();
    let plain = STANDARD.encode(format!("\0{USER}\0{PASSWORD}"));
    smtp.command(&format!("AUTH PLAIN {plain}")).unwrap().expect(235).unwrap();
    smtp.deliver(USER, &["x@x.example"], content.as_bytes()).unwrap().expect(250).unwrap();
}

fn send_by_submission(world: &World) {
    let content = "From: Ann <ann@example.org>\r\nTo: x@x.example\r\nSubject: s \r\nMIME-Version: 1.0\r\n\
                   Content-Type: text/plain; charset=utf-8\r\n\r\nGr\u{fc}\u{df}e \r\n.\r\n\r\n";
    submit(world.address("submission"), content);
}

fn send_by_jmap(world: &World) {
    let session = parse(&curl(world, "/jmap/session").run().ok());
    let account = session["primaryAccounts"]["urn:ietf:params:jmap:mail"].clone();
    let answers = ask(
        world,
        "--http2",
        json!([
            ["Mailbox/get", { "accountId": account, "ids": null }, "m"],
            ["Identity/get", { "accountId": account, "ids": null }, "i"],
        ]),
    );
    let mailbox = answers[0]["list"][0]["id"].as_str().unwrap();
    let draft = json!({
        "mailboxIds": { mailbox: true }, "from": [{ "email": USER }], "to": [{ "email": "y@x.example" }],
        "subject": "Gr\u{fc}\u{df}e", "textBody": [{ "partId": "1", "type": "text/plain" }],
        "bodyValues": { "1": { "value": "K\u{f6}ln" } },
    });
    let submission = json!({ "emailId": "#d", "identityId": answers[1]["list"][0]["id"] });
    let answers = ask(
        world,
        "--http2",
        json!([
            ["Email/set", { "accountId": account, "create": { "d": draft } }, "e"],
            ["EmailSubmission/set", { "accountId": account, "create": { "s": submission } }, "s"],
        ]),
    );
    assert!(answers[1]["created"]["s"].is_object(), "{answers:?}");
}

/// A message that an alias leads on is refused there, and goes back to a host outside.
fn cause_a_report(world: &World) {
    world.cli(&["alias", "add", "sales@example.org", "refused@x.example"]);
    write_to_sales(world.address("smtp"));
}

fn write_to_sales(address: SocketAddr) {
    let mut smtp = Smtp::connect(address).unwrap();
    smtp.command("EHLO mx.y.example").unwrap().expect(250).unwrap();
    let content = b"From: eve@y.example\r\nSubject: offer\r\n\r\ntext\r\n";
    smtp.deliver("eve@y.example", &["sales@example.org"], content).unwrap().expect(250).unwrap();
}

/// The TXT records of the keys, by name.
fn records(world: &World) -> Value {
    let keys = parse(&world.cli(&["domain", "dkim", "list", "example.org", "--json"]));
    let text = |key: &Value| {
        let value = key["record"]["value"].as_str().unwrap().trim_matches('"').replace("\" \"", "");
        (key["record"]["name"].as_str().unwrap().to_owned(), json!(value))
    };
    Value::Object(keys.as_array().unwrap().iter().map(text).collect())
}

/// The interpreter that has dkimpy.
pub fn python() -> PathBuf {
    let python = env::home_dir().unwrap_or_default().join(PYTHON);
    require_file("dkimpy", python.with_file_name("dkimverify"));
    python
}

#[test]
#[ignore = "needs dkimpy, curl and python3"]
fn dkimpy_verifies_what_leaves() {
    let python = python();
    let (address, messages) = sink("250 sink\r\n");
    let flags = ["--relay", &address.to_string(), "--dns", &name_server()];
    let world = World::start_with(&["curl"], &flags);
    let mut files = Vec::new();
    for send in [send_by_submission, send_by_jmap, cause_a_report] {
        send(&world);
        let message = messages.recv_timeout(Duration::from_secs(60)).expect("a message arrives");
        assert!(message.is_ascii(), "the sink takes 7 bits");
        files.push(world.write(&format!("{}.eml", files.len()), message));
    }
    // Only now: the command would make keys that are missing.
    let records = records(&world);
    assert_eq!(records.as_object().unwrap().len(), 2);
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients/dkimpy_verify.py");
    let verified = world.program(python.to_str().unwrap()).args([script]).args([records.to_string()]).args(files);
    assert_eq!(verified.run().ok(), "2 of 2\n".repeat(3));
    world.finish();
}

/// As a shop's mailer writes it: each field and each part in one line.
fn with_long_lines() -> String {
    let references = "<0123456789abcdef@shop.example> ".repeat(60);
    let subject = STANDARD.encode("Gr\u{fc}\u{df}e aus K\u{f6}ln ".repeat(80));
    let html = "<td style=\"color:red\">Gr\u{fc}\u{df}e</td>".repeat(2_000);
    format!(
        "From: {USER}\r\nTo: {}x@x.example\r\nSubject: =?UTF-8?B?{subject}?=\r\nReferences: {references}\r\n\
         MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n\
         --b\r\nContent-Type: text/html; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\n\r\n{html}\r\n\
         --b\r\nContent-Type: application/pdf\r\nContent-Transfer-Encoding: base64\r\n\r\n{}\r\n--b--\r\n",
        "somebody@x.example,".repeat(80),
        STANDARD.encode(&html),
    )
}

/// Python's `email` reads the same fields and parts in both files.
const SAME_CONTENT: &str = "
import email, email.policy, sys
def read(path):
    message = email.message_from_binary_file(open(path, 'rb'), policy=email.policy.default)
    parts = [part.get_payload(decode=True) for part in message.walk()]
    return message['Subject'].split(), message['References'].split(), [str(to) for to in message['To'].addresses], parts
assert read(sys.argv[1]) == read(sys.argv[2])
";

#[test]
#[ignore = "long: .ci/full processes"]
fn long_lines_and_bounces_of_a_host_outside_its_domains_verify_by_what_dns_prints() {
    let python = python();
    let (relay, messages) = sink("250-sink\r\n250 8BITMIME\r\n");
    let directory = tempfile::tempdir().unwrap();
    let (relay, dns) = (relay.to_string(), name_server());
    let mut flags = vec!["--ephemeral-ports", "--bind", "127.0.0.1", "--relay", &relay, "--dns", &dns];
    flags.extend(["--hostname", "vps7.provider.example", "--domain", "first.example", "--source-address", "127.0.0.7"]);
    let mut node = Node::spawn(&directory.path().join("data"), &flags).unwrap();
    node.ready().unwrap();
    assert!(node.cli(&["domain", "add", "example.org"]).status.success());
    assert!(node.cli(&["alias", "add", "sales@example.org", "refused@x.example"]).status.success());
    node.add_account(USER, PASSWORD);
    let arrived = |name: &str| {
        let message = String::from_utf8(messages.recv_timeout(Duration::from_secs(60)).unwrap()).unwrap();
        assert!(message.lines().all(|line| line.len() <= 998), "{name} has a long line");
        std::fs::write(directory.path().join(name), &message).unwrap();
        (directory.path().join(name), message)
    };
    submit(node.address("submission"), &with_long_lines());
    let (long, _) = arrived("long.eml");
    write_to_sales(node.address("smtp"));
    let (bounce, text) = arrived("bounce.eml");
    assert!(text.contains("<MAILER-DAEMON@example.org>") && text.contains("d=example.org;"), "{text}");

    let printed = parse(&String::from_utf8(node.cli(&["dns", "example.org", "--json"]).stdout).unwrap());
    let text = |record: &Value| {
        let value = record["value"].as_str().unwrap().trim_matches('"').replace("\" \"", "");
        (record["name"].as_str().unwrap().to_owned(), json!(value))
    };
    let texts = printed.as_array().unwrap().iter().filter(|record| record["kind"] == "TXT");
    let records = Value::Object(texts.map(text).collect());
    for name in ["example.org.", "vps7.provider.example."] {
        assert_eq!(records[name], "v=spf1 a:vps7.provider.example ip4:127.0.0.7 -all", "{name}");
    }
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients/dkimpy_verify.py");
    let run = || Program::new(&python, directory.path());
    let verified = run().args([script]).args([records.to_string()]).args([&long, &bounce]);
    assert_eq!(verified.run().ok(), "2 of 2\n".repeat(2));
    let original = directory.path().join("original.eml");
    std::fs::write(&original, with_long_lines()).unwrap();
    run().args(["-c", SAME_CONTENT]).args([original, long]).run().ok();
    assert!(node.stop().0.success());
}
