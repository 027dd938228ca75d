//! The selected mailbox of a session: what the machine knows of it, and news of it.

use super::MailboxSession;
use mail_mailbox::Listener;
use model::{FolderId, ModSeq};
use std::sync::Arc;

/// See the module.
pub(super) struct Selected {
    /// As the machine knows it.
    pub shown: FolderId,
    /// A salvage can change it while the folder is selected.
    pub uidvalidity: u32,
    /// The keyword table that the machine knows.
    pub keywords: Arc<Vec<String>>,
    /// Its HIGHESTMODSEQ behind the session's last STORE.
    pub stored: Option<ModSeq>,
    pub folder: Listener,
    /// News of what the user has read, when it is a mailbox of another.
    pub seen: Option<Listener>,
}

impl Selected {
    /// Waits for news. Cancel-safe.
    pub async fn news(&mut self) {
        let seen = async {
            match &mut self.seen {
                Some(seen) => seen.news().await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            () = self.folder.news() => {}
            () = seen => {}
        }
    }

    /// Whether there were news since this or [`Self::news`] was last asked.
    pub fn take_news(&mut self) -> bool {
        let seen = self.seen.as_mut().is_some_and(Listener::take_news);
        self.folder.take_news() || seen
    }
}

impl MailboxSession {
    pub(super) fn keywords_known(&self, folder: FolderId) -> Arc<Vec<String>> {
        let shown = self.shown(folder);
        let selected = self.selected.as_ref().filter(|selected| selected.shown == shown);
        selected.map(|selected| selected.keywords.clone()).unwrap_or_default()
    }

    pub(super) fn uidvalidity_known(&self, folder: FolderId) -> Option<u32> {
        let shown = self.shown(folder);
        self.selected.as_ref().filter(|selected| selected.shown == shown).map(|selected| selected.uidvalidity)
    }

    pub(super) fn note_keywords(&mut self, folder: FolderId, keywords: Option<&Arc<Vec<String>>>) {
        let shown = self.shown(folder);
        if let (Some(selected), Some(keywords)) = (&mut self.selected, keywords)
            && selected.shown == shown
        {
            selected.keywords = keywords.clone();
        }
    }
}
