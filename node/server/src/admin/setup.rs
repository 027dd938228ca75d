//! This machine's part of setup: its addresses, and the host name in `setup.toml`.

use super::service::NodeAdmin;
use super::{AdminError, DnsRecordItem, check_dns};
use crate::config::{Service, SetupFile};
use crate::dns::Dns;
use crate::doctor::local_addresses;
use futures::future::BoxFuture;
use mail_api::admin::HostnameChange;
use mail_core::ip::is_public;
use mail_flow::delivery::Delivery;
use mail_operations::admin::setup::{Machine, SetupHost};
use mail_operations::admin::transient;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

impl SetupHost for NodeAdmin {
    fn machine(&self) -> BoxFuture<'_, Result<Machine, AdminError>> {
        let https = self.facts.listeners.iter().find(|listener| listener.name == Service::Https.name());
        let (config, https) = (self.services.config.clone(), https.and_then(|listener| listener.address.parse().ok()));
        Box::pin(blocking(move || {
            let stored = SetupFile::read(&config.data).map_err(io::Error::other)?.hostname;
            let hostname_change = config.hostname_change;
            let mut public_addresses = local_addresses(&config);
            public_addresses.retain(|address| is_public(*address));
            Ok(Machine {
                next_hostname: stored
                    .filter(|name| *name != config.hostname && hostname_change != HostnameChange::Fixed),
                hostname_change,
                direct_origin: https.map(|bound| origin(bound, &public_addresses)),
                has_wizard: web::HAS_PAGE,
                public_addresses,
            })
        }))
    }

    fn set_hostname(&self, hostname: String) -> BoxFuture<'_, Result<(), AdminError>> {
        let (config, restart) = (self.services.config.clone(), self.facts.restart.clone());
        Box::pin(blocking(move || {
            let restarts = hostname != config.hostname && config.hostname_change == HostnameChange::Automatic;
            let stored = SetupFile::read(&config.data).map_err(io::Error::other)?;
            SetupFile { hostname: Some(hostname), ..stored }.write(&config.data)?;
            if restarts {
                restart.cancel();
            }
            Ok(())
        }))
    }

    fn check(&self, mut records: Vec<DnsRecordItem>) -> BoxFuture<'_, Result<Vec<DnsRecordItem>, AdminError>> {
        let server = self.services.config.dns;
        Box::pin(async move {
            let dns = blocking(move || Dns::without_hosts_file(server).map_err(io::Error::other)).await?;
            check_dns(&dns, &[], &mut records).await;
            Ok(records)
        })
    }

    fn delivery(&self) -> &Delivery {
        &self.facts.alerts.delivery
    }
}

fn origin(mut bound: SocketAddr, public: &[IpAddr]) -> String {
    if bound.ip().is_unspecified() {
        bound.set_ip(public.first().copied().unwrap_or(Ipv4Addr::LOCALHOST.into()));
    }
    format!("https://{}", bound.to_string().trim_end_matches(":443"))
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> Result<T, AdminError> {
    let result = tokio::task::spawn_blocking(work).await.unwrap_or_else(|error| Err(error.into()));
    result.map_err(transient)
}
