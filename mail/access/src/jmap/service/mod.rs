//! The service behind the HTTPS endpoints of `web`: logs users in and runs their JMAP requests, uploads and downloads.
//! Implements the traits of `mail-api`; knows nothing of HTTP but its status codes.
//!
//! [`Uploads`] bounds the concurrent uploads of each account (`maxConcurrentUpload`, RFC 8620 section 2).

mod account_settings;
mod answers;
mod contacts;
mod downloads;
mod events;
mod passkeys;
mod revocation;
mod shared;
mod signed_urls;
mod spam_lists;
mod user;
mod websocket;

use crate::dav_service::DavServer;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::Brand;
use mail_api::junk_link::{LinkRefusal, Whereabouts};
use mail_api::mail::{Content, Image, LogIn, LoginError, MailAccount, MailService, PasskeyLogIn, TokenIn};
use mail_core::accounts::Account;
use mail_core::brand;
use mail_core::ids::SessionId;
use mail_core::live::Live;
use mail_flow::outbox::Outbox;
use mail_logins::auth::logins::Client;
use mail_logins::auth::passkeys::Passkeys;
use mail_logins::auth::passwords::{AuthError, Grant, Origin, PAGE, Passwords};
use mail_mailbox::Mailboxes;
use model::AccountId;
use parking_lot::Mutex;
use protocols_base::sasl::{Mechanism, typed_password};
use protocols_jmap::limits::jmap::UPLOADS_AT_ONCE_MAX;
use std::collections::HashMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use user::UserMail;

/// The public side of the keys that a node holds.
pub trait HostKeys: Send + Sync + 'static {
    /// Whether the node's TLS certificate covers this host name.
    fn has_certificate_for(&self, host: &str) -> bool;

    /// The cluster's public VAPID key (RFC 9749) in base64url; `None` until the key is generated.
    fn push_key(&self) -> Option<String>;
}

/// What a [`JmapService`] is built from.
pub struct JmapOptions {
    /// Checks passwords and sessions.
    pub passwords: Passwords,
    /// The mailboxes that requests read and change.
    pub mailboxes: Mailboxes,
    /// Queues submitted messages.
    pub outbox: Outbox,
    /// Imports and exports calendars, within its limits.
    pub dav: Arc<DavServer>,
    /// For passkeys and the session resource.
    pub keys: Box<dyn HostKeys>,
    /// The setting `jmap-lenient-using`.
    pub lenient_using: Live<bool>,
    /// The setting `cors-origin`.
    pub cors_origins: Live<Vec<String>>,
}

/// Authenticates HTTP clients and hands out their accounts.
pub struct JmapService {
    backend: Arc<Backend>,
    cors_origins: Live<Vec<String>>,
    /// Numbers logins in the log.
    logins: AtomicU64,
}

/// What all logins share.
struct Backend {
    passwords: Passwords,
    passkeys: Passkeys,
    mailboxes: Mailboxes,
    outbox: Outbox,
    dav: Arc<DavServer>,
    uploads: Uploads,
    keys: Box<dyn HostKeys>,
    lenient_using: Live<bool>,
}

impl Backend {
    /// What delegated work needs when it runs here.
    fn context(&self) -> (Mailboxes, Outbox) {
        (self.mailboxes.clone(), self.outbox.clone())
    }
}

impl JmapService {
    /// One for a node: it counts the concurrent uploads of each account.
    pub fn new(options: JmapOptions) -> JmapService {
        let JmapOptions { passwords, mailboxes, outbox, dav, keys, lenient_using, cors_origins } = options;
        let passkeys = Passkeys::new(passwords.clone(), mailboxes.clone());
        let backend =
            Backend { passwords, passkeys, mailboxes, outbox, dav, uploads: Uploads::default(), keys, lenient_using };
        JmapService { backend: Arc::new(backend), cors_origins, logins: AtomicU64::new(1 << 48) }
    }

    fn client(&self, protocol: &'static str, peer: IpAddr) -> Client {
        Client { protocol, mechanism: Mechanism::Plain, session: self.next_login(), peer }
    }

    fn next_login(&self) -> SessionId {
        SessionId(self.logins.fetch_add(1, Ordering::Relaxed))
    }

