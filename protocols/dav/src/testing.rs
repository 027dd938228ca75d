//! A server in memory for tests: three accounts in one shard, the real rules of `model`, and what `mail` does around
//! a request.

use super::collection::{self, Collection, Listing, Rights};
use super::context::{Context, Person, profile};
use super::error::Error;
use super::path::{Path, Segment, Service, User};
use super::plan::{Mail, Plan};
use super::request::Request;
use super::resource::hash_of;
use super::response::Response;
use super::store::{Mirror, Store};
use super::write::refile::{self, Crossing, Refiling, Suspect};
use super::{Step, sharing};
use bytes::Bytes;
use model::mailbox::dav::{self, Condition};
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::sharing::Grantee;
use model::mailbox::{MailboxCommand, Rules};
use model::memory::MemoryTxn;
use model::{AccountId, BodyHash, BodyRef, Command, Entry, FORMAT, GroupId, OperationId, Read, Refusal, Reply};
use protocols_ical::content::Component;
use serde_json::{Value, json};
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

/// ann@example.org, with the alias a.smith@example.org.
pub const ANN: AccountId = AccountId(1);
/// bob@example.org, in the group [`TEAM`].
pub const BOB: AccountId = AccountId(2);
/// cat@example.org, in the group [`TEAM`].
pub const CAT: AccountId = AccountId(3);
pub const TEAM: &str = "team@example.org";
const ACCOUNTS: [AccountId; 3] = [ANN, BOB, CAT];

/// 2027-01-01T00:00:00Z.
pub const NOW_MS: u64 = 1_798_761_600_000;

pub struct Server {
    pub rows: MemoryTxn,
    /// The mail of all committed plans.
    pub sent: Vec<Mail>,
    /// Of each account, in bytes.
    pub quota: Option<u64>,
    pub undeliverable: BTreeSet<String>,
    pub now: u64,
    /// Entries applied so far.
    pub index: u64,
    files: BTreeMap<BodyHash, Bytes>,
    random: Cell<u128>,
}

/// One account of a [`Server`].
pub struct MemoryStore<'a> {
    server: &'a Server,
    account: AccountId,
}

pub fn person(account: AccountId) -> Person {
    let name = match account {
        ANN => "Ann",
        BOB => "Bob",
        _ => "Cat",
    };
    let address = format!("{}@example.org", name.to_lowercase());
    let alias = (account == ANN).then(|| "a.smith@example.org".to_owned());
    let addresses = [address.clone()].into_iter().chain(alias).collect();
    Person { account, name: name.into(), address, addresses }
}

/// The URL, with its final slash, under which `guest` finds a collection of `owner`.
pub fn shared_path(guest: AccountId, owner: AccountId, service: Service, id: &str) -> String {
    Path::Collection(service, User::Id(guest), Segment::Shared { owner, id: id.into() }).href()
}

/// An event on 2027-01-04 from 10:00 to 11:00 UTC. `more` are further lines, each with CRLF.
pub fn event(uid: &str, more: &str) -> String {
    format!(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Test//EN\r\nBEGIN:VEVENT\r\nUID:{uid}\r\n\
         DTSTAMP:20261201T000000Z\r\nDTSTART:20270104T100000Z\r\nDTEND:20270104T110000Z\r\n\
         {more}END:VEVENT\r\nEND:VCALENDAR\r\n"
    )
}

pub fn card(uid: &str, name: &str) -> String {
    format!("BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{name}\r\nN:{name};;;;\r\nEND:VCARD\r\n")
}

pub fn header<'a>(response: &'a Response, name: &str) -> Option<&'a str> {
    response.head.headers.iter().find(|(it, _)| it.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
}

pub fn text(response: &Response) -> String {
    String::from_utf8_lossy(&response.body).into_owned()
}

pub fn parse(method: &str, path: &str, headers: &[(&str, &str)], body: &[u8]) -> Result<Request, Error> {
    let headers = Vec::from_iter(headers.iter().map(|(name, value)| (name.to_lowercase(), (*value).to_owned())));
    Request::parse(method, path, &headers, Bytes::copy_from_slice(body))
}

impl Default for Server {
    fn default() -> Server {
        Server::new()
    }
}

impl Server {
    pub fn new() -> Server {
        let mut server = Server {
            rows: MemoryTxn::new(),
            sent: Vec::new(),
            quota: None,
            undeliverable: BTreeSet::new(),
            now: NOW_MS,
            index: 0,
            files: BTreeMap::new(),
            random: Cell::new(0),
        };
        for account in ACCOUNTS {
            let reply = server.apply(MailboxCommand::CreateAccount { account, address: person(account).address });
            assert_eq!(reply, Reply::Done);
        }
        server
    }

