//! Mail of a real Dovecot arrives with the bytes, flags, dates and folders that Dovecot serves.

use clients::imap::Imap;
use tests::dovecot::{Dovecot, PASSWORD};
use tests::node::Node;
use tests::real_mail::real_mail;

#[test]
fn a_maildir_arrives_as_dovecot_serves_it() {
    let Some(dovecot) = Dovecot::start("maildir:~/Maildir", "") else { return };
    let (directory, mail) = (tempfile::tempdir().unwrap(), real_mail(40));
    dovecot.fill("ann", &["INBOX", "Sent", "Work/B&APw-ro 1"], &mail);
    let node = Node::start(directory.path()).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    let maildir = dovecot.home("ann").join("Maildir");
    let output = node.cli(&["import", "maildir", "ann@example.org", maildir.to_str().unwrap()]);
    assert!(output.status.success(), "{output:?}");
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login("ann@example.org", PASSWORD).unwrap();
    assert_eq!(dovecot.assert_same("ann", &mut imap), mail.len());
}
