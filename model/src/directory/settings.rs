//! Settings: named texts that every node has. [`super::registry`] declares their names.

use super::registry::{Family, SettingKey};
use super::row::{SettingValue, key};
use super::{refused, view};
use crate::limits::{SETTING_BYTES_MAX, SETTINGS_PER_ENTRY_MAX};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn, scan_prefix};
use faults::Fault;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::ControlFlow;

/// A compare-and-swap of one setting. `None` stands for a setting that does not exist.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Swap {
    /// The setting.
    pub name: SettingKey,
    /// The value that the proposer read.
    pub expected: Option<SettingValue>,
    /// The new value.
    pub value: Option<SettingValue>,
}

impl Swap {
    /// Replaces `expected` by `value`.
    pub fn new(name: SettingKey, expected: Option<String>, value: Option<String>) -> Swap {
        Swap { name, expected: expected.map(SettingValue), value: value.map(SettingValue) }
    }
}

impl<T: ?Sized> Family<T> {
    /// The values by the rest of their names.
    pub fn all(&self, from: &dyn Read) -> Result<BTreeMap<String, String>, ReadError> {
        self.first(from, usize::MAX)
    }

    /// The first `count` of [`Self::all`], but at least one.
    pub fn first(&self, from: &dyn Read, count: usize) -> Result<BTreeMap<String, String>, ReadError> {
        let prefix = key::setting(&self.key(""));
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let mut found = BTreeMap::new();
        scan_prefix(from, &prefix, &mut |key, value| {
            found.insert(text(&key[prefix.len()..]), text(value));
            if found.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        Ok(found)
    }
}

pub(super) fn set(txn: &mut dyn Txn, name: &SettingKey, value: Option<&SettingValue>) -> Reply {
    match value {
        Some(SettingValue(value)) => txn.put(&key::setting(name), value.as_bytes()),
        None => txn.delete(&key::setting(name)),
    }
    Reply::Done
}

pub(super) fn swap(txn: &mut dyn Txn, swaps: &[Swap]) -> Result<Reply, ReadError> {
    let is_too_long = |swap: &Swap| swap.value.as_ref().is_some_and(|value| value.0.len() > SETTING_BYTES_MAX);
    if swaps.len() > SETTINGS_PER_ENTRY_MAX || swaps.iter().any(is_too_long) {
        return refused(Refusal::Limit);
    }
    for Swap { name, expected, .. } in swaps {
        if view::setting(txn, name)?.map(SettingValue) != *expected && !faults::planted(Fault::SwapUnconditional) {
            return refused(Refusal::Stale);
        }
    }
    for Swap { name, value, .. } in swaps {
        set(txn, name, value.as_ref());
    }
    Ok(Reply::Done)
}
