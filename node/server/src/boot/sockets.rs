//! Every socket that the node listens on, bound before anything else: while the process may open ports below 1024, and
//! before it asks a cluster to admit it. A member that then cannot bind would cost the cluster a vote.
//!
//! An optional listener ([`Config::is_optional`]) that cannot be bound is left out and reported.

use super::BootError;
use crate::config::{Config, Service, services};
use crate::net::{self, BoundSocket, NetworkError};
use mail_api::admin::UnavailableListener;
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr, UdpSocket};

/// See the module.
pub struct Sockets {
    tcp: BTreeMap<Service, Vec<BoundSocket>>,
    /// The cluster port; taken by the cluster when it starts.
    pub cluster: Option<UdpSocket>,
    /// Optional listeners that are left out.
    pub unavailable: Vec<UnavailableListener>,
}

impl Sockets {
    /// Binds where the configuration wants it. Needs no runtime.
    ///
    /// # Errors
    /// The first required socket that cannot be bound, with what to do.
    pub fn bind(config: &Config) -> Result<Sockets, BootError> {
        let addresses = |service: Service| config.listeners.get(&service).map_or(&[][..], Vec::as_slice);
        let tcp_services =
            services().into_iter().filter(|service| *service != Service::Cluster && config.binds(*service));
        let (optional, required): (Vec<_>, Vec<_>) = tcp_services.partition(|service| config.is_optional(*service));
        let mut tcp = BTreeMap::new();
        // Required ones first: the operator may have given one of them the default port of an optional one.
        for service in required {
            let bound: Result<Vec<_>, _> = addresses(service).iter().map(|at| net::bind(service.name(), *at)).collect();
            tcp.insert(service, bound?);
        }
        let address = config.cluster_bind();
        let failed = |error| NetworkError::Bind { name: Service::Cluster.name(), address, error };
        let cluster = Some(UdpSocket::bind(address).map_err(failed)?);
        let mut sockets = Sockets { tcp, cluster, unavailable: Vec::new() };
        for service in optional {
            addresses(service).iter().for_each(|address| sockets.bind_optional(service, *address));
        }
        Ok(sockets)
    }

    fn bind_optional(&mut self, service: Service, address: SocketAddr) {
        // The kernel may miss this conflict: sockets that do not listen yet can share an address (`SO_REUSEADDR`).
        let mut others = self.tcp.iter().filter(|(other, _)| **other != service);
        let holder = others.find(|(_, bound)| bound.iter().any(|socket| overlap(socket.address, address)));
        let bound = match holder {
            Some((holder, _)) => Err(format!("the {holder} listener uses this port")),
            None => net::bind(service.name(), address).map_err(reason),
        };
        match bound {
            Ok(socket) => self.tcp.entry(service).or_default().push(socket),
            Err(error) => self.unavailable.push(unavailable(service, address, error)),
        }
    }

    /// Starts listening on the optional sockets, leaves out those that fail, and logs every one that is left out.
    /// Another program can take an address between `bind` and `listen`. Needs a runtime.
    pub fn listen_optional(&mut self, config: &Config) {
        for (service, sockets) in self.tcp.iter_mut().filter(|(service, _)| config.is_optional(**service)) {
            sockets.retain(|socket| {
                let Err(error) = socket.listen() else { return true };
                self.unavailable.push(unavailable(*service, socket.address, reason(error)));
                false
            });
        }
        self.unavailable.iter().for_each(|listener| tracing::warn!("{listener}"));
    }

    /// Those of one service.
    pub fn of(&self, service: Service) -> &[BoundSocket] {
        self.tcp.get(&service).map_or(&[][..], Vec::as_slice)
    }
}

/// Whether two TCP addresses exclude each other. `[::]` counts as dual-stack.
fn overlap(one: SocketAddr, other: SocketAddr) -> bool {
    let covers = |wide: IpAddr, narrow: IpAddr| {
        wide == narrow || (wide.is_unspecified() && (wide.is_ipv6() || narrow.is_ipv4()))
    };
    one.port() == other.port() && (covers(one.ip(), other.ip()) || covers(other.ip(), one.ip()))
}

/// The system's error without the advice for required listeners.
fn reason(error: NetworkError) -> String {
    match error {
        NetworkError::Bind { error, .. } => error.to_string(),
        other => other.to_string(),
    }
}

fn unavailable(service: Service, address: SocketAddr, error: String) -> UnavailableListener {
    UnavailableListener { name: service.name().to_owned(), address: address.to_string(), error }
}
