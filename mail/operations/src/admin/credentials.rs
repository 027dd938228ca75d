//! Sessions, app passwords, passkeys and the second factor of an account.

use super::Admin;
use super::accounts::existing;
use super::errors::{explained, unreadable};
use data_encoding::BASE32_NOPAD;
use futures::FutureExt;
use mail::accounts::Account;
use mail::auth::passwords::{PAGE, app_password, otpauth, second_factor};
use mail::time::rfc3339;
use mail_api::admin::{AccessChange, AccessItem, AdminError, AdminReply, SecondFactorItem};
use model::directory::DirectoryCommand;
use model::directory::access::{self, AccessCommand, AccessId, AccessKind, AccessRow};
use model::{Feature, Refusal};
use protocols::imap::store::StoreError;
use protocols::passkey::Passkey;

/// The protocols that an app password can be for, as the password service names them.
const PROTOCOLS: [&str; 5] = ["imap", "pop3", "submission", "managesieve", "jmap"];

pub(super) async fn change(admin: &Admin, name: &str, change: AccessChange) -> Result<AdminReply, AdminError> {
    let (account, row) = existing(admin, name)?;
    let refused = |reason: &str| AdminError::Refused(format!("{name}: {reason}"));
    if matches!(change, AccessChange::ListPasskeys | AccessChange::RemovePasskey { .. }) {
        let owner = Account { id: account, shard: row.shard, address: row.address };
        return passkeys(admin, &owner, change).boxed().await;
    }
    if change == AccessChange::List {
        let all = admin.services.directory.with_rows(|rows| access::accesses(rows, account)).map_err(unreadable)?;
        return Ok(AdminReply::Accesses(all.into_iter().map(item).collect()));
    }
    admin.needs_format(Feature::AppPasswords, "using sessions and app passwords").await?;
    let (command, reply) = match change {
        AccessChange::AddAppPassword { name, protocols } => {
            if let Some(unknown) = protocols.iter().find(|name| !PROTOCOLS.contains(&name.as_str())) {
                return Err(refused(&format!("{unknown} is not one of: {}", PROTOCOLS.join(", "))));
            }
            let (password, row) = app_password(name, protocols, admin.services.clock.now());
            (AccessCommand::Add(row), AdminReply::Password(password))
        }
        AccessChange::Remove { id } => (AccessCommand::Remove(AccessId(id)), AdminReply::Done),
        AccessChange::EndSessions
        | AccessChange::List
        | AccessChange::ListPasskeys
        | AccessChange::RemovePasskey { .. } => (AccessCommand::RemoveSessions, AdminReply::Done),
        AccessChange::SetSecondFactor => {
            let (factor, recovery_codes) = second_factor();
            let secret = BASE32_NOPAD.encode(&factor.secret);
            let uri = otpauth(&admin.services.hostname, &row.address, &secret);
            let told = SecondFactorItem { uri, secret, recovery_codes };
            let set = admin.services.passwords.set_second_factor(account, factor, None).boxed().await;
            set.map_err(|_| AdminError::Unavailable("the directory cannot be updated right now".to_owned()))?;
            return Ok(AdminReply::SecondFactor(told));
        }
        AccessChange::RemoveSecondFactor => (AccessCommand::SetFactor(None), AdminReply::Done),
    };
    let proposed = admin.try_to_change_directory(DirectoryCommand::Access { account, command }).await?;
    explained(proposed, name, &[(Refusal::NotFound, "no such session or app password")])?;
    Ok(reply)
}

async fn passkeys(admin: &Admin, owner: &Account, change: AccessChange) -> Result<AdminReply, AdminError> {
    let passkeys = &admin.services.passkeys;
    let unavailable = |error: StoreError| AdminError::Unavailable(error.to_string());
    if let AccessChange::RemovePasskey { id } = change {
        return match passkeys.remove(owner, id, None).await.map_err(unavailable)? {
            true => Ok(AdminReply::Done),
            false => Err(AdminError::NotFound(format!("{}: no such passkey", owner.address))),
        };
    }
    let all = passkeys.list(owner).await.map_err(unavailable)?;
    let item = |(id, passkey): (u64, Passkey)| AccessItem {
        id,
        kind: "passkey".to_owned(),
        name: passkey.name,
        protocols: vec![PAGE.to_owned()],
        created: rfc3339(passkey.created_at),
        used: passkey.used_at.map(rfc3339),
        expires: None,
    };
    Ok(AdminReply::Accesses(all.into_iter().map(item).collect()))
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
