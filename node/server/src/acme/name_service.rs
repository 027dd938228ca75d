//! The node's DNS clients as [`NameService`].

use crate::dns::{Authoritative, Updater};
use futures::future::BoxFuture;
use mail_api::admin::AcmeOptions;
use mail_operations::acme::NameService;
use protocols_auth::tlsa::Tlsa;
use std::net::IpAddr;

/// Looks up and updates the records of names that are ordered.
pub struct Names(pub Authoritative);

impl Names {
    fn updater<'a>(&'a self, options: &'a AcmeOptions) -> Result<Updater<'a>, String> {
        let (server, key) = options.dns_server.as_ref().zip(options.dns_key.as_ref()).ok_or("no name server is set")?;
        Ok(Updater { dns: &self.0, host: &server.0, port: server.1, key })
    }
}

impl NameService for Names {
    fn addresses<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<Vec<IpAddr>>> {
        Box::pin(async move { self.0.addresses(name).await.ok() })
    }

    fn caa<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<Vec<Option<String>>>> {
        Box::pin(async move { self.0.caa(name).await.ok() })
    }

    fn tlsa<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<Vec<Tlsa>>> {
        Box::pin(async move { self.0.tlsa(name).await.ok() })
    }

    fn publish<'a>(
        &'a self,
        options: &'a AcmeOptions,
        name: &'a str,
        text: &'a str,
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move { self.updater(options)?.add_text(name, text).await.map_err(|error| error.to_string()) })
    }

    fn withdraw<'a>(
        &'a self,
        options: &'a AcmeOptions,
        name: &'a str,
        text: &'a str,
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move { self.updater(options)?.delete_text(name, text).await.map_err(|error| error.to_string()) })
    }
}
