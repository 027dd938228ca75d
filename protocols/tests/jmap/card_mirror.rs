//! Cards that CardDAV clients store and JMAP clients edit.

use super::account::{ANN, Account};
use super::vcard::{APPLE, THUNDERBIRD};
use model::limits::{INLINE_BODY_BYTES_MAX, OBJECT_BYTES_MAX};
use model::mailbox::MailboxCommand;
use model::mailbox::dav::{self, Resource, ResourceAction, ResourceChange, Stored, Transaction};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{ReadError, Refusal, Reply};
use protocols_ical::content::Component;
use protocols_jmap::contacts::{id_of, mirror};
use serde_json::{Value, json};

/// A company on iOS.
const COMPANY: &str = "BEGIN:VCARD\r\nVERSION:3.0\r\nPRODID:-//Apple Inc.//iOS 18.4//EN\r\nN:;;;;\r\nFN:Hafen\r\n\
    ORG:Hafen;\r\nEMAIL;type=INTERNET;type=pref:info@hafen.example\r\nX-ABShowAs:COMPANY\r\nUID:C0\r\nEND:VCARD\r\n";

/// A group on macOS.
pub const GROUP: &str = "BEGIN:VCARD\r\nVERSION:3.0\r\nN:Choir;;;;\r\nFN:Choir\r\nX-ADDRESSBOOKSERVER-KIND:group\r\n\
    X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:A\r\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:B\r\nUID:G\r\nEND:VCARD\r\n";

pub const DAVX5: &str = "BEGIN:VCARD\r\nVERSION:4.0\r\nPRODID:+//IDN bitfire.at//DAVx5/4.4 ez-vcard/0.12.1\r\n\
    UID:d5\r\nFN:Bo Li\r\nN:Li;Bo;;;\r\nX-PHONETIC-FIRST-NAME:bo\r\nNICKNAME:Bobo,Lee\r\n\
    TEL;TYPE=cell;PREF=1:+49 1\r\ngroup1.TEL;X-SIM=2:+49 2\r\ngroup1.X-ABLABEL:Boat\r\n\
    IMPP;TYPE=home:xmpp:bo@x.example\r\nCATEGORIES:Rowing,Choir\r\nBDAY:--0503\r\n\
    PHOTO:data:image/jpeg;base64,/9j/4AAQSkZJRg==\r\nEND:VCARD\r\n";

const NEXTCLOUD: &str = "BEGIN:VCARD\r\nVERSION:3.0\r\nPRODID:-//Sabre//Sabre VObject 4.5.4//EN\r\nUID:nc\r\n\
    FN:Kim Ray\r\nADR;TYPE=HOME:;;;;;;\r\nEMAIL;TYPE=HOME:\r\nTEL;TYPE=\"HOME,VOICE\":1\r\nCLOUD:kim@cloud.example\r\n\
    PHOTO;VALUE=URI:https://cloud.example/kim.png\r\nEND:VCARD\r\n";

/// A line with so many characters of a JPEG.
pub fn photo(size: usize) -> String {
    format!("PHOTO;ENCODING=b;TYPE=JPEG:/9j/{}\r\n", "AAAA".repeat(size / 4))
}

fn commit(account: &mut Account, transaction: Transaction) -> Reply {
    account.change(MailboxCommand::Dav { account: ANN, transaction: Box::new(transaction) })
}

/// As CardDAV's PUT, without catching up before.
pub fn put(account: &mut Account, book: &str, name: &str, text: &str) -> Reply {
    let old = dav::by_name(&account.rows, ANN, Kind::VCARD, book, name).unwrap();
    let existing = old.as_ref().map(|old| old.id.as_slice());
    let mirrored = mirror::of_vcard(&account.rows, ANN, book, existing, text.as_bytes(), account.now).unwrap();
    let mut body = account.stage(text.as_bytes().to_vec());
    body.inline = body.inline.filter(|bytes| bytes.len() <= INLINE_BODY_BYTES_MAX);
    let resource = Resource {
        collection: book.to_owned(),
        name: name.to_owned(),
        uid: Component::parse(text.as_bytes()).unwrap().value("UID").map(mirror::uid_key),
        body,
        span: None,
        title: mirrored.title,
        is_generated: false,
        details: mirrored.details,
    };
    let (unchanged_since, action) = (old.map(|old| old.changed), ResourceAction::Put(resource));
    let resources = vec![ResourceChange { kind: Kind::VCARD, id: mirrored.id, unchanged_since, action }];
    let (conditions, objects) = (mirrored.conditions, vec![mirrored.changes]);
    commit(account, Transaction { conditions, objects, resources, messages: Vec::new() })
}

