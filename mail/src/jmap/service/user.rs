//! One authenticated account: its JMAP requests, uploads, downloads and state changes.

use super::answers::{IntoAnswer, JSON, problem, unavailable};
use super::{Backend, signed_urls, websocket};
use crate::accounts::Account;
use crate::auth::passwords::Grant;
use crate::ids::SessionId;
use crate::jmap::Uploading;
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt, stream};
use mail_api::account::{AccountCommand, AccountError, AccountReply};
use mail_api::mail::{Answer, Blob, ByteRange, Content, MailAccount, SocketMessage, StateChange};
use model::OperationId;
use protocols::imap::store::StoreError;
use protocols::jmap::ids::{self, BlobId};
use protocols::jmap::{NewEmail, Request, RequestError, session, show_outcome};
use serde_json::{Value, json};
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

pub(super) struct UserMail {
    pub owner: Account,
    /// What the owner has logged in with.
    pub grant: Grant,
    /// Names it in the log.
    pub login: SessionId,
    pub backend: Arc<Backend>,
}

impl UserMail {
    /// Carries out a parsed request.
    pub(super) async fn carry_out(&self, request: Request) -> Result<Value, StoreError> {
        let credential = self.grant.name();
        let exchange =
            self.backend.mailboxes.exchange(&self.owner, Some(&credential), &self.backend.outbox, request).await?;
        let (push_key, bytes_max) = (self.backend.keys.push_key(), self.backend.mailboxes.message_bytes_max());
        Ok(exchange.response(&session::state(self.owner.id, push_key.as_deref(), bytes_max)))
    }

    async fn keep(&self, content: Content) -> Result<(OperationId, u64), StoreError> {
        receive(self.until_revoked(content), self.backend.mailboxes.upload(&self.owner)).await?.finish().await
    }

    async fn import_message(&self, account: &str, properties: &str, message: Content) -> Answer {
        if account != ids::account(self.owner.id) {
            return problem(404, "about:blank", "account not found or not accessible");
        }
        let Some(email) = NewEmail::parse(properties) else {
            return problem(400, "about:blank", "invalid import properties");
        };
        let Some(_place) = self.backend.uploads.begin(self.owner.id) else {
            return RequestError::Limit("maxConcurrentUpload").into_answer();
        };
        let message = self.until_revoked(message);
        let imported =
            async { receive(message, self.backend.mailboxes.import(&self.owner)).await?.finish_as_email(email).await };
        match imported.boxed().await {
            Ok((id, result)) => {
                Answer { status: 200, media_type: JSON, body: show_outcome(id, result).to_string().into_bytes() }
            }
            Err(StoreError::Limit) => problem(413, "about:blank", "the message is too large"),
            Err(StoreError::DiskFull) => problem(507, "about:blank", "the server's disk is full"),
            Err(error) => self.refusal().unwrap_or_else(|| unavailable(error)),
        }
    }
}

impl MailAccount for UserMail {
    fn session(&self, server: &str) -> Answer {
        let (push_key, bytes_max) = (self.backend.keys.push_key(), self.backend.mailboxes.message_bytes_max());
        let session = session::resource(server, self.owner.id, &self.owner.address, push_key.as_deref(), bytes_max);
        Answer { status: 200, media_type: JSON, body: session.to_string().into_bytes() }
    }

