//! The words of a text as a search sees them, and whether a text has those that somebody looks for. The full-text index and a
//! scan of messages share this crate, so that both give the same results.
//!
//! Pure: no files, no knowledge of messages beyond the names of their fields.
#![forbid(unsafe_code)]

mod fold;
mod lexer;
mod phrase;
mod script;
mod strings;
mod symbols;
mod texts;

pub use lexer::{Kind, Lexer, Word};
pub use phrase::{Phrase, PhraseWord};
pub use script::wraps_anywhere;
pub use strings::{Scope, Strings, Substring, for_each_token};
pub use texts::{Condition, Field, Question, Texts, WordList, occurrences};

/// Bytes of a folded word; the rest is left out. Longer ones are codes in links, of which the beginning is enough.
pub const WORD_BYTES_MAX: usize = 40;
