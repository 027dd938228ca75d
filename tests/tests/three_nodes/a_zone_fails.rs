//! Five nodes in three zones lose each zone in turn while clients work: the others take mail, and nothing is lost.

use super::loaded::Loaded;
use tests::cluster::{Cluster, PATIENCE};

const ZONES: [(&str, &[usize]); 3] = [("berlin", &[0, 1]), ("paris", &[2, 3]), ("vienna", &[4])];
const NODES: [usize; 5] = [0, 1, 2, 3, 4];
const USER: &str = "ann@example.org";

fn wait_for_tolerance(cluster: &Cluster) {
    // The first time, most shards move a replica.
    cluster.wait_until("every node says that any zone may fail", 3 * PATIENCE, || {
        cluster.living().all(|node| cluster.view(node).is_some_and(|view| view.may_lose_any_zone().is_ok()))
    });
    cluster.wait_whole();
}

fn others(gone: &[usize]) -> Vec<usize> {
    NODES.into_iter().filter(|node| !gone.contains(node)).collect()
}

fn goes_on_without(loaded: &Loaded, zone: &str, gone: &[usize]) {
    let cluster = &loaded.cluster;
    let names: Vec<&str> = gone.iter().map(|node| cluster.name(*node)).collect();
    for node in others(gone) {
        cluster.wait_until(&format!("every group works without {zone}"), PATIENCE, || {
            cluster.view(node).is_some_and(|view| view.works_without(&names).is_ok())
        });
        cluster.wait_until(&format!("mail is taken without {zone}"), PATIENCE, || {
            cluster.deliver(node, USER, zone).is_ok_and(|reply| reply.code == 250)
        });
        cluster.wait_until(&format!("no second zone may fail after {zone}"), PATIENCE, || {
            cluster.view(node).is_some_and(|view| view.may_lose_any_zone().is_err())
        });
    }
    loaded.progress(&format!("without {zone}"), 20);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn any_zone_is_killed_or_cut_off_under_load_and_nothing_is_lost() {
    let mut loaded = Loaded::start(NODES.len());
    loaded.cluster.add_account(USER);
    for (zone, nodes) in ZONES {
        for node in nodes {
            let output = loaded.cluster.cli(0, &["node", "zone", loaded.cluster.name(*node), zone]);
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        }
    }
    wait_for_tolerance(&loaded.cluster);
    let load = loaded.work();
    loaded.progress("before any failure", 20);
    for (zone, gone) in ZONES {
        for node in gone {
            loaded.cluster.kill(*node);
        }
        goes_on_without(&loaded, zone, gone);
        for node in gone {
            loaded.cluster.restart(*node);
        }
        wait_for_tolerance(&loaded.cluster);

        loaded.cluster.partition(gone, &others(gone));
        goes_on_without(&loaded, zone, gone);
        loaded.cluster.heal();
        wait_for_tolerance(&loaded.cluster);
    }
    load.stop();
    loaded.check(&NODES);
    loaded.cluster.finish();
}
