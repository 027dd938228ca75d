//! Mail of another server: a Maildir, an mbox file and an IMAP server into a node, twice each, with what cannot be copied; and out again.

use clients::imap::Imap;
use clients::pop3::Pop3;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Output;
use tests::cluster::{PATIENCE, wait_until};
use tests::node::Node;

const PASSWORD: &str = "a password for tests";
const DATE: &str = "Sun Dec 20 19:01:02 2026";

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// An import would wait for a new mbox file with an incomplete end.
fn write_old(path: &Path, text: &str) {
    fs::write(path, text).unwrap();
    fs::File::open(path).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
}

fn write(root: &Path, path: &str, bytes: impl AsRef<[u8]>) {
    let path = root.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, bytes).unwrap();
}

/// Runs a command and returns its report and exit code.
fn report(node: &Node, arguments: &[&str]) -> (Value, i32) {
    let output: Output = node.cli(&[arguments, &["--json"]].concat());
    let report = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    (report, output.status.code().unwrap())
}

fn counts(report: &Value) -> [u64; 3] {
    ["copied", "already_there", "problem_count"].map(|name| report[name].as_u64().unwrap())
}

fn node(directory: &Path) -> Node {
    let node = Node::start(&directory.join("node")).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    node.add_account("bob@example.org", PASSWORD);
    node
}

fn log_in(node: &Node, user: &str) -> Imap {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(user, PASSWORD).unwrap();
    imap
}

/// What a user sees of a folder.
fn seen(imap: &mut Imap, folder: &str) -> String {
    imap.ok(&format!("EXAMINE \"{folder}\"")).unwrap();
    imap.ok("UID FETCH 1:* (FLAGS INTERNALDATE BODY[HEADER.FIELDS (SUBJECT)])").unwrap().text()
}

fn maildir(root: &Path) {
    write(root, "cur/2.b.host:2,FSa", "Subject: second\n\ntext\n");
    write(root, "cur/3.a.host:2,", "Subject: first\r\n\r\ntext\r\n");
    write(root, "dovecot-keywords", "0 Work\n");
    write(root, "dovecot-uidlist", "3 V9 N9\n4 :3.a.host\n7 :2.b.host\n");
    write(root, "new/9.empty", "");
    write(root, ".Gesendete Objekte/cur/1.x:2,S", "Subject: sent\n\n");
    write(root, ".Entw&APw-rfe.Alt/new/1.x", "Subject: old\n\n");
    write(root, "subscriptions", "V\t2\n\nEntw&APw-rfe\tAlt\n");
    write(root, ".x../cur/1.x", "Subject: odd\n\n");
    let large = fs::File::create(root.join("cur/5.large")).unwrap();
    large.set_len(81 * 1024 * 1024).unwrap();
    symlink("/etc/passwd", root.join("cur/6.link")).unwrap();
}

#[test]
fn a_maildir_comes_with_everything_and_goes_out_again() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    maildir(&root);
    let import = ["import", "maildir", "ann@example.org", root.to_str().unwrap()];
    let (folders, _) = report(&node, &[&import[..], &["--dry-run"]].concat());
    let sent = folders.as_array().unwrap().iter().find(|folder| folder["folder"] == "Sent").unwrap();
    assert_eq!((&sent["messages"], &sent["bytes"]), (&Value::from(1), &Value::from(15)));
    let mut imap = log_in(&node, "ann@example.org");
    assert_eq!(imap.ok("STATUS INBOX (MESSAGES)").unwrap().number_after("MESSAGES"), Some(0));

    let (first, code) = report(&node, &import);
    assert_eq!((counts(&first), code), ([5, 0, 3], 1), "{first}");
    for (name, reason) in [("9.empty", "empty"), ("5.large", "larger than"), ("6.link", "symbolic link")] {
        let problems = first["problems"].as_array().unwrap();
        let problem = problems.iter().find(|it| it["place"].as_str().unwrap().ends_with(name)).unwrap();
        assert!(problem["reason"].as_str().unwrap().contains(reason), "{problem}");
    }
    let inbox = seen(&mut imap, "INBOX");
    let (one, two) = (inbox.find("first").unwrap(), inbox.find("second").unwrap());
    assert!(one < two && inbox.contains("\\Flagged") && inbox.contains("Work") && inbox.contains("\\Seen"), "{inbox}");
    assert!(seen(&mut imap, "Sent").contains("sent"));
    assert!(seen(&mut imap, "x/_/_").contains("odd"));
    assert!(imap.ok("LSUB \"\" \"*\"").unwrap().text().contains("Entw&APw-rfe/Alt"));

    // The old server was in use for another day.
    fs::rename(root.join("cur/3.a.host:2,"), root.join("cur/3.a.host:2,RS")).unwrap();
    write(&root, "new/9.new", "Subject: third\n\n");
    let (second, _) = report(&node, &import);
    assert_eq!(counts(&second), [1, 5, 3], "{second}");
    let inbox = seen(&mut imap, "INBOX");
    assert!(inbox.contains("third") && inbox.contains("\\Answered"), "{inbox}");
    goes_out(&node, directory.path());
}

