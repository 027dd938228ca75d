//! The queue's part in a copy that has waited for a withheld address. Delivery decides where it goes.

use super::notice::envelope_recipient;
use super::result::{Obstacle, RecipientResult};
use super::sorting::with_envelope_recipient;
use super::worker::{Job, Worker, body_ref, envelope, local_result};
use crate::delivery::Handover;
use crate::recipients::{Policy, is_archive_copy, local_targets};
use crate::scripts::Arrival;
use cluster::BodyReader;
use model::directory::view::Target;
use model::queue::row::Progress;
use protocols::smtp::Reply;
use std::sync::Arc;

impl Worker {
    /// One after the other, since they may lead to the same targets.
    pub(super) async fn hand_over(&self, job: &Job, body: Arc<BodyReader>, places: Vec<u32>) -> Vec<RecipientResult> {
        let Ok(body) = body_ref(body, &job.row).await else {
            let obstacle = Obstacle::soon(3, 0, "the message is temporarily unreadable on this node");
            return places.into_iter().map(|place| obstacle.result(place)).collect();
        };
        let arrival = Arrival { id: job.message, mail: envelope(&job.row), body, submitter: job.submitter };
        let mut results = Vec::new();
        for place in places {
            results.push(match self.hand_over_one(job, &arrival, place).await {
                Ok(Some(obstacle)) => obstacle.result(place),
                outcome => local_result(place, outcome.map(drop)),
            });
        }
        results
    }

    /// An obstacle if the copy must stay pending, because it leads to another withheld address too.
    async fn hand_over_one(&self, job: &Job, arrival: &Arrival, place: u32) -> Result<Option<Obstacle>, Reply> {
        let kept = job.row.recipients.get(place as usize);
        let Some((kept, to)) = kept.zip(kept.and_then(envelope_recipient)) else {
            return Ok(Some(Obstacle::refused(1, 3, "invalid address")));
        };
        let others = if let Progress::PendingHandover(others) = &kept.progress { others.as_slice() } else { &[] };
        let copy = Handover { recipient: to.clone(), is_archive_copy: is_archive_copy(kept), others };
        let policy = Policy { directory: &self.directory, hostname: &self.hostname, now: self.clock.now() };
        let local = self.delivery.hand_over(policy, arrival, copy).await?;
        let (waiting, accounts): (Vec<_>, Vec<_>) = local.into_iter().partition(Target::is_waiting);
        let targets = local_targets(accounts.iter().map(|target| (&to.address, target))).unwrap_or_default();
        let mut targets = with_envelope_recipient(targets, &kept.progress, &to, &self.directory);
        targets.iter_mut().for_each(|target| target.is_archive_copy = is_archive_copy(kept));
        if !targets.is_empty() {
            let outcomes = self.delivery.deliver_queued(arrival, &targets).await;
            // A deferral comes before a refusal, or it would not be tried again.
            let failure = outcomes.into_iter().filter_map(Result::err).min_by_key(Reply::is_permanent);
            failure.filter(|reply| waiting.is_empty() || !reply.is_permanent()).map_or(Ok(()), Err)?;
        }
        Ok((!waiting.is_empty()).then(Obstacle::withheld))
    }
}
