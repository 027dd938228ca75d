//! Collects what the nodes know about damage, for `verify` and `status`.

use super::service::NodeAdmin;
use cluster::scrub::{DamageReport, Finding, LostMessage, Remedy};
use cluster::transport::CallError;
use mail_api::admin::{DamagedMessage, VerifyItem};
use mail_core::health::fault_tolerance::groups;
use std::collections::BTreeMap;
use std::time::Duration;

/// The scrub of every node; with `start`, a new one.
pub(super) async fn verify(admin: &NodeAdmin, start: bool, timeout: Duration) -> Vec<VerifyItem> {
    let reports = admin.services.cluster.damage_reports(start, timeout).await;
    let mut loose = admin.services.cluster.loose_files(&reports).await;
    let mut items = items(admin, reports);
    for item in &mut items {
        let files = loose.remove(&item.node).unwrap_or_default();
        item.foreign_files = files.foreign;
        item.uncommitted_messages = files.truncated;
    }
    items
}

/// As [`verify`], without the files outside of mailboxes, which take another request to each node.
pub(super) async fn damage(admin: &NodeAdmin, timeout: Duration) -> Vec<VerifyItem> {
    items(admin, admin.services.cluster.damage_reports(false, timeout).await)
}

fn items(admin: &NodeAdmin, reports: Vec<(String, Result<DamageReport, CallError>)>) -> Vec<VerifyItem> {
    let items = reports.into_iter().map(|(node, report)| match report {
        Ok(report) => item(node, report, remedy(admin)),
        Err(error) => {
            let unchecked = vec![format!("the node is unreachable ({error})")];
            VerifyItem { node, unchecked, ..VerifyItem::default() }
        }
    });
    items.collect()
}

fn remedy(admin: &NodeAdmin) -> Remedy {
    Remedy::for_nodes(admin.services.cluster.peers().len() + 1)
}

fn item(node: String, report: DamageReport, remedy: Remedy) -> VerifyItem {
    let (scrub, mut replaced_replicas) = (report.scrub, Vec::new());
    let mut problems: Vec<String> = report.database.iter().map(|damage| format!("{damage}; {remedy}")).collect();
    let mut unchecked = BTreeMap::<String, Vec<u32>>::new();
    for (group, finding) in scrub.findings {
        match finding {
            Finding::Replaced => replaced_replicas.push(group.0),
            Finding::Unchecked(reason) => unchecked.entry(reason).or_default().push(group.0),
            Finding::Outvoted => problems.push(format!("{group}: its rows differ from the majority's; {remedy}")),
            Finding::Disputed => problems.push(format!(
                "{group}: the replicas differ and no majority agrees; with all nodes running, try again: mailnode \
                 verify. Otherwise stop all nodes, and run on the one to keep: mailnode cluster recover"
            )),
        }
    }
    VerifyItem {
        node,
        running: scrub.position.is_some(),
        groups: report.groups.max(scrub.groups_done),
        groups_done: scrub.groups_done,
        messages: scrub.messages,
        bytes: scrub.bytes,
        repaired_bodies: scrub.repaired,
        replaced_replicas,
        foreign_files: Vec::new(),
        uncommitted_messages: Vec::new(),
        damaged_bodies: report.lost_bodies,
        damaged_messages: report.lost_messages.into_iter().map(damaged_message).collect(),
        problems,
        unchecked: unchecked
            .into_iter()
            .map(|(reason, ids)| format!("{}: {reason}", groups(ids.into_iter())))
            .collect(),
    }
}

fn damaged_message(lost: LostMessage) -> DamagedMessage {
    // An event or a vCard is in no folder.
    let (description, (folder, uid)) = (lost.to_string(), lost.folder.filter(|(_, uid)| *uid > 0).unzip());
    let address = Some(lost.owner).filter(|owner| !owner.is_empty());
    DamagedMessage {
        description,
        address,
        folder,
        uid,
        queue_id: lost.queue_id,
        file: storage::bodies::place(&lost.hash),
    }
}
