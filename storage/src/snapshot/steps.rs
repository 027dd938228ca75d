//! Divides everything that is on disk before or after an installation into steps of bounded size.

use super::touch_of;
use crate::key::{self, Local};
use crate::limits::PAGE_ROWS;
use crate::rows::Column;
use crate::state::{Shared, Touches};
use std::io;
use std::ops::ControlFlow;

/// Walks the present and the incoming names of some kinds together, in the order of their ids.
pub struct Steps<'a> {
    shared: &'a Shared,
    /// Key prefixes, each of which ends with a kind. The rest of a key is an id.
    prefixes: Vec<Vec<u8>>,
    /// Ids that have this many leading bytes in common are in the same step.
    unit_bytes: usize,
    /// Where the next step starts; `None` at the end.
    next: Option<Vec<u8>>,
}

impl<'a> Steps<'a> {
    /// Each account is in one step with all its folders, which move with it and may take each other's names.
    pub fn directories(shared: &'a Shared) -> Self {
        Self::new(shared, &[Local::Account, Local::Folder], size_of::<model::AccountId>())
    }

    pub fn files(shared: &'a Shared, kind: Local) -> Self {
        Self::new(shared, &[kind], usize::MAX)
    }

    fn new(shared: &'a Shared, kinds: &[Local], unit_bytes: usize) -> Self {
        let incoming = |kind: Local| [key::local(shared.group, Local::Incoming), vec![kind as u8]].concat();
        let prefixes = kinds.iter().flat_map(|kind| [key::local(shared.group, *kind), incoming(*kind)]).collect();
        Steps { shared, prefixes, unit_bytes, next: Some(Vec::new()) }
    }

    /// The next step. The caller may change the local rows of the steps that it has got.
    pub fn advance(&mut self) -> io::Result<Option<Touches>> {
        let Some(first) = self.next.take() else { return Ok(None) };
        let mut found = Vec::new();
        for prefix in &self.prefixes {
            let start = [prefix.as_slice(), &first].concat();
            let end = self
                .next
                .as_ref()
                .map_or_else(|| key::under(prefix.clone()).end, |next| [prefix.as_slice(), next].concat());
            let full_at = found.len() + PAGE_ROWS;
            self.shared.core.rows.scan_uncached(Column::Local, &start..&end, &mut |key, _| {
                let unit: Vec<u8> = key.iter().skip(prefix.len()).take(self.unit_bytes).copied().collect();
                if found.len() >= full_at && unit > first {
                    self.next = Some(unit);
                    return ControlFlow::Break(());
                }
                found.push((unit, key.get(prefix.len() - 1..).and_then(touch_of)));
                ControlFlow::Continue(())
            })?;
        }
        found.retain(|(unit, _)| self.next.as_ref().is_none_or(|next| unit < next));
        Ok(Some(found.into_iter().filter_map(|(_, touch)| Some((touch?, Vec::new()))).collect()))
    }
}
