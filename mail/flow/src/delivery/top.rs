//! The fields that reception puts on top of a message for mailboxes here. Pure.
//!
//! ```text
//! Return-Path
//! Delivered-To, X-Original-To    only if the body is ready for its recipient
//! X-Junk-Score                   only if the message was judged
//! ```
//! Another field of ours always follows, so neither a sender nor a script can supply one of these.

use protocols::mime::fields;
use protocols::smtp::received::RECIPIENT_FIELDS;
use spam::Verdict;

/// See the module.
pub(super) struct Top {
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
pub(super) fn leading_verdict(header: &[u8]) -> Option<(Verdict, usize)> {
    let field = fields(header).next().filter(|field| field.is(spam::field::NAME))?;
    Some((Verdict::parse(field.value)?, field.whole.len()))
}
