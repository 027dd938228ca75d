//! The credentials for a session with a relay: its password, or an OAuth token, which is kept for later sessions.

use crate::dns::Dns;
use crate::http_client::{Destinations, Foreign, tls_trusting};
use crate::limits::relay::{TOKEN_FAILURE_KEPT, TOKEN_USE_MAX};
use ipnet::{IpNet, Ipv4Net, Ipv6Net};
use mail_core::directory::routing::{OauthClient, Relay};
use mail_core::hold_reason::RelayFault;
use mail_flow::delivery::bounded;
use mail_flow::queue::result::Obstacle;
use protocols_base::sasl::Password;
use protocols_smtp::client::Credentials;
use rustls::RootCertStore;
use std::sync::Arc;
use tokio::sync::Mutex;
use tokio::time::Instant;

/// Clones share the tokens.
#[derive(Clone)]
pub struct Logins {
    http: Arc<Foreign>,
    /// Locked during a request, so that sessions that begin together make one.
    kept: Arc<Mutex<Vec<Kept>>>,
}

/// The result of the latest request of one client.
struct Kept {
    client: OauthClient,
    secret: Password,
    token: Result<Password, String>,
    until: Instant,
}

impl Logins {
    /// Token endpoints show certificates of `authorities`. The operator names them, so they may be on any network.
    ///
    /// # Errors
    /// When TLS cannot be configured.
    pub fn new(dns: Dns, authorities: Arc<RootCertStore>) -> Result<Logins, rustls::Error> {
        let anywhere = [IpNet::V4(Ipv4Net::default()), IpNet::V6(Ipv6Net::default())];
        let http = Foreign::trusting(Destinations::new(dns, &anywhere, Arc::new(Vec::new)), tls_trusting(authorities)?);
        Ok(Logins { http: Arc::new(http), kept: Arc::default() })
    }

    /// `None` for a relay without a login.
    ///
    /// # Errors
    /// When there is no token; never for good.
    pub(super) async fn credentials(&self, relay: &Relay) -> Result<Option<Credentials>, Obstacle> {
        let Some((user, secret)) = relay.login.clone() else { return Ok(None) };
        let Some(client) = &relay.oauth else { return Ok(Some(Credentials::Password(user, secret))) };

        let token = self.token(client, secret).await.map_err(|reason| {
            let text = format!("no OAuth token for the relay {relay} from {}: {reason}", client.token_endpoint);
            Obstacle::deferred(bounded(RelayFault::Login.reply(text)))
        })?;
        Ok(Some(Credentials::Token(user, token)))
    }

    /// After the relay has refused a token. Permissions that are granted later are only in a new one.
    pub(super) async fn forget(&self, client: &OauthClient) {
        self.kept.lock().await.retain(|kept| kept.client != *client);
    }

    async fn token(&self, client: &OauthClient, secret: Password) -> Result<Password, String> {
        let mut all = self.kept.lock().await;
        all.retain(|kept| Instant::now() < kept.until);
        if let Some(kept) = all.iter().find(|kept| kept.client == *client && kept.secret == secret) {
            return kept.token.clone();
        }

        let (token, time) = match self.http.token(client, &secret).await {
            Ok(token) => (Ok(token.text), TOKEN_USE_MAX.min(token.lifetime / 2)),
            Err(error) => (Err(error.to_string()), TOKEN_FAILURE_KEPT),
        };
        all.push(Kept { client: client.clone(), secret, token: token.clone(), until: Instant::now() + time });
        token
    }
}
