//! Turns openraft's histograms off. This crate has the items of `base2histogram` that openraft names, and they record nothing.
//!
//! openraft records batch sizes even without its feature `runtime-stats`, which alone exposes them. The first histogram of the real
//! crate builds tables for all 16 precisions: 26 MB in every node. See `docs/decisions/idle-memory.md`.
//! With `runtime-stats` openraft does not compile against this crate, so no empty figure can be mistaken for a measurement.

#![forbid(unsafe_code)]

use std::fmt;
use std::marker::PhantomData;

/// A histogram that stays empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Histogram<T = ()>(PhantomData<T>);

impl<T> Histogram<T> {
    /// Allocates nothing.
    pub fn new() -> Self {
        Histogram(PhantomData)
    }

    /// Drops the value.
    #[inline]
    pub fn record(&mut self, _value: u64) {}

    /// Drops the values.
    pub fn record_n(&mut self, _value: u64, _count: u64) {}

    /// No samples.
    pub fn percentile_stats(&self) -> PercentileStats {
        PercentileStats::default()
    }
}

/// The number of samples and their percentiles: all zero.
#[derive(Clone, Debug, Default)]
pub struct PercentileStats {
    pub samples: u64,
    pub p50: u64,
    pub p90: u64,
    pub p99: u64,
    pub p99_9: u64,
}

impl fmt::Display for PercentileStats {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("not recorded")
    }
}

/// A chart that stays empty.
#[derive(Default)]
pub struct AsciiChart;

impl AsciiChart {
    /// Allocates nothing.
    pub fn new() -> Self {
        AsciiChart
    }

    /// Drops the histogram.
    pub fn add(self, _name: &str, _histogram: Histogram) -> Self {
        self
    }
}
