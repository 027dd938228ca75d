//! Machines that come and go for good while things go wrong: an operator invites a new one, takes an old one out, and
//! tries again until it is done, as an operator does. Ends with as many machines as there were.
//! A witness is replaced by a witness.

use super::checks::outside::leader;
use super::network::{Machine, address_of};
use super::random::Random;
use super::world::{LOOK, World, groups};
use cluster::runtime::{sleep, spawn, timeout};
use cluster::{Cluster, Join};
use model::directory::DirectoryCommand;
use model::directory::members::MemberCommand;
use model::directory::row::NodeState;
use model::directory::view;
use model::{Command, GroupId, NodeId, OperationId, Refusal, Reply};
use parking_lot::Mutex;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// How long an operator waits for one answer.
const ANSWER: Duration = Duration::from_secs(8);

/// How long machines may take to run again before it is asked whom they know.
const STARTS: Duration = Duration::from_secs(30);

/// How long it may take to remove a machine that finds no member.
const STRANDED_PATIENCE: Duration = Duration::from_secs(120);

/// What is under way.
#[derive(Clone, Default)]
pub struct Changes {
    under_way: Arc<Mutex<BTreeSet<String>>>,
}

impl Changes {
    /// What has not ended.
    pub fn under_way(&self) -> Vec<String> {
        self.under_way.lock().iter().cloned().collect()
    }

    fn begin(&self, what: String, change: impl Future<Output = ()> + Send + 'static) {
        self.under_way.lock().insert(what.clone());
        let under_way = self.under_way.clone();
        spawn(async move {
            change.await;
            under_way.lock().remove(&what);
        });
    }

    /// Exchanges machines, one after the other or at the same time: `first` is the number of the first new one.
    pub fn exchange(&self, world: &Arc<World>, mut random: Random, first: Machine, count: Machine) {
        for machine in first..first + count {
            let (changes, world, mut random) = (self.clone(), world.clone(), random.fork());
            let what = format!("the exchange for machine {machine}");
            self.begin(what, async move {
                sleep(Duration::from_millis(random.range(100, 9_000))).await;
                let leaving = random.pick(&world.staying()).copied();
                if leaving.is_some_and(|leaving| world.is_last_witness(leaving)) {
                    world.plan_witness(machine);
                }
                // The removal of a full node is refused until its successor is there.
                let may_leave_first = !world.has_witness() || leaving.is_some_and(|leaving| world.is_witness(leaving));
                let (coming, going) = (world.clone(), world.clone());
                let join = async move { join(&coming, machine).await };
                let leave = async move {
                    if let Some(leaving) = leaving.filter(|leaving| going.begins_to_leave(*leaving)) {
                        remove(&going, leaving).await;
                    }
                };
                match random.below(3) {
                    0 => {
                        join.await;
                        leave.await;
                    }
                    1 if may_leave_first => {
                        leave.await;
                        join.await;
                    }
                    _ => {
                        changes.begin(format!("the coming of machine {machine}"), join);
                        leave.await;
                    }
                }
            });
        }
    }
}

/// Takes out the machines that find nobody: while they were away every node they knew was removed. Nobody whom they do
/// not know may speak to them, so an operator has others in their place.
pub async fn remove_stranded(world: &Arc<World>) {
    let machines = world.machines();
    world.until(STARTS, || machines.iter().all(|machine| world.cluster(*machine).is_some())).await;
    let finds_nobody = |machine: &Machine| {
        let known = world.links.known_to(*machine);
        !known.is_empty() && !known.iter().any(|other| other != machine && machines.contains(other))
    };
    for machine in machines.iter().copied().filter(finds_nobody).collect::<Vec<_>>() {
        world.happened("removal of a stranded machine");
        world.begins_to_leave(machine);
        let removal = async {
            if world.has_witness() && !world.is_witness(machine) && world.full_machines().len() <= 2 {
                join(world, world.unused_machine()).await;
            }
            remove(world, machine).await;
        };
        if timeout(STRANDED_PATIENCE, removal).await.is_err() {
            world.violation(format!("liveness: machine {machine}, which finds nobody, cannot be removed"));
        }
    }
}

