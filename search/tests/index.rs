//! The index against a scan of the same texts, across commits, restarts and damage.

use model::AccountId;
use model::mailbox::email::EmailId;
use proptest::collection::vec;
use proptest::prelude::*;
use search::{Condition, Error, Field, Found, Phrase, Progress, Question, Reader, Texts, Writer, open};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use words::{Scope, Substring, WordList};

const ANN: AccountId = AccountId(7);
const BOB: AccountId = AccountId(8);

fn id(number: u8) -> EmailId {
    EmailId([number; 20])
}

fn is_among(number: u8, found: &Found) -> bool {
    found.emails.binary_search(&id(number).short()).is_ok()
}

fn texts(subject: &str, body: &str) -> Texts {
    let mut texts = Texts::default();
    texts.add(Field::Subject, subject);
    texts.add(Field::Body, body);
    texts.strings.push(Scope::Subject, subject);
    texts.strings.end_text(Scope::Subject);
    texts.strings.push(Scope::Body, body);
    texts
}

fn question(text: &str) -> Question {
    Question::Words(Condition { field: None, phrase: Phrase::parse(text).remove(0) })
}

fn string(text: &str) -> Question {
    Question::String(Substring::new(&[Scope::Body], text.as_bytes()).unwrap())
}

/// The numbers of the Emails that are found.
fn find(reader: &Reader, account: AccountId, text: &str) -> Vec<u8> {
    let found = reader.find(account, &question(text)).unwrap().unwrap_or_default();
    (0..=u8::MAX).filter(|number| is_among(*number, &found)).collect()
}

fn record(writer: &mut Writer, state: u64) {
    for account in [ANN, BOB] {
        writer.record(account, Progress { state, covered: state }).unwrap();
    }
    writer.commit().unwrap();
}

#[test]
fn what_was_committed_is_found_until_it_is_removed() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, reader) = open(folder.path()).unwrap();
    writer.add(ANN, id(1), &texts("Rechnung", "für den Café-Besuch")).unwrap();
    assert_eq!(reader.find(ANN, &question("rechnung")).unwrap(), None, "nothing is seen before the commit");
    writer.add(ANN, id(2), &texts("東京都", "")).unwrap();
    writer.add(BOB, id(3), &texts("rechnung", "")).unwrap();
    record(&mut writer, 5);
    assert_eq!(find(&reader, ANN, "rech"), [1]);
    assert_eq!(find(&reader, ANN, "\"den cafe besuch\""), [1]);
    assert_eq!(find(&reader, ANN, "京都"), [2]);
    assert_eq!(find(&reader, BOB, "rechnung"), [3]);
    assert!(find(&reader, ANN, "?!").is_empty());

    writer.rest();
    drop((writer, reader));
    let (mut writer, reader) = open(folder.path()).unwrap();
    assert_eq!(reader.progress(ANN).unwrap(), Some(Progress { state: 5, covered: 5 }));
    writer.remove(ANN, id(1)).unwrap();
    writer.add(ANN, id(2), &texts("other", "")).unwrap();
    writer.remove_account(BOB).unwrap();
    writer.commit().unwrap();
    assert!(find(&reader, ANN, "rechnung").is_empty());
    assert_eq!((find(&reader, ANN, "東京"), find(&reader, ANN, "other")), (vec![], vec![2]));
    assert_eq!(reader.progress(BOB).unwrap(), None);
    assert_eq!(reader.find(BOB, &question("rechnung")).unwrap(), None);
}

#[test]
fn what_was_not_committed_is_forgotten() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, _) = open(folder.path()).unwrap();
    record(&mut writer, 1);
    writer.add(ANN, id(1), &texts("lost", "")).unwrap();
    writer.record(ANN, Progress { state: 2, covered: 2 }).unwrap();
    drop(writer);
    let (_, reader) = open(folder.path()).unwrap();
    assert_eq!((find(&reader, ANN, "lost"), reader.progress(ANN).unwrap().unwrap().state), (vec![], 1));
}

