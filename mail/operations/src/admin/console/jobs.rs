//! Backup commands that outlast their client. An unpolled command is cancelled, so a task polls in the client's
//! place and keeps the result in memory. A job's id names its node, which the other nodes ask.

use super::peers::{Peers, Question};
use crate::admin::Admin;
use crate::backup::BackupError;
use crate::limits::backup::JOBS_KEPT_MAX;
use mail_api::admin::{AdminError, BackupJob, BackupReply};
use mail_core::ids;
use model::{NodeId, hex};
use parking_lot::Mutex;
use serde::de::DeserializeOwned;

/// The jobs of this node, in the order of their last update.
#[derive(Default)]
pub struct Jobs(Mutex<Vec<BackupJob>>);

impl Jobs {
    pub fn get(&self, id: &str) -> Option<BackupJob> {
        self.0.lock().iter().find(|job| job.id == id).cloned()
    }

    /// Enters a reply into a job and stores that. Returns the task to poll, while there is one.
    fn update(&self, job: &mut BackupJob, reply: Result<BackupReply, BackupError>) -> Option<u32> {
        let mut running = None;
        match reply {
            Ok(BackupReply::Running { task, bytes }) => (running, job.bytes) = (Some(task), bytes),
            Ok(BackupReply::Saved(saved)) => job.saved = Some(saved),
            Ok(BackupReply::Verified(verified)) => job.verified = Some(verified),
            Ok(BackupReply::Pruned(size)) => job.pruned = Some(size),
            Ok(BackupReply::Restored(report)) => job.restored = Some(report),
            Ok(BackupReply::Off(_) | BackupReply::Set(_) | BackupReply::Listed(_)) => {}
            Err(error) => job.error = Some(error.to_string()),
        }
        job.running = running.is_some();
        let mut jobs = self.0.lock();
        jobs.retain(|known| known.id != job.id);
        if jobs.len() >= JOBS_KEPT_MAX {
            jobs.remove(0);
        }
        jobs.push(job.clone());
        running
    }
}

pub fn detach(admin: &Admin, reply: BackupReply) -> BackupJob {
    let (services, state) = (&admin.services, admin.console.clone());
    let mut job = BackupJob { id: new_id(admin), ..BackupJob::default() };
    let mut running = state.jobs.update(&mut job, Ok(reply));
    let first = job.clone();
    let backup = services.backup.clone();
    cluster::runtime::spawn(async move {
        while let Some(task) = running {
            let reply = backup.poll(task).await;
            running = state.jobs.update(&mut job, reply);
        }
    });
    first
}

pub async fn find(admin: &Admin, id: String) -> Result<BackupJob, AdminError> {
    on_its_node(admin, &id, Question::Job(id.clone()), admin.console.jobs.get(&id)).await
}

/// The id of a job of any kind on this node.
pub fn new_id(admin: &Admin) -> String {
    format!("{}-{}", admin.services.cluster.node().0, hex::encode(&ids::random::<8>()))
}

/// Asks the node that `id` names for a job, unless that is this one.
pub async fn on_its_node<Job: DeserializeOwned>(
    admin: &Admin,
    id: &str,
    question: Question,
    local: Option<Job>,
) -> Result<Job, AdminError> {
    let peers = Peers::all(admin).await?;
    let node = id.split_once('-').and_then(|(node, _)| node.parse().ok()).map(NodeId);
    let job = match node.and_then(|node| peers.nodes.get_key_value(&node)) {
        Some((node, row)) => {
            let silent = || AdminError::unavailable(format!("the job's node {} does not answer", row.facts.name));
            peers.ask::<Option<Job>>(*node, &question).await.ok_or_else(silent)?
        }
        None => local,
    };
    job.ok_or_else(|| AdminError::not_found("no such job").remedy("if its node has restarted, start it again"))
}
