//! A user who shares a mailbox with another, by name or with a group, and takes that back (RFC 4314). Each command may go to another
//! machine: what was acknowledged on one holds on all.

use super::imap_client::ImapClient;
use super::jmap_guest;
use crate::client::Client;
use crate::imap_responses::{Answer, Status};
use crate::random::Random;
use crate::world::World;
use crate::world::application::{SHARING, name_of};
use cluster::runtime::{sleep, timeout};
use model::directory::DirectoryCommand;
use model::directory::registry;
use model::{AccountId, Command, GroupId};
use std::sync::Arc;
use std::time::Duration;

/// Whose mailbox it is. The other user's account is in another shard.
pub(super) const OWNER: AccountId = SHARING[0];
pub(super) const GUEST: AccountId = SHARING[1];
/// How long an answer is waited for.
pub(super) const PATIENCE: Duration = Duration::from_secs(5);

/// A mailbox, and the group with which it is shared; `None`: with the guest.
struct Shared {
    name: String,
    group: Option<String>,
}

/// Changes the guest's rights so many times, and looks after each whether they are so. `client` makes the ids of operations.
pub async fn run(world: Arc<World>, mut client: Client, changes: u64) {
    let mut random = world.random.lock().fork();
    let mut mailbox = None;
    for change in 0..changes {
        sleep(Duration::from_millis(random.range(1, 600))).await;
        let current = match mailbox.take() {
            Some(current) => current,
            None => match make(&world, &mut random, change).await {
                Some(made) => made,
                None => continue,
            },
        };
        let is_shared = random.chance(60);
        // What may still happen later happens to a mailbox that is not used any more.
        if !share(&world, &mut client, &current, is_shared).await {
            continue;
        }
        if random.chance(25) {
            jmap_guest::check(&world, &current.name, is_shared, change).await;
        }
        check(&world, &current.name, is_shared).await;
        mailbox = Some(current);
    }
}

async fn make(world: &Arc<World>, random: &mut Random, change: u64) -> Option<Shared> {
    let name = format!("shared{change}");
    let group = random.chance(50).then(|| format!("group{change}"));
    is_done(exchange(world, OWNER, &format!("CREATE {name}")).await).then_some(Shared { name, group })
}

/// Whether the guest certainly has rights then, or none.
async fn share(world: &Arc<World>, client: &mut Client, Shared { name, group }: &Shared, is_shared: bool) -> bool {
    let Some(group) = group else {
        let (guest, rights) = (format!("{}@example.org", name_of(GUEST)), if is_shared { "lrte" } else { "\"\"" });
        return is_done(exchange(world, OWNER, &format!("SETACL {name} {guest} {rights}")).await);
    };
    let value = is_shared.then(|| "yes".to_owned().into());
    let command =
        Command::Directory(DirectoryCommand::SetSetting { name: registry::groups_of(GUEST).of(group), value });
    let operation = client.operation();
    let asked = world.ask(world.any_machine(), move |cluster| async move {
        cluster.propose(GroupId::DIRECTORY, operation, command).await
    });
    let is_changed = matches!(timeout(PATIENCE, asked).await, Ok(Some(Ok(_))));
    is_changed && (!is_shared || is_done(exchange(world, OWNER, &format!("SETACL {name} ${group} lrte")).await))
}

async fn check(world: &Arc<World>, name: &str, is_shared: bool) {
    let status = format!("STATUS \"Other Users/{}@example.org/{name}\" (MESSAGES)", name_of(OWNER));
    let Some(answer) = exchange(world, GUEST, &status).await else { return };
    let is_seen = answer.status == Status::Ok;
    if !is_seen && answer.code("NONEXISTENT").is_none() {
        return;
    }
    world.happened("shared mailbox used or refused");
    if is_seen != is_shared {
        world.violation(format!("sharing: {name} is shared: {is_shared}, and the other user was told {answer:?}"));
    }
}

fn is_done(answer: Option<Answer>) -> bool {
    answer.is_some_and(|answer| answer.status == Status::Ok)
}

/// A command on a connection of its own, to any machine; `None` without an answer.
async fn exchange(world: &Arc<World>, account: AccountId, command: &str) -> Option<Answer> {
    let mut client = ImapClient::log_in(world, world.any_machine(), account, PATIENCE).await?;
    timeout(PATIENCE, client.exchange(command, None)).await.ok().flatten()
}
