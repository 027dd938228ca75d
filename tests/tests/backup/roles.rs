//! A role that JMAP assigns holds in IMAP and Sieve, and after a restore or an undelete.

use super::disaster::{deliver, jmap};
use super::*;
use serde_json::json;
use tests::cluster::wait_until;

const SCRIPT: &str = r#"require ["fileinto", "special-use"]; fileinto :specialuse "\\Important" "INBOX";"#;
const FOLDER: &str = "\"100% done\"";

#[test]
#[ignore = "long: .ci/full processes"]
fn a_role_holds_in_every_protocol_and_returns_with_its_folder() {
    let shell = Shell::new(None);
    let (node, mut imap) = shell.start_live();
    let mailbox = || {
        let list = jmap(&shell, &node, "Mailbox/get", json!({}))["list"].take();
        list.as_array().unwrap().iter().find(|mailbox| mailbox["name"] == "100% done").cloned().unwrap_or_default()
    };
    let update = |patch: Value| {
        let set = jmap(&shell, &node, "Mailbox/set", json!({ "update": { mailbox()["id"].as_str().unwrap(): patch } }));
        assert!(set["updated"].is_object(), "{set}");
    };
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    imap.ok(&format!("CREATE {FOLDER}")).unwrap();
    update(json!({ "role": "important" }));
    let listed = imap.ok(&format!("LIST (SPECIAL-USE) \"\" {FOLDER}")).unwrap().untagged.concat();
    assert!(String::from_utf8_lossy(&listed).contains("\\Important"));
    fs::write(shell.path("script"), SCRIPT).unwrap();
    shell.run("live", "sieve global set before script").ok();
    assert!(deliver(node.address("smtp"), &[ANN], "filed", 100));
    assert_eq!(content(&mut imap, FOLDER).len(), 1);

    update(json!({ "role": "templates", "sortOrder": 3 }));
    imap.ok(&format!("DELETE {FOLDER}")).unwrap();
    shell.save();
    shell.run("live", &format!("restore target --account {ANN}")).ok();
    assert_eq!(json!([mailbox()["role"], mailbox()["sortOrder"]]), json!(["templates", 3]));

    imap.ok(&format!("DELETE {FOLDER}")).unwrap();
    wait_until("the folder is undeleted with its role", PATIENCE, || {
        shell.run("live", &format!("undelete {ANN}")).ok();
        mailbox()["role"] == "templates"
    });
}
