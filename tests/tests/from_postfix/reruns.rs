//! What a run leaves alone: other people's accounts, and mail that users have moved or deleted here.

use super::{ANN, PASSWORD, old_host, said, with_status, write};
use clients::imap::Imap;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Output;
use tempfile::TempDir;
use tests::node::Node;

/// Her address and password for PLAIN, in Base64.
const ANN_IN_SASL: &str = "AGFubkBsb2NhbGhvc3QubG9jYWxkb21haW4AZmlyc3Qgb2YgYWxs";
const BOB: &str = "bob@localhost.localdomain";

struct Hosts {
    node: Node,
    root: PathBuf,
    _directory: TempDir,
}

impl Hosts {
    fn new() -> Hosts {
        let directory = tempfile::tempdir().unwrap();
        let (root, data) = (directory.path().join("old"), directory.path().join("data"));
        old_host(&root);
        let node = Node::start_with(&data, &["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9"]).unwrap();
        Hosts { node, root, _directory: directory }
    }

    fn run(&self, words: &str) -> Output {
        self.node.cli(&Vec::from_iter(words.split_whitespace()))
    }

    fn import(&self, flags: &str) -> Output {
        let top = self.root.display();
        self.run(&format!(
            "import postfix --json --root {top} --postconf {top}/postconf --doveconf {top}/doveconf {flags}"
        ))
    }

    /// The errors of an import that has some.
    fn errors(&self) -> String {
        let output = self.import("");
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        with_status(&String::from_utf8(output.stdout).unwrap(), "error").join("\n")
    }

    /// Gives a renamed account's former address to a new one, with a rule that still names it. The alias cannot be
    /// removed while that rule exists.
    fn give_away(&self, address: &str, rule: &str) {
        said(self.run(&format!("route remove {rule}")));
        said(self.run(&format!("alias remove {address}")));
        self.node.add_account(address, PASSWORD);
        said(self.run(&format!("route add {rule}")));
    }

    /// Into Ann's Maildir.
    fn deliver(&self, path: &str, subject: &str) {
        write(&self.root, &format!("home/ann/Maildir/{path}"), &format!("Subject: {subject}\n\ntext\n"));
    }

    fn log_in(&self, user: &str) -> Imap {
        let mut imap = Imap::connect(self.node.address("imap")).unwrap();
        imap.login(user, PASSWORD).unwrap();
        imap
    }

    /// Sorted.
    fn subjects(&self, user: &str, folder: &str) -> Vec<String> {
        let mut imap = self.log_in(user);
        imap.ok(&format!("EXAMINE {folder}")).unwrap();
        let text = imap.ok("UID FETCH 1:* BODY.PEEK[HEADER]").unwrap().text();
        let mut subjects =
            Vec::from_iter(text.split("Subject: ").skip(1).map(|it| it.lines().next().unwrap().to_owned()));
        subjects.sort();
        subjects
    }
}

