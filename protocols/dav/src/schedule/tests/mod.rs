//! Scheduling from request to mail to the recipient's calendar, on the server in memory.

mod accounts;
mod arrivals;
mod attendees;
mod by_hand;
mod devices;
mod free_busy;
mod organizers;
mod refiling;
mod sequences;
mod wording;

use super::{Arrival, Reason, Received, pass_on, receive};
use crate::collection::Rights;
use crate::path::Service;
use crate::plan::{Mail, Plan};
use crate::resource::{schedule_tag, uid_key};
use crate::response::Response;
use crate::store::Store;
use crate::testing::{ANN, BOB, CAT, Server, event, person};
use accounts::{WAYS, Way, own_path, saved_by_outlook};
use base64::Engine as _;
use model::mailbox::dav::{self, Stored};
use model::mailbox::journal::Kind;
use model::{AccountId, Reply};
use protocols_ical::content::Component;
use protocols_ical::itip;
use protocols_ical::object::Object;

const UID: &str = "meeting";
const BY_ANN: &str = "ORGANIZER;CN=Ann:mailto:ann@example.org\r\n";
const BY_ZOE: &str = "ORGANIZER:mailto:zoe@example.net\r\n";
const ZOE: &str = "zoe@example.net";
const WEEKLY: &str = "RRULE:FREQ=WEEKLY;COUNT=5\r\n";
const ALARM: &str = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nDESCRIPTION:Soon\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\n";

fn attendee(address: &str) -> String {
    format!("ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{address}\r\n")
}

/// On 4 January 2027 at 10:00 UTC.
fn meeting(organizer: &str, attendees: &[&str], more: &str) -> String {
    let attendees: String = attendees.iter().copied().map(attendee).collect();
    event(UID, &format!("SUMMARY:Planning\r\n{organizer}{attendees}{more}"))
}

/// `series` with an exception for the occurrence of 11 January, which then lasts from `hour` for one hour.
fn with_exception(series: &str, hour: u8, more: &str) -> String {
    let exception = format!(
        "BEGIN:VEVENT\r\nUID:{UID}\r\nDTSTAMP:20261201T000000Z\r\nRECURRENCE-ID:20270111T100000Z\r\n\
         DTSTART:20270111T{hour:02}0000Z\r\nDURATION:PT1H\r\nSUMMARY:Planning\r\n{more}END:VEVENT\r\nEND:VCALENDAR"
    );
    series.replace("END:VCALENDAR", &exception)
}

/// As a message that was written on this day of December 2026.
fn message(method: &str, day: u8, calendar: &str) -> String {
    let calendar = calendar.replace("DTSTAMP:20261201", &format!("DTSTAMP:202612{day:02}"));
    calendar.replace("VERSION:2.0\r\n", &format!("VERSION:2.0\r\nMETHOD:{method}\r\n"))
}

fn unfolded(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).replace("\r\n ", "")
}

/// The calendar part, unfolded.
fn payload(mail: &Mail) -> String {
    let text = String::from_utf8_lossy(&mail.message);
    let (header, rest) = text.rsplit_once("Content-Type: text/calendar").unwrap().1.split_once("\r\n\r\n").unwrap();
    let body = rest.rsplit_once("\r\n--").unwrap().0;
    if header.contains("base64") {
        return unfolded(&base64::engine::general_purpose::STANDARD.decode(body.replace("\r\n", "")).unwrap());
    }
    unfolded(body.as_bytes())
}

/// The PARTSTAT of an attendee in each instance that has them, in the order of the instances.
fn answers(calendar: &str, address: &str) -> Vec<String> {
    let calendar = Component::parse(calendar.as_bytes()).unwrap();
    let lines = calendar.components.iter().flat_map(|instance| instance.all("ATTENDEE"));
    let own = lines.filter(|line| itip::address(line).as_deref() == Some(address));
    own.map(|line| line.parameter("PARTSTAT").unwrap_or("NEEDS-ACTION").to_owned()).collect()
}

/// What these tests do with the server. Each user has the meeting in the default calendar.
trait Scheduling {
    fn stored(&self, user: AccountId) -> Option<Stored>;
    /// Unfolded.
    fn copy(&self, user: AccountId) -> String;
    fn tag(&self, user: AccountId) -> String;
    fn send(&mut self, user: AccountId, method: &str, headers: &[(&str, &str)], body: &str) -> Response;
    /// Returns the mail that it causes.
    fn put(&mut self, user: AccountId, body: &str) -> Vec<Mail>;
    fn edit(&mut self, user: AccountId, from: &str, to: &str) -> Vec<Mail>;
    fn answer(&mut self, user: AccountId, partstat: &str) -> Vec<Mail>;
    fn delete(&mut self, user: AccountId) -> Vec<Mail>;
    fn plan(&self, user: AccountId, sender: &[&str], is_known: bool, calendar: &str) -> Received;
    /// From a known sender. Also serves the other local attendees.
    fn arrive(&mut self, user: AccountId, sender: &str, calendar: &str) -> Result<(), Reason>;
    /// To the local recipients.
    fn deliver(&mut self, mails: &[Mail]);
    /// Ann invites Bob, Cat and Zoe.
    fn invite(&mut self, more: &str);
}

