//! The lists of Emails that were asked for lately, within a bound of memory. Each follows the changes of its account when it is
//! next asked for; one that was let go is read anew (I13).

use crate::limits::EMAIL_INDEX_BYTES_MAX;
use model::mailbox::lookup;
use model::{AccountId, Read, ReadError};
use parking_lot::Mutex;
use protocols_jmap::EmailIndex;
use protocols_jmap::guest::Guest;
use std::collections::HashMap;
use std::sync::Arc;

/// See the module. Clones share them.
#[derive(Clone, Default)]
pub struct EmailIndexes {
    kept: Arc<Mutex<Kept>>,
}

/// An account; with user and scope for what a guest sees of it.
type Key = (AccountId, Option<(AccountId, u64)>);

#[derive(Default)]
struct Kept {
    by_account: HashMap<Key, (Arc<EmailIndex>, u64)>,
    bytes: usize,
    /// Counts questions: the account with the lowest number was asked for longest ago.
    now: u64,
}

impl EmailIndexes {
    /// The Emails of an account in the state of these rows. Blocks.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn get(
        &self,
        from: &dyn Read,
        account: AccountId,
        guest: Option<&Guest>,
    ) -> Result<Arc<EmailIndex>, ReadError> {
        let state = lookup::index(from, account)?.map_or(0, |index| index.emails);
        let state = guest.map_or(state, |guest| guest.state.modseq);
        let key = (account, guest.map(|guest| (guest.user, guest.state.scope)));
        let known = self.kept.lock().find(key);
        let followed = match known {
            Some(index) if index.state == state => return Ok(index),
            // Another request may have read later rows.
            Some(index) if index.state < state => index.follow(from, account, guest)?,
            _ => None,
        };
        let index = Arc::new(followed.map_or_else(|| EmailIndex::read(from, account, guest), Ok)?);
        self.kept.lock().keep(key, &index);
        Ok(index)
    }
}

impl Kept {
    fn find(&mut self, account: Key) -> Option<Arc<EmailIndex>> {
        self.now += 1;
        let (index, asked) = self.by_account.get_mut(&account)?;
        *asked = self.now;
        Some(index.clone())
    }

    fn keep(&mut self, account: Key, index: &Arc<EmailIndex>) {
        if self.by_account.get(&account).is_some_and(|(kept, _)| kept.state > index.state) {
            return;
        }
        self.bytes += index.bytes();
        self.now += 1;
        if let Some((old, _)) = self.by_account.insert(account, (index.clone(), self.now)) {
            self.bytes = self.bytes.saturating_sub(old.bytes());
        }
        while self.bytes > EMAIL_INDEX_BYTES_MAX && self.by_account.len() > 1 {
            let oldest = self.by_account.iter().min_by_key(|(_, (_, asked))| *asked).map(|(account, _)| *account);
            let gone = oldest.and_then(|oldest| self.by_account.remove(&oldest));
            self.bytes = self.bytes.saturating_sub(gone.map_or(0, |(index, _)| index.bytes()));
        }
    }
}
