//! Connects [`mail_operations::alerts`] to this machine: its settings, disk, resolver and HTTP client.

use crate::context::Services;
use crate::dns::{Dns, DnsError};
use crate::{doctor, http_client, state_file};
use cluster::Cluster;
use futures::future::BoxFuture;
use mail_core::health::is_disk_hung;
use mail_core::settings::{AlertTo, Settings};
use mail_flow::delivery::Delivery;
use mail_operations::admin::Admin;
use mail_operations::alerts::{Alerts, BlockListSensor, HealthSensor, Host, Options, RecordSensor, Sensor};
use std::path::PathBuf;
use std::sync::Arc;
use tokio::task::spawn_blocking;

/// In the data directory: the alert for blocked writes.
const FILE: &str = "alerts.json";

struct Machine {
    cluster: Cluster,
    settings: Settings,
    webhook: http_client::Webhook,
    file: PathBuf,
}

/// This node's part of alerting, not started yet.
pub fn new(services: &Services, delivery: Delivery, dns: Dns) -> Alerts {
    Alerts {
        cluster: services.cluster.clone(),
        directory: services.directory.clone(),
        delivery,
        clock: Arc::clone(&services.clock),
        host: Arc::new(Machine {
            cluster: services.cluster.clone(),
            settings: services.settings.clone(),
            webhook: http_client::Webhook::new(dns),
            file: services.config.data.join(FILE),
        }),
        hostname: services.config.hostname.clone(),
    }
}

/// The tasks run until the node stops.
pub fn start(alerts: Alerts, services: &Services, admin: Arc<Admin>) -> Result<(), DnsError> {
    let dns = Dns::without_hosts_file(services.config.dns)?;
    alerts.start_summary(&services.runner, Arc::clone(&admin), services.settings.live(|values| values.daily_summary));
    let health = HealthSensor(Arc::clone(&admin));
    let (records, lists) = (RecordSensor::new(admin), BlockListSensor(Arc::new(dns)));
    let sensors: Vec<(_, Box<dyn Sensor>)> =
        vec![("alert-health", Box::new(health)), ("alert-dns", Box::new(records)), ("alert-lists", Box::new(lists))];
    alerts.start(&services.runner, sensors);
    alerts.start_local(&services.runner);
    Ok(())
}

impl Host for Machine {
    fn options(&self) -> Options {
        let values = if is_disk_hung(&self.cluster) { self.settings.last() } else { self.settings.current() };
        let has_relay = values.routing.relay().is_some();
        Options {
            to: match &values.alert_to {
                AlertTo::Administrators => None,
                AlertTo::Addresses(addresses) => Some(addresses.clone()),
            },
            webhook: values.alert_webhook.clone(),
            delay: values.alert_delay,
            block_lists: if has_relay { Vec::new() } else { doctor::block_lists(&values) },
        }
    }

    fn post<'a>(&'a self, url: &'a str, json: String) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move { self.webhook.post(url, json).await.map_err(|error| error.to_string()) })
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