#[test]
fn mail_programs_may_keep_what_they_know() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    maildir(&root);
    let import = ["import", "maildir", "ann@example.org", root.to_str().unwrap(), "--keep-uids"];
    let (first, _) = report(&node, &import);
    assert_eq!(counts(&first), [5, 0, 3], "{first}");
    let mut imap = log_in(&node, "ann@example.org");
    let selected = imap.ok("EXAMINE INBOX").unwrap().text();
    assert!(selected.contains("[UIDVALIDITY 9]") && selected.contains("[UIDNEXT 100009]"), "{selected}");
    assert!(seen(&mut imap, "INBOX").contains("UID 7 "));
    // The old server gave UID 9 to new mail; here it is another message.
    write(&root, "new/10.c.host", "Subject: third\n\n");
    write(&root, "dovecot-uidlist", "3 V9 N10\n4 :3.a.host\n7 :2.b.host\n9 :10.c.host\n");
    let (second, _) = report(&node, &import);
    assert_eq!(counts(&second), [1, 5, 3], "{second}");
    assert!(seen(&mut imap, "INBOX").contains("UID 100009 "));

    // A folder with other mail is left with its own UIDs, and so is one whose old server has no lower UIDVALIDITY.
    let mut bob = log_in(&node, "bob@example.org");
    assert!(bob.append("INBOX", "", b"Subject: own\r\n\r\n").unwrap().status.starts_with("OK"));
    let of_bob = ["import", "maildir", "bob@example.org", root.to_str().unwrap(), "--keep-uids"];
    assert_eq!(counts(&report(&node, &of_bob).0), [6, 0, 3]);
    assert!(!bob.ok("EXAMINE INBOX").unwrap().text().contains("[UIDVALIDITY 9]"));
    let below = [&of_bob[..4], &["--below", "Restored"]].concat();
    assert_eq!(counts(&report(&node, &below).0), [6, 0, 3]);
    assert!(seen(&mut bob, "Restored/INBOX").contains("third"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_message_with_the_size_date_and_uid_of_another_is_not_taken_for_it() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    let name = "1551780000.a.host,W=21";
    write(&root, "dovecot-uidlist", format!("3 V9 N2\n1 :{name}\n"));
    fs::create_dir(root.join("new")).unwrap();
    let import = |address: &str, ticket: u8, flags: &[&str]| {
        write(&root, &format!("cur/{name}:2,"), format!("Subject: ticket {ticket}\n\n"));
        counts(&report(&node, &[&["import", "maildir", address, root.to_str().unwrap()][..], flags].concat()).0)
    };
    let has_adopted =
        |address: &str| log_in(&node, address).ok("EXAMINE INBOX").unwrap().text().contains("[UIDVALIDITY 9]");
    for (address, ticket, expected) in [("ann@example.org", 2, [1, 0, 0]), ("bob@example.org", 1, [0, 1, 0])] {
        assert_eq!(import(address, 1, &[]), [1, 0, 0]);
        assert_eq!(import(address, ticket, &["--keep-uids"]), expected);
        assert_eq!(has_adopted(address), ticket == 1, "{address}");
    }
}

#[test]
fn a_rerun_brings_neither_deleted_nor_moved_mail_again() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    for (path, subject) in [("cur/1", "twin"), ("cur/2", "deleted"), ("cur/5", "done"), (".Work/cur/3", "work")] {
        write(&root, &format!("{path}.host:2,"), format!("Subject: {subject}\n\n"));
    }
    write(&root, ".Work/dovecot-uidlist", "3 V9 N4\n3 :3.host\n");
    fs::create_dir(root.join("new")).unwrap();
    let import = |flags: &[&str]| {
        let (found, _) =
            report(&node, &[&["import", "maildir", "ann@example.org", root.to_str().unwrap()][..], flags].concat());
        (counts(&found), found["moved"].as_u64())
    };
    assert_eq!(import(&[]), ([4, 0, 0], None));
    let mut imap = log_in(&node, "ann@example.org");
    for command in
        ["CREATE Tax", "RENAME Work Job", "SELECT INBOX", "STORE 2 +FLAGS (\\Deleted)", "EXPUNGE", "MOVE 1 Tax"]
    {
        imap.ok(command).unwrap();
    }
    // The moved message is now in a second folder of the source, and arrives there.
    write(&root, ".Also/cur/4.host:2,", "Subject: twin\n\n");
    write(&root, ".Done/cur/6.host:2,", "Subject: done\n\n");
    fs::remove_file(root.join("cur/5.host:2,")).unwrap();
    assert_eq!(import(&["--keep-uids"]), ([1, 4, 0], Some(1)));
    assert_eq!(import(&[]), ([0, 5, 0], Some(1)));
    assert!(!seen(&mut imap, "INBOX").contains("deleted") && !seen(&mut imap, "Done").contains("done"));
    assert!(seen(&mut imap, "Also").contains("twin") && !seen(&mut imap, "INBOX").contains("twin"));
    assert_eq!(import(&["--below", "Restored"]), ([5, 0, 0], None));
    assert_eq!(import(&["--again"]), ([2, 3, 0], Some(1)));
}