    fn request(self: Arc<Self>, request: Vec<u8>) -> BoxFuture<'static, Answer> {
        async move {
            if let Some(refusal) = self.refusal() {
                return refusal;
            }
            let request = match Request::parse(&request) {
                Ok(request) => request,
                Err(error) => return error.into_answer(),
            };
            match self.carry_out(request).await {
                Ok(response) => Answer { status: 200, media_type: JSON, body: response.to_string().into_bytes() },
                Err(error) => unavailable(error),
            }
        }
        .boxed()
    }

    fn message(self: Arc<Self>, text: &str) -> SocketMessage {
        websocket::message(self, text)
    }

    fn ended(self: Arc<Self>) -> BoxFuture<'static, &'static str> {
        self.backend.passwords.watch(&self.grant).revoked().map(|reason| reason.text()).boxed()
    }

    fn link_holder(&self) -> String {
        signed_urls::holder(self.owner.id, &self.grant)
    }

    fn upload(self: Arc<Self>, account: String, media_type: String, content: Content) -> BoxFuture<'static, Answer> {
        async move {
            if account != ids::account(self.owner.id) {
                return problem(404, "about:blank", "account not found or not accessible");
            }
            let Some(_place) = self.backend.uploads.begin(self.owner.id) else {
                return RequestError::Limit("maxConcurrentUpload").into_answer();
            };
            match self.keep(content).await {
                Ok((id, size)) => {
                    let blob = BlobId::upload(id).to_string();
                    let body = json!({ "accountId": account, "blobId": blob, "type": media_type, "size": size });
                    Answer { status: 201, media_type: JSON, body: body.to_string().into_bytes() }
                }
                Err(StoreError::Limit) => {
                    problem(413, "about:blank", "the upload exceeds the size limit or the account's upload quota")
                }
                Err(StoreError::DiskFull) => problem(507, "about:blank", "the server's disk is full"),
                Err(error) => self.refusal().unwrap_or_else(|| unavailable(error)),
            }
        }
        .boxed()
    }

    fn import(self: Arc<Self>, account: String, properties: String, message: Content) -> BoxFuture<'static, Answer> {
        async move { self.import_message(&account, &properties, message).await }.boxed()
    }

    fn events(self: Arc<Self>, last: Option<String>) -> BoxStream<'static, StateChange> {
        let account = ids::account(self.owner.id);
        let watch = self.backend.mailboxes.follow_states(&self.owner);
        stream::unfold((watch, last), move |(mut watch, last)| {
            let account = account.clone();
            async move {
                if let Some(last) = last {
                    watch.since(&last).await;
                }
                let (before, now) = watch.next().await;
                Some((StateChange { id: now.to_string(), account, changed: now.since(&before) }, (watch, None)))
            }
        })
        .boxed()
    }

    fn download(
        self: Arc<Self>,
        account: String,
        blob: String,
        range: Option<ByteRange>,
    ) -> BoxFuture<'static, io::Result<Option<Blob>>> {
        async move {
            let Some(blob) = BlobId::parse(&blob).filter(|_| account == ids::account(self.owner.id)) else {
                return Ok(None);
            };
            let found = self
                .backend
                .mailboxes
                .download(&self.owner, &self.backend.outbox, blob)
                .await
                .map_err(io::Error::other)?;
            let Some(download) = found else { return Ok(None) };
            let pieces =
                |download| self.until_revoked(stream::try_unfold(download, crate::mailbox::Download::next).boxed());
            let Some(range) = range else {
                return Ok(Some(Blob { size: download.size(), range: None, content: pieces(download) }));
            };
            let (size, download) = download.measure().await?;
            let range = range.within(size);
            let content = pieces(download.part(range.clone()));
            Ok(Some(Blob { size: Some(size), range: Some(range), content }))
        }
        .boxed()
    }

    fn contacts(self: Arc<Self>, is_version_4: bool) -> BoxFuture<'static, io::Result<Content>> {
        async move { Ok(self.until_revoked(self.clone().export_contacts(is_version_4).await?)) }.boxed()
    }

    fn import_contacts(self: Arc<Self>, file: Content) -> BoxFuture<'static, Answer> {
        async move { self.import_file(self.until_revoked(file)).await }.boxed()
    }

    fn manage(
        self: Arc<Self>,
        peer: IpAddr,
        command: AccountCommand,
    ) -> BoxFuture<'static, Result<AccountReply, AccountError>> {
        async move { self.manage_own(peer, command).await }.boxed()
    }
}

async fn receive(mut content: Content, mut upload: Uploading) -> Result<Uploading, StoreError> {
    while let Some(piece) = content.next().await {
        // The client has disconnected: these bytes are not needed.
        upload.write(&piece.map_err(|_| StoreError::Unavailable)?).await?;
    }
    Ok(upload)
}
