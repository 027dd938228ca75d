//! Logs in by password or token on every protocol, and classifies the reply. An unexpected reply panics.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::thread;
use tests::cluster::PATIENCE;
use tests::node::Node;
use tests::programs::Program;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Accepted,
    Wrong,
    Disabled,
    Temporary,
    /// The password is right, but an app password or a one-time password is required.
    SecondFactor,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    Imap,
    Pop3,
    Submission,
    ManageSieve,
    Jmap,
    Webmail,
}

use Protocol::{Imap, Jmap, ManageSieve, Pop3, Submission, Webmail};

pub const SASL_PROTOCOLS: [Protocol; 4] = [Imap, Pop3, Submission, ManageSieve];

/// Tries a password on all six protocols at once. A wrong one counts as six guesses.
#[track_caller]
pub fn assert_password(node: &Node, user: &str, password: &str, expected: Outcome) {
    let all = [Imap, Pop3, Submission, ManageSieve, Jmap, Webmail];
    assert_all(node, &all, expected, |protocol| by_password(node, protocol, user, password));
}

/// Tries a token as OAUTHBEARER and as JMAP's Bearer, and an accepted one also as XOAUTH2.
#[track_caller]
pub fn assert_token(node: &Node, user: &str, token: &str, expected: Outcome) {
    let all = [Imap, Pop3, Submission, ManageSieve, Jmap];
    assert_all(node, &all, expected, |protocol| by_token(node, protocol, user, token));
    if expected == Outcome::Accepted {
        let message = format!("user={user}\x01auth=Bearer {token}\x01\x01");
        assert_all(node, &SASL_PROTOCOLS, expected, |protocol| sasl(node, protocol, "XOAUTH2", &message));
    }
}

#[track_caller]
fn assert_all(node: &Node, protocols: &[Protocol], expected: Outcome, log_in: impl Fn(Protocol) -> Outcome + Sync) {
    let outcomes: Vec<_> = thread::scope(|scope| {
        let logins: Vec<_> = protocols.iter().map(|protocol| scope.spawn(|| (*protocol, log_in(*protocol)))).collect();
        logins.into_iter().map(|login| login.join().unwrap()).collect()
    });
    assert!(outcomes.iter().all(|(_, outcome)| *outcome == expected), "not {expected:?}: {outcomes:?}\n{}", node.log());
}

pub fn by_password(node: &Node, protocol: Protocol, user: &str, password: &str) -> Outcome {
    match protocol {
        Jmap => jmap(node, &format!("Basic {}", STANDARD.encode(format!("{user}:{password}")))),
        Webmail => {
            let form = json!({ "name": user, "password": password }).to_string();
            classify(&https(node, "/login", &["--json", &form]), ["204", r#"403 {"error":"wrong""#, "503"])
        }
        _ => sasl(node, protocol, "PLAIN", &format!("\0{user}\0{password}")),
    }
}

/// JMAP does not send `user`.
pub fn by_token(node: &Node, protocol: Protocol, user: &str, token: &str) -> Outcome {
    match protocol {
        Jmap => jmap(node, &format!("Bearer {token}")),
        _ => sasl(node, protocol, "OAUTHBEARER", &format!("n,a={user},\x01auth=Bearer {token}\x01\x01")),
    }
}

/// The status, a space and the body. `arguments` are curl's.
pub fn https(node: &Node, path: &str, arguments: &[&str]) -> String {
    let home = tempfile::tempdir().unwrap();
    let curl = Program::new("curl", home.path()).args(["-sk", "--noproxy", "*", "-w", "\n%{http_code}"]);
    let output = curl.args(arguments).args([format!("https://{}{path}", node.address("https"))]).run().ok();
    let (body, status) = output.rsplit_once('\n').unwrap();
    format!("{status} {body}")
}

fn jmap(node: &Node, authorization: &str) -> Outcome {
    classify(&https(node, "/jmap/session", &["-H", &format!("Authorization: {authorization}")]), ["200", "401", "503"])
}

/// What a client sees before it logs in.
pub fn capabilities(node: &Node, protocol: Protocol) -> String {
    connect(node, protocol).1
}

fn connect(node: &Node, protocol: Protocol) -> (BufReader<TcpStream>, String) {
    let (service, command, last_line) = match protocol {
        Imap => ("imap", "", "* OK"),
        Pop3 => ("pop3", "CAPA\r\n", "."),
        Submission => ("submission", "EHLO client.example.net\r\n", "250 "),
        ManageSieve => ("managesieve", "", "OK"),
        Jmap | Webmail => panic!("{protocol:?} has no SASL"),
    };
    let mut stream = BufReader::new(TcpStream::connect(node.address(service)).unwrap());
    stream.get_ref().set_read_timeout(Some(PATIENCE)).unwrap();
    let mut lines = vec![read_line(&mut stream)];
    stream.get_mut().write_all(command.as_bytes()).unwrap();
    while !lines.last().unwrap().starts_with(last_line) {
        lines.push(read_line(&mut stream));
    }
    (stream, lines.concat())
}

pub fn sasl(node: &Node, protocol: Protocol, mechanism: &str, message: &str) -> Outcome {
    let message = STANDARD.encode(message);
    let (command, replies) = match protocol {
        Imap => (format!("a AUTHENTICATE {mechanism} {message}"), ["a OK", "a NO [AUTHENTICATIONF", "a NO [UNAVAIL"]),
        Pop3 => (format!("AUTH {mechanism} {message}"), ["+OK", "-ERR [AUTH]", "-ERR [SYS/TEMP]"]),
        Submission => (format!("AUTH {mechanism} {message}"), ["235", "535", "454"]),
        _ => (format!("AUTHENTICATE \"{mechanism}\" \"{message}\""), ["OK", "NO \"", "NO (TRYLATER)"]),
    };
    let (mut stream, _) = connect(node, protocol);
    let mut exchange = |line: &str| {
        stream.get_mut().write_all(format!("{line}\r\n").as_bytes()).unwrap();
        read_line(&mut stream)
    };
    let mut reply = exchange(&command);
    // RFC 7628 section 3.2.3: the client acknowledges the error.
    if ["+ ", "334", "\""].iter().any(|challenge| reply.starts_with(challenge)) {
        reply = exchange(if protocol == ManageSieve { "\"AQ==\"" } else { "AQ==" });
    }
    classify(&reply, replies)
}

fn read_line(stream: &mut impl BufRead) -> String {
    let mut line = String::new();
    assert_ne!(stream.read_line(&mut line).unwrap(), 0, "the node closed the connection");
    line
}

fn classify(reply: &str, [accepted, wrong, temporary]: [&str; 3]) -> Outcome {
    match reply {
        _ if reply.starts_with(accepted) => Outcome::Accepted,
        _ if reply.starts_with(temporary) => Outcome::Temporary,
        _ if reply.contains("disabled") => Outcome::Disabled,
        _ if reply.contains("app password") || reply.contains("code-needed") => Outcome::SecondFactor,
        _ if reply.starts_with(wrong) => Outcome::Wrong,
        _ => panic!("unexpected reply: {reply}"),
    }
}
