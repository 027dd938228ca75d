//! SMTP, submission and LMTP on sockets: a driver per connection around the sans-io machine of `protocols`.
//! It decides by the directory and hands complete messages to the delivery service; it knows no shard and no queue.

mod authentication;
mod pace;
mod policy;
mod reception;
mod score;
mod screening;
mod session;
mod tarpit;
mod top;

pub use authentication::Authenticator;
pub use score::Thresholds;
pub use screening::{DnsList, Greylist, HostName, NEWS_FORMAT, Screening};

use crate::config::FilterAddress;
use crate::net::{Connection, Pool, Protocol, SessionContext, SessionSummary};
use crate::reports::Received;
use crate::tls::Tls;
use cluster::{Bodies, Clock};
use futures::future::BoxFuture;
use mail::auth::passwords::Passwords;
use mail::body::Pieces;
use mail::delivery::Delivery;
use mail::directory::Directory;
use mail::metrics::Metrics;
use mail::recipients::Policy;
use mail::reports::Counts;
use mail::sending_rate::SendingRate;
use protocols::smtp::server::Service;
use std::sync::Arc;

/// What every SMTP session of the node shares.
pub struct SmtpServices {
    /// This host's name in greetings and trace fields.
    pub hostname: String,
    /// Where addresses lead.
    pub directory: Directory,
    /// Who may log in.
    pub passwords: Passwords,
    /// Takes complete messages.
    pub delivery: Delivery,
    /// Where large messages are staged.
    pub bodies: Arc<Bodies>,
    /// For STARTTLS.
    pub tls: Tls,
    /// Stamps messages.
    pub clock: Arc<dyn Clock>,
    /// Times acceptance.
    pub metrics: Arc<Metrics>,
    /// Memory for large messages.
    pub pieces: Pieces,
    /// Finds out where mail of other hosts comes from.
    pub authenticator: Authenticator,
    /// Finds out about hosts that bring mail.
    pub screening: Screening,
    /// Where results are counted for reports to the domains of authors, if they are.
    pub counts: Option<Counts>,
    /// Takes reports of other hosts.
    pub received: Received,
    /// Content filters that are asked about mail of other hosts and of users.
    pub filters: Vec<Arc<FilterAddress>>,
    /// Bounds what users send.
    pub sending: SendingRate,
    /// Says whether the disk is too full to take mail.
    pub is_full: Arc<dyn Fn() -> bool + Send + Sync>,
}

impl SmtpServices {
    /// Who may send as whom, and where recipients lead.
    pub fn policy(&self) -> Policy<'_> {
        Policy { directory: &self.directory, hostname: &self.hostname, now: self.clock.now() }
    }
}

/// One of the three services on its listeners.
pub struct Smtp {
    service: Service,
    shared: Arc<SmtpServices>,
}

impl Smtp {
    /// `service` says which rules hold: mail from other hosts, from users, or from a local agent.
    pub fn new(service: Service, shared: Arc<SmtpServices>) -> Smtp {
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

    fn busy_line(&self) -> &'static str {
        "421 4.3.2 Too many connections, try again later\r\n"
    }

    fn serve(&self, connection: Connection, context: SessionContext) -> BoxFuture<'static, SessionSummary> {
        let session = session::Session::new(self.service, self.shared.clone(), connection, context);
        Box::pin(session.run())
    }
}
