//! The background jobs of the application layer, as a node and the simulation give them to the [`Runner`].

use crate::digest::job::Digests;
use crate::digest::withheld_list::Lists;
use crate::expiry::{self, Expiry};
use crate::limits::jobs::{
    DKIM_LOOK_INTERVAL, DKIM_ROTATION_INTERVAL, ORPHAN_SCAN_INTERVAL, QUEUE_TIMES_INTERVAL, SHARING_HINTS_INTERVAL,
    SHARING_HINTS_RETRY_WAIT,
};
use crate::limits::reports::REPORTS_LOOK_INTERVAL;
use crate::limits::spam::learning::{JOB_POLL_INTERVAL, JOB_RETRY_WAIT};
use crate::limits::undelete::EXPIRY_INTERVAL;
use crate::limits::{COPY_LOOK_INTERVAL, INDEX_LOOK_INTERVAL};
use crate::reports::Reporter;
use crate::undelete::retention;
use crate::{alarms, queue, salvage, snooze};
use futures::FutureExt;
use mail_core::accounts::Proposer;
use mail_core::directory::Directory as Accounts;
use mail_core::dkim::{KeyManager, Rotation};
use mail_core::live::Live;
use mail_core::retry::Retry;
use mail_core::runner::Scope::{Directory, Node, Shards};
use mail_core::runner::{Runner, Schedule};
use mail_core::settings::Settings;
use mail_junk::spam::Learner;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::learning::{existing_mail, kept_mail};
use mail_logins::sources::Sources;
use mail_mailbox::Mailboxes;
use mail_mailbox::upkeep::{account_upgrade, reaper, removed_accounts, sharing_hints};
use std::time::Duration;

/// What the jobs work with.
pub struct Jobs {
    /// Provides the cluster and the clock as well.
    pub proposer: Proposer,
    /// Creates missing DKIM keys.
    pub dkim_keys: KeyManager,
    /// Rotates DKIM keys on a schedule.
    pub dkim_rotation: Rotation,
    /// Sends the daily reports.
    pub reporter: Reporter,
    /// Learns while it is on, and has the settings for expiry.
    pub spam: SpamFilter,
    /// Synchronises login sources.
    pub sources: Sources,
    /// Publishes this node's overrides.
    pub settings: Settings,
    /// The origin under which users reach the web server, for the links in Junk digests.
    pub site: Live<Option<String>>,
    /// How often they look for work.
    pub intervals: Intervals,
}

/// The pauses of the periodic jobs. The default is that of a node; the simulation has shorter ones.
#[derive(Clone, Copy, Debug)]
pub struct Intervals {
    /// Between scans of the led shards for mailboxes of removed accounts, and at most for missing sharing hints.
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
    /// Starts all jobs, including those of [`start`].
    pub fn start(self, runner: &Runner) {
        let Jobs { proposer, dkim_keys, dkim_rotation, reporter, spam, sources, settings, site, intervals } = self;
        let digests = Digests { filter: spam.clone(), delivery: reporter.delivery.clone(), site, last_round: 0 };
        let polls = Schedule::every(JOB_POLL_INTERVAL).backing_off(JOB_RETRY_WAIT);
        runner.repeat("junk-digest", Shards, polls, digests, |digests, shard| digests.round(shard).boxed());
        let (filter, delivery, hostname) = (spam.clone(), reporter.delivery.clone(), reporter.hostname.clone());
        let lists = Lists { filter, delivery, hostname, last_round: 0 };
        let polls = Schedule::every(JOB_POLL_INTERVAL).backing_off(JOB_RETRY_WAIT);
        runner.repeat("held-spam-list", Directory, polls, lists, |lists, _| lists.round().boxed());
        start(runner, &proposer, reporter.delivery.queue.retry.clone(), settings.derived(|values| values.alert_delay));
        start_spam(runner, spam, reporter.delivery.clone());
        runner.serve("source-sync", Directory, sources, Sources::run_sync_job);
        runner.serve("setting-overrides", Node, (settings, proposer.clone()), |(settings, proposer), _| {
            settings.publish_overrides(proposer.cluster, proposer.clock)
        });
        let scans = Schedule::every(intervals.orphan_scan);
        runner.repeat("retired-accounts", Directory, scans, proposer.clone(), |proposer, _| {
            retention::forget_accounts(proposer).boxed()
        });
        let checks = Schedule::every(SHARING_HINTS_INTERVAL).promptly().backing_off(SHARING_HINTS_RETRY_WAIT);
        let hints = sharing_hints::Hints::new(proposer.clone(), intervals.orphan_scan);
        runner.repeat("sharing-hints", Shards, checks, hints, |hints, shard| hints.round(shard).boxed());
        let scans = Schedule::every(intervals.orphan_scan).promptly().backing_off(intervals.orphan_scan);
        runner.repeat("removed-accounts", Shards, scans, proposer, |proposer, shard| {
            removed_accounts::reap_orphans(proposer, shard).boxed()
        });
        let scans = Schedule::every(intervals.missing_dkim_keys).promptly();
        runner.repeat("dkim-keys", Directory, scans, dkim_keys, |keys, _| {
            async { Ok(keys.fill().await.and(keys.correct_times().await)?) }.boxed()
        });
        let steps = Schedule::every(intervals.dkim_rotation);
        runner.repeat("dkim-rotation", Directory, steps, dkim_rotation, |rotation, _| rotation.step().boxed());
        let checks = Schedule::every(intervals.reports);
        runner.repeat("daily-reports", Directory, checks, (reporter, 0), |(reporter, sent_until), _| {
            reporter.round(sent_until).boxed()
        });
    }
}

