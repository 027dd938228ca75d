//! Networks and files that the import must not trust blindly.

use super::{SYSTEM, expect, report, system_users};
use std::fs;
use std::os::unix::fs::{lchown, symlink};

#[test]
fn a_network_with_a_docker_gateway_gets_a_remark() {
    let postconf = "myhostname = mx.example.org\nmynetworks = 172.22.1.0/24 172.22.2.5/32 10.0.0.0/8\n";
    let expected = ["Carried mynetworks: trusted-network 172.22.1.0/24 (it may contain the gateway"];
    expect(&report((postconf, SYSTEM.1), &system_users()), &expected, &["172.22.2.5/32 (it", "10.0.0.0/8 (it"]);
}

#[test]
fn a_link_is_followed_only_to_the_users_own_mail() {
    let root = system_users();
    let (home, moved) = (root.path().join("home/ann"), root.path().join("moved"));
    fs::rename(home.join("Maildir"), &moved).unwrap();
    symlink(&moved, home.join("Maildir")).unwrap();
    expect(&report(SYSTEM, &root), &["Carried /home/ann/Maildir: mail of ann@"], &["Error"]);
    // Only root can give files away.
    if rustix::process::geteuid().is_root() {
        lchown(&home, Some(1000), None).unwrap();
        lchown(&moved, Some(1001), None).unwrap();
        expect(&report(SYSTEM, &root), &["Error /home/ann/Maildir: belongs or links"], &["mail of ann@"]);
    }
}
