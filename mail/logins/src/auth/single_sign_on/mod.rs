//! Single sign-on in a browser: from a provider's response to an account, our second factor and a session.

mod state;

use super::logins::{Client, Reason};
use super::passwords::{AuthError, Owner, PAGE, Passwords};
use super::ticket::Tickets;
use crate::limits::logins::SIGN_ON_ERROR_CHARS_MAX;
use crate::sources::{Flow, Proof, SourceError, Sources, Steps, User};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::{Source, SourceOptions};
use mail_api::mail::LoginError;
use mail_api::sign_on::{
    AuthorizationResponse, Browser, Offer, Outcome, PasswordKind, Provider, SignOnError, SignOnService, Step,
};
use mail_core::directory::Directory;
use mail_core::ids::{self, SessionId};
use model::directory::links::{self, LinkKind};
use model::{AccountId, ReadError};
use protocols_base::sasl::{Mechanism, Password};
use state::{Begun, State};
use subtle::ConstantTimeEq;

type Result<T> = std::result::Result<T, SignOnError>;

/// Implements [`SignOnService`].
pub struct SingleSignOn {
    /// Has sessions and second factors.
    pub passwords: Passwords,
    /// Has the providers.
    pub sources: Sources,
    /// This node's replica.
    pub directory: Directory,
}

impl SignOnService for SingleSignOn {
    fn offer(&self, browser: Browser) -> BoxFuture<'_, Result<Offer>> {
        async move {
            let sources = self.sources.all().map_err(unreadable)?;
            let providers = || sources.iter().filter_map(provider);
            let mut offer = Offer { providers: providers().collect(), ..Offer::default() };
            let Ok(Owner { account, .. }) = self.owner(&browser).await else { return Ok(offer) };
            let link = |kind| self.directory.with_rows(|rows| links::of(rows, account.id, kind)).map_err(unreadable);
            offer.own = link(LinkKind::OpenId)?.and_then(|link| providers().find(|known| known.name == link.source));
            let row = self.directory.account_by_id(account.id).map_err(unreadable)?;
            offer.password = Some(match link(LinkKind::Password)? {
                Some(_) => PasswordKind::External,
                None if row.is_some_and(|row| row.credentials.is_external()) => PasswordKind::Absent,
                None => PasswordKind::Local,
            });
            Ok(offer)
        }
        .boxed()
    }

    fn advance(&self, browser: Browser, step: Step) -> BoxFuture<'_, Result<Outcome>> {
        async move {
            // A source, a link or a second factor may have changed a moment ago on another node.
            if !self.directory.catch_up().await {
                return Err(LoginError::Unavailable.into());
            }
            let state = browser.flow.as_deref().and_then(|cookie| State::from_cookie(cookie, &self.tickets()));
            match (step, state) {
                (Step::Begin { provider, confirm }, _) => self.begin(browser, &provider, confirm).await,
                (Step::Finish(response), Some(State::AtProvider(begun))) => {
                    self.finish(&browser, begun, response).await
                }
                (Step::SecondFactor { code }, Some(State::AwaitingCode { source, user })) => {
                    let account = self.linked(&self.source(&source)?, &user)?.ok_or(SignOnError::NoAccount)?;
                    self.open_session(&browser, account, Some(&code)).await
                }
                _ => Err(SignOnError::Expired),
            }
        }
        .boxed()
    }
}

impl SingleSignOn {
    async fn begin(&self, browser: Browser, name: &str, confirms: bool) -> Result<Outcome> {
        let source = self.source(name)?;
        let begun =
            Begun { source: name.to_owned(), redirect_uri: browser.redirect_uri, confirms, seed: ids::random() };
        let provider = self.sources.client(&source).map_err(|error| failed(&source, &error))?;
        let url =
            provider.authorization_url(&self.flow(&begun, None)).await.map_err(|error| failed(&source, &error))?;
        Ok(Outcome::Redirect { url, flow: State::AtProvider(begun).to_cookie(&self.tickets()) })
    }

    async fn finish(&self, browser: &Browser, begun: Begun, response: AuthorizationResponse) -> Result<Outcome> {
        let flow = self.flow(&begun, response.iss);
        if !bool::from(flow.state.as_bytes().ct_eq(response.state.as_bytes())) {
            return Err(SignOnError::Expired);
        }
        let source = self.source(&begun.source)?;
        let code = response.code.ok_or_else(|| failed(&source, &authorization_error(&response.error)))?;
        let user = self.redeem(browser, &source, &Password::new(code), &flow).await?;
        if begun.confirms {
            let owner = self.owner(browser).await?;
            if self.linked(&source, &user.id)? != Some(owner.account.id) {
                return Err(SignOnError::OtherUser);
            }
            return Ok(Outcome::Confirmed(self.passwords.sign_on_ticket(&owner)));
        }
        let account = self.account(&source, &user).await?;
        match self.open_session(browser, account, None).await {
            Err(SignOnError::Login(LoginError::CodeNeeded)) => {
                let state = State::AwaitingCode { source: source.name, user: user.id };
                Ok(Outcome::CodeNeeded(state.to_cookie(&self.tickets())))
            }
            outcome => outcome,
        }
    }

