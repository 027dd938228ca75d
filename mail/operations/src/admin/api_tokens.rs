//! Tokens for the HTTP API: `mailnode_NAME_RANDOM`. Each is a setting of the directory that has only its hash.

use super::errors::{explained, unreadable};
use super::{Admin, roles};
use mail::auth::API_TOKEN_PREFIX;
use mail::ids;
use mail::limits::admin::{API_TOKEN_NAME_BYTES_MAX, API_TOKEN_VALID_DAYS_MAX, API_TOKENS_MAX};
use mail::time::rfc3339;
use mail_api::admin::{AdminError, ApiTokenItem, Caller, Role};
use mail_api::execute;
use model::directory::registry;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::{Feature, Refusal, Reply, UnixMillis};
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq;

execute! { admin: Admin, caller: Caller;
    ApiTokenCreate { name, role, valid_seconds } => create(admin, caller, name, role, valid_seconds).await,
    ApiTokenList => list(admin).await,
    ApiTokenRevoke { name } => {
        let missing = || AdminError::not_found(format!("{name}: no such token")).see("mailnode api-token list");
        let stored = stored(admin, &name)?.ok_or_else(missing)?;
        explained(swap(admin, &name, Some(stored), None).await?, &name, &[]).map(drop)
    },
}

/// Stored as JSON.
#[derive(Serialize, Deserialize)]
struct Row {
    hash: String,
    role: Role,
    created_by: String,
    created_at: UnixMillis,
    expires_at: UnixMillis,
}

/// The name and role of a valid token.
pub(super) fn verify<'a>(admin: &Admin, secret: &'a str) -> Result<Option<(&'a str, Role)>, AdminError> {
    let Some((name, _)) = secret.strip_prefix(API_TOKEN_PREFIX).and_then(|rest| rest.rsplit_once('_')) else {
        return Ok(None);
    };
    let matches = |row: &Row| row.hash.as_bytes().ct_eq(hash(secret).as_bytes()).into();
    Ok(unexpired(admin, name)?.filter(matches).map(|row| (name, row.role)))
}

pub(super) fn role(admin: &Admin, name: &str) -> Result<Option<Role>, AdminError> {
    Ok(unexpired(admin, name)?.map(|row| row.role))
}

async fn create(
    admin: &Admin,
    by: &Caller,
    name: String,
    role: Role,
    seconds: u64,
) -> Result<[ApiTokenItem; 1], AdminError> {
    admin.needs_format(Feature::Console, "creating API tokens").await?;
    check_name(&name)?;
    if !(1..=API_TOKEN_VALID_DAYS_MAX * 24 * 3600).contains(&seconds) {
        let reason = format!("a token must be valid for 1 second to {API_TOKEN_VALID_DAYS_MAX} days");
        return Err(AdminError::refused(reason));
    }
    if list(admin).await?.len() >= API_TOKENS_MAX {
        return Err(AdminError::refused(format!("a cluster can have {API_TOKENS_MAX} API tokens"))
            .remedy("revoke expired ones"));
    }
    let secret = format!("{API_TOKEN_PREFIX}{name}_{}", model::hex::encode(&ids::random::<24>()));
    let (role, created_at) = (roles::checked(admin, role)?, admin.services.clock.now());
    let expires_at = created_at + seconds * 1000;
    let row = Row { hash: hash(&secret), role, created_by: by.name.clone(), created_at, expires_at };
    match swap(admin, &name, None, Some(serde_json::json!(row).to_string())).await? {
        Reply::Refused(Refusal::Stale) => Err(AdminError::exists(format!("{name}: a token with this name exists"))),
        reply => explained(reply, &name, &[]).map(|_| [item(name, row, Some(secret))]),
    }
}

fn check_name(name: &str) -> Result<(), AdminError> {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    if is_plain && name.len() <= API_TOKEN_NAME_BYTES_MAX && name.starts_with(char::is_alphanumeric) {
        return Ok(());
    }
    Err(AdminError::refused(format!(
        "{name:?}: a token's name has up to {API_TOKEN_NAME_BYTES_MAX} ASCII letters, digits, '.', '_' and '-', and \
         begins with a letter or digit"
    )))
}

async fn list(admin: &Admin) -> Result<Vec<ApiTokenItem>, AdminError> {
    let rows = admin.read_directory(|rows| registry::API_TOKEN.all(rows)).await?;
    rows.into_iter().map(|(name, json)| Ok(item(name, parse(&json)?, None))).collect()
}

async fn swap(admin: &Admin, name: &str, old: Option<String>, new: Option<String>) -> Result<Reply, AdminError> {
    let swaps = vec![Swap::new(registry::API_TOKEN.of(name), old, new)];
    admin.try_to_change_directory(DirectoryCommand::SwapSettings { swaps }).await
}

fn stored(admin: &Admin, name: &str) -> Result<Option<String>, AdminError> {
    let setting = registry::API_TOKEN.of(name);
    admin.services.directory.with_rows(|rows| view::setting(rows, &setting)).map_err(unreadable)
}

fn unexpired(admin: &Admin, name: &str) -> Result<Option<Row>, AdminError> {
    let row = stored(admin, name)?.as_deref().map(parse).transpose()?;
    Ok(row.filter(|row| admin.services.clock.now() < row.expires_at))
}

fn parse(json: &str) -> Result<Row, AdminError> {
    serde_json::from_str(json).map_err(|error| AdminError::unavailable(format!("cannot read an API token: {error}")))
}

/// The secret is random, so a fast hash is enough.
fn hash(secret: &str) -> String {
    blake3::hash(secret.as_bytes()).to_string()
}

fn item(name: String, row: Row, secret: Option<String>) -> ApiTokenItem {
    let (created, expires) = (rfc3339(row.created_at), rfc3339(row.expires_at));
    ApiTokenItem { name, role: row.role, created_by: row.created_by, created, expires, secret }
}
