//! Sessions, app passwords, passkeys and the second factor of an account.

use crate::admin::Admin;
use crate::admin::errors::{explained, transient};
use crate::admin::people::accounts::{existing, owner};
use data_encoding::BASE32_NOPAD;
use mail_api::admin::{AccessItem, AdminError, SecondFactorItem};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_core::time::rfc3339;
use mail_logins::auth::passwords::{PAGE, app_password, otpauth, second_factor};
use model::Refusal;
use model::directory::DirectoryCommand;
use model::directory::access::{self, AccessCommand, AccessId, AccessKind, AccessRow};
use protocols_base::passkey::Passkey;

/// The protocols that an app password can be for, as the password service names them.
const PROTOCOLS: [&str; 6] = ["imap", "pop3", "submission", "managesieve", "jmap", "dav"];

execute! { admin: Admin;
    AccessList { address } => {
        let (account, _) = existing(admin, &address)?;
        let all = admin.with_rows(|rows| access::accesses(rows, account))?;
        Ok(all.into_iter().map(item).collect())
    },
    AccessRemove { address, id } => change(admin, &address, AccessCommand::Remove(AccessId(id))).await,
    SessionsEnd { address } => change(admin, &address, AccessCommand::RemoveSessions).await,
    AppPasswordAdd { address, name, protocols } => add_app_password(admin, &address, name, protocols).await,
    SecondFactorSet { address } => set_second_factor(admin, &address).await,
    SecondFactorRemove { address } => change(admin, &address, AccessCommand::SetFactor(None)).await,
    PasskeyList { address } => {
        let all = admin.services.passkeys.list(&owner(admin, &address)?).await.map_err(transient)?;
        Ok(all.into_iter().map(passkey_item).collect())
    },
    PasskeyRemove { address, id } => {
        let owner = owner(admin, &address)?;
        let is_removed = admin.services.passkeys.remove(&owner, id, None).await.map_err(transient)?;
        is_removed.then_some(()).ok_or_else(|| AdminError::not_found(format!("{}: no such passkey", owner.address)))
    },
}

async fn changeable(admin: &Admin, name: &str) -> Result<Account, AdminError> {
    let owner = owner(admin, name)?;
    Ok(owner)
}

async fn change(admin: &Admin, name: &str, command: AccessCommand) -> Result<(), AdminError> {
    let account = changeable(admin, name).await?.id;
    let proposed = admin.try_to_change_directory(DirectoryCommand::Access { account, command }).await?;
    explained(proposed, name, &[(Refusal::NotFound, AdminError::not_found("no such session or app password"))])
        .map(drop)
}

async fn add_app_password(
    admin: &Admin,
    name: &str,
    purpose: String,
    protocols: Vec<String>,
) -> Result<String, AdminError> {
    changeable(admin, name).await?;
    if let Some(unknown) = protocols.iter().find(|name| !PROTOCOLS.contains(&name.as_str())) {
        return Err(AdminError::refused(format!("{name}: {unknown} is not one of: {}", PROTOCOLS.join(", "))));
    }
    let (password, row) = app_password(purpose, protocols, admin.services.clock.now());
    change(admin, name, AccessCommand::Add(row)).await.map(|()| password)
}

async fn set_second_factor(admin: &Admin, name: &str) -> Result<SecondFactorItem, AdminError> {
    let owner = changeable(admin, name).await?;
    let (factor, recovery_codes) = second_factor();
    let secret = BASE32_NOPAD.encode(&factor.secret);
    let uri = otpauth(&admin.services.hostname, &owner.address, &secret);
    let set = admin.services.passwords.second_factors.set_second_factor(owner.id, factor, None).await;
    set.map_err(|_| AdminError::unavailable("the directory cannot be updated right now"))?;
    Ok(SecondFactorItem { uri, secret, recovery_codes })
}

fn passkey_item((id, passkey): (u64, Passkey)) -> AccessItem {
    AccessItem {
        id,
        kind: "passkey".to_owned(),
        name: passkey.name,
        protocols: vec![PAGE.to_owned()],
        created: rfc3339(passkey.created_at),
        used: passkey.used_at.map(rfc3339),
        expires: None,
    }
}

fn item((id, row): (AccessId, AccessRow)) -> AccessItem {
    let (kind, protocols) = match row.kind {
        AccessKind::Session => ("session", Vec::new()),
        AccessKind::AppPassword => ("app-password", row.protocols),
    };
    AccessItem {
        id: id.0,
        kind: kind.to_owned(),
        name: row.name,
        protocols,
        created: rfc3339(row.created_at),
        used: row.used_at.map(rfc3339),
        expires: row.expires_at.map(rfc3339),
    }
}