fn files(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder.join("6")).unwrap().map(|entry| entry.unwrap().path()).collect()
}

#[test]
fn a_damaged_index_is_an_error_or_begun_anew() {
    for damage in
        [|_: &[u8]| Vec::new(), |bytes: &[u8]| bytes[..bytes.len() / 2].to_vec(), |bytes: &[u8]| vec![7; bytes.len()]]
    {
        let folder = tempfile::tempdir().unwrap();
        let (mut writer, reader) = open(folder.path()).unwrap();
        writer.add(ANN, id(1), &texts("one two", "three")).unwrap();
        record(&mut writer, 1);
        writer.rest();
        drop((writer, reader));
        let sound: BTreeMap<PathBuf, Vec<u8>> =
            files(folder.path()).into_iter().map(|path| (path.clone(), fs::read(path).unwrap())).collect();
        for (path, bytes) in &sound {
            fs::write(path, damage(bytes)).unwrap();
            let (mut writer, reader) = open(folder.path()).unwrap();
            match reader.find(ANN, &question("two")) {
                Err(error) => assert!(matches!(error, Error::Damaged(_) | Error::Io(_))),
                Ok(_) => {
                    // Whatever is left can be written to, or says that it cannot.
                    let _ = writer.add(ANN, id(2), &texts("two", "")).and_then(|()| writer.commit());
                }
            }
            drop((writer, reader));
            fs::remove_dir_all(folder.path()).unwrap();
            fs::create_dir_all(folder.path().join("6")).unwrap();
            sound.iter().for_each(|(path, bytes)| fs::write(path, bytes).unwrap());
        }
        let (_, reader) = open(folder.path()).unwrap();
        assert_eq!(find(&reader, ANN, "two"), [1]);
    }
}

#[test]
fn a_message_that_could_not_be_read_may_have_any_string_or_word() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, reader) = open(folder.path()).unwrap();
    writer.add(ANN, id(1), &Texts::of_unknown()).unwrap();
    writer.add(ANN, id(2), &texts("", "another")).unwrap();
    record(&mut writer, 1);
    let found = reader.find(ANN, &string("invoice")).unwrap().unwrap();
    assert_eq!((found.emails, found.unread), (vec![], vec![id(1).short()]));
    let unread = |account| reader.find(account, &question("invoice")).unwrap().unwrap().unread;
    assert_eq!((unread(ANN), unread(BOB)), (vec![id(1).short()], vec![]));
}

#[test]
fn a_prefix_finds_all_its_words_whatever_other_accounts_have() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, reader) = open(folder.path()).unwrap();
    for number in 0..80 {
        writer.add(ANN, id(number), &texts("", &format!("invoice10{number:02} ann@host{number}.example"))).unwrap();
    }
    writer.add(ANN, id(80), &texts("", "ann@elsewhere host1")).unwrap();
    writer.add(BOB, id(81), &texts("", "invoices")).unwrap();
    record(&mut writer, 1);
    let all: Vec<u8> = (0..80).collect();
    assert_eq!((find(&reader, ANN, "invoice"), find(&reader, ANN, "ann@host")), (all.clone(), all));
    assert_eq!(find(&reader, BOB, "invoice"), [81]);
}

#[test]
fn the_pieces_of_a_long_email_are_found_and_removed_together() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, reader) = open(folder.path()).unwrap();
    writer.add(ANN, id(1), &texts("", "first both")).unwrap();
    writer.extend(ANN, id(1), &texts("", "both last")).unwrap();
    record(&mut writer, 1);
    let count = |text| reader.find(ANN, &question(text)).unwrap().unwrap().len();
    assert_eq!(["first", "both", "\"both\"", "last"].map(count), [1; 4]);
    writer.remove(ANN, id(1)).unwrap();
    record(&mut writer, 2);
    assert_eq!(["first", "last"].map(count), [0; 2]);
}

fn term_files(folder: &Path) -> Vec<PathBuf> {
    files(folder).into_iter().filter(|path| path.extension().is_some_and(|extension| extension == "terms")).collect()
}

