//! Reads the files in `signs/` into an index of phrases. A file describes one kind of spam:
//!
//! ```text
//! [story 24 core]             a family, and the most tenths that it counts; the kind needs one core family
//! 12 next of kin, sole heir   a sign's tenths and phrases; it counts once, however many of them occur
//!    my|our |dear late client an indented line has more phrases; `|` separates choices, which can be empty
//! 10 @shouted-text            a sign of the message's form, from `form.rs`
//! ```
//!
//! Case and punctuation are ignored. `$` is any currency sign, `000` any three digits and `0` any other number.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::sync::LazyLock;

use super::words::{self, Letters};
use crate::reason::Cause;

/// Each kind of spam, and the reason that it gives. Of equal points the last is reported.
pub static KINDS: [(Cause, &str); 5] = [
    (Cause::Advertising, include_str!("signs/advertising.txt")),
    (Cause::Scam, include_str!("signs/advance-fee.txt")),
    (Cause::Scam, include_str!("signs/extortion.txt")),
    (Cause::Scam, include_str!("signs/invoice.txt")),
    (Cause::Scam, include_str!("signs/phishing.txt")),
];

/// Families that speak for a message of any kind.
const HONEST: &str = include_str!("signs/honest.txt");

/// Built on first use.
pub static TABLE: LazyLock<Table> = LazyLock::new(Table::read);

#[derive(Default)]
pub struct Table {
    pub families: Vec<Family>,
    pub signs: Vec<Sign>,
    /// By its hash, each phrase and each beginning of one, with the positions of the signs that it completes.
    pub phrases: HashMap<u64, Vec<usize>, BuildHasherDefault<Hashed>>,
    /// The name after `@`, and the position of its sign.
    pub forms: Vec<(&'static str, usize)>,
}

/// Signs that say much the same, and so have a common bound.
pub struct Family {
    /// The position in [`KINDS`]; `None` for [`HONEST`].
    pub kind: Option<usize>,
    pub tenths_max: i32,
    pub is_core: bool,
}

pub struct Sign {
    pub family: usize,
    pub tenths: i32,
}

/// For keys that are hashes already. Senders cannot add keys, so they cannot make them collide.
#[derive(Default)]
pub struct Hashed(u64);

impl Table {
    fn read() -> Table {
        let mut table = Table::default();
        let kinds = KINDS.iter().enumerate().map(|(kind, (_, text))| (Some(kind), *text));
        for (kind, text) in kinds.chain([(None, HONEST)]) {
            for line in lines(text) {
                let added = table.add(kind, line);
                debug_assert!(added.is_some(), "malformed line: {line}");
            }
        }
        table
    }

    fn add(&mut self, kind: Option<usize>, line: &'static str) -> Option<()> {
        if let Some(heading) = line.strip_prefix('[') {
            let mut words = heading.strip_suffix(']')?.split(' ').skip(1);
            let tenths_max = words.next()?.parse().ok()?;
            self.families.push(Family { kind, tenths_max, is_core: words.next() == Some("core") });
            return Some(());
        }
        let (tenths, phrases) = line.split_once(' ')?;
        if !tenths.is_empty() {
            self.signs.push(Sign { family: self.families.len().checked_sub(1)?, tenths: tenths.parse().ok()? });
        }
        let sign = self.signs.len().checked_sub(1)?;
        for phrase in phrases.trim().split(", ") {
            match phrase.strip_prefix('@') {
                Some(name) => self.forms.push((name, sign)),
                None => self.add_phrase(phrase, sign),
            }
        }
        Some(())
    }

    fn add_phrase(&mut self, phrase: &str, sign: usize) {
        let mut hashes = vec![0];
        for choices in phrase.split(' ') {
            let pairs = hashes.iter().flat_map(|hash| choices.split('|').map(move |choice| (*hash, choice)));
            hashes = pairs.map(|(hash, choice)| self.add_beginning(hash, choice)).collect();
        }
        for hash in hashes {
            self.phrases.entry(hash).or_default().push(sign);
        }
    }

    /// A choice can be several words, such as `don't` or `e-mail`, or none.
    fn add_beginning(&mut self, mut hash: u64, choice: &str) -> u64 {
        words::split(choice, &mut Letters::default(), |word| {
            hash = words::extend(hash, word);
            self.phrases.entry(hash).or_default();
        });
        hash
    }
}

/// Without comments and empty lines.
fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'))
}

impl Hasher for Hashed {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = bytes.iter().fold(self.0, |hash, byte| words::extend(hash, u64::from(*byte)));
    }

    fn write_u64(&mut self, hash: u64) {
        self.0 = hash ^ (hash >> 32);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}
