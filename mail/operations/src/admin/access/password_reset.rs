//! An administrator sets a password. Whoever knew the old one may have made app passwords, passkeys and API tokens with
//! it, so these end too (I23).

use crate::admin::errors::interrupted;
use crate::admin::people::accounts;
use crate::admin::{Admin, auth};
use mail_api::admin::AdminError;
use mail_core::accounts::Account;

/// Returns the password if it is generated.
pub(in crate::admin) async fn reset(
    admin: &Admin,
    name: &str,
    password: Option<String>,
    keeps_credentials: bool,
) -> Result<Option<String>, AdminError> {
    // A password that cannot be used is refused there, and must end nothing.
    let is_usable = password.as_deref().is_none_or(|text| protocols_base::sasl::prepare_password(text).is_ok());
    if keeps_credentials || !is_usable {
        return accounts::set_password(admin, name, password).await;
    }
    auth::links::refuse_if_linked(admin, name, "password")?;
    let (id, row) = accounts::existing(admin, name)?;
    let account = Account { id, shard: row.shard, address: row.address };

    // Before, so that a failure cannot leave the new password with the old credentials; after, for those added between.
    end_credentials(admin, &account).await?;
    let generated = accounts::set_password(admin, name, password).await?;
    if let Err(error) = end_credentials(admin, &account).await {
        tracing::warn!(account = account.address, %error, "concurrently added credentials may not have been removed");
    }
    Ok(generated)
}

/// Removes the app passwords, passkeys and API tokens.
pub(in crate::admin) async fn end_credentials(admin: &Admin, account: &Account) -> Result<(), AdminError> {
    admin.services.passkeys.end_all_credentials(account).await.map_err(interrupted)
}
