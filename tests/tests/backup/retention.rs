//! An owner's choice of a folder's retention returns with the folder, and a restore replaces no later choice.

use super::*;

#[test]
#[ignore = "long: .ci/full processes"]
fn a_choice_of_retention_returns_with_its_folder() {
    let shell = Shell::new(None);
    let (_node, mut imap) = shell.start_live();
    let choose = |choice: &str| shell.run("live", &format!("account retention {ANN} {choice}")).ok();
    shell.run("live", "backup set target --key-file key").ok();
    for folder in ["Early", "Late", "Stays"] {
        imap.ok(&format!("CREATE {folder}")).unwrap();
        append(&mut imap, folder, "", &letter(folder, 100));
    }
    shell.save();
    for choice in ["Early never", "Late 90d", "Stays 5d"] {
        choose(choice);
    }
    // One folder is deleted within the backup, and one after it.
    imap.ok("DELETE Early").unwrap();
    shell.save();
    imap.ok("DELETE Late").unwrap();
    choose("Stays default");
    shell.run("live", &format!("restore target --account {ANN}")).ok();
    let all = shell.json("live", &format!("account retention {ANN}"));
    let days = |name: &str| all.as_array().unwrap().iter().find(|it| it["folder"] == name).unwrap()["days"].as_u64();
    assert_eq!(["Early", "Late", "Stays"].map(days), [Some(0), Some(90), None]);
}
