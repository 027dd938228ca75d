//! The cluster's settings. Every value is a list of texts in the syntax of the flags; a single value has one item.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use utoipa::ToSchema;

/// Replaces a secret in replies. In a command, an item that contains it means the stored item that is shown so.
pub const SECRET_MASK: &str = "(secret)";

/// Values by the names of their settings. A login is the user name and the password on two lines.
pub type SettingTexts = BTreeMap<String, Vec<String>>;

/// A change of several settings.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SettingsEdit {
    /// The new values. An empty list unsets.
    pub values: SettingTexts,
    /// Also unsets every setting that is not in `values`.
    pub replace: bool,
    /// Only checks, and reports what would change.
    pub dry_run: bool,
    /// Allows a shorter retention, a replacement by nothing, and another relay for the stored login.
    pub confirmed: bool,
}

/// Where a value comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SettingSource {
    /// It is not set anywhere.
    Default,
    /// The replicated settings.
    Cluster,
    /// A node's configuration file.
    File,
    /// A node's environment.
    Environment,
    /// A node's command line.
    Flag,
}

/// One setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SettingItem {
    /// The name of its flag.
    pub name: String,
    /// Its heading in the reference.
    pub section: String,
    /// Its help text.
    pub description: String,
    /// Whether it takes several items.
    pub is_list: bool,
    /// The value in force on the node that answers.
    pub value: Vec<String>,
    /// The source of `value`.
    pub source: SettingSource,
    /// The replicated value; empty when unset.
    pub cluster: Vec<String>,
    /// The nodes that have their own value.
    pub overrides: Vec<SettingOverride>,
}

/// A value that a node was last started with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SettingOverride {
    /// The setting.
    pub name: String,
    /// The node's name.
    pub node: String,
    /// A flag, the environment or the file.
    pub source: SettingSource,
    /// A long list is abridged.
    pub value: Vec<String>,
}

/// The difference in one setting. Stored in the history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SettingChange {
    /// The setting.
    pub name: String,
    /// The old value, or the items that left a list.
    pub removed: Vec<String>,
    /// The new value, or the items that entered a list.
    pub added: Vec<String>,
}

/// The result of a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SettingsOutcome {
    /// The revision that is now in force.
    pub revision: u64,
    /// Empty when the settings were so already.
    pub changes: Vec<SettingChange>,
    /// Where the named or changed settings have no effect.
    pub overrides: Vec<SettingOverride>,
    /// Sentences about consequences of the new values that may not be meant.
    pub warnings: Vec<String>,
}

/// An entry of the history. Stored as JSON, so a field is only ever added with a default.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SettingsRevision {
    /// Counts the changes from 1.
    pub revision: u64,
    /// RFC 3339.
    pub time: String,
    /// The node that took the command.
    pub node: String,
    /// Who made it, as in the audit log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<String>,
    /// Long lists are abridged.
    pub changes: Vec<SettingChange>,
}

impl fmt::Display for SettingSource {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            SettingSource::Default => "default",
            SettingSource::Cluster => "cluster",
            SettingSource::File => "file",
            SettingSource::Environment => "environment",
            SettingSource::Flag => "flag",
        })
    }
}