#[test]
fn a_rerun_adds_only_the_flags_and_subscriptions_that_the_source_has_gained() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    write(&root, "dovecot-keywords", "0 Work\n1 Tax\n");
    write(&root, "subscriptions", "News\n");
    write(&root, "cur/1.host:2,Sa", "Subject: read\n\n");
    fs::create_dir(root.join("new")).unwrap();
    // The message above is then not in the last chunk of the history.
    (0..2100).for_each(|it| write(&root, &format!(".News/cur/{it}.host:2,S"), format!("Subject: {it}\n\n")));

    let mut imap = log_in(&node, "ann@example.org");
    let mut after = |commands: &[&str], flags: &[&str]| {
        commands.iter().for_each(|command| drop(imap.ok(command).unwrap()));
        report(&node, &[&["import", "maildir", "ann@example.org", root.to_str().unwrap()][..], flags].concat());
        let mut shown = seen(&mut imap, "INBOX");
        shown.extend(["STATUS News (UNSEEN)", "LSUB \"\" News"].map(|command| imap.ok(command).unwrap().text()));
        Vec::from_iter(
            ["Seen", "Work", "Flagged", "Tax", "LSUB (", "UNSEEN 0"].into_iter().filter(|it| shown.contains(it)),
        )
    };
    assert_eq!(after(&[], &[]), ["Seen", "Work", "LSUB (", "UNSEEN 0"]);

    fs::rename(root.join("cur/1.host:2,Sa"), root.join("cur/1.host:2,FSab")).unwrap();
    let clear = ["SELECT News", "STORE 1,2100 FLAGS ()", "UNSUBSCRIBE News", "SELECT INBOX", "STORE 1 FLAGS ()"];
    assert_eq!(after(&clear, &[]), ["Flagged", "Tax"]);
    assert_eq!(after(&clear, &[]), [""; 0]);
    assert_eq!(after(&[], &["--again"]).len(), 6);
}

