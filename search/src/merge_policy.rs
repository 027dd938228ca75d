//! Which segments are merged: those of about one size, so that a message is rewritten once for each tenfold of the index.
//! The largest are not merged further.

use crate::limits::{DELETED_MAX, MERGE_FACTOR, MERGED_TIERS};
use std::collections::BTreeMap;
use tantivy::index::{SegmentId, SegmentMeta};
use tantivy::indexer::{MergeCandidate, MergePolicy};

/// Unlike tantivy's `LogMergePolicy`, it rewrites a segment with many deletions without the rest of its tier. Nearly every
/// commit leaves one, because it replaces the progress of accounts.
#[derive(Debug)]
pub struct Tiered;

impl MergePolicy for Tiered {
    fn compute_merge_candidates(&self, segments: &[SegmentMeta]) -> Vec<MergeCandidate> {
        let mut tiers = BTreeMap::<u32, Vec<&SegmentMeta>>::new();
        for segment in segments {
            tiers.entry(segment.num_docs().max(1).ilog(MERGE_FACTOR)).or_default().push(segment);
        }
        let mut merges = Vec::<Vec<SegmentId>>::new();
        for (number, tier) in tiers {
            if tier.len() >= MERGE_FACTOR as usize && number < MERGED_TIERS {
                merges.push(tier.into_iter().map(SegmentMeta::id).collect());
            } else {
                merges.extend(tier.into_iter().filter(|segment| is_sparse(segment)).map(|segment| vec![segment.id()]));
            }
        }
        merges.into_iter().map(MergeCandidate).collect()
    }
}

fn is_sparse(segment: &SegmentMeta) -> bool {
    segment.num_deleted_docs() as f32 > DELETED_MAX * segment.max_doc() as f32
}

#[cfg(test)]
mod tests {
    use super::*;
    use tantivy::Index;
    use tantivy::schema::Schema;

    #[test]
    fn a_full_tier_is_merged_unless_its_segments_are_the_largest() {
        let index = Index::create_in_ram(Schema::builder().build());
        let merges = |documents| {
            let segment = |_| index.new_segment_meta(SegmentId::generate_random(), documents);
            Tiered.compute_merge_candidates(&Vec::from_iter((0..MERGE_FACTOR).map(segment))).len()
        };
        assert_eq!([9_999, 10_000].map(merges), [1, 0]);
    }
}
