//! Removes escape sequences of ISO-2022-JP that another one follows at once. They arise wherever two texts are joined, as
//! encoded words and pieces of parameters are, and the Encoding Standard decodes them as U+FFFD.

const ESCAPE: u8 = 0x1b;

/// The streaming filter.
#[derive(Default)]
pub(super) struct Escapes {
    /// The last escape sequence, or its beginning, until the octet behind it is known.
    held: Vec<u8>,
}

impl Escapes {
    /// Appends a chunk without its redundant sequences.
    pub(super) fn push(&mut self, chunk: &[u8], is_last: bool, into: &mut Vec<u8>) {
        for &octet in chunk {
            match (self.held.as_slice(), octet) {
                ([_, b'(' | b'$', _], ESCAPE) => self.held.truncate(1),
                ([], ESCAPE) | ([_] | [_, _], _) => self.held.push(octet),
                _ => {
                    into.append(&mut self.held);
                    into.push(octet);
                }
            }
        }
        if is_last {
            into.append(&mut self.held);
        }
    }
}
