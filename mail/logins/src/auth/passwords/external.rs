//! Checks a password at the account's PAM or LDAP source. That takes no hashing turn, and an outage is never a wrong
//! password.

use super::login::Checked;
use super::recent::Recent;
use super::{Account, Accounts, AuthError, Grant, Known, disabled, keyed, unreadable};
use crate::auth::logins::{Client, Reason};
use crate::limits::sources::{ACCEPTED_LIFETIME, REJECTED_LIFETIME};
use crate::sources::{Authenticated, Proof, SourceError, Sources, Steps, User};
use mail_api::admin::Source;
use mail_core::directory::{login_name, normalise_address};
use mail_core::ids;
use mail_core::metrics::Metrics;
use model::AccountId;
use model::directory::domain_of;
use model::directory::links::{self, Link, LinkKind};
use protocols_base::sasl::Password;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// Checks passwords and tokens at the login sources, and remembers their answers briefly. Clones share that memory.
#[derive(Clone)]
pub(super) struct SourceChecks {
    pub accounts: Arc<Accounts>,
    pub metrics: Arc<Metrics>,
    pub memory: Arc<Answers>,
    pub sources: Option<Arc<Sources>>,
}

pub(super) struct Answers {
    key: [u8; 32],
    accepted_passwords: Recent<AccountId, [u8; 32]>,
    pub accepted_tokens: Recent<[u8; 32], Grant>,
    /// Passwords and tokens.
    rejected: Recent<[u8; 32], ()>,
}

/// A password, and the source that is to check it.
struct Login<'a> {
    checks: &'a SourceChecks,
    sources: &'a Sources,
    source: Source,
    address: String,
    password: &'a Password,
    peer: IpAddr,
}

impl Login<'_> {
    /// A new `revision` of the link, as after a synchronised change of password, voids earlier rejections.
    async fn authenticate(&self, id: &str, revision: u64) -> Result<User, SourceError> {
        let proof = Proof::Password { id, address: &self.address, password: self.password, peer: self.peer };
        let hash = keyed(
            &self.checks.cache_key(&self.source),
            &[b"\0password", &revision.to_be_bytes(), &id.len().to_be_bytes(), id.as_bytes(), self.password.as_bytes()],
        );
        let user = self.checks.ask_source(self.sources, &self.source, proof, Some(hash)).await?.user;
        if user.id == id { Ok(user) } else { Err(SourceError::Rejected("the source returned another user".to_owned())) }
    }

    /// For a user who has not been synchronised yet. `None` if the source does not have the address.
    async fn provision(&self) -> Result<Option<Known>, SourceError> {
        let found = self.sources.client(&self.source)?.find(&self.address, &Steps::default()).await?;
        let Some(found) = found else { return Ok(None) };
        let user = User { disabled: self.authenticate(&found.id, 0).await?.disabled, ..found };
        let provisioned = self.sources.provision(&self.source, &user).await.inspect_err(|error| {
            tracing::warn!(source = self.source.name, user = ?self.address, ?error, "failed to provision an account");
        });
        provisioned.map(Some)
    }

    async fn verify(&self, known: &Known, link: &Link) -> Result<Option<Known>, SourceError> {
        let user = self.authenticate(&link.id, link.revision).await?;
        match self.sources.provision(&self.source, &user).await {
            // Without a quorum, a new address or password stamp is left to the next synchronisation.
            Err(SourceError::Unavailable(_)) => Ok(Some(known.clone())),
            provisioned => provisioned.map(Some),
        }
    }
}

impl SourceChecks {
    /// Without any source.
    pub(super) fn new(accounts: Arc<Accounts>, metrics: Arc<Metrics>) -> SourceChecks {
        let memory = Answers {
            key: ids::random(),
            accepted_passwords: Recent::new(),
            accepted_tokens: Recent::new(),
            rejected: Recent::new(),
        };
        SourceChecks { accounts, metrics, memory: Arc::new(memory), sources: None }
    }

    /// Whether a source checks this name's password: the account is linked, or may become so by this login.
    pub(super) fn may_be_external(&self, username: &str) -> Result<bool, AuthError> {
        match self.accounts.known(username)? {
            Some((_, row)) if !row.credentials.is_external() => Ok(false),
            Some((id, _)) if self.source_link(id)?.is_some() => Ok(true),
            _ => Ok(self.source_of_domain(username)?.is_some()),
        }
    }

    fn source_link(&self, account: AccountId) -> Result<Option<Link>, AuthError> {
        self.accounts.directory.with_rows(|rows| links::of(rows, account, LinkKind::Password)).map_err(unreadable)
    }

    fn source_of_domain(&self, username: &str) -> Result<Option<Source>, AuthError> {
        let (Some(sources), Ok(address)) = (&self.sources, normalise_address(username)) else { return Ok(None) };
        sources.password_source(domain_of(&address)).map_err(unreadable)
    }

