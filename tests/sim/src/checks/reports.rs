//! Each domain gets its daily report, whoever leads. By mail it is queued once. By HTTPS it may come again, with the same id.
//! It includes the counts of every machine that was a member throughout.

use crate::network::Machine;
use crate::world::World;
use crate::world::administration::Administration;
use crate::world::reports::{domains, sessions_of};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The receivers refuse three attempts in ten, and each takes seconds.
const PATIENCE: Duration = Duration::from_secs(60);

/// To be called after the faults. Machines up to `founders` were members before the first report was due.
pub async fn check(world: &Arc<World>, administration: &Administration, founders: Machine) {
    let internet = &administration.internet;
    let is_posted = |domain: &str| internet.posted.lock().iter().any(|report| report.domain == domain);
    let are_sent = || domains().all(|domain| internet.mailed.lock().contains_key(&domain) && is_posted(&domain));
    if !world.until(PATIENCE, are_sent).await {
        // A node that was admitted and never started is a member that does not answer.
        administration.reports.stop_waiting();
        world.until(PATIENCE, are_sent).await;
    }
    let survivors = world.full_machines().into_iter().filter(|machine| *machine <= founders);
    let survivors: u64 = survivors.map(sessions_of).sum();
    for domain in domains() {
        let mailed = internet.mailed.lock().get(&domain).cloned().unwrap_or_default();
        let ids: BTreeSet<_> = mailed.iter().map(|(id, _)| id).collect();
        if ids.len() != 1 || mailed.iter().filter(|(_, queued_at)| queued_at.is_some()).count() > 1 {
            world.violation(format!("reports: the mail to {domain} was not queued exactly once: {mailed:?}"));
        }
        let posted = internet.posted.lock().clone();
        let posted: Vec<_> = posted.iter().filter(|report| report.domain == domain).collect();
        let ids: BTreeSet<_> = posted.iter().map(|report| &report.id).collect();
        if ids.len() != 1 {
            world.violation(format!("reports: the uploads to {domain} do not have one id: {ids:?}"));
        }
        if let Some(report) = posted.iter().find(|report| report.passed & survivors != survivors) {
            world.violation(format!("reports: {domain} got the counts {:#b} instead of {survivors:#b}", report.passed));
        }
    }
}
