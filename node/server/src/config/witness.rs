//! Whether a start is that of a witness. Ports are bound before the store is opened, so this looks at its files.

use super::{Config, ConfigError, Service};
use cluster::scrub::Rebuild;
use std::path::Path;

/// Whether the node of `data` starts as a witness. `is_asked` counts only until it has joined.
pub fn starts_as_witness(data: &Path, is_asked: bool) -> bool {
    if !data.join(storage::IDENTITY_FILE).exists() {
        return is_asked;
    }
    data.join(storage::WITNESS_FILE).exists() && !Rebuild::is_promotion(data)
}

/// As [`starts_as_witness`]; refuses a witness that would found a cluster.
pub(super) fn settle(data: &Path, is_asked: bool, joins: bool) -> Result<bool, ConfigError> {
    if is_asked && !joins && !data.join(storage::IDENTITY_FILE).exists() {
        let reason = "witness requires join and token; get both on a full node with: mailnode token create";
        return Err(ConfigError::Contradiction(reason.to_owned()));
    }
    Ok(starts_as_witness(data, is_asked))
}

impl Config {
    /// Whether the node binds this listener. A witness leaves port 80 to its machine, unless `http` is configured.
    pub fn binds(&self, service: Service) -> bool {
        !self.witness
            || matches!(service, Service::Cluster | Service::Metrics)
            || (service == Service::Http && self.configured_listeners.contains(&service))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Settings, Token, services};
    use std::collections::BTreeMap;

    fn joining(data: &Path) -> Settings {
        let (join, token) = ("192.0.2.1:7025".parse().ok(), Some(Token("MN1.a.b.c".into())));
        Settings { data: Some(data.to_owned()), join, token, witness: true, ..Settings::default() }
    }

    #[test]
    fn the_flag_counts_until_the_node_has_joined() {
        let directory = tempfile::tempdir().unwrap();
        let data = directory.path();
        let is_witness = |witness| Config::settle(Settings { witness, ..joining(data) }).unwrap().witness;
        let alone = || Config::settle(Settings { join: None, token: None, ..joining(data) });
        assert!(alone().unwrap_err().to_string().contains("witness requires join"));
        assert_eq!([true, false].map(is_witness), [true, false]);
        std::fs::write(data.join(storage::WITNESS_FILE), "").unwrap();
        assert_eq!([true, false].map(is_witness), [true, false], "after a failed join");
        std::fs::write(data.join(storage::IDENTITY_FILE), "x").unwrap();
        assert_eq!([true, false].map(is_witness), [true, true]);
        assert!(alone().unwrap().witness);
        std::fs::remove_file(data.join(storage::WITNESS_FILE)).unwrap();
        assert_eq!([true, false].map(is_witness), [false, false]);
    }

    #[test]
    fn a_witness_binds_no_port_for_clients() {
        let data = tempfile::tempdir().unwrap();
        let bound = |settings| {
            let config = Config::settle(settings).unwrap();
            Vec::from_iter(services().into_iter().filter(|service| config.binds(*service)))
        };
        assert_eq!(bound(joining(data.path())), [Service::Metrics, Service::Cluster]);
        let given = [Service::Http, Service::Smtp].map(|service| (service, vec!["127.0.0.1:0".parse().unwrap()]));
        let configured = Settings { listeners: BTreeMap::from(given), ..joining(data.path()) };
        assert_eq!(bound(configured), [Service::Http, Service::Metrics, Service::Cluster]);
        assert_eq!(bound(Settings { witness: false, ..joining(data.path()) }), services());
    }
}
