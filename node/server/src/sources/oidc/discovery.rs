//! Fetches and caches what a provider publishes: its endpoints (OpenID Connect Discovery) and its keys.

use super::http::{Http, https_url, quoted};
use super::keys::Keys;
use super::options::WELL_KNOWN;
use crate::limits::oidc::{KEYS_LIFETIME, KEYS_LIFETIME_IN_OUTAGE, OUTAGE_RETRY, REFETCH_INTERVAL};
use mail_logins::sources::{SourceError, Steps};
use serde::Deserialize;
use std::sync::Arc;
use tokio::time::{Instant, sleep_until, timeout};
use url::Url;

/// An `https` URL.
#[derive(Deserialize)]
#[serde(try_from = "String")]
pub struct Endpoint(pub Url);

impl TryFrom<String> for Endpoint {
    type Error = String;

    fn try_from(text: String) -> Result<Endpoint, String> {
        https_url(&text).map(Endpoint).ok_or_else(|| format!("not an https:// URL: {text}"))
    }
}

#[derive(Deserialize)]
pub struct Metadata {
    issuer: String,
    jwks_uri: Endpoint,
    pub authorization_endpoint: Endpoint,
    pub token_endpoint: Endpoint,
    pub userinfo_endpoint: Option<Endpoint>,
    pub introspection_endpoint: Option<Endpoint>,
    #[serde(default)]
    pub token_endpoint_auth_methods_supported: Vec<String>,
    #[serde(default)]
    pub authorization_response_iss_parameter_supported: bool,
}

pub struct Published {
    pub metadata: Metadata,
    pub keys: Keys,
    fetched_at: Instant,
}

type Fetched = Result<Arc<Published>, SourceError>;

pub struct Discovery {
    issuer: String,
    cached: parking_lot::Mutex<Option<Arc<Published>>>,
    /// The start and the result of the last fetch. Locked during a fetch.
    last: tokio::sync::Mutex<Option<(Instant, Fetched)>>,
}

impl Discovery {
    pub fn new(issuer: String) -> Discovery {
        Discovery { issuer, cached: parking_lot::Mutex::default(), last: tokio::sync::Mutex::default() }
    }

    /// From the cache if that is recent, or if the provider is down.
    pub async fn current(&self, http: &Http) -> Fetched {
        let now = Instant::now();
        let cached = self.cached.lock().clone().filter(|cached| now < cached.fetched_at + KEYS_LIFETIME_IN_OUTAGE);
        let Some(cached) = cached else { return self.since(http, now).await };
        let is_due = now >= cached.fetched_at + KEYS_LIFETIME
            && self.last.try_lock().is_ok_and(|last| last.as_ref().is_none_or(|(at, _)| now >= *at + OUTAGE_RETRY));
        // The other half is left for the login itself.
        if is_due && let Ok(Ok(fresh)) = timeout(http.time_limit / 2, self.since(http, now)).await {
            return Ok(fresh);
        }
        Ok(cached)
    }

    /// The result of a fetch that began at `moment` or later. Waiting callers share one, so the rate limit delays a
    /// token with a new key but never rejects it.
    pub async fn since(&self, http: &Http, moment: Instant) -> Fetched {
        let mut last = self.last.lock().await;
        match &*last {
            Some((at, result)) if *at >= moment => return result.clone(),
            Some((at, _)) => sleep_until(*at + REFETCH_INTERVAL).await,
            None => {}
        }
        let started = Instant::now();
        // This stays if the caller gives up.
        *last = Some((started, Err(SourceError::Unavailable(format!("{} did not respond", self.issuer)))));
        let result = self.fetch(http, &Steps::default()).await;
        *last = Some((started, result.clone()));
        result
    }

    /// Regardless of cache and rate limit.
    pub async fn fetch(&self, http: &Http, steps: &Steps) -> Fetched {
        let metadata = self.metadata(http).await.map_err(|error| steps.failed("discovery", error))?;
        steps.passed("discovery", &self.issuer);
        let reply = http.send(&metadata.jwks_uri.0, None, None).await;
        let keys = reply.and_then(|reply| Keys::parse(&reply.json()?)).map_err(|error| steps.failed("keys", error))?;
        steps.passed("keys", format!("{} for signing at {}", keys.count(), metadata.jwks_uri.0));
        let published = Arc::new(Published { metadata, keys, fetched_at: Instant::now() });
        *self.cached.lock() = Some(published.clone());
        Ok(published)
    }

    async fn metadata(&self, http: &Http) -> Result<Metadata, SourceError> {
        let url = Endpoint::try_from(format!("{}{WELL_KNOWN}", self.issuer.trim_end_matches('/')));
        let metadata: Metadata = http.send(&url.map_err(SourceError::Unavailable)?.0, None, None).await?.json()?;
        // Section 4.3.
        if metadata.issuer != self.issuer {
            let found = quoted(&metadata.issuer);
            return Err(SourceError::Unavailable(format!(
                "the provider's issuer is {found}; --issuer must match it exactly"
            )));
        }
        Ok(metadata)
    }
}
