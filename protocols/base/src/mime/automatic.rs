//! The header of mail that the server writes in its own name: bounces, reports, alerts and notices (RFC 3834).

use super::write::{date_field, field, message_id_field, text_field};
use crate::address::Address;
use model::{MessageId, UnixMillis};

/// What such a message says of itself.
#[derive(Clone, Copy, Debug)]
pub struct Automatic<'a> {
    /// A `mailbox` in ASCII.
    pub from: &'a str,
    /// A `mailbox`. A message to oneself needs none (RFC 5322 section 3.6).
    pub to: Option<&'a str>,
    /// Whether the header may hold UTF-8. If not, an address that needs it is only in the envelope.
    pub smtputf8: bool,
    pub subject: &'a str,
    /// UTC seconds.
    pub time: i64,
    /// The parts of the Message-ID before and behind `@`.
    pub id: (&'a str, &'a str),
    /// Further fields, each with its CRLF.
    pub fields: &'a str,
    /// Whether it answers a message.
    pub is_reply: bool,
}

impl Automatic<'_> {
    /// The fields up to MIME-Version. The caller adds those of the content, and the empty line.
    pub fn header(&self) -> String {
        let to = self.to.map(|to| if self.smtputf8 || to.is_ascii() { to } else { "undisclosed-recipients:;" });
        let mut header = field("From", &[self.from]);
        header.extend(to.map(|to| field("To", &[to])));
        header += &text_field("Subject", self.subject);
        header += &date_field(self.time);
        header += &message_id_field(self.id.0, self.id.1);
        header += self.fields;
        header += &field("Auto-Submitted", &[if self.is_reply { "auto-replied" } else { "auto-generated" }]);
        header + "MIME-Version: 1.0\r\n"
    }
}

/// [`Automatic::header`] in 7 bits, from the postmaster of `domain`, which is in A-labels.
pub fn notice_header(domain: &str, to: Option<&Address>, subject: &str, id: MessageId, now: UnixMillis) -> String {
    let to = to.map(|to| format!("<{to}>"));
    let notice = Automatic {
        from: &format!("Mail system <postmaster@{domain}>"),
        to: to.as_deref(),
        smtputf8: false,
        subject,
        time: i64::try_from(now / 1000).unwrap_or_default(),
        id: (&id.to_string(), domain),
        fields: "",
        is_reply: false,
    };
    notice.header()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_notice_is_7_bit_whoever_gets_it() {
        let id = MessageId::new(1, [1; 10]);
        for (to, line) in [
            (Some("ann@bücher.example"), "To: <ann@xn--bcher-kva.example>\r\n"),
            (Some("rené@example.org"), "To: undisclosed-recipients:;\r\n"),
            (None, ""),
        ] {
            let to = to.map(|to| Address::parse(to).unwrap());
            let expected = format!(
                "From: Mail system <postmaster@example.org>\r\n\
                {line}\
                Subject: =?utf-8?B?R3LDvMOfZQ==?=\r\n\
                Date: Sun, 09 Sep 2001 01:46:40 +0000\r\n\
                Message-ID: <{id}@example.org>\r\n\
                Auto-Submitted: auto-generated\r\n\
                MIME-Version: 1.0\r\n"
            );
            assert_eq!(notice_header("example.org", to.as_ref(), "Grüße", id, 1_000_000_000_000), expected);
        }
    }
}
