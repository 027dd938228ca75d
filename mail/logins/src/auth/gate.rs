//! Authenticates the callers of the HTTP API. Confirmations and emergency sessions are signed tickets, so every node
//! honours them and nothing is stored.

use super::logins::{Client, Reason};
use super::passkeys::{Assertion, Passkeys};
use super::passwords::{AuthError, Owner, PAGE, Passwords};
use super::ticket::Tickets;
use crate::limits::logins::{CONFIRMATION_MS, EMERGENCY_SESSION_MS};
use cluster::{Cluster, DiskCondition};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::AdminAccess;
use mail_api::admin::{AdminError, AuditItem, Credential};
use mail_api::gate::{AdminGate, Assurance, Cookies, GateError, Identity, Proof};
use mail_api::mail::{LogIn, LoginError, PasskeyLogIn};
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_core::ids::SessionId;
use mail_core::settings::{AdminFrom, Settings};
use model::{AccountId, GroupId};
use protocols_base::passkey::Site;
use protocols_base::sasl::{Mechanism, typed_password};
use std::net::IpAddr;
use std::sync::Arc;

const CONFIRMATION: &[u8] = b"confirmations";
const EMERGENCY: &[u8] = b"emergency sessions";

/// Implements [`AdminGate`].
pub struct Gate {
    /// Knows tokens and roles.
    pub admin: Arc<dyn AdminAccess>,
    /// Checks passwords, codes and sessions.
    pub passwords: Passwords,
    /// Checks passkeys.
    pub passkeys: Passkeys,
    /// For the allowed networks.
    pub settings: Settings,
    /// This node's replica.
    pub directory: Directory,
    /// Knows when writes are blocked.
    pub cluster: Cluster,
}

impl Gate {
    fn tickets(&self, purpose: &[u8]) -> Tickets {
        Tickets { key: self.passwords.derived_key(purpose), now: self.passwords.logins().unix_millis() }
    }

    async fn can_store_session(&self) -> bool {
        let disk = self.cluster.disk().condition;
        !matches!(disk, DiskCondition::Full | DiskCondition::Failing | DiskCondition::Hung)
            && !self.cluster.is_blocked(GroupId::DIRECTORY)
            && !self.cluster.has_lost_quorum(GroupId::DIRECTORY)
            && self.directory.catch_up().await
    }

    /// A session that is unknown in a minority is not "try again": its user needs the form for an emergency session.
    async fn owner(&self, session: &str) -> Result<Owner, GateError> {
        match self.passwords.accesses.resume(session).await {
            Ok((account, grant)) if !grant.is_bearer() => {
                self.passwords.last_logins.note(&grant);
                Ok(Owner { account, session: grant.session().ok_or(GateError::Unauthenticated)? })
            }
            Err(AuthError::Unavailable) if !self.cluster.has_lost_quorum(GroupId::DIRECTORY) => {
                Err(LoginError::Unavailable.into())
            }
            _ => Err(GateError::Unauthenticated),
        }
    }

    fn emergency_owner(&self, cookie: &str) -> Option<Account> {
        let (id, ticket) = cookie.split_once('.')?;
        let account = self.passwords.accounts.enabled(AccountId(id.parse().ok()?)).ok()?;
        self.tickets(EMERGENCY)
            .is_valid(ticket, &self.passwords.second_factors.fingerprint(account.id).ok()?)
            .then_some(account)
    }

    async fn identity(&self, account: &Account, assurance: Assurance) -> Result<Identity, GateError> {
        let caller = self.admin.identify(Credential::Session(&account.address)).await?.ok_or(GateError::NoRole)?;
        let has_second_factor =
            self.passwords.second_factors.second_factor(account.id).map_err(LoginError::from)?.is_some();
        Ok(Identity { caller, has_second_factor, assurance })
    }

    async fn check(&self, client: &Client, owner: &Owner, proof: Proof) -> Result<(), LoginError> {
        let account = &owner.account;
        match proof {
            Proof::Code(code) => Ok(self.passwords.confirm_by_code(client, account, &code).await?),
            Proof::Password(ticket) if self.passwords.is_sign_on_ticket(owner, &ticket) => {
                self.passwords.second_factors.second_factor(account.id)?.map_or(Ok(()), |_| Err(LoginError::CodeNeeded))
            }
            Proof::Password(password) => {
                let password = typed_password(&password).map_err(|_| LoginError::Wrong)?;
                Ok(self.passwords.confirm_by_password(client, account, &password).await?)
            }
            Proof::Passkey(server, PasskeyLogIn { credential, client_data, authenticator_data, signature, .. }) => {
                let site = Site::new(&server).ok_or(LoginError::Wrong)?;
                // The session's account, whichever the passkey names.
                let assertion =
                    Assertion { account: account.id, credential, client_data, authenticator_data, signature };
                Ok(self.passkeys.prove(client, &site, &assertion).await.map(drop)?)
            }
        }
    }
}

