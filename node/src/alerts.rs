//! Connects [`mail::alerts`] to this machine: its settings, disk, certificates, resolver and HTTP client.

use crate::context::Services;
use crate::dns::{Dns, DnsError};
use crate::tls::Tls;
use crate::{doctor, http_client, state_file};
use bytes::Bytes;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::admin::Admin;
use mail::alerts::{Alerts, BlockListSensor, HealthSensor, Host, NodeHealth, Options, RecordSensor};
use mail::delivery::Delivery;
use mail::limits::alerts::QUEUE_AGE;
use mail::settings::{AlertTo, Settings};
use mail_api::admin::Severity;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use storage::SpaceStatus;
use tokio::task::spawn_blocking;

/// In the data directory: the alert for blocked writes.
const FILE: &str = "alerts.json";

struct Machine {
    settings: Settings,
    dns: Dns,
    file: PathBuf,
}

/// This node's part of alerting, not started yet.
pub fn new(services: &Services, delivery: Delivery, dns: Dns) -> Alerts {
    Alerts {
        cluster: services.cluster.clone(),
        directory: services.directory.clone(),
        delivery,
        clock: Arc::clone(&services.clock),
        host: Arc::new(Machine { settings: services.settings.clone(), dns, file: services.config.data.join(FILE) }),
        hostname: services.config.hostname.clone(),
    }
}

/// The tasks run until the node stops.
pub fn start(alerts: Alerts, services: &Services, admin: Arc<Admin>) -> Result<(), DnsError> {
    let dns = Dns::without_hosts_file(services.config.dns)?;
    let own = services.clone();
    let local = Box::new(move || health(own.cluster.store().space(), own.tls.clone()).boxed());
    let health =
        HealthSensor { admin: Arc::clone(&admin), backup: services.backup.clone(), acme: services.acme.clone(), local };
    let (records, lists) = (RecordSensor::new(admin), BlockListSensor(Arc::new(dns)));
    alerts.start(vec![Box::new(health), Box::new(records), Box::new(lists)], &services.stop);
    services.tasks.spawn(services.stop.clone().run_until_cancelled_owned(alerts.watch_blocked_writes()));
    Ok(())
}

/// The answer to the leader's query.
pub async fn answer(space: SpaceStatus, tls: Tls) -> Result<Bytes, String> {
    serde_json::to_vec(&health(space, tls).await?).map(Bytes::from).map_err(|error| error.to_string())
}

/// The problems of this node's disk and certificates.
pub async fn health(space: SpaceStatus, tls: Tls) -> Result<NodeHealth, String> {
    let disk = space.space.map(mail::doctor::disk);
    let disk = disk.filter(|finding| finding.severity != Severity::Ok);
    Ok(NodeHealth {
        disk: disk.map(|finding| format!("only {}; {}", finding.text, finding.remedy)),
        certificates: tls.own_warnings().await.map_err(|error| error.to_string())?,
    })
}

impl Host for Machine {
    fn options(&self) -> Options {
        let values = self.settings.current();
        let has_relay = values.routes.iter().any(|route| route.domains == "*");
        Options {
            to: match &values.alert_to {
                AlertTo::Administrators => None,
                AlertTo::Addresses(addresses) => Some(addresses.clone()),
            },
            webhook: values.alert_webhook.clone(),
            delay: values.alert_delay,
            queue_age: QUEUE_AGE.min(Duration::from_millis(values.retry.delay_told_after_ms)),
            block_lists: if has_relay { Vec::new() } else { doctor::block_lists(&values) },
        }
    }

    fn post<'a>(&'a self, url: &'a str, json: String) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move { http_client::post_json(&self.dns, url, json).await.map_err(|error| error.to_string()) })
    }

    fn save(&self, text: String) -> BoxFuture<'_, ()> {
        let file = self.file.clone();
        Box::pin(async move {
            if let Ok(Err(error)) = spawn_blocking(move || state_file::replace(file, text.as_bytes())).await {
                tracing::warn!(%error, "failed to write {FILE}; a restart may repeat an alert");
            }
        })
    }

    fn load(&self) -> BoxFuture<'_, Option<String>> {
        let file = self.file.clone();
        Box::pin(async move { spawn_blocking(move || std::fs::read_to_string(file)).await.ok()?.ok() })
    }
}
