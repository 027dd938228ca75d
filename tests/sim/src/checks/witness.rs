//! In seeds with a witness: acknowledged mail is durable on two disks at all times (I1), and the witness has no Maildir
//! and misses no body. In the end it holds no body and leads no group.

use super::liveness;
use super::outside::leader;
use crate::book::Mail;
use crate::network::Machine;
use crate::world::{World, groups};
use model::BodyHash;
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::time::Duration;
use storage::bodies::place;
use storage::disk::SimDisk;
use storage::rows::SimRows;

/// A full node's disk that has relapsed counts as sick for 40 s more, and confirmations take seconds.
const QUIET_TIMEOUT: Duration = Duration::from_secs(120);
/// The faults that spoil a copy of a body.
const DAMAGE: [&str; 4] = ["flipped body", "cut body", "deleted body", "changed row"];
/// The faults that take a whole disk.
const LOSSES: [&str; 2] = ["rollback", "destroyed disk"];

/// What holds at any moment.
pub fn check(world: &World) {
    let has_happened = |faults: &[&str]| faults.iter().any(|fault| world.book.lock().faults.contains_key(*fault));
    // Also after its promotion.
    if !has_happened(&["witness"]) {
        return;
    }
    let is_one_enough = has_happened(&DAMAGE) || has_happened(&LOSSES) || world.may_have_been_one_node();
    check_copies(world, if is_one_enough { 1 } else { 2 });
    for machine in world.witness_machines() {
        if let Some(name) = paths(world, machine).into_iter().find(|path| is_name(path)) {
            world.violation(format!("witness: machine {machine} has the name {name}"));
        }
        let missing = world.life(machine).map(|life| life.store.bodies().missing()).unwrap_or_default();
        if let Some(hash) = missing.first().filter(|_| !has_happened(&DAMAGE)) {
            world.violation(format!("witness: machine {machine} reports {} as missing", hash.to_hex()));
        }
    }
}

/// For when all nodes run and the clients have ended.
pub async fn check_quiet(world: &World) {
    for machine in world.witness_machines() {
        let files = || Vec::from_iter(paths(world, machine).into_iter().filter(|path| is_body(path)));
        let holds = |group| {
            let mut own = world.stores_with(group).into_iter().filter(|(at, _)| *at == machine);
            own.any(|(_, store)| store.state(group).is_ok_and(|state| state.holds_bodies()))
        };
        if !world.until(QUIET_TIMEOUT, || !groups().any(holds) && files().is_empty()).await {
            let (holding, files) = (Vec::from_iter(groups().filter(|group| holds(*group))), files());
            world.violation(format!("witness: machine {machine} holds bodies of {holding:?}, and has {files:?}"));
        }
        if !world.until(QUIET_TIMEOUT, || groups().all(|group| leader(world, group) != Some(machine))).await {
            world.violation(format!("witness: machine {machine} keeps leading; {}", liveness::replicas(world)));
        }
    }
    check(world);
}

fn check_copies(world: &World, required: usize) {
    let disks: Vec<Synced> = world.machines().into_iter().filter_map(|machine| Synced::on(world, machine)).collect();
    let acknowledged: BTreeSet<BodyHash> = {
        let book = world.book.lock();
        book.mail.iter().filter(|(_, mail)| **mail == Mail::Acknowledged).map(|((_, hash), _)| *hash).collect()
    };
    for hash in &acknowledged {
        // Usually the files are enough, and no log has to be decoded.
        if disks.iter().filter(|disk| disk.has_file(hash)).count() >= required {
            continue;
        }
        let copies = disks.iter().filter(|disk| disk.has_file(hash) || disk.has_inline(hash));
        let machines: Vec<Machine> = copies.map(|disk| disk.machine).collect();
        if machines.len() < required {
            return world.violation(format!("I1: acknowledged {} is durable only on {machines:?}", hash.to_hex()));
        }
    }
}

/// What a machine would have after any power cut.
struct Synced {
    machine: Machine,
    disk: SimDisk,
    rows: SimRows,
    inline: OnceCell<BTreeSet<BodyHash>>,
}

impl Synced {
    fn on(world: &World, machine: Machine) -> Option<Self> {
        let (disk, rows) = world.with_host(machine, |host| host.media())?;
        Some(Synced { machine, disk, rows, inline: OnceCell::new() })
    }

    fn has_file(&self, hash: &BodyHash) -> bool {
        let paths = [place(hash), format!("staging/{}", hash.to_hex())];
        paths.iter().any(|path| self.disk.durable(path).is_some_and(|bytes| blake3::hash(&bytes) == hash.0))
    }

    fn has_inline(&self, hash: &BodyHash) -> bool {
        self.inline.get_or_init(|| inline_bodies(&self.rows)).contains(hash)
    }
}

fn inline_bodies(rows: &SimRows) -> BTreeSet<BodyHash> {
    let mut found = BTreeSet::new();
    for entry in rows.durable_records().iter().filter_map(|record| cluster::decode_record(record).ok().flatten()) {
        found.extend(entry.command.bodies().into_iter().filter(|body| body.inline.is_some()).map(|body| body.hash));
    }
    found
}

fn paths(world: &World, machine: Machine) -> Vec<String> {
    world.with_host(machine, |host| host.media().0.paths().into_keys().collect()).unwrap_or_default()
}

fn is_name(path: &str) -> bool {
    path.starts_with("mail/") || path.starts_with("queue/")
}

/// Bodies are one directory below `bodies`.
fn is_body(path: &str) -> bool {
    path.strip_prefix("bodies/").is_some_and(|rest| rest.contains('/'))
}
