//! Hands the words of a text to tantivy, and counts what its indexing thread has taken, so that texts do not pile up before it.

use crate::limits::{WAIT_MS, WAITING_BYTES_MAX};
use model::AccountId;
use parking_lot::{Condvar, Mutex};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::str::Chars;
use std::sync::Arc;
use std::time::Duration;
use tantivy::tokenizer::{Token, TokenStream, Tokenizer};
use words::Lexer;

/// The name under which the index knows [`Tokens`].
pub const WORDS: &str = "words";
/// The name under which the index knows [`Characters`].
pub const CHARACTERS: &str = "characters";

/// A text for [`Tokens`], or the term of a word. Every term begins with its account, so that a prefix is expanded to the words
/// of that account alone.
pub fn of_account(account: AccountId, text: &str) -> String {
    format!("{:x} {text}", account.0)
}

/// Cuts texts for the index; they come from [`of_account`].
#[derive(Clone, Default)]
pub struct Tokens {
    waiting: Waiting,
    token: Token,
    word: String,
}

/// Bytes of texts on their way to the indexing thread. Clones share it.
#[derive(Clone, Default)]
pub struct Waiting(Arc<(Mutex<u64>, Condvar)>);

impl Waiting {
    /// Adds bytes, after waiting until there is room for them or the indexing thread seems to be gone.
    pub fn add(&self, bytes: usize) {
        let (waiting, taken) = &*self.0;
        let mut waiting = waiting.lock();
        if *waiting > WAITING_BYTES_MAX {
            taken.wait_while_for(&mut waiting, |waiting| *waiting > WAITING_BYTES_MAX, Duration::from_millis(WAIT_MS));
        }
        *waiting += bytes as u64;
    }

    fn take(&self, bytes: usize) {
        let (waiting, taken) = &*self.0;
        let mut waiting = waiting.lock();
        *waiting = waiting.saturating_sub(bytes as u64);
        taken.notify_all();
    }
}

impl Tokens {
    /// Counts in `waiting`.
    pub fn new(waiting: Waiting) -> Tokens {
        Tokens { waiting, ..Tokens::default() }
    }
}

impl Tokenizer for Tokens {
    type TokenStream<'a> = Stream<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> Stream<'a> {
        self.waiting.take(text.len());
        self.token.reset();
        let (account, text) = text.split_at(text.find(' ').map_or(0, |space| space + 1));
        Stream { account, lexer: Lexer::new(text), token: &mut self.token, word: &mut self.word }
    }
}

/// The words of one text.
pub struct Stream<'a> {
    account: &'a str,
    lexer: Lexer<'a>,
    token: &'a mut Token,
    word: &'a mut String,
}

impl TokenStream for Stream<'_> {
    fn advance(&mut self) -> bool {
        // A panic would end tantivy's thread, and again each time this text is retried (I16).
        let Ok(Some(word)) = catch_unwind(AssertUnwindSafe(|| self.lexer.next(self.word))) else { return false };
        self.token.text.clear();
        self.token.text.push_str(self.account);
        self.token.text.push_str(self.word);
        self.token.position = self.token.position.wrapping_add(1);
        (self.token.offset_from, self.token.offset_to) = (word.range.start, word.range.end);
        true
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}

/// Takes each character of a text as a word.
#[derive(Clone, Default)]
pub struct Characters {
    waiting: Waiting,
    token: Token,
}

impl Characters {
    /// Counts in `waiting`.
    pub fn new(waiting: Waiting) -> Characters {
        Characters { waiting, ..Characters::default() }
    }
}

impl Tokenizer for Characters {
    type TokenStream<'a> = CharacterStream<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> CharacterStream<'a> {
        self.waiting.take(text.len());
        self.token.reset();
        CharacterStream { text: text.chars(), token: &mut self.token }
    }
}

/// The characters of one text.
pub struct CharacterStream<'a> {
    text: Chars<'a>,
    token: &'a mut Token,
}

impl TokenStream for CharacterStream<'_> {
    fn advance(&mut self) -> bool {
        let Some(character) = self.text.next() else { return false };
        self.token.text.clear();
        self.token.text.push(character);
        self.token.position = self.token.position.wrapping_add(1);
        true
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}
