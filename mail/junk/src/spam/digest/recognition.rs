//! Recognises the digests and the lists of held spam that this cluster has written. Pure.

use protocols_base::mime::fields;

/// Lets mail programs sort digests. Its value is the number of entries.
pub const DIGEST_FIELD: &str = "X-Junk-Digest";

/// Marks a list of held spam.
pub const HELD_FIELD: &str = "X-Held-Spam";

/// `head` is the beginning of a message from the null sender. What others write is below a Received field.
pub fn is_own_list(head: &[u8]) -> bool {
    fields(head).take_while(|field| !field.is("Received")).any(|field| field.is(DIGEST_FIELD) || field.is(HELD_FIELD))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sender_cannot_make_a_message_pass_for_a_digest() {
        assert!(is_own_list(b"Return-Path: <>\r\nX-Junk-Digest: 1\r\n\r\n"));
        assert!(is_own_list(b"Return-Path: <>\r\nX-Held-Spam: list\r\n\r\n"));
        assert!(!is_own_list(b"Return-Path: <>\r\nReceived: by us\r\nX-Junk-Digest: 1\r\n\r\n"));
        assert!(!is_own_list(b"Subject: bounce\r\n\r\nX-Junk-Digest: 1\r\n"));
    }
}
