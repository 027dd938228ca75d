//! One client deletes, restores and purges mail of its own account on random nodes. The list of deleted messages
//! and the inbox agree with what the client expects: each message is in one of them, once, until it is purged.

use crate::book::Mail;
use crate::client::{Client, hash_of};
use crate::world::{LOOK, World, shard_of};
use cluster::runtime::{sleep, timeout};
use mail_api::undelete::{DeletedPage, Selection};
use mail_core::accounts::Account;
use mail_flow::undelete::DeletedMail;
use model::mailbox::{MailboxCommand, StoreMode};
use model::{AccountId, Flags, FolderId, Reply};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const ACCOUNT: AccountId = AccountId(7_000);
const ADDRESS: &str = "undelete@example.org";
const INBOX: FolderId = FolderId(1);
/// A paused machine does not answer.
const TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Clone, Copy, PartialEq)]
enum Action {
    List,
    Restore,
    Purge,
}

/// Deletes so many messages.
pub async fn run(mut client: Client, steps: u64) {
    let (world, account) = (client.world().clone(), ACCOUNT);
    client.command(account, MailboxCommand::CreateAccount { account, address: ADDRESS.into() }).await;
    let (mut deleted, mut inbox) = (BTreeMap::new(), Vec::new());
    for _ in 0..steps {
        let bytes = client.write();
        let Reply::Appended { uids, .. } = client.append(account, INBOX, bytes.clone()).await else {
            return world.violation("undelete: an APPEND was refused".into());
        };
        client.store((account, INBOX), uids.clone(), StoreMode::Add, Flags::FLAGGED | Flags::DELETED).await;
        until_done(&world, move |mail| {
            let command = MailboxCommand::Expunge { account, folder: INBOX, uids: Some(uids.clone()) };
            async move { mail.proposer.propose(mail.shard, command).await.ok() }
        })
        .await;
        let listed = act(&world, Action::List, None).await.messages;
        let (known, new): (Vec<_>, Vec<_>) = listed.into_iter().partition(|message| deleted.contains_key(&message.id));
        let ([new], true) = (&new[..], known.len() == deleted.len()) else {
            return world
                .violation(format!("undelete: {known:?} and {new:?} are listed after {deleted:?} and one more"));
        };
        deleted.insert(new.id.clone(), hash_of(&bytes));
        if client.random().chance(70)
            && let Some((id, hash)) = deleted.pop_first()
        {
            let action = if client.random().chance(70) { Action::Restore } else { Action::Purge };
            act(&world, action, Some(vec![id])).await;
            if action == Action::Restore {
                inbox.push((Flags::FLAGGED, hash));
                world.book.lock().mail.insert((account, hash), Mail::Acknowledged);
            }
        }
        let seen = client.read(account, "INBOX").await.into_iter().flat_map(|seen| seen.messages.into_values());
        let seen: Vec<_> = seen.map(|(state, hash)| (state.flags, hash)).collect();
        if seen != inbox {
            return world.violation(format!("undelete: the inbox has {seen:?} instead of {inbox:?}"));
        }
        let pause = Duration::from_millis(client.random().range(1, 1_500));
        sleep(pause).await;
    }
}

async fn act(world: &Arc<World>, action: Action, ids: Option<Vec<String>>) -> DeletedPage {
    let attempt = move |mail: DeletedMail| {
        let selection = Selection { ids: ids.clone(), ..Selection::default() };
        async move {
            match action {
                Action::List => mail.list(&selection).await.ok(),
                Action::Restore => mail.restore(&selection, &owner()).await.ok(),
                Action::Purge => mail.purge(&selection).await.ok(),
            }
        }
    };
    until_done(world, attempt).await
}

/// The client's account.
pub fn owner() -> Account {
    Account { id: ACCOUNT, shard: shard_of(ACCOUNT), address: ADDRESS.into() }
}

/// Tries random machines until one succeeds that knows the cluster's format to have undelete.
async fn until_done<T: Send + 'static, F: Future<Output = Option<T>> + Send + 'static>(
    world: &Arc<World>,
    attempt: impl Fn(DeletedMail) -> F,
) -> T {
    loop {
        let machine = world.any_machine();
        let proposer = world.life(machine).and_then(|life| Some(life.mailboxes.lock().as_ref()?.proposer().clone()));
        if let Some(proposer) = proposer {
            let attempt = attempt(DeletedMail::of(proposer, &owner()));
            let asked = world.ask(machine, move |_| attempt);
            if let Ok(Some(Some(done))) = timeout(TIMEOUT, asked).await {
                return done;
            }
        }
        sleep(4 * LOOK).await;
    }
}
