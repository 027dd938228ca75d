//! Access tokens of OpenID providers. A token is a secret, so it goes only to a provider that can have issued it.

use super::accesses::{LETTERS, Token};
use super::external::{SourceChecks, refuse};
use super::login::{Checked, detached};
use super::{Account, AuthError, Grant, Passwords, generated, keyed, unreadable};
use crate::auth::API_TOKEN_PREFIX;
use crate::auth::logins::{Client, Reason, Refused};
use crate::limits::sources::{ACCEPTED_LIFETIME, DEFAULT_TOKEN_LIFETIME_MS};
use crate::sources::{Authenticated, Proof, SourceError, Sources};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_api::admin::{Source, SourceOptions};
use mail_core::directory::login_name;
use model::directory::domain_of;
use protocols_base::sasl::Password;

impl SourceChecks {
    /// The sources that may see this token.
    pub(super) async fn providers_for(&self, username: Option<&str>, token: &str) -> Result<Vec<Source>, AuthError> {
        let Some(sources) = self.sources.as_ref().filter(|_| !is_ours(token)) else { return Ok(Vec::new()) };
        let found = route(&sources.all().map_err(unreadable)?, username, token);
        // The provider may have been added a moment ago on another node.
        if found.is_empty() && self.accounts.directory.catch_up().await {
            return Ok(route(&sources.all().map_err(unreadable)?, username, token));
        }
        Ok(found)
    }

    async fn ask_provider(&self, sources: &Sources, provider: &Source, token: &Password) -> Result<Grant, SourceError> {
        // A JWT is checked here, and becomes valid as soon as the provider's new key is known.
        let hash = claimed_issuer(token.as_str()).is_none().then(|| self.token_hash(provider, token));
        let Authenticated { user, expires_at } = self.ask_source(sources, provider, Proof::Token(token), hash).await?;
        let now = self.accounts.clock.now();
        let expires_at = expires_at.unwrap_or(now + DEFAULT_TOKEN_LIFETIME_MS);
        if expires_at <= now {
            return Err(SourceError::Rejected("the token has expired".to_owned()));
        }
        let (account, _) = sources.provision(provider, &user).await?;
        let grant = Grant::by_access_token(account, &provider.name, &user.id, expires_at);
        self.memory.accepted_tokens.insert(self.token_hash(provider, token), grant.clone(), now);
        Ok(grant)
    }

    fn cached_token(&self, provider: &Source, token: &Password) -> Option<Grant> {
        let now = self.accounts.clock.now();
        let grant = self.memory.accepted_tokens.get(&self.token_hash(provider, token), ACCEPTED_LIFETIME, now)?;
        let revocation = self.accounts.directory.with_rows(|rows| grant.revocation(rows, now));
        revocation.ok().flatten().is_none().then(|| {
            self.metrics.source_logins.increment(&provider.name, "cached");
            grant
        })
    }

    fn token_hash(&self, provider: &Source, token: &Password) -> [u8; 32] {
        keyed(&self.cache_key(provider), &[token.as_bytes()])
    }
}

impl Passwords {
    /// The holder of an HTTP bearer token (RFC 6750): a session's, a provider's, or an address, a colon and an app
    /// password, for programs that take nothing but a token.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub async fn by_bearer(&self, client: &Client, token: &str) -> Result<(Account, Grant), AuthError> {
        if let Some((name, password)) = token.rsplit_once(':').filter(|(name, _)| name.contains('@')) {
            return Box::pin(self.by_token(client, name, &Password::new(password.to_owned()))).await;
        }
        let providers = self.at_sources.providers_for(None, token).await?;
        if providers.is_empty() {
            return self.accesses.resume(token).await;
        }
        self.by_access_token(client, providers, None, &Password::new(token.to_owned())).await
    }

    /// `username`, if there is one, must name the token's account.
    pub(super) async fn by_access_token(
        &self,
        client: &Client,
        providers: Vec<Source>,
        username: Option<&str>,
        token: &Password,
    ) -> Result<(Account, Grant), AuthError> {
        if let Some(grant) = providers.iter().find_map(|provider| self.at_sources.cached_token(provider, token))
            && let Checked::Right(account, grant) = self.admit_token(grant, username)?
        {
            self.shared.metrics.logins.increment();
            return Ok((account, grant));
        }
        let name = username.map_or_else(|| format!("access-token-from-{}", client.peer), str::to_owned);
        let attempt = self.shared.logins.begin(client, &name).await.map_err(|Refused| AuthError::Unavailable)?;
        let (passwords, username, token) = (self.clone(), username.map(str::to_owned), token.clone());
        let check = async move { passwords.check_token(&providers, username.as_deref(), &token).await };
        let (attempt, account, grant) = detached(attempt, Box::pin(check)).await?;
        attempt.succeeded(&name);
        Ok((account, grant))
    }

    async fn check_token(
        &self,
        providers: &[Source],
        username: Option<&str>,
        token: &Password,
    ) -> Result<Checked, AuthError> {
        let sources = self.at_sources.sources.as_deref().ok_or(AuthError::Unavailable)?;
        // The account may have been enabled, or given a second factor, a moment ago on another node.
        let certain = self.accounts.directory.catch_up().await;
        let mut refusal = Ok(());
        for provider in providers {
            match self.at_sources.ask_provider(sources, provider, token).await {
                Ok(grant) => return self.admit_token(grant, username),
                Err(error) => refusal = refusal.and(refuse(provider, username.unwrap_or_default(), &error, ())),
            }
        }
        refusal.map(|()| Checked::Wrong { reason: Reason::InvalidToken, certain })
    }

    fn admit_token(&self, grant: Grant, username: Option<&str>) -> Result<Checked, AuthError> {
        if !username.map_or(Ok(true), |username| self.accounts.is_named(grant.account, username))? {
            tracing::info!(user = username, "the access token is valid, but not for the account with this address");
            return Ok(Checked::Wrong { reason: Reason::InvalidToken, certain: true });
        }
        let account = self.accounts.enabled(grant.account)?;
        self.second_factors.for_programs(account.id)?;
        Ok(Checked::Right(account, grant))
    }
}

