//! What a path names for the user who asks: its children, its reports, and the tag that changes with its content.

use crate::collection::{self, Collection, Listing};
use crate::context::{Context, Person};
use crate::error::Error;
use crate::path::{Path, Segment, Service, User};
use crate::request::Request;
use crate::store::Store;
use crate::xml::Name;
use model::{codec, hex};
use serde::Serialize;

/// What every step of a request reads.
#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    pub store: &'a dyn Store,
    pub context: &'a Context,
    pub request: &'a Request,
}

/// Anything but a member of a collection.
pub(super) enum Target {
    Root,
    Principals,
    Homes(Service),
    Principal(Person),
    Home(Service),
    Outbox,
    /// A calendar, an address book or the inbox.
    Collection(Box<Listing>),
}

impl<'a> Scope<'a> {
    /// The member that the request names.
    pub fn name(self) -> Option<&'a str> {
        match &self.request.path {
            Path::Resource(.., name) => Some(name),
            _ => None,
        }
    }

    /// Whether the store is the user's account.
    pub fn is_at_home(self) -> bool {
        self.store.account() == self.context.user.account
    }

    /// The user in links to homes and principals: by id, because clients keep them across a rename.
    pub fn user(self) -> User {
        User::Id(self.context.user.account)
    }

    /// The user, then the other principals that may be shown.
    pub fn people(self) -> impl Iterator<Item = &'a Person> {
        let user = &self.context.user;
        std::iter::once(user).chain(self.context.others.iter().filter(move |other| other.account != user.account))
    }
}

impl Target {
    /// What a path names; for a member, its collection.
    pub fn of(scope: Scope<'_>, path: &Path) -> Result<Target, Error> {
        let Scope { store, context, .. } = scope;
        match path {
            Path::Root => Ok(Target::Root),
            Path::Principals => Ok(Target::Principals),
            Path::Homes(service) => Ok(Target::Homes(*service)),
            Path::Principal(user) => {
                let person = scope.people().chain([&context.owner]).find(|person| is_named(person, user));
                person.cloned().map(Target::Principal).ok_or_else(Error::not_found)
            }
            _ if path.user().is_some_and(|user| !is_named(&context.user, user)) => Err(Error::forbidden()),
            Path::Home(service, _) if scope.is_at_home() => Ok(Target::Home(*service)),
            Path::Collection(_, _, Segment::Outbox) => Ok(Target::Outbox),
            Path::Collection(service, _, segment) | Path::Resource(service, _, segment, _) => {
                let collection = collection::find(store, context, *service, segment)?.ok_or_else(Error::not_found)?;
                Ok(Target::Collection(Box::new(Listing { owner: context.owner.clone(), collection })))
            }
            Path::Home(..) => Err(Error::forbidden()),
            Path::Published(..) => Err(Error::not_found()),
        }
    }

    /// Its path, with the user named by id.
    pub fn path(&self, scope: Scope<'_>) -> Path {
        match self {
            Target::Root => Path::Root,
            Target::Principals => Path::Principals,
            Target::Homes(service) => Path::Homes(*service),
            Target::Principal(person) => Path::Principal(User::Id(person.account)),
            Target::Home(service) => Path::Home(*service, scope.user()),
            Target::Outbox => Path::Collection(Service::Calendars, scope.user(), Segment::Outbox),
            Target::Collection(it) => {
                Path::Collection(it.collection.service, scope.user(), it.collection.segment.clone())
            }
        }
    }

    /// The href of a child of the request's target. In a home it repeats the client's form of the user.
    pub fn child_href(&self, scope: Scope<'_>) -> String {
        match self.path(scope) {
            Path::Collection(_, _, segment) => format!("{}{}/", scope.request.href(), segment.encoded()),
            path => path.href(),
        }
    }

