//! What must be carried, or else get a line.

use super::{SYSTEM, VIRTUAL, expect, report, root, system_users};
use std::fs;

#[test]
fn virtual_entries_forward_system_users_of_the_default_domain() {
    let postconf = "myhostname = mx.example.org\nmyorigin = example.org\nmydestination = example.org\n\
                    virtual_alias_maps = inline:{ ann@example.org=a@ext.test, {bob@example.org=bob@example.org, ann} }\n";
    let expected = [
        "Carried virtual_alias_maps: forwarding of ann@example.org to a@ext.test, without a copy",
        "Carried virtual_alias_maps, /home/bob/.forward: forwarding of bob@example.org to ann@example.org, with a copy",
    ];
    expect(&report((postconf, SYSTEM.1), &system_users()), &expected, &["did not get"]);
}

#[test]
fn files_that_no_step_reads_are_named() {
    let root = system_users();
    for path in ["home/ann/mbox", "home/ann/.forward+lists", "var/mail/gone", "var/mail/bob.lock"] {
        fs::write(root.path().join(path), "x\n").unwrap();
    }
    let expected = ["NotCarried /home/ann/mbox:", "NotCarried /home/ann/.forward+lists:", "NotCarried /var/mail/gone:"];
    expect(
        &report(SYSTEM, &root),
        &expected,
        &["bob.lock", "NotCarried /var/mail/bob", "NotCarried /home/ann/Maildir"],
    );
}

#[test]
fn wider_access_and_empty_mailboxes_are_named() {
    let postconf = "myhostname = mx.example.org\nvirtual_mailbox_domains = example.org\n\
                    smtpd_recipient_restrictions = check_recipient_access hash:/etc/access\n";
    let users = "ann@example.org:x::::::allow_nets=10.0.0.0/8\nbob@example.org:x::::::user=ann@example.org\n";
    let root =
        root(&[("etc/dovecot/users", users), ("etc/dovecot/denied", ""), ("etc/access", "ann@example.org REJECT\n")]);
    let expected = [
        "Unsafe /etc/dovecot/users:1: ann@example.org: the extra field allow_nets has no equivalent; access gets",
        "NotCarried /etc/dovecot/users:2: bob@example.org: the extra field user has no equivalent; the login opened",
        "Carried /etc/access:1: route ann@example.org=reject",
        "Error accounts: no mail was found for ann@example.org, bob@example.org;",
    ];
    expect(&report((postconf, VIRTUAL.1), &root), &expected, &[]);
}
