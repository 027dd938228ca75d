//! What tests do with several accounts and with whole calendars.

use super::*;

/// How a client brings an event into another calendar.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Way {
    Move,
    PutFirst,
    DeleteFirst,
}

pub const WAYS: [Way; 3] = [Way::Move, Way::PutFirst, Way::DeleteFirst];

pub fn own_path(user: AccountId, name: &str) -> String {
    format!("/dav/calendars/{}/calendar/{name}", person(user).address)
}

/// Outlook CalDav Synchronizer claims all scheduling, and counts every save.
pub fn saved_by_outlook(calendar: &str) -> String {
    let mut object = Object::parse(calendar.as_bytes()).unwrap();
    for instance in object.instances_mut() {
        let sequence: u32 = instance.value("SEQUENCE").map_or(0, |sequence| sequence.parse().unwrap());
        instance.set(protocols_ical::content::Property::new("SEQUENCE", &(sequence + 1).to_string()));
        for line in instance.properties.iter_mut().filter(|line| line.is("ORGANIZER") || line.is("ATTENDEE")) {
            line.set_parameter("SCHEDULE-STATUS", None);
            line.set_parameter("SCHEDULE-AGENT", Some("CLIENT"));
        }
    }
    unfolded(&object.write())
}

impl Server {
    /// Lets Ann write to Bob's calendar, and returns its URL in her home.
    pub(super) fn team(&mut self) -> String {
        self.share(BOB, Service::Calendars, "calendar", ANN, Some(Rights::Write))
    }

    /// The events of an account that are not cancelled, with their names.
    pub(super) fn live(&self, user: AccountId) -> Vec<(String, Object)> {
        let mut found = Vec::new();
        for (calendar, _) in dav::collections(&self.rows, user, Kind::EVENT).unwrap() {
            for member in dav::members(&self.rows, user, Kind::EVENT, &calendar, None, usize::MAX).unwrap() {
                let stored = dav::resource(&self.rows, user, Kind::EVENT, &member.id).unwrap().unwrap();
                let object = Object::parse(&self.store(user).content(&stored.resource.body).unwrap()).unwrap();
                if object.instances().any(|instance| instance.value("STATUS") != Some("CANCELLED")) {
                    found.push((member.name, object));
                }
            }
        }
        found
    }

    pub(super) fn carry(&mut self, user: AccountId, method: &str, from: &str, to: &str) -> u16 {
        self.request(user, method, from, &[("Destination", to)], "").head.status
    }

    /// Whether the destination has taken it.
    pub(super) fn refile(&mut self, user: AccountId, way: Way, from: &str, to: &str) -> bool {
        let body = self.request(user, "GET", from, &[], "").body;
        let put = |server: &mut Server| server.request(user, "PUT", to, &[("If-None-Match", "*")], &body).head.status;
        let delete = |server: &mut Server| server.request(user, "DELETE", from, &[], "").head.status;
        match way {
            Way::Move => self.carry(user, "MOVE", from, to) == 201,
            Way::PutFirst => put(self) == 201 && delete(self) == 204,
            Way::DeleteFirst => delete(self) == 204 && put(self) == 201,
        }
    }

    /// Delivers all mail to its local recipients, whether it changes anything or not.
    pub(super) fn settle(&mut self) {
        for mail in std::mem::take(&mut self.sent) {
            for user in locals(&mail.to) {
                _ = self.arrive(user, &mail.from, &payload(&mail));
            }
        }
    }
}
