//! Files as programs write them, and any list of messages in any dialect.

use super::*;
use crate::limits::mbox::{HEADER_BYTES_MAX, SEPARATOR_BYTES_MAX, WINDOW_BYTES};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

const FROM: &str = "From ann@example.org Tue Mar  5 10:00:00 2019";
const DATE: i64 = 1_551_780_000;
const PATCH: &str = "From 8f3c1d2e4b5a69788796a5b4c3d2e1f00a1b2c3d Mon Sep 17 00:00:00 2001";
/// All with [`DATE`], or with none.
const SEPARATORS: &[&str] = &[
    FROM,
    "From - Tue Mar 05 10:00:00 2019",
    "From - Tue, 05 Mar 2019 10:00:00 GMT",
    "From - Tue Mar 05 2019 10:00:00",
    "From - Tue Mar 05 2019 11:00:00 GMT+0100 (Mitteleuropäische Normalzeit)",
    "From 1627159295001234567@xxx Tue Mar 05 11:00:00 +0100 2019",
    "From MAILER DAEMON  Tue Mar  5 05:00:00 EST 2019",
    "From ann at example.org  Tue Mar  5 10:00 2019",
    "From ???@??? Tue Mar 05 09:00:00 2019 -0100",
    "From uucp Tue Mar  5 10:00:00 2019 remote from relay",
    "From may@example.org 2019-03-05T10:00:00Z",
    "\u{feff}From  Tue Mar  5 10:00:00 2019",
    "From ",
    "From",
    "From - ",
    "From MAILER-DAEMON",
];

/// Reads windows of `step` bytes, larger ones only when stuck, and passes the state through JSON as the page does.
fn scan(file: &[u8], mut scanner: Scanner, step: usize) -> Vec<Entry> {
    let (mut entries, mut length) = (Vec::new(), step);
    while let Some(offset) = scanner.wanted() {
        let before = serde_json::to_string(&scanner).unwrap();
        scanner = serde_json::from_str(&before).unwrap();
        let window = &file[offset as usize..file.len().min(offset as usize + length)];
        entries.extend(std::iter::from_fn(|| scanner.scan(offset, window)));
        let is_stuck = serde_json::to_string(&scanner).unwrap() == before;
        assert!(!is_stuck || length < WINDOW_BYTES);
        length = if is_stuck { 2 * length } else { step };
    }
    entries
}

fn read_as(file: &str, dialect: Option<Dialect>, step: usize) -> (Vec<String>, Vec<Entry>) {
    let entries = scan(file.as_bytes(), Scanner::new(file.len() as u64, dialect), step);
    let decode = |entry: &Entry| {
        let (mut decoder, mut out) = (Decoder::new(entry.encoding), Vec::new());
        let parts = entry.parts.iter().map(|part| &file.as_bytes()[part.start as usize..part.end as usize]);
        parts.flat_map(|part| part.chunks(step)).for_each(|piece| decoder.push(piece, &mut out));
        decoder.finish(&mut out);
        String::from_utf8(out).unwrap()
    };
    (entries.iter().filter(|entry| !entry.is_skipped).map(decode).collect(), entries)
}

fn crlf(text: &str) -> String {
    text.replace('\n', "\r\n")
}

/// `%` stands for a separator.
#[track_caller]
fn check(file: &str, messages: &[&str], findings: &[(u64, Cause)]) -> Entry {
    let (found, mut entries) = read_as(&file.replace('%', FROM), None, 64);
    assert_eq!(found, messages.iter().map(|it| crlf(&it.replace('%', FROM))).collect::<Vec<_>>());
    let found = entries.iter().flat_map(|entry| &entry.findings).map(|finding| (finding.line, finding.cause));
    assert_eq!(found.collect::<Vec<_>>(), findings);
    entries.pop().unwrap()
}