#[test]
#[ignore = "needs openssl"]
fn a_rerun_brings_only_what_is_new_at_the_source() {
    let hosts = Hosts::new();
    let maildir = hosts.root.join("home/ann/Maildir");
    for (path, subject) in [
        ("cur/2.h:2,", "deleted"),
        ("cur/3.h:2,", "filed"),
        ("cur/4.h:2,", "wanders"),
        (".Work/cur/5.h:2,", "work"),
        (".Gone/cur/6.h:2,", "gone"),
        (".Back/cur/7.h:2,", "back"),
        (".Spam/cur/16.h:2,", "rescued"),
        (".v1\\2e2/cur/17.h:2,", "dotted"),
    ] {
        hosts.deliver(path, subject);
    }
    // The same bytes, with a UID and without.
    fs::copy(maildir.join("cur/1.h:2,FS"), maildir.join("cur/15.h:2,")).unwrap();
    // It cannot be read in the first run.
    write(&maildir, "cur/8.h:2,", "");
    let spooled = |subject: &str| format!("From a Thu Jan  1 00:00:00 2026\nSubject: {subject}\n\ntext\n\n");
    write(&hosts.root, "var/mail/ann", &spooled("spooled"));
    write(&hosts.root, "home/ann/sieve/rules.sieve", "keep;\n");
    assert!(hosts.errors().contains("empty"));

    let mut imap = hosts.log_in(ANN);
    imap.ok("SELECT INBOX").unwrap();
    let mut uid = |subject: &str| {
        imap.ok(&format!("UID SEARCH HEADER Subject {subject}")).unwrap().number_after("SEARCH").unwrap()
    };
    let [deleted, filed, of_mbox] = ["deleted", "filed", "spooled"].map(&mut uid);
    for command in [
        format!("UID STORE {deleted},{of_mbox} +FLAGS (\\Deleted)").as_str(),
        "UID STORE 7 -FLAGS (\\Seen)",
        "EXPUNGE",
        "RENAME Work Job",
        format!("UID MOVE {filed} Job").as_str(),
        "DELETE Gone",
        "DELETE Back",
    ] {
        imap.ok(command).unwrap();
    }

    for (from, to) in [
        ("cur/1.h:2,FS", "cur/1.h:2,FRS"),
        ("cur/2.h:2,", "cur/2.h:2,S"),
        ("cur/4.h:2,", ".Work/cur/9.h:2,"),
        (".Spam/cur/16.h:2,", "cur/16.h:2,"),
    ] {
        fs::rename(maildir.join(from), maildir.join(to)).unwrap();
    }
    for (path, subject) in [
        ("cur/8.h:2,", "repaired"),
        ("cur/10.h:2,", "work"),
        (".Work/cur/11.h:2,", "work"),
        (".Back/cur/12.h:2,", "again"),
    ] {
        hosts.deliver(path, subject);
    }
    write(&hosts.root, "var/mail/ann", &(spooled("spooled") + &spooled("later")));
    write(&hosts.root, "home/ann/sieve/rules.sieve", "stop;\n");
    let report = said(hosts.import(""));
    assert!(report.contains("moved from INBOX to Work") && !report.contains("different script"), "{report}");
    assert_eq!(hosts.subjects(ANN, "v1.2"), ["dotted"]);
    assert_eq!(with_status(&said(hosts.import("")), "carried"), Vec::<String>::new());

    assert_eq!(hosts.subjects(ANN, "INBOX"), ["later", "old", "old", "repaired", "rescued", "wanders", "work"]);
    assert_eq!(hosts.subjects(ANN, "Job"), ["filed", "work", "work"]);
    assert_eq!(hosts.subjects(ANN, "Back"), ["again"]);
    let folders = imap.ok("LIST \"\" *").unwrap().text();
    assert!(!folders.contains("Work") && !folders.contains("Gone"), "{folders}");
    imap.ok("SELECT INBOX").unwrap();
    let flags = imap.ok("UID FETCH 7 FLAGS").unwrap().text();
    assert!(flags.contains("\\Answered") && !flags.contains("\\Seen"), "{flags}");

    // As if a run had ended before it could record Back's mail.
    let data = fs::read_dir(hosts.node.data()).unwrap().map(|entry| entry.unwrap().path());
    let record = data.into_iter().find(|path| path.extension().is_some_and(|it| it == "mail")).unwrap();
    let before = fs::read(&record).unwrap();
    hosts.deliver(".Back/cur/13.h:2,", "stored");
    said(hosts.import(""));
    fs::write(&record, before).unwrap();
    for command in ["SELECT Back", "MOVE 2 Job"] {
        imap.ok(command).unwrap();
    }
    hosts.deliver(".Back/cur/14.h:2,", "unsent");
    said(hosts.import(""));
    assert_eq!(hosts.subjects(ANN, "Back"), ["again", "unsent"]);

    fs::rename(maildir.join(".Back"), maildir.join(".Renamed")).unwrap();
    hosts.deliver(".Renamed/cur/18.h:2,", "renamed");
    said(hosts.import(""));
    assert_eq!(hosts.subjects(ANN, "Back"), ["again", "renamed", "unsent"]);

    fs::rename(maildir.join(".Renamed"), maildir.join(".Trash.Renamed")).unwrap();
    hosts.deliver(".Trash.Renamed/cur/19.h:2,", "discarded");
    said(hosts.import(""));
    assert_eq!(hosts.subjects(ANN, "Trash/Renamed"), ["discarded"]);

    let (mut sieve, mut replies) = (TcpStream::connect(hosts.node.address("managesieve")).unwrap(), String::new());
    write!(sieve, "AUTHENTICATE \"PLAIN\" \"{ANN_IN_SASL}\"\r\nDELETESCRIPT \"rules\"\r\nLOGOUT\r\n").unwrap();
    sieve.read_to_string(&mut replies).unwrap();
    assert_eq!(replies.lines().filter(|line| line.starts_with("OK")).count(), 4, "{replies}");
    assert_eq!(with_status(&said(hosts.import("")), "carried"), Vec::<String>::new());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_account_that_was_here_gets_nothing_unasked_and_no_catch_all_takes_its_aliases() {
    let hosts = Hosts::new();
    let postconf = fs::read_to_string(hosts.root.join("postconf")).unwrap();
    write(&hosts.root, "postconf", &format!("{postconf}virtual_alias_maps = hash:/etc/postfix/virtual\n"));
    // Postfix's catch-all takes the mail of every name that this table lacks.
    let spared = ["ann", "root", "sales", "old", "cy", "help"].map(|name| format!("{name} {name}\n")).concat();
    write(&hosts.root, "etc/postfix/virtual", &format!("@localhost.localdomain {BOB}\n{spared}"));
    write(&hosts.root, "home/bob/Maildir/cur/3.h:2,S", "Subject: bob\n\ntext\n");
    said(hosts.run("domain add localhost.localdomain"));
    hosts.node.add_account(ANN, PASSWORD);
    for _ in 0..2 {
        let errors = hosts.errors();
        assert!(errors.contains(&format!("mail of {ANN}: this account was here before")), "{errors}");
        assert!(errors.contains("--merge") && errors.contains("it would take the mail"), "{errors}");
        assert!(hosts.subjects(ANN, "INBOX").is_empty());
        assert!(said(hosts.run("account list")).contains(BOB));
        assert!(!said(hosts.run("domain list --json")).contains(BOB));
    }
    said(hosts.import(&format!("--merge {ANN}")));
    assert_eq!(hosts.subjects(ANN, "INBOX"), ["old"]);
    assert!(said(hosts.run("domain list --json")).contains(BOB));

    // A user who is new on both hosts, after the first run.
    let (cy, passwd) = ("cy@localhost.localdomain", fs::read_to_string(hosts.root.join("etc/passwd")).unwrap());
    hosts.node.add_account(cy, PASSWORD);
    write(&hosts.root, "etc/passwd", &format!("{passwd}cy:x:1002:1002::/home/cy:/bin/sh\n"));
    write(&hosts.root, "home/cy/Maildir/cur/4.h:2,S", "Subject: cy\n\ntext\n");
    write(&hosts.root, "etc/aliases", "root: ann\nsales: ann\nold: ann\nhelp: cy\n");
    assert!(hosts.errors().contains("the catch-all here takes the mail"));
    assert!(hosts.subjects(cy, "INBOX").is_empty());
    said(hosts.import("--merge-all"));
    assert_eq!(hosts.subjects(cy, "INBOX"), ["cy"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn rules_follow_a_renamed_account_and_a_merged_one_gets_no_message_twice() {
    let hosts = Hosts::new();
    let rob = "rob@localhost.localdomain";
    let postconf = fs::read_to_string(hosts.root.join("postconf")).unwrap();
    let maps = "recipient_bcc_maps = hash:/etc/postfix/to\nsender_bcc_maps = hash:/etc/postfix/from\n";
    write(&hosts.root, "postconf", &format!("{postconf}{maps}"));
    write(&hosts.root, "etc/postfix/to", &format!("{BOB} early@ext.test\n"));
    write(&hosts.root, "etc/postfix/from", "");

    // As after a restore: Ann has her mail, in another folder.
    said(hosts.run("domain add localhost.localdomain"));
    hosts.node.add_account(ANN, PASSWORD);
    said(hosts.run(&format!("import maildir {ANN} {}/home/ann/Maildir", hosts.root.display())));
    let mut imap = hosts.log_in(ANN);
    for command in ["CREATE Filed", "SELECT INBOX", "MOVE 1 Filed"] {
        imap.ok(command).unwrap();
    }
    let spooled = "From a Thu Jan  1 00:00:00 2026\nSubject: spooled\n\nte";
    write(&hosts.root, "var/mail/ann", spooled);
    let report = String::from_utf8(hosts.import(&format!("--merge {ANN}")).stdout).unwrap();
    assert!(matches!(with_status(&report, "error").as_slice(), [line] if line.contains("half written")), "{report}");
    write(&hosts.root, "var/mail/ann", &format!("{spooled}xt\n\n"));

    said(hosts.run(&format!("account rename {BOB} {rob}")));
    hosts.give_away(BOB, &format!("archive-to:{BOB}=early@ext.test"));
    write(&hosts.root, "etc/postfix/to", &format!("{BOB} early@ext.test\n{ANN} {BOB}\n"));
    write(&hosts.root, "etc/postfix/from", &format!("{BOB} home@ext.test\n"));
    write(&hosts.root, "home/bob/.forward", "/dev/null\n");
    let report = said(hosts.import(""));
    let (carried, routes) = (with_status(&report, "carried"), said(hosts.run("route list --json")));
    for rule in
        [format!("archive-to:{ANN}={rob}"), format!("archive-from:{rob}=home@ext.test"), format!("{rob}=discard")]
    {
        assert!(carried.iter().any(|line| line.starts_with(&format!("route {rule}"))), "{report}");
    }
    assert!(routes.contains(rob) && !carried.join(" ").contains(BOB), "{routes}{report}");
    assert!(with_status(&report, "not-carried").iter().any(|it| it.contains("early@ext.test: it is here")), "{report}");
    assert_eq!([hosts.subjects(ANN, "INBOX"), hosts.subjects(ANN, "Filed")], [["spooled"], ["old"]]);

    fs::remove_file(hosts.root.join("home/bob/.forward")).unwrap();
    let report = said(hosts.import(""));
    assert_eq!(
        with_status(&report, "carried"),
        [format!("removal of setting route {rob}=discard, as on the old host")]
    );
    assert_eq!(with_status(&report, "present").iter().filter(|it| it.starts_with("route archive-")).count(), 2);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_rule_is_followed_through_two_renames_and_a_grown_message_replaces_its_beginning() {
    let hosts = Hosts::new();
    let [second, third] = ["bob2", "bob3"].map(|name| format!("{name}@localhost.localdomain"));
    let rule = |user: &str| format!("archive-to:{ANN}={user}+in@localhost.localdomain");
    let has = |report: &str, status: &str, text: &str| with_status(report, status).iter().any(|it| it.contains(text));
    let postconf = fs::read_to_string(hosts.root.join("postconf")).unwrap();
    write(&hosts.root, "postconf", &format!("{postconf}recipient_bcc_maps = hash:/etc/postfix/to\n"));
    write(&hosts.root, "etc/postfix/to", "");
    let mut spool = "From a Thu Jan  1 00:00:00 2026\nSubject: grows\n\none\n\n".to_owned();
    let mut append = |text: &str| {
        spool.push_str(text);
        write(&hosts.root, "var/mail/ann", &spool);
    };
    append("");
    said(hosts.import(""));

    said(hosts.run(&format!("account rename {BOB} {second}")));
    write(&hosts.root, "etc/postfix/to", &format!("{ANN} bob+in@localhost.localdomain\n"));
    append("two\n\n");
    let report = said(hosts.import(""));
    assert!(has(&report, "carried", &rule("bob2")) && has(&report, "not-needed", "has replaced"), "{report}");
    assert_eq!(hosts.subjects(ANN, "INBOX"), ["grows", "old"]);
    let mut imap = hosts.log_in(ANN);
    imap.ok("SELECT INBOX").unwrap();
    assert!(imap.ok("FETCH 2 BODY.PEEK[TEXT]").unwrap().text().contains("two"));
    for command in ["STORE 2 +FLAGS (\\Flagged)", "CREATE Filed", "MOVE 2 Filed"] {
        imap.ok(command).unwrap();
    }

    said(hosts.run(&format!("account rename {second} {third}")));
    append("three\n\n");
    let report = said(hosts.import(""));
    assert!(has(&report, "kept", "still its alias") && has(&report, "not-needed", "has replaced"), "{report}");
    assert_eq!([hosts.subjects(ANN, "INBOX"), hosts.subjects(ANN, "Filed")], [["old"], ["grows"]]);
    imap.ok("SELECT Filed").unwrap();
    let whole = imap.ok("FETCH 1 (FLAGS BODY.PEEK[TEXT])").unwrap().text();
    assert!(whole.contains("three") && whole.contains("\\Flagged"), "{whole}");

    hosts.give_away(&second, &rule("bob2"));
    let report = said(hosts.import(""));
    assert!(has(&report, "not-carried", &format!("as {}", rule("bob2"))), "{report}");
    assert!(!report.contains("half written"), "{report}");

    write(&hosts.root, "etc/postfix/to", &format!("{ANN} other@ext.test\n"));
    let report = said(hosts.import(""));
    assert!(has(&report, "not-carried", &format!("{}: no longer found", rule("bob2"))), "{report}");
}
