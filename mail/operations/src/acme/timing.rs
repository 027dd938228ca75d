//! When to renew, and how long to back off. Pure.

use super::rows::{Backoff, Issued, Progress};
use super::snapshot::Role;
use super::{CaError, Configuration, RenewalWindow, Validity};
use crate::limits::acme::*;
use mail_core::time::is_far_ahead;
use model::UnixMillis;
use std::net::IpAddr;

/// What a name needs now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Work {
    Order,
    FetchRenewalWindow,
    Retire,
}

impl Validity {
    fn lifetime_ms(&self) -> u64 {
        self.not_after.saturating_sub(self.not_before)
    }

    pub(super) fn ends_soon_at(&self) -> UnixMillis {
        self.not_after - (self.lifetime_ms() / ENDS_SOON_DIVISOR).min(ENDS_SOON_MAX_MS)
    }
}

impl Issued {
    pub fn new(validity: Validity, directory: &str, now: UnixMillis) -> Issued {
        let two_thirds = validity.not_after - validity.lifetime_ms() / 3;
        let mut issued = Issued { validity, directory: directory.to_owned(), received_at: now, ..Issued::default() };
        issued.schedule(two_thirds);
        issued
    }

    /// `random` selects the moment in the window. It is drawn once, since each further draw would favour early moments.
    pub fn follow(&mut self, window: Option<RenewalWindow>, random: u64, now: UnixMillis) {
        let window = window.filter(|window| window.start < window.end);
        let interval = window.map_or(ARI_INTERVAL_MAX_MS, |window| window.retry_after_ms);
        let is_first = self.ari_at == 0;
        self.ari_at = now + interval.clamp(ARI_INTERVAL_MIN_MS, ARI_INTERVAL_MAX_MS);
        if let Some(RenewalWindow { start, end, .. }) = window
            && (is_first || !(start..end).contains(&self.renew_at))
        {
            self.schedule(start + random % (end - start));
        }
    }

    /// A clock that was ahead when the certificate arrived may have put its renewal after its end.
    fn due_at(&self, now: UnixMillis) -> UnixMillis {
        if is_far_ahead(self.received_at, now) {
            self.renew_at.min(self.validity.ends_soon_at())
        } else {
            self.renew_at
        }
    }

    fn schedule(&mut self, wanted: UnixMillis) {
        let earliest = self.received_at + self.validity.lifetime_ms() / KEPT_DIVISOR;
        self.renew_at = wanted.min(self.validity.ends_soon_at()).max(earliest);
    }
}

impl Progress {
    pub fn is_due(&self, configuration: &Configuration, now: UnixMillis) -> bool {
        let is_current = |issued: &Issued| issued.directory == configuration.directory() && now < issued.due_at(now);
        self.forced || self.order.is_some() || !self.issued.as_ref().is_some_and(is_current)
    }

    pub fn has_certificate(&self, now: UnixMillis) -> bool {
        self.issued.as_ref().is_some_and(|issued| now < issued.validity.not_after)
    }

    pub fn work(&self, role: Role, configuration: &Configuration, now: UnixMillis) -> Option<Work> {
        if role == Role::Removed {
            (self.order.is_some() || !self.has_certificate(now)).then_some(Work::Retire)
        } else if self.is_due(configuration, now) {
            let may_end = |backoff: &Backoff| backoff.has_elapsed(now) || backoff.ends_by_moving(now);
            self.backoff.under(configuration).is_none_or(may_end).then_some(Work::Order)
        } else {
            let is_due = |issued: &Issued| {
                issued.validity.id.is_some()
                    && (now >= issued.ari_at || is_far_ahead(issued.ari_at, now + ARI_INTERVAL_MAX_MS))
            };
            self.issued.as_ref().is_some_and(is_due).then_some(Work::FetchRenewalWindow)
        }
    }
}

impl Backoff {
    /// Itself, if something has failed under this configuration.
    pub fn under(&self, configuration: &Configuration) -> Option<&Backoff> {
        (self.failures > 0 && self.revision == configuration.revision).then_some(self)
    }

    /// A failure that a wrong clock has dated in the future delays nothing.
    pub fn has_elapsed(&self, now: UnixMillis) -> bool {
        now >= self.until || is_far_ahead(self.failed_at, now)
    }

    /// Whether a name with these addresses may be ordered.
    pub fn is_over(&self, addresses: &[IpAddr], now: UnixMillis) -> bool {
        self.has_elapsed(now) || self.ends_by_moving(now) && !addresses.is_empty() && addresses != self.addresses
    }

