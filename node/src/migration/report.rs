//! What came of an import or export: counts, and what could not be copied with the reasons.

use crate::limits::REPORTED_PROBLEMS_MAX;
use crate::terminal::printable::printable;
use serde::Serialize;
use std::fmt::Write as _;

/// See the module.
#[derive(Debug, Default, PartialEq, Serialize)]
pub struct Report {
    /// Messages copied.
    pub copied: u64,
    /// Their bytes.
    pub bytes: u64,
    /// Messages that were there before.
    pub already_there: u64,
    /// What could not be copied. The first ones, in the order of finding them.
    pub problems: Vec<Problem>,
    /// How many there are in all.
    pub problem_count: u64,
}

/// A folder or message that could not be copied, or not wholly.
#[derive(Debug, PartialEq, Serialize)]
pub struct Problem {
    /// A path, or a folder and a UID.
    pub place: String,
    /// Why.
    pub reason: String,
}

impl Report {
    /// Notes a problem.
    pub fn problem(&mut self, place: impl Into<String>, reason: impl Into<String>) {
        self.problem_count += 1;
        if self.problems.len() < REPORTED_PROBLEMS_MAX {
            self.problems.push(Problem { place: place.into(), reason: reason.into() });
        }
    }

    /// Keeps the first problems only.
    pub fn forget_problems_after(&mut self, count: u64) {
        self.problem_count = self.problem_count.min(count);
        self.problems.truncate(usize::try_from(count).unwrap_or(usize::MAX));
    }

    /// A line for each problem.
    pub fn problem_lines(&self) -> String {
        let mut text = String::new();
        for Problem { place, reason } in &self.problems {
            // Names and replies are those of others.
            let _ = writeln!(text, "{}", printable(&format!("{place}: {reason}")));
        }
        let left = self.problem_count - self.problems.len() as u64;
        if left > 0 {
            let _ = writeln!(text, "and {left} more");
        }
        text
    }
}
