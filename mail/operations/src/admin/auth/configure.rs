//! Validates, probes, stores and removes login sources.

use super::{named, redirect_uri, within_time_limit};
use crate::admin::Admin;
use crate::admin::arguments::{existing_domain, group};
use crate::admin::errors::{no_domain, unreadable};
use crate::admin::paging::fitting;
use crate::admin::people::withheld;
use crate::limits::admin::{
    SOURCE_NAME_BYTES_MAX, SOURCE_PERIOD_SECONDS_MAX, SOURCE_TIMEOUT_SECONDS_MAX, SOURCES_BYTES_MAX,
};
use mail_api::admin::AdminError;
use mail_api::admin::{
    AuthStep, LdapOptions, LdapPreset, SECRET_MASK, Source, SourceChange, SourceOptions, SourceStored,
};
use mail_logins::sources::{Steps, adoption, configured};
use model::Read;
use model::directory::links::{self, LinkKind};
use model::directory::registry;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::limits::SETTING_BYTES_MAX;
use std::collections::{BTreeMap, BTreeSet};

/// The configuration that a change is checked against.
struct Snapshot {
    revision: Option<String>,
    json: BTreeMap<String, String>,
    sources: Vec<Source>,
}

impl Snapshot {
    async fn read(admin: &Admin) -> Result<Snapshot, AdminError> {
        let read = admin.read_directory(|rows| {
            let revision = view::setting(rows, &registry::AUTH_REVISION)?;
            Ok(Snapshot { revision, json: registry::AUTH_SOURCE.all(rows)?, sources: configured(rows)? })
        });
        read.await
    }

    async fn swap(mut self, admin: &Admin, name: &str, json: Option<String>) -> Result<(), AdminError> {
        let (old, bytes) = (self.json.remove(name), json.as_ref().map_or(0, String::len));
        if bytes > SETTING_BYTES_MAX || self.json.values().map(String::len).sum::<usize>() + bytes > SOURCES_BYTES_MAX {
            return Err(AdminError::refused(format!(
                "a source can have at most {SETTING_BYTES_MAX} bytes of options, and all together {SOURCES_BYTES_MAX}"
            )));
        }
        let next = self.revision.as_ref().and_then(|text| text.parse::<u64>().ok()).unwrap_or(0) + 1;
        let mut swaps = vec![Swap::new(registry::AUTH_REVISION, self.revision, Some(next.to_string()))];
        if json.is_none() {
            let row = registry::AUTH_STATUS.of(name);
            let status = admin.with_rows(|rows| view::setting(rows, &row))?;
            swaps.push(Swap::new(row, status, None));
        }
        swaps.push(Swap::new(registry::AUTH_SOURCE.of(name), old, json));
        admin.change_directory(DirectoryCommand::SwapSettings { swaps }).await?;
        admin.catch_up().await
    }
}

pub async fn add(admin: &Admin, mut change: SourceChange) -> Result<SourceStored, AdminError> {
    let (snapshot, name) = (Snapshot::read(admin).await?, &change.source.name);
    let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    if !(1..=SOURCE_NAME_BYTES_MAX).contains(&name.len()) || name.starts_with('-') || !name.bytes().all(is_allowed) {
        return Err(AdminError::refused(format!(
            "{name:?}: a name has 1 to {SOURCE_NAME_BYTES_MAX} lower-case letters, digits and inner hyphens"
        )));
    }
    if snapshot.sources.iter().any(|source| source.name == *name) {
        let error = AdminError::exists(format!("the login source {name} already exists"));
        return Err(error.remedy("choose another name, or change it with: mailnode auth set"));
    }
    unmask(&mut change.source.options, None)?;
    store(admin, snapshot, change).await
}

