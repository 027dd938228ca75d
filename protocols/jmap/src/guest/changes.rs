//! What changed for a guest, read from the change logs of the readable folders alone. There are no intermediate states:
//! more changes than the client accepts cannot be calculated (RFC 8620 section 5.2).

use super::{Guest, GuestState};
use crate::email::facts;
use crate::error::MethodError;
use crate::store::Store;
use crate::thread;
use model::mailbox::changes::{Changes, Since};
use model::mailbox::email::{self, EmailId, Vanished};
use model::mailbox::thread::ThreadId;
use model::mailbox::{lookup, view};
use model::txn::{first_in, prefix_end};
use model::{AccountId, FolderId, ModSeq, Read, ReadError, UidSet, codec, key};
use std::collections::{BTreeMap, BTreeSet};

/// Changed Emails; with their thread if they were destroyed.
type Touched = BTreeMap<EmailId, Option<ThreadId>>;

impl Guest {
    /// Parses a client's state; `None` when changes since then cannot be calculated.
    pub(crate) fn since(&self, text: &str) -> Option<Since> {
        let known = GuestState::parse(text)?;
        (known.scope == self.state.scope && known.modseq <= self.state.modseq).then(|| Since::state(known.modseq))
    }

    fn no_changes<I>(&self) -> Changes<I> {
        let now = Since::state(self.state.modseq);
        Changes { created: Vec::new(), updated: Vec::new(), destroyed: Vec::new(), now, has_more: false }
    }

    fn touched(
        &self,
        from: &dyn Read,
        owner: AccountId,
        since: ModSeq,
        most: usize,
    ) -> Result<Option<Touched>, ReadError> {
        let mut touched = Touched::new();
        let floor = lookup::index(from, owner)?.map_or(ModSeq::MAX, |index| index.floor);
        for (folder, (row, seen)) in &self.readable {
            if row.highest_modseq.max(seen.modseq()) <= since {
                continue;
            }
            let log = |table| {
                let prefix = key::in_folder(table, owner, *folder);
                let start = [prefix.as_slice(), &since.saturating_add(1).to_be_bytes()].concat();
                first_in(from, start.as_slice()..prefix_end(&prefix).as_slice(), most + 1)
            };
            let (changed, expunged) = (log(b'C')?, log(b'X')?);
            let changed = changed.iter().filter_map(|(key, _)| key::trailing_uid(key)).map(|uid| (uid, uid));
            let uids = UidSet::from_ranges(changed.chain(seen.changed_since(since).ranges().iter().copied()));
            if since < floor.max(row.vanished_floor) || uids.len() > most as u64 || expunged.len() > most {
                return Ok(None);
            }
            view::messages_of(from, owner, *folder, &uids, &mut |_, message| {
                touched.entry(EmailId::of(&message.hash)).or_default();
                Ok(())
            })?;
            for (_, value) in expunged.iter().filter(|(_, value)| !value.is_empty()) {
                let Vanished { email, destroyed } = codec::decode(value)?;
                let thread = touched.entry(email).or_default();
                *thread = destroyed.or(*thread);
            }
            if touched.len() > most {
                return Ok(None);
            }
        }
        Ok(Some(touched))
    }

    /// An Email that has left the readable folders counts as destroyed.
    pub(crate) fn changed_emails(
        &self,
        from: &dyn Read,
        owner: AccountId,
        since: &Since,
        most: usize,
    ) -> Result<Option<Changes<EmailId>>, ReadError> {
        let Some(touched) = self.touched(from, owner, since.state, most)? else { return Ok(None) };
        let mut changes = self.no_changes();
        for id in touched.into_keys() {
            match facts::read(from, owner, Some(self), id)? {
                Some((email, _)) if email.created > since.state => changes.created.push(id),
                Some(_) => changes.updated.push(id),
                None => changes.destroyed.push(id),
            }
        }
        Ok(Some(changes))
    }

    pub(crate) fn changed_threads(
        &self,
        store: &dyn Store,
        since: &Since,
        most: usize,
    ) -> Result<Option<Changes<ThreadId>>, MethodError> {
        let (from, owner) = (store.rows(), store.account());
        let Some(touched) = self.touched(from, owner, since.state, most)? else { return Ok(None) };
        let (mut threads, mut changes) = (BTreeSet::new(), self.no_changes());
        for (id, left) in touched {
            let current = email::read(from, owner, id)?.map(|row| row.thread(id));
            threads.extend(left.into_iter().chain(current));
            // An Email that was destroyed in a hidden folder has left no trace of its thread here.
            if left.or(current).is_none() || threads.len() > most {
                return Ok(None);
            }
        }
        for id in threads {
            match thread::members(store, id)? {
                Some(_) if id.since > since.state => changes.created.push(id),
                Some(_) => changes.updated.push(id),
                None => changes.destroyed.push(id),
            }
        }
        Ok(Some(changes))
    }

    /// Within one scope only counts change. An Email may be in several folders, so any of them may be affected.
    pub(crate) fn changed_mailboxes(&self, since: &Since, most: usize) -> Option<Changes<FolderId>> {
        let updated: Vec<_> = self.readable.keys().copied().filter(|_| since.state < self.state.modseq).collect();
        (updated.len() <= most).then(|| Changes { updated, ..self.no_changes() })
    }
}
