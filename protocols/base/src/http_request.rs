//! Recognises clients that speak something else than mail: browsers that were led to a mail port. Pure.

/// The methods of RFC 9110 section 9, PATCH (RFC 5789) and the preface of HTTP/2 (RFC 9113 section 3.4). No mail protocol has a
/// command of such a name.
const METHODS: [&[u8]; 10] =
    [b"GET", b"HEAD", b"POST", b"PUT", b"DELETE", b"CONNECT", b"OPTIONS", b"TRACE", b"PATCH", b"PRI"];

/// Whether the first word is an HTTP method in the case browsers send, with a space behind it.
pub fn begins_with_http_method(line: &[u8]) -> bool {
    let word = memchr::memchr(b' ', line).and_then(|end| line.get(..end));
    word.is_some_and(|word| METHODS.contains(&word))
}

/// Whether a line is an HTTP request line (RFC 9112 section 3). Stricter than [`begins_with_http_method`], since a method
/// may be an IMAP tag: a target with a slash or a version must follow.
pub fn is_http_request(line: &[u8]) -> bool {
    let mut words = line.split(|byte| *byte == b' ').skip(1);
    let target = words.next().unwrap_or_default();
    let has_version = words.any(|word| word.starts_with(b"HTTP/"));
    begins_with_http_method(line) && (has_version || target.starts_with(b"/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_told_from_mail_commands() {
        for line in [
            "GET / HTTP/1.1",
            "GET /",
            "POST http://mail.example:143/ HTTP/1.1",
            "CONNECT mail.example:443 HTTP/1.1",
            "OPTIONS * HTTP/1.1",
            "PRI * HTTP/2.0",
        ] {
            assert!(is_http_request(line.as_bytes()), "{line}");
            assert!(begins_with_http_method(line.as_bytes()), "{line}");
        }
        for line in ["GET NOOP", "PUT LOGIN a b", "a1 CAPABILITY", "GET", "GETS / HTTP/1.1", "get / x", ""] {
            assert!(!is_http_request(line.as_bytes()), "{line}");
        }
        for line in ["EHLO x", "NOOP GET / HTTP/1.1", "PUTTY /", "GET"] {
            assert!(!begins_with_http_method(line.as_bytes()), "{line}");
        }
    }
}
