//! Bounds of one document, each with its reason.

/// The start of a file by which it is recognised: PDF readers accept so much junk before the header.
pub const HEAD_BYTES: usize = 1024;
/// Text of a document: some 700 pages. It is indexed in one piece.
pub const TEXT_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Decompressed XML of an Office file. Markup takes up to fifty times the space of its text.
pub const XML_BYTES_MAX: u64 = 128 * 1024 * 1024;
/// One decompressed stream of a PDF, other than images. A page with a detailed map has a few megabytes.
pub const STREAM_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Nesting of a PDF's form XObjects, which are read recursively.
pub const FORM_DEPTH_MAX: usize = 16;