#[test]
fn every_separator_divides_and_gives_its_date() {
    for separator in SEPARATORS {
        let second = "Date: 2 Jan 1970 00:00 +0000\n\nb\n";
        let entry = check(&format!("%\nTo: a\n\na\n\n{separator}\n{second}\n"), &["To: a\n\na\n", second], &[]);
        assert_eq!(entry.date, Some(if separator.contains(':') { DATE } else { 86_400 }), "{separator}");
    }
}

#[test]
fn sentences_do_not_divide() {
    for line in ["From 9:30 on I am in.", "From Tue 5 Mar 2019 10:00 we are closed", "From \nNote: x", "From a@b.c"] {
        let message = format!("To: a\n\nHello\n\n{line}\n");
        check(&format!("%\n{message}\n"), &[&message], &[]);
    }
}

#[test]
fn dovecots_message_with_a_patch_is_one_and_unchanged() {
    let body = format!("See\n\n{PATCH}\nFrom: a\n\n>From me\n\n{FROM}\nTo: c\n");
    let pseudo = "%\nSubject: DON'T DELETE THIS MESSAGE -- FOLDER INTERNAL DATA\nX-IMAP: 1 2\n\ntext\n\n";
    let state = format!("X-UID: 1\nStatus: RO\nX-Status: D\nX-Keywords: a\n\tb  \nContent-Length: {}\n", body.len());
    let header = "X-Mozilla-Status: 0009\nX-Gmail-Labels: Trash\n";
    let file = format!("{pseudo}%\n{header}{state}\n{body}\n");
    let entry = check(&file, &[&format!("{header}\n{body}")], &[(1, Cause::Pseudo)]);
    assert_eq!((entry.keywords.join(" ").as_str(), entry.is_deleted, entry.labels), ("$seen a b", true, vec![]));
}

#[test]
fn a_header_cannot_mute() {
    let keywords = check("%\nX-Keywords: $Muted a\nTo: a\n", &["To: a\n"], &[]).keywords;
    assert!(keywords.contains(&"a".to_owned()) && !keywords.contains(&"$Muted".to_owned()), "{keywords:?}");
}

#[test]
fn thunderbirds_state_is_read_and_removed() {
    let file = "%\nX-Mozilla-Status: 0009\n\ngone\n%\n>From - Sat Apr 12 2025 15:59:28\nX-Mozilla-Status: 1005\n\
        X-Mozilla-Status2: 04000000\nX-Mozilla-Keys: todo    \nX-Status: D\n\nb\n";
    let entry = check(file, &["X-Status: D\n\nb\n"], &[(1, Cause::Expunged)]);
    assert_eq!(entry.keywords, ["$seen", "$flagged", "$Forwarded", "$label2", "todo"]);
    assert!(!entry.is_deleted);
}

#[test]
fn an_export_without_sizes_keeps_the_fields_of_other_programs() {
    let file = "From MAILER-DAEMON Tue Mar  5 10:00:00 2019\nStatus: O\nX-Mozilla-Status: 0009\n\na\n\n";
    assert!(check(file, &["X-Mozilla-Status: 0009\n\na\n"], &[]).keywords.is_empty());
}

