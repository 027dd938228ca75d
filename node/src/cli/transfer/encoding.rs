//! `--encoding`, for files that are neither UTF-8 nor UTF-16.

use encoding_rs::Encoding;
use std::io;
use zeroize::Zeroizing;

/// By the labels of the WHATWG Encoding Standard, and Windows' name for Shift JIS.
pub fn parse(name: &str) -> Result<&'static Encoding, String> {
    let label = if name.eq_ignore_ascii_case("cp932") { "shift_jis" } else { name };
    Encoding::for_label(label.as_bytes()).filter(|encoding| encoding.is_ascii_compatible()).ok_or_else(|| {
        "expected a code page such as windows-1250, windows-1251, shift_jis or gbk; UTF-16 needs no option".to_owned()
    })
}

/// A file in UTF-8. One that is so already, or has a byte order mark, is not read as `encoding`.
pub fn convert(bytes: Zeroizing<Vec<u8>>, encoding: Option<&'static Encoding>) -> io::Result<Zeroizing<Vec<u8>>> {
    let Some(encoding) = encoding.filter(|_| str::from_utf8(&bytes).is_err()) else { return Ok(bytes) };
    match encoding.decode(&bytes) {
        (text, _, false) => Ok(Zeroizing::new(text.into_owned().into_bytes())),
        (_, used, true) => Err(io::Error::other(format!("the text is not valid {}", used.name()))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_named_code_page_is_used_for_what_is_not_utf_8() {
        let read = |bytes: &[u8], name| convert(Zeroizing::new(bytes.to_vec()), parse(name).ok()).ok();
        assert_eq!(read(b"Wa\xb3\xeasa", "cp1250").unwrap().as_slice(), "Wałęsa".as_bytes());
        assert_eq!(read("Wałęsa".as_bytes(), "cp1250").unwrap().as_slice(), "Wałęsa".as_bytes());
        assert!(read(b"\x95,", "cp932").is_none());
        assert!(parse("klingon").is_err() && parse("utf-16").is_err());
    }
}
