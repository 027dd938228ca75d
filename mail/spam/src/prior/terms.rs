//! Turns what a sender wrote into the prior's terms: words, and pairs of neighbouring words.
//!
//! Spam pastes its victim's address into the text, so that a word such as `example.org` means something only beside the
//! To field. Such words become placeholders in capitals: "Dear ann.lee, example.org holds 12 mails" is read as
//! `dear USER DOMAIN holds 0 mails`. The weights must be trained again after any change here.

use rustc_hash::FxHashSet;

use crate::Excerpt;
use crate::features::is_invisible;
use crate::limits::{PRIOR_END_BYTES_MAX, PRIOR_START_BYTES_MAX};
use crate::rules::with_parents;

/// The first words of a line after which the text is another message's: forwarded, answered or returned.
const QUOTED_FIELDS: [&str; 11] = [
    "Subject:",
    "Received:",
    "Return-Path:",
    "Sent:",
    "Betreff:",
    "Objet:",
    "Objet :",
    "Asunto:",
    "Oggetto:",
    "Onderwerp:",
    "Assunto:",
];

/// The verbs of the line that introduces a quotation, which ends with a colon.
const QUOTING_VERBS: [&str; 7] = ["wrote:", "schrieb", "a écrit", "escribió", "ha scritto", "schreef", "escreveu"];

/// The share of [`is_english_word`] from which a text is English. Prose has over 20 %, and a terse notice 5 %.
const ENGLISH_PERCENT_MIN: usize = 4;

/// For each placeholder of the recipient, the terms that say that it is in the author's name, or in the subject.
const PLACED: [(&str, [&str; 2]); 3] = [
    ("RECIPIENT", ["name:RECIPIENT", "subject:RECIPIENT"]),
    ("DOMAIN", ["name:DOMAIN", "subject:DOMAIN"]),
    ("USER", ["name:USER", "subject:USER"]),
];

/// The words of an English message, without what it quotes.
pub struct Passages {
    name: Words,
    subject: Words,
    text: Words,
}

/// In lower case but for placeholders. A space follows each, so that a pair is a slice.
#[derive(Default)]
struct Words {
    joined: String,
    /// The position of each space.
    ends: Vec<usize>,
}

/// The address in To, and its parts. All are in lower case and not empty.
#[derive(Clone, Copy)]
struct Recipient<'a> {
    address: &'a str,
    user: &'a str,
    domain: &'a str,
}

impl Passages {
    /// `None` for other languages, and for a message whose text is mixed with one that it forwards or returns.
    pub fn of(excerpt: &Excerpt) -> Option<Self> {
        if excerpt.embeds_message {
            return None;
        }

        let recipient = Recipient::of(excerpt);
        let name = excerpt.authors.first().map(|author| author.name.as_str());
        let passages = Self {
            name: Words::of(name, recipient),
            subject: Words::of([excerpt.subject.as_str()], recipient),
            text: Words::of(own_lines(&excerpt.text), recipient),
        };
        passages.is_english().then_some(passages)
    }

    /// Each term once.
    pub fn terms(&self) -> FxHashSet<&str> {
        let mut terms = FxHashSet::default();
        terms.reserve(2 * (self.subject.ends.len() + self.text.ends.len()));
        for words in [&self.subject, &self.text] {
            terms.extend(words.runs(1).chain(words.runs(2)));
        }

        for (placeholder, placed) in PLACED {
            for (words, term) in [&self.name, &self.subject].into_iter().zip(placed) {
                terms.extend(words.runs(1).any(|word| word == placeholder).then_some(term));
            }
        }
        terms
    }

    fn is_english(&self) -> bool {
        let english = self.subject.runs(1).chain(self.text.runs(1)).filter(|word| is_english_word(word)).count();
        // By octets, because a sentence of Chinese is one word. A word of English has about five, with its space.
        let words = (self.subject.joined.len() + self.text.joined.len()) / 5;
        english > 0 && 100 * english >= ENGLISH_PERCENT_MIN * words
    }
}

/// The frequent words that other languages lack: not "is", "we", "to", "for" or "will".
fn is_english_word(word: &str) -> bool {
    matches!(
        word,
        "the" | "and" | "you" | "your" | "with" | "this" | "that" | "our" | "please" | "from" | "not" | "if" | "can"
    )
}

