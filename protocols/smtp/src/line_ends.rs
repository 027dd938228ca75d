//! Normalises the line ends of incoming text: LF, with any CRs before it, becomes CRLF, and any other
//! CR becomes a space. What is stored and signed then has the same lines for every reader.

use crate::limits::smtp::HELD_CRS_MAX;
use memchr::memchr2;

/// The state between two pieces of a message. Any cutting gives the same result.
#[derive(Debug, Default)]
pub(super) struct LineEnds {
    held_crs: usize,
}

impl LineEnds {
    /// Appends the normalised bytes to `output`. quirk_line_ends: scripts send Unix text files as they are.
    pub(super) fn push(&mut self, mut bytes: &[u8], output: &mut Vec<u8>) {
        while let Some(first) = bytes.first() {
            let mut length = 1;
            match first {
                b'\n' => self.end_line(output),
                b'\r' if self.held_crs < HELD_CRS_MAX => self.held_crs += 1,
                b'\r' => output.push(b' '),
                _ => {
                    length = memchr2(b'\r', b'\n', bytes).unwrap_or(bytes.len());
                    output.extend(std::iter::repeat_n(b' ', std::mem::take(&mut self.held_crs)));
                    output.extend_from_slice(bytes.split_at(length).0);
                }
            }
            bytes = bytes.split_at(length).1;
        }
    }

    /// The message ends. A CR at its very end, which only BDAT can send, ends the last line.
    pub(super) fn finish(&mut self, output: &mut Vec<u8>) {
        if self.held_crs > 0 {
            self.end_line(output);
        }
    }

    fn end_line(&mut self, output: &mut Vec<u8>) {
        self.held_crs = 0;
        output.extend_from_slice(b"\r\n");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn normalised(text: &str, size: usize) -> String {
        let (mut line_ends, mut output) = (LineEnds::default(), Vec::new());
        text.as_bytes().chunks(size).for_each(|piece| line_ends.push(piece, &mut output));
        line_ends.finish(&mut output);
        String::from_utf8(output).unwrap()
    }

    #[test]
    fn lf_ends_a_line_and_a_stray_cr_becomes_a_space() {
        assert_eq!(normalised("a\nb\r\nc\r\r\n10%\r50%\r\r.\r", 100), "a\r\nb\r\nc\r\n10% 50%  .\r\n");
        assert_eq!(normalised(&("\r".repeat(1000) + "a"), 7), " ".repeat(1000) + "a");
    }

    proptest! {
        #[test]
        fn any_cutting_leaves_only_crlf(text in "[a.\r\n]{0,40}", size in 1..9_usize) {
            let whole = normalised(&text, usize::MAX);
            prop_assert!(!whole.replace("\r\n", "").contains(['\r', '\n']));
            prop_assert_eq!(normalised(&whole, size), whole.clone());
            prop_assert_eq!(normalised(&text, size), whole);
        }
    }
}
