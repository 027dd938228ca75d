//! One node's disk is full, hung or slow: the others go on, and it comes back.

use super::loaded::Loaded;
use std::fs;
use tests::cluster::{Cluster, PATIENCE, Shape};
use tests::disk::Disk;

const USER: &str = "ann@example.org";

/// Room for a node, and little more.
const DISK_MEGABYTES: u64 = 600;

/// Writes that a slow disk makes in a second.
const SLOW_WRITES: u32 = 25;

/// Two nodes, and a third whose data lies on that disk.
fn with_third_on(disk: &Disk) -> (Loaded, usize) {
    let mut cluster = Cluster::first(Shape { relays: true });
    cluster.grow();
    let (host, token) = cluster.invitation();
    let third = cluster.add_member();
    cluster.set_data(third, &disk.data());
    cluster.spawn(third, &["--join", &host, "--token", &token]);
    cluster.ready(third);
    cluster.wait_whole();
    (Loaded::on(cluster), third)
}

/// Waits until a node leads some groups, or none.
fn wait_leading(cluster: &Cluster, node: usize, leads: bool) {
    let what = if leads { "the healthy node leads" } else { "the sick node leads nothing" };
    cluster.wait_until(what, PATIENCE, || cluster.led_by(0, node).is_some_and(|led| (led > 0) == leads));
}

#[test]
#[ignore = "needs root, mkfs.ext4 and a loop device"]
fn an_idle_node_with_a_hung_disk_gives_up_leadership_and_returns() {
    let disk = Disk::mount(DISK_MEGABYTES);
    let (loaded, third) = with_third_on(&disk);
    let cluster = &loaded.cluster;
    cluster.add_account(USER);
    wait_leading(cluster, third, true);
    let frozen = disk.freeze();
    wait_leading(cluster, third, false);
    cluster.wait_until("status counts it as no reserve", PATIENCE, || {
        let status = String::from_utf8(cluster.cli(0, &["status"]).stdout).unwrap();
        status.contains("cannot lose") && !status.contains("unreachable")
    });
    assert_eq!(cluster.deliver(0, USER, "while it hangs").unwrap().code, 250);
    drop(frozen);
    wait_leading(cluster, third, true);
    assert_eq!(cluster.count(third, USER, "INBOX").unwrap(), 1);
}

#[test]
#[ignore = "long: waits for a hang, a blocked shard and a recovery"]
fn a_shard_whose_quorum_hangs_stores_nothing_that_it_rejects() {
    let disk = Disk::mount(DISK_MEGABYTES);
    let (mut loaded, third) = with_third_on(&disk);
    let cluster = &mut loaded.cluster;
    cluster.add_account(USER);
    wait_leading(cluster, third, true);
    let frozen = disk.freeze();
    cluster.wait_until("the hang is noticed", PATIENCE, || cluster.log(third).contains("the disk is hung"));
    wait_leading(cluster, third, false);
    let leader = cluster.leader_of(USER);
    cluster.kill(1 - leader);
    cluster.wait_until("the leader notices", PATIENCE, || cluster.log(leader).contains("rejecting writes"));
    for subject in ["one", "two", "three"] {
        assert!(!cluster.deliver(leader, USER, subject).is_ok_and(|reply| reply.code == 250));
    }
    drop(frozen);
    cluster.restart(1 - leader);
    cluster.wait_whole();
    assert_eq!(cluster.count(leader, USER, "INBOX").unwrap(), 0);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_full_disk_on_one_node_stops_nobody_else() {
    let disk = Disk::mount(DISK_MEGABYTES);
    let (mut loaded, third) = with_third_on(&disk);
    let load = loaded.work();
    loaded.progress("before the disk is full", 30);
    disk.fill();
    // The node's own ballast is a tenth of this small disk, which without it is no longer full.
    let has_made_room = || loaded.cluster.log(third).contains("ballast file removed");
    loaded.cluster.wait_until("the node makes room", PATIENCE, has_made_room);
    let ballast = disk.fill();
    wait_leading(&loaded.cluster, third, false);
    loaded.progress("with a full disk on one node", 100);
    fs::remove_file(ballast).expect("the ballast is there");
    loaded.progress("after there is space again", 30);
    load.stop();
    // A node that could not write may have given up; a start must be all that it needs.
    loaded.cluster.kill(third);
    loaded.cluster.restart(third);
    loaded.cluster.wait_whole();
    loaded.check(&[0, 1, 2]);
}

#[test]
#[ignore = "long: .ci/full processes, where cgroup v1 has the block controller"]
fn a_slow_disk_on_one_node_stops_nobody_else() {
    let disk = Disk::mount(DISK_MEGABYTES);
    let (loaded, third) = with_third_on(&disk);
    let slowness = disk.slow_down(loaded.cluster.node(third).pid(), SLOW_WRITES);
    let slowness = slowness.expect("needs the block controller of cgroup v1");
    let load = loaded.work();
    loaded.progress("with a slow disk on one node", 200);
    load.stop();
    drop(slowness);
    loaded.cluster.wait_whole();
    loaded.check(&[0, 1, 2]);
    loaded.cluster.finish();
}
