//! What filters answer.

use crate::limits::milter::{PATH_BYTES_MAX, VALUE_BYTES_MAX};
use crate::{EnhancedCode, Notify, Reply};

/// The filter broke the protocol: nothing it says later can be understood.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Broken(pub &'static str);

/// A filter's decision on a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Go on.
    Continue,
    /// Go on, and leave out what is left of the steps of this kind.
    Skip,
    /// It wants to hear nothing more: of the message, or of the connection when none has begun.
    Accept,
    /// Accept the message and throw it away.
    Discard,
    /// Refuse the step with this reply, 4xx or 5xx.
    Refuse(Reply),
    /// It works on the message and needs more time.
    Progress,
    /// The next bytes of a body that replaces the message's. The decision is still to come.
    Body(Vec<u8>),
}

/// What a filter asks to change when it has seen the whole message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Add a header field. Name and value are fit for a header section; folds of the value are CRLF.
    AddField {
        /// Without colon.
        name: String,
        /// Without the space behind the colon.
        value: String,
    },
    /// Change a header field, or add it when there are not so many.
    ChangeField {
        /// Which of those with this name; the first is 1.
        place: usize,
        /// Without colon.
        name: String,
        /// As in `AddField`; empty to delete the field.
        value: String,
    },
    /// Keep the message from its recipients, and why.
    Quarantine(String),
    /// Change the sender or the recipients.
    Envelope(EnvelopeChange),
}

/// A change of the envelope. Addresses are as the filter wrote them, without angle brackets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EnvelopeChange {
    /// Add a recipient, with the value of its parameter NOTIFY.
    AddRecipient(String, Option<Notify>),
    /// Remove a recipient, and all that it expands to.
    RemoveRecipient(String),
    /// Replace the sender; empty for the null sender.
    Sender(String),
}

/// What one packet says.
pub(super) enum Said {
    Answer(Answer),
    Change(Change),
}

pub(super) fn parse(letter: u8, data: &[u8]) -> Result<Said, Broken> {
    let answer = match letter {
        b'c' => Answer::Continue,
        b's' => Answer::Skip,
        b'a' => Answer::Accept,
        b'd' => Answer::Discard,
        b'r' => Answer::Refuse(rejected()),
        b't' => Answer::Refuse(later()),
        b'y' => Answer::Refuse(reply(data)),
        b'4' => Answer::Refuse(Reply::new(421, EnhancedCode::new(4, 7, 0), "Connection closed by a content filter")),
        b'p' => Answer::Progress,
        b'h' => return field(data).map(|(name, value)| Said::Change(Change::AddField { name, value })),
        b'i' | b'm' => {
            let (place, data) = data.split_first_chunk().ok_or(Broken("header field without an index"))?;
            let ((name, value), place) = (field(data)?, u32::from_be_bytes(*place));
            // Where a new field goes does not matter: all go to the top.
            return Ok(Said::Change(match letter {
                b'i' => Change::AddField { name, value },
                _ => Change::ChangeField { place: usize::try_from(place).unwrap_or(usize::MAX), name, value },
            }));
        }
        b'q' => return Ok(Said::Change(Change::Quarantine(text(data)))),
        b'b' => Answer::Body(data.to_vec()),
        b'+' | b'2' | b'-' | b'e' => return envelope(letter, data).map(|it| Said::Change(Change::Envelope(it))),
        _ => return Err(Broken("unknown response code")),
    };
    Ok(Said::Answer(answer))
}

/// An address, and perhaps ESMTP parameters behind a NUL.
fn envelope(letter: u8, data: &[u8]) -> Result<EnvelopeChange, Broken> {
    if data.len() > PATH_BYTES_MAX {
        return Err(Broken("address too long"));
    }
    let mut parts = data.split(|byte| *byte == 0).map(text);
    let (path, parameters) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    let path = path.trim();
    let address = path.strip_prefix('<').and_then(|inner| inner.strip_suffix('>')).unwrap_or(path).to_owned();

    let parameters = parameters.to_ascii_uppercase();
    let notify = parameters.split_ascii_whitespace().find_map(|it| Notify::parse(it.strip_prefix("NOTIFY=")?));
    Ok(match letter {
        b'-' => EnvelopeChange::RemoveRecipient(address),
        b'e' => EnvelopeChange::Sender(address),
        _ => EnvelopeChange::AddRecipient(address, notify),
    })
}

fn rejected() -> Reply {
    Reply::forbidden("Rejected by a content filter")
}

fn later() -> Reply {
    Reply::new(451, EnhancedCode::new(4, 7, 1), "Temporarily rejected by a content filter, try again later")
}

