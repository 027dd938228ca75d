//! One authenticated account: its JMAP requests, uploads, downloads and state changes.

use super::answers::{IntoAnswer, JSON, problem, unavailable, upload_too_large};
use super::{Backend, events, signed_urls, websocket};
use crate::jmap::Uploading;
use crate::jmap::batch::exchange;
use crate::jmap::calendar_list::session_accounts;
use crate::jmap::shared_list::Freshness;
use crate::jmap::upload::upload;
use futures::future::{BoxFuture, join};
use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt};
use mail_api::account::{AccountCommand, AccountError, AccountReply};
use mail_api::admin::Brand;
use mail_api::dav::DavResponse;
use mail_api::mail::{Answer, Blob, ByteRange, Content, MailAccount, SocketMessage, StateChange};
use mail_core::accounts::Account;
use mail_core::ids::SessionId;
use mail_logins::auth::passwords::Grant;
use model::OperationId;
use protocols_base::store::StoreError;
use protocols_jmap::ids::{self, BlobId};
use protocols_jmap::{NewEmail, Request, RequestError, session, show_outcome};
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
        let request = Request { is_lenient: self.backend.lenient_using.get(), ..request };
        let credential = self.grant.name();
        let Backend { mailboxes, outbox, .. } = &*self.backend;
        let exchange = exchange(mailboxes, &self.owner, Some(&credential), outbox, request);
        let (exchange, shared) = join(exchange, self.shared(Freshness::Local).boxed()).await;
        // The calls have run. A wrong state only makes the client ask for the session again.
        let (shared, push_key) = (shared.unwrap_or_default(), self.backend.keys.push_key());
        Ok(exchange?.response(&session::state(self.owner.id, &shared, push_key.as_deref(), self.limits())))
    }

    async fn shared(&self, freshness: Freshness) -> Result<session::Shared, StoreError> {
        session_accounts(&self.backend.mailboxes, &self.owner, &self.backend.outbox.directory, freshness).await
    }

    /// Only for the webmail page, which would otherwise wait for another request.
    fn page_brand(&self) -> Option<Brand> {
        if self.grant.session().is_none() || self.grant.is_bearer() {
            return None;
        }
        let domain = model::directory::domain_of(&self.owner.address);
        self.backend.outbox.directory.with_rows(|rows| mail_core::brand::shown(rows, Some(domain))).ok()
    }

    fn limits(&self) -> session::Limits {
        let mailboxes = &self.backend.mailboxes;
        let (message_bytes_max, redirects_max) = (mailboxes.message_bytes_max(), mailboxes.redirects_max());
        session::Limits { message_bytes_max, redirects_max }
    }

    async fn keep(&self, content: Content) -> Result<(OperationId, u64), StoreError> {
        receive(self.until_revoked(content), upload(&self.backend.mailboxes, &self.owner)).await?.finish().await
    }

    async fn import_message(&self, account: &str, properties: &str, message: Content) -> Answer {
        let owner = match self.writable_account(account).await {
            Ok(owner) => owner,
            Err(answer) => return answer,
        };
        let Some(email) = NewEmail::parse(properties) else {
            return problem(400, "about:blank", "invalid import properties");
        };
        let Some(_place) = self.backend.uploads.begin(self.owner.id) else {
            return RequestError::Limit("maxConcurrentUpload").into_answer();
        };
        let message = self.until_revoked(message);
        let imported = async {
            let message = receive(message, upload(&self.backend.mailboxes, &owner)).await?;
            if owner.id != self.owner.id {
                return self.import_as_guest(owner.id, email, message).await;
            }
            message.finish_as_email(email).await.map(|(id, result)| show_outcome(id, result))
        };
        match imported.boxed().await {
            Ok(outcome) => Answer { status: 200, media_type: JSON, body: outcome.to_string().into_bytes() },
            Err(StoreError::TooBig) => {
                let bytes_max = self.backend.mailboxes.message_bytes_max();
                problem(413, "about:blank", &format!("a message can have at most {bytes_max} bytes (message-size)"))
            }
            Err(StoreError::OverQuota) => problem(507, "about:blank", "the account's quota is exceeded"),
            Err(StoreError::DiskFull) => problem(507, "about:blank", "the server's disk is full"),
            Err(error) => self.refusal().unwrap_or_else(|| unavailable(error)),
        }
    }
}

impl MailAccount for UserMail {
    fn session<'a>(&'a self, server: &'a str) -> BoxFuture<'a, Answer> {
        async move {
            let shared = match self.shared(Freshness::Barrier).await {
                Ok(shared) => shared,
                Err(error) => return unavailable(error),
            };
            let (push_key, limits) = (self.backend.keys.push_key(), self.limits());
            let mut session =
                session::resource(server, self.owner.id, &self.owner.address, &shared, push_key.as_deref(), limits);
            if let Some(brand) = self.page_brand() {
                session["brand"] = json!(brand);
            }
            Answer { status: 200, media_type: JSON, body: session.to_string().into_bytes() }
        }
        .boxed()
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

    fn used_account_password(&self) -> bool {
        self.grant.is_account_password()
    }

    fn link_holder(&self, account: &str) -> String {
        signed_urls::holder(self.owner.id, &self.grant, account)
    }

    fn upload(
        self: Arc<Self>,
        account: String,
        media_type: String,
        size: Option<u64>,
        content: Content,
    ) -> BoxFuture<'static, Answer> {
        async move {
            if let Err(answer) = self.writable_account(&account).await {
                return answer;
            }
            let bytes_max = self.backend.mailboxes.message_bytes_max();
            if size.is_some_and(|size| size > bytes_max) {
                return upload_too_large(bytes_max);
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
                Err(StoreError::TooBig) => upload_too_large(bytes_max),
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
        events::follow(self, last).boxed().flatten_stream().boxed()
    }

    fn download(
        self: Arc<Self>,
        account: String,
        blob: String,
        range: Option<ByteRange>,
    ) -> BoxFuture<'static, io::Result<Option<Blob>>> {
        async move {
            let Some(account) = ids::parse_account(&account) else { return Ok(None) };
            let found = self.backend.download(&self.owner, account, blob, range).await?;
            Ok(found.map(|found| Blob { content: self.until_revoked(found.content), ..found }))
        }
        .boxed()
    }

    fn parts(self: Arc<Self>, account: String, blobs: Vec<String>) -> BoxStream<'static, io::Result<Content>> {
        self.download_parts(&account, blobs)
    }

    fn contacts(self: Arc<Self>, book: Option<String>, is_version_4: bool) -> BoxFuture<'static, io::Result<Content>> {
        async move { Ok(self.until_revoked(self.export_contacts(book, is_version_4).await?)) }.boxed()
    }

    fn import_contacts(self: Arc<Self>, book: Option<String>, file: Content) -> BoxFuture<'static, Answer> {
        async move { self.import_file(book, self.until_revoked(file)).await }.boxed()
    }

    fn calendar(
        self: Arc<Self>,
        account: String,
        id: String,
        file: Option<Content>,
    ) -> BoxFuture<'static, DavResponse> {
        async move {
            let Some(owner) = ids::parse_account(&account) else {
                return DavResponse { status: 404, headers: Vec::new(), body: Vec::new(), rest: None };
            };
            let file = file.map(|file| self.until_revoked(file));
            let response = self.backend.dav.serve_file(&self.owner, (owner, id), file).await;
            DavResponse { rest: response.rest.map(|rest| self.until_revoked(rest)), ..response }
        }
        .boxed()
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
