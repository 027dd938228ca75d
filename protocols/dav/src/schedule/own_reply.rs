//! Makes an attendee's copy follow a REPLY that they have mailed themselves, from webmail or a mail program.

use super::copies;
use crate::collection;
use crate::error::Error;
use crate::plan::Plan;
use crate::resource::Details;
use crate::store::Store;
use protocols_ical::itip::{self, History, Incoming, Reason, Role};
use protocols_ical::object::Object;
use protocols_ical::time::{self, Time};

/// Plans the change of the user's own answers, which sends no mail. `own` are the user's addresses.
pub fn own_reply(store: &dyn Store, own: &[String], reply: &Incoming) -> Result<Result<Plan, Reason>, Error> {
    let (calendars, organizer) = (collection::writable(store)?, itip::organizer(&reply.object));
    let is_copy = |object: &Object| {
        itip::role(object, &itip::invited_as(object, own)) == Some(Role::Attendee)
            && (organizer.is_none() || itip::organizer(object) == organizer)
    };
    let (Some(found), _) = copies::find(store, &calendars, &reply.object.uid, is_copy)? else {
        return Ok(Err(Reason::UnknownEvent));
    };
    let mut details = Details::of(&found.stored);
    let mut history = History(std::mem::take(&mut details.replies));
    let object = match answered(&found.object, &itip::invited_as(&found.object, own), reply, &mut history) {
        Ok(object) => object,
        Err(reason) => return Ok(Err(reason)),
    };
    details.replies = history.0;
    if object != found.object {
        // Or a client that has not seen the answer would store its own over it.
        details.schedule_tag = Some(store.random());
    }
    let (mut plan, name, bytes) = (Plan::default(), &found.stored.resource.name, copies::readable(&object)?);
    plan.put_event(store, found.calendar, name, Some(&found.stored), &object, bytes, &details)?;
    Ok(Ok(plan))
}

/// The latest reply counts, as it does for the organiser. The server's own replies pass here too.
fn answered(stored: &Object, own: &[String], reply: &Incoming, history: &mut History) -> Result<Object, Reason> {
    let stamps = reply.object.instances().filter_map(|instance| Time::of(instance.property("DTSTAMP")?));
    let (stamp, last) = (stamps.map(|stamp| time::seconds(stamp.local)).max().unwrap_or_default(), history.sent().1);
    if stamp < last {
        return Err(Reason::Outdated);
    }
    let (_, answers) = reply.answer(stored, own, &mut History::default())?;
    let object = itip::pass_on(stored, &answers, &[], &mut History::default()).ok_or(Reason::Outdated)?;
    if object == *stored && stamp == last {
        return Err(Reason::Unchanged);
    }
    history.note_sent((0, stamp));
    Ok(object)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn calendar(method: &str, (sequence, day): (u32, u32), ann: &str, bob: &str) -> Vec<u8> {
        let text = format!(
            "BEGIN:VCALENDAR\r\nVERSION:2.0\r\n{method}BEGIN:VEVENT\r\nUID:a\r\nSEQUENCE:{sequence}\r\n\
             DTSTAMP:2027010{day}T000000Z\r\nDTSTART:20900104T100000Z\r\nORGANIZER:mailto:zoe@a.example\r\n\
             ATTENDEE;PARTSTAT={ann}:mailto:ann@example.org\r\nATTENDEE;PARTSTAT={bob}:mailto:bob@example.org\r\n\
             END:VEVENT\r\nEND:VCALENDAR\r\n"
        );
        text.into_bytes()
    }

    #[test]
    fn only_the_latest_own_answer_to_the_current_version_counts() {
        let copy = |ann: &str| Object::parse(&calendar("", (1, 1), ann, "NEEDS-ACTION")).unwrap();
        let (own, mut history, mut stored) = (["ann@example.org".to_owned()], History::default(), copy("NEEDS-ACTION"));
        for (version, answer, expected) in [
            ((1, 3), "ACCEPTED", Ok(copy("ACCEPTED"))),
            ((1, 3), "ACCEPTED", Err(Reason::Unchanged)),
            ((1, 2), "DECLINED", Err(Reason::Outdated)),
            ((0, 4), "DECLINED", Err(Reason::Outdated)),
            ((1, 4), "TENTATIVE", Ok(copy("TENTATIVE"))),
        ] {
            let reply = Incoming::parse(&calendar("METHOD:REPLY\r\n", version, answer, "DECLINED")).unwrap();
            let result = answered(&stored, &own, &reply, &mut history);
            assert_eq!(result, expected, "{version:?} {answer}");
            stored = result.unwrap_or(stored);
        }
    }
}
