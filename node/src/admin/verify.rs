//! Collects what the nodes know about damage, for `verify` and `status`.

use super::service::NodeAdmin;
use super::{AdminReply, some_of};
use cluster::limits::{QUESTION_TIMEOUT, STATUS_TIMEOUT};
use cluster::scrub::{DamageReport, Finding, LostMessage, Remedy};
use mail::admin::fault_tolerance::groups;
use mail_api::admin::{DamagedMessage, VerifyItem};
use std::collections::BTreeMap;

/// The scrub of every node; with `start`, a new one.
pub(super) async fn verify(admin: &NodeAdmin, start: bool) -> AdminReply {
    let reports = admin.services.cluster.damage_reports(start, QUESTION_TIMEOUT).await;
    let items = reports.into_iter().map(|(node, report)| match report {
        Ok(report) => item(node, report, remedy(admin)),
        Err(error) => {
            let unchecked = vec![format!("the node is unreachable or not upgraded ({error})")];
            VerifyItem { node, unchecked, ..VerifyItem::default() }
        }
    });
    AdminReply::Verify(items.collect())
}

/// What `status` says about damage on the nodes that respond.
pub(super) async fn notes(admin: &NodeAdmin) -> Vec<String> {
    let mut notes = Vec::new();
    for (node, report) in admin.services.cluster.damage_reports(false, STATUS_TIMEOUT).await {
        let Ok(report) = report else { continue };
        let VerifyItem { node, damaged_messages, problems, .. } = item(node, report, remedy(admin));
        let messages: Vec<String> =
            damaged_messages.iter().map(|message| format!("({})", message.description)).collect();
        if !messages.is_empty() {
            notes.push(format!(
                "{node}: damaged mail without a sound copy: {}; see: mailnode verify",
                some_of(&messages)
            ));
        }
        notes.extend(problems.iter().map(|problem| format!("{node}: {problem}")));
    }
    let store = admin.services.cluster.store().clone();
    for directory in cluster::runtime::blocking(move || store.rebuild_leftovers()).await.unwrap_or_default() {
        let path = admin.services.config.data.join(directory);
        notes.push(format!(
            "{} holds the data from before a rebuild; delete it once this succeeds: mailnode verify",
            path.display()
        ));
    }
    notes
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
                 verify. Otherwise choose the node to keep: mailnode cluster recover"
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
    let (description, (folder, uid)) = (lost.to_string(), lost.folder.unzip());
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
