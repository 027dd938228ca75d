//! Lists and changes the cluster's settings. A change is planned from one view of the rows, and stored only if they are
//! still the same, so two changes that are valid alone cannot add up to a wrong combination.
//!
//! [`Nodes`] compares the overrides that the nodes have recorded.

mod name_notes;
pub(super) mod plan;
mod queued_mail;
pub(super) mod route_notes;
mod unit_notes;

use super::Admin;
use super::errors::{explained, refusal_words, unavailable};
use super::paging::fitting;
use crate::limits::settings::CHANGE_ATTEMPTS_MAX;
use mail_api::admin::SettingChange;
use mail_api::admin::{
    AdminError, SettingItem, SettingOverride, SettingSource, SettingTexts, SettingsEdit, SettingsOutcome,
    SettingsRevision,
};
use mail_api::execute;
use mail_core::directory::routing::OauthClient;
use mail_core::replication::audit::AuditScope;
use mail_core::settings::overrides::Summary;
use mail_core::settings::stored::{self, Stored};
use mail_core::settings::{Definition, TABLE, Values};
use mail_core::time::rfc3339;
use model::directory::registry::{JUNK_SINCE, SettingKey};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::{Feature, Refusal, Reply};
use std::collections::BTreeMap;

execute! { admin: Admin;
    SettingsList => list(admin).await,
    SettingsHistory => Ok(fitting(admin.refreshed().await.read_directory(stored::history).await?)),
    SettingsChange(edit) => change(if edit.dry_run { admin.refreshed().await } else { admin }, edit).await,
}

/// A sentence for each node that overrides settings so that it differs from the cluster's value or from another node.
///
/// # Errors
/// `Unavailable` when the rows cannot be read.
pub async fn differing_settings(admin: &Admin) -> Result<Vec<String>, AdminError> {
    Ok(Nodes::read(admin).await?.differences(&admin.read_directory(Stored::read).await?))
}

/// Sets a setting that has a row and a command of its own.
pub(super) async fn set_row(admin: &Admin, key: SettingKey, row: String) -> Result<(), AdminError> {
    let values = [(key.as_str().to_owned(), vec![stored::from_row(key.as_str(), row)])].into();
    change(admin, SettingsEdit { values, confirmed: true, ..SettingsEdit::default() }).await.map(drop)
}

pub(super) async fn list(admin: &Admin) -> Result<Vec<SettingItem>, AdminError> {
    admin.refreshed().await;
    let (stored, nodes) = (admin.read_directory(Stored::read_all).await?, Nodes::read(admin).await?);
    let overrides = admin.services.settings.overrides();
    let in_force = overrides.over(&stored.values);
    let items = TABLE.iter().map(|setting| {
        let (value, own) = (in_force.get(setting.name), overrides.0.get(setting.name));
        SettingItem {
            name: setting.name.to_owned(),
            section: setting.section.to_owned(),
            description: setting.help.to_owned(),
            is_list: setting.is_list(),
            value: value.map_or_else(|| stored.default_items(setting), |items| setting.shown(items)),
            source: match (own, value) {
                (Some((source, _)), _) => *source,
                (None, Some(_)) => SettingSource::Cluster,
                (None, None) => SettingSource::Default,
            },
            cluster: setting.shown(plan::items(&stored.values, setting.name)),
            overrides: nodes.overrides(|name| name == setting.name),
        }
    });
    Ok(items.collect())
}

pub(super) async fn change(admin: &Admin, edit: SettingsEdit) -> Result<SettingsOutcome, AdminError> {
    store(admin, edit.confirmed, move |_| Ok(edit.clone())).await
}

/// The previous release cannot read the third line of such a login.
fn adds_oauth_login(change: &SettingChange) -> bool {
    let is_login = matches!(change.name.as_str(), "relay-login" | "route-login");
    is_login && change.added.iter().any(|item| item.ends_with(&OauthClient::masked_login()))
}

/// As [`change`], for an edit that depends on the stored values. It is made anew for each attempt.
pub(super) async fn change_by(
    admin: &Admin,
    may_end_mail: bool,
    edit: impl Fn(&SettingTexts) -> Result<SettingsEdit, AdminError> + Clone + Send + 'static,
) -> Result<SettingsOutcome, AdminError> {
    store(admin, may_end_mail, edit).await
}

async fn store(
    admin: &Admin,
    may_end_mail: bool,
    edit: impl Fn(&SettingTexts) -> Result<SettingsEdit, AdminError> + Clone + Send + 'static,
) -> Result<SettingsOutcome, AdminError> {
    for _ in 0..CHANGE_ATTEMPTS_MAX {
        let (outcome, swaps, change) = prepare(admin, edit.clone()).await?;
        if let Some(name) = outcome.changes.iter().find(|change| adds_oauth_login(change)).map(|change| &change.name) {
            admin.needs_format(Feature::RelayOauth, &format!("using OAuth in {name}")).await?;
        }
        if swaps.is_empty() {
            return Ok(outcome);
        }
        if !may_end_mail {
            super::addresses::archives::check_routes(admin, &change.old.routing, &change.new.routing)?;
            queued_mail::check(admin, change).await?;
        }
        let reply = admin.try_to_change_directory(DirectoryCommand::SwapSettings { swaps }).await?;
        // For the next attempt, or so that the change is in force here when the command returns.
        let caught_up = admin.services.directory.catch_up_for_change(&admin.services.cluster).await;
        if reply != Reply::Refused(Refusal::Stale) {
            let too_long = format!("all values together can have {} KiB", model::limits::SETTING_BYTES_MAX / 1024);
            return explained(reply, "settings", &[(Refusal::Limit, AdminError::refused(too_long))]).map(|_| outcome);
        }
        caught_up.map_err(|error| unavailable(&error))?;
    }
    Err(AdminError::unavailable(format!("settings: {}", refusal_words(Refusal::Stale))))
}

