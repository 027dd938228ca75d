//! Three nodes: each kind of setting is changed on one of them and observed on the others.

use super::{assert_has, json, run};
use clients::smtp::{Reply, Smtp};
use rustix::net;
use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};
use tests::name_server::NameServer;
use tests::sink::Sink;

const ANN: &str = "ann@example.org";
const BALANCER: &str = "127.0.0.2";
/// What a host receives for [`login_file`].
const LOGIN: &str = "AUTH PLAIN AGFubgBzZXNhbWU=";

#[test]
fn changes_take_effect_on_all_nodes_without_a_restart() {
    let dns = NameServer::start();
    let flags = ["--dns", &dns.address.to_string(), "--proxy-protocol-from", BALANCER];
    let mut cluster = Cluster::start_with(1, Shape { relays: false }, &flags);
    cluster.add_account(ANN);
    change(&cluster, "set message-size 1M");
    for _ in 1..3 {
        let node = cluster.grow();
        assert_has(&extensions(&cluster, node), "SIZE 1048576");
    }
    cluster.wait_whole();
    incoming(&cluster, &dns);
    limits(&cluster);
    queued_mail(&cluster);
    overrides(&mut cluster);
    quarantine(&cluster);
    cluster.finish();
}

fn quarantine(cluster: &Cluster) {
    change(cluster, "set junk-score 1");
    change(cluster, "set quarantine-score 2");
    assert!(!run(cluster.node(0), "queue list").contains("on hold"));
    assert_eq!(send(&mut connect(cluster, 1, "smtp"), "bob@sender.test", ANN, 1).code, 250);
    cluster.wait_until("it is held", PATIENCE, || run(cluster.node(0), "queue list").contains("on hold"));
}

fn incoming(cluster: &Cluster, dns: &NameServer) {
    for entry in ["2.0.0.127", "34.216.184.93"] {
        dns.host(&format!("{entry}.list.test"), Ipv4Addr::new(127, 0, 0, 2));
    }
    dns.text("_dmarc.strict.test", "v=DMARC1; p=reject");
    let expect = |line, from, code, text| {
        change(cluster, line);
        for node in 0..3 {
            let reply = send(&mut connect(cluster, node, "smtp"), from, ANN, 1);
            assert!(reply.code == code && reply.text.contains(text), "{line}: {reply:?}");
        }
    };
    for (line, code, text) in [
        ("set dnsbl list.test", 550, "listed by list.test"),
        ("set dnswl list.test", 250, ""),
        ("unset dnsbl dnswl", 250, ""),
        ("set greylist true", 451, "Greylisted"),
        ("set require-reverse-dns true", 550, "reverse DNS"),
        ("unset greylist require-reverse-dns", 250, ""),
        ("set junk-score 1", 250, ""),
        ("set reject-score 2", 550, "no-reverse-name"),
        ("set milter 127.0.0.1:9", 451, ""),
    ] {
        expect(line, "bob@sender.test", code, text);
    }
    expect("unset junk-score reject-score milter", "bob@strict.test", 550, "DMARC");
    expect("set dmarc-observe-only true", "bob@strict.test", 250, "");
    change(cluster, "set greeting-delay 30");
    let mut early = through_balancer(cluster.address(1, "smtp"));
    early.write_all(b"EHLO host.sender.test\r\n").unwrap();
    assert_has(&BufReader::new(early).lines().next().unwrap().unwrap(), "554 5.5.1");
    change(cluster, "unset greeting-delay");
    change(cluster, "set report-address ann@example.org");
    assert_has(&run(cluster.node(2), "dns example.org"), "mailto:ann@example.org");
}

fn limits(cluster: &Cluster) {
    change(cluster, "set message-size 64K");
    change(cluster, "set scram-sha1 true");
    for node in 0..3 {
        assert_has(&extensions(cluster, node), "SIZE 65536");
        assert_eq!(send(&mut connect(cluster, node, "smtp"), "bob@sender.test", ANN, 20_000).code, 552);
        let mut imap = clients::imap::Imap::connect(cluster.address(node, "imap")).unwrap();
        assert_has(&imap.ok("CAPABILITY").unwrap().text(), "AUTH=SCRAM-SHA-1");
        imap.login(ANN, PASSWORD).unwrap();
        assert_has(&imap.ok("CAPABILITY").unwrap().text(), "APPENDLIMIT=65536");
        assert_has(&imap.command("APPEND INBOX {65537}").unwrap().status, "TOOBIG");
    }
    let mut user = connect(cluster, 1, "submission");
    assert_eq!(user.command("AUTH PLAIN AGFubkBleGFtcGxlLm9yZwB0aHJlZSBvZiBhIGtpbmQ=").unwrap().code, 235);
    for (limit, is_accepted) in [(2, true), (1, false), (2, true), (2, false), (0, true)] {
        change(cluster, &format!("set recipients-per-hour {limit}"));
        assert_eq!(send(&mut user, ANN, ANN, 1).code == 250, is_accepted, "{limit}");
    }
}

