//! Splits text into tokens and collects their distinct hashes (32-bit FNV-1a over code points).

use crate::limits::FEATURES_MAX;

/// Slots of the set of hashes, which is never more than half full.
const SLOTS: usize = (2 * FEATURES_MAX).next_power_of_two();

/// Runs of one class of characters that make a shape.
const SHAPE_RUNS_MAX: usize = 12;

/// Octets of a word. Longer ones are identifiers or encoded data.
const WORD_BYTES_MAX: usize = 40;

pub(super) struct Tokens {
    /// Open addressing; 0 is a free slot.
    slots: [u32; SLOTS],
    count: usize,
    count_max: usize,
}

#[derive(Clone, Copy, PartialEq)]
enum Class {
    Space,
    Word,
    /// Of a script that is written without spaces, or whose words take many suffixes.
    Unspaced,
    Symbol,
}

impl Tokens {
    pub(super) fn new() -> Self {
        Self { slots: [0; SLOTS], count: 0, count_max: 0 }
    }

    /// Sets the total beyond which tokens are dropped.
    pub(super) fn allow(&mut self, count_max: usize) {
        self.count_max = count_max.min(FEATURES_MAX);
    }

    pub(super) fn into_hashes(self) -> Vec<u32> {
        self.slots.into_iter().filter(|hash| *hash != 0).collect()
    }

    /// Adds a text as one token.
    pub(super) fn add(&mut self, kind: &str, text: &str) {
        self.insert(hash_lowercase(seed(kind), text));
    }

    /// Adds the last one, two and three labels.
    pub(super) fn add_host(&mut self, kind: &str, host: &str) {
        let mut hash = seed(kind);
        for label in host.rsplit('.').take(3) {
            hash = hash_lowercase(step(hash, '.'), label);
            self.insert(hash);
        }
    }

    /// Adds the pattern of letters, digits and symbols: `Ann.Lee1984` is `Aa.Aa0`.
    pub(super) fn add_shape(&mut self, kind: &str, text: &str) {
        let mut last = None;
        let classes = text.chars().map(|character| match character {
            '0'..='9' => '0',
            'A'..='Z' => 'A',
            'a'..='z' | '\u{80}'.. => 'a',
            symbol => symbol,
        });
        let runs = classes.filter(|class| last.replace(*class) != Some(*class));
        self.insert(runs.take(SHAPE_RUNS_MAX).fold(step(seed(kind), '~'), step));
    }

    /// Adds words, runs of symbols, and pairs of characters of scripts without spaces.
    pub(super) fn add_words(&mut self, kind: &str, mut text: &str) {
        let seed = seed(kind);
        while let Some(first) = text.chars().next().filter(|_| self.count < self.count_max) {
            let current = class(first);
            let run;
            (run, text) = text.split_at(text.find(|next| class(next) != current).unwrap_or(text.len()));
            match current {
                Class::Space => {}
                Class::Symbol => self.insert(run.chars().take(3).fold(seed, step)),
                Class::Word if run.len() > WORD_BYTES_MAX => self.insert(seed),
                Class::Word => {
                    self.insert(hash_lowercase(seed, run));
                    if run.len() > 2 && run.bytes().all(|octet| octet.is_ascii_uppercase()) {
                        self.insert(run.chars().fold(seed, step));
                    }
                }
                Class::Unspaced => {
                    for (left, right) in run.chars().zip(run.chars().skip(1).chain([' '])) {
                        self.insert(step(step(seed, left), right));
                    }
                }
            }
        }
    }

    fn insert(&mut self, hash: u32) {
        let hash = hash.max(1);
        let mut slot = (hash ^ (hash >> 16)) as usize % SLOTS;
        while self.count < self.count_max && self.slots[slot] != hash {
            if self.slots[slot] == 0 {
                self.slots[slot] = hash;
                self.count += 1;
                return;
            }
            slot = (slot + 1) % SLOTS;
        }
    }
}

fn class(character: char) -> Class {
    match character {
        'a'..='z' | 'A'..='Z' | '0'..='9' => Class::Word,
        '\0'..=' ' => Class::Space,
        _ if character.is_ascii() => Class::Symbol,
        // Thai and Lao, Myanmar, Khmer, kana and Han, Hangul.
        '\u{e00}'..='\u{eff}'
        | '\u{1000}'..='\u{109f}'
        | '\u{1780}'..='\u{17ff}'
        | '\u{3040}'..='\u{9fff}'
        | '\u{ac00}'..='\u{d7af}' => Class::Unspaced,
        _ if character.is_alphanumeric() || is_invisible(character) => Class::Word,
        _ if character.is_whitespace() => Class::Space,
        _ => Class::Symbol,
    }
}

/// Senders put these into words to hide them from filters.
fn is_invisible(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{34f}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
}

fn seed(kind: &str) -> u32 {
    step(kind.chars().fold(0x811c_9dc5, step), ':')
}

/// All digits count as 0, so that no token is a year or a version.
fn hash_lowercase(seed: u32, text: &str) -> u32 {
    text.chars().fold(seed, |hash, character| match character {
        '0'..='9' => step(hash, '0'),
        _ if character.is_ascii() => step(hash, character.to_ascii_lowercase()),
        _ if is_invisible(character) => hash,
        _ => character.to_lowercase().fold(hash, step),
    })
}

fn step(hash: u32, character: char) -> u32 {
    (hash ^ u32::from(character)).wrapping_mul(0x0100_0193)
}
