//! Makes a sender's text safe to quote in the server's own mail: one short line that no client turns into a link. Pure.

use crate::limits::spam::digest::TEXT_CHARS_MAX;

/// Keeps the beginning of a long text.
pub fn beginning(text: &str) -> String {
    let mut characters = visible(text);
    if characters.len() > TEXT_CHARS_MAX {
        characters.truncate(TEXT_CHARS_MAX);
        characters.push('…');
    }
    defanged(&characters)
}

/// Keeps the end of a long text, where an address has its domain.
pub fn end(text: &str) -> String {
    let mut characters = visible(text);
    if characters.len() > TEXT_CHARS_MAX {
        characters.drain(..characters.len() - TEXT_CHARS_MAX);
        characters.insert(0, '…');
    }
    defanged(&characters)
}

fn visible(text: &str) -> Vec<char> {
    let is_hidden = |it: &char| {
        (it.is_control() && !it.is_whitespace())
            // Zero-width characters, and those that change the direction of the text around them.
            || matches!(it, '\u{ad}' | '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}')
            || matches!(it, '\u{2060}'..='\u{206f}' | '\u{feff}')
    };
    let text: String = text.chars().filter(|it| !is_hidden(it)).collect();
    Vec::from_iter(text.split_whitespace()).join(" ").chars().collect()
}

/// Clients link URLs, bare host names, addresses and UNC paths. Brackets break all of them.
fn defanged(characters: &[char]) -> String {
    let (mut text, mut previous) = (String::new(), ' ');
    for (index, &character) in characters.iter().enumerate() {
        let next = characters.get(index + 1).copied().unwrap_or(' ');
        let joins = match character {
            '.' => next.is_alphanumeric(),
            // The other dots of host names in IDNA, which also end sentences.
            '\u{3002}' | '\u{ff0e}' | '\u{ff61}' => next.is_ascii_alphanumeric(),
            ':' => next != ' ' && !(previous.is_ascii_digit() && next.is_ascii_digit()),
            '\\' => true,
            _ => false,
        };
        if joins {
            text.extend(['[', character, ']']);
        } else {
            text.push(character);
        }
        previous = character;
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_text_is_one_short_line_without_links() {
        assert_eq!(beginning("Re: lunch at 12:30. Grüße"), "Re: lunch at 12:30. Grüße");
        assert_eq!(beginning("https://a.example www.\u{200b}b.example"), "https[:]//a[.]example www[.]b[.]example");
        assert_eq!(beginning("a\r\n\r\nBcc: b\0\u{202e}\u{2028}c \\\\host"), "a Bcc: b c [\\][\\]host");
        assert_eq!(beginning(&"é".repeat(999)), "é".repeat(TEXT_CHARS_MAX) + "…");
        assert!(end(&format!("{}@real.example", "a".repeat(999))).ends_with("a@real[.]example"));
    }
}