/// A reply of the filter's own; one that is neither 4xx nor 5xx refuses all the same.
fn reply(data: &[u8]) -> Reply {
    let (mut code, mut enhanced, mut lines) = (0, None, Vec::new());
    // Sendmail uses the text as a format string, so filters double each percent sign.
    for line in text(data).replace("%%", "%").lines() {
        let (digits, rest) = line.split_at_checked(3).unwrap_or((line, ""));
        code = digits.parse().unwrap_or(0);
        let rest = rest.strip_prefix(['-', ' ']).unwrap_or(rest);
        let (first, words) = rest.split_once(' ').unwrap_or((rest, ""));
        let own = EnhancedCode::parse(first);
        enhanced = enhanced.or(own);
        lines.push(if own.is_some() { words.to_owned() } else { rest.to_owned() });
    }
    let usual = match code {
        400..=499 => later(),
        500..=599 => rejected(),
        _ => return rejected(),
    };
    let enhanced = enhanced.filter(|enhanced| u16::from(enhanced.class) == code / 100).or(usual.enhanced());
    match enhanced {
        Some(enhanced) => Reply::new(code, enhanced, lines.join("\n")),
        None => usual,
    }
}

fn field(data: &[u8]) -> Result<(String, String), Broken> {
    let mut parts = data.split(|byte| *byte == 0);
    let (Some(name), Some(value)) = (parts.next(), parts.next()) else { return Err(Broken("incomplete header field")) };
    let (name, value) = (text(name), text(value));
    let is_name = !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_graphic() && byte != b':');
    if !is_name || name.len() + value.len() > VALUE_BYTES_MAX {
        return Err(Broken("invalid header field"));
    }
    Ok((name, folded(&value)))
}

/// Lines of a value end in CRLF and go on behind white space; without content they are left out (RFC 5322 section 2.2.3).
fn folded(value: &str) -> String {
    let mut folded = String::with_capacity(value.len());
    for line in value.split(['\r', '\n']).filter(|line| !line.trim().is_empty()) {
        if !folded.is_empty() {
            folded.push_str("\r\n");
            if !line.starts_with([' ', '\t']) {
                folded.push('\t');
            }
        }
        folded.extend(line.trim_end().chars().filter(|character| !character.is_control() || *character == '\t'));
    }
    folded.trim_start().to_owned()
}

/// Up to the NUL at its end.
fn text(data: &[u8]) -> String {
    let end = data.iter().position(|byte| *byte == 0).unwrap_or(data.len());
    String::from_utf8_lossy(data.get(..end).unwrap_or_default()).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(data: &str) -> String {
        match parse(b'y', format!("{data}\0").as_bytes()) {
            Ok(Said::Answer(Answer::Refuse(reply))) => reply.to_string(),
            _ => unreachable!("a reply refuses"),
        }
    }

    #[test]
    fn replies_keep_their_codes_and_always_refuse() {
        assert_eq!(refused("550 5.7.1 Spam"), "550 5.7.1 Spam");
        assert_eq!(refused("451 Greylisted"), "451 4.7.1 Greylisted");
        assert_eq!(refused("554-5.7.1 One\r\n554 5.7.1 Two"), "554 5.7.1 One Two");
        assert_eq!(refused("550 5.7.1 99%% spam, 1% ham"), "550 5.7.1 99% spam, 1% ham");
        assert_eq!(refused("550 4.0.0 Odd"), "550 5.7.1 Odd");
        for odd in ["250 2.0.0 Ok", "", "xyz", "5", "99999 x", "\u{20ac}\u{20ac}"] {
            assert_eq!(refused(odd), "550 5.7.1 Rejected by a content filter", "{odd}");
        }
    }

    #[test]
    fn addresses_come_with_or_without_brackets_and_parameters() {
        use EnvelopeChange::*;
        assert_eq!(envelope(b'+', b"a@x\0"), Ok(AddRecipient("a@x".into(), None)));
        let silent = AddRecipient("a@x".into(), Some(Notify::NEVER));
        assert_eq!(envelope(b'2', b"<a@x>\0ORCPT=rfc822;b@x notify=never\0"), Ok(silent));
        assert_eq!(envelope(b'-', b"<a@x>\0"), Ok(RemoveRecipient("a@x".into())));
        assert_eq!(envelope(b'e', b"<>\0SIZE=1\0"), Ok(Sender(String::new())));
        assert!(envelope(b'+', &[b'a'; PATH_BYTES_MAX + 1]).is_err());
    }

    #[test]
    fn a_value_cannot_begin_another_field() {
        let field = |value: &str| match parse(b'h', format!("X-Spam\0{value}\0").as_bytes()) {
            Ok(Said::Change(Change::AddField { value, .. })) => value,
            _ => unreachable!("a field"),
        };
        assert_eq!(field("Yes"), "Yes");
        assert_eq!(field("a\n\tb\r\nSubject: x\r\n\r\nbody"), "a\r\n\tb\r\n\tSubject: x\r\n\tbody");
        for bad in ["\0x\0", "a b\0x\0", "a:\0x\0", "X", "X\r\nY\0x\0"] {
            assert!(parse(b'h', bad.as_bytes()).is_err(), "{bad:?}");
        }
    }
}