#[test]
fn rare_and_common_strings_are_found_after_merges_and_deletions() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, reader) = open(folder.path()).unwrap();
    let steps = [1, 2, 7, 8, 9, 50, 200];
    let body = |number: u8| -> String {
        steps.iter().filter(|step| number.is_multiple_of(**step)).map(|step| format!("{step:03} ")).collect()
    };
    let mut alive = Vec::new();
    for number in 0..=u8::MAX {
        for account in [ANN, BOB] {
            writer.add(account, id(number), &texts("", &body(number))).unwrap();
        }
        alive.push(number);
        if number % 21 == 3 {
            writer.remove(ANN, id(alive.remove(alive.len() / 2))).unwrap();
            record(&mut writer, number.into());
            writer.rest();
            for (one, other) in steps.into_iter().flat_map(|one| steps.map(|other| (one, other))) {
                let wanted = format!("{one} {other:03}");
                let with_both = alive.iter().filter(|number| body(**number).contains(&wanted));
                let expected: Vec<u64> = with_both.map(|number| id(*number).short()).collect();
                assert_eq!(reader.find(ANN, &string(&wanted)).unwrap().unwrap().emails, expected, "{one} and {other}");
            }
        }
    }
    assert!(term_files(folder.path()).len() < 10, "segments were merged");
}

#[test]
fn old_mail_is_rewritten_for_its_deletions_but_not_for_new_mail() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, _) = open(folder.path()).unwrap();
    (0..200).for_each(|number| writer.add(ANN, id(number), &texts("", "old")).unwrap());
    record(&mut writer, 1);
    let old = term_files(folder.path()).remove(0);
    for number in 200..215 {
        writer.add(ANN, id(number), &texts("", "new")).unwrap();
        record(&mut writer, number.into());
        writer.rest();
    }
    assert!(old.exists());
    (0..50).for_each(|number| writer.remove(ANN, id(number)).unwrap());
    record(&mut writer, 300);
    writer.rest();
    assert!(!old.exists());
}

#[test]
fn the_text_of_one_removed_email_is_erased_once_its_segment_is_old() {
    let folder = tempfile::tempdir().unwrap();
    let has_secret = || {
        let contents = files(folder.path()).into_iter().map(|path| fs::read(path).unwrap());
        contents.into_iter().any(|bytes| bytes.windows(9).any(|part| part == b"diagnosis"))
    };
    let (mut writer, reader) = open(folder.path()).unwrap();
    (0..200).for_each(|number| writer.add(ANN, id(number), &texts("", "old")).unwrap());
    writer.add(ANN, id(200), &texts("", "diagnosis")).unwrap();
    record(&mut writer, 1);
    writer.remove(ANN, id(200)).unwrap();
    writer.commit().unwrap();
    writer.rest();

    let (now, hour) = (SystemTime::now(), Duration::from_secs(3600));
    writer.erase_oldest(now - hour, u64::MAX).unwrap();
    assert!(has_secret(), "it is too young");
    writer.erase_oldest(now + hour, 100).unwrap();
    assert!(has_secret(), "its copy would not fit");

    writer.erase_oldest(now + hour, u64::MAX).unwrap();
    assert!(!has_secret());
    assert_eq!(find(&reader, ANN, "old"), Vec::from_iter(0..200));
}

#[test]
fn a_purge_is_remembered_and_makes_young_segments_due() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, _) = open(folder.path()).unwrap();
    (0..200).for_each(|number| writer.add(ANN, id(number), &texts("", "old")).unwrap());
    record(&mut writer, 1);
    writer.remove(ANN, id(0)).unwrap();
    assert_eq!(writer.last_purge(), None);
    let purge = writer.note_purge("7 12").unwrap();
    drop(writer);

    let (mut writer, reader) = open(folder.path()).unwrap();
    assert_eq!(writer.last_purge().as_ref(), Some(&purge));
    assert_eq!([(); 2].map(|()| writer.erase_oldest(purge.before, u64::MAX).unwrap()), [true, false]);
    assert_eq!(find(&reader, ANN, "old"), Vec::from_iter(1..200));
}

