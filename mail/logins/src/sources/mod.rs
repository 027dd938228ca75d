//! Login sources: PAM, LDAP and OpenID Connect. Their users are copied into the directory, and only logins wait for them.

pub mod adoption;
pub mod former;
mod login_record;
mod provision;
mod requests;
mod source;
pub mod sync;

pub use source::{
    Authenticated, Connector, Flow, Group, Listing, LoginSource, Pending, Proof, SourceError, Steps, User,
};

use crate::limits::sources::DEFAULT_TIME_LIMIT;
use cluster::{Clock, Cluster, DirectoryState};
use mail_api::admin::Source;
use mail_core::directory::{Directory, normalise_domain};
use mail_core::metrics::Metrics;
use model::ReadError;
use model::directory::registry;
use parking_lot::Mutex;
use requests::BoundedClient;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

/// The configured sources and this node's clients of them. Clones share the clients.
#[derive(Clone)]
pub struct Sources {
    cluster: Cluster,
    directory: Directory,
    clock: Arc<dyn Clock>,
    metrics: Arc<Metrics>,
    connector: Arc<dyn Connector>,
    cache: Arc<Mutex<Cache>>,
}

#[derive(Default)]
struct Cache {
    /// The state of the directory in which `sources` was read.
    state: Option<DirectoryState>,
    sources: Arc<[Source]>,
    clients: HashMap<String, Arc<BoundedClient>>,
}

impl Sources {
    /// Connects to nothing until a request needs it.
    pub fn new(
        cluster: Cluster,
        directory: Directory,
        clock: Arc<dyn Clock>,
        metrics: Arc<Metrics>,
        connector: Arc<dyn Connector>,
    ) -> Sources {
        Sources { cluster, directory, clock, metrics, connector, cache: Arc::default() }
    }

    /// All sources, sorted by name. Cached until the directory changes.
    pub fn all(&self) -> Result<Arc<[Source]>, ReadError> {
        let mut cache = self.cache.lock();
        let state = self.directory.state();
        if state.is_none() || state != cache.state {
            let sources = self.directory.with_rows(configured)?;
            cache.clients.retain(|_, client| sources.contains(&client.source));
            (cache.state, cache.sources) = (state, sources.into());
        }
        Ok(Arc::clone(&cache.sources))
    }

    /// The source with this name.
    pub fn named(&self, name: &str) -> Result<Option<Source>, ReadError> {
        Ok(self.all()?.iter().find(|source| source.name == name).cloned())
    }

    /// The PAM or LDAP source of a domain.
    pub fn password_source(&self, domain: &str) -> Result<Option<Source>, ReadError> {
        self.of_domain(domain, Source::has_passwords)
    }

    /// The OpenID provider of a domain.
    pub fn provider(&self, domain: &str) -> Result<Option<Source>, ReadError> {
        self.of_domain(domain, |source| !source.has_passwords())
    }

    fn of_domain(&self, domain: &str, is_wanted: fn(&Source) -> bool) -> Result<Option<Source>, ReadError> {
        let Ok(domain) = normalise_domain(domain) else { return Ok(None) };
        Ok(self.all()?.iter().find(|source| is_wanted(source) && source.domains.contains(&domain)).cloned())
    }

    /// A client that shares no connection with logins, also for a source that is not stored yet.
    ///
    /// # Errors
    /// Names the invalid option.
    pub fn new_client(&self, source: &Source) -> Result<Arc<dyn LoginSource>, String> {
        self.connector.client(source)
    }

    /// The shared client of a source. It bounds the number and duration of all requests but listings.
    ///
    /// # Errors
    /// `Unavailable` for invalid options.
    pub fn client(&self, source: &Source) -> Result<Arc<dyn LoginSource>, SourceError> {
        let clients = &mut self.cache.lock().clients;
        if let Some(client) = clients.get(&source.name).filter(|client| client.source == *source) {
            return Ok(client.clone());
        }
        let inner = self.new_client(source).map_err(SourceError::Unavailable)?;
        let client = Arc::new(BoundedClient::new(source.clone(), inner, Arc::clone(&self.metrics)));
        clients.insert(source.name.clone(), Arc::clone(&client));
        Ok(client)
    }
}

/// The sources in these rows, sorted by name. One that cannot be parsed is logged and left out.
pub fn configured(rows: &dyn model::Read) -> Result<Vec<Source>, ReadError> {
    let parse = |(name, json): (String, String)| {
        // The parser's message can quote a secret.
        serde_json::from_str(&json).inspect_err(|_| tracing::error!(source = name, "invalid login source")).ok()
    };
    Ok(registry::AUTH_SOURCE.all(rows)?.into_iter().filter_map(parse).collect())
}

/// How long one login may wait for a source.
pub fn time_limit(source: &Source) -> Duration {
    source.timeout_seconds.map_or(DEFAULT_TIME_LIMIT, Duration::from_secs)
}
