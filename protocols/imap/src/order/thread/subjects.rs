//! Threads by base subjects: ORDEREDSUBJECT, and step 5 of REFERENCES (RFC 5256 section 3).

use super::tree::{Forest, NONE, Root};
use super::{Message, NO_SUBJECT};
use std::collections::HashMap;

/// ORDEREDSUBJECT: the first message of a subject is the parent of the others.
pub fn group(messages: &[Message], by_date: &[usize]) -> Forest {
    let (mut first, mut parents) = (HashMap::new(), vec![NONE; messages.len()]);
    for place in by_date {
        let root = *first.entry(messages[*place].subject).or_insert(*place);
        parents[*place] = if root == *place { NONE } else { root };
    }
    Forest::of_messages(parents)
}

/// The top of a thread.
#[derive(Clone, Copy)]
struct Top {
    node: usize,
    subject: u32,
    is_reply: bool,
}

/// Joins threads with the same subject.
pub fn merge(forest: &mut Forest, messages: &[Message], by_date: &[usize]) {
    let tops = tops(forest, messages, by_date);
    // Steps 5.A and 5.B.
    let mut table = HashMap::<u32, Top>::new();
    for top in &tops {
        let known = table.entry(top.subject).or_insert(*top);
        let is_better = forest.is_dummy(top.node) || known.is_reply && !top.is_reply;
        if !forest.is_dummy(known.node) && is_better {
            *known = *top;
        }
    }
    // Step 5.C. A dummy gives its children away.
    let mut heirs = HashMap::new();
    for top in &tops {
        let Some(known) = table.get_mut(&top.subject) else { continue };
        let is_merged = !forest.is_dummy(top.node) && forest.parents[top.node] != NONE;
        if known.node == top.node || is_merged {
            continue;
        }
        if forest.is_dummy(top.node) {
            heirs.insert(top.node, known.node);
        } else if forest.is_dummy(known.node) || top.is_reply && !known.is_reply {
            forest.parents[top.node] = known.node;
        } else {
            let dummy = forest.add_dummy();
            forest.parents[top.node] = dummy;
            forest.parents[known.node] = dummy;
            known.node = dummy;
        }
    }
    if !heirs.is_empty() {
        forest.parents.iter_mut().for_each(|parent| *parent = heirs.get(parent).copied().unwrap_or(*parent));
    }
}

/// The threads that have a subject, in the order of their sent dates. The subject of a dummy is that of its first child.
fn tops(forest: &Forest, messages: &[Message], by_date: &[usize]) -> Vec<Top> {
    let top = |root: Root| {
        let Message { subject, is_reply, .. } = messages[root.first];
        Top { node: root.node, subject, is_reply }
    };
    forest.roots(by_date).into_iter().map(top).filter(|top| top.subject != NO_SUBJECT).collect()
}
