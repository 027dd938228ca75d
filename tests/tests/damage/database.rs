//! Damaged files of RocksDB.

use super::{USER, assert_has, cli, files, find, imap, invoice, metric, start};
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use tests::cluster::{Cluster, PATIENCE};

/// A cluster with one message, whose rows are in table files.
fn with_tables(nodes: usize) -> Cluster {
    let cluster = start(nodes, &[]);
    cluster.imap(0, USER).unwrap().append("INBOX", "", invoice(1, 1).as_bytes()).unwrap();
    cli(&cluster, 0, &["verify"], 0);
    cluster
}

/// Damages the first block of the largest table, which is of the log, and lets the node find that.
fn damage_a_table(cluster: &Cluster, node: usize) {
    let tables = files(&cluster.data(node).join("rows")).into_iter();
    let tables = tables.filter(|path| path.extension().is_some_and(|extension| extension == "sst"));
    let table = tables.max_by_key(|path| fs::metadata(path).unwrap().len()).unwrap();
    File::options().write(true).open(table).unwrap().write_all_at(b"damage", 20).unwrap();
    assert!(!cluster.cli(0, &["verify"]).status.success());
}

fn damage_the_manifest(cluster: &mut Cluster, node: usize) -> String {
    cluster.kill(node);
    fs::write(cluster.data(node).join("rows/CURRENT"), "damage").unwrap();
    cluster.spawn(node, &[]);
    cluster.failed_start(node)
}

/// Starts the first node, and shows that its new replicas count by stopping another.
fn assert_rebuilt(mut cluster: Cluster) {
    cluster.restart(0);
    cluster.wait_whole();
    for directory in ["mail", "set-aside/rebuild-1/mail"] {
        cluster.wait_for(directory, PATIENCE, || find(&cluster, 0, directory, &invoice(1, 1)));
    }
    assert!(cluster.node(0).admin_password().is_none(), "it took this for the first start of a cluster");
    cli(&cluster, 0, &["verify"], 0);
    assert_has(&cli(&cluster, 0, &["status"], 0), "rebuild-1 holds the data from before a rebuild");
    cluster.kill(1);
    cluster
        .wait_until("mail is accepted", PATIENCE, || cluster.deliver(0, USER, "after").is_ok_and(|it| it.code == 250));
    assert_has(&imap(&cluster, 0, "FETCH 1 BODY.PEEK[]"), "1000 EUR");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_node_with_a_damaged_table_rebuilds_itself_once_its_peers_are_a_majority() {
    let mut cluster = with_tables(3);
    cluster.kill(2);
    damage_a_table(&cluster, 0);
    cluster.wait_until("it keeps its data", PATIENCE, || cluster.log(0).contains("has no sound majority"));
    cluster.restart(2);
    let (code, log) = cluster.ended(0);
    assert_eq!(code, Some(5));
    assert!(log.contains("rebuilds itself"), "{log}");
    assert_rebuilt(cluster);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_database_that_does_not_open_is_rebuilt_by_the_command_in_the_error() {
    let mut cluster = with_tables(3);
    assert_has(&cli(&cluster, 0, &["cluster", "rebuild", "--yes"], 5), "stop it first");
    assert_has(&damage_the_manifest(&mut cluster, 0), "mailnode cluster rebuild");
    assert_has(&cli(&cluster, 0, &["cluster", "rebuild"], 1), "nothing was changed");
    cli(&cluster, 0, &["cluster", "rebuild", "--yes"], 0);
    assert_rebuilt(cluster);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_single_node_keeps_its_damaged_database_and_points_to_the_backup() {
    let mut cluster = with_tables(1);
    damage_a_table(&cluster, 0);
    assert_eq!(metric(&cluster, 0, "mailnode_database_damaged"), 1.0);
    cluster.wait_until("the log names the remedy", PATIENCE, || cluster.log(0).contains("mailnode restore"));
    assert_has(&damage_the_manifest(&mut cluster, 0), "mailnode restore");
    assert_has(&cli(&cluster, 0, &["cluster", "rebuild", "--yes"], 1), "mailnode restore");
    assert!(find(&cluster, 0, "bodies", &invoice(1, 1)).is_some());
}

#[test]
fn a_node_does_not_start_with_less_than_it_acknowledged() {
    let mut cluster = start(1, &[]);
    cluster.imap(0, USER).unwrap().append("INBOX", "", invoice(2, 1_500).as_bytes()).unwrap();
    cluster.kill(0);
    let rows = cluster.data(0).join("rows");
    let log = files(&rows).into_iter().filter(|path| path.extension().is_some_and(|it| it == "log")).max().unwrap();
    let content = fs::read(&log).unwrap();
    let at = content.windows(8).position(|bytes| bytes == b"item 000").unwrap();
    fs::write(log, &content[..at]).unwrap();
    cluster.spawn(0, &[]);
    assert_has(&cluster.failed_start(0), "write-ahead log has lost");
    fs::remove_file(rows.join("SYNCED")).unwrap();
    cli(&cluster, 0, &["cluster", "recover", "--yes"], 0);
    cluster.restart(0);
}
