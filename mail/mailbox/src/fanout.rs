//! Who wants to hear of which folder. Sessions listen here, not in the mailbox actor: so an account that only idles
//! needs no actor, and a crash of one loses no listener.

use model::mailbox::journal::Kind;
use model::{AccountId, Change, FolderId};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::watch;

/// All listeners of a node. Clones share them.
#[derive(Clone, Default)]
pub struct Fanout {
    listened: Arc<Mutex<Listened>>,
}

/// Stands for everything in an account: no folder has this id.
const ALL: FolderId = FolderId(u64::MAX);
/// Stands for the list of its folders.
const NAMES: FolderId = FolderId(u64::MAX - 1);

/// Stands for objects of a type.
fn objects(kind: Kind) -> FolderId {
    FolderId(NAMES.0 - 1 - u64::from(kind.number()))
}

type Listened = HashMap<AccountId, HashMap<FolderId, watch::Sender<()>>>;

/// Hears of changes of one folder, for as long as it is held.
pub struct Listener {
    fanout: Fanout,
    account: AccountId,
    folder: FolderId,
    heard: Option<watch::Receiver<()>>,
}

impl Fanout {
    /// Hears of a folder from now on.
    pub fn listen(&self, account: AccountId, folder: FolderId) -> Listener {
        let mut listened = self.listened.lock();
        let sender = listened.entry(account).or_default().entry(folder).or_insert_with(|| watch::Sender::new(()));
        Listener { fanout: self.clone(), account, folder, heard: Some(sender.subscribe()) }
    }

    /// Hears of everything in an account from now on.
    pub fn listen_to_all(&self, account: AccountId) -> Listener {
        self.listen(account, ALL)
    }

    /// Hears of changes of an account's list of folders and subscriptions from now on.
    pub fn listen_to_names(&self, account: AccountId) -> Listener {
        self.listen(account, NAMES)
    }

    /// Hears of changes of an account's objects of one type from now on.
    pub fn listen_to_objects(&self, account: AccountId, kind: Kind) -> Listener {
        self.listen(account, objects(kind))
    }

    /// Tells the listeners what this change concerns. A change of the list of folders concerns all of the account:
    /// one of them may be gone.
    pub fn tell(&self, change: &Change) {
        let listened = self.listened.lock();
        match change {
            Change::Folder { account, folder, .. } => {
                let folders = listened.get(account).into_iter();
                folders.flat_map(|folders| [folders.get(folder), folders.get(&ALL)]).flatten().for_each(ring);
            }
            Change::FolderList(account) => listened.get(account).into_iter().flat_map(HashMap::values).for_each(ring),
            Change::Objects(account, kind) => {
                let Some(folders) = listened.get(account) else { return };
                // What others have read is no news to the owner.
                let all = (*kind < Kind::FIRST_SEEN).then_some(ALL);
                [Some(objects(*kind)), all].iter().flatten().filter_map(|key| folders.get(key)).for_each(ring);
            }
            Change::Queue(_) | Change::Directory => {}
        }
    }

    /// Tells everybody: changes may have been missed.
    pub fn tell_all(&self) {
        self.listened.lock().values().flat_map(HashMap::values).for_each(ring);
    }

    fn leave(&self, account: AccountId, folder: FolderId) {
        let mut listened = self.listened.lock();
        let Some(folders) = listened.get_mut(&account) else { return };
        if folders.get(&folder).is_some_and(|sender| sender.receiver_count() == 0) {
            folders.remove(&folder);
        }
        if folders.is_empty() {
            listened.remove(&account);
        }
    }
}

fn ring(sender: &watch::Sender<()>) {
    sender.send_replace(());
}

impl Listener {
    /// Waits for news since the last call of this or of [`Self::take_news`]. Cancel-safe.
    pub async fn news(&mut self) {
        match &mut self.heard {
            // The table holds the sender for as long as there is a listener.
            Some(heard) => drop(heard.changed().await),
            None => std::future::pending().await,
        }
    }

    /// Makes the next call of [`Self::news`] return at once.
    pub fn ring(&mut self) {
        self.heard.iter_mut().for_each(watch::Receiver::mark_changed);
    }

    /// Whether there were news since the last call of this or of [`Self::news`].
    pub fn take_news(&mut self) -> bool {
        self.heard.as_mut().is_some_and(|heard| {
            let news = heard.has_changed().unwrap_or(false);
            heard.mark_unchanged();
            news
        })
    }
}

impl Drop for Listener {
    fn drop(&mut self) {
        self.heard = None;
        self.fanout.leave(self.account, self.folder);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANN: AccountId = AccountId(1);

    fn change(folder: u64) -> Change {
        Change::Folder { account: ANN, folder: FolderId(folder), modseq: 2 }
    }

    #[test]
    fn listeners_hear_of_their_folder_only_and_once() {
        let fanout = Fanout::default();
        let (mut one, mut two) = (fanout.listen(ANN, FolderId(1)), fanout.listen(ANN, FolderId(2)));
        fanout.tell(&change(1));
        fanout.tell(&change(1));
        assert!(one.take_news() && !one.take_news());
        assert!(!two.take_news());
        fanout.tell(&Change::FolderList(ANN));
        assert!(one.take_news() && two.take_news());
    }

    #[test]
    fn who_listens_to_all_hears_of_every_folder_and_object() {
        let fanout = Fanout::default();
        let mut all = fanout.listen_to_all(ANN);
        for change in
            [change(1), Change::FolderList(ANN), Change::Objects(ANN, model::mailbox::journal::Kind::IDENTITY)]
        {
            assert!(!all.take_news());
            fanout.tell(&change);
            assert!(all.take_news(), "{change:?}");
        }
        let mut names = fanout.listen_to_names(ANN);
        fanout.tell(&change(1));
        assert!(all.take_news() && !names.take_news());
        fanout.tell(&Change::FolderList(ANN));
        assert!(all.take_news() && names.take_news());
        fanout.tell(&Change::Objects(AccountId(2), model::mailbox::journal::Kind::IDENTITY));
        assert!(!all.take_news());
        all.ring();
        assert!(all.take_news());
    }

    #[test]
    fn what_a_guest_has_read_wakes_the_guest_alone() {
        let fanout = Fanout::default();
        let (guest, other) = (Kind::FIRST_SEEN, model::mailbox::seen::kind(AccountId(1)));
        let (mut all, mut seen) = (fanout.listen_to_all(ANN), fanout.listen_to_objects(ANN, guest));
        fanout.tell(&Change::Objects(ANN, other));
        assert!(!all.take_news() && !seen.take_news());
        fanout.tell(&Change::Objects(ANN, guest));
        assert!(!all.take_news() && seen.take_news());
    }

    #[test]
    fn the_last_listener_leaves_nothing_behind() {
        let fanout = Fanout::default();
        let one = fanout.listen(ANN, FolderId(1));
        let mut other = fanout.listen(ANN, FolderId(1));
        drop(one);
        fanout.tell_all();
        assert!(other.take_news());
        drop(other);
        assert!(fanout.listened.lock().is_empty());
    }
}
