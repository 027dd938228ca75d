//! How long a session may still wait for its client: so long for an envelope, and at a least rate for a message's data. Only
//! waiting counts, not what the server takes. Pure: durations in, durations out.

use crate::limits::sessions::{SMTP_DATA_GRACE, SMTP_ENVELOPE_WAIT_MAX};
use crate::net::Waited;
use std::time::Duration;

/// See the module.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pace {
    /// Whether there is a bound for the envelope: a local agent keeps its session for later.
    is_bounded: bool,
    /// Message data is coming in.
    in_data: bool,
    waited: Waited,
}

impl Pace {
    /// At the greeting.
    pub(super) fn new(is_bounded: bool) -> Pace {
        Pace { is_bounded, in_data: false, waited: Waited::default() }
    }

    /// Data begins.
    pub(super) fn begin_data(&mut self) {
        *self = Pace { in_data: true, ..Pace::new(self.is_bounded) };
    }

    /// Data has ended; the next envelope may come.
    pub(super) fn end_data(&mut self) {
        *self = Pace::new(self.is_bounded);
    }

    /// Bytes came after so long a wait.
    pub(super) fn note(&mut self, waited: Duration, bytes: usize) {
        self.waited.note(waited, bytes);
    }

    /// How long the next bytes may take.
    pub(super) fn patience(&self) -> Duration {
        match (self.in_data, self.is_bounded) {
            (true, _) => self.waited.left_at_least_rate(SMTP_DATA_GRACE),
            (false, true) => self.waited.left_of(SMTP_ENVELOPE_WAIT_MAX),
            (false, false) => Duration::MAX,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends `bytes` after each pause; gives how long it could go on, at most a day.
    fn lasts(mut pace: Pace, pause: Duration, bytes: usize) -> Duration {
        let mut sum = Duration::ZERO;
        while pace.patience() > pause && sum < Duration::from_secs(24 * 3600) {
            pace.note(pause, bytes);
            sum += pause;
        }
        sum
    }

    #[test]
    fn a_dribbling_client_is_given_up_and_a_slow_line_is_not() {
        let mut pace = Pace::new(true);
        assert!(lasts(pace, Duration::from_secs(60), 1) < SMTP_ENVELOPE_WAIT_MAX, "a command letter by letter");
        assert_eq!(pace.patience(), SMTP_ENVELOPE_WAIT_MAX);
        pace.begin_data();
        assert!(lasts(pace, Duration::from_secs(10), 1) <= SMTP_DATA_GRACE, "data letter by letter");
        assert!(lasts(pace, Duration::from_secs(1), 300) > Duration::from_secs(3600), "2,400 bits per second");
        pace.note(SMTP_DATA_GRACE, 0);
        assert_eq!(pace.patience(), Duration::ZERO);
        pace.end_data();
        assert_eq!(pace.patience(), SMTP_ENVELOPE_WAIT_MAX, "the next message has its own time");
    }

    #[test]
    fn a_local_agent_may_keep_its_session_but_not_dribble_data() {
        let mut pace = Pace::new(false);
        assert_eq!(lasts(pace, Duration::from_secs(60), 1), Duration::from_secs(24 * 3600));
        pace.begin_data();
        assert!(lasts(pace, Duration::from_secs(10), 1) <= SMTP_DATA_GRACE);
    }
}
