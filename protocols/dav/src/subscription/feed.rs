//! Reads a fetched feed, and plans the fewest changes that make a calendar equal to it. None of them schedules.
//!
//! Many feeds are generated for each request, with the present time in DTSTAMP and sometimes with new UIDs. An event
//! that differs only in such lines keeps its stored bytes, so that devices have nothing to download.

use super::{Due, Failure, FailureKind};
use crate::collection::{COMPONENTS, Collection};
use crate::error::Error;
use crate::limits::dav::{FEED_EVENTS_MAX, FEED_STORED_BYTES_MAX, FEED_VALUES_MAX, TITLE_BYTES_MAX};
use crate::plan::{Plan, cut, new_id, over_quota};
use crate::resource::{Details, uid_key};
use crate::store::Store;
use bytes::Bytes;
use model::limits::{OBJECT_BYTES_PER_ENTRY_MAX, RESOURCES_PER_ENTRY_MAX};
use model::mailbox::dav::{self, Stored, UidKey};
use protocols_ical::content::{Component, Invalid};
use protocols_ical::file::{self, Skipped};
use protocols_ical::object::Object;
use protocols_ical::{recurrence, view};
use std::collections::{BTreeMap, BTreeSet};

/// The properties that say nothing about an event itself.
const VOLATILE: [&str; 5] = ["UID", "DTSTAMP", "CREATED", "LAST-MODIFIED", "SEQUENCE"];

/// A digest of an object without [`VOLATILE`] lines, whatever the order of the others.
type Content = [u8; 32];

/// The events of a feed.
pub struct Feed {
    events: Vec<Event>,
    skipped: Vec<Skipped>,
}

struct Event {
    uid: UidKey,
    content: Content,
    bytes: Bytes,
}

#[derive(Default)]
struct Difference<'a> {
    /// Each with the resource that it replaces.
    stored: Vec<(&'a Event, Option<Stored>)>,
    removed: Vec<Stored>,
}

impl Feed {
    /// Fails for what must not replace the stored events, such as a login page or half a file.
    pub fn read(bytes: &[u8]) -> Result<Feed, Failure> {
        let too_large = |what: String| Failure::new(FailureKind::TooLarge, format!("the feed has more than {what}"));
        if bytes.iter().filter(|byte| matches!(**byte, b':' | b';' | b',')).count() > FEED_VALUES_MAX {
            return Err(too_large(format!("{FEED_VALUES_MAX} lines and values")));
        }
        let contents = file::read_generated(bytes);
        if contents.is_other_data {
            return Err(Failure::new(FailureKind::NotCalendar, "the URL does not lead to an iCalendar file"));
        }
        if contents.is_cut_short {
            return Err(Failure::new(FailureKind::NotCalendar, "the feed lacks its end"));
        }

        let mut feed = Feed { events: Vec::new(), skipped: Vec::new() };
        let mut size = 0;
        for read in contents {
            match read.and_then(|object| Event::of(&object)) {
                Ok(event) => {
                    size += event.bytes.len();
                    feed.events.push(event);
                }
                Err(skipped) => feed.skipped.push(skipped),
            }
            if feed.events.len() > FEED_EVENTS_MAX || size > FEED_STORED_BYTES_MAX {
                return Err(too_large(format!("{FEED_EVENTS_MAX} events, or {} MiB", FEED_STORED_BYTES_MAX >> 20)));
            }
        }
        Ok(feed)
    }

    /// What it leaves out (I17).
    pub fn omissions(&self) -> Option<Failure> {
        let Skipped { title, why, .. } = self.skipped.first()?;
        let (title, why) = (cut(title, TITLE_BYTES_MAX), why.to_string());
        let (count, why) = (self.skipped.len(), cut(&why, TITLE_BYTES_MAX));
        let description = format!("{count} of the feed's events cannot be read; the first is \"{title}\": {why}");
        Some(Failure::new(FailureKind::Incomplete, description))
    }

    /// Plans to commit in order; none if the subscription has ended. Fails with 507 unless all fit the quota.
    pub fn plans(&self, store: &dyn Store, due: &Due) -> Result<Vec<Plan>, Error> {
        let Some(calendar) = due.find(store)? else { return Ok(Vec::new()) };
        let difference = self.difference(store, &calendar)?;
        let growth = difference.growth();
        if growth > 0 && store.room()?.is_some_and(|room| growth > room) {
            return Err(over_quota());
        }

        let mut plans = Plans::default();
        for (event, old) in &difference.stored {
            let name = old.as_ref().map_or_else(|| format!("{}.ics", new_id(store)), |old| old.resource.name.clone());
            // They have the guests' alarms.
            let details = old.as_ref().map(Details::of).unwrap_or_default();
            let (object, bytes) = (Object::parse(&event.bytes)?, event.bytes.clone());
            let plan = plans.with_room(bytes.len() + details.encode().len());
            plan.put_event_beyond_quota(store, &calendar, &name, old.as_ref(), &object, bytes, &details)?;
        }
        for old in &difference.removed {
            plans.with_room(0).remove(&calendar, old);
        }
        Ok(plans.finish())
    }

