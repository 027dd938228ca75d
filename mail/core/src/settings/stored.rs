//! The settings in the directory. All values share one row, so one compare-and-swap guards their combination.

use super::definition::excerpt;
use super::overrides::Summary;
use super::{Definition, Kind, Values, parse};
use crate::limits::settings::{FORMER_EXPIRIES_MAX, HISTORY_LENGTH};
use crate::units;
use mail_api::admin::{SettingTexts, SettingsRevision};
use model::directory::registry::{self, SettingKey};
use model::directory::settings::Swap;
use model::directory::view;
use model::{NodeId, Read, ReadError};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::mem::take;

/// The settings of [`Kind::Row`], which the model reads. Their keys are their names.
const OWN_ROWS: [SettingKey; 3] = [registry::LEADER_ZONE, registry::FROM_CHECK, registry::UNDELETE_RETENTION];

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
        view::setting(rows, &registry::SETTINGS_VALUES)?.map_or_else(|| Ok(Stored::default()), |text| from_json(&text))
    }

    /// With the settings that have rows of their own.
    pub fn read_all(rows: &dyn Read) -> Result<Stored, ReadError> {
        let mut stored = Stored::read(rows)?;
        for key in OWN_ROWS {
            let name = key.as_str();
            stored.values.extend(view::setting(rows, &key)?.map(|row| (name.to_owned(), vec![from_row(name, row)])));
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
        let swap = |key: SettingKey, value| view::setting(rows, &key).map(|expected| Swap::new(key, expected, value));
        let mut swaps = Vec::new();
        for key in OWN_ROWS {
            let row = values.remove(key.as_str()).map(|items| to_row(key.as_str(), items.concat()));
            swaps.push(swap(key, row)?);
        }
        let former = Values::parsed(&self.values).retry.lifetime_ms;
        if former != Values::parsed(&values).retry.lifetime_ms {
            self.former_expiries_ms.insert(0, former);
            self.former_expiries_ms.truncate(FORMER_EXPIRIES_MAX);
        }
        swaps.push(swap(
            registry::SETTINGS_VALUES,
            Some(to_json(&Stored { revision: entry.revision, values, ..self })),
        )?);
        for change in &mut entry.changes {
            (change.removed, change.added) = (excerpt(take(&mut change.removed)), excerpt(take(&mut change.added)));
        }
        swaps.push(swap(registry::SETTINGS_HISTORY.of(entry.revision % HISTORY_LENGTH), Some(to_json(&entry)))?);
        Ok(swaps)
    }
}

/// Stores the defaults of a new cluster. It is stale where settings exist.
pub fn founding_defaults() -> Swap {
    let defaults = [("spam-filter".to_owned(), vec!["true".to_owned()])].into();
    Swap::new(registry::SETTINGS_VALUES, None, Some(to_json(&Stored { defaults, ..Stored::default() })))
}

/// The newest first.
pub fn history(rows: &dyn Read) -> Result<Vec<SettingsRevision>, ReadError> {
    let texts = registry::SETTINGS_HISTORY.all(rows)?;
    let mut all: Vec<SettingsRevision> = texts.values().map(|text| from_json(text)).collect::<Result<_, _>>()?;
    all.sort_by_key(|entry| std::cmp::Reverse(entry.revision));
    Ok(all)
}

/// `None` for a node that has recorded nothing, such as one of an earlier release.
pub fn overrides(rows: &dyn Read, node: NodeId) -> Result<Option<BTreeMap<String, Summary>>, ReadError> {
    view::setting(rows, &registry::SETTINGS_OVERRIDES.of(node))?.map(|text| from_json(&text)).transpose()
}

/// A checked item as it reads after it was stored.
pub fn normalised(setting: &Definition, item: String) -> String {
    match setting.kind {
        Kind::Duration => units::portable_duration(item),
        _ => from_row(setting.name, to_row(setting.name, item)),
    }
}

fn to_row(name: &str, item: String) -> String {
    if name == registry::LEADER_ZONE.as_str() {
        return parse::zone(&item).unwrap_or(item);
    }
    parse::retention(&item)
        .ok()
        .filter(|_| name == registry::UNDELETE_RETENTION.as_str())
        .map_or(item, |seconds| seconds.to_string())
}

/// The item for the text of a row of its own.
pub fn from_row(name: &str, row: String) -> String {
    row.parse().ok().filter(|_| name == registry::UNDELETE_RETENTION.as_str()).map_or(row, units::duration_text)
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
    fn every_setting_with_a_row_of_its_own_has_its_key() {
        let rows = crate::settings::TABLE.iter().filter(|setting| setting.kind == Kind::Row);
        assert_eq!(Vec::from_iter(rows.map(|setting| setting.name)), OWN_ROWS.each_ref().map(SettingKey::as_str));
    }

    #[test]
    fn frozen_rows_stay_readable_and_keep_what_later_releases_add() {
        let values = r#""values":{"later":["x"],"relay":["a:25"],"relay-login":["ann\npw"]}"#;
        let stored: Stored = rewritten(&format!(r#"{{"revision":7,{values},"former_expiries_ms":[1000],"new":1}}"#));
        let (user, password) = Values::checked(&stored.values).unwrap().routing.relay().unwrap().login.clone().unwrap();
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
