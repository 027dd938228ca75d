//! Serves message parts by signed URL, without a login, to the frame that displays a message. A URL expires with the
//! credential that it was signed for (I18).

use super::{AuthError, JmapService};
use mail_api::mail::Content;
use mail_logins::auth::passwords::Grant;
use model::AccountId;
use protocols_jmap::ids;
use std::io;

/// Names an account and a credential in a signed address, behind the account of the message if that is another.
pub fn holder(user: AccountId, grant: &Grant, account: &str) -> String {
    let is_shared = ids::parse_account(account).is_some_and(|account| account != user);
    let shared = if is_shared { format!("{account}~") } else { String::new() };
    format!("{shared}{}.{}", ids::account(user), grant.name())
}

impl JmapService {
    pub(super) async fn signed_blob(&self, holder: &str, blob: &str) -> io::Result<Option<Content>> {
        let Some((account, credential)) = holder.split_once('.') else { return Ok(None) };
        let (shared, account) = account.split_once('~').unwrap_or((account, account));
        let found = ids::parse_account(account).zip(ids::parse_account(shared));
        let Some((id, account)) = found else { return Ok(None) };
        let owner = match self.backend.passwords.by_credential_name(id, credential).await {
            Ok(owner) => owner,
            Err(AuthError::Unavailable) => return Err(io::ErrorKind::NotConnected.into()),
            Err(_) => return Ok(None),
        };
        let found = self.backend.download(&owner, account, blob.to_owned(), None).await?;
        Ok(found.map(|found| found.content))
    }
}
