//! Refreshes of a subscription in the server in memory, and what clients may do with its calendar.

use super::*;
use crate::limits::dav::FEED_EVENTS_MAX;
use crate::testing::{ANN, BOB, NOW_MS, Server, event, text};
use crate::{Name, Rights};
use model::Reply;
use model::mailbox::dav::{self, Member, ResourceAction};

const URL: &str = "https://school.example/secret.ics";

fn subscribe(server: &mut Server) -> Result<String, Error> {
    let properties = Element::new(Name::caldav("mkcalendar"));
    let (plan, id) = create(&server.store(ANN), FeedUrl::parse(URL).unwrap(), &properties)?;
    assert_eq!(server.commit(ANN, plan), Reply::Done);
    Ok(id)
}

fn subscribed() -> (Server, String) {
    let mut server = Server::new();
    let id = subscribe(&mut server).unwrap();
    (server, id)
}

/// All-day events, each with its UID and its other lines.
fn feed(events: &[(&str, &str)]) -> String {
    let event = |(uid, lines): &(&str, &str)| {
        format!("BEGIN:VEVENT\nUID:{uid}\nDTSTART;VALUE=DATE:20270104\n{lines}\nEND:VEVENT\n")
    };
    format!(
        "BEGIN:VCALENDAR\nVERSION:2.0\nMETHOD:PUBLISH\n{}END:VCALENDAR\n",
        String::from_iter(events.iter().map(event))
    )
}

fn next(server: &Server) -> Due {
    due(&server.rows, ANN).unwrap().unwrap()
}

/// Returns how many resources it has stored and removed.
fn refresh(server: &mut Server, text: &str) -> (usize, usize) {
    let (due, feed) = (next(server), Feed::read(text.as_bytes()).unwrap());
    let plans = feed.plans(&server.store(ANN), &due).unwrap();
    let actions = Vec::from_iter(plans.iter().flat_map(|it| &it.transaction.resources).map(|it| it.action.clone()));
    for plan in plans {
        assert!(!plan.transaction.deletes(), "undelete would keep it");
        assert_eq!(server.commit(ANN, plan), Reply::Done);
    }

    let validators = Validators { etag: Some("\"1\"".into()), last_modified: None };
    let plan = record(&server.store(ANN), &due, feed.omissions().map_or(Ok(validators), Err), server.now).unwrap();
    assert_eq!(server.commit(ANN, plan), Reply::Done);
    let removed = actions.iter().filter(|action| **action == ResourceAction::Replace).count();
    (actions.len() - removed, removed)
}

fn members(server: &Server, id: &str) -> Vec<Member> {
    dav::members(&server.rows, ANN, Kind::EVENT, id, None, usize::MAX).unwrap()
}

fn properties(server: &mut Server, id: &str, names: &str) -> String {
    let body =
        format!("<propfind xmlns='DAV:' xmlns:S='http://calendarserver.org/ns/'><prop>{names}</prop></propfind>");
    text(&server.request(ANN, "PROPFIND", &format!("/dav/calendars/A1/{id}/"), &[("Depth", "0")], body))
}

#[test]
fn a_refresh_changes_only_what_differs() {
    let (mut server, id) = subscribed();
    let first =
        [("a", "SUMMARY:Trip\nDTSTAMP:20270101T000000Z"), ("b", "SUMMARY:Exam\nLOCATION:Hall"), ("c", "SUMMARY:Fair")];
    assert_eq!(refresh(&mut server, &feed(&first)), (3, 0));
    let tags = properties(&mut server, &id, "<S:getctag/><sync-token/>");

    server.now += 1000;
    let again =
        [("x", "SUMMARY:Fair"), ("a", "SUMMARY:Trip\nDTSTAMP:20270102T000000Z"), ("y", "LOCATION:Hall\nSUMMARY:Exam")];
    assert_eq!(refresh(&mut server, &feed(&again)), (0, 0));
    assert_eq!(properties(&mut server, &id, "<S:getctag/><sync-token/>"), tags);

    let names = Vec::from_iter(members(&server, &id).into_iter().map(|member| member.name));
    assert_eq!(refresh(&mut server, &feed(&[("a", "SUMMARY:No trip"), ("z", "SUMMARY:Fair")])), (1, 1));
    assert!(members(&server, &id).iter().all(|member| names.contains(&member.name)));
    assert_ne!(properties(&mut server, &id, "<S:getctag/><sync-token/>"), tags);
    assert_eq!(refresh(&mut server, &feed(&[])), (0, 2));
}

#[test]
fn a_long_feed_takes_several_entries() {
    let (mut server, id) = subscribed();
    let uids = Vec::from_iter((0..=FEED_EVENTS_MAX).map(|number| number.to_string()));
    let events = Vec::from_iter(uids.iter().map(|uid| (uid.as_str(), "SUMMARY:Lesson")));
    assert_eq!(refresh(&mut server, &feed(&events[..600])), (600, 0));
    assert_eq!(members(&server, &id).len(), 600);
    assert_eq!(Feed::read(feed(&events).as_bytes()).err().unwrap().kind, FailureKind::TooLarge);
}

#[test]
fn a_page_or_half_a_file_is_no_feed() {
    let whole = feed(&[("a", "SUMMARY:Trip"), ("b", "SUMMARY:Exam")]);
    for bad in ["", "<html><body>Please log in</body></html>", whole.split("UID:b").next().unwrap()] {
        assert_eq!(Feed::read(bad.as_bytes()).err().unwrap().kind, FailureKind::NotCalendar, "{bad}");
    }
}

