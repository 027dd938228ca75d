//! EmailSubmission reports what became of each recipient, and the announced attachment size can be sent.

use super::jmap::{ask, curl, parse};
use super::scheduled::{emails, start};
use super::world::{USER, World};
use serde_json::{Value, json};
use tests::cluster::{PATIENCE, wait_until};
use tests::sink::Sink;

pub fn call(world: &World, account: &Value, method: &str, mut arguments: Value) -> Value {
    arguments["accountId"] = account.clone();
    ask(world, "--http2", json!([[method, arguments, "c"]])).remove(0)
}

#[test]
#[ignore = "needs curl and python3"]
fn a_submission_keeps_the_result_of_each_recipient() {
    let sink = Sink::start().unwrap();
    let (world, account) = start(&sink);
    world.cli(&["alias", "add", "list@example.org", "member@example.net", "no-such-user-2@example.net"]);
    world.cli(&["alias", "add", "again@example.org", "no-such-user@example.net"]);
    world.imap().append("Sent", "", format!("From: {USER}\r\nSubject: one\r\n\r\nx\r\n").as_bytes()).unwrap();
    let email = emails(&world, &account)["one"].clone();
    let call = |method: &str, arguments| call(&world, &account, &format!("EmailSubmission/{method}"), arguments);
    let send = |to: &[&str], hold: &str| {
        let to = Vec::from_iter(to.iter().map(|email| json!({ "email": email })));
        let envelope = json!({ "mailFrom": { "email": USER, "parameters": { "HOLDFOR": hold } }, "rcptTo": to });
        call("set", json!({ "create": { "s": { "emailId": email, "identityId": "own", "envelope": envelope } } }))
    };
    let status = |sent: &Value, to: &str| {
        let found = call("get", json!({ "ids": [sent["created"]["s"]["id"]] }));
        ["delivered", "smtpReply"].map(|name| found["list"][0]["deliveryStatus"][to][name].as_str().unwrap().to_owned())
    };
    let bob = "Bob@Example.NET";
    let sent = send(&[bob, "no-such-user@example.net", USER, "list@example.org", "again@example.org"], "0");
    wait_until("the queue is empty", PATIENCE, || !world.cli(&["queue", "list"]).contains('@'));
    assert_eq!(status(&sent, "no-such-user@example.net"), ["no", "550 5.1.1 no such user"]);
    assert_eq!(status(&sent, "again@example.org"), ["no", "550 5.1.1 no such user"]);
    assert_eq!(status(&sent, bob), ["unknown", "250 taken"]);
    assert_eq!(status(&sent, USER), ["yes", "250 2.1.5 delivered to the mailbox"]);
    assert_eq!(status(&sent, "list@example.org"), ["unknown", "550 5.1.1 no such user"]);
    let changes = call("changes", json!({ "sinceState": sent["newState"] }));
    assert_eq!(changes["updated"], json!([sent["created"]["s"]["id"]]));

    let (canceled, removed) = (send(&[bob], "3600"), send(&[bob], "3600"));
    assert_eq!(status(&removed, bob), ["queued", "250 2.0.0 queued"]);
    let id = canceled["created"]["s"]["id"].as_str().unwrap();
    call("set", json!({ "update": { id: { "undoStatus": "canceled" } } }));
    world.cli(&["queue", "remove", "--all", "--yes"]);
    assert_eq!(status(&canceled, bob), ["no", "554 5.0.0 canceled by the sender"]);
    assert_eq!(status(&removed, bob), ["no", "554 5.0.0 removed from the queue by an administrator"]);

    world.cli(&["settings", "set", "recipients-per-hour", "1"]);
    let refused = &send(&[bob, USER], "0")["notCreated"]["s"];
    assert_eq!((&refused["type"], &refused["maxRecipients"]), (&json!("tooManyRecipients"), &json!(1)));
}

fn send_the_largest_attachment(message_size: Option<&str>) {
    let sink = Sink::start().unwrap();
    let (world, account) = start(&sink);
    if let Some(size) = message_size {
        world.cli(&["settings", "set", "message-size", size]);
    }
    let (session, id) = (parse(&curl(&world, "/jmap/session").run().ok()), account.as_str().unwrap());
    let size =
        &session["accounts"][id]["accountCapabilities"]["urn:ietf:params:jmap:mail"]["maxSizeAttachmentsPerEmail"];
    let file = format!("@{}", world.write("upload", vec![0xff; size.as_u64().unwrap() as usize]).display());
    let blob = parse(&curl(&world, &format!("/jmap/upload/{id}")).args(["--data-binary", &file]).run().ok());
    let mailboxes = call(&world, &account, "Mailbox/get", json!({}));
    let draft = |count: usize| {
        json!({
            "mailboxIds": { mailboxes["list"][0]["id"].as_str().unwrap(): true },
            "from": [{ "email": USER }], "to": [{ "email": "bob@example.net" }], "textBody": [{ "partId": "1" }],
            "bodyValues": { "1": { "value": "Here it is.\n".repeat(200) } },
            "attachments": vec![json!({ "blobId": blob["blobId"], "name": "large.bin" }); count],
        })
    };
    let set = call(&world, &account, "Email/set", json!({ "create": { "one": draft(1), "two": draft(2) } }));
    let submission = json!({ "emailId": set["created"]["one"]["id"], "identityId": "own" });
    let sent = call(&world, &account, "EmailSubmission/set", json!({ "create": { "s": submission } }));
    assert!(sent["notCreated"].is_null(), "{set} {sent}");
    wait_until("the relay has it", PATIENCE, || sink.counts().taken == 1);
    let refused = &set["notCreated"]["two"];
    assert_eq!(refused["description"], format!("a message is limited to {} bytes (message-size)", refused["maxSize"]));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_attachment_of_the_announced_size_is_sent() {
    send_the_largest_attachment(Some("256K"));
}

#[test]
#[ignore = "long: .ci/full runs it"]
fn an_attachment_of_the_size_announced_by_default_is_sent() {
    send_the_largest_attachment(None);
}
