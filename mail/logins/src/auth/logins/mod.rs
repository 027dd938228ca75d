//! Slows the guessing of passwords down: counts failures per address, network and account, here and on the other nodes,
//! refuses more guesses unchecked, and keeps the owner's way in from networks where an account has logged in before.
//! Writes the one log line of each failure. Nothing of it is replicated: counters are told to the other nodes in
//! messages, and what is lost with a node is counted again.
//!
//! ```text
//! begin → refused (log, pause) | Attempt → succeeded (network becomes known) | failed (count, log, pause) | dropped (count)
//! ```

mod counters;
mod fair_queue;
mod known;
mod network;
#[cfg(test)]
mod tests;

pub use counters::Counters;
pub use fair_queue::{Queue, Turn, Turns};
pub use network::{Guess, Key, address as address_of, network as network_of};

use crate::limits::logins::{
    ACCOUNT_RULE, ADDRESS_RULE, CHECKS_WAITING_MAX, COUNTERS_MAX, FAILURE_PAUSE_MAX, FAILURE_PAUSE_MIN,
    FAILURES_PER_DOUBLING, GUESSING_FAILURES_MIN, KNOWN_AT_ONCE_MAX, KNOWN_MAX, KNOWN_RULE, KNOWN_WAIT, NETWORK_RULE,
    NEWS_MAX, NEWS_WAITING_MAX, REFUSAL_PAUSE, REPEAT_RULE, UNDER_WAY_AT_SOURCES_MAX, UNDER_WAY_MAX,
};
use cluster::Clock;
use cluster::runtime::Doubling;
use cluster::runtime::{Instant, sleep, sleep_until};
use known::Known;
use mail_core::directory::login_name;
use mail_core::ids::SessionId;
use mail_core::metrics::Metrics;
use model::UnixMillis;
use network::Namer;
use parking_lot::Mutex;
use protocols_base::sasl::Mechanism;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// Who tries to log in, and how.
#[derive(Clone, Copy, Debug)]
pub struct Client {
    /// `imap`, `pop3` or `submission`.
    pub protocol: &'static str,
    /// The mechanism.
    pub mechanism: Mechanism,
    /// For the log.
    pub session: SessionId,
    /// The address, also behind a balancer.
    pub peer: IpAddr,
}

/// The logins of a node. Clones share everything.
#[derive(Clone)]
pub struct Logins {
    shared: Arc<Shared>,
}

struct Shared {
    namer: Namer,
    clock: Arc<dyn Clock>,
    metrics: Arc<Metrics>,
    started: Instant,
    state: Mutex<State>,
    turns: Turns,
}

struct State {
    addresses: Counters,
    networks: Counters,
    accounts: Counters,
    at_known: Counters,
    /// By name, address and [`Guess`]. Other nodes are not told.
    repeats: Counters,
    known: Known,
    /// Failures here that the other nodes have not been told of.
    failures: HashMap<(Kind, Key), u32>,
    /// The same for networks that became known.
    became_known: Vec<Key>,
}

/// What a failure is counted under.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    /// The peer's address.
    Address,
    /// The peer's network.
    Network,
    /// The account, from unknown networks.
    Account,
    /// The account at this address, in a known network.
    Known,
}

/// What one node tells the others.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct News {
    failures: Vec<(Kind, Key, u32)>,
    became_known: Vec<Key>,
}

