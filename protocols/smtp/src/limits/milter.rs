//! Bounds of the milter protocol.

use std::time::Duration;

/// Longest packet of a filter in bytes. Those of libmilter are at most 1 MiB and in practice below 64 KiB.
pub const PACKET_BYTES_MAX: usize = 1024 * 1024;

/// Bytes of a body sent at a time (`MILTER_CHUNK_SIZE` of libmilter).
pub const BODY_CHUNK_BYTES_MAX: usize = 65_535;

/// Changes that a filter may ask for in one message, apart from those of its envelope and body.
pub const CHANGES_MAX: usize = 100;

/// Changes of one envelope: a filter may replace each of a thousand recipients.
pub const ENVELOPE_CHANGES_MAX: usize = 2_048;

/// Bytes of an address that a filter names, with its ESMTP parameters: a command line of SMTP fits.
pub const PATH_BYTES_MAX: usize = 1_024;

/// Bytes of a header field that a filter adds.
pub const VALUE_BYTES_MAX: usize = 16 * 1024;

/// Time for a connection to a filter, and for its answer to the offer.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// Time for the answer to a step. Postfix waits as long.
pub const STEP_TIMEOUT: Duration = Duration::from_secs(30);

/// Time for the decision on a whole message, less than a client waits for the reply to its end (RFC 5321 section 4.5.3.2.6). It begins
/// anew when the filter says that it needs more.
pub const MESSAGE_TIMEOUT: Duration = Duration::from_secs(300);
