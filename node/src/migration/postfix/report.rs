//! What becomes of each parameter, block and entry of the old host.

use serde::Serialize;
use std::fmt::Write as _;

/// In the order of the report, which ends with what needs attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// It was imported, or would be.
    Carried,
    /// It is here already.
    Present,
    /// It is built in, or concerns only the old programs.
    NotNeeded,
    /// It was changed or removed here, and stays so.
    Kept,
    /// mailnode behaves differently.
    NotCarried,
    /// It cannot be read, or the node refused it.
    Error,
}

/// Never holds a password or a key.
#[derive(Debug, Serialize)]
pub struct Line {
    /// `FILE:LINE`, a path, a parameter, or `dovecot` and a setting.
    pub place: String,
    /// What becomes of it.
    pub status: Status,
    /// What it is here, or the reason and the equivalent.
    pub text: String,
}

/// The report.
#[derive(Debug, Default, Serialize)]
pub struct Findings {
    /// In the order of finding them.
    pub lines: Vec<Line>,
}

impl Findings {
    /// Adds a line.
    pub fn add(&mut self, status: Status, place: &str, text: impl Into<String>) {
        self.lines.push(Line { place: place.to_owned(), status, text: text.into() });
    }

    /// How many lines have this status.
    pub fn count(&self, status: Status) -> usize {
        self.lines.iter().filter(|line| line.status == status).count()
    }

    /// The lines under a heading for each status, then the counts.
    pub fn text(&self, is_dry_run: bool) -> String {
        let headings = [
            (Status::Carried, if is_dry_run { "would be carried over" } else { "carried over" }),
            (Status::Present, "already present"),
            (Status::NotNeeded, "not needed"),
            (Status::Kept, "kept as it is here"),
            (Status::NotCarried, "not carried over"),
            (Status::Error, "failed"),
        ];
        let mut text = String::new();
        for (status, heading) in headings.iter().filter(|(status, _)| self.count(*status) > 0) {
            let _ = writeln!(text, "{heading}:");
            for line in self.lines.iter().filter(|line| line.status == *status) {
                let _ = writeln!(text, "  {}", format!("{}: {}", line.place, line.text).replace('\n', " "));
            }
            text.push('\n');
        }
        let counts = headings.map(|(status, heading)| format!("{} {heading}", self.count(status)));
        format!("{text}{}\n", counts.join(", "))
    }
}
