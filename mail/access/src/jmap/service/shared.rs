//! Uploads, imports and downloads whose URL names another user's account.

use super::answers::{problem, unavailable};
use super::{Backend, UserMail};
use crate::jmap::Uploading;
use crate::jmap::blob::HasBlob;
use crate::jmap::request::drive;
use crate::jmap::sharing::{find_account, guest_access, target};
use crate::limits::SHARED_DOWNLOAD_CHECK_INTERVAL;
use cluster::runtime::Instant;
use futures::{StreamExt, TryStreamExt, stream};
use mail_api::mail::{Answer, Content};
use mail_core::accounts::Account;
use model::AccountId;
use protocols_base::store::StoreError;
use protocols_jmap::ids;
use protocols_jmap::{Exchange, NewEmail};
use serde_json::{Value, json};
use std::io;
use std::sync::Arc;

impl UserMail {
    /// The account with this id if the user may add messages to it, else the response.
    pub(super) async fn writable_account(&self, account: &str) -> Result<Account, Answer> {
        let id = ids::parse_account(account);
        if id == Some(self.owner.id) {
            return Ok(self.owner.clone());
        }
        let found = async {
            let owner = find_account(&self.backend.outbox.directory, id.ok_or(StoreError::NonExistent)?)?;
            Ok::<_, StoreError>((guest_access(&self.backend.mailboxes, owner.clone(), self.owner.id).await?, owner))
        };
        Err(match found.await {
            Ok((access, owner)) if access.may_insert => return Ok(owner),
            Ok((access, _)) if access.may_look_up => {
                problem(403, "about:blank", "you may not add messages to this account")
            }
            Ok(_) | Err(StoreError::NonExistent) => problem(404, "about:blank", "account not found or not accessible"),
            Err(error) => unavailable(error),
        })
    }

    /// Imports a message with the rights that hold after its last byte. Returns its id or a SetError.
    pub(super) async fn import_as_guest(
        &self,
        account: AccountId,
        email: NewEmail,
        message: Uploading,
    ) -> Result<Value, StoreError> {
        let exchange = Exchange::importing(account, email, message.stage().await?);
        let Backend { mailboxes, outbox, .. } = &*self.backend;
        let response = drive(mailboxes, &self.owner, self.owner.id, None, outbox, exchange).await?.response("");
        let result = &response["methodResponses"][0][1];
        match (result["created"].get("message"), result["notCreated"].get("message")) {
            (Some(created), _) => Ok(json!({ "id": created["id"] })),
            (_, Some(error)) => Ok(error.clone()),
            _ => Err(StoreError::Unavailable),
        }
    }
}

impl Backend {
    /// Ends a guest's download with an error once the guest can no longer read the blob (I18).
    pub(super) fn while_shared(
        self: &Arc<Self>,
        user: &Account,
        account: AccountId,
        blob: String,
        content: Content,
    ) -> Content {
        if account == user.id {
            return content;
        }
        let start = (content, Instant::now(), (self.clone(), HasBlob { user: user.clone(), account, blob }));
        let pieces = stream::try_unfold(start, |(mut content, mut checked_at, context)| async move {
            let Some(piece) = content.try_next().await? else { return Ok(None) };
            if checked_at + SHARED_DOWNLOAD_CHECK_INTERVAL <= Instant::now() {
                let (backend, call) = &context;
                backend.check_shared(call.clone()).await?;
                checked_at = Instant::now();
            }
            Ok::<_, io::Error>(Some((piece, (content, checked_at, context))))
        });
        pieces.boxed()
    }

    async fn check_shared(&self, call: HasBlob) -> io::Result<()> {
        let target = target(&self.outbox.directory, &call.user, call.account);
        let checking = self.mailboxes.delegator.call_within_response(target, call, &self.context());
        checking.await.map_err(|error| match error {
            StoreError::NonExistent => {
                io::Error::new(io::ErrorKind::PermissionDenied, "the message is no longer shared")
            }
            error => io::Error::other(error),
        })
    }
}
