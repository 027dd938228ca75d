//! An account in memory, changed by replicated commands and asked by JMAP requests.

use model::directory::quota::Quota;
use model::mailbox::lookup::Email;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, NewMessage, Rules, StoreMode, view};
use model::memory::MemoryTxn;
use model::queue::row::{Progress, QueueRecipient, QueueRow};
use model::queue::{self, NewQueued};
use model::{
    AccountId, BodyHash, BodyRef, Command, Entry, Flags, FolderId, GroupId, OperationId, Read, ReadError, Refusal,
    Reply, UidSet,
};
use protocols_base::mime::{Digest, ReadAt, Relations, Scanner};
use protocols_base::store::StoreError;
use protocols_jmap::blob;
use protocols_jmap::compose::{Composer, Composition, Piece};
use protocols_jmap::ids::BlobId;
use protocols_jmap::{
    Done, EmailIndex, Exchange, Outcome, Outgoing, Owner, Prepared, Refused, Request, Store, Want, Work,
};
use serde_json::{Value, json};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

pub const ANN: AccountId = AccountId(7);

#[derive(Default)]
pub struct Account {
    pub rows: MemoryTxn,
    index: u64,
    bodies: BTreeMap<BodyHash, Vec<u8>>,
    /// The list of Emails as it was last asked for, which later ones follow.
    emails: RefCell<Option<Arc<EmailIndex>>>,
    pub owner: Owner,
    /// The time, in milliseconds.
    pub now: u64,
    random: Cell<u8>,
}

impl Account {
    pub fn new() -> Account {
        let (address, name, hostname) = ("ann@example.org".into(), "Ann".into(), "mx.example.org".into());
        let owner = Owner { address, name, hostname, credential: Some("password".into()), quota: Quota::default() };
        let mut account = Account { owner, now: 1_700_000_000_000, ..Account::default() };
        account.change(MailboxCommand::CreateAccount { account: ANN, address: "ann@example.org".into() });
        account
    }

    pub fn change(&mut self, command: MailboxCommand) -> Reply {
        self.index += 1;
        let keys = command.new_messages().into_iter().map(|body| self.keys(&body.hash)).collect::<Vec<_>>();
        let command = match keys.is_empty() {
            true => Command::MailboxBy(Rules::Format5, command),
            false => Command::Threaded(Rules::Format5, keys, command),
        };
        let at = self.now + self.index * 10;
        let entry = Entry { operation: OperationId::new(at, [self.index as u8; 10]), proposed_at: at, command };
        model::apply(&mut self.rows, GroupId(1), self.index, &entry).unwrap().reply
    }

    fn keys(&self, hash: &BodyHash) -> ThreadKeys {
        let relations = Relations::parse(&self.bodies[hash]);
        let number = |text: &[u8]| text.iter().fold(7_u64, |sum, octet| sum.wrapping_mul(31) + u64::from(*octet));
        ThreadKeys::new(number(relations.subject.as_bytes()), relations.message_ids.iter().map(|id| number(id)))
    }

    pub fn folder(&self, name: &str) -> FolderId {
        view::folder_by_name(&self.rows, ANN, name).unwrap().unwrap().id
    }

    /// Adds a message as IMAP does; the same bytes are the same body.
    pub fn append(&mut self, folder: &str, flags: Flags, received: i64, message: &str) {
        let body = self.stage(message.as_bytes().to_vec());
        let message = NewMessage { body, flags, keywords: Vec::new(), internal_date: Some(received), internal_zone: 0 };
        let folder = self.folder(folder);
        let reply = self.change(MailboxCommand::Append { account: ANN, folder, messages: vec![message] });
        assert!(matches!(reply, Reply::Appended { .. }), "{reply:?}");
    }

