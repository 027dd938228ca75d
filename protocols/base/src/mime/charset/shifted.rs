//! ISO-2022-KR (RFC 1557), ISO-2022-CN (RFC 1922) and HZ (RFC 1843): characters of two octets in 7 bits, between shifts.
//! In: such octets; out: the same characters in EUC-KR or GBK, where both octets have their high bit set.

use encoding_rs::{EUC_KR, Encoding, GBK};

const ESCAPE: u8 = 0x1b;
const SHIFT_OUT: u8 = 0x0e;
const SHIFT_IN: u8 = 0x0f;
/// No octet of either target: the decoder behind makes it U+FFFD.
const NO_CHARACTER: u8 = 0xff;

/// Which of the three.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Korean,
    /// Its characters of GB 2312; those of CNS 11643 become U+FFFD.
    Chinese,
    Hz,
}

impl Kind {
    /// What comes out.
    pub(super) fn encoding(self) -> &'static Encoding {
        if self == Self::Korean { EUC_KR } else { GBK }
    }
}

/// The streaming conversion.
pub(super) struct Shifted {
    kind: Kind,
    /// An escape sequence that is not complete yet; the longest has four octets.
    escape: Vec<u8>,
    is_shifted: bool,
    /// Between the two octets of a character.
    is_half: bool,
    /// ISO-2022-CN has shifted to a set without a conversion.
    is_unknown_set: bool,
}

impl Shifted {
    pub(super) fn new(kind: Kind) -> Self {
        Self { kind, escape: Vec::new(), is_shifted: false, is_half: false, is_unknown_set: false }
    }

    /// Appends the characters of a chunk.
    pub(super) fn push(&mut self, chunk: &[u8], into: &mut Vec<u8>) {
        for &octet in chunk {
            if !self.escape.is_empty() {
                self.escape.push(octet);
                self.take_escape(into);
            } else if self.begins_escape(octet) {
                self.escape.push(octet);
            } else {
                self.take(octet, into);
            }
        }
    }

    fn begins_escape(&self, octet: u8) -> bool {
        match self.kind {
            Kind::Hz => octet == b'~' && !self.is_half,
            Kind::Korean | Kind::Chinese => octet == ESCAPE,
        }
    }

    fn take(&mut self, octet: u8, into: &mut Vec<u8>) {
        match octet {
            SHIFT_OUT if self.kind != Kind::Hz => self.shift(true),
            SHIFT_IN if self.kind != Kind::Hz => self.shift(false),
            0x21..=0x7e if self.is_shifted => {
                self.is_half = !self.is_half;
                match (self.is_unknown_set, self.is_half) {
                    (false, _) => into.push(octet | 0x80),
                    (true, true) => into.push(NO_CHARACTER),
                    (true, false) => {}
                }
            }
            // Every line begins in ASCII, whatever the last one left out.
            b'\n' => {
                self.shift(false);
                into.push(octet);
            }
            _ => into.push(octet),
        }
    }

    fn shift(&mut self, is_shifted: bool) {
        (self.is_shifted, self.is_half) = (is_shifted, false);
    }

    /// Acts on the escape sequence if it is complete.
    fn take_escape(&mut self, into: &mut Vec<u8>) {
        match (self.kind, self.escape.as_slice()) {
            (Kind::Hz, [_, b'{']) => self.shift(true),
            (Kind::Hz, [_, b'}']) => self.shift(false),
            (Kind::Hz, [_, b'~']) => into.push(b'~'),
            // A line that goes on.
            (Kind::Hz, [_, b'\n']) => {}
            (Kind::Hz, [_, b'\r']) => return,
            (Kind::Hz, [_, b'\r', b'\n']) => {}
            (Kind::Hz, _) => into.extend_from_slice(&self.escape),
            (_, [_, b'$'] | [_, b'$', b')' | b'*' | b'+']) => return,
            // The set that SHIFT OUT shifts to: `A` is GB 2312, `C` is KS X 1001.
            (_, [_, b'$', b')', set]) => self.is_unknown_set = !matches!(set, b'A' | b'C'),
            // The sets of the single shifts.
            (_, [_, b'$', _, _]) => {}
            // A single shift to another set: one character of two octets.
            (Kind::Chinese, [_, b'N' | b'O'] | [_, b'N' | b'O', _]) => return,
            (Kind::Chinese, [_, b'N' | b'O', _, _]) => into.push(NO_CHARACTER),
            _ => {}
        }
        self.escape.clear();
    }
}
