//! POP3 ids and special uses come with the mail, and the comparison tells missing mail from moved mail.

use super::{ANN, DOVECONF, PASSWORD, old_host, said, with_status, write};
use clients::imap::Imap;
use clients::pop3::Pop3;
use tests::node::Node;

const SETTINGS: &str = "protocols = imap pop3\npop3_uidl_format = UID%u-%v\n\
                        namespace own {\n  mailbox Verzonden {\n    special_use = \\Sent\n  }\n}\n";

#[test]
#[ignore = "needs openssl"]
fn ids_and_uses_are_carried_and_only_mail_that_never_came_is_missing() {
    let directory = tempfile::tempdir().unwrap();
    let (root, data) = (directory.path().join("old"), directory.path().join("data"));
    old_host(&root);
    write(&root, "doveconf", &format!("{SETTINGS}{DOVECONF}"));
    write(&root, "home/ann/Maildir/.Verzonden/cur/2.h:2,S", "Subject: sent\n\nsent\n");
    let node = Node::start_with(&data, &["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9"]).unwrap();
    let import = |flags: &str| {
        let top = root.display();
        let words =
            format!("import postfix --json --root {top} --postconf {top}/postconf --doveconf {top}/doveconf {flags}");
        node.cli(&Vec::from_iter(words.split_whitespace()))
    };

    said(import(""));
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(ANN, PASSWORD).unwrap();
    assert!(!imap.ok("LIST \"\" *").unwrap().text().contains("Verzonden"));
    assert_eq!(imap.ok("SELECT Sent").unwrap().exists(), Some(1));
    imap.ok("MOVE 1 Trash").unwrap();
    said(import("--check"));

    write(&root, "home/ann/Maildir/new/3.h", "Subject: late\n\nlate\n");
    write(&root, "home/ann/Maildir/dovecot-uidlist", "3 V1234 N13\n7 :1.h\n12 :3.h\n");
    let errors = with_status(&String::from_utf8(import("--check").stdout).unwrap(), "error");
    let expected = "mail of ann is missing in INBOX: the old host has 2 messages, and 1 has come here";
    assert!(matches!(&errors[..], [only] if only.starts_with(expected)), "{errors:?}");

    said(import(""));
    let mut pop3 = Pop3::connect(node.address("pop3")).unwrap();
    pop3.login(ANN, PASSWORD).unwrap();
    assert_eq!(pop3.lines("UIDL").unwrap(), b"1 UID7-1234\r\n2 UID12-1234\r\n");

    // Dovecot's default form is also the node's own.
    write(&root, "home/ann/Maildir/new/4.h", "Subject: later\n\nlater\n");
    write(&root, "home/ann/Maildir/dovecot-uidlist", "3 V1234 N14\n7 :1.h\n12 :3.h\n13 P0000000d000004d2 :4.h\n");
    pop3.ok("QUIT").unwrap();
    said(import(""));
    let mut pop3 = Pop3::connect(node.address("pop3")).unwrap();
    pop3.login(ANN, PASSWORD).unwrap();
    assert_eq!(pop3.ok("UIDL 3").unwrap(), "+OK 3 0000000d000004d2");
}
