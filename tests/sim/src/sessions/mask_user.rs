//! Two JMAP clients make and delete the masked addresses of one account through any node. An acknowledged mask is
//! listed and takes mail on every node at once, no mask's mail goes to the catch-all, and the limit holds.

use super::jmap_client::JmapClient;
use crate::client::Client;
use crate::world::World;
use crate::world::application::{outbox, owner};
use cluster::runtime::{sleep, timeout};
use mail_core::accounts::Account;
use mail_core::directory::{Directory, LocalDirectory};
use mail_core::masks::Limit;
use mail_flow::outbox::Outbox;
use mail_flow::recipients::{Policy, Sender};
use model::directory::DirectoryCommand;
use model::directory::import::NewAccount;
use model::directory::row::Credentials;
use model::directory::view::Target;
use model::{AccountId, Command, GroupId};
use protocols_base::address::Address;
use protocols_jmap::{Capability, Request, ids};
use protocols_smtp::Recipient;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;

const ACCOUNT: AccountId = AccountId(5_020);
const DOMAIN: &str = "masks.example";
const ADDRESS: &str = "ann@masks.example";
/// Low, so that the clients compete for the last place once an answer has been lost.
const LIMIT: usize = 2;
/// A paused machine does not answer.
const PATIENCE: Duration = Duration::from_secs(5);

/// Takes so many steps with each client.
pub async fn run(mut client: Client, steps: u64) {
    let world = client.world().clone();
    let account = NewAccount {
        address: ADDRESS.into(),
        name: String::new(),
        shard: owner(ACCOUNT).shard,
        credentials: Credentials::foreign(String::new()),
        admin: false,
        aliases: Vec::new(),
    };
    for command in [
        DirectoryCommand::AddDomain { name: DOMAIN.into() },
        DirectoryCommand::SetCatchAll { domain: DOMAIN.into(), target: Some("other@example.net".into()) },
        // It keeps its id, which no other client uses in the shard.
        DirectoryCommand::SalvageAccount { id: ACCOUNT, address: ADDRESS.into(), account, enabled: true },
    ] {
        client.carry_out(GroupId::DIRECTORY, move |_| Ok(Command::Directory(command.clone()))).await;
    }
    futures::join!(take_steps(&world, steps), take_steps(&world, steps));
}

async fn take_steps(world: &Arc<World>, steps: u64) {
    for _ in 0..steps {
        sleep(Duration::from_millis(300)).await;
        let Some(set) = call(world, "MaskedEmail/set", json!({ "create": { "new": {} } })).await else { continue };
        let made = &set["created"]["new"];
        let (Some(id), Some(address)) = (made["id"].as_str(), made["email"].as_str()) else { continue };
        world.happened("mask made");
        offer(world, address, false).await;
        list(world, id, "pending").await;
        let set = call(world, "MaskedEmail/set", json!({ "destroy": [id] })).await;
        if set.is_some_and(|set| set["destroyed"][0] == id) {
            offer(world, address, true).await;
            list(world, id, "deleted").await;
        }
    }
}

async fn list(world: &Arc<World>, id: &str, state: &str) {
    let got = call(world, "MaskedEmail/get", json!({})).await.unwrap_or_default();
    let Some(all) = got["list"].as_array() else { return };
    let count = all.iter().filter(|mask| mask["state"] != "deleted").count();
    if count > LIMIT || !all.iter().any(|mask| mask["id"] == id && mask["state"] == state) {
        world.violation(format!("masks: {id} is {state} and the limit is {LIMIT}, but a node lists {all:?}"));
    }
}

/// A node that cannot reach the directory may still take the mail of a deleted mask, for its account.
async fn offer(world: &Arc<World>, address: &str, is_deleted: bool) {
    let recipient = Recipient::new(Address::parse(address).expect("a mask is an address"));
    let asked = world.ask(world.any_machine(), move |cluster| async move {
        let directory = Directory::new(LocalDirectory(cluster));
        // Before that it would refuse the domain, or the catch-all would be missing.
        directory.account_by_id(ACCOUNT).ok()??;
        let policy = Policy { directory: &directory, hostname: "mail.example.org", now: 0 };
        let stranger = Sender { account: None, address: None, is_trusted: false };
        Some(policy.check_recipient(stranger, &recipient).await.map(|found| found.targets))
    });
    let Ok(Some(Some(found))) = timeout(PATIENCE, asked).await else { return };
    let is_right = match &found {
        Ok(targets) => matches!(targets[..], [Target::Account { account: ACCOUNT, .. }]),
        Err(reply) => is_deleted || !reply.is_permanent(),
    };
    if !is_right {
        world.violation(format!("masks: RCPT for {address} gives {found:?}"));
    }
}

/// As [`JmapClient::call`], with the replicated directory. A method's error is a response too.
async fn call(world: &Arc<World>, method: &str, mut arguments: Value) -> Option<Value> {
    arguments["accountId"] = json!(ids::account(ACCOUNT));
    let using = [Capability::Core.uri(), Capability::MaskedEmail.uri()];
    let request = json!({ "using": using, "methodCalls": [[method, arguments, "0"]] }).to_string();
    let client = JmapClient { world: world.clone(), machine: world.any_machine(), account: ACCOUNT };
    let response = client.ask(PATIENCE, |mailboxes, owner| {
        Box::pin(async move {
            let mut limit = Limit::default();
            limit.add(&LIMIT.to_string()).ok()?;
            let directory = Directory::new(LocalDirectory(mailboxes.proposer().cluster.clone()));
            let outbox = Outbox { directory, ..outbox(mailboxes.proposer()) };
            let (owner, request) = (Account { address: ADDRESS.into(), ..owner }, Request::parse(request.as_bytes()));
            let mailboxes = mailboxes.with_mask_limit(limit.into());
            Some(
                mail_access::jmap::exchange(&mailboxes, &owner, None, &outbox, request.ok()?).await.ok()?.response("0"),
            )
        })
    });
    Some(response.await?["methodResponses"][0][1].take())
}
