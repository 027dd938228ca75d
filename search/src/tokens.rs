//! Hands the words of a text to tantivy.

use model::AccountId;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tantivy::tokenizer::{Token, TokenStream, Tokenizer};
use words::Lexer;

/// The name under which the index knows [`Tokens`].
pub const WORDS: &str = "words";

/// A text for [`Tokens`], or the term of a word. Every term begins with its account, so that a prefix is expanded to the words
/// of that account alone.
pub fn of_account(account: AccountId, text: &str) -> String {
    format!("{:x} {text}", account.0)
}

/// Cuts texts for the index; they come from [`of_account`].
#[derive(Clone, Default)]
pub struct Tokens {
    token: Token,
    word: String,
}

impl Tokenizer for Tokens {
    type TokenStream<'a> = Stream<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> Stream<'a> {
        self.token.reset();
        let (account, text) = text.split_at(text.find(' ').map_or(0, |space| space + 1));
        self.token.text.push_str(account);
        Stream { account_bytes: account.len(), lexer: Lexer::new(text), token: &mut self.token, word: &mut self.word }
    }
}

/// The words of one text.
pub struct Stream<'a> {
    account_bytes: usize,
    lexer: Lexer<'a>,
    token: &'a mut Token,
    word: &'a mut String,
}

impl TokenStream for Stream<'_> {
    fn advance(&mut self) -> bool {
        let next = || self.lexer.next_behind(&mut self.token.text, self.account_bytes, self.word);
        // A panic would end tantivy's thread, and again each time this text is retried (I16).
        let Ok(Some(word)) = catch_unwind(AssertUnwindSafe(next)) else { return false };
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