    pub fn store(&self, account: AccountId) -> MemoryStore<'_> {
        MemoryStore { server: self, account }
    }

    /// Without shares and grantees, which depend on the request.
    pub fn context(&self, user: AccountId, owner: AccountId) -> Context {
        let team = (user != ANN).then(|| Grantee::Group(TEAM.into()));
        Context {
            now: self.now,
            user: person(user),
            owner: person(owner),
            access: [Grantee::Anyone, Grantee::Account(user)].into_iter().chain(team).collect(),
            shares: Vec::new(),
            others: ACCOUNTS.into_iter().filter(|other| *other != user).map(person).collect(),
            undeliverable: self.undeliverable.clone(),
            grantees: BTreeMap::new(),
        }
    }

    /// The owner's collection with this segment in its URL.
    pub fn collection(&self, owner: AccountId, service: Service, segment: &str) -> Collection {
        let (store, context) = (self.store(owner), self.context(owner, owner));
        collection::find(&store, &context, service, &Segment::Own(segment.into())).unwrap().expect("a collection")
    }

    /// Sets a guest's rights, and returns the collection's URL in its home.
    pub fn share(
        &mut self,
        owner: AccountId,
        service: Service,
        segment: &str,
        guest: AccountId,
        rights: Option<Rights>,
    ) -> String {
        let (collection, label) = (self.collection(owner, service, segment), person(guest).address);
        let plan = sharing::set(&self.store(owner), &collection, &Grantee::Account(guest), &label, rights).unwrap();
        assert_eq!(self.commit(owner, plan), Reply::Done);
        shared_path(guest, owner, service, &collection.id)
    }

    /// Serves a request to its end. A path may name the user by address: `/dav/calendars/ann@example.org/calendar/`.
    pub fn request(
        &mut self,
        user: AccountId,
        method: &str,
        path: &str,
        headers: &[(&str, &str)],
        body: impl AsRef<[u8]>,
    ) -> Response {
        let served = parse(method, path, headers, body.as_ref()).and_then(|request| self.serve(user, &request));
        served.unwrap_or_else(|error| error.response())
    }

    fn serve(&mut self, user: AccountId, request: &Request) -> Result<Response, Error> {
        let context = self.gather(user, request)?;
        let owner = context.owner.account;
        if request.method.is_read() {
            let first = super::read(&self.store(owner), &context, request, None)?;
            let mut response = Response { head: first.head.expect("the first part has the head"), body: first.body };
            let mut next = first.next;
            while let Some(cursor) = next {
                let part = super::read(&self.store(owner), &context, request, Some(&cursor))?;
                response.body.extend(part.body);
                next = part.next;
            }
            return Ok(response);
        }
        if refile::foreign_destination(user, request).is_some() {
            let Crossing { put, delete } = refile::crossing(&self.store(owner), &context, request)?;
            let response = self.write(user, &put)?;
            delete.map(|delete| self.write(user, &delete)).transpose()?;
            return Ok(response);
        }

        let mut request = request.clone();
        if let Some(suspect) = Suspect::of(&context, &request)
            && let Some(origin) = ACCOUNTS.into_iter().find(|it| person(*it).addresses.contains(&suspect.origin))
        {
            request.headers.refiling = suspect.judge(&self.store(origin), &self.context(user, origin))?;
        }
        let response = self.write(user, &request);
        if response.is_err() && request.headers.refiling == Some(Refiling::Returns) {
            self.write(user, &refile::returning(user, &request))?;
        }
        response
    }

    fn write(&mut self, user: AccountId, request: &Request) -> Result<Response, Error> {
        let mut context = self.gather(user, request)?;
        context.owner = profile::as_sender(&self.rows, &context.owner)?;
        let owner = context.owner.account;
        for _ in 0..1000 {
            let (plan, response) = match super::write(&self.store(owner), &context, request)? {
                Step::Done(plan, response) => (plan, Some(response)),
                Step::More(plan) => (plan, None),
            };
            // Nothing runs in between, so a refusal is a fault of the plan.
            assert_eq!(self.commit(owner, plan), Reply::Done);
            if let Some(response) = response {
                return Ok(response);
            }
        }
        panic!("the request does not end");
    }

    /// The context that `mail` would gather.
    pub fn gather(&self, user: AccountId, request: &Request) -> Result<Context, Error> {
        let mut context = self.context(user, request.path.owner().unwrap_or(user));
        if let Path::Home(service, _) = &request.path {
            for owner in ACCOUNTS.into_iter().filter(|owner| *owner != user) {
                let shared = collection::list(&self.store(owner), &self.context(user, owner), *service)?;
                let listing = |collection| Listing { owner: person(owner), collection };
                context.shares.extend(shared.into_iter().map(listing));
            }
        }
        for address in sharing::named(request) {
            let account = ACCOUNTS.into_iter().find(|account| person(*account).addresses.contains(&address));
            let grantee = account.map(Grantee::Account).or((address == TEAM).then(|| Grantee::Group(TEAM.into())));
            context.grantees.extend(grantee.map(|grantee| (address, grantee)));
        }
        Ok(context)
    }

    /// Commits a plan unless it is empty.
    pub fn commit(&mut self, account: AccountId, plan: Plan) -> Reply {
        if plan.is_empty() {
            return Reply::Done;
        }
        let staged = BTreeMap::from_iter(plan.large.into_iter().map(|bytes| (hash_of(&bytes), bytes)));
        let command = MailboxCommand::Dav { account, transaction: Box::new(plan.transaction) };
        assert!(command.bodies().iter().all(|body| body.inline.is_some() || staged.contains_key(&body.hash)));
        self.files.extend(staged);
        let reply = self.apply(command);
        if reply == Reply::Done {
            self.sent.extend(plan.messages);
        }
        reply
    }

    /// Whether a plan is refused because its rows have changed.
    pub fn is_stale(&mut self, account: AccountId, plan: Plan) -> bool {
        self.commit(account, plan) == Reply::Refused(Refusal::Stale)
    }

    /// Applies a command with undelete on.
    pub fn apply(&mut self, command: MailboxCommand) -> Reply {
        self.index += 1;
        let command = Command::MailboxBy(Rules::of_format(FORMAT).retaining(), command);
        let operation = OperationId::new(self.now, self.next_random().first_chunk().copied().unwrap());
        let entry = Entry { operation, proposed_at: self.now, command };
        model::apply(&mut self.rows, GroupId(1), self.index, &entry).unwrap().reply
    }

    /// The JSContact of all cards of an account, by id.
    pub fn contacts(&self, account: AccountId) -> Vec<(Vec<u8>, Value)> {
        let rows = object::objects(&self.rows, account, Kind::CONTACT_CARD, None, usize::MAX).unwrap();
        rows.into_iter().map(|(id, row)| (id, serde_json::from_slice(&row.value).unwrap())).collect()
    }

    fn next_random(&self) -> [u8; 16] {
        self.random.set(self.random.get() + 1);
        self.random.get().to_le_bytes()
    }
}

