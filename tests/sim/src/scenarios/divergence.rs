//! A rollback that nobody can notice in time, so that two majorities commit different mail. When they meet, all of it
//! returns to its mailbox once, no UID names two messages, and the incident is reported (I1, I6, I19).

use super::SCENARIO_TIMEOUT;
use super::stage::{ACCOUNTS, CLIENT, Stage};
use crate::audits::dav;
use crate::checks::uids::Seen;
use crate::checks::{acknowledged, bodies, incidents, liveness, outside, replicas, witness};
use crate::client::look;
use crate::network::Machine;
use crate::random::Random;
use crate::settings::Scenario;
use crate::world::{World, groups, shard_of};
use crate::{changes, nemesis};
use cluster::runtime::{sleep, timeout};
use mail_core::hold_reason::HoldReason;
use model::directory::row::Credentials;
use model::directory::{DirectoryCommand, view};
use model::queue::{self, QueueCommand};
use model::{AccountId, BodyHash, Command, GroupId, Reply, Uid};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use storage::GroupLog;

/// Until replicas are rebuilt and their mail has returned.
const SALVAGE_TIMEOUT: Duration = Duration::from_secs(120);
/// A salvage that is wrongly repeated has happened by then.
const QUIET: Duration = Duration::from_secs(15);
/// Followers have applied and saved all entries by then, and the directory has written no-ops.
const IDLE: Duration = Duration::from_secs(6);
/// Every follower has synced the last entry by then.
const REPLICATED: Duration = Duration::from_secs(1);
/// Leadership has been spread over the remaining nodes by then. A later election would show the fork.
const BALANCED: Duration = Duration::from_secs(40);
/// More than most logs of the simulation hold.
const PURGING_MESSAGES: u64 = 80;
const DOMAIN: &str = "diverged.example";

/// What a client of one history could have cached, by account, UIDVALIDITY and UID.
type Cache = BTreeMap<(AccountId, u32, Uid), BodyHash>;

/// What one side has acknowledged.
struct History {
    cache: Cache,
    account: Option<(String, AccountId)>,
}

/// What shows the fork when the sides meet.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Evidence {
    Any,
    /// The lost history has a single message.
    Noops,
    /// The lineages do not reach the fork.
    Operations,
}

/// A whole seed, from a cluster that has just formed. In half of them the nemesis strikes for `length` as they meet.
pub async fn run(world: &Arc<World>, random: Random, length: Duration, forced: Option<Scenario>) {
    let scenario = async {
        let Some(mut stage) = Stage::prepare(world, random, CLIENT).await else { return };
        dav::visit(world).await;
        let has_joins = stage.random.chance(30) || forced == Some(Scenario::TwoJoins);
        let histories =
            if has_joins { diverge_with_joins(&mut stage, forced).await } else { diverge(&mut stage).await };
        let Some(histories) = histories else { return };
        if stage.random.chance(50) {
            nemesis::run(world.clone(), stage.random.fork(), length).await;
            sleep(Duration::from_secs(5)).await;
            nemesis::calm(world);
        }
        stage.deliver(2).await;
        check(&mut stage, &histories).await;
    };
    if timeout(SCENARIO_TIMEOUT, scenario).await.is_err() {
        world.violation(format!("liveness: the divergence does not end; {}", liveness::replicas(world)));
    }
}

async fn diverge(stage: &mut Stage) -> Option<[History; 2]> {
    let world = stage.world.clone();
    let [holder, absent] = stage.peers;
    let evidence = *stage.random.pick(&[Evidence::Any, Evidence::Any, Evidence::Noops, Evidence::Operations])?;
    world.elsewhere.lock().is_down = true;
    propose(stage, DirectoryCommand::AddDomain { name: DOMAIN.into() }).await;
    if evidence != Evidence::Noops {
        take_mail(stage).await;
    }
    world.crash(absent);
    if evidence == Evidence::Noops {
        stage.deliver(1).await;
        sleep(BALANCED).await;
    }
    let image = world.with_host(stage.sick, |host| host.image())?;
    let first = if evidence == Evidence::Noops { take_one_message(stage).await } else { live(stage, "first").await };
    if evidence == Evidence::Operations {
        sleep(IDLE).await;
    }
    let log_ends: Vec<_> = groups().map(|group| log(&world, holder, group)?.last_index()).collect();
    world.crash(holder);
    world.roll_back(stage.sick, image);
    world.happened("divergence");
    world.start(absent);
    world.start(stage.sick);
    if evidence == Evidence::Operations {
        stage.deliver(PURGING_MESSAGES).await;
    }
    let second = live(stage, "second").await;
    if evidence == Evidence::Operations {
        forget_lineages(&world, [absent, stage.sick], &log_ends);
    }
    world.start(holder);
    Some([first, second])
}