#[test]
fn a_prefix_counts_only_right_behind_the_whole_phrase() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, reader) = open(folder.path()).unwrap();
    let bodies = ["ann lee host", "ann lee, bob lee host", "ann lee x host", "hot ann lee, ann lee hotel", "lee host"];
    (0..).zip(bodies).for_each(|(number, body)| writer.add(ANN, id(number), &texts("", body)).unwrap());
    record(&mut writer, 1);
    assert_eq!(find(&reader, ANN, "ann.lee@ho"), [0, 3]);
}

#[test]
fn a_phrase_is_found_among_more_starts_than_fit_into_memory() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, reader) = open(folder.path()).unwrap();
    let apart = "a - b - ".repeat(400_000);
    for number in 0..4 {
        writer
            .add(ANN, id(number), &texts("", &format!("{apart}{}", ["a b", "b a"][usize::from(number % 2)])))
            .unwrap();
    }
    record(&mut writer, 1);
    let found = |text| reader.find(ANN, &string(text)).unwrap().unwrap().emails;
    assert_eq!([found("b - b"), found("b - a - a")], [vec![id(1).short(), id(3).short()], vec![]]);
    assert_eq!([find(&reader, ANN, "\"b b\""), find(&reader, ANN, "\"a a\"")], [vec![1, 3], vec![]]);
}

/// Resident memory of this process without mapped files, which the kernel may drop at any time.
fn memory_kib() -> u64 {
    let status = fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find(|line| line.starts_with("RssAnon")).unwrap();
    line.split_whitespace().nth(1).unwrap().parse().unwrap()
}

/// The search runs in a process of its own, where it cannot use memory that indexing or other tests have freed.
#[cfg(target_os = "linux")]
#[test]
fn a_prefix_of_a_million_terms_is_answered_in_bounded_memory() {
    const FOLDER: &str = "MILLION_TERMS_INDEX";
    if let Some(folder) = std::env::var_os(FOLDER) {
        let (_, reader) = open(Path::new(&folder)).unwrap();
        assert_eq!(find(&reader, ANN, "other"), [200]);
        let before = memory_kib();
        let searches = std::thread::spawn(move || {
            for (account, text, expected) in [(ANN, "invoice", 200), (ANN, "no.invoice", 200), (BOB, "invoice", 1)] {
                let started = std::time::Instant::now();
                assert_eq!(reader.find(account, &question(text)).unwrap().unwrap().len(), expected, "{text}");
                println!("{text} in account {}: {:?}", account.0, started.elapsed());
            }
        });
        let mut peak = before;
        while !searches.is_finished() {
            peak = peak.max(memory_kib());
            std::thread::park_timeout(std::time::Duration::from_millis(1));
        }
        searches.join().unwrap();
        let growth = peak.max(memory_kib()) - before;
        println!("peak memory grew by {growth} KiB from {before} KiB");
        // Less than two bytes for a term.
        assert!(growth < 1_900, "{growth} KiB");
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, _) = open(folder.path()).unwrap();
    for email in 0..200 {
        let words: String = (0..5_000).map(|word| format!("invoice{} ", word * 200 + u32::from(email))).collect();
        writer.add(ANN, id(email), &texts("", &format!("no {words}"))).unwrap();
    }
    writer.add(ANN, id(200), &texts("", "no other")).unwrap();
    writer.add(BOB, id(201), &texts("", "invoices")).unwrap();
    record(&mut writer, 1);
    writer.rest();
    let mut search = std::process::Command::new(std::env::current_exe().unwrap());
    let output =
        search.args(["a_prefix_of_a_million_terms", "--nocapture"]).env(FOLDER, folder.path()).output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    println!("{text}");
    assert!(output.status.success() && text.contains("peak memory"));
}

#[test]
fn another_version_is_deleted() {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("3")).unwrap();
    fs::write(folder.path().join("file"), "").unwrap();
    open(folder.path()).unwrap();
    let left: Vec<_> = fs::read_dir(folder.path()).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert_eq!(left, ["6"]);
}