    /// A resource belongs to the event with its UID, or else to a new one with its content.
    fn difference(&self, store: &dyn Store, calendar: &Collection) -> Result<Difference<'_>, Error> {
        let (rows, account) = (store.rows(), store.account());
        let mut new = BTreeMap::from_iter(self.events.iter().map(|event| (event.uid, event)));
        let mut unmatched = BTreeMap::<Option<Content>, Vec<Stored>>::new();
        let mut difference = Difference::default();

        for member in dav::members(rows, account, calendar.kind, &calendar.id, None, usize::MAX)? {
            let old = dav::resource(rows, account, calendar.kind, &member.id)?.ok_or(Error::Unavailable)?;
            let content = Component::parse(&store.content(&old.resource.body)?).ok().map(|it| content_of(&it));
            match old.resource.uid.and_then(|uid| new.remove(&uid)) {
                Some(event) if Some(event.content) == content => {}
                Some(event) => difference.stored.push((event, Some(old))),
                None => unmatched.entry(content).or_default().push(old),
            }
        }

        for event in new.into_values() {
            if unmatched.get_mut(&Some(event.content)).and_then(Vec::pop).is_none() {
                difference.stored.push((event, None));
            }
        }

        // An event that has become unreadable stays as it was.
        let unread = BTreeSet::from_iter(self.skipped.iter().filter_map(|it| it.uid.as_deref()).map(uid_key));
        let unmatched = unmatched.into_values().flatten();
        difference.removed =
            unmatched.filter(|old| old.resource.uid.is_none_or(|uid| !unread.contains(&uid))).collect();
        Ok(difference)
    }
}

impl Event {
    /// Without alarms: a stranger must not ring the user's phone, or make this server send mail.
    fn of(object: &Object) -> Result<Event, Skipped> {
        let skipped = |why: Invalid| Skipped { uid: Some(object.uid.clone()), title: object.title(), why };
        if !COMPONENTS.contains(&object.kind.name()) {
            return Err(skipped(Invalid::Object(format!("a calendar holds no {}", object.kind.name()))));
        }
        recurrence::check(object).map_err(skipped)?;

        let object = view::with_alarms(object, &[]);
        Ok(Event { uid: uid_key(&object.uid), content: content_of(&object.calendar), bytes: object.write().into() })
    }
}

impl Difference<'_> {
    /// In bytes.
    fn growth(&self) -> u64 {
        let added: u64 = self.stored.iter().map(|(event, _)| event.bytes.len() as u64).sum();
        let old = self.stored.iter().filter_map(|(_, old)| old.as_ref()).chain(&self.removed);
        added.saturating_sub(old.map(|old| old.resource.body.size).sum())
    }
}

/// Spreads changes over entries.
#[derive(Default)]
struct Plans {
    full: Vec<Plan>,
    open: Plan,
    open_bytes: usize,
}

impl Plans {
    fn with_room(&mut self, bytes: usize) -> &mut Plan {
        let count = self.open.transaction.resources.len();
        if count >= RESOURCES_PER_ENTRY_MAX || self.open_bytes >= OBJECT_BYTES_PER_ENTRY_MAX / 2 {
            self.full.push(std::mem::take(&mut self.open));
            self.open_bytes = 0;
        }
        self.open_bytes += bytes;
        &mut self.open
    }

    fn finish(mut self) -> Vec<Plan> {
        self.full.extend(Some(self.open).filter(|plan| !plan.is_empty()));
        self.full
    }
}

fn content_of(component: &Component) -> Content {
    let lasting = component.properties.iter().filter(|property| !VOLATILE.contains(&property.name()));
    let lines = lasting.map(|property| *blake3::hash(property.written().as_bytes()).as_bytes());
    let mut parts = Vec::from_iter(lines.chain(component.components.iter().map(content_of)));
    parts.sort_unstable();
    *blake3::Hasher::new().update(component.name.as_bytes()).update(parts.as_flattened()).finalize().as_bytes()
}
