//! Step 1 of REFERENCES (RFC 5256 section 3): which message answers which, from the message ids in their headers. Message ids whose
//! messages are not there become dummies.

use super::Message;
use super::tree::{NONE, Parents};
use std::collections::HashMap;
use std::collections::hash_map::Entry;

/// The parent of each message and behind them of each dummy.
pub fn link(messages: &[Message], references: &[u64]) -> Parents {
    let mut links = Links { parents: vec![NONE; messages.len()], groups: (0..messages.len()).collect() };
    let mut nodes = HashMap::with_capacity(messages.len());
    for (place, message) in messages.iter().enumerate() {
        if let Some(id) = message.id {
            // Of messages with the same id the first one has it.
            nodes.entry(id).or_insert(place);
        }
    }
    let mut node_of = |id: &u64| match nodes.entry(*id) {
        Entry::Occupied(node) => *node.get(),
        Entry::Vacant(place) => *place.insert(links.add()),
    };
    let references: Vec<usize> = references.iter().map(&mut node_of).collect();
    let mut start = 0;
    let ranges: Vec<_> = messages.iter().map(|message| std::mem::replace(&mut start, message.references_end)).collect();
    let of = |place: usize| &references[ranges[place]..messages[place].references_end];

    // Step 1.B first: its links replace those of step 1.A.
    for place in 0..messages.len() {
        if let Some(parent) = of(place).last() {
            links.link(*parent, place);
        }
    }
    for place in 0..messages.len() {
        for pair in of(place).windows(2) {
            // Step 1.B takes away what this step gives to a later message, which has no references.
            let is_later_message = (place..messages.len()).contains(&pair[1]);
            if links.parents[pair[1]] == NONE && !is_later_message {
                links.link(pair[0], pair[1]);
            }
        }
    }
    links.parents
}

/// Trees that grow together. A node gets a parent once, so that a set of joined nodes is enough to find a loop, however deep the trees are.
struct Links {
    parents: Parents,
    /// Leads to the node that stands for the whole tree.
    groups: Vec<usize>,
}

impl Links {
    fn add(&mut self) -> usize {
        self.parents.push(NONE);
        self.groups.push(self.groups.len());
        self.groups.len() - 1
    }

    /// Makes a node without parent the child of another one, unless that introduces a loop.
    fn link(&mut self, parent: usize, child: usize) {
        let (above, below) = (self.group(parent), self.group(child));
        if above != below {
            self.parents[child] = parent;
            self.groups[below] = above;
        }
    }

    fn group(&mut self, mut node: usize) -> usize {
        while self.groups[node] != node {
            // Halves the way for the next one.
            self.groups[node] = self.groups[self.groups[node]];
            node = self.groups[node];
        }
        node
    }
}
