//! Sessions of pages and app passwords. Their secrets are random; the directory keeps SHA-256 of them, so that any node can check one.

use super::credential::{self, Credential, Grant};
use super::generated::{self, typed};
use super::{Account, Accounts, AuthError, Known, unreadable};
use crate::auth::api_tokens::made_by;
use crate::auth::logins::Client;
use crate::limits::{ACCESS_USE_NOTED_AFTER, SESSION_LIFETIME};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use futures::future::try_join_all;
use mail_core::ids;
use model::directory::access::{self, AccessCommand, AccessId, AccessKind, AccessRow};
use model::directory::{DirectoryCommand, registry};
use model::limits::ACCESS_NAME_BYTES_MAX;
use model::{AccountId, Reply, UnixMillis};
use parking_lot::Mutex;
use protocols_base::sasl::Password;
use sha2::{Digest, Sha256};
use std::collections::HashSet;
use std::sync::Arc;

/// The protocol of pages, on which people log in with their own password.
pub const PAGE: &str = "web";
/// Letters of an app password.
pub(super) const LETTERS: usize = 20;

/// How a session was opened. Stored as a tag in the `protocols` of its row, which restrict app passwords only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Origin {
    /// With the password, on a page.
    Page,
    /// With the password, by a program that asked for a bearer token.
    Bearer,
    /// On a page, with the passkey that has this number.
    Passkey(u64),
}

impl Origin {
    const BEARER: &str = "bearer";
    const PASSKEY: &str = "passkey-";

    fn tags(self) -> Vec<String> {
        match self {
            Origin::Page => Vec::new(),
            Origin::Bearer => vec![Self::BEARER.to_owned()],
            Origin::Passkey(id) => vec![format!("{}{id}", Self::PASSKEY)],
        }
    }

    /// `None` for an app password.
    pub fn of(row: &AccessRow) -> Option<Origin> {
        let tag = row.protocols.first().map_or("", String::as_str);
        let passkey = tag.strip_prefix(Self::PASSKEY).and_then(|id| id.parse().ok()).map(Origin::Passkey);
        let other = if tag == Self::BEARER { Origin::Bearer } else { Origin::Page };
        (row.kind == AccessKind::Session).then_some(passkey.unwrap_or(other))
    }
}

/// A session as its holder names it: the account, the access and the secret.
pub(crate) struct Token {
    account: AccountId,
    pub id: AccessId,
    secret: [u8; 32],
}

impl Token {
    pub fn write(&self) -> String {
        let numbers = [self.account.0.to_be_bytes(), self.id.0.to_be_bytes()].concat();
        URL_SAFE_NO_PAD.encode([&numbers[..], &self.secret].concat())
    }

    /// Account ids count up from 1, whereas another issuer's token of this length begins with random bits.
    pub(super) fn is_plausible(&self) -> bool {
        u32::try_from(self.account.0).is_ok()
    }

    pub(super) fn read(text: &str) -> Option<Token> {
        let bytes: [u8; 48] = URL_SAFE_NO_PAD.decode(text).ok()?.try_into().ok()?;
        let (account, rest) = bytes.split_first_chunk::<8>()?;
        let (id, secret) = rest.split_first_chunk::<8>()?;
        let (account, id) = (AccountId(u64::from_be_bytes(*account)), AccessId(u64::from_be_bytes(*id)));
        Some(Token { account, id, secret: secret.try_into().ok()? })
    }
}

/// Opens, checks and ends sessions and app passwords. Clones share their state.
#[derive(Clone)]
pub struct Accesses {
    pub(super) accounts: Arc<Accounts>,
    /// Those whose use is being noted.
    pub(super) noted: Arc<Mutex<HashSet<AccessId>>>,
}

impl Accesses {
    /// Opens a session for somebody who has logged in; gives its token. `name` says what opened it, such as the browser.
    pub(super) async fn open_session(
        &self,
        account: AccountId,
        name: &str,
        origin: Origin,
    ) -> Result<Token, AuthError> {
        let secret: [u8; 32] = ids::random();
        let now = self.accounts.clock.now();
        let lifetime = u64::try_from(SESSION_LIFETIME.as_millis()).unwrap_or(u64::MAX);
        let row = AccessRow {
            kind: AccessKind::Session,
            hash: Sha256::digest(secret).into(),
            name: name.get(..name.floor_char_boundary(ACCESS_NAME_BYTES_MAX)).unwrap_or_default().to_owned(),
            protocols: origin.tags(),
            created_at: now,
            expires_at: Some(now.saturating_add(lifetime)),
            used_at: Some(now),
        };
        match self.accounts.change_access(account, AccessCommand::Add(row)).await? {
            Reply::Access(id) => Ok(Token { account, id, secret }),
            _ => Err(AuthError::Unavailable),
        }
    }

    /// Who holds this token of a session, whichever node has opened it.
    ///
    /// # Errors
    /// `BadCredentials` when it was never valid or is not any more.
    pub async fn resume(&self, token: &str) -> Result<(Account, Grant), AuthError> {
        let token = Token::read(token).ok_or(AuthError::BadCredentials)?;
        if let Some(found) = self.holder(&token)? {
            return Ok(found);
        }
        // Opened a moment ago on another node? In a minority nobody knows (I10).
        let certain = self.accounts.directory.catch_up().await;
        let error = if certain { AuthError::BadCredentials } else { AuthError::Unavailable };
        self.holder(&token)?.ok_or(error)
    }

