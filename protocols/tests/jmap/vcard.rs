//! vCard files as programs write them.

use super::account::Account;
use super::card_mirror::{catch_up, edit, photo, put};
use model::{AccountId, ReadError};
use proptest::prelude::*;
use protocols_jmap::contacts::export::{self, Part};
use protocols_jmap::contacts::import::{Failure, Import, Report, put_into};
use protocols_jmap::vcard;
use serde_json::{Value, json};

/// Contacts of macOS and iOS: groups with labels, a picture, a birthday without year.
pub const APPLE: &str = "BEGIN:VCARD\r\nVERSION:3.0\r\nPRODID:-//Apple Inc.//macOS 14.5//EN\r\nN:Müller;Jörg;Karl;Dr.;\r\n\
    FN:Dr. Jörg Karl Müller\r\nORG:Hafen & Söhne\\, GmbH;Einkauf\r\nTITLE:Leiter\r\n\
    EMAIL;type=INTERNET;type=WORK;type=pref:joerg@hafen.example\r\n\
    item1.EMAIL;type=INTERNET:boot@hafen.example\r\nitem1.X-ABLabel:Boot\r\n\
    TEL;type=CELL;type=VOICE;type=pref:+49 170 1234567\r\nTEL;type=HOME;type=FAX:030 99\r\n\
    item2.ADR;type=HOME;type=pref:;;Am Kai 7\\nHinterhaus;Hamburg;;20457;Deutschland\r\nitem2.X-ABADR:de\r\n\
    item3.URL;type=pref:https://hafen.example\r\nitem3.X-ABLabel:_$!<HomePage>!$_\r\n\
    BDAY;X-APPLE-OMIT-YEAR=1604:1604-05-03\r\nNOTE:erste Zeile\\nzweite\\; Zeile\r\n\
    PHOTO;ENCODING=b;TYPE=PNG:iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9\r\n \
    awAAAABJRU5ErkJggg==\r\nUID:5A1C-ABPerson\r\nREV:2024-05-01T10:00:00Z\r\nEND:VCARD\r\n";

/// Google Contacts: no UID.
const GOOGLE: &str = "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Bo Li\r\nN:Li;Bo;;;\r\nEMAIL;TYPE=INTERNET;TYPE=HOME:bo@mail.example\r\n\
    TEL;TYPE=CELL:5551234\r\nADR;TYPE=HOME:;;1 Main St;Springfield;IL;62701;US;1 Main St\\nSpringfield\\, IL 62701\\nUS\r\n\
    BDAY:1990-02-28\r\nCATEGORIES:myContacts,Rowing\r\nEND:VCARD\r\n";

/// Outlook: vCard 2.1 in the code page of Windows, values in quoted-printable.
const OUTLOOK: &str = "BEGIN:VCARD\r\nVERSION:2.1\r\nX-MS-OL-DEFAULT-POSTAL-ADDRESS:0\r\nN;LANGUAGE=de;CHARSET=Windows-1252:Köhler;Eva\r\n\
    FN;CHARSET=Windows-1252:Eva Köhler\r\nORG:Firma\r\nTEL;WORK;VOICE:+49 (228) 1\r\nTEL;CELL;VOICE:0171 2\r\n\
    ADR;WORK;PREF;ENCODING=QUOTED-PRINTABLE;CHARSET=Windows-1252:;;Poststra=DFe 1;Bonn;;53111;Deutschland\r\n\
    LABEL;WORK;PREF;ENCODING=QUOTED-PRINTABLE:Poststrasse 1=0D=0A=\r\n=\r\n53111 Bonn\r\n\
    EMAIL;PREF;INTERNET:eva@firma.example\r\nREV:20240102T030405Z\r\nEND:VCARD\r\n";

/// Thunderbird: vCard 4.0.
pub const THUNDERBIRD: &str = "BEGIN:VCARD\r\nVERSION:4.0\r\nEMAIL;PREF=1:ann@x.example\r\nFN:Ann Lee\r\nN:Lee;Ann;;;\r\nNICKNAME:Annie\r\n\
    TEL;VALUE=TEXT;TYPE=work:1\r\nTEL;TYPE=cell;VALUE=URI:tel:+4917\r\nBDAY;VALUE=DATE:--0503\r\nORG:Firm;Sales\r\n\
    UID:4b6b3c0e-0000-4000-8000-000000000001\r\nEND:VCARD\r\n";

/// Fastmail.
const FASTMAIL: &str = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:f1\r\nN:Ray;Kim;;;\r\nFN:Kim Ray\r\nNICKNAME:\r\nTITLE:\r\nORG:;\r\n\
    EMAIL;TYPE=home;TYPE=pref:kim@f.example\r\nX-SOCIAL-PROFILE;TYPE=mastodon:@kim\r\nNOTE:\r\nREV:20240501T100000Z\r\nEND:VCARD\r\n";

