//! Bounds of reports between mail hosts: those that are composed, and those of others, which may be hostile.

/// Addresses of one record that get a report. Records name one or two.
pub const DESTINATIONS_MAX: usize = 5;

/// Signatures of one message that a report names (RFC 9990 section 3.1.3 allows 100): the first ones say where mail comes from.
pub const SIGNATURES_MAX: usize = 4;

/// Octets of an attachment that is unpacked: reports of the largest providers have less than 2 MB.
pub const PACKED_BYTES_MAX: u64 = 8 * 1024 * 1024;

/// Octets that come out of it. XML is read as a stream.
pub const XML_BYTES_MAX: u64 = 64 * 1024 * 1024;

/// The same for JSON, which is held in memory.
pub const JSON_BYTES_MAX: u64 = 4 * 1024 * 1024;

/// Octets of one text or tag of an XML report.
pub const XML_TEXT_BYTES_MAX: usize = 64 * 1024;

/// Elements of an XML report within each other: reports have six, extensions may have more.
pub const XML_DEPTH_MAX: usize = 32;

/// Attachments of a message that are looked at.
pub const ATTACHMENTS_MAX: usize = 4;

/// Source addresses that are kept of one report, each with its counts; the rest is counted together.
pub const SOURCES_MAX: usize = 100;

/// Source addresses that are counted while a report is read.
pub const SOURCES_COUNTED_MAX: usize = 10_000;

/// Octets of a name that is kept of a report.
pub const NAME_BYTES_MAX: usize = 255;
