//! Every Email of an account in memory, newest first: what lists are made of. Derived from the rows and kept beside them (I13);
//! it follows their changes in time proportional to these and a copy.

use super::facts::{self, Facts};
use super::get::changed;
use crate::guest::Guest;
use crate::limits::jmap::INDEX_CHANGES_MAX;
use model::mailbox::changes::Since;
use model::mailbox::email::{EmailId, Location};
use model::mailbox::row::MessageState;
use model::mailbox::sharing::Rights;
use model::mailbox::thread::ThreadId;
use model::mailbox::{lookup, view};
use model::{AccountId, Flags, FolderId, ModSeq, Read, ReadError, Uid};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// An Email in the index: 48 bytes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Item {
    /// `receivedAt` in UTC seconds.
    pub received: i64,
    /// Its thread, as a hash of the id: the same for all Emails of a thread.
    pub thread: u64,
    /// Its id.
    pub id: EmailId,
    /// Bytes of the message.
    pub size: u32,
    /// Orders the Emails of one second: the low bits of the MODSEQ of its creation.
    pub arrival: u32,
    /// Place of its mailboxes and keywords in [`EmailIndex::facts`].
    facts: u32,
}

/// See the module.
#[derive(Clone, Debug, Default)]
pub struct EmailIndex {
    /// The state of Emails it belongs to.
    pub state: ModSeq,
    /// The newest first; of the same second the last to arrive.
    items: Vec<Item>,
    /// The different ones; there are few.
    facts: Vec<Facts>,
}

impl EmailIndex {
    /// Reads an account that is indexed ([`lookup::index`]), or what a guest sees of it.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn read(from: &dyn Read, account: AccountId, guest: Option<&Guest>) -> Result<EmailIndex, ReadError> {
        let state = lookup::index(from, account)?.map_or(0, |index| index.emails);
        let state = guest.map_or(state, |guest| guest.state.modseq);
        let mut folders = BTreeMap::new();
        for folder in view::folders(from, account)? {
            if guest.is_some_and(|guest| !guest.rights(folder.id).contains(Rights::READ)) {
                continue;
            }
            folders.insert(folder.id, (view::states(from, account, folder.id)?, folder.row.keywords));
        }
        let mut further = BTreeMap::<EmailId, Vec<Location>>::new();
        lookup::further_locations(from, account)?
            .into_iter()
            .for_each(|(id, at)| further.entry(id).or_default().push(at));
        let mut building = Building::default();
        lookup::emails(from, account, &mut |email| {
            let mut facts = Facts::default();
            for at in email.location.iter().chain(further.get(&email.id).into_iter().flatten()) {
                if let Some((flags, table)) = folders.get(&at.folder).and_then(|folder| flags_of(folder, at.uid))
                    && let Some(flags) = facts::visible_flags(guest, at, flags)
                {
                    facts.add(at.folder, facts::keywords(flags, table));
                }
            }
            building.add((email.id, email.received, email.created, email.size, email.thread), facts);
        })?;
        Ok(building.finish(state))
    }

    /// The same account in a later state, and for a guest in the same scope; `None` when it has to be read anew.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn follow(
        &self,
        from: &dyn Read,
        account: AccountId,
        guest: Option<&Guest>,
    ) -> Result<Option<EmailIndex>, ReadError> {
        let Some(changes) = changed(from, account, guest, &Since::state(self.state), INDEX_CHANGES_MAX)? else {
            return Ok(None);
        };
        if changes.has_more {
            return Ok(None);
        }
        let changed: BTreeSet<EmailId> =
            changes.created.iter().chain(&changes.updated).chain(&changes.destroyed).copied().collect();
        let mut building = Building::new(self.facts.clone());
        for id in changes.created.into_iter().chain(changes.updated) {
            let Some((email, facts)) = facts::read(from, account, guest, id)? else { continue };
            building.add((id, email.received, email.created, email.size, email.thread), facts);
        }
        let mut news = building.finish(changes.now.state);
        let kept = self.items.iter().filter(|item| !changed.contains(&item.id));
        news.items = merge(kept.copied(), std::mem::take(&mut news.items), self.items.len());
        Ok(Some(news))
    }

    /// The Emails, the newest first.
    pub fn items(&self) -> &[Item] {
        &self.items
    }

    /// Mailboxes and keywords of an Email.
    pub fn facts(&self, item: &Item) -> &Facts {
        static NONE: Facts = Facts { mailboxes: Vec::new(), keywords: BTreeSet::new() };
        self.facts.get(item.facts as usize).unwrap_or(&NONE)
    }

    /// For each set of mailboxes and keywords whether it is as asked; [`Self::is_so`] then answers for an Email.
    pub fn judge(&self, is_so: impl Fn(&Facts) -> bool) -> Vec<bool> {
        self.facts.iter().map(is_so).collect()
    }

    /// The answer of [`Self::judge`] for an Email.
    pub fn is_so(judged: &[bool], item: &Item) -> bool {
        judged.get(item.facts as usize).copied().unwrap_or(false)
    }

    /// Emails and unread ones of each mailbox.
    pub fn counts(&self) -> HashMap<FolderId, (u64, u64)> {
        let mut of_facts = vec![0_u64; self.facts.len()];
        for item in &self.items {
            of_facts.get_mut(item.facts as usize).into_iter().for_each(|count| *count += 1);
        }
        let mut counts = HashMap::<FolderId, (u64, u64)>::new();
        for (facts, count) in self.facts.iter().zip(of_facts) {
            for mailbox in &facts.mailboxes {
                let (emails, unread) = counts.entry(*mailbox).or_default();
                *emails += count;
                *unread += if facts.is_unread() { count } else { 0 };
            }
        }
        counts
    }

    /// Threads and unread ones of each mailbox.
    pub fn thread_counts(&self) -> HashMap<FolderId, (u64, u64)> {
        let mut threads = HashMap::<FolderId, (HashSet<u64>, HashSet<u64>)>::new();
        let is_unread = self.judge(Facts::is_unread);
        for item in &self.items {
            for mailbox in &self.facts(item).mailboxes {
                let (all, unread) = threads.entry(*mailbox).or_default();
                all.insert(item.thread);
                unread.extend(Self::is_so(&is_unread, item).then_some(item.thread));
            }
        }
        threads.into_iter().map(|(id, (all, unread))| (id, (all.len() as u64, unread.len() as u64))).collect()
    }

    /// Whether another index has the same Emails in the same order, with the same mailboxes and keywords.
    pub fn is_as(&self, other: &EmailIndex) -> bool {
        let shown = |index: &EmailIndex, item: &Item| (Item { facts: 0, ..*item }, index.facts(item).clone());
        self.state == other.state
            && self.items.len() == other.items.len()
            && self.items.iter().zip(&other.items).all(|(one, two)| shown(self, one) == shown(other, two))
    }

    /// Memory that it takes, in bytes.
    pub fn bytes(&self) -> usize {
        self.items.capacity() * size_of::<Item>() + self.facts.len() * 256
    }
}

