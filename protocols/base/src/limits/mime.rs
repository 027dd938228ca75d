//! Bounds of the MIME views. Beyond a bound the view gets coarser (a field is not parsed, a part is not split);
//! offsets and sizes stay exact and the message itself is never altered or refused here.

/// Octets of one header section that are parsed; fields behind are not seen, though offsets count them.
/// Real headers with long ARC and DKIM chains stay under 64 KiB; four times that leaves room.
pub const HEADER_SECTION_BYTES_MAX: usize = 256 * 1024;

/// Parts in one message; the last one allowed takes the rest of the message as an opaque leaf, a file named
/// `remaining-parts.txt`. Large digests have some hundreds, a folder that is sent as attachments may have thousands.
pub const PARTS_MAX: usize = 5000;

/// Nesting of parts; a multipart or message deeper than this is an opaque leaf.
/// One forward costs three levels, so twenty forwards of forwards fit; it also bounds recursion over the tree.
pub const DEPTH_MAX: usize = 64;

/// Parameters kept per Content-Type or Content-Disposition field; the rest are dropped.
/// RFC 2231 continuations count singly, and a long file name needs a dozen.
pub const PARAMETERS_MAX: usize = 64;

/// Octets of a multipart boundary. RFC 2046 section 5.1.1 allows 70; broken generators exceed it.
/// Beyond, the field is taken as invalid, which makes the part plain text.
pub const BOUNDARY_BYTES_MAX: usize = 256;

/// Octets kept of one field value (Subject, Message-ID, one parameter, a display name); the rest is cut.
/// Ten times the longest line RFC 5322 section 2.1.1 allows, and a little more.
pub const FIELD_VALUE_BYTES_MAX: usize = 16 * 1024;

/// Addresses kept in one envelope, all fields together: four times RCPT's usual bound of 1000.
pub const ADDRESSES_MAX: usize = 4000;

/// Octets behind an address that are searched for another one without a comma between: a whole line. It keeps the
/// work on a list linear.
pub const ADDRESS_LOOKAHEAD_BYTES_MAX: usize = 1000;

/// Octets that the descriptions of all parts and their embedded envelopes may keep together. Beyond, a part
/// keeps its type and offsets only. It bounds the memory and the stored record of a hostile message.
pub const STRUCTURE_BYTES_MAX: usize = 1024 * 1024;

/// Octets of one encoded word. RFC 2047 section 2 allows 75 and mailers exceed it; what is longer stays undecoded.
/// It also bounds the work on a field made of beginnings of encoded words.
pub const ENCODED_WORD_BYTES_MAX: usize = 2048;

/// Octets of one read from a message file while searching, decoding or previewing. A search holds some ten times
/// as much, for the same piece in its further forms.
pub const READ_CHUNK_BYTES: usize = 32 * 1024;

/// Octets of a search needle after folding. An IMAP line bound is of the same size; longer needles match nothing.
pub const NEEDLE_BYTES_MAX: usize = 8 * 1024;

/// Octets of the HTML of one message that are searched for references to its images.
pub const SEARCHED_BYTES_MAX: usize = 1024 * 1024;

/// Octets of the text of a message whose words are searched or indexed at once. A longer text is read in pieces.
pub const SEARCHED_PIECE_BYTES: usize = 1024 * 1024;

/// Octets that consecutive pieces share, so that a phrase is whole in one of them: far more than anybody types.
pub const SEARCHED_OVERLAP_BYTES: usize = 16 * 1024;

/// Octets at the beginning of HTML without a charset in which a `<meta>` element may name one. Browsers look at 1,024; mail has
/// long comments and style sheets before it.
pub const META_CHARSET_BYTES_MAX: usize = 16 * 1024;

/// Octets of a line break with the indentation and quote marks behind it that may be within a searched word.
pub const WRAP_GAP_BYTES_MAX: usize = 64;

/// White space held back at a line's end by the quoted-printable decoder until it knows whether the line ends
/// there; RFC 2045 section 6.7 allows 76 octets in a line, so a longer run is content.
pub const QUOTED_PRINTABLE_SPACE_BYTES_MAX: usize = 1000;

/// Digits from which a line behind the padding of base64 is more data: no word of a footer is as long.
pub const BASE64_HELD_DIGITS_MAX: usize = 48;

/// Path segments of a relative URL that names a part by the end of its Content-Location. Each one is a key in memory.
pub const LOCATION_SEGMENTS_MAX: usize = 8;

/// Characters of a preview (RFC 8970 section 3.1: at most 200).
pub const PREVIEW_CHARACTERS_MAX: usize = 200;

/// Lines of a text that are looked at for a preview. Newsletters open with many that show nothing.
pub const PREVIEW_LINES_MAX: usize = 500;

/// Texts looked at to find one that is not blank for a preview.
pub const PREVIEW_PARTS_MAX: usize = 8;

/// Decoded octets of a text read to make a preview. HTML mails open with tens of KiB of style sheets.
pub const PREVIEW_SOURCE_BYTES_MAX: usize = 128 * 1024;

/// A string longer than this is written to IMAP as a literal even if it could be quoted:
/// some clients bound the length of a line (RFC 2683 section 3.2.1.5).
pub const IMAP_QUOTED_BYTES_MAX: usize = 1000;
/// Message ids of one header by which a message is put into a thread: more than the rows of a thread know.
pub const RELATED_IDS_MAX: usize = 32;
/// Octets of a text by which SORT orders messages; texts that differ behind them only are equal. Long subjects fit, and the keys of
/// 100,000 messages take 25 MB at most.
pub const ORDER_TEXT_BYTES_MAX: usize = 256;

/// Octets of a line that is sent to another host, without its CRLF (RFC 5321 section 4.5.3.1.6). Longer ones are encoded or folded.
pub const SENT_LINE_BYTES_MAX: usize = 998;
