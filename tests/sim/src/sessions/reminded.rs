//! A user who asks for reminders by JMAP, and flags and files each letter that comes. `checks/snoozes.rs` expects all
//! of them to come, and none to come again. The user also mutes letters, each of which gets one answer by SMTP.

use super::jmap_client::{JmapClient, mailboxes};
use super::sender::{Sender, Sent};
use super::snoozer::ACCOUNT;
use crate::world::World;
use cluster::runtime::{sleep, timeout};
use protocols_jmap::reminder::UNANSWERED;
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;

/// How long an answer is waited for.
const PATIENCE: Duration = Duration::from_secs(5);

/// Asks for so many reminders, as far as machines answer.
pub async fn run(world: Arc<World>, letters: u64) {
    let sender = Sender::new(&world, 0);
    for letter in 0..letters {
        sleep(Duration::from_millis(300)).await;
        let client = JmapClient { world: world.clone(), machine: world.any_machine(), account: ACCOUNT };
        if remind(&client, letter).await.is_some() {
            world.happened("reminder came");
        }
        if mute(&client, &sender, letter).await.is_some() {
            world.happened("muted letter answered");
        }
    }
}

/// `None` when the letter is not known to have come.
async fn remind(client: &JmapClient, letter: u64) -> Option<()> {
    let found = mailboxes(&client.call("Mailbox/get", json!({ "ids": null }), PATIENCE).await?.ok()?);
    let sent = found.get("Sent")?.as_str()?;
    let blob = client.upload(format!("Subject: question {letter}\r\n\r\n").into_bytes(), PATIENCE).await?;
    let email = json!({ "blobId": blob, "mailboxIds": { sent: true } });
    let imported = client.call("Email/import", json!({ "emails": { "e": email } }), PATIENCE).await?.ok()?;
    let id = imported["created"]["e"]["id"].as_str()?;
    // The simulated world begins then.
    let update = json!({ "update": { id: { "remind": { "until": "2027-01-15T08:00:00Z" } } } });
    client.call("Email/set", update, PATIENCE).await?.ok()?;
    sleep(Duration::from_secs(1)).await;
    let got = client.call("Email/get", json!({ "ids": [id], "properties": ["keywords"] }), PATIENCE).await?.ok()?;
    got["list"][0]["keywords"].get(UNANSWERED)?;
    let update = json!({ "update": { id: { "mailboxIds": { sent: true }, "keywords/$flagged": true } } });
    client.call("Email/set", update, PATIENCE).await?.ok().map(drop)
}

/// The letter gets `$answered` once its answer is acknowledged. `None` when that is not known to be done.
async fn mute(client: &JmapClient, sender: &Sender, letter: u64) -> Option<()> {
    let found = mailboxes(&client.call("Mailbox/get", json!({ "ids": null }), PATIENCE).await?.ok()?);
    let sent = found.get("Sent")?.as_str()?;
    let text = format!("Subject: noise\r\nMessage-ID: <noise{letter}@example.org>\r\n\r\n");
    let blob = client.upload(text.into_bytes(), PATIENCE).await?;
    let email = json!({ "blobId": blob, "mailboxIds": { sent: true }, "keywords": { "$muted": true } });
    let imported = client.call("Email/import", json!({ "emails": { "e": email } }), PATIENCE).await?.ok()?;
    let id = imported["created"]["e"]["id"].as_str()?;
    let answer = format!(
        "From: somebody@example.net\r\nSubject: Re: noise\r\nMessage-ID: <more{letter}@example.net>\r\n\
         In-Reply-To: <noise{letter}@example.org>\r\n\r\nmore\r\n"
    );
    let attempt = sender.attempt(client.world.any_machine(), ACCOUNT, answer.as_bytes());
    timeout(PATIENCE, attempt).await.ok().filter(|outcome| *outcome == Sent::Taken)?;
    let update = json!({ "update": { id: { "keywords/$answered": true } } });
    client.call("Email/set", update, PATIENCE).await?.ok().map(drop)
}
