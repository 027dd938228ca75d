//! Takes one spool file a step towards its end, with at most one proposal that takes effect.
//!
//! The time of a proposal is in the file's name before it is made, and leaves it when the proposal has certainly
//! failed. A file that is found with such a time is therefore settled with the cluster before anything else is tried.

use super::submission::{self, Unsent};
use crate::limits::pickup::WAITED_MS_MAX;
use crate::servers::smtp::SmtpServices;
use crate::spool::{Handle, Progress, Spooled};
use cluster::runtime::blocking;
use futures::FutureExt as _;
use mail::delivery::Fate;
use mail::inbound::sendmail::Proposal;
use model::{MessageId, UnixMillis};
use protocols::smtp::Reply;
use std::io;
use std::sync::Arc;

/// Queues the message for the recipients that take it and a bounce for the others, and removes its file. If nobody
/// knows whether an earlier attempt did that, the file is held as doubtful. `allowed` is the setting `sendmail-user`.
///
/// # Errors
/// Why the file stays for another attempt.
pub async fn submit(smtp: &SmtpServices, allowed: &[String], spooled: Spooled) -> Result<(), Unsent> {
    let (file, inbound) = (spooled.file.clone(), &smtp.inbound);
    let unproposed = Progress { proposed_at: None, ..file.progress() };
    if let Some(at) = file.progress().proposed_at {
        let id = message_id(&spooled, at);
        match inbound.delivery.settle(id, &*inbound.clock).await? {
            Fate::Queued => return Ok(change(&file, Handle::remove).await?),
            Fate::NotQueued => change(&file, move |file| file.record(unproposed)).await?,
            Fate::Forgotten => {
                change(&file, Handle::hold_as_doubtful).await?;
                let (file, uid) = (file.name(), spooled.uid);
                tracing::warn!(%id, file, uid, "mail of sendmail may have been sent already, and is held in the spool");
                return Ok(());
            }
        }
    }
    // Never the file's time: the shard forgets operations by the time in their ids.
    let (now, recorded) = (inbound.clock.now(), file.clone());
    let write_ahead = Arc::new(move || recorded.record(Progress { proposed_at: Some(now), ..unproposed }));
    let proposal = Proposal::new(message_id(&spooled, now), written_at(unproposed.spooled_at, now), write_ahead);
    let sent = submission::run(smtp, allowed, spooled, proposal).boxed().await;
    match &sent {
        Ok(()) => change(&file, Handle::remove).await?,
        Err(unsent) if !unsent.is_in_doubt && file.progress() != unproposed => {
            change(&file, move |file| file.record(unproposed)).await?;
        }
        Err(_) => {}
    }
    sent
}

pub(super) async fn change(
    file: &Handle,
    work: impl FnOnce(&Handle) -> io::Result<()> + Send + 'static,
) -> Result<(), Reply> {
    let file = file.clone();
    let done = blocking(move || work(&file)).await.unwrap_or_else(|error| Err(error.into()));
    done.map_err(|error| Reply::try_later(format!("The spool file cannot be renamed or removed: {error}")))
}

/// The user chooses the spool id, so the uid keeps it from standing for another user's message.
fn message_id(spooled: &Spooled, at: UnixMillis) -> MessageId {
    let mut random = [0; 10];
    blake3::Hasher::new().update(&spooled.uid.to_be_bytes()).update(&spooled.id).finalize_xof().fill(&mut random);
    MessageId::new(at, random)
}

/// The file's time, unless only a wrong clock explains it.
fn written_at(spooled_at: UnixMillis, now: UnixMillis) -> UnixMillis {
    if (now.saturating_sub(WAITED_MS_MAX)..=now).contains(&spooled_at) { spooled_at } else { now }
}