/// Flags of a message, and the folder's keywords.
fn flags_of((states, table): &(Vec<MessageState>, Vec<String>), uid: Uid) -> Option<(Flags, &[String])> {
    let at = states.binary_search_by_key(&uid, |state| state.uid).ok()?;
    Some((states.get(at)?.flags, table))
}

fn order(item: &Item) -> (Reverse<(i64, u32)>, EmailId) {
    (Reverse((item.received, item.arrival)), item.id)
}

/// Two sorted lists as one.
fn merge(kept: impl Iterator<Item = Item>, new: Vec<Item>, capacity: usize) -> Vec<Item> {
    let (mut merged, mut new) = (Vec::with_capacity(capacity + new.len()), new.into_iter().peekable());
    for item in kept {
        while let Some(earlier) = new.next_if(|new| order(new) < order(&item)) {
            merged.push(earlier);
        }
        merged.push(item);
    }
    merged.extend(new);
    merged
}

/// An index that is being made.
#[derive(Default)]
struct Building {
    items: Vec<Item>,
    facts: Vec<Facts>,
    known: BTreeMap<Facts, u32>,
}

impl Building {
    fn new(facts: Vec<Facts>) -> Building {
        let known = facts.iter().cloned().zip(0..).collect();
        Building { items: Vec::new(), facts, known }
    }

    /// Adds an Email, unless it is in no mailbox.
    fn add(&mut self, (id, received, created, size, thread): (EmailId, i64, ModSeq, u64, ThreadId), facts: Facts) {
        if facts.mailboxes.is_empty() {
            return;
        }
        let next = u32::try_from(self.facts.len()).unwrap_or(u32::MAX);
        let place = match self.known.get(&facts) {
            Some(place) => *place,
            None => {
                self.facts.push(facts.clone());
                self.known.insert(facts, next);
                next
            }
        };
        let size = u32::try_from(size).unwrap_or(u32::MAX);
        self.items.push(Item { received, thread: hash(thread), id, size, arrival: created as u32, facts: place });
    }

    fn finish(mut self, state: ModSeq) -> EmailIndex {
        self.items.sort_unstable_by_key(order);
        EmailIndex { state, items: self.items, facts: self.facts }
    }
}

/// The id begins with a hash.
fn hash(thread: ThreadId) -> u64 {
    let founder = thread.founder.0.first_chunk().copied().map_or(0, u64::from_be_bytes);
    founder ^ thread.since.rotate_left(40)
}