fn queued_mail(cluster: &Cluster) {
    let (relay, routed) = (Sink::start().unwrap(), Sink::start().unwrap());
    for name in ["relayed", "routed", "dead"] {
        run(cluster.node(0), &format!("alias add {name}@example.org bob@{name}.test"));
    }
    // This sender scores as spam, which is not forwarded.
    change(cluster, "set spam-filter false");
    change(cluster, "set relay 127.0.0.1:9");
    change(cluster, "set queue-retry-first 1");
    for (node, to) in ["relayed@example.org", "routed@example.org", "dead@example.org"].into_iter().enumerate() {
        assert_eq!(send(&mut connect(cluster, node, "smtp"), "bob@sender.test", to, 1).code, 250);
    }
    cluster.wait_until("all are deferred", PATIENCE, || {
        json(cluster.node(0), "queue list").as_array().unwrap().iter().filter(|item| item["attempts"] != 0).count() == 3
    });
    change(cluster, &format!("set route routed.test={} dead.test=127.0.0.1:9", routed.address));
    change(cluster, &format!("set route-login {}={}", routed.address, login_file(cluster)));
    change(cluster, &format!("set relay {}", relay.address));
    wait_for_mail(cluster, &relay, "bob@relayed.test");
    wait_for_mail(cluster, &routed, "bob@routed.test");
    send(&mut connect(cluster, 2, "smtp"), "bob@sender.test", "routed@example.org", 1);
    cluster.wait_until("the route's login is used", PATIENCE, || routed.counts().logins.contains(&LOGIN.to_owned()));
    change(cluster, "set queue-expiry 1s --yes");
    wait_for_mail(cluster, &relay, "bob@sender.test");
    change(cluster, "unset queue-expiry");
    assert!(relay.counts().logins.is_empty());
    change(cluster, &format!("set relay-login {}", login_file(cluster)));
    send(&mut connect(cluster, 1, "smtp"), "bob@sender.test", "relayed@example.org", 1);
    cluster.wait_until("the relay's login is used", PATIENCE, || relay.counts().logins.contains(&LOGIN.to_owned()));
}

fn overrides(cluster: &mut Cluster) {
    assert!(!run(cluster.node(0), "status").contains("settings differ"));
    let own = Sink::start().unwrap();
    cluster.kill(2);
    change(cluster, "set message-size 2M");
    cluster.spawn(2, &["--relay", &own.address.to_string(), "--queue-expiry", "120h"]);
    cluster.ready(2);
    let first = extensions(cluster, 2);
    // On a busy machine its wait for the others may run out.
    assert!(first.contains("SIZE 2097152") || cluster.log(2).contains("last known settings"), "{first}");
    cluster.wait_until("the others know its flag", PATIENCE, || {
        run(cluster.node(0), "status").contains("settings differ on node n3: relay (flag);")
    });
    cluster.wait_until("it leads a shard", PATIENCE, || cluster.led_by(2, 2).is_some_and(|groups| groups > 1));
    cluster.wait_until("it uses its own relay", PATIENCE, || {
        send(&mut connect(cluster, 2, "smtp"), "bob@sender.test", "relayed@example.org", 1);
        own.counts().taken > 0
    });
    assert!(own.counts().logins.is_empty(), "the password for the cluster's relay went to another host");
    assert_has(&run(cluster.node(1), "settings set relay 127.0.0.1:9"), "relay is overridden on node n3");
}

fn login_file(cluster: &Cluster) -> String {
    let path = cluster.data(0).with_file_name("login");
    std::fs::write(&path, "ann\nsesame\n").unwrap();
    path.display().to_string()
}

fn wait_for_mail(cluster: &Cluster, host: &Sink, to: &str) {
    cluster.wait_until(to, PATIENCE, || host.counts().recipients.iter().any(|command| command.contains(to)));
}

/// Returns when the change has reached all running nodes.
fn change(cluster: &Cluster, line: &str) {
    let arguments = Vec::from_iter(["settings"].into_iter().chain(line.split(' ')));
    cluster.wait_until(line, PATIENCE, || cluster.cli(0, &arguments).status.success());
    let export = |node| run(cluster.node(node), "settings export");
    let wanted = export(0);
    cluster.wait_until(line, PATIENCE, || cluster.living().skip(1).all(|node| export(node) == wanted));
}

/// Only public addresses are screened, so the PROXY header claims one. Nothing connects to it.
fn through_balancer(to: SocketAddr) -> TcpStream {
    let socket =
        net::socket_with(net::AddressFamily::INET, net::SocketType::STREAM, net::SocketFlags::CLOEXEC, None).unwrap();
    net::bind(&socket, &SocketAddr::new(BALANCER.parse().unwrap(), 0)).unwrap();
    net::connect(&socket, &to).unwrap();
    let mut stream = TcpStream::from(socket);
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    stream.write_all(b"PROXY TCP4 93.184.216.34 127.0.0.1 40000 25\r\n").unwrap();
    stream
}

fn connect(cluster: &Cluster, node: usize, service: &str) -> Smtp {
    let to = cluster.address(node, service);
    let mut client = if service == "smtp" { Smtp::greeted(through_balancer(to)) } else { Smtp::connect(to) }.unwrap();
    client.command("EHLO host.sender.test").unwrap();
    client
}

fn extensions(cluster: &Cluster, node: usize) -> String {
    connect(cluster, node, "smtp").command("EHLO host.sender.test").unwrap().text
}

/// The first refusal, or the reply to the message.
fn send(client: &mut Smtp, from: &str, to: &str, lines: usize) -> Reply {
    for command in ["RSET", &format!("MAIL FROM:<{from}>"), &format!("RCPT TO:<{to}>"), "DATA"] {
        let reply = client.command(command).unwrap();
        if reply.code >= 400 {
            return reply;
        }
    }
    client.command(&format!("From: <{from}>\r\nSubject: hello\r\n\r\n{}.", "text\r\n".repeat(lines))).unwrap()
}
