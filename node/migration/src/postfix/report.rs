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
    /// As `NotCarried`, and access may get wider or users' rules end. [`Findings::accept`] makes it `NotCarried`.
    Unsafe,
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
    /// What could not be compared with the old host, and why.
    pub unchecked: Vec<String>,
    /// How much was.
    pub compared: Compared,
}

/// The extent of the comparison.
#[derive(Debug, Default, Serialize)]
pub struct Compared {
    /// For where their mail goes.
    pub addresses: usize,
    /// For their folders.
    pub logins: usize,
}

/// Whether the node can take over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// Everything was compared, without an error.
    Safe,
    /// No error was found, but something could not be compared.
    Unchecked,
    /// Mail would be lost or misdirected, or access would get wider.
    Unsafe,
}

/// The report as JSON.
#[derive(Serialize)]
pub struct Judged<'a> {
    verdict: Verdict,
    #[serde(flatten)]
    findings: &'a Findings,
}

/// Errors that the verdict repeats: it must fit on a screen.
const ERRORS_NAMED_MAX: usize = 5;

impl Line {
    fn shown(&self) -> String {
        format!("  {}\n", format!("{}: {}", self.place, self.text).replace('\n', " "))
    }
}

impl Findings {
    /// Notes something that could not be compared.
    pub fn unchecked(&mut self, text: impl Into<String>) {
        let text = text.into();
        if !self.unchecked.contains(&text) {
            self.unchecked.push(text);
        }
    }

    /// The operator accepts the unsafe lines of these places. A file stands for all its lines.
    pub fn accept(&mut self, places: &[String]) {
        let is_named = |line: &Line| {
            let file = line.place.rsplit_once(':').filter(|(_, number)| number.parse::<usize>().is_ok());
            places.iter().any(|place| *place == line.place || file.is_some_and(|(file, _)| file == place))
        };
        for line in self.lines.iter_mut().filter(|line| line.status == Status::Unsafe && is_named(line)) {
            line.status = Status::NotCarried;
            line.text += " (accepted)";
        }
    }

    /// The lines that forbid a switch, errors first.
    pub fn obstacles(&self) -> impl Iterator<Item = &Line> {
        let with = |status: Status| self.lines.iter().filter(move |line| line.status == status);
        with(Status::Error).chain(with(Status::Unsafe))
    }

    /// With its verdict.
    pub fn judged(&self) -> Judged<'_> {
        let verdict = match (self.obstacles().count(), self.unchecked.len()) {
            (0, 0) => Verdict::Safe,
            (0, _) => Verdict::Unchecked,
            _ => Verdict::Unsafe,
        };
        Judged { verdict, findings: self }
    }

    fn opening(&self) -> String {
        let Compared { addresses, logins } = self.compared;
        let mut text = match self.judged().verdict {
            Verdict::Safe => format!("Safe to switch. Addresses compared: {addresses}; logins compared: {logins}.\n"),
            Verdict::Unchecked => "No error was found, but not everything was compared.\n".to_owned(),
            Verdict::Unsafe => "Not safe to switch. These things first:\n".to_owned(),
        };

        text.extend(self.obstacles().take(ERRORS_NAMED_MAX).map(Line::shown));
        if let more @ 1.. = self.obstacles().count().saturating_sub(ERRORS_NAMED_MAX) {
            let _ = writeln!(text, "  and {more} more, at the end");
        }
        if let Some(Line { place, .. }) = self.obstacles().find(|line| line.status == Status::Unsafe) {
            let how = format!("name its place, as in: --accept '{place}'");
            let _ = writeln!(text, "When you have replaced what an \"unsafe\" line names, or can do without it, {how}");
        }
        text.extend(self.unchecked.iter().map(|what| format!("Not compared: {what}.\n")));
        if self.count(Status::NotCarried) + self.count(Status::Kept) > 0 {
            text += "Users will notice what is listed as \"not carried over\" or \"kept\": read that too.\n";
        }
        text + "\n"
    }

    /// Adds a line.
    pub fn add(&mut self, status: Status, place: &str, text: impl Into<String>) {
        self.lines.push(Line { place: place.to_owned(), status, text: text.into() });
    }

    /// How many lines have this status.
    pub fn count(&self, status: Status) -> usize {
        self.lines.iter().filter(|line| line.status == status).count()
    }

    /// The verdict, the lines under a heading for each status, then the counts.
    pub fn text(&self, is_dry_run: bool) -> String {
        let headings = [
            (Status::Carried, if is_dry_run { "would be carried over" } else { "carried over" }),
            (Status::Present, "already present"),
            (Status::NotNeeded, "not needed"),
            (Status::Kept, "kept as it is here"),
            (Status::NotCarried, "not carried over"),
            (Status::Unsafe, "unsafe"),
            (Status::Error, "failed"),
        ];
        let mut text = self.opening();
        for (status, heading) in headings.iter().filter(|(status, _)| self.count(*status) > 0) {
            let _ = writeln!(text, "{heading}:");
            text.extend(self.lines.iter().filter(|line| line.status == *status).map(Line::shown));
            text.push('\n');
        }
        let counts = headings.map(|(status, heading)| format!("{} {heading}", self.count(status)));
        format!("{text}{}\n", counts.join(", "))
    }
}
