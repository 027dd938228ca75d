//! What is said about parameters, restrictions and Dovecot's settings.

use super::{KEY, expect, report, root};

fn lines(postconf: &str, doveconf: &str, files: &[(&str, &str)]) -> String {
    let usual = "myhostname = mx.example.org\nmyorigin = example.org\nmydestination = example.org\n";
    report((&format!("{usual}{postconf}"), doveconf), &root(files))
}

#[test]
fn a_rule_is_for_a_name_and_a_value() {
    let postconf = "smtpd_tls_req_ccert = yes\nsmtpd_tls_auth_only = no\nbiff = no\nlocal_recipient_maps =\n";
    let doveconf = "auth_mechanisms = plain cram-md5\nssl = required\nprotocol imap {\nimap_max_line_length = 1\n}\n";
    let master = "submission inet n - y - - smtpd\n -o smtpd_tls_security_level=encrypt -o mynetworks=10.0.0.0/8\n \
                  -o smtpd_sasl_auth_enable=yes\n \
                  -o smtpd_client_restrictions=check_sasl_access,hash:/b,permit_sasl_authenticated,reject\n";
    let expected = [
        "Unsafe smtpd_tls_req_ccert:",
        "NotCarried smtpd_tls_auth_only:",
        "NotNeeded biff:",
        "NotCarried local_recipient_maps:",
        "NotCarried dovecot auth_mechanisms: clients set to CRAM-MD5",
        "NotNeeded dovecot ssl:",
        "Unsafe dovecot protocol imap imap_max_line_length:",
        "NotCarried /etc/postfix/master.cf:1: mynetworks:",
        "Unsafe /etc/postfix/master.cf:1: check_sasl_access hash:/b:",
        "NotCarried smtpd_sender_login_maps: a login could use any sender",
    ];
    let report = lines(postconf, doveconf, &[("etc/postfix/master.cf", master)]);
    expect(&report, &expected, &[":1: reject", ":1: smtpd_tls_security_level"]);
}

#[test]
fn a_demand_for_tls_follows_the_next_hop() {
    let maps = "smtp_tls_policy_maps = inline:{ bank.example=secure, .old.example=may, [relay.example]:587=verify }\n";
    let expected = [
        "Carried smtp_tls_security_level: route tls:*=encrypted",
        "Carried smtp_tls_policy_maps: route tls:bank.example=verified",
        "Unsafe smtp_tls_policy_maps: bank.example: the certificate must name the MX host",
        "Carried smtp_tls_policy_maps: route tls:*.old.example=optional",
    ];
    expect(&lines(&format!("{maps}smtp_tls_security_level = encrypt\n"), "", &[]), &expected, &[]);

    let relay = "relayhost = [relay.example]:587\ntransport_maps = inline:{ lan.example=smtp:[10.0.0.9] }\n";
    let expected = [
        "Carried smtp_tls_policy_maps: route tls:*=verified",
        "Carried smtp_tls_security_level: route tls:lan.example=optional",
    ];
    expect(&lines(&format!("{maps}{relay}"), "", &[]), &expected, &["tls:bank.example"]);
}

#[test]
fn an_access_table_counts_where_it_is_in_its_list() {
    let postconf = "smtpd_sender_restrictions = check_sender_access inline:{ kid@example.org=REJECT, \
                    partner.example=OK }, permit_sasl_authenticated, \
                    check_sender_access inline:{ example.org=REJECT }, reject_rbl_client list.example\n\
                    virtual_alias_maps = inline:{ all@example.org=a@example.net }\n\
                    smtpd_recipient_restrictions = check_recipient_access inline:{ burnt@example.org=REJECT }, \
                    permit_sasl_authenticated, check_recipient_access inline:{ all@example.org=REJECT }\n";
    let expected = [
        "Unsafe smtpd_sender_restrictions: kid@example.org can send again",
        "NotCarried smtpd_sender_restrictions: partner.example no longer overrides DNS lists",
        "Carried smtpd_recipient_restrictions: route burnt@example.org=reject",
        "Unsafe smtpd_recipient_restrictions: all@example.org was refused only to strangers",
    ];
    expect(&lines(postconf, "", &[]), &expected, &[": example.org can send", "route all@"]);
}

#[test]
fn opendkim_and_opendmarc_are_known_by_their_last_socket() {
    let opendkim =
        "Socket local:/run/o.sock\nDomain example.org\nSelector s\nKeyFile /k\nSocket inet:12301@localhost\n";
    let files = [("etc/opendkim.conf", opendkim), ("etc/opendmarc.conf", "Socket inet:54321@localhost\n"), ("k", KEY)];
    let report = lines("smtpd_milters = inet:localhost:12301, inet:localhost:54321\n", "", &files);
    let expected =
        ["Carried /etc/opendkim.conf: DKIM key s", "NotNeeded smtpd_milters: inet:localhost:54321 is OpenDMARC"];
    expect(&report, &expected, &["Carried smtpd_milters"]);
}

#[test]
fn the_inbox_namespace_is_read_and_an_idle_quota_is_not() {
    let doveconf = "namespace inbox {\nprefix = INBOX.\nseparator = .\nmailbox Bin {\nautoexpunge = 30 days\n\
                    special_use = \\Trash\n}\nmailbox Lists.News {\nautoexpunge = 2 weeks\n}\n}\n\
                    plugin {\nquota_rule = *:storage=1M\n}\n";
    let expected = [
        "NotCarried dovecot namespace inbox: folder names change",
        "Carried dovecot namespace inbox mailbox Bin: folder-retention \\Trash=30d",
        "Carried dovecot namespace inbox mailbox Lists.News: folder-retention Lists/News=14d",
        "NotNeeded dovecot quota: it was never enforced",
    ];
    expect(&lines("", doveconf, &[]), &expected, &["quota of default"]);

    let enforced = format!("{doveconf}protocol lmtp {{\nmail_plugins = \" sieve quota\"\n}}\n");
    expect(&lines("", &enforced, &[]), &["Carried dovecot quota: quota of default"], &[]);
}
