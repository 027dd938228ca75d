//! Passkeys of accounts: adding, listing and removing them, and logging in with one. Each is an object of its account, which every
//! node can read; `protocols_base::passkey` checks what browsers send.

mod challenge;

use super::logins::{Client, Reason, Refused};
use super::passwords::{AuthError, Origin, Owner, OwnerError, Passwords};
use crate::limits::PASSKEYS_PER_ACCOUNT_MAX;
use challenge::Challenges;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_mailbox::Mailboxes;
use model::AccountId;
use model::directory::access::{AccessId, AccessKind, AccessRow};
use model::limits::ACCESS_NAME_BYTES_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectResult, ObjectRow};
use protocols_base::passkey::{self, Ceremony, ClientData, Passkey, Refusal, Site};
use protocols_base::sasl::Password;
use protocols_base::store::StoreError;

/// What a challenge for a login is good for.
const LOG_IN: &[u8] = b"log in";
/// Another login with the same passkey may come between reading and writing it.
const TRIES_MAX: usize = 4;

/// The passkeys of all accounts. Clones share everything.
#[derive(Clone)]
pub struct Passkeys {
    pub(super) passwords: Passwords,
    mailboxes: Mailboxes,
}

/// What a browser needs to create a passkey.
pub struct Offer {
    /// It must be in the response.
    pub challenge: Vec<u8>,
    /// Credentials that the account has already.
    pub known: Vec<Vec<u8>>,
}

/// A credential that a browser has created.
pub struct Created {
    /// What the owner calls it.
    pub name: String,
    /// `clientDataJSON`.
    pub client_data: Vec<u8>,
    /// Authenticator data.
    pub authenticator_data: Vec<u8>,
    /// The COSE number of its algorithm.
    pub algorithm: i64,
    /// SubjectPublicKeyInfo.
    pub public_key: Vec<u8>,
}

/// A login with a passkey.
pub struct Assertion {
    /// Whose, as the passkey itself says.
    pub account: AccountId,
    /// The credential's id.
    pub credential: Vec<u8>,
    /// `clientDataJSON`.
    pub client_data: Vec<u8>,
    /// Authenticator data.
    pub authenticator_data: Vec<u8>,
    /// The signature over both.
    pub signature: Vec<u8>,
}

impl Passkeys {
    /// Over these accounts.
    pub fn new(passwords: Passwords, mailboxes: Mailboxes) -> Passkeys {
        Passkeys { passwords, mailboxes }
    }

    /// A challenge for a login. It is good once, on any node.
    pub fn challenge(&self) -> Vec<u8> {
        self.challenges().make(LOG_IN, self.passwords.logins().unix_millis())
    }