/// Returns the number of steps.
pub fn catch_up(account: &mut Account) -> usize {
    for steps in 0..100 {
        let step = mirror::catch_up::<ReadError>(&account.rows, ANN, &|body| account.content(body)).unwrap();
        let Some((transaction, large)) = step else { return steps };
        for bytes in large {
            account.stage(bytes.to_vec());
        }
        assert_eq!(commit(account, transaction), Reply::Done);
    }
    panic!("the mirror does not catch up")
}

pub fn stored(account: &Account, uid: &str) -> Stored {
    dav::resource(&account.rows, ANN, Kind::VCARD, id_of(uid).as_bytes()).unwrap().unwrap()
}

/// What CardDAV serves.
pub fn served(account: &mut Account, uid: &str) -> String {
    catch_up(account);
    String::from_utf8(account.content(&stored(account, uid).resource.body).unwrap().to_vec()).unwrap()
}

pub fn card(account: &mut Account, uid: &str) -> Value {
    account.call("ContactCard/get", json!({ "ids": [id_of(uid)] })).unwrap()["list"][0].clone()
}

pub fn edit(account: &mut Account, uid: &str, patch: Value) {
    let response = account.call("ContactCard/set", json!({ "update": { id_of(uid): patch } })).unwrap();
    assert!(response["updated"].is_object(), "{response}");
}

/// As a restore does: without checks, and without a vCard.
pub fn restore(account: &mut Account, cards: impl IntoIterator<Item = Value>) {
    let change = |card: Value| ObjectChange {
        id: id_of(card["uid"].as_str().unwrap()).into_bytes(),
        action: ObjectAction::Create(card.to_string().into()),
    };
    let changes = cards.into_iter().map(change).collect();
    let changes = ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes };
    account.change(MailboxCommand::Objects { account: ANN, changes });
}

fn holding(text: &str) -> (Account, String) {
    let mut account = Account::new();
    assert_eq!(put(&mut account, "contacts", "a.vcf", text), Reply::Done);
    (account, Component::parse(text.as_bytes()).unwrap().value("UID").unwrap().to_owned())
}

/// The path of the item whose `member` has a value.
fn item(card: &Value, list: &str, member: &str, value: &str) -> String {
    let found = card[list].as_object().unwrap().iter().find(|(_, item)| item[member] == value);
    format!("{list}/{}", found.unwrap_or_else(|| panic!("no {value} in {card}")).0)
}

/// Asserts the lines that are gone and those that are new, `REV` aside.
#[track_caller]
fn assert_changes(before: &str, after: &str, gone: &[&str], new: &[&str]) {
    let only_in = |one: &str, other: &str| {
        let lines = one.lines().filter(|line| !line.starts_with("REV:") && !other.lines().any(|it| it == *line));
        let mut lines = Vec::from_iter(lines.map(str::to_owned));
        lines.sort();
        lines
    };
    assert_eq!(only_in(before, after), gone, "{after}");
    assert_eq!(only_in(after, before), new, "{after}");
}

#[test]
fn a_put_needs_no_step_and_an_edit_that_vcard_lacks_changes_no_byte() {
    for text in [APPLE, COMPANY, GROUP, DAVX5, THUNDERBIRD, NEXTCLOUD] {
        let (mut account, uid) = holding(text);
        assert!(!mirror::is_due(&account.rows, ANN).unwrap());
        assert_eq!(card(&mut account, &uid)["addressBookIds"], json!({ "contacts": true }));
        edit(&mut account, &uid, json!({ "example.com:colour": "red" }));
        assert_eq!(served(&mut account, &uid), text);
        assert_eq!(put(&mut account, "contacts", "a.vcf", text), Reply::Done);
        assert_eq!(card(&mut account, &uid)["example.com:colour"], "red");
    }
}

