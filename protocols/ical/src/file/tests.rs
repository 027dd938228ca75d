//! Files as programs export them, also damaged ones.

use super::*;
use crate::samples::{APPLE, EVOLUTION, GOOGLE, OUTLOOK, THUNDERBIRD, calendar};
use crate::time::{Time, format_utc};
use encoding_rs::{SHIFT_JIS, WINDOWS_1251, WINDOWS_1252};

fn objects(file: &[u8]) -> Vec<Object> {
    read(file).map(Result::unwrap).collect()
}

fn event(lines: &str) -> String {
    format!("BEGIN:VEVENT\n{lines}\nEND:VEVENT\n")
}

fn start(object: &Object) -> String {
    let start = Time::of(object.master().unwrap().property("DTSTART").unwrap()).unwrap();
    format_utc(Zones::of(&object.calendar).resolve(&start))
}

fn joined(objects: &[Object]) -> Vec<u8> {
    let mut joiner = Joiner::default();
    let body: Vec<u8> = objects.iter().flat_map(|object| joiner.add(object)).collect();
    [Joiner::head("Home; work"), body, Joiner::tail()].concat()
}

#[test]
fn each_uid_becomes_an_object_with_its_zones() {
    let file = [GOOGLE, APPLE, OUTLOOK, THUNDERBIRD, EVOLUTION, APPLE, GOOGLE].join("\u{feff}");
    assert_eq!(read(file.as_bytes()).header.name.as_deref(), Some("Ann, at work"));
    let found = objects(file.as_bytes());
    let counts = |object: &Object| (object.instances().count(), object.calendar.children("VTIMEZONE").count());
    assert_eq!(found.iter().map(counts).collect::<Vec<_>>(), [(2, 1), (1, 1), (1, 1), (1, 1), (1, 0)]);
    assert!(found.iter().all(|object| object.method().is_none()));
    assert!(found[0].instances().eq(Object::parse(GOOGLE.as_bytes()).unwrap().instances()));
}

#[test]
fn a_joined_file_has_each_zone_once_and_splits_into_the_same_objects() {
    let second = APPLE.replace("UID:6B", "UID:7B");
    let found = objects([GOOGLE, APPLE, second.as_str(), OUTLOOK, EVOLUTION].concat().as_bytes());
    let file = joined(&found);
    assert_eq!(Component::parse(&file).unwrap().children("VTIMEZONE").count(), 3);
    assert_eq!(read(&file).header.name.as_deref(), Some("Home; work"));
    assert_eq!(objects(&file), found);
}

#[test]
fn different_zones_of_one_name_stay_apart() {
    let other = OUTLOOK.replace("UID:04", "UID:05").replace("TZOFFSETTO:+0100", "TZOFFSETTO:+0300");
    let found = objects(format!("{OUTLOOK}{other}").as_bytes());
    for list in [objects(&joined(&found)), found] {
        assert_eq!(list.iter().map(start).collect::<Vec<_>>(), ["20270115T090000Z", "20270115T070000Z"]);
    }
}

#[test]
fn a_broken_event_costs_only_itself() {
    let file = calendar(
        &[
            event("UID:a\nSUMMARY:First"),
            event("UID:b\nSUMMARY:Unfolded\nRRULE:FREQ=DAILY;\nCOUNT=2"),
            "BEGIN:VEVENT\nUID:c\nSUMMARY:No end\n".into(),
            event("UID:d\nSUMMARY:Second"),
            "UID:e\nSUMMARY:No begin\nEND:VEVENT\n".into(),
            event("UID:a\nSUMMARY:Bad exception\nRECURRENCE-ID:soon"),
            event("UID:a\nSUMMARY:Same UID"),
            "BEGIN:VTIMEZONE\nbroken\n".into(),
            event("UID:f\nSUMMARY:Third"),
        ]
        .concat(),
    ) + "BEGIN:VEVENT\nSUMMARY:Cut";
    let titles = read(file.as_bytes()).map(|it| it.map(|it| it.title()).map_err(|it| it.title));
    let skipped = ["Unfolded", "No end", "No begin", "Bad exception", "Same UID", "Cut"].map(|it| Err(it.to_owned()));
    let kept = ["First", "Second", "Third"].map(|it| Ok(it.to_owned()));
    assert_eq!(titles.collect::<Vec<_>>(), kept.into_iter().chain(skipped).collect::<Vec<_>>());
}

