//! What responses of an IMAP server are made of (RFC 9051 section 4). Lenient: whatever a server sends becomes some value.

use node_server::limits::IMPORT_NESTING_MAX;

/// A part of a response.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// An atom, a string or a literal.
    Text(Vec<u8>),
    /// Values in parentheses.
    List(Vec<Value>),
}

impl Value {
    /// As text; invalid UTF-8 is replaced. A list has none.
    pub fn text(&self) -> String {
        match self {
            Value::Text(text) => String::from_utf8_lossy(text).into_owned(),
            Value::List(_) => String::new(),
        }
    }

    /// Its values; a text has none.
    pub fn list(&self) -> &[Value] {
        match self {
            Value::Text(_) => &[],
            Value::List(values) => values,
        }
    }

    /// As a number.
    pub fn number<T: std::str::FromStr>(&self) -> Option<T> {
        self.text().parse().ok()
    }
}

/// The values of a response, with its literals in place.
pub fn parse(response: &[u8]) -> Vec<Value> {
    let mut rest = response;
    values(&mut rest, 0)
}

fn values(rest: &mut &[u8], depth: usize) -> Vec<Value> {
    let mut all = Vec::new();
    while let Some((first, after)) = rest.split_first() {
        match first {
            b' ' | b'\r' | b'\n' => *rest = after,
            b')' => {
                *rest = after;
                if depth > 0 {
                    break;
                }
            }
            b'(' if depth < IMPORT_NESTING_MAX => {
                *rest = after;
                all.push(Value::List(values(rest, depth + 1)));
            }
            b'(' => *rest = after,
            b'"' => all.push(Value::Text(quoted(rest))),
            b'{' => all.push(Value::Text(literal(rest))),
            _ => all.push(Value::Text(atom(rest))),
        }
    }
    all
}

fn quoted(rest: &mut &[u8]) -> Vec<u8> {
    let (mut text, mut is_escaped, mut length) = (Vec::new(), false, 1);
    for byte in rest.iter().skip(1) {
        length += 1;
        match byte {
            b'\\' if !is_escaped => is_escaped = true,
            b'"' if !is_escaped => break,
            byte => {
                text.push(*byte);
                is_escaped = false;
            }
        }
    }
    *rest = rest.get(length..).unwrap_or_default();
    text
}

fn literal(rest: &mut &[u8]) -> Vec<u8> {
    let end = rest.iter().position(|byte| *byte == b'\n').map_or(rest.len(), |end| end + 1);
    let (head, after) = rest.split_at(end);
    let length = literal_length(head).and_then(|length| usize::try_from(length).ok()).unwrap_or(0).min(after.len());
    let (text, after) = after.split_at(length);
    *rest = after;
    text.to_vec()
}

/// Up to a space or parenthesis; those in brackets belong to it, as in `BODY[HEADER.FIELDS (To)]`.
fn atom(rest: &mut &[u8]) -> Vec<u8> {
    let mut depth = 0_usize;
    let ends = |byte: &u8| {
        match byte {
            b'[' => depth += 1,
            b']' => depth = depth.saturating_sub(1),
            _ => {}
        }
        matches!(byte, b'\r' | b'\n') || depth == 0 && matches!(byte, b' ' | b'(' | b')')
    };
    let end = rest.iter().position(ends).unwrap_or(rest.len());
    let (text, after) = rest.split_at(end);
    *rest = after;
    text.to_vec()
}

/// The length in a `{n}` at the end of a line.
pub fn literal_length(line: &[u8]) -> Option<u64> {
    let line = line.strip_suffix(b"\n").unwrap_or(line);
    let digits = line.strip_suffix(b"\r").unwrap_or(line).strip_suffix(b"}")?;
    let open = digits.iter().rposition(|byte| *byte == b'{')?;
    std::str::from_utf8(digits.get(open + 1..)?).ok()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(response: &str) -> String {
        fn show(values: &[Value]) -> String {
            let one = |value: &Value| match value {
                Value::Text(_) => value.text(),
                Value::List(values) => format!("({})", show(values)),
            };
            values.iter().map(one).collect::<Vec<_>>().join("|")
        }
        show(&parse(response.as_bytes()))
    }

    #[test]
    fn responses_are_taken_apart() {
        for (response, expected) in [
            (r#"* LIST (\HasNoChildren \Sent) "/" "a \"b\" c""#, r#"*|LIST|(\HasNoChildren|\Sent)|/|a "b" c"#),
            ("* LIST () NIL {5}\r\na (b)\r\n", "*|LIST|()|NIL|a (b)"),
            (
                "* 1 FETCH (UID 5 BODY[HEADER.FIELDS (TO)] \"\" FLAGS ())",
                "*|1|FETCH|(UID|5|BODY[HEADER.FIELDS (TO)]||FLAGS|())",
            ),
            ("* OK [UIDVALIDITY 7] ok) \"open", "*|OK|[UIDVALIDITY 7]|ok|open"),
            ("{99}\r\nab", "ab"),
        ] {
            assert_eq!(shown(response), expected);
        }
        assert!(parse(&b"(".repeat(100_000)).len() == 1);
        assert_eq!(
            (literal_length(b"x {12}\r\n"), literal_length(b"x {12+}"), literal_length(b"}")),
            (Some(12), None, None)
        );
    }
}