fn imported(text: &str) -> Value {
    let cards: Vec<_> = vcard::read(text.as_bytes()).collect();
    assert_eq!(cards.len(), 1);
    Value::Object(cards.into_iter().next().unwrap().card.unwrap())
}

#[test]
fn a_different_card_with_the_same_uid_is_named() {
    let file = ["a", "b", "a"].map(|name| format!("BEGIN:VCARD\nUID:1\nFN:{name}\nEND:VCARD\n")).concat();
    let failed = vec![Failure { card: 2, name: "b".into(), error: "sameUid".into() }];
    let expected = Report { cards: 3, created: 1, known: 1, failed, ..Report::default() };
    assert_eq!(import(&mut Account::new(), &file), expected);
}

#[test]
fn files_of_programs_become_cards() {
    let apple = imported(APPLE);
    assert_eq!(apple["name"]["full"], "Dr. Jörg Karl Müller");
    assert_eq!(
        apple["emails"]["k1"],
        json!({ "address": "joerg@hafen.example", "contexts": { "work": true }, "pref": 1 })
    );
    assert_eq!(apple["emails"]["k2"], json!({ "address": "boot@hafen.example", "label": "Boot" }));
    assert_eq!(apple["phones"]["k1"]["features"]["mobile"], true);
    assert_eq!(apple["addresses"]["k1"]["components"][0]["value"], "Am Kai 7\nHinterhaus");
    let birthday = &apple["anniversaries"]["k1"]["date"];
    assert_eq!((&birthday["month"], &birthday["day"], birthday.get("year")), (&json!(5), &json!(3), None));
    assert!(apple["media"]["k1"]["uri"].as_str().unwrap().starts_with("data:image/png;base64,"));
    let google = imported(GOOGLE);
    let street = json!({ "kind": "name", "value": "1 Main St" });
    assert!(google["addresses"]["k1"]["components"].as_array().unwrap().contains(&street), "{google}");
    assert_eq!((&google["uid"], &google["keywords"]["Rowing"]), (&imported(GOOGLE)["uid"], &json!(true)));
    let outlook: Vec<u8> = OUTLOOK.chars().map(|letter| u8::try_from(u32::from(letter)).unwrap()).collect();
    let outlook = Value::Object(vcard::read(&outlook).next().unwrap().card.unwrap());
    assert_eq!(
        (&outlook["name"]["full"], &outlook["phones"]["k2"]["number"]),
        (&json!("Eva Köhler"), &json!("0171 2"))
    );
    assert_eq!(outlook["addresses"]["k1"]["components"][0]["value"], "Poststraße 1");
    let thunderbird = imported(THUNDERBIRD);
    assert_eq!(
        (&thunderbird["phones"]["k2"]["number"], &thunderbird["nicknames"]["k1"]["name"]),
        (&json!("+4917"), &json!("Annie"))
    );
    let fastmail = imported(FASTMAIL);
    assert!(
        ["nicknames", "titles", "organizations", "notes"].iter().all(|name| fastmail.get(name).is_none()),
        "{fastmail}"
    );
}

#[test]
fn a_card_is_the_same_after_an_export() {
    for text in [APPLE, GOOGLE, THUNDERBIRD, FASTMAIL] {
        let card = imported(text);
        let written = |is_version_4| vcard::write(card.as_object().unwrap(), is_version_4).unwrap();
        let (old, new) = (written(false), written(true));
        assert!(old.contains("VERSION:3.0") && !old.contains("PROP-ID") && !old.contains("JSCOMPS"), "{old}");
        assert!(new.contains("VERSION:4.0") && !new.contains("base64\\,"), "{new}");
        for name in ["uid", "name", "emails", "media", "notes", "anniversaries"] {
            let full = |card: &Value| card[name].get("full").cloned().unwrap_or(card[name].clone());
            assert_eq!(full(&imported(&old)), full(&card), "{name} in {old}");
            assert_eq!(full(&imported(&new)), full(&card), "{name} in {new}");
        }
    }
}

fn exported(account: &Account, after: Option<&[u8]>, is_version_4: bool) -> Option<Part> {
    export::part::<ReadError>(&account.rows, AccountId(7), None, after, is_version_4, &|body| account.content(body))
        .unwrap()
}

