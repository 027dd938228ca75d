//! Layouts of popular set-ups, in configurations of our own.

use super::{HASH, SYSTEM, expect, report, root};

const MESSAGE: &str = "Subject: old\n\nold\n";
const VIRTUAL_DOMAIN: &str = "myhostname = mail.example.org\nmydestination = localhost\n\
                              virtual_mailbox_domains = example.org\n";
const PASSWD_FILE: &str = "mail_location = maildir:~/Maildir\npassdb {\ndriver = passwd-file\nargs = /etc/users\n}\n";

#[test]
fn system_users_with_one_uid_and_home_are_one_account() {
    let postconf = "myhostname = mail.example.org\nmydestination = mail.example.org\n\
                    virtual_alias_maps = inline:{ example.org=example.org, ann@example.org=ann-example.org }\n";
    let passwd = "ann@example.org:x:1000:1000::/home/ann:/bin/sh\nann-example.org:x:1000:1000::/home/ann:/bin/sh\n";
    let shadow = format!("ann@example.org:{HASH}:19000::::::\nann-example.org:{HASH}:19000::::::\n");
    let root = root(&[("etc/passwd", passwd), ("etc/shadow", &shadow), ("home/ann/Maildir/cur/1.h", MESSAGE)]);

    let expected = [
        "Carried /etc/passwd:1: account ann@example.org",
        "NotCarried /etc/passwd:2: ann-example.org is another name of ann@example.org",
        "Carried /home/ann/Maildir: mail of ann@example.org",
    ];
    expect(&report((postconf, SYSTEM.1), &root), &expected, &["account ann-", "forwarding of", "Error"]);
}

#[test]
fn a_redirected_login_with_the_home_of_another_is_an_alias() {
    let postconf = format!("{VIRTUAL_DOMAIN}virtual_alias_maps = inline:{{ info@example.org=ann@example.org }}\n");
    let users = format!("info@example.org:{HASH}::::/v/ann::\nann@example.org:{HASH}::::/v/ann::\n");
    let root = root(&[("etc/users", &users), ("v/ann/Maildir/cur/1.h", MESSAGE)]);

    let expected = ["Carried virtual_alias_maps: alias info@example.org to ann@example.org"];
    expect(&report((&postconf, PASSWD_FILE), &root), &expected, &["account info@", "Error"]);
}

#[test]
fn an_export_with_a_row_for_each_target_is_an_error() {
    let postconf = format!("{VIRTUAL_DOMAIN}virtual_alias_maps = texthash:/etc/rows\n");
    let root = root(&[("etc/rows", "team@example.org a@example.net\nteam@example.org b@example.net\n")]);
    expect(&report((&postconf, ""), &root), &["Error /etc/rows:2: team@example.org: only the first line"], &[]);
}

#[test]
fn root_is_the_postmaster_whatever_myorigin_is() {
    let root = root(&[("etc/aliases", "postmaster: root\nabuse: root\nwww: root\n")]);
    let expected = ["Carried /etc/aliases:3: alias www@example.org to postmaster@example.org"];
    expect(&report((VIRTUAL_DOMAIN, ""), &root), &expected, &["root@mail.example.org"]);
}

#[test]
fn a_target_in_mydestination_passes_on_to_the_aliases_file() {
    let postconf = "myhostname = mx.example.org\nmyorigin = example.org\nmydestination = int.example.org\n\
                    virtual_alias_domains = example.org\n\
                    virtual_alias_maps = inline:{ help@example.org=help@int.example.org }\n";
    let root = root(&[("etc/aliases", "help: desk@example.net\n")]);
    let expected = ["Carried virtual_alias_maps, /etc/aliases:1: alias help@example.org to desk@example.net"];
    expect(&report((postconf, ""), &root), &expected, &[]);
}