#[test]
fn gmail_labels_are_folders_and_flags() {
    let named = |name: &str| Label::Named(name.to_owned());
    for (labels, folders, keywords) in [
        ("Inbox,Opened,Starred", vec![Label::Inbox], "$seen $flagged"),
        ("Spam,Unread", vec![Label::Junk], ""),
        ("Inbox,Opened,Bin", vec![Label::Inbox, named("Bin")], "$seen"),
        ("Archived,Unread,Bin", vec![named("Bin")], ""),
        ("Trash,Sent,Work", vec![Label::Trash], "$seen"),
        ("Archived,Important,Category\n Updates,IMAP_NonJunk", vec![Label::Archive], "$seen $Important NonJunk"),
        ("Unread,Wichtig,Category Theory", vec![named("Category Theory"), named("Wichtig")], ""),
        ("Sent, \"a, \"\"b\"\"\",5\" disks", vec![Label::Sent, named("5\" disks"), named("a, \"b\"")], "$seen"),
        ("=?UTF-8?B?RW50d8O8cmZlLFVuZ2VsZXNlbg==?=", vec![Label::Drafts], "$draft"),
        (
            "=?UTF-8?Q?Non_lus,Cat=C3=A9gorie=C2=A0:_For?=\n =?UTF-8?Q?ums,\"=C3=89t=C3=A9,_mer\"?=",
            vec![named("Été, mer")],
            "",
        ),
    ] {
        let (messages, entries) =
            read_as(&format!("{FROM}\nX-GM-THRID: 1\nX-Gmail-Labels: {labels}\nTo: a\n"), None, 9);
        assert_eq!(messages, ["To: a\r\n"]);
        assert_eq!((&entries[0].labels, entries[0].keywords.join(" ").as_str()), (&folders, keywords), "{labels}");
    }
}

#[test]
fn ambiguity_and_damage_are_reported_with_their_line() {
    use Cause::*;
    check("%\nTo: a\n\na\n%\nTo: b\n", &["To: a\n\na\n", "To: b\n"], &[(5, NoEmptyLine)]);
    check("%\nTo: a\n\n%\ntext\n", &["To: a\n\n%\ntext\n"], &[(4, SeparatorWithoutHeader)]);
    check("%\nTo: a\n\nFrom Bob\nTo: b\n", &["To: a\n\nFrom Bob\nTo: b\n"], &[(4, HeaderWithoutSeparator)]);
    check(&format!("%\nTo: a\n\n{PATCH}\nTo: b\n"), &[&format!("To: a\n\n{PATCH}\nTo: b\n")], &[(4, Patch)]);
    check("%\nTo: a\n\n>From a\n>>From b\n", &["To: a\n\nFrom a\n>From b\n"], &[(5, Unquoted)]);
    check("%\nContent-Length: 8\n\n>From a\n", &["\n>From a\n"], &[(4, KeptQuoted)]);
    check("%\nContent-Length: 52\n\n%\nTo: b\n", &["\n%\nTo: b\n"], &[(4, Covered)]);
    for length in [0, 20, u64::MAX] {
        check(&format!("%\nContent-Length: {length}\n\na\n\n%\nTo: b\n"), &["\na\n", "To: b\n"], &[(1, WrongLength)]);
    }
    check(&crlf("%\nContent-Length: 2\n\na\n\n"), &["\na\n"], &[(1, WrongLength)]);
    check("%\nX-UID: 1\nContent-Length: 9\n\na\n", &["\na\n"], &[(1, Short)]);
    check("%\nTo: a\n\ncu", &["To: a\n\ncu"], &[(4, Truncated)]);
    check("\nlost\n%\nTo: a\n\n%\n\n", &["To: a\n"], &[(2, NotMail), (6, Empty)]);
    check("To: a\n\n%\nTo: b\n", &["To: a\n", "To: b\n"], &[(1, NoSeparator)]);
    check("From \nTo: a\nX-Keywords: Büro\n", &["To: a\n"], &[(1, NoDate), (1, Keyword)]);
    check("%\nX-Mozilla-Status: 0400\nTo: a\n", &["To: a\n"], &[(1, Partial)]);
    check("%\nX-Gmail-Labels: Saapuneet\nTo: a\n", &["To: a\n"], &[(1, UnknownLabels)]);
    check("%\rTo: a\r", &[], &[(1, CarriageReturns)]);
    let long = format!("To: {}\n\na\n", "x".repeat(HEADER_BYTES_MAX));
    check(&format!("%\n{long}"), &[&long], &[(1, LongHeader)]);
}

