//! The format version that the cluster uses: what a release adds is proposed only once every node supports it. The
//! directory's leader raises the format and the directory verifies that; it is never lowered.

use crate::error::StartError;
use crate::limits::FORMAT_CHECK_INTERVAL;
use crate::members::floor;
use crate::node::context::NodeContext;
use crate::replicas::identity::Identity;
use crate::transport::Reach;
use model::directory::members::MemberCommand;
use model::directory::view;
use model::{FORMAT, Feature, GroupId, Read, ReadError, Reply};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use storage::Store;

/// Rejects the start of a release that cannot read what the other nodes have written, according to the local directory.
/// Blocks.
pub fn check_supported(store: &Store) -> Result<(), StartError> {
    let active = read_directory(store, view::active_format)?.unwrap_or(FORMAT);
    if active > FORMAT { Err(StartError::Outdated { active, spoken: FORMAT }) } else { Ok(()) }
}

/// The releases that this node may talk to, according to the local directory. Blocks.
pub fn reach(store: &Store, identity: &Identity) -> Result<Reach, StartError> {
    Ok(read_directory(store, |rows| floor::reach(rows, identity))?.unwrap_or(Reach::PreviousRelease))
}

/// `None` on a node that has no directory yet.
fn read_directory<T>(
    store: &Store,
    read: impl FnOnce(&dyn Read) -> Result<T, ReadError>,
) -> Result<Option<T>, StartError> {
    if !store.groups().contains(&GroupId::DIRECTORY) {
        return Ok(None);
    }
    let broken = |reason: String| StartError::Group { group: GroupId::DIRECTORY, reason };
    let rows = store.state(GroupId::DIRECTORY).and_then(|state| state.read());
    let rows = rows.map_err(|error| broken(error.to_string()))?;
    read(&rows).map(Some).map_err(|error| broken(error.to_string()))
}

/// Never returns.
pub async fn run(context: Arc<NodeContext>) {
    let mut watch = context.directory.watch();
    loop {
        if let Some(rows) = context.directory.rows().await {
            if rows.active_format > FORMAT {
                let (active, spoken) = (rows.active_format, FORMAT);
                tracing::error!("{}", StartError::Outdated { active, spoken });
            }
            context.peer_client.names_transfers.store(Feature::NamedTransfers.is_in(rows.active_format), Relaxed);

            let common = rows.members().map(|(_, row)| row.facts.format).min().unwrap_or(rows.active_format);
            if common > rows.active_format && context.leads(GroupId::DIRECTORY) {
                raise(&context, common).await;
            }
        }
        watch.changed(FORMAT_CHECK_INTERVAL).await;
    }
}

async fn raise(context: &NodeContext, format: u32) {
    match context.change_members(MemberCommand::Activate { format }).await {
        Ok(Reply::Done) => tracing::info!(format, "format version raised: every node supports it"),
        other => tracing::info!(format, ?other, "format version not raised, will retry"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Cluster;
    use crate::StartOptions;
    use crate::members::{Join, join};
    use crate::raft::waiting_entries;
    use crate::testing::open_store;
    use model::directory::DirectoryCommand;
    use model::directory::row::NodeFacts;
    use model::directory::send_as::FromCheck;
    use model::{Command, OperationId};

    async fn propose(cluster: &Cluster, number: u8, command: MemberCommand) -> Reply {
        let command = Command::Directory(DirectoryCommand::Members(command));
        cluster.propose(GroupId::DIRECTORY, OperationId::new(1, [number; 10]), command).await.unwrap()
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_new_cluster_starts_at_the_current_format() {
        let data = tempfile::tempdir().unwrap();
        let cluster = Cluster::start(StartOptions::alone(open_store(data.path()), "one")).await.unwrap();
        assert_eq!(cluster.active_format_stale(), FORMAT);
        let rows = cluster.read_stale(GroupId::DIRECTORY).unwrap();
        assert_eq!(FromCheck::read(&rows).unwrap(), FromCheck::Enforce);
        cluster.shutdown().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_node_on_data_below_the_floor_avoids_old_releases_and_starts_at_the_current_format() {
        let data = tempfile::tempdir().unwrap();
        let store = open_store(data.path());
        let meets_old_releases =
            || reach(&store, &Identity::first(1)).unwrap().protocols().iter().any(|name| name == b"mailnode/1");
        assert!(meets_old_releases(), "a joiner has no directory");

        for (format, is_at_floor) in [(model::FLOOR - 1, false), (FORMAT, true)] {
            let cluster = Cluster::start(StartOptions { format, ..StartOptions::alone(store.clone(), "one") }).await;
            let cluster = cluster.unwrap();
            assert_eq!(read_directory(&store, view::active_format).unwrap(), Some(format));
            cluster.shutdown().await;
            assert_eq!(meets_old_releases(), is_at_floor);
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn an_older_release_is_not_admitted() {
        let (data, blank) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let cluster = Cluster::start(StartOptions::alone(open_store(data.path()), "one")).await.unwrap();
        let token = cluster.create_token(std::time::Duration::from_secs(3600)).await.unwrap();
        let invited = Join { address: cluster.cluster_address().to_string(), token };
        let store = open_store(blank.path());
        let address = "127.0.0.1:9".to_string();
        let facts = NodeFacts { name: "two".into(), address, format: FORMAT - 1, ..NodeFacts::default() };
        let waiting: crate::Waiting = std::sync::Arc::new(drop);
        let refused = join(&store, &invited, facts.clone(), None, &waiting).await.err().unwrap().to_string();
        assert!(refused.contains("too old for the cluster"), "{refused}");
        let admitted = join(&store, &invited, NodeFacts { format: FORMAT, ..facts }, None, &waiting).await;
        assert!(admitted.is_ok(), "the token is still good");
        cluster.shutdown().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn the_leader_raises_the_format_and_an_older_release_does_not_start_then() {
        let data = tempfile::tempdir().unwrap();
        let cluster = Cluster::start(StartOptions::alone(open_store(data.path()), "one")).await.unwrap();
        check_supported(cluster.store()).unwrap();
        let facts = NodeFacts { format: FORMAT + 1, ..cluster.context().facts.clone() };
        let announce = MemberCommand::Announce { node: cluster.node(), facts };
        assert_eq!(propose(&cluster, 1, announce).await, Reply::Done);
        let mut watch = cluster.context().directory.watch();
        while cluster.context().directory.rows().await.unwrap().active_format <= FORMAT {
            watch.changed(FORMAT_CHECK_INTERVAL).await;
        }
        let store = cluster.store().clone();
        cluster.shutdown().await;
        // The rejection must not require reading what the later release wrote.
        waiting_entries(&store.log(GroupId::DIRECTORY).unwrap(), 1).await;
        drop(cluster);
        let refused = Cluster::start(StartOptions::alone(store.clone(), "one")).await.err().unwrap();
        assert!(matches!(refused, StartError::Outdated { .. }), "{refused}");
        crate::runtime::blocking(move || store.close().unwrap()).await.unwrap();
    }
}
