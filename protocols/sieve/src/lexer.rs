//! Tokens of a script (RFC 5228 section 8.1). Line ends may be CRLF or LF; in strings both become CRLF, so that a script means the
//! same however it was stored.

use super::error::{Position, ScriptError};
use memchr::{memchr, memchr_iter, memchr2, memmem};

/// A token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Token {
    /// A word, in lower case.
    Identifier(String),
    /// A word behind a colon, in lower case, without the colon.
    Tag(String),
    /// A number with its quantifier applied.
    Number(u64),
    /// A quoted or multi-line string with its escapes resolved.
    Text(String),
    /// One of `{}()[],;`.
    Symbol(char),
    /// The end of the script.
    End,
}

/// Reads tokens one after the other.
pub(super) struct Lexer<'s> {
    source: &'s str,
    at: usize,
    line: u32,
    line_start: usize,
}

impl<'s> Lexer<'s> {
    pub(super) fn new(source: &'s str) -> Self {
        Lexer { source, at: 0, line: 1, line_start: 0 }
    }

    /// The next token and where it begins. Columns are counted in octets here.
    pub(super) fn next(&mut self) -> Result<(Position, Token), ScriptError> {
        self.skip_white_space()?;
        let at = self.position();
        let Some(first) = self.rest().chars().next() else { return Ok((at, Token::End)) };
        let token = match first {
            '"' => Token::Text(self.quoted(at)?),
            '0'..='9' => Token::Number(self.number(at)?),
            ':' => {
                self.advance(1);
                match self.word() {
                    "" => return Err(ScriptError::new(at, "a name must follow the colon, as in :contains")),
                    tag => Token::Tag(tag.to_ascii_lowercase()),
                }
            }
            'a'..='z' | 'A'..='Z' | '_' => {
                let word = self.word();
                if word.eq_ignore_ascii_case("text") && self.rest().starts_with(':') {
                    self.advance(1);
                    Token::Text(self.multi_line(at)?)
                } else {
                    Token::Identifier(word.to_ascii_lowercase())
                }
            }
            '{' | '}' | '(' | ')' | '[' | ']' | ',' | ';' => {
                self.advance(1);
                Token::Symbol(first)
            }
            other => {
                let text = format!("unexpected {other:?}; strings must be in double quotes");
                return Err(ScriptError::new(at, text));
            }
        };
        Ok((at, token))
    }

    fn position(&self) -> Position {
        let column = u32::try_from(self.at - self.line_start + 1).unwrap_or(u32::MAX);
        Position { line: self.line, column }
    }

    fn rest(&self) -> &'s str {
        &self.source[self.at..]
    }

    fn advance(&mut self, octets: usize) {
        let passed = &self.source.as_bytes()[self.at..self.at + octets];
        for end in memchr_iter(b'\n', passed) {
            self.line += 1;
            self.line_start = self.at + end + 1;
        }
        self.at += octets;
    }

    /// `white-space = 1*(SP / CRLF / HTAB) / comment`
    fn skip_white_space(&mut self) -> Result<(), ScriptError> {
        loop {
            let rest = self.rest();
            let blank = rest.len() - rest.trim_start_matches([' ', '\t', '\r', '\n']).len();
            self.advance(blank);
            let rest = self.rest();
            if rest.starts_with('#') {
                self.advance(memchr(b'\n', rest.as_bytes()).unwrap_or(rest.len()));
            } else if rest.starts_with("/*") {
                let Some(end) = memmem::find(&rest.as_bytes()[2..], b"*/") else {
                    return Err(ScriptError::new(self.position(), "unterminated comment: missing */"));
                };
                self.advance(end + 4);
            } else {
                return Ok(());
            }
        }
    }

    /// `identifier = (ALPHA / "_") *(ALPHA / DIGIT / "_")`; empty when there is none.
    fn word(&mut self) -> &'s str {
        let rest = self.rest();
        if rest.starts_with(|first: char| first.is_ascii_digit()) {
            return "";
        }
        let length = rest.bytes().take_while(|octet| octet.is_ascii_alphanumeric() || *octet == b'_').count();
        self.advance(length);
        &rest[..length]
    }

    /// `number = 1*DIGIT [ QUANTIFIER ]`
    fn number(&mut self, at: Position) -> Result<u64, ScriptError> {
        let rest = self.rest();
        let length = rest.bytes().take_while(|octet| octet.is_ascii_alphanumeric() || *octet == b'_').count();
        self.advance(length);
        let word = &rest[..length];
        let digits = word.trim_end_matches(|last: char| !last.is_ascii_digit());
        let shift = match word[digits.len()..].to_ascii_uppercase().as_str() {
            "" => 0,
            "K" => 10,
            "M" => 20,
            "G" => 30,
            _ => {
                return Err(ScriptError::new(
                    at,
                    format!("{word} is not a number: only K, M or G may follow the digits"),
                ));
            }
        };
        let number = digits.parse::<u64>().ok().and_then(|number| number.checked_mul(1 << shift));
        number.ok_or_else(|| ScriptError::new(at, format!("{word} is not a number, or is above {}", u64::MAX)))
    }

    /// `quoted-string = DQUOTE quoted-text DQUOTE`
    fn quoted(&mut self, at: Position) -> Result<String, ScriptError> {
        let mut text = String::new();
        let mut rest = &self.rest()[1..];
        while let Some(end) = memchr2(b'"', b'\\', rest.as_bytes()) {
            text.push_str(&rest[..end]);
            let is_end = rest[end..].starts_with('"');
            rest = &rest[end + 1..];
            if is_end {
                self.advance(self.rest().len() - rest.len());
                return Ok(with_crlf(text));
            }
            // RFC 5228 section 2.4.2: an undefined escape is the character itself.
            let mut characters = rest.chars();
            text.extend(characters.next());
            rest = characters.as_str();
        }
        Err(ScriptError::new(at, "unterminated string: missing double quote"))
    }

    /// ```abnf
    /// multi-line          = "text:" *(SP / HTAB) (hash-comment / CRLF)
    ///                       *(multiline-literal / multiline-dotstart) "." CRLF
    /// ```
    fn multi_line(&mut self, at: Position) -> Result<String, ScriptError> {
        let rest = self.rest().trim_start_matches([' ', '\t']);
        let first = &rest[..memchr(b'\n', rest.as_bytes()).unwrap_or(rest.len())];
        if !first.trim_end_matches('\r').is_empty() && !first.starts_with('#') {
            return Err(ScriptError::new(at, "the text must start on the line after text:"));
        }
        let mut text = String::new();
        let mut rest = rest.get(first.len() + 1..).unwrap_or_default();
        while !rest.is_empty() {
            let end = memchr(b'\n', rest.as_bytes()).unwrap_or(rest.len());
            let line = rest[..end].trim_end_matches('\r');
            rest = rest.get(end + 1..).unwrap_or_default();
            if line == "." {
                self.advance(self.rest().len() - rest.len());
                return Ok(text);
            }
            text.push_str(if line.starts_with("..") { &line[1..] } else { line });
            text.push_str("\r\n");
        }
        Err(ScriptError::new(at, "unterminated text: missing a line with a single dot"))
    }
}