pub async fn set(admin: &Admin, mut change: SourceChange) -> Result<SourceStored, AdminError> {
    let snapshot = Snapshot::read(admin).await?;
    let old = named(admin, &change.source.name)?;
    if old.options.kind() != change.source.options.kind() {
        return Err(AdminError::refused(format!(
            "{} is of the kind {}, which cannot change",
            old.name,
            old.options.kind()
        )));
    }
    if let (SourceOptions::Pam(before), SourceOptions::Pam(after)) = (&old.options, &change.source.options)
        && before.link_by_uid != after.link_by_uid
    {
        let advice = "remove the source, and add it under a new name with --adopt";
        return Err(
            AdminError::refused("link-by-uid cannot change, since no account would match its user").remedy(advice)
        );
    }
    if let (SourceOptions::Ldap(before), SourceOptions::Ldap(after)) = (&old.options, &change.source.options)
        && id_attribute(before) != id_attribute(after)
        && !admin.with_rows(|rows| links::accounts(rows, LinkKind::Password, &old.name))?.is_empty()
    {
        let advice = "remove the source, and add it under a new name with --adopt";
        return Err(
            AdminError::refused("the id attribute cannot change, since no account would match its user").remedy(advice)
        );
    }
    unmask(&mut change.source.options, Some(old.options))?;
    store(admin, snapshot, change).await
}

/// The attribute that links accounts to users, in lower case.
fn id_attribute(options: &LdapOptions) -> String {
    let of_preset = if options.preset == LdapPreset::Ad { "objectGUID" } else { "entryUUID" };
    options.attributes.get("id").map_or_else(|| of_preset.to_owned(), |names| names.join(",")).to_ascii_lowercase()
}

pub async fn remove(admin: &Admin, name: &str) -> Result<(), AdminError> {
    let snapshot = Snapshot::read(admin).await?;
    named(admin, name)?;
    withheld::check_domains(admin, name, &[]).await?;
    snapshot.swap(admin, name, None).await
}

async fn store(admin: &Admin, snapshot: Snapshot, change: SourceChange) -> Result<SourceStored, AdminError> {
    let mut source = change.source;
    source.domains = local_domains(admin, &source.domains)?;
    check_overlap(&source, &snapshot.sources)?;
    check_periods(&source)?;
    normalise_groups(&mut source)?;
    let (client, steps) = (admin.services.sources.new_client(&source).map_err(AdminError::refused)?, Steps::default());
    if change.probe
        && let Err(error) = within_time_limit(&source, client.probe(&steps)).await
    {
        return Err(probe_failure(&steps.into_list(), &error.to_string()));
    }
    let json = serde_json::to_string(&source).map_err(|error| AdminError::refused(error.to_string()))?;
    // Before a run can adopt them.
    let adopter = source.clone();
    let look = move |rows: &dyn Read| adoption::adoptable(rows, &adopter).map(|all| (all.len(), fitting(all)));
    let (count, adoptable) = admin.read_directory(look).await?;
    withheld::check_domains(admin, &source.name, &source.domains).await?;
    snapshot.swap(admin, &source.name, Some(json)).await?;
    let (redirect_uri, adoptable_omitted) = (redirect_uri(admin, &source), (count - adoptable.len()) as u64);
    Ok(SourceStored { steps: steps.into_list(), redirect_uri, adoptable, adoptable_omitted })
}

/// A refusal, because `Unavailable` would tell a client that the outcome is unknown.
fn probe_failure(steps: &[AuthStep], cause: &str) -> AdminError {
    let step = steps.iter().rfind(|step| !step.ok).map_or("probe", |step| &step.name);
    AdminError::refused(format!(
        "the step \"{step}\" failed: {}.\nNothing was stored. Fix the cause and try again, or store the source \
         without trying it (--no-probe).",
        cause.replace('\n', " ").trim_end_matches('.')
    ))
}

