//! A node in memory, for the tests of who calls one: domains, accounts and aliases are kept, and its health is what it is told.

mod dav;
mod gate;
mod sign_on;

use crate::account::{AccountCommand, AccountError, AccountReply, NewPassword, OwnAccount, PasskeyOffer};
use crate::admin::{
    AccountItem, AdminCommand, AdminError, AdminReply, AliasItem, Brand, Caller, Command, DomainItem, Page, command,
};
use crate::dav::DavResponse;
use crate::junk_link::{LinkRefusal, Whereabouts};
use crate::mail::{
    Answer, Blob, ByteRange, Content, Discovery, Image, LogIn, LoginError, MailAccount, MailService, PasskeyLogIn,
    RemoteContent, SocketMessage, StateChange, TokenIn,
};
use crate::password_link::{LinkError, PasswordLinks};
use crate::servers::Servers;
use crate::{AdminService, Health};
use futures::future::{self, BoxFuture};
use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt, stream};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};

/// The password that it makes when none is given.
pub const PASSWORD: &str = "made-up-here";

/// See the module.
#[derive(Default)]
pub struct FakeNode {
    obstacle: Option<String>,
    metrics: String,
    rows: Mutex<Rows>,
}

#[derive(Default)]
struct Rows {
    domains: BTreeSet<String>,
    accounts: BTreeMap<String, AccountItem>,
    aliases: BTreeMap<String, Vec<String>>,
}

impl FakeNode {
    /// One that takes mail, or does not because of `obstacle`, with these metrics.
    pub fn new(obstacle: Option<&str>, metrics: &str) -> FakeNode {
        FakeNode { obstacle: obstacle.map(str::to_owned), metrics: metrics.to_owned(), rows: Mutex::default() }
    }
}

impl Health for FakeNode {
    fn ready(&self) -> Result<(), String> {
        self.obstacle.clone().map_or(Ok(()), Err)
    }

    fn metrics(&self) -> String {
        self.metrics.clone()
    }
}

impl AdminService for FakeNode {
    fn handle(&self, _: Caller, command: AdminCommand) -> BoxFuture<'_, Result<AdminReply, AdminError>> {
        let result = self.rows.lock().unwrap_or_else(PoisonError::into_inner).carry_out(&command);
        async { result }.boxed()
    }
}

/// The token of a session is the address behind this.
const TOKEN: &str = "token-of-";

impl MailService for FakeNode {
    fn open<'a>(&'a self, peer: IpAddr, login: LogIn, _: &'a str) -> BoxFuture<'a, Result<String, LoginError>> {
        async move { self.login(peer, &login.name, &login.password).await.map(|_| format!("{TOKEN}{}", login.name)) }
            .boxed()
    }

    fn passkey_challenge(&self) -> Vec<u8> {
        PASSKEY_CHALLENGE.to_vec()
    }

