//! What withholds "Safe to switch" until the operator accepts it, and what users lose without notice otherwise.

use super::{HASH, expect, host, plan, report, root};
use std::collections::BTreeSet;
use tempfile::TempDir;

const POSTCONF: &str = "myhostname = mx.example.org\nmydestination =\nvirtual_mailbox_domains = example.org\n";
const DOVECONF: &str = "mail_location = maildir:~/Maildir\nmail_plugins = quota\n\
                        passdb {\ndriver = passwd-file\nargs = /etc/users\n}\n";

/// Ann with these extra fields, and Bob.
fn users(extra: &str) -> TempDir {
    root(&[
        ("etc/users", &format!("ann@example.org:{HASH}::::/v/ann::{extra}\nbob@example.org:{HASH}::::/v/bob::\n")),
        ("etc/sql.conf", "password_query = SELECT password, allow_nets FROM users\n"),
        ("etc/access.pcre", "/^x/ REJECT\n"),
        ("v/ann/Maildir/cur/1.h", "Subject: old\n\nold\n"),
        ("v/ann/.rules.sieve", "keep;\n"),
    ])
}

fn lines(postconf: &str, doveconf: &str, extra: &str) -> String {
    report((&format!("{POSTCONF}{postconf}"), &format!("{DOVECONF}{doveconf}")), &users(extra))
}

#[test]
fn a_lost_restriction_is_unsafe_until_its_place_is_accepted() {
    let policy = |entry: &str| format!("smtp_tls_policy_maps = inline:{{ {{ {entry} }} }}");
    let access = |table: &str| format!("smtpd_recipient_restrictions = check_recipient_access {table}");
    let mismatch = "smtpd_sasl_auth_enable = yes\nsmtpd_sender_restrictions = reject_sender_login_mismatch\n\
                    virtual_alias_maps = inline:{ all@example.org=ann@example.org }";
    let cases: [(&str, &str, &str, &str); 17] = [
        ("", "", "allow_nets=10.0.0.0/8", "/etc/users:1"),
        ("", "", "userdb_sieve_before=~/rules", "/etc/users"),
        (&policy("bank.example = fingerprint match=00:11"), "", "", "smtp_tls_policy_maps"),
        (&policy("clinic.example = secure"), "", "", "smtp_tls_policy_maps"),
        (&policy("tax.example = dane-only"), "", "", "smtp_tls_policy_maps"),
        ("smtp_tls_policy_maps = mysql:/etc/tls.cf", "", "", "smtp_tls_policy_maps"),
        ("smtp_tls_security_level = dane", "", "", "smtp_tls_security_level"),
        (&access("inline:{ team@example.org=insiders }"), "", "", "smtpd_recipient_restrictions"),
        (&access("pcre:/etc/access.pcre"), "", "", "/etc/access.pcre"),
        ("content_filter = scan:[127.0.0.1]:10024", "", "", "content_filter"),
        ("inet_interfaces = loopback-only", "", "", "inet_interfaces"),
        (mismatch, "", "", "smtpd_sender_login_maps"),
        ("", "auth_ssl_require_client_cert = yes", "", "dovecot auth_ssl_require_client_cert"),
        ("", "passdb {\ndriver = sql\nargs = /etc/sql.conf\n}", "", "dovecot passdb sql"),
        ("", "passdb {\ndriver = ldap\ndeny = yes\n}", "", "dovecot passdb ldap"),
        ("", "passdb pam {\nfields {\nallow_nets = local\n}\n}", "", "dovecot passdb pam"),
        ("", "plugin {\nsieve_before = /etc/all.sieve\n}", "", "dovecot sieve_before"),
    ];

    for (postconf, doveconf, extra, place) in cases {
        let root = users(extra);
        let host = host((&format!("{POSTCONF}{postconf}"), &format!("{DOVECONF}{doveconf}")), &root);
        let mut findings = plan(&host, &BTreeSet::new()).preview();
        findings.unchecked.clear();

        findings.accept(&["/etc/users:2".to_owned(), "myhostname".to_owned()]);
        assert!(findings.text(false).starts_with("Not safe to switch"), "{place}: {}", findings.text(false));
        findings.accept(&[place.to_owned()]);
        assert!(findings.text(false).starts_with("Safe to switch"), "{place}: {}", findings.text(false));
    }
}

#[test]
fn what_only_permitted_or_is_carried_needs_no_acceptance() {
    let postconf = "smtpd_sasl_auth_enable = yes\nsmtp_tls_policy_maps = inline:{ bank.example=verify }\n\
                    smtpd_sender_restrictions = permit_tls_clientcerts, reject_sender_login_mismatch\n\
                    smtpd_recipient_restrictions = check_recipient_access inline:{ ann@example.org=OK }\n\
                    virtual_alias_maps = inline:{ all@example.org=ann@example.org }\n\
                    smtpd_sender_login_maps = $virtual_alias_maps\n";
    expect(&lines(postconf, "", "userdb_uid=5"), &[], &["Unsafe", "Error"]);
}

#[test]
fn the_accounts_with_scripts_beside_their_own_are_named() {
    let ending = "filters, forwardings and vacation replies in these scripts end for";
    let doveconf = "plugin {\nsieve_before = /v/%n/.rules.sieve\nsieve_after = file:~/.vacation.sieve\n\
                    sieve_after2 = dict:proxy::after\n}\n\
                    sieve_script rules {\ntype = before\npath = %{home}/.rules.sieve\n}\n";
    let expected: [&str; 4] = [
        &format!("Unsafe dovecot sieve_before: {ending} ann@example.org;"),
        "NotNeeded dovecot sieve_after: no account has such a script",
        &format!("Unsafe dovecot sieve_after2: {ending} ann@example.org, bob@example.org;"),
        &format!("Unsafe dovecot sieve_script rules: {ending} ann@example.org;"),
    ];
    expect(&lines("", doveconf, ""), &expected, &["sieve global set"]);
}

#[test]
fn a_login_that_is_not_the_address_is_announced() {
    let postconf = "smtpd_sender_login_maps = inline:{ bob@example.org=bkeller, ann@example.org=ann@example.org }\n";
    let expected = ["NotCarried smtpd_sender_login_maps: the login bkeller ends; use bob@example.org"];
    expect(&lines(postconf, "", ""), &expected, &["the login ann"]);
}

#[test]
fn a_quota_of_0_is_carried_only_as_an_exception_to_a_default() {
    let (none, carried) = ("userdb_quota_rule=*:storage=0B", "Carried /etc/users:1: quota of ann@example.org");
    expect(&lines("", "", none), &["NotNeeded /etc/users:1: ann@example.org had no limit"], &[carried]);
    expect(&lines("", "plugin {\nquota_rule = *:storage=1G\n}\n", none), &[carried], &[]);
}

#[test]
fn each_version_of_dovecot_is_told_to_record_no_login() {
    let versions =
        [("", "plugin/last_login_dict="), ("dovecot_config_version = 2.4.1\n", "mail_plugins/last_login=no")];
    for (version, expected) in versions {
        let root = users("");
        let host = host((POSTCONF, &format!("{version}{DOVECONF}")), &root);
        assert_eq!(plan(&host, &BTreeSet::new()).folders.overrides, [expected]);
    }
}
