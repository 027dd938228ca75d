//! Formats sources, steps and reports for the terminal.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print, show};
use crate::cli::operation::status::count;
use mail_api::admin::{AuthStep, Source, SourceItem, SourceStored, SyncReport};
use node_server::terminal::printable::printable;
use node_server::terminal::table;
use serde_json::{Value, json};

const PEM_START: &str = "-----BEGIN CERTIFICATE-----";

pub fn sources(items: &[SourceItem], how: Listing) -> Result<Exit, Failure> {
    show(items, how, &["NAME", "KIND", "DOMAINS", "USERS", "SYNC"], |SourceItem { source, sync, .. }| {
        let mut row = vec![source.name.clone(), source.options.kind().to_owned(), source.domains.join(" ")];
        row.extend(sync.iter().flat_map(|sync| [sync.users.to_string(), text(&json!(sync.state))]));
        row
    })
}

/// Leaves out the options that are not set.
pub fn source(item: &SourceItem, how: Listing) -> Result<Exit, Failure> {
    if how.json {
        return json(item);
    }
    let (source, kind, mut rows) = (&item.source, item.source.options.kind(), Vec::new());
    let mut add = |label: &str, value: Value| rows.push(vec![label.replace('_', "-"), text(&value)]);
    let duration = |seconds| humantime::format_duration(std::time::Duration::from_secs(seconds)).to_string();
    add("name", json!(source.name));
    add("kind", json!(kind));
    add("domains", json!(source.domains));
    add("adopt", json!(source.adopt));
    add("group-prefix", json!(source.group_prefix));
    add("merge-groups", json!(source.merge_groups));
    add("sync-interval", json!(source.sync_interval_seconds.map(duration)));
    add("outage-grace", json!((source.outage_grace_seconds > 0).then(|| duration(source.outage_grace_seconds))));
    add("timeout", json!(source.timeout_seconds.map(duration)));
    for (name, value) in json!(source.options).get(kind).and_then(Value::as_object).into_iter().flatten() {
        add(name, value.clone());
    }
    add("redirect-uri", json!(item.redirect_uri));
    if let Some(sync) = &item.sync {
        add("sync", json!(sync.state));
        add("users", json!(sync.users));
        add("last change", json!(sync.changed_at));
        sync.warnings.iter().for_each(|warning| add("warning", json!(warning)));
    }
    add("problem", json!(item.problem));
    rows.retain(|row| !row.iter().any(String::is_empty));
    print(&table(&rows))
}

fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::Bool(is_on) => if *is_on { "yes" } else { "no" }.to_owned(),
        Value::Number(number) => number.to_string(),
        Value::String(pem) if pem.contains(PEM_START) => pem.matches(PEM_START).count().to_string(),
        Value::String(text) => text.clone(),
        Value::Array(items) => Vec::from_iter(items.iter().map(text)).join(" "),
        Value::Object(map) => {
            Vec::from_iter(map.iter().map(|(key, value)| format!("{key}={}", text(value)))).join("; ")
        }
    }
}

pub fn steps(steps: &[AuthStep]) -> String {
    let row =
        |step: &AuthStep| vec![if step.ok { "ok" } else { "failed" }.into(), step.name.clone(), step.detail.clone()];
    table(&Vec::from_iter(steps.iter().map(row)))
}

pub fn stored(source: &Source, stored: &SourceStored) -> String {
    let (name, domain) = (&source.name, source.domains.first().map_or("", String::as_str));
    let mut text = format!("{}{}stored the login source {name}; next:\n", steps(&stored.steps), adoptions(stored));
    if let Some(uri) = &stored.redirect_uri {
        text += &format!("  register this redirect URI at the provider: {uri}\n");
    }
    if source.has_passwords() {
        text += &format!("  mailnode auth sync {name}\n");
    }
    format!("{text}  mailnode auth test USER@{domain}\n")
}

fn adoptions(stored: &SourceStored) -> String {
    if stored.adoptable.is_empty() {
        return String::new();
    }
    let mut text = "each of these accounts goes to whichever user has its address in the source:\n".to_owned();
    text.extend(stored.adoptable.iter().map(|address| format!("  {}\n", printable(address))));
    text.extend((stored.adoptable_omitted > 0).then(|| format!("  and {} more\n", stored.adoptable_omitted)));
    text + "so do accounts that you add later; if an address has changed hands, use --adopt false and auth link\n"
}

pub fn report(report: &SyncReport) -> String {
    let mut text = String::from_iter(report.changes.iter().map(|change| format!("{}\n", printable(change))));
    text.extend(report.warnings.iter().map(|warning| format!("warning: {}\n", printable(warning))));
    let counts = [
        (report.created, "created"),
        (report.adopted, "adopted"),
        (report.renamed, "renamed"),
        (report.updated, "updated"),
        (report.disabled, "disabled"),
        (report.enabled, "enabled"),
        (report.vanished, "vanished"),
    ];
    let counts = counts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}"));
    let summary = match Vec::from_iter(counts).join(", ") {
        none if none.is_empty() => "no changes".to_owned(),
        planned if report.dry_run || report.stopped.is_some() => format!("not applied: {planned}"),
        applied => applied,
    };
    format!("{text}{}: {}; {summary}\n", report.source, count(report.users, "user", "users"))
}
