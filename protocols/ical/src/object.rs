//! A calendar object resource (RFC 4791 section 4.1): the components of one UID, with their zones.
//! As real clients need, exceptions may lack their master or carry rules, and times may lack their zones.

use super::content::{Component, Invalid, Property};
use super::time::{Duration, Time};

pub const PRODUCT: &str = "-//mailnode//mailnode//EN";

/// Apple's CLASS for a whole VCALENDAR.
pub(super) const ACCESS: &str = "X-CALENDARSERVER-ACCESS";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ComponentKind {
    Event,
    Todo,
    Journal,
    FreeBusy,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Object {
    pub calendar: Component,
    /// Unescaped.
    pub uid: String,
    pub kind: ComponentKind,
}

impl ComponentKind {
    pub fn name(self) -> &'static str {
        match self {
            ComponentKind::Event => "VEVENT",
            ComponentKind::Todo => "VTODO",
            ComponentKind::Journal => "VJOURNAL",
            ComponentKind::FreeBusy => "VFREEBUSY",
        }
    }

    pub fn of(name: &str) -> Option<ComponentKind> {
        let all = [ComponentKind::Event, ComponentKind::Todo, ComponentKind::Journal, ComponentKind::FreeBusy];
        all.into_iter().find(|kind| kind.name().eq_ignore_ascii_case(name))
    }
}

impl Object {
    /// The caller bounds the size in bytes, and `recurrence::check` reads the rules.
    pub fn parse(bytes: &[u8]) -> Result<Object, Invalid> {
        Object::new(Component::parse(bytes)?)
    }

    /// Allows METHOD, which a calendar collection must refuse.
    pub fn new(calendar: Component) -> Result<Object, Invalid> {
        if calendar.name != "VCALENDAR" {
            return Err(Invalid::Syntax("the text is not a VCALENDAR".into()));
        }
        let refused = |why: &str| Invalid::Object(why.to_owned());
        let mut kinds = calendar.components.iter().filter_map(|component| ComponentKind::of(&component.name));
        let kind = kinds.next().ok_or_else(|| refused("the calendar has no event, task or journal entry"))?;
        if kinds.any(|other| other != kind) {
            return Err(refused("the calendar has several kinds of components"));
        }
        let instances = || calendar.children(kind.name());
        let uid = instances().map(uid_of).collect::<Option<Vec<_>>>().and_then(|mut uids| uids.pop());
        let uid = uid.ok_or_else(|| refused("a component has no UID"))?;
        if instances().flat_map(|instance| instance.all("UID")).any(|other| other.text_value().trim() != uid) {
            return Err(refused("the calendar has several UIDs"));
        }
        if instances().filter(|instance| is_master(instance)).count() > 1 {
            return Err(refused("several components have the same UID and no RECURRENCE-ID"));
        }
        instances().try_for_each(check_times)?;
        Ok(Object { calendar, uid, kind })
    }

    /// As written: compare it without case.
    pub fn method(&self) -> Option<&str> {
        self.calendar.value("METHOD").map(str::trim)
    }

    /// The master and the exceptions, in the order in which they are written.
    pub fn instances(&self) -> impl Iterator<Item = &Component> {
        self.calendar.children(self.kind.name())
    }

    pub fn instances_mut(&mut self) -> impl Iterator<Item = &mut Component> {
        let name = self.kind.name();
        self.calendar.components.iter_mut().filter(move |component| component.name == name)
    }

    pub fn master(&self) -> Option<&Component> {
        self.instances().find(|instance| is_master(instance))
    }

    /// Empty without a SUMMARY.
    pub fn title(&self) -> String {
        let summary = self.master().into_iter().chain(self.instances()).find_map(|it| it.property("SUMMARY"));
        summary.map(Property::text_value).unwrap_or_default()
    }

    /// Whether any instance is. An unknown class counts as private (RFC 5545 section 3.8.1.3). Apple's programs
    /// may mark the whole calendar instead.
    pub fn is_private(&self) -> bool {
        let classes = self.instances().flat_map(|instance| instance.all("CLASS"));
        classes.chain(self.calendar.all(ACCESS)).any(|class| !is_public(class.value()))
    }

    /// The instances for use outside their VCALENDAR: its mark of privacy becomes their CLASS.
    pub fn detached_instances(&self) -> Vec<Component> {
        let instances = self.instances().cloned().collect();
        if self.has_private_mark() { private(instances) } else { instances }
    }

    /// Whether Apple's mark on the VCALENDAR makes all instances private.
    pub fn has_private_mark(&self) -> bool {
        self.calendar.all(ACCESS).any(|mark| !is_public(mark.value()))
    }

    /// Replaces that mark by the CLASS of each instance, so that one of them can be made public.
    pub fn lower_private_mark(&mut self) {
        let detached = self.detached_instances();
        for (instance, detached) in self.instances_mut().zip(detached) {
            *instance = detached;
        }
        self.calendar.remove(ACCESS);
    }

    pub fn write(&self) -> Vec<u8> {
        self.calendar.write()
    }
}

/// A VCALENDAR with only VERSION and PRODID.
pub fn empty_calendar() -> Component {
    let properties = vec![Property::new("VERSION", "2.0"), Property::new("PRODID", PRODUCT)];
    Component { properties, ..Component::new("VCALENDAR") }
}