#[test]
fn a_rerun_follows_a_renamed_folder_but_not_into_the_trash() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    fs::create_dir_all(root.join("cur")).unwrap();
    let import = |number: u32| {
        for folder in ["Work", "Old"] {
            write(&root, &format!(".{folder}/cur/{number}.host:2,"), format!("Subject: {folder} {number}\n\n"));
        }
        counts(&report(&node, &["import", "maildir", "ann@example.org", root.to_str().unwrap()]).0)
    };
    assert_eq!(import(1), [2, 0, 0]);

    let mut imap = log_in(&node, "ann@example.org");
    imap.ok("RENAME Work Job").unwrap();
    imap.ok("RENAME Old Trash/Old").unwrap();
    assert_eq!([import(2), import(3)], [[2, 2, 0], [2, 4, 0]]);
    for (folder, messages) in [("Job", 3), ("Old", 2), ("Trash/Old", 1)] {
        let status = imap.ok(&format!("STATUS {folder} (MESSAGES)")).unwrap().text();
        assert!(status.contains(&format!("MESSAGES {messages}")), "{status}");
    }
    assert!(imap.ok("STATUS Work (MESSAGES)").is_err());

    // The user renames it at the source too, and begins a new one there.
    fs::rename(root.join(".Work"), root.join(".Job")).unwrap();
    assert_eq!(import(4)[0], 2);
    assert!(imap.ok("STATUS Work (MESSAGES)").unwrap().text().contains("MESSAGES 1"));
}

#[test]
fn a_deleted_folder_returns_only_with_new_mail_and_a_new_one_follows_its_parent() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    fs::create_dir_all(root.join("cur")).unwrap();
    let add = |folder: &str, number: u32| {
        let text = format!("Subject: {folder} {number}\n\n{}", "text\n".repeat(100_000));
        write(&root, &format!(".{folder}/cur/{number}.host:2,S"), text);
    };
    let import = |flags: &[&str]| {
        let command = [&["import", "maildir", "ann@example.org", root.to_str().unwrap()], flags].concat();
        counts(&report(&node, &command).0)
    };
    ["Gone", "Old", "Proj"].into_iter().for_each(|folder| add(folder, 1));
    assert_eq!(import(&[]), [3, 0, 0]);

    let mut imap = log_in(&node, "ann@example.org");
    for command in ["DELETE Gone", "RENAME Old Trash/Old", "RENAME Proj Clients"] {
        imap.ok(command).unwrap();
    }
    let mut messages = |folders: [&str; 4]| {
        folders.map(|folder| imap.ok(&format!("EXAMINE {folder}")).ok().and_then(|reply| reply.exists()))
    };
    add("Proj.New", 1);
    assert_eq!(import(&["--keep-uids"]), [1, 3, 0]);
    assert_eq!(messages(["Gone", "Old", "Proj", "Clients/New"]), [None, None, None, Some(1)]);

    add("Gone", 2);
    assert_eq!([import(&[]), import(&[])], [[1, 4, 0], [0, 5, 0]]);
    assert_eq!(messages(["Gone", "Old", "Proj", "Clients/New"]), [Some(1), None, None, Some(1)]);
    assert_eq!(import(&["--again"])[0], 1);

    // The user takes a folder back out of the source's trash.
    add("Trash.Kept", 1);
    assert_eq!(import(&[])[0], 1);
    imap.ok("DELETE Trash/Kept").unwrap();
    fs::rename(root.join(".Trash.Kept"), root.join(".Kept")).unwrap();
    assert_eq!([import(&[])[0], import(&[])[0]], [1, 0]);
}

