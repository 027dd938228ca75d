//! Views of one message: its MIME tree, envelope, sections, decoded content, IMAP text forms, search and preview.
//! A message goes in as chunks (`Scanner`) or is read by ranges (`ReadAt`); it is never held whole.
//! This module never opens a file, never alters a stored message, and refuses none: odd input gives a coarser view.
//!
//! The usual way: at delivery every chunk is pushed into a [`Scanner`], whose [`Digest`] is stored beside the
//! message. Everything IMAP asks later is made from the digest alone, or from it and the file by ranges.

mod address;
pub mod automatic;
mod base_subject;
mod calendar;
mod charset;
mod content;
mod date;
mod digest;
mod encoded_word;
mod envelope;
mod header;
mod header_charset;
mod html;
mod imap_text;
mod needle;
mod order_keys;
mod own_text;
mod parameters;
mod part_header;
mod preview;
#[cfg(test)]
mod properties;
mod raw_text;
mod read_at;
mod related;
mod relations;
mod scanner;
mod search;
mod search_strings;
mod searched;
mod searched_parts;
mod section;
pub mod seven_bit;
mod structure;
mod structured;
#[cfg(test)]
mod testing;
mod thread_subject;
mod transfer;
mod tree;
mod undecoded;
mod unwrapped;
pub mod write;

pub use address::{
    Address, addresses, ambiguous_from, claimed_authors, is_unambiguous, with_plain_from, with_quoted_from,
};
pub use calendar::{CalendarSearch, calendar_text, mentions_calendar, scheduling_part};
pub use content::{PartText, part_text};
pub use date::SentDate;
pub use digest::{Digest, DigestSummary};
pub use encoded_word::decode_text;
pub use envelope::{AddressField, Envelope};
pub use header::{Field, Fields, FilterMode, fields, filter_fields, unfold};
pub use header_charset::{header_in_utf8, read_header};
pub use html::visible_text;
pub use imap_text::{body_text, bodystructure_text, envelope_text, nstring, string};
pub use needle::Needle;
pub use order_keys::OrderKeys;
pub use parameters::Parameter;
pub use preview::preview;
pub use raw_text::RawText;
pub use read_at::{RangeReader, ReadAt, read_range};
pub use related::{RelatedParts, related_root};
pub use relations::Relations;
pub use scanner::Scanner;
pub use search::{TextScope, TextSearch, envelope_contains, header_contains};
pub use searched::{WordSearch, searched_texts};
pub use searched_parts::{FileVisitor, visit_files};
pub use section::{SectionKind, find_part, section_range};
pub use structure::{Disposition, Part, Structure};
pub use structured::parse_structured;
pub use thread_subject::thread_subject;
pub use transfer::unescape;
pub use transfer::{Decoder, TransferEncoding, UnknownEncoding, decoded_size};
pub use undecoded::unless_panicked;
pub use undecoded::{is_lost, search_undecoded};
pub use unwrapped::unwrapped_text;
