//! The guest of [`super::sharer`] speaks JMAP: it sees a mailbox exactly while that is shared, and a message that it
//! moves to its own shard is never lost.

use super::jmap_client::{JmapClient, mailboxes};
use super::sharer::{GUEST, OWNER, PATIENCE};
use crate::world::World;
use model::AccountId;
use protocols_jmap::ids;
use serde_json::{Value, json};
use std::sync::Arc;

/// `number` makes the message unique. `None` when the check ended early, as it does without an answer.
pub async fn check(world: &Arc<World>, name: &str, is_shared: bool, number: u64) -> Option<()> {
    let folder = match call(world, GUEST, "Mailbox/get", json!({ "accountId": ids::account(OWNER) })).await? {
        Ok(listed) => mailboxes(&listed).remove(name),
        Err(error) if error == "accountNotFound" => None,
        Err(_) => return None,
    };
    if folder.is_some() != is_shared {
        world.violation(format!("sharing: {name} is shared: {is_shared}, and JMAP lists it as {folder:?}"));
    }
    move_home(world, folder?.as_str()?, number).await
}

async fn move_home(world: &Arc<World>, folder: &str, number: u64) -> Option<()> {
    let email = json!({ "mailboxIds": { folder: true }, "subject": format!("moved {number}") });
    let created = call(world, OWNER, "Email/set", json!({ "create": { "new": email } })).await?.ok()?;
    let id = created["created"]["new"]["id"].as_str()?;
    let own = mailboxes(&call(world, GUEST, "Mailbox/get", json!({})).await?.ok()?);
    let inbox = own.get("Inbox")?.as_str()?;
    let create = json!({ "copy": { "id": id, "mailboxIds": { inbox: true } } });
    let copy = json!({ "fromAccountId": ids::account(OWNER), "create": create, "onSuccessDestroyOriginal": true });
    let copied = call(world, GUEST, "Email/copy", copy).await.and_then(Result::ok);
    let is_acknowledged = copied.is_some_and(|response| response["created"]["copy"].is_object());
    // The original first, because the move may still be under way.
    let (has_original, has_copy) = (has(world, OWNER, id).await?, has(world, GUEST, id).await?);
    if has_copy {
        world.happened("message copied between accounts by JMAP");
    } else if is_acknowledged || !has_original {
        world.violation(format!("sharing: the copy of {id} is missing; acknowledged: {is_acknowledged}"));
    }
    Some(())
}

async fn has(world: &Arc<World>, account: AccountId, id: &str) -> Option<bool> {
    let got = call(world, account, "Email/get", json!({ "ids": [id], "properties": ["id"] })).await?.ok()?;
    Some(got["list"][0].is_object())
}

async fn call(world: &Arc<World>, account: AccountId, method: &str, arguments: Value) -> Option<Result<Value, String>> {
    JmapClient { world: world.clone(), machine: world.any_machine(), account }.call(method, arguments, PATIENCE).await
}
