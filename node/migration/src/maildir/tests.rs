//! Maildirs in a temporary directory, good ones and hostile ones.

mod as_copied;

use super::*;
use node_server::admin::Labels;
use std::fs::{self, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{PermissionsExt, symlink};

fn write(root: &Path, path: &str, text: &str) {
    let path = root.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

/// The names of all folders with the texts of their messages.
fn read(root: &Path, report: &mut Report) -> Vec<(String, Vec<String>)> {
    let mut source = MaildirSource::open(root).unwrap();
    let folders = source.folders(report).unwrap();
    let mut all = Vec::new();
    for (at, folder) in folders.iter().enumerate() {
        let items = source.items(at, report).unwrap();
        let mut texts = Vec::new();
        let mut take = |_: &Item, offer: Offer<'_>| {
            match offer.body {
                Ok(body) => match io::read_to_string(body) {
                    Ok(text) => texts.push(text),
                    Err(error) => return Ok(Taken::Broken(error)),
                },
                Err(reason) => report.problem(offer.place, reason),
            }
            Ok(Taken::Done)
        };
        source.read(at, &items, &mut take).unwrap();
        all.push((folder.levels.join("/"), texts));
    }
    all
}

#[test]
fn the_scripts_of_an_export_are_not_taken_for_mail() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    write(root, "cur/1.x", "mail");
    write(root, "mailnode-folders.json", r#"{"": "INBOX"}"#);
    write(root, "mailnode-personal/sieve/a.sieve", "require \"vacation\"; vacation :mime text:\nSubject: away\n.\n;");
    let mut report = Report::default();
    assert_eq!(read(root, &mut report), [("INBOX".to_owned(), vec!["mail".to_owned()])]);
    assert_eq!((report.problem_count, report.left_out_count), (0, 0));
}

#[test]
fn folders_of_both_layouts_are_found_with_flags_and_order() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    write(root, "cur/5.b.host,S=1,W=2:2,FSa", "second");
    write(root, "cur/9.a.host:2,RT", "first");
    write(root, "new/7.c.host", "third");
    write(root, "dovecot-keywords", "0 Work\n");
    write(root, "dovecot-uidlist", "3 V9 N9\n1 W7 :9.a.host:2,\n2 :5.b.host,S=1,W=2:2,\n");
    write(root, "subscriptions", "V\t2\n\nWork\tA&-B\n");
    write(root, ".Work.A&-B/cur/1.x", "below");
    write(root, "Plain/Deep/new/1.x", "in a directory");
    let mut report = Report::default();
    let found = read(root, &mut report);
    let texts = |texts: &[&str]| texts.iter().map(|&text| text.to_owned()).collect::<Vec<_>>();
    let expected = [
        ("INBOX".to_owned(), texts(&["first", "second", "third"])),
        ("Plain/Deep".to_owned(), texts(&["in a directory"])),
        ("Work/A&B".to_owned(), texts(&["below"])),
    ];
    assert_eq!((found.as_slice(), report), (&expected[..], Report::default()));

    let mut source = MaildirSource::open(root).unwrap();
    let folders = source.folders(&mut Report::default()).unwrap();
    assert_eq!(folders.iter().map(|folder| folder.subscribed).collect::<Vec<_>>(), [true, false, true]);
    let items = source.items(0, &mut Report::default()).unwrap();
    let second = Labels { flags: 0b101, keywords: vec!["Work".to_owned()] };
    assert_eq!((items[1].labels.clone(), items[1].size), (second, Some(2)));
    assert_eq!((items[0].labels.flags, items[0].size, items[2].size), (0b1010, Some(7), None));
}

#[test]
fn subscriptions_are_read_in_all_forms() {
    let (dovecot, courier) = ("subscriptions", "courierimapsubscribed");
    let both: &[&str] = &[".INBOX.Kunden", ".Kunden"];
    let cases: [(&str, &str, &[&str], &str); 10] = [
        (dovecot, "INBOX.Kunden\n", both, "INBOX/Kunden"),
        (dovecot, "V\t2\n\nINBOX\tKunden\n", both, "INBOX/Kunden"),
        (dovecot, "V\t2\n\nInbox\tKunden\n", both, "INBOX/Kunden"),
        (dovecot, "Kunden\n", both, "Kunden"),
        (courier, "INBOX.Kunden\n", both, "Kunden"),
        (courier, "INBOX.INBOX.Kunden\n", both, "INBOX/Kunden"),
        (dovecot, "INBOX.Work.A\n", &[".Work", ".Work.A"], "Work/A"),
        (dovecot, "INBOX/Dr. Jones\n", &["INBOX/Dr. Jones", "Dr. Jones"], "INBOX/Dr. Jones"),
        (dovecot, "V\t2\n\nEntw&APw-rfe\n", &[".Entw&APw-rfe"], "Entwürfe"),
        (dovecot, "Entwürfe\n", &[".Entw&APw-rfe"], "Entwürfe"),
    ];
    for (file, text, folders, expected) in cases {
        let root = tempfile::tempdir().unwrap();
        write(root.path(), file, text);
        folders.iter().for_each(|folder| write(root.path(), &format!("{folder}/cur/1.x"), "mail"));

        let found = MaildirSource::open(root.path()).unwrap().folders(&mut Report::default()).unwrap();
        let subscribed = Vec::from_iter(found.iter().filter(|it| it.subscribed).map(|it| it.levels.join("/")));
        assert_eq!(subscribed, [expected], "{file}: {text:?}");
    }
}

