//! Channel binding: a value that both ends derive from their TLS connection. A login that covers it cannot be relayed
//! over another connection, not even by a host with a valid certificate.

/// The `tls-exporter` value of a connection (RFC 9266 section 2). It is no secret (section 4.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChannelBinding(pub [u8; 32]);

impl ChannelBinding {
    /// The label under which TLS exports it.
    pub const LABEL: &[u8] = b"EXPORTER-Channel-Binding";
}
