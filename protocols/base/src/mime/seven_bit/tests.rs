//! Messages before and after the conversion, and that it loses nothing.

use super::super::transfer::Decoder;
use super::super::{Scanner, decode_text, fields, unfold};
use super::*;
use crate::limits::mime::{DEPTH_MAX, PARTS_MAX};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use proptest::prelude::*;

fn surveyed(message: &[u8]) -> Survey {
    let mut source = message;
    survey(&mut source, message.len() as u64).unwrap()
}

fn converted(message: &[u8]) -> Vec<u8> {
    let Content::Convertible(conversion) = surveyed(message).content else { panic!("{:?}", surveyed(message)) };
    let (mut source, mut into, mut converter) = (message, Vec::new(), conversion.begin());
    while converter.next(&mut source, &mut into).unwrap() {}
    into
}

fn text(message: &str) -> String {
    String::from_utf8(converted(message.as_bytes())).unwrap()
}

#[test]
fn plain_text_becomes_quoted_printable_and_gets_what_mime_asks() {
    let message = "Subject: s\r\nContent-Transfer-Encoding:\r\n 8bit\r\nTo: a@b\r\n\r\ngrüße = \r\nFrom here\r\n";
    assert_eq!(
        text(message),
        "Subject: s\r\nTo: a@b\r\nMIME-Version: 1.0\r\nContent-Type: text/plain; charset=unknown-8bit\r\n\
         Content-Transfer-Encoding: quoted-printable\r\n\r\ngr=C3=BC=C3=9Fe =3D=20\r\n=46rom here\r\n"
    );
}

#[test]
fn only_the_parts_that_need_it_change() {
    let message = "MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\nContent-Transfer-Encoding: 8bit\r\n\r\n\
        préambule\r\n--b\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\n\r\né\r\n\
        --b\r\n\r\nascii\r\n--b\r\nContent-Type: application/x\r\n\r\n\u{e9}\r\nz\r\n\
        --b\r\nContent-Type: message/rfc822\r\nContent-Transfer-Encoding: 8bit\r\n\r\nSubject: in\r\n\r\nü\r\n--b--\r\nfin\r\n";
    assert_eq!(
        text(message),
        "MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\nContent-Transfer-Encoding: 7bit\r\n\r\n\
        pr??ambule\r\n--b\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n\
        =C3=A9\r\n--b\r\n\r\nascii\r\n--b\r\nContent-Type: application/x\r\nContent-Transfer-Encoding: base64\r\n\r\nw6kNCno=\r\n\
        --b\r\nContent-Type: message/rfc822\r\nContent-Transfer-Encoding: 7bit\r\n\r\nSubject: in\r\nMIME-Version: 1.0\r\n\
        Content-Type: text/plain; charset=unknown-8bit\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n=C3=BC\r\n\
        --b--\r\nfin\r\n"
    );
}

#[test]
fn signed_and_encrypted_parts_stay_as_they_are() {
    for subtype in ["signed", "encrypted"] {
        let message = |inner: &str| {
            format!(
                "Content-Type: multipart/mixed; boundary=o\r\n\r\n--o\r\nContent-Type: multipart/{subtype}; boundary=i\r\n\r\n\
                 --i\r\n\r\n{inner}\r\n--i--\r\n--o\r\n\r\nü\r\n--o--\r\n"
            )
        };
        assert_eq!(surveyed(message("é").as_bytes()).content, Content::Unconvertible);
        assert!(text(&message("e")).contains("--i\r\n\r\ne\r\n--i--\r\n--o\r\nContent-Transfer-Encoding: quoted"));
    }
    let partial = "Content-Type: message/partial; id=x; number=1\r\n\r\né\r\n";
    assert_eq!(surveyed(partial.as_bytes()).content, Content::Unconvertible);
    let unknown = "Content-Transfer-Encoding: x-uuencode\r\n\r\né\r\n";
    assert_eq!(surveyed(unknown.as_bytes()).content, Content::Unconvertible);
}