#[test]
fn a_new_note_is_all_that_changes_in_the_cards_of_any_program() {
    for text in [COMPANY, GROUP, DAVX5, THUNDERBIRD, NEXTCLOUD] {
        let (mut account, uid) = holding(text);
        edit(&mut account, &uid, json!({ "notes": { "1": { "note": "a, b" } } }));
        assert_eq!(served(&mut account, &uid), text.replace("END:", "NOTE:a\\, b\r\nEND:"));
    }
}

#[test]
fn edits_of_apples_card_keep_groups_labels_and_the_large_picture() {
    let text = APPLE.replace("PHOTO;", &format!("{}LOGO;", photo(400_000)));
    let (mut account, uid) = holding(&text);
    let card = card(&mut account, &uid);
    assert_eq!(card["media"].as_object().unwrap().len(), 1);
    let (boat, work) = ("boot@hafen.example", "joerg@hafen.example");
    let (boat, work) = (item(&card, "emails", "address", boat), item(&card, "emails", "address", work));
    let patch =
        json!({ format!("{boat}/address"): "boot@kai.example", format!("{work}/contexts"): { "private": true } });
    edit(&mut account, &uid, patch);
    let first = served(&mut account, &uid);
    let gone =
        ["EMAIL;type=INTERNET;type=WORK;type=pref:joerg@hafen.example", "item1.EMAIL;type=INTERNET:boot@hafen.example"];
    let new =
        ["EMAIL;TYPE=INTERNET;TYPE=pref;TYPE=HOME:joerg@hafen.example", "item1.EMAIL;type=INTERNET:boot@kai.example"];
    assert_changes(&text, &first, &gone, &new);
    assert!(!first.contains("REV:2024"));

    let birthday = json!({ "birthday": { "kind": "birth", "date": { "year": 1970, "month": 5, "day": 3 } } });
    let new = json!({ "address": "j@x.example", "label": "Hut" });
    edit(&mut account, &uid, json!({ "addresses": null, "anniversaries": birthday, "emails/1": new }));
    let gone = [
        "BDAY;X-APPLE-OMIT-YEAR=1604:1604-05-03",
        "item2.ADR;type=HOME;type=pref:;;Am Kai 7\\nHinterhaus;Hamburg;;20457;Deutschland",
        "item2.X-ABADR:de",
    ];
    let new = ["BDAY:1970-05-03", "item4.EMAIL:j@x.example", "item4.X-ABLABEL:Hut"];
    let second = served(&mut account, &uid);
    assert_changes(&first, &second, &gone, &new);

    let picture = json!({ "kind": "photo", "uri": "data:image/jpeg;base64,/9j/4AAQSkZJRg==" });
    edit(&mut account, &uid, json!({ "media/1": picture }));
    let third = served(&mut account, &uid);
    assert!(third.matches("\nPHOTO").count() == 1 && third.len() < 2_000, "{third}");
}

#[test]
fn edits_of_an_android_card_follow_their_items_although_the_keys_shift() {
    let (mut account, uid) = holding(DAVX5);
    let card = card(&mut account, &uid);
    let (cell, boat) = (item(&card, "phones", "number", "+49 1"), item(&card, "phones", "number", "+49 2"));
    let nickname = item(&card, "nicknames", "name", "Bobo");
    edit(&mut account, &uid, json!({ cell: null, nickname: null, "keywords/Choir": null, "keywords/Chess": true }));
    catch_up(&mut account);
    edit(&mut account, &uid, json!({ format!("{boat}/number"): "+49 3", format!("{boat}/label"): "Ship" }));
    let gone = [
        "CATEGORIES:Rowing,Choir",
        "NICKNAME:Bobo,Lee",
        "TEL;TYPE=cell;PREF=1:+49 1",
        "group1.TEL;X-SIM=2:+49 2",
        "group1.X-ABLABEL:Boat",
    ];
    let new = ["CATEGORIES:Rowing,Chess", "NICKNAME:Lee", "group1.TEL;X-SIM=2:+49 3", "group1.X-ABLABEL:Ship"];
    assert_changes(DAVX5, &served(&mut account, &uid), &gone, &new);
}

