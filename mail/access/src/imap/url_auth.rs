//! URLs by which others read a part of a message (RFC 4467). Each mailbox has a secret key, an object of the account; the token of a URL
//! is a keyed hash of the URL, so that nothing is kept of URLs themselves.

use super::reading::{self, RowRead, Rows};
use super::session::MailboxSession;
use super::{catenate, views};
use crate::limits::URL_DATA_BYTES_MAX;
use hmac::{Hmac, KeyInit as _, Mac as _};
use mail_core::accounts::Account;
use mail_core::ids;
use mail_mailbox::metadata;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectResult};
use model::mailbox::row::seconds;
use model::{ReadError, hex};
use protocols_base::store::{Limit, StoreError};
use protocols_imap::store::{Access, AuthorizedUrl, PartFolder, PartSource};
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use subtle::ConstantTimeEq as _;

/// Names the algorithm in a token (section 2.4.1): HMAC-SHA-256.
const ALGORITHM: &str = "01";

/// The object with the key of a mailbox, and the key if there is one.
type Key = (Vec<u8>, Option<Vec<u8>>);

fn token(key: &[u8], rump: &str) -> String {
    let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(key) else { return String::new() };
    mac.update(rump.as_bytes());
    format!("{ALGORITHM}{}", hex::encode(&mac.finalize().into_bytes()))
}

/// The key of the mailbox with this name; `None` without such a mailbox.
#[derive(Serialize, Deserialize)]
pub(super) struct UrlKey(String);

impl RowRead for UrlKey {
    const KIND: &'static str = "imap.url-key";
    type Answer = Option<Key>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let Some(folder) = views::folder_id(from, account, &self.0)? else { return Ok(None) };
        let id = metadata::id(folder);
        let row = object::object(from, account, Kind::URL_KEY, &id)?;
        Ok(Some((id, row.map(|row| row.value.to_vec()))))
    }
}

/// The ids of as many keys as one entry can remove.
#[derive(Serialize, Deserialize)]
pub(super) struct UrlKeyIds {
    after: Option<Vec<u8>>,
}

impl RowRead for UrlKeyIds {
    const KIND: &'static str = "imap.url-key-ids";
    type Answer = Vec<Vec<u8>>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let keys = object::objects(from, account, Kind::URL_KEY, self.after.as_deref(), OBJECTS_PER_ENTRY_MAX)?;
        Ok(keys.into_iter().map(|(id, _)| id).collect())
    }
}

impl MailboxSession {
    /// The URL with its token.
    ///
    /// # Errors
    /// `NotPermitted` for mailboxes of others, `NonExistent` without such a mailbox; else as other changes.
    pub(super) async fn authorize_url(&self, url: AuthorizedUrl) -> Result<String, StoreError> {
        let owner = self.owner()?;
        let is_own = self.identities.proven(&url.user).is_ok_and(|account| account.id == owner.id);
        let mailbox = url.message.mailbox.filter(|_| is_own).ok_or(StoreError::NotPermitted)?;
        let known = reading::current(&self.mailboxes, &owner, UrlKey(mailbox.clone())).await?;
        let (id, known) = known.ok_or(StoreError::NonExistent)?;
        let key = match known {
            Some(key) => key,
            None => {
                let new = ids::random::<32>().to_vec();
                let action = ObjectAction::Create(new.clone().into());
                match self.mailboxes.change_object(&owner, Kind::URL_KEY, &id, action).await? {
                    Some(ObjectResult::Done) => new,
                    // Another session was first.
                    Some(ObjectResult::Exists) => {
                        let known = reading::current(&self.mailboxes, &owner, UrlKey(mailbox)).await?;
                        known.and_then(|(_, key)| key).ok_or(StoreError::Unavailable)?
                    }
                    _ => return Err(StoreError::Limit),
                }
            }
        };
        Ok(format!("{}:internal:{}", url.rump, token(&key, &url.rump)))
    }