#[test]
fn a_separator_within_a_line_is_reported() {
    for (cut, line) in [("\n</html>", 4), ("\n\0\0", 4), ("\n\x1a", 4), ("Received: by", 3)] {
        let message = format!("To: a\n{cut}%\nTo: b\n");
        check(&format!("%\n{message}"), &[&message], &[(line, Cause::Joined)]);
    }
    let sound = "Mbox-Line: %\nTo: a\n\n+%\n+To: b\n> >%\nTo: c\n";
    check(&format!("%\n{sound}"), &[sound], &[]);
    check("%\nX-Mozilla-Status: 0009\n\na%\nTo: b\n", &[], &[(1, Cause::Expunged), (4, Cause::Joined)]);
}

#[test]
fn a_split_at_an_attached_mbox_is_reported() {
    let (outer, inner) = ("To: a\n\n--b\nContent-Type: text/plain;\n name=a\n", "To: b\n\n--b--\n");
    check(&format!("%\n{outer}\n%\n{inner}"), &[outer, inner], &[(8, Cause::CutAtPart)]);
}

#[test]
fn a_senders_status_is_kept_and_sets_no_flags() {
    let message = "Status: Order shipped\nX-Status: FAILED\n\na\n";
    let entry = check(&format!("%\n{message}"), &[message], &[]);
    assert!(entry.keywords.is_empty() && !entry.is_deleted);
}

#[test]
fn evolutions_state_is_read_and_removed() {
    let entry = check("%\nTo: a\nX-Evolution: 000050d3-001a\n\na\n", &["To: a\n\na\n"], &[]);
    assert_eq!((entry.keywords.join(" ").as_str(), entry.is_deleted), ("$seen $flagged", true));
    let sent_along = "X-Evolution: 000050d3-001a\nTo: a\n";
    assert!(!check(&format!("%\n{sent_along}"), &[sent_along], &[]).is_deleted);
}

#[test]
fn a_single_message_is_not_split_or_unquoted() {
    let message = format!("Status: RO\n\n>From a\n\n{FROM}\nTo: b\n\n");
    assert_eq!(read_as(&message, Some(Dialect::Eml), 7).0, [crlf(&message)]);
}

/// Lines that look like the structure of a file.
fn line() -> impl Strategy<Value = String> {
    const ODD: &[&str] = &[
        "",
        "",
        "",
        ">",
        ">Fro",
        "From me",
        ">From me",
        ">>From ",
        "> From a",
        "To: b",
        "Status: RO",
        " folded",
        "X-UID: 3",
        "Content-Length: 1",
        "Content-Length: 47",
        "X-Mozilla-Status: 0009",
        "X-Gmail-Labels: Spam",
        "X-IMAP: 1 1",
        "X-Mailnode-Size: 3",
        "a\rb",
        PATCH,
    ];
    prop_oneof![
        8 => select(ODD).prop_map(str::to_owned),
        3 => select(SEPARATORS).prop_map(str::to_owned),
        2 => "[ -~ä]{0,20}",
        1 => (0..3usize).prop_map(|less| "x".repeat(SEPARATOR_BYTES_MAX - less)),
        1 => Just("x".repeat(SEPARATOR_BYTES_MAX) + FROM),
    ]
}

