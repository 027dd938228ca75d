//! THREAD (RFC 5256 section 3): keeps of each message what the algorithm needs, and builds the threads when all are there. Time and memory
//! grow with the number of messages, however they refer to each other.

mod links;
mod subjects;
mod tree;

use crate::limits::imap::THREAD_REFERENCES_MAX;
use crate::types::Uid;
use protocols_base::mime::OrderKeys;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use tree::Forest;

/// How messages become threads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Algorithm {
    /// `ORDEREDSUBJECT`
    OrderedSubject,
    /// `REFERENCES`
    References,
    /// `REFS`, as Dovecot has it: by references alone, the thread with the newest message last.
    Refs,
}

/// A piece of the threads as they are written: `(2)(3 6 (4)(44))`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ThreadPart {
    /// `(`
    Open,
    /// A message, the child of the one before it.
    Message(Uid),
    /// `)`
    Close,
}

/// Messages being threaded.
pub struct Threader {
    algorithm: Algorithm,
    messages: Vec<Message>,
    /// Numbers of the different base subjects.
    subjects: HashMap<String, u32>,
    /// Of all messages, one after the other.
    references: Vec<u64>,
}

struct Message {
    uid: Uid,
    sent: i64,
    id: Option<u64>,
    subject: u32,
    is_reply: bool,
    /// Where its references end.
    references_end: usize,
}

/// The number of the empty subject.
const NO_SUBJECT: u32 = 0;

impl Threader {
    pub(super) fn new(algorithm: Algorithm) -> Threader {
        let subjects = HashMap::from([(String::new(), NO_SUBJECT)]);
        Threader { algorithm, messages: Vec::new(), subjects, references: Vec::new() }
    }

    pub(super) fn add(&mut self, uid: Uid, keys: OrderKeys) {
        let OrderKeys { sent, message_id: id, is_reply, references, .. } = keys;
        let subject = if self.algorithm == Algorithm::Refs {
            NO_SUBJECT
        } else {
            let next = u32::try_from(self.subjects.len()).unwrap_or(u32::MAX);
            *self.subjects.entry(keys.subject).or_insert(next)
        };
        if self.algorithm != Algorithm::OrderedSubject {
            // Those before the last one only join messages whose parents are absent.
            let is_full = self.references.len() >= THREAD_REFERENCES_MAX;
            let passed_over = if is_full { references.len().saturating_sub(1) } else { 0 };
            self.references.extend(references.into_iter().skip(passed_over));
        }
        self.messages.push(Message { uid, sent, id, subject, is_reply, references_end: self.references.len() });
    }

    pub(super) fn retain(&mut self, wanted: &[Uid]) {
        let (mut references, mut begin) = (Vec::new(), 0);
        self.messages.retain_mut(|message| {
            let own = begin..message.references_end;
            begin = message.references_end;
            let is_wanted = wanted.binary_search(&message.uid).is_ok();
            if is_wanted {
                references.extend_from_slice(&self.references[own]);
                message.references_end = references.len();
            }
            is_wanted
        });
        self.references = references;
    }

    pub(super) fn bytes(&self) -> usize {
        // A subject with its place in the table.
        let subjects: usize = self.subjects.keys().map(|subject| subject.len() + size_of::<(String, u32)>()).sum();
        size_of_val(&*self.messages) + size_of_val(&*self.references) + subjects
    }

    pub(super) fn finish(&self) -> Vec<ThreadPart> {
        let Threader { algorithm, messages, references, .. } = self;
        let mut by_date: Vec<usize> = (0..messages.len()).collect();
        // Messages of the same moment stay in the order of the mailbox (RFC 5256 section 2.2).
        by_date.sort_by_key(|place| messages[*place].sent);
        let mut forest = match algorithm {
            Algorithm::OrderedSubject => subjects::group(messages, &by_date),
            _ => Forest::new(messages.len(), &links::link(messages, references), &by_date),
        };
        if *algorithm == Algorithm::References {
            subjects::merge(&mut forest, messages, &by_date);
        }
        let mut roots = forest.roots(&by_date);
        if *algorithm == Algorithm::Refs {
            let newest = forest.newest(&by_date);
            roots.sort_by_key(|root| newest[root.node]);
        }
        forest.write(&roots, &by_date, |place| messages[place].uid)
    }
}

#[cfg(test)]
mod tests;
