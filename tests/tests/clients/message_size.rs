//! JMAP announces and enforces the `message-size` setting.

use super::jmap::{ask, curl, parse};
use super::scheduled::{emails, start};
use super::world::USER;
use serde_json::json;
use tests::sink::Sink;

#[test]
#[ignore = "needs curl and python3"]
fn jmap_follows_the_message_size_setting() {
    let sink = Sink::start().unwrap();
    let (world, account) = start(&sink);
    let text = "text\r\n".repeat(20_000);
    let message = format!("From: <{USER}>\r\nTo: <bob@example.net>\r\nSubject: large\r\n\r\n{text}");
    world.imap().append("Drafts", "", message.as_bytes()).unwrap();
    let session = || parse(&curl(&world, "/jmap/session").run().ok());
    let before = session();
    world.cli(&["settings", "set", "message-size", "64K"]);
    assert_eq!(session()["capabilities"]["urn:ietf:params:jmap:core"]["maxSizeUpload"], 65_536);
    assert_ne!(session()["state"], before["state"]);

    let upload = |bytes: usize| {
        let file = format!("@{}", world.write("upload", "x".repeat(bytes)).display());
        let request = curl(&world, &format!("/jmap/upload/{}", account.as_str().unwrap()));
        parse(&request.args(["--no-fail-with-body", "--data-binary", &file]).run().ok())
    };
    assert_eq!((&upload(65_536)["size"], &upload(65_537)["status"]), (&json!(65_536), &json!(413)));

    let call = |method, arguments| ask(&world, "--http2", json!([[method, arguments, "c"]])).remove(0);
    let mailboxes = call("Mailbox/get", json!({ "accountId": account, "ids": null }));
    let draft = json!({
        "mailboxIds": { mailboxes["list"][0]["id"].as_str().unwrap(): true },
        "textBody": [{ "partId": "1", "type": "text/plain" }],
        "bodyValues": { "1": { "value": text } },
    });
    let submission = json!({ "emailId": emails(&world, &account)["large"], "identityId": "own" });
    for (method, new) in [("Email/set", draft), ("EmailSubmission/set", submission)] {
        let reply = call(method, json!({ "accountId": account, "create": { "new": new } }));
        assert_eq!(reply["notCreated"]["new"]["type"], "tooLarge", "{reply}");
    }
}
