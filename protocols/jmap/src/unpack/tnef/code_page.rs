//! The numbers by which Windows names character sets.

use encoding_rs::{Encoding, WINDOWS_1252};

/// Windows-1252 for an unknown number.
pub fn encoding(code_page: u32) -> &'static Encoding {
    let label = match code_page {
        866 => "ibm866",
        932 => "shift_jis",
        936 | 54936 => "gb18030",
        949 | 51949 => "euc-kr",
        950 => "big5",
        1200 => "utf-16le",
        10000 => "macintosh",
        20866 => "koi8-r",
        21866 => "koi8-u",
        20932 | 51932 => "euc-jp",
        28591..=28606 => &format!("iso-8859-{}", code_page - 28590),
        38598 => "iso-8859-8-i",
        50220..=50222 => "iso-2022-jp",
        65001 => "utf-8",
        _ => &format!("windows-{code_page}"),
    };
    Encoding::for_label(label.as_bytes()).unwrap_or(WINDOWS_1252)
}

/// For RTF's `\fcharset`; `None` where the document's code page applies.
pub fn of_font(charset: i32) -> Option<&'static Encoding> {
    Some(encoding(match charset {
        128 => 932,
        129 => 949,
        134 => 936,
        136 => 950,
        161 => 1253,
        162 => 1254,
        163 => 1258,
        177 => 1255,
        178 => 1256,
        186 => 1257,
        204 => 1251,
        222 => 874,
        238 => 1250,
        _ => return None,
    }))
}