/// With mixed line ends, and perhaps none at the end.
fn text(ends: &'static [&'static str]) -> impl Strategy<Value = String> {
    vec((line(), select(ends)).prop_map(|(line, end)| line + end), 0..14).prop_map(|lines| lines.concat())
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(4155), ..ProptestConfig::default() })]

    #[test]
    fn messages_come_back_as_they_were_written(
        messages in vec((select(SEPARATORS), vec(line(), 0..10), any::<bool>()), 0..5),
        end in select(&["\n", "\r\n"][..]),
        step in 1..200usize,
    ) {
        use Dialect::*;
        for dialect in [Mboxo, Mboxrd, Mboxcl, Mboxcl2] {
            let (mut file, mut expected) = (String::new(), Vec::new());
            for (number, (separator, lines, is_seen)) in messages.iter().enumerate() {
                // What the dialect cannot tell from a quoted line or from a damaged separator.
                let is_lost = |line: &str| (matches!(dialect, Mboxo | Mboxcl) && line.starts_with(">From "))
                    || (matches!(dialect, Mboxo | Mboxrd) && (line == "From" || line.starts_with('\u{feff}')));
                let lines = lines.iter().filter(|line| !is_lost(line));
                let quote = |line: &String| {
                    let bare = if dialect == Mboxrd { line.trim_start_matches('>') } else { line };
                    [if dialect != Mboxcl2 && bare.starts_with("From ") { ">" } else { "" }, line, end].concat()
                };
                let body: String = lines.clone().map(quote).collect();
                file += &format!("{separator}{end}To: {number}{end}Status: {}{end}", if *is_seen { "RO" } else { "O" });
                if matches!(dialect, Mboxcl | Mboxcl2) {
                    file += &format!("Content-Length: {}{end}", body.len());
                }
                file += &[end, &body, end].concat();
                expected.push(lines.fold(format!("To: {number}\r\n\r\n"), |text, line| text + line + "\r\n"));
            }
            prop_assert_eq!(&read_as(&file, Some(dialect), step).0, &expected, "{:?}", dialect);
            // With an inferred dialect, the result is correct or reported as ambiguous.
            let (found, entries) = read_as(&file, None, step);
            prop_assert_eq!(found.len(), expected.len(), "{:?}", dialect);
            for (at, entry) in entries.iter().enumerate() {
                let doubts = |cause| entry.findings.iter().any(|finding| finding.cause == cause);
                let is_excused = (dialect == Mboxo && doubts(Cause::Unquoted))
                    || (dialect == Mboxcl && doubts(Cause::KeptQuoted));
                prop_assert!(found[at] == expected[at] || is_excused, "{:?}: {:?}", dialect, found[at]);
                prop_assert_eq!(entry.keywords == ["$seen"], messages[at].2);
            }
        }
    }

    #[test]
    fn our_export_comes_back_unchanged(
        messages in vec((text(&["\r\n", "\r\n", "\r\n", "\r\r\n", "\r", ""]), any::<bool>()), 1..4),
        step in 1..200usize,
    ) {
        let messages: Vec<_> = messages.into_iter().filter(|(message, _)| !message.is_empty()).collect();
        let (mut file, keywords) = (String::new(), serde_json::json!({ "$draft": true, "a,b": true }));
        for (message, is_deleted) in &messages {
            let mut quoting = Quoting::default();
            file += &separator("", "2019-03-05T10:00:00Z");
            file += &status(keywords.as_object().unwrap(), *is_deleted, message.len() as u64);
            file += str::from_utf8(&[quoting.push(message.as_bytes()), quoting.finish()].concat()).unwrap();
        }
        let (found, entries) = read_as(&file, None, step);
        prop_assert_eq!(found.into_iter().zip(entries.iter().map(|it| it.is_deleted)).collect::<Vec<_>>(), messages);
        for entry in entries {
            prop_assert_eq!(entry.keywords, ["$draft", "a,b"]);
            prop_assert_eq!((entry.date, entry.findings, entry.labels), (Some(DATE), vec![], vec![]));
        }
    }

    #[test]
    fn any_file_reads_the_same_in_any_windows_and_from_any_message(
        file in vec(text(&["\n", "\n", "\n", "\r\n", ""]), 3).prop_map(|texts| texts.concat()),
        step in 1..200usize,
    ) {
        let whole = read_as(&file, None, WINDOW_BYTES);
        prop_assert_eq!(&read_as(&file, None, step), &whole);
        for entry in whole.1 {
            let before = &file[..entry.start.offset as usize];
            prop_assert_eq!(entry.start.line, 1 + before.matches('\n').count() as u64);
            let mut scanner = Scanner::new(file.len() as u64, None);
            scanner.seek(entry.start);
            prop_assert_eq!(scanner.scan(0, file.as_bytes()), Some(entry));
        }
    }
}
