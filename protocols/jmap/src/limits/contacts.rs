//! Bounds of contacts.

use model::limits::OBJECT_BYTES_MAX;

/// Cards that are read at a time: with the largest pictures they are 16 MiB.
pub const CARDS_PER_READ: usize = 64;
/// Memory of the cards in one response: a thousand without pictures have a hundredth.
pub const CARDS_BYTES_MAX: usize = 50_000_000;
/// Words that one condition looks for: more than somebody types.
pub const QUERY_WORDS_MAX: usize = 32;
/// Octets of the name of an address book (RFC 9610 section 2).
pub const ADDRESS_BOOK_NAME_BYTES_MAX: usize = 255;
/// Bytes of a card's `uid`: a URI.
pub const UID_BYTES_MAX: usize = 1_024;
/// Bytes of a vCard: phones write pictures of several MB, and the card is imported without them.
pub const VCARD_BYTES_MAX: usize = 8 * 1024 * 1024;
/// Lines of a vCard, pictures aside: each property costs some microseconds, and more than that when there are thousands.
pub const VCARD_PROPERTIES_MAX: usize = 2_000;
/// Bytes of the URI of a picture that an imported card keeps. A quarter of the card stays free.
pub const PICTURE_BYTES_MAX: usize = OBJECT_BYTES_MAX / 4 * 3;
