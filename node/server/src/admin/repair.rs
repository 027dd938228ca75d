//! `shard repair`: what is wrong with this node's replica of a group, and what can be done about it. A dry run changes
//! nothing.

use super::service::NodeAdmin;
use super::{AdminError, RepairReport, group_name};
use cluster::GroupStatus;
use mail_core::health::failure_of;
use mail_operations::admin::transient;
use model::GroupId;
use std::io;
use storage::{Done, GroupState};

/// Looks, and with `write` repairs.
pub(super) async fn repair(
    admin: &NodeAdmin,
    shard: u32,
    write: bool,
    skip_entry: Option<u64>,
) -> Result<RepairReport, AdminError> {
    let (state, _) = find(admin, shard)?;
    let mut done = Vec::new();
    if write {
        if let Some(index) = skip_entry {
            let skipped = wait(|done| state.skip(index, done)).await;
            skipped.map_err(|error| AdminError::refused(format!("{}: {error}", group_name(shard))))?;
            tracing::warn!(shard, entry = index, "operator requested skipping a log entry on this replica");
            done.push(format!("entry {index} will be skipped on this node"));
        }
        match wait(|done| state.retry_deferred(done)).await {
            Ok(()) => done.push("retried the pending Maildir file operations".to_owned()),
            Err(error) => done.push(format!("cannot retry the Maildir file operations yet: {error}")),
        }
        admin.services.cluster.rebuild_now(GroupId(shard));
        done.push(format!(
            "the replica will restart if it had stopped; check in a few seconds: mailnode shard repair {shard}"
        ));
    }
    let (state, status) = find(admin, shard)?;
    let names = state.deferred().map_err(transient)?;
    Ok(RepairReport {
        shard,
        failure: failure_of(&status).map(str::to_owned),
        next_entry: state.applied().map_or(0, |(index, _)| index + 1),
        last_entry: status.last_log,
        names: names.count,
        some_names: names.some,
        done,
        dry_run: !write,
    })
}

/// A group that this node holds a replica of.
fn find(admin: &NodeAdmin, shard: u32) -> Result<(GroupState, GroupStatus), AdminError> {
    let status = admin.services.cluster.status();
    let status = status.groups.into_iter().find(|status| status.group == GroupId(shard));
    let Some(status) = status else {
        return Err(AdminError::refused(format!("{}: no replica on this node", group_name(shard))));
    };
    let state = admin.services.cluster.store().state(GroupId(shard));
    Ok((state.map_err(transient)?, status))
}

async fn wait<T: Send + 'static>(ask: impl FnOnce(Done<T>)) -> io::Result<T> {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    ask(Box::new(move |result| drop(sender.send(result))));
    receiver.await.map_err(io::Error::other)?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dry_run_names_the_entry_the_error_and_the_next_command() {
        let report = RepairReport {
            shard: 3,
            failure: Some("entry 7: body 00: No space left on device".to_owned()),
            next_entry: 7,
            last_entry: Some(9),
            dry_run: true,
            ..RepairReport::default()
        };
        let text = report.lines().join("\n");
        for part in
            ["shard 3", "entry 7: body", "last entry in the log: 9", "mailnode shard repair 3 --write --skip-entry 7"]
        {
            assert!(text.contains(part), "{part}: {text}");
        }
        let healthy = RepairReport { shard: 3, dry_run: true, ..RepairReport::default() };
        assert_eq!(healthy.lines(), ["shard 3: nothing to repair on this node", ""]);
    }
}