#[test]
fn a_folder_that_is_renamed_at_the_source_stays_one_folder() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    fs::create_dir_all(root.join("cur")).unwrap();
    let add = |folder: &str, number: u32| {
        write(&root, &format!(".{folder}/cur/{number}.host:2,S"), format!("Subject: {number}\n\n"));
    };
    let rename = |from: &str, to: &str| fs::rename(root.join(format!(".{from}")), root.join(format!(".{to}"))).unwrap();
    let import = || counts(&report(&node, &["import", "maildir", "ann@example.org", root.to_str().unwrap()]).0)[0];
    [("Proj", 1), ("Proj", 2), ("Proj.A", 3), ("Gone", 4)].into_iter().for_each(|(folder, number)| add(folder, number));
    assert_eq!(import(), 4);

    let mut imap = log_in(&node, "ann@example.org");
    for command in ["SELECT Proj", "STORE 1 FLAGS ()", "STORE 2 +FLAGS (\\Deleted)", "CLOSE"] {
        imap.ok(command).unwrap();
    }
    fs::remove_dir_all(root.join(".Gone")).unwrap();
    // That it has the only message of Gone does not make it Gone.
    [0, 4, 11, 12].into_iter().for_each(|number| add("Other", number));

    for (number, from, to) in [(6, "Proj", "Clients"), (7, "Clients", "Customers")] {
        rename(from, to);
        rename(&format!("{from}.A"), &format!("{to}.A"));
        add(to, number);
        import();
        assert_eq!(import(), 0);
        assert!(imap.ok(&format!("STATUS {to} (MESSAGES)")).is_err());
    }
    for (folder, status) in [("Proj", "3 UNSEEN 1"), ("Proj/A", "1 UNSEEN 0"), ("Other", "3 UNSEEN 0")] {
        let reply = imap.ok(&format!("STATUS {folder} (MESSAGES UNSEEN)")).unwrap().text();
        assert!(reply.contains(&format!("MESSAGES {status}")), "{reply}");
    }

    // Little of the old mail is left in one folder, and another is discarded.
    rename("Other", "Open");
    [4, 11, 12].into_iter().for_each(|it| fs::remove_file(root.join(format!(".Open/cur/{it}.host:2,S"))).unwrap());
    rename("Customers.A", "Trash.A");
    [("Open", 8), ("Open", 9), ("Trash.A", 10)].into_iter().for_each(|(folder, number)| add(folder, number));
    assert_eq!(import(), 3);
    assert_eq!(["Other", "Trash/A"].map(|it| imap.ok(&format!("EXAMINE {it}")).unwrap().exists()), [Some(5), Some(1)]);
}

#[test]
fn an_import_that_fills_the_quota_reports_what_it_has_stored() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    (1..=1500).for_each(|it| write(&root, &format!("cur/{it}.host:2,"), format!("Subject: {it}\n\n")));
    let uids = String::from_iter((1..=1500).map(|it| format!("{it} :{it}.host\n")));
    write(&root, "dovecot-uidlist", format!("3 V77 N1501\n{uids}"));

    for (address, flags) in [("dan@example.org", &[][..]), ("cem@example.org", &["--keep-uids"])] {
        node.add_account(address, PASSWORD);
        assert!(node.cli(&["quota", "set", address, "--messages", "1200"]).status.success());
        let (report, exit) = report(&node, &[&["import", "maildir", address, root.to_str().unwrap()], flags].concat());

        let [copied, present, _] = counts(&report);
        assert!(exit == 1 && copied > 0 && present == 0 && report["unconfirmed"].is_null(), "{report}");
        let status = log_in(&node, address).ok("STATUS INBOX (MESSAGES)").unwrap().text();
        assert!(status.contains(&format!("MESSAGES {copied})")), "{status} {report}");
    }
}

#[test]
fn an_import_fails_when_the_disk_refuses_its_first_message() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    write(&root, "cur/1.host:2,", format!("Subject: large\n\n{}", "text\n".repeat(100_000)));
    write(&root, "new/2.host", "Subject: small\n\n");
    let import = || report(&node, &["import", "maildir", "ann@example.org", root.to_str().unwrap()]);
    let (staging, away) = (node.data().join("staging"), directory.path().join("away"));

    fs::rename(&staging, &away).unwrap();
    assert_ne!(import().1, 0);
    fs::rename(&away, &staging).unwrap();
    wait_until("the disk works again", PATIENCE, || import().1 == 0);
    assert_eq!(counts(&import().0), [0, 2, 0]);
}

