//! One connection without a socket: does what the session asks for, at once.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::rc::Rc;

use bytes::BytesMut;
use protocols_base::mime::OrderKeys;
use protocols_base::sasl::Material;
use protocols_base::store::StoreError;
use protocols_imap::fetch::{self, FetchPlan, MessageFacts, RenderError, Sink};
use protocols_imap::order::{Collector, OrderPlan};
use protocols_imap::search::{self, SearchPlan};
use protocols_imap::store::{Fetched, FlagNames, FolderId, Metadata, Reply, Request};
use protocols_imap::{Config, Output, Session};

use super::account::{Account, Draft};
use super::folder::Message;

/// A session with everything around it.
pub struct Connection {
    pub session: Session,
    pub account: Rc<RefCell<Account>>,
    /// What the client has been sent.
    pub sent: Vec<u8>,
    pub closed: bool,
    /// The greatest `Output::Write`.
    pub write_bytes_max: usize,
    input: BytesMut,
    selected: Option<FolderId>,
    /// The list of mailboxes that it has been told, once it watches the account.
    lists: Option<u64>,
    /// The metadata that it knows of.
    metadata: BTreeMap<Option<String>, Metadata>,
    drafts: Vec<Draft>,
    draft: Option<Draft>,
}

/// A listener with TLS to come, on a loopback address.
pub fn config() -> Config {
    Config {
        hostname: "mail.example.org".into(),
        tls: false,
        starttls: true,
        insecure_login: true,
        scram: true,
        channel_binding: None,
        scram_sha1: false,
        compress: true,
        append_bytes_max: 2_000_000,
        jmap_session: None,
    }
}

impl Connection {
    pub fn new(config: Config, account: Rc<RefCell<Account>>) -> Self {
        let mut connection = Self {
            session: Session::new(config),
            account,
            sent: Vec::new(),
            closed: false,
            write_bytes_max: 0,
            input: BytesMut::new(),
            selected: None,
            lists: None,
            metadata: BTreeMap::new(),
            drafts: Vec::new(),
            draft: None,
        };
        connection.run();
        connection
    }

    /// The client sends bytes.
    pub fn feed(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
        self.run();
    }

    /// Something in the account has changed.
    pub fn notify_account(&mut self) {
        if self.lists.is_some() {
            self.session.account_changed();
            self.run();
        }
    }

    /// A folder has changed.
    pub fn notify(&mut self, folder: FolderId) {
        if self.selected == Some(folder) {
            self.session.mailbox_changed();
            self.run();
        }
    }

    /// What was sent since the last call.
    pub fn take_sent(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.sent)
    }

    /// Works until the session waits.
    pub fn run(&mut self) {
        loop {
            self.session.handle_input(&mut self.input);
            match self.session.poll() {
                Some(output) => self.act(output),
                None => return,
            }
        }
    }

    fn act(&mut self, output: Output) {
        assert!(!self.closed, "output after Close: {output:?}");
        match output {
            Output::Write(bytes) => {
                assert!(!bytes.is_empty());
                self.write_bytes_max = self.write_bytes_max.max(bytes.len());
                self.sent.extend_from_slice(&bytes);
            }
            Output::Call(request) => {
                let reply = self.call(request);
                self.session.reply(reply);
            }
            Output::AppendChunk(chunk) => {
                assert!(!chunk.is_empty());
                self.draft.as_mut().expect("a message was begun").body.extend_from_slice(&chunk);
            }
            Output::AppendEnd => self.drafts.push(self.draft.take().expect("a message was begun")),
            Output::AppendAbort => {
                self.draft = None;
                self.drafts.clear();
            }
            Output::NeedSaslMaterial => self.session.sasl_material(Material::new(&[7; 18], [1; 32])),
            Output::CheckPassword { username, password, .. } => {
                let result = match (username.as_str(), password.as_str() == "secret") {
                    ("busy", _) => Err(StoreError::Unavailable),
                    ("disabled", true) => Err(StoreError::Disabled),
                    (_, correct) => Ok(correct),
                };
                self.session.password_result(result);
            }
            Output::NeedScram { .. } => self.session.scram_keys(Ok(None)),
            Output::LoginFailed { .. } => self.session.login_refused(),
            Output::StartTls => {
                self.input.clear();
                self.session.tls_started(None);
            }
            Output::StartCompress => self.session.compress_started(),
            Output::StopCompress => self.session.compress_stopped(),
            Output::IdleStart | Output::IdleStop | Output::Yield => {}
            Output::Close => self.closed = true,
        }
    }

    fn call(&mut self, request: Request) -> Result<Reply, StoreError> {
        let mut account = self.account.borrow_mut();
        if let Some(failure) = account.failure.take() {
            return Err(failure);
        }
        match request {
            Request::AppendStart { ref flags, internaldate, .. } => {
                let draft = Draft { flags: flags.clone(), internaldate, body: Vec::new() };
                let reply = account.answer(request)?;
                assert!(self.draft.replace(draft).is_none(), "the message before was not ended");
                Ok(reply)
            }
            Request::AccountChanges { since, metadata, .. } => {
                let known = self.lists.replace(account.lists).filter(|_| since.is_some());
                let mut changes = account.changes(known != Some(account.lists));
                let before = std::mem::replace(&mut self.metadata, account.metadata.clone());
                if metadata && since.is_some() {
                    changes.metadata = account.changed_metadata(&before);
                }
                Ok(Reply::AccountChanges(Box::new(changes)))
            }
            Request::ForgetAccountChanges => {
                self.lists = None;
                Ok(Reply::Done)
            }
            Request::AppendPart(source) => {
                let part = account.part(&source)?;
                if part.len() as u64 > source.bytes_max {
                    return Err(StoreError::TooBig);
                }
                self.draft.as_mut().expect("a message was begun").body.extend_from_slice(&part);
                Ok(Reply::PartAppended { size_bytes: part.len() as u64 })
            }
            Request::AppendCommit { mailbox } => account.append(&mailbox, std::mem::take(&mut self.drafts)),
            Request::Fetch(plan) => fetch_plan(&mut account, &plan, &mut self.sent),
            Request::Search(plan) => search_plan(&mut account, &plan),
            Request::Order(plan) => order_plan(&mut account, &plan),
            request => {
                let deselects = matches!(request, Request::Deselect { .. } | Request::CloseAccount);
                let reply = account.answer(request);
                if let Ok(Reply::Selected(selected)) = &reply {
                    self.selected = Some(selected.folder);
                } else if deselects {
                    self.selected = None;
                }
                reply
            }
        }
    }
}

