//! `participants` (RFC 8984 section 4.4.6), ORGANIZER and ATTENDEE. A participant is known by their address, and a line
//! without one is never touched.

use super::{Viewer, invalid, short_id};
use crate::error::SetError;
use protocols_base::address::Address;
use protocols_ical::content::{Component, Property};
use protocols_ical::itip;
use protocols_ical::limits::ical::ATTENDEES_PER_INSTANCE_MAX;
use protocols_ical::object::Object;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

pub const NAME: &str = "participants";

const NEEDS_ACTION: &str = "needs-action";
const ACCEPTED: &str = "accepted";
const STATUSES: [&str; 5] = [NEEDS_ACTION, ACCEPTED, "declined", "tentative", "delegated"];
const OPTIONAL: &str = "OPT-PARTICIPANT";

/// By address in lower case.
pub type Parties = BTreeMap<String, Party>;

#[derive(Clone, PartialEq)]
pub struct Party {
    name: Option<String>,
    is_owner: bool,
    is_attendee: bool,
    is_optional: bool,
    status: &'static str,
    schedule_status: Option<String>,
}

/// What a patch does to the participants. Only the differences are written, since each occurrence has its own answers.
pub struct Change {
    old: Parties,
    new: Parties,
    /// Those whose status the patch names by its path. That counts for a series even if the occurrence has it already.
    answered: BTreeSet<String>,
    /// The line for an event that has attendees.
    organizer: Property,
}

impl Party {
    fn of(line: &Property) -> Party {
        let (is_owner, written) = (line.is("ORGANIZER"), line.parameter("PARTSTAT").unwrap_or_default());
        let status = STATUSES.into_iter().find(|status| status.eq_ignore_ascii_case(written));
        Party {
            name: line.parameter("CN").filter(|name| !name.is_empty()).map(str::to_owned),
            is_owner,
            is_attendee: !is_owner,
            is_optional: line.parameter("ROLE").is_some_and(|role| role.eq_ignore_ascii_case(OPTIONAL)),
            status: status.unwrap_or(if is_owner { ACCEPTED } else { NEEDS_ACTION }),
            schedule_status: line.parameter("SCHEDULE-STATUS").map(str::to_owned),
        }
    }

    fn read(party: &Value, old: &Parties) -> Option<(String, Party)> {
        let given = |name: &str| party.get(name).filter(|value| !value.is_null());
        let address = given("email")?.as_str()?.trim().to_lowercase();
        let old = old.get(&address);
        // A `mailto:` URI would need escapes for these, which clients do not read.
        let is_plain = !address.contains(|character: char| character.is_whitespace() || "\"\\?,;:".contains(character));
        if old.is_none() && !(is_plain && Address::parse(&address).is_ok()) {
            return None;
        }
        let roles = given("roles").map_or(Some(None), |roles| roles.as_object().map(Some))?;
        let has = |role: &str| roles.and_then(|roles| roles.get(role)) == Some(&Value::Bool(true));
        let status = match given("participationStatus") {
            Some(given) => STATUSES.into_iter().find(|status| given.as_str() == Some(*status))?,
            None => old.map_or(if has("owner") { ACCEPTED } else { NEEDS_ACTION }, |old| old.status),
        };
        let name = given("name").map_or(Some(""), Value::as_str)?;
        let party = Party {
            name: (!name.is_empty()).then(|| name.to_owned()),
            is_owner: has("owner"),
            is_attendee: has("attendee") || has("optional") || !has("owner"),
            is_optional: has("optional"),
            status,
            schedule_status: old.and_then(|old| old.schedule_status.clone()),
        };
        Some((address, party))
    }

    fn show(&self, address: &str, viewer: &Viewer<'_>) -> Value {
        let roles = [("owner", self.is_owner), ("attendee", self.is_attendee), ("optional", self.is_optional)];
        let roles: BTreeMap<&str, bool> = roles.into_iter().filter(|role| role.1).collect();
        json!({
            "@type": "Participant",
            "name": self.name,
            "email": address,
            "roles": roles,
            "participationStatus": self.status,
            "scheduleStatus": self.schedule_status.as_ref().map(|status| [status]),
            "isSelf": (viewer.is_own)(address),
        })
    }

