//! Chooses the messages to learn from several folders. Reads only rows.
//!
//! The folders take turns, each with its newest message first. So every beginning of the selection has all kinds of
//! mail, and a pool that learns it backwards keeps all kinds while its oldest samples are evicted.

use super::newest;
use crate::limits::spam::learning::FOLDERS_PER_INBOX_TURN;
use model::mailbox::name::INBOX;
use model::mailbox::row::MessageRow;
use model::mailbox::view::FolderView;
use model::{AccountId, Flags, FolderId, Read, ReadError};

/// A message in a folder.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct Candidate {
    pub row: MessageRow,
    /// As in [`mail_mailbox::signals::state::State`].
    pub flags: Flags,
    pub folder: FolderId,
    pub is_in_inbox: bool,
}

impl Candidate {
    pub fn new(folder: &FolderView, (row, flags): (MessageRow, Flags)) -> Candidate {
        Candidate { row, flags, folder: folder.id, is_in_inbox: folder.row.name == INBOX }
    }

    /// Whether it entered its folder after it had arrived. Delivery and Sieve give both times the same value.
    pub fn was_moved(&self) -> bool {
        self.row.saved_at > self.row.internal_date
    }

    /// Whether its owner has read it, or filed it by hand.
    pub fn is_kept(&self) -> bool {
        self.flags.contains(Flags::SEEN) || (self.was_moved() && !self.is_in_inbox)
    }
}

/// At most `budget` messages, the most valuable first.
pub(super) fn select(
    from: &dyn Read,
    account: AccountId,
    folders: &[FolderView],
    budget: usize,
) -> Result<Vec<Candidate>, ReadError> {
    let inbox = folders.iter().position(|folder| folder.row.name == INBOX);
    let order = turns(folders.iter().map(|folder| folder.row.messages).collect(), inbox, budget);
    let mut lists = Vec::new();
    for (place, folder) in folders.iter().enumerate() {
        let share = order.iter().filter(|turn| **turn == place).count();
        let found = if share == 0 { Vec::new() } else { newest(from, account, folder, share, i64::MIN)? };
        lists.push(found.into_iter().map(move |message| Candidate::new(folder, message)));
    }
    Ok(order.into_iter().filter_map(|place| lists.get_mut(place)?.next()).collect())
}

/// For each message to take, the place of its folder in `sizes`.
fn turns(mut sizes: Vec<u64>, inbox: Option<usize>, budget: usize) -> Vec<usize> {
    let mut order = Vec::new();
    while order.len() < budget && sizes.iter().any(|left| *left > 0) {
        let others: Vec<_> = (0..sizes.len()).filter(|place| Some(*place) != inbox && sizes[*place] > 0).collect();
        let mut round = Vec::from_iter(inbox.filter(|_| others.is_empty()));
        for group in others.chunks(FOLDERS_PER_INBOX_TURN) {
            round.extend(inbox.iter().chain(group).copied());
        }
        for place in round {
            if sizes[place] > 0 {
                sizes[place] -= 1;
                order.push(place);
            }
        }
    }
    order.truncate(budget);
    order
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spam::learning::Folders;
    use mail_mailbox::sample::Sample;

    #[test]
    fn a_small_folder_is_at_the_front_whatever_the_size_of_the_others() {
        let mut mailbox = Sample::new();
        mailbox.append("INBOX", &["1", "22", "333", "4444", "55555"]);
        mailbox.append("Archive", &["666666", "7777777"]);
        mailbox.append("Trash", &["88888888"]);
        let folders = Folders::read(mailbox.rows(), mailbox.account).unwrap().good;
        let sizes = |budget| {
            let selected = select(mailbox.rows(), mailbox.account, &folders, budget).unwrap();
            Vec::from_iter(selected.iter().map(|candidate| candidate.row.size))
        };
        assert_eq!((sizes(0), sizes(3), sizes(99)), (vec![], vec![5, 7, 4], vec![5, 7, 4, 6, 3, 2, 1]));
    }

    #[test]
    fn many_folders_do_not_crowd_out_the_inbox() {
        let order = turns(vec![1_000; 301], Some(7), 400);
        assert_eq!((order.len(), order.iter().filter(|place| **place == 7).count()), (400, 100));
    }

    #[test]
    fn unread_mail_is_kept_only_if_it_was_moved_out_of_the_inbox() {
        let mut mailbox = Sample::new();
        mailbox.append("Archive", &["1"]);
        let folders = Folders::read(mailbox.rows(), mailbox.account).unwrap().good;
        let mut candidate = select(mailbox.rows(), mailbox.account, &folders, 1).unwrap().remove(0);
        candidate.flags = Flags::NONE;
        for (delay, is_in_inbox, expected) in [(0, false, false), (1, false, true), (1, true, false)] {
            (candidate.row.saved_at, candidate.is_in_inbox) = (candidate.row.internal_date + delay, is_in_inbox);
            assert_eq!(candidate.is_kept(), expected, "{candidate:?}");
        }
    }
}