    fn open_by_passkey<'a>(
        &'a self,
        _: IpAddr,
        server: &'a str,
        login: PasskeyLogIn,
        _: &'a str,
    ) -> BoxFuture<'a, Result<String, LoginError>> {
        let is_right = server.starts_with("https://") && login.signature == PASSKEY_CHALLENGE;
        let name = String::from_utf8_lossy(&login.user).into_owned();
        async move { if is_right { Ok(format!("{TOKEN}{name}")) } else { Err(LoginError::Wrong) } }.boxed()
    }

    fn resume<'a>(&'a self, token: &'a str, _: TokenIn) -> BoxFuture<'a, Result<Arc<dyn MailAccount>, LoginError>> {
        async move {
            let name = token.strip_prefix(TOKEN).ok_or(LoginError::Wrong)?;
            Ok(Arc::new(FakeAccount(name.to_owned())) as Arc<dyn MailAccount>)
        }
        .boxed()
    }

    fn close<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Result<(), LoginError>> {
        async { Ok(()) }.boxed()
    }

    fn login<'a>(
        &'a self,
        _: IpAddr,
        name: &'a str,
        password: &'a str,
    ) -> BoxFuture<'a, Result<Arc<dyn MailAccount>, LoginError>> {
        let is_known = self.rows.lock().unwrap_or_else(PoisonError::into_inner).accounts.contains_key(name);
        let account: Arc<dyn MailAccount> = Arc::new(FakeAccount(name.to_owned()));
        async move { if is_known && password == PASSWORD { Ok(account) } else { Err(LoginError::Wrong) } }.boxed()
    }

    fn allows_origin(&self, origin: &str) -> bool {
        origin == "https://client.example"
    }

    fn brand(&self, _: &str) -> Brand {
        Brand::default()
    }

    fn logo(&self, _: Option<&str>, _: &str) -> Option<Image> {
        None
    }

    fn junk_link<'a>(&'a self, token: &'a str, moves: bool) -> BoxFuture<'a, Result<Whereabouts, LinkRefusal>> {
        let found = match token {
            "valid" if moves => Ok(Whereabouts::Inbox),
            "valid" => Ok(Whereabouts::Junk { from: "Joe".to_owned(), subject: "<b>offer".to_owned() }),
            "gone" => Ok(Whereabouts::Gone),
            _ => Err(LinkRefusal::Invalid),
        };
        future::ready(found).boxed()
    }

    fn link_key(&self) -> [u8; 32] {
        LINK_KEY
    }

    fn blob<'a>(&'a self, _: &'a str, blob: &'a str) -> BoxFuture<'a, io::Result<Option<Content>>> {
        let content = blob_of(blob).map(pieces);
        async { Ok(content) }.boxed()
    }
}

impl Discovery for FakeNode {
    fn sts_policy(&self, host: &str) -> Option<String> {
        (host == "mail.example.org").then(|| "version: STSv1\r\n".to_owned())
    }

    fn autoconfig(&self) -> String {
        "<clientConfig/>".to_owned()
    }

    fn servers(&self) -> Servers {
        Servers { host: "mail.example.org".to_owned(), ports: Vec::new(), https: None }
    }
}

/// It has no links.
impl PasswordLinks for FakeNode {
    fn check_link<'a>(&'a self, _: IpAddr, _: &'a str) -> BoxFuture<'a, Result<String, LinkError>> {
        future::err(LinkError::Invalid).boxed()
    }

    fn redeem_link<'a>(&'a self, _: IpAddr, _: &'a str, _: &'a str) -> BoxFuture<'a, Result<(), LinkError>> {
        future::err(LinkError::Invalid).boxed()
    }
}

impl RemoteContent for FakeNode {
    fn fetch_image<'a>(&'a self, url: &'a str) -> BoxFuture<'a, Result<Content, String>> {
        let found = if url == IMAGE_URL { Ok(pieces(IMAGE.1)) } else { Err("not reached".to_owned()) };
        async { found }.boxed()
    }

    fn unsubscribe<'a>(&'a self, url: &'a str) -> BoxFuture<'a, Result<(), String>> {
        let done = if url == LIST_URL { Ok(()) } else { Err(format!("{url} was not reached")) };
        async { done }.boxed()
    }

    fn owned_domain<'h>(&self, host: &'h str) -> &'h str {
        host.rmatch_indices('.').nth(1).and_then(|(dot, _)| host.get(dot + 1..)).unwrap_or(host)
    }
}

/// The key of [`MailService::link_key`].
pub const LINK_KEY: [u8; 32] = [7; 32];
/// The challenge for passkeys, which is also the signature that logs in.
pub const PASSKEY_CHALLENGE: &[u8] = b"a challenge";
/// The image that can be fetched.
pub const IMAGE_URL: &str = "https://images.example/a.gif";
/// The list that can be left.
pub const LIST_URL: &str = "https://lists.example/leave?x=1";

/// An account whose session is its address and the server's, that answers requests with themselves and has two blobs. It answers each
/// `Email/get` with [`EMAIL`], and keeps nothing of what is changed. Messages of a
/// WebSocket are requests too, but for `push`, `since STATE` and `quiet`; `never` gets no answer.
struct FakeAccount(String);

