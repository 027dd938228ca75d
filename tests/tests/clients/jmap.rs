//! JMAP by curl: what IMAP brought is read, changed and moved, and IMAP sees it.

use super::world::{PASSWORD, USER, World, listing};
use serde_json::{Value, json};
use tests::cluster::{PATIENCE, wait_until};
use tests::programs::Program;

pub fn curl(world: &World, path: &str) -> Program {
    anonymous(world, path).args(["--user", &format!("{USER}:{PASSWORD}")])
}

/// Without a login.
pub fn anonymous(world: &World, path: &str) -> Program {
    let (url, certificate) = (format!("https://localhost:{}{path}", world.port("https")), world.certificate());
    let options = ["-sS", "--fail-with-body", "--max-time", "60", "--cacert", certificate.to_str().unwrap(), &url];
    world.program("curl").args(options)
}

pub fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// The responses to calls, without the errors that none of them may be.
pub fn ask(world: &World, http: &str, calls: Value) -> Vec<Value> {
    ask_as(world, ["--user", &format!("{USER}:{PASSWORD}")], http, calls)
}

/// The same with the credentials that these arguments of curl are.
pub fn ask_as(world: &World, credentials: [&str; 2], http: &str, calls: Value) -> Vec<Value> {
    let using = ["core", "mail", "submission"].map(|name| format!("urn:ietf:params:jmap:{name}"));
    let file = world.write("request", json!({ "using": using, "methodCalls": calls }).to_string());
    let data = format!("@{}", file.display());
    let sent = anonymous(world, "/jmap/api").args(credentials);
    let sent = sent.args([http, "-H", "Content-Type: application/json", "--data-binary", &data]);
    let responses = parse(&sent.run().ok())["methodResponses"].as_array().unwrap().clone();
    assert!(responses.iter().all(|response| response[0] != "error"), "{responses:?}");
    responses.into_iter().map(|response| response[1].clone()).collect()
}

#[test]
#[ignore = "needs curl and python3"]
fn jmap_and_imap_show_one_account() {
    let world = World::start(&["curl"]);
    let message = |subject: &str| format!("From: <bob@example.net>\r\nSubject: {subject}\r\n\r\n{subject} text\r\n");
    let mut imap = world.imap();
    for subject in ["one", "two", "three"] {
        imap.append("INBOX", "", message(subject).as_bytes()).unwrap();
    }
    let session = parse(&curl(&world, "/.well-known/jmap").args(["-L"]).run().ok());
    let account = session["primaryAccounts"]["urn:ietf:params:jmap:mail"].clone();
    assert_eq!(session["username"], USER);

    let ids = json!({ "resultOf": "q", "name": "Email/query", "path": "/ids" });
    let answers = ask(
        &world,
        "--http2",
        json!([
            ["Mailbox/get", { "accountId": account, "ids": null }, "m"],
            ["Email/query", { "accountId": account, "filter": { "text": "text" } }, "q"],
            ["Email/get", { "accountId": account, "#ids": ids, "properties": ["subject", "blobId", "preview"] }, "e"],
        ]),
    );
    let mailbox = |role: &str| {
        let all = answers[0]["list"].as_array().unwrap();
        all.iter().find(|mailbox| mailbox["role"] == role).unwrap()["id"].as_str().unwrap().to_owned()
    };
    let emails = answers[2]["list"].as_array().unwrap();
    let email = |subject: &str| emails.iter().find(|email| email["subject"] == subject).unwrap().clone();
    assert_eq!((emails.len(), &email("two")["preview"]), (3, &json!("two text")));
    let download = session["downloadUrl"].as_str().unwrap().replace("{accountId}", account.as_str().unwrap());
    let blob = email("one")["blobId"].as_str().unwrap().to_owned();
    let path = download
        .split_once("/jmap/")
        .unwrap()
        .1
        .replace("{blobId}", &blob)
        .replace("{name}", "a")
        .replace("{type}", "text/plain");
    assert_eq!(curl(&world, &format!("/jmap/{path}")).run().ok(), message("one"));

    let id = |subject: &str| email(subject)["id"].as_str().unwrap().to_owned();
    let update =
        json!({ id("one"): { "keywords/$flagged": true }, id("two"): { "mailboxIds": { mailbox("trash"): true } } });
    let set = ask(
        &world,
        "--http1.1",
        json!([["Email/set", { "accountId": account, "update": update, "destroy": [id("three")] }, "s"]]),
    );
    assert_eq!((&set[0]["notUpdated"], &set[0]["notDestroyed"]), (&Value::Null, &Value::Null));
    let account = world.finish();
    assert_eq!(listing(&account, "INBOX"), ["one F"]);
    assert_eq!(listing(&account, "Trash"), ["two "]);
}

#[test]
#[ignore = "needs curl and python3"]
fn a_message_with_an_attachment_is_written_and_sent() {
    let world = World::start(&["curl"]);
    let account =
        parse(&curl(&world, "/jmap/session").run().ok())["primaryAccounts"]["urn:ietf:params:jmap:mail"].clone();
    let file = world.write("picture", "not quite a picture");
    let data = format!("@{}", file.display());
    let path = format!("/jmap/upload/{}", account.as_str().unwrap());
    let upload = parse(&curl(&world, &path).args(["-H", "Content-Type: image/png", "--data-binary", &data]).run().ok());
    let mailboxes = ask(&world, "--http2", json!([["Mailbox/get", { "accountId": account, "ids": null }, "m"]]));
    let mailbox = |role: &str| {
        let all = mailboxes[0]["list"].as_array().unwrap();
        all.iter().find(|mailbox| mailbox["role"] == role).unwrap()["id"].as_str().unwrap().to_owned()
    };
    let draft = json!({
        "mailboxIds": { mailbox("drafts"): true }, "keywords": { "$draft": true },
        "from": [{ "email": USER }], "to": [{ "email": USER }], "subject": "Grüße",
        "textBody": [{ "partId": "1", "type": "text/plain" }], "bodyValues": { "1": { "value": "Hallo" } },
        "attachments": [{ "blobId": upload["blobId"], "type": "image/png", "name": "bild.png" }],
    });
    let sent = json!({ "#s": { format!("mailboxIds/{}", mailbox("drafts")): null,
        format!("mailboxIds/{}", mailbox("sent")): true, "keywords/$draft": null } });
    let answers = ask(
        &world,
        "--http2",
        json!([
            ["Email/set", { "accountId": account, "create": { "d": draft } }, "e"],
            ["EmailSubmission/set", { "accountId": account, "onSuccessUpdateEmail": sent,
                "create": { "s": { "emailId": "#d", "identityId": "own" } } }, "s"],
        ]),
    );
    assert!(answers[1]["created"]["s"]["id"].is_string(), "{answers:?}");
    let mut imap = world.imap();
    wait_until("the message arrives", PATIENCE, || {
        imap.ok("STATUS INBOX (MESSAGES)").unwrap().untagged.concat().ends_with(b"(MESSAGES 1)")
    });
    wait_until("it is traced from its acceptance on", PATIENCE, || {
        let way = world.cli(&["trace", USER]);
        way.contains("message accepted via JMAP") && way.contains("in the mailbox")
    });
    let shown = world.ask(&["SELECT INBOX", "FETCH 1 (BODYSTRUCTURE BODY.PEEK[2])"]);
    assert!(shown.contains("\"png\"") && shown.contains("bm90IHF1aXRlIGEgcGljdHVyZQ=="), "{shown}");
    let account = world.finish();
    assert_eq!((listing(&account, "Drafts").len(), listing(&account, "Sent").len()), (0, 1));
}
