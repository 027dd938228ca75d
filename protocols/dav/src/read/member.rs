//! The members of one collection: walking them across parts, and their properties. A member's row and body are read
//! only if something needs them, so a listing of ETags is one scan of the index.

use super::asked::{Asked, Mode};
use super::data::Data;
use super::multistatus::Propstats;
use super::page::{Flow, Page, ROW_WORK};
use super::properties;
use super::target::{Scope, digest, is_named};
use crate::collection::{Collection, Listing, Rights};
use crate::context::Person;
use crate::directory::Book;
use crate::error::Error;
use crate::path::{self, Path, Segment};
use crate::resource;
use crate::xml::Name;
use bytes::Bytes;
use model::mailbox::dav::{self, Member, Span, Stored, UidKey};
use model::mailbox::journal::Kind;
use protocols_ical::content::{Component, as_text};
use protocols_ical::object::Object;
use protocols_ical::time::Range;
use protocols_ical::zone::Zones;

/// Members that one scan of the index returns.
pub(super) const BATCH: usize = 512;

/// A collection while one part of a response is written.
#[derive(Clone)]
pub(super) struct Members<'a> {
    pub scope: Scope<'a>,
    pub collection: &'a Collection,
    pub owner: &'a Person,
    /// In the client's form, with its final slash.
    pub href: String,
    /// See [`identity`].
    pub identity: String,
    /// Of floating times.
    pub timezone: Option<Component>,
    /// The members, if they are computed.
    pub book: Option<&'a Book>,
}

/// Which members a walk visits.
#[derive(Clone, Copy)]
pub(super) enum Among {
    All,
    /// At least those with an occurrence in the range.
    Overlapping(Range),
    Uid(UidKey),
}

/// A member, with what has been read of it.
pub(super) struct Item {
    pub member: Member,
    stored: Option<Stored>,
    served: Option<Result<Bytes, Error>>,
}

/// Visits a member, and returns whether the walk goes on.
pub(super) type Visit<'a> = dyn FnMut(Item, &mut Page) -> Result<bool, Error> + 'a;

