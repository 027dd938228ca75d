//! quirk_missing_comma: Postfix begins a new address wherever a word follows a word or a `>`. Only the words before
//! `<…>`, or before the colon of a group, are a name. This adds those commas for the parser of RFC 5322.

use std::ops::Range;

const OPERATORS: &[u8] = b"<>@,;:.";

#[derive(Clone, Copy, PartialEq)]
enum Token {
    /// An atom, a quoted string, a domain literal or an encoded word.
    Word,
    /// White space or a comment.
    Gap,
    Operator(u8),
}

/// What has been read since the last separator.
#[derive(Default)]
struct Item {
    start: usize,
    /// The commas that it needs, unless it turns out to be a name.
    breaks: Vec<Range<usize>>,
    /// Whether an `@` has followed a word. That of a source route does not.
    has_domain: bool,
    is_in_brackets: bool,
    is_closed: bool,
}

impl Item {
    /// Begins the next item, and returns the commas of this one.
    fn restart(&mut self, start: usize) -> Vec<Range<usize>> {
        std::mem::replace(self, Item { start, ..Item::default() }).breaks
    }
}

/// Also drops the names before `<`, since the parser would take an address among them for the recipient.
pub fn with_commas(value: &[u8]) -> Vec<u8> {
    let (mut repaired, mut rest) = (Vec::<u8>::with_capacity(value.len()), 0_usize);
    for range in commas(value) {
        repaired.extend_from_slice(value.get(rest..range.start).unwrap_or_default());
        repaired.push(b',');
        rest = range.end;
    }
    repaired.extend_from_slice(value.get(rest..).unwrap_or_default());
    repaired
}

/// The names that [`with_commas`] drops, if they have an `@` outside quotes and comments.
pub fn names_with_at(value: &[u8]) -> Vec<&[u8]> {
    let names = commas(value).into_iter().filter_map(|range| value.get(range));
    names.filter(|name| tokens(name).iter().any(|(_, token)| *token == Token::Operator(b'@'))).collect()
}

/// The ranges that a comma replaces, ascending. Most are empty.
fn commas(value: &[u8]) -> Vec<Range<usize>> {
    let last_bracket = value.iter().rposition(|byte| *byte == b'>');
    let (mut commas, mut item) = (Vec::<Range<usize>>::new(), Item::default());
    let (mut follows_word, mut follows_gap) = (false, false);
    for (at, token) in tokens(value) {
        let opens = token == Token::Operator(b'<');
        let is_next_word = token == Token::Word && follows_word && follows_gap;
        let ends_brackets = item.is_in_brackets && item.has_domain && (opens || is_next_word);
        let is_unclosed = opens && item.has_domain && last_bracket.is_none_or(|last| last < at);
        if ends_brackets || is_unclosed || item.is_closed && (opens || token == Token::Word) {
            commas.extend(item.restart(at));
            commas.push(at..at);
        } else if is_next_word && !item.is_in_brackets {
            item.breaks.push(at..at);
        }
        match token {
            Token::Operator(b'<') => {
                commas.push(item.start..at);
                item = Item { start: at, is_in_brackets: true, ..Item::default() };
            }
            Token::Operator(b'>') => (item.is_in_brackets, item.is_closed) = (false, true),
            Token::Operator(b'@') => item.has_domain |= follows_word,
            Token::Operator(b',' | b':') if item.is_in_brackets && !item.has_domain => {}
            Token::Operator(b':') if !item.has_domain => drop(item.restart(at + 1)),
            Token::Operator(b',' | b';' | b':') => commas.extend(item.restart(at + 1)),
            _ => {}
        }
        follows_gap = token == Token::Gap;
        follows_word = token == Token::Word || follows_word && follows_gap;
    }
    commas.extend(item.breaks);
    commas
}

/// With their offsets.
fn tokens(value: &[u8]) -> Vec<(usize, Token)> {
    let (mut tokens, mut at, mut unclosed) = (Vec::new(), 0_usize, Vec::<u8>::new());
    while let Some(rest @ [first, ..]) = value.get(at..) {
        let ends_atom = |byte: &u8| byte.is_ascii_whitespace() || OPERATORS.contains(byte) || b"(\"[".contains(byte);
        let atom = || rest.iter().skip(1).take_while(|byte| !ends_atom(byte)).count() + 1;
        let (token, length) = match *first {
            byte if byte.is_ascii_whitespace() => (Token::Gap, 1),
            byte if OPERATORS.contains(&byte) => (Token::Operator(byte), 1),
            byte @ (b'(' | b'"' | b'[') if !unclosed.contains(&byte) => match enclosed(rest) {
                Some(length) => (if byte == b'(' { Token::Gap } else { Token::Word }, length),
                None => {
                    // It is plain text from here on, as for the parser.
                    unclosed.push(byte);
                    continue;
                }
            },
            _ => (Token::Word, encoded_word(rest).unwrap_or_else(atom)),
        };
        tokens.push((at, token));
        at += length;
    }
    tokens
}

/// The length of the comment, quoted string or domain literal at the start.
fn enclosed(text: &[u8]) -> Option<usize> {
    let (mut bytes, mut depth) = (text.iter().copied().enumerate(), 1_usize);
    let (_, open) = bytes.next()?;
    while let Some((at, byte)) = bytes.next() {
        match (open, byte) {
            (_, b'\\') => {
                bytes.next();
            }
            (b'(', b'(') => depth += 1,
            (b'(', b')') | (b'"', b'"') | (b'[', b']') => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return Some(at + 1);
        }
    }
    None
}

/// The length of `=?CHARSET?ENCODING?TEXT?=` at the start. Some programs leave commas in its text.
fn encoded_word(text: &[u8]) -> Option<usize> {
    let mut parts = text.strip_prefix(b"=?")?.splitn(4, |byte| *byte == b'?');
    let length = parts.by_ref().take(3).map(|part| part.len() + 1).sum::<usize>() + 3;
    let is_one_word = !text.get(..length)?.iter().any(u8::is_ascii_whitespace);
    (parts.next()?.starts_with(b"=") && is_one_word).then_some(length)
}
