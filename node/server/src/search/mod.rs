//! Keeps the full-text index of this node: a thread of low priority follows the accounts that `duties` names, and
//! `mail` asks what it has found. Derived data: when the index is missing, searches read messages (I13).

mod account;
mod burst;
mod duties;
mod feeder;
mod news;
mod watch;

use crate::context::Services;
use cluster::Cluster;
use duties::Duties;
use feeder::Feeder;
use mail::mailbox::{FullText, Matches};
use mail::optional::Step;
use mail::runner::{JobHandle, Scope};
use model::AccountId;
use news::News;
use parking_lot::{Mutex, RwLock};
use search::{Question, Reader};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;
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
    duties: Mutex<Duties>,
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
        let job = services.runner.register("search-index", Scope::Node);
        let (ended, end) = oneshot::channel();
        // Bodies that are not here are fetched by the runtime.
        let runtime = Handle::current();
        std::thread::Builder::new().name("search-index".to_owned()).spawn(move || {
            let _runtime = runtime.enter();
            run(&shared, &cluster, folder, &job);
            let _ = ended.send(());
        })?;
        let watched = (services.cluster.clone(), index.shared.clone());
        services.runner.serve("search-index", Scope::Node, watched, watch::run);
        let (shared, stop) = (index.shared.clone(), services.stop.clone());
        services.runner.tasks.spawn(async move {
            stop.cancelled().await;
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
        self.shared.duties.lock().record_search(account, Instant::now());
        let reader = self.shared.reader.read().clone();
        match reader.map_or(Ok(None), |reader| reader.find(account, question)) {
            Ok(None) => {
                self.shared.news.search(account);
                None
            }
            Ok(Some(found)) => {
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
fn run(shared: &Arc<Shared>, cluster: &Cluster, folder: PathBuf, job: &JobHandle) {
    // Threads that the index starts inherit it: mail that arrives goes first.
    if let Err(error) = rustix::process::nice(crate::limits::INDEXING_NICENESS) {
        tracing::debug!(%error, "the indexing thread keeps its priority");
    }
    while !shared.news.is_over() {
        let follow = || Feeder::open(&folder, cluster.clone(), shared.clone())?.run(job);
        let followed = Step::Index.run("none", follow).unwrap_or_else(|| Err(io::Error::other("panic").into()));
        *shared.reader.write() = None;
        let Err(error) = followed else { return };
        if error.is_damage() {
            tracing::warn!(%error, "full-text index is corrupt, rebuilding");
            if let Err(error) = std::fs::remove_dir_all(&folder) {
                tracing::warn!(%error, "failed to delete the full-text index, will retry");
            }
        } else {
            tracing::warn!(%error, "full-text indexing paused, will retry");
        }
        job.report(Err(error.into()));
        shared.news.rest(crate::limits::INDEXING_RETRY_WAIT);
    }
}
