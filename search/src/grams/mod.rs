//! The postings of [`words::Grams`], in a file of their own in each segment. A message has several times more grams than
//! distinct words. They are small numbers, so a counting sort inverts them much faster than tantivy's hash table of terms.

mod file;
mod list;
mod plugin;

pub use file::GramFile;
pub use list::encode_gaps;
pub use plugin::GramPlugin;
