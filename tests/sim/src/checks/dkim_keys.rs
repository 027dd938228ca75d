//! Every local domain gets DKIM keys, a scheduled rotation completes once its records are published, and all nodes sign with
//! the same key of each kind. A key that has been listed as signing is never overwritten: its record may be in the DNS.

use crate::administration::dkim::{NEW_DOMAINS, OLD_DOMAINS, publish};
use crate::administration::on;
use crate::network::Machine;
use crate::world::World;
use crate::world::administration::Administration;
use crate::world::host::true_clock;
use cluster::runtime::{Instant, sleep};
use mail_core::dkim::{DomainKey, KeyState, Record, read, states};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The age of a key at its rotation, and some rounds of the job.
const PATIENCE: Duration = Duration::from_secs(20);

/// To be called after the faults.
pub async fn check(world: &Arc<World>, administration: &Administration) {
    let mut stored = BTreeSet::new();
    for domain in OLD_DOMAINS.into_iter().chain(NEW_DOMAINS) {
        // Before anything lists them, since that creates missing keys.
        if keys_on(world, world.any_machine(), domain).await.is_empty() {
            world.violation(format!("dkim: {domain} has no keys"));
        }
        complete_rotation(world, administration, domain).await;
        let keys = keys_on(world, world.any_machine(), domain).await;
        for machine in world.full_machines() {
            let there = keys_on(world, machine, domain).await;
            let states = there.iter().zip(states(&there, true_clock().now()));
            let signing = states.filter(|(_, state)| *state == KeyState::Signing);
            let kinds: Vec<&str> = signing.map(|(key, _)| key.kind.as_str()).collect();
            if there != keys || kinds != ["rsa", "ed25519"] {
                world.violation(format!("dkim: machine {machine} has {there:?} for {domain}, another has {keys:?}"));
            }
        }
        stored.extend(keys.iter().filter_map(|key| Record::of(domain, key)).map(|record| (record.name, record.text)));
    }
    let seen = administration.signing_keys.lock().clone();
    for (name, _) in seen.difference(&stored) {
        world.violation(format!("dkim: the signing key {name} was overwritten"));
    }
}

/// Publishes records until the successors of the signing keys have their time.
async fn complete_rotation(world: &World, administration: &Administration, domain: &str) {
    let deadline = Instant::now() + PATIENCE;
    while !publish(world, administration, domain, false).await.iter().any(|key| key.state == "waiting") {
        if Instant::now() >= deadline {
            return world.violation(format!("dkim: the rotation of {domain} does not complete"));
        }
        sleep(Duration::from_millis(800)).await;
    }
}

async fn keys_on(world: &World, machine: Machine, domain: &'static str) -> Vec<DomainKey> {
    let keys = on(world, machine, |node| async move {
        node.directory.catch_up().await;
        read(&node.directory, domain).unwrap_or_default()
    });
    keys.await.unwrap_or_default()
}
