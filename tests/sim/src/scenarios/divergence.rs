//! A rollback that nobody can notice in time, so that two majorities commit different mail. When they meet, all of it
//! returns to its mailbox once, no UID names two messages, and the incident is reported (I1, I6, I19).

use super::SCENARIO_TIMEOUT;
use super::stage::{ACCOUNTS, Stage};
use crate::checks::uids::Seen;
use crate::checks::{acknowledged, bodies, incidents, liveness, outside, replicas};
use crate::client::look;
use crate::nemesis;
use crate::random::Random;
use crate::world::{World, shard_of};
use cluster::runtime::{sleep, timeout};
use model::{AccountId, BodyHash, Uid};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// Until replicas are rebuilt and their mail has returned.
const SALVAGE_TIMEOUT: Duration = Duration::from_secs(120);
/// A salvage that is wrongly repeated has happened by then.
const QUIET: Duration = Duration::from_secs(15);

/// What a client of one history could have cached, by account, UIDVALIDITY and UID.
type Cache = BTreeMap<(AccountId, u32, Uid), BodyHash>;

/// A whole seed, from a cluster that has just formed. In half of them the nemesis strikes for `length` as they meet.
pub async fn run(world: &Arc<World>, random: Random, length: Duration) {
    let scenario = async {
        let Some(mut stage) = Stage::prepare(world, random).await else { return };
        let Some(caches) = diverge(&mut stage).await else { return };
        if stage.random.chance(50) {
            nemesis::run(world.clone(), stage.random.fork(), length).await;
            sleep(Duration::from_secs(5)).await;
            nemesis::calm(world);
        }
        stage.deliver(2).await;
        check(&mut stage, &caches).await;
    };
    if timeout(SCENARIO_TIMEOUT, scenario).await.is_err() {
        world.violation(format!("liveness: the divergence does not end; {}", liveness::replicas(world)));
    }
}

async fn diverge(stage: &mut Stage) -> Option<[Cache; 2]> {
    let world = stage.world.clone();
    let [holder, absent] = stage.peers;
    world.elsewhere.lock().is_down = true;
    take_mail(stage).await;
    world.crash(absent);
    let image = world.with_host(stage.sick, |host| host.image())?;
    let first = take_mail(stage).await;
    world.crash(holder);
    world.roll_back(stage.sick, image);
    world.happened("divergence");
    world.start(absent);
    world.start(stage.sick);
    let second = take_mail(stage).await;
    world.start(holder);
    Some([first, second])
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

async fn check(stage: &mut Stage, caches: &[Cache]) {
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
    let is_reused = |(key, hash): &(_, BodyHash)| caches.iter().any(|old| old.get(key).is_some_and(|old| old != hash));
    if let Some(((account, uidvalidity, uid), _)) = cache(&world).into_iter().find(is_reused) {
        world.violation(format!("I6: UID {uid} of account {} names two messages under {uidvalidity}", account.0));
    }
    incidents::check(&world);
    world.elsewhere.lock().is_down = false;
    if outside::drain(&world).await {
        outside::check(&world);
    }
    liveness::check(&world).await;
    replicas::check(&world);
    acknowledged::check(&world);
    bodies::check(&world);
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
