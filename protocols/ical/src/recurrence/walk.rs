//! The instances of one rule between two wall-clock times. Every day tested is paid from the budget, and a period's
//! instances are computed from their index, so a period of 31 million instances takes the memory of its 366 days.
//!
//! The `rrule` crate cannot do this: it searches and buffers without yielding, and ends silently at its own limit.

use super::budget::{Budget, TooManyInstances};
use super::rule::Rule;
use super::wall;

/// Yields only instances after DTSTART, which is the first of the COUNT whether or not it matches the rule. UNTIL needs
/// the zone, so the caller applies it.
pub struct Walk<'a> {
    rule: &'a Rule,
    /// Both inclusive.
    from: i64,
    to: i64,
    /// Where the search for the next period resumes.
    resume: i64,
    /// Of the COUNT, after this period.
    left: usize,
    /// The starts of the period's admitted grains.
    grains: Vec<i64>,
    /// The indexes that BYSETPOS keeps, in order.
    kept: Vec<usize>,
    /// The period's instances that are still to be yielded.
    due: std::ops::Range<usize>,
}

impl<'a> Walk<'a> {
    pub fn new(rule: &'a Rule, from: i64, to: i64) -> Walk<'a> {
        let (from, to) = (from.max(rule.first + 1), to.min(wall::MAX));
        // Only a COUNT makes earlier periods matter.
        let resume = if rule.count.is_some() && from <= to { rule.first } else { from };
        let left = rule.count.map_or(usize::MAX, |count| count.saturating_sub(1));
        Walk { rule, from, to, resume, left, grains: Vec::new(), kept: Vec::new(), due: 0..0 }
    }

    /// In ascending order.
    pub fn advance(&mut self, budget: &mut Budget) -> Result<Option<i64>, TooManyInstances> {
        loop {
            if let Some(index) = self.due.next() {
                budget.spend(1)?;
                return Ok(self.instance(index).filter(|instance| *instance <= self.to));
            }
            if self.left == 0 || self.resume > self.to {
                return Ok(None);
            }
            let (start, end) = self.rule.period_from(self.resume);
            if start > self.to {
                return Ok(None);
            }
            self.enter(start, end, budget)?;
        }
    }

    fn enter(&mut self, start: i64, end: i64, budget: &mut Budget) -> Result<(), TooManyInstances> {
        self.grains.clear();
        self.resume = start;
        while self.resume < end {
            budget.spend(1)?;
            if let Some(next) = self.rule.rejects(self.resume) {
                self.resume = next;
            } else {
                self.grains.push(self.resume);
                self.resume += self.rule.grain();
            }
        }
        let mut count = self.grains.len() * self.rule.expansions().map(|(values, _)| values.len()).product::<usize>();
        if count > 0 && !self.rule.positions.is_empty() {
            budget.spend(self.rule.positions.len())?;
            self.kept = self.rule.positions.iter().filter_map(|position| index_at(*position, count)).collect();
            self.kept.sort_unstable();
            self.kept.dedup();
            count = self.kept.len();
        }
        let skipped = self.count_before(self.rule.first + 1, count);
        let counted = (count - skipped).min(self.left);
        self.left -= counted;
        self.due = self.count_before(self.from, count)..skipped + counted;
        Ok(())
    }

    /// The period's instance at `index`, after BYSETPOS.
    fn instance(&self, index: usize) -> Option<i64> {
        let mut index = if self.rule.positions.is_empty() { index } else { *self.kept.get(index)? };
        let mut seconds = 0;
        for (values, unit) in self.rule.expansions() {
            seconds += values.get(index.checked_rem(values.len())?)? * unit;
            index /= values.len();
        }
        Some(self.grains.get(index)? + seconds)
    }

    /// How many of the period's `count` instances are before `time`.
    fn count_before(&self, time: i64, count: usize) -> usize {
        let (mut low, mut high) = (0, count);
        while low < high {
            let middle = low + (high - low) / 2;
            if self.instance(middle).is_some_and(|instance| instance < time) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }
}

fn index_at(position: i64, count: usize) -> Option<usize> {
    let distance = usize::try_from(position.unsigned_abs()).ok().filter(|distance| (1..=count).contains(distance))?;
    Some(if position > 0 { distance - 1 } else { count - distance })
}
