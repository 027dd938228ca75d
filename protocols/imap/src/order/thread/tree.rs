//! Steps 2, 3, 4 and 6 of REFERENCES (RFC 5256 section 3): trees of messages, in which dummies are only at the top. Siblings are in the order
//! of their sent dates, because messages are put into the trees in that order. No recursion: a thread may be as deep as a mailbox is long.

use super::ThreadPart;
use crate::types::Uid;

/// Stands for no node.
pub const NONE: usize = usize::MAX;

/// For each node the one above it, or [`NONE`].
pub type Parents = Vec<usize>;

/// See the module. Messages are the nodes from 0 on, dummies those behind them.
pub struct Forest {
    messages: usize,
    /// The parent of each message.
    pub parents: Parents,
    /// Nodes, dummies included.
    nodes: usize,
}

/// The top of a thread.
#[derive(Clone, Copy)]
pub struct Root {
    /// A message or a dummy.
    pub node: usize,
    /// The message, or the first child of the dummy.
    pub first: usize,
}

/// What is left to be written.
enum Task {
    /// A thread in its parentheses.
    Thread(usize),
    /// A node and what is below it.
    Members(usize),
    Close,
}

impl Forest {
    /// Removes the dummies among `links` but for those at the top that hold several messages together.
    pub fn new(messages: usize, links: &Parents, by_date: &[usize]) -> Forest {
        let mut known = vec![NONE; links.len()];
        let above = |node: usize| if node < messages { NONE } else { links[node] };
        let parent_of = |place: usize| match links[place] {
            NONE => NONE,
            parent => climb(parent, &mut known, above),
        };
        let parents: Parents = (0..messages).map(parent_of).collect();
        let mut forest = Forest { messages, parents, nodes: links.len() };
        let mut children = vec![0_u32; links.len()];
        for place in by_date {
            if let Some(count) = children.get_mut(forest.parents[*place]) {
                *count += 1;
            }
        }
        for place in by_date {
            let parent = forest.parents[*place];
            if forest.is_dummy(parent) && children[parent] == 1 {
                forest.parents[*place] = NONE;
            }
        }
        forest
    }

    /// Messages without dummies.
    pub fn of_messages(parents: Parents) -> Forest {
        Forest { messages: parents.len(), nodes: parents.len(), parents }
    }

    /// Whether a node holds messages together and is none.
    pub fn is_dummy(&self, node: usize) -> bool {
        node != NONE && node >= self.messages
    }

    /// Another dummy at the top.
    pub fn add_dummy(&mut self) -> usize {
        self.nodes += 1;
        self.nodes - 1
    }

    /// The top of each thread, in the order of the sent dates; that of a dummy is the date of its first child.
    pub fn roots(&self, by_date: &[usize]) -> Vec<Root> {
        let (mut roots, mut is_listed) = (Vec::new(), vec![false; self.nodes]);
        for first in by_date.iter().copied() {
            match self.parents[first] {
                NONE => roots.push(Root { node: first, first }),
                node if self.is_dummy(node) && !std::mem::replace(&mut is_listed[node], true) => {
                    roots.push(Root { node, first });
                }
                _ => {}
            }
        }
        roots
    }

    /// For each root the place of its newest message in the order of the sent dates.
    pub fn newest(&self, by_date: &[usize]) -> Vec<usize> {
        let (mut newest, mut known) = (vec![0; self.nodes], vec![NONE; self.nodes]);
        for (order, place) in by_date.iter().enumerate() {
            let root = climb(*place, &mut known, |node| self.parents.get(node).copied().unwrap_or(NONE));
            newest[root] = order;
        }
        newest
    }

    /// The threads with these roots, in their order.
    pub fn write(&self, roots: &[Root], by_date: &[usize], uid: impl Fn(usize) -> Uid) -> Vec<ThreadPart> {
        // Each list begins with the last child.
        let (mut children, mut siblings) = (vec![NONE; self.nodes], vec![NONE; self.messages]);
        for place in by_date {
            if let Some(first) = children.get_mut(self.parents[*place]) {
                siblings[*place] = std::mem::replace(first, *place);
            }
        }
        let (mut parts, mut tasks) = (Vec::with_capacity(self.messages * 2), Vec::new());
        for root in roots {
            tasks.push(Task::Thread(root.node));
            while let Some(task) = tasks.pop() {
                match task {
                    Task::Thread(node) => {
                        parts.push(ThreadPart::Open);
                        tasks.extend([Task::Close, Task::Members(node)]);
                    }
                    Task::Members(node) => {
                        if !self.is_dummy(node) {
                            parts.push(ThreadPart::Message(uid(node)));
                        }
                        let mut child = children[node];
                        let is_only_child = child != NONE && siblings[child] == NONE;
                        while child != NONE {
                            tasks.push(if is_only_child { Task::Members(child) } else { Task::Thread(child) });
                            child = siblings[child];
                        }
                    }
                    Task::Close => parts.push(ThreadPart::Close),
                }
            }
        }
        parts
    }
}

/// Follows `above` to the last node and remembers it for all nodes on the way.
fn climb(from: usize, known: &mut [usize], above: impl Fn(usize) -> usize) -> usize {
    let (mut way, mut node) = (Vec::new(), from);
    let last = loop {
        if known[node] != NONE {
            break known[node];
        }
        way.push(node);
        match above(node) {
            NONE => break node,
            next => node = next,
        }
    };
    way.into_iter().for_each(|node| known[node] = last);
    last
}
