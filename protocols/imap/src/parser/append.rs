//! APPEND and REPLACE, read before their literal has arrived: the message streams past, it is never part of a command.

use super::command::Addressing;
use super::cursor::{Cursor, Parsed, syntax};
use super::date::date_time;
use super::flags::{flag_list, mailbox};
use crate::types::FlagNames;

/// What stands before one message's content.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AppendMessage {
    /// Flags to set.
    pub flags: FlagNames,
    /// Seconds since 1970 UTC.
    pub internaldate: Option<i64>,
    /// The content comes in parts (RFC 4469).
    pub catenate: bool,
}

/// What a line of an APPEND says, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AppendPiece {
    /// A message begins.
    Message(AppendMessage),
    /// Its next part is what a URL names.
    Url(String),
    /// It has no more parts.
    End,
}

/// What a line of an APPEND ends in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppendTail {
    /// Nothing: the command is complete.
    End,
    /// The literal that follows is a message, or a part of one.
    Content,
    /// The literal that follows is an argument of the command.
    Argument,
}

/// How a line of an APPEND begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppendStart {
    /// With the first message.
    First,
    /// Behind a message that was one literal.
    Message,
    /// Behind a part of a message.
    Part,
}

/// What a command is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AppendHead {
    /// Not an APPEND with content.
    No,
    /// An APPEND, up to its first content.
    Append {
        /// The command's tag.
        tag: String,
        /// The target.
        mailbox: String,
        /// What comes before the content.
        pieces: Vec<AppendPiece>,
        /// [`AppendTail::End`] or [`AppendTail::Content`].
        tail: AppendTail,
        /// `REPLACE`: the message that goes.
        replaced: Option<Replaced>,
    },
}

/// A message of the selected mailbox that another one replaces (RFC 8508).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Replaced {
    /// Its sequence number or UID.
    pub number: u32,
    /// Which of them.
    pub addressing: Addressing,
}

/// Looks at a command that breaks off before the head of a literal, or at a complete one.
///
/// ```text
/// append = "APPEND" SP mailbox 1*append-message            ; RFC 3502
/// replace = ["UID" SP] "REPLACE" SP seq-number SP mailbox append-message    ; RFC 8508
/// ```
pub fn append_head(before: &[u8], utf8_names: bool, before_literal: bool) -> Parsed<AppendHead> {
    let mut cursor = Cursor::new(before);
    let Ok(tag) = cursor.tag() else {
        return Ok(AppendHead::No);
    };
    let replaced = match replaced(&mut cursor)? {
        None if !cursor.skip_word(" APPEND ") => return Ok(AppendHead::No),
        replaced => replaced,
    };
    if cursor.at_end() {
        return Ok(AppendHead::No);
    }
    let mailbox = mailbox(&mut cursor, utf8_names)?;
    let (pieces, tail) = append_line(cursor.rest(), AppendStart::First, before_literal)?;
    if tail == AppendTail::Argument || pieces.is_empty() {
        return Ok(AppendHead::No);
    }
    Ok(AppendHead::Append { tag: tag.to_owned(), mailbox, pieces, tail, replaced })
}

fn replaced(cursor: &mut Cursor<'_>) -> Parsed<Option<Replaced>> {
    let addressing = if cursor.skip_word(" REPLACE ") {
        Addressing::Sequence
    } else if cursor.skip_word(" UID REPLACE ") {
        Addressing::Uid
    } else {
        return Ok(None);
    };
    let number = cursor.nonzero()?;
    cursor.space()?;
    Ok(Some(Replaced { number, addressing }))
}

/// Reads a line of an APPEND behind its mailbox or behind a content, up to the head of a literal if one follows.
///
/// ```text
/// append-message = [SP flag-list] [SP date-time] SP append-data
/// append-data = literal / literal8 / "UTF8" SP "(" literal8 ")"   ; RFC 6855
///             / "CATENATE" SP "(" cat-part *(SP cat-part) ")"     ; RFC 4469
/// cat-part = "TEXT" SP literal / "URL" SP astring
/// ```
/// quirk_utf8_append: 8-bit header fields come without `UTF8` and without ENABLE from clients that move old mail. RFC 6855
/// section 4 would have them refused; the mail matters more.
pub fn append_line(line: &[u8], start: AppendStart, before_literal: bool) -> Parsed<(Vec<AppendPiece>, AppendTail)> {
    let (mut cursor, mut pieces) = (Cursor::new(line), Vec::new());
    let mut is_open = start == AppendStart::Part;
    // RFC 6855 section 4: the parenthesis of UTF8 (...).
    if start == AppendStart::Message {
        cursor.skip(b')');
    }
    if is_open && cursor.skip(b')') {
        pieces.push(AppendPiece::End);
        is_open = false;
    } else if is_open {
        cursor.space()?;
    }
    loop {
        if is_open && let Some(tail) = parts(&mut cursor, &mut pieces, before_literal)? {
            return Ok((pieces, tail));
        }
        if cursor.at_end() && !before_literal {
            return Ok((pieces, AppendTail::End));
        }
        let message = message(&mut cursor)?;
        is_open = message.catenate;
        pieces.push(AppendPiece::Message(message));
        if !is_open {
            return if cursor.at_end() && before_literal {
                Ok((pieces, AppendTail::Content))
            } else {
                syntax("Invalid APPEND arguments")
            };
        }
    }
}

