//! Finds the MTA-STS policies of domains (RFC 8461 section 3): the id by the DNS, the policy by HTTPS when the id is new. Keeps them as
//! long as they say, so that nobody on the way can take one away. It enforces nothing.

mod cache;

pub use cache::Fetched;

use super::tls_fault::TlsFault;
use crate::dns::Dns;
use crate::http_client::{Failure, Foreign};
use crate::limits::{
    DNS_TIMEOUT, POLICIES_NEWS_BYTES_MAX, POLICY_ATTEMPTS_KEPT_MAX, POLICY_BYTES_MAX, POLICY_REFRESH_AFTER,
    POLICY_RETRY_WAIT, POLICY_TIMEOUT,
};
use cache::{Cache, Known};
use cluster::Clock;
use mail_core::peer_messages::Broadcast;
use model::ReadError;
use parking_lot::Mutex;
use protocols_auth::authentication::{Answer, Question};
use protocols_auth::mta_sts::{Mode, Policy, record_id};
use protocols_auth::reports::tls::Fault;
use std::collections::HashMap;
use std::sync::Arc;
use tokio::time::{Instant, timeout};

const HTTPS_PORT: u16 = 443;

/// The policies of other domains. Clones share them.
#[derive(Clone)]
pub struct Policies {
    shared: Arc<Shared>,
}

struct Shared {
    dns: Dns,
    client: Foreign,
    clock: Arc<dyn Clock>,
    /// Where policy hosts listen.
    port: u16,
    cache: Mutex<Cache>,
    /// What this node has fetched and others do not know yet.
    news: Mutex<Vec<Fetched>>,
    requests: Mutex<HashMap<String, Arc<tokio::sync::Mutex<Option<Request>>>>>,
}

/// The last request for a domain's policy.
struct Request {
    id: String,
    at: Instant,
    /// Why there is no policy.
    fault: Option<TlsFault>,
}

impl Policies {
    /// Asks `dns` for records and `client` for policies.
    pub fn new(dns: Dns, client: Foreign, clock: Arc<dyn Clock>) -> Policies {
        Policies::at(HTTPS_PORT, dns, client, clock)
    }

    /// As [`Self::new`], where policy hosts listen at another port.
    pub fn at(port: u16, dns: Dns, client: Foreign, clock: Arc<dyn Clock>) -> Policies {
        let (cache, news, requests) = (Mutex::default(), Mutex::default(), Mutex::default());
        Policies { shared: Arc::new(Shared { dns, client, clock, port, cache, news, requests }) }
    }

    /// The policy to apply to mail for a domain now. Without a usable record, and while no new policy can be fetched, that is the one
    /// known before (RFC 8461 section 3.3).
    pub async fn of(&self, domain: &str) -> Option<Arc<Policy>> {
        let domain = idna::domain_to_ascii(domain).ok().filter(|domain| !domain.starts_with('['))?;
        let known = self.known(&domain);
        let question = Question::Texts(format!("_mta-sts.{domain}"));
        // Silence is no record: mail does not wait for one as long as for the hosts.
        let answer = timeout(DNS_TIMEOUT, self.shared.dns.answer(&question)).await;
        let id = if let Ok(Answer::Texts(texts)) = answer { record_id(&texts) } else { None };
        let known = match (id, known) {
            (None, known) => known,
            (Some(id), Some(known)) if known.id == id => {
                if self.is_old(&known) {
                    // The policy is valid: nobody has to wait for its next copy.
                    let policies = self.clone();
                    tokio::spawn(async move { policies.fetch(&domain, &id).await });
                }
                Some(known)
            }
            (Some(id), _) => {
                self.fetch(&domain, &id).await;
                self.known(&domain)
            }
        };
        known.map(|known| known.policy)
    }

    /// Why a domain that has a record has no policy, as far as that was tried lately.
    pub fn fault(&self, domain: &str) -> Option<TlsFault> {
        let turn = self.shared.requests.lock().get(&idna::domain_to_ascii(domain).ok()?)?.clone();
        let last = turn.try_lock().ok()?;
        last.as_ref()?.fault.clone()
    }

    /// Fetches again what is past half of its life, whether there is mail for the domain or not: an attacker must not win by waiting.
    pub async fn renew(&self) {
        let ageing = self.shared.cache.lock().ageing(self.shared.clock.now());
        for domain in ageing {
            self.of(&domain).await;
        }
    }

