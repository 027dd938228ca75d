//! The version of the protocol between nodes and its ALPN names; [`crate::transport`] has the grammar.

/// The version of the transport protocol, in front of every stream.
pub const VERSION: u8 = 1;
/// The ALPN protocols of members (RFC 7301). They have one grammar; releases up to 0.14.0 know only the second name.
const MEMBER_PROTOCOLS: [&[u8]; 2] = [b"mailnode/2", b"mailnode/1"];
/// The ALPN protocol of nodes that want to join.
pub const JOIN_PROTOCOL: &[u8] = b"mailnode-join/1";

/// The oldest release that a node talks to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// During a rolling upgrade it may run on any peer.
    PreviousRelease,
    /// The data is from before the previous release, so a peer that is not upgraded yet is too old.
    ThisRelease,
}

impl Reach {
    /// The ALPN protocols that a member offers and accepts.
    pub fn protocols(self) -> Vec<Vec<u8>> {
        let offered = match self {
            Reach::PreviousRelease => &MEMBER_PROTOCOLS[..],
            Reach::ThisRelease => &MEMBER_PROTOCOLS[..1],
        };
        offered.iter().map(|name| name.to_vec()).collect()
    }
}

/// Whether a handshake has agreed on a protocol of members.
pub fn is_of_members(protocol: Option<&[u8]>) -> bool {
    protocol.is_some_and(|name| MEMBER_PROTOCOLS.contains(&name))
}
