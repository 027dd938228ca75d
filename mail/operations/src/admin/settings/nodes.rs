//! Compares the overrides that the nodes have recorded.

use crate::admin::Admin;
use mail::settings::overrides::Summary;
use mail::settings::stored::{self, Stored};
use mail::settings::{Definition, TABLE};
use mail_api::admin::{AdminError, SettingOverride, SettingSource};
use model::directory::view;
use std::collections::BTreeMap;

/// By the names of the full nodes, then by those of the settings.
pub(super) struct Nodes(BTreeMap<String, BTreeMap<String, Summary>>);

impl Nodes {
    pub async fn read(admin: &Admin) -> Result<Nodes, AdminError> {
        let (here, own) = (admin.services.cluster.node(), admin.services.settings.overrides().summaries());
        let nodes = admin.read_directory(move |rows| {
            let mut nodes = BTreeMap::new();
            for (node, row) in view::full_nodes(rows)?.into_iter().filter(|(_, row)| row.is_member()) {
                let recorded = if node == here { Some(own.clone()) } else { stored::overrides(rows, node)? };
                nodes.extend(recorded.map(|overrides| (row.facts.name, overrides)));
            }
            Ok(Nodes(nodes))
        });
        nodes.await
    }

    pub fn overrides(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<SettingOverride> {
        let mut found = Vec::new();
        for (node, overrides) in &self.0 {
            for (name, own) in overrides.iter().filter(|(name, _)| is_wanted(name)) {
                let (name, node) = (name.clone(), node.clone());
                found.push(SettingOverride { name, node, source: own.source, value: own.value.clone() });
            }
        }
        found
    }

    pub fn differences(&self, cluster: &Stored) -> Vec<String> {
        let sentences = self.0.iter().filter_map(|(node, overrides)| {
            let differing = TABLE.iter().filter_map(|setting| {
                let own = overrides.get(setting.name).filter(|own| self.differs(own, setting, cluster))?;
                Some(format!("{} ({})", setting.name, own.source))
            });
            let names = differing.collect::<Vec<_>>().join(", ");
            (!names.is_empty()).then(|| format!("settings differ on node {node}: {names}; see: mailnode settings list"))
        });
        sentences.collect()
    }

    /// While a setting is unset, the same flag on all nodes is no difference.
    fn differs(&self, own: &Summary, setting: &Definition, cluster: &Stored) -> bool {
        if let Some(items) = cluster.values.get(setting.name) {
            return !own.is_same(&Summary::of(setting, SettingSource::Cluster, items), setting);
        }
        let default = Summary::of(setting, SettingSource::Default, &cluster.default_items(setting));
        let mut all = self.0.values().map(|overrides| overrides.get(setting.name).unwrap_or(&default));
        !own.is_same(&default, setting) && all.any(|other| !own.is_same(other, setting))
    }
}
