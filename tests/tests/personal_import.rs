//! Sieve scripts, contacts and identities that an administrator imports without the user's password.

use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use tempfile::TempDir;
use tests::node::Node;
use tests::programs::{Program, require};

const ANN: &str = "ann@example.org";
const PASSWORD: &str = "first of all";
const EVENT: &str = "BEGIN:VCALENDAR\nVERSION:2.0\nBEGIN:VEVENT\nUID:0x2548\nDTSTART:20110622T053000Z\nEND:VEVENT\n\
                     END:VCALENDAR\n";
const SCRIPT: &str = r#"require ["fileinto", "mailbox", "variables"];
if header :matches "subject" "file *" { fileinto "${1}"; }
if header :matches "subject" "create *" { fileinto :create "${1}"; }
if allof (header :matches "subject" "exists *", mailboxexists "${1}") { fileinto "Archive"; }"#;

fn start() -> (TempDir, Node) {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(&directory.path().join("data")).unwrap();
    node.add_account(ANN, PASSWORD);
    (directory, node)
}

#[track_caller]
fn expect(node: &Node, arguments: &[&str], input: &str, code: i32, texts: &[&str]) {
    let output = node.cli_with_input(arguments, input);
    let said = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
    assert!(output.status.code() == Some(code) && texts.iter().all(|text| said.contains(text)), "{said}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn exported_users_need_no_password_and_a_dead_address_passes_no_door() {
    let (directory, node) = start();
    let users = "Email Address [Required],Password [Required]\nbo@example.org,****\ncy @example.org,****\n";
    expect(&node, &["account", "import", "-"], users, 1, &["1 created", "password-link", "one plain address"]);
    let users = "address,name\ndi@example.org,Di\n";
    expect(&node, &["account", "import", "-"], users, 1, &["0 created", "add --without-passwords"]);
    expect(&node, &["account", "import", "-", "--without-passwords"], users, 0, &["1 created"]);
    expect(&node, &["account", "add", "p@example.org,q@example.org", "--generate"], "", 1, &["one plain address"]);
    expect(&node, &["alias", "add", "smtp:al@example.org", ANN], "", 1, &["one plain address"]);

    // With CR line ends, a comment does not hide what follows it.
    let script = directory.path().join("old.sieve");
    fs::write(&script, "# comment\rnonsense;\r").unwrap();
    expect(&node, &["sieve", "check", script.to_str().unwrap()], "", 1, &["line 2"]);
}

#[test]
#[ignore = "needs python3"]
fn contacts_come_from_a_takeout_archive_and_from_readpst() {
    let (directory, node) = start();
    let card = |name: &str| format!("BEGIN:VCARD\nVERSION:3.0\nFN:{name}\nEMAIL:x@example.net\nEND:VCARD\n");
    for (name, text) in [
        ("Takeout/Kontakte/Alle Kontakte/Alle Kontakte.vcf", card("Bo") + &card("Eva")),
        ("Takeout/Kontakte/Chor/Chor.vcf", card("Bo")),
        ("Takeout/Kontakte/Verein/Verein.csv", "First Name,Last Name,Phone 1 - Value\nCy,Lee,123\n".to_owned()),
        ("Takeout/Drive/found.vcf", card("Stranger")),
        ("Takeout/YouTube/channel/channel.csv", "Name,Email\nA channel,c@example.net\n".to_owned()),
        ("pst/Outlook/Contacts/contacts", card("(null)")),
        ("pst/Outlook/Calendar/calendar", EVENT.to_owned()),
        ("pst/broken.vcf", "no card".to_owned()),
    ] {
        let path = directory.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    Program::new("python3", directory.path()).args(["-m", "zipfile", "-c", "t.zip", "Takeout"]).run().ok();
    Program::new("tar", directory.path()).args(["czf", "t.tgz", "Takeout"]).run().ok();
    let path = |name: &str| directory.path().join(name).to_str().unwrap().to_owned();
    let import = |kind, name, code, texts: &[&str]| expect(&node, &["import", kind, ANN, &path(name)], "", code, texts);

    import("contacts", "t.zip", 0, &["3 copied, 1 already present, 0 problems", "not read: 2"]);
    import("contacts", "Takeout", 0, &["0 copied, 4 already present, 0 problems"]);
    import("contacts", "Takeout/YouTube", 2, &["no contacts found"]);
    import("contacts", "t.tgz", 2, &["unpack it first"]);
    import("contacts", "pst", 1, &["broken.vcf: no contacts found", "1 copied"]);
    import("calendar", "pst", 0, &["1 copied"]);
    expect(&node, &["export", ANN, &path("out")], "", 0, &["0 problems"]);
    let exported = fs::read_to_string(path("out/mailnode-personal/contacts.vcf")).unwrap();
    assert!(exported.matches("BEGIN:VCARD").count() == 4 && !exported.contains("(null)"), "{exported}");
}

#[test]
fn scripts_that_move_with_the_mail_find_their_folders() {
    let (directory, node) = start();
    let home = directory.path().join("ann");
    for folder in ["", ".Work", ".Work.Proj", ".Spam", ".Spam.Old", ".B&APw-ro"] {
        let cur = home.join("Maildir").join(folder).join("cur");
        fs::create_dir_all(&cur).unwrap();
        fs::write(cur.join("1.h:2,S"), "Subject: old\n\nold\n").unwrap();
    }
    fs::create_dir(home.join("sieve")).unwrap();
    fs::write(home.join("sieve/roundcube.sieve"), SCRIPT).unwrap();
    fs::write(home.join("sieve/pipe.sieve"), "require \"vnd.dovecot.pipe\";").unwrap();
    std::os::unix::fs::symlink("/old/machine/sieve/roundcube.sieve", home.join(".dovecot.sieve")).unwrap();
    expect(&node, &["import", "maildir", ANN, home.join("Maildir").to_str().unwrap()], "", 0, &["6 copied"]);
    let import = ["import", "sieve", ANN, home.to_str().unwrap()];
    expect(&node, &import, "", 1, &["pipe.sieve: line 1", "1 copied, 0 already present, 1 problem"]);
    expect(&node, &import, "", 1, &["0 copied, 1 already present, 1 problem"]);
    fs::write(home.join("sieve/roundcube.sieve"), "discard;").unwrap();
    expect(&node, &import, "", 1, &["a different script of this name"]);

    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(ANN, PASSWORD).unwrap();
    imap.ok("CREATE Bin").unwrap();
    for (to, subject, folder) in [
        (ANN, "file INBOX.Work", "Work"),
        (ANN, "file INBOX/Work/Proj", "Work/Proj"),
        (ANN, "file Work.Proj", "Work/Proj"),
        (ANN, "file Spam", "Junk"),
        (ANN, "file INBOX.Spam.Old", "Junk/Old"),
        (ANN, "file B&APw-ro", "B&APw-ro"),
        (ANN, "file INBOX.Bin", "Bin"),
        (ANN, "create Spam", "Junk"),
        (ANN, "create INBOX.Work.New", "Work/New"),
        (ANN, "create INBOX.Lists.Rust", "Lists/Rust"),
        (ANN, "create example.com", "example.com"),
        (ANN, "create Work/example.com", "Work/example.com"),
        (ANN, "create INBOX/Sub", "INBOX/Sub"),
        (ANN, "exists INBOX.Work.Proj", "Archive"),
        (ANN, "exists INBOX.Gone", "INBOX"),
        (ANN, "file INBOX.Gone", "INBOX"),
        ("ann+spam@example.org", "sub-address", "INBOX"),
    ] {
        let message = format!("From: bo@example.net\r\nSubject: {subject}\r\n\r\nhello\r\n");
        smtp.deliver("bo@example.net", &[to], message.as_bytes()).unwrap().expect(250).unwrap();
        imap.ok(&format!("EXAMINE \"{folder}\"")).expect(subject);
        assert!(imap.ok("FETCH * BODY[HEADER]").expect(subject).text().contains(subject), "{subject}");
    }
    expect(&node, &["sieve", "errors", ANN], "", 0, &["roundcube", "\"INBOX.Gone\" does not exist"]);

    let global = home.join("after");
    fs::write(&global, "require \"fileinto\"; fileinto \"Spam\";").unwrap();
    expect(&node, &["sieve", "global", "set", "after", global.to_str().unwrap()], "", 0, &[]);
    node.add_account("new@example.org", PASSWORD);
    smtp.deliver("bo@example.net", &["new@example.org"], b"Subject: first\r\n\r\n").unwrap().expect(250).unwrap();
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login("new@example.org", PASSWORD).unwrap();
    assert_eq!(imap.ok("EXAMINE Junk").unwrap().exists(), Some(1));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn too_many_redirects_fail_one_rule_until_the_limit_is_raised() {
    let (directory, node) = start();
    node.add_account("ben@example.org", PASSWORD);
    // More than the limit of other actions.
    let redirects: String = (0..33).map(|number| format!("redirect \"ben+{number}@example.org\";\n")).collect();
    let file = directory.path().join("rules.sieve");
    fs::write(&file, format!("if header :is \"subject\" \"many\" {{\n{redirects}}} else {{ discard; }}")).unwrap();
    let (file, warning) = (file.to_str().unwrap(), "line 6, column 1: a script may redirect a message to at most 4");
    expect(&node, &["sieve", "check", file], "", 0, &[warning]);
    expect(&node, &["sieve", "global", "set", "unused", file], "", 0, &[warning]);
    expect(&node, &["import", "sieve", ANN, file], "", 0, &[warning, "1 copied"]);

    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(ANN, PASSWORD).unwrap();
    let mut kept_after = |subject: &str| {
        let message = format!("From: bo@example.net\r\nSubject: {subject}\r\n\r\nhello\r\n");
        smtp.deliver("bo@example.net", &[ANN], message.as_bytes()).unwrap().expect(250).unwrap();
        imap.ok("EXAMINE INBOX").unwrap().exists()
    };
    assert_eq!([kept_after("other"), kept_after("many")], [Some(0), Some(1)]);
    expect(&node, &["settings", "set", "sieve-redirects", "100"], "", 0, &[]);
    assert_eq!(kept_after("many"), Some(1));
}

#[test]
#[ignore = "needs curl"]
fn contacts_and_identities_are_imported_once() {
    require(&["curl"]);
    let (directory, node) = start();
    let curl = |path: &str, more: &[&str]| {
        let (user, url) = (format!("{ANN}:{PASSWORD}"), format!("https://{}{path}", node.address("https")));
        Program::new("curl", directory.path())
            .args(["-fsSkL", "--noproxy", "*", "-u", &user, &url])
            .args(more)
            .run()
            .ok()
    };
    let (import, table) = (["import", "contacts", ANN, "-"], "Name,Birthday\nBo,\nEva,1/2/1990\n");
    expect(&node, &import, table, 1, &["contact 2 (Eva)", "1/2/1990", "2 copied"]);
    expect(&node, &import, table, 0, &["0 copied, 2 already present"]);
    expect(&node, &import, "hello", 2, &["no contacts found"]);
    assert!(curl("/contacts.vcf", &[]).contains("FN:Eva"));

    let rows = json!([
        { "email": ANN, "name": "Ann", "signature": "<b>Ann</b>", "html_signature": 1, "organization": "Firm" },
        { "email": ANN, "name": "Ann", "signature": "-- \r\nAnn\r\nSales", "standard": 1,
          "reply-to": "Büro <desk@example.org>", "bcc": "a@example.net, b@example.net" },
        { "email": "boss@example.org" },
    ])
    .to_string();
    let import = ["import", "identities", ANN, "-"];
    expect(&node, &import, &rows, 1, &["2 copied", "\"organization\"", "(boss@example.org): the account may not"]);
    expect(&node, &import, &rows, 1, &["0 copied, 2 already present"]);
    expect(&node, &import, &rows.replace("Sales", "Other"), 1, &["0 copied", "a different identity"]);
    let session: Value = serde_json::from_str(&curl("/.well-known/jmap", &[])).unwrap();
    let using = ["core", "mail", "submission"].map(|name| format!("urn:ietf:params:jmap:{name}"));
    let call = json!(["Identity/get", { "accountId": session["primaryAccounts"][&using[1]] }, "0"]);
    let (request, api) = (json!({ "using": using, "methodCalls": [call] }), session["apiUrl"].as_str().unwrap());
    let response = curl(&api[api.find("/jmap").unwrap()..], &["--json", &request.to_string()]);
    let response: Value = serde_json::from_str(&response).unwrap();
    let list = response["methodResponses"][0][1]["list"].as_array().unwrap();
    let (own, others): (Vec<_>, Vec<_>) = list.iter().partition(|identity| identity["id"] == "own");
    assert_eq!(own[0]["textSignature"], "Ann\nSales");
    assert_eq!(own[0]["replyTo"], json!([{ "name": "Büro", "email": "desk@example.org" }]));
    assert_eq!(own[0]["bcc"][1]["email"], "b@example.net");
    assert_eq!((others.len(), &others[0]["htmlSignature"]), (1, &json!("<b>Ann</b>")));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_directory_takes_the_export_of_one_account_and_keeps_what_it_has() {
    let (directory, node) = start();
    let path = |name: &str| directory.path().join(name).to_str().unwrap().to_owned();
    let (out, anna) = (path("out"), "anna@example.org");
    fs::write(path("in.mbox"), "From a@example.net Thu Jan  1 00:00:00 2026\nSubject: one\n\ntext\n\n").unwrap();
    expect(&node, &["import", "mbox", ANN, &path("in.mbox")], "", 0, &["1 copied"]);
    expect(&node, &["export", ANN, &path("data")], "", 2, &["data directory"]);
    expect(&node, &["export", ANN, &out], "", 0, &["1 copied"]);
    let modes = ["out", "out/cur", "out/dovecot-uidlist"].map(|it| fs::metadata(path(it)).unwrap().permissions());
    assert_eq!(modes.map(|it| it.mode() & 0o777), [0o700, 0o700, 0o600]);

    node.add_account("bob@example.org", PASSWORD);
    for format in ["maildir", "mbox"] {
        expect(&node, &["export", "bob@example.org", &out, "--format", format], "", 2, &["another account", ANN]);
    }
    expect(&node, &["export", "bob@example.org", &format!("{out}/cur")], "", 2, &["another account", ANN]);
    expect(&node, &["account", "rename", ANN, anna], "", 0, &[]);
    expect(&node, &["export", anna, &out], "", 0, &["1 already present"]);
    expect(&node, &["account", "remove", anna, "--wait"], "", 0, &[]);
    expect(&node, &["undelete", anna], "", 0, &[]);
    expect(&node, &["export", anna, &out], "", 0, &["0 problems"]);

    fs::create_dir_all(path("out/.Gone/cur")).unwrap();
    let kept = ["out/cur/deleted", "out/.Gone/cur/moved"].map(path);
    kept.iter().for_each(|file| fs::write(file, "Subject: old\r\n\r\n").unwrap());
    expect(&node, &["export", anna, &out], "", 0, &["deleted", "moved", "an empty directory"]);
    assert!(kept.iter().all(|file| fs::exists(file).unwrap()));
    expect(&node, &["account", "remove", anna, "--wait"], "", 0, &[]);
    node.add_account(anna, PASSWORD);
    expect(&node, &["export", anna, &out], "", 2, &["another account"]);
}

#[test]
fn a_directory_with_mail_and_no_mark_takes_no_export() {
    let (directory, node) = start();
    let out = directory.path().join("out");
    fs::create_dir_all(out.join("cur")).unwrap();
    fs::write(out.join("cur/message"), "Subject: old\r\n\r\n").unwrap();
    expect(&node, &["export", ANN, out.to_str().unwrap()], "", 2, &["a new directory"]);
    assert_eq!([&out, &out.join("cur")].map(|path| fs::read_dir(path).unwrap().count()), [1, 1]);
}

#[test]
fn an_export_has_all_that_the_imports_read() {
    let (directory, node) = start();
    let path = |name: &str| directory.path().join(name).to_str().unwrap().to_owned();
    fs::write(path("rules.sieve"), SCRIPT).unwrap();
    expect(&node, &["import", "sieve", ANN, &path("rules.sieve")], "", 0, &["1 copied"]);
    expect(&node, &["import", "contacts", ANN, "-"], "Name,Birthday\nBo,\nEva,\n", 0, &["2 copied"]);
    let identity = json!({ "email": ANN, "name": "Ann", "signature": "Ann\nSales", "standard": 1,
                           "reply-to": "Büro <desk@example.org>" });
    expect(&node, &["import", "identities", ANN, "-"], &identity.to_string(), 0, &["1 copied"]);
    for format in ["maildir", "mbox"] {
        let (out, other) = (path(format), format!("{format}@example.org"));
        for _ in 0..if format == "maildir" { 2 } else { 1 } {
            expect(&node, &["export", ANN, &out, "--format", format], "", 0, &["contacts.vcf", "0 problems"]);
        }
        node.add_account(&other, PASSWORD);
        let file = |name: &str| format!("{out}/mailnode-personal/{name}");
        expect(&node, &["import", format, &other, &out], "", 0, &["0 problems"]);
        expect(&node, &["import", "sieve", &other, &file("sieve")], "", 0, &["1 copied"]);
        assert_eq!(fs::read_to_string(file("sieve/.dovecot.sieve")).unwrap().trim_end(), SCRIPT);
        expect(&node, &["import", "contacts", &other, &file("contacts.vcf")], "", 0, &["2 copied"]);
        expect(&node, &["import", "identities", ANN, &file("identities.json")], "", 0, &["0 copied, 1 already"]);
    }
}
