//! Answers what other nodes and the administrator ask about damage.

use super::rpc::{DamageReport, LooseFiles, Request, SoundGroups, call};
use super::{compare, lost, replace};
use crate::limits::QUESTION_TIMEOUT;
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::node::scrub_state::{Finding, ScrubProgress};
use crate::runtime::blocking_with;
use crate::transport::{CallError, ServeError};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use model::{GroupId, NodeId, codec};
use std::collections::BTreeMap;
use std::time::Duration;

impl Cluster {
    /// Each member's name and its report, or why there is none. With `start`, each first starts an unpaced scrub.
    pub fn damage_reports(
        &self,
        start: bool,
        timeout: Duration,
    ) -> BoxFuture<'_, Vec<(String, Result<DamageReport, CallError>)>> {
        Box::pin(async move {
            let context = self.context();
            let rows = context.directory.rows().await.unwrap_or_default();
            let others = rows.members().filter(|(node, _)| *node != context.node).map(|(node, row)| async move {
                (row.facts.name.clone(), call(context, node, &Request::Report { start }, timeout).await)
            });
            let mut reports = join_all(others).await;
            reports.push((context.facts.name.clone(), Ok(report(context, start).await)));
            reports.sort_by(|one, other| one.0.cmp(&other.0));
            reports
        })
    }

    /// By the name of each member whose scrub has finished according to `reports`, its files outside of mailboxes.
    pub fn loose_files<'a>(
        &'a self,
        reports: &'a [(String, Result<DamageReport, CallError>)],
    ) -> BoxFuture<'a, BTreeMap<String, LooseFiles>> {
        Box::pin(async move {
            let context = self.context();
            let rows = context.directory.rows().await.unwrap_or_default();
            let mut found = BTreeMap::new();
            for (name, report) in reports {
                let is_finished = report.as_ref().is_ok_and(|report| report.scrub.position.is_none());
                let node = rows.members().find(|(_, row)| row.facts.name == *name).map(|(node, _)| node);
                let files = match node.filter(|_| is_finished) {
                    Some(node) if node == context.node => loose_files(context).await,
                    Some(node) => call(context, node, &Request::LooseFiles, QUESTION_TIMEOUT).await.unwrap_or_default(),
                    None => continue,
                };
                found.insert(name.clone(), files);
            }
            found
        })
    }

    /// The running or last scrub of this node.
    pub fn scrub_progress(&self) -> ScrubProgress {
        self.context().scrub.progress.lock().clone()
    }

    /// The number of bodies of which this node found no sound copy.
    pub fn lost_bodies(&self) -> u64 {
        self.context().body_repair.lost_count()
    }
}

/// Handles a request of the node `from`.
pub async fn handle(context: &NodeContext, from: NodeId, request: &[u8]) -> Result<Bytes, ServeError> {
    let response = match codec::decode(request)? {
        Request::Report { start } => codec::encode(&report(context, start).await),
        Request::Checksum(group, operation) => codec::encode(&compare::local_checksum(context, group, operation)),
        Request::SoundGroups => codec::encode(&sound_groups(context)),
        Request::LooseFiles => codec::encode(&loose_files(context).await),
        Request::LostBodies { after } => codec::encode(&context.body_repair.lost_after(after)),
        Request::Search { bodies, keep_remains } => codec::encode(&lost::search(context, bodies, keep_remains).await?),
        Request::Release(replicas) => codec::encode(&replace::release(context, from, &replicas).await?),
    };
    Ok(response.into())
}

async fn report(context: &NodeContext, start: bool) -> DamageReport {
    if start {
        *context.scrub.is_pending.lock() = true;
        context.scrub.requested.notify_one();
    }
    let is_pending = *context.scrub.is_pending.lock();
    let scrub = match is_pending {
        true => ScrubProgress { position: Some((GroupId::DIRECTORY, Vec::new())), ..ScrubProgress::default() },
        false => context.scrub.progress.lock().clone(),
    };
    DamageReport {
        scrub,
        groups: context.replicas.groups().len() as u32,
        lost_bodies: context.body_repair.lost_count(),
        lost_messages: context.body_repair.lost_messages().await,
        database: context.store.database_damage(),
    }
}

async fn loose_files(context: &NodeContext) -> LooseFiles {
    let truncated = blocking_with(&context.store, |store| store.truncated_messages()).await.unwrap_or_default();
    LooseFiles {
        foreign: context.scrub.foreign_files.lock().clone(),
        truncated: truncated.into_iter().take(storage::limits::FOREIGN_FILES_MAX).map(|file| file.path).collect(),
    }
}

fn sound_groups(context: &NodeContext) -> SoundGroups {
    if context.store.database_damage().is_some() {
        return SoundGroups::new();
    }
    let findings = context.scrub.progress.lock().findings.clone();
    let sound = context.replicas.groups().into_iter().filter_map(|group| {
        let (id, members) = (group.context().group, group.replica()?.members());
        let voters = members.voters.iter().filter_map(|voter| members.nodes.get(voter).copied()).collect();
        let has_diverged = matches!(findings.get(&id), Some(Finding::Outvoted | Finding::Disputed));
        (members.settled && members.voters.contains(&group.context().replica) && !has_diverged).then_some((id, voters))
    });
    sound.collect()
}
