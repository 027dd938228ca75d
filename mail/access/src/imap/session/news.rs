//! Notifies a session of changes in its selected folder and in the account that it watches.

use super::MailboxSession;
use futures::future::BoxFuture;

/// What a session hears of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct News {
    /// Of the selected folder, or it may have some.
    pub folder: bool,
    /// Of the account that it watches.
    pub account: bool,
}

impl MailboxSession {
    /// Waits for news of the selected folder and of the account if it is watched, or until a lost quorum is back, which
    /// may bring some; for ever when there is nothing to hear of. Cancel-safe.
    pub fn news(&mut self) -> BoxFuture<'_, News> {
        Box::pin(async move {
            let (hears_folder, hears_account) = (self.selected.is_some(), self.watch.is_some());
            let owner = self.owner.as_ref().filter(|_| self.behind.awaits_quorum() && (hears_folder || hears_account));
            let is_back = async {
                match owner {
                    // Boxed: it is rare, and every idle session would hold room for it.
                    Some(owner) => Box::pin(self.mailboxes.proposer.cluster.quorum_back(owner.shard)).await,
                    None => std::future::pending().await,
                }
            };
            let of_folder = async {
                match &mut self.selected {
                    Some(selected) => selected.news().await,
                    None => std::future::pending().await,
                }
            };
            let of_account = async {
                match &mut self.watch {
                    Some(watch) => watch.news().await,
                    None => std::future::pending().await,
                }
            };
            tokio::select! {
                biased;
                () = of_folder => News { folder: true, account: false },
                () = of_account => News { folder: false, account: true },
                () = is_back => {
                    self.behind.quorum_is_back();
                    News { folder: hears_folder, account: hears_account }
                }
            }
        })
    }

    /// What there was to hear of, as [`Self::news`] has it, since this was last asked.
    pub fn take_news(&mut self) -> News {
        let is_back = self.behind.awaits_quorum() && !self.has_lost_quorum();
        if is_back {
            self.behind.quorum_is_back();
        }
        News {
            folder: self.selected.as_mut().is_some_and(|selected| selected.take_news() || is_back),
            account: self.watch.as_mut().is_some_and(|watch| watch.take_news() || is_back),
        }
    }
}