    fn ends_by_moving(&self, now: UnixMillis) -> bool {
        !self.addresses.is_empty() && (self.failures <= PROMPT_RETRIES_MAX || now >= self.failed_at + MOVED_BACKOFF_MS)
    }

    pub fn name_failed(&mut self, configuration: &Configuration, error: &CaError, now: UnixMillis) {
        let earlier = self.count(configuration, error, now);
        let own = NAME_BACKOFF_MIN_MS.saturating_mul(4_u64.saturating_pow(earlier)).min(NAME_BACKOFF_MAX_MS);
        let asked = if let CaError::RateLimited(_, asked) = error { *asked } else { 0 };
        self.until = now + asked.clamp(own, RETRY_AFTER_MAX_MS);
    }

    pub fn ca_failed(&mut self, configuration: &Configuration, error: &CaError, asked_ms: u64, now: UnixMillis) {
        let earlier = self.count(configuration, error, now);
        let own = CA_BACKOFF_MIN_MS.saturating_mul(2_u64.saturating_pow(earlier)).min(CA_BACKOFF_MAX_MS);
        self.until = now + asked_ms.clamp(own, RETRY_AFTER_MAX_MS);
    }

    /// Returns the number of failures before this one.
    fn count(&mut self, configuration: &Configuration, error: &CaError, now: UnixMillis) -> u32 {
        let earlier = self.under(configuration).map_or(0, |backoff| backoff.failures);
        let (revision, reason) = (configuration.revision, stored_reason(&error.to_string()));
        *self = Backoff { revision, failures: earlier.saturating_add(1), failed_at: now, reason, ..Backoff::default() };
        earlier
    }
}

/// A CA's text, made safe for rows and terminals.
pub(super) fn stored_reason(text: &str) -> String {
    text.replace(char::is_control, " ").chars().take(REASON_CHARACTERS_MAX).collect()
}

/// The pause between two attempts for a name that has waited so long, among so many.
pub(super) fn attempt_interval_ms(role: Role, waited_ms: u64, names: usize) -> u64 {
    let share = if role == Role::Host { 0 } else { names as u64 * DNS_INTERVAL_PER_NAME_MS };
    (waited_ms / DNS_INTERVAL_DIVISOR).clamp(DNS_INTERVAL_MIN_MS, DNS_INTERVAL_MAX_MS).max(share)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: u64 = 3_600_000;
    const DAY: u64 = 24 * HOUR;

    #[test]
    fn times_of_a_clock_that_was_ahead_delay_no_renewal() {
        let day = 86_400_000;
        let issued = Issued::new(Validity { not_after: 90 * day, ..Validity::default() }, "", 365 * day);
        assert!(issued.due_at(day) < 90 * day);
        let backoff = Backoff { failed_at: 365 * day, until: 366 * day, ..Backoff::default() };
        assert!(backoff.has_elapsed(day) && !backoff.has_elapsed(365 * day));
    }

    #[test]
    fn renewal_follows_the_window_within_bounds_and_is_otherwise_at_two_thirds() {
        let renew_at = |days: Option<(u64, u64)>| {
            let validity = Validity { not_before: 10 * DAY, not_after: 100 * DAY, id: None };
            let mut issued = Issued::new(validity, "", 10 * DAY);
            let window =
                days.map(|(start, end)| RenewalWindow { start: start * DAY, end: end * DAY, retry_after_ms: 0 });
            issued.follow(window, DAY, 10 * DAY);
            issued.follow(window, 0, 11 * DAY);
            issued.renew_at
        };
        assert_eq!([None, Some((40, 40)), Some((42, 40))].map(renew_at), [70 * DAY; 3]);
        assert_eq!(renew_at(Some((40, 42))), 41 * DAY);
        assert_eq!(renew_at(Some((200, 202))), 86 * DAY);
        assert_eq!(renew_at(Some((0, 2))), 10 * DAY + 90 * DAY / KEPT_DIVISOR);
    }

    #[test]
    fn a_name_fails_at_most_four_times_an_hour_even_if_its_addresses_keep_changing() {
        for moves in [false, true] {
            let (mut backoff, mut failures) = (Backoff::default(), Vec::new());
            for now in (0..30 * DAY).step_by(10_000) {
                let addresses = vec![IpAddr::V6(u128::from(now * u64::from(moves)).into())];
                if backoff.is_over(&addresses, now) {
                    backoff.name_failed(&Configuration::default(), &CaError::Rejected(String::new()), now);
                    backoff.addresses = addresses;
                    failures.push(now);
                }
            }
            assert!(failures.len() > 100 && failures.windows(5).all(|five| five[4] - five[0] > HOUR));
        }
    }
}