    /// The policies that other nodes do not know yet, as bytes for [`Self::hear`].
    pub fn take_news(&self) -> Option<Vec<u8>> {
        let news = std::mem::take(&mut *self.shared.news.lock());
        (!news.is_empty()).then(|| model::codec::encode_as(Broadcast::MtaStsPolicies.tag(), &news))
    }

    /// All policies, if there are new ones since the last call.
    pub fn changes(&self) -> Option<Vec<u8>> {
        let changes = self.shared.cache.lock().changes(self.shared.clock.now());
        changes.map(|policies| model::codec::encode_as(Broadcast::MtaStsPolicies.tag(), &policies))
    }

    /// Learns policies from another node or the file.
    ///
    /// # Errors
    /// When the bytes are of another kind.
    pub fn hear(&self, bytes: &[u8]) -> Result<(), ReadError> {
        let (now, mut cache) = (self.shared.clock.now(), self.shared.cache.lock());
        for fetched in model::codec::decode_as::<Vec<Fetched>>(Broadcast::MtaStsPolicies.tag(), bytes)? {
            // A clock that is ahead makes no policy live longer; a text that this release cannot read is fetched again.
            let _ = cache.put(Fetched { at: fetched.at.min(now), ..fetched });
        }
        Ok(())
    }

    fn known(&self, domain: &str) -> Option<Known> {
        self.shared.cache.lock().get(domain, self.shared.clock.now())
    }

    fn is_old(&self, known: &Known) -> bool {
        self.shared.clock.now().saturating_sub(known.at) >= POLICY_REFRESH_AFTER.as_millis() as u64
    }

    /// One request for a domain at a time, and none for the same id within [`POLICY_RETRY_WAIT`].
    async fn fetch(&self, domain: &str, id: &str) {
        let turn = {
            let mut requests = self.shared.requests.lock();
            if requests.len() >= POLICY_ATTEMPTS_KEPT_MAX {
                requests.retain(|_, turn| Arc::strong_count(turn) > 1);
            }
            requests.entry(domain.to_owned()).or_default().clone()
        };
        let mut last = turn.lock().await;
        if last.as_ref().is_some_and(|last| last.id == id && last.at.elapsed() < POLICY_RETRY_WAIT) {
            return;
        }
        let port = if self.shared.port == HTTPS_PORT { String::new() } else { format!(":{}", self.shared.port) };
        let url = format!("https://mta-sts.{domain}{port}/.well-known/mta-sts.txt");
        let result = match self.shared.client.text(&url, POLICY_BYTES_MAX, POLICY_TIMEOUT).await {
            Ok(text) => self.keep(domain, id, &text),
            Err(error) => Err(not_fetched(&error)),
        };
        // RFC 8461 section 3.3: administrators hear of it, unless the policy is none.
        let is_none = self.known(domain).is_some_and(|known| known.policy.mode == Mode::None);
        let fault = result.err();
        if let Some(error) = fault.as_ref().filter(|_| !is_none) {
            tracing::warn!(domain, id, %error, "failed to fetch the MTA-STS policy");
        }
        *last = Some(Request { id: id.to_owned(), at: Instant::now(), fault });
    }

    fn keep(&self, domain: &str, id: &str, text: &[u8]) -> Result<(), TlsFault> {
        let text = String::from_utf8_lossy(text).into_owned();
        let fetched = Fetched { domain: domain.to_owned(), id: id.to_owned(), text, at: self.shared.clock.now() };
        let kept = self.shared.cache.lock().put(fetched.clone());
        kept.map_err(|error| TlsFault::new(Fault::StsPolicyInvalid, error.to_string()))?;
        let mut news = self.shared.news.lock();
        // What does not fit into one notice the other nodes fetch themselves.
        if news.iter().map(|fetched| fetched.text.len()).sum::<usize>() < POLICIES_NEWS_BYTES_MAX {
            news.push(fetched);
        }
        Ok(())
    }
}

/// RFC 8460 section 4.3.2.2.
fn not_fetched(error: &Failure) -> TlsFault {
    let fault = match error {
        // It is about the certificate.
        Failure::Io(error) if TlsFault::from(error).fault != Fault::ValidationFailure => Fault::StsWebpkiInvalid,
        _ => Fault::StsPolicyFetchError,
    };
    TlsFault::new(fault, error.to_string())
}
