//! Cards converted between vCard 3.0 and 4.0.

use super::card_mirror::{DAVX5, GROUP};
use super::vcard::{APPLE, THUNDERBIRD};
use protocols_jmap::vcard::version::convert;

fn converted(text: &str, is_version_4: bool) -> String {
    String::from_utf8(convert(text.as_bytes(), is_version_4).unwrap()).unwrap()
}

#[test]
fn lines_are_written_as_the_other_version_has_them() {
    for (text, is_version_4, line) in [
        (APPLE, true, "VERSION:4.0\r"),
        (APPLE, true, "EMAIL;TYPE=INTERNET;TYPE=WORK;PREF=1:joerg@hafen.example\r"),
        (APPLE, true, "item1.X-ABLabel:Boot\r"),
        (APPLE, true, "BDAY:--0503\r"),
        (APPLE, true, "PHOTO:data:image/png;base64,iVBOR"),
        (GROUP, true, "KIND:group\r\nMEMBER:urn:uuid:A\r"),
        (DAVX5, false, "TEL;TYPE=cell;TYPE=pref:+49 1\r"),
        (DAVX5, false, "group1.TEL;X-SIM=2:+49 2\r"),
        (DAVX5, false, "BDAY;X-APPLE-OMIT-YEAR=1604:1604-05-03\r"),
        (DAVX5, false, "PHOTO;ENCODING=b;TYPE=JPEG:/9j/4AAQSkZJRg==\r"),
        (THUNDERBIRD, false, "TEL;TYPE=work:1\r\nTEL;TYPE=cell:+4917\r"),
    ] {
        let card = converted(text, is_version_4);
        assert!(card.contains(&format!("\n{line}")), "{line} in {card}");
    }
    assert_eq!(converted(&converted(GROUP, true), false), GROUP);
}

#[test]
fn a_group_gets_its_name_as_n_and_a_person_does_not() {
    let group = "BEGIN:VCARD\r\nVERSION:4.0\r\nKIND:group\r\nFN:Bass; tenor\r\nEND:VCARD\r\n";
    for card in [group, &group.replace("END:", "N:;;;;\r\nEND:")] {
        assert!(converted(card, false).contains("\nN:Bass\\; tenor;;;;\r"), "{}", converted(card, false));
    }
    assert!(converted(&group.replace("group", "individual"), false).contains("\nN:;;;;\r"));
}

#[test]
fn a_card_of_the_version_and_an_odd_picture_stay_as_they_are() {
    let bare = APPLE.replace("\r\n", "\n");
    assert_eq!(converted(&bare, false), bare);
    for line in ["PHOTO:data:;base64,???", "PHOTO:data:image/png,%89", "PHOTO;ENCODING=b:not*base64", "PHOTO:"] {
        for (version, is_version_4) in [("3.0", true), ("4.0", false)] {
            let card = format!("BEGIN:VCARD\r\nVERSION:{version}\r\nFN:a\r\n{line}\r\nEND:VCARD\r\n");
            assert!(converted(&card, is_version_4).contains(&format!("\n{line}\r")), "{line}");
        }
    }
    assert_eq!(convert(b"BEGIN:VCALENDAR\r\nEND:VCALENDAR\r\n", true), None);
}
