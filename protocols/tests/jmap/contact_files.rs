//! Contacts in old character sets, joined files and tables.

use proptest::prelude::*;
use protocols_base::text::western;
use protocols_jmap::vcard::{self, Entry, Remarks, Unreadable};
use serde_json::{Value, json};

const GOOGLE: &str = "First Name,Last Name,Organization Name,Birthday,Notes,Labels,E-mail 1 - Label,E-mail 1 - Value,\
    Phone 1 - Label,Phone 1 - Value,Address 1 - Label,Address 1 - Formatted,Address 1 - Street,Address 1 - City\n\
    Jörg,Müller,\"A, B\",--05-03,\"one\ntwo\",Rowing ::: Choir ::: * myContacts,* Home,j@x.example ::: k@x.example,\
    Boat,+49 1,Work,Kai 7 Kiel,Kai 7,Kiel\n";

fn framed(lines: &[u8]) -> Vec<u8> {
    [b"BEGIN:VCARD\r\n", lines, b"\r\nEND:VCARD"].concat()
}

fn cards(file: impl AsRef<[u8]>) -> Vec<Value> {
    vcard::read(file.as_ref()).map(|entry| entry.card.unwrap().into()).collect()
}

fn first(file: impl AsRef<[u8]>) -> Entry {
    vcard::read(file.as_ref()).next().unwrap()
}

fn birthday(card: &Value) -> [u64; 3] {
    ["year", "month", "day"].map(|part| card["anniversaries"]["k1"]["date"][part].as_u64().unwrap_or(0))
}

#[test]
fn cards_after_a_file_in_utf_16_are_read() {
    let wide: Vec<u8> = "\u{feff}BEGIN:VCARD\nFN:ä\nEND:VCARD\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    for joint in ["", "\u{feff}", "\n", "\r\n"] {
        let cards = cards([wide.clone(), framed("FN:ö".as_bytes())].join(joint.as_bytes()));
        assert_eq!(cards.iter().map(|card| card["name"]["full"].clone()).collect::<Vec<_>>(), ["ä", "ö"]);
    }
}

#[test]
fn a_list_of_addresses_and_thunderbirds_numbers_are_read() {
    let card = cards("Display Name,Primary Email,Mobile Number\nA,a@x.example; b@x.example,12").remove(0);
    assert_eq!(card["emails"], json!({ "k1": { "address": "a@x.example" }, "k2": { "address": "b@x.example" } }));
    assert_eq!(card["phones"]["k1"]["number"], "12");
}

#[test]
fn each_card_of_joined_files_has_its_own_character_set() {
    let cases: [(&[u8], &str); 10] = [
        (b"FN;CHARSET=windows-1251:\xc8\xe2\xe0\xed", "Иван"),
        (b"N;CHARSET=windows-1251:\xc8\r\nFN:\xc8\xe2\xe0\xed", "Иван"),
        (b"FN:J\xc3\r\n \xb6rg", "Jörg"),
        (b"FN:J\xf6rg", "Jörg"),
        (b"FN;CHARSET=ISO-8859-1:J\xc3\xb6rg", "Jörg"),
        (b"fn;quoted-printable:B=C3=BCro", "Büro"),
        (b"FN;ENCODING=QUOTED-PRINTABLE:B=C3=\r\n=BCro=\r\n 1=3B=5Cn", "Büro 1;\\n"),
        (b"FN;ENCODING=QUOTED-PRINTABLE:B=FCro=", "Büro"),
        (b"FN;CHARSET=SHIFT_JIS;QUOTED-PRINTABLE:=95=5C", "表"),
        (b"AGENT:\r\nBEGIN:VCARD\r\nFN:Inner\r\nEND:VCARD\r\nFN:Outer", "Outer"),
    ];
    for joint in ["", "\r\n", "\u{feff}", "\n\u{feff}"] {
        let cards = cards(cases.map(|(lines, _)| framed(lines)).join(joint.as_bytes()));
        let names: Vec<_> = cards.iter().map(|card| card["name"]["full"].clone()).collect();
        assert_eq!(names, cases.map(|(_, name)| name), "{joint:?}");
    }
}

