//! Joins words that a hyphen splits at the end of a line. The hyphen may belong to the word, so the parts stay in the
//! text, and the joined words are added after the page.

const HYPHENS: [char; 3] = ['-', '\u{ad}', '\u{2010}'];

#[derive(Default)]
pub struct Hyphenated {
    /// The letters of the current word.
    word: String,
    ends_with_hyphen: bool,
    is_joined: bool,
    /// One on each line.
    joined: String,
}

impl Hyphenated {
    pub fn push(&mut self, text: &str) {
        for character in text.chars() {
            if character.is_alphabetic() {
                if self.ends_with_hyphen {
                    self.end_word();
                }
                self.word.push(character);
            } else if HYPHENS.contains(&character) && !self.word.is_empty() {
                self.ends_with_hyphen = true;
            } else if !(self.ends_with_hyphen && character.is_whitespace()) {
                self.end_word();
            }
        }
    }

    /// The next string begins elsewhere on the page.
    pub fn separate(&mut self) {
        if std::mem::take(&mut self.ends_with_hyphen) {
            self.is_joined = true;
        } else {
            self.end_word();
        }
    }

    /// The joined words since the last call.
    pub fn take(&mut self) -> String {
        self.end_word();
        std::mem::take(&mut self.joined)
    }

    fn end_word(&mut self) {
        if std::mem::take(&mut self.is_joined) {
            self.joined.push_str(&self.word);
            self.joined.push('\n');
        }
        self.word.clear();
        self.ends_with_hyphen = false;
    }
}
