//! POP3 sessions (ports 110 and 995): the driver between a connection, the machine of `protocols` and the inbox. It decides nothing
//! about mail: bytes go to the machine, what the machine wants is done in order.

mod driver;
#[cfg(test)]
mod tests;

use crate::net::{Connection, Pool, Protocol, SessionContext, SessionSummary};
use crate::tls::Tls;
use driver::Driver;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_logins::auth::passwords::Passwords;
use mail_mailbox::Mailboxes;
use protocols_base::store::Limit;
use protocols_imap::pop3::{Config, Session};
use std::sync::Arc;

/// POP3 on one listener. Clones share everything.
#[derive(Clone)]
pub struct Pop3 {
    /// Shown in the greeting.
    pub hostname: Arc<str>,
    /// Who may log in.
    pub passwords: Passwords,
    /// The inboxes.
    pub mailboxes: Mailboxes,
    /// For STLS.
    pub tls: Tls,
}

impl Protocol for Pop3 {
    fn name(&self) -> &'static str {
        "pop3"
    }

    fn pool(&self) -> Pool {
        Pool::Pop3
    }

    /// The registered name (RFC 7301 section 6).
    fn alpn(&self) -> &'static [&'static str] {
        &["pop3"]
    }

    fn closed_line(&self) -> &'static str {
        "-ERR [SYS/TEMP] Server is going out of service, please reconnect\r\n"
    }

    fn busy_line(&self, limit: Limit) -> String {
        format!("-ERR [SYS/TEMP] {limit}, try again later\r\n")
    }

    fn serve(&self, connection: Connection, context: SessionContext) -> BoxFuture<'static, SessionSummary> {
        let tls = connection.tls().is_some();
        let machine = Box::new(Session::new(Config {
            hostname: self.hostname.to_string(),
            tls,
            starttls: !tls,
            insecure_login: connection.is_private(),
            scram: self.passwords.offers_scram(),
            channel_binding: connection.channel_binding(),
        }));
        Driver::new(connection, machine, self, context).run(self.tls.clone()).boxed()
    }
}
