//! The mail hosts that this node speaks to: how many sessions each has, and which did not answer lately. A host is a name and a
//! port, whatever domains it serves. It connects to nothing.

use super::route::NextHost;
use crate::limits::{SESSIONS_PER_HOST, SILENT_HOST_WAIT, SILENT_HOSTS_MAX};
use mail_flow::limits::queue::TURN_PATIENCE;
use mail_flow::queue::result::Obstacle;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout};

type Table = Arc<Mutex<HashMap<String, Host>>>;

/// The hosts in use and the silent ones. Clones share them.
#[derive(Clone)]
pub struct Hosts {
    table: Table,
    /// Sessions that a host may have.
    sessions_max: usize,
}

impl Default for Hosts {
    fn default() -> Self {
        Hosts { table: Table::default(), sessions_max: SESSIONS_PER_HOST }
    }
}

#[derive(Default)]
struct Host {
    sessions: usize,
    freed: Arc<Notify>,
    silent: Option<Silent>,
}

/// A host that did not answer.
struct Silent {
    until: Instant,
    obstacle: Obstacle,
    /// Whether one session tries whether it answers again.
    is_tried: bool,
}

/// The right to speak to one host.
pub struct Place {
    key: String,
    table: Table,
    is_trial: bool,
}

enum Entered {
    Place(Place),
    Silent(Obstacle),
    Busy(Arc<Notify>),
}

impl Hosts {
    /// The same hosts, where each may have this many sessions if that is more than [`SESSIONS_PER_HOST`].
    pub fn allowing(&self, sessions: usize) -> Hosts {
        Hosts { table: self.table.clone(), sessions_max: sessions.max(SESSIONS_PER_HOST) }
    }

    /// Waits for a place.
    ///
    /// # Errors
    /// What stood in the way the last time, for a host that was silent a moment ago; or that it is busy for too long.
    pub async fn enter(&self, host: &NextHost) -> Result<Place, Obstacle> {
        let waiting = async {
            loop {
                let freed = match self.try_enter(host) {
                    Entered::Place(place) => return Ok(place),
                    Entered::Silent(obstacle) => return Err(obstacle),
                    Entered::Busy(freed) => freed,
                };
                let heard = freed.notified();
                // A place that was freed between the two would not be heard of.
                match self.try_enter(host) {
                    Entered::Place(place) => return Ok(place),
                    Entered::Silent(obstacle) => return Err(obstacle),
                    Entered::Busy(_) => heard.await,
                }
            }
        };
        let busy = |_| Err(Obstacle::later(4, 5, format!("too many sessions with {}", host.name)));
        timeout(TURN_PATIENCE, waiting).await.unwrap_or_else(busy)
    }

    /// Whether a new session with this host has to wait.
    pub fn is_full(&self, host: &NextHost) -> bool {
        self.table.lock().get(&key(host)).is_some_and(|host| host.sessions >= self.sessions_max)
    }

    fn try_enter(&self, host: &NextHost) -> Entered {
        let key = key(host);
        let mut table = self.table.lock();
        let entry = table.entry(key.clone()).or_default();
        let is_left_alone = |silent: &&Silent| silent.is_tried || Instant::now() < silent.until;
        if let Some(silent) = entry.silent.as_ref().filter(is_left_alone) {
            return Entered::Silent(silent.obstacle.clone());
        }
        if entry.sessions >= self.sessions_max {
            return Entered::Busy(entry.freed.clone());
        }
        let is_trial = entry.silent.is_some();
        if let Some(silent) = &mut entry.silent {
            silent.is_tried = true;
        }
        entry.sessions += 1;
        Entered::Place(Place { key, table: self.table.clone(), is_trial })
    }
}

fn key(host: &NextHost) -> String {
    format!("{}:{}", host.name, host.port)
}

impl Place {
    /// Whether it is a place at this host.
    pub fn is_at(&self, host: &NextHost) -> bool {
        self.key == key(host)
    }

    /// The host has answered.
    pub fn answered(&self) {
        if let Some(host) = self.table.lock().get_mut(&self.key) {
            host.silent = None;
        }
    }

    /// The host did not answer for long: others do not wait for it as well.
    pub fn is_silent(self, obstacle: Obstacle) {
        let mut table = self.table.lock();
        if table.len() >= SILENT_HOSTS_MAX {
            table.retain(|_, host| host.sessions > 0);
        }
        if let Some(host) = table.get_mut(&self.key) {
            host.silent = Some(Silent { until: Instant::now() + SILENT_HOST_WAIT, obstacle, is_tried: false });
            host.freed.notify_waiters();
        }
        drop(table);
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut table = self.table.lock();
        let Some(host) = table.get_mut(&self.key) else { return };
        host.sessions -= 1;
        if let Some(silent) = host.silent.as_mut().filter(|_| self.is_trial) {
            silent.is_tried = false;
        }
        host.freed.notify_one();
        if host.sessions == 0 && host.silent.is_none() {
            table.remove(&self.key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn host() -> NextHost {
        NextHost { name: "mx.example".into(), port: 25, is_signed: false }
    }

    fn obstacle() -> Obstacle {
        Obstacle::later(4, 1, "silence")
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_host_is_left_alone_and_then_tried_by_one() {
        let hosts = Hosts::default();
        hosts.enter(&host()).await.unwrap().is_silent(obstacle());
        assert_eq!(hosts.enter(&host()).await.err(), Some(obstacle()));
        tokio::time::advance(SILENT_HOST_WAIT).await;
        let trial = hosts.enter(&host()).await.unwrap();
        assert_eq!(hosts.enter(&host()).await.err(), Some(obstacle()));
        // A trial that was cut decides nothing.
        drop(trial);
        let trial = hosts.enter(&host()).await.unwrap();
        trial.answered();
        drop(trial);
        let places = [hosts.enter(&host()).await, hosts.enter(&host()).await];
        assert!(places.iter().all(Result::is_ok));
        drop(places);
        assert!(hosts.table.lock().is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn a_busy_host_is_waited_for_within_bounds() {
        let hosts = Hosts::default();
        let mut places = Vec::new();
        for _ in 0..SESSIONS_PER_HOST {
            places.push(hosts.enter(&host()).await.unwrap());
        }
        let asked = host();
        let mut waiting = Box::pin(hosts.enter(&asked));
        assert!(futures::poll!(&mut waiting).is_pending());
        places.pop();
        let place = waiting.await.unwrap();
        let busy = hosts.enter(&host()).await.err().unwrap();
        assert!(busy.reply.to_string().contains("too many sessions"), "{}", busy.reply);
        drop(place);
    }
}
