//! The OpenID Connect client: a relying party for browsers, and a resource server for mail programs.

mod access_token;
mod claims;
mod code_flow;
mod discovery;
mod http;
mod keys;
mod options;
mod provider;
#[cfg(test)]
mod tests;

use super::NodeConnector;
use futures::FutureExt;
use mail_api::admin::{OidcOptions, Source};
use mail_logins::sources::{Authenticated, Flow, LoginSource, Pending, Proof, SourceError, Steps, time_limit};
use provider::Provider;
use std::sync::Arc;

/// Validates the options, without any I/O.
///
/// # Errors
/// Names the invalid option.
pub fn client(source: &Source, options: &OidcOptions, node: &NodeConnector) -> Result<Arc<dyn LoginSource>, String> {
    options::validate(options)?;
    let http = http::Http::new(node, options.ca_certificates.as_deref(), time_limit(source))?;
    let discovery = discovery::Discovery::new(options.issuer.clone());
    Ok(Arc::new(Provider { options: options.clone(), http, discovery, clock: node.clock.clone() }))
}

impl LoginSource for Provider {
    fn probe<'a>(&'a self, steps: &'a Steps) -> Pending<'a, ()> {
        async move {
            let published = self.discovery.fetch(&self.http, steps).await?;
            let checked = code_flow::check_client(self, &published.metadata).await;
            steps.passed("client", checked.map_err(|error| steps.failed("client", error))?);
            Ok(())
        }
        .boxed()
    }

    fn authenticate<'a>(&'a self, proof: Proof<'a>, steps: &'a Steps) -> Pending<'a, Authenticated> {
        async move {
            let result = match proof {
                Proof::Code(code, flow) => code_flow::redeem(self, code.as_str(), flow).await,
                Proof::Token(token) => access_token::check(self, token.as_str()).await,
                Proof::Password { .. } => Err(SourceError::Rejected("an OpenID provider checks no passwords".into())),
            };
            let found = result.map_err(|error| steps.failed("token", error))?;
            steps.passed("token", &found.user.id);
            Ok(found)
        }
        .boxed()
    }

    fn authorization_url<'a>(&'a self, flow: &'a Flow) -> Pending<'a, String> {
        code_flow::authorization_url(self, flow).boxed()
    }
}
