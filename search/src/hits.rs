//! Collects what a search returns: the short ids of Emails.

use tantivy::collector::{Collector, SegmentCollector};
use tantivy::columnar::Column;
use tantivy::{DocId, Score, SegmentOrdinal, SegmentReader};

/// Collects one number of each document that matches: ascending, each once.
pub struct Hits(pub &'static str);

/// The part of one segment.
pub struct SegmentHits {
    ids: Column<u64>,
    found: Vec<u64>,
}

impl Collector for Hits {
    type Fruit = Vec<u64>;
    type Child = SegmentHits;

    fn for_segment(&self, _: SegmentOrdinal, segment: &SegmentReader) -> tantivy::Result<SegmentHits> {
        Ok(SegmentHits { ids: segment.fast_fields().u64(self.0)?, found: Vec::new() })
    }

    fn requires_scoring(&self) -> bool {
        false
    }

    fn merge_fruits(&self, segments: Vec<Vec<u64>>) -> tantivy::Result<Vec<u64>> {
        let mut all = segments.concat();
        all.sort_unstable();
        all.dedup();
        Ok(all)
    }
}

impl SegmentCollector for SegmentHits {
    type Fruit = Vec<u64>;

    fn collect(&mut self, document: DocId, _: Score) {
        self.found.extend(self.ids.first(document));
    }

    fn harvest(self) -> Vec<u64> {
        self.found
    }
}
