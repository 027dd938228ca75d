//! A restore to an earlier moment brings back content, and no access that was ended since.

use super::*;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;
use std::io::Write;
use std::net::TcpStream;

const HOME: &str = "ann@home.example";

/// Runs commands of ManageSieve as Ann.
fn manage_sieve(node: &Node, commands: &str) {
    let mut sieve = TcpStream::connect(node.address("managesieve")).unwrap();
    let login = STANDARD.encode(format!("\0{ANN}\0{PASSWORD}"));
    write!(sieve, "AUTHENTICATE \"PLAIN\" \"{login}\"\r\n{commands}\r\nLOGOUT\r\n").unwrap();
    sieve.set_read_timeout(Some(PATIENCE)).unwrap();
    let replies = std::io::read_to_string(sieve).unwrap();
    assert!(!replies.lines().any(|line| line.starts_with("NO")), "{replies}");
}

pub(super) fn redirect_home(node: &Node) {
    let script = format!("require \"copy\"; redirect :copy \"{HOME}\";");
    manage_sieve(node, &format!("PUTSCRIPT \"home\" {{{}+}}\r\n{script}\r\nSETACTIVE \"home\"", script.len()));
}

/// Ann redirects her mail and has a reply. Returns the moment of that.
fn start() -> (Shell, Node, String) {
    let shell = Shell::new(None);
    let (node, mut imap) = shell.start_live();
    append(&mut imap, "INBOX", "", &letter("old", 100));
    redirect_home(&node);
    shell.run("live", &format!("account vacation {ANN} --text Away")).ok();
    shell.run("live", "backup set target --key-file key").ok();
    let moment = shell.save();
    (shell, node, moment)
}

fn logs_in(node: &Node, password: &str) -> bool {
    Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap().login(ANN, password).is_ok()
}

fn is_redirecting(shell: &Shell) -> bool {
    shell.json("live", &format!("sieve list {ANN}"))[0]["active"].as_bool().unwrap()
}

/// The objects of the facts of a kind that begin.
fn begun(report: &Value, kind: &str) -> Value {
    let all = report["effects"].as_array().unwrap().iter();
    all.filter(|effect| effect["kind"] == kind && effect["change"] == "begins" && effect["subject"] == ANN)
        .map(|effect| effect["object"].clone())
        .collect()
}

/// Runs a command after its dry run, which must change nothing and say the same.
fn as_foreseen(shell: &Shell, line: &str) -> Value {
    // An earlier login is recorded in the background.
    let accounts = || {
        let mut all = shell.json("live", "account list");
        all.as_array_mut().unwrap().iter_mut().for_each(|account| account["last_login"] = Value::Null);
        all
    };
    let before = accounts();
    let dry = shell.json("live", &format!("{line} --dry-run"));
    assert_eq!(accounts(), before);

    let real = shell.json("live", line);
    assert_eq!(dry["effects"], real["effects"]);
    assert_eq!([&dry["effects_complete"], &real["effects_complete"]], [true; 2]);
    real
}

