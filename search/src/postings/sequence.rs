//! Finds the documents in which terms follow each other, in bounded memory however many terms match a pattern.
//!
//! The rarest pattern says where in each document the sequence may start. Each further one keeps the starts that it confirms.

use super::list::{self, Positions};
use super::{Dictionary, Pattern, Section};
use crate::limits::{LISTS_KEPT_MAX, STARTS_AT_ONCE};
use std::ops::Range;

/// Sets `found` for each document, deleted or not, that has a matching term at each of these distances from some position.
pub fn mark_documents(dictionary: &Dictionary, section: Section, patterns: &[(u32, Pattern)], found: &mut [bool]) {
    if let [(_, pattern)] = patterns {
        let mut mark = |list| list::decode(list).for_each(|(document, _)| found[document as usize] = true);
        return dictionary.for_each_list(section, pattern, &mut mark);
    }

    // Only the first pattern of a string has to search the whole section, which is spared if another one fails.
    let steps = patterns.iter().rev().map(|(distance, pattern)| Step::find(dictionary, section, pattern, *distance));
    let Some(mut steps) = steps.collect::<Option<Vec<_>>>() else { return };
    steps.sort_by_key(|step| step.lists_bytes);
    let [rarest, between @ .., last] = steps.as_slice() else { return };

    let mut sizes = vec![0; found.len()];
    rarest.for_each_document(0..found.len(), |document, positions| {
        sizes[document] += if found[document] { 0 } else { positions.0.len() };
    });
    let mut first = 0;
    while let Some(documents) = next_batch(&sizes, first) {
        let mut starts = Starts::new(rarest, documents.clone(), &sizes[documents.clone()]);
        for step in between {
            starts.keep_confirmed(step);
        }
        starts.mark_confirmed(last, &mut found[documents.clone()]);
        first = documents.end;
    }
}

/// Documents from `first` on whose starts fit into memory together; at least one that has any.
fn next_batch(sizes: &[usize], first: usize) -> Option<Range<usize>> {
    let start = first + sizes[first..].iter().position(|size| *size > 0)?;
    let mut total = 0;
    let fitting = sizes[start..].iter().take_while(|size| {
        total += **size;
        total <= STARTS_AT_ONCE
    });
    Some(start..start + fitting.count().max(1))
}

/// A pattern of the sequence.
struct Step<'a> {
    dictionary: &'a Dictionary,
    section: Section,
    pattern: &'a Pattern,
    distance: u32,
    /// `None` if they are too many to keep, and are looked up again.
    lists: Option<Vec<&'a [u8]>>,
    lists_bytes: usize,
}

impl<'a> Step<'a> {
    /// `None` if no term matches.
    fn find(dictionary: &'a Dictionary, section: Section, pattern: &'a Pattern, distance: u32) -> Option<Step<'a>> {
        let (mut lists, mut lists_bytes) = (Vec::new(), 0);
        dictionary.for_each_list(section, pattern, &mut |list| {
            lists_bytes += list.len();
            if lists.len() < LISTS_KEPT_MAX {
                lists.push(list);
            }
        });
        let lists = (lists.len() < LISTS_KEPT_MAX).then_some(lists);
        (lists_bytes > 0).then_some(Step { dictionary, section, pattern, distance, lists, lists_bytes })
    }

    /// Visits each of these documents once for each matching term that it has. They are counted from the first one.
    fn for_each_document(&self, documents: Range<usize>, mut visit: impl FnMut(usize, Positions<'a>)) {
        let mut visit_list = |list: &'a [u8]| {
            for (document, positions) in list::decode(list) {
                if document as usize >= documents.end {
                    break;
                }
                if let Some(index) = (document as usize).checked_sub(documents.start) {
                    visit(index, positions);
                }
            }
        };
        match &self.lists {
            Some(lists) => lists.iter().copied().for_each(visit_list),
            None => self.dictionary.for_each_list(self.section, self.pattern, &mut visit_list),
        }
    }

    /// Where the sequence starts if this step is at these positions, ascending.
    fn starts(&self, positions: Positions<'a>) -> impl Iterator<Item = u32> {
        positions.decode().filter_map(|position| position.checked_sub(self.distance))
    }

    /// The indexes of those of the ascending `starts` that these positions confirm.
    fn confirmed(&self, positions: Positions<'a>, starts: &[u32]) -> impl Iterator<Item = usize> {
        let mut next = 0;
        let find = move |start: u32| {
            if *starts.get(next)? < start {
                next += starts[next..].partition_point(|other| *other < start);
            }
            let index = (*starts.get(next)? == start).then_some(next);
            next += usize::from(index.is_some());
            Some(index)
        };
        self.starts(positions).map_while(find).flatten()
    }
}

/// The positions at which the sequence may start, in a batch of documents.
struct Starts {
    documents: Range<usize>,
    /// For each document its part of `positions`, which ascends.
    ranges: Vec<Range<usize>>,
    positions: Vec<u32>,
}

impl Starts {
    /// `sizes` has for each document at least the number of its starts, or 0 to leave it out.
    fn new(step: &Step<'_>, documents: Range<usize>, sizes: &[usize]) -> Starts {
        let (mut ranges, mut total) = (Vec::with_capacity(sizes.len()), 0);
        for size in sizes {
            ranges.push(total..total);
            total += size;
        }

        let mut positions = vec![0; total];
        step.for_each_document(documents.clone(), |document, in_document| {
            let range = &mut ranges[document];
            for start in step.starts(in_document).take(sizes[document]) {
                positions[range.end] = start;
                range.end += 1;
            }
        });
        ranges.iter().for_each(|range| positions[range.clone()].sort_unstable());
        Starts { documents, ranges, positions }
    }

    fn keep_confirmed(&mut self, step: &Step<'_>) {
        let mut is_confirmed = vec![false; self.positions.len()];
        step.for_each_document(self.documents.clone(), |document, positions| {
            let range = &self.ranges[document];
            for index in step.confirmed(positions, &self.positions[range.clone()]) {
                is_confirmed[range.start + index] = true;
            }
        });

        for range in &mut self.ranges {
            let before = std::mem::replace(range, range.start..range.start);
            for index in before.filter(|index| is_confirmed[*index]) {
                self.positions[range.end] = self.positions[index];
                range.end += 1;
            }
        }
    }

    fn mark_confirmed(&self, step: &Step<'_>, found: &mut [bool]) {
        step.for_each_document(self.documents.clone(), |document, positions| {
            let starts = &self.positions[self.ranges[document].clone()];
            if !found[document] && !starts.is_empty() {
                found[document] = step.confirmed(positions, starts).next().is_some();
            }
        });
    }
}