/// One or two machines join in the lost history, and get replicas. The other one continues with the first three.
async fn diverge_with_joins(stage: &mut Stage, forced: Option<Scenario>) -> Option<[History; 2]> {
    let world = stage.world.clone();
    let [holder, other] = stage.peers;
    world.elsewhere.lock().is_down = true;
    propose(stage, DirectoryCommand::AddDomain { name: DOMAIN.into() }).await;
    take_mail(stage).await;
    world.crash(other);
    let mut images = vec![(stage.sick, world.with_host(stage.sick, |host| host.image())?)];
    // Mail that both full nodes have confirmed has no third copy on a witness.
    if stage.random.chance(50) && !world.is_witness(holder) {
        images.push((other, world.with_host(other, |host| host.image())?));
        world.start(other);
    }
    let last = world.machines().into_iter().max()?;
    let has_two = stage.random.chance(30) || forced == Some(Scenario::TwoJoins);
    let newcomers = last + 1..=last + if has_two { 2 } else { 1 };
    for machine in newcomers.clone() {
        changes::join(&world, machine).await;
    }
    sleep(BALANCED).await;
    let first = live(stage, "first").await;
    // Two disks that go back are a majority, which alone may have the last acknowledged entry.
    if images.len() == 2 {
        sleep(REPLICATED).await;
    }
    let returning = || newcomers.clone().chain([holder]);
    returning().for_each(|machine| world.crash(machine));
    images.into_iter().for_each(|(machine, image)| world.roll_back(machine, image));
    world.happened("divergence");
    world.happened("join in a lost history");
    faults::mark_if("two joins in a lost history", || newcomers.clone().count() == 2);
    world.start(other);
    world.start(stage.sick);
    let second = live(stage, "second").await;
    returning().for_each(|machine| world.start(machine));
    Some([first, second])
}

async fn live(stage: &mut Stage, name: &str) -> History {
    let address = format!("{name}@{DOMAIN}");
    let credentials = Credentials::foreign(String::new());
    let add = DirectoryCommand::AddAccount { address: address.clone(), shard: GroupId(1), credentials, admin: false };
    let account = match propose(stage, add).await {
        Reply::Account(id) => Some((address, id)),
        reply => {
            stage.world.violation(format!("an account was added and the answer was {reply:?}"));
            None
        }
    };
    dav::visit(&stage.world).await;
    sleep(IDLE).await;
    History { cache: take_mail(stage).await, account }
}

/// In a shard that the sick node leads, so that its follower does not know yet that the message is committed.
async fn take_one_message(stage: &mut Stage) -> History {
    sleep(IDLE).await;
    let is_led = |account: &AccountId| outside::leader(&stage.world, shard_of(*account)) == Some(stage.sick);
    let account = ACCOUNTS.into_iter().find(is_led).unwrap_or(ACCOUNTS[0]);
    let bytes = stage.client.write();
    stage.deliver_to(account, bytes).await;
    History { cache: cache(&stage.world), account: None }
}

async fn propose(stage: &mut Stage, command: DirectoryCommand) -> Reply {
    stage.client.carry_out(GroupId::DIRECTORY, move |_| Ok(Command::Directory(command.clone()))).await
}

fn log(world: &World, machine: Machine, group: GroupId) -> Option<GroupLog> {
    Some(world.life(machine)?.store.group(group).ok()?.0)
}

/// As after thousands of elections, in each shard that only a snapshot can continue from `log_ends`.
fn forget_lineages(world: &World, machines: [Machine; 2], log_ends: &[Option<u64>]) {
    machines.into_iter().for_each(|machine| world.crash(machine));
    machines.into_iter().for_each(|machine| world.start(machine));
    // No replica has started yet.
    for (shard, end) in groups().zip(log_ends).skip(1) {
        let logs = || machines.into_iter().filter_map(|machine| log(world, machine, shard));
        let first_index = |log: GroupLog| Some(log.read(0..u64::MAX, 1).ok()?.first()?.0);
        if logs().all(|log| first_index(log) > end.map(|end| end + 1)) {
            world.happened("lineage forgotten");
            for log in logs() {
                let no_spans = model::codec::encode(&Vec::<()>::new());
                let history = log.read_history().ok().flatten().unwrap_or_default();
                if log.write_history(history.to_vec(), Some(no_spans)).is_err() {
                    world.violation("a lineage cannot be written".into());
                }
            }
        }
    }
}

