//! Responses and the strings in them (RFC 5804 section 4).

/// Longest quoted string in bytes.
const QUOTED_BYTES_MAX: usize = 1024;

/// Appends a string: quoted when it can be.
///
/// ```text
/// quoted      = DQUOTE *1024QUOTED-CHAR DQUOTE
/// literal-s2c = "{" number "}" CRLF *OCTET
/// ```
pub(super) fn string(bytes: &[u8], output: &mut Vec<u8>) {
    let is_quotable = |byte: &u8| !matches!(byte, b'\r' | b'\n' | 0);
    if bytes.len() > QUOTED_BYTES_MAX / 2 || !bytes.iter().all(is_quotable) || std::str::from_utf8(bytes).is_err() {
        output.extend_from_slice(format!("{{{}}}\r\n", bytes.len()).as_bytes());
        output.extend_from_slice(bytes);
        return;
    }
    output.push(b'"');
    for byte in bytes {
        if matches!(byte, b'"' | b'\\') {
            output.push(b'\\');
        }
        output.push(*byte);
    }
    output.push(b'"');
}

/// Appends the last line of a response: `OK`, `NO` or `BYE`, a response code (section 1.3) or none, and a text for people or none.
pub(super) fn finish(result: &str, code: &str, text: &str, output: &mut Vec<u8>) {
    output.extend_from_slice(result.as_bytes());
    if !code.is_empty() {
        output.extend_from_slice(format!(" ({code})").as_bytes());
    }
    if !text.is_empty() {
        output.push(b' ');
        string(text.as_bytes(), output);
    }
    output.extend_from_slice(b"\r\n");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_are_quoted_or_literal() {
        let written = |text: &str| {
            let mut output = Vec::new();
            string(text.as_bytes(), &mut output);
            String::from_utf8(output).unwrap()
        };
        assert_eq!(written(r#"a "b" \c"#), r#""a \"b\" \\c""#);
        assert_eq!(written("a\r\nb"), "{4}\r\na\r\nb");
        assert_eq!(written(&"\"".repeat(512)).len(), 2 + QUOTED_BYTES_MAX);
        assert!(written(&"a".repeat(513)).starts_with("{513}\r\n"));
    }
}
