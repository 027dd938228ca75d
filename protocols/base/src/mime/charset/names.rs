//! The names mail uses for charsets. Beyond those of the Encoding Standard: IANA's, Windows code page numbers, Java's
//! and Python's spellings, and names that say nothing.

use encoding_rs::{
    BIG5, EUC_JP, EUC_KR, Encoding, GB18030, GBK, ISO_2022_JP, KOI8_R, KOI8_U, MACINTOSH, SHIFT_JIS, UTF_8, UTF_16BE,
    UTF_16LE, WINDOWS_874, WINDOWS_1252, X_MAC_CYRILLIC,
};
use oem_cp::code_table::DECODING_TABLE_CP_MAP;

use super::Charset::{self, CodePage, Shifted, Standard, Unlabelled, Utf7};
use super::shifted::Kind;

/// Octets of a name; none that is registered comes near.
const NAME_BYTES_MAX: usize = 64;

/// The charset of this name. Quotes, case, punctuation and a language behind `*` (RFC 2231 section 5) do not matter.
pub(super) fn find(name: &[u8]) -> Charset {
    let name = std::str::from_utf8(name).ok().and_then(|name| name.split('*').next()).unwrap_or_default();
    let name = name.trim_matches(|character: char| matches!(character, '"' | '\'') || character.is_ascii_whitespace());
    if name.len() > NAME_BYTES_MAX {
        return Unlabelled;
    }
    let mut key = name.to_ascii_lowercase();
    key.retain(|character| character.is_ascii_alphanumeric());
    mail_name(&key)
        .or_else(|| Encoding::for_label_no_replacement(name.as_bytes()).map(Standard))
        .or_else(|| numbered(&key))
        .or_else(|| family(&key).map(Standard))
        .unwrap_or(Unlabelled)
}

/// Names that the Encoding Standard does not know, or takes for something else.
fn mail_name(key: &str) -> Option<Charset> {
    Some(match key {
        // What octets above 127 in such texts are, only the text can say.
        "" | "ascii" | "usascii" | "csascii" | "ansix341968" | "ansix341986" | "iso646us" | "iso646irv1991" | "us"
        | "7bit" | "8bit" | "binary" | "default" | "none" | "null" | "unknown" | "unknown8bit" | "xunknown"
        | "xuserdefined" => Unlabelled,
        "utf7" | "csutf7" | "unicode11utf7" | "csunicode11utf7" | "xunicode20utf7" => Utf7,
        // RFC 2781 section 4.3: big endian, if no mark says otherwise.
        "utf16" | "csutf16" | "unicode" | "csunicode" | "ucs2" | "iso10646ucs2" => Standard(UTF_16BE),
        "iso2022kr" | "csiso2022kr" => Shifted(Kind::Korean),
        "iso2022cn" | "csiso2022cn" | "iso2022cnext" | "csiso2022cnext" => Shifted(Kind::Chinese),
        "hzgb2312" | "hz" | "hzgb" => Shifted(Kind::Hz),
        _ => return None,
    })
}

/// `cp932`, `windows-949`, `IBM437`, `csPC8CodePage437`, `iso8859_15`, `latin9`.
fn numbered(key: &str) -> Option<Charset> {
    let key = key.strip_prefix("x").or_else(|| key.strip_prefix("cs")).unwrap_or(key);
    let iso = key.strip_prefix("iso8859").or_else(|| key.strip_prefix("8859"));
    if let Some(part) = iso {
        return iso_8859(leading_number(part)?);
    }
    if let Some(latin) = key.strip_prefix("isolatin").or_else(|| key.strip_prefix("latin")) {
        // Latin-5 to Latin-10 are not the parts of these numbers.
        let part = match leading_number(latin)? {
            5 => 9,
            6 => 10,
            7 => 13,
            8 => 14,
            0 | 9 => 15,
            10 => 16,
            part => part,
        };
        return iso_8859(part);
    }
    let kinds =
        ["pc8codepage", "codepage", "windows", "win", "ibm", "pcp", "pc", "cp", "ms", "dos", "oem", "ccsid", ""];
    let number = kinds.iter().find_map(|kind| key.strip_prefix(kind)).and_then(leading_number)?;
    code_page(number)
}

fn leading_number(text: &str) -> Option<u16> {
    let end = text.find(|character: char| !character.is_ascii_digit()).unwrap_or(text.len());
    text.get(..end)?.parse().ok()
}

fn iso_8859(part: u16) -> Option<Charset> {
    Encoding::for_label(format!("iso-8859-{part}").as_bytes()).map(Standard)
}

/// Identifiers of Microsoft, and IBM's where they differ.
fn code_page(number: u16) -> Option<Charset> {
    Some(Standard(match number {
        367 | 20127 => return Some(Unlabelled),
        65000 => return Some(Utf7),
        50225 => return Some(Shifted(Kind::Korean)),
        50227 => return Some(Shifted(Kind::Chinese)),
        52936 => return Some(Shifted(Kind::Hz)),
        819 => WINDOWS_1252,
        932 | 943 => SHIFT_JIS,
        936 | 1386 | 20936 | 51936 => GBK,
        949 | 970 | 1363 | 20949 | 51949 => EUC_KR,
        950 => BIG5,
        1200 => UTF_16LE,
        1201 => UTF_16BE,
        1250..=1258 => return Encoding::for_label(format!("windows-{number}").as_bytes()).map(Standard),
        10000 => MACINTOSH,
        10007 => X_MAC_CYRILLIC,
        20866 => KOI8_R,
        21866 => KOI8_U,
        20932 | 51932 | 33722 => EUC_JP,
        28591..=28606 => return iso_8859(number - 28590),
        50220..=50222 => ISO_2022_JP,
        54936 => GB18030,
        65001 => UTF_8,
        number => return DECODING_TABLE_CP_MAP.get(&number).map(CodePage),
    }))
}

/// Variants that differ in a few characters from the one that is known.
fn family(key: &str) -> Option<&'static Encoding> {
    let key = key.strip_prefix('x').unwrap_or(key);
    let families = [
        ("utf8", UTF_8),
        ("gb18030", GB18030),
        ("gb2312", GBK),
        ("gbk", GBK),
        ("euccn", GBK),
        ("big5", BIG5),
        ("eucjp", EUC_JP),
        ("ujis", EUC_JP),
        ("eucjis", EUC_JP),
        ("shiftjis", SHIFT_JIS),
        ("sjis", SHIFT_JIS),
        ("iso2022jp", ISO_2022_JP),
        ("euckr", EUC_KR),
        ("ksc5601", EUC_KR),
        ("ksx1001", EUC_KR),
        ("uhc", EUC_KR),
        ("tis620", WINDOWS_874),
    ];
    families.iter().find(|(prefix, _)| key.starts_with(prefix)).map(|(_, encoding)| *encoding)
}
