//! Flags of one message in a folder: system flags and the folder's keywords, as bits.

use crate::limits::KEYWORDS_PER_FOLDER_MAX;
use serde::{Deserialize, Serialize};
use std::ops::{BitAnd, BitOr, BitOrAssign, Not};

/// Bits 0 to 4 are the system flags (RFC 9051 section 2.3.2), bits 5 to 7 are zero, bit `8 + n` is the folder's keyword
/// number `n`. Values below 2^64 are encoded as they were when this had 64 bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Flags(pub u128);

impl Flags {
    /// None.
    pub const NONE: Flags = Flags(0);
    /// `\Seen`.
    pub const SEEN: Flags = Flags(1);
    /// `\Answered`.
    pub const ANSWERED: Flags = Flags(1 << 1);
    /// `\Flagged`.
    pub const FLAGGED: Flags = Flags(1 << 2);
    /// `\Deleted`.
    pub const DELETED: Flags = Flags(1 << 3);
    /// `\Draft`.
    pub const DRAFT: Flags = Flags(1 << 4);
    /// All system flags.
    pub const SYSTEM: Flags = Flags(0x1f);
    /// All keywords that a folder can have.
    pub const KEYWORDS: Flags = Flags(!0 << Self::KEYWORD_SHIFT);
    /// The bit of the first keyword.
    const KEYWORD_SHIFT: usize = 8;

    /// Whether all flags of `other` are set.
    pub fn contains(self, other: Flags) -> bool {
        self.0 & other.0 == other.0
    }

    /// Whether any flag of `other` is set.
    pub fn intersects(self, other: Flags) -> bool {
        self.0 & other.0 != 0
    }

    /// Whether no flag is set.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The flag of the folder's keyword number `index`; none when there can be no such keyword.
    pub fn keyword(index: usize) -> Flags {
        if index < KEYWORDS_PER_FOLDER_MAX { Flags(1 << (Self::KEYWORD_SHIFT + index)) } else { Flags::NONE }
    }

    /// Whether keyword number `index` is set.
    pub fn has_keyword(self, index: usize) -> bool {
        self.intersects(Flags::keyword(index))
    }
}

impl BitOr for Flags {
    type Output = Flags;

    fn bitor(self, other: Flags) -> Flags {
        Flags(self.0 | other.0)
    }
}

impl BitOrAssign for Flags {
    fn bitor_assign(&mut self, other: Flags) {
        self.0 |= other.0;
    }
}

impl BitAnd for Flags {
    type Output = Flags;

    fn bitand(self, other: Flags) -> Flags {
        Flags(self.0 & other.0)
    }
}

impl Not for Flags {
    type Output = Flags;

    fn not(self) -> Flags {
        Flags(!self.0)
    }
}

impl FromIterator<Flags> for Flags {
    fn from_iter<I: IntoIterator<Item = Flags>>(flags: I) -> Flags {
        flags.into_iter().fold(Flags::NONE, Flags::bitor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keywords_have_the_bits_behind_the_system_flags() {
        assert_eq!((Flags::keyword(0), Flags::keyword(119)), (Flags(1 << 8), Flags(1 << 127)));
        assert_eq!(Flags::keyword(120), Flags::NONE);
        let all: Flags = (0..KEYWORDS_PER_FOLDER_MAX).map(Flags::keyword).collect();
        assert_eq!(all, Flags::KEYWORDS);
        assert!(!all.intersects(Flags::SYSTEM) && all.has_keyword(3) && !all.has_keyword(120));
    }

    #[test]
    fn the_first_64_bits_keep_their_encoding() {
        for bits in [0, 250, 251, 1 << 16, 1 << 32, u64::MAX] {
            let before = crate::codec::encode(&bits);
            assert_eq!(crate::codec::encode(&Flags(bits.into())), before);
            assert_eq!(crate::codec::decode::<Flags>(&before).unwrap(), Flags(bits.into()));
        }
    }
}
