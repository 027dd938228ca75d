//! Plans for whole hosts. The files beside this one are output of Postfix 3.7 and Dovecot 2.3.

mod access;
mod layouts;
mod left_behind;
mod trust;
mod verdicts;

use super::*;
use std::collections::BTreeSet;
use std::fs;
use tempfile::TempDir;

const HASH: &str = "$6$saltsalt$bZdjxh3FJVrMAMaogK7mi.pjKovkrB4Lb8EDrlBaUBtNQfuEaXJFhIFp2VYt7TW366OApWqTj5oJWhT7nQRE9/";
/// RFC 8410 section 10.3.
const KEY: &str = "-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEINTuctv5E1hK1bbY8fdp+K06/nwoy/HU++CXqI9EdVhC\n\
                   -----END PRIVATE KEY-----\n";
const SYSTEM: (&str, &str) = (include_str!("system_users.postconf"), include_str!("system_users.doveconf"));
const VIRTUAL: (&str, &str) = (include_str!("virtual_users.postconf"), include_str!("virtual_users.doveconf"));

fn root(files: &[(&str, &str)]) -> TempDir {
    let root = tempfile::tempdir().unwrap();
    let usual = [("etc/postfix/master.cf", ""), ("etc/passwd", ""), ("etc/shadow", ""), ("etc/aliases", "")];
    for (path, text) in usual.iter().chain(files) {
        let path = root.path().join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    root
}

fn host((postconf, doveconf): (&str, &str), root: &TempDir) -> Host {
    let (postconf, dovecot) = (Postconf::parse(postconf, "").unwrap(), Block::parse(doveconf).unwrap());
    Host {
        postconf,
        dovecot,
        files: Files::below(root.path()),
        today: 20_000,
        postmap: None,
        doveadm: None,
        home: None,
    }
}

/// Lines as `Status place: text`, after checking that every parameter and block has one.
fn report(configuration: (&str, &str), root: &TempDir) -> String {
    let host = host(configuration, root);
    let lines = plan(&host, &BTreeSet::new()).preview().lines;
    let blocks = host.dovecot.blocks.iter().filter(|block| block.kind != "plugin").map(Block::place);
    for place in host.postconf.names().map(str::to_owned).chain(blocks) {
        assert!(lines.iter().any(|line| line.place == place), "{place} has no line");
    }
    let lines: Vec<_> = lines.iter().map(|line| format!("{:?} {}: {}", line.status, line.place, line.text)).collect();
    lines.join("\n")
}

#[track_caller]
fn expect(report: &str, beginnings: &[&str], absent: &[&str]) {
    for beginning in beginnings {
        assert!(report.lines().any(|line| line.starts_with(*beginning)), "{beginning} is missing in:\n{report}");
    }
    for text in absent {
        assert!(!report.contains(*text), "{text} is in:\n{report}");
    }
}

fn system_users() -> TempDir {
    let passwd = "root:x:0:0::/root:/bin/sh\nann:x:1000:1000:Ann,,,:/home/ann:/bin/sh\n\
                  bob:x:1001:1001::/home/bob:/bin/sh\nvmail:x:5000:5000::/var/vmail:/bin/false\n";
    let shadow = format!("root:{HASH}:19000::::::\nann:{HASH}:19000::::::\nbob:!{HASH}:19000::::::\nvmail:!:1::::::\n");
    root(&[
        ("etc/passwd", passwd),
        ("etc/shadow", shadow.as_str()),
        ("etc/aliases", "postmaster: root\nbin: root\nnull: /dev/null\nrt: \"|/bin/rt\"\nstaff: ann, bob@localhost\n"),
        ("home/ann/Maildir/cur/1.h:2,S", "Subject: old\n\nold\n"),
        ("home/ann/.forward", "\\ann, Ann@example.net\n"),
        ("home/bob/.forward", "\"|/usr/bin/procmail -f-\"\n"),
        ("var/mail/bob", "From a Thu Jan  1 00:00:00 2026\n\nold\n"),
    ])
}

#[test]
fn system_users_at_localhost_localdomain() {
    let expected = [
        "Carried myorigin: default-domain localhost.localdomain",
        "Carried /etc/passwd:2: account ann@localhost.localdomain",
        "Carried /etc/passwd:3: account bob@localhost.localdomain, disabled",
        "NotCarried /etc/passwd:4: vmail",
        "Carried /home/ann/Maildir: mail of ann@",
        "Carried /var/mail/bob: mail of bob@",
        "Carried /home/ann/.forward: forwarding of ann@localhost.localdomain to Ann@example.net, with a copy",
        "NotCarried /home/bob/.forward:1:",
        "NotNeeded /etc/aliases:1: postmaster@localhost.localdomain goes to the oldest administrator",
        "Carried /etc/aliases:2: alias bin@localhost.localdomain to postmaster@localhost.localdomain",
        "Carried /etc/aliases:3: route null@localhost.localdomain=discard",
        "NotCarried /etc/aliases:4:",
        "Carried /etc/aliases:5: alias staff@localhost.localdomain to ann@localhost.localdomain \
         bob@localhost.localdomain",
        "Carried mynetworks: trusted-network 127.0.0.0/8",
        "Carried smtpd_sasl_auth_enable: smtp-auth true",
        "NotCarried inet_protocols: a node uses both",
    ];
    expect(&report(SYSTEM, &system_users()), &expected, &["Error", "account root", "$6$", "Maildir/: mail"]);
}

#[test]
fn what_postfix_did_not_do_is_not_begun() {
    let postconf = "myhostname = mx.example.org\nmyorigin = example.org\nmydestination = example.org, localhost\n\
                    mynetworks = 10.0.0.0/8\n\
                    smtpd_recipient_restrictions = permit_sasl_authenticated, reject_unauth_destination\n\
                    virtual_alias_maps = inline:{ bob@localhost=a@example.net, info=bob, info@example.org=ann, \
                    @example.org=root }\n\
                    transport_maps = inline:{ info@example.org=discard:, .example.net=discard:, a.example.net=: }\n";
    let root = system_users();
    let open_to_all = std::os::unix::fs::PermissionsExt::from_mode(0o666);
    fs::set_permissions(root.path().join("home/ann/.forward"), open_to_all).unwrap();
    let expected = [
        "Carried virtual_alias_maps: alias info@example.org to ann@example.org",
        "Carried virtual_alias_maps: catch-all of example.org to postmaster@example.org",
        "NotCarried virtual_alias_maps: bob@localhost means",
        "NotNeeded transport_maps: route info@example.org=discard",
        "NotCarried transport_maps: a.example.net follows a wider route",
        "NotCarried /home/ann/.forward: everybody",
    ];
    expect(&report((postconf, SYSTEM.1), &root), &expected, &["trusted-network", "forwarding of"]);
}

#[test]
fn users_in_sql_keep_their_addresses_and_none_is_skipped_silently() {
    let postconf = "myhostname = mx.example.org\nmyorigin = example.org\nvirtual_mailbox_domains = example.org\n";
    let dovecot = Block::parse("mail_location = maildir:/v/%d/%n\npassdb {\ndriver = sql\n}\n").unwrap();
    let passwd = "ann:x:1000:1000::/home/ann:/bin/sh\n";
    let root = root(&[("etc/passwd", passwd), ("var/mail/ann", "From a\n"), ("v/example.org/ann/cur/1.h", "\n")]);
    let postconf = Postconf::parse(postconf, "").unwrap();
    let host = Host {
        postconf,
        dovecot,
        files: Files::below(root.path()),
        today: 20_000,
        postmap: None,
        doveadm: None,
        home: None,
    };
    let lines = plan(&host, &BTreeSet::from(["ann@example.org", "cy@example.net"].map(str::to_owned))).preview().lines;
    let places = ["/v/example.org/ann", "/var/mail/ann", "/etc/passwd:1", "cy@example.net"];
    let statuses = places.map(|place| lines.iter().find(|line| line.place == place).map(|line| line.status));
    assert_eq!(statuses, [Some(Status::Carried), None, Some(Status::NotCarried), Some(Status::NotCarried)]);
}

#[test]
fn dovecot_2_4_gives_the_same_mail() {
    let doveconf = "dovecot_config_version = 2.4.1\nmail_driver = maildir\nmail_path = %{home}/Maildir\n\
                    protocols {\n  imap = yes\n}\npassdb pam {\n}\nuserdb passwd {\n}\n\
                    mail_plugins {\n  quota = yes\n}\nquota \"User quota\" {\n  storage_size = 1M\n}\n";
    let expected = [
        "Carried /etc/passwd:3: account bob@localhost.localdomain, disabled",
        "Carried /home/ann/Maildir: mail of ann@",
        "Carried dovecot quota: quota of default: 1 MiB",
    ];
    expect(&report((SYSTEM.0, doveconf), &system_users()), &expected, &["Error"]);
}

#[test]
fn no_system_user_is_created_without_the_shadow_file() {
    let root = system_users();
    fs::remove_file(root.path().join("etc/shadow")).unwrap();
    expect(&report(SYSTEM, &root), &["Error /etc/shadow: cannot be read"], &["account ann"]);
}

#[test]
fn bcc_maps_copy_in_their_own_direction() {
    let postconf = format!(
        "{}sender_bcc_maps = inline:{{ ann@example.org=ann+sent@example.org, @example.org=out@example.com }}\n\
         recipient_bcc_maps = inline:{{ @example.org=in@example.com }}\n",
        VIRTUAL.0
    );
    let expected = [
        "Carried always_bcc: route archive:*=archive@example.com",
        "Carried sender_bcc_maps: route archive-from:ann@example.org=ann+sent@example.org",
        "Carried recipient_bcc_maps: route archive-to:example.org=in@example.com",
    ];
    let report = report((postconf.as_str(), VIRTUAL.1), &root(&[]));
    expect(&report, &expected, &["archive:ann", "archive:example.org", "route archive-from:example.org"]);
    let remarks = Vec::from_iter(report.lines().filter(|line| line.contains("an entry of their own")));
    assert!(
        matches!(remarks.as_slice(), [line] if line.starts_with("Unsafe") && line.contains("out@example.com")),
        "{report}"
    );
}

#[test]
fn virtual_users_with_routes_and_keys() {
    let virtuals = "example.net anything\n@example.net @example.org\n@example.org ann@example.org\n\
                    ann@example.org ann@example.org\nbob@example.org bob@example.org, b@example.com\nann.lee ann\n";
    let transport = "example.org lmtp:unix:private/dovecot-lmtp\n.partner.example smtp:[10.0.0.9]\n\
                     mx.example smtp:hub.example\nnews@lists.example.org lmtp:[127.0.0.1]:8024\nrt.example rt:\n";
    let root = root(&[
        ("etc/postfix/master.cf", "rt unix - n n - - pipe\n  user=rt argv=/bin/rt\n"),
        ("etc/postfix/virtual", virtuals),
        ("etc/postfix/virtual.pcre", "/^x-.*@example.org$/ ann\n"),
        ("etc/postfix/transport", transport),
        ("etc/postfix/sasl", "[relay.example.net]:587 me:hidden-1\nother.example.net me:hidden-2\nold me:hidden-3\n"),
        ("etc/postfix/header_checks", "/^Received:.*with ESMTPSA/ IGNORE\n/^Subject: x/ REJECT\n"),
        ("etc/aliases", "ann: root\n"),
        ("etc/dovecot/users", "ann@example.org:hidden-4::::::userdb_quota_rule=*:bytes=5M\nbob:hidden-5\n"),
        ("etc/dovecot/denied", "bob\n"),
        ("etc/opendkim.conf", "KeyTable refile:/etc/keys\n"),
        ("etc/keys", "a example.org:mail:/etc/a.key\nb example.net:mail:/etc/lost.key\n"),
        ("etc/a.key", KEY),
        ("var/vmail/example.org/ann/Maildir/cur/1.h", "\n"),
        ("var/vmail/example.org/ann/sieve/a.sieve", "keep;"),
    ]);
    let expected = [
        "Carried /etc/dovecot/users:1: quota of ann@example.org: 5 MiB",
        "Carried /etc/dovecot/users:2: account bob@example.org, disabled",
        "Carried /var/vmail/example.org/ann/Maildir: mail of ann@example.org",
        "Carried /var/vmail/example.org/ann/sieve: Sieve scripts of ann@example.org",
        "Carried /etc/postfix/virtual:2: domain example.net as an alias of example.org",
        "Carried /etc/postfix/virtual:3: catch-all of example.org to ann@example.org",
        "NotNeeded /etc/postfix/virtual:4: ann@example.org leads to itself",
        "Carried /etc/postfix/virtual:5: forwarding of bob@example.org to b@example.com, with a copy",
        "Carried /etc/postfix/virtual:6: alias ann.lee@example.org to ann@example.org",
        "NotNeeded /etc/aliases:1:",
        "NotCarried virtual_alias_maps: /etc/postfix/sql.cf is in SQL",
        "NotCarried /etc/postfix/virtual.pcre:1:",
        "NotNeeded /etc/postfix/transport:1:",
        "Carried /etc/postfix/transport:2: route *.partner.example=10.0.0.9:25",
        "NotCarried /etc/postfix/transport:3: hub.example without brackets",
        "Carried /etc/postfix/transport:4: route relay:news@lists.example.org=lmtp:127.0.0.1:8024",
        "NotCarried /etc/postfix/transport:5: rt.example: mailnode runs no commands",
        "Carried relay_recipient_maps: route relay:joe@backup.example=relay.example.net:587",
        "Carried /etc/postfix/sasl:1: relay-login for relay.example.net:587",
        "Carried /etc/postfix/sasl:2: route-login other.example.net:587=(secret)",
        "NotCarried /etc/postfix/sasl:3:",
        "Carried sender_dependent_relayhost_maps: route from:example.net=other.example.net:587",
        "Carried always_bcc: route archive:*=archive@example.com",
        "Carried smtpd_sender_login_maps: ann@example.org may send as shop@example.org",
        "Carried smtpd_sender_restrictions: route from:*.spam.example=reject",
        "Carried smtpd_sender_restrictions: route from:good@spam.example=accept",
        "Carried smtpd_recipient_restrictions: dnsbl zen.spamhaus.org",
        "Unsafe smtpd_recipient_restrictions: check_policy_service",
        "Carried /etc/postfix/header_checks:1: route from:*=hide-client",
        "Unsafe /etc/postfix/header_checks:2:",
        "Carried mynetworks: trusted-network 192.168.1.0/24",
        "NotCarried mynetworks: 203.0.113.0/24 is public",
        "NotCarried mynetworks: 10.0.0.0/7 is public",
        "Carried maximal_queue_lifetime: queue-expiry 2d",
        "Carried smtpd_milters: milter optional:localhost:11332",
        "Carried /etc/keys:1: DKIM key mail of example.org",
        "Error /etc/lost.key: cannot be read",
        "NotNeeded swap_bangpath:",
    ];
    let absent =
        ["hidden", "trial.example", "optional:localhost:8891", "relay:lists.", "relay:backup.", "route example.org"];
    expect(&report(VIRTUAL, &root), &expected, &absent);
}
