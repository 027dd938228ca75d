//! Queries the configured name servers, with failover. hickory moves on to the next server after a timeout, but returns the first
//! SERVFAIL or REFUSED, and a broken server is usually the fastest.

use super::{DnsError, classify};
use futures::stream::{FuturesUnordered, StreamExt as _};
use hickory_resolver::TokioResolver;
use hickory_resolver::config::{ResolveHosts, ResolverConfig, ResolverOpts};
use hickory_resolver::lookup::Lookup;
use hickory_resolver::net::NetError;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::dnssec::TrustAnchors;
use hickory_resolver::proto::rr::{Name, RecordType};
use std::sync::{Arc, OnceLock};

/// The servers, with a cache.
pub(super) struct NameServers {
    config: ResolverConfig,
    options: ResolverOpts,
    /// The keys of the root zone, when answers are validated.
    anchors: Option<Arc<TrustAnchors>>,
    pool: TokioResolver,
    /// One resolver per server, made at the first failure.
    singles: OnceLock<Vec<TokioResolver>>,
}

impl NameServers {
    pub fn new(
        config: ResolverConfig,
        options: ResolverOpts,
        anchors: Option<Arc<TrustAnchors>>,
    ) -> Result<NameServers, DnsError> {
        let pool = resolver(config.clone(), options.clone(), anchors.clone())?;
        Ok(NameServers { config, options, anchors, pool, singles: OnceLock::new() })
    }

    /// The same servers, with validated answers. They include aliases, which have to be signed as well.
    pub fn validating(&self, anchors: Arc<TrustAnchors>) -> Result<NameServers, DnsError> {
        let mut options = self.options.clone();
        options.preserve_intermediates = true;
        NameServers::new(self.config.clone(), options, Some(anchors))
    }

    /// The same servers, without a cache and without the hosts file.
    pub fn uncached(&self) -> Result<NameServers, DnsError> {
        let mut options = self.options.clone();
        (options.cache_size, options.use_hosts_file) = (0, ResolveHosts::Never);
        NameServers::new(self.config.clone(), options, None)
    }

    /// The first clear answer of any server: records, NXDOMAIN or NODATA. Without one, the first error.
    pub async fn lookup(&self, name: &Name, kind: RecordType) -> Result<Lookup, DnsError> {
        let error = match self.pool.lookup(name.clone(), kind).await {
            Ok(answer) => return Ok(answer),
            Err(error) => error,
        };
        let failure = classify(&error);
        if is_clear(&failure) || matches!(error, NetError::Timeout) || self.config.name_servers.len() < 2 {
            return Err(failure);
        }
        let singles = self.singles.get_or_init(|| self.singles());
        let mut answers: FuturesUnordered<_> = singles.iter().map(|one| one.lookup(name.clone(), kind)).collect();
        while let Some(answer) = answers.next().await {
            let answer = answer.map_err(|error| classify(&error));
            if answer.as_ref().err().is_none_or(is_clear) {
                return answer;
            }
        }
        Err(failure)
    }

    fn singles(&self) -> Vec<TokioResolver> {
        let mut options = self.options.clone();
        options.attempts = 0;
        let configs = self.config.name_servers.iter().map(|one| ResolverConfig::from_name_servers(vec![one.clone()]));
        configs.filter_map(|config| resolver(config, options.clone(), self.anchors.clone()).ok()).collect()
    }
}

fn resolver(
    config: ResolverConfig,
    options: ResolverOpts,
    anchors: Option<Arc<TrustAnchors>>,
) -> Result<TokioResolver, DnsError> {
    let mut builder = TokioResolver::builder_with_config(config, TokioRuntimeProvider::default());
    *builder.options_mut() = options;
    if let Some(anchors) = anchors {
        builder = builder.with_trust_anchor(anchors);
    }
    builder.build().map_err(|error| DnsError::Trouble(error.to_string()))
}

fn is_clear(error: &DnsError) -> bool {
    !matches!(error, DnsError::Trouble(_) | DnsError::Bogus)
}