#[test]
fn an_encoded_value_is_unescaped_for_the_code_page_that_it_is_read_in() {
    for (line, name) in [
        ("FN;QUOTED-PRINTABLE:=94=5C=93=6F=82=B3=82=AD=82=E7", "能登さくら"),
        ("NOTE;CHARSET=SHIFT_JIS:x\r\nFN;QUOTED-PRINTABLE:=94=5C=93=6F", "能登"),
        ("FN;CHARSET=UTF-8;QUOTED-PRINTABLE:=D0=98=D0=B2=D0", "Ив\u{fffd}"),
    ] {
        assert_eq!(cards(framed(line.as_bytes()))[0]["name"]["full"], name);
    }
}

#[test]
fn dates_are_read_in_either_spelling_and_invalid_ones_are_named() {
    for version in ["2.1", "3.0", "4.0"] {
        let file = |date| framed(format!("VERSION:{version}\r\nFN:a\r\nBDAY:{date}").as_bytes());
        for date in ["1973-12-21", "19731221", "1973-12-21T00:00:00Z", "21.12.1973", "21 Dec 1973"] {
            assert_eq!(birthday(&cards(file(date))[0]), [1973, 12, 21], "{version} {date}");
        }
        for date in ["--12-21", "--1221", "0000-12-21"] {
            assert_eq!(birthday(&cards(file(date))[0]), [0, 12, 21], "{version} {date}");
        }
        for (date, dropped) in [("00000000", ""), ("1973-02-30", "BDAY:1973-02-30")] {
            let Entry { card, remarks, .. } = first(file(date));
            assert_eq!((card.unwrap().get("anniversaries"), remarks.dropped.concat()), (None, dropped.to_owned()));
        }
    }
}

#[test]
fn a_group_of_apple_has_its_members() {
    let lines = b"VERSION:3.0\nFN:Choir\nUID:G\nX-ADDRESSBOOKSERVER-KIND:group\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:A";
    let group = cards(framed(lines)).remove(0);
    let text = vcard::write(group.as_object().unwrap(), false).unwrap();
    assert!(text.contains("SERVER-KIND:group\r") && text.contains("SERVER-MEMBER:urn:uuid:A\r"), "{text}");
    let exported = cards(text).remove(0);
    for group in [group, exported] {
        assert_eq!((&group["kind"], &group["members"]), (&json!("group"), &json!({ "A": true })));
    }
}

#[test]
fn a_card_of_roundcube_keeps_its_groups_and_picture() {
    let lines = b"VERSION:3.0\r\nFN:Bo\r\nTEL;TYPE=workfax:2\r\nPHOTO;ENCODING=b:iVBORw0KGgphYWFh\r\n\n\
                  CATEGORIES:Choir\\, old\nCATEGORIES:Rowing,Work";
    let card = cards(framed(lines)).remove(0);
    assert_eq!(card["keywords"], json!({ "Choir, old": true, "Rowing": true, "Work": true }));
    assert_eq!(card["phones"]["k1"]["features"]["fax"], true);
    assert_eq!(card["media"]["k1"]["uri"], "data:image/png;base64,iVBORw0KGgphYWFh");
}

