//! Bounds of SPF and DMARC.

/// Terms of SPF records that ask the DNS, for one message (RFC 7208 section 4.6.4).
pub const SPF_TERMS_MAX: usize = 10;

/// Questions of these terms that may have no answer (RFC 7208 section 4.6.4).
pub const SPF_VOID_LOOKUPS_MAX: usize = 2;

/// Hosts of an `mx` or `ptr` whose addresses are looked up (RFC 7208 section 4.6.4).
pub const SPF_ADDRESS_LOOKUPS_MAX: usize = 10;

/// Octets of an SPF record: RFC 7208 section 3.4 advises 450, and some have 2,000.
pub const SPF_RECORD_BYTES_MAX: usize = 8 * 1024;

/// Labels of a domain below which a DMARC record is looked for at each level (RFC 9989 section 4.10).
pub const DMARC_LABELS_MAX: usize = 8;

/// Longest Authentication-Results field that is parsed, in octets. A longer one is removed.
pub const RESULTS_FIELD_BYTES_MAX: usize = 16 * 1024;

/// Domains in the From field that DMARC is evaluated for. RFC 9989 section 5.3.1 asks for one; messages with two are rare or hostile.
/// A message with more fails as if by `p=reject`.
pub const AUTHOR_DOMAINS_MAX: usize = 4;
