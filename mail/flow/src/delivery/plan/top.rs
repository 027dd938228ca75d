//! The fields that reception puts on top of a message for mailboxes here. Pure.
//!
//! ```text
//! Return-Path
//! Delivered-To, X-Original-To    only if the body is ready for its recipient
//! X-Junk-Score                   only if the message was judged
//! ```
//! Another field of ours always follows, so neither a sender nor a script can supply one of these.

use protocols_base::mime::fields;
use protocols_smtp::received::RECIPIENT_FIELDS;
use spam::Verdict;

/// See the module.
pub struct Top {
    /// Whether it names its recipient. The verdict is then that recipient's.
    pub is_addressed: bool,
    /// The offset after Return-Path and the recipient's fields.
    pub end: usize,
    /// The verdict at that offset, and the length of its field.
    pub verdict: Option<(Verdict, usize)>,
}

impl Top {
    /// `None` without a leading Return-Path.
    pub fn of(message: &[u8]) -> Option<Top> {
        let mut top = fields(message);
        let path = top.next().filter(|field| field.is("Return-Path"))?.whole.len();
        let recipient = top.take_while(|field| RECIPIENT_FIELDS.iter().any(|name| field.is(name)));
        let end = recipient.fold(path, |sum, field| sum + field.whole.len());
        Some(Top { is_addressed: end > path, end, verdict: leading_verdict(&message[end..]) })
    }
}

/// The verdict in the first field, and the length of that field.
pub fn leading_verdict(header: &[u8]) -> Option<(Verdict, usize)> {
    let field = fields(header).next().filter(|field| field.is(spam::field::NAME))?;
    Some((Verdict::parse(field.value)?, field.whole.len()))
}

/// The fields that final delivery has put on top, with what stands above them since a script added fields, and below them. They
/// are no part of a message that travels (RFC 5321 section 4.4).
pub fn around_delivery_fields(header: &[u8]) -> (&[u8], &[u8], &[u8]) {
    let start = fields(header).take_while(|field| !field.is("Return-Path")).map(|field| field.whole.len()).sum();
    let (above, rest) = header.split_at(start);
    let mut top = fields(rest);
    let Some(return_path) = top.next() else { return (header, &[], &[]) };
    let recipient = top.take_while(|field| RECIPIENT_FIELDS.iter().any(|name| field.is(name)));
    let (delivery, below) =
        rest.split_at(recipient.fold(return_path.whole.len(), |sum, field| sum + field.whole.len()));
    (above, delivery, below)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fields_of_final_delivery_are_found_below_those_that_scripts_add() {
        let path = &b"Return-Path: <a@b>\r\nDelivered-To: c@d\r\nX-Original-To: c@d\r\n"[..];
        let (added, rest) = (&b"X-A: 1\r\n"[..], &b"Received: x\r\nDelivered-To: list@b\r\n\r\n"[..]);
        assert_eq!(around_delivery_fields(&[path, rest].concat()), (&b""[..], path, rest));
        assert_eq!(around_delivery_fields(&[added, path, rest].concat()), (added, path, rest));
        assert_eq!(around_delivery_fields(rest), (rest, &b""[..], &b""[..]));
    }
}
