//! How many recipients an account may write to within an hour, so that a stolen password does not make the cluster a source of spam. Each node
//! counts what it accepts and tells the others every second: who sends on many nodes at once gets a second's worth more on each.

use crate::auth::logins::{Counters, Key};
use crate::limits::logins::Rule;
use mail_core::live::Live;
use mail_core::peer_messages::Broadcast;
use model::{AccountId, ReadError, UnixMillis, codec};
use parking_lot::{Mutex, MutexGuard};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

const HOUR_MS: u64 = 3_600_000;
/// Accounts that are counted at a time.
const ACCOUNTS_MAX: usize = 10_000;
/// Above all account ids.
const FIRST_UID_KEY: u128 = 1 << 64;

/// The counters of a node. Clones share them.
#[derive(Clone)]
pub struct SendingRate {
    recipients_per_hour: Live<u32>,
    state: Arc<Mutex<State>>,
}

struct State {
    counters: Counters,
    recipients_max: u32,
    /// Recipients that the other nodes have not been told of.
    news: HashMap<Key, u32>,
    /// When the log last warned of each account.
    warned_at: HashMap<AccountId, UnixMillis>,
}

impl SendingRate {
    /// So many recipients at a time and within each hour; 0 is no limit.
    pub fn new(recipients_per_hour: u32) -> SendingRate {
        SendingRate::following(recipients_per_hour.into())
    }

    /// The same with a limit that may change.
    pub fn following(recipients_per_hour: Live<u32>) -> SendingRate {
        let state = State {
            counters: Counters::new(rule(1), ACCOUNTS_MAX),
            recipients_max: 1,
            news: HashMap::new(),
            warned_at: HashMap::new(),
        };
        SendingRate { recipients_per_hour, state: Arc::new(Mutex::new(state)) }
    }

    /// The counters under the limit in force; `None` without one.
    fn limited(&self, now: UnixMillis) -> Option<MutexGuard<'_, State>> {
        let limit = Some(self.recipients_per_hour.get()).filter(|limit| *limit > 0)?;
        let mut state = self.state.lock();
        if std::mem::replace(&mut state.recipients_max, limit) != limit {
            state.counters.set_rule(rule(limit), now);
        }
        Some(state)
    }

    /// Counts recipients of one message if there is room for all of them, and returns whether there was.
    pub fn take(&self, account: AccountId, recipients: u32, now: UnixMillis) -> bool {
        self.count(u128::from(account.0), recipients, now)
    }

    /// The same for a Unix user. Its message cannot be split, so one that is over the limit by itself takes a whole
    /// hour's allowance.
    pub fn take_for_uid(&self, uid: u32, recipients: u32, now: UnixMillis) -> bool {
        self.count(FIRST_UID_KEY + u128::from(uid), recipients.min(self.limit()), now)
    }

    fn count(&self, sender: u128, recipients: u32, now: UnixMillis) -> bool {
        let Some(mut state) = self.limited(now) else { return true };
        let key = Key::from_bytes(sender.to_be_bytes());
        let has_room = state.counters.failures(key, now).saturating_add(recipients) <= state.recipients_max;
        if has_room {
            state.counters.add(key, recipients, now);
            let untold = state.news.entry(key).or_default();
            *untold = untold.saturating_add(recipients);
        }
        has_room
    }

    /// The recipients per hour; 0 is no limit.
    pub fn limit(&self) -> u32 {
        self.recipients_per_hour.get()
    }

    /// Warns that an account is at the limit, at most once an hour.
    pub fn log_refusal(&self, account: AccountId, address: &str, now: UnixMillis) {
        let (limit, mut state) = (self.limit(), self.state.lock());
        state.warned_at.retain(|_, at| now.saturating_sub(*at) < HOUR_MS);
        state.warned_at.entry(account).or_insert_with(|| {
            tracing::warn!(account = address, limit, "rate limit: too many recipients within an hour");
            now
        });
    }

    /// What the other nodes have not been told, as a notice.
    pub fn take_news(&self) -> Option<Vec<u8>> {
        let news: Vec<(Key, u32)> = std::mem::take(&mut self.state.lock().news).into_iter().collect();
        (!news.is_empty()).then(|| codec::encode_as(Broadcast::SendingRate.tag(), &news))
    }

    /// A notice of another node.
    ///
    /// # Errors
    /// When the bytes are of another kind.
    pub fn hear(&self, notice: &[u8], now: UnixMillis) -> Result<(), ReadError> {
        let news: Vec<(Key, u32)> = codec::decode_as(Broadcast::SendingRate.tag(), notice)?;
        if let Some(mut state) = self.limited(now) {
            news.into_iter().take(ACCOUNTS_MAX).for_each(|(key, recipients)| state.counters.add(key, recipients, now));
        }
        Ok(())
    }
}

fn rule(per_hour: u32) -> Rule {
    Rule { failures_max: per_hour, forgiven_every: Duration::from_millis(HOUR_MS / u64::from(per_hour)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_hours_worth_at_once_and_then_as_time_passes() {
        let (rate, ann, ben) = (SendingRate::new(60), AccountId(1), AccountId(2));
        let now = HOUR_MS;
        assert_eq!((0..100).filter(|_| rate.take(ann, 1, now)).count(), 60);
        assert!(rate.take(ben, 1, now), "others are not concerned");
        assert_eq!((0..100).filter(|_| rate.take(ann, 1, now + 10 * 60_000)).count(), 10);
        assert_eq!((0..100).filter(|_| rate.take(ann, 1, now + 10 * HOUR_MS)).count(), 60);
        let unlimited = SendingRate::new(0);
        assert!((0..10_000).all(|_| unlimited.take(ann, 1, now)) && unlimited.take_news().is_none());
    }

    #[test]
    fn a_message_that_would_pass_the_limit_is_refused_and_not_counted() {
        let (rate, ann, now) = (SendingRate::new(2_000), AccountId(1), HOUR_MS);
        let taken = [900, 900, 900, 201, 200, 1].map(|recipients| rate.take(ann, recipients, now));
        assert_eq!(taken, [true, true, false, false, true, false]);
    }

    #[test]
    fn a_unix_user_with_more_recipients_than_the_limit_waits_an_hour_at_most() {
        let (rate, now) = (SendingRate::new(60), HOUR_MS);
        assert!(rate.take_for_uid(1, 10, now) && !rate.take_for_uid(1, 500, now));
        assert!(rate.take(AccountId(1), 60, now) && rate.take_for_uid(2, 500, now));
        assert!(rate.take_for_uid(1, 500, now + HOUR_MS) && !rate.take_for_uid(1, 1, now + HOUR_MS));
    }

    #[test]
    fn nodes_count_together() {
        let (here, there, ann, now) = (SendingRate::new(60), SendingRate::new(60), AccountId(1), HOUR_MS);
        assert!(here.take(ann, 50, now) && there.take(ann, 5, now));
        there.hear(&here.take_news().unwrap(), now).unwrap();
        assert_eq!((0..100).filter(|_| there.take(ann, 1, now)).count(), 5);
        assert!(here.take_news().is_none() && there.hear(b"no notice", now).is_err());
        SendingRate::new(0).hear(&there.take_news().unwrap(), now).unwrap();
    }
}