/// Keeps their order: PAM users have their addresses in the first.
fn local_domains(admin: &Admin, typed: &[String]) -> Result<Vec<String>, AdminError> {
    if typed.is_empty() {
        return Err(AdminError::refused("a login source needs at least one domain (--domain)"));
    }
    let (directory, mut domains) = (&admin.services.directory, Vec::new());
    for name in typed {
        let domain = existing_domain(admin, name)?;
        if !directory.is_local_domain(&domain).map_err(unreadable)? {
            return Err(no_domain().about(name).into_refused());
        }
        if !domains.contains(&domain) {
            domains.push(domain);
        }
    }
    Ok(domains)
}

fn check_overlap(source: &Source, all: &[Source]) -> Result<(), AdminError> {
    for other in all.iter().filter(|other| other.name != source.name && other.has_passwords() == source.has_passwords())
    {
        if let Some(domain) = other.domains.iter().find(|domain| source.domains.contains(domain)) {
            let rule = "a domain can have one source of passwords and one OpenID provider";
            return Err(AdminError::refused(format!("{domain} already has the login source {}; {rule}", other.name)));
        }
    }
    Ok(())
}

/// Empty values turn the options off.
fn normalise_groups(source: &mut Source) -> Result<(), AdminError> {
    source.group_prefix = source.group_prefix.as_deref().filter(|prefix| !prefix.is_empty()).map(group).transpose()?;
    let typed = source.merge_groups.iter().flatten().filter(|name| !name.is_empty());
    let merged = typed.map(|name| group(name)).collect::<Result<BTreeSet<String>, AdminError>>()?;
    source.merge_groups = (!merged.is_empty()).then(|| Vec::from_iter(merged));
    if !source.has_passwords() && (source.group_prefix.is_some() || source.merge_groups.is_some()) {
        return Err(AdminError::refused("an OpenID provider has no groups"));
    }
    Ok(())
}

fn check_periods(source: &Source) -> Result<(), AdminError> {
    if source.timeout_seconds.is_some_and(|seconds| !(1..=SOURCE_TIMEOUT_SECONDS_MAX).contains(&seconds)) {
        return Err(AdminError::refused(format!("the timeout must be 1 to {SOURCE_TIMEOUT_SECONDS_MAX} seconds")));
    }
    let longest = source.outage_grace_seconds.max(source.sync_interval_seconds.unwrap_or(0));
    if longest > 0 && !source.has_passwords() {
        return Err(AdminError::refused("an OpenID provider has no sync interval and no outage grace"));
    }
    if longest > SOURCE_PERIOD_SECONDS_MAX {
        let days = SOURCE_PERIOD_SECONDS_MAX / 86_400;
        return Err(AdminError::refused(format!("the sync interval and the outage grace can be at most {days} days")));
    }
    Ok(())
}

/// Replaces a masked secret by the stored one, unless that would disclose it to a new server (I14).
fn unmask(new: &mut SourceOptions, old: Option<SourceOptions>) -> Result<(), AdminError> {
    let mut old = old.filter(|old| has_no_new_recipient(new, old));
    if let Some(secret) = new.secret().filter(|secret| secret.0 == SECRET_MASK) {
        let reason = "give the bind password or client secret again (--bind-password-file, --client-secret-file): \
            a stored one is kept only while the servers, the issuer and the TLS options stay the same";
        *secret = old.as_mut().and_then(SourceOptions::secret).cloned().ok_or_else(|| AdminError::refused(reason))?;
    }
    Ok(())
}

fn has_no_new_recipient(new: &SourceOptions, old: &SourceOptions) -> bool {
    let servers =
        |options: &LdapOptions| BTreeSet::from_iter(options.urls.iter().chain(&options.referral_urls).cloned());
    match (new, old) {
        (SourceOptions::Ldap(new), SourceOptions::Ldap(old)) => {
            servers(new).is_subset(&servers(old))
                && new.ca_certificates == old.ca_certificates
                && (old.plaintext || !new.plaintext)
        }
        (SourceOptions::Oidc(new), SourceOptions::Oidc(old)) => {
            new.issuer == old.issuer && new.ca_certificates == old.ca_certificates
        }
        _ => false,
    }
}