#[test]
fn seven_bit_content_and_headers_are_told_apart() {
    let plain = surveyed(b"Subject: s\r\n\r\nx\r\n");
    assert_eq!(plain, Survey { header_is_eight_bit: false, content: Content::SevenBit });
    let header = surveyed("Subject: ü\r\n\r\nx\r\n".as_bytes());
    assert_eq!(header, Survey { header_is_eight_bit: true, content: Content::SevenBit });
    assert!(!surveyed("Subject: u\r\n\r\nü\r\n".as_bytes()).header_is_eight_bit);
}

#[test]
fn broken_encoded_parts_stay_decodable() {
    let quoted = "MIME-Version: 1.0\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n=C3=BC ü\r\n";
    assert!(text(quoted).ends_with("quoted-printable\r\n\r\n=C3=BC =C3=BC\r\n"));
    let base64 = "MIME-Version: 1.0\r\nContent-Transfer-Encoding: base64\r\n\r\neHg=\r\nü\r\n";
    assert!(text(base64).ends_with("base64\r\n\r\neHg=\r\n\r\n"));
}

#[test]
fn lines_stay_short_and_long_ones_come_back() {
    for kind in ["text/plain", "application/octet-stream"] {
        let body = format!("{} \tü{}\t\r\n.\r\n\r\nx", "y".repeat(5000), "ä".repeat(40_000));
        let message = format!("Content-Type: {kind}\r\n\r\n{body}");
        let new = converted(message.as_bytes());
        assert!(new.is_ascii() && new.split(|octet| *octet == b'\n').all(|line| line.len() <= 77));
        assert_eq!(decoded(&new), body.as_bytes());
    }
}

fn decoded(message: &[u8]) -> Vec<u8> {
    let mut scanner = Scanner::new();
    scanner.push(message);
    let structure = scanner.finish();
    let root = structure.root().unwrap();
    let (mut decoder, mut content) = (Decoder::new(root.transfer_encoding()).unwrap(), Vec::new());
    decoder.push(&message[root.body.start as usize..root.body.end as usize], &mut content);
    decoder.finish(&mut content);
    content
}

/// The message for a host with 8BITMIME.
fn shortened(message: &str) -> String {
    let mut source = message.as_bytes();
    let Some(conversion) = shorten_lines(&mut source, message.len() as u64, false).unwrap() else {
        return message.to_owned();
    };
    let (mut into, mut converter) = (Vec::new(), conversion.begin());
    while converter.next(&mut source, &mut into).unwrap() {}
    assert!(into.split(|octet| matches!(octet, b'\r' | b'\n')).all(|line| line.len() <= 998), "{message}");
    String::from_utf8(into).unwrap()
}

/// The type and the decoded content of each part without children.
fn leaves(message: &str) -> Vec<(String, Vec<u8>)> {
    let mut scanner = Scanner::new();
    scanner.push(message.as_bytes());
    let leaf = |part: &crate::mime::Part| {
        let (mut decoder, mut content) = (Decoder::new(part.transfer_encoding()).unwrap(), Vec::new());
        decoder.push(&message.as_bytes()[part.body.start as usize..part.body.end as usize], &mut content);
        decoder.finish(&mut content);
        (format!("{}/{}", part.media_type, part.subtype), content)
    };
    scanner.finish().parts.iter().filter(|part| part.children.is_empty()).map(leaf).collect()
}

#[test]
fn a_line_of_998_octets_stays_and_one_of_999_is_encoded() {
    let message = |length| format!("Subject: s\r\n\r\n{}\r\n", "x".repeat(length));
    assert_eq!(shortened(&message(998)), message(998));
    assert!(!has_long_line(message(998).as_bytes()) && has_long_line(message(999).as_bytes()));
    let expected = "Subject: s\r\nMIME-Version: 1.0\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\nxxx";
    assert!(shortened(&message(999)).starts_with(expected));
    assert_eq!(text(&message(999)), shortened(&message(999)));
}

