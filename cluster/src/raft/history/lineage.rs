//! Which leader wrote each entry of a log, including the purged ones. Pure.
//!
//! Two logs with the same span at an index are equal up to there. A log id does not prove that: a replica with old data
//! can win the same term twice. So a span also names the first proposal of its term.

use crate::limits::LINEAGE_SPANS_MAX;
use crate::raft::types::{LeaderId, LogEntry, LogId};
use model::{OperationId, UnixMillis};
use openraft::EntryPayload;
use serde::{Deserialize, Serialize};

/// Consecutive entries of one leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    first: u64,
    leader: LeaderId,
    opening: Opening,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Opening {
    /// The lineage begins in the middle of this term.
    Unknown,
    /// The entries before the term's first proposal.
    Blank,
    Proposal(OperationId, UnixMillis),
}

impl Span {
    fn differs_from(&self, other: &Span) -> bool {
        let are_known = self.opening != Opening::Unknown && other.opening != Opening::Unknown;
        self.leader != other.leader || (are_known && self.opening != other.opening)
    }
}

/// The latest spans of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lineage {
    /// Ascending.
    pub spans: Vec<Span>,
    /// The index after the last entry.
    pub end: u64,
}

/// The first entry in which two logs are known to differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fork {
    pub index: u64,
    /// The logs are known to be equal before it.
    pub is_exact: bool,
    /// Both have the same log id there, so consensus would take them for equal.
    pub is_hidden: bool,
}

impl Lineage {
    /// The lineage of a log of which only the last entry is known.
    pub fn ending_with(last: LogId) -> Self {
        let span = Span { first: last.index, leader: last.leader_id, opening: Opening::Unknown };
        Lineage { spans: vec![span], end: last.index + 1 }
    }

    pub fn append(&mut self, entry: &LogEntry) {
        let first = entry.log_id.index;
        let leader = entry.log_id.leader_id;
        if first != self.end {
            *self = Lineage::ending_with(entry.log_id);
            return;
        }
        self.end += 1;
        let opening = match &entry.payload {
            EntryPayload::Normal(proposal) => {
                Opening::Proposal(proposal.entry().operation, proposal.entry().proposed_at)
            }
            EntryPayload::Blank | EntryPayload::Membership(_) => Opening::Blank,
        };
        let ends = |last: &Span| last.leader != leader || (last.opening == Opening::Blank && opening != Opening::Blank);
        if self.spans.last().is_none_or(ends) {
            self.spans.push(Span { first, leader, opening });
            self.spans.drain(..self.spans.len().saturating_sub(LINEAGE_SPANS_MAX));
        }
    }

    pub fn truncate_after(&mut self, index: Option<u64>) {
        self.end = self.end.min(index.map_or(0, |index| index + 1));
        self.spans.truncate(self.spans.partition_point(|span| span.first < self.end));
    }

    /// Continues with `later`, which replaces all from its first span on.
    pub fn splice(&mut self, later: &Lineage) {
        let first = later.spans.first().map_or(0, |span| span.first);
        self.truncate_after(first.checked_sub(1).filter(|_| first <= self.end));
        self.spans.extend(&later.spans);
        self.end = later.end;
    }

    /// The spans from that of `index` on.
    pub fn since(&self, index: Option<u64>) -> Lineage {
        let skipped = self.spans.partition_point(|span| Some(span.first) <= index).saturating_sub(1);
        Lineage { spans: self.spans.iter().skip(skipped).copied().collect(), end: self.end }
    }

    pub fn span_at(&self, index: u64) -> Option<&Span> {
        let at = self.spans.partition_point(|span| span.first <= index).checked_sub(1)?;
        self.spans.get(at).filter(|_| index < self.end)
    }

    pub fn id_at(&self, index: u64) -> Option<LogId> {
        self.span_at(index).map(|span| LogId::new(span.leader, index))
    }

    pub fn last(&self) -> Option<LogId> {
        self.id_at(self.end.checked_sub(1)?)
    }

    /// Whether the log certainly does not have this entry.
    pub fn lacks(&self, entry: LogId) -> bool {
        entry.index >= self.end || self.id_at(entry.index).is_some_and(|own| own != entry)
    }

    /// `None` when one log is a prefix of the other, as far as both lineages reach.
    pub fn fork(&self, other: &Lineage) -> Option<Fork> {
        let both = |index: u64| self.span_at(index).zip(other.span_at(index));
        let differs = |index: &u64| both(*index).is_some_and(|(own, theirs)| own.differs_from(theirs));
        // Logs that have forked never agree again, so their common end decides the usual case.
        self.end.min(other.end).checked_sub(1).filter(differs)?;
        let index = self.spans.iter().chain(&other.spans).map(|span| span.first).filter(differs).min()?;
        Some(Fork {
            index,
            is_exact: index.checked_sub(1).and_then(both).is_some(),
            is_hidden: self.id_at(index) == other.id_at(index),
        })
    }

    /// Whether the logs differ at `index` or before.
    pub fn differs_up_to(&self, other: &Lineage, index: Option<u64>) -> bool {
        self.fork(other).is_some_and(|fork| Some(fork.index) <= index)
    }
}
