//! The cluster's figures over time, for charts.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// How far a [`History`] goes back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum HistorySpan {
    /// 60 steps of a minute.
    #[default]
    Hour,
    /// 96 steps of 15 minutes.
    Day,
    /// 120 steps of 6 hours.
    Month,
}

/// Columns of equal length, oldest first. The last step is not over yet. A value is null when no node measured it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct History {
    /// The length of a step.
    pub step_seconds: u64,
    /// The start of each step, in seconds since 1970.
    pub times: Vec<u64>,
    /// Messages accepted over SMTP and LMTP, without those that users submit.
    pub received: Vec<Option<u64>>,
    /// Recipients that other servers accepted.
    pub sent: Vec<Option<u64>>,
    /// Hosts, recipients and messages that were rejected.
    pub refused: Vec<Option<u64>>,
    /// Accepted messages that were marked as junk or quarantined.
    pub junk: Vec<Option<u64>>,
    /// Verdicts of the spam filter for Junk, one for each message and account.
    pub judged_spam: Vec<Option<u64>>,
    /// Its verdicts for the inbox.
    pub judged_ham: Vec<Option<u64>>,
    /// Messages that the filter passed, and users moved into Junk or marked as spam.
    pub corrected_to_spam: Vec<Option<u64>>,
    /// Junked messages that users moved out of Junk or marked as not spam.
    pub corrected_to_ham: Vec<Option<u64>>,
    /// The mean length of the queue, rounded up.
    pub queued: Vec<Option<u64>>,
    /// The mean time from the end of a message's data to the reply.
    pub latency_ms: Vec<Option<f64>>,
    /// The use of the fullest disk.
    pub disk_percent: Vec<Option<f64>>,
    /// The names of the nodes that did not answer, whose figures are left out.
    pub missing: Vec<String>,
}