/// The id of a blob, and its content.
pub const BLOB: (&str, &[u8]) = ("B1", b"content");
/// The same for an image.
pub const IMAGE: (&str, &[u8]) = ("B2", b"GIF89a and more");
/// The Email that `Email/get` answers, with all properties.
pub const EMAIL: &str = r#"{
    "id": "E1", "blobId": "B1", "receivedAt": "2026-01-02T03:04:05Z", "keywords": { "$seen": true, "$flagged": true },
    "from": [{ "name": null, "email": "bob@example.org" }],
    "htmlBody": [{ "partId": "1", "blobId": "B1", "type": "text/html" }, { "partId": "2", "blobId": "B3", "type": "text/plain" }],
    "attachments": [
        { "partId": "3", "blobId": "B1", "type": "text/plain", "name": "../a.txt", "cid": null },
        { "partId": "4", "blobId": "B2", "type": "image/gif", "name": "a.txt", "cid": "logo@x" }],
    "bodyValues": {
        "1": { "value": "<p onclick=x>Hello<script>x</script> <img src=cid:logo@x><img src=https://images.example/a.gif>", "isTruncated": false },
        "2": { "value": "<b> https://a.example", "isTruncated": false }},
    "header:List-Unsubscribe:asURLs": ["mailto:leave@lists.example", "https://lists.example/leave?x=1"],
    "header:List-Unsubscribe-Post:asText": "List-Unsubscribe=One-Click" }"#;

fn blob_of(id: &str) -> Option<&'static [u8]> {
    [BLOB, IMAGE].into_iter().find(|(known, _)| *known == id).map(|(_, bytes)| bytes)
}

fn pieces(bytes: &'static [u8]) -> Content {
    stream::iter(bytes.chunks(3).map(|piece| Ok(piece.to_vec()))).boxed()
}

impl MailAccount for FakeAccount {
    fn session<'a>(&'a self, server: &'a str) -> BoxFuture<'a, Answer> {
        let body = format!("{} {server}", self.0).into_bytes();
        future::ready(Answer { status: 200, media_type: "application/json", body }).boxed()
    }

    fn request(self: Arc<Self>, request: Vec<u8>) -> BoxFuture<'static, Answer> {
        let is_get = String::from_utf8_lossy(&request).contains("Email/get");
        let email = || format!(r#"{{"methodResponses":[["Email/get",{{"list":[{EMAIL}]}},"e"]]}}"#).into_bytes();
        let body = if is_get { email() } else { request };
        async { Answer { status: 200, media_type: "application/json", body } }.boxed()
    }

    fn message(self: Arc<Self>, text: &str) -> SocketMessage {
        match text {
            "push" => SocketMessage::PushEnable { types: None, since: None },
            "quiet" => SocketMessage::PushDisable,
            "never" => SocketMessage::Request(future::pending().boxed()),
            _ => match text.strip_prefix("since ") {
                Some(since) => SocketMessage::PushEnable { types: None, since: Some(since.to_owned()) },
                None => SocketMessage::Request(future::ready(text.to_owned()).boxed()),
            },
        }
    }

    fn ended(self: Arc<Self>) -> BoxFuture<'static, &'static str> {
        future::pending().boxed()
    }

    fn used_account_password(&self) -> bool {
        false
    }

    fn link_holder(&self, _: &str) -> String {
        "A1".to_owned()
    }

