//! Permits for sessions: each service has a pool of its own, in which few may be strangers (not logged in), few from one address and
//! network, and few of one account. A permit is held for as long as its session lives, which also bounds the messages
//! that actors get.
//!
//! When a pool has all the strangers it may have, a newcomer gets the place of the oldest stranger of the network that has the
//! most: a flood displaces itself, and others come in.

mod strangers;
#[cfg(test)]
mod tests;

use crate::limits::sessions::{
    CONNECTIONS_RULE, DESCRIPTORS_RESERVED, IMAP_POOL, LMTP_POOL, MANAGESIEVE_POOL, POOL_SESSIONS_MIN, POP3_POOL,
    PoolBounds, RELAY_POOL, SUBMISSION_POOL,
};
use mail_logins::auth::passwords::Watch;
use parking_lot::Mutex;
use protocols_base::sasl::Revocation;
use protocols_base::store::Limit;
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use strangers::Strangers;
use tokio::sync::Notify;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// A service with places of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Pool {
    /// Mail from other servers.
    Relay,
    /// Mail from users.
    Submission,
    /// Reading mail.
    Imap,
    /// Mail from local agents.
    Lmtp,
    /// Fetching mail.
    Pop3,
    /// Changing Sieve scripts.
    ManageSieve,
}

impl Pool {
    /// Every pool.
    pub const ALL: [Pool; 6] = [Pool::Relay, Pool::Submission, Pool::Imap, Pool::Lmtp, Pool::Pop3, Pool::ManageSieve];

    /// The name in metrics.
    pub fn name(self) -> &'static str {
        match self {
            Pool::Relay => "smtp",
            Pool::Submission => "submission",
            Pool::Imap => "imap",
            Pool::Lmtp => "lmtp",
            Pool::Pop3 => "pop3",
            Pool::ManageSieve => "managesieve",
        }
    }

    /// Whether its sessions are to log in.
    pub fn has_login(self) -> bool {
        matches!(self, Pool::Submission | Pool::Imap | Pool::Pop3 | Pool::ManageSieve)
    }
}

/// Of each pool, in the order of [`Pool::ALL`].
const POOLS: [PoolBounds; 6] = [RELAY_POOL, SUBMISSION_POOL, IMAP_POOL, LMTP_POOL, POP3_POOL, MANAGESIEVE_POOL];

/// Gives out permits. Clones share the count.
#[derive(Clone)]
pub struct Permits {
    shared: Arc<Shared>,
}

struct Shared {
    pools: [Mutex<Places>; 6],
    total: AtomicUsize,
    all_returned: Notify,
    started: Instant,
}

/// The places of one pool.
struct Places {
    bounds: PoolBounds,
    in_use: usize,
    strangers: Strangers,
    /// How many sessions each account has.
    by_account: ByAccount,
}

impl Places {
    fn limit(&self, reason: Refused) -> Limit {
        let bounds = &self.bounds;
        match reason {
            Refused::Full if self.in_use < bounds.sessions_max => {
                Limit::new(bounds.strangers_max, "connections before login")
            }
            Refused::Full | Refused::Closed => Limit::new(bounds.sessions_max, "connections"),
            Refused::TooManyFromAddress => {
                Limit::new(bounds.per_address_max, "connections from one address before login")
            }
            Refused::TooManyFromNetwork => {
                Limit::new(bounds.per_network_max, "connections from one network before login")
            }
            Refused::TooOftenFromAddress => {
                Limit::new(CONNECTIONS_RULE.failures_max, "recent connections from one address without login")
            }
            Refused::TooManyOfAccount => Limit::new(bounds.per_account_max, "sessions of one account"),
        }
    }
}

type ByAccount = HashMap<Box<str>, usize>;

/// Gives back a session's place of an account.
fn leave(by_account: &mut ByAccount, account: &str) {
    if let Some(sessions) = by_account.get_mut(account) {
        *sessions -= 1;
        if *sessions == 0 {
            by_account.remove(account);
        }
    }
}

/// The right to one session; given back when dropped.
pub struct Permit {
    shared: Arc<Shared>,
    pool: Pool,
    /// Its number among the strangers.
    number: u64,
    displaced: CancellationToken,
    /// Follows the credential of the latest login.
    watch: Mutex<Option<Watch>>,
    watch_changed: Notify,
    /// Whose place it takes.
    account: Mutex<Option<Box<str>>>,
}

