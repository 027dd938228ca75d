//! Mail from the system to the owner of a mailbox. It goes to the inbox: neither scripts nor the quota apply.

use super::bodies::written;
use super::shards::Shards;
use crate::delivery::replies::unread;
use model::directory::domain_of;
use model::mailbox::{LocalRecipient, MailboxCommand};
use model::{AccountId, GroupId, MessageId, UnixMillis};
use protocols::mime::automatic::notice_header;
use protocols::smtp::Reply;
use protocols::smtp::received::return_path;

pub async fn notify_owner(
    shards: &Shards,
    (shard, account): (GroupId, AccountId),
    message: MessageId,
    text: String,
) -> Result<(), Reply> {
    let body =
        written(&shards.cluster, (return_path(None) + &text).into_bytes()).await.map_err(|error| unread(&error))?;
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
