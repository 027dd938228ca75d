//! Ends of lines as mail has them on the wire (RFC 5322 section 2.1): files have mostly LF alone.

/// Puts CR before each LF that lacks it, piece by piece.
#[derive(Default)]
pub struct LineEnds {
    ends_with_return: bool,
}

impl LineEnds {
    /// Appends a piece to `out`.
    pub fn push(&mut self, piece: &[u8], out: &mut Vec<u8>) {
        for line in piece.split_inclusive(|byte| *byte == b'\n') {
            match line.split_last() {
                Some((b'\n', before)) => {
                    let has_return = before.last().map_or(self.ends_with_return, |last| *last == b'\r');
                    out.extend_from_slice(before);
                    out.extend_from_slice(if has_return { b"\n" } else { b"\r\n" });
                }
                _ => out.extend_from_slice(line),
            }
            self.ends_with_return = line.last() == Some(&b'\r');
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_end_with_crlf_however_the_pieces_are_cut() {
        let text = b"a\nb\r\n\n\r\nc\rd\r\r\ne";
        for size in 1..text.len() {
            let (mut ends, mut out) = (LineEnds::default(), Vec::new());
            text.chunks(size).for_each(|piece| ends.push(piece, &mut out));
            assert_eq!(out, b"a\r\nb\r\n\r\n\r\nc\rd\r\r\ne", "{size}");
        }
    }
}
