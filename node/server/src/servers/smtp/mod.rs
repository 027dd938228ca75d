//! SMTP, submission and LMTP on sockets: a driver per connection around the sans-io machine of `protocols`.
//! `mail_flow::inbound` decides on senders, recipients and messages, and delivers them.

mod pace;
mod session;

use crate::config::FilterAddress;
use crate::net::{Connection, Pool, Protocol, Refused, SessionContext, SessionSummary};
use crate::tls::Tls;
use cluster::live::Live;
use futures::future::BoxFuture;
use mail_core::ids;
use mail_core::trace::{REFUSED, TraceEvent};
use mail_flow::inbound::{Client, Inbound};
use mail_logins::auth::passwords::Passwords;
use protocols_base::store::Limit;
use protocols_smtp::server::Service;
use std::net::IpAddr;
use std::sync::Arc;

/// What SMTP sessions share. It is built again when the settings change; a session keeps the one that it began with.
pub struct SmtpServices {
    /// Decides on incoming mail and delivers it.
    pub inbound: Arc<Inbound>,
    /// Who may log in.
    pub passwords: Passwords,
    /// For STARTTLS.
    pub tls: Tls,
    /// Content filters that are asked about mail of other hosts and of users.
    pub filters: Vec<Arc<FilterAddress>>,
    /// Counts their failures.
    pub streaks: mail_core::health::Streaks,
    /// Hears of mail from strangers.
    pub container_gateway: crate::doctor::ContainerGateway,
    /// Announced by SIZE (RFC 1870).
    pub message_bytes_max: u64,
    /// Whether port 25 offers AUTH to other machines, under TLS.
    pub mx_offers_auth: bool,
    /// Whether an address is in a trusted network now.
    pub trusts: Arc<dyn Fn(IpAddr) -> bool + Send + Sync>,
}

/// One of the three services on its listeners.
pub struct Smtp {
    service: Service,
    shared: Live<Arc<SmtpServices>>,
}

impl Smtp {
    /// `service` says which rules hold: mail from other hosts, from users, or from a local agent.
    pub fn new(service: Service, shared: Live<Arc<SmtpServices>>) -> Smtp {
        Smtp { service, shared }
    }
}

impl Protocol for Smtp {
    fn name(&self) -> &'static str {
        match self.service {
            Service::Mx => "smtp",
            Service::Submission => "submission",
            Service::Lmtp => "lmtp",
        }
    }

    fn pool(&self) -> Pool {
        match self.service {
            Service::Mx => Pool::Relay,
            Service::Submission => Pool::Submission,
            Service::Lmtp => Pool::Lmtp,
        }
    }

    /// SMTP has no registered name; these are what Exim offers and takes.
    fn alpn(&self) -> &'static [&'static str] {
        match self.service {
            Service::Mx | Service::Submission => &["smtp", "esmtp"],
            Service::Lmtp => &["lmtp"],
        }
    }

    fn closed_line(&self) -> &'static str {
        "421 4.3.2 Server is going out of service, please reconnect\r\n"
    }

    fn busy_line(&self, limit: Limit) -> String {
        format!("421 4.3.2 Too many connections, try again later. {limit}\r\n")
    }

    fn speaks_for_many(&self, peer: IpAddr) -> bool {
        let is_gateway = || self.shared.get().inbound.authenticator.is_gateway(Client::Stranger, peer);
        self.service != Service::Submission && is_gateway()
    }

    /// Only for the trace: the listener logs a summary, because these come in floods.
    fn turned_away(&self, peer: IpAddr, reason: Refused) {
        let reason = match reason {
            Refused::Full => "the node has too many connections",
            Refused::TooManyFromAddress => "too many connections from this address",
            Refused::TooManyFromNetwork => "too many connections from this network",
            Refused::TooOftenFromAddress => "this address connects too often",
            Refused::TooManyOfAccount => "too many connections of this account",
            Refused::Closed => "the node is out of service",
        };
        let id = ids::operation(self.shared.get().inbound.clock.now());
        tracing::debug!(
            target: REFUSED, %id, service = self.name(), %peer, reason, "{}", TraceEvent::ConnectionRefused
        );
    }

    fn serve(&self, connection: Connection, context: SessionContext) -> BoxFuture<'static, SessionSummary> {
        let session = session::Session::new(self.service, self.shared.get(), connection, context);
        Box::pin(session.run())
    }
}
