//! Bounds of DKIM signatures. What is beyond a bound is not verified, or not signed; the message itself is never refused here.

/// Octets of a header section that can be signed or verified: that of 100,000 short fields. Real ones are below 64 KiB.
pub const HEADER_BYTES_MAX: usize = 1024 * 1024;

/// Signatures that are verified, from the top. Each costs a query to the DNS, and perhaps another hash of the body. Mail through a
/// list and a service that sends for others has three or four (RFC 6376 section 8.4 asks for a bound).
pub const SIGNATURES_MAX: usize = 8;

/// Octets of one DKIM-Signature field: an RSA signature of 8,192 bits takes 1.4 KiB, a long `h=` some more.
pub const SIGNATURE_BYTES_MAX: usize = 16 * 1024;

/// Octets of a key record that are parsed: a key of 8,192 bits takes 1.4 KiB.
pub const KEY_RECORD_BYTES_MAX: usize = 8 * 1024;

/// Bits of an RSA key that is accepted (RFC 8301 section 3.2: shorter keys must not be considered valid).
pub const RSA_BITS_MIN: usize = 1024;

/// Largest RSA key that is accepted, in bits: the time to verify grows with the square.
pub const RSA_BITS_MAX: usize = 8192;
