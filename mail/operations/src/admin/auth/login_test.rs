//! `auth test`: the decisions of a login, step by step. It uses a fresh client, counts no guess and writes nothing.

use super::within_time_limit;
use crate::admin::{Admin, arguments};
use crate::limits::admin::SOURCE_TEST_TIMEOUT;
use cluster::runtime::timeout;
use mail_api::admin::{AdminError, AuthStep, LoginOutcome, LoginTest, Source};
use mail_core::quota::cap_refusal;
use mail_logins::sources::SourceError::{self, Disabled, Rejected, Unavailable};
use mail_logins::sources::former::Bar;
use mail_logins::sources::{LoginSource, Proof, Sources, Steps, User, adoption};
use model::directory::caps::{Excess, Room};
use model::directory::links::{self, Link, LinkKind, Standing};
use model::directory::row::AccountRow;
use model::directory::{access, domain_of, view};
use model::{AccountId, Read, ReadError};
use protocols_base::sasl::typed_password;
use std::net::Ipv4Addr;
use std::sync::Arc;

type Outcome = Result<LoginOutcome, SourceError>;

struct Test<'a> {
    admin: &'a Admin,
    address: String,
    password: Option<&'a str>,
    steps: Steps,
}

pub async fn run(admin: &Admin, name: &str, password: Option<&str>) -> Result<LoginTest, AdminError> {
    let test = Test { admin, address: arguments::address(admin, name)?, password, steps: Steps::default() };
    let late = |_| Err(Unavailable(format!("the test took more than {} s", SOURCE_TEST_TIMEOUT.as_secs())));
    let result = timeout(SOURCE_TEST_TIMEOUT, test.login()).await.unwrap_or_else(late);
    let mut steps = test.steps.into_list();
    let outcome = result.unwrap_or_else(|error| {
        if steps.last().is_none_or(|step| step.ok) {
            steps.push(AuthStep { name: "login".to_owned(), ok: false, detail: error.to_string() });
        }
        if matches!(error, Unavailable(_)) { LoginOutcome::Unavailable } else { LoginOutcome::Rejected }
    });
    Ok(LoginTest { outcome, steps })
}

