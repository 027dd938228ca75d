//! Our decoding of real mail against that of mail-parser. White space is compared as the gaps between words.

use mail_parser::MessageParser;
use protocols_base::mime::{Address, Digest, Scanner, decode_text, part_text};
use tests::real_mail::real_mail;

fn digest(message: &[u8]) -> Digest {
    let mut scanner = Scanner::new();
    scanner.push(message);
    scanner.finish_digest()
}

fn spaced(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Pairs of our view and theirs, each with its name.
fn views(message: &[u8]) -> Vec<(&'static str, String, String)> {
    let (ours, theirs) = (digest(message), MessageParser::new().parse(message).unwrap());
    let (envelope, parts) = (&ours.envelope, &ours.structure.parts);
    let first = |name: &str| theirs.headers().iter().find(|field| field.raw_name().eq_ignore_ascii_case(name));
    let subject = first("Subject").and_then(|field| field.value().as_text()).unwrap_or_default();
    let mut views = vec![("subject", envelope.decoded_subject().unwrap_or_default(), subject.to_owned())];
    for (name, list) in [("From", &envelope.from), ("To", &envelope.to), ("Cc", &envelope.cc)] {
        let people =
            first(name).and_then(|field| field.value().as_address()).into_iter().flat_map(|list| list.mailboxes());
        // Lists that break the grammar are repaired in different ways: names are compared where the address is the same.
        for (our, their) in list.iter().filter(|address| !Address::is_group_marker(address)).zip(people) {
            if our.address().as_deref() == their.address() {
                views.push((
                    "name",
                    our.decoded_name().unwrap_or_default(),
                    their.name().unwrap_or_default().to_owned(),
                ));
            }
        }
    }
    for their in theirs.root().parts() {
        let Some(our) = parts.iter().find(|part| part.body.start == u64::from(their.offset_body())) else { continue };
        let name = their.attachment_name().unwrap_or_default();
        views.push(("file name", our.file_name().unwrap_or_default(), name.to_owned()));
        if let Some(text) = their.text()
            && our.is_text()
            && their.decoded_checked().1.is_empty()
        {
            views.push(("text", part_text(our, &mut &message[..], usize::MAX).unwrap().text, text.to_string()));
        }
    }
    views
}

/// Whether a difference is one of those in which mail-parser is wrong, or in which neither is.
fn is_explained(view: &str, ours: &str, theirs: &str) -> bool {
    let errors = |text: &str| text.matches('\u{fffd}').count();
    let ascii = |text: &str| text.chars().filter(char::is_ascii_graphic).collect::<String>();
    // It reads raw fields and texts without a label as UTF-8.
    let is_mislabelled = errors(theirs) > 0 && errors(ours) <= errors(theirs);
    is_mislabelled
        || match view {
            // It keeps a stray word behind the address, comments, and encoded words within a word.
            "name" => {
                ours.is_empty() && !theirs.contains(' ')
                    || theirs.starts_with(&format!("{ours} ("))
                    || theirs.contains("=?")
            }
            "text" => {
                // It ends a part at a line that only begins with the boundary.
                ours.starts_with(&format!("{theirs} --"))
                    // It finds no UTF-8 under the label US-ASCII.
                    || theirs.len() > ours.len() && ascii(ours) == ascii(theirs) && !ours.is_ascii()
                    // It drops a lone carriage return in quoted-printable, which joins words.
                    || ours.len() > theirs.len() && ours.replace(' ', "") == theirs.replace(' ', "")
            }
            _ => false,
        }
}

#[test]
fn real_mail_is_decoded_as_by_mail_parser() {
    let (mut compared, mut explained, mut wrong) = (0, 0, Vec::new());
    for mail in real_mail(1_000) {
        for (view, ours, theirs) in views(&mail.bytes) {
            let (ours, theirs) = (spaced(&ours), spaced(&theirs));
            compared += 1;
            if ours == theirs {
            } else if is_explained(view, &ours, &theirs) {
                explained += 1;
            } else {
                let same = ours.chars().zip(theirs.chars()).take_while(|(one, other)| one == other).count();
                let shown = |text: &str| text.chars().skip(same.saturating_sub(30)).take(90).collect::<String>();
                wrong.push(format!("{}, {view}: {:?}, theirs {:?}", mail.name, shown(&ours), shown(&theirs)));
            }
        }
    }
    println!("{compared} texts compared, {explained} known differences");
    assert!(wrong.is_empty(), "{} differences:\n{}", wrong.len(), wrong.join("\n"));
    assert!(compared > 50 && explained < compared / 10);
}

/// When it has learnt all of these, it can decode whole fields for us.
#[test]
fn mail_parser_cannot_decode_whole_fields() {
    let mut is_wrong = false;
    for (raw, expected) in [
        (&b"=?utf-8?q?Gr=C3?= =?utf-8?q?=BC=C3=9Fe?="[..], "Grüße"),
        (b"=?UTF-8?B?R3LDv?= =?UTF-8?B?MOfZQ==?=", "Grüße"),
        (b"=?utf-8?b?YWJjZA?=", "abcd"),
        (b"(=?iso-8859-1?q?a?=)", "(a)"),
        (b"caf\xe9", "café"),
        (b"=?iso-2022-kr?b?GyQpQw4+SDNnDw==?=", "안녕"),
    ] {
        let message = [b"Subject: ", raw, b"\r\n\r\n"].concat();
        assert_eq!(decode_text(raw), expected);
        is_wrong |= MessageParser::new().parse(&message).unwrap().subject() != Some(expected);
    }
    assert!(is_wrong);
}