    /// The same bytes are the same body.
    pub fn stage(&mut self, message: Vec<u8>) -> BodyRef {
        let known = self.bodies.iter().find(|(_, bytes)| **bytes == message).map(|(hash, _)| *hash);
        let hash = known.unwrap_or_else(|| {
            let mut hash = [0; 32];
            hash[..8]
                .copy_from_slice(&(self.bodies.len() as u64 + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes());
            BodyHash(hash)
        });
        self.bodies.insert(hash, message.clone());
        BodyRef { hash, size: message.len() as u64, inline: Some(message.into()) }
    }

    /// The bytes of a resource. Those of files are told apart by their sizes.
    pub fn content(&self, body: &BodyRef) -> Result<bytes::Bytes, ReadError> {
        let file = || self.bodies.values().find(|bytes| bytes.len() as u64 == body.size).unwrap().clone().into();
        Ok(body.inline.clone().unwrap_or_else(file))
    }

    /// Keeps bytes that a client has sent; the id of the blob.
    pub fn upload(&mut self, bytes: &[u8]) -> String {
        BlobId::upload(self.keep(bytes).0).to_string()
    }

    fn keep(&mut self, bytes: &[u8]) -> (OperationId, u64) {
        let (body, id) = (self.stage(bytes.to_vec()), OperationId::new(self.now, [self.index as u8; 10]));
        assert_eq!(self.change(MailboxCommand::Upload { account: ANN, id, body }), Reply::Done);
        (id, bytes.len() as u64)
    }

    /// The bytes of a blob.
    pub fn download(&self, id: &str) -> Vec<u8> {
        let source = blob::find(self, &BlobId::parse(id).unwrap()).unwrap().unwrap();
        self.compose(Composition::of(source))
    }

    fn compose(&self, composition: Composition) -> Vec<u8> {
        let (mut composer, mut whole) = (Composer::new(composition), Vec::new());
        while let Some(chunk) = composer.next(self).unwrap() {
            whole.extend(chunk);
        }
        whole
    }

    /// Changes flags as IMAP does.
    pub fn store(&mut self, folder: &str, uid: u32, mode: StoreMode, flags: Flags, keywords: &[&str]) {
        let (folder, uids) = (self.folder(folder), UidSet::range(uid, uid));
        let keywords = keywords.iter().map(|keyword| (*keyword).to_owned()).collect();
        self.change(MailboxCommand::Store { account: ANN, folder, uids, mode, flags, keywords, unchanged_since: None });
    }

    pub fn copy(&mut self, from: &str, uid: u32, to: &str, remove: bool) {
        let (source, destination) = (self.folder(from), self.folder(to));
        let uids = UidSet::range(uid, uid);
        self.change(MailboxCommand::Copy { account: ANN, source, destination, uids, remove });
    }

    pub fn expunge(&mut self, folder: &str) {
        let folder = self.folder(folder);
        self.change(MailboxCommand::Expunge { account: ANN, folder, uids: None });
    }

    /// Carries out a whole request and gives the responses.
    pub fn request(&mut self, calls: Value) -> Vec<Value> {
        let using = ["core", "mail", "submission", "vacationresponse", "quota", "contacts", "sieve", "blob"];
        let using = using.map(|name| format!("urn:ietf:params:jmap:{name}"));
        let request = json!({ "using": using, "methodCalls": calls });
        let mut exchange = Exchange::new(Request::parse(request.to_string().as_bytes()).unwrap());
        loop {
            let work = match exchange.advance(self) {
                Want::Nothing => break,
                Want::Work(work) => work,
                Want::Account(_) => {
                    exchange.refuse(StoreError::NonExistent);
                    continue;
                }
            };
            let done = match work {
                Work::Seen(_) | Work::Shares(_) => unreachable!("there is no other user"),
                Work::Calendars(_) => unreachable!("there are no calendars"),
                Work::Masks(_) => Done::Masks(Default::default()),
                Work::Uploads(blobs) => {
                    Done::Uploads(blobs.into_iter().map(|blob| Ok(self.keep(&self.compose(blob)))).collect())
                }
                Work::Changes(commands) => {
                    Done::Changes(commands.into_iter().map(|command| self.outcome(command)).collect())
                }
                Work::Bodies(bodies) => Done::Bodies(
                    bodies
                        .into_iter()
                        .map(|body| {
                            let bytes = self.compose(body);
                            Ok(self.stage(bytes))
                        })
                        .collect(),
                ),
                Work::Outgoing(messages) => {
                    Done::Outgoing(messages.into_iter().map(|message| self.queued(message)).collect())
                }
            };
            exchange.done(done);
        }
        exchange.response("0")["methodResponses"].as_array().unwrap().clone()
    }

    /// One queued message; nobody else is at `nobody.test`.
    fn queued(&mut self, message: Outgoing) -> Result<Prepared, Refused> {
        let addresses: Vec<String> = message.recipients.iter().map(|to| to.address.to_string()).collect();
        if let Some(nobody) = addresses.iter().find(|address| address.ends_with("@nobody.test")) {
            return Err(Refused::Recipients(vec![nobody.clone()]));
        }
        let rest = Piece::Blob { source: message.content, is_encoded: false };
        let bytes = self.compose(Composition { pieces: vec![Piece::Bytes(message.header), rest] });
        let body = self.stage(bytes);
        let recipient = |address: String| QueueRecipient {
            address,
            original: None,
            notify: Default::default(),
            progress: Progress::Pending,
            last_text: String::new(),
        };
        let row = QueueRow {
            sender: message.mail.sender.unwrap().to_string(),
            dsn: Default::default(),
            content: Default::default(),
            accepted_at: self.now,
            expires_at: u64::MAX,
            next_attempt_at: message.send_at,
            attempts: 0,
            delay_told: false,
            hash: body.hash,
            size: body.size,
            lease: None,
            recipients: addresses.into_iter().map(recipient).collect(),
        };
        let queued = vec![NewQueued { message: OperationId::new(self.now, self.random()), body, row }];
        Ok(Prepared { queued, overlaps: Vec::new() })
    }

    /// What waits in the queue: recipients and text of each message.
    pub fn queue(&self) -> Vec<(Vec<String>, String)> {
        let rows = queue::view::list(&self.rows, None, 100).unwrap().into_iter();
        let text = |row: &QueueRow| String::from_utf8(self.bodies[&row.hash].clone()).unwrap();
        rows.map(|(_, row)| (row.recipients.iter().map(|to| to.address.clone()).collect(), text(&row))).collect()
    }

    fn outcome(&mut self, command: MailboxCommand) -> Outcome {
        let deletes = matches!(command, MailboxCommand::DeleteFolder { .. });
        let reply = self.change(command);
        // As the leader of the shard does in the background.
        while deletes && matches!(self.change(MailboxCommand::Reap { account: ANN }), Reply::Reaped { more: true, .. })
        {
        }
        match reply {
            Reply::Refused(Refusal::Stale) => Err(StoreError::Stale),
            Reply::Refused(_) => Err(StoreError::Cannot),
            reply => Ok(reply),
        }
    }

    /// One call in ann's account; its arguments, or the error's type.
    pub fn call(&mut self, method: &str, mut arguments: Value) -> Result<Value, String> {
        // These have none.
        if !method.starts_with("PushSubscription/") {
            arguments["accountId"] = json!("A7");
        }
        let response = self.request(json!([[method, arguments, "c"]])).remove(0);
        match response[0].as_str() {
            Some("error") => Err(response[1]["type"].as_str().unwrap().to_owned()),
            _ => Ok(response[1].clone()),
        }
    }

    /// The ids of all Emails that a query finds.
    pub fn query(&mut self, arguments: Value) -> Vec<String> {
        let response = self.call("Email/query", arguments).unwrap();
        response["ids"].as_array().unwrap().iter().map(|id| id.as_str().unwrap().to_owned()).collect()
    }

    /// Subjects of the Emails that a query finds.
    pub fn subjects(&mut self, arguments: Value) -> Vec<String> {
        let ids = self.query(arguments);
        let got = self.call("Email/get", json!({ "ids": ids, "properties": ["subject"] })).unwrap();
        let subject = |email: &Value| email["subject"].as_str().unwrap().to_owned();
        got["list"].as_array().unwrap().iter().map(subject).collect()
    }

    /// The mailbox with this name.
    pub fn mailbox(&mut self, name: &str) -> Value {
        let got = self.call("Mailbox/get", json!({ "ids": null })).unwrap();
        let found = got["list"].as_array().unwrap().iter().find(|mailbox| mailbox["name"] == name).cloned();
        found.unwrap_or_else(|| panic!("no mailbox {name}: {got}"))
    }
}

impl Store for Account {
    fn account(&self) -> AccountId {
        ANN
    }