/// The start of a text and its end, which has the request and the small print, up to the first quoted message.
fn own_lines(text: &str) -> impl Iterator<Item = &str> {
    let (start, rest) = text.split_at(text.floor_char_boundary(PRIOR_START_BYTES_MAX));
    let end = &rest[rest.ceil_char_boundary(rest.len().saturating_sub(PRIOR_END_BYTES_MAX))..];

    let begins_quotation = |line: &str| {
        (line.ends_with(':') && QUOTING_VERBS.iter().any(|verb| line.contains(verb)))
            || QUOTED_FIELDS.iter().any(|field| line.starts_with(field))
    };
    let lines = start.lines().chain(end.lines()).map(str::trim);
    lines.take_while(move |line| !begins_quotation(line)).filter(|line| !line.starts_with('>'))
}

impl<'a> Recipient<'a> {
    /// `None` where honest mail repeats the address: a list has it in each subject and footer, a reply quotes it, and a
    /// colleague's signature has the domain.
    fn of(excerpt: &'a Excerpt) -> Option<Self> {
        let is_list_post = excerpt.sender_fields.iter().any(|(name, _)| *name == "list-id");
        if is_list_post || !excerpt.references.is_empty() {
            return None;
        }

        let address = excerpt.recipient.as_deref()?;
        let (user, domain) =
            address.rsplit_once('@').filter(|(user, domain)| !user.is_empty() && !domain.is_empty())?;

        let author_domain = excerpt.authors.first().and_then(|author| author.address.rsplit_once('@'));
        let is_colleague = author_domain.is_some_and(|(_, host)| with_parents(host).any(|parent| parent == domain));
        (!is_colleague).then_some(Self { address, user, domain })
    }
}

impl Words {
    fn of<'a>(lines: impl IntoIterator<Item = &'a str>, recipient: Option<Recipient<'_>>) -> Self {
        let mut words = Self::default();
        for line in lines {
            for piece in line.to_lowercase().split_whitespace() {
                words.add_piece(piece, recipient);
            }
        }
        words
    }

    /// Each run of so many words.
    fn runs(&self, length: usize) -> impl Iterator<Item = &str> {
        let starts = std::iter::once(0).chain(self.ends.iter().map(|end| end + 1));
        starts.zip(self.ends.iter().skip(length - 1)).map(|(start, end)| &self.joined[start..*end])
    }

    /// `piece` is what stands between two spaces.
    fn add_piece(&mut self, piece: &str, recipient: Option<Recipient<'_>>) {
        let is_plain = piece.bytes().all(|octet| octet.is_ascii_lowercase());
        // "Dear Ann" is how everybody greets ann@example.org, but only a program writes "Dear ann.lee".
        let is_user = |user: &str| {
            piece.trim_matches(|character: char| character.is_ascii_punctuation()) == user
                && !user.chars().all(char::is_alphabetic)
        };
        match recipient {
            _ if is_plain => self.push(piece),
            Some(to) if is_user(to.user) => self.push("USER"),
            _ if piece.contains("://") || piece.starts_with("www.") => {}
            Some(to) if piece.contains(to.address) => self.push("RECIPIENT"),
            _ if piece.contains('@') => self.push("ADDRESS"),
            Some(to) if piece.contains(to.domain) => self.push("DOMAIN"),
            _ => self.add_runs(piece),
        }
    }

    /// Adds runs of letters, runs of digits and the signs of money and excitement.
    fn add_runs(&mut self, mut rest: &str) {
        let is_letter = |character: char| character.is_alphabetic() || is_invisible(character);
        while let Some(first) = rest.chars().next() {
            let run_end = |belongs: &dyn Fn(char) -> bool| rest.find(|next| !belongs(next)).unwrap_or(rest.len());
            let length = match first {
                '0'..='9' => run_end(&|next| next.is_ascii_digit()),
                _ if is_letter(first) => run_end(&is_letter),
                _ => first.len_utf8(),
            };

            let run;
            (run, rest) = rest.split_at(length);
            match first {
                // Groups of three make large sums.
                '0'..='9' => self.push(if length == 3 { "000" } else { "0" }),
                '$' | '€' | '£' => self.push("$"),
                '%' | '!' | '?' | 'a'..='z' if run.is_ascii() => self.push(run),
                _ if is_letter(first) => self.push(&run.replace(is_invisible, "")),
                _ => {}
            }
        }
    }

    fn push(&mut self, word: &str) {
        if !word.is_empty() {
            self.joined.push_str(word);
            self.ends.push(self.joined.len());
            self.joined.push(' ');
        }
    }
}
