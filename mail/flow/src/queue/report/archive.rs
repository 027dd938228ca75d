//! Tells the postmaster of archive copies that have failed for good.

use super::notice::{self, Occasion};
use super::rows::{operation_of, record_of};
use crate::queue::plan::{Notice, NoticeKind};
use crate::queue::result::Obstacle;
use crate::queue::worker::{Job, Worker};
use crate::recipients::machine::report_recipient;
use crate::recipients::{Policy, is_archive_copy};
use cluster::runtime::blocking;
use model::directory::view::Target;
use model::queue::row::{DsnEnvelope, Progress, QueueRow};
use model::queue::{Attempt, NewQueued};
use std::io;

impl Worker {
    /// Logs the copies that these attempts give up, and composes the notice. It quotes nothing of the message, since a
    /// domain's administrator can redirect the postmaster's mail.
    pub(in crate::queue) async fn report_lost_copies(
        &self,
        job: &Job,
        attempts: &[Attempt],
        now: u64,
    ) -> io::Result<Vec<NewQueued>> {
        let (id, mut results) = (job.message, Vec::new());
        for attempt in attempts.iter().filter(|attempt| matches!(attempt.progress, Progress::Failed)) {
            let to = job.row.recipients.get(attempt.recipient as usize);
            if let Some(to) = to.filter(|to| is_archive_copy(to)) {
                tracing::warn!(%id, archive = %to.address, reason = %attempt.text, "an archive copy is lost");
                results.push(Obstacle::refused(0, 0, attempt.text.clone()).result(attempt.recipient));
            }
        }
        // The notice has the null sender too, and the postmaster may be the archive: that would be a loop.
        if results.is_empty() || job.row.sender.is_empty() {
            return Ok(Vec::new());
        }
        let (row, body) = (job.row.clone(), self.open(job).await?);
        let (bodies, hostname, retry) = (self.cluster.bodies(), self.hostname.clone(), self.retry.get());
        let failure = Notice { kind: NoticeKind::Failed, results };
        let (directory, operation) = (self.directory.clone(), operation_of(job, &failure, now));
        let record = record_of((job.message, &job.row), &failure, true, now);
        let composed = blocking(move || -> io::Result<(Option<NewQueued>, Vec<Target>)> {
            let policy = Policy { directory: &directory, hostname: &hostname, now };
            let to = report_recipient(policy, None).map_err(|reply| io::Error::other(reply.to_string()))?;
            let row = QueueRow { sender: to.recipient.address.to_string(), dsn: DsnEnvelope::default(), ..row };
            let domain = &notice::author_domain(&directory, &hostname, &row).map_err(io::Error::other)?;
            let sender_is_local = to.targets.iter().any(Target::is_local);
            let occasion =
                Occasion { hostname: &hostname, domain, row: &row, by: None, body: &body, sender_is_local, now, retry };
            let header = format!("Subject: An archive copy is lost; see: mailnode trace {id}\r\n\r\n").into_bytes();
            Ok((notice::compose_quoting(&bodies, &occasion, (&failure, record.id), header, false)?, to.targets))
        });
        let (Some(report), targets) = composed.await?? else { return Ok(Vec::new()) };
        self.report_rows(job, (operation, record), report, &targets).await
    }
}
