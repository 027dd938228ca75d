//! Filters, selected and expanded data, and free/busy.

use super::*;
use crate::testing::{BOB, card, event};
use crate::{Rights, Service};

const NEXT_WEEK: &str = "start='20270104T000000Z' end='20270111T000000Z'";

fn series(uid: &str, rule: &str) -> String {
    event(uid, &format!("RRULE:{rule}\r\n")).replace("20270104T", "20100104T")
}

fn time_range(attributes: &str) -> String {
    format!("<C:time-range {attributes}/>")
}

fn text_match(property: &str, attributes: &str, text: &str) -> String {
    format!("<C:prop-filter name='{property}'><C:text-match {attributes}>{text}</C:text-match></C:prop-filter>")
}

fn expanding(range: &str) -> String {
    format!("<prop><getetag/><C:calendar-data><C:expand {range}/></C:calendar-data></prop>")
}

#[test]
fn case_5_an_endless_series_from_2010_is_found_next_week() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "daily.ics", &series("daily", "FREQ=DAILY"));
    put(&mut server, CALENDAR, "ended.ics", &series("ended", "FREQ=DAILY;COUNT=5"));
    // Apple's ranges have no end.
    for range in [NEXT_WEEK, "start='20270104T000000Z'"] {
        assert_eq!(report(&mut server, ANN, CALENDAR, &event_query(ETAG, &time_range(range))).names(), ["daily.ics"]);
    }
    let expanded = report(&mut server, ANN, CALENDAR, &event_query(&expanding(NEXT_WEEK), &time_range(NEXT_WEEK)));
    let data = expanded.found("daily.ics", "calendar-data").text();
    assert!(data.matches("RECURRENCE-ID").count() == 7 && !data.contains("RRULE"));
}

#[test]
fn case_6_an_enormous_expansion_is_an_error_that_hides_no_other_event() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "enormous.ics", &event("enormous", "RRULE:FREQ=SECONDLY\r\n"));
    put(&mut server, CALENDAR, "plain.ics", &event("plain", ""));
    let years = "start='20270101T000000Z' end='20370101T000000Z'";
    let response = server.request(ANN, "REPORT", CALENDAR, &[], event_query(&expanding(years), &time_range(years)));
    assert_refused(&response, 207, "max-instances");
    let found = Multistatus::of(&response);
    assert_eq!(found.find("enormous.ics", "calendar-data").unwrap().0, "HTTP/1.1 403 Forbidden");
    assert!(found.found("plain.ics", "calendar-data").text().contains("UID:plain"));

    let busy = text(&server.request(ANN, "REPORT", CALENDAR, &[], xml("C:free-busy-query", &time_range(years))));
    assert!(busy.contains("BUSY-TENTATIVE") && busy.contains("BUSY:20270104T100000Z/20270104T110000Z"), "{busy}");
}

#[test]
fn case_7_a_query_without_matches_is_an_empty_multistatus() {
    let mut server = Server::new();
    assert!(report(&mut server, ANN, CALENDAR, &event_query(ETAG, &time_range(NEXT_WEEK))).hrefs().is_empty());
    assert!(report(&mut server, ANN, BOOK, &xml("R:addressbook-query", CARD_DATA)).hrefs().is_empty());
}

#[test]
fn calendar_filters_follow_the_grammar() {
    let mut server = Server::new();
    let more = "SUMMARY:Café\\, Bar\r\nATTENDEE;PARTSTAT=ACCEPTED:mailto:x@example.net\r\n\
        BEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:-PT15M\r\nEND:VALARM\r\n";
    put(&mut server, CALENDAR, "a", &event("one", more));
    put(&mut server, CALENDAR, "b", &event("one2", ""));
    put(&mut server, CALENDAR, "task", &event("task", "").replace("VEVENT", "VTODO").replace("DTEND", "DUE"));
    let alarm = |range: &str| format!("<C:comp-filter name='VALARM'>{}</C:comp-filter>", time_range(range));
    let attendee = |inside: &str| {
        format!(
            "<C:prop-filter name='ATTENDEE'><C:param-filter name='PARTSTAT'>{inside}</C:param-filter></C:prop-filter>"
        )
    };
    for (filter, expected) in [
        (String::new(), "ab"),
        (text_match("summary", "", ", BAR"), "a"),
        (text_match("SUMMARY", "collation='i;octet'", "BAR"), ""),
        (text_match("SUMMARY", "", "CAFÉ"), ""),
        (text_match("SUMMARY", "collation='i;unicode-casemap'", "CAFÉ"), "a"),
        (text_match("UID", "negate-condition='yes'", "2"), "a"),
        (text_match("UID", "collation='i;octet'", "one"), "ab"),
        (text_match("UID", "collation='i;octet' match-type='equals'", "one"), "a"),
        ("<C:prop-filter name='SUMMARY'><C:is-not-defined/></C:prop-filter>".to_owned(), "b"),
        ("<C:is-not-defined/>".to_owned(), "task"),
        (attendee("<C:text-match>accepted</C:text-match>"), "a"),
        (attendee("<C:is-not-defined/>"), ""),
        (alarm("start='20270104T094000Z' end='20270104T095000Z'"), "a"),
        (alarm("start='20270104T095000Z'"), ""),
        (time_range("start='20270104T110000Z'"), ""),
        (format!("<C:prop-filter name='DTSTAMP'>{}</C:prop-filter>", time_range("end='20261202T000000Z'")), "ab"),
    ] {
        assert_eq!(
            report(&mut server, ANN, CALENDAR, &event_query(ETAG, &filter)).names().concat(),
            expected,
            "{filter}"
        );
    }
    for (filter, condition) in [
        (text_match("UID", "collation='i;none'", "a"), "supported-collation"),
        (time_range("start='tomorrow'"), "valid-filter"),
        ("<C:comp-filter name='VTODO'/>".to_owned(), "valid-filter"),
    ] {
        assert_refused(&server.request(ANN, "REPORT", CALENDAR, &[], event_query(ETAG, &filter)), 403, condition);
    }
}