/// Why there is no permit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refused {
    /// The pool has all the sessions it may have.
    Full,
    /// This address has all the sessions it may have before login.
    TooManyFromAddress,
    /// This network has.
    TooManyFromNetwork,
    /// This address has come too often without logging in.
    TooOftenFromAddress,
    /// This account has all the sessions it may have.
    TooManyOfAccount,
    /// The node takes no sessions now: it is draining.
    Closed,
}

impl Default for Permits {
    fn default() -> Self {
        Permits::of(POOLS)
    }
}

impl Permits {
    /// The bounds of `limits`, made smaller when the system lets this process open only so many files. Says by how much in
    /// percent of what they are.
    pub fn for_open_files(files_max: u64) -> (Permits, u64) {
        let wanted: u64 = POOLS.iter().map(|pool| pool.sessions_max as u64 * pool.files_each).sum();
        let percent = (files_max.saturating_sub(DESCRIPTORS_RESERVED).saturating_mul(100) / wanted.max(1)).min(100);
        (Permits::of(POOLS.map(|pool| pool.part(percent))), percent)
    }

    /// Pools with these bounds, in the order of [`Pool::ALL`].
    pub fn of(bounds: [PoolBounds; 6]) -> Permits {
        let places = |bounds| {
            let (strangers, by_account) = (Strangers::new(), HashMap::new());
            Mutex::new(Places { bounds, in_use: 0, strangers, by_account })
        };
        let shared = Shared {
            pools: bounds.map(places),
            total: AtomicUsize::new(0),
            all_returned: Notify::new(),
            started: Instant::now(),
        };
        Permits { shared: Arc::new(shared) }
    }

    /// A permit for a session with `peer`.
    ///
    /// # Errors
    /// Says which bound is reached.
    pub fn take(&self, pool: Pool, peer: IpAddr) -> Result<Permit, Refused> {
        self.take_of(pool, Some(peer))
    }

    /// A permit for a session that comes through a balancer, whose own address is not counted: it speaks for many.
    /// [`Permit::count`] follows when the client is known.
    ///
    /// # Errors
    /// [`Refused::Full`].
    pub fn take_uncounted(&self, pool: Pool) -> Result<Permit, Refused> {
        self.take_of(pool, None)
    }

    fn take_of(&self, pool: Pool, peer: Option<IpAddr>) -> Result<Permit, Refused> {
        let (displaced, now) = (CancellationToken::new(), self.shared.now());
        let number = {
            let mut places = self.shared.places(pool).lock();
            let Places { bounds, in_use, strangers, .. } = &mut *places;
            strangers.admit(bounds, peer, now)?;
            let full = *in_use >= bounds.sessions_max || strangers.len() >= bounds.strangers_max;
            if full {
                if !strangers.displace_for(peer) {
                    return Err(Refused::Full);
                }
                *in_use -= 1;
            }
            *in_use += 1;
            strangers.add(peer, displaced.clone())
        };
        self.shared.total.fetch_add(1, Ordering::AcqRel);
        let (watch, watch_changed, account) = (Mutex::new(None), Notify::new(), Mutex::new(None));
        Ok(Permit { shared: Arc::clone(&self.shared), pool, number, displaced, watch, watch_changed, account })
    }

    /// The limit behind a refusal.
    pub fn limit(&self, pool: Pool, reason: Refused) -> Limit {
        self.shared.places(pool).lock().limit(reason)
    }

    /// Permits that are out, those of displaced sessions that have not ended yet included.
    pub fn in_use(&self) -> usize {
        self.shared.total.load(Ordering::Acquire)
    }

    /// Sessions of a pool, and those of them that have not logged in.
    pub fn of_pool(&self, pool: Pool) -> (usize, usize) {
        let places = self.shared.places(pool).lock();
        (places.in_use, places.strangers.len())
    }

    /// Waits until every permit is back, `patience` at most; says whether they are.
    pub async fn all_returned(&self, patience: Duration) -> bool {
        let wait = async {
            loop {
                let notified = self.shared.all_returned.notified();
                tokio::pin!(notified);
                // Enlisted before the count is read, so that a return in between is not missed.
                notified.as_mut().enable();
                if self.in_use() == 0 {
                    return;
                }
                notified.await;
            }
        };
        tokio::time::timeout(patience, wait).await.is_ok()
    }
}

