//! Bytes as lower-case hexadecimal text and back.

use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};

/// Two digits per byte.
pub fn encode(bytes: &[u8]) -> String {
    HEXLOWER.encode(bytes)
}

/// Exactly `N` bytes, in digits of either case.
pub fn decode<const N: usize>(text: &str) -> Option<[u8; N]> {
    let mut bytes = [0; N];
    (text.len() == 2 * N && HEXLOWER_PERMISSIVE.decode_mut(text.as_bytes(), &mut bytes).is_ok()).then_some(bytes)
}

/// Any number of bytes, in digits of either case.
pub fn decode_vec(text: &str) -> Option<Vec<u8>> {
    HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_read_back_and_anything_else_is_refused() {
        assert_eq!(encode(&[0, 0xa5, 0xff]), "00a5ff");
        assert_eq!(decode("00A5ff"), Some([0, 0xa5, 0xff]));
        assert_eq!(decode_vec("00A5ff"), Some(vec![0, 0xa5, 0xff]));
        assert_eq!((decode_vec("00a"), decode_vec("+a")), (None, None));
        assert_eq!(decode::<3>("00a5f"), None);
        assert_eq!(decode::<3>("00a5fg"), None);
        assert_eq!(decode::<3>("00a5\u{e9}"), None);
    }
}
