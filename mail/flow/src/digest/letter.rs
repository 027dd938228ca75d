//! The texts of a digest and of a list of held spam. Nothing in their headers comes from a sender. With Auto-Submitted
//! and without Received, they are never learned. Pure.

use super::summary::Summary;
use chrono::DateTime;
use data_encoding::BASE64_MIME;
use mail_junk::spam::digest::ledger::Sending;
use mail_junk::spam::digest::{DIGEST_FIELD, HELD_FIELD};
use model::directory::domain_of;
use model::mailbox::email::EmailId;
use model::mailbox::row::seconds;
use model::{MessageId, UnixMillis};
use protocols_base::address::Address;
use protocols_base::mime::automatic::notice_header;

/// A listed message.
pub struct Entry {
    pub summary: Summary,
    /// In UTC seconds.
    pub received: i64,
    pub email: EmailId,
    /// `None` without a web server that users can reach.
    pub link: Option<String>,
}

/// The whole message for the account `address`. Its entries stay until `kept_until` at least.
pub fn write(address: &str, sending: &Sending, entries: &[Entry], kept_until: UnixMillis) -> String {
    let (count, id) = (entries.len(), sending.id);
    let subject = format!("Junk: {count} unread {} that you may want", if count == 1 { "message" } else { "messages" });
    let domain = idna::domain_to_ascii(domain_of(address)).unwrap_or_default();
    let header = notice_header(&domain, Address::parse(address).ok().as_ref(), &subject, id, id.millis());
    let until = time(model::mailbox::row::seconds(kept_until));
    let mut text = format!(
        "{DIGEST_FIELD}: {count}\nContent-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\n\
         The mail below was filed in your Junk folder, but may not be spam. If you\n\
         do nothing, it can be deleted after {until}.\n\n\
         Names and subjects were written by the senders and may be deceptive.\n\n"
    );
    for Entry { summary: Summary { from, subject }, received, email, link } in entries {
        text += &format!("From:    {from}\nSubject: {subject}\nDate:    {}\n", time(*received));
        text += &link.as_ref().map_or_else(|| format!("ID:      {email}\n\n"), |link| format!("{link}\n\n"));
    }
    if sending.more > 0 {
        text += &format!("{} more did not fit. They are kept, and the next digests list them.\n\n", sending.more);
    }
    let (way, name) = if entries.iter().all(|entry| entry.link.is_some()) {
        ("open its link, or move it there in webmail\nor an IMAP client. If the link does not work", "LINK")
    } else {
        ("move it there in an IMAP client. This server\nhas no web address for links. If you use only POP3", "ID")
    };
    text += &format!(
        "To get a message into your inbox, {way}, send the {name}\nto your administrator, who can run:\n\n    \
         mailnode spam rescue {address} {name}\n\n\
         You get at most one digest a day. You can switch it off in the settings\nof webmail.\n"
    );
    header + &text.replace('\n', "\r\n")
}

pub fn time(seconds: i64) -> String {
    let time = DateTime::from_timestamp(seconds, 0).unwrap_or_default().naive_utc().to_string();
    // Without the seconds.
    format!("{} UTC", time.rsplit_once(':').map_or(time.as_str(), |(minute, _)| minute))
}

/// The whole list of held spam for a postmaster, in 7 bits. `more` messages did not fit.
pub fn write_list(
    to: &Address,
    (id, now): (MessageId, UnixMillis),
    entries: &str,
    more: usize,
    kept_until: UnixMillis,
) -> String {
    let mut text = format!(
        "The mail below was judged to be spam, so it was not forwarded to the remote\n\
         members of these aliases. If you do nothing, it can be deleted after\n{}.\n\n\
         Addresses and subjects were written by the senders and may be deceptive.\n\n{entries}",
        time(seconds(kept_until))
    );
    if more > 0 {
        text += &format!("{more} more did not fit. They are kept, and the next lists name them.\n\n");
    }
    text += "To send a message on, an administrator runs:\n\n    mailnode queue release ID\n\n\
             All held mail is shown by:\n\n    mailnode queue list --held\n";
    let text = text.replace('\n', "\r\n");
    let (encoding, text) =
        if text.is_ascii() { ("7bit", text) } else { ("base64", BASE64_MIME.encode(text.as_bytes())) };
    let domain = idna::domain_to_ascii(to.domain()).unwrap_or_default();
    let header = notice_header(&domain, Some(to), "Spam that was not forwarded", id, now);
    let header = format!("{header}{HELD_FIELD}: list\r\n");
    format!("{header}Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n{text}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{MessageId, UidSet};

    fn letter(link: Option<&str>) -> String {
        let summary = Summary { from: "<joe@a[.]test>".to_owned(), subject: "Grüße".to_owned() };
        let entry = Entry { summary, received: 60, email: EmailId([1; 20]), link: link.map(str::to_owned) };
        let sending = Sending { id: MessageId::new(1_000, [1; 10]), uids: UidSet::range(1, 1), more: 3, notice_ms: 1 };
        write("ann@example.org", &sending, &[entry], 86_400_000)
    }

    #[test]
    fn a_digest_always_names_a_way_back() {
        let (linked, plain) = (letter(Some("https://mail.example.org/junk/T")), letter(None));
        for part in ["\r\nhttps://mail.example.org/junk/T\r\n", "after 1970-01-02 00:00 UTC.", "3 more did not fit"] {
            assert!(linked.contains(part), "{linked}");
        }
        assert!(plain.contains(&EmailId([1; 20]).to_string()) && plain.contains("spam rescue ann@example.org ID"));
        let header = linked.split_once("\r\n\r\n").unwrap().0;
        assert!(header.is_ascii() && header.contains("Auto-Submitted: auto-generated"), "{header}");
        assert!(!header.contains("Received"), "{header}");
    }
}
