//! LDAP and Active Directory as a login source. A service account finds the user's entry, and a bind as that entry
//! checks the password. Nothing is ever written to the directory.
//!
//! ```text
//! requests (schema, user, id, groups) → session → pool → server (trust) → connection → response → entry
//! ```

mod connection;
mod entry;
mod groups;
mod id;
mod race;
mod requests;
mod response;
mod schema;
mod server;
mod session;
mod user;

use super::NodeConnector;
use crate::limits::ldap::{
    LISTING_BYTES_MAX, LISTING_RESPONSE_TIMEOUT, LISTING_TIMEOUT, LOOKUP_BYTES_MAX, SERVERS_MAX,
};
use cluster::Clock;
use futures::FutureExt;
use futures::future::join_all;
use mail_api::admin::{LdapOptions, Source};
use mail_logins::sources::{Authenticated, Listing, LoginSource, Pending, Proof, SourceError, Steps, User, time_limit};
use requests::Request;
use schema::Schema;
use server::{Dialer, Server};
use session::{Budget, HOME, Pool, Session};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

struct Client {
    schema: Arc<Schema>,
    dialer: Dialer,
    pools: Vec<Pool>,
    replicas: usize,
    time_limit: Duration,
    clock: Arc<dyn Clock>,
}

/// Validates the options, without any I/O.
pub fn client(source: &Source, options: &LdapOptions, node: &NodeConnector) -> Result<Arc<dyn LoginSource>, String> {
    let replicas = options.urls.len();
    if replicas == 0 {
        return Err("an LDAP source needs a server (--url)".to_owned());
    }
    if replicas.max(options.referral_urls.len()) > SERVERS_MAX {
        return Err(format!("an LDAP source has a limit of {SERVERS_MAX} servers"));
    }
    let mut pools = Vec::new();
    for urls in [options.urls.as_slice()].into_iter().chain(options.referral_urls.chunks(1)) {
        let servers = urls.iter().map(|url| Server::parse(url, options.plaintext).map(Arc::new));
        pools.push(Pool::new(servers.collect::<Result<_, _>>()?));
    }
    let (schema, dialer) = (Arc::new(Schema::new(options, &source.domains)?), Dialer::new(options, node)?);
    Ok(Arc::new(Client {
        schema,
        dialer,
        pools,
        replicas,
        time_limit: time_limit(source),
        clock: Arc::clone(&node.clock),
    }))
}

impl Client {
    /// Each stage ends before the request does, so that the error names it and another replica has time left.
    fn budget(&self) -> Budget {
        let response = if self.replicas > 1 { self.time_limit / 2 } else { self.time_limit / 10 * 9 };
        Budget { connect: response, response, bytes: LOOKUP_BYTES_MAX }
    }

    /// Repeats a request on the next replica if one accepts the connection and then fails.
    async fn run<'a, T>(
        &'a self,
        limit: Duration,
        budget: Budget,
        steps: &'a Steps,
        work: impl for<'r> Fn(&'r mut Request<'a>) -> Pending<'r, T>,
    ) -> Result<T, SourceError> {
        let mut attempts_left = self.replicas;
        let attempts = async move {
            loop {
                let mut session = Session::new(&self.dialer, &self.pools, budget);
                session.connect(HOME).await.map_err(|error| steps.failed("connect", unavailable(error)))?;
                let mut request = Request { session, schema: &self.schema, steps, now: self.clock.now() };
                let result = work(&mut request).await;
                attempts_left -= 1;
                match result {
                    Err(SourceError::Unavailable(_)) if attempts_left > 0 => continue,
                    Err(SourceError::Unavailable(_)) => {}
                    _ => request.session.release(),
                }
                return result;
            }
        };
        let late = |_| steps.failed("request", unavailable(format!("not complete within the limit of {limit:?}")));
        timeout(limit, attempts).await.map_err(late)?
    }

    /// Tries a new connection. If it fails, the other replicas are preferred.
    async fn probe_server(&self, pool: &Pool, server: Arc<Server>, steps: &Steps) -> Result<(), SourceError> {
        if let Err(error) = self.dialer.open(&server, self.budget().connect).await {
            pool.demote(|other| Arc::ptr_eq(other, &server));
            return Err(steps.failed("connect", unavailable(error)));
        }
        steps.passed("connect", self.dialer.describe(&server));
        Ok(())
    }
}

impl LoginSource for Client {
    fn probe<'a>(&'a self, steps: &'a Steps) -> Pending<'a, ()> {
        let mut probes = Vec::new();
        for pool in &self.pools {
            probes.extend(pool.servers().into_iter().map(|server| self.probe_server(pool, server, steps)));
        }
        Box::pin(async move {
            // Every server is reported, and one replica is enough.
            join_all(probes).await.into_iter().take(self.replicas).reduce(Result::or).transpose()?;
            self.run(self.time_limit, self.budget(), steps, |request| request.probe().boxed()).await
        })
    }

    fn authenticate<'a>(&'a self, proof: Proof<'a>, steps: &'a Steps) -> Pending<'a, Authenticated> {
        Box::pin(async move {
            let (id, password) = match proof {
                Proof::Password { id, password, .. } if is_bindable(password.as_str()) => (id, password.as_str()),
                _ => return Err(steps.failed("bind", SourceError::Rejected("not a valid password".to_owned()))),
            };
            let (limit, budget) = (self.time_limit, self.budget());
            let user =
                self.run(limit, budget, steps, move |request| request.authenticate(id, password).boxed()).await?;
            Ok(Authenticated { user, expires_at: None })
        })
    }

    fn find<'a>(&'a self, address: &'a str, steps: &'a Steps) -> Pending<'a, Option<User>> {
        self.run(self.time_limit, self.budget(), steps, move |request| request.find(address).boxed()).boxed()
    }

    fn list(&self) -> Pending<'_, Listing> {
        let budget = Budget { connect: self.time_limit, response: LISTING_RESPONSE_TIMEOUT, bytes: LISTING_BYTES_MAX };
        Box::pin(async move {
            let steps = Steps::default();
            self.run(LISTING_TIMEOUT, budget, &steps, |request| request.list().boxed()).await
        })
    }
}

/// An empty password makes an unauthenticated bind, which may succeed (RFC 4513 section 5.1.2). A server that cuts a
/// password at NUL could see an empty one too.
fn is_bindable(password: &str) -> bool {
    !password.is_empty() && !password.contains('\0')
}

fn unavailable(cause: impl ToString) -> SourceError {
    SourceError::Unavailable(cause.to_string())
}