/// Invites a new machine until its node runs.
pub async fn join(world: &Arc<World>, machine: Machine) {
    loop {
        let through = world.any_machine();
        let token =
            world.ask(through, |cluster| async move { cluster.create_token(Duration::from_secs(86_400)).await });
        if let Ok(Some(Ok(token))) = timeout(ANSWER, token).await {
            let join = Join { address: address_of(through).to_string(), token };
            if world.life(machine).is_some() {
                world.invite(machine, join)
            } else {
                world.add(machine, Some(join))
            }
            while !world.was_not_let_in(machine) {
                if world.cluster(machine).is_some() {
                    world.happened("join");
                    return;
                }
                sleep(LOOK).await;
            }
        }
        sleep(10 * LOOK).await;
    }
}

/// Has a machine's node leave, and switches the machine off once the directory says that it is removed.
async fn remove(world: &Arc<World>, machine: Machine) {
    let node = loop {
        match world.cluster(machine) {
            Some(cluster) => break cluster.node(),
            None => sleep(LOOK).await,
        }
    };
    remove_node(world, machine, node).await;
}

/// As [`remove`], also for a machine that no longer exists.
pub async fn remove_node(world: &Arc<World>, machine: Machine, node: NodeId) {
    let mut tries = 0;
    loop {
        tries += 1;
        let through = world.any_machine();
        let left = world.ask(through, move |cluster| leave(cluster, node, machine, tries));
        match timeout(ANSWER, left).await {
            Ok(Some(Some(true))) => break,
            Ok(Some(Some(false))) => return,
            _ => sleep(LOOK).await,
        }
    }
    loop {
        mark_outdated_directory(world, machine, node);
        let through = world.any_machine();
        let state = world.ask(through, move |cluster| async move {
            cluster.nodes().await.ok().and_then(|nodes| nodes.get(&node).map(|row| row.state))
        });
        if matches!(timeout(ANSWER, state).await, Ok(Some(Some(NodeState::Removed)))) {
            break;
        }
        sleep(10 * LOOK).await;
    }
    world.retire(machine);
    world.happened("removal");
}

/// Marks what a leaving node does not know when all groups have released it, so that its directory stays as it is.
fn mark_outdated_directory(world: &World, machine: Machine, node: NodeId) -> Option<()> {
    let directory = |machine| world.cluster(machine)?.read_stale(GroupId::DIRECTORY).ok();
    let placed = view::groups(&directory(leader(world, GroupId::DIRECTORY)?)?).ok()?;
    if placed.values().all(|row| row.replica_on(node).is_none()) {
        let known = view::nodes(&directory(machine)?).ok()?;
        let is_active = || known.get(&node).is_some_and(|row| row.state == NodeState::Active);
        faults::mark_if("released node does not know that it leaves", is_active);
        let mut leaders = groups().filter_map(|group| world.cluster(leader(world, group)?));
        let lacks_leader = || leaders.any(|leader| !known.contains_key(&leader.node()));
        faults::mark_if("released node does not know a leader", lacks_leader);
    }
    Some(())
}

/// Says that a node leaves.
pub fn leave_command(node: NodeId) -> Command {
    Command::Directory(DirectoryCommand::Members(MemberCommand::SetState { node, state: NodeState::Leaving }))
}

/// Proposes [`leave_command`]; `Some(false)` when that is refused for good.
async fn leave(cluster: Cluster, node: NodeId, machine: Machine, number: u64) -> Option<bool> {
    let mut name = [0xee; 10];
    name[..8].copy_from_slice(&number.to_be_bytes());
    name[8] = machine;
    let operation = OperationId::new(1_800_000_000_002, name);
    match cluster.propose(GroupId::DIRECTORY, operation, leave_command(node)).await {
        Ok(Reply::Done) => Some(true),
        Ok(Reply::Refused(Refusal::FullNodes)) => {
            sleep(10 * LOOK).await;
            None
        }
        // It may be so far already: an earlier try was carried out and its answer lost.
        Ok(_) => {
            let nodes = cluster.nodes().await.ok()?;
            Some(matches!(nodes.get(&node)?.state, NodeState::Leaving | NodeState::Removed))
        }
        Err(_) => None,
    }
}
