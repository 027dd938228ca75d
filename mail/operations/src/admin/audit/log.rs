//! Reads the audit log, which is spread over all groups.

use super::subjects;
use crate::admin::Admin;
use crate::admin::errors::{blocking, no_leader};
use crate::admin::people::accounts;
use crate::limits::admin::{ADMIN_PAGE_ITEMS_MAX, AUDIT_SEARCHED_MAX, OPENINGS_LISTED_MAX};
use cluster::ReadView;
use futures::future::join_all;
use mail_api::admin::{AdminError, AuditItem, AuditPage, AuditQuery, Caller};
use mail_api::execute;
use mail_core::time::rfc3339;
use model::audit::{self, IdempotencyKey, Record, Row};
use model::{GroupId, OperationId, ReadError};
use std::cmp::Reverse;

execute! { admin: Admin, caller: Caller;
    Audit(query) => list(admin, caller, query).await,
}

async fn list(admin: &Admin, caller: &Caller, query: AuditQuery) -> Result<AuditPage, AdminError> {
    let invalid = || AdminError::refused("not a cursor of the audit log");
    let before = query.cursor.map(|cursor| OperationId::from_hex(&cursor).ok_or_else(invalid)).transpose()?;
    let (search, domains) = (query.search.unwrap_or_default().trim().to_lowercase(), caller.domains().map(Vec::from));
    let actor = caller.name.clone();
    let is_wanted = move |row: &Row| {
        let record = &row.record;
        let mut texts = [&record.actor, &record.action].into_iter().chain(&record.peer);
        domains.as_ref().is_none_or(|domains| concerns_only(row, domains, &actor))
            && texts.any(|text| text.to_lowercase().contains(&search))
    };
    let (views, unavailable) = open(admin).await;
    let limit = query.limit.clamp(1, ADMIN_PAGE_ITEMS_MAX);
    let (records, next) = blocking(move || page(&views, before, limit, is_wanted)).await?;
    Ok(AuditPage { items: records.into_iter().map(item).collect(), next: next.map(|id| id.to_hex()), unavailable })
}

/// A change in several domains has none in its record, and is shown to its actor. The name alone is not enough: it may
/// have had another role or owner then.
fn concerns_only(row: &Row, domains: &[String], actor: &str) -> bool {
    if let Some(domain) = &row.record.domain {
        return domains.contains(domain);
    }
    let named = subjects::of_row(row).domains;
    row.record.actor == actor && !named.is_empty() && named.iter().all(|domain| domains.contains(domain))
}

pub async fn openings(admin: &Admin, address: &str) -> Result<Vec<AuditItem>, AdminError> {
    Ok(opening_rows(admin, address).await?.into_iter().map(|row| AuditItem { peer: None, ..item(row) }).collect())
}

/// Who has created the latest password link of an account.
pub async fn link_creator(admin: &Admin, address: &str) -> Result<Option<String>, AdminError> {
    let mut rows = opening_rows(admin, address).await?.into_iter();
    Ok(rows.find(|row| subjects::of_row(row).is_password_link).map(|row| row.record.actor))
}

async fn opening_rows(admin: &Admin, address: &str) -> Result<Vec<Row>, AdminError> {
    let (account, _) = accounts::existing(admin, address)?;
    admin.read_directory(move |rows| audit::openings(rows, account, OPENINGS_LISTED_MAX)).await
}

/// By this node's replica.
pub fn with_key_in_directory(admin: &Admin, key: Option<IdempotencyKey>) -> Result<Option<Row>, AdminError> {
    let Some(key) = key else { return Ok(None) };
    admin.with_rows(|rows| audit::with_key(rows, &key))
}

/// With every acknowledged change.
pub async fn with_key(admin: &Admin, key: IdempotencyKey, in_shards: bool) -> Result<Option<Row>, AdminError> {
    if !in_shards {
        admin.catch_up().await?;
        return with_key_in_directory(admin, Some(key));
    }
    let (views, unavailable) = open(admin).await;
    match blocking(move || views.iter().find_map(|rows| audit::with_key(rows, &key).transpose()).transpose()).await? {
        None if !unavailable.is_empty() => Err(no_leader()),
        found => Ok(found),
    }
}

/// The wanted records, and where to go on.
fn page(
    views: &[ReadView],
    mut before: Option<OperationId>,
    limit: usize,
    is_wanted: impl Fn(&Row) -> bool,
) -> Result<(Vec<Row>, Option<OperationId>), ReadError> {
    let (mut found, mut searched) = (Vec::new(), 0);
    while searched < AUDIT_SEARCHED_MAX {
        let records = merged(views, before, if searched == 0 { limit + 1 } else { ADMIN_PAGE_ITEMS_MAX })?;
        if records.is_empty() {
            return Ok((found, None));
        }
        searched += records.len();
        for row in records {
            let is_wanted = is_wanted(&row);
            if is_wanted && found.len() == limit {
                return Ok((found, before));
            }
            before = Some(row.record.id);
            found.extend(is_wanted.then_some(row));
        }
    }
    Ok((found, before))
}

/// The newest `count` records of all groups, each once.
fn merged(views: &[ReadView], before: Option<OperationId>, count: usize) -> Result<Vec<Row>, ReadError> {
    let mut records = Vec::new();
    for rows in views {
        records.extend(audit::list(rows, before, count)?);
        records.sort_by_key(|Row { record, .. }| (Reverse(record.id), record.is_unfinished));
        records.dedup_by_key(|row| row.record.id);
        records.truncate(count);
    }
    Ok(records)
}

/// The rows of all groups, the directory first, and the names of those that are stale or missing.
async fn open(admin: &Admin) -> (Vec<ReadView>, Vec<String>) {
    let cluster = &admin.services.cluster;
    let groups: Vec<_> = [GroupId::DIRECTORY].into_iter().chain(cluster.shards()).collect();
    let latest = join_all(groups.iter().map(|group| cluster.read(*group))).await;
    let (mut views, mut unavailable) = (Vec::new(), Vec::new());
    for (group, rows) in groups.into_iter().zip(latest) {
        unavailable.extend(rows.is_err().then(|| group.to_string()));
        views.extend(rows.or_else(|_| cluster.read_stale(group)).ok());
    }
    (views, unavailable)
}

fn item(row: Row) -> AuditItem {
    let Record { id, actor, interface, peer, node, action, is_unfinished: unfinished, .. } = row.record;
    AuditItem { id: id.to_hex(), time: rfc3339(id.millis()), actor, interface, peer, node, action, unfinished }
}
