//! Three nodes behind haproxy.

use super::proxy::Proxy;
use super::*;
use std::collections::BTreeSet;
use std::process::Command;
use std::time::Instant;
use tests::cluster::{Cluster, Shape};
use tests::programs::{Server, free_address, unpacked};

const NODES: [&str; 3] = ["n1.example.org", "n2.example.org", "n3.example.org"];

/// All names point to the balancer, as behind NAT: no node has that address.
struct Balanced {
    cluster: Cluster,
    knot: Knot,
    pebble: Pebble,
    proxy: Arc<Proxy>,
    front: SocketAddr,
    _haproxy: (Server, TempDir),
}

impl Balanced {
    /// The balancer forwards only one service, so no other challenge can pass.
    fn start(challenge: &str, service: &str, lifetime_seconds: u64) -> Balanced {
        let (mut haproxy, knot) = (Command::new(unpacked("haproxy", "usr/sbin/haproxy")), Knot::start());
        let front = free_address();
        let options =
            Options { http_port: front.port(), tls_port: front.port(), lifetime_seconds, ..Options::default() };
        let pebble = Pebble::start(knot.address, options);
        let (proxy, dns, key) = (Proxy::start(&pebble), knot.address.to_string(), knot.key_file());
        let mut flags = vec!["--dns", &dns, "--relay", "127.0.0.1:9", "--acme", "--acme-challenge", challenge];
        flags.extend(proxy.flags().into_iter().chain(["--acme-dns-server", &dns, "--acme-dns-key", &key]));
        let cluster = Cluster::start_with(3, Shape { relays: false }, &flags);
        let mut configuration = format!(
            "global\n maxconn 200\nlisten all\n mode tcp\n bind {front}\n balance roundrobin\n option redispatch 1\n \
             timeout connect 60s\n timeout client 90s\n timeout server 90s\n"
        );
        configuration.extend((0..3).map(|node| format!(" server n{node} {}\n", cluster.address(node, service))));
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("haproxy.cfg"), configuration).unwrap();
        haproxy.args(["-db", "-f"]).arg(directory.path().join("haproxy.cfg"));
        let _haproxy = (Server::start(haproxy), directory);
        wait_for("haproxy listens", || TcpStream::connect(front).ok());
        run(cluster.node(1), &["settings", "set", "public-hostname", HOST]);
        Balanced { cluster, knot, pebble, proxy, front, _haproxy }
    }

    fn point(&self, name: &str) {
        self.knot.add(&format!("{name}. A {}", self.front.ip()));
    }

    /// Waits until all living nodes serve the same certificate.
    fn served(&self, name: &str) -> Vec<u8> {
        let at = |node| wait_for_certificate(&self.pebble, self.cluster.address(node, "https"), name, &[]);
        let mut all: BTreeSet<_> = self.cluster.living().map(at).collect();
        assert_eq!(all.len(), 1, "{name}");
        all.pop_first().unwrap()
    }

    fn certify_all(&self) {
        let names = [&NODES[..], &[HOST, "mta-sts.example.org"]].concat();
        names.iter().for_each(|name| self.point(name));
        names.iter().for_each(|name| drop(self.served(name)));
        for (node, name) in NODES.iter().enumerate() {
            handshake(&self.pebble.root_file, self.cluster.address(node, "imaps"), name, false).unwrap();
            assert_eq!(warnings(self.cluster.node(node)), "[]");
        }
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn three_nodes_get_certificates_by_http_01_and_resume_the_order_of_a_killed_leader() {
    let mut site = Balanced::start("http-01", "http", 86_400);
    site.certify_all();
    for (name, step) in [("autoconfig.example.org", "/authZ"), ("autodiscover.example.org", "/finalize-order")] {
        let (before, issued) = (site.proxy.requests(step).len(), site.proxy.requests("/finalize-order").len());
        site.proxy.state.lock().held = Some(step);
        site.point(name);
        wait_until("the order is half done", PATIENCE, || site.proxy.requests(step).len() > before);
        let leader = wait_for("a leader", || site.cluster.view(0)?.leader(0));
        let leader = site.cluster.living().find(|node| site.cluster.name(*node) == leader).unwrap();
        let orders = site.proxy.orders(name).len();
        site.cluster.kill(leader);
        site.proxy.state.lock().held = None;
        let certificate = site.served(name);
        site.cluster.restart(leader);
        assert_eq!(site.served(name), certificate);
        assert_eq!((site.proxy.orders(name).len(), site.proxy.requests("/finalize-order").len()), (orders, issued + 1));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn three_nodes_get_certificates_by_tls_alpn_01() {
    let site = Balanced::start("tls-alpn-01", "https", 86_400);
    site.certify_all();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn three_nodes_get_certificates_by_dns_01_and_leave_no_record() {
    let site = Balanced::start("dns-01", "imaps", 86_400);
    // Hosts need no address. Nothing is in progress when the zone is reloaded, which drops updates.
    NODES.iter().chain(&[HOST]).for_each(|name| drop(site.served(name)));
    site.knot.add("_acme-challenge.mta-sts.example.org. CNAME delegated.example.net.");
    site.certify_all();
    handshake(&site.pebble.root_file, site.front, HOST, true).unwrap();
    assert!(!site.knot.records().contains("TXT"), "{}", site.knot.records());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn two_minute_certificates_are_renewed_under_load_without_a_failed_handshake() {
    let site = Balanced::start("tls-alpn-01", "https", 120);
    site.certify_all();
    site.cluster.add_account("ann@example.org");
    let (root, deadline) = (&site.pebble.root_file, Instant::now() + 4 * PATIENCE);
    let direct = (0..3).map(|node| (site.cluster.address(node, "imaps"), NODES[node]));
    std::thread::scope(|scope| {
        let client = |(address, name)| {
            scope.spawn(move || {
                // The third is issued after the first has expired.
                let mut seen = BTreeSet::new();
                while seen.len() < 3 {
                    seen.insert(handshake(root, address, name, true).unwrap());
                    assert!(Instant::now() < deadline, "{name} is not renewed");
                }
                assert_eq!(seen.iter().map(|certificate| tlsa(certificate)).collect::<BTreeSet<_>>().len(), 1);
            })
        };
        let clients: Vec<_> = direct.chain([(site.front, HOST)]).map(client).collect();
        wait_until("the clients are done", 5 * PATIENCE, || {
            site.cluster.deliver(fastrand::usize(..3), "ann@example.org", "load").unwrap();
            clients.iter().all(|client| client.is_finished())
        });
    });
}