#[test]
fn what_a_killed_import_has_stored_is_remembered() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    (0..4000).for_each(|it| write(&root, &format!("cur/{it}.host:2,S"), format!("Subject: {it}\n\n")));
    fs::create_dir(root.join("new")).unwrap();
    let import = ["import", "maildir", "ann@example.org", root.to_str().unwrap()];
    let mut imap = log_in(&node, "ann@example.org");

    let mut killed = tests::node::command().args(import).arg("--data").arg(node.data()).spawn().unwrap();
    wait_until("the first messages are here", PATIENCE, || imap.ok("SELECT INBOX").unwrap().exists() > Some(1));
    killed.kill().unwrap();
    killed.wait().unwrap();
    for command in ["STORE 1 FLAGS ()", "STORE 2 +FLAGS (\\Deleted)", "EXPUNGE"] {
        imap.ok(command).unwrap();
    }

    report(&node, &import);
    let status = imap.ok("STATUS INBOX (MESSAGES UNSEEN)").unwrap().text();
    assert!(status.contains("MESSAGES 3999 UNSEEN 1"), "{status}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn snoozed_mail_arrives_in_a_folder_that_it_does_not_leave_by_itself() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    for path in ["cur/1.host:2,", ".Snoozed/cur/2.host:2,"] {
        write(&root, path, "Subject: twin\n\n");
    }
    write(&root, ".Snoozed/cur/3.host:2,", "Subject: later\n\n");
    fs::create_dir(root.join("new")).unwrap();
    let import = |address: &str| counts(&report(&node, &["import", "maildir", address, root.to_str().unwrap()]).0);
    assert_eq!(import("ann@example.org"), [3, 0, 0]);
    let mut ann = log_in(&node, "ann@example.org");
    for command in ["SELECT Snoozed_", "STORE 2 +FLAGS (\\Deleted)", "EXPUNGE"] {
        ann.ok(command).unwrap();
    }
    assert!(node.cli(&["undelete", "ann@example.org"]).status.success());
    assert_eq!(import("ann@example.org"), [0, 3, 0]);

    // As an earlier release has imported it.
    let mut bob = log_in(&node, "bob@example.org");
    bob.ok("CREATE Snoozed").unwrap();
    assert!(bob.append("Snoozed", "", b"Subject: twin\r\n\r\n").unwrap().status.starts_with("OK"));
    assert_eq!(import("bob@example.org"), [2, 1, 0]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_truncated_message_is_replaced_after_the_account_was_renamed() {
    let directory = tempfile::tempdir().unwrap();
    let (node, path) = (node(directory.path()), directory.path().join("inbox"));
    let import = |address: &str, body: &str| {
        write_old(&path, &format!("From a {DATE}\nSubject: grows\n\n{body}"));
        report(&node, &["import", "mbox", address, path.to_str().unwrap()]);
    };
    import("ann@example.org", "first\nsec");
    assert!(node.cli(&["account", "rename", "ann@example.org", "anna@example.org"]).status.success());
    import("anna@example.org", "first\nsecond\n\n");
    let status = log_in(&node, "anna@example.org").ok("STATUS INBOX (MESSAGES)").unwrap();
    assert_eq!(status.number_after("MESSAGES"), Some(1));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn moved_mail_is_recognised_after_an_undelete_into_another_account() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    write(&root, "cur/1.host:2,", "Subject: moved\n\n");
    fs::create_dir(root.join("new")).unwrap();
    let import = |address: &str| counts(&report(&node, &["import", "maildir", address, root.to_str().unwrap()]).0);
    assert_eq!(import("ann@example.org"), [1, 0, 0]);
    let mut imap = log_in(&node, "ann@example.org");
    for command in ["CREATE Done", "SELECT INBOX", "MOVE 1 Done"] {
        imap.ok(command).unwrap();
    }
    assert!(node.cli(&["account", "remove", "ann@example.org", "--yes"]).status.success());
    assert!(node.cli(&["undelete", "ann@example.org", "--into", "old@example.org", "--yes"]).status.success());
    assert_eq!(import("old@example.org"), [0, 1, 0]);
    // A second time, and only one folder.
    assert!(node.cli(&["account", "remove", "old@example.org", "--yes"]).status.success());
    let undelete = ["undelete", "old@example.org", "--into", "older@example.org", "--folder", "Done", "--yes"];
    assert!(node.cli(&undelete).status.success());
    assert_eq!(import("older@example.org"), [0, 1, 0]);
}

#[test]
fn pop3_shows_the_ids_that_the_old_server_had_saved() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    for name in ["a", "b", "c"] {
        write(&root, &format!("cur/1.{name}.host:2,"), format!("Subject: {name}\n\n"));
    }
    fs::create_dir(root.join("new")).unwrap();
    write(&root, "dovecot-uidlist", "3 V9 N8\n4 PUID4-1173 :1.a.host\n5 :1.b.host\n7 W14 Pseven :1.c.host\n");
    report(&node, &["import", "maildir", "ann@example.org", root.to_str().unwrap(), "--keep-uids"]);
    let mut pop3 = Pop3::connect(node.address("pop3")).unwrap();
    pop3.login("ann@example.org", PASSWORD).unwrap();
    assert_eq!(text(&pop3.lines("UIDL").unwrap()), "1 UID4-1173\r\n2 0000000500000009\r\n3 seven\r\n");
    pop3.ok("RSET").unwrap();
    assert_eq!(pop3.ok("UIDL 3").unwrap(), "+OK 3 seven");
}