#[test]
fn encodings_and_control_characters_are_repaired() {
    let wide = format!("\u{feff}{OUTLOOK}");
    for file in [
        WINDOWS_1252.encode(OUTLOOK).0.into_owned(),
        wide.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        OUTLOOK.replace('\n', "\r").into_bytes(),
        OUTLOOK.replace("Budget f", "Bud\0get\u{b}\u{ffff}f").into_bytes(),
    ] {
        assert_eq!(objects(&file), objects(OUTLOOK.as_bytes()));
    }
    assert_eq!(objects(b"BEGIN:VEVENT\nSUMMARY:f\xc3\n \xbcr\nEND:VEVENT")[0].title(), "für");
}

#[test]
fn a_guessed_code_page_changes_no_id() {
    for (encoding, title) in [(WINDOWS_1251, "Встреча с Иваном"), (SHIFT_JIS, "来週の予定表について")]
    {
        let events = [format!("SUMMARY:{title}"), format!("UID:{title}"), format!("SUMMARY:{title}\nbroken")];
        let clean = calendar(&format!("X-WR-CALNAME:{title}\n{}", events.map(|lines| event(&lines)).concat()));
        let file = encoding.encode(&clean).0;
        assert_eq!(objects(&file)[0].title(), title);
        assert_eq!(read(&file).header.name.as_deref(), Some(title));

        let western = WINDOWS_1252.decode(&file).0;
        let uids = |file: &[u8]| Vec::from_iter(objects(file).into_iter().map(|object| object.uid));
        assert_eq!((uids(&file).len(), uids(&file)), (3, uids(western.as_bytes())));
        assert_eq!(read(&file).western_name, read(western.as_bytes()).header.name);
    }
}

#[test]
fn a_stray_byte_in_a_feed_spoils_only_its_line() {
    let feed = b"BEGIN:VEVENT\nSUMMARY:f\xc3\xbcr\nLOCATION:B\xfcro\nEND:VEVENT";
    let object = read_generated(feed).next().unwrap().unwrap();
    assert_eq!((object.title().as_str(), object.master().unwrap().value("LOCATION")), ("für", Some("Büro")));
}

#[test]
fn a_missing_uid_is_the_same_in_each_export() {
    let uid = |lines: &str| objects(calendar(&event(lines)).as_bytes()).remove(0).uid;
    assert_eq!(uid("SUMMARY:a\nDTSTAMP:20270101T000000Z"), uid("SUMMARY:a\nDTSTAMP:20270102T000000Z"));
    assert_ne!(uid("SUMMARY:a"), uid("SUMMARY:b"));
}

#[test]
fn an_object_that_could_not_be_read_again_is_skipped() {
    let levels = COMPONENT_DEPTH_MAX - 1;
    let deep = event(&format!("UID:a\n{}{}", "BEGIN:A\n".repeat(levels), "END:A\n".repeat(levels)));
    let found = Vec::from_iter(read(deep.as_bytes()));
    assert!(matches!(found.as_slice(), [Err(Skipped { why: Invalid::TooLarge(_), .. })]));
}

#[test]
fn padded_lines_change_nothing() {
    let file = calendar(&event("UID:0400\n 8200\nDTSTART:2027\n 0115\nSUMMARY:Büro "));
    let padded: String = file.lines().flat_map(|line| [line, " \r\n"]).collect();
    assert_eq!(objects(padded.as_bytes()), objects(file.as_bytes()));
}