impl AdminGate for Gate {
    fn admits(&self, peer: IpAddr) -> bool {
        self.settings.current().admin_from.admits(peer)
    }

    fn would_exclude(&self, peer: IpAddr, value: &[String]) -> bool {
        let mut from = AdminFrom::default();
        value.iter().all(|item| from.add(item).is_ok()) && !from.admits(peer)
    }

    fn by_token<'a>(&'a self, peer: IpAddr, token: &'a str) -> BoxFuture<'a, Result<Identity, GateError>> {
        async move {
            // As with app passwords, the failures of others never block a valid token: it cannot be guessed.
            if let Some(caller) = self.admin.identify(Credential::Token(token)).await? {
                return Ok(Identity { caller, has_second_factor: false, assurance: Assurance::Confirmed });
            }
            let client = Client { protocol: "api", mechanism: Mechanism::OauthBearer, ..client(peer) };
            let attempt = self.passwords.logins().begin(&client, &format!("api-token-from-{peer}")).await;
            attempt.map_err(|_| GateError::Throttled)?.failed(Reason::InvalidToken).await;
            Err(GateError::Unauthenticated)
        }
        .boxed()
    }

    fn by_cookies<'a>(&'a self, cookies: &'a Cookies) -> BoxFuture<'a, Result<Identity, GateError>> {
        async move {
            // An emergency session cannot be listed or revoked, so it counts only while there can be no other.
            if let Some(account) = cookies.emergency.as_deref().and_then(|cookie| self.emergency_owner(cookie))
                && !self.can_store_session().await
            {
                return self.identity(&account, Assurance::Emergency).await;
            }
            let session = cookies.session.as_deref().ok_or(GateError::Unauthenticated)?;
            let assurance = match &cookies.confirmation {
                Some(ticket) if self.tickets(CONFIRMATION).is_valid(ticket, session.as_bytes()) => Assurance::Confirmed,
                _ => Assurance::Session,
            };
            let identity = self.identity(&self.owner(session).await?.account, assurance).await?;
            // That has brought the replica up to date, which may show that the session has ended.
            self.owner(session).await.map(|_| identity)
        }
        .boxed()
    }

    fn confirm<'a>(&'a self, peer: IpAddr, session: &'a str, proof: Proof) -> BoxFuture<'a, Result<String, GateError>> {
        async move {
            self.check(&client(peer), &self.owner(session).await?, proof).await?;
            Ok(self.tickets(CONFIRMATION).issue(session.as_bytes(), CONFIRMATION_MS))
        }
        .boxed()
    }

    fn open_emergency(&self, peer: IpAddr, login: LogIn) -> BoxFuture<'_, Result<String, GateError>> {
        async move {
            if self.can_store_session().await {
                return Err(AdminError::refused("the cluster has a quorum").remedy("sign in as usual").into());
            }
            let password = typed_password(&login.password).map_err(|_| LoginError::Wrong)?;
            let code = login.code.as_deref().filter(|code| !code.is_empty());
            let checked = self.passwords.check_locally(&client(peer), &login.name, &password, code).await;
            let account = checked.map_err(LoginError::from)?;
            self.identity(&account, Assurance::Emergency).await?;
            tracing::warn!(account = account.address, address = %peer, "read-only console login while writes are blocked");
            let fingerprint = self.passwords.second_factors.fingerprint(account.id).map_err(LoginError::from)?;
            Ok(format!("{}.{}", account.id.0, self.tickets(EMERGENCY).issue(&fingerprint, EMERGENCY_SESSION_MS)))
        }
        .boxed()
    }

    fn openings_of<'a>(&'a self, session: &'a str) -> BoxFuture<'a, Result<Vec<AuditItem>, GateError>> {
        async move { Ok(self.admin.openings(&self.owner(session).await?.account.address).await?) }.boxed()
    }
}

fn client(peer: IpAddr) -> Client {
    Client { protocol: PAGE, mechanism: Mechanism::Plain, session: SessionId(0), peer }
}