/// What is exported can be imported again, in both forms.
fn goes_out(node: &Node, directory: &Path) {
    let mut ann = log_in(node, "ann@example.org");
    let mut bob = log_in(node, "bob@example.org");
    let (maildir, mbox) = (directory.join("out"), directory.join("files"));
    let (maildir, mbox) = (maildir.to_str().unwrap(), mbox.to_str().unwrap());
    assert_eq!(report(node, &["export", "ann@example.org", maildir]).1, 0);
    let (again, code) = report(node, &["export", "ann@example.org", maildir]);
    assert_eq!((counts(&again), code), ([0, 6, 0], 0), "{again}");
    let (back, code) = report(node, &["import", "maildir", "bob@example.org", maildir]);
    assert_eq!((counts(&back), code), ([6, 0, 0], 0), "{back}");
    for folder in ["INBOX", "Sent", "Entw&APw-rfe/Alt"] {
        assert_eq!(seen(&mut ann, folder), seen(&mut bob, folder));
    }
    assert_eq!(report(node, &["export", "ann@example.org", mbox, "--format", "mbox"]).1, 0);
    let inbox = format!("{mbox}/INBOX.mbox");
    let (same, code) = report(node, &["import", "mbox", "ann@example.org", &inbox]);
    assert_eq!((counts(&same), code), ([0, 3, 0], 0), "{same}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_mbox_file_that_was_cut_is_copied_as_far_as_it_goes() {
    let directory = tempfile::tempdir().unwrap();
    let node = node(directory.path());
    let file = directory.path().join("list.mbox");
    let good = format!("From ann {DATE}\nStatus: RO\nSubject: one\n\n>From me\n\n");
    write_old(&file, &format!("{good}From ann {DATE}\nSubject: two\n\ncu"));
    let import = ["import", "mbox", "ann@example.org", file.to_str().unwrap(), "--folder", "Lists/Old"];
    let (cut, code) = report(&node, &import);
    assert_eq!((counts(&cut), code), ([2, 0, 1], 1), "{cut}");
    let mut imap = log_in(&node, "ann@example.org");
    let folder = seen(&mut imap, "Lists/Old");
    assert!(folder.contains("\\Seen") && folder.contains("20-Dec-2026 19:01:02 +0000"), "{folder}");
    assert!(imap.ok("FETCH 1 BODY[TEXT]").unwrap().text().contains("\r\nFrom me\r\n"));
    fs::write(&file, good.replace("RO", "O")).unwrap();
    assert_eq!(counts(&report(&node, &import).0), [0, 1, 0]);
    write_old(&file, "no mail");
    let failed = node.cli(&import);
    assert!(failed.status.code() == Some(2) && text(&failed.stderr).contains("is not an mbox file"), "{failed:?}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_message_with_a_nul_arrives_once_by_maildir_and_imap() {
    let directory = tempfile::tempdir().unwrap();
    let (node, root) = (node(directory.path()), directory.path().join("Maildir"));
    write(&root, "cur/1551780000.a.host:2,", "Subject: nul\n\na\0b\n");
    fs::create_dir(root.join("new")).unwrap();
    let (server, password) = (node.address("imap").to_string(), directory.path().join("password"));
    fs::write(&password, format!("{PASSWORD}\n")).unwrap();
    let by_file = |address: &str| counts(&report(&node, &["import", "maildir", address, root.to_str().unwrap()]).0);
    let by_imap = |address: &str| {
        let named = ["import", "imap", address, &server, "--user", "ann@example.org", "--tls", "starttls"];
        let flags = ["--insecure", "--password-file", password.to_str().unwrap()];
        counts(&report(&node, &[&named[..], &flags[..]].concat()).0)
    };
    let (ann, bob) = ("ann@example.org", "bob@example.org");
    assert_eq!([by_file(ann), by_imap(ann), by_imap(bob), by_file(bob)], [[1, 0, 0], [0, 1, 0], [1, 0, 0], [0, 1, 0]]);
    for address in [ann, bob] {
        assert!(log_in(&node, address).ok("EXAMINE INBOX").unwrap().text().contains("* 1 EXISTS"), "{address}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_account_comes_from_an_imap_server() {
    let directory = tempfile::tempdir().unwrap();
    let node = node(directory.path());
    let mut ann = log_in(&node, "ann@example.org");
    ann.ok("CREATE \"a &- b\"").unwrap();
    for number in 0..70 {
        let (folder, flags) = if number < 60 { ("INBOX", "\\Seen Work") } else { ("\"a &- b\"", "") };
        let message = format!("Subject: {number}\r\n\r\n{}\r\n", "x".repeat(number * 1_000));
        assert!(ann.append(folder, flags, message.as_bytes()).unwrap().status.starts_with("OK"));
    }
    let (server, password) = (node.address("imap").to_string(), directory.path().join("password"));
    fs::write(&password, format!("{PASSWORD}\n")).unwrap();
    let import = |flags: &[&str]| {
        let named = ["import", "imap", "bob@example.org", &server, "--user", "ann@example.org"];
        report(&node, &[&named[..], &["--password-file", password.to_str().unwrap()], flags].concat())
    };
    let (first, code) = import(&["--tls", "starttls", "--insecure"]);
    assert_eq!((counts(&first), code), ([70, 0, 0], 0), "{first}");
    let mut bob = log_in(&node, "bob@example.org");
    for folder in ["INBOX", "a &- b"] {
        assert_eq!(seen(&mut ann, folder), seen(&mut bob, folder));
    }
    let certificate = directory.path().join("node/tls/self-signed.pem");
    let (again, _) = import(&["--tls", "starttls", "--trust-certificate", certificate.to_str().unwrap()]);
    assert_eq!(counts(&again), [0, 70, 0], "{again}");
    let refused = node.cli_with_input(
        &["import", "imap", "bob@example.org", &server, "--user", "ann@example.org", "--tls", "starttls"],
        &format!("{PASSWORD}\n"),
    );
    assert!(refused.status.code() == Some(2) && text(&refused.stderr).contains("certificate"), "{refused:?}");
}
