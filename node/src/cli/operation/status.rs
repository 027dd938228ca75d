//! Shows how node and cluster stand: for people as short sentences and tables, for scripts as JSON.

use super::members::{node_rows, shard_rows};
use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use mail_api::admin::{BackupStatus, JobItem};
pub(in crate::cli) use mail_core::units::count;
use node_server::admin::StatusReport;
use node_server::terminal::printable::printable;
use node_server::terminal::table;
use std::fmt::Write as _;

/// How the node and its cluster stand.
pub fn show(report: &StatusReport, how: Listing) -> Result<Exit, Failure> {
    if how.json { json(report) } else { print(&text(report)) }
}

/// The background jobs of the node.
pub fn show_jobs(jobs: &[JobItem], how: Listing) -> Result<Exit, Failure> {
    let row = |job: &JobItem| {
        let state = if job.failing { "failing" } else { "ok" };
        let success = job.last_success_at.as_deref().unwrap_or("-");
        let error = job.last_error_at.as_ref().zip(job.last_error.as_ref());
        let error = error.map_or("-".to_owned(), |(at, error)| format!("{at} {error}"));
        [&job.name, &job.scope, state, &job.failures.to_string(), success, &error].map(str::to_owned).to_vec()
    };
    crate::cli::listing::show(jobs, how, &["JOB", "SCOPE", "STATE", "FAILURES", "LAST SUCCESS", "LAST ERROR"], row)
}

fn text(report: &StatusReport) -> String {
    let state = match report.available {
        _ if report.nodes.iter().any(|node| node.here && node.witness) => "a witness",
        true => "accepting mail",
        false => "not accepting mail",
    };
    let mut text = String::new();
    for (number, sentence) in report.outlook.iter().enumerate() {
        let _ = writeln!(text, "{:<9} {sentence}", if number == 0 { "cluster" } else { "" });
    }
    let _ = writeln!(text, "node      {} ({}), mailnode {}, {state}", report.name, report.hostname, report.version);
    for note in report.notes.iter().chain(&report.certificate_warnings) {
        let _ = writeln!(text, "note      {}", printable(note));
    }
    let _ = writeln!(text, "process   {}, up {}", report.pid, duration(report.uptime_seconds));
    let _ = writeln!(text, "data      {}", report.data);
    if let Some(free) = report.disk_free_bytes {
        let _ = writeln!(text, "disk      {} MiB free", free / (1024 * 1024));
    }
    let scrubbed =
        report.scrubbed_at.as_ref().map_or("none finished yet".to_owned(), |at| format!("last finished {at}"));
    let _ = writeln!(text, "scrub     {}{scrubbed}", if report.scrubbing { "running, " } else { "" });
    let _ = writeln!(text, "groups    leading {} of {}", report.groups_led, report.groups);
    let _ =
        writeln!(text, "logs      {}, {} KiB", count(report.log_entries, "entry", "entries"), report.log_bytes / 1024);
    if report.incomplete {
        text += "mail      unknown: accounts, queue or backup cannot be read now\n";
    } else {
        write_mail(&mut text, report);
    }
    let _ = writeln!(text, "sessions  {}", report.sessions);
    let _ = writeln!(text, "authority {}", report.cluster);
    for listener in &report.listeners {
        let _ = writeln!(text, "listens   {:<12} {} (TLS: {})", listener.name, listener.address, listener.tls);
    }
    if report.nodes.len() > 1 {
        let _ = write!(text, "\n{}\n{}", table(&node_rows(&report.nodes)), table(&shard_rows(&report.shards)));
    }
    text
}

fn write_mail(text: &mut String, report: &StatusReport) {
    let domains = count(report.domains, "domain", "domains");
    let accounts = count(report.accounts, "account", "accounts");
    let _ = writeln!(text, "mail      {domains}, {accounts}, {}", count(report.aliases, "alias", "aliases"));
    let _ = writeln!(text, "queue     {}", count(report.queued, "message", "messages"));
    let _ = writeln!(text, "backup    {}", report.backup.as_ref().map_or("off".to_owned(), backup));
    let _ = writeln!(text, "spam      filter {}", spam_filter(report.spam_filter));
}

fn backup(BackupStatus { target, paused, age_seconds, .. }: &BackupStatus) -> String {
    match age_seconds {
        _ if *paused => format!("{target}, paused"),
        Some(age) => format!("{target}, last good backup {} ago", duration(*age)),
        None => format!("{target}, the first backup is not complete"),
    }
}

pub(in crate::cli) fn spam_filter(is_on: bool) -> &'static str {
    if is_on { "on" } else { "off; switch it on with: mailnode settings set spam-filter true" }
}

pub(in crate::cli) fn duration(seconds: u64) -> String {
    let (days, hours, minutes) = (seconds / 86_400, seconds / 3_600 % 24, seconds / 60 % 60);
    match (days, hours, minutes) {
        (0, 0, 0) => format!("{seconds} s"),
        (0, 0, _) => format!("{minutes} min"),
        (0, ..) => format!("{hours} h {minutes} min"),
        _ => format!("{days} d {hours} h"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use node_server::admin::{NodeItem, ShardItem};

    #[test]
    fn the_most_important_stands_first_and_tables_appear_with_the_second_node() {
        let node = |name: &str| NodeItem { name: name.into(), reachable: true, ..NodeItem::default() };
        let mut report = StatusReport {
            name: "a".into(),
            outlook: vec!["can lose any 1 node".into(), "c is unreachable".into()],
            nodes: vec![node("a")],
            shards: vec![ShardItem::default()],
            ..StatusReport::default()
        };
        let alone = text(&report);
        assert!(alone.starts_with("cluster   can lose any 1 node\n          c is unreachable\nnode      a"), "{alone}");
        assert!(!alone.contains("LEADER"));
        report.nodes.push(node("b"));
        assert!(text(&report).contains("LEADER"));
    }

    #[test]
    fn a_witness_is_shown_as_one_and_accepts_no_mail() {
        let witness = NodeItem { witness: true, here: true, ..NodeItem::default() };
        let nodes = vec![NodeItem::default(), witness];
        let text = text(&StatusReport { nodes, available: true, ..StatusReport::default() });
        assert!(text.contains(", a witness\n") && text.contains("ROLE") && !text.contains("accepting"), "{text}");
    }

    #[test]
    fn durations_read_well() {
        assert_eq!(
            [duration(59), duration(61), duration(7_260), duration(90_000)],
            ["59 s", "1 min", "2 h 1 min", "1 d 1 h"]
        );
    }
}