fn with_crlf(text: String) -> String {
    if text.contains('\n') { text.replace("\r\n", "\n").replace('\n', "\r\n") } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tokens(source: &str) -> Result<Vec<Token>, String> {
        let (mut lexer, mut tokens) = (Lexer::new(source), Vec::new());
        loop {
            match lexer.next().map_err(|error| error.to_string())? {
                (_, Token::End) => return Ok(tokens),
                (_, token) => tokens.push(token),
            }
        }
    }

    #[test]
    fn words_are_read_without_case_and_numbers_with_their_quantifier() {
        let expected = [
            Token::Identifier("if".into()),
            Token::Tag("over".into()),
            Token::Number(2048),
            Token::Symbol('{'),
            Token::Number(3 << 30),
        ];
        assert_eq!(tokens("IF /* a\n * b */ :Over 2k { # comment\r\n 3G").unwrap(), expected);
    }

    #[test]
    fn strings_have_their_escapes_resolved_and_lines_that_end_in_crlf() {
        let text = |source: &str| match tokens(source).unwrap().as_slice() {
            [Token::Text(text)] => text.clone(),
            other => panic!("{other:?}"),
        };
        assert_eq!(text(r#""a \"b\" \\ \c""#), r#"a "b" \ c"#);
        assert_eq!(text("\"a\nb\r\nc\""), "a\r\nb\r\nc");
        assert_eq!(text("text: # comment\n..a\n.b\n\n.\n"), ".a\r\n.b\r\n\r\n");
        assert_eq!(text("TEXT:\r\na\r\n."), "a\r\n");
        assert_eq!(text("text:\n.\n"), "");
    }

    #[test]
    fn errors_name_their_place() {
        for (source, error) in [
            ("a\n  \"b", "line 2, column 3: unterminated string: missing double quote"),
            ("/* a", "line 1, column 1: unterminated comment: missing */"),
            ("text:\na", "line 1, column 1: unterminated text: missing a line with a single dot"),
            ("text: a\n.\n", "line 1, column 1: the text must start on the line after text:"),
            ("10kb", "line 1, column 1: 10kb is not a number: only K, M or G may follow the digits"),
            ("99999999999G", "line 1, column 1: 99999999999G is not a number, or is above 18446744073709551615"),
            (": is", "line 1, column 1: a name must follow the colon, as in :contains"),
            ("'a'", "line 1, column 1: unexpected '\\''; strings must be in double quotes"),
        ] {
            assert_eq!(tokens(source), Err(error.to_owned()), "{source:?}");
        }
    }
}