    /// Opens a session for a page and gives its token. A passkey stands for the password and the second factor. `name` says what
    /// opened it.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub async fn log_in(
        &self,
        client: &Client,
        site: &Site,
        assertion: &Assertion,
        name: &str,
    ) -> Result<String, AuthError> {
        let (account, id) = self.prove(client, site, assertion).await?;
        tracing::info!(account = account.address, address = %client.peer, "login with a passkey");
        self.open_session(&account, id, name).await
    }

    /// Checks an assertion as a login attempt. Returns the account and the number of the passkey.
    pub(super) async fn prove(
        &self,
        client: &Client,
        site: &Site,
        assertion: &Assertion,
    ) -> Result<(Account, u64), AuthError> {
        // Failures are counted per passkey, not per account: guessing passwords does not lock out the owner's passkeys.
        let id = Passkey::number(&assertion.credential);
        let tried = format!("passkey {id}");
        let logins = self.passwords.logins();
        let attempt = logins.begin(client, &tried).await.map_err(|Refused| AuthError::Unavailable)?;
        match self.check(site, assertion, id).await {
            Ok(account) => {
                attempt.succeeded(&tried);
                Ok((account, id))
            }
            Err(Failure::Refused(refusal)) => {
                attempt.failed(Reason::Passkey(refusal)).await;
                Err(AuthError::BadCredentials)
            }
            Err(Failure::Unavailable) => {
                attempt.not_checked();
                Err(AuthError::Unavailable)
            }
        }
    }

    async fn open_session(&self, account: &Account, id: u64, name: &str) -> Result<String, AuthError> {
        let token = self.passwords.accesses.open_proven(account.id, name, Origin::Passkey(id)).await?;
        // Removing a passkey ends the sessions that exist; this one may have been added just after that.
        let error = match self.find(account, id).await {
            Ok(Some(_)) => return Ok(token.write()),
            Ok(None) => AuthError::BadCredentials,
            Err(_) => AuthError::Unavailable,
        };
        self.passwords.accesses.end_session(account.id, token.id).await?;
        Err(error)
    }

    async fn check(&self, site: &Site, assertion: &Assertion, id: u64) -> Result<Account, Failure> {
        let now = self.passwords.logins().unix_millis();
        let Assertion { client_data, authenticator_data, signature, .. } = assertion;
        let challenge = ClientData::parse(client_data, site, Ceremony::Get)?.challenge;
        let expires_at = self.challenges().check(&challenge, LOG_IN, now).ok_or(Refusal::Challenge)?;
        let account = match self.passwords.accounts.enabled(assertion.account) {
            Ok(account) => account,
            Err(AuthError::Unavailable) => return Err(Failure::Unavailable),
            Err(_) => return Err(Refusal::Unknown.into()),
        };
        for _ in 0..TRIES_MAX {
            let (row, mut passkey) = self.find(&account, id).await?.ok_or(Refusal::Unknown)?;
            if passkey.credential != assertion.credential {
                return Err(Refusal::Unknown.into());
            }
            passkey.accept(site, (authenticator_data, client_data, signature), (&challenge, expires_at), now)?;
            let update = ObjectAction::Update { value: passkey.encode(), unchanged_since: Some(row.changed) };
            match self.change(&account, id, update).await? {
                ObjectResult::Done => return Ok(account),
                ObjectResult::Stale => {}
                _ => return Err(Refusal::Unknown.into()),
            }
        }
        Err(Failure::Unavailable)
    }

    /// Begins to add one, for an owner who shows the password.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn offer(&self, client: &Client, owner: &Owner, present: &Password) -> Result<Offer, OwnerError> {
        self.passwords.confirm(client, owner, present).await?;
        let known = self.list(&owner.account).await.map_err(not_read)?;
        let challenge = self.challenges().make(&purpose(owner), self.passwords.logins().unix_millis());
        Ok(Offer { challenge, known: known.into_iter().map(|(_, passkey)| passkey.credential).collect() })
    }

    /// Adds the one that the browser has created.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn add(&self, owner: &Owner, site: &Site, created: Created) -> Result<(), OwnerError> {
        let now = self.passwords.logins().unix_millis();
        let challenge = ClientData::parse(&created.client_data, site, Ceremony::Create)?.challenge;
        self.challenges().check(&challenge, &purpose(owner), now).ok_or(Refusal::Challenge)?;
        let key = (created.algorithm, created.public_key.as_slice());
        let credential = passkey::create(site, &created.authenticator_data, key)?;
        let is_full = self.list(&owner.account).await.map_err(not_read)?.len() >= PASSKEYS_PER_ACCOUNT_MAX;
        if is_full || created.name.len() > ACCESS_NAME_BYTES_MAX {
            return Err(OwnerError::Limit);
        }
        let id = Passkey::number(&credential.id);
        let passkey = Passkey::new(credential, site, created.name, now);
        match self.change(&owner.account, id, ObjectAction::Create(passkey.encode())).await.map_err(not_read)? {
            ObjectResult::Done => {}
            _ => return Err(OwnerError::Limit),
        }
        tracing::info!(account = owner.account.address, "passkey added by the account owner");
        Ok(())
    }

    /// All of an account with their numbers, the oldest first.
    ///
    /// # Errors
    /// `Unavailable` without a quorum.
    pub async fn list(&self, account: &Account) -> Result<Vec<(u64, Passkey)>, StoreError> {
        let id = account.id;
        let read =
            move |rows: &dyn model::Read| object::objects(rows, id, Kind::PASSKEY, None, PASSKEYS_PER_ACCOUNT_MAX);
        let rows = self.mailboxes.read(account.shard, read).boxed().await?;
        let known = |(id, row): (Vec<u8>, ObjectRow)| Some((number(&id)?, Passkey::decode(&row.value)?));
        let mut all: Vec<_> = rows.into_iter().filter_map(known).collect();
        all.sort_by_key(|(id, passkey)| (passkey.created_at, *id));
        Ok(all)
    }

    /// Removes one and ends the sessions that it has opened, except `kept`; `false` when there is no such one.
    ///
    /// # Errors
    /// `Unavailable` without a quorum.
    pub async fn remove(&self, account: &Account, id: u64, kept: Option<AccessId>) -> Result<bool, StoreError> {
        let is_its_session =
            |session, row: &AccessRow| Origin::of(row) == Some(Origin::Passkey(id)) && Some(session) != kept;
        let end_sessions = || self.passwords.accesses.remove_accesses(account.id, is_its_session).boxed();
        // Before, so that a failure leaves the passkey to be removed again; after, for sessions opened in between.
        end_sessions().await.map_err(|_| StoreError::Unavailable)?;
        // An entry for a missing passkey would leave an audit record of no change.
        let is_removed = self.find(account, id).await?.is_some()
            && self.change(account, id, ObjectAction::Destroy).await? == ObjectResult::Done;
        end_sessions().await.map_err(|_| StoreError::Unavailable)?;
        Ok(is_removed)
    }

    /// Removes all, and the account's app passwords and API tokens: the ways in that its password could have opened.
    ///
    /// # Errors
    /// `Unavailable` without a quorum.
    pub fn end_all_credentials<'a>(&'a self, account: &'a Account) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            let passkeys = self.list(account).await?;
            let is_app_password = |_, row: &AccessRow| row.kind == AccessKind::AppPassword;
            let removed = self.passwords.accesses.remove_accesses(account.id, is_app_password).boxed().await;
            removed.map_err(|_| StoreError::Unavailable)?;
            self.passwords.accesses.revoke_api_tokens(account.id).boxed().await.map_err(|_| StoreError::Unavailable)?;
            for (id, _) in passkeys {
                self.remove(account, id, None).await?;
            }
            Ok(())
        })
    }

    async fn find(&self, account: &Account, id: u64) -> Result<Option<(ObjectRow, Passkey)>, StoreError> {
        let owner = account.id;
        let read = move |rows: &dyn model::Read| object::object(rows, owner, Kind::PASSKEY, &id.to_be_bytes());
        let row = self.mailboxes.read(account.shard, read).boxed().await?;
        Ok(row.and_then(|row| Passkey::decode(&row.value).map(|passkey| (row, passkey))))
    }

    async fn change(&self, account: &Account, id: u64, action: ObjectAction) -> Result<ObjectResult, StoreError> {
        let id = id.to_be_bytes();
        // Boxed: the types of futures within futures would be too deep for the compiler.
        let changed = self.mailboxes.change_object(account, Kind::PASSKEY, &id, action).boxed().await?;
        changed.ok_or(StoreError::Unavailable)
    }

    fn challenges(&self) -> Challenges {
        Challenges::new(self.passwords.derived_key(b"passkey challenges"))
    }
}

/// Why a login failed.
enum Failure {
    Refused(Refusal),
    Unavailable,
}

impl From<Refusal> for Failure {
    fn from(refusal: Refusal) -> Failure {
        Failure::Refused(refusal)
    }
}

impl From<StoreError> for Failure {
    fn from(_: StoreError) -> Failure {
        Failure::Unavailable
    }
}

/// A challenge for a new passkey is good for the session that has shown the password.
fn purpose(owner: &Owner) -> Vec<u8> {
    [&b"add"[..], &owner.account.id.0.to_be_bytes(), &owner.session.0.to_be_bytes()].concat()
}

fn number(id: &[u8]) -> Option<u64> {
    Some(u64::from_be_bytes(id.try_into().ok()?))
}

fn not_read(_: StoreError) -> OwnerError {
    AuthError::Unavailable.into()
}