/// Reads parts up to the end of the message, or up to a literal, which it says.
fn parts(cursor: &mut Cursor<'_>, pieces: &mut Vec<AppendPiece>, before_literal: bool) -> Parsed<Option<AppendTail>> {
    loop {
        let is_text = cursor.skip_word("TEXT ");
        if !is_text && !cursor.skip_word("URL ") {
            return syntax("Expected TEXT or URL");
        }
        if cursor.at_end() && before_literal {
            return Ok(Some(if is_text { AppendTail::Content } else { AppendTail::Argument }));
        }
        if is_text {
            return syntax("TEXT requires a literal");
        }
        pieces.push(AppendPiece::Url(cursor.astring_text()?));
        if cursor.skip(b')') {
            pieces.push(AppendPiece::End);
            return Ok(None);
        }
        cursor.space()?;
    }
}

/// What comes before the content of a message.
fn message(cursor: &mut Cursor<'_>) -> Parsed<AppendMessage> {
    let mut message = AppendMessage::default();
    cursor.space()?;
    if cursor.peek() == Some(b'(') {
        message.flags = flag_list(cursor)?;
        cursor.space()?;
    }
    if cursor.peek() == Some(b'"') {
        message.internaldate = Some(date_time(cursor)?);
        cursor.space()?;
    }
    message.catenate = cursor.skip_word("CATENATE (");
    if !message.catenate {
        cursor.skip_word("UTF8 (");
    }
    Ok(message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::Flags;

    fn head(text: &[u8]) -> Parsed<AppendHead> {
        append_head(text, false, true)
    }

    #[test]
    fn heads() {
        let message = AppendMessage {
            flags: FlagNames { system: Flags::SEEN, keywords: Vec::new() },
            internaldate: Some(1),
            catenate: false,
        };
        let expected = AppendHead::Append {
            tag: "a".into(),
            mailbox: "x y".into(),
            pieces: vec![AppendPiece::Message(message)],
            tail: AppendTail::Content,
            replaced: None,
        };
        assert_eq!(head(b"a append \"x y\" (\\Seen) \" 1-Jan-1970 00:00:01 +0000\" UTF8 ("), Ok(expected));
        let replaced = |text: &[u8]| match head(text) {
            Ok(AppendHead::Append { replaced, .. }) => replaced,
            _ => None,
        };
        let by = |number, addressing| Some(Replaced { number, addressing });
        assert_eq!(replaced(b"a REPLACE 4 Drafts "), by(4, Addressing::Sequence));
        assert_eq!(replaced(b"a uid replace 4 Drafts (\\Draft) "), by(4, Addressing::Uid));
        assert!(head(b"a REPLACE 1:2 Drafts ").is_err());
        assert_eq!(head(b"a APPEND "), Ok(AppendHead::No));
        assert_eq!(head(b"a LOGIN "), Ok(AppendHead::No));
        assert!(head(b"a APPEND {1}\r\nx (\\Seen) foo ").is_err());
        assert!(matches!(head(b"a APPEND {1}\r\nx "), Ok(AppendHead::Append { .. })));
        assert_eq!(append_head(b"a APPEND x", false, false), Ok(AppendHead::No));
    }

    #[test]
    fn messages_come_in_parts() {
        use AppendPiece::{End, Message, Url};
        let message = || Message(AppendMessage { catenate: true, ..AppendMessage::default() });
        let line = |text: &str, start, before_literal| append_line(text.as_bytes(), start, before_literal);
        assert_eq!(
            line(" CATENATE (URL /a URL \"/b c\") CATENATE (TEXT ", AppendStart::First, true),
            Ok((vec![message(), Url("/a".into()), Url("/b c".into()), End, message()], AppendTail::Content))
        );
        assert_eq!(line(" URL ", AppendStart::Part, true), Ok((vec![], AppendTail::Argument)));
        let url = vec![Url("/ab".into()), End];
        assert_eq!(line(" URL {3}\r\n/ab)", AppendStart::Part, false), Ok((url, AppendTail::End)));
        assert_eq!(line(")", AppendStart::Part, false), Ok((vec![End], AppendTail::End)));
        let plain = Message(AppendMessage::default());
        assert_eq!(line(") ", AppendStart::Part, true), Ok((vec![End, plain], AppendTail::Content)));
        assert_eq!(line(")", AppendStart::Message, false), Ok((vec![], AppendTail::End)));
        for (bad, start, before_literal) in [
            ("", AppendStart::Part, false),
            (" CATENATE ()", AppendStart::First, false),
            (" CATENATE (TEXT abc)", AppendStart::First, false),
            (" CATENATE (URL /a", AppendStart::First, false),
            (" CATENATE (FILE ", AppendStart::First, true),
            (" (\\Seen)", AppendStart::Message, false),
            (" x ", AppendStart::Message, true),
        ] {
            assert!(line(bad, start, before_literal).is_err(), "{bad}");
        }
    }
}
