//! GET of members, of whole collections and of published calendars, and multiget.

use super::*;
use crate::testing::{card, event};
use crate::{Service, sharing};
use model::Reply;

const ALARM: &str = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:-PT15M\r\nEND:VALARM\r\n";

fn multiget(root: &str, properties: &str, collection: &str, names: &[&str]) -> String {
    let hrefs = Vec::from_iter(names.iter().map(|name| format!("<href>{collection}{name}</href>")));
    xml(root, &format!("{properties}{}", hrefs.concat()))
}

#[test]
fn get_is_conditional_and_head_has_no_body() {
    let mut server = Server::new();
    let (body, path) = (event("a", ""), format!("{CALENDAR}a.ics"));
    let etag = put(&mut server, CALENDAR, "a.ics", &body);
    let got = server.request(ANN, "GET", &path, &[("If-None-Match", "\"other\"")], "");
    assert_eq!((text(&got), header(&got, "etag")), (body.clone(), Some(etag.as_str())));
    let head = server.request(ANN, "HEAD", &path, &[], "");
    assert!(head.body.is_empty() && header(&head, "content-length") == Some(body.len().to_string().as_str()));
    let weak = format!("\"other\", W/{etag}");
    assert_eq!(server.request(ANN, "GET", &path, &[("If-None-Match", weak.as_str())], "").head.status, 304);
    assert_eq!(server.request(ANN, "GET", &path, &[("If-Match", weak.as_str())], "").head.status, 412);
}

#[test]
fn case_11_an_encoded_at_sign_names_the_same_resource() {
    let mut server = Server::new();
    let etag = put(&mut server, "/dav/calendars/ann%40example.org/calendar/", "a%40b.ics", &event("a", ""));
    for collection in ["/dav/calendars/ann@example.org/calendar/", "/dav/calendars/ann%40example.org/calendar/"] {
        assert_eq!(
            propfind(&mut server, ANN, collection, "1", "<getetag/>").hrefs()[1],
            format!("{collection}a@b.ics")
        );
        let body = multiget("C:calendar-multiget", ETAG, collection, &["a@b.ics", "a%40b.ics"]);
        let found = report(&mut server, ANN, CALENDAR, &body);
        for name in ["a@b.ics", "a%40b.ics"] {
            assert_eq!(found.found(&format!("{collection}{name}"), "getetag").text(), etag);
        }
    }
}

#[test]
fn case_12_apples_company_card_returns_unchanged() {
    let mut server = Server::new();
    let company = "BEGIN:VCARD\r\nVERSION:3.0\r\nPRODID:-//Apple Inc.//iOS 18.4//EN\r\nN:;;;;\r\nFN:A & <B>\r\n\
        ORG:A & <B>;\r\nitem1.EMAIL;type=INTERNET;type=pref:a@example.org\r\n\
        X-ABShowAs:COMPANY\r\nUID:c\r\nEND:VCARD\r\n";
    put(&mut server, BOOK, "c.vcf", company);
    assert_eq!(text(&server.request(ANN, "GET", &format!("{BOOK}c.vcf"), &[], "")), company);
    for asked in [CARD_DATA, "<prop><R:address-data content-type='text/vcard' version='3.0'/></prop>"] {
        let found = report(&mut server, ANN, BOOK, &multiget("R:addressbook-multiget", asked, BOOK, &["c.vcf"]));
        assert_eq!(found.found("c.vcf", "address-data").text(), company);
    }
}

#[test]
fn case_13_an_unconvertible_card_hides_no_other() {
    let mut server = Server::new();
    let odd = card("a", "A").replace("END:", "X-UNCONVERTIBLE:photo\r\nEND:");
    put(&mut server, BOOK, "a.vcf", &odd);
    put(&mut server, BOOK, "b.vcf", &card("b", "B"));
    let asked = "<prop><R:address-data version='4.0'/></prop>";
    let body = multiget("R:addressbook-multiget", asked, BOOK, &["a.vcf", "gone.vcf", "b.vcf"]);
    let found = report(&mut server, ANN, BOOK, &body);
    assert_eq!(found.found("a.vcf", "address-data").text(), odd);
    assert!(found.found("b.vcf", "address-data").text().contains("VERSION:4.0"));
    assert_eq!(found.status("gone.vcf").unwrap(), "HTTP/1.1 404 Not Found");
}

#[test]
fn case_14_accept_chooses_the_version() {
    let mut server = Server::new();
    put(&mut server, BOOK, "a.vcf", &card("a", "A").replace("3.0", "4.0"));
    for (accept, version) in [
        ("text/vcard;version=3.0;q=0.9", "VERSION:3.0"),
        ("text/vcard; q=0.5; version=3.0, text/vcard; version=\"4.0\"", "VERSION:4.0"),
        ("text/vcard;version=3.0, */*", "VERSION:3.0"),
        ("text/vcard", "VERSION:4.0"),
    ] {
        let got = server.request(ANN, "GET", &format!("{BOOK}a.vcf"), &[("Accept", accept)], "");
        assert!(text(&got).contains(version), "{accept}");
    }
    let found = report(&mut server, ANN, BOOK, &multiget("R:addressbook-multiget", CARD_DATA, BOOK, &["a.vcf"]));
    assert!(found.found("a.vcf", "address-data").text().contains("VERSION:3.0"));
}

