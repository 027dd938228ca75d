//! The stretches of time that no node has observed: jumps ahead and long stops. What was stamped before them may look
//! older than it is, and must not expire for that.

use crate::limits::{CLOCK_LEAP_RECENT_MS, CLOCK_LEAP_SPANS_MAX, CLOCK_TOLERANCE_MS};
use model::UnixMillis;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// A stretch of time. The default is empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Span {
    pub from: UnixMillis,
    pub to: UnixMillis,
}

impl Span {
    pub fn length_ms(self) -> u64 {
        self.to.saturating_sub(self.from)
    }
}

/// The time that does not count towards an age. The default is none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leap {
    /// Disjoint, the newest first, and then empty ones.
    spans: [Span; CLOCK_LEAP_SPANS_MAX],
}

impl Leap {
    /// A single step forward.
    pub fn between(from: UnixMillis, to: UnixMillis) -> Leap {
        Leap::of([Span { from, to }])
    }

    /// How much later than its stamp something may have happened.
    pub fn error_ms(self, stamp: UnixMillis) -> u64 {
        self.spans().map(|span| span.to.saturating_sub(stamp).min(span.length_ms())).fold(0, u64::saturating_add)
    }

    /// Stamps below the result are certainly from before `time`.
    pub fn horizon(self, time: UnixMillis) -> UnixMillis {
        self.spans().fold(time, |time, span| if time <= span.to { time.saturating_sub(span.length_ms()) } else { time })
    }

    /// The union, so a span that comes back from a peer adds nothing. Of too many, the longest recent ones stay.
    pub(crate) fn of(spans: impl IntoIterator<Item = Span>) -> Leap {
        let mut sorted: Vec<Span> = spans.into_iter().filter(|span| span.length_ms() > 0).collect();
        sorted.sort_unstable();
        let mut united: Vec<Span> = Vec::new();
        for span in sorted {
            match united.last_mut() {
                Some(last) if span.from <= last.to => last.to = last.to.max(span.to),
                _ => united.push(span),
            }
        }
        let recent_from = united.last().map_or(0, |newest| newest.to.saturating_sub(CLOCK_LEAP_RECENT_MS));
        united.sort_unstable_by_key(|span| Reverse((span.to >= recent_from, span.length_ms(), span.to)));
        united.truncate(CLOCK_LEAP_SPANS_MAX);
        united.sort_unstable_by_key(|span| Reverse(*span));
        Leap { spans: std::array::from_fn(|place| united.get(place).copied().unwrap_or_default()) }
    }

    pub(crate) fn spans(self) -> impl Iterator<Item = Span> {
        self.spans.into_iter().filter(|span| span.length_ms() > 0)
    }

    /// Without what lies after `time`, to which the clock has gone back.
    pub(crate) fn until(self, time: UnixMillis) -> Leap {
        if self.spans().all(|span| span.to <= time) {
            return self;
        }
        Leap::of(self.spans().map(|span| Span { to: span.to.min(time), ..span }))
    }
}

/// What `observed` leaves out between its beginning and `time`.
pub fn unobserved(mut observed: Vec<Span>, time: UnixMillis) -> Vec<Span> {
    observed.sort_unstable();
    let mut reached = observed.first().map_or(time, |first| first.from);
    let mut gaps = Vec::new();
    for span in observed.into_iter().chain([Span { from: time, to: time }]) {
        gaps.push(Span { from: reached, to: span.from.min(time) });
        reached = reached.max(span.to);
    }
    gaps.retain(|gap| gap.length_ms() > CLOCK_TOLERANCE_MS.unsigned_abs());
    gaps
}
