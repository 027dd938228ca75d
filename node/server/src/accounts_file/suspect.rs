//! Values in the password column that are probably not what the user types.

/// What Google Workspace exports for each password.
pub const WITHHELD: &str = "****";
/// What databases and spreadsheets write for a missing value or a failed formula.
const PLACEHOLDERS: [&str; 10] =
    ["NULL", r"\N", "#N/A", "#NAME?", "#VALUE!", "#REF!", "#ERROR!", "#NV", "#WERT!", "#BEZUG!"];
/// Of MD5, SHA-1 and the SHA-2 family. A salt adds to them.
const HEX_DIGEST_LENGTH_MIN: usize = 32;
/// Of an MD5 digest, which is padded.
const PADDED_DIGEST_LENGTH_MIN: usize = 24;
/// Of a salted SHA-1 digest, the shortest that needs no padding.
const UNPADDED_DIGEST_LENGTH_MIN: usize = 32;

/// A missing, masked or locked password, or a number that a spreadsheet has rounded. Anybody could guess it.
pub fn is_placeholder(password: &str) -> bool {
    let is_rounded = password.contains("E+") && password.replace(',', ".").parse::<f64>().is_ok();
    is_rounded || PLACEHOLDERS.contains(&password) || password.chars().all(|c| matches!(c, '*' | '!'))
}

/// A bare digest, or the notation of crypt(3) with an unknown method. A generated password can look the same.
pub fn resembles_hash(password: &str) -> bool {
    // `passwd -l` puts the first before a hash, and MySQL the second.
    let value = password.trim().trim_start_matches(['!', '*']);
    let is_hex = value.len() >= HEX_DIGEST_LENGTH_MIN && value.bytes().all(|c| c.is_ascii_hexdigit());
    let is_crypt = value.starts_with('$') && value.matches('$').count() > 1 && value.len() >= 26;
    is_hex || is_crypt || is_base64_digest(value)
}

fn is_base64_digest(value: &str) -> bool {
    let length_min = if value.ends_with('=') { PADDED_DIGEST_LENGTH_MIN } else { UNPADDED_DIGEST_LENGTH_MIN };
    let has_both_cases = value.bytes().any(|c| c.is_ascii_lowercase()) && value.bytes().any(|c| c.is_ascii_uppercase());
    value.len() >= length_min && has_both_cases && data_encoding::BASE64.decode(value.as_bytes()).is_ok()
}
