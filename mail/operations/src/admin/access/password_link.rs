//! Creates and revokes password links. `auth::passwords` redeems them.

use crate::admin::Admin;
use crate::admin::people::accounts::existing;
use crate::limits::admin::TOKEN_VALID_SECONDS_MAX;
use mail_api::admin::AdminError;
use mail_api::execute;
use mail_api::password_link::LinkItem;
use mail_core::time::rfc3339;
use mail_logins::auth::passwords::LinkToken;
use model::directory::DirectoryCommand;
use model::directory::password_link::PasswordLink;
use model::{AccountId, Feature};

execute! { admin: Admin;
    LinkCreate { address, valid_seconds, keep_credentials } => {
        create(admin, &address, valid_seconds, keep_credentials).await
    },
    LinkRevoke { address } => {
        let (account, _) = existing(admin, &address)?;
        admin.change_directory(DirectoryCommand::SetPasswordLink { account, link: None }).await.map(drop)
    },
}

async fn create(
    admin: &Admin,
    name: &str,
    valid_seconds: u64,
    keeps_credentials: bool,
) -> Result<LinkItem, AdminError> {
    if keeps_credentials {
        admin.needs_format(Feature::EndingAccess, "using a password link that keeps credentials").await?;
    }
    let (account, row) = existing(admin, name)?;
    crate::admin::auth::links::refuse_if_linked(admin, name, "password")?;
    let refused = |reason: &str| AdminError::refused(format!("{name}: {reason}"));
    if !row.enabled {
        return Err(refused("the account is disabled").remedy("enable it first: mailnode account enable"));
    }
    let origin = admin.services.local_node.webmail_origin();
    let origin =
        origin.ok_or_else(|| refused("this node has no HTTPS port; create the link on a node that has one"))?;
    let page = format!("{origin}/#/password/");
    issue_token(admin, (account, row.address), LinkToken::new(account, keeps_credentials), &page, valid_seconds).await
}

/// Replaces the account's link. Its URL is `page` followed by the token.
pub(in crate::admin) async fn issue(
    admin: &Admin,
    (account, address): (AccountId, String),
    page: &str,
    valid_seconds: u64,
) -> Result<LinkItem, AdminError> {
    issue_token(admin, (account, address), LinkToken::new(account, false), page, valid_seconds).await
}

async fn issue_token(
    admin: &Admin,
    (account, address): (AccountId, String),
    token: LinkToken,
    page: &str,
    valid_seconds: u64,
) -> Result<LinkItem, AdminError> {
    let expires_at = admin.services.clock.now().saturating_add(valid_seconds.min(TOKEN_VALID_SECONDS_MAX) * 1000);
    let link = Some(PasswordLink { hash: token.hash(), expires_at });
    admin.change_directory(DirectoryCommand::SetPasswordLink { account, link }).await?;
    Ok(LinkItem { address, url: format!("{page}{}", token.encode()), expires: rfc3339(expires_at) })
}