impl<'a> Members<'a> {
    /// Fails if an earlier part was about another collection under the same URL, or about another history.
    pub fn new(scope: Scope<'a>, listing: &'a Listing, page: &mut Page) -> Result<Members<'a>, Error> {
        let identity = identity(listing);
        if page.cursor.identity.replace(identity.clone()).is_some_and(|earlier| earlier != identity) {
            return Err(Error::Unavailable);
        }
        let Listing { collection, owner } = listing;
        let href = scope.request.href();
        let href = match scope.name().and(href.trim_end_matches('/').rsplit_once('/')) {
            Some((parent, _)) => format!("{parent}/"),
            None => href.clone(),
        };
        let timezone = collection.timezone.as_ref().and_then(|text| Component::parse(text.trim().as_bytes()).ok());
        let book = if collection.segment == Segment::Directory { scope.store.directory()? } else { None };
        Ok(Members { scope, collection, owner, href, identity, timezone, book })
    }

    pub fn href_of(&self, name: &str) -> String {
        format!("{}{}", self.href, path::encode(name))
    }

    /// The name in an href, if that is one of a member of this collection.
    pub fn name_in(&self, href: &str) -> Option<String> {
        if !href.is_empty() && !href.contains('/') {
            return path::decode(href);
        }
        let Path::Resource(service, user, segment, name) = Path::parse(href)? else { return None };
        let is_here = service == self.collection.service && segment == self.collection.segment;
        (is_here && is_named(&self.scope.context.user, &user)).then_some(name)
    }

    pub fn by_name(&self, name: &str) -> Result<Option<Item>, Error> {
        if let Some(book) = self.book {
            return Ok(book.by_name(name).cloned().map(Item::from));
        }
        let (store, collection) = (self.scope.store, self.collection);
        Ok(dav::by_name(store.rows(), store.account(), collection.kind, &collection.id, name)?.map(Item::from))
    }

    pub fn zones(&self, object: &Object, page: &mut Page) -> Zones {
        page.charge(self.timezone.as_ref().map_or(0, Component::size));
        Zones::of(&object.calendar).with_floating(self.timezone.as_ref())
    }

    /// Visits the members after the page's cursor until the page is full.
    pub fn each(&self, among: Among, page: &mut Page, visit: &mut Visit<'_>) -> Result<Flow, Error> {
        let (rows, account) = (self.scope.store.rows(), self.scope.store.account());
        let (kind, id) = (self.collection.kind, self.collection.id.as_str());
        match among {
            Among::Overlapping(range) if kind == Kind::EVENT => return self.each_overlapping(range, page, visit),
            Among::Uid(uid) if kind == Kind::EVENT => {
                if let Some(stored) = dav::by_uid(rows, account, kind, id, uid)? {
                    visit(Item::from(stored), page)?;
                }
                return Ok(Flow::Done);
            }
            _ => {}
        }
        loop {
            let batch = self.batch(page.after().as_deref())?;
            let is_last = batch.len() < BATCH;
            for item in batch {
                if page.is_full() {
                    return Ok(Flow::More);
                }
                page.cursor.after = Some(item.member.name.clone().into_bytes());
                if !visit(item, page)? {
                    return Ok(Flow::Done);
                }
            }
            if is_last {
                return Ok(Flow::Done);
            }
        }
    }

    /// The next members by name, at most [`BATCH`].
    fn batch(&self, after: Option<&str>) -> Result<Vec<Item>, Error> {
        if let Some(book) = self.book {
            return Ok(book.after(after.unwrap_or_default()).iter().take(BATCH).cloned().map(Item::from).collect());
        }
        let (store, collection) = (self.scope.store, self.collection);
        let members = dav::members(store.rows(), store.account(), collection.kind, &collection.id, after, BATCH)?;
        Ok(members.into_iter().map(Item::from).collect())
    }

    /// The time index is not ordered by id, so its answer is kept with the query for the later parts.
    fn each_overlapping(&self, range: Range, page: &mut Page, visit: &mut Visit<'_>) -> Result<Flow, Error> {
        let (rows, account) = (self.scope.store.rows(), self.scope.store.account());
        let (kind, collection) = (self.collection.kind, self.collection.id.as_str());
        let query = page.cursor.query.clone().ok_or(Error::Unavailable)?;
        let ids = match query.candidates.get() {
            Some(ids) => ids,
            None => {
                let ids =
                    dav::overlapping(rows, account, kind, collection, Span { start: range.start, end: range.end })?;
                query.candidates.get_or_init(|| ids)
            }
        };
        let done = ids.partition_point(|id| Some(id) <= page.cursor.after.as_ref());
        for id in ids.iter().skip(done) {
            if page.is_full() {
                return Ok(Flow::More);
            }
            page.cursor.after = Some(id.clone());
            page.charge(ROW_WORK);
            let stored = dav::resource(rows, account, kind, id)?.filter(|it| it.resource.collection == collection);
            if let Some(stored) = stored
                && !visit(Item::from(stored), page)?
            {
                break;
            }
        }
        Ok(Flow::Done)
    }

    /// The properties of a member. One that fails leaves the others, so that the member never looks deleted.
    pub fn properties<'q>(&self, item: &mut Item, asked: &'q Asked, page: &mut Page) -> Propstats<'q> {
        let mut propstats = Propstats::default();
        for (name, is_required) in &asked.names {
            match self.property(item, name, asked, &mut propstats, page) {
                Ok(false) if *is_required => propstats.missing.push(name),
                Ok(_) => {}
                Err(error) => propstats.failed.push((name, error)),
            }
        }
        propstats
    }

    /// Writes the response about a member.
    pub fn respond(&self, mut item: Item, asked: &Asked, page: &mut Page) {
        let propstats = self.properties(&mut item, asked, page);
        propstats.write(&mut page.out, &self.href_of(&item.member.name), asked.is_minimal);
    }

    /// Writes a property, and returns whether the member has it.
    fn property(
        &self,
        item: &mut Item,
        name: &Name,
        asked: &Asked,
        into: &mut Propstats<'_>,
        page: &mut Page,
    ) -> Result<bool, Error> {
        let collection = self.collection;
        match name.parts() {
            (Name::DAV, "resourcetype") => into.found.empty(name),
            (Name::DAV, "getetag" | "getcontenttype" | "getcontentlength") if asked.mode == Mode::Names => {
                into.found.empty(name);
            }
            (Name::DAV, "getetag") => into.text(name, &item.etag(collection)),
            (Name::DAV, "getcontenttype") => into.text(name, collection.service.content_type()),
            (Name::DAV, "getcontentlength") => {
                let is_as_stored = collection.rights == Rights::Owner || collection.kind == Kind::VCARD;
                let size = if is_as_stored { item.member.size } else { item.served(self, page)?.len() as u64 };
                into.text(name, &size.to_string());
            }
            (Name::CALDAV, "schedule-tag") if collection.kind == Kind::EVENT => {
                let Some(tag) = resource::schedule_tag(item.stored(self, page)?) else { return Ok(false) };
                into.text(name, &tag);
            }
            _ if Data::service_of(name) == Some(collection.service) => {
                let served = item.served(self, page)?;
                into.text(name, &as_text(&asked.data.render(self, served, page)?));
            }
            _ => {
                let Some(value) = properties::of_member(self, name) else { return Ok(false) };
                into.found.element(&value);
            }
        }
        Ok(true)
    }
}