#[test]
fn messages_with_one_name_size_and_date_have_different_ids() {
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), "cur/1551780000.x:2,", "ticket 1");
    write(directory.path(), "new/1551780000.x", "ticket 2");
    let (mut source, mut report) = (MaildirSource::open(directory.path()).unwrap(), Report::default());
    source.folders(&mut report).unwrap();
    let items = source.items(0, &mut report).unwrap();
    assert_eq!((items[0].bytes, items[0].date), (items[1].bytes, items[1].date));
    assert_ne!(items[0].id, items[1].id);
}

#[test]
fn links_out_of_the_tree_are_not_followed() {
    let directory = tempfile::tempdir().unwrap();
    let (root, outside) = (directory.path().join("mail"), directory.path().join("outside"));
    write(&outside, "cur/1.x", "secret");
    write(&root, "cur/1.good", "mail");
    write(&root, ".Work/cur/1.good", "mail");
    symlink(outside.join("cur/1.x"), root.join("cur/2.bad")).unwrap();
    symlink(&outside, root.join(".Linked")).unwrap();
    fs::remove_dir_all(root.join(".Work/cur")).unwrap();
    symlink(outside.join("cur"), root.join(".Work/cur")).unwrap();
    rustix::fs::mkfifoat(rustix::fs::CWD, root.join("cur/3.pipe"), rustix::fs::Mode::RUSR).unwrap();
    let mut report = Report::default();
    let found = read(&root, &mut report);
    assert_eq!(found[0].1, ["mail"]);
    assert_eq!(found[1], ("Work".to_owned(), vec![]));
    let mut places: Vec<_> = report.problems.iter().map(|problem| problem.place.rsplit('/').next().unwrap()).collect();
    places.sort_unstable();
    assert_eq!(places, [".Linked", "2.bad", "3.pipe", "cur"]);
}

#[test]
fn compressed_messages_are_read_or_named() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(b"A: b\n\ntext\n").unwrap();
    fs::create_dir_all(root.join("cur")).unwrap();
    fs::write(root.join("cur/1.gzip"), gzip.finish().unwrap()).unwrap();
    fs::write(root.join("cur/2.zstd"), b"\x28\xb5\x2f\xfdxxxxxxxx").unwrap();
    fs::write(root.join("cur/3.lz4"), [lz4::MAGIC, b"\0\x01\0\0\xff\xff\xff\xff"].concat()).unwrap();
    let mut report = Report::default();
    assert_eq!(read(root, &mut report)[0].1, ["A: b\n\ntext\n"]);
    assert!(report.problems[0].reason.contains("zstd"), "{report:?}");
    assert_eq!(report.problems[1].reason, "cannot decompress lz4: invalid block length 4294967295");
}

#[test]
fn a_directory_without_permission_is_in_the_report() {
    let directory = tempfile::tempdir().unwrap();
    write(directory.path(), "cur/1.a", "mail");
    write(directory.path(), ".Closed/cur/1.a", "mail");
    let closed = directory.path().join(".Closed/cur");
    fs::set_permissions(&closed, Permissions::from_mode(0o0)).unwrap();
    let mut report = Report::default();
    let found = std::thread::scope(|scope| {
        let reader = scope.spawn(|| {
            // Root may read everything, but for a thread without its capabilities.
            let none = rustix::thread::CapabilitySet::empty();
            let sets = rustix::thread::CapabilitySets { effective: none, permitted: none, inheritable: none };
            rustix::thread::set_capabilities(None, sets).unwrap();
            read(directory.path(), &mut report)
        });
        reader.join().unwrap()
    });
    assert_eq!((found[0].1.len(), found[1].1.len(), report.problem_count), (0, 1, 1));
    fs::set_permissions(&closed, Permissions::from_mode(0o700)).unwrap();
    assert!(matches!(MaildirSource::open(&directory.path().join("none")), Err(Stop::Source(_))));
}