    fn owner(&self) -> &Owner {
        &self.owner
    }

    fn may_send_as(&self, address: &str) -> bool {
        address.ends_with("@example.org")
    }

    fn message_bytes_max(&self) -> u64 {
        u64::MAX
    }

    fn retention_defaults(&self) -> protocols_base::retention::Defaults {
        use protocols_base::retention::{Defaults, Selector};
        let folders = vec![(Selector::Role(model::mailbox::row::SpecialUse::Trash), 7 * 86_400)];
        Defaults { folders, junk_seconds: None }
    }

    fn redirects_max(&self) -> usize {
        2
    }

    fn now(&self) -> u64 {
        self.now
    }

    fn random(&self) -> [u8; 10] {
        self.random.set(self.random.get() + 1);
        [self.random.get(); 10]
    }

    fn rows(&self) -> &dyn Read {
        &self.rows
    }

    fn emails(&self) -> Result<Arc<EmailIndex>, ReadError> {
        let mut kept = self.emails.borrow_mut();
        let followed = kept.as_ref().map(|emails| emails.follow(&self.rows, ANN, None)).transpose()?.flatten();
        let emails = Arc::new(followed.map_or_else(|| EmailIndex::read(&self.rows, ANN, None), Ok)?);
        // What follows the changes equals what is read anew.
        assert!(emails.is_as(&EmailIndex::read(&self.rows, ANN, None)?));
        *kept = Some(emails.clone());
        Ok(emails)
    }

    fn digest(&self, email: &Email) -> io::Result<Digest> {
        let mut scanner = Scanner::new();
        scanner.push(&self.bodies[&email.hash]);
        Ok(scanner.finish_digest())
    }

    fn bytes(&self, hash: BodyHash, _: u64) -> io::Result<Box<dyn ReadAt + '_>> {
        Ok(Box::new(self.bodies[&hash].as_slice()))
    }
}
