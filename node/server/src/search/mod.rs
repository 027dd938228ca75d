//! Keeps the full-text index of this node: a thread of low priority follows the accounts whose shards have a replica here, and
//! `mail` asks what it has found. Derived data: when the index is missing, searches read messages (I13).

mod account;
mod burst;
mod feeder;
mod news;
mod watch;

use crate::context::Services;
use cluster::Cluster;
use feeder::Feeder;
use mail::mailbox::{FullText, Matches};
use mail::optional::Step;
use model::AccountId;
use news::News;
use parking_lot::{Mutex, RwLock};
use search::{Question, Reader};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio::sync::oneshot;

/// The folder in the data directory. It may be deleted while the node is stopped.
const FOLDER: &str = "search";

/// The full-text index of this node. Clones share it.
#[derive(Clone, Default)]
pub struct SearchIndex {
    shared: Arc<Shared>,
}

/// What the indexing thread and those who search share.
#[derive(Default)]
struct Shared {
    reader: RwLock<Option<Reader>>,
    news: News,
    backlog: Mutex<Backlog>,
}

/// Messages to index since there were none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Backlog {
    /// Indexed so far.
    pub done: u64,
    /// All of them.
    pub total: u64,
}

impl SearchIndex {
    /// Starts indexing; it ends with `services.stop`.
    ///
    /// # Errors
    /// When there is no thread for it.
    pub fn start(services: &Services) -> io::Result<SearchIndex> {
        let index = SearchIndex::default();
        let (shared, cluster) = (index.shared.clone(), services.cluster.clone());
        let folder = services.config.data.join(FOLDER);
        let (ended, end) = oneshot::channel();
        // Bodies that are not here are fetched by the runtime.
        let runtime = Handle::current();
        std::thread::Builder::new().name("search-index".to_owned()).spawn(move || {
            let _runtime = runtime.enter();
            run(&shared, &cluster, folder);
            let _ = ended.send(());
        })?;
        let (shared, cluster, stop) = (index.shared.clone(), services.cluster.clone(), services.stop.clone());
        services.tasks.spawn(async move {
            stop.run_until_cancelled(watch::run(cluster, shared.clone())).await;
            shared.news.end();
            let _ = end.await;
        });
        Ok(index)
    }

    /// What is still to be indexed.
    pub fn backlog(&self) -> Backlog {
        *self.shared.backlog.lock()
    }
}

impl FullText for SearchIndex {
    fn find(&self, account: AccountId, question: &Question) -> Option<Matches> {
        let reader = self.shared.reader.read().clone()?;
        match reader.find(account, question) {
            Ok(found) => {
                let found = found?;
                Some(Matches { covered: found.progress.covered, emails: found.emails, unread: found.unread })
            }
            Err(error) => {
                tracing::warn!(%error, "full-text index unavailable, scanning messages instead");
                self.shared.news.report_damage();
                None
            }
        }
    }
}

/// Indexes until the node stops, beginning again at the last commit after an error.
fn run(shared: &Arc<Shared>, cluster: &Cluster, folder: PathBuf) {
    // Threads that the index starts inherit it: mail that arrives goes first.
    if let Err(error) = rustix::process::nice(crate::limits::INDEXING_NICENESS) {
        tracing::debug!(%error, "the indexing thread keeps its priority");
    }
    while !shared.news.is_over() {
        let follow = || Feeder::open(&folder, cluster.clone(), shared.clone()).and_then(Feeder::run);
        let followed = Step::Index.run("none", follow).unwrap_or_else(|| Err(io::Error::other("panic").into()));
        *shared.reader.write() = None;
        match followed {
            Ok(()) => return,
            Err(error) if error.is_damage() => {
                tracing::warn!(%error, "full-text index is corrupt, rebuilding");
                if let Err(error) = std::fs::remove_dir_all(&folder) {
                    tracing::warn!(%error, "failed to delete the full-text index, will retry");
                }
            }
            Err(error) => tracing::warn!(%error, "full-text indexing paused, will retry"),
        }
        shared.news.rest(crate::limits::INDEXING_RETRY_WAIT);
    }
}
