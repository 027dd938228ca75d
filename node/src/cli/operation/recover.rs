//! `cluster recover`: on the data directory of a stopped node; says what may be lost, asks, and then does it.

use crate::cli::consent::is_confirmed;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::print;
use chrono::{DateTime, SecondsFormat};
use cluster::recover::{Copy, Report, examine, probe_peers, recover};
use cluster::{Clock, SystemClock};
use mail_core::units::count;
use node_server::admin::some_of;
use node_server::privileges;
use std::path::Path;
use std::sync::Arc;
use storage::{OpenError, Options, Store};

/// Makes the node of `data` a cluster of one. Without `consents` a person is asked.
pub(in crate::cli) fn run(data: &Path, consents: bool) -> Exit {
    // Opening a store would make one.
    if !data.join("rows").is_dir() {
        let reason = "not a mailnode data directory; specify one with: mailnode cluster recover --data DIR";
        return tell(&format!("{}: {reason}", data.display()), Exit::Usage);
    }
    privileges::keep_files_private();
    if let Err(error) = privileges::become_owner(data) {
        return tell(&error, Exit::NotStarted);
    }
    let decode = Arc::new(|record: &[u8]| cluster::decode_record(record));
    let options = Options {
        data: data.to_owned(),
        decode,
        progress: Box::new(|_, _| ()),
        block_cache_bytes: None,
        witness: false,
    };
    let store = match Store::open(options) {
        Ok(store) => store,
        Err(error @ OpenError::Locked(_)) => {
            return tell(&format!("{error}; stop it first: systemctl stop mailnode"), Exit::NotStarted);
        }
        Err(error) => return tell(&error, Exit::NotStarted),
    };
    let done = with_store(&store, consents).unwrap_or_else(Failure::tell);
    match store.close() {
        Ok(()) => done,
        Err(error) => tell(&error, Exit::NotStarted),
    }
}

fn with_store(store: &Store, consents: bool) -> Result<Exit, Failure> {
    let report = match examine(store) {
        Ok(report) => report,
        Err(error) => return Ok(tell(&error, Exit::Refused)),
    };
    if let Some(exit) = refuse_beside_peers(store, &report)? {
        return Ok(exit);
    }
    print(&words(&report))?;
    if !consents {
        if !is_confirmed("")? {
            return Ok(tell(&"nothing was changed", Exit::Refused));
        }
        // They may have come back while the question was open.
        if let Some(exit) = refuse_beside_peers(store, &report)? {
            return Ok(exit);
        }
    }
    match recover(store, SystemClock.now()) {
        Ok(_) => print(
            "Recovery complete. Start the node, then add nodes with empty data directories: mailnode token create\n",
        ),
        Err(error) => Ok(tell(&error, Exit::NotStarted)),
    }
}

/// Also guards an interrupted recovery: its node cannot start, so it cannot split the cluster yet.
fn refuse_beside_peers(store: &Store, report: &Report) -> Result<Option<Exit>, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    match runtime.block_on(probe_peers(store, report.node)) {
        Ok(alive) if alive.is_empty() => Ok(None),
        Ok(alive) => print(&format!(
            "Warning: still running: {}. Starting this node instead may restore the quorum without any loss.\n",
            alive.join(", ")
        ))
        .map(|_| None),
        Err(error) => Ok(Some(tell(&error, Exit::Refused))),
    }
}

fn words(report: &Report) -> String {
    let mut said = Vec::new();
    if report.is_begun {
        said.push("An earlier recovery was interrupted. It will be resumed with its original plan:".to_owned());
    }
    let others: Vec<&str> = report.dropped.iter().map(|node| node.name.as_str()).collect();
    if others.is_empty() {
        said.push(format!("{} is already a single-node cluster; its replicas will get new IDs.", report.name));
    } else {
        said.push(format!(
            "{} will continue alone and permanently reject these nodes: {}.",
            report.name,
            others.join(", ")
        ));
        said.push("Shut them down first, or they could form a second cluster with the same identity.".to_owned());
        said.push(
            "Keep their data directories: `mailnode cluster salvage` takes over the mail that only they have."
                .to_owned(),
        );
    }
    if report.nothing_is_lost() {
        said.push("No acknowledged data will be lost: every write required this node.".to_owned());
    } else {
        said.push("Possible data loss:".to_owned());
        said.extend(losses(report).into_iter().map(|loss| format!("- {loss}")));
    }
    let uncertain = report.not_known_committed();
    if uncertain > 0 {
        let entries = count(uncertain, "log entry", "log entries");
        said.push(format!("{entries} may never have been acknowledged, and will be kept and applied."));
    }
    said.push("Mail clients will download their mail again.".to_owned());
    said.join("\n") + "\n"
}

