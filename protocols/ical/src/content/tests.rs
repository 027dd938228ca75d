//! Content lines as programs write them, and at their limits.

use super::*;
use crate::samples;

fn card(lines: &str) -> Result<Component, Invalid> {
    Component::parse(format!("BEGIN:VCARD\r\n{lines}\r\nEND:VCARD\r\n").as_bytes())
}

fn property(line: &str) -> Property {
    card(line).unwrap().properties.remove(0)
}

#[test]
fn what_programs_write_is_written_back_byte_for_byte() {
    use samples::{APPLE, EVOLUTION, GOOGLE, OUTLOOK, THUNDERBIRD, VCARD};
    for sample in [APPLE, GOOGLE, OUTLOOK, THUNDERBIRD, EVOLUTION, VCARD] {
        let sent = sample.replace('\n', "\r\n");
        for text in [sent.clone(), format!("\u{feff}\n{}  ", sample.replace('\n', "\n\n"))] {
            let parsed = Component::parse(text.as_bytes()).unwrap();
            assert_eq!(String::from_utf8(parsed.write()).unwrap(), sent);
            assert_eq!(parsed.size(), sent.len());
        }
    }
}

#[test]
fn parameters_may_repeat_and_lack_values() {
    let card = Component::parse(samples::VCARD.as_bytes()).unwrap();
    let (email, phone) = (card.property("email").unwrap(), card.property("TEL").unwrap());
    assert_eq!((email.group(), email.name(), email.parameter("Type")), (Some("item1"), "EMAIL", Some("INTERNET")));
    assert!(email.parameters().eq([("TYPE", "INTERNET"), ("TYPE", "pref")]));
    assert!(phone.parameters().eq([("WORK", ""), ("TYPE", "voice"), ("TYPE", "fax")]));
    let odd = property(r#"X-a/b;CN="Sales: Lee, "Nan" Ann";LABEL=^'a^'^nb^^n^c;X=5" tall:tel:1"#);
    assert!(odd.parameters().map(|(_, value)| value).eq([r#"Sales: Lee, "Nan" Ann"#, "\"a\"\nb^n^c", "5\" tall"]));
    assert_eq!(odd.value(), "tel:1");
}

#[test]
fn an_edit_keeps_the_rest_of_its_line_and_all_other_lines() {
    let mut card = Component::parse(samples::VCARD.as_bytes()).unwrap();
    let before = card.clone();
    card.property_mut("EMAIL").unwrap().set_parameter("label", Some("a \"b\";\nc"));
    card.property_mut("TEL").unwrap().set_parameter("TYPE", None);
    card.set(Property::text("FN", "Example; Ltd"));
    card.set(Property::new("X-ABSHOWAS", "COMPANY"));
    let expected = samples::VCARD
        .replace("type=pref:", "type=pref;LABEL=\"a ^'b^';^nc\":")
        .replace(";TYPE=voice,fax", "")
        .replace("FN:Example Ltd", "FN:Example\\; Ltd");
    assert_eq!(String::from_utf8(card.write()).unwrap().replace("\r\n", "\n"), expected);
    assert_eq!(before.value("FN"), Some("Example Ltd"));
}

#[test]
fn no_text_can_break_its_line() {
    let text = format!("a,b;c\\n\nEND:VCARD {}", "€".repeat(100));
    let mut card = Component::new("vcard");
    card.set(Property::text("note", &format!("{text}\r\0")).with("X-A", &text));
    card.set(Property::new("X-RAW", "a\r\nX-B:c"));
    let written = String::from_utf8(card.write()).unwrap();
    assert!(written.lines().all(|line| line.len() <= LINE_BYTES));
    assert_eq!(Component::parse(written.as_bytes()).unwrap(), card);
    let note = card.property("NOTE").unwrap();
    assert_eq!((note.text_value().as_str(), note.parameter("X-A")), (text.as_str(), Some(text.as_str())));
    assert_eq!(property("NOTE:a\rX-B:c").written(), "NOTE:aX-B:c\r\n");
}

#[test]
fn equality_is_by_content() {
    assert_eq!(property("a.tel;type=\"cell\";PREF=1:12\r\n 3"), property("A.TEL;PREF=1;TYPE=cell:123"));
    assert_ne!(property("TEL;TYPE=cell:123"), property("TEL:123"));
}

#[test]
fn a_fold_may_split_a_character() {
    let bytes = b"BEGIN:VCARD\r\nNOTE:5 \xe2\r\n \x82\r\n\t\xac\r\n !\r\nEND:VCARD\r\n";
    let card = Component::parse(bytes).unwrap();
    assert_eq!(card.value("NOTE"), Some("5 €!"));
    assert_eq!(as_text(bytes), "BEGIN:VCARD\r\nNOTE:5 €\r\n !\r\nEND:VCARD\r\n");
    assert_eq!(card.write(), as_text(bytes).as_bytes());
}

#[test]
fn malformed_text_is_refused() {
    let characters = ["N:\0", "N:\u{b}", "N:\u{ffff}"];
    let lines = ["no colon", ":a", "two words:a", ".N:a", "N;A=\"b:c", "N;A=b"];
    let frames = ["BEGIN:A", "BEGIN:", "END:A", "END:VCARD\r\nBEGIN:VCARD"];
    for line in characters.into_iter().chain(lines).chain(frames) {
        assert!(matches!(card(line), Err(Invalid::Syntax(_))), "{line}");
    }
    for bytes in [b"".as_slice(), b"N:a", b"BEGIN:VCARD", b"BEGIN:VCARD\nN:\xfc\nEND:VCARD"] {
        assert!(matches!(Component::parse(bytes), Err(Invalid::Syntax(_))), "{bytes:?}");
    }
}

#[test]
fn depth_lines_and_parameters_are_bounded() {
    for lines in [
        "BEGIN:A\n".repeat(COMPONENT_DEPTH_MAX),
        "A:\n".repeat(CONTENT_LINES_MAX),
        format!("A;B={}:", ",".repeat(PARAMETER_VALUES_MAX)),
    ] {
        assert!(matches!(card(&lines), Err(Invalid::TooLarge(_))));
    }
}

#[test]
fn a_picture_of_eight_mebibytes_is_one_line() {
    let photo = format!("PHOTO;ENCODING=b;TYPE=JPEG:{}", format!("\r\n {}", "A".repeat(64)).repeat(128 * 1024));
    assert_eq!(property(&photo).value().len(), 8 * 1024 * 1024);
}