    /// The mail of somebody who has logged in.
    fn mail_of(&self, owner: Account, grant: Grant) -> Arc<dyn MailAccount> {
        Arc::new(UserMail { owner, grant, login: self.next_login(), backend: self.backend.clone() })
    }
}

impl MailService for JmapService {
    fn open<'a>(&'a self, peer: IpAddr, login: LogIn, agent: &'a str) -> BoxFuture<'a, Result<String, LoginError>> {
        async move {
            let LogIn { name, password, code, bearer } = login;
            let origin = if bearer { Origin::Bearer } else { Origin::Page };
            let password = typed_password(&password).map_err(|_| LoginError::Wrong)?;
            let client = self.client(PAGE, peer);
            let code = code.as_deref().filter(|code| !code.is_empty());
            let opened = self.backend.passwords.log_in(&client, &name, &password, code, agent, origin).await;
            Ok(opened?)
        }
        .boxed()
    }

    fn passkey_challenge(&self) -> Vec<u8> {
        self.backend.passkeys.challenge()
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
            let (owner, grant) = match place {
                TokenIn::Authorization(peer) => {
                    let client = Client { mechanism: Mechanism::OauthBearer, ..self.client("jmap", peer) };
                    self.backend.passwords.by_bearer(&client, token).await?
                }
                TokenIn::Cookie => self.backend.passwords.accesses.resume(token).await?,
            };
            if place == TokenIn::Cookie && grant.is_bearer() {
                return Err(LoginError::Wrong);
            }
            self.backend.passwords.last_logins.note(&grant);
            Ok(self.mail_of(owner, grant))
        }
        .boxed()
    }

    fn close<'a>(&'a self, token: &'a str) -> BoxFuture<'a, Result<(), LoginError>> {
        async move {
            match self.backend.passwords.accesses.resume(token).await {
                Ok((owner, grant)) => {
                    let session = grant.session().ok_or(LoginError::Wrong)?;
                    self.backend.passwords.accesses.end_session(owner.id, session).await.map_err(LoginError::from)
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
            let password = typed_password(password).map_err(|_| LoginError::Wrong)?;
            let client = self.client("jmap", peer);
            let (owner, grant) = self.backend.passwords.identify(&client, name, &password).await?;
            self.backend.passwords.last_logins.note(&grant);
            Ok(self.mail_of(owner, grant))
        }
        .boxed()
    }

    fn allows_origin(&self, origin: &str) -> bool {
        self.cors_origins.get().iter().any(|listed| listed == origin)
    }

    /// The built-in one if the directory cannot be read: the page must load anyway.
    fn brand(&self, host: &str) -> Brand {
        self.backend.outbox.directory.with_rows(|rows| brand::at_host(rows, host)).unwrap_or_default()
    }

    fn logo(&self, domain: Option<&str>, hash: &str) -> Option<Image> {
        self.backend.outbox.directory.with_rows(|rows| brand::logo(rows, domain, hash)).ok()?
    }

    fn junk_link<'a>(&'a self, token: &'a str, moves: bool) -> BoxFuture<'a, Result<Whereabouts, LinkRefusal>> {
        async move {
            let delivery = &self.backend.outbox.delivery;
            let filter = delivery.spam().ok_or(LinkRefusal::Invalid)?;
            let rescue = mail_flow::digest::Rescue { filter, delivery, mailboxes: &self.backend.mailboxes };
            rescue.follow_link(token, moves).await
        }
        .boxed()
    }

    fn link_key(&self) -> [u8; 32] {
        self.backend.passwords.derived_key(b"signed addresses")
    }

    fn blob<'a>(&'a self, holder: &'a str, blob: &'a str) -> BoxFuture<'a, io::Result<Option<Content>>> {
        self.signed_blob(holder, blob).boxed()
    }
}

/// Uploads under way, by account.
#[derive(Clone, Default)]
pub struct Uploads(Arc<Mutex<HashMap<AccountId, usize>>>);

/// The right to send bytes; given back when dropped.
pub struct UploadPlace(Uploads, AccountId);

impl Uploads {
    /// `None` when the account has as many as it may have.
    pub fn begin(&self, account: AccountId) -> Option<UploadPlace> {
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
