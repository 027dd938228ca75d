//! IMAP sessions (ports 143 and 993): the driver between a connection, the IMAP machine of `protocols` and the mailbox
//! service. It decides nothing about mail: bytes go to the machine, what the machine wants is done in order.

#[cfg(test)]
mod conformance_tests;
mod driver;
#[cfg(test)]
mod extension_tests;
#[cfg(test)]
mod guest_tests;
#[cfg(test)]
mod hostile_tests;
mod progress;
#[cfg(test)]
mod sharing_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod thread_tests;

use crate::net::{Connection, Pool, Protocol, SessionContext, SessionSummary};
use crate::tls::Tls;
use driver::Driver;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_access::imap::MailboxSession;
use mail_logins::auth::passwords::Passwords;
use mail_mailbox::Mailboxes;
use protocols_base::store::Limit;
use protocols_imap::{Config, Session};
use std::sync::Arc;

/// IMAP on one listener. Clones share everything.
#[derive(Clone)]
pub struct Imap {
    /// Shown in the greeting.
    pub hostname: Arc<str>,
    /// URL of the JMAP session resource; `None` when HTTPS is not served.
    pub jmap_session: Option<Arc<str>>,
    /// Who may log in.
    pub passwords: Passwords,
    /// The mailboxes.
    pub mailboxes: Mailboxes,
    /// For STARTTLS.
    pub tls: Tls,
}

impl Imap {
    fn config(&self, connection: &Connection) -> Config {
        let tls = connection.tls().is_some();
        Config {
            hostname: self.hostname.to_string(),
            tls,
            starttls: !tls,
            insecure_login: connection.is_private(),
            scram: self.passwords.offers_scram(),
            channel_binding: connection.channel_binding(),
            scram_sha1: self.passwords.hashes.offers_sha1(),
            compress: true,
            append_bytes_max: self.mailboxes.message_bytes_max(),
            jmap_session: self.jmap_session.as_deref().map(str::to_owned),
        }
    }
}

impl Protocol for Imap {
    fn name(&self) -> &'static str {
        "imap"
    }

    fn pool(&self) -> Pool {
        Pool::Imap
    }

    /// The registered name (RFC 7301 section 6).
    fn alpn(&self) -> &'static [&'static str] {
        &["imap"]
    }

    fn closed_line(&self) -> &'static str {
        "* BYE [UNAVAILABLE] Server is going out of service, please reconnect\r\n"
    }

    fn busy_line(&self, limit: Limit) -> String {
        format!("* BYE [UNAVAILABLE] {limit}, try again later\r\n")
    }

    fn serve(&self, connection: Connection, session: SessionContext) -> BoxFuture<'static, SessionSummary> {
        let machine = Box::new(Session::new(self.config(&connection)));
        let store = MailboxSession::new(self.mailboxes.clone(), Arc::new(self.passwords.clone()));
        Box::new(Driver::new(connection, machine, store, self.passwords.clone(), session)).run(self.tls.clone()).boxed()
    }
}