#[test]
fn long_lines_in_every_kind_of_part_keep_their_content() {
    let html = "<td style=\"a=b\">grüße --b</td> ".repeat(2_000);
    let parts = [
        format!("Content-Type: text/html; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\n\r\n{html}"),
        format!("Content-Type: application/json\r\n\r\n[{}1]", "1,".repeat(3_000)),
        format!("Content-Type: image/png\r\nContent-Transfer-Encoding: base64\r\n\r\n{}", STANDARD.encode(&html)),
        format!("Content-Transfer-Encoding: quoted-printable\r\n\r\n{}=\r\nend  ", "gr=C3=BC=C3=9Fe x".repeat(300)),
        format!("Content-Transfer-Encoding: quoted-printable\r\n\r\n{}--b\r\n{}", "x".repeat(73), "y".repeat(2_000)),
        format!("\r\n{}--b\r\n{}", "x".repeat(75), "y".repeat(2_000)),
        format!("Content-Type: message/rfc822\r\n\r\nSubject: inner\r\n\r\n{html}"),
        format!("Content-Type: multipart/signed; boundary=s\r\n\r\n--s\r\n\r\n{}\r\n--s--", "z".repeat(2_000)),
    ];
    let untouched = "--b\r\nContent-Transfer-Encoding: 8bit\r\n\r\nkurz und schön\r\n--b--\r\n";
    for part in parts {
        let preamble = format!("--b {}", "p".repeat(2_000));
        let message =
            format!("Content-Type: multipart/mixed; boundary=b\r\n\r\n{preamble}\r\n--b\r\n{part}\r\n{untouched}");
        assert!(shortened(&message).ends_with(untouched));
        for new in [shortened(&message), text(&message)] {
            assert!(!has_long_line(new.as_bytes()) && leaves(&new) == leaves(&message), "{new}");
        }
    }
}

#[test]
fn escaping_stray_octets_of_quoted_printable_makes_no_long_line() {
    let (full_line, stray) = ("x".repeat(75), "é".repeat(200));
    let message = format!("Content-Transfer-Encoding: quoted-printable\r\n\r\n{full_line}=\r\n{stray}\r\n");
    let new = text(&message);
    assert!(new.is_ascii() && !has_long_line(new.as_bytes()), "{new}");
    assert_eq!(leaves(&new), leaves(&message));
}

#[test]
fn what_cannot_be_encoded_is_folded() {
    let long = "word ".repeat(1_000) + "end";
    let many =
        format!("Content-Type: multipart/mixed; boundary=b\r\n\r\n{}--b\r\n", "--b\r\n\r\nx\r\n".repeat(PARTS_MAX));
    for header in [
        "Content-Type: message/delivery-status\r\n",
        "Content-Type: message/partial; id=x; number=1\r\n",
        "Content-Transfer-Encoding: x-uuencode\r\n",
        &"Content-Type: message/rfc822\r\n\r\n".repeat(DEPTH_MAX),
        &"X-Filler: x\r\n".repeat(30_000),
        &many,
    ] {
        let message = format!("{header}\r\n{long}\r\n");
        assert!(shortened(&message).replace("\r\n ", " ") == message, "{header:.60}");
    }
}

#[test]
fn binary_parts_of_a_binary_message_have_no_lines() {
    let message = format!("Content-Type: image/png\r\nContent-Transfer-Encoding: binary\r\n\r\n{}", "x".repeat(2_000));
    assert_eq!(shorten_lines(&mut message.as_bytes(), message.len() as u64, true).unwrap(), None);
    assert!(shortened(&message).contains("Content-Transfer-Encoding: base64\r\n"));
}

