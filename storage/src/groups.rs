//! Finds the groups that a database has.

use crate::key;
use crate::rows::{Column, Rows};
use model::GroupId;
use std::io;
use std::ops::ControlFlow;

/// The groups that have rows, ascending.
pub fn stored_groups(rows: &dyn Rows) -> io::Result<Vec<GroupId>> {
    let mut found = Vec::new();
    for column in [Column::RaftMeta, Column::RaftLog] {
        let mut next = Some(GroupId(0));
        while let Some(group) = next {
            let mut seen = None;
            rows.scan(column, &group.0.to_be_bytes()..&[0xff; 13], &mut |key, _| {
                seen = key::group_of(key);
                ControlFlow::Break(())
            })?;
            found.extend(seen);
            next = seen.and_then(|seen| seen.0.checked_add(1)).map(GroupId);
        }
    }
    found.sort();
    found.dedup();
    Ok(found)
}
