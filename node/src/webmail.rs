//! Mail over HTTP: logins, and JMAP requests of authenticated accounts. `web` has the endpoints.

mod contacts;
mod owner;
mod passkeys;
mod revocation;
mod signed;
mod websocket;

use crate::discovery::mta_sts::OwnPolicy;
use crate::http_client::Foreign;
use crate::outbound::push::PushKey;
use crate::tls::Tls;
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt, stream};
use mail::accounts::Account;
use mail::auth::logins::Client;
use mail::auth::passkeys::Passkeys;
use mail::auth::passwords::{AuthError, Grant, LogInError, Origin, PAGE, Passwords};
use mail::ids::SessionId;
use mail::jmap::{Outbox, Uploading};
use mail::mailbox::Mailboxes;
use mail_api::account::{AccountCommand, AccountError, AccountReply};
use mail_api::mail::{
    Answer, Blob, ByteRange, Content, LogIn, LoginError, MailAccount, MailService, PasskeyLogIn, SocketMessage,
    StateChange, TokenIn,
};
use model::{AccountId, OperationId};
use parking_lot::Mutex;
use protocols::imap::store::StoreError;
use protocols::jmap::ids::{self, BlobId};
use protocols::jmap::{NewEmail, Request, RequestError, session, show_outcome};
use protocols::limits::jmap::UPLOADS_AT_ONCE_MAX;
use protocols::sasl::{Mechanism, prepare_password};
use serde_json::{Value, json};
use std::collections::HashMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

const JSON: &str = "application/json";
const PROBLEM: &str = "application/problem+json";

/// See the module.
pub struct WebMail {
    passwords: Passwords,
    passkeys: Passkeys,
    tls: Tls,
    mailboxes: Mailboxes,
    outbox: Outbox,
    /// Numbers logins in the log.
    logins: AtomicU64,
    uploads: Uploads,
    push_key: PushKey,
    foreign: Foreign,
    policy: OwnPolicy,
    autoconfig: String,
}

impl WebMail {
    /// Over these mailboxes. `tls` has the certificate of the page. Push messages are signed with `push_key`; `foreign` asks the servers that messages name;
    /// `policy` is for other mail hosts, `autoconfig` for mail programs.
    pub fn new(
        (passwords, tls): (Passwords, Tls),
        mailboxes: Mailboxes,
        outbox: Outbox,
        push_key: PushKey,
        foreign: Foreign,
        policy: OwnPolicy,
        autoconfig: String,
    ) -> WebMail {
        let (logins, uploads) = (AtomicU64::new(1 << 48), Uploads::default());
        let passkeys = Passkeys::new(passwords.clone(), mailboxes.clone());
        WebMail { passwords, passkeys, tls, mailboxes, outbox, logins, uploads, push_key, foreign, policy, autoconfig }
    }
}

/// Uploads under way, by account.
#[derive(Clone, Default)]
struct Uploads(Arc<Mutex<HashMap<AccountId, usize>>>);

/// The right to send bytes; given back when dropped.
struct UploadPlace(Uploads, AccountId);

impl Uploads {
    /// `None` when the account has as many as it may have.
    fn begin(&self, account: AccountId) -> Option<UploadPlace> {
        let mut uploads = self.0.lock();
        let count = uploads.entry(account).or_default();
        let is_free = *count < UPLOADS_AT_ONCE_MAX;
        *count += usize::from(is_free);
        is_free.then(|| UploadPlace(self.clone(), account))
    }
}

impl Drop for UploadPlace {
    fn drop(&mut self) {
        let mut uploads = self.0.0.lock();
        let left = uploads.get_mut(&self.1).map_or(0, |count| {
            *count = count.saturating_sub(1);
            *count
        });
        if left == 0 {
            uploads.remove(&self.1);
        }
    }
}

impl WebMail {
    fn client(&self, protocol: &'static str, peer: IpAddr) -> Client {
        Client { protocol, mechanism: Mechanism::Plain, session: self.next_login(), peer }
    }

    fn next_login(&self) -> SessionId {
        SessionId(self.logins.fetch_add(1, Ordering::Relaxed))
    }

