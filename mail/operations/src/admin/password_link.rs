//! Creates and revokes password links. `auth::passwords` redeems them.

use super::Admin;
use super::accounts::existing;
use mail::auth::passwords::LinkToken;
use mail::limits::admin::TOKEN_VALID_SECONDS_MAX;
use mail::time::rfc3339;
use mail_api::admin::{AdminError, AdminReply};
use mail_api::password_link::{LinkCommand, LinkItem};
use model::directory::DirectoryCommand;
use model::directory::password_link::PasswordLink;
use model::{AccountId, Feature};

impl Admin {
    pub(super) async fn change_password_link(&self, command: LinkCommand) -> Result<AdminReply, AdminError> {
        self.needs_format(Feature::PasswordLinks, "using password links").await?;
        match command {
            LinkCommand::Create { address, valid_seconds } => create(self, &address, valid_seconds).await,
            LinkCommand::Revoke { address } => {
                let (account, _) = existing(self, &address)?;
                self.change_directory(DirectoryCommand::SetPasswordLink { account, link: None }).await?;
                Ok(AdminReply::Done)
            }
        }
    }
}

async fn create(admin: &Admin, name: &str, valid_seconds: u64) -> Result<AdminReply, AdminError> {
    let (account, row) = existing(admin, name)?;
    super::auth::links::refuse_if_linked(admin, name, "password")?;
    let refused = |reason: &str| AdminError::Refused(format!("{name}: {reason}"));
    if !row.enabled {
        return Err(refused("the account is disabled; enable it first: mailnode account enable"));
    }
    let origin = admin.services.local_node.webmail_origin();
    let origin =
        origin.ok_or_else(|| refused("this node has no HTTPS port; create the link on a node that has one"))?;
    let page = format!("{origin}/#/password/");
    issue(admin, (account, row.address), &page, valid_seconds).await.map(AdminReply::PasswordLink)
}

/// Replaces the account's link. Its URL is `page` followed by the token.
pub(super) async fn issue(
    admin: &Admin,
    (account, address): (AccountId, String),
    page: &str,
    valid_seconds: u64,
) -> Result<LinkItem, AdminError> {
    let token = LinkToken::new(account);
    let expires_at = admin.services.clock.now().saturating_add(valid_seconds.min(TOKEN_VALID_SECONDS_MAX) * 1000);
    let link = Some(PasswordLink { hash: token.hash(), expires_at });
    admin.change_directory(DirectoryCommand::SetPasswordLink { account, link }).await?;
    Ok(LinkItem { address, url: format!("{page}{}", token.encode()), expires: rfc3339(expires_at) })
}