    /// Makes all URLs of a mailbox worthless, or with `None` those of all mailboxes.
    ///
    /// # Errors
    /// `NonExistent` without such a mailbox; else as other changes.
    pub(super) async fn reset_url_keys(&self, mailbox: Option<String>) -> Result<(), StoreError> {
        let owner = self.owner()?;
        let Some(mailbox) = mailbox else { return self.reset_all_url_keys(&owner).await };
        let known = reading::current(&self.mailboxes, &owner, UrlKey(mailbox)).await?;
        let (id, known) = known.ok_or(StoreError::NonExistent)?;
        if known.is_some() {
            // The next URL makes a new key.
            self.mailboxes.change_object(&owner, Kind::URL_KEY, &id, ObjectAction::Destroy).await?;
        }
        Ok(())
    }

    async fn reset_all_url_keys(&self, owner: &Account) -> Result<(), StoreError> {
        let mut after = None::<Vec<u8>>;
        loop {
            let keys = reading::current(&self.mailboxes, owner, UrlKeyIds { after: after.take() }).await?;
            let Some(last) = keys.last() else { return Ok(()) };
            after = Some(last.clone());
            let destroy = |id| ObjectChange { id, action: ObjectAction::Destroy };
            self.mailboxes.change_objects(owner, Kind::URL_KEY, keys.into_iter().map(destroy).collect()).await?;
        }
    }

    /// The data that a URL names; `None` when the URL does not authorize this session's user.
    ///
    /// # Errors
    /// When that cannot be known now.
    pub(super) async fn fetch_url(&self, url: AuthorizedUrl) -> Result<Option<Vec<u8>>, StoreError> {
        let reader = self.owner()?;
        let now = seconds(self.mailboxes.proposer.clock.now());
        let Ok(owner) = self.identities.proven(&url.user) else { return Ok(None) };
        let Some(mailbox) = url.message.mailbox.clone() else { return Ok(None) };
        let known = reading::current(&self.mailboxes, &owner, UrlKey(mailbox)).await?;
        // Section 6: a mailbox that does not exist takes as long as a wrong token.
        let key = known.and_then(|(_, key)| key).unwrap_or_else(|| ids::random::<32>().to_vec());
        let is_authorized =
            token(&key, &url.rump).as_bytes().ct_eq(url.token.as_deref().unwrap_or_default().as_bytes());
        let may_read = match &url.access {
            // No account is a submission server.
            Access::Submit(_) => false,
            Access::User(name) => self.identities.proven(name).is_ok_and(|account| account.id == reader.id),
            Access::Anyone => true,
        };
        let may_share = self.mailboxes.may_share(owner.id, reader.id).map_err(|_| StoreError::Unavailable)?;
        let may_read = may_read && may_share;
        if !bool::from(is_authorized) || !may_read || url.expires.is_some_and(|expires| expires < now) {
            return Ok(None);
        }
        self.read_url(&owner, url).await
    }

    async fn read_url(&self, owner: &Account, url: AuthorizedUrl) -> Result<Option<Vec<u8>>, StoreError> {
        let message = url.message;
        let folder = PartFolder::Named { name: message.mailbox.unwrap_or_default(), uidvalidity: message.uidvalidity };
        let (uid, section, partial) = (message.uid, message.section, message.partial);
        let source = PartSource { folder, uid, section, partial, bytes_max: URL_DATA_BYTES_MAX };
        let (mut pieces, mut data) = (catenate::read(&self.mailboxes, owner, source), Vec::new());
        loop {
            match pieces.next().await {
                Ok(Some(piece)) => data.extend_from_slice(&piece.bytes),
                Ok(None) => return Ok(Some(data)),
                Err(StoreError::NonExistent | StoreError::Gone | StoreError::Cannot) => return Ok(None),
                Err(StoreError::TooBig) => {
                    return Err(Limit::new(URL_DATA_BYTES_MAX, "bytes of one URL, use PARTIAL").into());
                }
                Err(error) => return Err(error),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_depends_on_the_key_and_the_url() {
        let one = token(&[1; 32], "imap://a");
        assert!(one.len() == 66 && one.starts_with("01"));
        assert!(one != token(&[2; 32], "imap://a") && one != token(&[1; 32], "imap://b"));
    }
}
