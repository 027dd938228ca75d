//! Keeps the full-text index of this node: a thread of low priority follows the accounts that `duties` names, and
//! `mail` asks what it has found. Derived data: when the index is missing, searches read messages (I13).

mod account;
mod burst;
pub mod documents;
mod duties;
mod feeder;
mod news;
mod watch;

use crate::context::Services;
use cluster::Cluster;
use duties::Duties;
use feeder::Feeder;
use mail_core::optional::Step;
use mail_core::runner::{JobHandle, Scope};
use mail_mailbox::{FullText, Matches};
use model::AccountId;
use model::mailbox::email::EmailId;
use news::News;
use parking_lot::{Mutex, RwLock};
use search::{Condition, Question, Reader};
use std::collections::HashMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;
use tokio::runtime::Handle;
use tokio::sync::oneshot;

/// What an index has the words of. Each has its own thread.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Content {
    #[default]
    Messages,
    Documents,
}

impl Content {
    /// In the data directory. It may be deleted while the node is stopped.
    fn folder(self) -> &'static str {
        match self {
            Content::Messages => "search",
            Content::Documents => "search-documents",
        }
    }

    fn job(self) -> &'static str {
        match self {
            Content::Messages => "search-index",
            Content::Documents => "search-documents",
        }
    }
}

/// The full-text index of this node. Clones share it.
#[derive(Clone, Default)]
pub struct SearchIndex {
    messages: Arc<Shared>,
    /// `None` if it is switched off.
    documents: Option<Arc<Shared>>,
}

/// What the indexing thread and those who search share.
#[derive(Default)]
struct Shared {
    content: Content,
    reader: RwLock<Option<Reader>>,
    news: News,
    duties: Mutex<Duties>,
    backlog: Mutex<Backlog>,
    /// Of documents: how many messages of each account are known to wait.
    waiting: Mutex<HashMap<AccountId, u64>>,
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
    /// Starts indexing, which ends with `services.stop`. An index that is switched off is deleted.
    ///
    /// # Errors
    /// When there is no thread for it.
    pub fn start(services: &Services) -> io::Result<SearchIndex> {
        let config = &services.config;
        let start = |content: Content, is_on: bool| {
            if !is_on {
                // It would keep the text of mail that is deleted meanwhile.
                let folder = config.data.join(content.folder());
                services.runner.tasks.spawn_blocking(move || delete(&folder));
            }
            is_on.then(|| Shared::start(services, content)).transpose()
        };
        let documents = start(Content::Documents, config.search_index && config.search_documents)?;
        Ok(SearchIndex { messages: start(Content::Messages, config.search_index)?.unwrap_or_default(), documents })
    }

    /// The messages that are still to be indexed.
    pub fn backlog(&self) -> Backlog {
        *self.messages.backlog.lock()
    }

    /// At least so many messages are still to be examined for documents.
    pub fn backlog_of_documents(&self) -> u64 {
        self.documents.as_ref().map_or(0, |documents| documents.waiting.lock().values().sum())
    }
}

impl FullText for SearchIndex {
    fn find(&self, account: AccountId, question: &Question) -> Option<Matches> {
        self.messages.find(account, question)
    }

    fn documents(&self) -> Option<&dyn FullText> {
        self.documents.as_deref().map(|documents| documents as &dyn FullText)
    }
}

impl Shared {
    /// Starts the thread of one index.
    fn start(services: &Services, content: Content) -> io::Result<Arc<Shared>> {
        let index = Arc::new(Shared { content, ..Shared::default() });
        let (shared, cluster) = (index.clone(), services.cluster.clone());
        let folder = services.config.data.join(content.folder());
        let job = services.runner.register(content.job(), Scope::Node);
        let (ended, end) = oneshot::channel();
        // Bodies that are not here are fetched by the runtime.
        let runtime = Handle::current();
        std::thread::Builder::new().name(content.job().to_owned()).spawn(move || {
            let _runtime = runtime.enter();
            run(&shared, &cluster, folder, &job);
            let _ = ended.send(());
        })?;
        let watched = (services.cluster.clone(), index.clone());
        services.runner.serve(content.job(), Scope::Node, watched, watch::run);
        let (shared, stop) = (index.clone(), services.stop.clone());
        services.runner.tasks.spawn(async move {
            stop.cancelled().await;
            shared.news.end();
            let _ = end.await;
        });
        Ok(index)
    }
}

impl FullText for Shared {
    fn find(&self, account: AccountId, question: &Question) -> Option<Matches> {
        self.duties.lock().record_search(account, Instant::now());
        let reader = self.reader.read().clone();
        match reader.map_or(Ok(None), |reader| reader.find(account, question)) {
            Ok(None) => {
                self.news.search(account);
                None
            }
            Ok(Some(found)) => {
                if self.content == Content::Documents && found.progress.covered < found.progress.state {
                    self.news.search(account);
                }
                Some(Matches { covered: found.progress.covered, emails: found.emails, unread: found.unread })
            }
            Err(error) => {
                tracing::warn!(%error, "full-text index unavailable, scanning messages instead");
                self.news.report_damage();
                None
            }
        }
    }

    /// Damage is reported by the search that has found these Emails.
    fn parts(&self, account: AccountId, condition: &Condition, emails: &[EmailId]) -> Vec<(EmailId, u32)> {
        let reader = self.reader.read().clone();
        reader.and_then(|reader| reader.parts(account, condition, emails).ok()).unwrap_or_default()
    }
}

fn delete(folder: &Path) {
    if let Err(error) = std::fs::remove_dir_all(folder)
        && error.kind() != io::ErrorKind::NotFound
    {
        tracing::warn!(%error, "failed to delete the full-text index");
    }
}

/// Indexes until the node stops, beginning again at the last commit after an error.
fn run(shared: &Arc<Shared>, cluster: &Cluster, folder: PathBuf, job: &JobHandle) {
    // Threads that the index starts inherit it: mail that arrives goes first.
    if let Err(error) = rustix::process::nice(crate::limits::INDEXING_NICENESS) {
        tracing::debug!(%error, "the indexing thread keeps its priority");
    }
    while !shared.news.is_over() {
        let follow = || Feeder::open(&folder, cluster.clone(), shared.clone(), job.clone())?.run();
        let followed = Step::Index.run("none", follow).unwrap_or_else(|| Err(io::Error::other("panic").into()));
        *shared.reader.write() = None;
        let Err(error) = followed else { return };
        if error.is_damage() {
            tracing::warn!(%error, "full-text index is corrupt, rebuilding");
            delete(&folder);
        } else {
            tracing::warn!(%error, "full-text indexing paused, will retry");
        }
        job.report(Err(error.into()));
        shared.news.rest(crate::limits::INDEXING_RETRY_WAIT);
    }
}
