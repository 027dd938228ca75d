//! A source is configured on one node and works on all, also after the synchronising node is lost.

use super::slapd::{Slapd, person};
use super::{ANN, PASSWORD, Site};
use crate::sources::kit::Outcome::{Accepted, Disabled};
use crate::sources::kit::assert_password;
use tests::cluster::{Cluster, PATIENCE, Shape};

#[test]
#[ignore = "long: .ci/full processes"]
fn every_node_logs_in_and_the_next_leader_synchronises() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    Site(cluster.node(1)).add_source(&slapd.flags());
    assert_eq!(Site(cluster.node(2)).sync()["created"], 2);
    Site(cluster.node(0)).ok("auth set ldap --sync-interval 1s");
    for node in cluster.living() {
        assert_password(cluster.node(node), ANN, PASSWORD, Accepted);
    }
    let leader = cluster.wait_for("the directory has a leader", PATIENCE, || cluster.view(0)?.leader(0));
    let leader = cluster.living().find(|node| cluster.name(*node) == leader).unwrap();
    cluster.kill(leader);
    slapd.set("ann", "shadowExpire", "1");
    slapd.apply(&person("cat"));
    for node in cluster.living() {
        let site = Site(cluster.node(node));
        cluster.wait_until("the new user gets mail", PATIENCE, || site.deliver("cat") == 250);
        cluster.wait_until("the expired user is disabled", PATIENCE, || !site.is_enabled("ann"));
        assert_password(site.0, "cat@example.org", PASSWORD, Accepted);
        assert_password(site.0, ANN, PASSWORD, Disabled);
    }
    cluster.finish();
}
