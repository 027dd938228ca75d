//! A user who snoozes letters by JMAP, in an account of its own. `checks/snoozes.rs` expects all of them to return.

use super::jmap_client::{JmapClient, mailboxes};
use crate::executor;
use crate::world::World;
use cluster::runtime::simulation::Simulation;
use cluster::runtime::sleep;
use model::AccountId;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;

/// The account.
pub const ACCOUNT: AccountId = crate::world::application::SNOOZER;
/// How long an answer is waited for.
const PATIENCE: Duration = Duration::from_secs(5);

/// Puts so many letters off, as far as machines answer.
pub async fn run(world: Arc<World>, letters: u64) {
    let mut random = world.random.lock().fork();
    for letter in 0..letters {
        sleep(Duration::from_millis(random.range(1, 600))).await;
        let client = JmapClient { world: world.clone(), machine: world.any_machine(), account: ACCOUNT };
        if snooze(&client, letter, random.below(6)).await.is_some() {
            world.happened("snoozed Email");
        }
    }
}

/// `None` when it is not known to be done.
async fn snooze(client: &JmapClient, letter: u64, seconds: u64) -> Option<()> {
    let found = mailboxes(&client.call("Mailbox/get", json!({ "ids": null }), PATIENCE).await?.ok()?);
    let Some(folder) = found.get("Snoozed").and_then(Value::as_str) else {
        let create = json!({ "create": { "s": { "name": "Snoozed" } } });
        client.call("Mailbox/set", create, PATIENCE).await?.ok()?;
        return None;
    };
    let blob = client.upload(format!("Subject: later {letter}\r\n\r\n").into_bytes(), PATIENCE).await?;
    let email = json!({ "blobId": blob, "mailboxIds": { folder: true } });
    let imported = client.call("Email/import", json!({ "emails": { "e": email } }), PATIENCE).await?.ok()?;
    let id = imported["created"]["e"]["id"].as_str()?;
    // The simulated world begins at 08:00:00, and no seed takes an hour.
    let until = executor::current().now().as_secs() + seconds;
    let until = format!("2027-01-15T08:{:02}:{:02}Z", until / 60, until % 60);
    let update = json!({ "update": { id: { "snoozed": { "until": until } } } });
    let set = client.call("Email/set", update, PATIENCE).await?.ok()?;
    set["updated"].get(id).map(|_| ())
}
