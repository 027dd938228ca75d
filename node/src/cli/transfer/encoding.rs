//! `--encoding`, for files that are neither UTF-8 nor UTF-16.

use encoding_rs::Encoding;
use std::io;
use zeroize::Zeroizing;

/// By the labels of the WHATWG Encoding Standard, and Windows' names for the code pages of East Asia.
pub fn parse(name: &str) -> Result<&'static Encoding, String> {
    let label = match name.to_ascii_lowercase().as_str() {
        "cp932" => "shift_jis",
        "cp936" => "gbk",
        "cp949" => "euc-kr",
        "cp950" => "big5",
        _ => name,
    };
    Encoding::for_label(label.as_bytes()).filter(|encoding| encoding.is_ascii_compatible()).ok_or_else(|| {
        "expected a code page such as windows-1250, windows-1251, shift_jis or gbk; UTF-16 is known by its byte order \
         mark"
            .to_owned()
    })
}

/// A file in UTF-8. One that is so already, or has a byte order mark, is not read as `encoding`.
pub fn convert(bytes: Zeroizing<Vec<u8>>, encoding: Option<&'static Encoding>) -> io::Result<Zeroizing<Vec<u8>>> {
    let Some(encoding) = encoding.filter(|_| str::from_utf8(&bytes).is_err()) else { return Ok(bytes) };
    // Such a code page takes any byte, so it would garble the passwords in UTF-8 without an error.
    let is_utf8 = |line: &[u8]| !line.is_ascii() && str::from_utf8(line).is_ok();
    if encoding.is_single_byte() && bytes.split(|byte| *byte == b'\n').any(is_utf8) {
        return Err(io::Error::other(format!("the text mixes UTF-8 with {}; save it in one of them", encoding.name())));
    }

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
        assert!(read(b"p\xc3\xa4ss\nRen\xe9", "cp1252").is_none());
        assert!(parse("klingon").is_err() && parse("utf-16").is_err());
    }
}
