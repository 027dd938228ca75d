//! Leaders stay while their groups rest and while nodes are far apart, and are replaced when they fail.

use super::stage::Stage;
use crate::checks::outside::leader;
use crate::world::{World, groups};
use cluster::limits::{REST_AFTER, REST_UNCHECKED_MAX};
use cluster::runtime::sleep;
use model::GroupId;
use std::collections::BTreeMap;
use std::time::Duration;

/// Several elections on a LAN.
const FAILOVER_MAX: Duration = Duration::from_secs(5);
/// The same at a distance.
const DISTANT_FAILOVER_MAX: Duration = Duration::from_secs(15);
/// Time to measure a delay that has risen.
const MEASURED_AFTER: Duration = Duration::from_secs(5);

/// The term of each group, and the transfers of leadership so far.
struct Terms {
    terms: BTreeMap<GroupId, u64>,
    transfers: u64,
}

impl Terms {
    async fn now(world: &World) -> Self {
        let transfers = world.links.transfers();
        // An earlier transfer ends meanwhile.
        sleep(MEASURED_AFTER).await;
        Terms { terms: highest_terms(world), transfers }
    }

    /// The balancer may move a leader, which is no election.
    fn check(&self, world: &World, circumstance: &str) {
        let terms = highest_terms(world);
        if terms != self.terms && world.links.transfers() == self.transfers {
            world.violation(format!("liveness: elections {circumstance}: terms {:?} became {terms:?}", self.terms));
        }
    }
}

/// The term of each group.
pub fn highest_terms(world: &World) -> BTreeMap<GroupId, u64> {
    let mut terms: BTreeMap<GroupId, u64> = BTreeMap::new();
    let clusters = world.machines().into_iter().filter_map(|machine| world.cluster(machine));
    for status in clusters.flat_map(|cluster| cluster.status().groups) {
        let term = terms.entry(status.group).or_default();
        *term = status.term.max(*term);
    }
    terms
}

/// An idle cluster loses one link. Then a leader restarts before its followers miss it.
pub async fn rest(stage: &mut Stage) {
    let world = stage.world.clone();
    world.happened("scenario: rest");
    let terms = Terms::now(&world).await;
    sleep(REST_AFTER + REST_UNCHECKED_MAX).await;
    terms.check(&world, "at rest");
    world.links.cut(stage.peers[0], stage.sick);
    if stage.random.chance(50) {
        world.links.cut(stage.sick, stage.peers[0]);
    }
    sleep(FAILOVER_MAX).await;
    terms.check(&world, "although each leader has a quorum");
    world.links.heal();
    stage.deliver(1).await;
    sleep(REST_AFTER + REST_UNCHECKED_MAX).await;
    world.crash(stage.sick);
    world.start(stage.sick);
    check_failover(&world, FAILOVER_MAX).await;
}

/// One node is far away, or all are. Mail arrives with pauses, and then a leader dies.
pub async fn distance(stage: &mut Stage) {
    let world = stage.world.clone();
    world.happened("scenario: distance");
    let distant = if stage.random.chance(50) { vec![stage.sick] } else { world.machines() };
    world.links.set_distant(distant.into_iter().collect());
    sleep(MEASURED_AFTER).await;
    let terms = Terms::now(&world).await;
    for _ in 0..3 {
        stage.deliver(2).await;
        sleep(Duration::from_millis(stage.random.range(500, 8_000))).await;
    }
    terms.check(&world, "at a distance");
    world.crash(stage.sick);
    check_failover(&world, DISTANT_FAILOVER_MAX).await;
    stage.deliver(1).await;
    world.links.set_distant([].into());
    world.start(stage.sick);
}

async fn check_failover(world: &World, within: Duration) {
    if !world.until(within, || groups().all(|group| leader(world, group).is_some())).await {
        world.violation(format!("liveness: a group has no leader {within:?} after its leader has failed"));
    }
}