impl Item {
    pub fn etag(&self, collection: &Collection) -> String {
        resource::etag(collection, &self.member.hash, self.member.changed)
    }

    pub fn stored(&mut self, members: &Members<'_>, page: &mut Page) -> Result<&Stored, Error> {
        if self.stored.is_none() {
            let store = members.scope.store;
            self.stored = dav::resource(store.rows(), store.account(), members.collection.kind, &self.member.id)?;
            let inline = self.stored.as_ref().and_then(|stored| stored.resource.body.inline.as_ref());
            page.charge(ROW_WORK + inline.map_or(0, Bytes::len) / 8);
        }
        self.stored.as_ref().ok_or(Error::Unavailable)
    }

    /// The bytes as the user may see them.
    pub fn served(&mut self, members: &Members<'_>, page: &mut Page) -> Result<Bytes, Error> {
        if let Some(served) = &self.served {
            return served.clone();
        }
        let Scope { store, context, .. } = members.scope;
        page.charge(self.member.size as usize);
        let served = resource::served(store, context, members.collection, self.stored(members, page)?);
        self.served.insert(served).clone()
    }

    /// The owner's bytes, for answers that hide what is private by themselves.
    pub fn content(&mut self, members: &Members<'_>, page: &mut Page) -> Result<Bytes, Error> {
        page.charge(self.member.size as usize);
        members.scope.store.content(&self.stored(members, page)?.resource.body)
    }
}

impl From<Member> for Item {
    fn from(member: Member) -> Item {
        Item { member, stored: None, served: None }
    }
}

impl From<Stored> for Item {
    fn from(stored: Stored) -> Item {
        let (name, body) = (stored.resource.name.clone(), &stored.resource.body);
        let member = Member { name, id: stored.id.clone(), hash: body.hash, size: body.size, changed: stored.changed };
        Item { member, stored: Some(stored), served: None }
    }
}

/// What tells a collection from every other, and from itself before a recovery or restore.
pub(super) fn identity(Listing { owner, collection }: &Listing) -> String {
    digest(&(owner.account, collection.kind, &collection.id, collection.history))
}
