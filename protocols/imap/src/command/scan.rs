//! Tests messages of a snapshot with a search program: the snapshot answers what it can, about the rest the store is asked in
//! batches.

use std::sync::Arc;

use crate::limits::imap::{SEARCH_BATCH_MESSAGES, SEARCH_SLICE_STEPS};
use crate::search::{SearchPlan, SearchProgram, decide};
use crate::snapshot::{Selection, Snapshot};
use crate::store::{Request, Uid};

/// Messages looked at between two looks at the bounds.
const STRIDE: usize = 1024;

/// Messages being tested.
pub(super) struct Scan {
    program: Arc<SearchProgram>,
    left: Selection,
    found: Vec<Uid>,
}

/// What a scan needs next.
pub(super) enum Scanned {
    /// Nothing: these match, ascending.
    Done(Vec<Uid>),
    /// The answer to this, by [`Scan::matched`].
    Ask(Request),
    /// That others have their turn.
    Yield,
}

impl Scan {
    /// Of these messages of a snapshot.
    pub fn new(program: Arc<SearchProgram>, left: Selection) -> Self {
        Self { program, left, found: Vec::new() }
    }

    /// Goes on until the store has to be asked, or to the end.
    pub fn go_on(&mut self, snapshot: &Snapshot) -> Scanned {
        let (mut candidates, mut tested) = (Vec::new(), 0);
        let slice = SEARCH_SLICE_STEPS / self.program.keys.max(1);
        while candidates.len() < SEARCH_BATCH_MESSAGES {
            if tested > slice {
                if candidates.is_empty() {
                    return Scanned::Yield;
                }
                break;
            }
            let positions = self.left.take_front(STRIDE.min(SEARCH_BATCH_MESSAGES - candidates.len()));
            if positions.is_empty() {
                break;
            }
            tested += positions.len();
            for state in positions.into_iter().filter_map(|position| snapshot.messages().get(position)) {
                match decide(&self.program, state) {
                    Some(true) => self.found.push(state.uid),
                    Some(false) => {}
                    None => candidates.push(*state),
                }
            }
        }
        if candidates.is_empty() {
            let mut found = std::mem::take(&mut self.found);
            found.sort_unstable();
            found.dedup();
            return Scanned::Done(found);
        }
        let plan = SearchPlan { folder: snapshot.folder, program: self.program.clone(), candidates };
        Scanned::Ask(Request::Search(Arc::new(plan)))
    }

    /// The store has found these.
    pub fn matched(&mut self, mut uids: Vec<Uid>) {
        self.found.append(&mut uids);
    }
}
