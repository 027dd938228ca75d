//! The values that a node's flags, environment and file set. Each node records them in the directory when it starts,
//! without secrets, so that any node can list them without asking the others.

use super::definition::excerpt;
use super::stored::to_json;
use super::{Definition, Settings, find};
use crate::host_port::{HostPort, relay_host};
use crate::ids;
use crate::limits::settings::PUBLISH_RETRY_WAIT;
use crate::replication::propose::propose_in_directory;
use cluster::{Clock, Cluster};
use mail_api::admin::{SettingSource, SettingTexts};
use model::directory::{DirectoryCommand, registry};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// Sources and values by the names of their settings.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Overrides(pub BTreeMap<&'static str, (SettingSource, Vec<String>)>);

/// A value as other nodes may see it. Stored as JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    pub source: SettingSource,
    /// Masked and abridged.
    pub value: Vec<String>,
    /// Of the whole value, if `value` leaves something out. Too short to identify a password.
    #[serde(default)]
    pub checksum: Option<u16>,
}

impl Summary {
    pub fn of(setting: &Definition, source: SettingSource, items: &[String]) -> Summary {
        let value = excerpt(setting.shown(items));
        let [high, low, ..] = *blake3::hash(items.join("\0").as_bytes()).as_bytes();
        Summary { source, checksum: (value != items).then_some(u16::from_be_bytes([high, low])), value }
    }

    pub fn is_same(&self, other: &Summary, setting: &Definition) -> bool {
        self.checksum == other.checksum && setting.is_same(&self.value, &other.value)
    }
}

impl Overrides {
    /// These values, and those of the cluster for the other settings.
    pub fn over(&self, cluster: &SettingTexts) -> SettingTexts {
        let mut texts = cluster.clone();
        texts.extend(self.0.iter().map(|(name, (_, items))| ((*name).to_owned(), items.clone())));
        // The password for the cluster's relay must not go to another host.
        if relay_in(&texts) != relay_in(cluster) && !self.0.contains_key("relay-login") {
            texts.remove("relay-login");
        }
        texts
    }

    pub fn summaries(&self) -> BTreeMap<String, Summary> {
        let all = self.0.iter();
        all.filter_map(|(name, (source, items))| Some(((*name).to_owned(), Summary::of(find(name)?, *source, items))))
            .collect()
    }
}

/// The value of the setting `relay`.
pub fn relay_in(texts: &SettingTexts) -> Option<HostPort> {
    relay_host(texts.get("relay")?.first()?).ok()
}

impl fmt::Debug for Overrides {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_set().entries(self.0.keys()).finish()
    }
}

impl Settings {
    /// Returns when the directory has this node's overrides. Writes nothing if they are those of its last start.
    pub async fn publish_overrides(self, cluster: Cluster, clock: Arc<dyn Clock>) {
        let (name, text) = (registry::SETTINGS_OVERRIDES.of(cluster.node()), to_json(&self.overrides().summaries()));
        let set = DirectoryCommand::SetSetting { name: name.clone(), value: Some(text.clone().into()) };
        loop {
            if self.0.directory.catch_up().await {
                let is_recorded = self.0.directory.setting(&name).is_ok_and(|stored| stored.as_ref() == Some(&text));
                let (operation, command) = (ids::operation(clock.now()), set.clone());
                let record = propose_in_directory(&cluster, operation, command);
                if is_recorded || record.await.is_ok() {
                    return;
                }
            }
            cluster::runtime::sleep(PUBLISH_RETRY_WAIT).await;
        }
    }
}