    /// `certain` says that this node's copy of the directory is up to date.
    pub(super) async fn check_at_source(
        &self,
        client: &Client,
        username: &str,
        password: &Password,
        certain: bool,
    ) -> Result<Checked, AuthError> {
        let linked = match self.accounts.known(username)? {
            Some(known) => self.source_link(known.0)?.map(|link| (known, link)),
            None => None,
        };
        let sources = self.sources.as_deref().ok_or(AuthError::Unavailable)?;
        let source = match &linked {
            Some((_, link)) => sources.named(&link.source).map_err(unreadable)?,
            None => self.source_of_domain(username)?,
        };
        let Some(source) = source else {
            tracing::info!(user = ?username, "login refused: the account's login source was removed");
            return Err(AuthError::Unavailable);
        };
        let address = login_name(username);
        let login = Login { checks: self, sources, source, address, password, peer: client.peer };
        let result = match &linked {
            Some((known, link)) => login.verify(known, link).await,
            None => login.provision().await,
        };
        match (result, linked) {
            // The login may have renamed the account.
            (Ok(Some(known)), _) if self.accounts.is_named(known.0, username)? => {
                let hash = self.cache_hash(&login.source, &known, password);
                self.memory.accepted_passwords.insert(known.0, hash, self.accounts.clock.now());
                admit(known)
            }
            (Ok(_), _) => Ok(Checked::Wrong { reason: Reason::NoAccount, certain }),
            (Err(SourceError::Unavailable(_)), Some((known, _))) => self.check_in_outage(&login, known.0),
            (Err(error), linked) => {
                if let Some((known, _)) = linked {
                    let hash = self.cache_hash(&login.source, &known, password);
                    let is_disabled = matches!(error, SourceError::Disabled(_));
                    self.memory.accepted_passwords.remove_if(&known.0, |cached| is_disabled || *cached == hash);
                }
                refuse(&login.source, username, &error, Checked::Wrong { reason: Reason::WrongPassword, certain })
            }
        }
    }

    /// Has a source check a credential, unless it has just rejected the one with this `hash`.
    pub(super) async fn ask_source(
        &self,
        sources: &Sources,
        source: &Source,
        proof: Proof<'_>,
        hash: Option<[u8; 32]>,
    ) -> Result<Authenticated, SourceError> {
        let (rejected, clock) = (&self.memory.rejected, &self.accounts.clock);
        if hash.is_some_and(|hash| rejected.get(&hash, REJECTED_LIFETIME, clock.now()).is_some()) {
            self.metrics.source_logins.increment(&source.name, "rejected");
            let seconds = REJECTED_LIFETIME.as_secs();
            return Err(SourceError::Rejected(format!("the same credential was rejected within {seconds} s")));
        }
        let (client, steps) = (sources.client(source)?, Steps::default());
        let result = client.authenticate(proof, &steps).await;
        if let (Err(SourceError::Rejected(_)), Some(hash)) = (&result, hash) {
            rejected.insert(hash, (), clock.now());
        }
        result
    }

    fn check_in_outage(&self, login: &Login<'_>, id: AccountId) -> Result<Checked, AuthError> {
        let grace = Duration::from_secs(login.source.outage_grace_seconds);
        let cached = self.memory.accepted_passwords.get(&id, grace, self.accounts.clock.now());
        // Read again: the account may have changed while the source hung.
        let row = self.accounts.directory.account_by_id(id).map_err(unreadable)?;
        let (cached, known) = cached.zip(row.map(|row| (id, row))).ok_or(AuthError::Unavailable)?;
        if cached != self.cache_hash(&login.source, &known, login.password) {
            // Counted, or an outage would allow unlimited guesses against the cache.
            return Ok(Checked::Wrong { reason: Reason::WrongPassword, certain: false });
        }
        self.metrics.source_logins.increment(&login.source.name, "grace");
        admit(known)
    }

    /// The login, if the account's source has just accepted this password.
    pub(super) fn recently_accepted(&self, known: &Known, password: &Password) -> Option<(Account, Grant)> {
        let (id, row) = known;
        let cached = self.memory.accepted_passwords.get(id, ACCEPTED_LIFETIME, self.accounts.clock.now())?;
        let source = self.sources.as_ref()?.named(&self.source_link(*id).ok()??.source).ok()??;
        (row.enabled && cached == self.cache_hash(&source, known, password)).then(|| {
            self.metrics.source_logins.increment(&source.name, "cached");
            (Account::of(*id, row.clone()), Grant::by_password(*id, row))
        })
    }

    /// Changes with the account's stamp, and so with its link.
    fn cache_hash(&self, source: &Source, (id, row): &Known, password: &Password) -> [u8; 32] {
        keyed(
            &self.cache_key(source),
            &[&id.0.to_be_bytes(), row.credentials.argon2.as_bytes(), b"\0", password.as_bytes()],
        )
    }

    /// Changes with the source's configuration, except for the grace, which an operator may extend during an outage.
    pub(super) fn cache_key(&self, source: &Source) -> [u8; 32] {
        let configuration = serde_json::to_vec(&Source { outage_grace_seconds: 0, ..source.clone() });
        keyed(&self.memory.key, &[&configuration.unwrap_or_default()])
    }
}

fn admit((id, row): Known) -> Result<Checked, AuthError> {
    if !row.enabled {
        return Err(disabled(&row));
    }
    let grant = Grant::by_password(id, &row);
    Ok(Checked::Right(Account::of(id, row), grant))
}

/// Logs the source's reason, which the client does not learn. A rejection becomes `wrong`.
pub(super) fn refuse<T>(source: &Source, user: &str, error: &SourceError, wrong: T) -> Result<T, AuthError> {
    let (reason, result) = match error {
        SourceError::Rejected(reason) => (reason, Ok(wrong)),
        SourceError::Disabled(reason) => (reason, Err(AuthError::Disabled)),
        SourceError::Unavailable(_) => return Err(AuthError::Unavailable),
    };
    tracing::info!(source = source.name, ?reason, ?user, "login refused by its source");
    result
}
