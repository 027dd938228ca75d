//! IMAP URLs (RFC 5092) of messages and their parts, as CATENATE takes them: relative ones, which stay within the session's account.

use super::cursor::Cursor;
use super::fetch::section;
use crate::fetch::{Section, SectionText};
use crate::mailbox_name;
use crate::types::Uid;
use protocols_base::mime::unescape;

/// What a URL names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageUrl {
    /// `None`: the selected mailbox.
    pub mailbox: Option<String>,
    /// The UID is that of a mailbox with this UIDVALIDITY.
    pub uidvalidity: Option<u32>,
    /// The message.
    pub uid: Uid,
    /// What of it.
    pub section: Section,
    /// Offset and count of its octets.
    pub partial: Option<(u64, u64)>,
}

/// Reads a URL; `None` when it names no message that this session can read.
///
/// ```text
/// iabsolute-path = "/" enc-mailbox [";UIDVALIDITY=" nz-number] "/" message
/// irelative-path = message
/// message = ";UID=" nz-number ["/;SECTION=" enc-section] ["/;PARTIAL=" number ["." nz-number]]
/// ```
/// A mailbox without `/` ahead is refused: where it lies depends on the selected one.
pub fn message_url(url: &str) -> Option<MessageUrl> {
    let (mailbox, message) = match url.strip_prefix('/') {
        Some(path) => split(path, "/;UID=").map(|(mailbox, message)| (Some(mailbox), message))?,
        None => (None, split(url, ";UID=").filter(|(before, _)| before.is_empty())?.1),
    };
    let (mailbox, uidvalidity) = match mailbox.map(|mailbox| (mailbox, split(mailbox, ";UIDVALIDITY="))) {
        Some((_, Some((mailbox, number)))) => (Some(name(mailbox)?), Some(number.parse().ok()?)),
        Some((mailbox, None)) => (Some(name(mailbox)?), None),
        None => (None, None),
    };
    let (message, partial) = match split(message, "/;PARTIAL=") {
        Some((message, range)) => (message, Some(partial_range(range)?)),
        None => (message, None),
    };
    let (uid, section) = match split(message, "/;SECTION=") {
        Some((uid, section)) => (uid, section_spec(section)?),
        None => (message, Section { path: Vec::new(), text: SectionText::Whole }),
    };
    let uid = uid.parse().ok().filter(|uid| *uid > 0)?;
    Some(MessageUrl { mailbox, uidvalidity, uid, section, partial })
}

fn name(encoded: &str) -> Option<String> {
    let is_plain = !encoded.is_empty() && !encoded.contains([';', '?']);
    is_plain.then(|| mailbox_name::decode(&unescape(encoded.as_bytes(), b'%'), true))?
}

/// Splits at a word in any letter case.
pub(super) fn split<'a>(text: &'a str, word: &str) -> Option<(&'a str, &'a str)> {
    let at = text.to_ascii_uppercase().find(word)?;
    Some((text.get(..at)?, text.get(at + word.len()..)?))
}

/// As [`split`], at the last such word.
pub(super) fn split_last<'a>(text: &'a str, word: &str) -> Option<(&'a str, &'a str)> {
    let at = text.to_ascii_uppercase().rfind(word)?;
    Some((text.get(..at)?, text.get(at + word.len()..)?))
}

fn partial_range(range: &str) -> Option<(u64, u64)> {
    match range.split_once('.') {
        Some((offset, count)) => Some((offset.parse().ok()?, count.parse().ok().filter(|count| *count > 0)?)),
        None => Some((range.parse().ok()?, u64::MAX)),
    }
}

fn section_spec(encoded: &str) -> Option<Section> {
    let spec = [&b"["[..], &unescape(encoded.as_bytes(), b'%'), b"]"].concat();
    let mut cursor = Cursor::new(&spec);
    let section = section(&mut cursor).ok()?;
    (cursor.at_end() && !encoded.is_empty()).then_some(section)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_name_messages_and_parts() {
        let whole = Section { path: Vec::new(), text: SectionText::Whole };
        let message = MessageUrl { mailbox: None, uidvalidity: None, uid: 20, section: whole, partial: None };
        assert_eq!(message_url(";UID=20"), Some(message.clone()));
        let drafts = MessageUrl { mailbox: Some("Drafts".into()), ..message.clone() };
        assert_eq!(message_url("/Drafts/;uid=20"), Some(drafts.clone()));
        let part = Section { path: vec![1, 2], text: SectionText::Mime };
        let part = MessageUrl { uidvalidity: Some(385_759_045), section: part, partial: Some((5, 10)), ..drafts };
        assert_eq!(message_url("/Drafts;UIDVALIDITY=385759045/;UID=20/;section=1.2.MIME/;PARTIAL=5.10"), Some(part));
        let fields = SectionText::Fields { names: vec!["To".into()], not: false };
        let fields = Section { path: Vec::new(), text: fields };
        let url = message_url("/inbox/Gr%C3%BC%C3%9Fe/;UID=20/;SECTION=HEADER.FIELDS%20(To)/;PARTIAL=7");
        let expected = MessageUrl { mailbox: Some("INBOX/Grüße".into()), section: fields, ..message };
        assert_eq!(url, Some(MessageUrl { partial: Some((7, u64::MAX)), ..expected }));
    }

    #[test]
    fn other_urls_are_refused() {
        for url in [
            "",
            "/",
            "/INBOX",
            "INBOX/;UID=1",
            "//other/INBOX/;UID=1?",
            "imap://other/INBOX/;UID=1",
            "/INBOX/;UID=0",
            "/INBOX/;UID=1/;SECTION=1]2",
            "/INBOX/;UID=1/;SECTION=",
            "/INBOX/;UID=1/;PARTIAL=0.0",
            "/INBOX/;UID=1;URLAUTH=anonymous:INTERNAL:00",
            "/INBOX;UIDVALIDITY=x/;UID=1",
            "/;UID=1",
        ] {
            assert_eq!(message_url(url), None, "{url}");
        }
    }
}
