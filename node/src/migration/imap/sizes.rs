//! Tells a message that the server has cut short from one whose size it has only estimated.

use super::super::record::Hashes;
use super::super::report::Report;
use super::super::source::{Digest, Item};
use node_server::limits::{IMPORT_ESTIMATES_MIN, IMPORT_SHORTFALL_PERCENT_MAX};
use std::collections::BTreeSet;

/// How the listed sizes of one server compare with its messages.
#[derive(Default)]
pub struct Sizes {
    exact: u64,
    /// Wrong, but not in the way of a message that is cut short.
    estimated: u64,
    /// UIDs of the current folder that were short once.
    repeated: BTreeSet<u32>,
    /// Those that were short again, with their lengths and hashes.
    kept: Vec<(Item, u64, Digest)>,
}

impl Sizes {
    /// Whether a message of this length lacks a part.
    pub fn is_short(&mut self, item: &Item, length: u64) -> bool {
        let Some(size) = item.size.filter(|size| *size > 0) else { return false };
        let is_always_exact = self.exact >= IMPORT_ESTIMATES_MIN && self.estimated == 0;
        let tolerated = if is_always_exact { 0 } else { size.saturating_mul(IMPORT_SHORTFALL_PERCENT_MAX) / 100 };
        if size.saturating_sub(length) > tolerated {
            return !self.are_estimates();
        }
        self.exact += u64::from(length == size);
        self.estimated += u64::from(length != size);
        false
    }

    /// Short messages are no evidence: a server may fail on all.
    fn are_estimates(&self) -> bool {
        self.estimated >= IMPORT_ESTIMATES_MIN && self.estimated > self.exact
    }

    /// Whether to ask for a short message again; true once.
    pub fn repeats(&mut self, uid: u32) -> bool {
        self.repeated.insert(uid)
    }

    /// Records a short message that was imported.
    pub fn keep(&mut self, item: &Item, length: u64, hash: Digest) {
        self.kept.push((item.clone(), length, hash));
    }

    /// Ends a folder. Its short messages are problems, unless later ones have shown that sizes are estimates.
    pub fn finish(&mut self, folder: &str, hashes: &mut Hashes, report: &mut Report) {
        self.repeated.clear();
        for (item, length, hash) in std::mem::take(&mut self.kept) {
            if !self.are_estimates() {
                let (uid, size) = (item.uid.unwrap_or_default(), item.bytes);
                let reason = format!(
                    "the server returned only {length} of {size} bytes; they were kept, and a rerun asks again"
                );
                report.problem(format!("{folder}, UID {uid}"), reason);
            } else if let Some(id) = item.id {
                hashes.insert(id, hash);
            }
        }
    }
}
