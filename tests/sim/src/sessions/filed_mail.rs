//! Mail for two accounts of their own: one has a Sieve script that sorts it, the other a quota that it soon exceeds. Each message is given to
//! machines under one id until one has stored it for the first account, whatever the second one has room for.
//! `checks/filed.rs` looks at the mailboxes in the end.

use crate::checks::filed::{FOLDERS, MESSAGES_MAX, SMALL, SORTED};
use crate::client::hash_of;
use crate::executor;
use crate::network::Machine;
use crate::random::Random;
use crate::world::application::{delivery, owner, pieces};
use crate::world::host::true_clock;
use crate::world::queue::REDIRECT_DOMAIN;
use crate::world::{World, shard_of};
use cluster::runtime::{Instant, sleep, timeout};
use futures::future::{BoxFuture, join_all};
use mail_core::body::BodyWriter;
use mail_flow::limits::DUPLICATE_CLAIM_TIMEOUT;
use mail_flow::recipients::LocalTarget;
use mail_flow::scripts::Arrival;
use mail_flow::scripts::stored::StoredScript;
use mail_mailbox::Mailboxes;
use model::directory::DirectoryCommand;
use model::directory::quota::{Quota, Scope};
use model::directory::row::SettingValue;
use model::limits::OBJECT_BYTES_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{AccountId, Command, GroupId, MessageId, OperationId, Reply as Applied};
use protocols_base::address::Address;
use protocols_smtp::{Mail, Reply};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// How long an answer is waited for.
const PATIENCE: Duration = Duration::from_secs(5);
/// How often a message is given to a machine.
const TRIES_MAX: u64 = 4;
/// How often the script and the quota are set before the user gives up.
const PREPARATIONS_MAX: u64 = 20;

const SCRIPT: &str = r#"require ["fileinto", "mailbox", "duplicate", "variables"];
if duplicate :seconds 2592000 { discard; }
elsif header :is "subject" "Lists/a" { fileinto :create "Lists/a"; }
elsif header :is "subject" "b" { fileinto :create "b"; }
elsif header :matches "subject" "to *" { redirect "${1}"; }"#;

/// Sends so many messages to both.
pub async fn run(world: Arc<World>, messages: u64) {
    let mut random = world.random.lock().fork();
    if !prepare(&world, &mut random).await {
        return;
    }
    for number in 0..messages {
        sleep(Duration::from_millis(random.range(1, 600))).await;
        let folder = random.pick(&FOLDERS).copied().unwrap_or("INBOX");
        let bytes = format!("Subject: {folder}\r\n\r\nmessage {number}\r\n").into_bytes();
        send(&world, &mut random, folder, &bytes).await;
        if number % 4 == 0 {
            send_copies(&world, &mut random, number).await;
        } else if number % 4 == 1 {
            send_redirected(&world, &mut random, number).await;
        }
    }
}

async fn send(world: &Arc<World>, random: &mut Random, folder: &'static str, bytes: &[u8]) {
    let (hash, id) = (hash_of(bytes), message_id(random));
    world.book.lock().filed.begin(hash, folder);
    for _ in 0..TRIES_MAX {
        let bytes = bytes.to_vec();
        // The first account is reached twice, and gets one copy (I21).
        let to = &[SORTED, SMALL, SORTED];
        let given = at(world, world.any_machine(), move |mailboxes| Box::pin(deliver(mailboxes, id, bytes, to)));
        let Some(Ok(results)) = timeout(PATIENCE, given).await.ok().flatten() else {
            world.book.lock().filed.unknown();
            sleep(Duration::from_millis(random.range(5, 200))).await;
            continue;
        };
        let [sorted, small, _] = results.as_slice() else { continue };
        if small.as_ref().is_err_and(|reply| reply.code() == 452) {
            world.happened("message refused for a quota");
            world.book.lock().filed.refused();
        }
        if sorted.is_ok() {
            world.book.lock().filed.acknowledged(hash);
            return;
        }
    }
}

/// Delivers three copies of one message at once. One must stay if any is acknowledged, and only one if none had to stop
/// waiting for another.
async fn send_copies(world: &Arc<World>, random: &mut Random, number: u64) {
    let bytes = format!("Message-ID: <{number}@example.net>\r\n\r\ncopy\r\n").into_bytes();
    let began = Instant::now();
    let copies = [(); 3].map(|()| {
        let (id, bytes) = (message_id(random), bytes.clone());
        let given = at(world, world.any_machine(), move |mailboxes| Box::pin(deliver(mailboxes, id, bytes, &[SORTED])));
        timeout(PATIENCE + DUPLICATE_CLAIM_TIMEOUT, given)
    });
    let results = join_all(copies).await;
    let acknowledged = results.iter().filter(|result| matches!(result, Ok(Some(Ok(all))) if all == &[Ok(())])).count();
    let is_ordered = acknowledged == results.len() && Instant::now() < began + DUPLICATE_CLAIM_TIMEOUT;
    world.happened(if is_ordered { "concurrent duplicates ordered" } else { "concurrent duplicates disturbed" });
    let allowed = acknowledged.min(1)..=if is_ordered { 1 } else { results.len() };
    world.book.lock().filed.duplicates.insert(hash_of(&bytes), allowed);
}

