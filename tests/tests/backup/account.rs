//! The backup helps a running node: with the mail of one account, and with a damaged body.

use super::*;

#[test]
#[ignore = "long: .ci/full processes"]
fn a_renamed_account_is_restored_by_either_address() {
    let shell = Shell::new(None);
    let (_node, mut imap) = shell.start_live();
    append(&mut imap, "INBOX", "", &letter("deleted", 100));
    shell.run("live", "backup set target --key-file key").ok();
    let moment = shell.save();
    expunge(&mut imap, "INBOX", "1");
    shell.run("live", &format!("account rename {ANN} berg@example.org")).ok();
    for account in [format!("{ANN} --dry-run"), format!("berg@example.org --at {moment}")] {
        let report = shell.json("live", &format!("restore target --account {account}"));
        assert_eq!([&report["accounts"], &report["messages"]], [0, 1], "{account}");
    }
}

#[test]
fn what_an_account_lacks_comes_back_once() {
    let shell = Shell::new(None);
    let (node, mut imap) = shell.start_live();
    imap.ok("CREATE Work/Bills").unwrap();
    append(&mut imap, "Work/Bills", "\\Flagged paid", &letter("bill", 100_000));
    append(&mut imap, "INBOX", "\\Seen", &letter("deleted", 100));
    append(&mut imap, "INBOX", "", &letter("moved", 100));
    append(&mut imap, "Sent", "", &letter("deleted", 100));
    shell.run("live", "backup set target --key-file key").ok();
    let moment = shell.save();
    append(&mut imap, "INBOX", "\\Answered", &letter("later", 100));
    append(&mut imap, "Drafts", "\\Draft", &letter("superseded", 100));
    expunge(&mut imap, "Drafts", "1");
    imap.ok("SELECT INBOX").unwrap();
    imap.ok("STORE 3 +FLAGS (label)").unwrap();
    imap.ok("MOVE 2 Archive").unwrap();
    let all = |imap: &mut Imap| ["INBOX", "Archive", "Drafts", "Work/Bills"].map(|folder| content(imap, folder));
    let expected = all(&mut imap);
    expunge(&mut imap, "INBOX", "1:2");
    imap.ok("DELETE Work/Bills").unwrap();
    shell.save();

    let restore = |more: &str| {
        let report = shell.json("live", &format!("restore target --account Ann@example.org{more}"));
        ["accounts", "folders", "messages"].map(|field| report[field].as_u64().unwrap())
    };
    assert_eq!(restore(" --dry-run"), [0, 1, 2]);
    assert_eq!(restore(&format!(" --at {moment}")), [0, 1, 2]);
    assert_eq!([restore(""), restore("")], [[0, 0, 1], [0, 0, 0]]);
    for folder in ["INBOX", "Work"] {
        assert_eq!(shell.json("live", &format!("undelete {ANN} --folder {folder}"))["restored"], 0, "{folder}");
    }
    assert_eq!(all(&mut imap), expected);

    shell.run("live", &format!("account role {ANN} admin")).ok();
    shell.run("live", &format!("account remove {ANN} --yes --wait")).ok();
    shell.save();
    assert_eq!(shell.json("live", "undelete --list")[0]["address"], ANN);
    assert_eq!(restore("")[2], 5);
    shell.program("live", &format!("account password {ANN} --password-stdin")).input(PASSWORD).run().ok();
    assert_eq!(shell.json("live", &format!("account show {ANN}"))["admin"], false, "no role returns");
    assert_eq!(all(&mut login(&node, ANN)), expected);

    shell.run("live", &format!("account remove {ANN} --yes")).ok();
    node.add_account(ANN, PASSWORD);
    assert_eq!(restore(""), [0, 0, 0], "a new owner of the address gets no mail of the former");
    shell.fails("live", "restore target --account bob@example.org", 1, "no such account in the backup");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn restores_at_the_same_time_add_each_message_once() {
    let shell = Shell::new(None);
    let (_node, mut imap) = shell.start_live();
    (0..20).for_each(|number| append(&mut imap, "INBOX", "", &letter(&number.to_string(), 40_000)));
    let expected = content(&mut imap, "INBOX");
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    expunge(&mut imap, "INBOX", "1:*");
    std::thread::scope(|scope| {
        for _ in 0..3 {
            scope.spawn(|| shell.run("live", &format!("restore target --account {ANN}")).ok());
        }
    });
    assert_eq!(content(&mut imap, "INBOX"), expected);
}

#[test]
fn a_single_node_repairs_bodies_from_its_backup() {
    let shell = Shell::new(None);
    let (_node, mut imap) = shell.start_live();
    append(&mut imap, "INBOX", "", &letter("in-the-snapshot", 100));
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    append(&mut imap, "INBOX", "", &letter("in-the-log", 700_000));
    shell.save();
    let expected = content(&mut imap, "INBOX");
    let bodies = files(&shell.path("live/bodies"));
    assert_eq!(bodies.len(), 2);
    bodies.iter().for_each(|body| flip(body));
    assert_eq!(content(&mut imap, "INBOX"), expected);
    shell.run("live", "verify").ok();
}