#[test]
fn a_new_value_takes_the_place_of_a_blank_line() {
    let (mut account, uid) = holding(COMPANY);
    let components = json!([{ "kind": "surname", "value": "Lee" }, { "kind": "given", "value": "Ann" }]);
    edit(&mut account, &uid, json!({ "name": { "components": components } }));
    assert_eq!(served(&mut account, &uid), COMPANY.replace("N:;;;;\r\nFN:Hafen", "N:Lee;Ann;;;\r\nFN:Ann Lee"));
    let (mut account, uid) = holding(NEXTCLOUD);
    edit(&mut account, &uid, json!({ "emails": { "1": { "address": "k@x.example" } } }));
    assert_eq!(served(&mut account, &uid), NEXTCLOUD.replace("EMAIL;TYPE=HOME:", "EMAIL:k@x.example"));
}

#[test]
fn apples_groups_are_groups_in_both_directions() {
    let mut account = Account::new();
    restore(&mut account, [json!({ "uid": "urn:uuid:B", "name": { "full": "Bo" } })]);
    assert!(served(&mut account, "urn:uuid:B").contains("\r\nUID:B\r\n"));
    put(&mut account, "contacts", "g.vcf", GROUP);
    let group = card(&mut account, "G");
    assert_eq!((&group["kind"], &group["members"]), (&json!("group"), &json!({ "A": true, "urn:uuid:B": true })));
    edit(&mut account, "G", json!({ "members/A": null, "members/C": true }));
    let (gone, new) = ("X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:A", "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:C");
    assert_changes(GROUP, &served(&mut account, "G"), &[gone], &[new]);
    restore(&mut account, [json!({ "uid": "H", "kind": "group", "members": { "urn:uuid:B": true } })]);
    let generated = served(&mut account, "H");
    assert!(
        generated.contains("SERVER-KIND:group\r") && generated.contains("SERVER-MEMBER:urn:uuid:B\r"),
        "{generated}"
    );
}

#[test]
fn a_group_has_its_name_as_n_after_every_edit() {
    let mut account = Account::new();
    let group = json!({
        "@type": "Card", "version": "1.0", "addressBookIds": { "contacts": true },
        "uid": "H", "kind": "group", "name": { "full": "Choir" },
    });
    restore(&mut account, [group]);
    assert!(served(&mut account, "H").contains("\nN:Choir;;;;\r"));
    edit(&mut account, "H", json!({ "members": { "A": true } }));
    assert!(served(&mut account, "H").contains("\nN:Choir;;;;\r"));
    edit(&mut account, "H", json!({ "name": { "full": "Band" } }));
    assert!(served(&mut account, "H").contains("\nN:Band;;;;\r"));

    put(&mut account, "contacts", "g.vcf", GROUP);
    edit(&mut account, "G", json!({ "name/full": "Band" }));
    assert_eq!(served(&mut account, "G"), GROUP.replace("Choir", "Band"));
}

#[test]
fn a_put_does_not_overwrite_an_edit_that_it_has_not_seen() {
    let (mut account, uid) = holding(COMPANY);
    edit(&mut account, &uid, json!({ "name/full": "Kai" }));
    assert_eq!(put(&mut account, "contacts", "a.vcf", COMPANY), Reply::Refused(Refusal::Stale));
    assert!(served(&mut account, &uid).contains("FN:Kai"));
    assert_eq!(put(&mut account, "contacts", "a.vcf", &COMPANY.replace("UID:C0", "UID:C1")), Reply::Done);
    let card = card(&mut account, &uid);
    assert_eq!((&card["uid"], &card["name"]["full"]), (&json!("C0"), &json!("Hafen")));
}

