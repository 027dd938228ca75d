//! The way to other servers, as the queue sees it. `node` speaks SMTP there; a simulation counts.

use super::parcel::Parcel;
use super::result::RecipientResult;
use futures::future::BoxFuture;
use mail_core::directory::routing::{Hop, Relay};
use protocols::address::Address;
use protocols::smtp::Reply;

/// Where the routing table sends some recipients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextHop {
    /// The domain whose MX hosts get the mail. With a relay, that of the first recipient.
    pub domain: String,
    /// The host or socket that gets it instead.
    pub relay: Option<Relay>,
    /// Whether this cluster accepts their mail from anybody, and so may be among the domain's MX hosts.
    pub is_downstream: bool,
}

/// What a next hop said about a recipient in a probe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Probed {
    /// 2xx to RCPT.
    Accepted,
    /// 5xx to RCPT.
    Refused(Reply),
    /// The hop got as far as RCPT and did not decide. It may decide about other recipients.
    Undecided,
    /// No host got as far as RCPT.
    Unreachable,
}

/// Sends to other servers.
pub trait Outside: Send + Sync + 'static {
    /// Sends a parcel to a next hop. `places` are those of its recipients in the queue row; one result for each, in this
    /// order. Dropping the future ends the sending.
    fn send<'a>(
        &'a self,
        hop: &'a NextHop,
        parcel: &'a Parcel,
        places: &'a [u32],
    ) -> BoxFuture<'a, Vec<RecipientResult>>;

    /// Asks a next hop whether it would take mail for a recipient. Sends no message, and takes no session that a
    /// delivery could use. Dropping the future ends the probe.
    fn probe<'a>(&'a self, hop: &'a NextHop, recipient: &'a Address) -> BoxFuture<'a, Probed>;

    /// Closes connections that wait for further messages: the queue stops.
    fn close(&self) -> BoxFuture<'_, ()>;
}

impl NextHop {
    /// `None` for [`Hop::Discard`].
    pub fn new(hop: Hop, recipient: &Address, is_downstream: bool) -> Option<NextHop> {
        let relay = match hop {
            Hop::Host(relay) => Some(relay),
            Hop::Mx => None,
            Hop::Discard => return None,
        };
        Some(NextHop { domain: recipient.domain().to_owned(), relay, is_downstream })
    }

    /// What deliveries compete for, and what sending limits name: the relay, or else the domain.
    pub fn destination(&self) -> String {
        self.relay.as_ref().map_or_else(|| self.domain.clone(), ToString::to_string)
    }

    /// Whether one transaction serves both. Relays of one name may differ in their logins.
    pub(super) fn is_shared_with(&self, other: &NextHop) -> bool {
        self.is_downstream == other.is_downstream
            && self.relay == other.relay
            && (self.relay.is_some() || self.domain == other.domain)
    }
}
