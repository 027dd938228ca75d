//! Changes a header section so that a relay service takes the message. Pure.
//!
//! Most services send only in the name of their customer. When an alias forwards a message from `bob@example.net`,
//! they refuse it for its From field. So the message leaves as mailing lists send theirs:
//!
//! ```text
//! From: Bob via example.org <noreply@example.org>
//! Reply-To: Bob <bob@example.net>
//! X-Original-From: Bob <bob@example.net>
//! ```

use protocols_base::address::Address;
use protocols_base::mime::{Field, addresses, fields, write};
use std::collections::BTreeSet;

/// Services check these as they check From. They describe the first author's sending.
const OF_FIRST_SENDER: [&str; 2] = ["Sender", "Return-Path"];

/// What is changed.
#[derive(Debug, Default, PartialEq)]
pub struct HeaderEdit {
    /// `None` keeps From.
    pub author: Option<Author>,
    /// Whether the message loses the DKIM signatures that it came with.
    pub drops_signatures: bool,
    /// Whole fields, put at the top.
    pub added: &'static str,
    /// Of these fields only the first is kept.
    pub single: &'static [&'static str],
    /// Fields whose names begin so are removed.
    pub dropped_prefixes: &'static [&'static str],
}

/// The address in From.
#[derive(Debug, PartialEq)]
pub enum Author {
    /// The cluster has written the message, and keeps its name at this address.
    Moved(Address),
    /// A stranger has written it, and replies must reach them.
    Forwarder(Address),
}

impl Author {
    /// The new address.
    pub fn address(&self) -> &Address {
        let (Author::Moved(address) | Author::Forwarder(address)) = self;
        address
    }
}

impl HeaderEdit {
    /// `start` is the beginning of a message, with its whole header section. What follows that is kept.
    pub fn apply(&self, start: &[u8]) -> Vec<u8> {
        let is_forwarded = matches!(self.author, Some(Author::Forwarder(_)));
        let is_dropped = |field: &Field<'_>| {
            (field.is("From") && self.author.is_some())
                || (field.is("DKIM-Signature") && (self.drops_signatures || self.author.is_some()))
                || (is_forwarded && OF_FIRST_SENDER.iter().any(|name| field.is(name)))
                || self.dropped_prefixes.iter().any(|prefix| has_prefix(field, prefix))
        };
        let mut seen = BTreeSet::new();
        let mut is_repeated =
            |field: &Field<'_>| self.single.iter().find(|name| field.is(name)).is_some_and(|name| !seen.insert(*name));

        let mut edited = self.added.as_bytes().to_vec();
        let mut end = 0;
        let mut author = self.author.as_ref();
        for field in fields(start) {
            end += field.whole.len();
            if let Some(author) = author.take_if(|_| field.is("From")) {
                edited.extend(author_fields(author, Some(&field), start));
            } else if !is_dropped(&field) && !is_repeated(&field) {
                edited.extend_from_slice(field.whole);
            }
        }

        if let Some(author) = author {
            edited.splice(..0, author_fields(author, None, start));
        }
        edited.extend_from_slice(start.get(end..).unwrap_or_default());
        edited
    }
}

fn has_prefix(field: &Field<'_>, prefix: &str) -> bool {
    field.name.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix.as_bytes()))
}

/// What stands in the place of the field `from`.
fn author_fields(author: &Author, from: Option<&Field<'_>>, header: &[u8]) -> Vec<u8> {
    let first = from.and_then(|from| addresses(from.value).into_iter().find(|address| !address.is_group_marker()));
    let name = first.as_ref().and_then(|first| first.decoded_name()).filter(|name| !name.trim().is_empty());
    let name = match author {
        Author::Moved(_) => name,
        Author::Forwarder(own) => name.or_else(|| first?.address()).map(|name| format!("{name} via {}", own.domain())),
    };
    let address = author.address().to_string();
    let mailbox = write::mailbox(name.as_deref(), &address).unwrap_or_else(|| vec![address]);
    let mut written = write::field("From", &mailbox).into_bytes();

    if let (Author::Forwarder(_), Some(from)) = (author, from) {
        let after_name = from.whole.get(from.name.len()..).unwrap_or_default();
        let reply_to = fields(header).all(|field| !field.is("Reply-To")).then_some("Reply-To");
        for name in reply_to.into_iter().chain(["X-Original-From"]) {
            written.extend_from_slice(name.as_bytes());
            written.extend_from_slice(after_name);
        }
    }
    written
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forwarded(message: &str) -> String {
        let author = Some(Author::Forwarder(Address::parse("noreply@example.org").unwrap()));
        String::from_utf8(HeaderEdit { author, ..HeaderEdit::default() }.apply(message.as_bytes())).unwrap()
    }

    #[test]
    fn replies_to_a_forwarded_message_reach_its_author() {
        let message =
            "DKIM-Signature: a\r\n b\r\nSender: x@y.test\r\nfrom: Bob <bob@y.test>\r\nTo: a@b\r\n\r\nFrom: me\r\n";
        let expected = "From: \"Bob via example.org\" <noreply@example.org>\r\nReply-To: Bob <bob@y.test>\r\n\
            X-Original-From: Bob <bob@y.test>\r\nTo: a@b\r\n\r\nFrom: me\r\n";
        assert_eq!(forwarded(message), expected);
    }

    #[test]
    fn odd_authors_give_one_from_field_and_no_other_field() {
        for from in ["", "From:\r\n", "From: =?utf-8?q?a=0D=0ABcc:_x?= <a@b>\r\n", "From: a@b\r\nFrom: c@d\r\n"] {
            let edited = forwarded(&format!("{from}Reply-To: list@y.test\r\n\r\n"));
            let count = |name| fields(edited.as_bytes()).filter(|field| field.is(name)).count();
            assert_eq!([count("From"), count("Reply-To"), count("Bcc")], [1, 1, 0], "{edited}");
        }
    }
}
