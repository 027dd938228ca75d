//! Networks and files that the import must not trust blindly.

use super::{SYSTEM, expect, report, system_users};
use std::fs;
use std::os::unix::fs::{lchown, symlink};
use std::path::{Path, PathBuf};

#[test]
fn a_network_with_a_docker_gateway_gets_a_remark() {
    let postconf = "myhostname = mx.example.org\nmynetworks = 172.22.1.0/24 172.22.2.5/32 10.0.0.0/8\n";
    let expected = ["Carried mynetworks: trusted-network 172.22.1.0/24 (it may contain the gateway"];
    expect(&report((postconf, SYSTEM.1), &system_users()), &expected, &["172.22.2.5/32 (it", "10.0.0.0/8 (it"]);
}

/// Ann's Maildir is a link. Returns her home, and where the link leads.
fn link_maildir(root: &Path) -> (PathBuf, PathBuf) {
    let (home, moved) = (root.join("home/ann"), root.join("moved"));
    fs::rename(home.join("Maildir"), &moved).unwrap();
    symlink(&moved, home.join("Maildir")).unwrap();
    (home, moved)
}

#[test]
fn a_link_to_the_users_own_mail_is_followed() {
    let root = system_users();
    link_maildir(root.path());
    expect(&report(SYSTEM, &root), &["Carried /home/ann/Maildir: mail of ann@"], &["Error"]);
}

#[test]
#[ignore = "needs root"]
fn a_link_to_the_mail_of_another_user_is_not_followed() {
    let root = system_users();
    let (home, moved) = link_maildir(root.path());
    lchown(&home, Some(1000), None).expect("needs root");
    lchown(&moved, Some(1001), None).unwrap();
    expect(&report(SYSTEM, &root), &["Error /home/ann/Maildir: belongs or links"], &["mail of ann@"]);
}
