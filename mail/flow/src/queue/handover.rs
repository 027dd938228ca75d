//! The queue's part in a copy that has waited for a withheld address. Delivery decides where it goes.

use super::report::notice::envelope_recipient;
use super::result::{Obstacle, RecipientResult, Verdict};
use super::worker::{Job, Worker, body_ref, envelope, local_result};
use crate::delivery::accept::handover::{Handover, hand_over};
use crate::recipients::{Policy, WITHHELD, is_archive_copy};
use crate::scripts::Arrival;
use cluster::BodyReader;
use protocols_smtp::{EnhancedCode, Mail, Reply};
use std::sync::Arc;

impl Worker {
    /// The targets get new queue rows, which report their own success or failure.
    pub(super) async fn hand_over(&self, job: &Job, body: Arc<BodyReader>, places: Vec<u32>) -> Vec<RecipientResult> {
        let Ok(body) = body_ref(body, &job.row).await else {
            let obstacle = Obstacle::soon(3, 0, "the message is temporarily unreadable on this node");
            return places.into_iter().map(|place| obstacle.result(place)).collect();
        };
        let (mut copies, mut results) = (Vec::new(), Vec::new());
        for place in places {
            let kept = job.row.recipients.get(place as usize);
            match kept.zip(kept.and_then(envelope_recipient)) {
                Some((kept, recipient)) => {
                    copies.push(Handover { place, recipient, is_archive_copy: is_archive_copy(kept) })
                }
                None => results.push(Obstacle::refused(1, 3, "invalid address").result(place)),
            }
        }
        let mail = Mail { deliver_by: job.by, ..envelope(&job.row) };
        let recorded_as = job.row.recorded_as();
        let arrival = Arrival { id: job.message, mail, body, submitter: job.submitter, recorded_as };
        let policy = Policy { directory: &self.directory, hostname: &self.hostname, now: self.clock.now() };
        let outcomes = hand_over(&self.delivery.queue, policy, job.shard, &arrival, copies).await;
        let reply = Reply::new(250, EnhancedCode::new(2, 0, 0), "passed on to the address's new holder");
        // With a host, a JMAP submission shows the delivery as unknown, as for relayed mail.
        let passed_on = Obstacle { verdict: Verdict::Discarded, reply, host: Some(self.hostname.clone()) };
        for (place, outcome) in outcomes {
            results.push(match outcome {
                Ok(()) => passed_on.result(place),
                Err(reply) if reply.enhanced() == Some(WITHHELD) => Obstacle::withheld().result(place),
                Err(reply) => local_result(place, Err(reply)),
            });
        }
        results
    }
}
