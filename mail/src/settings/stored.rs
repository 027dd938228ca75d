//! The settings in the directory. All values share one row, so one compare-and-swap guards their combination.
//!
//! ```text
//! settings values           revision, values, and the defaults that the cluster was founded with
//! settings history N        the change whose revision is N modulo the length of the history
//! settings overrides NODE   what a node was last started with
//! undelete-retention        seconds; read by the model, as is from-check
//! ```

use super::definition::excerpt;
use super::overrides::Summary;
use super::{Definition, Kind, TABLE, Values, parse};
use crate::limits::settings::{FORMER_EXPIRIES_MAX, HISTORY_LENGTH};
use crate::units;
use mail_api::admin::{SettingTexts, SettingsRevision};
use model::directory::settings::{Swap, with_prefix};
use model::directory::undelete::RETENTION_SETTING;
use model::directory::view;
use model::{NodeId, Read, ReadError};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::mem::take;

const VALUES: &str = "settings values";
const HISTORY_PREFIX: &str = "settings history ";
pub(super) const OVERRIDES_PREFIX: &str = "settings overrides ";

/// The row of values. Settings and fields of later releases are kept.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Stored {
    pub revision: u64,
    pub values: SettingTexts,
    /// These replace the defaults of the table, which must stay as older clusters know them.
    #[serde(skip_serializing_if = "SettingTexts::is_empty")]
    pub defaults: SettingTexts,
    /// The latest first; see [`crate::retry::Expiry`].
    pub former_expiries_ms: Vec<u64>,
    #[serde(flatten)]
    unknown: BTreeMap<String, serde_json::Value>,
}

impl Stored {
    /// The row alone.
    pub fn read(rows: &dyn Read) -> Result<Stored, ReadError> {
        view::setting(rows, VALUES)?.map_or_else(|| Ok(Stored::default()), |text| from_json(&text))
    }

    /// With the settings that have rows of their own.
    pub fn read_all(rows: &dyn Read) -> Result<Stored, ReadError> {
        let mut stored = Stored::read(rows)?;
        for name in own_rows() {
            stored.values.extend(view::setting(rows, name)?.map(|row| (name.to_owned(), vec![from_row(name, row)])));
        }
        Ok(stored)
    }

    /// Grows with each change of the row.
    pub fn version(&self) -> (u64, usize) {
        (self.revision, self.defaults.len())
    }

    /// `values` over the cluster's defaults.
    pub fn with_defaults(&self, values: &SettingTexts) -> SettingTexts {
        self.defaults.clone().into_iter().chain(values.clone()).collect()
    }

    /// What applies while the setting is unset.
    pub fn default_items(&self, setting: &Definition) -> Vec<String> {
        self.defaults.get(setting.name).cloned().unwrap_or_else(|| setting.default_items())
    }

    /// The swaps that store checked `values` in place of these, which were read from `rows`.
    pub fn swaps(
        mut self,
        rows: &dyn Read,
        mut values: SettingTexts,
        mut entry: SettingsRevision,
    ) -> Result<Vec<Swap>, ReadError> {
        let swap = |name: &str, value| Ok::<_, ReadError>(Swap::new(name, view::setting(rows, name)?, value));
        let mut swaps = Vec::new();
        for name in own_rows() {
            swaps.push(swap(name, values.remove(name).map(|items| to_row(name, items.concat())))?);
        }
        let former = Values::parsed(&self.values).retry.lifetime_ms;
        if former != Values::parsed(&values).retry.lifetime_ms {
            self.former_expiries_ms.insert(0, former);
            self.former_expiries_ms.truncate(FORMER_EXPIRIES_MAX);
        }
        swaps.push(swap(VALUES, Some(to_json(&Stored { revision: entry.revision, values, ..self })))?);
        for change in &mut entry.changes {
            (change.removed, change.added) = (excerpt(take(&mut change.removed)), excerpt(take(&mut change.added)));
        }
        swaps.push(swap(&format!("{HISTORY_PREFIX}{}", entry.revision % HISTORY_LENGTH), Some(to_json(&entry)))?);
        Ok(swaps)
    }
}

/// Stores the defaults of a new cluster. It is stale where settings exist.
pub fn founding_defaults() -> Swap {
    let defaults = [("spam-filter".to_owned(), vec!["true".to_owned()])].into();
    Swap::new(VALUES, None, Some(to_json(&Stored { defaults, ..Stored::default() })))
}

/// The newest first.
pub fn history(rows: &dyn Read) -> Result<Vec<SettingsRevision>, ReadError> {
    let texts = with_prefix(rows, HISTORY_PREFIX)?;
    let mut all: Vec<SettingsRevision> = texts.values().map(|text| from_json(text)).collect::<Result<_, _>>()?;
    all.sort_by_key(|entry| std::cmp::Reverse(entry.revision));
    Ok(all)
}

/// `None` for a node that has recorded nothing, such as one of an earlier release.
pub fn overrides(rows: &dyn Read, node: NodeId) -> Result<Option<BTreeMap<String, Summary>>, ReadError> {
    view::setting(rows, &format!("{OVERRIDES_PREFIX}{}", node.0))?.map(|text| from_json(&text)).transpose()
}

/// A checked item as it reads after it was stored.
pub fn normalised(setting: &Definition, item: String) -> String {
    match setting.kind {
        Kind::Duration => units::portable_duration(item),
        _ => from_row(setting.name, to_row(setting.name, item)),
    }
}

fn own_rows() -> impl Iterator<Item = &'static str> {
    TABLE.iter().filter(|setting| setting.kind == Kind::Row).map(|setting| setting.name)
}

fn to_row(name: &str, item: String) -> String {
    parse::retention(&item).ok().filter(|_| name == RETENTION_SETTING).map_or(item, |seconds| seconds.to_string())
}

/// The item for the text of a row of its own.
pub fn from_row(name: &str, row: String) -> String {
    row.parse().ok().filter(|_| name == RETENTION_SETTING).map_or(row, units::duration_text)
}

pub(super) fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("the keys of all maps are texts")
}

/// The error of the parser may quote a secret.
fn from_json<T: DeserializeOwned>(text: &str) -> Result<T, ReadError> {
    serde_json::from_str(text).map_err(|_| ReadError("the stored settings are not valid".to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rewritten<T: Serialize + DeserializeOwned>(text: &str) -> T {
        let value = from_json(text).unwrap();
        assert_eq!(to_json(&value), text);
        value
    }

    #[test]
    fn frozen_rows_stay_readable_and_keep_what_later_releases_add() {
        let values = r#""values":{"later":["x"],"relay":["a:25"],"relay-login":["ann\npw"]}"#;
        let stored: Stored = rewritten(&format!(r#"{{"revision":7,{values},"former_expiries_ms":[1000],"new":1}}"#));
        let (user, password) = Values::checked(&stored.values).unwrap().routes.remove(0).relay.login.unwrap();
        assert_eq!((stored.revision, user.as_str(), password.as_str()), (7, "ann", "pw"));
        rewritten::<Stored>(
            r#"{"revision":0,"values":{},"defaults":{"spam-filter":["true"]},"former_expiries_ms":[]}"#,
        );
        rewritten::<Summary>(r#"{"source":"environment","value":["(secret)"],"checksum":9}"#);
        let changes = r#""changes":[{"name":"dane","removed":[],"added":["true"]}]"#;
        rewritten::<SettingsRevision>(&format!(
            r#"{{"revision":7,"time":"2027-01-01T00:00:00Z","node":"a",{changes}}}"#
        ));
    }
}
