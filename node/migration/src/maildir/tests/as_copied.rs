//! Maildirs as people bring them: in a home directory, from other programs, by way of Windows, with stray files.

use super::*;
use tempfile::TempDir;

const MAIL: &str = "Subject: a\n\ntext\n";

fn tree(messages: &[&str], others: &[(&str, &str)]) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    messages.iter().for_each(|path| write(directory.path(), path, MAIL));
    others.iter().for_each(|(path, text)| write(directory.path(), path, text));
    directory
}

fn report_lines(root: &TempDir, report: &Report) -> Vec<String> {
    let text = report.problem_lines().replace(root.path().to_str().unwrap(), "");
    let mut lines: Vec<_> = text.lines().map(str::to_owned).collect();
    lines.sort();
    lines
}

fn inbox(root: &TempDir) -> (Vec<Item>, Vec<String>) {
    let (mut source, mut report) = (MaildirSource::open(root.path()).unwrap(), Report::default());
    source.folders(&mut report).unwrap();
    (source.items(0, &mut report).unwrap(), report_lines(root, &report))
}

fn names(root: &TempDir) -> (Vec<String>, Vec<String>) {
    let mut report = Report::default();
    (read(root.path(), &mut report).into_iter().map(|(name, _)| name).collect(), report_lines(root, &report))
}

#[test]
fn a_home_directory_gives_its_maildir_and_names_other_mail() {
    let others = [(".vacation.msg", MAIL), ("new/plan.txt", "x"), ("mail/old", "From ann\n")];
    let (folders, report) = names(&tree(&["Maildir/cur/1", "Maildir/.Sent/cur/1"], &others));
    assert_eq!(folders, ["INBOX", "Sent"]);
    assert_eq!(report, ["/mail: mail outside Maildir; import it separately"]);
    assert_eq!(names(&tree(&["INBOX/cur/1", "mail/cur/1"], &[])).0, ["INBOX", "mail"]);
}

#[test]
fn the_directory_of_a_domain_is_refused() {
    let root = tree(&["ann/Maildir/cur/1", "bob/Maildir/cur/1"], &[]);
    let error = MaildirSource::open(root.path()).unwrap().folders(&mut Report::default()).unwrap_err();
    assert!(error.to_string().contains("Maildirs of 2 users"), "{error}");
}

#[test]
fn thunderbirds_store_is_sent_to_the_importer_that_reads_its_flags() {
    let message = "X-Mozilla-Status: 0009\nTo: a\n";
    let root = tree(&[], &[("Inbox/cur/1.eml", message)]);
    let error = MaildirSource::open(root.path()).unwrap().folders(&mut Report::default()).unwrap_err();
    assert!(error.to_string().contains("Inbox is a Thunderbird folder"), "{error}");
    assert_eq!(inbox(&tree(&[], &[("cur/1:2,S.eml", message)])).0.len(), 1);
}

#[test]
fn layouts_mix_at_any_depth() {
    let paths = [".A.B/.C.D/cur/1", "E/v1.0/.F/new/1", ".G.directory/H/cur/1", ".I.directory/cur/1", "J/tmp/cur/1"];
    assert_eq!(names(&tree(&paths, &[])).0, ["A/B/C/D", "E/v1.0/F", "G/H", "I/directory", "J/tmp"]);
}

#[test]
fn a_copy_by_way_of_windows_keeps_flags_dates_and_uids() {
    let others =
        [("dovecot-keywords", "\u{feff}0 Work\r\n"), ("dovecot-uidlist", "3 V9 N9\r\n4 :1551780000.M1P1.h\r\n")];
    let (items, report) = inbox(&tree(&["cur/1551780000.M1P1.h;2,Sa"], &others));
    assert_eq!(items[0].labels, Labels { flags: 1, keywords: vec!["Work".to_owned()] });
    assert_eq!((items[0].date, items[0].uid), (Some(1_551_780_000), Some(4)));
    assert_eq!(report, ["note: : dates taken from file names, as the file times are later: 1"]);
}

#[test]
fn couriers_latest_keywords_and_its_uids_are_read() {
    let others = [
        ("courierimapkeywords/:list", "$Label1\nWork\n\n1.h,S=17:0 1\n2.h:0\n3.h:0\n4.h:7\n"),
        ("courierimapkeywords/.9.2.h", "Old\n"),
        ("courierimapkeywords/.10.2.h", "New\nWork\n"),
        ("courierimapkeywords/.10.3.h", "Old\n"),
        ("courierimapkeywords/3.h", ""),
        ("courierimapuiddb", "1 1505297645 8\n5 1.h,S=17\n6 2.h\n7 3.h\n"),
    ];
    let (items, report) = inbox(&tree(&["cur/1.h,S=17:2,S", "cur/2.h:2,", "cur/3.h:2,"], &others));
    let found: Vec<_> =
        items.iter().map(|it| format!("{} {}", it.uid.unwrap(), it.labels.keywords.join(" "))).collect();
    assert_eq!(found, ["5 $Label1 Work", "6 New Work", "7 "]);
    assert_eq!(report, ["/courierimapkeywords/:list: line 7 is damaged; its message loses its keywords"]);
}

#[test]
fn whatever_is_not_imported_is_named() {
    let messages = ["new/1.h", "cur/1.h:2,S", "cur/2.h:2,b", "cur/old/3.h", "tmp/4.h", ".Lost/5.h"];
    let others = [
        ("new/2.h", "Subject: another message with the same name\n\n"),
        ("cur/Thumbs.db", "x"),
        ("Sent", "From ann\n"),
        ("backup.zip", "PK"),
        ("dovecot.index.log", "x"),
        ("sieve/main.sieve", "keep;\n"),
    ];
    let (items, report) = inbox(&tree(&messages, &others));
    assert_eq!(items.iter().map(|item| item.labels.flags).collect::<Vec<_>>(), [1, 0, 0]);
    let expected = [
        "/.Lost/5.h: a message outside cur and new; move it into the cur directory of a folder",
        "/Sent: an mbox file; use `mailnode import mbox`",
        "/cur/old: a directory inside cur; import it separately if it holds mail",
        ": the keyword letter b has no name in dovecot-keywords; messages imported without it: 1",
        "left out: /backup.zip: a file outside cur and new",
        "left out: /cur/Thumbs.db: a hidden file",
        "left out: /new/1.h: an older copy of 1.h:2,S",
        "left out: /tmp/4.h: an unfinished delivery",
    ];
    assert_eq!(report, expected);
}
