//! Secrets that are made here, for people to type.

use mail_core::ids;

/// Letters and digits that cannot be mistaken for each other; 32 of them, so that each has five bits.
const LETTERS: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// 100 random bits in groups of five letters, such as `k7n2q-...`.
pub fn password() -> String {
    letters(&ids::random::<20>(), 5)
}

/// 80 random bits in groups of four letters.
pub(super) fn recovery_code() -> String {
    letters(&ids::random::<16>(), 4)
}

fn letters(random: &[u8], group: usize) -> String {
    let letter = |byte: &u8| LETTERS.get(usize::from(*byte & 31)).map_or('a', |letter| char::from(*letter));
    let groups: Vec<String> = random.chunks(group).map(|group| group.iter().map(letter).collect()).collect();
    groups.join("-")
}

/// What was typed, without what people add or leave out; `None` when nothing of so many letters was made here.
pub(super) fn typed(text: &str, letters: usize) -> Option<String> {
    let plain: String = text.chars().filter(|c| !matches!(c, '-' | ' ')).flat_map(char::to_lowercase).collect();
    (plain.len() == letters && plain.bytes().all(|byte| LETTERS.contains(&byte))).then_some(plain)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_passwords_are_typable_and_differ() {
        let (first, second) = (password(), password());
        assert_eq!((first.len(), recovery_code().len()), (23, 19));
        assert_ne!(first, second);
        assert_eq!(typed(&first.to_uppercase().replace('-', " "), 20), Some(first.replace('-', "")));
        assert!(typed("correct horse", 20).is_none() && typed(&first, 16).is_none());
    }
}