#[test]
fn a_published_calendar_has_no_alarms_and_private_events_only_as_busy() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "a.ics", &event("a", &format!("SUMMARY:Open\r\n{ALARM}")));
    put(&mut server, CALENDAR, "b.ics", &event("b", "SUMMARY:Secret\r\nCLASS:PRIVATE\r\n"));
    let export = text(&server.request(ANN, "GET", CALENDAR, &[], ""));
    assert!(export.contains("Secret") && export.contains("VALARM") && export.matches("BEGIN:VCALENDAR").count() == 1);

    let calendar = server.collection(ANN, Service::Calendars, "calendar");
    let (plan, secret) = sharing::publish(&server.store(ANN), &calendar).unwrap();
    assert_eq!(server.commit(ANN, plan), Reply::Done);
    let link = format!("/dav/published/A1/{secret}.ics");
    let got = server.request(ANN, "GET", &link, &[], "");
    let file = text(&got);
    assert!(file.contains("SUMMARY:Open") && file.contains("UID:b") && file.ends_with("END:VCALENDAR\r\n"));
    assert!(!file.contains("Secret") && !file.contains("VALARM"));
    let unchanged = [("If-None-Match", header(&got, "etag").unwrap())];
    assert_eq!(server.request(ANN, "GET", &link, &unchanged, "").head.status, 304);
    assert_eq!(server.request(ANN, "PROPFIND", &link, &[], "").head.status, 405);
    assert_eq!(server.request(ANN, "GET", "/dav/published/A1/wrong.ics", &[], "").head.status, 404);
}

#[test]
fn long_responses_come_in_parts_with_each_member_once() {
    let mut server = Server::new();
    let names = Vec::from_iter((10..40).map(|number| format!("{number}.ics")));
    for name in &names {
        put(&mut server, CALENDAR, name, &event(name, &padding()));
    }
    let store = server.store(ANN);
    for body in [
        event_query(EVENT_DATA, ""),
        event_query(EVENT_DATA, "<C:time-range start='20270101T000000Z'/>"),
        multiget("C:calendar-multiget", EVENT_DATA, CALENDAR, &Vec::from_iter(names.iter().map(String::as_str))),
        xml("sync-collection", EVENT_DATA),
    ] {
        let (response, parts) = in_parts(&server, &store, "REPORT", CALENDAR, &body).unwrap();
        assert_eq!((Multistatus::of(&response).names(), parts), (names.clone(), 3));
    }
    let (file, parts) = in_parts(&server, &store, "GET", CALENDAR, "").unwrap();
    assert_eq!((text(&file).matches("BEGIN:VEVENT").count(), parts), (30, 3));
}

#[test]
fn an_unavailable_body_never_looks_deleted() {
    let mut server = Server::new();
    let etag = put(&mut server, CALENDAR, "large.ics", &event("large", &padding()));
    put(&mut server, CALENDAR, "small.ics", &event("small", ""));
    let unavailable = "HTTP/1.1 503 Service Unavailable";

    let listing = Multistatus::of(&without_files(&server, "PROPFIND", CALENDAR, ""));
    assert_eq!(listing.found("large.ics", "getetag").text(), etag);
    for body in [event_query(EVENT_DATA, ""), xml("sync-collection", EVENT_DATA)] {
        let found = Multistatus::of(&without_files(&server, "REPORT", CALENDAR, &body));
        assert_eq!(found.found("large.ics", "getetag").text(), etag);
        assert_eq!(found.find("large.ics", "calendar-data").unwrap().0, unavailable);
        assert!(found.found("small.ics", "calendar-data").text().contains("UID:small"));
    }
    let token =
        Multistatus::of(&without_files(&server, "REPORT", CALENDAR, &xml("sync-collection", EVENT_DATA))).token();
    let again = xml("sync-collection", &format!("<sync-token>{token}</sync-token>{EVENT_DATA}"));
    assert!(
        report(&mut server, ANN, CALENDAR, &again).found("large.ics", "calendar-data").text().contains("UID:large")
    );

    let body = multiget("C:calendar-multiget", EVENT_DATA, CALENDAR, &["large.ics", "small.ics"]);
    let found = Multistatus::of(&without_files(&server, "REPORT", CALENDAR, &body));
    assert_eq!((found.status("large.ics").as_deref(), found.status("small.ics")), (Some(unavailable), None));
    assert_eq!(without_files(&server, "GET", CALENDAR, "").head.status, 503);
}
