//! Sessions that stay open for a moment after a message, for the next one to the same host. They are few, the oldest is closed for
//! a new one, and none waits longer than [`IDLE_SESSION_LIFETIME`]. An idle session keeps its place at the host
//! ([`super::hosts`]) until another session needs it.

use super::hosts::{Hosts, Place};
use super::route::NextHost;
use super::smtp_client::OpenSession;
use crate::limits::{IDLE_SESSION_LIFETIME, IDLE_SESSIONS_MAX};
use futures::future::join_all;
use mail_flow::queue::result::Obstacle;
use parking_lot::Mutex;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until};

/// The idle sessions of a node. Clones share them.
#[derive(Clone)]
pub struct IdleSessions {
    table: Arc<Mutex<Table>>,
    kept: Arc<Notify>,
    lifetime: Duration,
}

#[derive(Default)]
struct Table {
    /// The longest idle first.
    sessions: VecDeque<Idle>,
    /// Whether a task closes those whose time is over.
    is_swept: bool,
}

struct Idle {
    session: OpenSession,
    place: Place,
    until: Instant,
}

impl Idle {
    async fn close(self) {
        self.session.quit().await;
        drop(self.place);
    }
}

impl Default for IdleSessions {
    fn default() -> Self {
        IdleSessions::lasting(IDLE_SESSION_LIFETIME)
    }
}

impl IdleSessions {
    /// Each is kept for so long.
    pub fn lasting(lifetime: Duration) -> Self {
        IdleSessions { table: Arc::default(), kept: Arc::default(), lifetime }
    }

    /// The right to speak to a host, with an idle session that `fits` when there is one.
    ///
    /// # Errors
    /// As [`Hosts::enter`].
    pub async fn enter(
        &self,
        hosts: &Hosts,
        host: &NextHost,
        fits: impl Fn(&OpenSession) -> bool,
    ) -> Result<(Place, Option<OpenSession>), Obstacle> {
        let idle = async {
            loop {
                // A session that is kept behind the look wakes this one.
                let kept = self.kept.notified();
                if let Some(Idle { session, place, .. }) = self.take(&fits) {
                    return (place, Some(session));
                }
                if hosts.is_full(host) {
                    self.close_one(host);
                }
                kept.await;
            }
        };
        tokio::select! {
            biased;
            found = idle => Ok(found),
            place = hosts.enter(host) => Ok((place?, None)),
        }
    }

    /// Keeps a session, and its place, for the next message.
    pub fn keep(&self, session: OpenSession, place: Place) {
        let mut table = self.table.lock();
        let surplus = if table.sessions.len() >= IDLE_SESSIONS_MAX { table.sessions.pop_front() } else { None };
        table.sessions.push_back(Idle { session, place, until: Instant::now() + self.lifetime });
        let was_swept = std::mem::replace(&mut table.is_swept, true);
        drop(table);
        if let Some(idle) = surplus {
            tokio::spawn(idle.close());
        }
        if !was_swept {
            tokio::spawn(self.clone().sweep());
        }
        self.kept.notify_waiters();
    }

    /// Closes all, politely.
    pub async fn close(&self) {
        let all = std::mem::take(&mut self.table.lock().sessions);
        join_all(all.into_iter().map(Idle::close)).await;
    }

    /// The latest that fits and is still open.
    fn take(&self, fits: &impl Fn(&OpenSession) -> bool) -> Option<Idle> {
        loop {
            let mut table = self.table.lock();
            let index = table.sessions.iter().rposition(|idle| fits(&idle.session))?;
            let mut idle = table.sessions.remove(index)?;
            drop(table);
            if !idle.session.is_over() {
                return Some(idle);
            }
        }
    }

    /// Another session needs the place of an idle one at this host.
    fn close_one(&self, host: &NextHost) {
        let mut table = self.table.lock();
        let index = table.sessions.iter().position(|idle| idle.place.is_at(host));
        let idle = index.and_then(|index| table.sessions.remove(index));
        drop(table);
        if let Some(idle) = idle {
            tokio::spawn(idle.close());
        }
    }

    /// Closes sessions whose time is over, until none is left.
    async fn sweep(self) {
        while let Some(next) = self.close_expired() {
            sleep_until(next).await;
        }
    }

    /// When to look again.
    fn close_expired(&self) -> Option<Instant> {
        let mut table = self.table.lock();
        let count = table.sessions.iter().take_while(|idle| idle.until <= Instant::now()).count();
        let expired: Vec<Idle> = table.sessions.drain(..count).collect();
        let next = table.sessions.front().map(|idle| idle.until);
        table.is_swept = next.is_some();
        drop(table);
        for idle in expired {
            tokio::spawn(idle.close());
        }
        next
    }
}
