//! Commands say what they change, and their dry runs say the same.

use super::{Client, Server, run};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::imap::Imap;
use serde_json::{Value, json};
use std::io::{Read, Write};
use std::net::TcpStream;
use tests::cluster::PASSWORD;
use tests::node::{Node, binary};
use tests::programs::{Program, require};

const ANN: &str = "ann@example.org";
const BOB: &str = "bob@example.org";
const CLEO: &str = "cleo@example.org";

fn login(node: &Node, user: &str) -> Imap {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(user, PASSWORD).unwrap();
    imap
}

fn activate_script(node: &Node, user: &str, script: &str) {
    let mut sieve = TcpStream::connect(node.address("managesieve")).unwrap();
    let login = STANDARD.encode(format!("\0{user}\0{PASSWORD}"));
    let put = format!("PUTSCRIPT \"on\" {{{}+}}\r\n{script}\r\nSETACTIVE \"on\"", script.len());
    write!(sieve, "AUTHENTICATE \"PLAIN\" \"{login}\"\r\n{put}\r\nLOGOUT\r\n").unwrap();
    sieve.read_to_end(&mut Vec::new()).unwrap();
}

/// Runs a command after two dry runs, which must list the same effects. Its report must have all `sentences`.
#[track_caller]
fn says(node: &Node, command: &str, sentences: &[&str]) -> Value {
    let report = |flag: &str| serde_json::from_str::<Value>(&run(node, &format!("{command} --json{flag}"))).unwrap();
    let [first, second, real] = [" --dry-run", " --dry-run", ""].map(report);
    assert_eq!(first, second, "{command}");
    assert_eq!((&first["effects"], &real["effects_complete"]), (&real["effects"], &json!(true)), "{command}");

    let lines = ["effects_summary", "warnings"].into_iter().filter_map(|name| real[name].as_array()).flatten();
    let text = Vec::from_iter(lines.filter_map(Value::as_str)).join("\n");
    for sentence in sentences {
        assert!(text.contains(sentence), "{command} does not say {sentence:?}:\n{text}");
    }
    real
}