impl PoolBounds {
    fn part(self, percent: u64) -> PoolBounds {
        let part = |count: usize| {
            let part = usize::try_from(count as u64 * percent / 100).unwrap_or(count);
            part.max(POOL_SESSIONS_MIN.min(count))
        };
        PoolBounds {
            sessions_max: part(self.sessions_max),
            strangers_max: part(self.strangers_max),
            per_address_max: part(self.per_address_max),
            per_network_max: part(self.per_network_max),
            per_account_max: part(self.per_account_max),
            ..self
        }
    }
}

impl Permit {
    /// The pool it is of.
    pub fn pool(&self) -> Pool {
        self.pool
    }

    /// The limit behind a refusal.
    pub fn limit(&self, reason: Refused) -> Limit {
        self.shared.places(self.pool).lock().limit(reason)
    }

    /// Counts a session that came through a balancer under its client's address; once.
    ///
    /// # Errors
    /// Which bound of the address or network is reached.
    pub fn count(&self, peer: IpAddr) -> Result<(), Refused> {
        let now = self.shared.now();
        let mut places = self.shared.places(self.pool).lock();
        let Places { bounds, strangers, .. } = &mut *places;
        strangers.admit(bounds, Some(peer), now)?;
        strangers.count(self.number, peer);
        Ok(())
    }

    /// The session has logged in: it takes no stranger's place any more, but one of the account's. A session that logs in
    /// again keeps the place of its former account until then (RFC 8437).
    ///
    /// # Errors
    /// [`Refused::TooManyOfAccount`]; [`Refused::Full`] when its place was just given away.
    pub fn logged_in(&self, account: &str) -> Result<(), Refused> {
        let now = self.shared.now();
        let mut places = self.shared.places(self.pool).lock();
        let mut held = self.account.lock();
        let Places { bounds, strangers, by_account, .. } = &mut *places;
        if held.as_deref() == Some(account) {
            return Ok(());
        }
        if by_account.get(account).copied().unwrap_or(0) >= bounds.per_account_max {
            return Err(Refused::TooManyOfAccount);
        }
        match held.as_deref() {
            Some(former) => leave(by_account, former),
            None if !strangers.log_in(self.number, now) => return Err(Refused::Full),
            None => {}
        }
        *by_account.entry(account.into()).or_default() += 1;
        *held = Some(account.into());
        Ok(())
    }

    /// Whether [`Self::logged_in`] has let it.
    pub fn is_logged_in(&self) -> bool {
        self.account.lock().is_some()
    }

    /// The account that it has logged in to.
    pub fn account(&self) -> Option<String> {
        self.account.lock().as_deref().map(str::to_owned)
    }

    /// The session ends with this credential, in place of that of an earlier login.
    pub fn end_with(&self, watch: Watch) {
        *self.watch.lock() = Some(watch);
        self.watch_changed.notify_one();
    }

    /// Why the session must end. Drivers ask before each command: a client that keeps sending never lets them wait.
    pub fn revocation(&self) -> Option<Revocation> {
        self.watch.lock().as_ref().and_then(Watch::revocation)
    }

    /// Waits until the credential of the session is revoked. For one waiter only.
    pub async fn revoked(&self) -> Revocation {
        loop {
            let watch = self.watch.lock().clone();
            tokio::select! {
                Some(reason) = async { Some(watch?.revoked().await) } => return reason,
                () = self.watch_changed.notified() => {}
            }
        }
    }

    /// While `kept`, the session is not displaced: what it does must not be cut off.
    pub fn keep(&self, kept: bool) {
        self.shared.places(self.pool).lock().strangers.keep(self.number, kept);
    }

    /// Waits until the place was given to another network.
    pub async fn displaced(&self) {
        self.displaced.cancelled().await;
    }
}

impl Shared {
    fn now(&self) -> u64 {
        u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    fn places(&self, pool: Pool) -> &Mutex<Places> {
        let [relay, submission, imap, lmtp, pop3, managesieve] = &self.pools;
        match pool {
            Pool::Relay => relay,
            Pool::Submission => submission,
            Pool::Imap => imap,
            Pool::Lmtp => lmtp,
            Pool::Pop3 => pop3,
            Pool::ManageSieve => managesieve,
        }
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        {
            let mut places = self.shared.places(self.pool).lock();
            let was_stranger = places.strangers.remove(self.number);
            match self.account.get_mut() {
                Some(account) => {
                    places.in_use -= 1;
                    leave(&mut places.by_account, account);
                }
                // A displaced one has given its place away already; what took it has it counted.
                None => places.in_use -= usize::from(was_stranger),
            }
        }
        if self.shared.total.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.shared.all_returned.notify_waiters();
        }
    }
}
