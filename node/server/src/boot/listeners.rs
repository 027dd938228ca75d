//! Which protocol is spoken where, and the file that tells scripts and tests the real addresses.

use super::sockets::Sockets;
use crate::admin::ListenerItem;
use crate::config::{Config, Service};
use crate::net::{Balancers, BoundListener, ListenerSpec, Network, Protocol, Security};
use std::io::{self, Write};
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

/// The file in the data directory: `{"listeners":[{"name","address","tls"}]}`.
pub const FILE: &str = "listeners.json";

/// A protocol on the sockets of its service.
pub fn spec(
    (config, sockets): (&Config, &Sockets),
    service: Service,
    security: Security,
    protocol: Arc<dyn Protocol>,
) -> ListenerSpec {
    let sockets = sockets.of(service).to_vec();
    // A local agent speaks LMTP; there is no balancer in front of it.
    let balancers = if service == Service::Lmtp { &[][..] } else { &config.proxy_protocol_from };
    ListenerSpec { name: service.name(), sockets, security, protocol, balancers: Balancers::new(balancers) }
}

/// Where everything really listens; `cluster` is the port for the other nodes. A witness has no `network`.
pub fn table(network: Option<&Network>, web: &[(Service, BoundListener)], cluster: SocketAddr) -> Vec<ListenerItem> {
    let item = |name: &str, address: SocketAddr, tls: &str| ListenerItem {
        name: name.to_owned(),
        address: address.to_string(),
        tls: tls.to_owned(),
    };
    let protocols = network.into_iter().flat_map(Network::bound).map(|bound| {
        let tls = match bound.security {
            Security::Plain => "none",
            Security::StartTls => "starttls",
            Security::Implicit => "implicit",
        };
        item(bound.name, bound.address, tls)
    });
    let secured = |service: &Service| if *service == Service::Https { "implicit" } else { "none" };
    let web = web.iter().map(|(service, bound)| item(service.name(), bound.address, secured(service)));
    let cluster = std::iter::once(item(Service::Cluster.name(), cluster, "implicit"));
    protocols.chain(web).chain(cluster).collect()
}

/// Writes the file; readers see the old one or the new one, never a part. One that is right already is left alone, so that
/// a node starts on a full disk too.
pub fn write(data: &Path, listeners: &[ListenerItem]) -> io::Result<()> {
    let text = serde_json::to_vec_pretty(&serde_json::json!({ "listeners": listeners }))?;
    if std::fs::read(data.join(FILE)).is_ok_and(|there| there == text) {
        return Ok(());
    }
    let fresh = data.join(format!("{FILE}.new"));
    let mut file = std::fs::File::create(&fresh)?;
    file.write_all(&text)?;
    drop(file);
    std::fs::rename(fresh, data.join(FILE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_right_needs_no_space() {
        let directory = tempfile::tempdir().unwrap();
        let item = |port| ListenerItem { name: "smtp".into(), address: format!("[::1]:{port}"), tls: "none".into() };
        write(directory.path(), &[item(25)]).unwrap();
        // Nothing can be written any more.
        std::fs::create_dir(directory.path().join(format!("{FILE}.new"))).unwrap();
        write(directory.path(), &[item(25)]).unwrap();
        assert!(write(directory.path(), &[item(26)]).is_err());
    }
}
