//! Warns the owner of a mailbox that is nearly full or has no room for a message: once, until room is made or the quota
//! changes. An object of the account records the warning, so it does not matter how the mailbox filled.

use super::room::{Room, Rooms};
use crate::delivery::commit::{Shards, header, notify_owner};
use crate::delivery::plan::caused_by;
use crate::limits::queue::QUOTA_WARNING_PERCENT;
use mail_core::units::quota_text;
use model::directory::quota::{Quota, Usage};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, object};
use model::{AccountId, MessageId, ModSeq, Read, ReadError, UnixMillis, codec};
use protocols_smtp::Reply;

const ID: &[u8] = b"last";
const DAY_MS: u64 = 24 * 3600 * 1000;
/// Below this usage a warning is about one large message.
const NEARLY_FULL_PERCENT: u64 = 50;

/// What has become of a message for an account with a quota.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Event {
    Stored,
    Deferred,
}

/// The last warning.
#[derive(Clone, Copy)]
pub struct Warned {
    quota: Quota,
    used: Usage,
    changed: ModSeq,
}

impl Warned {
    pub fn read(rows: &dyn Read, account: AccountId) -> Result<Option<Warned>, ReadError> {
        let Some(row) = object(rows, account, Kind::QUOTA_WARNING, ID)? else { return Ok(None) };
        let ((bytes, messages), used): (_, (u64, u64)) = codec::decode(&row.value)?;
        let used = Usage { bytes: used.0, messages: used.1 };
        Ok(Some(Warned { quota: Quota { bytes, messages }, used, changed: row.changed }))
    }

    /// A little room does not end it: an owner who stays near the limit would be warned daily.
    fn holds(self, quota: Quota, used: Usage) -> bool {
        let has_fallen = |limit: Option<u64>, then: u64, now: u64| limit.is_some() && now < threshold(then);
        let has_room = has_fallen(quota.bytes, self.used.bytes, used.bytes)
            || has_fallen(quota.messages, self.used.messages, used.messages);
        let was_early = percent(quota, self.used) < NEARLY_FULL_PERCENT;
        quota == self.quota && if is_nearly_full(quota, used) { !was_early } else { !has_room }
    }
}

fn threshold(limit: u64) -> u64 {
    limit / 100 * QUOTA_WARNING_PERCENT + limit % 100 * QUOTA_WARNING_PERCENT / 100
}

fn is_nearly_full(quota: Quota, used: Usage) -> bool {
    !Quota { bytes: quota.bytes.map(threshold), messages: quota.messages.map(threshold) }
        .has_room(used, Usage::default())
}

/// The quota does not apply to a warning. A failure is only logged.
pub async fn warn_owners(shards: &Shards, rooms: Rooms) {
    for room in rooms.0.into_values() {
        if let Err(reply) = warn_owner(shards, &room).await {
            tracing::warn!(account = room.owner.address, %reply, "quota warning not sent");
        }
    }
}

async fn warn_owner(shards: &Shards, room: &Room) -> Result<(), Reply> {
    let Room { ref owner, quota, mut used, more, warned, warnings, event: Some(event), .. } = *room else {
        return Ok(());
    };
    if warned.is_some_and(|warned| warned.holds(quota, used)) {
        return Ok(());
    }
    if event == Event::Stored {
        used = Usage { bytes: used.bytes + more.bytes, messages: used.messages + more.messages };
    }
    let is_due = event == Event::Deferred || is_nearly_full(quota, used);
    let value = codec::encode(&((quota.bytes, quota.messages), (used.bytes, used.messages))).into();
    let action = match (is_due, warned) {
        (true, None) => ObjectAction::Create(value),
        (true, Some(warned)) => ObjectAction::Update { value, unchanged_since: Some(warned.changed) },
        (false, Some(_)) => ObjectAction::Destroy,
        (false, None) => return Ok(()),
    };
    if is_due {
        // Concurrent deliveries, and one that is repeated before the warning is recorded, use the same id (I7).
        let now = shards.clock.now();
        let id = caused_by(MessageId::new(now - now % DAY_MS, [0; 10]), owner.id, ("quota warning", warnings));
        let text = warning(&owner.address, (quota, used), event, (id, now));
        notify_owner(shards, (owner.shard, owner.id), id, text).await?;
        tracing::info!(account = owner.address, "quota warning sent: the mailbox is nearly full");
    }
    let changes = vec![ObjectChange { id: ID.to_vec(), action }];
    let changes = ObjectChanges { kind: Kind::QUOTA_WARNING, if_in_state: None, changes };
    shards.change_in(owner.shard, MailboxCommand::Objects { account: owner.id, changes }).await.map(drop)
}

/// The mailbox is nearly full, or has no room for a message. `mail` is the id and the time of the notice.
fn warning(address: &str, (quota, used): (Quota, Usage), event: Event, mail: (MessageId, UnixMillis)) -> String {
    let limits = quota_text(quota);
    let percent = percent(quota, used);
    let subject = if percent >= NEARLY_FULL_PERCENT {
        "Your mailbox is nearly full"
    } else {
        "A message does not fit into your mailbox"
    };
    let consequence = match event {
        Event::Stored => "Once it is full, new mail",
        Event::Deferred => "A new message did not fit. Such mail",
    };
    header(address, subject, mail)
        + &format!(
            "Your mailbox is {percent} percent full. Its limit is {limits}.\r\n\r\n\
             {consequence} is delayed for a few days and then\r\n\
             returned to its senders. To free up space, delete messages you no longer need,\r\n\
             including those in the Trash and Junk folders.\r\n"
        )
}

/// Of the limit that is closest.
fn percent(quota: Quota, used: Usage) -> u64 {
    let of = |limit: Option<u64>, used: u64| limit.map(|limit| used.saturating_mul(100) / limit.max(1));
    of(quota.bytes, used.bytes).max(of(quota.messages, used.messages)).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_holds_until_room_is_made_or_the_quota_changes() {
        let (quota, used) =
            (|bytes| Quota { bytes: Some(bytes), messages: None }, |bytes| Usage { bytes, messages: 1 });
        let warned = Warned { quota: quota(100), used: Usage { bytes: 92, messages: 50 }, changed: 1 };
        assert_eq!([100, 85, 80].map(|bytes| warned.holds(quota(100), used(bytes))), [true, true, false]);
        assert!(!warned.holds(quota(95), used(92)));
        let early = Warned { used: used(5), ..warned };
        assert_eq!([60, 95].map(|bytes| early.holds(quota(100), used(bytes))), [true, false]);
    }

    #[test]
    fn the_warning_names_the_limits_and_is_7_bit() {
        let quota = Quota { bytes: Some(5 << 30), messages: Some(1000) };
        let (used, mail) = (Usage { bytes: 1, messages: 950 }, (MessageId::new(1, [1; 10]), 1_000_000_000_000));
        let text = warning("ren\u{e9}@b\u{fc}cher.example", (quota, used), Event::Stored, mail);
        assert!(text.contains("95 percent full. Its limit is 5 GiB and 1000 messages."), "{text}");
        assert!(text.contains("postmaster@xn--bcher-kva.example"), "{text}");
        assert!(text.is_ascii());
    }
}
