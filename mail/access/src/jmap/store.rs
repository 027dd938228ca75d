//! One account in one state, as JMAP's methods read it. For blocking threads.

use cluster::{Bodies, ReadView};
use mail_core::directory::Directory;
use mail_core::ids;
use mail_core::masks;
use mail_flow::dav::directory_of;
use mail_flow::outbox::Outbox;
use mail_flow::recipients::Policy;
use mail_junk::spam::SpamFilter;
use mail_mailbox::reading::digests::{self, Part};
use mail_mailbox::reading::email_indexes::EmailIndexes;
use mail_mailbox::reading::full_text::{self, FullText};
use mail_mailbox::reading::lookup::{DIGEST_RECORD, PREVIEW_RECORD};
use mail_mailbox::reading::preview::preview;
use mail_mailbox::reading::source::MessageSource;
use mail_mailbox::sharing::{EVERYBODY, GROUP};
use model::directory::{groups, tenants};
use model::mailbox::email::{EmailId, Location};
use model::mailbox::lookup::Email;
use model::mailbox::sharing::Grantee;
use model::{AccountId, BodyHash, Read, ReadError, UnixMillis};
use protocols_base::concealment::Concealment;
use protocols_base::mime::{Digest, ReadAt};
use protocols_base::retention::Defaults;
use protocols_base::store::Indexed;
use protocols_dav::directory::Colleague;
use protocols_jmap::contacts::QueryCache;
use protocols_jmap::guest::Guest;
use protocols_jmap::{Documents, EmailIndex, OwnAddress, Owner, Store};
use protocols_smtp::{Mail, Recipient};
use std::io;
use std::sync::Arc;
use storage::GroupState;
use tokio_util::sync::CancellationToken;
use words::{Condition, Question};

/// See the module.
pub struct AccountStore {
    pub view: ReadView,
    /// The shard's derived records.
    pub state: GroupState,
    pub bodies: Arc<Bodies>,
    pub indexes: EmailIndexes,
    pub contact_queries: QueryCache,
    pub full_text: Option<Arc<dyn FullText>>,
    pub account: AccountId,
    pub owner: Owner,
    /// The access and the own account of a user who is not the owner.
    pub guest: Option<Box<(Guest, AccountStore)>>,
    pub outbox: Outbox,
    pub message_bytes_max: u64,
    pub redirects_max: usize,
    /// The proposer's time when the state was read.
    pub now: UnixMillis,
    /// Cancelled when the client no longer waits for the response.
    pub cancelled: CancellationToken,
}

impl Store for AccountStore {
    fn account(&self) -> AccountId {
        self.account
    }

    fn owner(&self) -> &Owner {
        &self.owner
    }

    fn guest(&self) -> Option<&Guest> {
        self.guest.as_deref().map(|(guest, _)| guest)
    }

    fn home(&self) -> Option<&dyn Store> {
        self.guest.as_deref().map(|(_, home)| home as &dyn Store)
    }

    fn grantee(&self, identifier: &str) -> Result<Option<Grantee>, ReadError> {
        let directory = &self.outbox.directory;
        if EVERYBODY.iter().any(|name| identifier.eq_ignore_ascii_case(name)) {
            return Ok(Some(Grantee::Anyone));
        }
        let Some(group) = GROUP.iter().find_map(|start| identifier.strip_prefix(start)).and_then(groups::name) else {
            let Some((id, _)) = directory.account(identifier)? else { return Ok(None) };
            let may_share = directory.with_rows(|rows| tenants::accounts_may_share(rows, self.account(), id))?;
            return Ok(may_share.then_some(Grantee::Account(id)));
        };
        let has_members = directory.with_rows(|rows| tenants::has_group(rows, self.account(), &group))?;
        Ok(has_members.then_some(Grantee::Group(group)))
    }

    fn identifier(&self, grantee: &Grantee) -> Result<Option<String>, ReadError> {
        identifier(&self.outbox.directory, grantee)
    }

    fn rows(&self) -> &dyn Read {
        &self.view
    }

    fn emails(&self) -> Result<Arc<EmailIndex>, ReadError> {
        self.indexes.get(&self.view, self.account, self.guest())
    }

    fn contact_queries(&self) -> Option<&QueryCache> {
        Some(&self.contact_queries)
    }

    fn search(&self, condition: &Condition) -> Option<Indexed> {
        let index = self.full_text.as_deref()?;
        // A search that reads messages needs these rows too, and reports that they cannot be read.
        let answer = full_text::search(index, &self.view, self.account, &Question::Words(condition.clone())).ok()?;
        answer.map(full_text::Answer::into_indexed)
    }

    fn search_documents(&self, condition: &Condition) -> Option<Documents> {
        let index = self.full_text.as_deref()?.documents()?;
        Some(full_text::search_documents(index, &self.view, self.account, &Question::Words(condition.clone())))
    }