/// Why a login failed, in the words of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Reason {
    /// The password or the proof is wrong.
    #[error("wrong password")]
    WrongPassword,
    /// The password is right, the one-time password beside it is not.
    #[error("wrong one-time password")]
    WrongCode,
    /// A password link is wrong, used, revoked or expired.
    #[error("invalid password link")]
    InvalidLink,
    /// An API token or access token is wrong, revoked or expired.
    #[error("invalid token")]
    InvalidToken,
    /// A passkey was refused.
    #[error("passkey: {0}")]
    Passkey(protocols_base::passkey::Refusal),
    /// There is no such account, or it may not log in.
    #[error("no such account")]
    NoAccount,
    /// The client did not finish the exchange.
    #[error("given up by the client")]
    GivenUp,
    /// The exchange broke a rule.
    #[error("{0}")]
    Exchange(protocols_base::sasl::Failure),
    /// Unchecked: too many failures of the address.
    #[error("too many failures of this address")]
    AddressFull,
    /// Unchecked: too many failures of the network.
    #[error("too many failures of this network")]
    NetworkFull,
    /// Unchecked: too many failures for the account, and it never logged in from this network.
    #[error("too many failures for this account from unknown networks")]
    AccountFull,
    /// Unchecked: this password has failed too often for the name and the address.
    #[error("too many failures with this password")]
    Repeated,
    /// Unchecked: too many attempts under way.
    #[error("too many attempts at once")]
    Busy,
}

/// The login is not to be checked; it was logged and has waited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Refused;

impl Logins {
    /// Keys are made under `secret`, which is the cluster's; `at_once` bounds password checks at a time.
    pub fn new(secret: [u8; 32], at_once: usize, clock: Arc<dyn Clock>, metrics: Arc<Metrics>) -> Logins {
        let state = State {
            addresses: Counters::new(ADDRESS_RULE, COUNTERS_MAX),
            networks: Counters::new(NETWORK_RULE, COUNTERS_MAX),
            accounts: Counters::new(ACCOUNT_RULE, COUNTERS_MAX),
            at_known: Counters::new(KNOWN_RULE, COUNTERS_MAX),
            repeats: Counters::new(REPEAT_RULE, COUNTERS_MAX),
            known: Known::new(KNOWN_MAX),
            failures: HashMap::new(),
            became_known: Vec::new(),
        };
        let turns = Turns::new(at_once, CHECKS_WAITING_MAX);
        let (namer, started, state) = (Namer(secret), Instant::now(), Mutex::new(state));
        Logins { shared: Arc::new(Shared { namer, clock, metrics, started, state, turns }) }
    }

    /// Turns at checking passwords.
    pub fn turns(&self) -> &Turns {
        &self.shared.turns
    }

    /// Whether the account with this name has logged in from the client's network.
    pub fn is_known(&self, client: &Client, name: &str) -> bool {
        let (key, today) = (self.shared.namer.account_in_network(&login_name(name), client.peer), self.seconds());
        self.shared.state.lock().known.contains(key, today)
    }

    /// A login with this name begins. Over a bound it is refused, after a pause.
    ///
    /// # Errors
    /// [`Refused`].
    pub async fn begin(&self, client: &Client, name: &str) -> Result<Attempt, Refused> {
        let name = login_name(name);
        let keys = Keys::of(&self.shared.namer, &name, client.peer);
        match self.admit(&keys) {
            Ok(Admitted { known, guesses, charged, waits }) => {
                let network = network::network(client.peer);
                let queue = match (known, guesses) {
                    (true, _) => Queue::Known(network),
                    (false, true) => Queue::Guessing(network),
                    (false, false) => Queue::Unknown(network),
                };
                let logins = self.clone();
                let in_network = keys.in_network;
                let wrong = Reason::WrongPassword;
                let starts_at = Instant::now() + if waits { KNOWN_WAIT } else { Duration::ZERO };
                let attempt = Attempt {
                    logins,
                    client: *client,
                    name,
                    typed: None,
                    guess: None,
                    in_network,
                    charged,
                    queue,
                    wrong,
                    starts_at,
                    open: true,
                };
                if waits {
                    sleep_until(starts_at).await;
                }
                Ok(attempt)
            }
            Err(reason) => Err(self.refuse(client, &name, reason).await),
        }
    }

