//! Links between running nodes break, and stay broken while a majority can still talk.
//!
//! Random faults excuse any outage, so they cannot show that a cluster serves. Here nothing else is wrong: soon after
//! the cut some node is ready, every ready node serves every shard at the first attempt, and leaders stay.

use super::timing::highest_terms;
use crate::book::Mail;
use crate::checks::outside::leader;
use crate::checks::{liveness, status};
use crate::client::{Client, hash_of};
use crate::network::Machine;
use crate::random::Random;
use crate::world::{World, groups, shard_of};
use cluster::limits::DETOUR_REMEMBERED_FOR;
use cluster::runtime::sleep;
use mail_core::health::{Obstacle, Outages};
use model::AccountId;
use model::mailbox::MailboxCommand;
use std::sync::Arc;
use std::time::Duration;

/// The promise: so long after a cut, every account is served.
const SERVED_WITHIN: Duration = Duration::from_secs(30);
/// How long leaders are watched after that. Longer than the balancer rests between two transfers of a group.
const WATCHED_FOR: Duration = Duration::from_secs(40);
/// One in each shard.
const ACCOUNTS: [AccountId; 2] = [AccountId(9_100), AccountId(9_101)];
/// A number that no other client has.
const CLIENT: u64 = 910;
/// Too large to travel in an entry.
const LARGE_BYTES: usize = 40_000;
/// A sick disk of the faults before counts as such for 40 s more.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);

/// Directions of links, from and to, and what they lose.
#[derive(Debug)]
struct Cut {
    ways: Vec<(Machine, Machine)>,
    passes_small_packets: bool,
}

/// Does nothing with fewer than three machines.
pub async fn run(world: &Arc<World>, mut random: Random) {
    let Some(cut) = draw(world, &mut random) else { return };
    let mut client = Client::new(world, CLIENT);
    for account in ACCOUNTS {
        let address = format!("l{}@example.org", account.0);
        client.command(account, MailboxCommand::CreateAccount { account, address }).await;
    }
    if !world.until(RECOVERY_TIMEOUT, || ready(world) == world.full_machines()).await {
        return world.violation(format!("liveness: not all nodes become ready; {}", liveness::replicas(world)));
    }
    // Leaders return to the nodes that have used a detour before.
    sleep(DETOUR_REMEMBERED_FOR + WATCHED_FOR).await;

    cut.strike(world);
    world.happened("lasting cut");
    sleep(SERVED_WITHIN).await;
    check_service(world, &mut client, &cut).await;

    let terms = highest_terms(world);
    if !cut.passes_small_packets && random.chance(30) {
        // A link that comes and goes.
        world.links.heal();
        sleep(WATCHED_FOR / 2).await;
        cut.strike(world);
    }
    sleep(WATCHED_FOR).await;
    if highest_terms(world) != terms {
        world.violation(format!("availability: terms {terms:?} become {:?} with {cut:?}", highest_terms(world)));
    }
    let is_end = |machine| cut.ways.iter().any(|(from, to)| [*from, *to].contains(&machine));
    faults::mark_if("leaders avoid a broken link", || {
        groups().all(|group| leader(world, group).is_some_and(|at| !is_end(at)))
    });
    check_service(world, &mut client, &cut).await;

    status::check(world, &mut random).await;
    world.links.heal();
    liveness::check(world).await;
}

fn draw(world: &World, random: &mut Random) -> Option<Cut> {
    let mut machines = world.machines();
    machines.sort_by_cached_key(|_| random.number());
    // The link between the two servers matters most.
    if random.chance(70) {
        machines.sort_by_key(|machine| world.is_witness(*machine));
    }
    let [one, other, _, ..] = machines[..] else { return None };

    let mut zones = world.zones();
    zones.sort_by_cached_key(|_| random.number());
    let passes_small_packets = random.chance(30);
    let mut ways = match (&zones[..], &machines[..], random.below(3)) {
        ([one, other, _, ..], _, 0) => {
            world.happened("lasting cut between zones");
            let others = world.machines_in(other);
            world.machines_in(one).into_iter().flat_map(|from| others.iter().map(move |to| (from, *to))).collect()
        }
        (_, [_, rest @ ..], 1) if passes_small_packets => rest.iter().map(|to| (one, *to)).collect(),
        // Three cuts cannot part five machines, and these make the way between the first two long.
        (_, [_, _, third, fourth, _, ..], 1) => vec![(one, other), (one, *third), (other, *fourth)],
        _ => vec![(one, other)],
    };

    if random.chance(50) {
        ways.extend(ways.clone().into_iter().map(|(from, to)| (to, from)));
    }
    Some(Cut { ways, passes_small_packets })
}

impl Cut {
    fn strike(&self, world: &World) {
        for (from, to) in self.ways.iter().copied() {
            if self.passes_small_packets { world.links.narrow(from, to) } else { world.links.cut(from, to) }
        }
    }
}

/// The machines whose `/readyz` succeeds.
fn ready(world: &World) -> Vec<Machine> {
    let is_ready = |cluster| Obstacle::find(&cluster, &Outages::default()).is_none_or(|it| !it.fails_readiness());
    world.full_machines().into_iter().filter(|machine| world.cluster(*machine).is_some_and(is_ready)).collect()
}

async fn check_service(world: &Arc<World>, client: &mut Client, cut: &Cut) {
    let ready = ready(world);
    if ready.is_empty() {
        world.violation(format!("availability: no node is ready with {cut:?}; {}", liveness::replicas(world)));
    }

    for (machine, account) in ready.into_iter().flat_map(|machine| ACCOUNTS.map(|account| (machine, account))) {
        let mut bytes = client.write();
        bytes.resize(LARGE_BYTES, b'x');
        let key = (account, hash_of(&bytes));
        world.book.lock().mail.insert(key, Mail::Tried);

        let is_delivered = client.deliver_once(machine, account, bytes).await;
        if is_delivered {
            world.book.lock().mail.insert(key, Mail::Acknowledged);
        }
        let read =
            world.ask(machine, move |cluster| async move { cluster.read(shard_of(account)).await.is_ok() }).await;

        if !is_delivered || read != Some(true) {
            let (shard, replicas) = (shard_of(account), liveness::replicas(world));
            world.violation(format!(
                "availability: machine {machine} is ready and fails {shard} with {cut:?}; {replicas}"
            ));
        }
    }
}
