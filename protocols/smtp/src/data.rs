//! Message data on its way in: undoes the dot-stuffing of DATA and finds its end, a whole buffer at a time.
//! It keeps no bytes: what it cannot decide yet stays in the caller's buffer. Line ends pass unchanged.

use memchr::memchr;

/// Decoder of the octets between 354 and CRLF.CRLF.
#[derive(Debug)]
pub(super) struct DotDecoder {
    after: After,
}

/// What precedes the next byte.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum After {
    CrLf,
    BareLf,
    Cr,
    Text,
}

/// What one call to [`DotDecoder::decode`] did.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Progress {
    /// Bytes of input that are done with; the rest has to be presented again with more behind it.
    pub(super) consumed: usize,
    /// Whether the final dot was among them.
    pub(super) ended: bool,
}

impl DotDecoder {
    pub(super) fn new() -> DotDecoder {
        // RFC 5321 section 4.1.1.4: the CRLF of the DATA command counts as the one before the first line.
        DotDecoder { after: After::CrLf }
    }

    /// Appends the decoded bytes of `input` to `output`. Leaves at most two bytes unconsumed unless the end is found.
    /// Only CR LF "." CR LF ends the data; anything near it is text of the message (SMTP smuggling).
    pub(super) fn decode(&mut self, input: &[u8], output: &mut Vec<u8>) -> Progress {
        let mut rest = input;
        loop {
            match (self.after, rest) {
                (After::CrLf, [b'.', b'\r', b'\n', next @ ..]) => {
                    return Progress { consumed: input.len() - next.len(), ended: true };
                }
                (_, []) | (After::CrLf, [b'.'] | [b'.', b'\r']) | (After::BareLf, [b'.']) => {
                    return Progress { consumed: input.len() - rest.len(), ended: false };
                }
                // RFC 5321 section 4.5.2: a leading dot is dropped. After a bare LF, Python's smtplib doubles dots and
                // curl does not, so a single dot there is text.
                (After::CrLf, [b'.', ..]) | (After::BareLf, [b'.', b'.', ..]) => {
                    rest = rest.split_at(1).1;
                    self.after = After::Text;
                }
                _ => {
                    let (line, next) = rest.split_at(memchr(b'\n', rest).map_or(rest.len(), |end| end + 1));
                    output.extend_from_slice(line);
                    self.after = match (self.after, line) {
                        (_, [.., b'\r', b'\n']) | (After::Cr, [b'\n']) => After::CrLf,
                        (_, [.., b'\n']) => After::BareLf,
                        (_, [.., b'\r']) => After::Cr,
                        _ => After::Text,
                    };
                    rest = next;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// Feeds `input` in pieces of `size` bytes; returns the message, whether it ended, and what is left.
    fn run(input: &[u8], size: usize) -> (Vec<u8>, bool, Vec<u8>) {
        let (mut decoder, mut output, mut buffer) = (DotDecoder::new(), Vec::new(), Vec::new());
        let mut pieces = input.chunks(size);
        while let Some(piece) = pieces.next() {
            buffer.extend_from_slice(piece);
            let progress = decoder.decode(&buffer, &mut output);
            buffer.drain(..progress.consumed);
            if progress.ended {
                buffer.extend(pieces.flatten());
                return (output, true, buffer);
            }
            assert!(buffer.len() <= 2);
        }
        (output, false, buffer)
    }

    #[test]
    fn dots_are_unstuffed_and_the_end_is_found() {
        let (message, ended, left) = run(b"a\r\n..b\r\n.c\r\n.\r\nQUIT\r\n", 100);
        assert_eq!(message, b"a\r\n.b\r\nc\r\n");
        assert!(ended);
        assert_eq!(left, b"QUIT\r\n");
        assert_eq!(run(b".\r\n", 1).0, b"");
    }

    #[test]
    fn dots_after_a_bare_lf_arrive_from_smtplib_and_from_curl() {
        assert_eq!(run(b"a\n..b\n..\n...c\n", 100).0, b"a\n.b\n.\n..c\n");
        assert_eq!(run(b"a\n.b\n.\n", 100).0, b"a\n.b\n.\n");
    }

    #[test]
    fn nothing_but_crlf_dot_crlf_ends_the_data() {
        for near in [
            &b"a\n.\n"[..],
            b"a\n.\r\n",
            b"a\r.\r",
            b"a\r.\r\n",
            b"a\r\n.\n",
            b"a\r\n.\r",
            b"a\r\n.\r\r\n",
            b"a\r\n.\rb\r\n",
            b"a\r\r\n.\n",
            b"a\n\r.\r\n",
            b"\n.\r\n",
        ] {
            for size in 1..8 {
                assert!(!run(&[near, b"b\r\n"].concat(), size).1, "{near:?}");
            }
        }
    }

    fn pieces() -> impl Strategy<Value = Vec<u8>> {
        let piece = prop::sample::select(vec![&b"\r\n"[..], b".", b"\r", b"\n", b"a", b"\r\n.\r\n"]);
        prop::collection::vec(piece, 0..30).prop_map(|pieces| pieces.concat())
    }

    proptest! {
        #[test]
        fn pieces_of_any_size_give_the_same(input in pieces(), size in 1..9_usize) {
            prop_assert_eq!(run(&input, size), run(&input, usize::MAX));
        }

        #[test]
        fn the_data_ends_at_the_first_crlf_dot_crlf(input in pieces(), size in 1..9_usize) {
            let end = memchr::memmem::find(&[&b"\r\n"[..], &input[..]].concat(), b"\r\n.\r\n");
            let (_, ended, left) = run(&input, size);
            prop_assert_eq!(ended.then_some(input.len() - left.len()), end.map(|end| end + 3));
        }
    }
}