/// Makes each instance private if a source is. They may travel without the one that says so, and without Apple's mark.
pub(super) fn conceal(instances: Vec<Component>, sources: &[&Object]) -> Vec<Component> {
    if sources.iter().any(|source| source.is_private()) { private(instances) } else { instances }
}

pub(super) fn private(mut instances: Vec<Component>) -> Vec<Component> {
    for instance in instances.iter_mut().filter(|instance| instance.value("CLASS").is_none_or(is_public)) {
        instance.set(Property::new("CLASS", "PRIVATE"));
    }
    instances
}

pub(super) fn is_public(class: &str) -> bool {
    class.trim().is_empty() || class.trim().eq_ignore_ascii_case("PUBLIC")
}

pub(super) fn uid_of(instance: &Component) -> Option<String> {
    Some(instance.property("UID")?.text_value().trim().to_owned()).filter(|uid| !uid.is_empty())
}

pub(super) fn is_master(instance: &Component) -> bool {
    instance.property("RECURRENCE-ID").is_none()
}

/// Only the times that place it in a calendar: programs write odd values of CREATED and its like.
pub(super) fn check_times(instance: &Component) -> Result<(), Invalid> {
    let is_readable = |property: &Property| match property.name() {
        "DTSTART" | "DTEND" | "DUE" | "RECURRENCE-ID" => Time::of(property).is_some(),
        "RDATE" | "EXDATE" => Time::each(property).all(|time| time.is_some()),
        "DURATION" => Duration::parse(property.value()).is_some(),
        _ => true,
    };
    match instance.properties.iter().find(|property| !is_readable(property)) {
        Some(property) => Err(Invalid::Syntax(format!("the value of {} is unreadable", property.name()))),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples::{self, calendar};

    fn events(events: &[&str]) -> Result<Object, Invalid> {
        let events: String = events.iter().map(|lines| format!("BEGIN:VEVENT\n{lines}\nEND:VEVENT\n")).collect();
        Object::parse(calendar(&events).as_bytes())
    }

    #[test]
    fn what_clients_write_is_accepted() {
        for (text, kind, title, method) in [
            (samples::APPLE, ComponentKind::Event, "Dentist", None),
            (samples::GOOGLE, ComponentKind::Event, "Planning, weekly", Some("REQUEST")),
            (samples::OUTLOOK, ComponentKind::Event, "Budget für 2027", Some("REQUEST")),
            (samples::THUNDERBIRD, ComponentKind::Todo, "Water the plants", None),
            (samples::EVOLUTION, ComponentKind::Journal, "Minutes", None),
        ] {
            let object = Object::parse(text.as_bytes()).unwrap();
            assert_eq!((object.kind, object.title().as_str(), object.method()), (kind, title, method));
            assert_eq!(object.is_private(), text == samples::APPLE);
        }
    }

    #[test]
    fn an_exception_needs_no_master_and_may_carry_rules() {
        let exception = "UID:a\nRECURRENCE-ID:20270115T100000Z\nDTSTART:20270116T100000Z\nSUMMARY:Moved";
        let alone = events(&[exception]).unwrap();
        assert_eq!((alone.master(), alone.title().as_str()), (None, "Moved"));
        let master = "UID:a\nDTSTART;TZID=Europe/Berlin:20270114T110000\nRRULE:FREQ=DAILY\nEXDATE:20270117T110000";
        let ruled = format!("{exception}\nRRULE:FREQ=DAILY\nEXDATE:20270117T100000Z\nCLASS:confidential");
        let series = events(&[&ruled, master]).unwrap();
        assert_eq!(series.master(), series.instances().nth(1));
        assert!(series.is_private());
    }

    #[test]
    fn apples_mark_on_the_calendar_makes_an_event_private() {
        let text = calendar("X-CALENDARSERVER-ACCESS:CONFIDENTIAL\nBEGIN:VEVENT\nUID:a\nEND:VEVENT\n");
        assert!(Object::parse(text.as_bytes()).unwrap().is_private());
    }

    #[test]
    fn what_is_not_one_object_is_refused() {
        let other = "UID:b\nRECURRENCE-ID:20270115";
        for found in [events(&[]), events(&["UID:"]), events(&["UID:a", other]), events(&["UID:a\nUID:b"])] {
            assert!(matches!(found, Err(Invalid::Object(_))), "{found:?}");
        }
        assert!(matches!(events(&["UID:a", "UID:a"]), Err(Invalid::Object(_))));
        let mixed = calendar(&format!("BEGIN:VEVENT\nUID:b\nEND:VEVENT\nBEGIN:VTODO\n{other}\nEND:VTODO\n"));
        assert!(matches!(Object::parse(mixed.as_bytes()), Err(Invalid::Object(_))));
        assert!(matches!(Object::parse(b"BEGIN:VCARD\nUID:a\nEND:VCARD"), Err(Invalid::Syntax(_))));
    }

    #[test]
    fn unreadable_times_are_refused() {
        for line in ["DTSTART:soon", "DTEND:", "RECURRENCE-ID:20270230", "EXDATE:20270115,x", "DURATION:1 hour"] {
            assert!(matches!(events(&[&format!("UID:a\n{line}")]), Err(Invalid::Syntax(_))), "{line}");
        }
        assert!(events(&["UID:a\nDTSTART:20270115\nEXDATE:\nCREATED:0"]).is_ok());
    }
}
