//! What accounts have sent within the last hour, and whether that is a cause for a hold. Each node broadcasts what it
//! counts; a restart forgets the counts, but no hold.

use super::hold::{Cause, Hold};
use crate::limits::spam::outgoing::{
    BOUNCE_PERCENT_MIN, BOUNCED_ADDRESSES_MAX, BOUNCES_MIN, BULK_MESSAGES_MIN, BULK_RECIPIENTS_MIN, NOTICE_WINDOW_MS,
    PERIOD_MS, PERIODS, SPAM_MESSAGES_MIN, SPAM_PERCENT_MIN, TALLIES_MAX,
};
use mail_core::peer_messages::Broadcast;
use model::directory::spam::AddressHash;
use model::{AccountId, ReadError, UnixMillis, codec};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An account and the time of its latest release, so that a release starts the count anew on every node.
pub(super) type Epoch = (AccountId, UnixMillis);

/// Counts of mail to other servers. Part of a broadcast, so its fields are frozen.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct Tally {
    messages: u32,
    recipients: u32,
    spam_messages: u32,
    spam_recipients: u32,
    relayed: u32,
    bounced: u32,
}

/// The tallies of a node. Clones share them.
#[derive(Clone, Default)]
pub struct Tallies(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    by_period: BTreeMap<(u64, Epoch), Tally>,
    /// Hashes of the rejected addresses that this node has counted, by period.
    bounced: BTreeSet<(u64, Epoch, u64)>,
    /// Not broadcast yet.
    news: BTreeMap<Epoch, Tally>,
    /// The recent holds, by their beginning, whose owners this node has notified.
    announced: BTreeSet<(UnixMillis, AccountId)>,
}

impl Tally {
    pub fn of_message(recipients: u32, is_spam: bool) -> Tally {
        let (spam_messages, spam_recipients) = if is_spam { (1, recipients) } else { (0, 0) };
        Tally { messages: 1, recipients, spam_messages, spam_recipients, ..Tally::default() }
    }

    pub fn of_results(relayed: u32, bounced: u32) -> Tally {
        Tally { relayed, bounced, ..Tally::default() }
    }

    pub fn is_suspect(&self) -> bool {
        self.spam_messages > 0 || self.bounced > 0
    }

    fn add(&mut self, other: &Tally) {
        self.messages = self.messages.saturating_add(other.messages);
        self.recipients = self.recipients.saturating_add(other.recipients);
        self.spam_messages = self.spam_messages.saturating_add(other.spam_messages);
        self.spam_recipients = self.spam_recipients.saturating_add(other.spam_recipients);
        self.relayed = self.relayed.saturating_add(other.relayed);
        self.bounced = self.bounced.saturating_add(other.bounced);
    }

    fn hold(&self, since: UnixMillis) -> Option<Hold> {
        let reaches =
            |count: u32, total: u32, percent: u32| u64::from(count) * 100 >= u64::from(total) * u64::from(percent);
        let (count, total) = (self.spam_messages, self.messages);
        let is_bulk = count >= BULK_MESSAGES_MIN && self.spam_recipients >= BULK_RECIPIENTS_MIN;
        if (count >= SPAM_MESSAGES_MIN || is_bulk) && reaches(count, total, SPAM_PERCENT_MIN) {
            return Some(Hold { since, cause: Cause::Spam, count, total });
        }
        // Rejections come sooner than deliveries, so recipients without a result count too.
        let (count, total) = (self.bounced, self.recipients.max(self.relayed.saturating_add(self.bounced)));
        let hold = Hold { since, cause: Cause::Bounces, count, total };
        (count >= BOUNCES_MIN && reaches(count, total, BOUNCE_PERCENT_MIN)).then_some(hold)
    }
}

impl State {
    fn add(&mut self, epoch: Epoch, tally: &Tally, now: UnixMillis) {
        let period = now / PERIOD_MS;
        self.by_period.entry((period, epoch)).or_default().add(tally);
        while self.by_period.len() > TALLIES_MAX
            || self.by_period.first_key_value().is_some_and(|((oldest, _), _)| oldest + PERIODS <= period)
        {
            self.by_period.pop_first();
        }
    }
}

impl Tallies {
    pub(super) fn add(&self, epoch: Epoch, tally: &Tally, now: UnixMillis) {
        let mut state = self.0.lock();
        state.add(epoch, tally, now);
        state.news.entry(epoch).or_default().add(tally);
    }

    /// Records rejected addresses, and returns how many are new within the hour. A program that keeps writing to one
    /// dead address sends no spam.
    pub(super) fn count_new_bounces(
        &self,
        epoch: Epoch,
        addresses: impl Iterator<Item = AddressHash>,
        now: UnixMillis,
    ) -> u32 {
        let (mut state, period, mut count) = (self.0.lock(), now / PERIOD_MS, 0);
        for AddressHash(hash) in addresses {
            if !(period.saturating_sub(PERIODS - 1)..=period).any(|at| state.bounced.contains(&(at, epoch, hash))) {
                state.bounced.insert((period, epoch, hash));
                count += 1;
            }
        }
        while state.bounced.len() > BOUNCED_ADDRESSES_MAX {
            state.bounced.pop_first();
        }
        count
    }

