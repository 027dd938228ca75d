//! For tests: the mailbox service on a real store, IMAP, POP3 and ManageSieve sessions over loopback sockets, and a client that speaks lines.

use super::imap::Imap;
use super::managesieve::ManageSieve;
use super::pop3::Pop3;
use crate::actors::mailbox::MailboxActors;
use crate::net::{Connection, Permits, Protocol, SessionContext};
use crate::tls::{CertificateFiles, Tls};
use cluster::{Clock as _, Cluster, StartOptions, SystemClock};
use mail_core::accounts::{Account, Proposer};
use mail_core::body::Pieces;
use mail_core::directory::{Directory, DirectorySource};
use mail_core::ids::SessionId;
use mail_logins::auth::passwords::Hashes;
use mail_logins::auth::passwords::Passwords;
use mail_mailbox::Mailboxes;
use model::directory::DirectoryCommand;
use model::directory::registry::SettingKey;
use model::memory::MemoryTxn;
use model::{AccountId, Command, GroupId, Outcome, ReadError, Reply};
use std::sync::Arc;
use storage::{Options, Store};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;

/// The user almost everybody is.
pub const USER: &str = "ann@example.org";
/// Somebody else, whose account is in the same shard.
pub const OTHER: &str = "ben@example.org";
/// Somebody whose account is in another shard.
pub const OTHER_USER: &str = "bob@example.org";
/// Their password.
pub const PASSWORD: &str = "correct horse";

/// A node that speaks nothing but IMAP, POP3 and ManageSieve.
pub struct Node {
    /// The mailboxes.
    pub mailboxes: Mailboxes,
    /// The actors that carry out their changes.
    pub actors: MailboxActors,
    /// Tells sessions to end.
    pub stop: CancellationToken,
    /// Where it listens for IMAP.
    pub address: std::net::SocketAddr,
    /// Where it listens for POP3.
    pub pop3: std::net::SocketAddr,
    /// Where it listens for ManageSieve.
    pub managesieve: std::net::SocketAddr,
    /// The user's account.
    pub owner: Account,
    /// The account of [`OTHER_USER`].
    pub other_user: AccountId,
    cluster: Cluster,
    store: Store,
    data: tempfile::TempDir,
}

/// The watch would create the ballast again while the directory is being removed, and leave 64 MiB behind.
impl Drop for Node {
    fn drop(&mut self) {
        self.store.space_watch().stop();
    }
}

struct Rows(MemoryTxn);

impl DirectorySource for Rows {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        Ok(Box::new(self.0.clone()))
    }
}

fn directory() -> (Directory, Account, AccountId) {
    let mut rows = MemoryTxn::new();
    let shard = GroupId(3);
    let mut owner = Account { id: AccountId(0), shard, address: USER.into() };
    for command in accounts(shard) {
        let reply = model::directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        if let Reply::Account(account) = reply {
            owner.id = account;
        }
    }
    let other_user = model::directory::view::account_id(&rows, OTHER_USER).unwrap().unwrap();
    (Directory::new(Rows(rows)), owner, other_user)
}

/// The commands that make the accounts, the user's last.
fn accounts(shard: GroupId) -> [DirectoryCommand; 4] {
    let credentials = Hashes::derive(PASSWORD).unwrap();
    let add = |address: &str, shard| {
        let (address, credentials) = (address.to_owned(), credentials.clone());
        DirectoryCommand::AddAccount { admin: address == USER, address, shard, credentials }
    };
    let domain = DirectoryCommand::AddDomain { name: "example.org".into() };
    [domain, add(OTHER, shard), add(OTHER_USER, GroupId(5)), add(USER, shard)]
}

impl Node {
    /// Starts on a fresh directory.
    pub async fn start() -> Node {
        let data = tempfile::tempdir().unwrap();
        let options = Options {
            data: data.path().join("data"),
            decode: Arc::new(cluster::decode_record),
            progress: Box::new(|_, _| {}),
            block_cache_bytes: None,
            witness: false,
        };
        let store = Store::open(options).unwrap();
        let options = StartOptions::alone(store.clone(), "test");
        let cluster = Cluster::start(options).await.unwrap();
        let proposer = Proposer { cluster: cluster.clone(), clock: Arc::new(SystemClock) };
        let actors = MailboxActors::start(proposer.clone(), None).await.unwrap();
        let mailboxes = Mailboxes::start(proposer, Arc::new(actors.clone()), Pieces::default(), 2);
        let stop = CancellationToken::new();
        let runner = mail_core::runner::on_node(&cluster, stop.clone());
        mail_flow::jobs::start(&runner, mailboxes.proposer(), Default::default(), Default::default());
        let files = CertificateFiles { certificate: data.path().join("c.pem"), private_key: data.path().join("k.pem") };
        crate::tls::write_self_signed(&files, &["localhost".into()]).unwrap();
        let (directory, owner, other_user) = directory();
        let imap = Imap {
            hostname: "localhost".into(),
            jmap_session: None,
            passwords: Passwords::new(directory, [7; 32], 1).unwrap(),
            mailboxes: mailboxes.clone(),
            tls: Tls::load(&files).unwrap(),
        };
        let pop3 = Pop3 {
            hostname: "localhost".into(),
            passwords: imap.passwords.clone(),
            mailboxes: mailboxes.clone(),
            tls: imap.tls.clone(),
        };
        let managesieve = ManageSieve {
            hostname: "localhost".into(),
            passwords: imap.passwords.clone(),
            mailboxes: mailboxes.clone(),
            tls: imap.tls.clone(),
        };
        let (address, pop3) = (listen(imap, stop.clone()).await, listen(pop3, stop.clone()).await);
        let managesieve = listen(managesieve, stop.clone()).await;
        Node { mailboxes, actors, stop, address, pop3, managesieve, owner, other_user, cluster, store, data }
    }

