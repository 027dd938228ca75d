//! Each problem is reported once when it begins and once when it ends, whoever leads: one mail each, and webhook
//! requests with one id each.

use super::outside;
use crate::world::World;
use crate::world::administration::Administration;
use crate::world::alerts::{DOMAIN, PROBLEMS};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The receivers refuse some attempts, and each takes seconds.
const PATIENCE: Duration = Duration::from_secs(120);

/// To be called after the faults.
pub async fn check(world: &Arc<World>, administration: &Administration) {
    let expected = 2 * PROBLEMS as usize;
    let mailed = || {
        let all = administration.internet.mailed.lock();
        all.get(DOMAIN).into_iter().flatten().map(|(id, _)| *id).collect::<BTreeSet<_>>().len()
    };
    let posted = || administration.incidents.posted.lock().clone();
    world.until(PATIENCE, || posted().len() >= expected && mailed() >= expected).await;
    outside::drain(world).await;
    if mailed() != expected {
        world.violation(format!("alerts: {} mails instead of {expected}", mailed()));
    }
    if posted().len() != expected || posted().values().any(|ids| ids.len() != 1) {
        world.violation(format!("alerts: the webhook did not get one id for each event: {:?}", posted()));
    }
}
