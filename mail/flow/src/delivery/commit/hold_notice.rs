//! Notifies the owner of an account that its outgoing mail is held. The id of the notice follows from the hold, so the
//! shard takes it once, whichever nodes send it (I7).

use super::owner_notice::{header, notify_owner};
use super::shards::Shards;
use crate::delivery::plan::caused::caused_by;
use mail_junk::spam::SpamFilter;
use model::{AccountId, MessageId};

/// An intruder may read it, so it names neither the cause nor the counts.
const TEXT: &str = "Your mail to addresses on other servers is being held. It is not lost: it waits\r\n\
    until your administrator releases it. You can still receive mail, and write to\r\n\
    addresses on this server.\r\n\r\n\
    Please contact your administrator. You do not need to send anything again.\r\n";

/// Does nothing unless the account is newly held. After a failure, the account's next message tries again.
pub async fn announce_hold(shards: &Shards, filter: &SpamFilter, account: AccountId) {
    let Some((owner, since)) = filter.unannounced_hold(account) else { return };
    let (message, now) = (caused_by(MessageId::new(since, [0; 10]), account, "hold notice"), shards.clock.now());
    let text = header(&owner.address, "Your outgoing mail is on hold", (message, now)) + TEXT;
    // An account that has only sent mail is not in its shard yet.
    let notified = match shards.make(&owner).await {
        Ok(()) => notify_owner(shards, (owner.shard, account), message, text).await,
        refused => refused,
    };
    match notified {
        Ok(()) => filter.note_announced(account, since),
        Err(reply) => tracing::warn!(account = owner.address, %reply, "failed to notify the owner of a hold"),
    }
}