    /// The hold that the counts call for.
    pub(super) fn hold(&self, epoch: Epoch, now: UnixMillis) -> Option<Hold> {
        let (state, mut sum) = (self.0.lock(), Tally::default());
        let periods = (0..PERIODS).filter_map(|age| (now / PERIOD_MS).checked_sub(age));
        periods.filter_map(|period| state.by_period.get(&(period, epoch))).for_each(|tally| sum.add(tally));
        sum.hold(now)
    }

    pub(super) fn is_announced(&self, account: AccountId, since: UnixMillis) -> bool {
        self.0.lock().announced.contains(&(since, account))
    }

    pub(super) fn note_announced(&self, account: AccountId, since: UnixMillis) {
        let mut state = self.0.lock();
        state.announced.retain(|(earlier, _)| since.saturating_sub(*earlier) <= NOTICE_WINDOW_MS);
        state.announced.insert((since, account));
    }

    /// A broadcast of what this node has counted since the last call.
    pub fn take_news(&self) -> Option<Vec<u8>> {
        let news: Vec<(Epoch, Tally)> = std::mem::take(&mut self.0.lock().news).into_iter().collect();
        (!news.is_empty()).then(|| codec::encode_as(Broadcast::OutgoingSpam.tag(), &news))
    }

    /// Adds another node's broadcast.
    ///
    /// # Errors
    /// When the bytes are of another kind.
    pub fn hear(&self, notice: &[u8], now: UnixMillis) -> Result<(), ReadError> {
        let news: Vec<(Epoch, Tally)> = codec::decode_as(Broadcast::OutgoingSpam.tag(), notice)?;
        let mut state = self.0.lock();
        news.iter().for_each(|(epoch, tally)| state.add(*epoch, tally, now));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANN: Epoch = (AccountId(1), 0);

    fn counted(repeated: &[(u32, Tally)]) -> Tallies {
        let tallies = Tallies::default();
        repeated.iter().for_each(|(times, tally)| (0..*times).for_each(|_| tallies.add(ANN, tally, 0)));
        tallies
    }

    fn cause(repeated: &[(u32, Tally)]) -> Option<Cause> {
        counted(repeated).hold(ANN, 0).map(|hold| hold.cause)
    }

    #[test]
    fn spam_counts_by_number_and_share() {
        let (spam, ham) = (|recipients| Tally::of_message(recipients, true), Tally::of_message(1, false));
        assert_eq!(cause(&[(4, spam(1))]), None);
        assert_eq!(cause(&[(5, spam(1)), (20, ham)]), Some(Cause::Spam));
        assert_eq!(cause(&[(5, spam(1)), (21, ham)]), None);
        assert_eq!(cause(&[(1, spam(1_000))]), None);
        assert_eq!(cause(&[(2, spam(49))]), None);
        assert_eq!(cause(&[(2, spam(50))]), Some(Cause::Spam));
    }

    #[test]
    fn bounces_count_by_number_and_share() {
        assert_eq!(cause(&[(19, Tally::of_results(0, 1))]), None);
        assert_eq!(cause(&[(20, Tally::of_results(2, 1))]), Some(Cause::Bounces));
        assert_eq!(cause(&[(20, Tally::of_results(3, 1))]), None);
        let greylisted_newsletter = [(1, Tally::of_message(1_000, false)), (1, Tally::of_results(0, 100))];
        assert_eq!(cause(&greylisted_newsletter), None);
    }

    #[test]
    fn counts_end_after_an_hour_or_a_release() {
        let (tallies, hour) = (counted(&[(5, Tally::of_message(1, true))]), PERIODS * PERIOD_MS);
        assert!(tallies.hold(ANN, hour - 1).is_some());
        assert_eq!((tallies.hold(ANN, hour), tallies.hold((ANN.0, 1), 0)), (None, None));
        tallies.add(ANN, &Tally::default(), hour);
        assert_eq!(tallies.0.lock().by_period.len(), 1);
    }

    #[test]
    fn a_rejected_address_counts_once_per_hour_and_account() {
        let (tallies, hour) = (Tallies::default(), PERIODS * PERIOD_MS);
        let counts = [(ANN, 0), (ANN, hour - 1), (ANN, hour), ((AccountId(2), 0), hour)]
            .map(|(epoch, now)| tallies.count_new_bounces(epoch, [7, 8, 7].into_iter().map(AddressHash), now));
        assert_eq!(counts, [2, 0, 2, 2]);
    }

    #[test]
    fn nodes_count_together() {
        let [here, there] = [2, 3].map(|times| counted(&[(times, Tally::of_message(1, true))]));
        there.hear(&here.take_news().unwrap(), 0).unwrap();
        here.hear(&there.take_news().unwrap(), 0).unwrap();
        assert_eq!([&here, &there].map(|node| node.hold(ANN, 0).unwrap().count), [5, 5]);
        assert!(here.take_news().is_none() && here.hear(b"no notice", 0).is_err());
    }
}