    /// The children that are collections, sorted by [`Self::key`].
    pub fn children(&self, scope: Scope<'_>) -> Result<Vec<Target>, Error> {
        let Scope { store, context, .. } = scope;
        let mut children = match self {
            Target::Root => {
                vec![Target::Principals, Target::Homes(Service::Calendars), Target::Homes(Service::AddressBooks)]
            }
            Target::Principals => scope.people().cloned().map(Target::Principal).collect(),
            Target::Homes(service) => vec![Target::Home(*service)],
            Target::Home(service) => {
                let has_scheduling = *service == Service::Calendars;
                let special =
                    if has_scheduling { Some(collection::inbox(store)?) } else { collection::directory(store)? };
                let own = collection::list(store, context, *service)?.into_iter().chain(special);
                let own = own.map(|collection| Listing { owner: context.user.clone(), collection });
                let shared = context.shares.iter().filter(|share| share.collection.service == *service).cloned();
                let collections = own.chain(shared).map(|listing| Target::Collection(Box::new(listing)));
                collections.chain(has_scheduling.then_some(Target::Outbox)).collect()
            }
            Target::Principal(_) | Target::Outbox | Target::Collection(_) => Vec::new(),
        };
        children.sort_by_cached_key(|child| child.key(scope));
        Ok(children)
    }

    /// Its place in a listing, whatever else comes and goes. The default is first: macOS shows only the first book.
    pub fn key(&self, scope: Scope<'_>) -> String {
        let rank = match self {
            Target::Collection(it) => match it.collection.segment {
                Segment::Own(_) if it.collection.is_default() => 0,
                Segment::Own(_) => 1,
                Segment::Shared { .. } => 2,
                Segment::Inbox | Segment::Outbox | Segment::Directory => 3,
            },
            _ => 3,
        };
        format!("{rank}{}", self.path(scope).href())
    }

    /// The reports that it supports, or that a member of it does.
    pub fn reports(&self, is_member: bool) -> Vec<Name> {
        let Target::Collection(listing) = self else {
            let names =
                ["expand-property", "principal-match", "principal-property-search", "principal-search-property-set"];
            return names.map(Name::dav).to_vec();
        };
        let service = listing.collection.service;
        let mut reports = match service {
            Service::Calendars => vec![Name::caldav("calendar-query"), Name::caldav("calendar-multiget")],
            Service::AddressBooks => vec![Name::carddav("addressbook-query"), Name::carddav("addressbook-multiget")],
        };
        if !is_member {
            reports.extend(["sync-collection", "expand-property"].map(Name::dav));
            if service == Service::Calendars && listing.collection.segment != Segment::Inbox {
                reports.push(Name::caldav("free-busy-query"));
            }
        }
        reports
    }

    /// `CS:getctag`: it changes with any member or property, and that of a home with any of its collections.
    pub fn ctag(&self, scope: Scope<'_>) -> Result<Option<String>, Error> {
        Ok(match self {
            Target::Collection(listing) => Some(version(&listing.collection)),
            Target::Home(_) => {
                let tags: Result<Vec<_>, Error> = self.children(scope)?.iter().map(|child| child.ctag(scope)).collect();
                Some(digest(&tags?))
            }
            _ => None,
        })
    }
}

/// Whether a path's user is this person.
pub(super) fn is_named(person: &Person, user: &User) -> bool {
    match user {
        User::Id(account) => *account == person.account,
        User::Address(address) => person.addresses.contains(&address.to_lowercase()),
    }
}

/// Differs when a member or a property does. A fetch that finds nothing new in a feed changes only its record.
pub(super) fn version(collection: &Collection) -> String {
    if !collection.is_subscribed {
        return digest(collection);
    }
    digest(&Collection { changed: None, subscription: None, ..collection.clone() })
}

/// 24 hex digits that differ when the value does.
pub(super) fn digest(value: &impl Serialize) -> String {
    hex::encode(&blake3::hash(&codec::encode(value)).as_bytes()[..12])
}
