//! What came of an import or export: counts, and what could not be copied with the reasons.

use indicatif::HumanBytes;
use node_server::limits::REPORTED_PROBLEMS_MAX;
use node_server::terminal::printable::printable;
use serde::Serialize;
use std::fmt::Write as _;

/// See the module.
#[derive(Debug, Default, PartialEq, Serialize)]
pub struct Report {
    /// Messages copied.
    pub copied: u64,
    /// Their bytes.
    pub bytes: u64,
    /// Messages that were sent before the import stopped, of which the node may have stored any number.
    #[serde(skip_serializing_if = "is_zero")]
    pub unconfirmed: u64,
    /// Messages that were there before.
    pub already_there: u64,
    /// Those of them that have been moved to another folder here.
    #[serde(skip_serializing_if = "is_zero")]
    pub moved: u64,
    /// Those of them that have been deleted here.
    #[serde(skip_serializing_if = "is_zero")]
    pub deleted: u64,
    /// What could not be copied. The first ones, in the order of finding them.
    pub problems: Vec<Problem>,
    /// How many there are in all.
    pub problem_count: u64,
    /// Mail that was left out on purpose, such as what its owner had deleted. The first ones.
    pub left_out: Vec<Problem>,
    /// How many there are in all.
    pub left_out_count: u64,
    /// What loses nothing but is worth knowing, such as the new name of a folder. The first ones.
    pub notes: Vec<Problem>,
    /// Files of mail in the directory of an export that the mailbox does not have there.
    #[serde(skip_serializing_if = "is_zero")]
    pub surplus: u64,
    /// Events and tasks that an export has written.
    #[serde(skip_serializing_if = "is_zero")]
    pub events: u64,
    /// Contacts that an export has written.
    #[serde(skip_serializing_if = "is_zero")]
    pub contacts: u64,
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
        list(&mut self.problems, place.into(), reason.into());
    }

    /// Counts mail that is left out on purpose.
    pub fn leave_out(&mut self, place: impl Into<String>, reason: impl Into<String>) {
        self.left_out_count += 1;
        list(&mut self.left_out, place.into(), reason.into());
    }

    /// Adds a note.
    pub fn note(&mut self, place: impl Into<String>, text: impl Into<String>) {
        list(&mut self.notes, place.into(), text.into());
    }

    /// Keeps the first problems only.
    pub fn forget_problems_after(&mut self, count: u64) {
        self.problem_count = self.problem_count.min(count);
        self.problems.truncate(usize::try_from(count).unwrap_or(usize::MAX));
    }

    /// A line for each note, each message that was left out, and each problem.
    pub fn problem_lines(&self) -> String {
        lines("note: ", &self.notes, 0)
            + &lines("left out: ", &self.left_out, self.left_out_count)
            + &lines("", &self.problems, self.problem_count)
    }

    /// The counts in a line. It says "0 problems" only if nothing was left out.
    pub fn summary(&self) -> String {
        self.counts(&format!(" ({})", HumanBytes(self.bytes)))
    }

    /// For what is not mail, and so is not measured.
    pub fn summary_without_size(&self) -> String {
        self.counts("")
    }

    fn counts(&self, size: &str) -> String {
        let mut text = format!("{} copied{size}, {} already present", self.copied, self.already_there);
        if self.copied + self.already_there == 0 && self.events + self.contacts > 0 {
            "0 messages".clone_into(&mut text);
        }
        for (count, noun) in [(self.events, "event"), (self.contacts, "contact")] {
            if count > 0 {
                let _ = write!(text, ", {count} {noun}{} written", if count == 1 { "" } else { "s" });
            }
        }
        if self.moved > 0 {
            let _ = write!(text, " ({} moved to other folders)", self.moved);
        }
        if self.deleted > 0 {
            let _ = write!(text, " ({} deleted since)", self.deleted);
        }
        if self.unconfirmed > 0 {
            let _ = write!(text, ", {} sent but not confirmed", self.unconfirmed);
        }
        if self.left_out_count > 0 {
            let _ = write!(text, ", {} left out", self.left_out_count);
        }
        match self.problem_count {
            0 if self.left_out_count > 0 => text,
            1 => format!("{text}, 1 problem"),
            count => format!("{text}, {count} problems"),
        }
    }
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

fn list(listed: &mut Vec<Problem>, place: String, reason: String) {
    if listed.len() < REPORTED_PROBLEMS_MAX {
        listed.push(Problem { place, reason });
    }
}

fn lines(prefix: &str, listed: &[Problem], count: u64) -> String {
    // Names and replies are those of others.
    let line = |Problem { place, reason }: &Problem| format!("{prefix}{}\n", printable(&format!("{place}: {reason}")));
    let mut text: String = listed.iter().map(line).collect();
    if count > listed.len() as u64 {
        let _ = writeln!(text, "{prefix}and {} more", count - listed.len() as u64);
    }
    text
}
