//! Names of Sieve scripts, in ManageSieve and JMAP (RFC 5804 section 1.6).

use crate::limits::scripts::SCRIPT_NAME_BYTES_MAX;
use unicode_normalization::UnicodeNormalization;

const TOO_LONG: &str = "A script name is limited to 512 bytes";
const _: () = assert!(SCRIPT_NAME_BYTES_MAX == 512);

/// The name in the form in which names are compared (RFC 5198 section 3: NFC).
///
/// # Errors
/// Says why a script cannot have this name.
pub fn script_name(text: String) -> Result<String, &'static str> {
    // A letter and its accents count as one character in the end; a longer text need not be normalised to be refused.
    if text.len() > 4 * SCRIPT_NAME_BYTES_MAX {
        return Err(TOO_LONG);
    }
    let name: String = text.nfc().collect();
    let is_prohibited = |character: char| character.is_control() || matches!(character, '\u{2028}' | '\u{2029}');
    if name.is_empty() {
        Err("A script name is required")
    } else if name.chars().any(is_prohibited) {
        Err("The name contains control characters")
    } else if name.len() > SCRIPT_NAME_BYTES_MAX {
        Err(TOO_LONG)
    } else {
        Ok(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_compared_in_one_form_and_bounded() {
        assert_eq!(script_name("e\u{301}t\u{e9}".into()), Ok("\u{e9}t\u{e9}".into()));
        assert_eq!(script_name("\u{1f4e7}".repeat(128)), Ok("\u{1f4e7}".repeat(128)));
        for bad in ["", "a\tb", "a\u{85}", "a\u{2028}", &"a".repeat(513), &"e\u{301}".repeat(257)] {
            assert!(script_name(bad.into()).is_err(), "{bad:?}");
        }
    }
}
