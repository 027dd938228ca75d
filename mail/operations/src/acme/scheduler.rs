//! The leader's loop: registers the account, and starts attempts for due names, a few at a time.

use super::rows::{Backoff, Registration, StoreError};
use super::snapshot::{Common, Role, Snapshot};
use super::timing::{Work, attempt_interval_ms};
use super::{Acme, CaError};
use crate::limits::acme::{ATTEMPTS_MAX, NEW_HOST_DELAY_MS, SCHEDULE_INTERVAL};
use cluster::runtime::{next_beat, sleep, timeout_at};
use mail_core::runner::{JobHandle, Runner, Scope};
use model::UnixMillis;
use std::collections::BTreeMap;
use tokio::sync::mpsc;
use tokio_util::sync::DropGuard;

/// The attempts of one leader under one configuration. Dropping it cancels them.
#[derive(Default)]
struct Schedule {
    revision: u64,
    running: BTreeMap<String, DropGuard>,
    paces: BTreeMap<String, Pace>,
    /// When each host name was first seen; 0 for those that this leader began with.
    hosts: BTreeMap<String, UnixMillis>,
}

/// Spaces out the attempts of a name while its work and the operator's requests stay the same.
struct Pace {
    cause: (Work, u64),
    since: UnixMillis,
    last_attempt: UnixMillis,
}

impl Acme {
    /// Orders and renews certificates while this node leads the directory, once the CA can be expected to reach the
    /// cluster, which `reachable` awaits.
    pub fn start(&self, runner: &Runner, reachable: impl Future<Output = ()> + Clone + Send + Sync + 'static) {
        runner.serve("acme", Scope::Directory, (self.clone(), reachable), |(acme, reachable), job| async move {
            reachable.await;
            loop {
                job.report(acme.lead(&job).await.map_err(Into::into));
                sleep(SCHEDULE_INTERVAL).await;
            }
        });
    }

    async fn lead(&self, job: &JobHandle) -> Result<(), StoreError> {
        let version = || (self.directory.state(), self.public_hostname.get());
        let (mut seen, mut snapshot) = (version(), self.snapshot().await?);
        let (mut schedule, (done, mut finished)) = (Schedule::default(), mpsc::channel(ATTEMPTS_MAX));
        schedule.revision = snapshot.common.configuration.revision;
        schedule.hosts.extend(snapshot.hosts().into_iter().map(|host| (host, 0)));
        while schedule.revision == snapshot.common.configuration.revision {
            if snapshot.common.may_call_ca(self.clock.now()) && !snapshot.common.is_registered() {
                self.register().await?;
            }
            for (name, role) in schedule.due(&snapshot, self.clock.now()) {
                if role == Role::Removed && self.clock.trusted_now().is_none() {
                    continue;
                }
                let (acme, hosts, done, own) = (self.clone(), snapshot.hosts(), done.clone(), name.clone());
                let attempt =
                    job.spawn(move |_| acme.clone().attempt_once(own.clone(), role, hosts.clone(), done.clone()));
                schedule.running.insert(name, attempt);
            }
            let first = timeout_at(next_beat(SCHEDULE_INTERVAL), finished.recv()).await.ok().flatten();
            for name in first.into_iter().chain(std::iter::from_fn(|| finished.try_recv().ok())) {
                schedule.running.remove(&name);
            }
            if seen != version() {
                (seen, snapshot) = (version(), self.snapshot().await?);
            }
            job.report(Ok(()));
        }
        Ok(())
    }

    async fn attempt_once(self, name: String, role: Role, hosts: Vec<String>, done: mpsc::Sender<String>) {
        if let Err(error) = self.attempt(&name, role, hosts).await {
            tracing::debug!(name, %error, "certificate order interrupted, will retry");
        }
        let _ = done.send(name).await;
    }

    async fn register(&self) -> Result<(), StoreError> {
        self.barrier().await?;
        let mut common = self.read(Common::read).await?;
        if common.is_registered() || !common.may_call_ca(self.clock.now()) {
            return Ok(());
        }
        let (revision, scope) = (common.configuration.revision, common.configuration.account_scope());
        let existing = (common.registration.scope == scope).then_some(&common.registration.account);
        match self.authority.register(&common.configuration, existing).await {
            Ok(account) => {
                let terms_of_service = account.terms_of_service.as_deref();
                tracing::info!(account = account.url, terms_of_service, "ACME account registered");
                let registered = common.registration.set(Registration { revision, scope, account });
                self.commit(vec![registered, common.outage.set(Backoff::default())]).await
            }
            Err(error) => {
                let asked_ms =
                    if let CaError::Unavailable(_, ms) | CaError::RateLimited(_, ms) = error { ms } else { 0 };
                self.back_off(&common, &error, asked_ms).await
            }
        }
    }
}

impl Schedule {
    /// The names to begin with now.
    fn due(&mut self, snapshot: &Snapshot, now: UnixMillis) -> Vec<(String, Role)> {
        let Snapshot { common, names } = snapshot;
        if !common.may_call_ca(now) || !common.is_registered() {
            return Vec::new();
        }
        // A CA that fails is probed by one name at a time, in turn, because it may fail for one name only.
        let is_probing = common.outage().is_some();
        let mut due = Vec::new();
        self.paces.retain(|name, _| names.contains_key(name));
        for (name, (role, progress)) in names.iter().filter(|(name, _)| !self.running.contains_key(*name)) {
            let Some(work) = progress.work(*role, &common.configuration, now) else {
                self.paces.remove(name);
                continue;
            };
            if *role == Role::Host && now.abs_diff(*self.hosts.entry(name.clone()).or_insert(now)) < NEW_HOST_DELAY_MS {
                continue;
            }
            let cause = (work, progress.requests);
            let (since, last_attempt) = match self.paces.get(name) {
                Some(pace) if pace.cause == cause => (pace.since, pace.last_attempt),
                _ => (now, 0),
            };
            if now.abs_diff(last_attempt) >= attempt_interval_ms(*role, now.saturating_sub(since), names.len()) {
                let rank = (is_probing || *role != Role::Host, last_attempt, *role);
                due.push((rank, name, Pace { cause, since, last_attempt: now }));
            }
        }
        due.sort_by_key(|(rank, ..)| *rank);
        due.truncate((if is_probing { 1 } else { ATTEMPTS_MAX }).saturating_sub(self.running.len()));
        let begun = due.iter().map(|((.., role), name, _)| ((*name).clone(), *role)).collect();
        self.paces.extend(due.into_iter().map(|(_, name, pace)| (name.clone(), pace)));
        begun
    }
}