/// Texts of few different words, so that searches find some.
fn text() -> impl Strategy<Value = String> {
    let word =
        prop::sample::select(vec!["an", "Ann", "anna", "bé", "be", "東", "東京", "京都東", "x1", "-", "a.an", "ข้อ"]);
    vec((word, prop::sample::select(vec![" ", ", ", ""])), 0..8)
        .prop_map(|words| words.into_iter().map(|(word, between)| format!("{word}{between}")).collect())
}

#[derive(Clone, Debug)]
enum Change {
    Add(u8, String, String),
    Remove(u8),
    Commit,
}

fn change() -> impl Strategy<Value = Change> {
    prop_oneof![
        4 => (0..6_u8, text(), text()).prop_map(|(id, subject, body)| Change::Add(id, subject, body)),
        1 => (0..6_u8).prop_map(Change::Remove),
        1 => Just(Change::Commit),
    ]
}

/// Texts with enough different tokens for many blocks of the dictionary, and with every kind of gap between words.
fn long_text() -> impl Strategy<Value = String> {
    "([abc]{1,3}|[a-f0-9]{4,12}|[é東\u{301}]{1,3}| | |[ .,\r\n\0<-]{1,2}){0,1500}"
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(6))]
    #[test]
    fn the_index_finds_exactly_the_texts_that_contain_a_string(
        bodies in vec(long_text(), 14),
        cuts in vec((0..14_usize, any::<prop::sample::Index>(), 1..22_usize, "[a .]?"), 300),
    ) {
        let folder = tempfile::tempdir().unwrap();
        let (mut writer, reader) = open(folder.path()).unwrap();
        for (number, body) in (0..).zip(&bodies) {
            writer.add(ANN, id(number), &texts("a b", body)).unwrap();
            writer.add(BOB, id(number), &texts(body, "a b c")).unwrap();
            // The first segments are merged.
            record(&mut writer, number.into());
        }
        writer.remove(ANN, id(3)).unwrap();
        record(&mut writer, 20);
        writer.rest();

        for (number, start, length, end) in cuts {
            let body = &bodies[number];
            let cut = body[body.floor_char_boundary(start.index(body.len() + 1))..].chars().take(length);
            let wanted: String = cut.chain(end.chars()).collect();
            if !wanted.is_empty() {
                let having = (0..).zip(&bodies).filter(|(number, body)| *number != 3 && body.contains(&wanted));
                let expected: Vec<u64> = having.map(|(number, _)| id(number).short()).collect();
                prop_assert_eq!(reader.find(ANN, &string(&wanted)).unwrap().unwrap().emails, expected, "{:?}", wanted);
            }
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]
    #[test]
    fn the_index_finds_what_a_scan_finds(changes in vec(change(), 1..16), searches in vec((text(), any::<bool>()), 12)) {
        let folder = tempfile::tempdir().unwrap();
        let (mut writer, reader) = open(folder.path()).unwrap();
        let mut all = BTreeMap::new();
        for change in changes {
            match change {
                Change::Add(number, subject, body) => {
                    let texts = texts(&subject, &body);
                    writer.add(ANN, id(number), &texts).unwrap();
                    all.insert(number, texts);
                }
                Change::Remove(number) => {
                    writer.remove(ANN, id(number)).unwrap();
                    all.remove(&number);
                }
                Change::Commit => writer.commit().unwrap(),
            }
        }
        record(&mut writer, 1);
        for (text, is_open) in searches {
            for field in [None, Some(Field::Subject), Some(Field::Body)] {
                let condition = Condition { field, phrase: Phrase::new(&text, is_open) };
                let found = reader.find(ANN, &Question::Words(condition.clone())).unwrap().unwrap();
                for number in 0..6 {
                    let has = |texts: &Texts| condition.fields().any(|field| WordList::new(texts.of(field)).has(&condition.phrase));
                    prop_assert_eq!(is_among(number, &found), all.get(&number).is_some_and(has), "{:?} in {:?}", condition, all.get(&number));
                }
            }
        }
    }
}