    pub(super) fn holder(&self, token: &Token) -> Result<Option<(Account, Grant)>, AuthError> {
        let read = |rows: &dyn model::Read| access::access(rows, token.account, token.id);
        let Some(row) = self.accounts.directory.with_rows(read).map_err(unreadable)? else { return Ok(None) };
        let now = self.accounts.clock.now();
        let Some(origin) = Origin::of(&row).filter(|_| is_valid(&row, &token.secret, now)) else { return Ok(None) };
        let known = self.accounts.directory.account_by_id(token.account).map_err(unreadable)?;
        let Some(known) = known.filter(|known| known.enabled) else { return Ok(None) };
        self.note_use(token.account, token.id, &row, now);
        let credential = Credential::Session { id: token.id, origin, password: credential::of_password(&known) };
        Ok(Some((Account::of(token.account, known), Grant { account: token.account, credential })))
    }

    /// Removes the sessions and app passwords that `is_chosen`, among all that any node has made so far.
    pub(crate) async fn remove_accesses(
        &self,
        account: AccountId,
        is_chosen: impl Fn(AccessId, &AccessRow) -> bool,
    ) -> Result<(), AuthError> {
        self.accounts.catch_up().await?;
        let all = self.accounts.directory.with_rows(|rows| access::accesses(rows, account)).map_err(unreadable)?;
        let chosen = all.iter().filter(|(id, row)| is_chosen(*id, row));
        let removals: Vec<_> =
            chosen.map(|(id, _)| self.accounts.change_access(account, AccessCommand::Remove(*id))).collect();
        try_join_all(removals).await.map(drop)
    }

    /// Revokes the API tokens that the account has created.
    pub(crate) async fn revoke_api_tokens(&self, account: AccountId) -> Result<(), AuthError> {
        let now = self.accounts.clock.now();
        for name in self.accounts.directory.with_rows(|rows| made_by(rows, account, now)).map_err(unreadable)? {
            let revoke = DirectoryCommand::SetSetting { name: registry::API_TOKEN.of(&name), value: None };
            self.accounts.writer.write(revoke).await.map_err(|_| AuthError::Unavailable)?;
            tracing::info!(account = account.0, token = name, "API token revoked with its creator's password");
        }
        Ok(())
    }

    /// Ends a session: its token is worth nothing from now on, on any node.
    ///
    /// # Errors
    /// `Unavailable` when that is not certain.
    pub async fn end_session(&self, account: AccountId, id: AccessId) -> Result<(), AuthError> {
        // Refused: it had ended before.
        self.accounts.change_access(account, AccessCommand::Remove(id)).await.map(drop)
    }

    /// The account when this is one of its app passwords and for the client's protocol.
    pub(super) fn by_app_password(
        &self,
        client: &Client,
        known: Option<&Known>,
        password: &Password,
    ) -> Result<Option<(Account, Grant)>, AuthError> {
        let text = std::str::from_utf8(password.as_bytes()).unwrap_or_default();
        let (Some((id, row)), Some(typed)) = (known.filter(|(_, row)| row.enabled), typed(text, LETTERS)) else {
            return Ok(None);
        };
        let all = self.accounts.directory.with_rows(|rows| access::accesses(rows, *id)).map_err(unreadable)?;
        let now = self.accounts.clock.now();
        let is_it = |access: &AccessRow| {
            let fits = access.protocols.is_empty() || access.protocols.iter().any(|name| name == client.protocol);
            access.kind == AccessKind::AppPassword && fits && is_valid(access, typed.as_bytes(), now)
        };
        let Some((access, found)) = all.iter().find(|(_, access)| is_it(access)) else { return Ok(None) };
        self.note_use(*id, *access, found, now);
        let grant = Grant { account: *id, credential: Credential::AppPassword(*access) };
        Ok((client.protocol != PAGE).then(|| (Account::of(*id, row.clone()), grant)))
    }

    /// Kept once a day: a login must not cost an entry in the log.
    fn note_use(&self, account: AccountId, id: AccessId, row: &AccessRow, now: UnixMillis) {
        let since = now.saturating_sub(row.used_at.unwrap_or_default());
        if u128::from(since) < ACCESS_USE_NOTED_AFTER.as_millis() || !self.noted.lock().insert(id) {
            return;
        }
        let Accesses { accounts, noted: noting } = self.clone();
        cluster::runtime::spawn(async move {
            let noted = accounts.change_access(account, AccessCommand::Used(id, now)).await;
            tracing::debug!(account = account.0, access = %id, ?noted, "use of an access noted");
            noting.lock().remove(&id);
        });
    }

    /// Opens a session for somebody who has proven to be the owner by other means than a password; gives its token.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub(crate) async fn open_proven(&self, id: AccountId, name: &str, origin: Origin) -> Result<Token, AuthError> {
        // Disabled a moment ago on another node?
        self.accounts.catch_up().await?;
        let account = self.accounts.enabled(id)?;
        self.open_session(account.id, name, origin).await
    }
}

fn is_valid(row: &AccessRow, secret: &[u8], now: UnixMillis) -> bool {
    // Hashes are compared without care for time: nobody can choose them.
    row.hash == <[u8; 32]>::from(Sha256::digest(secret)) && row.expires_at.is_none_or(|at| now < at)
}

/// A new app password, and what the directory keeps of it.
pub fn app_password(name: String, protocols: Vec<String>, now: UnixMillis) -> (String, AccessRow) {
    let password = generated::password();
    let hash = Sha256::digest(typed(&password, LETTERS).unwrap_or_default()).into();
    let (kind, expires_at) = (AccessKind::AppPassword, None);
    (password, AccessRow { kind, hash, name, protocols, created_at: now, expires_at, used_at: None })
}
