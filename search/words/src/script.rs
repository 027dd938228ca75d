//! Scripts that are written without spaces between words.

/// Whether words of this character's script are not divided by spaces, or, as in Korean, have endings that a search leaves out.
/// Their text is searched by pairs of characters.
pub fn is_unspaced(character: char) -> bool {
    matches!(u32::from(character),
        // Thai, Lao.
        0x0e00..=0x0eff
        // Burmese, Hangul jamo, Khmer.
        | 0x1000..=0x109f | 0x1100..=0x11ff | 0x1780..=0x17ff
        // Radicals, kana, Bopomofo, Hangul compatibility jamo, ideographs.
        | 0x2e80..=0x2fdf | 0x3005..=0x3007 | 0x3021..=0x3029 | 0x3040..=0x318f | 0x31a0..=0x31bf | 0x31f0..=0x31ff
        | 0x3400..=0x4dbf | 0x4e00..=0x9fff
        // Hangul syllables, compatibility ideographs, halfwidth kana and Hangul.
        | 0xa960..=0xa97f | 0xac00..=0xd7ff | 0xf900..=0xfaff | 0xff66..=0xffdc
        // Further ideographs.
        | 0x1_aff0..=0x1_b16f | 0x2_0000..=0x3_ffff)
}

/// Whether a line may end between any two characters of this script. Korean has spaces at which it is wrapped.
pub fn wraps_anywhere(character: char) -> bool {
    is_unspaced(character)
        && !matches!(u32::from(character),
            0x1100..=0x11ff | 0x3130..=0x318f | 0xa960..=0xa97f | 0xac00..=0xd7ff | 0xffa0..=0xffdc)
}
