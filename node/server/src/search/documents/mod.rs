//! Fills a second index with the text of attached documents. It has its own thread, so no document delays the indexing
//! of messages (I16), and a child process for each document. docs/decisions/search-in-documents.md has the reasons.

mod account;
pub mod child;
mod outcome;
mod parent;

pub(super) use account::Cursor;
pub use outcome::Outcome;