    /// A client that has read the greeting.
    pub async fn connect(&self) -> Client {
        let mut client = Client { stream: BufReader::new(TcpStream::connect(self.address).await.unwrap()), tag: 0 };
        assert!(client.line().await.starts_with("* OK "));
        client
    }

    /// A client that has logged in.
    pub async fn login(&self) -> Client {
        self.login_as(USER).await
    }

    /// A client that has logged in as one of the users.
    pub async fn login_as(&self, user: &str) -> Client {
        let mut client = self.connect().await;
        client.ok(&format!("LOGIN {user} \"{PASSWORD}\"")).await;
        client
    }

    /// Adds the accounts to the cluster's own directory, where the user is an administrator.
    pub async fn add_accounts(&self) {
        for command in accounts(self.owner.shard) {
            let operation = mail_core::ids::operation(SystemClock.now());
            self.cluster.propose(GroupId::DIRECTORY, operation, Command::Directory(command)).await.unwrap();
        }
    }

    /// Sets or clears a setting of the cluster.
    pub async fn set(&self, name: SettingKey, value: Option<&str>) {
        let value = value.map(|value| value.to_owned().into());
        let command = Command::Directory(DirectoryCommand::SetSetting { name, value });
        let operation = mail_core::ids::operation(SystemClock.now());
        self.cluster.propose(GroupId::DIRECTORY, operation, command).await.unwrap();
    }

    /// Takes agreement away, as being in a minority does; the rows stay.
    pub async fn lose_the_others(&self) {
        self.cluster.shutdown().await;
    }

    /// Takes every body off the disk, as a replica that goes does; the rows stay.
    pub fn lose_bodies(&self) {
        // Their other names would repair them.
        std::fs::rename(self.data.path().join("data/mail"), self.data.path().join("lost")).unwrap();
        for folder in std::fs::read_dir(self.data.path().join("data/bodies")).unwrap() {
            for body in std::fs::read_dir(folder.unwrap().path()).unwrap() {
                std::fs::remove_file(body.unwrap().path()).unwrap();
            }
        }
    }

    /// Stops everything in order.
    pub async fn shut_down(self) {
        self.stop.cancel();
        self.actors.stop();
        self.cluster.shutdown().await;
        tokio::task::spawn_blocking(move || self.store.close()).await.unwrap().unwrap();
    }
}

/// Serves every connection until the process ends; sessions end with `stop`.
async fn listen(protocol: impl Protocol, stop: CancellationToken) -> std::net::SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((stream, peer)) = listener.accept().await {
            let permit = Arc::new(Permits::default().take(protocol.pool(), peer.ip()).ok().unwrap());
            let context = SessionContext { id: SessionId(1), peer, stop: stop.clone(), login_by: None, permit };
            tokio::spawn(protocol.serve(Connection::accept(stream).unwrap(), context));
        }
    });
    address
}

/// A client on a plain connection.
pub struct Client {
    /// The connection.
    pub stream: BufReader<TcpStream>,
    tag: u32,
}

impl Client {
    /// One line without its end, literals with their bytes in place.
    pub async fn line(&mut self) -> String {
        let mut line = Vec::new();
        loop {
            let read = self.stream.read_until(b'\n', &mut line).await.unwrap();
            assert!(read > 0, "closed after {:?}", String::from_utf8_lossy(&line));
            let text = line.strip_suffix(b"\r\n").expect("lines end in CRLF");
            let literal = text.strip_suffix(b"}").and_then(|text| {
                let start = text.iter().rposition(|byte| *byte == b'{')?;
                std::str::from_utf8(&text[start + 1..]).ok()?.parse::<usize>().ok()
            });
            let Some(size) = literal else { return String::from_utf8_lossy(text).into_owned() };
            let mut bytes = vec![0; size];
            self.stream.read_exact(&mut bytes).await.unwrap();
            line.extend(bytes);
        }
    }

    /// Sends bytes as they are.
    pub async fn send(&mut self, bytes: &[u8]) {
        self.stream.get_mut().write_all(bytes).await.unwrap();
    }

    /// Sends a command and gives its untagged lines and the tagged one, without tag.
    pub async fn command(&mut self, text: &str) -> (Vec<String>, String) {
        self.tag += 1;
        let tag = format!("t{} ", self.tag);
        self.send(format!("{tag}{text}\r\n").as_bytes()).await;
        let mut untagged = Vec::new();
        loop {
            let line = self.line().await;
            match line.strip_prefix(&tag) {
                Some(result) => return (untagged, result.to_owned()),
                None => untagged.push(line),
            }
        }
    }

    /// As [`Self::command`]; the tagged line must be OK.
    pub async fn ok(&mut self, text: &str) -> Vec<String> {
        let (untagged, result) = self.command(text).await;
        assert!(result.starts_with("OK"), "{text}: {result}");
        untagged
    }

    /// Appends one message with a non-synchronising literal.
    pub async fn append(&mut self, mailbox: &str, flags: &str, message: &str) -> String {
        let (_, result) =
            self.command(&format!("APPEND {mailbox} ({flags}) {{{}+}}\r\n{message}", message.len())).await;
        assert!(result.starts_with("OK [APPENDUID "), "{result}");
        result
    }
}
