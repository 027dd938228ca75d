//! Files that other programs put into the Maildir tree, or rename there.

use super::{USER, assert_has, cli, find, invoice, start};
use std::fs;

#[test]
fn verify_names_foreign_files_and_leaves_them() {
    let cluster = start(1, &[]);
    let mut imap = cluster.imap(0, USER).unwrap();
    for (number, folder) in ["INBOX", "INBOX", "Sent"].into_iter().enumerate() {
        imap.append(folder, "", invoice(number, 1).as_bytes()).unwrap();
    }
    let own = find(&cluster, 0, "mail", &invoice(0, 1)).unwrap();
    let added = own.ancestors().nth(2).unwrap().join("new/dropped");
    let renamed = own.with_file_name(format!("{}F", own.file_name().unwrap().display()));
    fs::write(&added, invoice(9, 1)).unwrap();
    fs::rename(&own, &renamed).unwrap();
    for command in ["SELECT INBOX", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE", "STORE 1 +FLAGS (\\Seen)"] {
        imap.ok(command).unwrap();
    }
    let report = cli(&cluster, 0, &["verify"], 0);
    assert_eq!(report.matches("foreign file").count(), 2, "{report}");
    for path in [added, renamed] {
        assert_has(&report, path.strip_prefix(cluster.data(0)).unwrap().to_str().unwrap());
        fs::remove_file(path).unwrap();
    }
    assert!(!cli(&cluster, 0, &["verify"], 0).contains("foreign file"));
}
