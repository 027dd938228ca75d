//! Odd but real mail and what a person should see of it: each file in `odd_mail/` holds messages of one kind.
//!
//! ```text
//! === a short name
//! the message; lines end in CRLF, `\xNN` is an octet, `\` at the end joins two lines
//! ---
//! subject: what is expected of one view; views that are not named are not looked at
//! ```

use protocols_base::mime::{Address, Digest, Part, Scanner, preview};
use std::path::Path;

struct Case {
    name: String,
    message: Vec<u8>,
    expected: Vec<(String, String)>,
}

/// Replaces `\xNN` by the octet.
fn octets(line: &str) -> Vec<u8> {
    let mut pieces = line.split("\\x");
    let mut octets = pieces.next().unwrap().as_bytes().to_vec();
    for piece in pieces {
        octets.push(u8::from_str_radix(&piece[..2], 16).unwrap());
        octets.extend_from_slice(&piece.as_bytes()[2..]);
    }
    octets
}

fn case(text: &str) -> Case {
    let (name, rest) = text.split_once('\n').unwrap();
    let (message, expected) = rest.split_once("\n---\n").unwrap_or_else(|| panic!("{name} has no views"));
    let mut octets_of_message = Vec::new();
    for line in message.split('\n') {
        let joined = line.strip_suffix('\\');
        octets_of_message.extend(octets(joined.unwrap_or(line)));
        if joined.is_none() {
            octets_of_message.extend(b"\r\n");
        }
    }
    let view = |line: &str| {
        let (view, value) = line.split_once(':').unwrap_or_else(|| panic!("{name}: {line}"));
        (view.to_owned(), value.trim().to_owned())
    };
    let expected = expected.lines().filter(|line| !line.is_empty()).map(view).collect();
    Case { name: name.to_owned(), message: octets_of_message, expected }
}

fn addresses(list: &[Address]) -> String {
    let show = |address: &Address| match (address.decoded_name(), address.address()) {
        (Some(name), Some(address)) => format!("{name} <{address}>"),
        (None, Some(address)) => address,
        (_, None) => address.mailbox.as_ref().map_or(";".to_owned(), |group| format!("{}:", group.decoded())),
    };
    list.iter().map(show).collect::<Vec<_>>().join(", ")
}

/// `mixed(text/plain utf-8, application/pdf "a.pdf")`
fn outline(digest: &Digest, part: &Part) -> String {
    let children: Vec<String> = digest.structure.children(part).map(|child| outline(digest, child)).collect();
    let mut text = format!("{}/{}", part.media_type, part.subtype);
    if !children.is_empty() {
        return format!("{}({})", part.subtype, children.join(", "));
    }
    if let Some(charset) = part.charset() {
        text.push_str(&format!(" {}", String::from_utf8_lossy(&charset)));
    }
    if let Some(name) = part.file_name() {
        text.push_str(&format!(" \"{name}\""));
    }
    text
}

fn view(case: &Case, name: &str) -> String {
    let mut scanner = Scanner::new();
    case.message.chunks(7).for_each(|chunk| scanner.push(chunk));
    let digest = scanner.finish_digest();
    let envelope = &digest.envelope;
    match name {
        "subject" => envelope.decoded_subject().unwrap_or_else(|| "-".into()),
        "from" => addresses(&envelope.from),
        "to" => addresses(&envelope.to),
        "cc" => addresses(&envelope.cc),
        "date" => {
            let day = digest.sent_date.and_then(|date| chrono::DateTime::from_timestamp(date.local_day() * 86_400, 0));
            day.map_or("-".to_owned(), |day| day.format("%Y-%m-%d").to_string())
        }
        "parts" => outline(&digest, digest.structure.root().unwrap()),
        "preview" => preview(&digest.structure, &mut &*case.message).unwrap(),
        other => panic!("{}: no view {other}", case.name),
    }
}

#[test]
fn people_see_what_was_meant() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/odd_mail");
    let (mut count, mut wrong) = (0, Vec::new());
    for file in std::fs::read_dir(folder).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        for case in text.split("\n=== ").skip(1).map(case) {
            count += 1;
            for (name, expected) in &case.expected {
                let seen = view(&case, name);
                if seen != *expected {
                    wrong.push(format!("{}: {name}\n  expected {expected}\n  seen     {seen}", case.name));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    assert!(count >= 100, "{count} messages");
}
