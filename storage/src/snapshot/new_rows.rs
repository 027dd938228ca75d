//! The rows of a snapshot that is being installed, as the rules read them.

use super::Install;
use crate::key;
use crate::rows::{Column, RowsRead};
use crate::state::{Touches, get_under, scan_under};
use model::{Read, ReadError, Touch};
use std::collections::HashMap;
use std::io;
use std::ops::{ControlFlow, Range};

pub struct NewRows<'a> {
    rows: &'a dyn RowsRead,
    prefix: Vec<u8>,
    prefetched: HashMap<Vec<u8>, Vec<u8>>,
}

impl<'a> NewRows<'a> {
    /// Prefetches the consecutive messages of a step. Single reads would pull the whole shard into the block cache.
    pub fn for_step(install: &'a Install, touches: &Touches) -> io::Result<Self> {
        let (rows, prefix) = (&*install.shared.core.rows, key::generation(install.shared.group, install.generation));
        let mut prefetched = HashMap::new();
        for table in [model::key::message, model::key::state] {
            let key_of = |touch: &Touch| match *touch {
                Touch::Message(account, folder, uid) => Some([prefix.clone(), table(account, folder, uid)].concat()),
                _ => None,
            };
            let Some((first, last)) = touches.keys().find_map(key_of).zip(touches.keys().rev().find_map(key_of)) else {
                break;
            };
            rows.scan_uncached(Column::Index, &first..&key::under(last).end, &mut |key, value| {
                prefetched.insert(key.get(prefix.len()..).unwrap_or_default().to_vec(), value.to_vec());
                ControlFlow::Continue(())
            })?;
        }
        Ok(NewRows { rows, prefix, prefetched })
    }
}

impl Read for NewRows<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        match self.prefetched.get(key) {
            Some(value) => Ok(Some(value.clone())),
            None => get_under(self.rows, &self.prefix, key),
        }
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut model::txn::Visit<'_>) -> Result<(), ReadError> {
        scan_under(self.rows, &self.prefix, range, visit)
    }
}