    /// As [`Self::begin`]. A device that keeps sending an old password guesses nothing, and must lock out neither its
    /// owner nor others at its address. So a guess that is [rejected](Attempt::rejected) again is counted apart.
    ///
    /// # Errors
    /// [`Refused`].
    pub async fn begin_with(&self, client: &Client, name: &str, guess: Guess<'_>) -> Result<Attempt, Refused> {
        let guess = self.shared.namer.guess(&login_name(name), client.peer, guess);
        let failures = self.shared.state.lock().repeats.failures(guess, self.now());
        if failures >= REPEAT_RULE.failures_max && !self.is_known(client, name) {
            return Err(self.refuse(client, &login_name(name), Reason::Repeated).await);
        }

        let mut attempt = self.begin(client, name).await?;
        attempt.guess = Some(guess);
        if failures > 0 {
            attempt.queue = Queue::Guessing(network::network(client.peer));
        }
        Ok(attempt)
    }

    async fn refuse(&self, client: &Client, name: &str, reason: Reason) -> Refused {
        self.shared.metrics.logins_refused.increment();
        log(client, name, reason);
        sleep(REFUSAL_PAUSE).await;
        Refused
    }

    /// Counts a wrong guess, and says how often it had failed before.
    fn count_guess(&self, guess: Key) -> u32 {
        let now = self.now();
        let repeats = &mut self.shared.state.lock().repeats;
        let failures = repeats.failures(guess, now);
        // A burst must not put off the next check.
        if failures < REPEAT_RULE.failures_max {
            repeats.add(guess, 1, now);
        }
        failures
    }

    /// An exchange failed before its name could be looked up. It counts for the address and is answered late.
    pub async fn failed_early(&self, client: &Client, name: Option<&str>, failure: protocols_base::sasl::Failure) {
        let charged = [(Kind::Address, network::address(client.peer)), (Kind::Network, network::network(client.peer))];
        let charged: Vec<_> = charged.into_iter().filter_map(|(kind, key)| Some((kind, key?))).collect();
        let pause = self.count(&charged);
        log(client, name.unwrap_or_default(), Reason::Exchange(failure));
        sleep(pause).await;
    }

    fn admit(&self, keys: &Keys) -> Result<Admitted, Reason> {
        let (now, today) = (self.now(), self.seconds());
        let mut state = self.shared.state.lock();
        let known = state.known.contains(keys.in_network, today);
        let charged = if known { vec![(Kind::Known, keys.at_address)] } else { keys.of_stranger() };
        let (mut waits, mut guesses) = (false, false);
        for (kind, key) in &charged {
            let counters = state.counters(*kind);
            guesses |=
                matches!(kind, Kind::Address | Kind::Network) && counters.failures(*key, now) >= GUESSING_FAILURES_MIN;
            let (full, under_way) = (counters.is_full(*key, now), counters.under_way(*key));
            match kind {
                Kind::Known if full && under_way < KNOWN_AT_ONCE_MAX => waits = true,
                Kind::Known if !full => {}
                _ if !full && under_way < UNDER_WAY_MAX => {}
                Kind::Address if full => return Err(Reason::AddressFull),
                Kind::Network if full => return Err(Reason::NetworkFull),
                Kind::Account if full => return Err(Reason::AccountFull),
                _ => return Err(Reason::Busy),
            }
        }
        charged.iter().for_each(|(kind, key)| state.counters(*kind).begin(*key, now));
        Ok(Admitted { known, guesses, charged, waits })
    }

    /// Counts one failure under each key; says how late it is to be answered.
    fn count(&self, charged: &[(Kind, Key)]) -> Duration {
        self.shared.metrics.logins_failed.increment();
        let now = self.now();
        let mut state = self.shared.state.lock();
        let mut most = 0;
        for (kind, key) in charged {
            let counters = state.counters(*kind);
            counters.add(*key, 1, now);
            if matches!(kind, Kind::Address | Kind::Known) {
                most = most.max(counters.failures(*key, now));
            }
            if state.failures.len() < NEWS_WAITING_MAX || state.failures.contains_key(&(*kind, *key)) {
                *state.failures.entry((*kind, *key)).or_default() += 1;
            }
        }
        pause_after(most)
    }