#[test]
fn one_address_book_is_imported_into_and_exported() {
    let mut account = Account::new();
    let set = account.call("AddressBook/set", json!({ "create": { "k": { "name": "Club" } } })).unwrap();
    let club = set["created"]["k"]["id"].as_str().unwrap();
    import(&mut account, GOOGLE);
    let mut call = Import::new(AccountId(7), FASTMAIL.as_bytes()).unwrap().next_request().unwrap().calls.remove(0);
    put_into(club, &mut call);
    account.request(json!([["ContactCard/set", call.arguments, "0"]]));
    for (book, expected) in [(Some(club), [false, true]), (Some("contacts"), [true, false]), (None, [true, true])] {
        let part =
            export::part::<ReadError>(&account.rows, AccountId(7), book, None, false, &|body| account.content(body));
        let text = part.unwrap().unwrap().text;
        assert_eq!(["FN:Bo Li", "FN:Kim Ray"].map(|line| text.contains(line)), expected, "{text}");
    }
}

/// Carries out an import as a node does.
fn import(account: &mut Account, file: &str) -> Report {
    let mut import = Import::new(AccountId(7), file.as_bytes()).unwrap();
    while let Some(request) = import.next_request() {
        let arguments = Value::Object(request.calls[0].arguments.clone());
        let response = account.request(json!([["ContactCard/set", arguments, "0"]]));
        import.done(&json!({ "methodResponses": response })).unwrap();
    }
    import.report()
}

#[test]
fn broken_cards_are_named_and_the_others_arrive_once() {
    let mut account = Account::new();
    let large = format!("BEGIN:VCARD\nFN:x\nNOTE:{}\nEND:VCARD\n", "x".repeat(300_000));
    let file = [GOOGLE, "BEGIN:VCARD\nFN:cut\n", APPLE, "BEGIN:VCARD\nNOTE:\nEND:VCARD\n", &large, APPLE].concat();
    let report = import(&mut account, &file);
    let failed = [(2, "cut", "noEnd"), (4, "", "empty"), (5, "x", "tooLarge")];
    let failed = failed.map(|(card, name, error)| Failure { card, name: name.to_owned(), error: error.to_owned() });
    assert_eq!(report, Report { cards: 6, created: 2, known: 1, failed: failed.into(), ..Report::default() });
    assert_eq!(import(&mut account, &file).known, 3);
    let part = exported(&account, None, false).unwrap();
    assert_eq!((part.text.matches("END:VCARD").count(), part.missing), (2, 0));
    assert!(exported(&account, Some(&part.last), false).is_none());
}

#[test]
fn cards_that_do_not_fit_one_entry_take_several() {
    let mut account = Account::new();
    let note = "x".repeat(200_000);
    let cards: String = (0..7).map(|n| format!("BEGIN:VCARD\nFN:{n}\nNOTE:{note}\nEND:VCARD\n")).collect();
    assert_eq!(import(&mut account, &cards), Report { cards: 7, created: 7, ..Report::default() });
    let picture =
        format!("BEGIN:VCARD\nVERSION:4.0\nFN:p\nPHOTO:data:image/png;base64,{}\nEND:VCARD\n", "A".repeat(400_000));
    assert_eq!(imported(&picture).get("media"), None);
    assert!(import(&mut account, &picture).incomplete.is_empty(), "the vCard keeps it");
}

#[test]
fn an_import_keeps_the_bytes_and_an_export_returns_them() {
    let mut account = Account::new();
    let large = format!("BEGIN:VCARD\r\nVERSION:3.0\r\nUID:p\r\nFN:p\r\n{}END:VCARD\r\n", photo(1_500_000));
    let file = [APPLE, &large, APPLE].concat();
    let report = import(&mut account, &file);
    assert_eq!((report.created, report.known, report.failed.len()), (2, 1, 0));
    assert!(report.incomplete.iter().all(|card| card.name != "p"), "{report:?}");
    assert_eq!(catch_up(&mut account), 0);
    assert_eq!(import(&mut account, &file).known, 3);
    let text = exported(&account, None, false).unwrap().text;
    assert!(text.contains(APPLE) && text.contains(&large));
    // No DAV client has made the mirror catch up.
    edit(&mut account, "p", json!({ "name/full": "q" }));
    assert!(exported(&account, None, false).unwrap().text.contains(&large.replace("FN:p", "FN:q")));
    let text = exported(&account, None, true).unwrap().text;
    assert!(text.matches("VERSION:4.0").count() == 2 && text.len() > 1_500_000 && text.contains("item2.X-ABADR:de"));
}

#[test]
fn a_card_whose_bytes_exceed_the_quota_is_imported_without_them() {
    let mut account = Account::new();
    account.owner.quota.bytes = Some(100);
    let report = import(&mut account, APPLE);
    assert_eq!((report.created, report.incomplete[0].dropped.last().unwrap().as_str()), (1, "VCARD"));
    assert_eq!(catch_up(&mut account), 1);
}

