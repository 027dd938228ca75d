//! REPLACE (RFC 8508): what follows the APPEND in it. The old message is removed once the new one is stored; whatever fails, one of them is left.

use super::append::Next;
use super::step::{Finish, News};
use crate::core::Core;
use crate::parser::append::Replaced;
use crate::parser::command::Addressing;
use crate::store::{FlagNames, Flags, FolderId, Reply, Request, Rights, StoreError, StoreMode, Uid, UidSet};

/// A message about to be replaced.
pub(crate) struct Replacing {
    folder: FolderId,
    uid: Uid,
    /// It has `\Deleted`.
    is_marked: bool,
}

impl Replacing {
    /// Finds the message, or says why it cannot be replaced.
    pub fn new(core: &Core, replaced: Replaced) -> Result<Replacing, Finish> {
        let Some(snapshot) = &core.selected else { return Err(Finish::bad("No mailbox selected")) };
        if core.features.uid_only && replaced.addressing == Addressing::Sequence {
            return Err(Finish::uid_required());
        }
        if snapshot.is_read_only() {
            return Err(Finish::no("[READ-ONLY]", "Mailbox is read-only"));
        }
        if !snapshot.rights.contains(Rights::DELETE_MESSAGES | Rights::EXPUNGE) {
            return Err(Finish::refused(StoreError::NotPermitted));
        }
        let message = match replaced.addressing {
            Addressing::Sequence => snapshot.messages().get(replaced.number as usize - 1),
            Addressing::Uid => snapshot.position(replaced.number).and_then(|at| snapshot.messages().get(at)),
        };
        match message {
            Some(state) => Ok(Replacing { folder: snapshot.folder, uid: state.uid, is_marked: false }),
            None if replaced.addressing == Addressing::Sequence => Err(Finish::bad("Invalid message number")),
            None => Err(Finish::refused(StoreError::Gone)),
        }
    }

    pub fn message(&self) -> (FolderId, Uid) {
        (self.folder, self.uid)
    }

    /// The new message is stored.
    pub fn begin(&self) -> Request {
        Request::Store {
            folder: self.folder,
            uids: UidSet::range(self.uid, self.uid),
            action: StoreMode::Add,
            flags: FlagNames { system: Flags::DELETED, keywords: Vec::new() },
            unchanged_since: None,
        }
    }

    /// The store has answered. The client hears of the removal as news of the mailbox.
    pub fn reply(&mut self, reply: Result<Reply, StoreError>) -> Next {
        match reply {
            Ok(_) if !std::mem::replace(&mut self.is_marked, true) => {
                Next::Call(Request::Expunge { folder: self.folder, uids: UidSet::range(self.uid, self.uid) })
            }
            Ok(_) => Next::Finish(Finish::ok("REPLACE completed").news(News::AskWithModSeq)),
            Err(error) => Next::Finish(Finish::refused(error.after_a_change())),
        }
    }
}