fn facts(message: &Message) -> MessageFacts<'_> {
    MessageFacts {
        internaldate: message.internaldate,
        savedate: Some(message.savedate),
        size_bytes: message.body.len() as u64,
        email_id: &message.email_id,
        thread_id: None,
        preview: None,
        envelope: Some(&message.digest.envelope),
        envelope_text: None,
        sent_date: message.digest.sent_date,
        structure: Some(&message.digest.structure),
    }
}

struct Socket<'a> {
    sent: &'a mut Vec<u8>,
    body: &'a [u8],
}

impl Sink for Socket<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.sent.extend_from_slice(bytes);
        Ok(())
    }

    fn body_range(&mut self, range: Range<u64>) -> io::Result<()> {
        let start = self.sent.len();
        self.sent.extend_from_slice(&self.body[range.start as usize..range.end as usize]);
        fetch::replace_nul(&mut self.sent[start..]);
        Ok(())
    }
}

fn fetch_plan(account: &mut Account, plan: &FetchPlan, sent: &mut Vec<u8>) -> Result<Reply, StoreError> {
    let folder = account.folder(plan.folder)?;
    let mut fetched = Fetched::default();
    for target in &plan.messages {
        let Some(message) = folder.messages.get(&target.state.uid) else {
            fetched.missing = true;
            continue;
        };
        let mut body = message.body.as_slice();
        let mut sink = Socket { sent: &mut *sent, body };
        match fetch::render(&plan.items, target, &facts(message), &mut body, &mut sink) {
            Ok(()) => {}
            Err(RenderError::UnknownEncoding) => fetched.unknown_encoding = true,
            Err(error) => panic!("{error}"),
        }
    }
    Ok(Reply::Fetched(fetched))
}

fn search_plan(account: &mut Account, plan: &SearchPlan) -> Result<Reply, StoreError> {
    let now = account.now;
    let folder = account.folder(plan.folder)?;
    let mut matched = Vec::new();
    for state in &plan.candidates {
        let Some(message) = folder.messages.get(&state.uid) else { continue };
        let mut body = message.body.as_slice();
        if search::matches(&plan.program, state, &facts(message), now, &mut body).expect("no reading error") {
            matched.push(state.uid);
        }
    }
    Ok(Reply::Matched(matched))
}

fn order_plan(account: &mut Account, plan: &OrderPlan) -> Result<Reply, StoreError> {
    let folder = account.folder(plan.folder)?;
    let mut collector = Collector::new(&plan.order);
    for uid in &plan.uids {
        let Some(message) = folder.messages.get(uid) else { continue };
        let size = message.body.len() as u64;
        collector.add(*uid, OrderKeys::new(&message.body, message.internaldate, size));
    }
    Ok(Reply::Ordered(collector.finish()))
}

/// A message without flags.
pub fn plain(body: &[u8]) -> Draft {
    Draft { flags: FlagNames::default(), internaldate: None, body: body.to_vec() }
}