    /// A refused code counts as a failed login of the browser's address, since no account is known yet.
    async fn redeem(&self, browser: &Browser, source: &Source, code: &Password, flow: &Flow) -> Result<User> {
        let provider = self.sources.client(source).map_err(|error| failed(source, &error))?;
        let name = format!("sign-on-from-{}", browser.peer);
        let attempt =
            self.passwords.logins().begin(&client(browser), &name).await.map_err(|_| LoginError::Unavailable)?;
        let result = provider.authenticate(Proof::Code(code, flow), &Steps::default()).await;
        match &result {
            Ok(_) => attempt.succeeded(&name),
            Err(SourceError::Rejected(_)) => attempt.failed(Reason::InvalidToken).await,
            Err(_) => attempt.not_checked(),
        }
        result.map(|found| found.user).map_err(|error| failed(source, &error))
    }

    async fn account(&self, source: &Source, user: &User) -> Result<AccountId> {
        self.sources.provision(source, user).await.map(|(id, _)| id).map_err(|error| {
            // As `auth link` needs it: without the issuer.
            let subject = user.id.split_once(' ').map(|(_, subject)| subject);
            tracing::warn!(source = source.name, subject, %error, "single sign-on found no account");
            match error {
                SourceError::Unavailable(_) => LoginError::Unavailable.into(),
                SourceError::Disabled(_) => LoginError::Disabled.into(),
                SourceError::Rejected(_) if user.address.is_empty() => SignOnError::Unverified,
                SourceError::Rejected(_) => SignOnError::NoAccount,
            }
        })
    }

    async fn open_session(&self, browser: &Browser, id: AccountId, code: Option<&str>) -> Result<Outcome> {
        let account = self.passwords.accounts.enabled(id)?;
        let fingerprint = self.passwords.second_factors.fingerprint(id)?;
        if self.passwords.second_factors.second_factor(id)?.is_some() {
            let code = code.ok_or(LoginError::CodeNeeded)?;
            self.passwords.confirm_by_code(&client(browser), &account, code).await.map_err(LoginError::from)?;
        }
        let token = self.passwords.open_signed_on(id, &fingerprint, &browser.agent).await?;
        tracing::info!(account = account.address, address = %browser.peer, "login by single sign-on");
        Ok(Outcome::Session(token))
    }

    async fn owner(&self, browser: &Browser) -> Result<Owner> {
        let token = browser.session.as_deref().ok_or(SignOnError::Expired)?;
        let (account, grant) = self.passwords.accesses.resume(token).await?;
        let session = grant.session().filter(|_| !grant.is_bearer()).ok_or(SignOnError::Expired)?;
        Ok(Owner { account, session })
    }

    fn source(&self, name: &str) -> Result<Source> {
        self.sources
            .named(name)
            .map_err(unreadable)?
            .filter(|source| !source.has_passwords())
            .ok_or(SignOnError::Expired)
    }

    fn linked(&self, source: &Source, user: &str) -> Result<Option<AccountId>> {
        self.directory.with_rows(|rows| links::account(rows, LinkKind::OpenId, &source.name, user)).map_err(unreadable)
    }

    fn flow(&self, begun: &Begun, issuer: Option<String>) -> Flow {
        begun.flow(&self.passwords.derived_key(b"sign-on flows"), issuer)
    }

    fn tickets(&self) -> Tickets {
        Tickets { key: self.passwords.derived_key(b"sign-on states"), now: self.passwords.logins().unix_millis() }
    }
}

/// Without a label, a provider goes by its host.
fn provider(source: &Source) -> Option<Provider> {
    let SourceOptions::Oidc(options) = &source.options else { return None };
    let label = options.label.as_deref().or_else(|| options.issuer.split('/').nth(2)).unwrap_or(&source.name);
    Some(Provider { name: source.name.clone(), label: label.to_owned() })
}

fn client(browser: &Browser) -> Client {
    Client { protocol: PAGE, mechanism: Mechanism::OauthBearer, session: SessionId(0), peer: browser.peer }
}

/// RFC 6749 section 4.1.2.1.
fn authorization_error(code: &str) -> SourceError {
    let text = format!("the provider returned {:?}", code.chars().take(SIGN_ON_ERROR_CHARS_MAX).collect::<String>());
    match code {
        "server_error" | "temporarily_unavailable" => SourceError::Unavailable(text),
        _ => SourceError::Rejected(text),
    }
}

fn failed(source: &Source, error: &SourceError) -> SignOnError {
    tracing::info!(source = source.name, %error, "single sign-on failed");
    if matches!(error, SourceError::Unavailable(_)) { SignOnError::ProviderDown } else { SignOnError::Refused }
}

fn unreadable(error: ReadError) -> SignOnError {
    tracing::error!(%error, "single sign-on: failed to read the directory");
    LoginError::Unavailable.into()
}

impl From<AuthError> for SignOnError {
    fn from(error: AuthError) -> SignOnError {
        match error {
            // The session or the account is gone.
            AuthError::BadCredentials => SignOnError::Expired,
            other => LoginError::from(other).into(),
        }
    }
}