#[test]
fn a_leaver_returns_disabled_and_without_her_redirect() {
    let (shell, node, moment) = start();
    shell.run("live", &format!("account leave {ANN} --yes")).ok();
    shell.run("live", &format!("account remove {ANN} --yes --wait")).ok();
    // The cluster forgets her, so only the backup knows that she has left.
    shell.run("live", &format!("undelete {ANN} --purge --yes")).ok();
    shell.save();

    let report = as_foreseen(&shell, &format!("restore target --account {ANN} --at {moment}"));
    assert!(!logs_in(&node, PASSWORD) && !is_redirecting(&shell));
    assert_eq!([begun(&report, "login"), begun(&report, "mail")], [json!([]), json!([ANN])]);
    let notes = report["notes"].to_string();
    assert!(notes.contains("disabled, as it was when it was removed") && notes.contains(HOME), "{notes}");

    let whole = shell.run("new", &format!("restore target --key-file key --at {moment}")).ok();
    assert!(whole.contains(&format!("{ANN} returns without what was ended later: its login")), "{whole}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_leaver_returns_disabled_although_the_backup_has_missed_that() {
    let (shell, node, _) = start();
    for line in ["backup off", &format!("account leave {ANN} --yes"), &format!("account remove {ANN} --yes --wait")] {
        shell.run("live", line).ok();
    }
    shell.run("live", &format!("restore target --account {ANN}")).ok();
    assert!(!logs_in(&node, PASSWORD) && !is_redirecting(&shell));
}

#[test]
fn an_account_that_was_removed_by_mistake_returns_with_a_new_password_and_its_redirect() {
    let (shell, node, moment) = start();
    let changed = shell.run("live", &format!("account password {ANN} --generate")).ok();
    let password = changed.trim().rsplit(' ').next().unwrap();
    shell.run("live", &format!("account remove {ANN} --yes --wait")).ok();
    shell.save();

    let line = format!("restore target --account {ANN} --at {moment}");
    let text = shell.run("live", &format!("{line} --dry-run")).ok();
    assert!(text.contains("would restore the account, 1 message, 6 folders, 1 filter, 1 setting\n"), "{text}");
    let report = as_foreseen(&shell, &line);
    assert!(!text.contains("password: ") && !logs_in(&node, password) && !logs_in(&node, PASSWORD));
    assert!(logs_in(&node, report["password"].as_str().unwrap()) && is_redirecting(&shell));
    assert_eq!(
        ["login", "mail", "reply"].map(|kind| begun(&report, kind)),
        [json!([""]), json!([ANN, HOME]), json!([""])]
    );
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_deleted_redirect_returns_inactive_to_an_account_that_exists() {
    let (shell, node, moment) = start();
    manage_sieve(&node, "SETACTIVE \"\"\r\nDELETESCRIPT \"home\"");
    let report = as_foreseen(&shell, &format!("restore target --account {ANN} --at {moment}"));
    assert!(report["effects"] == json!([]) && report["notes"].to_string().contains(HOME), "{report}");
    assert!(!is_redirecting(&shell));
}

#[test]
fn an_undelete_says_what_returns() {
    let (shell, node, _) = start();
    shell.fails("live", &format!("undelete {ANN} --dry-run"), 2, "is for a removed account");
    let empty = node.cli(&["undelete", ANN]);
    assert!(empty.status.success() && !String::from_utf8_lossy(&empty.stderr).contains("disk"), "{empty:?}");
    shell.run("live", &format!("alias add sales@example.org {ANN}")).ok();
    shell.run("live", &format!("account remove {ANN} --yes")).ok();

    let only_inbox = shell.json("live", &format!("undelete {ANN} --folder INBOX --dry-run"));
    assert_eq!(begun(&only_inbox, "mail"), json!([ANN]));
    let report = as_foreseen(&shell, &format!("undelete {ANN}"));
    assert_eq!(
        ["login", "mail", "reply"].map(|kind| begun(&report, kind)),
        [json!([""]), json!([ANN, HOME]), json!([""])]
    );
    assert_eq!(begun(&report, "send-as"), json!([ANN, "sales@example.org"]));
    assert!(logs_in(&node, report["password"].as_str().unwrap()));
    assert!(is_redirecting(&shell));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_account_that_returns_to_a_renamed_domain_is_told_the_way_to_the_new_name() {
    let (shell, _node, _) = start();
    shell.run("live", &format!("account remove {ANN} --yes --wait")).ok();
    shell.run("live", "domain rename example.org example.com --yes").ok();

    let text = shell.run("live", &format!("restore target --account {ANN}")).ok();
    let remedy = format!("account rename {ANN} ann@example.com");
    assert!(text.contains(&remedy), "{text}");
    shell.run("live", &remedy).ok();
}
