//! Accounts at the CA, and the keys of certificates.

use super::session::AccountSession;
use super::transport::{Transport, classify, is_unauthorized, unavailable};
use crate::dns::Dns;
use crate::limits::acme::SESSION_LIFETIME;
use crate::tls::Certificate;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::future::BoxFuture;
use hyper::{Request, Uri};
use instant_acme::{BodyWrapper, ExternalAccountKey, NewAccount};
use mail_operations::acme::{Account, Authority, CaError, Configuration, Key, Session, Validity};
use parking_lot::Mutex;
use protocols_auth::tlsa::Tlsa;
use rcgen::{KeyPair, PublicKeyData};
use ring::digest::{SHA256, digest};
use serde::Deserialize;
use std::sync::Arc;
use std::time::Instant;

/// The ACME client. It does nothing until it is called.
pub struct Client {
    dns: Dns,
    cached: Mutex<Option<Cached>>,
}

#[derive(Clone)]
struct Cached {
    revision: u64,
    opened: Instant,
    account: instant_acme::Account,
}

/// What `instant_acme` does not expose of RFC 8555 section 7.1.1.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Directory {
    meta: Meta,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Meta {
    terms_of_service: Option<String>,
    caa_identities: Vec<String>,
}

impl Client {
    /// `dns` resolves the CA's host names.
    pub fn new(dns: Dns) -> Client {
        Client { dns, cached: Mutex::default() }
    }

    async fn open(&self, configuration: &Configuration, account: &Account) -> Result<instant_acme::Account, CaError> {
        let cached = self.cached.lock().clone().filter(|cached| cached.opened.elapsed() < SESSION_LIFETIME);
        let revision = configuration.revision;
        if let Some(cached) = cached.filter(|cached| cached.revision == revision && cached.account.id() == account.url)
        {
            return Ok(cached.account);
        }
        let transport = Transport::new(self.dns.clone(), &configuration.options.roots).await?;
        let key = STANDARD.decode(&account.key).map_err(|_| CaError::UnknownAccount)?;
        let builder = instant_acme::Account::builder_with_http(Box::new(transport));
        let opened = builder.from_parts(account.url.clone(), key.into(), directory_url(configuration)?).await;
        let account = opened.map_err(|error| match classify(error) {
            // No name is to blame.
            CaError::Rejected(reason) => unavailable(reason),
            CaError::RateLimited(reason, wait_ms) => CaError::Unavailable(reason, wait_ms),
            error => error,
        })?;
        *self.cached.lock() = Some(Cached { revision, opened: Instant::now(), account: account.clone() });
        Ok(account)
    }

    async fn account(&self, configuration: &Configuration, existing: Option<&Account>) -> Result<Account, CaError> {
        let (options, directory) = (&configuration.options, directory_url(configuration)?);
        let transport = Transport::new(self.dns.clone(), &options.roots).await?;
        let (_, body) =
            transport.send(Request::get(&directory).body(BodyWrapper::default()).map_err(unavailable)?).await?;
        let meta = serde_json::from_slice::<Directory>(&body).unwrap_or_default().meta;
        let address = options.contact.as_ref().map(|address| format!("mailto:{address}"));
        let contact = &Vec::from_iter(address.as_deref());
        let mut kept = None;
        if let Some(existing) = existing {
            match self.open(configuration, existing).await?.update_contacts(contact).await {
                Ok(()) => kept = Some(existing),
                // It stays stored until the CA has granted another.
                Err(error) if is_unauthorized(&error) => {
                    tracing::warn!(account = existing.url, "the CA rejects the ACME account, registering a new one");
                }
                Err(error) => return Err(classify(error)),
            }
        }
        let (url, key) = if let Some(existing) = kept {
            (existing.url.clone(), existing.key.clone())
        } else {
            let new = NewAccount { contact, terms_of_service_agreed: true, only_return_existing: false };
            let external =
                options.external_account.as_ref().map(|key| ExternalAccountKey::new(key.name.clone(), &key.secret));
            let builder = instant_acme::Account::builder_with_http(Box::new(transport));
            let (account, credentials) = builder.create(&new, directory, external.as_ref()).await.map_err(classify)?;
            (account.id().to_owned(), STANDARD.encode(credentials.private_key().secret_pkcs8_der()))
        };
        let caa_identities = meta.caa_identities.iter().flat_map(|name| idna::domain_to_ascii_strict(name)).collect();
        Ok(Account { url, key, terms_of_service: meta.terms_of_service, caa_identities })
    }
}

/// `instant_acme` panics at a URL that it cannot parse.
fn directory_url(configuration: &Configuration) -> Result<String, CaError> {
    configuration.directory().parse::<Uri>().map(|url| url.to_string()).map_err(unavailable)
}

impl Authority for Client {
    fn register<'a>(
        &'a self,
        configuration: &'a Configuration,
        existing: Option<&'a Account>,
    ) -> BoxFuture<'a, Result<Account, CaError>> {
        Box::pin(self.account(configuration, existing))
    }

    fn session<'a>(
        &'a self,
        configuration: &'a Configuration,
        account: &'a Account,
    ) -> BoxFuture<'a, Result<Arc<dyn Session>, CaError>> {
        Box::pin(
            async move { Ok(Arc::new(AccountSession(self.open(configuration, account).await?)) as Arc<dyn Session>) },
        )
    }

    fn generate_key(&self) -> Result<Key, String> {
        let pair = KeyPair::generate().map_err(|error| error.to_string())?;
        let data = digest(&SHA256, &pair.subject_public_key_info()).as_ref().to_vec();
        let tlsa = Tlsa { usage: 3, selector: 1, matching: 1, data }.to_string();
        Ok(Key { private: STANDARD.encode(pair.serialized_der()), tlsa })
    }

    fn inspect(&self, chain: &str, name: &str, key: &Key) -> Result<Validity, String> {
        let certificate = Certificate::issued(chain, key)?;
        if !certificate.covers(name) {
            return Err("it is for another name".to_owned());
        }
        certificate.validity().ok_or_else(|| "its validity is malformed".to_owned())
    }
}
