//! Mail from the system to the owner of a mailbox. It goes to the inbox: neither scripts nor the quota apply.

use super::Delivery;
use super::filtering::unread;
use super::quota_warning::Event;
use model::directory::domain_of;
use model::directory::quota::{Quota, Usage};
use model::mailbox::{LocalRecipient, MailboxCommand};
use model::{AccountId, GroupId, MessageId, UnixMillis};
use protocols::mime::automatic::notice_header;
use protocols::smtp::Reply;
use protocols::smtp::received::return_path;

/// Below this usage a warning is about one large message.
pub(super) const NEARLY_FULL_PERCENT: u64 = 50;

impl Delivery {
    pub(crate) async fn notify_owner(
        &self,
        (shard, account): (GroupId, AccountId),
        message: MessageId,
        text: String,
    ) -> Result<(), Reply> {
        let body = self.written((return_path(None) + &text).into_bytes()).await.map_err(|error| unread(&error))?;
        let recipients = vec![LocalRecipient { account, folder: None }];
        self.change_in(shard, MailboxCommand::Deliver { message, body, recipients }).await.map(drop)
    }
}

/// The mailbox is nearly full, or has no room for a message. `mail` is the id and the time of the notice.
pub(super) fn warning(
    address: &str,
    (quota, used): (Quota, Usage),
    event: Event,
    mail: (MessageId, UnixMillis),
) -> String {
    let limits = [quota.bytes.map(size), quota.messages.map(|messages| format!("{messages} messages"))];
    let limits = limits.into_iter().flatten().collect::<Vec<_>>().join(" and ");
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
pub(super) fn percent(quota: Quota, used: Usage) -> u64 {
    let of = |limit: Option<u64>, used: u64| limit.map(|limit| used.saturating_mul(100) / limit.max(1));
    of(quota.bytes, used.bytes).max(of(quota.messages, used.messages)).unwrap_or(0)
}

/// The vacation response failed for the message `cause`.
pub(super) fn vacation_failure(address: &str, cause: MessageId, mail: (MessageId, UnixMillis)) -> String {
    header(address, "Your vacation reply was not sent", mail)
        + &format!(
            "A message was delivered to your mailbox, but your vacation reply to it failed.\r\n\
             Your administrator can find the reason in the log under the ID {cause}.\r\n\r\n\
             This notice is sent at most once a day.\r\n"
        )
}

pub(super) fn header(address: &str, subject: &str, (id, now): (MessageId, UnixMillis)) -> String {
    let domain = idna::domain_to_ascii(domain_of(address)).unwrap_or_default();
    notice_header(&domain, None, subject, id, now) + "Content-Type: text/plain; charset=us-ascii\r\n\r\n"
}

/// Bytes in the largest unit that shows them without a fraction of more than one digit.
fn size(bytes: u64) -> String {
    const UNITS: [&str; 5] = ["bytes", "KiB", "MiB", "GiB", "TiB"];
    let unit = (1..UNITS.len()).take_while(|unit| bytes >> (10 * unit) > 0).last().unwrap_or(0);
    let tenths = (u128::from(bytes) * 10) >> (10 * unit);
    let (whole, tenth) = (tenths / 10, tenths % 10);
    let unit = UNITS.get(unit).copied().unwrap_or_default();
    if tenth == 0 { format!("{whole} {unit}") } else { format!("{whole}.{tenth} {unit}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_warning_names_the_limits_and_is_7_bit() {
        let quota = Quota { bytes: Some(5 << 30), messages: Some(1000) };
        let (used, mail) = (Usage { bytes: 1, messages: 950 }, (MessageId::new(1, [1; 10]), 1_000_000_000_000));
        let text = warning("ren\u{e9}@b\u{fc}cher.example", (quota, used), Event::Stored, mail);
        assert!(text.contains("95 percent full. Its limit is 5 GiB and 1000 messages."), "{text}");
        assert!(text.contains("postmaster@xn--bcher-kva.example"), "{text}");
        assert!(text.is_ascii());
    }

    #[test]
    fn sizes_are_readable() {
        let sizes = [0, 1023, 1024, 1536, 5 << 30, u64::MAX].map(size);
        assert_eq!(sizes, ["0 bytes", "1023 bytes", "1 KiB", "1.5 KiB", "5 GiB", "16777215.9 TiB"]);
    }
}