    /// The mail of somebody who has logged in.
    fn mail_of(&self, owner: Account, grant: Grant) -> Arc<dyn MailAccount> {
        let (passwords, mailboxes, outbox) = (self.passwords.clone(), self.mailboxes.clone(), self.outbox.clone());
        let (uploads, push_key) = (self.uploads.clone(), self.push_key.clone());
        let (passkeys, tls, login) = (self.passkeys.clone(), self.tls.clone(), self.next_login());
        let user = UserMail { owner, grant, login, passwords, passkeys, tls, mailboxes, outbox, uploads, push_key };
        Arc::new(user)
    }
}

impl MailService for WebMail {
    fn open<'a>(&'a self, peer: IpAddr, login: LogIn, agent: &'a str) -> BoxFuture<'a, Result<String, LoginError>> {
        async move {
            let LogIn { name, password, code, bearer } = login;
            let origin = if bearer { Origin::Bearer } else { Origin::Page };
            let password = prepare_password(&password).map_err(|_| LoginError::Wrong)?;
            let client = self.client(PAGE, peer);
            let code = code.as_deref().filter(|code| !code.is_empty());
            let opened = self.passwords.log_in(&client, &name, &password, code, agent, origin).await;
            opened.map_err(|error| match error {
                LogInError::Auth(error) => login_error(error),
                LogInError::CodeNeeded => LoginError::CodeNeeded,
                LogInError::WrongCode => LoginError::WrongCode,
            })
        }
        .boxed()
    }

    fn passkey_challenge(&self) -> Vec<u8> {
        self.passkeys.challenge()
    }

    fn open_by_passkey<'a>(
        &'a self,
        peer: IpAddr,
        server: &'a str,
        login: PasskeyLogIn,
        agent: &'a str,
    ) -> BoxFuture<'a, Result<String, LoginError>> {
        self.log_in_by_passkey(peer, server, login, agent).boxed()
    }

    fn resume<'a>(&'a self, token: &'a str, place: TokenIn) -> BoxFuture<'a, Result<Arc<dyn MailAccount>, LoginError>> {
        async move {
            let (owner, grant) = self.passwords.resume(token).await.map_err(login_error)?;
            if place == TokenIn::Cookie && grant.is_bearer() {
                return Err(LoginError::Wrong);
            }
            Ok(self.mail_of(owner, grant))
        }
        .boxed()
    }

    fn close<'a>(&'a self, token: &'a str) -> BoxFuture<'a, Result<(), LoginError>> {
        async move {
            match self.passwords.resume(token).await {
                Ok((owner, grant)) => {
                    let session = grant.session().ok_or(LoginError::Wrong)?;
                    self.passwords.end_session(owner.id, session).await.map_err(login_error)
                }
                Err(AuthError::Unavailable) => Err(LoginError::Unavailable),
                Err(_) => Ok(()),
            }
        }
        .boxed()
    }

    fn login<'a>(
        &'a self,
        peer: IpAddr,
        name: &'a str,
        password: &'a str,
    ) -> BoxFuture<'a, Result<Arc<dyn MailAccount>, LoginError>> {
        async move {
            let password = prepare_password(password).map_err(|_| LoginError::Wrong)?;
            let client = self.client("jmap", peer);
            let (owner, grant) = self.passwords.identify(&client, name, &password).await.map_err(login_error)?;
            Ok(self.mail_of(owner, grant))
        }
        .boxed()
    }

    fn sts_policy(&self, host: &str) -> Option<String> {
        self.policy.at(host)
    }

    fn autoconfig(&self) -> String {
        self.autoconfig.clone()
    }

    fn link_key(&self) -> [u8; 32] {
        self.passwords.derived_key(b"signed addresses")
    }

    fn blob<'a>(&'a self, holder: &'a str, blob: &'a str) -> BoxFuture<'a, io::Result<Option<Content>>> {
        self.signed_blob(holder, blob).boxed()
    }

    fn fetch_image<'a>(&'a self, url: &'a str) -> BoxFuture<'a, Result<Content, String>> {
        async move { self.foreign.image(url).await.map_err(|error| error.to_string()) }.boxed()
    }

    fn unsubscribe<'a>(&'a self, url: &'a str) -> BoxFuture<'a, Result<(), String>> {
        async move { self.foreign.unsubscribe(url).await.map_err(|error| error.to_string()) }.boxed()
    }
}

