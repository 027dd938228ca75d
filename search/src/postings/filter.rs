//! A Bloom filter of the trigrams in one block of terms, so that a search for a string skips most of the dictionary.

/// Two bits for each trigram leave a filter about a third full.
pub const TERM_BYTES_PER_BYTE: usize = 4;

/// Sets the bits of a text in a filter that is not empty.
pub fn add(text: &[u8], filter: &mut [u8]) {
    for bit in bits(text, filter.len()) {
        filter[bit / 8] |= 1 << (bit % 8);
    }
}

/// Whether the text of a filter may contain a string.
pub fn may_contain(filter: &[u8], string: &[u8]) -> bool {
    filter.is_empty() || bits(string, filter.len()).all(|bit| filter[bit / 8] >> (bit % 8) & 1 == 1)
}

/// By multiplicative (Fibonacci) hashing.
fn bits(text: &[u8], filter_bytes: usize) -> impl Iterator<Item = usize> {
    text.windows(3).map(move |gram| {
        let hash = u32::from_be_bytes([0, gram[0], gram[1], gram[2]]).wrapping_mul(0x9e37_79b1);
        ((u64::from(hash) * filter_bytes as u64 * 8) >> 32) as usize
    })
}