#[test]
fn an_event_that_becomes_unreadable_stays_and_is_named() {
    let (mut server, id) = subscribed();
    refresh(&mut server, &feed(&[("a", "SUMMARY:Trip")]));
    assert_eq!(refresh(&mut server, &feed(&[("a", "SUMMARY:Trip\nDTEND:soon"), ("b", "SUMMARY:Exam")])), (1, 0));
    let failure = server.collection(ANN, Service::Calendars, &id).subscription.unwrap().failure.unwrap();
    assert!(failure.kind == FailureKind::Incomplete && failure.description.contains("Trip"), "{failure:?}");
}

#[test]
fn a_feed_beyond_the_quota_stores_nothing() {
    let (mut server, _) = subscribed();
    server.quota = Some(200);
    let feed = Feed::read(feed(&[("a", "SUMMARY:Trip"), ("b", "SUMMARY:Exam")]).as_bytes()).unwrap();
    assert_eq!(feed.plans(&server.store(ANN), &next(&server)).unwrap_err().status(), 507);
}

#[test]
fn validators_hold_only_for_the_events_that_they_came_with() {
    let (mut server, id) = subscribed();
    refresh(&mut server, &feed(&[("a", "SUMMARY:Trip")]));
    let due = next(&server);
    assert!(due.at == NOW_MS + FEED_INTERVAL.as_secs() * 1000 && due.validators.etag.is_some());

    // A leader dies before it records its refresh.
    let plans = Feed::read(feed(&[]).as_bytes()).unwrap().plans(&server.store(ANN), &due).unwrap();
    plans.into_iter().for_each(|plan| assert_eq!(server.commit(ANN, plan), Reply::Done));
    assert_eq!((next(&server).at, next(&server).validators), (0, Validators::default()));

    // The owner gives another URL during a fetch.
    let (calendar, other) = (server.collection(ANN, Service::Calendars, &id), "https://other.example/");
    let nothing = Element::new(Name::dav("propertyupdate"));
    let plan = change(&server.store(ANN), &calendar, FeedUrl::parse(other).unwrap(), &nothing).unwrap();
    assert_eq!(server.commit(ANN, plan), Reply::Done);
    let late = Feed::read(feed(&[("a", "SUMMARY:Trip")]).as_bytes()).unwrap();
    assert!(late.plans(&server.store(ANN), &due).unwrap().is_empty());
    assert!(record(&server.store(ANN), &due, Ok(Validators::default()), NOW_MS).unwrap().is_empty());
}

#[test]
fn nobody_writes_in_it_and_it_neither_rings_nor_mails() {
    let (mut server, id) = subscribed();
    let meeting = "ORGANIZER:mailto:ann@example.org\nATTENDEE:mailto:max@other.example\n\
                   BEGIN:VALARM\nACTION:EMAIL\nTRIGGER:-PT5M\nEND:VALARM";
    refresh(&mut server, &feed(&[("a", meeting)]));
    let (own, name) = (format!("/dav/calendars/A1/{id}/"), members(&server, &id).remove(0).name);
    let served = text(&server.request(ANN, "GET", &format!("{own}{name}"), &[], ""));
    assert!(served.contains("ATTENDEE") && !served.contains("VALARM"), "{served}");
    assert!(!properties(&mut server, &id, "<current-user-privilege-set/>").contains("write"));
    assert!(server.collection(ANN, Service::Calendars, &id).is_transparent);

    let shared = server.share(ANN, Service::Calendars, &id, BOB, Some(Rights::Write));
    for (user, path) in [(ANN, &own), (BOB, &shared)] {
        assert_eq!(server.request(user, "PUT", &format!("{path}new.ics"), &[], event("new", "")).head.status, 403);
        assert_eq!(server.request(user, "DELETE", &format!("{path}{name}"), &[], "").head.status, 403);
    }
    let for_guest = collection::list(&server.store(ANN), &server.context(BOB, ANN), Service::Calendars).unwrap();
    assert!(for_guest.len() == 1 && for_guest[0].subscription.is_none());

    assert_eq!(server.request(ANN, "DELETE", &own, &[], "").head.status, 204);
    assert!(server.sent.is_empty() && due(&server.rows, ANN).unwrap().is_none());
}

#[test]
fn the_number_of_subscriptions_is_limited() {
    let mut server = Server::new();
    (0..SUBSCRIBED_CALENDARS_MAX).for_each(|_| assert!(subscribe(&mut server).is_ok()));
    assert_eq!(subscribe(&mut server).unwrap_err().status(), 507);
}

#[test]
fn only_web_addresses_are_followed() {
    assert_eq!(FeedUrl::parse(" WEBCAL://school.example/a?b\n").unwrap().to_http(), "https://school.example/a?b");
    for bad in ["", "school.example/a.ics", "ftp://school.example/a.ics", "https://"] {
        assert_eq!(FeedUrl::parse(bad), Err(InvalidUrl::Form), "{bad}");
    }
    assert_eq!(FeedUrl::parse("https://ann:secret@school.example/"), Err(InvalidUrl::Login));
    assert_eq!(FeedUrl::parse(&URL.repeat(100)), Err(InvalidUrl::Length));
    assert!(!format!("{:?}", FeedUrl::parse(URL)).contains("secret"));
}