#[test]
fn floating_times_are_in_the_zone_of_the_query() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "a", &event("a", "").replace("100000Z", "100000").replace("110000Z", "110000"));
    let zone = "<C:timezone>BEGIN:VCALENDAR\nBEGIN:VTIMEZONE\nTZID:Asia/Tokyo\nEND:VTIMEZONE\n\
        END:VCALENDAR\n</C:timezone>";
    let night = time_range("start='20270104T010000Z' end='20270104T020000Z'");
    assert!(report(&mut server, ANN, CALENDAR, &event_query(ETAG, &night)).hrefs().is_empty());
    assert_eq!(report(&mut server, ANN, CALENDAR, &event_query(&format!("{ETAG}{zone}"), &night)).names(), ["a"]);
}

#[test]
fn calendar_data_has_only_the_selected_properties() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "a", &event("a", "SUMMARY:Text\r\n"));
    let asked = "<prop><C:calendar-data><C:comp name='VCALENDAR'><C:prop name='VERSION'/><C:comp name='VEVENT'>\
        <C:prop name='UID'/><C:prop name='SUMMARY' novalue='yes'/></C:comp></C:comp></C:calendar-data></prop>";
    assert_eq!(
        report(&mut server, ANN, CALENDAR, &event_query(asked, "")).found("a", "calendar-data").text(),
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:a\r\nSUMMARY:\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
    );
}

#[test]
fn cards_are_filtered_and_limited() {
    let mut server = Server::new();
    put(&mut server, BOOK, "a", &card("a", "Änne").replace("END:", "item1.EMAIL;TYPE=work,pref:a@example.org\r\nEND:"));
    put(&mut server, BOOK, "b", &card("b", "Bert"));
    let name = "<R:prop-filter name='FN'><R:text-match match-type='starts-with'>än</R:text-match></R:prop-filter>";
    let no_email = "<R:prop-filter name='EMAIL'><R:is-not-defined/></R:prop-filter>";
    let preferred =
        "<R:param-filter name='TYPE'><R:text-match match-type='equals'>PREF</R:text-match></R:param-filter>";
    for (filter, expected) in [
        (format!("<R:filter>{name}</R:filter>"), "a"),
        (format!("<R:filter>{name}{no_email}</R:filter>"), "ab"),
        (format!("<R:filter test='allof'>{name}{no_email}</R:filter>"), ""),
        (format!("<R:filter><R:prop-filter name='ITEM1.EMAIL'>{preferred}</R:prop-filter></R:filter>"), "a"),
        ("<R:filter/><R:limit><R:nresults>2</R:nresults></R:limit>".to_owned(), "ab"),
    ] {
        let found = report(&mut server, ANN, BOOK, &xml("R:addressbook-query", &format!("{ETAG}{filter}")));
        assert_eq!(found.hrefs().concat().replace(BOOK, ""), expected, "{filter}");
    }
    let one = xml("R:addressbook-query", "<R:filter/><R:limit><R:nresults>1</R:nresults></R:limit>");
    let found = report(&mut server, ANN, BOOK, &one);
    assert_eq!(found.names(), ["", "a"]);
    assert_eq!(found.status(BOOK).unwrap(), "HTTP/1.1 507 Insufficient Storage");
}

#[test]
fn a_guest_cannot_search_private_events_and_free_busy_rights_allow_nothing_else() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "a", &event("a", "SUMMARY:Secret\r\nCLASS:PRIVATE\r\n"));
    let shared = server.share(ANN, Service::Calendars, "calendar", BOB, Some(Rights::Read));
    assert!(
        report(&mut server, BOB, &shared, &event_query(ETAG, &text_match("SUMMARY", "", "Secret"))).hrefs().is_empty()
    );
    let found = report(&mut server, BOB, &shared, &event_query(EVENT_DATA, &time_range(NEXT_WEEK)));
    assert!(!found.found("/a", "calendar-data").text().contains("Secret"));

    server.share(ANN, Service::Calendars, "calendar", BOB, Some(Rights::FreeBusy));
    let free_busy = xml("C:free-busy-query", &time_range(NEXT_WEEK));
    let busy = text(&server.request(BOB, "REPORT", &shared, &[], &free_busy));
    assert!(busy.contains("20270104T100000Z/20270104T110000Z") && !busy.contains("Secret"));
    let (query, sync) = (event_query(ETAG, ""), xml("sync-collection", ETAG));
    for (method, body) in [("GET", ""), ("PROPFIND", ""), ("REPORT", query.as_str()), ("REPORT", sync.as_str())] {
        for path in [shared.clone(), format!("{shared}a"), format!("{shared}missing")] {
            assert_refused(&server.request(BOB, method, &path, &[], body), 403, "need-privileges");
        }
    }
    server.share(ANN, Service::Calendars, "calendar", BOB, None);
    assert_eq!(server.request(BOB, "REPORT", &shared, &[], &free_busy).head.status, 404);
}

#[test]
fn a_uid_is_found_however_it_is_folded_and_escaped() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "a", &event("o\r\n ne\\,t\\nwo", ""));
    put(&mut server, CALENDAR, "b", &event("other", "SUMMARY:one\\,t\r\n"));
    for uid in ["ONE,t", "t\nwo"] {
        assert_eq!(report(&mut server, ANN, CALENDAR, &event_query(ETAG, &text_match("UID", "", uid))).names(), ["a"]);
    }
}
