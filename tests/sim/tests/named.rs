//! Runs the seeds of `tests/named-seeds.txt`. Each must break no promise, and reach the marks for which it is kept.

use sim::{Outcome, Settings};
use std::fs;

const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../named-seeds.txt");

/// A row of the table.
struct Named<'a> {
    seed: u64,
    options: &'a str,
    marks: Vec<&'a str>,
}

/// Runs each seed of a group.
pub fn run_once(group: &str) {
    run(group, sim::run);
}

/// Runs each seed of a group twice, with the same outcome (I12).
pub fn run_twice(group: &str) {
    run(group, twice);
}

/// The outcome of both runs of a seed.
pub fn twice(seed: u64, settings: Settings) -> Outcome {
    let outcome = sim::run(seed, settings);
    assert_eq!(outcome, sim::run(seed, settings), "seed {seed}: two runs differ");
    outcome
}

fn run(group: &str, simulate: fn(u64, Settings) -> Outcome) {
    let table = fs::read_to_string(TABLE).expect("the table of named seeds");
    let rows = rows(&table, group);
    assert!(!rows.is_empty(), "tests/named-seeds.txt has no seeds in [{group}]");
    let mut drifted = Vec::new();
    for row in rows {
        let outcome = simulate(row.seed, row.settings());
        assert_eq!(outcome.violations, Vec::<String>::new(), "sim --seed {} {}", row.seed, row.options);
        drifted.extend(row.drift(&outcome).filter(|_| faults::RECORDS_MARKS));
    }
    assert!(drifted.is_empty(), "update [{group}] in tests/named-seeds.txt:\n{}", drifted.join("\n"));
}

fn rows<'a>(table: &'a str, group: &str) -> Vec<Named<'a>> {
    let mut lines = table.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let heading = format!("[{group}] ");
    let Some(options) = lines.find_map(|line| line.strip_prefix(&heading)) else { return Vec::new() };
    let row = |line: &'a str| {
        let (seed, marks) = line.split_once(' ').unwrap_or((line, ""));
        let marks = marks.split(',').map(str::trim).filter(|mark| !mark.is_empty()).collect();
        Named { seed: seed.parse().expect("a seed"), options, marks }
    };
    lines.take_while(|line| !line.starts_with('[')).map(row).collect()
}

impl Named<'_> {
    fn settings(&self) -> Settings {
        let mut settings = Settings::default();
        let mut words = self.options.split_whitespace();
        while let Some(option) = words.next() {
            words.next().and_then(|value| settings.set(option, value)).expect("an option of sim with its value");
        }
        settings
    }

    /// Which marks the seed has missed, and how to find another.
    fn drift(&self, outcome: &Outcome) -> Option<String> {
        let Named { seed, options, marks } = self;
        let missed: Vec<&str> = marks.iter().copied().filter(|mark| !outcome.marks.contains(mark)).collect();
        let wanted = marks.join(", ");
        let command = format!("cargo run -p sim -- --forever {seed} --find '{wanted}' {options}");
        (!missed.is_empty()).then(|| format!("seed {seed} no longer reaches {missed:?}. Find another with: {command}"))
    }
}