fn locals(addresses: &[String]) -> Vec<AccountId> {
    [ANN, BOB, CAT].into_iter().filter(|it| person(*it).addresses.iter().any(|own| addresses.contains(own))).collect()
}

impl Scheduling for Server {
    fn stored(&self, user: AccountId) -> Option<Stored> {
        dav::by_uid(&self.rows, user, Kind::EVENT, "calendar", uid_key(UID)).unwrap()
    }

    fn copy(&self, user: AccountId) -> String {
        unfolded(&self.store(user).content(&self.stored(user).expect("a copy").resource.body).unwrap())
    }

    fn tag(&self, user: AccountId) -> String {
        schedule_tag(&self.stored(user).expect("a copy")).expect("a tag")
    }

    fn send(&mut self, user: AccountId, method: &str, headers: &[(&str, &str)], body: &str) -> Response {
        let name = self.stored(user).map_or_else(|| "m.ics".to_owned(), |stored| stored.resource.name);
        self.request(user, method, &format!("/dav/calendars/{}/calendar/{name}", person(user).address), headers, body)
    }

    fn put(&mut self, user: AccountId, body: &str) -> Vec<Mail> {
        let response = self.send(user, "PUT", &[], body);
        assert!(response.head.status < 300, "{}", unfolded(&response.body));
        std::mem::take(&mut self.sent)
    }

    fn edit(&mut self, user: AccountId, from: &str, to: &str) -> Vec<Mail> {
        let copy = self.copy(user);
        assert!(copy.contains(from), "{from} in {copy}");
        self.put(user, &copy.replacen(from, to, 1))
    }

    fn answer(&mut self, user: AccountId, partstat: &str) -> Vec<Mail> {
        let mut object = Object::parse(self.copy(user).as_bytes()).unwrap();
        for line in object.instances_mut().flat_map(|instance| instance.all_mut("ATTENDEE")) {
            if itip::address(line) == Some(person(user).address) {
                line.set_parameter("PARTSTAT", Some(partstat));
            }
        }
        self.put(user, &unfolded(&object.write()))
    }

    fn delete(&mut self, user: AccountId) -> Vec<Mail> {
        assert_eq!(self.send(user, "DELETE", &[], "").head.status, 204);
        std::mem::take(&mut self.sent)
    }

    fn plan(&self, user: AccountId, sender: &[&str], is_known: bool, calendar: &str) -> Received {
        let sender = sender.iter().copied().map(str::to_owned).collect();
        let arrival = Arrival { recipient: person(user), sender, is_known, lists: Vec::new(), now: self.now };
        receive(&self.store(user), &arrival, calendar.as_bytes()).unwrap()
    }

    fn arrive(&mut self, user: AccountId, sender: &str, calendar: &str) -> Result<(), Reason> {
        let (plan, others) = match self.plan(user, &[sender], true, calendar) {
            Received::Applied { plan, others } => (plan, others),
            Received::Ignored(reason) => return Err(reason),
        };
        assert!(plan.messages.is_empty());
        assert_eq!(self.commit(user, plan), Reply::Done);
        let Some(update) = others else { return Ok(()) };
        for other in locals(&update.attendees) {
            let plan = pass_on(&self.store(other), &person(other), &update, self.now).unwrap();
            assert!(plan.messages.is_empty());
            assert_eq!(self.commit(other, plan), Reply::Done);
        }
        Ok(())
    }

    fn deliver(&mut self, mails: &[Mail]) {
        for mail in mails {
            for user in locals(&mail.to) {
                assert_eq!(self.arrive(user, &mail.from, &payload(mail)), Ok(()), "{}", payload(mail));
            }
        }
    }

    fn invite(&mut self, more: &str) {
        let mails = self.put(ANN, &meeting(BY_ANN, &["bob@example.org", "cat@example.org", ZOE], more));
        self.deliver(&mails);
    }
}

fn applied(received: Received) -> Plan {
    match received {
        Received::Applied { plan, .. } => plan,
        Received::Ignored(reason) => panic!("{reason}"),
    }
}

fn assert_refused(response: &Response, condition: &str) {
    let body = unfolded(&response.body);
    assert!(response.head.status == 403 && body.contains(condition), "{} {body}", response.head.status);
}