    fn matching_documents(&self, condition: &Condition, emails: &[EmailId]) -> Vec<(EmailId, u32)> {
        let index = self.full_text.as_deref().and_then(FullText::documents);
        index.map(|index| index.parts(self.account, condition, emails)).unwrap_or_default()
    }

    fn digest(&self, email: &Email) -> io::Result<Digest> {
        let source = self.source(email.hash, email.size);
        let Some(at) = email.locations.first() else { return digests::make(&source) };
        let record = self.state.cache_get(self.account, at.folder, at.uid, DIGEST_RECORD)?;
        if let Some(digest) = record.and_then(|record| digests::decode(&record, Part::Whole)) {
            return Ok(digest);
        }
        let digest = digests::make(&source)?;
        self.keep(at, DIGEST_RECORD, digests::encode(&digest));
        Ok(digest)
    }

    fn preview(&self, email: &Email) -> io::Result<String> {
        let make =
            || preview(email.hash.to_hex(), &self.digest(email)?.structure, &self.source(email.hash, email.size));
        let Some(at) = email.locations.first() else { return make() };
        let record = self.state.cache_get(self.account, at.folder, at.uid, PREVIEW_RECORD)?;
        if let Some(preview) = record.and_then(|record| String::from_utf8(record).ok()) {
            return Ok(preview);
        }
        let preview = make()?;
        self.keep(at, PREVIEW_RECORD, preview.clone().into());
        Ok(preview)
    }

    fn bytes(&self, hash: BodyHash, size: u64) -> io::Result<Box<dyn ReadAt + '_>> {
        Ok(Box::new(OwnedSource(self.source(hash, size))))
    }

    fn may_send_as(&self, address: &str) -> bool {
        let policy = Policy { directory: &self.outbox.directory, hostname: &self.outbox.hostname, now: self.now };
        policy.may_send_as(self.account, address).unwrap_or(false)
    }

    fn own_addresses(&self, candidates: &[String]) -> Result<Vec<OwnAddress>, ReadError> {
        let policy = Policy { directory: &self.outbox.directory, hostname: &self.outbox.hostname, now: self.now };
        policy.own_addresses(self.account, &self.owner.address, candidates)
    }

    fn colleagues(&self, is_wanted: &dyn Fn(&Colleague) -> bool, count: usize) -> Result<Vec<Colleague>, ReadError> {
        let owner = (self.account, self.owner.address.as_str());
        Ok(self.outbox.directory.with_rows(|rows| directory_of(rows, owner, is_wanted, count))?.unwrap_or_default())
    }

    fn conceal(&self, header: &[u8], mail: &Mail, recipients: &[Recipient]) -> Result<Concealment, ReadError> {
        let recipients = Vec::from_iter(recipients.iter().map(|to| to.address.clone()));
        let submitted = (Some(self.account), mail.sender.as_ref());
        self.outbox.directory.with_rows(|rows| masks::conceal(rows, submitted, header, &recipients))
    }

    fn message_bytes_max(&self) -> u64 {
        self.message_bytes_max
    }

    fn retention_defaults(&self) -> Defaults {
        self.outbox.delivery.spam().map(SpamFilter::retention_defaults).unwrap_or_default()
    }

    fn redirects_max(&self) -> usize {
        self.redirects_max
    }

    fn now(&self) -> UnixMillis {
        self.now
    }

    fn random(&self) -> [u8; 10] {
        ids::random()
    }
}

impl AccountStore {
    fn source(&self, hash: BodyHash, size: u64) -> MessageSource<'_> {
        MessageSource::new(&self.bodies, hash, size).until(&self.cancelled)
    }

    /// Caches a record of a message. Safe to lose: it is made again when next needed.
    fn keep(&self, at: &Location, kind: u8, bytes: Vec<u8>) {
        if let Err(error) = self.state.cache_put(self.account, at.folder, vec![(at.uid, kind, bytes)]) {
            tracing::warn!(%error, "failed to cache a digest or preview");
        }
    }
}

/// See [`Store::identifier`].
pub(super) fn identifier(directory: &Directory, grantee: &Grantee) -> Result<Option<String>, ReadError> {
    Ok(match grantee.shown() {
        Grantee::Anyone => Some(EVERYBODY[0].to_owned()),
        Grantee::Group(name) => Some(format!("{}{name}", GROUP[0])),
        Grantee::Account(id) => directory.account_by_id(id)?.map(|row| row.address),
    })
}

/// A source that is read by itself and not by reference.
struct OwnedSource<'a>(MessageSource<'a>);

impl ReadAt for OwnedSource<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        (&mut &self.0).read_at(offset, buffer)
    }
}
