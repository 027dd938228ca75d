//! Background jobs that the leader of a group runs. Every node starts them; each acts only on the groups led here.

mod account_upgrade;
mod daily_reports;
mod dkim_rotation;
mod junk_expiry;
mod kept_mail;
mod low_disk;
mod missing_dkim_keys;
mod queue_times;
mod reaper;
mod removed_accounts;
mod retention;
pub mod salvage;
pub mod snooze;
mod timestamp;
mod withheld_expiry;

pub use daily_reports::{ReportPoster, Reporter};
pub use dkim_rotation::Rotation;
pub use low_disk::shortage;
pub use removed_accounts::remove_mailboxes;

use crate::accounts::Proposer;
use crate::dkim::KeyManager;
use crate::limits::jobs::{DKIM_LOOK_INTERVAL, DKIM_ROTATION_INTERVAL, ORPHAN_SCAN_INTERVAL};
use crate::limits::reports::REPORTS_LOOK_INTERVAL;
use crate::live::Live;
use crate::mailbox::Mailboxes;
use crate::retry::Retry;
use crate::spam::SpamFilter;
use cluster::Cluster;
use cluster::runtime::spawn;
use model::GroupId;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// What the jobs work with.
pub struct Jobs {
    /// Provides the cluster and the clock as well.
    pub mailboxes: Mailboxes,
    /// Creates missing DKIM keys.
    pub dkim_keys: KeyManager,
    /// Rotates DKIM keys on a schedule.
    pub dkim_rotation: Rotation,
    /// Sends the daily reports.
    pub reporter: Reporter,
    /// How often they look for work.
    pub intervals: Intervals,
}

/// The pauses of the periodic jobs. The default is that of a node; the simulation has shorter ones.
#[derive(Clone, Copy, Debug)]
pub struct Intervals {
    /// Between scans of the led shards for mailboxes of removed accounts.
    pub orphan_scan: Duration,
    /// Between scans for domains without DKIM keys.
    pub missing_dkim_keys: Duration,
    /// Between steps of DKIM rotation.
    pub dkim_rotation: Duration,
    /// Between checks whether reports are due.
    pub reports: Duration,
}

impl Default for Intervals {
    fn default() -> Self {
        Intervals {
            orphan_scan: ORPHAN_SCAN_INTERVAL,
            missing_dkim_keys: DKIM_LOOK_INTERVAL,
            dkim_rotation: DKIM_ROTATION_INTERVAL,
            reports: REPORTS_LOOK_INTERVAL,
        }
    }
}

impl Jobs {
    /// Starts a task for each job. Those of [`start`] end as it says, the others when `stop` is cancelled.
    pub fn start(self, stop: &CancellationToken) {
        let Jobs { mailboxes, dkim_keys, dkim_rotation, reporter, intervals } = self;
        let Proposer { cluster, clock } = mailboxes.proposer().clone();
        start(&mailboxes, reporter.delivery.retry_schedule());
        let forgetting = retention::forget_accounts(mailboxes.proposer().clone(), intervals.orphan_scan);
        spawn(stop.clone().run_until_cancelled_owned(forgetting));
        spawn(stop.clone().run_until_cancelled_owned(removed_accounts::run(cluster, clock, intervals.orphan_scan)));
        spawn(stop.clone().run_until_cancelled_owned(missing_dkim_keys::run(dkim_keys, intervals.missing_dkim_keys)));
        spawn(stop.clone().run_until_cancelled_owned(reporter.run(intervals.reports)));
        spawn(stop.clone().run_until_cancelled_owned(dkim_rotation.run(intervals.dkim_rotation)));
    }
}

/// Starts the jobs that need no accounts in the directory. They end when the last handle of `mailboxes` is dropped.
pub fn start(mailboxes: &Mailboxes, retry: Live<Retry>) {
    let proposer = mailboxes.proposer();
    mailboxes.spawn(reaper::undo_abandoned(proposer.clone()));
    mailboxes.spawn(account_upgrade::run(proposer.clone()));
    mailboxes.spawn(snooze::run(proposer.clone()));
    mailboxes.spawn(reaper::resume(proposer.clone()));
    mailboxes.spawn(queue_times::run(proposer.clone(), retry));
    mailboxes.spawn(salvage::run(proposer.clone()));
    mailboxes.spawn(retention::run(proposer.clone()));
}

/// Starts learning and Junk expiry. They idle while the filter is off, and end when `stop` is cancelled.
pub fn start_spam(filter: &SpamFilter, stop: &CancellationToken) {
    spawn(stop.clone().run_until_cancelled_owned(filter.clone().learn_from_backlog()));
    spawn(stop.clone().run_until_cancelled_owned(kept_mail::run(filter.clone())));
    spawn(stop.clone().run_until_cancelled_owned(junk_expiry::record_start(filter.clone())));
    spawn(stop.clone().run_until_cancelled_owned(junk_expiry::run(filter.clone())));
}

fn led_shards(cluster: &Cluster) -> Vec<GroupId> {
    cluster.shards().filter(|shard| cluster.leads(*shard)).collect()
}