#[test]
fn the_table_of_google_is_read_however_it_is_saved() {
    let card = cards(GOOGLE).remove(0);
    for (path, expected) in [
        ("/name/full", json!("Jörg Müller")),
        ("/organizations/k1/name", json!("A, B")),
        ("/notes/k1/note", json!("one\ntwo")),
        ("/keywords", json!({ "Rowing": true, "Choir": true })),
        ("/emails/k1", json!({ "address": "j@x.example", "contexts": { "private": true }, "pref": 1 })),
        ("/emails/k2/address", json!("k@x.example")),
        ("/phones/k1", json!({ "number": "+49 1", "label": "Boat" })),
        ("/addresses/k1/components/1", json!({ "kind": "locality", "value": "Kiel" })),
    ] {
        assert_eq!(card.pointer(path), Some(&expected), "{card}");
    }
    let variants: [Vec<u8>; 5] = [
        format!("\u{feff}{GOOGLE}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        GOOGLE.chars().map(|letter| letter as u8).collect(),
        format!("My contacts\n\n{GOOGLE},,,\n").replace('\n', "\r\n").into(),
        GOOGLE.replace(',', "; ").replace("A;  B", "A, B").into(),
        GOOGLE.replace('\n', "\r").into(),
    ];
    for file in variants {
        assert_eq!(cards(file), std::slice::from_ref(&card));
    }
}

#[test]
fn the_table_of_outlook_loses_nothing_and_no_date_is_guessed() {
    let table = "First Name,Birthday,Anniversary,E-mail Address,E-mail Type,E-mail Display Name,Gender,Hobby\r\n\
                 Ann,1/2/1990,0/0/00,a@x.example,SMTP,Ann (a@x.example),Unspecified,Chess\r\n";
    let Remarks { dropped, noted_columns, .. } = first(table).remarks;
    assert_eq!([dropped, noted_columns], [["Birthday: 1/2/1990"], ["Hobby"]]);
    assert_eq!(cards(table)[0]["notes"]["k1"]["note"], "Birthday: 1/2/1990\nHobby: Chess");
    assert_eq!(cards(table)[0]["emails"], json!({ "k1": { "address": "a@x.example" } }));
    assert_eq!(birthday(&cards(format!("{table}Bo,12/21/1973"))[0]), [1990, 1, 2]);
    assert_eq!(birthday(&cards(format!("{table}Bo,21/12/1973"))[0]), [1990, 2, 1]);
    let german = cards("Vorname;Geburtstag;Straße geschäftlich\nEva;1.2.1990;Kai 7").remove(0);
    assert_eq!((birthday(&german), &german["addresses"]["k1"]["contexts"]), ([1990, 2, 1], &json!({ "work": true })));
    for row in ["Lee, Ann,a@x.example", "\"Ann,a@x.example\nBo,b@x.example"] {
        assert_eq!(first(format!("Name,Email\n{row}")).card, Err(Unreadable::BadRow));
    }
}

#[test]
fn the_code_page_of_a_table_is_found_and_does_not_change_a_uid() {
    for (table, name) in [
        (b"\x96\xbc,\x90\xa9,Email\n\x94\x5c,\x97\xd1,a@x.example".as_slice(), "能 林"),
        (b"\xc8\xec\xff,Email\n\xdf\xed,a@x.example", "Ян"),
        (b"Imi\xea,Adres e-mail\nMicha\xb3,a@x.example", "Michał"),
        (b"Name,Email\n\xa3ukasz Wa\xb3\xeasa,a@x.example", "Łukasz Wałęsa"),
        (b"Name,Email\n\x89\xd4\x8eq \x97\xe9\x96\xd8,a@x.example", "花子 鈴木"),
        (b"Name,Email\n\xc8\xe2\xe0\xed \xcf\xe5\xf2\xf0\xee\xe2,a@x.example", "Иван Петров"),
        (b"Name,Email\n\xde\xf3r\xf0ur O\x92Brien-S\xfc\xdf,a@x.example", "Þórður O’Brien-Süß"),
    ] {
        let card = cards(table).remove(0);
        assert_eq!(card["name"]["full"], name);
        // Earlier releases read every table so.
        assert_eq!(card["uid"], cards(western(table).as_bytes())[0]["uid"], "{name}");
    }
}

#[test]
fn the_code_page_of_cards_is_found_and_does_not_change_a_uid() {
    // The first name alone would pass for Western.
    let file = [
        framed(b"FN:\xdf\xed"),
        framed(b"FN:\xc8\xe2\xe0\xed \xcf\xe5\xf2\xf0\xee\xe2\r\nUID:\xc8\xe2\xe0\xed"),
        framed("FN:Jörg".as_bytes()),
    ]
    .concat();
    let found = cards(&file);
    assert_eq!(Vec::from_iter(found.iter().map(|card| card["name"]["full"].clone())), ["Ян", "Иван Петров", "Jörg"]);
    assert_eq!(first(&file).remarks.code_page, Some("windows-1251"));

    assert_eq!(found[0]["uid"], cards(framed("FN:ßí".as_bytes()))[0]["uid"]);
    assert_eq!(found[1]["uid"], "Èâàí");
}

#[test]
fn names_and_addresses_are_found_in_any_language() {
    for table in [
        "Vorname,Nachname,Primäre E-Mail-Adresse\nAnn,Lee,a@x.example",
        "Name,Work Email,Manager Email\nAnn Lee,a@x.example,boss@x.example",
        "Nom,Adresse de messagerie,Responsable\nAnn Lee,a@x.example,boss@x.example",
        "Nombre,Dirección,Nombre del director\nAnn Lee,a@x.example,boss@x.example",
        "Name,Email,Esimies\nAnn Lee,a@x.example,boss@x.example",
        "Imię,Nazwisko,Wyświetlana nazwa,Podstawowy e-mail\nA,L,Ann Lee,a@x.example",
        "Name,Mail\nAnn Lee,mailto:a@x.example",
        "Prénom,Nom,Adresse de messagerie\nAnn,Lee,a@x.example",
        "Nombre;Apellidos;Dirección\nAnn;Lee;a@x.example",
        "Name;Vorname;E-Mail\nLee;Ann;a@x.example",
        "Name;Vorname;E-Mail\nAnn Lee;Ann;a@x.example",
        "Email\nAnn Lee <a@x.example>",
        "Kontakty\nMiasto;Adres\nKraków;Ann Lee <a@x.example>",
        "BEGIN:VCARD\nFN:Ann Lee\nEMAIL:Ann <a@x.example>\nEND:VCARD",
    ] {
        let card = cards(table).remove(0);
        assert_eq!(card["name"]["full"], "Ann Lee", "{table}");
        assert_eq!(card["emails"], json!({ "k1": { "address": "a@x.example" } }), "{table}");
    }
}

#[test]
fn thunderbirds_birthday_and_address_are_kept() {
    for titles in [
        "Display Name,Birth Year,Birth Month,Birth Day",
        "Anzeigename,Geburtsjahr,Geburtsmonat,Geburtstag",
        "Nom à afficher,Année de naissance,Mois,Jour",
    ] {
        let cards = cards(format!("{titles}\nAnn,1972,1,3\nBo,,12,24"));
        assert_eq!([birthday(&cards[0]), birthday(&cards[1])], [[1972, 1, 3], [0, 12, 24]], "{titles}");
        assert_eq!(first(format!("{titles}\nAnn,1972,2,30")).remarks.dropped, ["BDAY: 1972-02-30"]);
    }
    let card = cards("Display Name,Work Address,Work City\nAnn,Kai 7,Kiel").remove(0);
    assert_eq!(card["addresses"]["k1"]["components"][1], json!({ "kind": "locality", "value": "Kiel" }));
}

#[test]
fn a_row_keeps_the_uid_that_earlier_releases_gave_it() {
    for (table, earlier) in [
        ("Name,Work Email\nAnn,a@x.example", "FN:Ann\nNOTE:Work Email: a@x.example"),
        ("Email\nAnn <a@x.example>", "EMAIL:Ann <a@x.example>"),
        ("Name;Vorname\nLee;Ann", "N:;Ann;;;\nFN:Lee"),
        ("Name,Birth Year,Work City\nAnn,1972,Kiel", "FN:Ann\nNOTE:Birth Year: 1972\\nWork City: Kiel"),
    ] {
        let earlier = cards(framed(format!("VERSION:4.0\n{earlier}").as_bytes())).remove(0);
        assert_eq!(cards(table)[0]["uid"].as_str().unwrap(), earlier["uid"].as_str().unwrap(), "{table}");
    }
}

#[test]
fn a_table_with_too_many_columns_is_refused_for_that() {
    let table = |columns: usize| format!("Name{}\nAnn", ",x".repeat(columns - 1));
    assert!(first(table(500)).card.is_ok());
    assert_eq!(first(table(501)).card, Err(Unreadable::TooWide));
}

#[test]
fn the_indentation_after_a_soft_break_is_no_text() {
    for (value, expected) in [
        ("J=C3=B6rg M=C3=\r\n =BCller", "Jörg Müller"),
        ("J=C3=B6rg=20M=\r\n =C3=BCller", "Jörg Müller"),
        ("J=C3=B6rg M=\r\n\t=C3=BCller", "Jörg Müller"),
        ("J=C3=B6=\r\n  rg M=C3=BCl= \r\n  ler", "Jörg Müller"),
        ("Dr. J=C3=B6rg=\r\n M=C3=BCller", "Dr. Jörg Müller"),
    ] {
        let lines = format!("VERSION:2.1\r\nFN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:{value}");
        assert_eq!(cards(framed(lines.as_bytes()))[0]["name"]["full"], expected, "{value}");
    }
}

proptest! {
    #[test]
    fn a_cell_stays_the_text_of_its_property(text in "a([ä,;:=\"\\\\n \n]|END:VCARD|BEGIN:VCARD){0,12}z") {
        let cards = cards(format!("Name,Notes\nAnn,\"{}\"\nBo,\n", text.replace('"', "\"\"")));
        prop_assert_eq!((cards.len(), &cards[0]["notes"]["k1"]["note"]), (2, &json!(text)));
    }
}