    fn upload(
        self: Arc<Self>,
        _: String,
        media_type: String,
        _: Option<u64>,
        content: Content,
    ) -> BoxFuture<'static, Answer> {
        async move {
            let length = content.fold(0, |sum, piece| async move { sum + piece.map_or(0, |piece| piece.len()) }).await;
            let body = format!("{length} {media_type}").into_bytes();
            Answer { status: 201, media_type: "application/json", body }
        }
        .boxed()
    }

    fn import(self: Arc<Self>, _: String, properties: String, message: Content) -> BoxFuture<'static, Answer> {
        self.upload(String::new(), properties, None, message)
    }

    fn events(self: Arc<Self>, last: Option<String>) -> BoxStream<'static, StateChange> {
        let changed = [("Email", "7"), ("Mailbox", "8")].map(|(name, state)| (name.to_owned(), state.to_owned()));
        let change =
            StateChange { id: last.unwrap_or_default() + "+", account: self.0.clone(), changed: changed.into() };
        stream::iter([change]).chain(stream::pending()).boxed()
    }

    fn download(
        self: Arc<Self>,
        _: String,
        blob: String,
        range: Option<ByteRange>,
    ) -> BoxFuture<'static, io::Result<Option<Blob>>> {
        let found = blob_of(&blob).map(|bytes| {
            let range = range.map(|range| range.within(bytes.len() as u64));
            let wanted = range.clone().map_or(0..bytes.len(), |range| range.start as usize..range.end as usize);
            Blob { size: Some(bytes.len() as u64), range, content: pieces(&bytes[wanted]) }
        });
        async { Ok(found) }.boxed()
    }

    fn parts(self: Arc<Self>, _: String, blobs: Vec<String>) -> BoxStream<'static, io::Result<Content>> {
        stream::iter(blobs).map(|blob| blob_of(&blob).map(pieces).ok_or_else(|| io::ErrorKind::NotFound.into())).boxed()
    }

    fn contacts(self: Arc<Self>, book: Option<String>, is_version_4: bool) -> BoxFuture<'static, io::Result<Content>> {
        let cards: &[u8] = if is_version_4 { b"BEGIN:VCARD\r\nVERSION:4.0" } else { b"BEGIN:VCARD\r\nVERSION:3.0" };
        let book = stream::iter(book).map(|book| Ok(book.into_bytes()));
        async move { Ok(pieces(cards).chain(book).boxed()) }.boxed()
    }

    fn import_contacts(self: Arc<Self>, book: Option<String>, file: Content) -> BoxFuture<'static, Answer> {
        self.upload(String::new(), book.unwrap_or_else(|| "cards".to_owned()), None, file)
    }

    fn calendar(
        self: Arc<Self>,
        account: String,
        id: String,
        rest: Option<Content>,
    ) -> BoxFuture<'static, DavResponse> {
        let body = format!("{account} {id} ").into_bytes();
        future::ready(DavResponse { status: 200, headers: Vec::new(), body, rest }).boxed()
    }

    fn manage(
        self: Arc<Self>,
        _: IpAddr,
        command: AccountCommand,
    ) -> BoxFuture<'static, Result<AccountReply, AccountError>> {
        use AccountCommand::*;
        let reply = match command {
            Show => Ok(AccountReply::Account(OwnAccount { name: self.0.clone(), ..OwnAccount::default() })),
            SetPassword { present, .. }
            | AddAppPassword { present, .. }
            | RemoveSecondFactor { present }
            | OfferPasskey { present }
                if present != PASSWORD =>
            {
                Err(AccountError::Login(LoginError::Wrong))
            }
            SetPassword { new, .. } if new.len() < 8 => Err(AccountError::Weak("too short".to_owned())),
            SetPassword { .. } => Ok(AccountReply::Session(format!("{TOKEN}{}", self.0))),
            AddAppPassword { name, .. } => {
                Ok(AccountReply::AppPassword(NewPassword { id: "1".to_owned(), password: name }))
            }
            ActivateSecondFactor { code } if code == "123456" => {
                Ok(AccountReply::RecoveryCodes(vec!["abcd".to_owned()]))
            }
            ActivateSecondFactor { .. } => Err(AccountError::Login(LoginError::WrongCode)),
            OfferPasskey { .. } => {
                let (challenge, user) = (PASSKEY_CHALLENGE.to_vec(), self.0.clone().into_bytes());
                Ok(AccountReply::PasskeyOffer(PasskeyOffer { challenge, user, ..PasskeyOffer::default() }))
            }
            AddPasskey(new) if new.client_data.is_empty() => {
                Err(AccountError::Passkey("malformed response".to_owned()))
            }
            RemoveAppPassword(id) | EndSession(id) | RemovePasskey(id) if id != 1 => Err(AccountError::NotFound),
            Preferences => Ok(AccountReply::Preferences(b"{}".to_vec())),
            _ => Ok(AccountReply::Done),
        };
        async { reply }.boxed()
    }
}

