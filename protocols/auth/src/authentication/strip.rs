//! Takes away Authentication-Results fields that claim to be ours (RFC 8601 section 5) from a message that streams past. All other octets
//! pass as they came; at most one field is held back.

use crate::limits::authentication::RESULTS_FIELD_BYTES_MAX;
use memchr::memchr;

const NAME: &[u8] = b"authentication-results";

/// The filter.
#[derive(Clone, Debug)]
pub struct Stripper {
    /// Names that are ours, in lower case.
    names: Vec<String>,
    /// The line under way, or the whole field while it may be one of ours.
    held: Vec<u8>,
    state: State,
    removed: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// At the start of a line, or in a name that may be the one.
    Name,
    /// In another field or line: everything passes to the end of the line.
    Other,
    /// In a field with that name.
    Field,
    /// In one that is too long to look at.
    TooLong,
    /// Behind the header section.
    Body,
}

impl Stripper {
    /// `names` are the hosts whose results are ours.
    pub fn new(names: impl IntoIterator<Item = String>) -> Stripper {
        let names = names.into_iter().map(|name| name.to_lowercase()).collect();
        Stripper { names, held: Vec::new(), state: State::Name, removed: 0 }
    }

    /// How many fields were taken away.
    pub fn removed(&self) -> usize {
        self.removed
    }

    /// Whether the header section has ended.
    pub fn is_in_body(&self) -> bool {
        self.state == State::Body
    }

    /// Takes the next octets, and appends those that pass.
    pub fn push(&mut self, octets: &[u8], passed: &mut Vec<u8>) {
        let mut rest = octets;
        while !rest.is_empty() {
            if self.state == State::Body {
                passed.extend_from_slice(rest);
                return;
            }
            let end = memchr(b'\n', rest).map_or(rest.len(), |at| at + 1);
            let (piece, behind) = rest.split_at(end);
            rest = behind;
            self.piece(piece, passed);
        }
    }

    /// The header section ends here: nothing is held back any more.
    pub fn end_header(&mut self, passed: &mut Vec<u8>) {
        self.finish(passed);
        self.state = State::Body;
    }

    /// The message ends here.
    pub fn finish(&mut self, passed: &mut Vec<u8>) {
        self.end_field(passed);
        passed.append(&mut self.held);
    }

    /// A line or a part of one. In the states `Field` and `TooLong` a new line decides whether the field goes on.
    fn piece(&mut self, piece: &[u8], passed: &mut Vec<u8>) {
        let at_line_start = matches!(self.state, State::Field | State::TooLong) && self.held.ends_with(b"\n");
        if at_line_start && !matches!(piece.first(), Some(b' ' | b'\t')) {
            self.end_field(passed);
            self.state = State::Name;
        }
        match self.state {
            State::Other => {
                passed.extend_from_slice(piece);
                if piece.ends_with(b"\n") {
                    self.state = State::Name;
                }
            }
            State::TooLong => {
                // Only the end of the line matters.
                self.held = piece.last().copied().into_iter().collect();
            }
            State::Field => self.hold(piece),
            State::Name => {
                self.held.extend_from_slice(piece);
                self.decide(passed);
            }
            State::Body => passed.extend_from_slice(piece),
        }
    }

    /// What the line under way is, as soon as its beginning shows it.
    fn decide(&mut self, passed: &mut Vec<u8>) {
        let ends = self.held.ends_with(b"\n");
        if matches!(self.held.as_slice(), b"\r\n" | b"\n") {
            self.state = State::Body;
        } else if let Some(colon) = memchr(b':', &self.held) {
            let name = self.held.get(..colon).unwrap_or_default().trim_ascii_end();
            self.state = if name.eq_ignore_ascii_case(NAME) { State::Field } else { State::Other };
        } else if !ends && self.may_be_name() {
            return;
        } else {
            self.state = State::Other;
        }
        if self.state == State::Field {
            let field = std::mem::take(&mut self.held);
            self.hold(&field);
            return;
        }
        passed.append(&mut self.held);
        if ends && self.state == State::Other {
            self.state = State::Name;
        }
    }

    /// Whether the line begins as the name does, perhaps with white space behind it, or is a lone CR.
    fn may_be_name(&self) -> bool {
        let (start, behind) = self.held.split_at(self.held.len().min(NAME.len()));
        let is_start = NAME.get(..start.len()).is_some_and(|name| name.eq_ignore_ascii_case(start));
        let is_space = behind.len() < 100 && behind.iter().all(|octet| matches!(octet, b' ' | b'\t'));
        self.held == b"\r" || is_start && is_space
    }

