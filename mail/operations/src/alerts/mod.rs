//! Alerts: the directory's leader reports each lasting problem once when it begins and once when it ends.
//!
//! ```text
//! sensors (health, records) → monitor: debounces → state: one row with an outbox → notify: mail, webhook
//! blocked: what cannot be written to that row, such as a lost quorum
//! summary: the daily mail to the same recipients
//! ```

mod blocked;
mod commands;
mod health;
mod message;
mod monitor;
mod notify;
mod records;
mod state;
mod summary;

pub use health::HealthSensor;
pub use monitor::{Observation, Sensor};
pub use records::{BlockListSensor, RecordSensor};
pub use state::{Kind, Problem};

use cluster::{Clock, Cluster};
use futures::future::BoxFuture;
use mail_core::directory::Directory;
use mail_core::runner::{Runner, Scope};
use mail_flow::delivery::Delivery;
use std::sync::Arc;
use std::time::Duration;

/// The settings of alerting.
pub struct Options {
    /// `None` stands for all administrators.
    pub to: Option<Vec<String>>,
    /// A URL; secret.
    pub webhook: Option<String>,
    /// How long a problem must last, or be gone, before that is reported.
    pub delay: Duration,
    /// Zones of the block lists in which the nodes' addresses are looked up.
    pub block_lists: Vec<String>,
}

/// What alerting needs from its machine.
pub trait Host: Send + Sync {
    /// The settings in force.
    fn options(&self) -> Options;

    /// Posts a JSON object with a summary in `text`, in the form that the receiver takes.
    /// An error must not contain the URL.
    fn post<'a>(&'a self, url: &'a str, json: String) -> BoxFuture<'a, Result<(), String>>;

    /// Keeps a text across restarts of this node, if the disk allows it.
    fn save(&self, text: String) -> BoxFuture<'_, ()>;

    /// The text that was last saved.
    fn load(&self) -> BoxFuture<'_, Option<String>>;
}

/// One node's part of alerting.
#[derive(Clone)]
pub struct Alerts {
    /// Takes proposals.
    pub cluster: Cluster,
    /// Has the row and the administrators.
    pub directory: Directory,
    /// Queues the mail.
    pub delivery: Delivery,
    /// Dates notifications; delays use the monotonic clock.
    pub clock: Arc<dyn Clock>,
    /// The machine.
    pub host: Arc<dyn Host>,
    /// The node's host name.
    pub hostname: String,
}

impl Alerts {
    /// Starts the jobs that act while this node leads the directory: one for each sensor, under the given name, and
    /// one for each channel. No two sensors may share a kind.
    pub fn start(&self, runner: &Runner, sensors: Vec<(&'static str, Box<dyn Sensor>)>) {
        sensors.into_iter().for_each(|(name, sensor)| self.start_monitor(runner, name, sensor));
        self.start_notifier(runner, "alert-mail", notify::Channel::Mail);
        self.start_notifier(runner, "alert-webhook", notify::Channel::Webhook);
    }

    /// A restored cluster may be a trial, which must not alarm anybody. Problems are still noted, and wait in the outbox.
    fn is_paused(&self) -> bool {
        let row = self.directory.setting(&model::directory::registry::BACKUP);
        row.ok().flatten().is_some_and(|row| mail_core::backup_settings::pauses_alerts(&row))
    }

    /// Starts the job that reports when this node cannot write.
    pub fn start_local(&self, runner: &Runner) {
        runner.serve("alert-blocked-writes", Scope::Node, self.clone(), Alerts::watch_blocked_writes);
    }
}
