//! DANE: hosts whose certificates signed TLSA records name.

use crate::authority::Authority;
use crate::dns::Zone;
use crate::sink::{Script, Sink, Tls, acceptor_with};
use crate::world::{ANN, Plan, World, until};
use mail_core::retry::Retry;
use model::queue::row::Progress;
use protocols_base::x509::public_key_info;
use ring::digest::{SHA256, digest};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use std::net::Ipv4Addr;
use std::sync::Arc;

// Hosts: with a certificate of the test's authority, with another one, and without TLS.
const NAMED: u8 = 1;
const OTHER: u8 = 2;
const PLAIN: u8 = 3;

#[tokio::test(flavor = "multi_thread")]
async fn signed_tlsa_records_decide_which_hosts_get_mail() {
    let authority = Authority::new();
    let (chain, key) = authority.issue(&["mx.anchor.test", "next-hop.test"]);
    let own = digest(&SHA256, public_key_info(&chain[0]).unwrap());
    let anchor = digest(&SHA256, &chain[1]);
    let scripts = vec![
        Script { tls: Tls::Works, certificate: Some(acceptor_with(chain, &key)), ..Script::default() },
        Script { tls: Tls::Works, ..Script::default() },
        Script::default(),
    ];
    let (port, _sinks) = Sink::start_many(82, scripts).await;
    let (mut zone, anchors) = Zone::default().signed();
    for (domain, host) in [
        ("own.test", NAMED),
        ("anchor.test", NAMED),
        ("next-hop.test", NAMED),
        ("name.test", NAMED),
        ("wrong.test", OTHER),
        ("stripped.test", PLAIN),
        ("unusable.test", OTHER),
        ("forged.test", OTHER),
        ("forged-mx.test", OTHER),
        ("without.test", PLAIN),
        ("unsigned.test", OTHER),
    ] {
        let name = format!("mx.{domain}");
        zone = zone.mx(domain, 10, &name).host(&name, Ipv4Addr::new(127, 82, 0, host));
    }
    let zone = zone
        .tlsa("mx.own.test", port, (3, 1, 1), own.as_ref())
        .tlsa("mx.anchor.test", port, (2, 0, 1), anchor.as_ref())
        .tlsa("mx.next-hop.test", port, (2, 0, 1), anchor.as_ref())
        .tlsa("mx.name.test", port, (2, 0, 1), anchor.as_ref())
        .tlsa("mx.wrong.test", port, (3, 1, 1), own.as_ref())
        .tlsa("mx.stripped.test", port, (3, 1, 1), own.as_ref())
        .tlsa("mx.unusable.test", port, (1, 1, 1), own.as_ref())
        .tlsa("mx.forged.test", port, (3, 1, 1), own.as_ref())
        .forged(&format!("_{port}._tcp.mx.forged.test"))
        .forged("forged-mx.test")
        .tlsa("mx.unsigned.test", port, (3, 1, 1), own.as_ref())
        .unsigned("unsigned.test");
    let plan = Plan { anchors: Some(anchors), retry: Retry::default(), ..Plan::dns(zone.serve().await, port) };
    let world = World::start(plan).await;
    let expected = [
        ("x@own.test", "mx.own.test (dane): 250 taken"),
        ("x@anchor.test", "mx.anchor.test (dane): 250 taken"),
        // Its certificate is valid for the domain, not for the host.
        ("x@next-hop.test", "mx.next-hop.test (dane): 250 taken"),
        ("x@name.test", "451 4.7.5 mx.name.test: The TLS handshake failed: invalid peer certificate"),
        ("x@wrong.test", "451 4.7.5 mx.wrong.test: The TLS handshake failed: no TLSA record matches the certificate"),
        ("x@stripped.test", "451 4.7.4 mx.stripped.test: TLS is required, but the remote server does not offer it"),
        ("x@unusable.test", "mx.unusable.test (opportunistic): 250 taken"),
        ("x@forged.test", "451 4.4.3 TLSA lookup for mx.forged.test failed (DANE): DNSSEC validation failed"),
        ("x@forged-mx.test", "451 4.4.3 forged-mx.test: DNSSEC validation failed"),
        ("x@without.test", "mx.without.test: 250 taken"),
        ("x@unsigned.test", "mx.unsigned.test (opportunistic): 250 taken"),
    ];
    world.send(Some(ANN.0), &expected.map(|(address, _)| address)).await;
    until("each has been tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    let recipients = world.recipients();
    for (address, text) in expected {
        let (progress, said) = &recipients[address];
        assert!(said.starts_with(text), "{address}: {said}");
        assert_eq!(*progress == Progress::Pending, text.starts_with("451"), "{address}");
    }
    assert!(recipients["x@wrong.test"].1.ends_with("(TLS is required by the TLSA records of mx.wrong.test)"));
    world.stop().await;
}

/// Certificates with their keys, by OpenSSL 3.0: `openssl x509 -req -in CSR -signkey KEY`.
const VERSION_1_RSA: &[u8] = include_bytes!("certificates/version-1-rsa.pem");
const VERSION_1_EC: &[u8] = include_bytes!("certificates/version-1-ec.pem");

#[tokio::test(flavor = "multi_thread")]
async fn a_host_with_an_x509_v1_certificate_gets_tls() {
    let own_key = |pem| PrivateKeyDer::from_pem_slice(pem).unwrap();
    let other_key = || {
        let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P384_SHA384).unwrap();
        PrivateKeyDer::Pkcs8(key.serialize_der().into())
    };
    let (mut scripts, mut hosts) = (Vec::new(), Vec::new());
    for version in [&TLS12, &TLS13] {
        for (pem, key, has_key) in [
            (VERSION_1_RSA, own_key(VERSION_1_RSA), true),
            (VERSION_1_EC, own_key(VERSION_1_EC), true),
            (VERSION_1_EC, other_key(), false),
        ] {
            let certificate = CertificateDer::from_pem_slice(pem).unwrap();
            hosts.push((digest(&SHA256, public_key_info(&certificate).unwrap()), has_key));
            let provider = cluster::tls_provider();
            let shown = CertifiedKey::new(vec![certificate], provider.key_provider.load_private_key(key).unwrap());
            let config = rustls::ServerConfig::builder_with_provider(provider)
                .with_protocol_versions(&[version])
                .unwrap()
                .with_no_client_auth()
                .with_cert_resolver(Arc::new(SingleCertAndKey::from(shown)));
            scripts.push(Script { tls: Tls::Works, certificate: Some(Arc::new(config).into()), ..Script::default() });
        }
    }
    let (port, _sinks) = Sink::start_many(87, scripts).await;
    let ((mut zone, anchors), mut expected) = (Zone::default().signed(), Vec::new());
    for (number, (hash, has_key)) in (1..).zip(hosts) {
        let (any, dane) = (format!("any{number}.test"), format!("dane{number}.test"));
        let address = Ipv4Addr::new(127, 87, 0, number);
        zone = zone.host(&any, address).host(&dane, address).tlsa(&dane, port, (3, 1, 1), hash.as_ref());
        expected.push((format!("x@{any}"), if has_key { "(opportunistic): 250" } else { ".test: 250" }));
        expected.push((format!("x@{dane}"), if has_key { "(dane): 250" } else { "The TLS handshake failed" }));
    }
    let plan = Plan { anchors: Some(anchors), retry: Retry::default(), ..Plan::dns(zone.serve().await, port) };
    let world = World::start(plan).await;
    world.send(Some(ANN.0), &expected.iter().map(|(address, _)| address.as_str()).collect::<Vec<_>>()).await;
    until("each has been tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    let recipients = world.recipients();
    for (address, text) in expected {
        assert!(recipients[&address].1.contains(text), "{address}: {}", recipients[&address].1);
    }
    world.stop().await;
}
