//! ManageSieve sessions (port 4190): the driver between a connection, the machine of `protocols` and the scripts of an account.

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
use protocols_imap::managesieve::{Config, Session};
use protocols_sieve::extensions;
use std::sync::Arc;

/// ManageSieve on one listener. Clones share everything.
#[derive(Clone)]
pub struct ManageSieve {
    /// Shown in the greeting.
    pub hostname: Arc<str>,
    /// Who may log in.
    pub passwords: Passwords,
    /// Where the scripts are.
    pub mailboxes: Mailboxes,
    /// For STARTTLS.
    pub tls: Tls,
}

impl Protocol for ManageSieve {
    fn name(&self) -> &'static str {
        "managesieve"
    }

    fn pool(&self) -> Pool {
        Pool::ManageSieve
    }

    /// The registered name (RFC 7301 section 6).
    fn alpn(&self) -> &'static [&'static str] {
        &["managesieve"]
    }

    fn closed_line(&self) -> &'static str {
        "BYE (TRYLATER) \"Server is going out of service, please reconnect\"\r\n"
    }

    fn busy_line(&self, limit: Limit) -> String {
        format!("BYE (TRYLATER) \"{limit}, try again later\"\r\n")
    }

    fn serve(&self, connection: Connection, context: SessionContext) -> BoxFuture<'static, SessionSummary> {
        let tls = connection.tls().is_some();
        let machine = Session::new(Config {
            hostname: self.hostname.to_string(),
            tls,
            starttls: !tls,
            insecure_login: connection.is_private(),
            scram: self.passwords.offers_scram(),
            channel_binding: connection.channel_binding(),
            extensions: extensions().collect::<Vec<_>>().join(" "),
            redirects_max: u32::try_from(self.mailboxes.redirects_max()).unwrap_or(u32::MAX),
        });
        Driver::new(connection, machine, self, context).run(self.tls.clone()).boxed()
    }
}