    fn attendee_line(&self, address: &str, viewer: &Viewer<'_>) -> Property {
        let mut line = Property::new("ATTENDEE", &format!("mailto:{address}"));
        line.set_parameter("CN", self.name.as_deref());
        line.set_parameter("ROLE", Some(self.role()));
        line.set_parameter("PARTSTAT", Some(&self.status.to_ascii_uppercase()));
        line.set_parameter("RSVP", (!(viewer.is_own)(address)).then_some("TRUE"));
        line
    }

    fn role(&self) -> &'static str {
        if self.is_optional { OPTIONAL } else { "REQ-PARTICIPANT" }
    }
}

pub fn of(event: &Component) -> Parties {
    let entry = |line: &Property| Some((itip::address(line)?, Party::of(line)));
    let mut parties: Parties = event.all("ATTENDEE").filter_map(entry).collect();
    if let Some((address, owner)) = event.property("ORGANIZER").and_then(entry) {
        let party = parties.entry(address).or_insert_with(|| owner.clone());
        party.is_owner = true;
        party.name = party.name.take().or(owner.name);
    }
    parties
}

pub fn show(event: &Component, viewer: &Viewer<'_>) -> Map<String, Value> {
    of(event).iter().map(|(address, party)| (short_id(address), party.show(address, viewer))).collect()
}

/// Whether the viewer decides what the event is: nobody else organises it.
pub fn is_origin(object: &Object, viewer: &Viewer<'_>) -> bool {
    itip::organizer(object).is_none_or(|organizer| (viewer.is_own)(&organizer))
}

pub fn is_invitee(object: &Object, viewer: &Viewer<'_>) -> bool {
    !is_origin(object, viewer) && itip::attendees(object).iter().any(|address| (viewer.is_own)(address))
}