/// Delivers three messages at once that others have redirected from one origin. The script redirects them again.
async fn send_redirected(world: &Arc<World>, random: &mut Random, number: u64) {
    let machines = [(); 3].map(|()| world.any_machine());
    let (origin, to) = (message_id(random).to_hex(), format!("r{number}@{REDIRECT_DOMAIN}"));
    let bytes = format!("X-Sieve-Redirect-Origin: {origin}\r\nSubject: to {to}\r\n\r\ntext\r\n").into_bytes();
    let copies = machines.map(|machine| {
        let (id, bytes) = (message_id(random), bytes.clone());
        let given = at(world, machine, move |mailboxes| Box::pin(deliver(mailboxes, id, bytes, &[SORTED])));
        timeout(PATIENCE, given)
    });
    if join_all(copies).await.iter().any(|result| matches!(result, Ok(Some(Ok(all))) if all == &[Ok(())])) {
        world.happened("copies of one origin redirected");
        world.book.lock().filed.redirects.entry(to).or_default();
    }
}

/// Gives a message to a machine: the outcome for each account.
async fn deliver(
    mailboxes: Mailboxes,
    id: MessageId,
    bytes: Vec<u8>,
    to: &[AccountId],
) -> Result<Vec<Result<(), Reply>>, Reply> {
    let (proposer, shard) = (mailboxes.proposer(), shard_of(SORTED));
    // Quotas are read from the copy of the directory here, which may be old.
    let directory = proposer.cluster.read(GroupId::DIRECTORY).await.map(drop);
    directory.map_err(|_| Reply::try_later("The directory cannot be read now"))?;
    let unstored = |_| Reply::try_later("The message cannot be stored now");
    let mut body = BodyWriter::new(&proposer.cluster.bodies(), &pieces());
    body.write(&bytes, || proposer.cluster.push(shard)).await.map_err(unstored)?;
    let body = body.finish(|| proposer.cluster.push(shard)).await.map_err(unstored)?;
    let target = |account| {
        let address = owner(account).address;
        Some(LocalTarget::new(account, address.clone(), Address::parse(&address).ok()?, None))
    };
    let targets: Vec<LocalTarget> = to.iter().copied().filter_map(target).collect();
    let arrival = Arrival { id, mail: Mail::default(), body, submitter: None, recorded_as: None };
    delivery(proposer).deliver_in(shard, proposer.operation(), &arrival, &targets).await
}

/// Stores the script and the quota; false when that does not succeed.
async fn prepare(world: &Arc<World>, random: &mut Random) -> bool {
    for _ in 0..PREPARATIONS_MAX {
        let is_large = random.below(4) == 0;
        let prepared = at(world, world.any_machine(), |mailboxes| Box::pin(set_up(mailboxes, is_large)));
        if timeout(PATIENCE, prepared).await.ok().flatten() == Some(true) {
            return true;
        }
        sleep(Duration::from_millis(random.range(50, 500))).await;
    }
    false
}

/// Whether both are stored. Again changes nothing.
async fn set_up(mailboxes: Mailboxes, is_large: bool) -> bool {
    let text = " ".repeat(if is_large { OBJECT_BYTES_MAX } else { 0 }) + SCRIPT;
    let script = StoredScript { name: "sort".into(), is_active: true, text };
    let create = ObjectAction::Create(serde_json::to_vec(&script).unwrap_or_default().into());
    let changes = vec![ObjectChange { id: b"sort".to_vec(), action: create }];
    let changes = ObjectChanges { kind: Kind::SIEVE_SCRIPT, if_in_state: None, changes };
    let stored = mailboxes.change(&owner(SORTED), MailboxCommand::Objects { account: SORTED, changes }).await;
    let small = Quota { bytes: None, messages: Some(MESSAGES_MAX) };
    for (scope, quota) in [(Scope::Default, Quota::default()), (Scope::Account(SMALL), small)] {
        let value = Some(SettingValue(quota.to_string()));
        let command = Command::Directory(DirectoryCommand::SetSetting { name: scope.setting(), value });
        let proposer = mailboxes.proposer();
        match proposer.cluster.propose(GroupId::DIRECTORY, proposer.operation(), command).await {
            Ok(Applied::Done) => {}
            _ => return false,
        }
    }
    stored.is_ok()
}

fn message_id(random: &mut Random) -> MessageId {
    let mut bytes = [0; 10];
    bytes.iter_mut().for_each(|byte| *byte = random.below(256) as u8);
    OperationId::new(true_clock().now(), bytes)
}

/// Lets the application layer of a machine do something; `None` when it does not run, or is gone before it has answered.
async fn at<T: Send + 'static>(
    world: &World,
    machine: Machine,
    what: impl FnOnce(Mailboxes) -> BoxFuture<'static, T>,
) -> Option<T> {
    let life = world.life(machine)?;
    let mailboxes = life.mailboxes.lock().clone()?;
    let (told, answer) = oneshot::channel();
    let asked = what(mailboxes);
    executor::current().spawn_for(life.owner, Box::pin(async move { drop(told.send(asked.await)) }));
    answer.await.ok()
}