fn login_error(error: AuthError) -> LoginError {
    match error {
        AuthError::BadCredentials => LoginError::Wrong,
        AuthError::Disabled => LoginError::Disabled,
        AuthError::AppPassword => LoginError::AppPassword,
        AuthError::Unavailable => LoginError::Unavailable,
    }
}

struct UserMail {
    owner: Account,
    /// What the owner has logged in with.
    grant: Grant,
    /// Names it in the log.
    login: SessionId,
    passwords: Passwords,
    passkeys: Passkeys,
    tls: Tls,
    mailboxes: Mailboxes,
    outbox: Outbox,
    uploads: Uploads,
    push_key: PushKey,
}

impl UserMail {
    /// Carries out a parsed request.
    async fn carry_out(&self, request: Request) -> Result<Value, StoreError> {
        let credential = self.grant.name();
        let exchange = self.mailboxes.exchange(&self.owner, Some(&credential), &self.outbox, request).await?;
        Ok(exchange.response(&session::state(self.owner.id, self.push_key.public().as_deref())))
    }

    async fn keep(&self, content: Content) -> Result<(OperationId, u64), StoreError> {
        receive(self.until_revoked(content), self.mailboxes.upload(&self.owner)).await?.finish().await
    }

    async fn import_message(&self, account: &str, properties: &str, message: Content) -> Answer {
        if account != ids::account(self.owner.id) {
            return problem(404, "about:blank", "account not found or not accessible");
        }
        let Some(email) = NewEmail::parse(properties) else {
            return problem(400, "about:blank", "invalid import properties");
        };
        let Some(_place) = self.uploads.begin(self.owner.id) else {
            return RequestError::Limit("maxConcurrentUpload").into_answer();
        };
        let message = self.until_revoked(message);
        let imported =
            async { receive(message, self.mailboxes.import(&self.owner)).await?.finish_as_email(email).await };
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
        let push_key = self.push_key.public();
        let session = session::resource(server, self.owner.id, &self.owner.address, push_key.as_deref());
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
        self.passwords.watch(&self.grant).revoked().map(|reason| reason.text()).boxed()
    }

    fn link_holder(&self) -> String {
        signed::holder(self.owner.id, &self.grant)
    }

    fn upload(self: Arc<Self>, account: String, media_type: String, content: Content) -> BoxFuture<'static, Answer> {
        async move {
            if account != ids::account(self.owner.id) {
                return problem(404, "about:blank", "account not found or not accessible");
            }
            let Some(_place) = self.uploads.begin(self.owner.id) else {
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
        let watch = self.mailboxes.follow_states(&self.owner);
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
            let found = self.mailboxes.download(&self.owner, &self.outbox, blob).await.map_err(io::Error::other)?;
            let Some(download) = found else { return Ok(None) };
            let pieces =
                |download| self.until_revoked(stream::try_unfold(download, mail::mailbox::Download::next).boxed());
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

trait IntoAnswer {
    fn into_answer(self) -> Answer;
}

impl IntoAnswer for RequestError {
    fn into_answer(self) -> Answer {
        Answer { status: 400, media_type: PROBLEM, body: self.to_problem().to_string().into_bytes() }
    }
}

fn problem(status: u16, kind: &str, detail: &str) -> Answer {
    Answer { status, media_type: PROBLEM, body: details(status, kind, detail).to_string().into_bytes() }
}

/// RFC 7807.
fn details(status: u16, kind: &str, detail: &str) -> Value {
    json!({ "type": kind, "status": status, "detail": detail })
}

/// I10: without a quorum a client hears so within seconds.
fn unavailable(error: StoreError) -> Answer {
    problem(status_of(error), "about:blank", &error.to_string())
}

fn status_of(error: StoreError) -> u16 {
    if error == StoreError::Internal { 500 } else { 503 }
}
