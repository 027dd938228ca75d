//! The replicated state of alerting. An alert opens or closes in the same compare-and-swap that puts its notification
//! into the outbox, so no change of leader repeats or loses one.

use super::Alerts;
use crate::limits::alerts::{DETAIL_BYTES_MAX, OUTBOX_MAX, SWAP_ATTEMPTS};
use mail_core::ids;
use mail_core::replication::propose::propose_in_directory;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, registry};
use model::{Refusal, Reply, UnixMillis, hex};
use serde::{Deserialize, Serialize};

/// What an alert is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    NodeDown,
    NoMargin,
    Disk,
    Certificate,
    Backup,
    Queue,
    Damage,
    Dns,
    BlockList,
    LoginSource,
    AccountHeld,
    ReplicaStopped,
    Lag,
    DiskFault,
    Clock,
    OldData,
    Rollback,
    Divergence,
    SetAside,
    Milter,
    Relay,
    Blocked,
    Job,
    Archive,
    Records,
    DeadAlias,
    NoAdministrator,
    OrphanedToken,
    DnsList,
    ErasedEarly,
    StoppedMail,
    Distance,
    OneFullCopy,
    WritesBlocked,
    Test,
}

/// Something that is wrong. Kind and subject identify it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Problem {
    /// A [`Kind::name`]; a text, since later releases may add kinds.
    pub(super) kind: String,
    pub(super) subject: String,
    pub(super) detail: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Alert {
    #[serde(flatten)]
    pub problem: Problem,
    pub id: String,
    pub since: UnixMillis,
}

/// The beginning or the end of an alert, and the channels that still have to carry it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Notification {
    pub alert: Alert,
    pub ended: Option<UnixMillis>,
    pub mail_pending: bool,
    pub webhook_pending: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct State {
    /// Rises with each change, so that a delayed proposal never matches again.
    revision: u64,
    pub open: Vec<Alert>,
    /// Oldest first.
    pub outbox: Vec<Notification>,
    /// The day, counted from 1970, whose summary was last queued for all recipients.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub summary_day: Option<u32>,
}

impl Kind {
    /// Its name in rows, listings and webhook requests.
    pub fn name(self) -> &'static str {
        match self {
            Kind::NodeDown => "node-down",
            Kind::NoMargin => "no-margin",
            Kind::Disk => "disk",
            Kind::Certificate => "certificate",
            Kind::Backup => "backup",
            Kind::Queue => "queue",
            Kind::Damage => "damage",
            Kind::Dns => "dns",
            Kind::BlockList => "block-list",
            Kind::LoginSource => "login-source",
            Kind::AccountHeld => "account-held",
            Kind::ReplicaStopped => "replica-stopped",
            Kind::Lag => "lag",
            Kind::DiskFault => "disk-fault",
            Kind::Clock => "clock",
            Kind::OldData => "old-data",
            Kind::Rollback => "rollback",
            Kind::Divergence => "divergence",
            Kind::SetAside => "set-aside",
            Kind::Milter => "milter",
            Kind::Relay => "relay",
            Kind::Blocked => "blocked",
            Kind::Job => "job",
            Kind::Archive => "archive",
            Kind::Records => "records",
            Kind::DeadAlias => "dead-alias",
            Kind::NoAdministrator => "no-administrator",
            Kind::OrphanedToken => "orphaned-token",
            Kind::DnsList => "dns-list",
            Kind::ErasedEarly => "erased-early",
            Kind::StoppedMail => "stopped-mail",
            Kind::Distance => "distance",
            Kind::OneFullCopy => "one-full-copy",
            Kind::WritesBlocked => "writes-blocked",
            Kind::Test => "test",
        }
    }
}

impl Problem {
    /// `detail` says what is wrong and what to do. It may quote other hosts, and is cut to one bounded line.
    pub fn new(kind: Kind, subject: &str, detail: &str) -> Problem {
        let mut detail = detail.replace(char::is_control, " ");
        detail.truncate(detail.floor_char_boundary(DETAIL_BYTES_MAX));
        Problem { kind: kind.name().to_owned(), subject: subject.to_owned(), detail }
    }

    pub(super) fn is_same(&self, other: &Problem) -> bool {
        self.kind == other.kind && self.subject == other.subject
    }
}

impl Alert {
    pub fn new(problem: Problem, since: UnixMillis) -> Alert {
        Alert { problem, id: hex::encode(&ids::random::<8>()), since }
    }
}

