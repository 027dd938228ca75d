//! Users who move the Junk role between the mailboxes of one account at the same time. No two mailboxes may have
//! it, and no acknowledged change may be lost.

use super::jmap_client::JmapClient;
use crate::world::World;
use cluster::runtime::sleep;
use model::AccountId;
use serde_json::{Map, Value, json};
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(5);

/// Claims the role for the mailbox `name`, which no other user claims it for.
pub async fn run(world: Arc<World>, account: AccountId, name: &'static str, rounds: u64) {
    let mut random = world.random.lock().fork();
    // A change with an unknown outcome may still be applied after a later one.
    let mut unknown = Vec::new();
    for order in 100..100 + rounds {
        sleep(Duration::from_millis(random.range(1, 1_500))).await;
        let client = || JmapClient { world: world.clone(), machine: world.any_machine(), account };
        if claim(&client(), name, order).await.is_none() {
            unknown.push(json!(order));
            continue;
        }
        world.happened("moved role");
        let Some(list) = mailboxes(&client()).await else { continue };
        let has_order = |one: &Value| one["sortOrder"] == order || unknown.contains(&one["sortOrder"]);
        if list.iter().filter(|one| one["role"] == "junk").count() > 1
            || !list.iter().any(|one| one["name"] == name && has_order(one))
        {
            world.violation(format!("roles: after {name} got sortOrder {order} and the Junk role: {list:?}"));
        }
    }
}

async fn mailboxes(client: &JmapClient) -> Option<Vec<Value>> {
    let get = json!({ "properties": ["name", "role", "sortOrder"] });
    client.call("Mailbox/get", get, TIMEOUT).await?.ok()?["list"].as_array().cloned()
}

/// `None` when it is not known to be done.
async fn claim(client: &JmapClient, name: &str, order: u64) -> Option<()> {
    let list = mailboxes(client).await?;
    let id = |property: &str, value: &str| list.iter().find(|one| one[property] == value)?["id"].as_str();
    let own = id("name", name)?;
    let mut update = Map::from_iter(id("role", "junk").map(|holder| (holder.to_owned(), json!({ "role": null }))));
    update.insert(own.to_owned(), json!({ "role": "junk", "sortOrder": order }));
    client.call("Mailbox/set", json!({ "update": update }), TIMEOUT).await?.ok()?["updated"].get(own).map(|_| ())
}