/// Whether it has the form of a session token, app password or API token, valid or not.
fn is_ours(token: &str) -> bool {
    Token::read(token).is_some_and(|token| token.is_plausible())
        || generated::typed(token, LETTERS).is_some()
        || token.starts_with(API_TOKEN_PREFIX)
}

/// Narrows the providers down by the user's domain and the token's issuer. Empty unless one issuer remains.
fn route(sources: &[Source], username: Option<&str>, token: &str) -> Vec<Source> {
    let (address, claimed) = (username.map(login_name), claimed_issuer(token));
    let serves = |source: &Source, address: &str| source.domains.iter().any(|domain| domain == domain_of(address));
    let candidates: Vec<&Source> = sources
        .iter()
        .filter(|source| issuer(source).is_some_and(|issuer| claimed.as_ref().is_none_or(|claim| claim == issuer)))
        .filter(|source| address.as_ref().is_none_or(|address| serves(source, address)))
        .collect();
    let is_ambiguous = candidates.windows(2).any(|pair| issuer(pair[0]) != issuer(pair[1]));
    if is_ambiguous { Vec::new() } else { candidates.into_iter().cloned().collect() }
}

fn issuer(source: &Source) -> Option<&str> {
    match &source.options {
        SourceOptions::Oidc(options) => Some(&options.issuer),
        SourceOptions::Pam(_) | SourceOptions::Ldap(_) => None,
    }
}

/// The unverified `iss` of a JWT (RFC 7519 section 4.1.1).
fn claimed_issuer(token: &str) -> Option<String> {
    let payload = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    Some(serde_json::from_slice::<serde_json::Value>(&payload).ok()?.get("iss")?.as_str()?.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_token_goes_only_to_the_provider_that_can_have_issued_it() {
        let sources: [Source; 3] = [("a", "one"), ("b", "one"), ("c", "two")].map(|(name, issuer)| {
            let options = json!({ "oidc": { "issuer": issuer } });
            serde_json::from_value(json!({ "name": name, "domains": [format!("{name}.org")], "options": options }))
                .unwrap()
        });
        let jwt = |issuer: &str| format!("e30.{}.x", URL_SAFE_NO_PAD.encode(json!({ "iss": issuer }).to_string()));
        for (count, username, token, expected) in [
            (3, None, jwt("one"), "ab"),
            (3, None, jwt("two"), "c"),
            (1, None, jwt("two"), ""),
            (3, Some("ann@a.org"), jwt("two"), ""),
            (3, Some("ann@C.org"), "opaque".to_owned(), "c"),
            (1, Some("ann"), "opaque".to_owned(), ""),
            (3, None, "opaque".to_owned(), ""),
            (2, None, "opaque".to_owned(), "ab"),
        ] {
            let names: String = route(&sources[..count], username, &token).into_iter().map(|to| to.name).collect();
            assert_eq!(names, expected, "{username:?} {token}");
        }
    }

    #[test]
    fn our_own_tokens_are_recognised_by_their_form() {
        let session = URL_SAFE_NO_PAD.encode([&7_u64.to_be_bytes()[..], &9_u64.to_be_bytes(), &[0xab; 32]].concat());
        assert!([session, generated::password(), format!("{API_TOKEN_PREFIX}abc")].iter().all(|token| is_ours(token)));
        assert!(!is_ours(&"5f".repeat(32)), "a provider's token can be as long as a session's");
    }
}