/// Starts the jobs that need no accounts in the directory.
pub fn start(runner: &Runner, proposer: &Proposer, retry: Live<Retry>, alert_delay: Live<Duration>) {
    runner.serve("snooze", Shards, proposer.clone(), snooze::serve);
    runner.serve("salvage", Node, proposer.clone(), salvage::run);
    let looks = Schedule::every(COPY_LOOK_INTERVAL);
    runner.repeat("abandoned-copies", Shards, looks, proposer.clone(), |proposer, shard| {
        reaper::undo_abandoned(proposer, shard).boxed()
    });
    let scans = Schedule::every(ORPHAN_SCAN_INTERVAL).promptly().backing_off(ORPHAN_SCAN_INTERVAL);
    runner.repeat("deleted-folders", Shards, scans, proposer.clone(), |proposer, shard| {
        reaper::resume(proposer, shard).boxed()
    });
    let looks = Schedule::every(INDEX_LOOK_INTERVAL).promptly();
    runner.repeat("account-upgrade", Shards, looks, (proposer.clone(), 0), |(proposer, looks), shard| {
        account_upgrade::round(proposer, shard, looks).boxed()
    });
    let checks = Schedule::every(QUEUE_TIMES_INTERVAL);
    runner.repeat("queue-times", Shards, checks, (proposer.clone(), retry, None), |(proposer, retry, last), shard| {
        queue::times::round(proposer, shard, retry, last).boxed()
    });
    start_retention(runner, proposer, alert_delay);
}

/// Starts the job that mails the reminders of events.
pub fn start_alarms(runner: &Runner, mailboxes: Mailboxes, directory: Accounts) {
    runner.serve("mailed-alarms", Shards, (mailboxes, directory), alarms::serve);
}

/// Starts the jobs of a witness: it salvages its replicas, and purges erased mail from its logs (C7).
pub fn start_on_witness(runner: &Runner, proposer: &Proposer) {
    runner.serve("salvage", Node, proposer.clone(), salvage::run);
    // It never erases early, so it awaits no alert.
    start_retention(runner, proposer, Live::new(|| Duration::ZERO));
}

fn start_retention(runner: &Runner, proposer: &Proposer, alert_delay: Live<Duration>) {
    let state = retention::Retention::new(proposer.clone(), alert_delay);
    runner.repeat("retention", Node, Schedule::every(EXPIRY_INTERVAL), state, |state, _| state.round().boxed());
}

fn start_spam(runner: &Runner, filter: SpamFilter, delivery: crate::delivery::Delivery) {
    let polls = || Schedule::every(JOB_POLL_INTERVAL).backing_off(JOB_RETRY_WAIT);
    runner.serve("spam-learning", Node, filter.learner.clone(), Learner::learn_from_backlog);
    runner.repeat("existing-mail", Directory, polls(), filter.clone(), |filter, _| {
        existing_mail::round(&filter.learner).boxed()
    });
    runner.repeat("kept-mail", Shards, polls(), (filter.clone(), 0), |(filter, due_at), shard| {
        kept_mail::round(&filter.learner, shard, due_at).boxed()
    });

    let (context, metrics) = (filter.node.context(), filter.node.metrics.clone());
    let job = Expiry { context, metrics, delivery, defaults: Live::new(move || filter.retention_defaults()) };
    runner.repeat("junk-expiry-start", Directory, Schedule::every(JOB_POLL_INTERVAL), job.clone(), |job, _| {
        expiry::record_start(job).boxed()
    });
    runner.repeat("junk-expiry", Shards, polls(), (job, expiry::Searches::default()), |(job, searches), shard| {
        expiry::round(job, shard, searches).boxed()
    });
}
