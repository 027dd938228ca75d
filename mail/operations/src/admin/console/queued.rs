//! One queued message, with as much of its header as an administrator needs to judge a quarantine.

use super::queue_search::catch_up;
use crate::admin::Admin;
use crate::admin::queue::{add_relays, find, id, item, readdressed};
use crate::limits::THREAD_HEADER_BYTES_MAX;
use crate::limits::console::HEADER_CHARACTERS_MAX;
use crate::listing::queue::state;
use cluster::Cluster;
use cluster::runtime::blocking;
use mail_api::admin::{AdminError, Caller, QueueDetails, QueueEntry, QueueState, RoleName};
use mail_core::body::beginning;
use mail_core::hold_reason::HoldReason;
use mail_core::optional::Step;
use mail_core::retry::Expiry;
use model::queue::row::QueueRow;
use model::queue::small_body;
use model::{BodyHash, GroupId, MessageId};
use protocols_base::mime::{Envelope, header_in_utf8};

type Failure = Box<dyn std::error::Error + Send + Sync>;

pub fn entry(message: MessageId, row: QueueRow, state: QueueState, expiry: &Expiry) -> QueueEntry {
    let reason = HoldReason::of(&row).and_then(HoldReason::quarantine_text);
    QueueEntry { state, reason, item: item(message, row, expiry) }
}

pub async fn show(admin: &Admin, caller: &Caller, text: &str) -> Result<QueueDetails, AdminError> {
    let (message, cluster) = (id(text)?, &admin.services.cluster);
    catch_up(cluster, cluster.groups().collect()).await;
    let (shard, row) = find(admin, message).await?;
    let (hash, state) = (row.hash, state(&row, admin.services.clock.now()));
    let mut entry = entry(message, readdressed(admin, row).await?, state, &admin.services.settings.current().expiry);
    add_relays(admin, &mut entry.item);
    if caller.role.name != RoleName::Admin {
        return Ok(QueueDetails { entry, subject: None, from: None });
    }
    let read = author_and_subject(cluster, shard, message, hash).await;
    let [from, subject] = read.map_err(|error| Step::Preview.report_failure(message, error)).unwrap_or_default();
    Ok(QueueDetails { entry, subject, from })
}

async fn author_and_subject(
    cluster: &Cluster,
    shard: GroupId,
    message: MessageId,
    hash: BodyHash,
) -> Result<[Option<String>; 2], Failure> {
    let rows = if let Ok(rows) = cluster.read_stale(shard) { rows } else { cluster.read(shard).await? };
    let bodies = cluster.bodies();
    let read = blocking(move || {
        let header = match small_body::of(&rows, message)? {
            Some(body) => body,
            None => beginning(&bodies.open_body(&hash)?, THREAD_HEADER_BYTES_MAX)?,
        };
        let envelope = Envelope::parse(&header_in_utf8(&header));
        let cut = |text: String| String::from_iter(text.chars().take(HEADER_CHARACTERS_MAX));
        // Cut one by one, so that a long name cannot hide the address.
        let author =
            envelope.from.first().and_then(|from| match (from.decoded_name().map(cut), from.address().map(cut)) {
                (Some(name), Some(address)) => Some(format!("{name} <{address}>")),
                (name, address) => address.or(name),
            });
        Ok([author, envelope.decoded_subject().map(cut)])
    });
    read.await?
}
