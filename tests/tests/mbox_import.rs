//! `import mbox` with what Dovecot, Thunderbird, Apple Mail, Takeout and our own export write.

use clients::imap::Imap;
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;
use tests::dovecot::{Dovecot, assert_same, served};
use tests::node::Node;
use tests::real_mail::{Mail, real_mail};

const PASSWORD: &str = "a password for tests";
const ANN: &str = "ann@example.org";
const BOB: &str = "bob@example.org";

struct World {
    node: Node,
    directory: TempDir,
    zone: &'static str,
}

impl World {
    fn start() -> World {
        let directory = tempfile::tempdir().unwrap();
        let node = Node::start(&directory.path().join("node")).unwrap();
        node.add_account(ANN, PASSWORD);
        node.add_account(BOB, PASSWORD);
        World { node, directory, zone: "UTC" }
    }

    fn path(&self, path: impl AsRef<Path>) -> PathBuf {
        self.directory.path().join(path)
    }

    fn write(&self, path: &str, bytes: impl AsRef<[u8]>) {
        fs::create_dir_all(self.path(path).parent().unwrap()).unwrap();
        fs::write(self.path(path), bytes).unwrap();
        // An import waits for a new file with an incomplete end.
        fs::File::open(self.path(path))
            .unwrap()
            .set_modified(std::time::SystemTime::now() - std::time::Duration::from_secs(3600))
            .unwrap();
    }

    fn shell(&self, script: &str) {
        assert!(Command::new("sh").args(["-ec", script]).current_dir(self.path("")).status().unwrap().success());
    }

    /// Checks the counts (copied, already there, left out, problems) and the exit code; returns standard error.
    #[track_caller]
    fn import(&self, arguments: &[&str], counts: [usize; 4], code: i32) -> String {
        let mut command = tests::node::command();
        command.arg("--data").arg(self.node.data()).args(["import", "mbox", "--json"]).args(arguments);
        let output = command.current_dir(self.path("")).env("TZ", self.zone).output().unwrap();
        let errors = String::from_utf8_lossy(&output.stderr).into_owned();
        let report: Value = serde_json::from_slice(&output.stdout).expect(&errors);
        let found = ["copied", "already_there", "left_out_count", "problem_count"].map(|name| report[name].clone());
        assert_eq!((found, output.status.code()), (counts.map(Value::from), Some(code)), "{errors}");
        errors
    }

    fn log_in(&self, user: &str) -> Imap {
        let mut imap = Imap::connect(self.node.address("imap")).unwrap();
        imap.login(user, PASSWORD).unwrap();
        imap
    }

    /// Folder, subject and flags of each [`message`].
    fn mail(&self, user: &str) -> Vec<String> {
        let mut all = Vec::new();
        for (folder, messages) in served(&mut self.log_in(user)) {
            for message in messages {
                let text = String::from_utf8(message.bytes).unwrap();
                let subject = text.replace("Subject: ", "").replace("\r\n\r\ntext\r\n", "");
                all.push(message.flags.iter().fold(format!("{folder}: {subject}"), |line, flag| line + " " + flag));
            }
        }
        all
    }
}

fn message(fields: &str, subject: &str) -> String {
    format!("From - Tue Mar 05 10:00:00 2019\n{fields}Subject: {subject}\n\ntext\n\n")
}

