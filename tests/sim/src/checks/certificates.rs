//! Each name that points here is renewed, and every node has its latest certificate and key. No change of leader
//! causes a second certificate, a new key or an early retry.

use crate::administration::{execute, on};
use crate::world::ca::{Ca, NAMES};
use crate::world::{LOOK, World};
use cluster::runtime::{sleep, timeout};
use mail_api::admin::command;
use std::time::Duration;

/// Longer than the back-off after a certificate has expired before any leader fetched it.
const PATIENCE: Duration = Duration::from_secs(120);

/// To be called after the faults.
pub async fn check(world: &World, ca: &Ca) {
    ca.state.lock().is_reliable = true;
    for name in NAMES {
        let renewed = async {
            while !is_renewed_everywhere(world, ca, name).await {
                sleep(4 * LOOK).await;
            }
        };
        match timeout(PATIENCE, renewed).await {
            Ok(()) => world.happened("certificate renewed"),
            Err(_) => world.violation(format!("acme: not every node has a renewed certificate for {name}")),
        }
    }
    execute(world, command::CertificateOff).await;
    ca.state.lock().abuses.iter().for_each(|abuse| world.violation(format!("acme: {abuse}")));
}

async fn is_renewed_everywhere(world: &World, ca: &Ca, name: &'static str) -> bool {
    let issued: Vec<_> = ca.state.lock().issued.iter().filter(|(of, ..)| of == name).cloned().collect();
    let [_, .., (_, key, at)] = &issued[..] else { return false };
    for machine in world.full_machines() {
        let read = on(world, machine, move |node| async move {
            node.directory.with_rows(|rows| mail_operations::acme::keys(rows, name))
        });
        let Some(Ok(keys)) = read.await else { return false };
        if keys.chain != format!("{name} {key} {at}") || keys.current.is_none_or(|stored| stored.private != *key) {
            return false;
        }
    }
    true
}