    /// What the other nodes have not been told of, a part of it; `None` when there is nothing.
    pub fn take_news(&self) -> Option<News> {
        let mut state = self.shared.state.lock();
        let chosen: Vec<(Kind, Key)> = state.failures.keys().take(NEWS_MAX).copied().collect();
        let take = |of: (Kind, Key)| state.failures.remove(&of).map(|count| (of.0, of.1, count));
        let failures = chosen.into_iter().filter_map(take).collect();
        let kept = state.became_known.len().saturating_sub(NEWS_MAX);
        let news = News { failures, became_known: state.became_known.split_off(kept) };
        (news != News::default()).then_some(news)
    }

    /// Counts what another node has told.
    pub fn hear(&self, news: &News) {
        let (now, today) = (self.now(), self.seconds());
        let mut state = self.shared.state.lock();
        for (kind, key, failures) in news.failures.iter().take(NEWS_MAX) {
            state.counters(*kind).add(*key, *failures, now);
        }
        for key in news.became_known.iter().take(NEWS_MAX) {
            state.known.note(*key, today);
        }
    }

    /// Reads the file of known networks. Blocks.
    pub fn load(&self, path: &Path) {
        match std::fs::read(path) {
            Ok(bytes) if self.shared.state.lock().known.load(&bytes) => {}
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Ok(_) => tracing::warn!(path = %path.display(), "invalid known networks file, starting a new one"),
            Err(error) => tracing::warn!(path = %path.display(), %error, "failed to read the known networks file"),
        }
    }

    /// Writes the file if anything has changed. Blocks.
    pub fn save(&self, path: &Path) {
        let bytes = self.shared.state.lock().known.changes();
        if let Some(bytes) = bytes
            && let Err(error) = known::write(path, &bytes)
        {
            tracing::warn!(path = %path.display(), %error, "failed to write the known networks file");
        }
    }

