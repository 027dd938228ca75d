//! One part of a response while it is written, the work that it has cost, and the cursor for the next.

use super::query::Query;
use crate::limits::dav::{PART_BYTES_MAX, PART_WORK_MAX, STEPS_PER_REQUEST_MAX, STEPS_PER_RESOURCE_MIN};
use crate::response::{Head, Response};
use crate::xml::Writer;
use model::ModSeq;
use protocols_ical::file::Joiner;
use protocols_ical::free_busy::FreeBusy;
use protocols_ical::recurrence::Budget;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::sync::Arc;

/// The bytes that can be parsed or written in the time of one step of recurrence.
const BYTES_PER_STEP: u64 = 16;

/// The work of looking up a row, in bytes examined.
pub(super) const ROW_WORK: usize = 256;

/// A piece of a response.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Part {
    /// With the first part.
    pub head: Option<Head>,
    /// May be empty although more follows.
    pub body: Vec<u8>,
    /// `None` with the last part.
    pub next: Option<Cursor>,
}

/// Where a response continues.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Cursor {
    /// The key of the last entry that is done: a name, an id or a sync token.
    pub(super) after: Option<Vec<u8>>,
    /// Entries that are done, where a report counts them.
    pub(super) count: usize,
    /// Of the collection that the first part was about.
    pub(super) identity: Option<String>,
    /// The sync token before the first member whose body was unavailable.
    pub(super) retry_token: Option<String>,
    /// The collection's state at the first part of a sync.
    pub(super) until: Option<ModSeq>,
    pub(super) joiner: Joiner,
    pub(super) busy: FreeBusy,
    /// Steps of recurrence in all parts so far.
    steps: u64,
    /// Saves parsing a long request again for each part.
    #[serde(skip)]
    pub(super) query: Option<Arc<Query>>,
}

/// Whether a response needs another part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flow {
    Done,
    More,
}

pub(super) struct Page {
    pub out: Writer,
    pub cursor: Cursor,
    pub is_first: bool,
    work: u64,
}

impl Page {
    pub fn at(cursor: Option<&Cursor>) -> Page {
        let is_first = cursor.is_none();
        Page { out: Writer::default(), cursor: cursor.cloned().unwrap_or_default(), is_first, work: 0 }
    }

    pub fn is_full(&self) -> bool {
        self.out.size() >= PART_BYTES_MAX || self.work >= PART_WORK_MAX
    }

    /// The cursor's key, where that is text.
    pub fn after(&self) -> Option<String> {
        self.cursor.after.as_deref().map(|after| String::from_utf8_lossy(after).into_owned())
    }

    /// Counts bytes that were examined.
    pub fn charge(&mut self, bytes: usize) {
        self.work = self.work.saturating_add(bytes as u64);
    }

    /// Runs the recurrence of one resource. Once the request has used its steps, only cheap resources succeed.
    pub fn metered<T>(&mut self, run: impl FnOnce(&mut Budget) -> T) -> T {
        let is_exhausted = self.cursor.steps >= STEPS_PER_REQUEST_MAX;
        let mut budget = if is_exhausted { Budget::new(STEPS_PER_RESOURCE_MIN) } else { Budget::default() };
        let before = budget.left();
        let result = run(&mut budget);
        let steps = before.saturating_sub(budget.left());
        self.cursor.steps = self.cursor.steps.saturating_add(steps);
        self.work = self.work.saturating_add(steps.saturating_mul(BYTES_PER_STEP));
        result
    }

    /// The part; it has `head` only if it is the first.
    pub fn finish(self, head: Head, flow: Flow) -> Part {
        let next = (flow == Flow::More).then_some(self.cursor);
        Part { head: self.is_first.then_some(head), body: self.out.into_bytes(), next }
    }
}

impl From<Response> for Part {
    fn from(response: Response) -> Part {
        Part { head: Some(response.head), body: response.body, next: None }
    }
}

impl fmt::Debug for Cursor {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("Cursor").field("after", &self.after).field("count", &self.count).finish_non_exhaustive()
    }
}