#[test]
fn long_header_fields_are_folded_and_keep_their_meaning() {
    let folded = |value: &str| {
        let new = shortened(&format!("Subject:{value}\r\nTo: a@b\r\n\r\ntext\r\n"));
        assert!(new.ends_with("\r\nTo: a@b\r\n\r\ntext\r\n") && !new.contains("\n \r"), "{new}");
        String::from_utf8(unfold(fields(new.as_bytes()).next().unwrap().value).into_owned()).unwrap()
    };
    let ids = "<0123456789@example.org> ".repeat(200);
    assert_eq!(folded(&ids), ids.trim());
    assert_eq!(folded(&ids.replace(' ', "")).replace("> <", "><"), ids.replace(' ', ""));
    let addresses = "somebody@example.org,".repeat(200);
    assert_eq!(folded(&addresses).replace(", ", ","), addresses);
    assert_eq!(folded(&format!("a{}b", " ".repeat(5_000))).split_whitespace().collect::<Vec<_>>(), ["a", "b"]);
    let subject = "会議のお知らせü".repeat(200);
    assert_eq!(folded(&subject).replace(' ', ""), subject);
    let quoted: String = subject.bytes().map(|octet| format!("={octet:02X}")).collect();
    for value in [
        format!(" =?UTF-8?B?{}?=", STANDARD.encode(&subject)),
        format!("=?utf-8?q?{quoted}?="),
        format!("=?UTF-8?B?{}?=", STANDARD.encode("会議のお知らせü")).repeat(200),
    ] {
        let words = folded(&value);
        assert_eq!(decode_text(words.as_bytes()), subject);
        // RFC 2047 section 5: each word has whole characters.
        assert_eq!(words.split(' ').map(|word| decode_text(word.as_bytes()).to_string()).collect::<String>(), subject);
    }
}

proptest! {
    #[test]
    fn no_message_keeps_a_long_line(
        pieces in prop::collection::vec(
            (
                prop::sample::select(vec![
                    "Content-Type: multipart/mixed; boundary=b\r\n", "Content-Type: message/rfc822\r\n", "\r\n", "\r\n\r\n", "\n", "\r",
                    "--b\r\n", "--b--\r\n", "Content-Transfer-Encoding: base64\r\n", "Content-Transfer-Encoding: quoted-printable\r\n",
                    "=?utf-8?b?", "=?x?q?", "?=", "",
                ]),
                prop::sample::select(vec!["", "", "", "x", "é", " ", "=", "-", "g", ",", "=A0", "x ", "= "]),
                prop_oneof![0..3_usize, 970..1_010_usize, 0..2_500_usize],
            ),
            0..10,
        ),
    ) {
        let message: String = pieces.iter().map(|(start, fill, count)| format!("{start}{}", fill.repeat(*count))).collect();
        let (mut source, mut new) = (message.as_bytes(), Vec::new());
        match shorten_lines(&mut source, message.len() as u64, false).unwrap() {
            Some(conversion) => {
                let mut converter = conversion.begin();
                while converter.next(&mut source, &mut new).unwrap() {}
            }
            None => new.extend_from_slice(source),
        }
        prop_assert!(!has_long_line(&new));
        match surveyed(source).content {
            Content::SevenBit => prop_assert!(!has_long_line(source)),
            Content::Convertible(_) => prop_assert!(!has_long_line(&converted(source))),
            Content::Unconvertible => prop_assert!(!message.is_ascii()),
        }
    }

    #[test]
    fn any_text_is_converted_without_loss(lines in prop::collection::vec("[ -~é\t=.]{0,100}", 1..8), text in any::<bool>()) {
        let kind = if text { "text/plain" } else { "image/x" };
        let body = lines.join("\r\n");
        let message = format!("Content-Type: {kind}\r\n\r\n{body}é");
        let new = converted(message.as_bytes());
        prop_assert!(new.is_ascii());
        prop_assert_eq!(decoded(&new), format!("{body}é").into_bytes());
    }

    #[test]
    fn no_message_panics_and_none_stays_eight_bit(
        pieces in prop::collection::vec(
            prop::sample::select(vec![
                "Content-Type: multipart/mixed; boundary=b\r\n", "Content-Type: message/rfc822\r\n", "\r\n", "\n", "--b\r\n",
                "--b--\r\n", "x", "é", "Content-Transfer-Encoding: 8bit\r\n", "Content-Type: text/plain\r\n", " ", "\r",
            ]),
            0..24,
        ),
    ) {
        let message = pieces.concat();
        let found = surveyed(message.as_bytes());
        if let Content::Convertible(_) = found.content {
            prop_assert!(found.header_is_eight_bit || converted(message.as_bytes()).is_ascii());
        }
    }
}