    fn now(&self) -> u64 {
        u64::try_from(self.shared.started.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// The node's clock.
    pub fn clock(&self) -> Arc<dyn Clock> {
        self.shared.clock.clone()
    }

    /// The time of the node's clock.
    pub(crate) fn unix_millis(&self) -> UnixMillis {
        self.shared.clock.now()
    }

    fn seconds(&self) -> u64 {
        self.unix_millis() / 1_000
    }
}

impl State {
    fn counters(&mut self, kind: Kind) -> &mut Counters {
        match kind {
            Kind::Address => &mut self.addresses,
            Kind::Network => &mut self.networks,
            Kind::Account => &mut self.accounts,
            Kind::Known => &mut self.at_known,
        }
    }
}

struct Keys {
    address: Option<Key>,
    network: Option<Key>,
    account: Key,
    in_network: Key,
    at_address: Key,
}

struct Admitted {
    known: bool,
    /// Its address or network has failed often.
    guesses: bool,
    charged: Vec<(Kind, Key)>,
    waits: bool,
}

impl Keys {
    fn of(namer: &Namer, name: &str, peer: IpAddr) -> Keys {
        Keys {
            address: network::address(peer),
            network: network::network(peer),
            account: namer.account(name),
            in_network: namer.account_in_network(name, peer),
            at_address: namer.account_at_address(name, peer),
        }
    }

    fn of_stranger(&self) -> Vec<(Kind, Key)> {
        let keys = [(Kind::Address, self.address), (Kind::Network, self.network), (Kind::Account, Some(self.account))];
        keys.into_iter().filter_map(|(kind, key)| Some((kind, key?))).collect()
    }
}

/// A login under way. Dropped without an outcome it counts as a failure: an exchange that was begun to learn something.
pub struct Attempt {
    logins: Logins,
    client: Client,
    name: String,
    /// The name as the client wrote it, which may lack the domain.
    typed: Option<Box<str>>,
    /// What its repeats are counted under.
    guess: Option<Key>,
    in_network: Key,
    charged: Vec<(Kind, Key)>,
    queue: Queue,
    /// What wrong credentials mean.
    wrong: Reason,
    /// When its check may start.
    starts_at: Instant,
    open: bool,
}

impl Attempt {
    /// Where it waits for its check.
    pub fn queue(&self) -> Queue {
        self.queue
    }

    /// Whether its address and network keep room for local accounts while it waits for a login source.
    pub fn may_wait_for_source(&self) -> bool {
        let mut state = self.logins.shared.state.lock();
        self.charged.iter().all(|(kind, key)| state.counters(*kind).under_way(*key) <= UNDER_WAY_AT_SOURCES_MAX)
    }

    /// The password was right: this network is known for this account from now on. `name` is who logged in: another one
    /// than was tried here proves nothing about this attempt, which is given up.
    pub fn succeeded(mut self, name: &str) {
        if self.typed.as_deref() != Some(name) && login_name(name) != self.name {
            return;
        }
        self.close();
        let logins = &self.logins.shared;
        logins.metrics.logins.increment();
        let today = self.logins.seconds();
        let mut state = logins.state.lock();
        if state.known.note(self.in_network, today) && state.became_known.len() < NEWS_WAITING_MAX {
            state.became_known.push(self.in_network);
        }
    }

    /// It failed: counts, logs and returns when the client may be answered. The pause includes the check, whose
    /// duration would show which accounts exist: an imported hash is slower or faster than ours.
    pub async fn failed(mut self, reason: Reason) {
        self.close();
        let pause = self.logins.count(&self.charged);
        self.answer_after(pause, reason).await;
    }

    /// As [`Self::failed`], for a credential that is certainly wrong.
    pub async fn rejected(mut self, reason: Reason) {
        let before = self.guess.map_or(0, |guess| self.logins.count_guess(guess));
        if before == 0 {
            return self.failed(reason).await;
        }

        self.close();
        self.logins.shared.metrics.logins_failed.increment();
        self.answer_after(pause_after(before + 1), reason).await;
    }

    async fn answer_after(self, pause: Duration, reason: Reason) {
        let answer_at = self.starts_at + pause;
        log(&self.client, &self.name, reason);
        drop(self);
        sleep_until(answer_at).await;
    }

    /// Lets [`Self::succeeded`] recognise the name as the client wrote it.
    pub fn typed_as(mut self, name: &str) -> Attempt {
        self.typed = Some(name.into());
        self
    }

    /// What the log says of wrong credentials.
    pub fn wrong_means(mut self, reason: Reason) -> Attempt {
        self.wrong = reason;
        self
    }

    /// As [`Self::failed`], for the reason the exchange gives.
    pub async fn refuted(self, failure: protocols_base::sasl::Failure) {
        let reason = match failure {
            protocols_base::sasl::Failure::BadCredentials => self.wrong,
            failure => Reason::Exchange(failure),
        };
        self.failed(reason).await;
    }

    /// It could not be checked, through no fault of the client.
    pub fn not_checked(mut self) {
        self.close();
    }

    fn close(&mut self) {
        self.open = false;
        let mut state = self.logins.shared.state.lock();
        self.charged.iter().for_each(|(kind, key)| state.counters(*kind).end(*key));
    }
}

impl Drop for Attempt {
    fn drop(&mut self) {
        if self.open {
            self.close();
            self.logins.count(&self.charged);
            log(&self.client, &self.name, Reason::GivenUp);
        }
    }
}

/// How late a failure is answered when so many are not forgiven.
fn pause_after(failures: u32) -> Duration {
    let doublings = failures.saturating_sub(1) / FAILURES_PER_DOUBLING;
    Doubling::new(FAILURE_PAUSE_MIN, FAILURE_PAUSE_MAX).after(doublings)
}

/// The one line per failure, which fail2ban reads (`docs/guide/security.md`). What the client chose
/// stands last and in quotes.
fn log(client: &Client, name: &str, reason: Reason) {
    let Client { protocol, mechanism, session, peer } = client;
    let mechanism = mechanism.name();
    tracing::info!(protocol, mechanism, address = %peer, %reason, %session, user = name, "login failed");
}