/// Either history may be the longer one, have the higher term, or have purged the entries that both share.
async fn take_mail(stage: &mut Stage) -> Cache {
    for _ in 0..stage.random.below(3) {
        stage.world.crash(stage.sick);
        stage.world.start(stage.sick);
        stage.deliver(1).await;
    }
    stage.send_out().await;
    let most = if stage.random.chance(25) { 60 } else { 5 };
    let count = stage.random.range(1, most);
    stage.deliver(count).await;
    // Without the pause, a follower has the last entry but does not know that it is committed.
    if stage.random.chance(70) {
        sleep(Duration::from_millis(stage.random.below(3_000))).await;
    }
    cache(&stage.world)
}

async fn check(stage: &mut Stage, histories: &[History]) {
    let world = stage.world.clone();
    let is_complete = |account| {
        let sent = world.book.lock().mail.keys().filter(|(of, _)| *of == account).count();
        inboxes(&world, account).iter().filter(|inbox| inbox.messages.len() >= sent).count() == 3
    };
    world.until(SALVAGE_TIMEOUT, || ACCOUNTS.into_iter().all(is_complete)).await;
    sleep(QUIET).await;
    stage.recover().await;
    for account in ACCOUNTS {
        stage.client.read(account, "INBOX").await;
    }
    let caches = || histories.iter().map(|history| &history.cache);
    let is_reused = |(key, hash): &(_, BodyHash)| caches().any(|old| old.get(key).is_some_and(|old| old != hash));
    if let Some(((account, uidvalidity, uid), _)) = cache(&world).into_iter().find(is_reused) {
        world.violation(format!("I6: UID {uid} of account {} names two messages under {uidvalidity}", account.0));
    }
    check_accounts(&world, histories);
    dav::check(&world).await;
    incidents::check(&world);
    if world.book.lock().faults.contains_key("join in a lost history") {
        release_doubtful(stage).await;
    }
    world.elsewhere.lock().is_down = false;
    if outside::drain(&world).await {
        outside::check(&world);
    }
    liveness::check(&world).await;
    replicas::check(&world);
    acknowledged::check(&world);
    bodies::check(&world);
    witness::check_quiet(&world).await;
}

/// As an operator does. Where both sides had a quorum, a retry can put one operation into both histories, and a salvage
/// then cannot rule out that this one has queued the message.
async fn release_doubtful(stage: &mut Stage) {
    let world = stage.world.clone();
    for shard in groups().skip(1) {
        let rows = outside::leader(&world, shard).and_then(|machine| world.cluster(machine)?.read_stale(shard).ok());
        let queued = rows.and_then(|rows| queue::view::list(&rows, None, usize::MAX).ok()).unwrap_or_default();
        for (message, _) in queued.into_iter().filter(|(_, row)| HoldReason::of(row) == Some(HoldReason::Salvaged)) {
            world.happened("salvaged mail on hold");
            stage.client.carry_out(shard, move |_| Ok(Command::Queue(QueueCommand::Retry { message }))).await;
        }
    }
}

/// A shard that has not diverged would have mail and rights under these ids.
fn check_accounts(world: &World, histories: &[History]) {
    for (machine, store) in world.stores_with(GroupId::DIRECTORY) {
        let id_of = |address| view::account_id(&store.state(GroupId::DIRECTORY).ok()?.read().ok()?, address).ok()?;
        for (address, id) in histories.iter().filter_map(|history| history.account.as_ref()) {
            let found = id_of(address);
            if found != Some(*id) {
                world.violation(format!("I19: {address} was {id:?}, and is {found:?} on machine {machine}"));
            }
        }
    }
}

fn inboxes(world: &World, account: AccountId) -> Vec<Seen> {
    let shard = shard_of(account);
    let stores = world.stores_with(shard).into_iter();
    stores.filter_map(|(_, store)| look(&store.state(shard).ok()?.read().ok()?, account, "INBOX").ok()?).collect()
}

fn cache(world: &World) -> Cache {
    let mut cache = Cache::new();
    for account in ACCOUNTS {
        for Seen { row, messages, .. } in inboxes(world, account) {
            cache.extend(messages.into_iter().map(|(uid, (_, hash))| ((account, row.uidvalidity, uid), hash)));
        }
    }
    cache
}
