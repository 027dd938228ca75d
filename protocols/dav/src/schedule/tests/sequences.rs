//! Random sequences of what people do with one meeting. After each step every attendee has exactly one meeting, as
//! the organiser has it, and everybody else has none. Ann and Bob may write to each other's calendars.

use super::*;
use crate::testing::shared_path;
use crate::write::upcoming;
use protocols_ical::content::Property;
use std::collections::BTreeSet;

const SEEDS: u64 = 150;
const STEPS: usize = 14;
const USERS: [AccountId; 3] = [ANN, BOB, CAT];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    Reschedule,
    ToggleAttendee,
    Answer,
    DeleteInvitation,
    Refile,
    RefileInvitation,
    SaveInOutlook,
    Delete,
    Leave,
}

struct Run {
    server: Server,
    /// The seed, and the number of draws.
    random: [u64; 2],
    /// Whose calendar has the organiser's copy; `None` once the meeting is cancelled.
    owner: Option<AccountId>,
    /// Attendees who need no copy until their next mail: they have deleted it, or have listed themselves.
    excused: BTreeSet<AccountId>,
    log: Vec<String>,
}

impl Run {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        self.random[1] += 1;
        let hash = blake3::hash(self.random.map(u64::to_le_bytes).as_flattened());
        choices[usize::from(hash.as_bytes()[0]) % choices.len()]
    }

    /// The path of the one meeting in the calendar of `owner`, as `user` sees it, and the meeting.
    fn open(&self, user: AccountId, owner: AccountId) -> Option<(String, Object)> {
        let (name, object) = self.server.live(owner).pop()?;
        Some((path(user, owner, &name), object))
    }

    fn save(&mut self, user: AccountId, path: &str, body: &[u8]) {
        let response = self.server.request(user, "PUT", path, &[], body);
        assert!(response.head.status < 300, "{} after {:#?}", unfolded(&response.body), self.log);
    }

    fn invite(&mut self) {
        let (user, owner) = (self.pick(&[ANN, BOB]), self.pick(&[ANN, BOB]));
        let (organizer, other) = (person(user).address, person(self.pick(&USERS)).address);
        let invited = BTreeSet::from([other.as_str(), "cat@example.org", ZOE]);
        let body = meeting(&format!("ORGANIZER:mailto:{organizer}\r\n"), &Vec::from_iter(invited), "");

        self.log.push(format!("{user:?} invites {other} in the calendar of {owner:?}"));
        self.save(user, &path(user, owner, "m.ics"), body.as_bytes());
        self.owner = Some(owner);
        self.excused.insert(user);
    }

    fn act(&mut self, action: Action, owner: AccountId) {
        let (user, attendee, way) = (self.pick(&[ANN, BOB]), self.pick(&USERS), self.pick(&WAYS));
        self.log.push(format!("{action:?}: by {user:?}, about {attendee:?}, {way:?}, owner {owner:?}"));
        let (place, mut object) = self.open(user, owner).expect("the organiser's copy");

        match action {
            Action::Answer | Action::DeleteInvitation | Action::RefileInvitation => {
                if attendee != owner {
                    self.act_as_attendee(action, attendee, way);
                }
                return;
            }
            Action::SaveInOutlook => {
                self.save(user, &place, saved_by_outlook(&unfolded(&object.write())).as_bytes());
                return assert!(self.server.sent.is_empty(), "{:#?}", self.log);
            }
            Action::Leave => return self.leave(owner),
            _ => self.leave_outlook(user, &place, &mut object),
        }

        match action {
            Action::Delete => {
                assert_eq!(self.server.request(user, "DELETE", &place, &[], "").head.status, 204);
                self.owner = None;
            }
            Action::Refile => {
                let other = if owner == ANN { BOB } else { ANN };
                let to = path(user, other, &format!("{}.ics", self.log.len()));
                if self.server.refile(user, way, &place, &to) {
                    self.owner = Some(other);
                    self.excused.insert(user);
                } else {
                    assert!(way == Way::PutFirst, "{:#?}", self.log);
                }
            }
            _ => {
                self.edit(action, user, attendee, &mut object);
                self.save(user, &place, &object.write());
            }
        }
    }

    /// A phone saves it without SCHEDULE-AGENT, so that the server sends again.
    fn leave_outlook(&mut self, user: AccountId, place: &str, object: &mut Object) {
        for line in object.instances_mut().flat_map(|instance| &mut instance.properties) {
            line.set_parameter("SCHEDULE-AGENT", None);
        }
        self.save(user, place, &object.write());
        *object = Object::parse(&self.server.request(user, "GET", place, &[], "").body).unwrap();
        self.settle();
    }

    fn edit(&mut self, action: Action, user: AccountId, other: AccountId, object: &mut Object) {
        let (day, address) = (self.pick(&[4, 5, 6, 7]), person(other).address);
        let is_listed = itip::attendees(object).contains(&address);
        let event = object.instances_mut().next().unwrap();

        if action == Action::Reschedule {
            event.set(Property::new("DTSTART", &format!("2027010{day}T100000Z")));
            event.set(Property::new("DTEND", &format!("2027010{day}T110000Z")));
        } else if is_listed {
            event.properties.retain(|it| !it.is("ATTENDEE") || itip::address(it).as_ref() != Some(&address));
        } else {
            event.properties.push(Property::new("ATTENDEE", &format!("mailto:{address}")));
            self.excused.extend((user == other).then_some(user));
        }
    }

    fn act_as_attendee(&mut self, action: Action, user: AccountId, way: Way) {
        let Some((place, mut object)) = self.open(user, user) else { return };
        match action {
            Action::Answer => {
                let answer = self.pick(&["ACCEPTED", "TENTATIVE", "DECLINED"]);
                let lines = object.instances_mut().flat_map(|instance| instance.all_mut("ATTENDEE"));
                for line in lines.filter(|line| itip::address(line) == Some(person(user).address)) {
                    line.set_parameter("PARTSTAT", Some(answer));
                }
                self.save(user, &place, &object.write());
            }
            Action::DeleteInvitation => {
                self.server.request(user, "DELETE", &place, &[], "");
                self.excused.insert(user);
            }
            _ => {
                let parties = [itip::attendees(&object), BTreeSet::from_iter(itip::organizer(&object))];
                let is_outside = |host: &AccountId| parties.iter().all(|it| !it.contains(&person(*host).address));
                let Some(host) = USERS.into_iter().find(is_outside) else { return };
                let to = self.server.share(host, Service::Calendars, "calendar", user, Some(Rights::Write)) + "i.ics";
                assert!(!self.server.refile(user, way, &place, &to), "{:#?}", self.log);
            }
        }
    }

    fn leave(&mut self, owner: AccountId) {
        let context = self.server.context(owner, owner);
        let ids = upcoming::meetings(&self.server.store(owner), &context.owner, context.now).unwrap();
        assert_eq!(ids.len(), 1, "{:#?}", self.log);

        let plan = upcoming::cancel(&self.server.store(owner), &context, &ids[0]).unwrap();
        assert_eq!(self.server.commit(owner, plan), Reply::Done);
        assert!(upcoming::meetings(&self.server.store(owner), &context.owner, context.now).unwrap().is_empty());
        self.owner = None;
    }

    fn settle(&mut self) {
        for mail in self.server.sent.iter().filter(|mail| payload(mail).contains("METHOD:REQUEST")) {
            locals(&mail.to).iter().for_each(|user| _ = self.excused.remove(user));
        }
        self.server.settle();
    }

    fn check(&self) {
        let original = self.owner.map(|owner| self.server.live(owner).remove(0).1);
        for user in USERS {
            let (copies, address) = (self.server.live(user), person(user).address);
            let is_party = |it: &&Object| self.owner == Some(user) || itip::attendees(it).contains(&address);
            let state = |it: &Object| {
                let start = it.master().and_then(|master| master.value("DTSTART")).map(str::to_owned);
                (it.uid.clone(), start, answers(&unfolded(&it.write()), &address))
            };

            let expected = Vec::from_iter(original.iter().filter(is_party).map(state));
            let found = Vec::from_iter(copies.iter().map(|(_, copy)| state(copy)));
            if !(found.is_empty() && self.excused.contains(&user)) {
                assert_eq!(found, expected, "{user:?} with seed {} after {:#?}", self.random[0], self.log);
            }
        }
    }
}

fn path(user: AccountId, owner: AccountId, name: &str) -> String {
    if user == owner { own_path(user, name) } else { shared_path(user, owner, Service::Calendars, "calendar") + name }
}

#[test]
fn every_attendee_has_one_meeting_as_the_organiser_has_it() {
    use Action::*;
    let usual = [Reschedule, ToggleAttendee, Answer, Answer, DeleteInvitation, Refile, RefileInvitation, SaveInOutlook];

    for seed in 0..SEEDS {
        let mut server = Server::new();
        server.team();
        server.share(ANN, Service::Calendars, "calendar", BOB, Some(Rights::Write));
        let mut run = Run { server, random: [seed, 0], owner: None, excused: BTreeSet::new(), log: Vec::new() };

        for step in 0..=STEPS {
            let action = if step == STEPS { run.pick(&[Delete, Leave]) } else { run.pick(&usual) };
            match run.owner {
                Some(owner) => run.act(action, owner),
                None => run.invite(),
            }
            run.settle();
            run.check();
            run.server.now += run.pick(&[0, 60_000]);
        }
    }
}
