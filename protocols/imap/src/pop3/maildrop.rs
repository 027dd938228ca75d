//! The maildrop of a session: its messages as they were at login, and what the client has marked. Eight bytes for each message and
//! two bits, and the ids of imported ones.

use model::{Uid, UidSet};
use std::collections::BTreeMap;
use std::sync::Arc;

/// One message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Message {
    /// Its UID.
    pub uid: Uid,
    /// Its octets.
    pub size_bytes: u32,
}

/// See the module.
#[derive(Debug, Clone, Default)]
pub struct Maildrop {
    uidvalidity: u32,
    messages: Arc<Vec<Message>>,
    /// Unique ids that messages had on another server.
    kept_ids: Arc<BTreeMap<Uid, String>>,
    deleted: Marks,
    retrieved: Marks,
    /// Messages that are not deleted, and their octets.
    count: usize,
    bytes: u64,
}

impl Maildrop {
    /// The messages of the inbox, by UID ascending: message 1 is the first.
    pub fn new(uidvalidity: u32, messages: Arc<Vec<Message>>) -> Maildrop {
        let bytes = messages.iter().map(|message| u64::from(message.size_bytes)).sum();
        Maildrop { uidvalidity, count: messages.len(), bytes, messages, ..Maildrop::default() }
    }

    /// Some messages keep the unique ids that another server gave them.
    pub fn keeping(self, kept_ids: Arc<BTreeMap<Uid, String>>) -> Maildrop {
        Maildrop { kept_ids, ..self }
    }

    /// Messages that are not deleted, and the sum of their octets.
    pub(super) fn totals(&self) -> (usize, u64) {
        (self.count, self.bytes)
    }

    /// Where a message that the client names is, or why there is none.
    pub(super) fn find(&self, number: u32) -> Result<(usize, Message), String> {
        let index = usize::try_from(number).ok().and_then(|number| number.checked_sub(1));
        match index.and_then(|index| Some((index, *self.messages.get(index)?))) {
            // RFC 1939 section 5: a deleted message cannot be named any more.
            Some((index, _)) if self.deleted.has(index) => Err(format!("Message {number} is deleted")),
            Some(found) => Ok(found),
            None => Err(format!("No such message: {number}")),
        }
    }

    /// The first message at or behind `index` that is not deleted.
    pub(super) fn next_from(&self, index: usize) -> Option<(usize, Message)> {
        let rest = self.messages.iter().enumerate().skip(index);
        rest.map(|(index, message)| (index, *message)).find(|(index, _)| !self.deleted.has(*index))
    }

    /// The unique id of a message. Dovecot's default form (`%08Xu%08Xv`): programs that leave mail on the server do not fetch it
    /// again after a move from there, and each node gives the same.
    pub(super) fn unique_id(&self, message: Message) -> String {
        self.kept_ids
            .get(&message.uid)
            .cloned()
            .unwrap_or_else(|| format!("{:08x}{:08x}", message.uid, self.uidvalidity))
    }

    /// Marks a message that [`Self::find`] found.
    pub(super) fn delete(&mut self, index: usize, message: Message) {
        self.deleted.set(index, self.messages.len());
        self.count -= 1;
        self.bytes -= u64::from(message.size_bytes);
    }

    /// Notes that the client was sent a message.
    pub(super) fn note_retrieved(&mut self, index: usize) {
        self.retrieved.set(index, self.messages.len());
    }

    /// Takes all marks back.
    pub(super) fn reset(&mut self) {
        *self = Maildrop::new(self.uidvalidity, std::mem::take(&mut self.messages)).keeping(self.kept_ids.clone());
    }

    /// The messages marked as deleted.
    pub(super) fn deleted(&self) -> UidSet {
        self.uids(|index| self.deleted.has(index))
    }

    /// The messages that were retrieved and are not deleted.
    pub(super) fn kept(&self) -> UidSet {
        self.uids(|index| self.retrieved.has(index) && !self.deleted.has(index))
    }

    /// The messages that were retrieved.
    pub(super) fn retrieved(&self) -> UidSet {
        self.uids(|index| self.retrieved.has(index))
    }

    fn uids(&self, is_wanted: impl Fn(usize) -> bool) -> UidSet {
        let wanted = self.messages.iter().enumerate().filter(|(index, _)| is_wanted(*index));
        wanted.map(|(_, message)| message.uid).collect()
    }
}

/// Whether another server's unique id can be kept in a maildrop with this UIDVALIDITY: it is valid (RFC 1939 section 7), and no
/// other message can get it here.
pub fn may_keep_id(id: &str, uidvalidity: u32) -> bool {
    let has_own_form = id.len() == 16 && id.ends_with(&format!("{uidvalidity:08x}"));
    (1..=70).contains(&id.len()) && id.bytes().all(|octet| octet.is_ascii_graphic()) && !has_own_form
}

/// A set of places in the maildrop, without memory while it is empty.
#[derive(Debug, Clone, Default)]
struct Marks(Vec<u64>);

impl Marks {
    fn has(&self, index: usize) -> bool {
        self.0.get(index / 64).is_some_and(|word| word >> (index % 64) & 1 == 1)
    }

    fn set(&mut self, index: usize, places: usize) {
        if self.0.is_empty() {
            self.0 = vec![0; places.div_ceil(64)];
        }
        if let Some(word) = self.0.get_mut(index / 64) {
            *word |= 1 << (index % 64);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn maildrop(messages: u32) -> Maildrop {
        let messages = (1..=messages).map(|uid| Message { uid: 10 * uid, size_bytes: uid });
        Maildrop::new(0x5eed, Arc::new(messages.collect()))
    }

    #[test]
    fn marks_change_the_totals_and_are_taken_back() {
        let mut drop = maildrop(200);
        for number in [1, 65, 200] {
            let (index, message) = drop.find(number).unwrap();
            drop.note_retrieved(index);
            drop.delete(index, message);
        }
        drop.note_retrieved(1);
        assert_eq!(drop.totals(), (197, 200 * 201 / 2 - 266));
        assert_eq!(drop.deleted(), [10, 650, 2000].into_iter().collect());
        assert_eq!((drop.kept(), drop.retrieved().len()), (UidSet::range(20, 20), 4));
        assert_eq!(drop.next_from(64).unwrap().0, 65);
        assert_eq!(drop.next_from(199), None);
        drop.reset();
        assert_eq!((drop.totals(), drop.deleted().len()), ((200, 20_100), 0));
    }

    #[test]
    fn unique_ids_are_those_of_dovecot() {
        let drop = maildrop(2);
        assert_eq!(drop.unique_id(drop.find(2).unwrap().1), "0000001400005eed");
    }
}
