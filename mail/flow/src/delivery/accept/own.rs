//! Mail that the cluster itself writes to other hosts, such as reports: from the null sender, to one address, queued once.

use crate::delivery::commit::{self, Enqueuer};
use crate::delivery::plan::enqueue::address_to;
use crate::limits::ACCEPT_PATIENCE;
use cluster::runtime::blocking;
use mail_core::replication::propose::propose_until;
use model::directory::view::Target;
use model::queue::row::{Content, DsnEnvelope, Notify, Progress, QueueRecipient, QueueRow};
use model::queue::{NewQueued, QueueCommand};
use model::{BodyRef, Command, MessageId, Reply, UnixMillis};
use protocols_base::address::Address;
use protocols_smtp::received::return_path;
use std::io;
use std::sync::Arc;

/// Such a mail.
pub struct OwnMail {
    /// It follows from what the mail says and from when it is due, so that every node gives it the same: whichever queues it first, the others
    /// do not queue it again (I8).
    pub id: MessageId,
    /// Where it goes.
    pub to: Address,
    /// Its text in 7 bits.
    pub text: String,
    /// How long it is tried.
    pub lifetime_ms: UnixMillis,
}

/// Queues it for the targets that its address leads to. After an error it may be queued again.
pub async fn queue_own_for(queue: &Enqueuer, targets: Vec<Target>, mail: OwnMail) -> io::Result<()> {
    let OwnMail { id, to, text, lifetime_ms } = mail;
    // RFC 5321 section 4.4: final delivery puts the reverse path on top.
    let path = if targets.iter().any(Target::is_local) { return_path(None) } else { String::new() };
    let bodies = queue.shards.cluster.bodies();
    let body = blocking(move || commit::Content::Written(Arc::new(text.into_bytes())).stage(&bodies, &path)).await??;

    let content = Content { smtp_utf8: !to.is_ascii(), ..Content::default() };
    let row = from_nobody(to.to_string(), &body, content, queue.shards.clock.now(), lifetime_ms);
    let rows = address_to(NewQueued { message: id, body, row }, &targets).map_err(io::Error::other)?;
    let rows = queue.prepare_rows(rows).await.map_err(|reply| io::Error::other(reply.to_string()))?;
    let command = Command::Queue(QueueCommand::Enqueue(rows));

    let shard = queue.shards.shard_of_operation(id);
    match propose_until(&queue.shards.cluster, shard, id, command, ACCEPT_PATIENCE).await {
        Ok(Reply::Done) => Ok(()),
        Ok(other) => Err(io::Error::other(format!("rejected by the queue: {other:?}"))),
        Err(error) => Err(io::Error::other(error)),
    }
}

/// The row of a mail that this cluster writes to one address: nobody hears what becomes of it.
pub fn from_nobody(
    address: String,
    body: &BodyRef,
    content: Content,
    now: UnixMillis,
    lifetime_ms: UnixMillis,
) -> QueueRow {
    QueueRow {
        sender: String::new(),
        dsn: DsnEnvelope::default(),
        content,
        accepted_at: now,
        expires_at: now.saturating_add(lifetime_ms),
        next_attempt_at: now,
        attempts: 0,
        delay_told: false,
        hash: body.hash,
        size: body.size,
        lease: None,
        recipients: vec![QueueRecipient {
            address,
            original: None,
            notify: Notify { success: false, failure: false, delay: false },
            progress: Progress::Pending,
            last_text: String::new(),
        }],
    }
}
