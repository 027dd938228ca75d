//! Dovecot's ways to log in: tokens, a master user, and no password at all. Lists of accounts, and shared folders.

use super::*;
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use ring::hmac;
use serde_json::json;
use tests::dovecot::served;

const MAILDIR: &str = "maildir:~/Maildir";
const BOB: &str = "bob@example.org";
const KEY: &[u8] = b"the key that signs access tokens";

/// A JSON Web Token for `ann` that is valid for so many more seconds.
fn token(seconds: i64) -> String {
    let now = chrono::Utc::now().timestamp();
    let claims = json!({"sub": "ann", "iat": now - 7200, "nbf": now - 7200, "exp": now + seconds});
    let signed =
        [json!({"alg": "HS256", "typ": "JWT"}), claims].map(|it| URL_SAFE_NO_PAD.encode(it.to_string())).join(".");
    let signature = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, KEY), signed.as_bytes());
    format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
}

fn with_tokens(mechanisms: &str) -> Dovecot {
    let settings = format!(
        "auth_mechanisms = {mechanisms}\n\
         passdb {{\ndriver = oauth2\nmechanisms = xoauth2 oauthbearer\nargs = $DIRECTORY/oauth2\n}}"
    );
    let oauth2 = "introspection_mode = local\nusername_attribute = sub\n\
                  local_validation_key_dict = fs:posix:prefix=$DIRECTORY/keys/\n";
    Dovecot::start_with(
        MAILDIR,
        &settings,
        &[("oauth2", oauth2), ("keys/default/HS256/default", &STANDARD.encode(KEY))],
    )
}