#[test]
fn a_card_that_a_client_has_moved_to_another_book_is_known() {
    let (mut account, text) = (Account::new(), "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:m\r\nFN:m\r\nEND:VCARD\r\n");
    for book in ["contacts", "work"] {
        put(&mut account, book, "m.vcf", text);
    }
    account.call("ContactCard/set", json!({ "destroy": [protocols_jmap::contacts::id_of("m")] })).unwrap();
    assert_eq!(import(&mut account, text).known, 1);
}

#[test]
fn files_are_split_into_resources() {
    let outlook = OUTLOOK.replace("END:", "PHOTO;JPEG;ENCODING=BASE64:\r\n /9j/4AAQ\r\n SkZJRg==\r\n\r\nEND:");
    let outlook: Vec<u8> = outlook.chars().map(|letter| u8::try_from(u32::from(letter)).unwrap()).collect();
    let file = [APPLE.as_bytes(), GOOGLE.as_bytes(), outlook.as_slice(), b"BEGIN:VCARD\nFN:cut\n".as_slice()].concat();
    let mut cards = vcard::as_resources(&file);
    let (remarks, error) = cards.pop().unwrap().unwrap_err();
    assert_eq!((remarks.name.as_str(), error.code()), ("cut", "noEnd"));
    let cards = Vec::from_iter(cards.into_iter().map(|card| String::from_utf8(card.unwrap()).unwrap()));
    assert_eq!(cards[0], APPLE);
    let uid = imported(GOOGLE)["uid"].as_str().unwrap().to_owned();
    assert_eq!(cards[1], GOOGLE.replace("END:", &format!("UID:{uid}\r\nEND:")));
    for line in [
        "VERSION:3.0",
        "FN:Eva Köhler",
        "TEL;TYPE=CELL;TYPE=VOICE:0171 2",
        "X-MS-OL-DEFAULT-POSTAL-ADDRESS:0",
        "PHOTO;TYPE=JPEG;ENCODING=b:/9j/4AAQSkZJRg==",
    ] {
        assert!(cards[2].contains(&format!("\n{line}\r")), "{line} in {}", cards[2]);
    }
    let row = String::from_utf8(vcard::as_resources(b"Name,Email\nAnn,a@x.example").remove(0).unwrap()).unwrap();
    assert!(row.contains("UID:urn:uuid:") && row.contains("FN:Ann\r") && row.contains("EMAIL:a@x.example\r"), "{row}");
}

#[test]
fn a_property_of_a_wrong_form_does_not_cost_the_card() {
    for property in ["emails", "keywords", "updated", "kind"] {
        let file = format!("BEGIN:VCARD\r\nVERSION:4.0\r\nFN:x\r\nJSPROP;JSPTR=\"{property}\":0\r\nEND:VCARD\r\n");
        let report = import(&mut Account::new(), &file);
        assert_eq!((report.created, &report.incomplete[0].dropped), (1, &vec![property.to_owned()]));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

    /// Whatever the lines are, a card comes out that can be stored and written again, or a reason.
    #[test]
    fn any_lines_are_read(lines in prop::collection::vec((0..LINES.len(), ".{0,20}"), 0..12)) {
        let lines: String = lines.into_iter().map(|(at, value)| format!("{}{value}\r\n", LINES[at])).collect();
        let file = format!("BEGIN:VCARD\r\nVERSION:4.0\r\nFN:x\r\n{lines}END:VCARD\r\n");
        let mut account = Account::new();
        let report = import(&mut account, &file);
        catch_up(&mut account);
        prop_assert!(report.cards > 0 && report.failed.iter().all(|failure| failure.error != "invalidProperties"));
        exported(&account, None, true);
    }
}

const LINES: [&str; 16] = [
    "N:",
    "N;JSCOMPS=\"",
    "ADR;LABEL=",
    "ADR:;;;",
    "BDAY:",
    "BDAY;VALUE=text:",
    "TEL;TYPE=",
    "EMAIL;PREF=",
    "ORG;SORT-AS=",
    "REV:",
    "PHOTO:data:",
    "JSPROP;JSPTR=\"",
    "JSPROP;JSPTR=\"emails\":",
    "a.X-ABLabel:",
    "a.URL:",
    "LANGUAGE:",
];

#[test]
fn an_export_has_no_control_characters() {
    let text = "a\0b\r\nc\rd\u{1b}";
    let card = json!({
        "@type": "Card", "version": "1.0", "uid": text, "name": { "full": text }, "keywords": { text: true },
        "notes": { "1": { "note": text } }, "links": { "1": { "uri": text, "label": text } },
    });
    for is_version_4 in [false, true] {
        let file = vcard::write(card.as_object().unwrap(), is_version_4).unwrap();
        assert!(!file.replace("\r\n", "").contains(char::is_control) && !file.contains("\\r"), "{file:?}");
        assert!(file.contains(":ab\\nc\\nd\r\n"), "{file:?}");
    }
}
