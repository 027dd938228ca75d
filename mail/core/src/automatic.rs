//! Tells mail that a program has sent from mail that a person has written. Pure.

use protocols_base::mime::fields;

/// Whether a header is that of an automatic reply, a receipt, a bounce or a report (RFC 3834, RFC 8098).
pub fn is_automatic(head: &[u8]) -> bool {
    fields(head).any(|field| {
        let begins = |word: &str| field.value.trim_ascii().to_ascii_lowercase().starts_with(word.as_bytes());
        (field.is("Auto-Submitted") && !begins("no"))
            || (field.is("Content-Type") && begins("multipart/report"))
            || (field.is("Precedence") && begins("auto_reply"))
            || (field.is("Return-Path") && begins("<>"))
            || field.is("X-Autoreply")
    })
}
