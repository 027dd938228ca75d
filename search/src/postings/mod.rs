//! The inverted index of texts, in two files of each of tantivy's segments. tantivy's own postings take several times the
//! CPU time, and its dictionary cannot find the terms that contain a string.
//!
//! Each account has a [`Section`] for each column: its terms in order, and for each the documents and positions.

mod dictionary;
mod filter;
mod inverter;
mod list;
mod merge;
mod output;
mod pattern;
mod plugin;
mod sequence;

pub use dictionary::Dictionary;
pub use pattern::Pattern;
pub use plugin::PostingsPlugin;
pub use sequence::mark_documents;

use model::AccountId;
use words::{Field, Scope};

/// The extension of the file with the [`list`] of each term.
const LISTS: &str = "lists";
/// That of the [`dictionary`].
const TERMS: &str = "terms";
/// Precedes and follows each term in the dictionary. No term has it, because it is not in UTF-8.
const BORDER: u8 = 0xff;

/// The terms of one account in one column. A search never visits those of another account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Section {
    column: u64,
    account: u64,
}

impl Section {
    const STRINGS: u64 = 32;
    /// The only term of [`Self::unknown`].
    pub const UNKNOWN_TERM: &[u8] = b"?";

    /// Of the documents whose texts could not be read.
    pub fn unknown(account: AccountId) -> Section {
        Section { column: 0, account: account.0 }
    }

    /// Of the words of a field.
    pub fn words(account: AccountId, field: Field) -> Section {
        Section { column: 1 + field as u64, account: account.0 }
    }

    /// Of the tokens of a scope.
    pub fn strings(account: AccountId, scope: Scope) -> Section {
        Section { column: Self::STRINGS + scope as u64, account: account.0 }
    }

    /// The length of the [`filter`] for terms of this length. Words are only looked up by their beginning, and have none.
    fn filter_bytes(self, terms_bytes: usize) -> usize {
        if self.column < Self::STRINGS { 0 } else { terms_bytes.div_ceil(filter::TERM_BYTES_PER_BYTE) }
    }
}
