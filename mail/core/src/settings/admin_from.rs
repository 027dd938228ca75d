//! The setting `admin-from`: the clients that may use the HTTP API and the console.

use super::parse;
use ipnet::IpNet;
use std::net::IpAddr;

/// The parsed setting.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum AdminFrom {
    /// It is unset.
    #[default]
    Anywhere,
    /// Empty for `none`.
    Networks(Vec<IpNet>),
}

impl AdminFrom {
    /// Parses one item.
    pub fn add(&mut self, text: &str) -> Result<(), String> {
        let network = (text != "none").then(|| parse::network(text)).transpose();
        match (&mut *self, network.map_err(|expected| format!("{expected}, or none"))?) {
            (AdminFrom::Anywhere, network) => *self = AdminFrom::Networks(Vec::from_iter(network)),
            (AdminFrom::Networks(others), Some(network)) if !others.is_empty() => others.push(network),
            _ => return Err("expected either networks or none".to_owned()),
        }
        Ok(())
    }

    /// Whether this client is allowed.
    pub fn admits(&self, peer: IpAddr) -> bool {
        match self {
            AdminFrom::Anywhere => true,
            AdminFrom::Networks(networks) => networks.iter().any(|network| network.contains(&peer.to_canonical())),
        }
    }
}