/// The viewer's answer to `event`, an instance of `object`. Organisers do not answer their own invitations.
pub fn own_status(object: &Object, event: &Component, viewer: &Viewer<'_>) -> Option<&'static str> {
    if is_origin(object, viewer) {
        return None;
    }
    let is_own = |line: &&Property| itip::address(line).is_some_and(|address| (viewer.is_own)(&address));
    let statuses = event.all("ATTENDEE").filter(is_own).map(|line| Party::of(line).status);
    // Who is invited under two addresses may have answered for only one.
    statuses.min_by_key(|status| *status == NEEDS_ACTION)
}

impl Change {
    /// `given` is the value that `patch` gives the participants of `event`, an instance of `object`.
    pub fn read(
        object: &Object,
        event: &Component,
        given: &Value,
        patch: &Map<String, Value>,
        viewer: &Viewer<'_>,
    ) -> Result<Change, SetError> {
        let (old, mut new) = (of(event), Parties::new());
        let refused = || invalid(NAME, "must be participants, each with a valid email, name, roles and status");
        if !given.is_null() {
            for party in given.as_object().ok_or_else(refused)?.values() {
                let (address, party) = Party::read(party, &old).ok_or_else(refused)?;
                // One person may be listed as the owner and again as an attendee.
                let merged = new.entry(address).or_insert_with(|| party.clone());
                let is_owner = merged.is_owner || party.is_owner;
                if !merged.is_attendee {
                    *merged = party;
                }
                merged.is_owner = is_owner;
            }
        }
        if new.values().filter(|party| party.is_attendee).count() > ATTENDEES_PER_INSTANCE_MAX {
            return Err(invalid(NAME, "has too many entries"));
        }
        let stored = object.instances().find_map(|instance| instance.property("ORGANIZER"));
        let (stored_address, mut owners) = (stored.and_then(itip::address), new.iter().filter(|it| it.1.is_owner));
        let may_own = |address: &String| Some(address) == stored_address.as_ref() || (viewer.is_own)(address);
        if !owners.clone().all(|(address, _)| may_own(address)) {
            return Err(invalid(NAME, "can have only the user as a new owner"));
        }
        let organizer = stored.cloned().unwrap_or_else(|| {
            let owner = owners.next().map(|(address, party)| (address.as_str(), party.name.as_deref()));
            let own_name = Some(viewer.name).filter(|name| !name.is_empty());
            let (address, name) = owner.unwrap_or((viewer.address, own_name));
            let mut line = Property::new("ORGANIZER", &format!("mailto:{address}"));
            line.set_parameter("CN", name);
            line
        });
        let is_answered =
            |address: &&String| patch.contains_key(&format!("{NAME}/{}/participationStatus", short_id(address)));
        let answered = old.keys().filter(is_answered).cloned().collect();
        Ok(Change { old, new, answered, organizer })
    }

    /// Whether it changes nothing but the viewer's own answer.
    pub fn is_own_answer(&self, viewer: &Viewer<'_>) -> bool {
        let is_allowed = |(address, old): (&String, &Party)| {
            let is_own = (viewer.is_own)(address);
            let Some(new) = self.new.get(address) else { return false };
            (is_own || !self.answered.contains(address))
                && *new == Party { status: if is_own { new.status } else { old.status }, ..old.clone() }
        };
        self.old.len() == self.new.len() && self.old.iter().all(is_allowed)
    }

    /// With `master`, the participants that the series had, an exception keeps the values in which it differed.
    pub fn write(&self, event: &mut Component, master: Option<&Parties>, viewer: &Viewer<'_>) {
        let attends = |parties: &Parties, address: &str| parties.get(address).is_some_and(|party| party.is_attendee);
        let own = of(event);
        event.properties.retain_mut(|line| {
            let is_attendee = line.is("ATTENDEE");
            if !is_attendee && !line.is("ORGANIZER") {
                return true;
            }
            let Some(address) = itip::address(line) else { return true };
            if is_attendee && attends(&self.old, &address) && !attends(&self.new, &address) {
                return false;
            }
            let (Some(old), Some(new), Some(own)) = (self.old.get(&address), self.new.get(&address), own.get(&address))
            else {
                return true;
            };
            let base = master.and_then(|master| master.get(&address)).unwrap_or(own);
            if new.name != old.name && own.name == base.name {
                line.set_parameter("CN", new.name.as_deref());
            }
            if is_attendee && new.is_optional != old.is_optional && own.is_optional == base.is_optional {
                line.set_parameter("ROLE", Some(new.role()));
            }
            let is_answered = new.status != old.status || self.answered.contains(&address);
            if is_attendee && is_answered && own.status == base.status && own.status != new.status {
                line.set_parameter("PARTSTAT", Some(&new.status.to_ascii_uppercase()));
                line.set_parameter("RSVP", (new.status == NEEDS_ACTION).then_some("TRUE"));
            }
            true
        });
        for (address, party) in &self.new {
            if party.is_attendee && !attends(&self.old, address) && !attends(&own, address) {
                event.properties.push(party.attendee_line(address, viewer));
            }
        }
    }

    /// After `write`: new attendees need the organiser in every instance, and an event without participants has none.
    pub fn write_organizer(&self, object: &mut Object) {
        let has_attendees = object.instances().any(|instance| instance.property("ATTENDEE").is_some());
        let is_added = |(address, party): (&String, &Party)| {
            party.is_attendee && self.old.get(address).is_none_or(|old| !old.is_attendee)
        };
        let has_newcomer = self.new.iter().any(is_added);
        for instance in object.instances_mut() {
            if has_newcomer && instance.property("ORGANIZER").is_none() {
                instance.set(self.organizer.clone());
            } else if !has_attendees && self.new.is_empty() {
                instance.remove("ORGANIZER");
            }
        }
    }
}

/// For a new series at other times, to which nobody has agreed (RFC 6638 section 3.2.8).
pub fn reset_answers(object: &mut Object, viewer: &Viewer<'_>) {
    for line in object.instances_mut().flat_map(|instance| instance.all_mut("ATTENDEE")) {
        if itip::address(line).is_some_and(|address| !(viewer.is_own)(&address)) {
            line.set_parameter("PARTSTAT", Some("NEEDS-ACTION"));
            line.set_parameter("RSVP", Some("TRUE"));
        }
    }
}
