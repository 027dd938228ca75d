//! The way to other servers, as the queue sees it. `node` speaks SMTP there; a simulation counts.

use super::parcel::Parcel;
use super::result::{Obstacle, RecipientResult};
use futures::future::BoxFuture;
use mail_core::directory::routing::{Hop, Relay, RequiredTls, Routing, Rule};
use protocols_base::address::Address;
use protocols_smtp::Reply;

/// Where the routing table sends some recipients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextHop {
    /// The domain whose MX hosts get the mail. With a relay, that of the first recipient.
    pub domain: String,
    /// The host or socket that gets it instead.
    pub relay: Option<Relay>,
    /// Whether this cluster accepts their mail from anybody, and so may be among the domain's MX hosts.
    pub is_downstream: bool,
    /// Whether its relay passes mail on to the world, and is not the recipients' own server.
    pub is_smarthost: bool,
    /// What a rule requires of the connection.
    pub tls: Option<RequiredTls>,
    /// Whether a rule for the domain's MX hosts may still replace `relay`.
    pub follows_exchange_rules: bool,
    /// The name of the limit that the domain shares with others because of its MX hosts.
    pub exchange_limit: Option<String>,
    /// The local domain that forwards the mail, if a relay service may want it in that domain's name.
    pub forwarder: Option<String>,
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

    /// The names of the MX hosts of the hop's domain, whatever its relay; none if it has none.
    ///
    /// # Errors
    /// When they cannot be known now.
    fn exchanges<'a>(&'a self, hop: &'a NextHop) -> BoxFuture<'a, Result<Vec<String>, Obstacle>>;

    /// Closes connections that wait for further messages: the queue stops.
    fn close(&self) -> BoxFuture<'_, ()>;
}

impl NextHop {
    /// Where the table sends a recipient. `of_sender` is as for [`Routing::next_hop`].
    ///
    /// # Errors
    /// The recipient's result, if a rule discards or refuses it.
    pub fn new(
        routing: &Routing,
        of_sender: Option<&Rule>,
        recipient: &Address,
        is_downstream: bool,
    ) -> Result<NextHop, Obstacle> {
        let to = recipient.to_string();
        let relay = match routing.next_hop(of_sender, &to) {
            // A server behind this cluster receives the mail, whichever provider runs it.
            Hop::Host(relay) if is_downstream => Some(Relay { provider: None, ..relay }),
            Hop::Host(relay) => Some(relay),
            Hop::Mx => None,
            Hop::Discard => return Err(Obstacle::discarded()),
            Hop::Reject => return Err(Obstacle::refused(1, 1, "recipient address rejected")),
        };
        Ok(NextHop {
            domain: recipient.domain().to_owned(),
            relay,
            is_downstream,
            is_smarthost: !is_downstream && routing.deciding_rule(of_sender, &to).is_none_or(Rule::is_smarthost),
            tls: routing.required_tls(&to),
            follows_exchange_rules: routing.follows_exchange_rules(of_sender, &to),
            exchange_limit: None,
            forwarder: None,
        })
    }

    /// What deliveries compete for, and what sending limits name: the relay, the MX hosts, or else the domain.
    pub fn destination(&self) -> String {
        match &self.relay {
            Some(relay) => relay.to_string(),
            None => self.exchange_limit.as_ref().unwrap_or(&self.domain).clone(),
        }
    }

    /// Whether one transaction serves both. Relays of one name may differ in their logins.
    pub(super) fn is_shared_with(&self, other: &NextHop) -> bool {
        let has_fixed_relay = self.relay.is_some() && !self.follows_exchange_rules;
        self.is_downstream == other.is_downstream
            && self.relay == other.relay
            && self.is_smarthost == other.is_smarthost
            && self.tls == other.tls
            && self.forwarder == other.forwarder
            && self.follows_exchange_rules == other.follows_exchange_rules
            && (has_fixed_relay || self.domain == other.domain)
    }
}
