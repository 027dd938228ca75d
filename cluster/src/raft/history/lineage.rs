//! Which leader wrote each entry of a log, including the purged ones. Pure.
//!
//! A log id does not prove that two logs are equal up to there: a replica with old data can win the same term twice. So
//! a span also names the first proposal of its term. A span without one proves nothing about the entries before it.

use crate::limits::{LINEAGE_BLANK_SPANS_MAX, LINEAGE_SPANS_MAX};
use crate::raft::form;
use crate::raft::types::{LeaderId, LogEntry, LogId};
use model::{OperationId, UnixMillis};
use openraft::EntryPayload;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// Consecutive entries of one leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    first: u64,
    #[serde(with = "form")]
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
    /// Both have the same log id there or later, so consensus would take them for equal.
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

    /// Continues with `later`, which replaces all from its first span on. Unless both have that entry, the spans before it
    /// may be an uncommitted tail, and are dropped.
    pub fn splice(&mut self, later: &Lineage) {
        let first = later.spans.first().map_or(0, |span| span.first);
        self.truncate_after(first.checked_sub(1).filter(|_| self.id_at(first) == later.id_at(first)));
        self.spans.extend(&later.spans);
        self.end = later.end;
    }

    /// The spans from that of `index` on, and the blank ones before it up to one with a proposal.
    pub fn since(&self, index: Option<u64>) -> Lineage {
        let at = self.spans.partition_point(|span| Some(span.first) <= index).saturating_sub(1);
        let earliest = at.saturating_sub(LINEAGE_BLANK_SPANS_MAX);
        let has_proposal = |at: &usize| self.spans.get(*at).is_some_and(|span| span.opening != Opening::Blank);
        let skipped = (earliest..=at).rev().find(has_proposal).unwrap_or(earliest);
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
        let common = self.spans.first()?.first.max(other.spans.first()?.first)..self.end.min(other.end);
        let starts = || self.starts_in(common.clone()).chain(other.starts_in(common.clone()));
        let unreached = || self.overtakes(other).or(other.overtakes(self));
        let index = starts().filter(differs).min().or_else(unreached)?;
        Some(Fork {
            index,
            is_exact: index.checked_sub(1).and_then(both).is_some(),
            is_hidden: starts().any(|start| start >= index && self.id_at(start) == other.id_at(start)),
        })
    }

    /// The first entry whose leader came after that of a later entry, with which `other` begins. Leaders ascend within
    /// a log, so the two differ there although the lineages need not overlap.
    fn overtakes(&self, other: &Lineage) -> Option<u64> {
        let known = other.spans.first()?;
        self.spans.iter().find(|span| span.first < known.first && span.leader > known.leader).map(|span| span.first)
    }

    /// The first indexes of spans.
    fn starts_in(&self, range: Range<u64>) -> impl Iterator<Item = u64> + '_ {
        let skipped = self.spans.partition_point(|span| span.first < range.start);
        self.spans.iter().skip(skipped).map(|span| span.first).take_while(move |first| *first < range.end)
    }

    /// Whether the logs differ at `index` or before.
    pub fn differs_up_to(&self, other: &Lineage, index: Option<u64>) -> bool {
        self.fork(other).is_some_and(|fork| Some(fork.index) <= index)
    }
}
