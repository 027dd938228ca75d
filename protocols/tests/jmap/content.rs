//! What is inside parts: attached messages, winmail.dat, signatures and delivery reports.

use super::account::Account;
use proptest::prelude::*;
use proptest::sample::Index;
use protocols_base::mime::read_range;
use protocols_base::mime::seven_bit::ContentEncoder;
use protocols_jmap::limits::parts::TNEF_FILES_MAX;
use protocols_jmap::unpack::{Reader, View, unpack};
use serde_json::{Value, json};

const TNEF: &[u8] = include_bytes!("../../../fuzz/corpus/unpack/tnef");
const CMS: &[u8] = include_bytes!("../../../fuzz/corpus/unpack/cms");

pub fn sample(name: &str) -> String {
    std::fs::read_to_string(format!("{}/../tests/mail/{name}.eml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn parse(account: &mut Account, blob: &Value) -> Value {
    let properties = "subject from textBody htmlBody attachments bodyValues protection deliveryReport invitation";
    let properties: Vec<_> = properties.split(' ').collect();
    let asked = json!({ "blobIds": [blob], "properties": properties, "fetchAllBodyValues": true });
    account.call("Email/parse", asked).unwrap()["parsed"][blob.as_str().unwrap()].take()
}

pub fn unpacked(message: impl AsRef<[u8]>) -> (Account, Value) {
    let mut account = Account::new();
    let blob = account.upload(message.as_ref());
    let email = parse(&mut account, &json!(format!("{blob}-u")));
    (account, email)
}

fn text(email: &Value, list: &str) -> String {
    let value = |part: &Value| email["bodyValues"][part["partId"].as_str().unwrap()]["value"].as_str();
    email[list].as_array().unwrap().iter().filter_map(value).collect::<String>().trim().to_owned()
}

fn names(email: &Value) -> Vec<&str> {
    email["attachments"].as_array().unwrap().iter().map(|part| part["name"].as_str().unwrap_or_default()).collect()
}

fn file(account: &Account, email: &Value, name: &str) -> Vec<u8> {
    let at = names(email).iter().position(|own| *own == name).unwrap();
    account.download(email["attachments"][at]["blobId"].as_str().unwrap())
}

fn pdf() -> Vec<u8> {
    let (account, email) = unpacked(sample("scanner-files-as-octet-stream"));
    file(&account, &email, "invoice.PDF")
}

fn message(subtype: &str, content: &[u8]) -> Vec<u8> {
    let header = format!("Content-Type: application/{subtype}\r\nContent-Transfer-Encoding: base64\r\n\r\n");
    let (mut encoder, mut message) = (ContentEncoder::base64(), header.into_bytes());
    encoder.push(content, &mut message);
    encoder.finish(&mut message);
    message
}

fn winmail(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut stream = TNEF[..6].to_vec();
    for (name, content) in files {
        for (id, data) in [(0x69002_u32, &[0; 14][..]), (0x18010, name.as_bytes()), (0x6800f, content)] {
            stream.extend([&[2][..], &id.to_le_bytes(), &(data.len() as u32).to_le_bytes(), data, &[0, 0]].concat());
        }
    }
    message("ms-tnef", &stream)
}

#[test]
fn encoded_messages_within_each_other_have_their_files() {
    let (mut account, outer) = unpacked(sample("nested-eml-as-octet-stream"));
    let middle = parse(&mut account, &outer["attachments"][0]["blobId"]);
    let inner = parse(&mut account, &middle["attachments"][0]["blobId"]);
    assert_eq!(inner["subject"], "Floor plan");
    assert_eq!(file(&account, &inner, "copy.pdf"), pdf());
}

#[test]
fn winmail_gives_its_text_files_and_messages() {
    let (mut account, email) = unpacked(sample("outlook-winmail"));
    assert_eq!(text(&email, "textBody"), "Grüße, the figures are final.");
    assert!(text(&email, "htmlBody").starts_with("<p>Grüße, the figures are <b>final</b>.</p><img"), "{email}");
    assert_eq!(email["htmlBody"][1]["cid"], "image001.png@01DC");
    assert_eq!(names(&email), ["Quartalsübersicht für das Büro.pdf", ""]);
    assert_eq!(file(&account, &email, names(&email)[0]), pdf());
    let inner = parse(&mut account, &email["attachments"][1]["blobId"]);
    assert_eq!(inner["from"], json!([{ "name": "Mia Chen", "email": "mia@partner.example" }]));
    assert_eq!((text(&inner, "textBody").as_str(), names(&inner)), ("Café Да 😀", vec!["message.rtf"]));
}

#[test]
fn the_winmail_of_another_message_does_not_replace_the_text() {
    let (_, email) = unpacked(sample("outlook-winmail").replace("X-MS-TNEF", "X-Other"));
    assert_eq!(text(&email, "htmlBody").matches("the figures").count(), 2);
}

#[test]
fn a_container_that_is_not_read_completely_stays() {
    let cut = &TNEF[..TNEF.len() - 40];
    let (account, email) = unpacked(message("ms-tnef", cut));
    assert_eq!(file(&account, &email, names(&email)[0]), pdf());
    assert_eq!(file(&account, &email, "winmail.dat"), cut);
    let (_, email) = unpacked(winmail(&vec![("a", &b"x"[..]); TNEF_FILES_MAX + 1]));
    assert_eq!(names(&email)[TNEF_FILES_MAX..], ["winmail.dat"]);
    for subtype in ["ms-tnef", "pkcs7-mime"] {
        let (account, email) = unpacked(message(subtype, &CMS[..70]));
        assert_eq!(file(&account, &email, ""), &CMS[..70]);
    }
}

#[test]
fn a_name_in_winmail_is_no_path_and_no_header() {
    let (_, email) = unpacked(winmail(&[("..\\..\\a\"\r\nX: b", b"x")]));
    assert_eq!(names(&email), ["a\"X: b"]);
}

#[test]
fn signed_and_encrypted_mail_says_what_it_is() {
    for (name, kind, format) in [
        ("openssl-smime-detached", "signed", "S/MIME"),
        ("openssl-smime-opaque", "signed", "S/MIME"),
        ("openssl-smime-opaque-streamed", "signed", "S/MIME"),
        ("openssl-smime-encrypted", "encrypted", "S/MIME"),
        ("gpg-mime-signed", "signed", "OpenPGP"),
        ("gpg-mime-encrypted", "encrypted", "OpenPGP"),
    ] {
        let whole = sample(name).replace("smime-type", "x-type");
        let within = |header: &str| {
            format!(
                "Content-Type: multipart/mixed; boundary=zz\r\n\r\n--zz\r\n{header}{whole}\r\n--zz\r\n\r\nPS\r\n--zz--"
            )
        };
        for (message, is_whole) in [(&whole, true), (&within(""), false)] {
            let (account, email) = unpacked(message);
            let found = &email["protection"][0];
            assert_eq!(json!([found["kind"], found["format"], found["isWhole"]]), json!([kind, format, is_whole]));
            assert_eq!(text(&email, "textBody").contains("The contract is ready."), kind == "signed", "{name}");
            assert_eq!(text(&email, "textBody").ends_with("PS"), !is_whole, "{name}");
            if (kind, format) == ("signed", "S/MIME") {
                assert_eq!(file(&account, &email, "contract.pdf"), pdf());
            }
        }
        assert_eq!(unpacked(within("Content-Type: message/rfc822\r\n\r\n")).1["protection"], json!([]), "{name}");
    }
}

#[test]
fn bounces_name_their_recipients() {
    let read = |message: &str| -> Vec<String> {
        let report = unpacked(message).1["deliveryReport"].take();
        let line =
            |it: &Value| ["email", "action", "status", "diagnostic"].map(|key| it[key].as_str().unwrap()).join("|");
        report["recipients"].as_array().into_iter().flatten().map(line).collect()
    };
    let both = sample("sendmail-bounce-and-delay");
    let failed = "omar@partner.example|failed|5.3.0|553 5.3.0 <omar@partner.example>... User unknown";
    for message in [both.replace("\r\n\r\nFinal", "\r\nFinal"), both] {
        assert_eq!(read(&message), [failed, "mia@branch.example|delayed|4.4.1|"]);
    }
    let full = "mia@partner.example|failed||host mx.partner.example [192.0.2.7] 552 5.2.2 Mailbox full";
    assert_eq!(read(&sample("exim-bounce")), [full]);
    let qmail =
        "Subject: failure notice\n\nHi. This is the qmail-send program.\n\n<a@x.test>:\nNo.\n\n--- Below\n<b@x>:\n";
    assert_eq!(read(qmail), ["a@x.test|failed||No."]);
    assert!(read(&sample("gpg-inline-signed")).is_empty());
}

proptest! {
    #[test]
    fn damaged_containers_give_a_readable_message(
        changes in prop::collection::vec((any::<Index>(), any::<u8>()), 1..12),
        start: Index,
    ) {
        for (subtype, content) in [("ms-tnef", TNEF), ("pkcs7-mime", CMS)] {
            let mut content = content.to_vec();
            changes.iter().for_each(|(at, octet)| *at.get_mut(&mut content) = *octet);
            let message = message(subtype, &content);
            let body = &mut message.as_slice();
            let view = unpack(View::body(message.len() as u64), body, b"seed").unwrap();
            let mut read = |start| read_range(&mut Reader(&view, body), start..view.length(), usize::MAX).unwrap();
            let start = start.index(view.length() as usize);
            prop_assert_eq!(read(0).split_off(start), read(start as u64));
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(12))]
    #[test]
    fn long_messages_are_decoded_alike_across_chunks(piece in "[aä= \t]{1,9}") {
        let text = format!("{piece}.").repeat(70_000 / (piece.len() + 1));
        for (name, mut encoder) in [("base64", ContentEncoder::base64()), ("quoted-printable", ContentEncoder::quoted_printable())] {
            let mut outer = format!("Content-Transfer-Encoding: {name}\r\n\r\n").into_bytes();
            encoder.push(format!("Subject: a\r\n\r\n{text}").as_bytes(), &mut outer);
            encoder.finish(&mut outer);
            let mut account = Account::new();
            let blob = account.upload(&outer) + "-0-0";
            prop_assert!(account.download(&blob).trim_ascii_end() == text.as_bytes(), "{}", name);
        }
    }

    #[test]
    fn files_of_any_length_come_out_of_winmail_unchanged(short in 0..120_u32, long in 0..90_000_u32) {
        let [short, long] = [short, long].map(|length| (0..length).map(|at| (at % 251) as u8).collect::<Vec<_>>());
        let (account, email) = unpacked(winmail(&[("long", &long), ("short", &short)]));
        prop_assert!(file(&account, &email, "long") == long && file(&account, &email, "short") == short);
    }
}
