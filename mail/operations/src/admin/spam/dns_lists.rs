//! Shows, chooses and tests the DNS lists.

use super::suggested::{self, SETTINGS, SUGGESTED};
use crate::admin::{Admin, settings};
use futures::future::join_all;
use mail_api::admin::{AdminError, DnsListChoice, DnsLists, Finding, SettingTexts, SettingsEdit, Severity};
use mail_junk::spam::lists_in_use::ListInUse;

/// The name of the check in findings.
pub(super) const CHECK: &str = "dns-lists";

pub(super) async fn show(admin: &Admin) -> Result<DnsLists, AdminError> {
    let mut items = settings::list(admin).await?;
    items.retain(|item| SETTINGS.contains(&item.name.as_str()));
    let masked = SettingTexts::from_iter(items.iter().map(|item| (item.name.clone(), item.cluster.clone())));

    let mut warnings = Vec::new();
    for own in items.iter().flat_map(|item| &item.overrides) {
        warnings.push(format!("node {} has its own {} ({}), which replaces this one", own.node, own.name, own.source));
    }
    warnings.extend(consequences(admin));

    Ok(DnsLists {
        suggested: SUGGESTED.iter().map(|list| list.shown(&masked)).collect(),
        has_spamhaus_key: suggested::key(&masked).is_some(),
        own: suggested::own_entries(&masked),
        warnings,
    })
}

/// Where other settings make the lists do more or less than count towards Junk.
fn consequences(admin: &Admin) -> Vec<String> {
    let values = admin.services.settings.current();
    let mut warnings = Vec::new();
    for (name, score) in [("reject-score", values.reject_score), ("quarantine-score", values.quarantine_score)] {
        warnings.extend(score.map(|score| format!("{name} is {score}, and the points of hosts count towards it")));
    }
    if !values.spam_filter {
        warnings.push("the spam filter is off, so no domains are looked up".to_owned());
    }
    warnings
}

pub(super) async fn choose(admin: &Admin, choice: DnsListChoice) -> Result<DnsLists, AdminError> {
    if !choice.on.is_empty() && !admin.refreshed().await.services.settings.current().spam_filter {
        let remedy = "first run: mailnode settings set spam-filter true";
        return Err(AdminError::refused("the lists give points to the spam filter, which is off").remedy(remedy));
    }

    let edit = move |old: &SettingTexts| {
        let values = suggested::chosen(old, &choice).map_err(|error| AdminError::refused(error.to_string()))?;
        Ok(SettingsEdit { values, ..SettingsEdit::default() })
    };
    settings::change_by(admin, false, edit).await?;
    show(admin).await
}

/// One finding for each list that this node uses.
pub(super) async fn test(admin: &Admin) -> Result<Vec<Finding>, AdminError> {
    let (services, dns) = (&admin.services, super::resolver(admin).await?);
    let lists = ListInUse::all(&services.settings.current());
    let faults = join_all(lists.iter().map(|list| list.probe(&services.spam, &*dns))).await;

    let findings = lists.iter().zip(faults).map(|(list, fault)| match fault {
        None => Finding::ok(CHECK, format!("{} answers", list.name())),
        Some(fault) => {
            Severity::Problem.finding(CHECK, format!("{} is ignored: {fault}", list.name()), list.remedy(fault))
        }
    });
    Ok(findings.collect())
}
