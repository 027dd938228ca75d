//! The change log of one type of objects in an account: the latest change of each object, by MODSEQ. It is bounded, and a floor
//! says up to where changes may have been forgotten.

pub use crate::kinds::Kind;

use crate::codec;
use crate::ids::{AccountId, ModSeq};
use crate::key;
use crate::limits::CHANGES_PER_KIND_MAX;
use crate::txn::{Read, ReadError, Txn, prefix_end};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// State and counters of a type in an account.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct KindRow {
    /// MODSEQ of the latest change.
    pub state: ModSeq,
    /// Objects that exist.
    pub count: u64,
    /// Their bytes.
    pub bytes: u64,
    /// Changes remembered.
    pub logged: u64,
    /// Changes up to this MODSEQ may have been forgotten.
    pub floor: ModSeq,
    /// The hour of the latest creation, counted from 1970.
    pub hour: u64,
    /// Objects created in it.
    pub created_in_hour: u64,
}

/// The latest change of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logged {
    /// MODSEQ of the object's creation.
    pub created: ModSeq,
    /// Whether the object was destroyed.
    pub is_destroyed: bool,
}

/// The change log of a type, opened for change. [`Self::finish`] writes its row.
pub struct Journal {
    account: AccountId,
    kind: Kind,
    /// State and counters.
    pub row: KindRow,
}

/// State and counters of a type.
pub fn kind(from: &dyn Read, account: AccountId, kind: Kind) -> Result<KindRow, ReadError> {
    from.get(&key::kind(account, kind))?.map_or(Ok(KindRow::default()), |value| codec::decode(&value))
}

impl Journal {
    /// Opens the log of a type.
    pub fn open(from: &dyn Read, account: AccountId, of: Kind) -> Result<Self, ReadError> {
        Ok(Journal { account, kind: of, row: kind(from, account, of)? })
    }

    /// Logs a change at `now`. It replaces the object's previous change, logged at `before` (0: none).
    pub fn log(&mut self, txn: &mut dyn Txn, (now, before): (ModSeq, ModSeq), id: &[u8], logged: &Logged) {
        if before > self.row.floor {
            txn.delete(&key::history(self.account, self.kind, before, id));
            self.row.logged = self.row.logged.saturating_sub(1);
        }
        txn.put(&key::history(self.account, self.kind, now, id), &codec::encode(logged));
        self.row.logged += 1;
        self.row.state = now;
    }

    /// Writes the row, and forgets the oldest changes beyond the bound.
    pub fn finish(mut self, txn: &mut dyn Txn) -> Result<(), ReadError> {
        let excess = self.row.logged.saturating_sub(CHANGES_PER_KIND_MAX);
        if excess > 0 {
            self.forget(txn, excess)?;
        }
        txn.put(&key::kind(self.account, self.kind), &codec::encode(&self.row));
        Ok(())
    }

    /// Forgets `count` changes and those that share the last one's MODSEQ, so that the floor divides them exactly.
    fn forget(&mut self, txn: &mut dyn Txn, count: u64) -> Result<(), ReadError> {
        let mut old: Vec<Vec<u8>> = Vec::new();
        let mut floor = self.row.floor;
        let start = key::history(self.account, self.kind, floor.saturating_add(1), &[]);
        txn.scan(&start..&prefix_end(&key::history_of(self.account, self.kind)), &mut |row, _| {
            let modseq = key::number_at(row, 11).unwrap_or(0);
            if old.len() as u64 >= count && modseq > floor {
                return ControlFlow::Break(());
            }
            floor = modseq;
            old.push(row.to_vec());
            ControlFlow::Continue(())
        })?;
        old.iter().for_each(|row| txn.delete(row));
        self.row.logged = self.row.logged.saturating_sub(old.len() as u64);
        self.row.floor = floor;
        Ok(())
    }
}