impl Rows {
    fn carry_out(&mut self, command: &AdminCommand) -> Result<AdminReply, AdminError> {
        let refused = |reason: &str| Err(AdminError::refused(reason));
        if let Some(command::DomainAdd { name }) = Command::of(command) {
            if self.domains.insert(name.clone()) { command::DomainAdd::encode(&()) } else { refused("already exists") }
        } else if let Some(command::DomainList(page)) = Command::of(command) {
            let items = behind(page, self.domains.iter().map(|name| (name, ())));
            let is_in = |address: &&String, name: &str| address.ends_with(&format!("@{name}"));
            let item = |(name, ()): (String, ())| {
                let accounts = self.accounts.keys().filter(|address| is_in(address, &name)).count() as u64;
                DomainItem { name, catch_all: None, accounts, alias_of: None, tenant: None, dns_faults: None }
            };
            command::DomainList::encode(&items.map(item).collect())
        } else if let Some(command::AccountAdd { address, password, admin }) = Command::of(command) {
            let domain = address.rsplit_once('@').map_or("", |(_, domain)| domain);
            if !self.domains.contains(domain) {
                return refused("its domain is not local");
            }
            let item = AccountItem {
                address: address.clone(),
                id: self.accounts.len() as u64 + 1,
                shard: 1,
                admin: *admin,
                enabled: true,
                created: "2026-01-01T00:00:00Z".to_owned(),
                name: String::new(),
                shared: false,
                role: None,
                sources: Vec::new(),
                used_bytes: None,
                used_messages: None,
                last_login: None,
            };
            if self.accounts.contains_key(address) {
                return refused("already exists");
            }
            self.accounts.insert(address.clone(), item);
            command::AccountAdd::encode(&password.is_none().then(|| PASSWORD.to_owned()))
        } else if let Some(command::AccountList(page)) = Command::of(command) {
            command::AccountList::encode(&behind(page, self.accounts.iter()).map(|(_, item)| item.clone()).collect())
        } else if let Some(command::AliasAdd { address, targets }) = Command::of(command) {
            self.aliases.insert(address.clone(), targets.clone());
            command::AliasAdd::encode(&Default::default())
        } else if let Some(command::AliasList(page)) = Command::of(command) {
            let item = |(address, targets): (String, &Vec<String>)| AliasItem {
                address,
                targets: targets.clone(),
                ..AliasItem::default()
            };
            command::AliasList::encode(&behind(page, self.aliases.iter()).map(item).collect())
        } else {
            refused(&format!("a fake node does not know {command:?}"))
        }
    }
}

/// What a page shows: all names behind the last one of the page before.
fn behind<'a, T: 'a>(
    page: &'a Page,
    rows: impl Iterator<Item = (&'a String, T)> + 'a,
) -> impl Iterator<Item = (String, T)> + 'a {
    let is_behind = |name: &String| page.after.as_ref().is_none_or(|after| name > after);
    rows.filter(move |(name, _)| is_behind(name)).map(|(name, row)| (name.clone(), row))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ask<C: Command>(node: &FakeNode, command: C) -> Result<C::Reply, AdminError> {
        crate::call(node, Caller::local("root"), command).now_or_never().unwrap()
    }

    #[test]
    fn it_keeps_what_it_is_given_and_shows_it_page_by_page() {
        let node = FakeNode::default();
        let add = |address: &str| command::AccountAdd { address: address.into(), password: None, admin: false };
        assert!(ask(&node, add("ann@example.org")).is_err());
        assert_eq!(ask(&node, command::DomainAdd { name: "example.org".into() }), Ok(()));
        for address in ["ann@example.org", "bob@example.org"] {
            assert_eq!(ask(&node, add(address)), Ok(Some(PASSWORD.into())));
        }
        assert!(ask(&node, add("bob@example.org")).is_err());
        let page = Page { after: Some("ann@example.org".into()) };
        let accounts = ask(&node, command::AccountList(page)).unwrap();
        assert_eq!(accounts.iter().map(|item| item.address.as_str()).collect::<Vec<_>>(), ["bob@example.org"]);
        assert!(node.ready().is_ok());
    }
}
