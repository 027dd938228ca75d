//! Why a message is held in the queue.

use crate::delivery::QUARANTINED;
use model::queue::HELD;
use model::queue::row::QueueRow;

/// `None` unless it is in quarantine. After an attempt the text would be that of a remote host.
pub fn quarantine_reason(row: &QueueRow) -> Option<&str> {
    let first = row.recipients.first().filter(|_| row.next_attempt_at == HELD && row.attempts == 0)?;
    first.last_text.strip_prefix(QUARANTINED).map(str::trim_start)
}