impl Test<'_> {
    async fn login(&self) -> Outcome {
        let Some((account, row)) = self.admin.services.directory.account(&self.address).map_err(unreadable)? else {
            return self.without_account().await;
        };
        let link = self.read(|rows| links::of(rows, account, LinkKind::Password))?;
        if !row.enabled {
            return Err(self.steps.failed("account", Disabled(why_disabled(&row, link.as_ref()))));
        }
        let outcome = match link {
            Some(link) => self.linked(&link).await?,
            None if row.credentials.is_external() => return self.without_password(account).await,
            None => self.local(account, &row).await?,
        };
        if self.password.is_none()
            && let Some(provider) = self.provider()?
        {
            // Its failure is a step, but bars no login by password.
            let _ = self.single_sign_on(&provider, Some(account)).await;
        }
        if self.read(|rows| access::second_factor(rows, account))?.is_some() {
            self.steps.passed("second factor", "webmail also asks for a code, and mail programs need an app password");
        }
        Ok(outcome)
    }

    async fn linked(&self, Link { source: name, id, .. }: &Link) -> Outcome {
        self.steps.passed("account", format!("linked to the user {id} of {name}"));
        let Some(source) = self.password_source()?.filter(|source| source.name == *name) else {
            let address = &self.address;
            let cause =
                format!("{name} no longer serves this domain; add it again, or: mailnode auth unlink {address}");
            return Err(self.steps.failed("source", Unavailable(cause)));
        };
        let client = self.client(&source)?;
        if self.password.is_none() && self.find(&source, &*client).await?.id != *id {
            return self.reject("user", format!("in {name} the address now belongs to another user"));
        }
        self.authenticate(&source, &*client, id).await
    }

    async fn local(&self, account: AccountId, row: &AccountRow) -> Outcome {
        self.steps.passed("account", "not linked to PAM or LDAP");
        if let Some(source) = self.password_source()? {
            self.note_conflict(&source, account).await?;
        }
        let Some(password) = self.password else { return Ok(LoginOutcome::Possible) };
        match self.admin.services.passwords.hashes.is_local_password(row, password).await {
            Ok(true) => self.steps.passed("password", "matches the local password"),
            Ok(false) => return self.reject("password", "does not match the local password"),
            Err(_) => return Err(self.steps.failed("password", Unavailable("the node is too busy".to_owned()))),
        }
        Ok(LoginOutcome::Accepted)
    }

    /// Explains why the source's password does not open a local account. An outage does not concern such an account.
    async fn note_conflict(&self, source: &Source, account: AccountId) -> Result<(), SourceError> {
        let (name, address, unlisted) = (&source.name, &self.address, Steps::default());
        let Ok(client) = self.client(source) else { return Ok(()) };
        if let Ok(Some(user)) = within_time_limit(source, client.find(address, &unlisted)).await {
            let bar = self.read(|rows| Bar::of(rows, LinkKind::Password, name, &user.id))?;
            let barred = bar.map(|_| "an earlier account of that user was disabled or removed".to_owned());
            let next = match self.obstacle(source, account)?.or(barred) {
                Some(obstacle) => format!("but {obstacle}; to use that user's password: mailnode auth link {address}"),
                None => "who takes the account over at the next synchronisation".to_owned(),
            };
            self.steps.passed("conflict", format!("{name} has a user with this address, {next}"));
        }
        Ok(())
    }

    async fn without_password(&self, account: AccountId) -> Outcome {
        if let Some(source) = self.password_source()? {
            if self.password.is_some() && self.obstacle(&source, account)?.is_none() {
                self.steps.passed("account", format!("a user of {} takes it over at the first login", source.name));
                let client = self.client(&source)?;
                let id = self.find(&source, &*client).await?.id;
                if let Some(bar) = self.read(|rows| Bar::of(rows, LinkKind::Password, &source.name, &id))? {
                    return self.reject("account", bar.explain(LinkKind::Password, &id, &self.address));
                }
                return self.authenticate(&source, &*client, &id).await;
            }
            self.note_conflict(&source, account).await?;
        }
        match self.provider()?.filter(|_| self.password.is_none()) {
            Some(provider) => self.single_sign_on(&provider, Some(account)).await,
            None => self.reject("account", format!("has no password; see: mailnode account password {}", self.address)),
        }
    }

    async fn without_account(&self) -> Outcome {
        if self.read(|rows| view::domain(rows, domain_of(&self.address)))?.is_none() {
            return self.reject("account", "the domain is not local, see: mailnode domain list");
        }
        if self.read(|rows| view::alias(rows, &self.address))?.is_some() {
            return self.reject("account", "the address is an alias; log in with the account's own address");
        }
        let Some(source) = self.password_source()? else {
            return match self.provider()?.filter(|_| self.password.is_none()) {
                Some(provider) => self.single_sign_on(&provider, None).await,
                None => self.reject("account", "no such account, and the domain has no PAM or LDAP source"),
            };
        };
        let excess = self.excess()?;
        let has_room = excess.is_none();
        let prospect = format!("none yet; a user of {} gets one at the first login", source.name);
        self.steps.passed("account", if has_room { prospect } else { "none yet".to_owned() });
        let client = self.client(&source)?;
        let user = self.find(&source, &*client).await?;
        let renamed = self.read(|rows| links::account(rows, LinkKind::Password, &source.name, &user.id))?;
        if let Some(account) = renamed
            && let Some(row) = self.read(|rows| view::account(rows, account))?
        {
            let may_not_fit = !has_room && domain_of(&row.address) != domain_of(&self.address);
            let proviso = if may_not_fit { " only if the domain's cap has room for it" } else { "" };
            self.steps.passed("rename", format!("the user's account {} gets this address{proviso}", row.address));
            if !row.enabled {
                return self.reject("account", format!("disabled, see: mailnode auth test {}", row.address));
            }
        }
        if self.read(|rows| Bar::of(rows, LinkKind::Password, &source.name, &user.id))? == Some(Bar::Account) {
            return self.reject("account", Bar::Account.explain(LinkKind::Password, &user.id, &self.address));
        }
        if let Some(excess) = excess.filter(|_| renamed.is_none()) {
            return self.reject("account", cap_refusal(&excess));
        }
        self.authenticate(&source, &*client, &user.id).await
    }

    /// Why the domain's cap has no room for a new account.
    fn excess(&self) -> Result<Option<Excess>, SourceError> {
        self.read(|rows| Room::default().claim(rows, &self.address))
    }

    async fn single_sign_on(&self, provider: &Source, account: Option<AccountId>) -> Outcome {
        let (step, name, client) = ("single sign-on", &provider.name, self.client(provider)?);
        within_time_limit(provider, client.probe(&self.steps)).await?;
        let detail = match account {
            None => match Sources::creation_obstacle(provider, &self.address) {
                Some(obstacle) => return self.reject(step, format!("no such account, and {obstacle}")),
                None if self.read(|rows| adoption::is_abandoned(rows, &self.address))? => {
                    let remedy = format!("mailnode auth link {} --subject SUBJECT", self.address);
                    return self.reject(step, format!("the address was an account's; add a new one, then: {remedy}"));
                }
                None => match self.excess()? {
                    Some(excess) => return self.reject(step, cap_refusal(&excess)),
                    None => format!("a user of {name} gets an account at the first login"),
                },
            },
            Some(account) => {
                let link = self.read(|rows| links::of(rows, account, LinkKind::OpenId))?;
                match (link.filter(|link| link.source == *name), self.obstacle(provider, account)?) {
                    (Some(link), _) => format!("linked to the user {} of {name}", link.id),
                    (None, None) => format!("the first login through {name} links the account"),
                    (None, Some(obstacle)) => {
                        let remedy = format!("mailnode auth link {} --subject SUBJECT", self.address);
                        return self.reject(step, format!("not linked to {name}, and {obstacle}; see: {remedy}"));
                    }
                }
            }
        };
        self.steps.passed(step, detail);
        Ok(LoginOutcome::Possible)
    }

    async fn find(&self, source: &Source, client: &dyn LoginSource) -> Result<User, SourceError> {
        match within_time_limit(source, client.find(&self.address, &self.steps)).await? {
            Some(user) if user.disabled => self.reject("user", format!("disabled in {}", source.name)),
            Some(user) => Ok(user),
            None => self.reject("user", format!("{} has no user with this address", source.name)),
        }
    }

    async fn authenticate(&self, source: &Source, client: &dyn LoginSource, id: &str) -> Outcome {
        let Some(password) = self.password else { return Ok(LoginOutcome::Possible) };
        let Ok(password) = typed_password(password) else {
            return self.reject("password", "it is empty or too long, or contains NUL");
        };
        let proof =
            Proof::Password { id, address: &self.address, password: &password, peer: Ipv4Addr::LOCALHOST.into() };
        if within_time_limit(source, client.authenticate(proof, &self.steps)).await?.user.disabled {
            return self.reject("user", format!("disabled in {}", source.name));
        }
        Ok(LoginOutcome::Accepted)
    }

    /// Why the source does not adopt an account.
    fn obstacle(&self, source: &Source, account: AccountId) -> Result<Option<String>, SourceError> {
        let obstacle = self.read(|rows| adoption::obstacle(rows, source, account))?;
        let never = (!source.adopt).then(|| "the source adopts no accounts".to_owned());
        Ok(obstacle.map(|clause| format!("the account {clause}")).or(never))
    }

    fn password_source(&self) -> Result<Option<Source>, SourceError> {
        self.admin.services.sources.password_source(domain_of(&self.address)).map_err(unreadable)
    }

    fn provider(&self) -> Result<Option<Source>, SourceError> {
        self.admin.services.sources.provider(domain_of(&self.address)).map_err(unreadable)
    }

    fn client(&self, source: &Source) -> Result<Arc<dyn LoginSource>, SourceError> {
        self.admin.services.sources.new_client(source).map_err(|cause| self.steps.failed("options", Unavailable(cause)))
    }

    fn read<T>(&self, read: impl FnOnce(&dyn Read) -> Result<T, ReadError>) -> Result<T, SourceError> {
        self.admin.services.directory.with_rows(read).map_err(unreadable)
    }

    fn reject<T>(&self, step: &str, cause: impl Into<String>) -> Result<T, SourceError> {
        Err(self.steps.failed(step, Rejected(cause.into())))
    }
}

fn why_disabled(row: &AccountRow, link: Option<&Link>) -> String {
    match link.filter(|link| link.managed.disabling) {
        Some(Link { source, standing, .. }) => {
            let state = if *standing == Standing::Vanished { "has vanished from" } else { "is disabled in" };
            format!("disabled because the user {state} {source}; after changing that: mailnode auth sync {source}")
        }
        None => format!("disabled by an administrator; to undo that: mailnode account enable {}", row.address),
    }
}

fn unreadable(error: ReadError) -> SourceError {
    Unavailable(error.to_string())
}
