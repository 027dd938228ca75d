//! Mail from the system to the owner of a mailbox. It goes to the inbox: neither scripts nor the quota apply.

use super::bodies::written;
use super::shards::Shards;
use crate::delivery::plan::caused_by;
use mail_junk::spam::SpamFilter;
use model::directory::domain_of;
use model::mailbox::{LocalRecipient, MailboxCommand};
use model::{AccountId, GroupId, MessageId, UnixMillis};
use protocols_base::mime::automatic::notice_header;
use protocols_smtp::Reply;
use protocols_smtp::received::return_path;

pub async fn notify_owner(
    shards: &Shards,
    (shard, account): (GroupId, AccountId),
    message: MessageId,
    text: String,
) -> Result<(), Reply> {
    let body = written(&shards.cluster, (return_path(None) + &text).into_bytes()).await?;
    let recipients = vec![LocalRecipient { account, folder: None }];
    shards.change_in(shard, MailboxCommand::Deliver { message, body, recipients }).await.map(drop)
}

/// The vacation response failed for the message `cause`.
pub fn vacation_failure(address: &str, cause: MessageId, mail: (MessageId, UnixMillis)) -> String {
    header(address, "Your vacation reply was not sent", mail)
        + &format!(
            "A message was delivered to your mailbox, but your vacation reply to it failed.\r\n\
             Your administrator can find the reason in the log under the ID {cause}.\r\n\r\n\
             This notice is sent at most once a day.\r\n"
        )
}

pub fn header(address: &str, subject: &str, (id, now): (MessageId, UnixMillis)) -> String {
    let domain = idna::domain_to_ascii(domain_of(address)).unwrap_or_default();
    notice_header(&domain, None, subject, id, now) + "Content-Type: text/plain; charset=us-ascii\r\n\r\n"
}

/// An intruder may read it, so it names neither the cause nor the counts.
const HOLD_TEXT: &str = "Your mail to addresses on other servers is being held. It is not lost: it waits\r\n\
    until your administrator releases it. You can still receive mail, and write to\r\n\
    addresses on this server.\r\n\r\n\
    Please contact your administrator. You do not need to send anything again.\r\n";

/// Does nothing unless the account is newly held. After a failure, the account's next message tries again. The id
/// of the notice follows from the hold, so the shard takes it once, whichever nodes send it (I7).
pub async fn announce_hold(shards: &Shards, filter: &SpamFilter, account: AccountId) {
    let Some((owner, since)) = filter.holds.unannounced_hold(account) else { return };
    let (message, now) = (caused_by(MessageId::new(since, [0; 10]), account, "hold notice"), shards.clock.now());
    let text = header(&owner.address, "Your outgoing mail is on hold", (message, now)) + HOLD_TEXT;
    // An account that has only sent mail is not in its shard yet.
    let notified = match shards.make(&owner).await {
        Ok(()) => notify_owner(shards, (owner.shard, account), message, text).await,
        refused => refused,
    };
    match notified {
        Ok(()) => filter.holds.note_announced(account, since),
        Err(reply) => tracing::warn!(account = owner.address, %reply, "failed to notify the owner of a hold"),
    }
}
