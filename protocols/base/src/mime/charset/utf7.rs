//! UTF-7 (RFC 2152) as a stream. Broken input gives U+FFFD or is passed on, never an error.

/// The streaming decoder.
#[derive(Default)]
pub(super) struct Utf7 {
    /// Inside `+…-`.
    is_shifted: bool,
    /// Nothing followed the `+` yet.
    is_empty: bool,
    bits: u32,
    bit_count: u32,
    /// The first half of a surrogate pair.
    high: Option<u16>,
    is_begun: bool,
}

impl Utf7 {
    /// Appends the text of a chunk.
    pub(super) fn push(&mut self, chunk: &[u8], is_last: bool, into: &mut String) {
        for &octet in chunk {
            if !self.is_shifted {
                self.direct(octet, into);
            } else if let Some(value) = base64_value(octet) {
                self.digit(value, into);
            } else {
                self.end_shift(into);
                if octet != b'-' {
                    self.direct(octet, into);
                }
            }
        }
        if is_last && self.is_shifted {
            self.end_shift(into);
        }
    }

    fn direct(&mut self, octet: u8, into: &mut String) {
        if octet == b'+' {
            (self.is_shifted, self.is_empty) = (true, true);
            return;
        }
        self.is_begun = true;
        match octet {
            0..=127 => into.push(octet.into()),
            _ => into.push(char::REPLACEMENT_CHARACTER),
        }
    }

    fn digit(&mut self, value: u32, into: &mut String) {
        self.is_empty = false;
        // At most 15 bits are left from before.
        self.bits = self.bits << 6 | value;
        self.bit_count += 6;
        if self.bit_count >= 16 {
            self.bit_count -= 16;
            let unit = self.bits >> self.bit_count;
            self.bits &= (1 << self.bit_count) - 1;
            self.unit(unit as u16, into);
        }
    }

    /// One unit of UTF-16.
    fn unit(&mut self, unit: u16, into: &mut String) {
        if (0xd800..0xdc00).contains(&unit) {
            if self.high.replace(unit).is_some() {
                into.push(char::REPLACEMENT_CHARACTER);
            }
            return;
        }
        for character in char::decode_utf16(self.high.take().into_iter().chain([unit])) {
            // The byte order mark of a text that begins with one is not part of it.
            if self.is_begun || character != Ok('\u{feff}') {
                into.push(character.unwrap_or(char::REPLACEMENT_CHARACTER));
            }
            self.is_begun = true;
        }
    }

    /// `+-` is a plus sign; so is one that nothing follows.
    fn end_shift(&mut self, into: &mut String) {
        if self.is_empty {
            into.push('+');
        }
        if self.high.take().is_some() {
            into.push(char::REPLACEMENT_CHARACTER);
        }
        (self.is_shifted, self.is_empty, self.bits, self.bit_count) = (false, false, 0, 0);
    }
}

fn base64_value(octet: u8) -> Option<u32> {
    Some(u32::from(match octet {
        b'A'..=b'Z' => octet - b'A',
        b'a'..=b'z' => octet - b'a' + 26,
        b'0'..=b'9' => octet - b'0' + 52,
        b'+' => 62,
        b'/' => 63,
        _ => return None,
    }))
}
