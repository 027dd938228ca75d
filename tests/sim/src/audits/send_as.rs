//! Random changes of one account's send-as grants by a single client: every reply, and every read on any node, agrees
//! with a set that the client keeps. A removed account leaves no grants.

use crate::client::Client;
use cluster::runtime::{blocking, sleep, timeout};
use model::directory::import::NewAccount;
use model::directory::row::Credentials;
use model::directory::{DirectoryCommand, send_as};
use model::{AccountId, Command, GroupId, Imported, Refusal, Reply};
use std::collections::BTreeSet;
use std::time::Duration;

const ADDRESS: &str = "printer@send-as.example";
const GRANTS: [&str; 4] = ["a@send-as.example", "b@example.net", "@send-as.example", "@example.net"];
/// A paused machine does not answer.
const READ_TIMEOUT: Duration = Duration::from_secs(3);

/// Changes grants for so many steps.
pub async fn run(mut client: Client, steps: u64) {
    propose(&mut client, DirectoryCommand::AddDomain { name: "send-as.example".into() }).await;
    let Some((mut account, mut expected)) = import(&mut client).await else { return };
    for _ in 0..steps {
        if client.random().chance(20) {
            propose(&mut client, DirectoryCommand::RemoveAccount { address: ADDRESS.into() }).await;
            compare(&client, account, &BTreeSet::new()).await;
            let Some(imported) = import(&mut client).await else { return };
            (account, expected) = imported;
        } else {
            change(&mut client, account, &mut expected).await;
        }
        compare(&client, account, &expected).await;
        let pause = Duration::from_millis(client.random().range(1, 800));
        sleep(pause).await;
    }
}

async fn propose(client: &mut Client, command: DirectoryCommand) -> Reply {
    client.carry_out(GroupId::DIRECTORY, move |_| Ok(Command::Directory(command.clone()))).await
}

fn draw(client: &mut Client, percent: u64) -> BTreeSet<String> {
    GRANTS.into_iter().filter(|_| client.random().chance(percent)).map(str::to_owned).collect()
}

async fn import(client: &mut Client) -> Option<(AccountId, BTreeSet<String>)> {
    let grants = draw(client, 50);
    let new = NewAccount {
        address: ADDRESS.into(),
        name: String::new(),
        shard: GroupId(1),
        credentials: Credentials::foreign(String::new()),
        admin: false,
        aliases: Vec::new(),
    };
    let command = DirectoryCommand::ImportAccountsWithSendAs { accounts: vec![(new, grants.clone())], enabled: true };
    let reply = propose(client, command).await;
    if let Reply::Imported(results) = &reply
        && let [Imported::Made(account)] = results[..]
    {
        return Some((account, grants));
    }
    client.world().violation(format!("send-as: an import was answered with {reply:?}"));
    None
}

async fn change(client: &mut Client, account: AccountId, expected: &mut BTreeSet<String>) {
    let (add, remove) = (draw(client, 30), draw(client, 20));
    let wanted = if remove.is_subset(expected) {
        *expected = &(&*expected - &remove) | &add;
        Reply::Done
    } else {
        Reply::Refused(Refusal::NotFound)
    };
    let command = DirectoryCommand::SendAs { account, add: Vec::from_iter(add), remove: Vec::from_iter(remove) };
    let reply = propose(client, command).await;
    if reply != wanted {
        client.world().violation(format!("send-as: a change was answered with {reply:?} instead of {wanted:?}"));
    }
}

/// One linearizable read on a random machine, if it answers.
async fn compare(client: &Client, account: AccountId, expected: &BTreeSet<String>) {
    let world = client.world();
    let read = world.ask(world.any_machine(), move |cluster| async move {
        let rows = cluster.read(GroupId::DIRECTORY).await.ok()?;
        blocking(move || send_as::grants(&rows, account)).await.ok()?.ok()
    });
    if let Ok(Some(Some(grants))) = timeout(READ_TIMEOUT, read).await
        && grants != *expected
    {
        world.violation(format!("send-as: account {} has {grants:?} instead of {expected:?}", account.0));
    }
}
