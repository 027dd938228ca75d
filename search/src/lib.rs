//! The full-text index of one node: which Emails of an account have certain words or strings. Derived from rows and bodies and rebuilt when
//! it is missing, damaged or of another version (I13).
//!
//! One [`Writer`] takes texts in and commits them with how far each account is indexed; any number of [`Reader`]s answer. Both
//! block. Knows texts and ids, not where they come from.
#![forbid(unsafe_code)]

mod erasure;
mod error;
mod index;
mod limits;
mod merge_policy;
mod postings;
mod reader;
mod schema;
mod segment;
mod waiting;
mod writer;

pub use erasure::Purge;
pub use error::Error;
pub use index::{open, open_documents};
pub use reader::{Found, Reader};
pub use schema::Progress;
pub use words::{Condition, Field, Phrase, Question, Texts};
pub use writer::Writer;
