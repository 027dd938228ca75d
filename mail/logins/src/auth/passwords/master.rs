//! Master users, who open another account with their own password: as `ann*admin`, or by the authorization identity of
//! PLAIN (RFC 4616 section 2). The master logs in as usual, throttle and second factor included; then the access is
//! audited.

use super::credential::Credential;
use super::{AuthError, Grant, Passwords, disabled, unreadable};
use crate::auth::logins::Client;
use mail_core::accounts::Account;
use mail_core::ids;
use mail_core::live::Live;
use model::AccountId;
use model::audit::{Record, Row, Subjects};
use model::directory::domain_of;
use protocols_base::sasl::Password;

/// Between the account to open and the master, as is customary for Dovecot's `auth_master_user_separator`.
const SEPARATOR: char = '*';

impl Passwords {
    /// Lets the administrators with these normalised addresses log in as others.
    pub fn with_masters(self, masters: Live<Vec<String>>) -> Passwords {
        Passwords { masters, ..self }
    }

    /// As [`Self::identify`], for the protocols that admit master users. `None` when the password is right, but the
    /// account that was asked for does not exist or may not be opened with it.
    ///
    /// # Errors
    /// See [`AuthError`]. `Unavailable` also when the audit record is not certainly stored.
    pub async fn authorize(
        &self,
        client: &Client,
        authzid: Option<&str>,
        username: &str,
        password: &Password,
    ) -> Result<Option<Grant>, AuthError> {
        let (target, username) = match authzid {
            None if !client.mechanism.takes_token() => self.split_master(username)?,
            _ => (authzid, username),
        };
        let (user, grant) = self.identify(client, username, password).await?;
        match target {
            Some(target) if !self.accounts.is_named(user.id, &self.qualified(target)?)? => {
                // Boxed, or every session would have room for it.
                Box::pin(self.act_as(client, &user, grant, target)).await
            }
            _ => Ok(Some(grant)),
        }
    }

    /// The account to open, if it is another, and the user. The name of an existing account is never split.
    fn split_master<'a>(&self, username: &'a str) -> Result<(Option<&'a str>, &'a str), AuthError> {
        if let Some((target, master)) = username.rsplit_once(SEPARATOR)
            && let Some((_, row)) = self.accounts.known(&self.qualified(master)?)?
            && self.masters.get().contains(&row.address)
            && self.accounts.known(&self.qualified(username)?)?.is_none()
        {
            return Ok((Some(target), master));
        }
        Ok((None, username))
    }

    async fn act_as(
        &self,
        client: &Client,
        master: &Account,
        grant: Grant,
        target: &str,
    ) -> Result<Option<Grant>, AuthError> {
        let refuse = |reason: &str| {
            tracing::info!(account = master.address, address = %client.peer, reason, ?target, "master login refused");
            Ok(None)
        };
        // The setting or either account may have changed a moment ago on another node.
        self.accounts.catch_up().await?;
        if !self.is_master(master.id)? {
            return refuse("not an administrator who is listed in master-user");
        }
        if matches!(grant.credential, Credential::Temporary(_)) || self.revocation(&grant).is_some() {
            return refuse("the password is temporary or revoked");
        }
        let Some((id, row)) = self.accounts.known(&self.qualified(target)?)? else { return refuse("no such account") };
        if !row.enabled {
            return Err(disabled(&row));
        }
        let stored = self.accounts.writer.audit(self.audit_row(client, master, id, &row.address)).await;
        stored.map_err(|error| {
            tracing::warn!(account = master.address, error, "master login refused: failed to store its audit record");
            AuthError::Unavailable
        })?;
        tracing::info!(account = row.address, master = master.address, address = %client.peer, "master login");
        Ok(Some(Grant { account: id, credential: Credential::Master(Box::new(grant)) }))
    }

    /// Being listed is not enough: lesser roles can set the password of an ordinary account, or create one under a
    /// listed address, and would then read everybody's mail.
    pub(super) fn is_master(&self, id: AccountId) -> Result<bool, AuthError> {
        let row = self.accounts.directory.account_by_id(id).map_err(unreadable)?;
        Ok(row.is_some_and(|row| row.admin && self.masters.get().contains(&row.address)))
    }

    fn audit_row(&self, client: &Client, master: &Account, opened: AccountId, address: &str) -> Row {
        let domain = domain_of(address).to_owned();
        let record = Record {
            id: ids::operation(self.shared.logins.unix_millis()),
            actor: master.address.clone(),
            interface: client.protocol.to_owned(),
            peer: Some(client.peer.to_canonical().to_string()),
            node: String::new(),
            action: format!("master login {address}"),
            domain: Some(domain.clone()),
            opened: Some(opened),
            idempotency_key: None,
            is_unfinished: false,
        };
        Row { record, subjects: Some(Subjects { domains: vec![domain], is_password_link: false }) }
    }
}