#[test]
fn older_cards_get_vcards_in_steps_and_an_odd_one_blocks_none() {
    let mut account = Account::new();
    let emails = json!({ "1": { "address": "a@x.example", "pref": 1 } });
    for batch in 0..3 {
        restore(&mut account, (0..150).map(|n| json!({ "uid": format!("{batch}-{n}"), "emails": emails })));
    }
    restore(&mut account, [json!({ "uid": "odd", "name": 1, "media": { "1": { "kind": "photo", "uri": "data:," } } })]);
    assert!((3..10).contains(&catch_up(&mut account)));
    assert_eq!(dav::collection(&account.rows, ANN, Kind::VCARD, "contacts").unwrap().count, 451);
    let frame = |lines: &str| format!("BEGIN:VCARD\r\nVERSION:3.0\r\n{lines}\r\nEND:VCARD\r\n");
    assert_eq!(served(&mut account, "odd"), frame("UID:odd\r\nFN:\r\nN:;;;;"));
    assert_eq!(
        served(&mut account, "0-0"),
        frame("UID:0-0\r\nFN:a@x.example\r\nN:;;;;\r\nEMAIL;TYPE=pref:a@x.example")
    );
    assert!(stored(&account, "0-0").resource.is_generated);
    edit(&mut account, "0-0", json!({ "addressBookIds": { "contacts": true }, "@type": "Card", "emails": null }));
    assert!(!served(&mut account, "0-0").contains("EMAIL"));
}

#[test]
fn a_run_of_puts_rarely_moves_the_mark() {
    let (mut account, mut steps) = (Account::new(), 0);
    for n in 0..100 {
        put(&mut account, "contacts", &format!("{n}.vcf"), &COMPANY.replace("UID:C0", &format!("UID:{n}")));
        steps += catch_up(&mut account);
    }
    assert!((1..=4).contains(&steps), "{steps}");
}

#[test]
fn edits_of_a_card_that_is_too_large_to_be_shown_lose_no_line() {
    let notes = ["a", "b", "c"].map(|letter| format!("NOTE:{}\r\n", letter.repeat(100_000))).concat();
    let (mut account, uid) = holding(&COMPANY.replace("UID:", &format!("{notes}UID:")));
    let shown = card(&mut account, &uid);
    assert!(shown.to_string().len() < OBJECT_BYTES_MAX && shown["notes"].as_object().unwrap().len() == 2);
    edit(&mut account, &uid, json!({ "notes": null }));
    catch_up(&mut account);
    edit(&mut account, &uid, json!({ "name/full": "Kai" }));
    let text = served(&mut account, &uid);
    assert!(text.matches("NOTE:").count() == 1 && text.contains("NOTE:ccc") && text.contains("FN:Kai"));
}

#[test]
fn a_vcard_without_its_card_gets_one() {
    let mut resource = stored(&holding(COMPANY).0, "C0").resource;
    resource.details = Vec::<u8>::new().into();
    let (id, action) = (id_of("C0").into_bytes(), ResourceAction::Put(resource));
    let resources = vec![ResourceChange { kind: Kind::VCARD, id, unchanged_since: None, action }];
    let mut account = Account::new();
    assert_eq!(commit(&mut account, Transaction { resources, ..Transaction::default() }), Reply::Done);
    assert_eq!(served(&mut account, "C0"), COMPANY);
    assert_eq!(card(&mut account, "C0")["name"]["full"], "Hafen");
}

#[test]
fn a_vcard_that_cannot_be_read_holds_up_no_other_and_keeps_its_edit() {
    struct Unreadable;
    impl From<ReadError> for Unreadable {
        fn from(_: ReadError) -> Self {
            Unreadable
        }
    }
    let (mut account, uid) = holding(COMPANY);
    edit(&mut account, &uid, json!({ "name/full": "Kai" }));
    restore(&mut account, [json!({ "uid": "other", "name": { "full": "Bo" } })]);
    let step = |account: &Account| mirror::catch_up::<Unreadable>(&account.rows, ANN, &|_| Err(Unreadable)).ok();
    let (transaction, _) = step(&account).flatten().unwrap();
    assert_eq!(commit(&mut account, transaction), Reply::Done);
    assert!(matches!(step(&account), Some(None)) && stored(&account, "other").resource.is_generated);
    assert!(mirror::is_due(&account.rows, ANN).unwrap());
    assert!(served(&mut account, &uid).contains("FN:Kai"));
}