impl Notification {
    pub fn new(alert: Alert, ended: Option<UnixMillis>) -> Notification {
        Notification { alert, ended, mail_pending: true, webhook_pending: true }
    }

    pub fn event(&self) -> &'static str {
        if self.ended.is_some() { "end" } else { "begin" }
    }

    pub fn id(&self) -> String {
        format!("{}-{}", self.alert.id, self.event())
    }

    pub fn at(&self) -> UnixMillis {
        self.ended.unwrap_or(self.alert.since)
    }
}

impl State {
    pub fn parse(text: Option<&str>) -> Result<State, String> {
        serde_json::from_str(text.unwrap_or("{}")).map_err(|error| format!("unreadable state of alerts: {error}"))
    }

    pub fn is_open(&self, problem: &Problem) -> bool {
        self.open.iter().any(|alert| alert.problem.is_same(problem))
    }

    pub fn begin(&mut self, problem: &Problem, now: UnixMillis) {
        if !self.is_open(problem) {
            let alert = Alert::new(problem.clone(), now);
            self.open.push(alert.clone());
            self.enqueue(Notification::new(alert, None));
        }
    }

    pub fn end(&mut self, problem: &Problem, now: UnixMillis) {
        if let Some(index) = self.open.iter().position(|alert| alert.problem.is_same(problem)) {
            let alert = self.open.remove(index);
            self.enqueue(Notification::new(alert, Some(now)));
        }
    }

    pub fn enqueue(&mut self, notification: Notification) {
        if self.outbox.iter().all(|queued| queued.id() != notification.id()) {
            self.outbox.push(notification);
        }
        if self.outbox.len() > OUTBOX_MAX {
            tracing::warn!(id = self.outbox.remove(0).id(), "too many undelivered alerts, dropping the oldest");
        }
    }
}

impl Alerts {
    /// As the local replica has it.
    pub(super) fn state(&self) -> Result<State, String> {
        State::parse(self.row()?.as_deref())
    }

    fn row(&self) -> Result<Option<String>, String> {
        self.directory.setting(&registry::ALERTS_STATE).map_err(|error| error.to_string())
    }

    pub(super) async fn catch_up(&self) -> Result<(), String> {
        self.directory.catch_up_for_change(&self.cluster).await.map_err(|error| error.to_string())
    }

    /// Applies `change` to the latest state. After an error it may or may not have been stored.
    pub(super) async fn update(&self, change: impl Fn(&mut State)) -> Result<(), String> {
        for _ in 0..SWAP_ATTEMPTS {
            self.catch_up().await?;
            let expected = self.row()?;
            let before = State::parse(expected.as_deref())?;
            let mut state = before.clone();
            change(&mut state);
            if state == before {
                return Ok(());
            }
            state.revision += 1;
            let value = serde_json::to_string(&state).map_err(|error| error.to_string())?;
            if self.swap(Swap::new(registry::ALERTS_STATE, expected, Some(value))).await? {
                return Ok(());
            }
        }
        Err("too many concurrent changes".to_owned())
    }

    /// `false` when the row has changed meanwhile.
    pub(super) async fn swap(&self, swap: Swap) -> Result<bool, String> {
        let command = DirectoryCommand::SwapSettings { swaps: vec![swap] };
        let operation = ids::operation(self.clock.now());
        match propose_in_directory(&self.cluster, operation, command).await {
            Ok(Reply::Refused(Refusal::Stale)) => Ok(false),
            Ok(Reply::Refused(refusal)) => Err(format!("rejected by the directory: {refusal:?}")),
            Ok(_) => Ok(true),
            Err(error) => Err(error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_form_is_frozen_and_tolerates_new_fields() {
        let alert = r#"{"kind":"disk","subject":"a","detail":"low","id":"01","since":5}"#;
        let queued = format!(r#"{{"alert":{alert},"ended":null,"mail_pending":false,"webhook_pending":true}}"#);
        let text = format!(r#"{{"revision":3,"open":[{alert}],"outbox":[{queued}]}}"#);
        let state = State::parse(Some(&text.replace('{', r#"{"later":1,"#))).unwrap();
        assert!(state.is_open(&Problem::new(Kind::Disk, "a", "other words")));
        assert_eq!(serde_json::to_string(&state).unwrap(), text);
    }
}
