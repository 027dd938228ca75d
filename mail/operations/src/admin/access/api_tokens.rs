//! Tokens for the HTTP API: `mailnode_NAME_RANDOM`. Each is a setting of the directory that has only its hash.

use super::roles;
use crate::admin::Admin;
use crate::admin::errors::{explained, unreadable};
use crate::limits::admin::{API_TOKEN_NAME_BYTES_MAX, API_TOKEN_VALID_DAYS_MAX, API_TOKENS_MAX};
use mail_api::admin::{AdminError, ApiTokenItem, Caller, Interface, LeaveStep, LeaveStepKind, Note, Role, RoleName};
use mail_api::execute;
use mail_core::ids;
use mail_core::time::rfc3339;
use mail_logins::auth::API_TOKEN_PREFIX;
use mail_logins::auth::api_tokens::{TokenRow as Row, all, made_by};
use model::directory::registry;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::{AccountId, Read, ReadError, Refusal, Reply, UnixMillis};
use subtle::ConstantTimeEq;

execute! { admin: Admin, caller: Caller;
    ApiTokenCreate { name, role, valid_seconds } => create(admin, caller, name, role, valid_seconds).await,
    ApiTokenList => list(admin).await,
    ApiTokenRevoke { name } => revoke(admin, &name).await,
}

pub(in crate::admin) async fn revoke(admin: &Admin, name: &str) -> Result<(), AdminError> {
    let missing = || AdminError::not_found(format!("{name}: no such token")).see("mailnode api-token list");
    let stored = stored(admin, name)?.ok_or_else(missing)?;
    explained(swap(admin, name, Some(stored), None).await?, name, &[]).map(drop)
}

/// Takes a domain out of a token's role, and revokes a token that has no other.
pub(in crate::admin) async fn take_domain(admin: &Admin, name: &str, domain: &str) -> Result<(), AdminError> {
    let Some(stored) = stored(admin, name)? else { return Ok(()) };
    let mut row = parse(&stored)?;
    row.role.domains.retain(|other| other != domain);
    let new = (!row.role.domains.is_empty()).then(|| serde_json::json!(row).to_string());
    explained(swap(admin, name, Some(stored), new).await?, name, &[]).map(drop)
}

/// A warning for each token that an account has created, and whose role it cannot use.
pub(in crate::admin) fn stopped(admin: &Admin, account: AccountId) -> Result<Vec<Note>, AdminError> {
    let now = admin.services.clock.now();
    let mut notes = Vec::new();
    for name in admin.with_rows(|rows| made_by(rows, account, now))? {
        if valid(admin, &name)?.is_none() {
            notes.push(Note::for_admins(format!("its API token {name} no longer works; replace it if it is in use")));
        }
    }
    Ok(notes)
}

/// Names the tokens that end with the removal of an account, to those who may see tokens.
pub(in crate::admin) fn removal_steps(
    admin: &Admin,
    caller: &Caller,
    account: AccountId,
) -> Result<Vec<LeaveStep>, AdminError> {
    if caller.role.name != RoleName::Admin {
        return Ok(Vec::new());
    }
    let names = admin.with_rows(|rows| made_by(rows, account, admin.services.clock.now()))?;
    let step = |name| LeaveStep { kind: LeaveStepKind::ApiToken, text: format!("stop the API token {name}") };
    Ok(names.into_iter().map(step).collect())
}

/// The account behind a caller, also behind a token.
fn creator(admin: &Admin, by: &Caller) -> Result<Option<u64>, AdminError> {
    let directory = &admin.services.directory;
    let account = match (by.interface, by.name.strip_prefix(roles::TOKEN)) {
        (Interface::Api, Some(name)) => match valid(admin, name)? {
            Some(parent) => directory.with_rows(|rows| parent.account(rows)),
            None => return Err(AdminError::forbidden(format!("{} is no longer valid", by.name))),
        },
        (Interface::Console, _) => directory.with_rows(|rows| view::account_id(rows, &by.name)),
        _ => Ok(None),
    };
    Ok(account.map_err(unreadable)?.map(|account| account.0))
}

/// The name and role of a valid token.
pub(in crate::admin) fn verify<'a>(admin: &Admin, secret: &'a str) -> Result<Option<(&'a str, Role)>, AdminError> {
    let Some((name, _)) = secret.strip_prefix(API_TOKEN_PREFIX).and_then(|rest| rest.rsplit_once('_')) else {
        return Ok(None);
    };
    let matches = |row: &Row| row.hash.as_bytes().ct_eq(hash(secret).as_bytes()).into();
    Ok(valid(admin, name)?.filter(matches).map(|row| (name, row.role)))
}

pub(in crate::admin) fn role(admin: &Admin, name: &str) -> Result<Option<Role>, AdminError> {
    Ok(valid(admin, name)?.map(|row| row.role))
}

async fn create(
    admin: &Admin,
    by: &Caller,
    name: String,
    role: Role,
    seconds: u64,
) -> Result<[ApiTokenItem; 1], AdminError> {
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
    let (created_by, creator) = (by.name.clone(), creator(admin, by)?);
    let row = Row { hash: hash(&secret), role, created_by, created_at, expires_at, creator };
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
    let now = admin.services.clock.now();
    let read = move |rows: &dyn Read| {
        let listed = |(name, row): (String, Row)| {
            let refusal = refusal(rows, &row, now)?;
            Ok(ApiTokenItem { refusal, ..item(name, row, None) })
        };
        all(rows)?.into_iter().map(listed).collect::<Result<_, ReadError>>()
    };
    admin.read_directory(read).await
}

/// A token works until it expires, while its creator can use its role.
fn refusal(rows: &dyn Read, token: &Row, now: UnixMillis) -> Result<Option<String>, ReadError> {
    if now >= token.expires_at {
        return Ok(Some("it has expired".to_owned()));
    }
    Ok(token.loss(rows)?.map(|loss| format!("its creator {loss}")))
}

async fn swap(admin: &Admin, name: &str, old: Option<String>, new: Option<String>) -> Result<Reply, AdminError> {
    let swaps = vec![Swap::new(registry::API_TOKEN.of(name), old, new)];
    admin.try_to_change_directory(DirectoryCommand::SwapSettings { swaps }).await
}

fn stored(admin: &Admin, name: &str) -> Result<Option<String>, AdminError> {
    let setting = registry::API_TOKEN.of(name);
    admin.with_rows(|rows| view::setting(rows, &setting))
}

fn valid(admin: &Admin, name: &str) -> Result<Option<Row>, AdminError> {
    let Some(row) = stored(admin, name)?.as_deref().map(parse).transpose()? else { return Ok(None) };
    let refusal = admin.with_rows(|rows| refusal(rows, &row, admin.services.clock.now()))?;
    Ok(refusal.is_none().then_some(row))
}

fn parse(json: &str) -> Result<Row, AdminError> {
    Row::parse(json).map_err(unreadable)
}

/// The secret is random, so a fast hash is enough.
fn hash(secret: &str) -> String {
    blake3::hash(secret.as_bytes()).to_string()
}

fn item(name: String, row: Row, secret: Option<String>) -> ApiTokenItem {
    let (created, expires) = (rfc3339(row.created_at), rfc3339(row.expires_at));
    ApiTokenItem { name, role: row.role, created_by: row.created_by, created, expires, refusal: None, secret }
}
