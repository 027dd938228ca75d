//! Passkey login and management, translated between `mail-api` and [`mail_logins::auth::passkeys`].

use super::account_settings::{not_stored, read, refused};
use super::{JmapService, UserMail};
use mail_api::account::{AccountError, NewPasskey, OwnPasskey, PasskeyOffer};
use mail_api::mail::{LoginError, PasskeyLogIn};
use mail_core::time::rfc3339;
use mail_logins::auth::logins::Client;
use mail_logins::auth::passkeys::{Assertion, Created};
use mail_logins::auth::passwords::{Owner, PAGE};
use protocols_base::passkey::{ALGORITHMS, Site};
use protocols_jmap::ids;
use std::net::IpAddr;

impl JmapService {
    pub(super) async fn log_in_by_passkey(
        &self,
        peer: IpAddr,
        server: &str,
        login: PasskeyLogIn,
        agent: &str,
    ) -> Result<String, LoginError> {
        let account = std::str::from_utf8(&login.user).ok().and_then(ids::parse_account);
        let (Some(site), Some(account)) = (Site::new(server), account) else { return Err(LoginError::Wrong) };
        let PasskeyLogIn { credential, client_data, authenticator_data, signature, .. } = login;
        let assertion = Assertion { account, credential, client_data, authenticator_data, signature };
        let client = self.client(PAGE, peer);
        self.backend.passkeys.log_in(&client, &site, &assertion, agent).await.map_err(LoginError::from)
    }
}

impl UserMail {
    pub(super) async fn offer_passkey(
        &self,
        client: &Client,
        owner: &Owner,
        present: &str,
    ) -> Result<PasskeyOffer, AccountError> {
        let offer = self.backend.passkeys.offer(client, owner, &read(present)?).await.map_err(refused)?;
        Ok(PasskeyOffer {
            challenge: offer.challenge,
            user: ids::account(self.owner.id).into_bytes(),
            name: self.owner.address.clone(),
            algorithms: ALGORITHMS.to_vec(),
            known: offer.known,
        })
    }

    pub(super) async fn add_passkey(&self, owner: &Owner, new: NewPasskey) -> Result<(), AccountError> {
        let site = Site::new(&new.server).filter(|site| self.is_own_name(site.id()));
        let site =
            site.ok_or_else(|| AccountError::Passkey("the host name in the URL is not known to this server".into()))?;
        let NewPasskey { name, client_data, authenticator_data, algorithm, public_key, .. } = new;
        let created = Created { name, client_data, authenticator_data, algorithm, public_key };
        self.backend.passkeys.add(owner, &site, created).await.map_err(refused)
    }

    pub(super) async fn remove_passkey(&self, id: u64) -> Result<(), AccountError> {
        let is_removed =
            self.backend.passkeys.remove(&self.owner, id, self.grant.session()).await.map_err(not_stored)?;
        is_removed.then_some(()).ok_or(AccountError::NotFound)
    }

    pub(super) async fn own_passkeys(&self) -> Result<Vec<OwnPasskey>, AccountError> {
        let all = self.backend.passkeys.list(&self.owner).await.map_err(not_stored)?;
        let shown = all.into_iter().map(|(id, passkey)| OwnPasskey {
            id: id.to_string(),
            name: passkey.name,
            site: passkey.site,
            created: rfc3339(passkey.created_at),
            used: passkey.used_at.map(rfc3339),
        });
        Ok(shown.collect())
    }

    /// Whether the certificate has this host name, or it is a local domain or below one. A page that somebody else has put in front
    /// of this server gets no passkey.
    fn is_own_name(&self, host: &str) -> bool {
        let is_local = |domain: &str| self.backend.outbox.directory.is_local_domain(domain).unwrap_or_default();
        let parents = host.match_indices('.').filter_map(|(at, _)| host.get(at + 1..));
        host == self.backend.outbox.hostname
            || self.backend.keys.has_certificate_for(host)
            || std::iter::once(host).chain(parents).any(is_local)
    }
}