fn with_master_user() -> Dovecot {
    let settings = "passdb {\ndriver = passwd-file\nmaster = yes\nargs = $DIRECTORY/masters\n}";
    Dovecot::start_with(MAILDIR, settings, &[("masters", "admin:{PLAIN}opens all\n")])
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_token_logs_in_by_either_mechanism_until_it_expires() {
    let (to, mail) = (Destination::start(&[ANN, BOB]), real_mail(0));
    for (mechanisms, address) in [("plain xoauth2", ANN), ("plain oauthbearer", BOB)] {
        let dovecot = with_tokens(mechanisms);
        dovecot.fill("ann", &FOLDERS, &mail[..9]);
        let import = |token: &str, code| {
            to.import_from(
                &dovecot,
                &["imap", address, "--user", "ann", "--token-file", &to.file("token", token)],
                code,
            )
        };
        import(&token(3600), 0);
        assert_eq!(dovecot.assert_same("ann", &mut to.log_in(address)), 9);
        let expired = token(-3600);
        let (_, said) = import(&expired, 2);
        assert!(said.contains("login as ann failed: NO [AUTHENTICATIONFAILED]") && !said.contains(&expired), "{said}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn no_password_is_sent_against_logindisabled() {
    let dovecot = with_tokens("xoauth2");
    let to = Destination::start(&[ANN]);
    let import = ["imap", ANN, "--user", "ann", "--password-file", &to.file("password", PASSWORD)];
    for more in [&[][..], &["--master-user", "admin"]] {
        let (_, said) = to.import_from(&dovecot, &[&import, more].concat(), 2);
        assert!(said.contains("(LOGINDISABLED), so none was sent; use --token-file"), "{said}");
    }
    to.file("token", &token(3600));
    to.import_from(
        &dovecot,
        &["imap-accounts", &to.file("list", &format!("address,user,token_file\n{ANN},ann,token"))],
        0,
    );
}

#[test]
#[ignore = "needs Dovecot"]
fn a_master_user_imports_a_list_and_bad_rows_spoil_no_other() {
    let dovecot = with_master_user();
    let (to, mail) = (Destination::start(&[ANN, BOB]), real_mail(20));
    dovecot.fill("ann", &FOLDERS, &mail[5..]);
    dovecot.fill(BOB, &FOLDERS, &mail[..5]);
    let list = to.file("list", &format!("Address;User;Room\n{ANN};ann;1\nnobody@example.org;;\n{BOB};;2\n{ANN};x;"));
    let import = ["imap-accounts", &list, "--master-user", "admin", "--password-file", &to.file("master", "opens all")];
    let (rows, _) = to.import_from(&dovecot, &[&import[..], &["--dry-run"]].concat(), 1);
    assert_eq!(rows[2]["folders"].as_array().unwrap().len(), FOLDERS.len(), "{rows}");

    let (rows, said) = to.import_from(&dovecot, &import, 1);
    let brief = |row: &Value| json!([row["line"], row["copied"], row["error"].is_string()]);
    let expected = json!([[2, mail.len() - 5, false], [3, 0, true], [4, 5, false], [5, 0, true]]);
    assert_eq!(rows.as_array().unwrap().iter().map(brief).collect::<Value>(), expected, "{said}");
    for text in ["[4/4] ", "bob@example.org: Sent: 1 of 1", "\"Room\"", "line 2 has the same address"] {
        assert!(said.contains(text), "{text}: {said}");
    }
    dovecot.assert_same("ann", &mut to.log_in(ANN));
    dovecot.assert_same(BOB, &mut to.log_in(BOB));

    let list = to.file("list", &format!("address, password\n{BOB}, {PASSWORD}"));
    assert_eq!(to.import_from(&dovecot, &["imap-accounts", &list], 0).0[0]["already_there"], 5);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_list_ends_when_no_login_succeeds() {
    let dovecot = Dovecot::start(MAILDIR, "");
    let addresses: Vec<String> = (0..11).map(|number| format!("user{number}@example.org")).collect();
    let to = Destination::start(&addresses.iter().map(String::as_str).collect::<Vec<_>>());
    let (list, token) = (to.file("list", &format!("address\n{}", addresses.join("\n"))), to.file("token", "a.b"));
    let (rows, said) = to.import_from(&dovecot, &["imap-accounts", &list, "--token-file", &token, "--jobs", "1"], 1);
    assert_eq!(said.matches("so the token was not sent").count(), 10, "{said}");
    assert_eq!(rows[10]["error"], "not tried, because the first 10 logins failed");
}

#[test]
#[ignore = "needs Dovecot"]
fn folders_of_others_are_left_out_unless_they_are_named() {
    let settings = "mail_plugins = acl\nprotocol imap {\nmail_plugins = acl imap_acl\n}\n\
        plugin {\nacl = vfile\nacl_shared_dict = file:$DIRECTORY/shares\n}\n\
        namespace {\ntype = shared\nseparator = /\nprefix = Other Users/%%u/\nlist = children\n\
        location = maildir:%%h/Maildir\nsubscriptions = no\n}\n\
        namespace {\ntype = public\nseparator = /\nprefix = Public/\n\
        location = maildir:$DIRECTORY/public\nsubscriptions = no\n}";
    let public = [("public/.News/dovecot-acl", "anyone lrs\n"), ("public/.News/cur/1.host:2,", "Subject: a\n\nb\n")];
    let dovecot = Dovecot::start_with(MAILDIR, settings, &public);
    let (to, mail) = (Destination::start(&[ANN]), real_mail(0));
    dovecot.fill("ann", &["INBOX", "Public relations"], &mail[..2]);
    dovecot.fill("bob", &["Bobs"], &mail[2..3]);
    dovecot.log_in("bob").ok("SETACL Bobs ann lrs").unwrap();
    let folders = || Vec::from_iter(served(&mut to.log_in(ANN)).into_keys());

    let list = to.file("list", &format!("address,user,password\n{ANN},ann,{PASSWORD}"));
    let (_, said) = to.import_from(&dovecot, &["imap-accounts", &list], 0);
    assert_eq!(folders(), ["INBOX", "Public relations"]);
    for folder in ["Other Users/bob/Bobs", "Public/News"] {
        assert!(said.contains(&format!("left out: {folder}: it is shared or another user's")), "{said}");
    }

    let import = ["imap", ANN, "--user", "ann", "--password-file", &to.file("password", PASSWORD)];
    let (report, said) = to.import_from(&dovecot, &[&import[..], &["--include", "Public"]].concat(), 0);
    assert_eq!([&report["copied"], &report["already_there"], &report["left_out_count"]], [1, 2, 1], "{said}");
    assert_eq!(folders(), ["INBOX", "Public relations", "Public/News"]);
}

#[test]
#[ignore = "needs Dovecot"]
fn a_folder_keeps_its_place_when_the_source_gains_others() {
    let dovecot = Dovecot::start(MAILDIR, "");
    let (to, mail) = (Destination::start(&[ANN]), real_mail(0));
    let import = ["imap", ANN, "--user", "ann", "--password-file", &to.file("password", PASSWORD)];
    dovecot.fill("ann", &["INBOX/Bills", "INBOX/Sent Messages"], &mail[..2]);
    to.import_from(&dovecot, &import, 0);

    // By these alone, INBOX is no prefix, and another folder is the sent one.
    dovecot.fill("ann", &["Sent"], &mail[2..3]);
    let (report, said) = to.import_from(&dovecot, &import, 0);
    assert_eq!([&report["copied"], &report["already_there"]], [1, 2], "{said}");
    assert_eq!(Vec::from_iter(served(&mut to.log_in(ANN)).into_keys()), ["Bills", "Sent"]);
}

#[test]
#[ignore = "needs Dovecot"]
fn below_an_inbox_prefix_a_folder_is_excluded_by_any_of_its_names() {
    let settings = "namespace inbox {\nprefix = INBOX.\nseparator = .\n}\n\
        namespace {\ntype = public\nseparator = .\nprefix = Public.\n\
        location = maildir:$DIRECTORY/public\nsubscriptions = no\n}";
    let public = [("public/.News/cur/1.host:2,", "Subject: a\n\nb\n")];
    let dovecot = Dovecot::start_with(MAILDIR, settings, &public);
    let (to, mail) = (Destination::start(&[ANN]), real_mail(0));
    let folders =
        ["A.Old", "B.Old", "C", "D", "B&APw-ro", "Cats", "Sent Items", "Public"].map(|name| format!("INBOX.{name}"));
    dovecot.fill("ann", &folders.each_ref().map(String::as_str), &mail[..folders.len()]);

    let password = to.file("password", PASSWORD);
    let mut import = vec!["imap", ANN, "--user", "ann", "--password-file", &password];
    for name in ["INBOX.A", "B.Old", "c", "INBOX/D", "INBOX.B&APw-ro", "Public"] {
        import.extend(["--exclude", name]);
    }
    let (report, said) = to.import_from(&dovecot, &import, 0);
    assert_eq!([&report["copied"], &report["left_out_count"]], [3, 6], "{said}");
    assert!(said.contains("note: INBOX: all folders") && !said.contains("names no folder"), "{said}");
    assert!(!said.contains("is named Cats"), "{said}");
}

#[test]
#[ignore = "needs Dovecot"]
fn a_user_whom_the_server_has_disabled_is_not_taken_for_an_outage() {
    // As an SQL query with `active = 1` does, this finds no such user.
    let settings = "passdb {\ndriver = passwd-file\nmaster = yes\nargs = $DIRECTORY/masters\n}\n\
                    userdb {\ndriver = passwd-file\nargs = $DIRECTORY/users\nresult_failure = return-fail\n\
                    result_success = continue\n}";
    let files = [("masters", "admin:{PLAIN}opens all\n"), ("users", "ann:::::::\n")];
    let dovecot = Dovecot::start_with(MAILDIR, settings, &files);
    let to = Destination::start(&[ANN, BOB]);
    let (list, secret) = (to.file("list", &format!("address,user\n{ANN},ann\n{BOB},bob")), to.file("m", "opens all"));
    let import = ["imap-accounts", &list, "--master-user", "admin", "--password-file", &secret, "--jobs", "1"];

    let (rows, said) = to.import_from(&dovecot, &import, 1);
    assert!(rows[0]["error"].is_null() && rows[1]["error"].as_str().unwrap().contains("for bob failed"), "{said}");
    assert_eq!(said.matches("reconnecting in").count(), 1, "{said}");
}
