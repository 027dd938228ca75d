//! Packets: the length of what follows in four bytes, a letter, and its data.

use super::answer::Broken;
use crate::limits::milter::PACKET_BYTES_MAX;

/// Appends a packet whose data are these parts in a row.
pub(super) fn write(output: &mut Vec<u8>, letter: u8, parts: &[&[u8]]) {
    let length = 1 + parts.iter().map(|part| part.len()).sum::<usize>();
    output.extend_from_slice(&u32::try_from(length).unwrap_or(u32::MAX).to_be_bytes());
    output.push(letter);
    parts.iter().for_each(|part| output.extend_from_slice(part));
}

/// Packets that arrive in pieces.
#[derive(Debug, Default)]
pub(super) struct Packets {
    input: Vec<u8>,
}

impl Packets {
    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
    }

    /// The next whole packet: its letter and its data.
    pub(super) fn next(&mut self) -> Result<Option<(u8, Vec<u8>)>, Broken> {
        let Some((length, rest)) = self.input.split_first_chunk() else { return Ok(None) };
        let length = usize::try_from(u32::from_be_bytes(*length)).unwrap_or(usize::MAX);
        if length == 0 || length > PACKET_BYTES_MAX {
            return Err(Broken("invalid packet length"));
        }
        let Some((letter, data)) = rest.get(..length).and_then(<[u8]>::split_first) else { return Ok(None) };
        let packet = (*letter, data.to_vec());
        self.input.drain(..length + 4);
        Ok(Some(packet))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packets_arrive_in_any_pieces() {
        let mut wire = Vec::new();
        write(&mut wire, b'c', &[]);
        write(&mut wire, b'y', &[b"550 no", b"\0"]);
        let (mut packets, mut found) = (Packets::default(), Vec::new());
        for byte in wire {
            packets.push(&[byte]);
            found.extend(packets.next().unwrap());
        }
        assert_eq!(found, [(b'c', Vec::new()), (b'y', b"550 no\0".to_vec())]);
    }

    #[test]
    fn impossible_lengths_are_refused_before_their_bytes_come() {
        for length in [0, u32::MAX, u32::try_from(PACKET_BYTES_MAX).unwrap() + 1] {
            let mut packets = Packets::default();
            packets.push(&length.to_be_bytes());
            assert!(packets.next().is_err(), "{length}");
        }
    }
}
