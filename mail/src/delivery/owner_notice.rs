//! The texts of mail from the system to the owner of a mailbox.

use crate::limits::queue::QUOTA_WARNING_PERCENT;
use model::directory::domain_of;
use model::directory::quota::Quota;
use model::{MessageId, UnixMillis};
use protocols::mime::automatic::notice_header;

/// The mailbox is nearly full. `mail` is the id and the time of the notice.
pub(super) fn warning(address: &str, quota: Quota, mail: (MessageId, UnixMillis)) -> String {
    let limits = [quota.bytes.map(size), quota.messages.map(|messages| format!("{messages} messages"))];
    let limits = limits.into_iter().flatten().collect::<Vec<_>>().join(" and ");
    header(address, "Your mailbox is nearly full", mail)
        + &format!(
            "Your mailbox is more than {QUOTA_WARNING_PERCENT} percent full. Its limit is {limits}.\r\n\r\n\
             Once it is full, new mail is delayed for a few days and then returned to its\r\n\
             senders. To free up space, delete messages you no longer need, including those\r\n\
             in the Trash and Junk folders.\r\n"
        )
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

fn header(address: &str, subject: &str, (id, now): (MessageId, UnixMillis)) -> String {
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
        let text = warning("ren\u{e9}@b\u{fc}cher.example", quota, (MessageId::new(1, [1; 10]), 1_000_000_000_000));
        assert!(text.contains("Its limit is 5 GiB and 1000 messages."), "{text}");
        assert!(text.contains("postmaster@xn--bcher-kva.example"), "{text}");
        assert!(text.is_ascii());
    }

    #[test]
    fn sizes_are_readable() {
        let sizes = [0, 1023, 1024, 1536, 5 << 30, u64::MAX].map(size);
        assert_eq!(sizes, ["0 bytes", "1023 bytes", "1 KiB", "1.5 KiB", "5 GiB", "16777215.9 TiB"]);
    }
}