#[test]
fn users_keep_their_domain_where_the_mail_name_is_the_hosts() {
    let postconf = "myhostname = mail.example.org\nmyorigin = /etc/mailname\n\
                    mydestination = mail.example.org, example.org, shop.example, localhost\n";
    let doveconf = format!("auth_username_format = %n\n{}", SYSTEM.1);
    let root = root(&[
        ("etc/mailname", "mail.example.org\n"),
        ("etc/passwd", "ann:x:1000:1000::/home/ann:/bin/sh\n"),
        ("etc/shadow", &format!("ann:{HASH}:19000::::::\n")),
    ]);

    let expected = [
        "Carried /etc/passwd:1: account ann@example.org",
        "NotCarried dovecot auth_username_format: logins at mail.example.org, shop.example fail now",
    ];
    expect(&report((postconf, &doveconf), &root), &expected, &["account ann@mail."]);
}

#[test]
fn no_account_gets_the_store_of_another() {
    let users = format!("ann@example.org:{HASH}::::::\nbob@example.org:{HASH}::::::\n");
    let root = root(&[("etc/users", &users), ("v/ann/cur/1.h", MESSAGE)]);
    let with = |transport: &str, path: &str| {
        let postconf = format!(
            "{VIRTUAL_DOMAIN}virtual_transport = {transport}\nvirtual_mailbox_base = /v\nvirtual_mailbox_maps = \
             inline:{{ ann@example.org=ann/, bob@example.org={path}, sales@example.org=ann/ }}\n"
        );
        report((&postconf, PASSWD_FILE), &root)
    };

    let of_ann = "Carried /v/ann/: mail of ann@example.org";
    let alias = "Carried virtual_mailbox_maps: alias sales@example.org to ann@example.org";
    expect(&with("virtual", "ann/"), &[of_ann, "Error /v/ann/: not read for bob@"], &["mail of bob@"]);
    expect(&with("virtual", "./"), &[of_ann, alias, "Error /v/./: not read for bob@"], &["mail of bob@"]);
    expect(&with("lmtp:unix:private/lmtp", "ann/"), &[], &["mail of bob@", "alias sales@"]);
}

#[test]
fn an_overridden_home_is_followed_and_no_mail_at_all_is_an_error() {
    let root =
        root(&[("etc/users", &format!("ann@example.org:{HASH}::::/gone::\n")), ("v/ann/Maildir/cur/1.h", MESSAGE)]);
    let overridden = format!("{PASSWD_FILE}userdb {{\ndriver = passwd\noverride_fields = home=/v/%n\n}}\n");
    expect(&report((VIRTUAL_DOMAIN, &overridden), &root), &["Carried /v/ann/Maildir: mail of ann@"], &["Error"]);
    expect(&report((VIRTUAL_DOMAIN, PASSWD_FILE), &root), &["Error accounts: no mail was found"], &[]);
}

#[test]
fn recipients_that_no_table_of_the_import_has_are_named() {
    let postconf = format!("{VIRTUAL_DOMAIN}local_recipient_maps = hash:/etc/people\n");
    expect(&report((&postconf, ""), &root(&[])), &["NotCarried local_recipient_maps: mail for users that only"], &[]);
}

#[test]
fn encrypted_mail_is_left_to_imap_and_a_catch_all_needs_no_grant() {
    let table = "inline:{ @example.org=ann@example.org }";
    let postconf = format!("{VIRTUAL_DOMAIN}virtual_alias_maps = {table}\nsmtpd_sender_login_maps = {table}\n");
    let doveconf = format!("{PASSWD_FILE}plugin {{\nmail_crypt_global_public_key = </key.pem\n}}\n");
    let users = format!("ann@example.org:{HASH}::::/v/ann::\n");
    let root = root(&[("etc/users", &users), ("v/ann/Maildir/cur/1.h", "CRYPTED")]);

    let expected = [
        "NotCarried accounts: their mail is encrypted",
        "NotNeeded smtpd_sender_login_maps: ann@example.org has the catch-all",
    ];
    expect(&report((&postconf, &doveconf), &root), &expected, &["mail of ann@", "Error"]);
}