impl Store for MemoryStore<'_> {
    fn account(&self) -> AccountId {
        self.account
    }

    fn rows(&self) -> &dyn Read {
        &self.server.rows
    }

    fn content(&self, body: &BodyRef) -> Result<Bytes, Error> {
        body.inline.clone().or_else(|| self.server.files.get(&body.hash).cloned()).ok_or(Error::Unavailable)
    }

    fn random(&self) -> [u8; 16] {
        self.server.next_random()
    }

    fn room(&self) -> Result<Option<u64>, Error> {
        let used = dav::used_bytes(self.rows(), self.account)?;
        Ok(self.server.quota.map(|quota| quota.saturating_sub(used)))
    }

    /// The JSContact has only the book and the name.
    fn mirror(&self, book: &str, existing: Option<&[u8]>, vcard: &[u8]) -> Result<Mirror, Error> {
        let (kind, card) = (Kind::CONTACT_CARD, Component::parse(vcard)?);
        let title = card.value("FN").unwrap_or_default().to_owned();
        let value = Bytes::from(json!({ "addressBookIds": { book: true }, "name": { "full": title } }).to_string());
        let details = Bytes::copy_from_slice(&hash_of(&value).0);
        let id = existing.map_or_else(|| model::hex::encode(&self.random()).into_bytes(), <[u8]>::to_vec);
        let changed = object::object(self.rows(), self.account, kind, &id)?.map(|row| row.changed);
        let action = match changed {
            Some(_) => ObjectAction::Update { value, unchanged_since: changed },
            None => ObjectAction::Create(value),
        };
        let changes = ObjectChanges { kind, if_in_state: None, changes: vec![ObjectChange { id: id.clone(), action }] };
        let conditions = vec![Condition::Object { kind, id: id.clone(), changed }];
        Ok(Mirror { id, changes, conditions, details, title })
    }

    /// Changes only VERSION. A card with the property X-UNCONVERTIBLE cannot be converted.
    fn convert(&self, vcard: &[u8], is_version_4: bool) -> Option<Vec<u8>> {
        let text = str::from_utf8(vcard).ok().filter(|text| !text.contains("X-UNCONVERTIBLE"))?;
        let (from, to) = if is_version_4 { ("VERSION:3.0", "VERSION:4.0") } else { ("VERSION:4.0", "VERSION:3.0") };
        Some(text.replace(from, to).into_bytes())
    }
}