fn losses(report: &Report) -> Vec<String> {
    let mut said = Vec::new();
    if report.copies().any(|(_, copy)| !copy.has_everything) {
        let newest = report.newest().and_then(|at| DateTime::from_timestamp_millis(i64::try_from(at).ok()?));
        let newest = newest.map_or("unknown".to_owned(), |at| at.to_rfc3339_opts(SecondsFormat::Secs, true));
        said.push(format!(
            "mail and changes that the other nodes acknowledged without this one; the newest local entry is from \
             {newest}"
        ));
    }
    for (group, copy) in report.copies() {
        said.extend(weakness(copy).map(|weakness| format!("{group}: the local replica {weakness}")));
    }
    for lost in report.lost() {
        said.push(match &lost.accounts[..] {
            [] => format!("{}: no local replica, but it has no accounts", lost.group),
            accounts => format!("{}: no local replica; all mail of {} will be lost", lost.group, some_of(accounts)),
        });
    }
    said
}

fn weakness(copy: &Copy) -> Option<&'static str> {
    match (copy.is_voter, copy.is_listed) {
        (_, false) => Some("was being removed and may be out of date"),
        (false, true) => Some("was still catching up and may be far behind"),
        (true, true) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::recover::{GroupReport, LostNode};
    use model::{GroupId, NodeId};

    fn copy() -> Copy {
        Copy {
            replica: 1,
            is_voter: true,
            is_listed: true,
            has_everything: true,
            last: 10,
            last_term: 1,
            applied: Some(10),
            not_known_committed: 0,
            newest: Some(1_800_000_000_000),
            members: Vec::new(),
        }
    }

    fn report(copies: Vec<Option<Copy>>) -> Report {
        let group = |(group, here): (u32, Option<Copy>)| {
            let accounts =
                if here.is_none() { vec!["a@example.org".into(), "b@example.org".into()] } else { Vec::new() };
            GroupReport { group: GroupId(group), here, accounts }
        };
        Report {
            node: NodeId(1),
            name: "n1".into(),
            is_begun: false,
            dropped: vec![LostNode { node: NodeId(2), name: "n2".into() }],
            groups: (0..).zip(copies).map(group).collect(),
        }
    }

    #[test]
    fn without_a_data_directory_nothing_is_made() {
        let directory = tempfile::tempdir().unwrap();
        let data = directory.path().join("none");
        assert_eq!(run(&data, true), Exit::Usage);
        assert!(!data.exists());
    }

    #[test]
    fn of_two_nodes_nothing_acknowledged_is_lost() {
        let said = words(&report(vec![Some(copy()), Some(Copy { not_known_committed: 3, ..copy() })]));
        let expected = "\
n1 will continue alone and permanently reject these nodes: n2.
Shut them down first, or they could form a second cluster with the same identity.
Keep their data directories: `mailnode cluster salvage` takes over the mail that only they have.
No acknowledged data will be lost: every write required this node.
3 log entries may never have been acknowledged, and will be kept and applied.
Mail clients will download their mail again.
";
        assert_eq!(said, expected);
    }

    #[test]
    fn what_may_be_lost_is_said_for_each_group() {
        let behind = Copy { has_everything: false, is_voter: false, ..copy() };
        let old = Copy { has_everything: false, is_listed: false, ..copy() };
        let said = words(&report(vec![Some(copy()), Some(behind), Some(old), None]));
        for loss in [
            "- mail and changes that the other nodes acknowledged without this one; the newest local entry is from 2027-01-15T08:00:00Z\n",
            "- shard 1: the local replica was still catching up and may be far behind\n",
            "- shard 2: the local replica was being removed and may be out of date\n",
            "- shard 3: no local replica; all mail of a@example.org, b@example.org will be lost\n",
        ] {
            assert!(said.contains(loss), "{said}");
        }
        assert!(!said.contains("No acknowledged data"));
    }
}