#[test]
#[ignore = "long: .ci/full processes"]
fn dovecots_mbox_arrives_as_dovecot_serves_it_and_survives_our_export() {
    compare_with_dovecot(100);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_whole_corpus_arrives_as_dovecot_serves_it() {
    compare_with_dovecot(usize::MAX);
}

fn compare_with_dovecot(sample: usize) {
    let dovecot = Dovecot::start("mbox:~/mail", "");
    let quoting = format!("Subject: an mbox\n\n>From me\n\n{}", message("X-UID: 9\n", "inner")).replace('\n', "\r\n");
    let odd = [&quoting, "X-Mozilla-Status: 0009\r\nX-Gmail-Labels: Spam\r\n\r\nno line end", "Subject: empty\r\n\r\n"];
    let mut mail = real_mail(sample);
    mail.splice(0..0, odd.map(|text| Mail { name: text.to_owned(), bytes: text.into() }));
    dovecot.fill("ann", &["INBOX", "Sent", "Lists/B&APw-ro", "v1.2"], &mail);
    let mut old = dovecot.log_in("ann");
    for command in ["SELECT Sent", "STORE 2 +FLAGS (\\Deleted later)", "STORE 3 FLAGS ()", "CHECK", "UNSELECT"] {
        old.ok(command).unwrap();
    }
    let (world, expected, home) = (World::start(), served(&mut old), dovecot.home("ann"));
    let pseudo =
        ["inbox", "Sent", "Lists/B&APw-ro", "v1.2"].map(|name| fs::read(home.join("mail").join(name)).unwrap());
    let pseudo = pseudo.iter().filter(|file| String::from_utf8_lossy(&file[..400]).contains("INTERNAL DATA")).count();
    world.import(&[ANN, home.to_str().unwrap()], [mail.len(), 0, pseudo, 0], 0);
    assert_same(&expected, &served(&mut world.log_in(ANN)));
    world.import(&[ANN, home.join("mail").to_str().unwrap()], [0, mail.len(), pseudo, 0], 0);

    assert!(world.node.cli(&["export", ANN, world.path("out").to_str().unwrap(), "--format", "mbox"]).status.success());
    assert!(!world.import(&[BOB, "out"], [mail.len(), 0, 0, 0], 0).contains("note:"));
    assert_same(&expected, &served(&mut world.log_in(BOB)));
}

#[test]
fn a_thunderbird_profile_and_an_apple_export_are_imported_whole() {
    let world = World::start();
    let with = |status: &str, subject| message(&format!("X-Mozilla-Status: {status}\n"), subject);
    world.write("profile/Mail/pop.example.net/Inbox", with("0005", "a") + &with("0009", "deleted"));
    world.write("profile/Mail/pop.example.net/Inbox.sbd/50%", with("0000", "b").replace('\n', "\r\n"));
    world.write("profile/Mail/Local Folders/Archives.sbd/2019", with("0003", "c"));
    world.write("profile/Mail/Local Folders/Archives", "");
    for other in ["prefs.js", "key4.db", "Mail/pop.example.net/Inbox.msf", "Mail/pop.example.net/popstate.dat"] {
        world.write(&format!("profile/{other}"), "// no mail");
    }
    let report = world.import(&[ANN, "profile"], [3, 0, 1, 0], 0);
    assert!(report.contains("/Inbox, line 7: deleted in Thunderbird"), "{report}");
    assert!(report.contains("Archives: this folder is named Archive here"), "{report}");
    assert_eq!(world.mail(ANN), ["Archive/2019: c \\Answered \\Seen", "INBOX: a \\Flagged \\Seen", "INBOX/50%: b"]);
    world.shell("tar czf profile.tgz profile");
    world.import(&[ANN, "profile.tgz"], [0, 3, 1, 0], 0);
    world.write("profile/ImapMail/imap.example.net/INBOX", with("0000", "d"));
    let report = world.import(&[ANN, "profile", "--folder", "Old"], [4, 0, 1, 0], 0);
    assert!(report.contains("Old/imap.example.net/INBOX: 1 of 1") && report.contains("import imap"), "{report}");

    world.write("apple/Work.mbox/mbox", message("", "a"));
    world.write("apple/Work.mbox/table_of_contents", "\0");
    world.write("apple/Work/Bu\u{308}ro.mbox/mbox", message("", "b"));
    world.write("apple/.DS_Store", "\0");
    world.write("apple/notes.txt", "no mail");
    world.shell("ln -s Work.mbox/mbox apple/link");
    world.import(&[BOB, "apple/Work.mbox"], [1, 0, 0, 0], 0);
    let report = world.import(&[BOB, "apple"], [1, 1, 0, 2], 1);
    assert!(report.contains("notes.txt: not an mbox file") && report.contains("link: not a regular"), "{report}");
    assert_eq!(world.mail(BOB), ["Work: a", "Work/B&APw-ro: b"]);
}

/// As readpst writes it into a file of its own.
fn from_outlook(subject: &str) -> String {
    let boundary = "--boundary-LibPST-iamunique-1_-_-";
    format!(
        "Status: RO\nSubject: {subject}\nContent-Type: multipart/mixed;\n\tboundary=\"{boundary}\"\n\n\n\
         --{boundary}\n\ntext\n--{boundary}--\n\n"
    )
}

#[test]
fn each_layout_of_readpst_gives_the_same_folders() {
    let world = World::start();
    for folder in ["Posteingang", "Posteingang/Kunden", "Gesendete Elemente"] {
        let (name, alone) = (folder.rsplit('/').next().unwrap(), from_outlook(folder));
        let mbox = format!("From \"MAILER-DAEMON\" Tue Mar  5 10:00:00 2019\n{alone}");
        let kmail: String = folder.split('/').map(|level| format!(".{level}.directory/")).collect();
        world.write(&format!("r/Outlook/{folder}/mbox"), &mbox);
        world.write(&format!("k/.Outlook.directory/{kmail}{name}.mbox"), &mbox);
        world.write(&format!("flat/{name}.mbox"), &mbox);
        for file in ["M/Outlook/FOLDER/1", "S/Outlook/FOLDER/1", "m/Outlook/FOLDER/1.eml"] {
            world.write(&file.replace("FOLDER", folder), &alone);
        }
        world.write(&format!("m/Outlook/{folder}/1.msg"), "\0");
    }
    world.write("r/Outlook/Kontakte/contacts", "BEGIN:VCARD\nFN:Bo\nVERSION:3.0\nEND:VCARD\n");
    world.write("k/.Outlook.directory/.Kontakte.directory/Kontakte.contacts", "BEGIN:VCARD\n");
    world.write("M/Outlook/Kalender/1", "BEGIN:VCALENDAR\n");
    world.write("M/Outlook/Kalender/2", "BEGIN:VCALENDAR\n");
    world.write("S/Outlook/Posteingang/1-offer.pdf", "%PDF");
    world.write("ann.pst", "!BDN");
    let folders = |user| Vec::from_iter(served(&mut world.log_in(user)).into_keys());

    assert!(world.import(&[ANN, "ann.pst"], [0; 4], 2).contains("readpst -r"));
    assert!(world.import(&[ANN, "S"], [0; 4], 2).contains("run it with -r instead"));
    let report = world.import(&[ANN, "r"], [3, 0, 1, 0], 0);
    assert!(report.contains("Kontakte/contacts: contacts; use: mailnode import contacts"), "{report}");
    assert_eq!(folders(ANN), ["INBOX", "INBOX/Kunden", "Sent"]);
    world.shell("tar czf r.tgz r");
    for path in ["r/Outlook", "r.tgz", "k"] {
        world.import(&[ANN, path], [0, 3, 1, 0], 0);
    }
    // A message in a file of its own keeps its Status field, so it is another message.
    world.import(&[ANN, "M"], [3, 0, 1, 0], 0);
    world.import(&[ANN, "m"], [0, 3, 0, 0], 0);
    assert_eq!(folders(ANN), ["INBOX", "INBOX/Kunden", "Sent"]);
    world.write("flat/Kunden.mbox00000001", message("", "a namesake"));
    world.import(&[BOB, "flat"], [4, 0, 0, 0], 0);
    assert_eq!(folders(BOB), ["INBOX", "Kunden", "Kunden 1", "Sent"]);
}

#[test]
fn a_zimbra_archive_keeps_folders_flags_and_dates() {
    let world = World::start();
    let meta = |kind: u8, path: &str, unread: u8, flags: &str, tags: &str| {
        json!({"type": kind, "Path": path, "date": 1_562_075_806, "unread": unread, "FlagStr": flags, "TagNames": tags})
            .to_string()
    };
    let long = format!("Inbox/0000000261-{}-a.eml", "long subject ".repeat(8));
    for (file, subject, meta) in [
        (long.as_str(), "a", meta(5, "/Inbox/", 1, "ufa", "")),
        ("Inbox!1/0000000790-b.eml", "b", meta(5, "/Inbox/", 0, "rw", r"To do:Büro:Client\:Acme")),
        ("Inbox/Why_!1/0000000300-c.eml", "c", meta(5, "/Inbox/Why?!1/", 0, "", "")),
        ("Briefcase/saved.eml", "d", meta(8, "/Briefcase/saved.eml", 0, "", "")),
    ] {
        world.write(&format!("z/{file}"), format!("Subject: {subject}\r\n\r\ntext\r\n"));
        world.write(&format!("z/{file}.meta"), meta);
    }
    world.write("z/0000000002-Inbox.meta", meta(1, "/Inbox", 0, "", ""));
    world.write("z/Contacts/Bo.meta", meta(6, "/Contacts/", 0, "", ""));
    world.shell("cd z; tar cf ../z.tar --format gnu *; tar czf ../bare.tgz --exclude '*.meta' --exclude 'Why*' Inbox*");
    // Zimbra's headers have no version. Its two spaces move into an unused field, which keeps the checksum.
    let mut tar = fs::read(world.path("z.tar")).unwrap();
    for header in tar.chunks_mut(512).filter(|block| &block[257..265] == b"ustar  \0") {
        header[262..264].fill(0);
        header[510..].fill(b' ');
    }
    world.write("z.tar", tar);
    world.shell("gzip -c z.tar > z.tgz");

    let report = world.import(&[ANN, "z.tgz"], [3, 0, 2, 0], 0);
    assert!(report.contains("Contacts: items that are not mail: 1") && report.contains("tag \"Büro\""), "{report}");
    let expected =
        ["INBOX: a \\Flagged", "INBOX: b $Forwarded Client:Acme To_do \\Answered \\Seen", "INBOX/Why?!1: c \\Seen"];
    assert_eq!(world.mail(ANN), expected);
    assert_eq!(served(&mut world.log_in(ANN))["INBOX"][0].date, "02-Jul-2019 13:56:46 +0000");
    world.import(&[BOB, "bare.tgz"], [2, 0, 0, 0], 0);
    assert_eq!(world.mail(BOB), ["INBOX: a", "INBOX: b"]);

    world.shell("rm z/Inbox/*-a.eml; echo '{' > z/Inbox!1/0000000790-b.eml.meta");
    let report = world.import(&[ANN, "z"], [0, 2, 2, 2], 1);
    assert!(
        report.contains("a.eml: the message is missing") && report.contains("b.eml.meta: not readable"),
        "{report}"
    );
}

fn from_gmail(labels: &str, subject: &str) -> String {
    let text = message(&format!("X-GM-THRID: 1\nX-Gmail-Labels: {labels}\n"), subject);
    text.replace("From -", "From 1@xxx").replace("2019", "+0000 2019").replace('\n', "\r\n")
}

#[test]
fn a_users_own_labels_never_become_folders_that_expire() {
    let (world, with) = (World::start(), from_gmail);
    let own = with("=?UTF-8?Q?Unread,Bin,B=C3=BCro?=", "a") + &with("Unread,Junk", "b");
    world.write("own", own + &with("Trash,Unread,Bin", "c") + &with("Spam,Unread", "d"));
    let report = world.import(&[ANN, "own"], [5, 0, 0, 0], 0);
    assert!(report.contains("Junk: this folder is named Junk_ here"), "{report}");
    assert_eq!(world.mail(ANN), ["B&APw-ro: a", "Bin: a", "Junk: d", "Junk_: b", "Trash: c"]);
    world.import(&[ANN, "own"], [0, 5, 0, 0], 0);

    // These accounts have nothing in their trash.
    world.write("inbox", with("Inbox,Unread,Bin", "e") + &with("Unread,Deleted Items", "f"));
    world.write("All mail Including Spam and Trash-002.mbox", with("Archived,Unread,Bin", "g"));
    world.import(&[BOB, "inbox"], [3, 0, 0, 0], 0);
    world.import(&[BOB, "All mail Including Spam and Trash-002.mbox"], [1, 0, 0, 0], 0);
    assert_eq!(world.mail(BOB), ["Bin: e", "Bin: g", "Deleted Items: f", "INBOX: e"]);
}

#[test]
fn packed_events_and_a_full_account_each_get_one_remedy() {
    let world = World::start();
    for name in ["Calendar/Lunch.ics", "Calendar/0000000312-Tea.ics"] {
        world.write(&format!("z/{name}"), "BEGIN:VCALENDAR\n");
    }
    world.write("z/Inbox/0000000261-a.eml", "Subject: a\r\n\r\ntext\r\n");
    world.shell("tar czf z.tgz z");
    let report = world.import(&[ANN, "z.tgz"], [1, 0, 1, 0], 0);
    assert!(report.contains("z/Calendar: calendar items; unpack the archive, and use:"), "{report}");

    assert!(world.node.cli(&["quota", "set", ANN, "--messages", "1"]).status.success());
    world.write("more", message("", "b"));
    let report = world.import(&[ANN, "more"], [0; 4], 1);
    assert!(report.contains("quota exceeded; raise it first: mailnode quota set"), "{report}");
}

#[test]
#[ignore = "needs python3"]
fn a_takeout_archive_is_sorted_by_its_labels() {
    tests::programs::require(&["python3"]);
    let (world, with) = (World::start(), from_gmail);
    let first = with("Inbox,Opened,Starred,Work/Plans", "a");
    let all = [first.clone(), with("Spam,Unread", "b"), with("Trash,Work/Plans", "c"), with("Archived,Unread", "d")];
    world.write("Takeout/Mail/All mail Including Spam and Trash.mbox", all.concat());
    world.write("Takeout/Mail/Starred.mbox", first);
    world.write("Takeout/Mail/User Settings/Filters.json", "{}");
    world.write("Takeout/archive_browser.html", "<html>");
    world.shell("tar czf t.tgz Takeout; python3 -m zipfile -c t.zip Takeout; gzip -c Takeout/Mail/All* > all.gz");
    world.import(&[ANN, "t.zip"], [5, 2, 0, 0], 0);
    let (inbox, plans) = ("INBOX: a \\Flagged \\Seen", "Work/Plans: a \\Flagged \\Seen");
    assert_eq!(world.mail(ANN), ["Archive: d", inbox, "Junk: b", "Trash: c \\Seen", plans]);
    world.import(&[ANN, "t.tgz"], [0, 7, 0, 0], 0);
    world.import(&[ANN, "Takeout"], [0, 7, 0, 0], 0);

    // The user deletes one message here. In Gmail, another gets a further label and a third leaves the archive.
    let mut ann = world.log_in(ANN);
    for command in ["SELECT INBOX", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE"] {
        ann.ok(command).unwrap();
    }
    world.write(
        "later",
        with("Inbox,Opened,Starred,Work/Plans,Also", "a") + &with("Unread,Done", "d") + &with("Archived", "e"),
    );
    assert!(world.import(&[ANN, "later"], [2, 3, 0, 0], 0).contains("INBOX: messages deleted here"));
    let also = "Also: a \\Flagged \\Seen";
    assert_eq!(world.mail(ANN), [also, "Archive: d", "Archive: e \\Seen", "Junk: b", "Trash: c \\Seen", plans]);

    world.import(&[BOB, "all.gz", "--folder", "G"], [5, 0, 0, 0], 0);
    let folders: Vec<String> = served(&mut world.log_in(BOB)).into_keys().collect();
    assert_eq!(folders, ["G", "G/Archive", "G/Work/Plans", "Junk", "Trash"]);
    for archive in ["t.zip", "t.tgz"] {
        world.write("cut", &fs::read(world.path(archive)).unwrap()[..100]);
        assert!(world.import(&[BOB, "cut"], [0; 4], 2).contains("damaged or incomplete"));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn lost_keywords_are_named_and_a_rerun_adds_flags_across_batches() {
    let mut world = World::start();
    world.write("many", message("", "same").repeat(300));
    world.import(&[ANN, "many", "--folder", "INBOX/Old"], [300, 0, 0, 0], 0);
    let tagged = |number: usize| message(&format!("X-Keywords: k{}\n", number.saturating_sub(179)), "same");
    world.write("many", (0..300).map(tagged).collect::<String>() + &message("X-Keywords: Büro\n", "same"));
    let report = world.import(&[ANN, "many", "--folder", "INBOX/Old"], [1, 300, 0, 2], 1);
    assert!(report.contains("line 1795: a folder holds 120 keywords; dropped: k120"), "{report}");
    assert!(report.contains("line 1801: dropped a keyword") && report.contains("Büro"), "{report}");
    assert_eq!(world.mail(ANN)[298], "INBOX/Old: same k119");

    // Dovecot's dates are in local time, and the dialect can be given.
    world.zone = "CET-1";
    world.write("local", message("X-UID: 1\n", "a").replace("text", ">From me"));
    world.import(&[BOB, "local", "--dialect", "mboxo"], [1, 0, 0, 0], 0);
    let found = &served(&mut world.log_in(BOB))["INBOX"][0];
    assert!(found.date == "05-Mar-2019 09:00:00 +0000" && found.bytes.ends_with(b"\nFrom me\r\n"), "{found:?}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_grown_message_replaces_its_beginning_and_one_that_begins_alike_does_not() {
    let world = World::start();
    let (first, short) = (message("", "first"), message("", "last"));
    let long = short.replace("text\n", "text\nmore\n");
    let import = |user: &str, file: &str, messages: &[&str], copied: usize| {
        world.write(file, messages.concat());
        world.import(&[user, file, "--folder", "INBOX"], [copied, messages.len() - copied, 0, 0], 0)
    };
    world.write("inbox", first.clone() + short.trim_end_matches("xt\n\n"));
    assert!(world.import(&[ANN, "inbox", "--folder", "INBOX"], [2, 0, 0, 1], 1).contains("may be truncated"));
    for (last, copied) in [(&short, 1), (&long, 1), (&long, 0)] {
        let report = import(ANN, "inbox", &[&first, last], copied);
        assert_eq!(report.contains("has replaced that copy"), copied == 1, "{report}");
        assert!(!report.contains("both are kept"), "{report}");
    }
    assert_eq!(world.mail(ANN), ["INBOX: first", "INBOX: lastmore\r\n"]);

    // The longer message is in another file, then beside the short one, then of another date.
    import(BOB, "inbox", &[&short], 1);
    assert!(import(BOB, "other", &[&long], 1).contains("both are kept"));
    import(BOB, "inbox", &[&long, &short], 0);
    import(BOB, "inbox", &[&long.replace("2019", "2020").replace("more", "else")], 1);
    let mut kept = world.mail(BOB);
    kept.sort();
    assert_eq!(kept, ["INBOX: last", "INBOX: lastelse\r\n", "INBOX: lastmore\r\n"]);

    // It only has their date.
    assert!(!import(BOB, "third", &[&message("", "another, and the longest")], 1).contains("both are kept"));
}

#[test]
#[cfg(target_os = "linux")]
fn an_import_waits_for_a_delivery_that_holds_the_lock() {
    use rustix::fs::{FlockOperation, fcntl_lock, inotify};
    use std::io::{Read, Write};
    /// More than an import that does not wait needs to index a file.
    const OPENINGS: usize = 12;
    /// The events of one opening and closing.
    const EVENT_BYTES: usize = 2 * 16;

    let world = World::start();
    let second = message("", "second");
    let (half, rest) = second.split_at(second.len() - "xt\n\n".len());
    // Its time is old, so only the lock shows the writer.
    world.write("inbox", message("", "first") + half);
    let mut file = fs::File::options().append(true).open(world.path("inbox")).unwrap();
    fcntl_lock(&file, FlockOperation::LockExclusive).unwrap();
    let mut events = fs::File::from(inotify::init(inotify::CreateFlags::CLOEXEC).unwrap());
    let watched = inotify::WatchFlags::OPEN | inotify::WatchFlags::CLOSE_NOWRITE;
    inotify::add_watch(&events, world.path("inbox"), watched).unwrap();
    let rest = rest.to_owned() + &message("", "third");
    let delivery = std::thread::spawn(move || {
        // The import opens the file for each look at the lock.
        events.read_exact(&mut [0; OPENINGS * EVENT_BYTES]).unwrap();
        file.write_all(rest.as_bytes()).unwrap();
        fcntl_lock(&file, FlockOperation::Unlock).unwrap();
    });
    world.import(&[ANN, "inbox", "--folder", "INBOX"], [3, 0, 0, 0], 0);
    delivery.join().unwrap();
    assert_eq!(world.mail(ANN), ["INBOX: first", "INBOX: second", "INBOX: third"]);
}