    fn hold(&mut self, piece: &[u8]) {
        self.held.extend_from_slice(piece);
        if self.held.len() > RESULTS_FIELD_BYTES_MAX {
            self.state = State::TooLong;
            self.held = self.held.last().copied().into_iter().collect();
        }
    }

    fn end_field(&mut self, passed: &mut Vec<u8>) {
        let is_ours = match self.state {
            State::TooLong => true,
            State::Field => self.names.contains(&server(&self.held)),
            _ => return,
        };
        if is_ours {
            self.removed += 1;
            self.held.clear();
        } else {
            passed.append(&mut self.held);
        }
    }
}

/// The `authserv-id` of a field in lower case: the first word that is not a comment.
fn server(field: &[u8]) -> String {
    let text = String::from_utf8_lossy(field).to_lowercase();
    let parts = unquoted(text.split_once(':').map_or("", |(_, value)| value));
    let name = parts.first().and_then(|part| part.split_ascii_whitespace().next()).unwrap_or_default();
    name.trim_end_matches('.').to_owned()
}

/// The parts of a value between its `;`, without comments and quotation marks. White space and `;` within quotation marks become `?`.
pub(super) fn unquoted(value: &str) -> Vec<String> {
    let (mut depth, mut quoted, mut parts) = (0_usize, false, vec![String::new()]);
    let mut characters = value.chars();
    while let Some(character) = characters.next() {
        let text = match character {
            '\\' => characters.next().filter(|_| depth == 0).map(|character| (character, true)),
            '"' if depth == 0 => {
                quoted = !quoted;
                None
            }
            '(' if !quoted => {
                depth += 1;
                None
            }
            ')' if !quoted => {
                depth = depth.saturating_sub(1);
                // RFC 5322 section 3.2.2: a comment separates words as white space does.
                Some((' ', false))
            }
            _ if depth > 0 => None,
            ';' if !quoted => {
                parts.push(String::new());
                None
            }
            '\r' | '\n' => None,
            character => Some((character, quoted)),
        };
        let Some((character, is_quoted)) = text else { continue };
        let is_separator = is_quoted && (character == ';' || character.is_ascii_whitespace());
        parts.last_mut().into_iter().for_each(|part| part.push(if is_separator { '?' } else { character }));
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn strip(message: &[u8], size: usize) -> (String, usize) {
        let mut stripper = Stripper::new(["MX.example.org".to_owned()]);
        let mut passed = Vec::new();
        message.chunks(size).for_each(|piece| stripper.push(piece, &mut passed));
        stripper.finish(&mut passed);
        (String::from_utf8_lossy(&passed).into_owned(), stripper.removed())
    }

    #[test]
    fn only_forged_fields_go() {
        let forged = [
            "Authentication-Results: mx.example.org; spf=pass\r\n",
            "AUTHENTICATION-RESULTS : (c) Mx.Example.Org 1;\r\n\tspf=pass\r\n smtp.mailfrom=x\r\n",
            "authentication-results:\r\n \"mx.example.org\"; none\r\n",
        ];
        let kept = "Received: a\r\n b\r\nAuthentication-Results: other.example; spf=fail\r\nAuthentication: x\r\n";
        let body = "\r\nAuthentication-Results: mx.example.org; spf=pass\r\n";
        for size in [1, 5, 1000] {
            for one in forged {
                let message = format!("{one}{kept}{one}{body}");
                assert_eq!(strip(message.as_bytes(), size), (format!("{kept}{body}"), 2), "{one}");
            }
            let long = format!("{kept}Authentication-Results: x;\r\n{}{body}", " y=z\r\n".repeat(5000));
            assert_eq!(strip(long.as_bytes(), size), (format!("{kept}{body}"), 1));
        }
        assert_eq!(strip(b"Authentication-Results: mx.example.org", 3), (String::new(), 1));
        assert_eq!(strip(b"Authentication-Res", 3), ("Authentication-Res".into(), 0));
    }

    proptest! {
        #[test]
        fn other_messages_pass_whole(
            lines in prop::collection::vec("(Authentication-Results|A|Authent|)?( )?(:)?[ a:]{0,4}(\r\n|\n|\r)", 0..12),
            size in 1..9_usize,
        ) {
            let message = lines.concat();
            prop_assert_eq!(strip(message.as_bytes(), size), (message, 0));
        }
    }
}
