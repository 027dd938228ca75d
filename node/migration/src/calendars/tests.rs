//! Responses as other servers write them.

use super::multistatus::{Entry, parse};
use super::server::{content, select, usable};
use crate::Report;
use mail_api::admin::CollectionKind::{AddressBook, Calendar};
use url::Url;

fn url(path: &str) -> Url {
    format!("https://old.example.org{path}").parse().unwrap()
}

fn response(href: &str, types: &str, more: &str) -> String {
    format!(
        "<response><href>{href}</href><propstat><prop><resourcetype><collection/>{types}</resourcetype>{more}</prop>\
         <status>HTTP/1.1 200 OK</status></propstat><propstat><prop><displayname/><c:calendar-description>x\
         </c:calendar-description></prop><status>HTTP/1.1 404 Not Found</status></propstat></response>"
    )
}

fn entries(responses: &[String]) -> Vec<Entry> {
    let names = "xmlns='DAV:' xmlns:c='urn:ietf:params:xml:ns:caldav' xmlns:s='http://calendarserver.org/ns/'";
    parse(&url("/ann/"), format!("<multistatus {names}>{}</multistatus>", responses.concat()).as_bytes()).unwrap()
}

#[test]
fn only_own_calendars_are_copied_and_the_others_are_named() {
    let owner = |name: &str| format!("<owner><href>/principals/{name}</href></owner>");
    let listed = entries(&[
        response("/ann/", "", ""),
        response("/ann/inbox/", "<c:schedule-inbox/>", ""),
        response("/ann/personal/", "<c:calendar/>", &owner("Ann%40example.org")),
        response("/ann/B%C3%BCro/", "<c:calendar/>", "<displayname>Work</displayname><c:calendar-timezone/>"),
        response("/more/Büro", "<c:calendar/>", ""),
        response("/ann/bobs/", "<c:calendar/>", &owner("bob/")),
        response("/ann/holidays/", "<s:subscribed/>", ""),
        "<response><href>/ann/broken/</href><status>HTTP/1.1 500 Oops</status></response>".to_owned(),
    ]);
    let mut report = Report::default();
    let found = select(&listed, Calendar, &url("/principals/ann@example.org/"), &mut report);
    let names = found.iter().map(|it| (it.wanted.segment.as_deref().unwrap(), it.wanted.name.as_deref()));
    assert_eq!(Vec::from_iter(names), [("calendar", None), ("Büro", Some("Work")), ("more-Büro", None)]);
    assert!(found.iter().all(|it| it.wanted.properties.is_empty()));
    assert_eq!((report.left_out_count, report.problem_count), (2, 1));
}

#[test]
fn a_sole_address_book_becomes_the_default() {
    let targets = |names: &[&str]| {
        let book =
            |name| response(&format!("/ann/{name}/"), "<addressbook xmlns='urn:ietf:params:xml:ns:carddav'/>", "");
        let listed = entries(&Vec::from_iter(names.iter().map(book)));
        let found = select(&listed, AddressBook, &url("/ann/"), &mut Report::default());
        Vec::from_iter(found.into_iter().map(|it| it.wanted.segment.unwrap()))
    };
    assert_eq!(targets(&["card", "~directory"]), ["contacts"]);
    assert_eq!(targets(&["card", "club"]), ["card", "club"]);
}

#[test]
fn names_that_a_server_does_not_escape_stay_whole() {
    let listed = entries(&["a#1.ics", "/ann/a b?.ics", "/ann/a%2Fb.ics"].map(|href| response(href, "", "")));
    assert_eq!(Vec::from_iter(listed.iter().map(Entry::name)), ["a#1.ics", "a b?.ics", "a/b.ics"]);
    assert!(parse(&url("/"), b"<html/>").is_err());
}

#[test]
fn content_gets_its_line_ends_back_and_only_old_cards_change() {
    let card = "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ann\r\nEND:VCARD\r\n";
    assert_eq!([content(card), content(&card.replace('\r', ""))], [Some(card.into()), Some(card.into())]);
    assert_eq!(content(" \n"), None);
    let mut report = Report::default();
    assert_eq!(usable(AddressBook, card.into(), "a", &mut report), card.as_bytes());
    let converted = usable(AddressBook, card.replace("3.0", "2.1").into(), "b", &mut report);
    assert!(String::from_utf8(converted).unwrap().contains("VERSION:3.0") && report.notes.len() == 1);
}
