//! Folding of characters: case, accents and compatibility forms do not matter to a search.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::canonical_combining_class;

/// Stretches an Arabic word.
const TATWEEL: char = '\u{640}';

/// Appends a character of a word without case and accents. Not for scripts without spaces: see [`fold_cluster`].
pub fn fold(character: char, into: &mut String) {
    if character.is_ascii() {
        into.push(character.to_ascii_lowercase());
    } else {
        for part in character.nfkd().filter(|part| !is_accent(*part) && *part != TATWEEL) {
            match plain(part) {
                Some(letters) => into.push_str(letters),
                // By way of upper case, so that σ and ς meet, and ß and SS.
                None => into.extend(part.to_uppercase().flat_map(char::to_lowercase)),
            }
        }
    }
}

/// Appends a character of a script without spaces and its marks, composed: half-width `ｶﾞ` and decomposed `ガ` are one
/// character. Voicing marks of kana and the parts of a Hangul syllable are no accents.
pub fn fold_cluster(cluster: impl Iterator<Item = char>, into: &mut String) {
    into.extend(cluster.nfkc().filter(|part| !is_accent(*part)));
}

/// Marks above, below or through a letter. Vowel signs and viramas of Indic scripts have lower classes and stay.
fn is_accent(part: char) -> bool {
    matches!(canonical_combining_class(part), 1 | 10..=35 | 200..)
}

/// Letters that Unicode does not decompose, though people type them without their stroke.
fn plain(letter: char) -> Option<&'static str> {
    Some(match letter {
        'ø' | 'Ø' => "o",
        'ł' | 'Ł' => "l",
        'đ' | 'Đ' | 'ð' | 'Ð' => "d",
        'ħ' | 'Ħ' => "h",
        'ı' => "i",
        'ẞ' => "ss",
        'æ' | 'Æ' => "ae",
        'œ' | 'Œ' => "oe",
        'þ' | 'Þ' => "th",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_accents_and_forms_do_not_matter() {
        for (one, other) in [
            ("CAFÉ", "cafe"),
            ("Straße", "STRASSE"),
            ("ΟΔΌΣ", "οδος"),
            ("Ёлка", "елка"),
            ("Øresund", "oresund"),
            ("ﬁn", "FIN"),
            ("ＡＢＣ", "abc"),
            ("STRAẞE", "straße"),
            ("الفاتـــورة", "الفاتورة"),
            ("İstanbul", "istanbul"),
        ] {
            let folded = |text: &str| {
                let mut folded = String::new();
                text.chars().for_each(|character| fold(character, &mut folded));
                folded
            };
            assert_eq!(folded(one), folded(other), "{one} and {other}");
        }
    }

    #[test]
    fn what_is_no_accent_stays() {
        let mut folded = String::new();
        "कि".chars().for_each(|character| fold(character, &mut folded));
        fold_cluster("が한".chars(), &mut folded);
        assert_eq!(folded, "किが한");
    }
}
