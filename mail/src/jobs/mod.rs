//! Background jobs that the leader of a group runs. Every node starts them; each acts only on the groups led here.

mod account_upgrade;
mod daily_reports;
mod dkim_rotation;
mod missing_dkim_keys;
mod reaper;
mod removed_accounts;
pub mod snooze;

pub use daily_reports::{ReportPoster, Reporter};
pub use dkim_rotation::Rotation;
pub(crate) use removed_accounts::remove_mailboxes;

use crate::accounts::Proposer;
use crate::dkim::KeyManager;
use crate::mailbox::Mailboxes;
use cluster::runtime::spawn;
use tokio_util::sync::CancellationToken;

/// What the jobs work with.
pub struct Jobs {
    /// Provides the cluster and the clock as well.
    pub mailboxes: Mailboxes,
    /// Creates missing DKIM keys.
    pub dkim_keys: KeyManager,
    /// `None` when DKIM keys are not rotated on a schedule.
    pub dkim_rotation: Option<Rotation>,
    /// Sends the daily reports.
    pub reporter: Reporter,
}

impl Jobs {
    /// Starts a task for each job. Those of [`start`] end as it says, the others when `stop` is cancelled.
    pub fn start(self, stop: &CancellationToken) {
        let Jobs { mailboxes, dkim_keys, dkim_rotation, reporter } = self;
        let Proposer { cluster, clock } = mailboxes.proposer().clone();
        start(&mailboxes);
        spawn(stop.clone().run_until_cancelled_owned(removed_accounts::run(cluster, clock)));
        spawn(stop.clone().run_until_cancelled_owned(missing_dkim_keys::run(dkim_keys)));
        spawn(stop.clone().run_until_cancelled_owned(reporter.run()));
        if let Some(rotation) = dkim_rotation {
            spawn(stop.clone().run_until_cancelled_owned(rotation.run()));
        }
    }
}

/// Starts only the jobs that need no directory. They end when the last handle of `mailboxes` is dropped.
pub fn start(mailboxes: &Mailboxes) {
    let proposer = mailboxes.proposer();
    mailboxes.spawn(reaper::undo_abandoned(proposer.clone()));
    mailboxes.spawn(account_upgrade::run(proposer.clone()));
    mailboxes.spawn(snooze::run(proposer.clone()));
    mailboxes.spawn(reaper::resume(proposer.clone()));
}
