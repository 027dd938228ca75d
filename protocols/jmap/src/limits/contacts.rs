//! Bounds of contacts.

use model::limits::OBJECT_BYTES_MAX;

/// Cards that are read at a time: with the largest pictures they are 16 MiB.
pub const CARDS_PER_READ: usize = 64;
/// Memory of the cards in one response: a thousand without pictures have a hundredth.
pub const CARDS_BYTES_MAX: usize = 50_000_000;
/// Query results that a node keeps for clients that page through them: 1.5 MB each for a full address book.
pub const CACHED_QUERIES_MAX: usize = 16;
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
/// Lines of a CSV file that are searched for its header: people put a title above it.
pub const CSV_TITLE_LINES_MAX: usize = 20;
/// Columns of a CSV file. Outlook writes 92, and Google some for each number and address of its largest contact.
pub const CSV_COLUMNS_MAX: usize = 500;
/// Characters of the name of a contact, property or column in the report of an import: enough to recognise it.
pub const REPORTED_NAME_CHARACTERS_MAX: usize = 60;
/// Dropped properties that are named for one card. More mean that it is no vCard.
pub const REPORTED_PROPERTIES_MAX: usize = 10;