#[test]
#[ignore = "needs script"]
fn a_person_leaves_returns_moves_and_is_removed() {
    require(&["script"]);
    let server = Server::start();
    let node = &server.node;
    [ANN, BOB, CLEO, "vault@example.org"].iter().for_each(|user| node.add_account(user, PASSWORD));
    for command in [
        "domain add new.example",
        "route add archive:example.org=vault@example.org",
        "alias add all@example.org ann@example.org bob@example.org",
        "alias add orders@example.org ann@example.org",
        "account forward cleo@example.org ann@example.org --no-copy",
        "account forward ann@example.org ann@private.example",
        "group add sales ann@example.org cleo@example.org",
    ] {
        run(node, command);
    }
    activate_script(node, ANN, "require \"copy\"; redirect :copy \"ann@home.example\";");
    login(node, BOB).ok("SETACL Archive $sales lr").unwrap();
    let mut ann = login(node, ANN);
    ann.ok(&format!("SETACL Sent {BOB} lr")).unwrap();
    for flags in ["\\Seen", ""] {
        ann.append("INBOX", flags, b"Subject: s\r\n\r\n").unwrap();
    }

    let unread = "mail for ann@example.org, cleo@example.org and orders@example.org is now left unread";
    let outside = ["no longer goes to ann@home.example", "still goes to ann@private.example"];
    says(node, &format!("account leave {ANN} --keep-forwarding"), &outside);
    run(node, "alias add pay@example.org ann@private.example");
    let listed = "ann@private.example is still named by the list pay@example.org";
    says(node, &format!("account leave {ANN}"), &[unread, "no longer goes to ann@private.example", listed]);
    let command = format!("account leave {ANN} --hand-to {BOB} --reply Gone");
    says(node, &command, &["is no longer left unread", "bob@example.org can now read the folders"]);
    let (mut bob, inbox) = (login(node, BOB), format!("\"Other Users/{ANN}/INBOX\""));
    assert!(bob.ok("LSUB \"\" *").unwrap().text().contains(&inbox));
    assert_eq!(bob.ok(&format!("STATUS {inbox} (UNSEEN)")).unwrap().number_after("UNSEEN"), Some(1));

    let ended =
        ["bob@example.org can no longer read the folders", "no longer gets an automatic reply", "can now log in"];
    says(node, &format!("account enable {ANN}"), &ended);
    assert!(bob.ok(&format!("STATUS {inbox} (UNSEEN)")).is_err());
    assert!(bob.ok(&format!("MYRIGHTS \"Other Users/{ANN}/Sent\"")).unwrap().text().contains("\"lr\""));

    let refused = node.cli(&["account", "rename", ANN, "ann@new.example"]);
    let remedy = "route add archive:ann@new.example=vault@example.org";
    assert!(!refused.status.success() && String::from_utf8_lossy(&refused.stderr).contains(remedy), "{refused:?}");
    let archive = "mail to and from ann@new.example is no longer archived in vault@example.org";
    says(node, &format!("account rename {ANN} ann@new.example --end-archiving"), &[archive]);

    let access = "ann@new.example can no longer read the folder \"Archive\" of bob@example.org";
    let line = format!("'{}' --data '{}' account remove ann@new.example", binary().display(), node.data().display());
    let script = Program::new("script", server.directory.path()).args(["-qec", &line, "/dev/null"]);
    let question = script.input("no\n").run().fails_with(1);
    assert!(question.contains("Taken out of: the list all@example.org") && question.contains(access), "{question}");
    says(node, "account remove ann@new.example", &[access, "mail for cleo@example.org now goes to cleo@example.org"]);
    says(node, "group remove sales --all", &["cleo@example.org can no longer read the folder \"Archive\""]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn taking_a_mailbox_back_ends_its_subscriptions_and_a_repeated_hand_over_keeps_the_read_marks() {
    let Server { node, .. } = &Server::start();
    [ANN, BOB].iter().for_each(|user| node.add_account(user, PASSWORD));
    login(node, ANN).append("INBOX", "\\Seen", b"Subject: s\r\n\r\n").unwrap();
    let (hand_over, inbox) = (format!("account leave {ANN} --hand-to {BOB}"), format!("\"Other Users/{ANN}/INBOX\""));
    run(node, &hand_over);

    let mut bob = login(node, BOB);
    bob.ok(&format!("SELECT {inbox}")).unwrap();
    bob.ok("STORE 1 -FLAGS (\\Seen)").unwrap();
    assert_eq!(says(node, &hand_over, &[])["effects"], json!([]));
    assert_eq!(login(node, BOB).ok(&format!("STATUS {inbox} (UNSEEN)")).unwrap().number_after("UNSEEN"), Some(1));

    says(node, &format!("account leave {ANN} --take-from {BOB}"), &["can no longer read the folders"]);
    assert!(!login(node, BOB).ok("LSUB \"\" *").unwrap().text().contains(ANN));
    says(node, &format!("account leave {ANN}"), &["mail for ann@example.org is still left unread"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn after_a_rename_into_another_tenant_the_inventory_has_what_follows_and_lacks_what_has_ended() {
    let Server { node, .. } = &Server::start();
    [ANN, BOB].iter().for_each(|user| node.add_account(user, PASSWORD));
    for command in ["domain add new.example", "domain tenant example.org firm"] {
        run(node, command);
    }
    run(node, &format!("route add archive:{ANN}=vault@archive.example"));
    login(node, ANN).ok(&format!("SETACL INBOX {BOB} lr")).unwrap();

    let report = says(node, &format!("account rename {ANN} ann@new.example"), &["bob@example.org can no longer read"]);
    assert!(!report["effects"].to_string().contains("archive"), "{report}");
    let shown = run(node, "account show ann@new.example");
    assert!(shown.contains("the route archive:ann@example.org") && !shown.contains("shared with"), "{shown}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_domain_administrator_sees_no_effect_in_another_domain() {
    let Server { node, admin, .. } = &Server::start();
    run(node, "domain add other.example");
    [ANN, "x@other.example"].iter().for_each(|user| node.add_account(user, PASSWORD));
    run(node, "account forward x@other.example secret@home.example");
    run(node, &format!("account forward {ANN} x@other.example"));
    run(node, &format!("alias add theirs@other.example {ANN}"));
    run(node, "route add archive:example.org=vault@archive.example");
    login(node, "x@other.example").ok(&format!("SETACL INBOX {ANN} lr")).unwrap();

    let tenant = Client::token(node, "tenant --role domain-admin --domain example.org");
    let preview =
        |client: &Client| client.call(&format!("POST /accounts/{ANN}/remove"), json!({ "dry_run": true })).ok();
    let [all, own] = [admin, &tenant].map(|client| preview(client).to_string());
    for hidden in ["theirs@other.example", "x@other.example folder INBOX", "secret@home", "vault@"] {
        assert!(all.contains(hidden) && !own.contains(hidden), "{hidden}: {own}");
    }
    assert!(own.contains("can no longer log in") && !own.contains("other.example"), "{own}");
}
