//! I15: body files are flipped, cut and deleted, and rows are changed. No reader may get a wrong byte, and the scrub
//! must leave nothing for the checks `bodies` and `replicas` to find.

use crate::checks::liveness;
use crate::client::hash_of;
use crate::network::Machine;
use crate::random::Random;
use crate::world::host::STRAY_KEY;
use crate::world::{SHARDS, World};
use bytes::Bytes;
use cluster::runtime::{Instant, blocking, sleep};
use cluster::{BodyFallback, Cluster};
use futures::StreamExt;
use futures::stream::BoxStream;
use model::{BodyHash, GroupId, Read};
use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use storage::Store;
use storage::bodies::place;

const PATIENCE: Duration = Duration::from_secs(180);

/// Damages bodies during the other faults. On one machine only, so that an acknowledged message keeps a sound copy.
pub async fn run(world: Arc<World>, mut random: Random, length: Duration) {
    let until = Instant::now() + length;
    let Some(machine) = random.pick(&world.machines()).copied() else { return };
    while Instant::now() < until {
        sleep(Duration::from_millis(random.range(50, 700))).await;
        let Some(store) = world.life(machine).map(|life| life.store) else { continue };
        let Some(hash) = any_body(&store, &mut random) else { continue };
        // Two removals can leave this machine with the only copy. A witness gives its copy up.
        let mut others = world.staying().into_iter().filter(|other| *other != machine && !world.is_witness(*other));
        if !others.any(|other| world.life(other).is_none_or(|life| life.store.bodies().open_here(&hash).is_ok())) {
            continue;
        }
        let Ok(name) = damage(&store, &hash, random.below(3), &mut random) else { continue };
        world.happened(name);
        faults::mark("body damaged");
        if random.chance(50) && !world.is_witness(machine) {
            read(&world, machine, hash).await;
        }
    }
}

/// After the faults: changes a row of one replica, lets every machine scrub, and damages all copies of a body.
pub async fn scrub(world: &Arc<World>, mut random: Random) {
    let shard = any_shard(&mut random);
    let Some((victim, _)) = random.pick(&world.stores_with(shard)).cloned() else { return };
    let stray_row = || world.cluster(victim)?.read_stale(shard).ok()?.get(STRAY_KEY).ok();
    if world.hosts.lock().get(&victim).is_some_and(|host| host.add_stray_row(shard).is_ok()) {
        world.happened("changed row");
    }
    for machine in world.machines() {
        world.ask(machine, |cluster| async move { cluster.start_scrubbing(None) }).await;
    }
    world.ask(victim, |cluster| async move { cluster.damage_reports(true, PATIENCE).await }).await;
    let has_ended = |cluster: Cluster| cluster.scrub_progress().finished_at.is_some();
    if !world.until(PATIENCE, || world.machines().into_iter().filter_map(|it| world.cluster(it)).all(has_ended)).await {
        world.violation("I15: the scrub does not end".into());
    }
    if !world.until(PATIENCE, || stray_row() == Some(None) && liveness::is_whole(world)).await {
        world.violation(format!("I15: the changed replica of {shard} on machine {victim} is not replaced"));
    }
    liveness::check(world).await;
    let reader = if world.is_witness(victim) { world.any_machine() } else { victim };
    lose_all_copies(world, reader, &mut random).await;
}

async fn lose_all_copies(world: &Arc<World>, reader: Machine, random: &mut Random) {
    let Some(cluster) = world.cluster(reader) else { return };
    let Some(hash) = any_body(cluster.store(), random) else { return };
    let Some(bytes) = read(world, reader, hash).await else { return };
    for life in world.machines().into_iter().filter_map(|machine| world.life(machine)) {
        // Not every machine has it.
        let _ = damage(&life.store, &hash, 0, random);
    }
    cluster.set_body_fallback(Arc::new(Backup(vec![b'?'; bytes.len()].into())));
    read(world, reader, hash).await;
    cluster.set_body_fallback(Arc::new(Backup(bytes.into())));
    for machine in [reader].into_iter().chain(world.full_machines()) {
        if read(world, machine, hash).await.is_none() {
            world.violation(format!("I15: machine {machine} cannot read a body that the backup has"));
        }
    }
    world.happened("all copies damaged");
}

struct Backup(Bytes);

impl BodyFallback for Backup {
    fn fetch(&self, _: GroupId, _: BodyHash, size: u64) -> BoxStream<'static, io::Result<Bytes>> {
        let found = Some(self.0.clone()).filter(|bytes| bytes.len() as u64 == size);
        futures::stream::iter([found.ok_or(io::ErrorKind::NotFound.into())]).boxed()
    }
}

/// A reader may fail, but must not get other bytes.
async fn read(world: &World, machine: Machine, hash: BodyHash) -> Option<Vec<u8>> {
    let read = move |cluster: Cluster| {
        blocking(move || {
            let body = cluster.bodies().open_body(&hash).ok()?;
            let mut bytes = vec![0; body.len() as usize];
            body.read_at(0, &mut bytes).ok().map(|_| bytes)
        })
    };
    let bytes = world.ask(machine, read).await?.ok()??;
    if hash_of(&bytes) != hash {
        world.violation(format!("I15: machine {machine} served a damaged body"));
    }
    Some(bytes)
}

fn any_shard(random: &mut Random) -> GroupId {
    GroupId(1 + random.below(SHARDS.into()) as u32)
}

fn any_body(store: &Store, random: &mut Random) -> Option<BodyHash> {
    let step = store.scrub_bodies(any_shard(random), &[], &mut BTreeSet::new()).ok()?;
    random.pick(&step.checked).copied()
}

fn damage(store: &Store, hash: &BodyHash, kind: u64, random: &mut Random) -> io::Result<&'static str> {
    let file = store.disk().open_write(&place(hash))?;
    let (at, mut byte) = (random.below(file.size()?), [0]);
    file.read_at(at, &mut byte)?;
    match kind {
        0 => file.write_at(at, &byte.map(|byte| byte ^ 8)).map(|()| "flipped body"),
        1 => file.set_len(at).map(|()| "cut body"),
        _ => store.disk().unlink(&place(hash)).map(|()| "deleted body"),
    }
}
