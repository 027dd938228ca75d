//! Global Sieve scripts, and those of accounts with their failures.

use super::Admin;
use super::errors::{about, interrupted, transient, unreadable};
use super::people::accounts::{existing, owner};
use mail_api::admin::{AdminError, SieveFailureItem, UserScriptItem, UserScriptText};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_core::time::rfc3339;
use mail_core::units::size_text;
use mail_flow::scripts::global::GLOBAL_SCRIPT_BYTES_MAX;
use mail_flow::scripts::targets::{self, ScriptTargets};
use mail_flow::scripts::{AccountScripts, stored};
use model::directory::row::SettingValue;
use model::directory::{DirectoryCommand, registry};
use protocols_imap::managesieve::Scripts;
use protocols_jmap::{SieveFailure, failures as latest};
use protocols_sieve::compile_new;
use std::collections::BTreeMap;

/// The longest name, in bytes.
const NAME_BYTES_MAX: usize = 100;

execute! { admin: Admin;
    SieveSet { name, text } => set(admin, &name, text).await,
    SieveList => list(admin),
    SieveFailures { address } => failures(admin, &address).await,
    UserScriptList { address } => scripts(admin, &owner(admin, &address)?).await,
    UserScriptShow { address, name } => show(admin, &owner(admin, &address)?, name).await,
    UserScriptDeactivate { address } => deactivate(admin, &owner(admin, &address)?).await,
}

/// The scripts of an account, by name.
pub(super) async fn scripts(admin: &Admin, owner: &Account) -> Result<Vec<UserScriptItem>, AdminError> {
    let (directory, account) = (admin.services.directory.clone(), owner.id);
    let read = admin.services.mailboxes.read(owner.shard, move |rows| targets::of(rows, &directory, account));
    let item = |script: ScriptTargets| UserScriptItem {
        name: script.name,
        active: script.is_active,
        in_use: script.is_in_use,
        local_targets: script.local,
        outside_targets: script.outside,
        computed_targets: script.has_computed,
    };
    Ok(read.await.map_err(interrupted)?.into_iter().map(item).collect())
}

async fn show(admin: &Admin, owner: &Account, name: Option<String>) -> Result<UserScriptText, AdminError> {
    let account = owner.id;
    let read = admin.services.mailboxes.read(owner.shard, move |rows| stored::scripts(rows, account));
    let mut all = read.await.map_err(interrupted)?.into_iter().map(|(_, script)| script);
    let found = all.find(|script| name.as_ref().map_or(script.is_active, |name| script.name == *name));
    let reason = if name.is_some() { "no such script" } else { "no script is active" };
    let missing = || AdminError::not_found(reason).about(&owner.address).see("mailnode sieve list");
    found.map(|script| UserScriptText { name: script.name, text: script.text }).ok_or_else(missing)
}

pub(super) async fn deactivate(admin: &Admin, owner: &Account) -> Result<(), AdminError> {
    let scripts = AccountScripts::new(admin.services.mailboxes.clone(), owner.clone());
    let failed = |_| AdminError::unavailable("the script was not deactivated").remedy("repeat the command");
    scripts.activate(None).await.map_err(failed)
}

fn list(admin: &Admin) -> Result<BTreeMap<String, String>, AdminError> {
    admin.with_rows(|rows| registry::SIEVE_SCRIPT.all(rows))
}

/// The latest failure of each script of an account.
async fn failures(admin: &Admin, name: &str) -> Result<Vec<SieveFailureItem>, AdminError> {
    let (account, row) = existing(admin, name)?;
    let rows = admin.services.cluster.read(row.shard).await.map_err(transient)?;
    let item = |(_, script, failure): (String, String, SieveFailure)| SieveFailureItem {
        script,
        failed: rfc3339(failure.failed_at),
        message: failure.message_id,
        line: failure.line,
        error: failure.description,
    };
    let all = latest(&rows, account).map_err(unreadable)?;
    Ok(all.into_iter().map(item).collect())
}

async fn set(admin: &Admin, name: &str, text: Option<String>) -> Result<(), AdminError> {
    let refused = |reason: &str| Err(AdminError::refused(format!("{name}: {reason}")));
    if name.is_empty() || name.len() > NAME_BYTES_MAX || name.chars().any(char::is_control) {
        return refused(&format!("invalid script name: use 1 to {NAME_BYTES_MAX} bytes without control characters"));
    }
    match &text {
        Some(text) if text.len() > GLOBAL_SCRIPT_BYTES_MAX => {
            return refused(&format!("a global script is limited to {}", size_text(GLOBAL_SCRIPT_BYTES_MAX as u64)));
        }
        Some(text) => {
            if let Err(errors) = compile_new(text.as_bytes(), admin.services.settings.current().sieve_redirects) {
                let errors: Vec<_> = errors.iter().map(ToString::to_string).collect();
                return refused(&errors.join("; "));
            }
        }
        None => {
            if !list(admin)?.contains_key(name) {
                return Err(AdminError::not_found(format!("{name}: no such script")).see("mailnode sieve global list"));
            }
        }
    }
    let command = DirectoryCommand::SetSetting { name: registry::SIEVE_SCRIPT.of(name), value: text.map(SettingValue) };
    admin.change_directory(command).await.map_err(about(name))?;
    Ok(())
}