#[test]
fn a_file_says_what_it_lacks() {
    let flags = |file: &[u8]| {
        let Contents { is_other_data, is_cut_short, encoding_doubt, .. } = read(file);
        [is_other_data, is_cut_short, encoding_doubt.is_some()]
    };
    assert_eq!(flags(calendar("").as_bytes()), [false; 3]);
    assert_eq!(flags(b"BEGIN:VCARD\nFN:Ann\nEND:VCARD\n"), [true, false, false]);
    let unmarked: Vec<u8> = calendar("").encode_utf16().flat_map(u16::to_be_bytes).collect();
    assert_eq!(flags(&unmarked), [true, false, false]);
    assert_eq!(flags(b"BEGIN:VCALENDAR\nBEGIN:VEVENT\nSUMMARY:B\xfcro\nEND:VEVENT\n"), [false, true, true]);
    let hours = calendar("BEGIN:VAVAILABILITY\nBEGIN:AVAILABLE\nEND:AVAILABLE\nEND:VAVAILABILITY\n");
    let found = Vec::from_iter(read(hours.as_bytes()));
    assert!(matches!(found.as_slice(), [Err(Skipped { why: Invalid::Object(_), .. })]));
}

#[test]
fn a_header_is_read_as_it_is_written() {
    let [name, description, color, path] = ["Home; work", "Two\nlines", "#FF0000", "a,b"].map(|it| Some(it.into()));
    let header = Header { name, description, color, path };
    assert_eq!(read(&[header.write(), Joiner::tail()].concat()).header, header);
}

#[test]
fn the_private_mark_of_a_calendar_survives_joining_and_splitting() {
    let marked = calendar(&format!("X-CALENDARSERVER-ACCESS:PRIVATE\n{}", event("UID:a")));
    assert!(objects(&joined(&[Object::parse(marked.as_bytes()).unwrap()]))[0].is_private());
    let file = [calendar(&event("UID:b")), marked, calendar(&event("UID:c"))].concat();
    assert_eq!(objects(file.as_bytes()).iter().map(Object::is_private).collect::<Vec<_>>(), [false, true, false]);
}

#[test]
fn concatenated_exports_keep_one_version_of_each_exception() {
    let export = |stamp: u8, exceptions: &[&str]| {
        let head = format!("UID:a\nDTSTAMP:2027010{stamp}T000000Z");
        let exceptions: String = exceptions.iter().map(|it| event(&format!("{head}\nRECURRENCE-ID{it}"))).collect();
        calendar(&(event(&head) + &exceptions))
    };
    let same = ":20270201T090000Z";
    let (old, new) = (export(1, &[same, ":20270202T090000Z\nSUMMARY:Gone"]), export(2, &[same]));
    let edited = export(2, &[";TZID=Europe/Berlin:20270201T100000\nSEQUENCE:1"]);
    for (loser, winner, title) in [(&old, &new, "Gone"), (&new, &edited, "")] {
        for file in [format!("{loser}{winner}"), format!("{winner}{loser}")] {
            let found = Vec::from_iter(read(file.as_bytes()).map(|it| it.map_err(|it| it.title)));
            assert_eq!(found, [Ok(objects(winner.as_bytes()).remove(0)), Err(title.to_owned())]);
        }
    }
}

#[test]
fn a_generator_may_give_one_uid_to_events_with_different_starts() {
    let flights = ["04", "08", "08"].map(|day| format!("BEGIN:VEVENT\nUID:a\nDTSTART:202701{day}\nEND:VEVENT\n"));
    let file = calendar(&flights.concat());
    let uids = read_generated(file.as_bytes()).map(|object| object.unwrap().uid);
    assert_eq!(Vec::from_iter(uids), ["a", "a-20270108"]);
    assert_eq!(read(file.as_bytes()).flatten().count(), 1);
}