/// The outcome of an edit if its swaps succeed. There are none when nothing is to be written.
async fn prepare(
    admin: &Admin,
    edit: impl Fn(&SettingTexts) -> Result<SettingsEdit, AdminError> + Send + 'static,
) -> Result<(SettingsOutcome, Vec<Swap>, queued_mail::Change), AdminError> {
    let nodes = Nodes::read(admin).await?;
    let now = admin.services.clock.now();
    let (time, node) = (rfc3339(now), admin.services.cluster.status().node_name);
    let actor = AuditScope::current().map(|scope| scope.row.record.actor.clone());
    let prepared = admin.read_directory(move |rows| {
        let old = Stored::read_all(rows)?;
        let (values, edit) = match edit(&old.values).and_then(|edit| Ok((plan::edited(&old, &edit)?, edit))) {
            Ok(planned) => planned,
            Err(error) => return Ok(Err(error)),
        };
        let changes = plan::changes(&old.values, &values);
        let overrides =
            nodes.overrides(|name| edit.values.contains_key(name) || changes.iter().any(|change| change.name == name));
        let mut warnings = name_notes::of_changes(rows, &changes)?;
        let change = queued_mail::Change { old: Values::of_stored(&old.values), new: Values::of_stored(&values) };
        let (old_routing, routing) = (&change.old.routing, &change.new.routing);
        warnings.extend(route_notes::of_changes(rows, routing, &changes)?);
        warnings.extend(route_notes::of_providers(old_routing, routing));
        warnings.extend(route_notes::of_lost_logins(old_routing, routing));
        warnings.extend(unit_notes::of_changes(&changes));
        let warnings = fitting(warnings);
        let (mut revision, mut swaps) = (old.revision, Vec::new());
        if !edit.dry_run && !changes.is_empty() {
            revision += 1;
            let restart = plan::junk_restart(&old.values, &values, view::setting(rows, &JUNK_SINCE)?, now);
            swaps =
                old.swaps(rows, values, SettingsRevision { revision, time, node, actor, changes: changes.clone() })?;
            swaps.extend(restart);
        }
        Ok(Ok((SettingsOutcome { revision, changes, overrides, warnings }, swaps, change)))
    });
    prepared.await?
}

/// By the names of the full nodes, then by those of the settings.
struct Nodes(BTreeMap<String, BTreeMap<String, Summary>>);

impl Nodes {
    pub async fn read(admin: &Admin) -> Result<Nodes, AdminError> {
        let (here, own) = (admin.services.cluster.node(), admin.services.settings.overrides().summaries());
        let nodes = admin.read_directory(move |rows| {
            let mut nodes = BTreeMap::new();
            for (node, row) in view::full_nodes(rows)?.into_iter().filter(|(_, row)| row.is_member()) {
                let recorded = if node == here { Some(own.clone()) } else { stored::overrides(rows, node)? };
                nodes.extend(recorded.map(|overrides| (row.facts.name, overrides)));
            }
            Ok(Nodes(nodes))
        });
        nodes.await
    }

    pub fn overrides(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<SettingOverride> {
        let mut found = Vec::new();
        for (node, overrides) in &self.0 {
            for (name, own) in overrides.iter().filter(|(name, _)| is_wanted(name)) {
                let (name, node) = (name.clone(), node.clone());
                found.push(SettingOverride { name, node, source: own.source, value: own.value.clone() });
            }
        }
        found
    }

    pub fn differences(&self, cluster: &Stored) -> Vec<String> {
        let sentences = self.0.iter().filter_map(|(node, overrides)| {
            let differing = TABLE.iter().filter_map(|setting| {
                let own = overrides.get(setting.name).filter(|own| self.differs(own, setting, cluster))?;
                Some(format!("{} ({})", setting.name, own.source))
            });
            let names = differing.collect::<Vec<_>>().join(", ");
            (!names.is_empty()).then(|| format!("settings differ on node {node}: {names}; see: mailnode settings list"))
        });
        sentences.collect()
    }

    /// While a setting is unset, the same flag on all nodes is no difference.
    fn differs(&self, own: &Summary, setting: &Definition, cluster: &Stored) -> bool {
        if let Some(items) = cluster.values.get(setting.name) {
            return !own.is_same(&Summary::of(setting, SettingSource::Cluster, items), setting);
        }
        let default = Summary::of(setting, SettingSource::Default, &cluster.default_items(setting));
        let mut all = self.0.values().map(|overrides| overrides.get(setting.name).unwrap_or(&default));
        !own.is_same(&default, setting) && all.any(|other| !own.is_same(other, setting))
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_login_with_oauth_needs_the_new_format() {
        for (name, login) in [("relay-login", "ann\npw"), ("route-login", "a.test:25=ann\npw")] {
            let needs = |item: &str| {
                let added = vec![mail_core::settings::find(name).unwrap().masked(item)];
                super::adds_oauth_login(&super::SettingChange { name: name.to_owned(), removed: Vec::new(), added })
            };
            assert_eq!([needs(login), needs(&format!("{login}\noauth a.test 1"))], [false, true]);
        }
    }
}
