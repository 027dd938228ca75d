//! `sync-collection`.

use super::*;
use crate::Plan;
use crate::testing::{card, event};
use model::Reply;
use model::mailbox::MailboxCommand;
use model::mailbox::dav::{self, Resource, ResourceAction, ResourceChange};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};

fn body(token: &str, more: &str) -> String {
    xml("sync-collection", &format!("<sync-token>{token}</sync-token><sync-level>1</sync-level>{more}{ETAG}"))
}

/// JMAP destroys the card itself, and the mirror moves the vCard of a card that JMAP has put into another book.
#[test]
fn case_8_the_old_href_of_a_card_that_jmap_deleted_or_moved_is_404() {
    let mut server = Server::new();
    put(&mut server, BOOK, "deleted.vcf", &card("a", "A"));
    put(&mut server, BOOK, "moved.vcf", &card("b", "B"));
    let token = report(&mut server, ANN, BOOK, &body("", "")).token();
    let stored = |name: &str| dav::by_name(&server.rows, ANN, Kind::VCARD, "contacts", name).unwrap().unwrap();
    let (deleted, moved) = (stored("deleted.vcf"), stored("moved.vcf"));

    let destroy = vec![ObjectChange { id: deleted.id, action: ObjectAction::Destroy }];
    let changes = ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes: destroy };
    server.apply(MailboxCommand::Objects { account: ANN, changes });
    let action = ResourceAction::Put(Resource { collection: "club".to_owned(), ..moved.resource });
    let mut plan = Plan::default();
    let change = ResourceChange { kind: Kind::VCARD, id: moved.id, unchanged_since: Some(moved.changed), action };
    plan.transaction.resources.push(change);
    assert_eq!(server.commit(ANN, plan), Reply::Done);

    let found = report(&mut server, ANN, BOOK, &body(&token, ""));
    for name in ["deleted.vcf", "moved.vcf"] {
        assert_eq!(found.status(name).unwrap(), "HTTP/1.1 404 Not Found");
        assert!(found.find(name, "getetag").is_none());
    }
    assert!(report(&mut server, ANN, BOOK, &body("", "")).hrefs().is_empty());
    assert_eq!(report(&mut server, ANN, "/dav/addressbooks/A1/club/", &body("", "")).names(), ["moved.vcf"]);
}

#[test]
fn case_9_a_limit_gives_507_and_a_token_that_continues() {
    let mut server = Server::new();
    for name in ["e", "d", "c", "b", "a"] {
        put(&mut server, CALENDAR, name, &event(name, ""));
    }
    let mut token = String::new();
    // The empty name is that of the calendar, with 507.
    for expected in [&["", "d", "e"][..], &["", "b", "c"][..], &["a"][..], &[][..]] {
        let found = report(&mut server, ANN, CALENDAR, &body(&token, "<limit><nresults>2</nresults></limit>"));
        assert_eq!(found.names(), expected);
        if expected.contains(&"") {
            assert_eq!(found.status(CALENDAR).unwrap(), "HTTP/1.1 507 Insufficient Storage");
        }
        token = found.token();
    }
    assert_eq!(propfind(&mut server, ANN, CALENDAR, "0", "<sync-token/>").found(CALENDAR, "sync-token").text(), token);
}

#[test]
fn case_10_a_changed_member_has_a_propstat_and_no_status() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "a", &event("a", ""));
    put(&mut server, CALENDAR, "b", &event("b", ""));
    let token = report(&mut server, ANN, CALENDAR, &body("", "")).token();
    let etag = put(&mut server, CALENDAR, "a", &event("a", "SUMMARY:New\r\n"));
    let found = report(&mut server, ANN, CALENDAR, &body(&token, ""));
    assert_eq!(found.names(), ["a"]);
    assert_eq!((found.found("a", "getetag").text(), found.status("a")), (etag, None));
}

#[test]
fn an_invalid_token_is_403_but_400_for_thunderbirds_address_book() {
    let mut server = Server::new();
    let calendars = report(&mut server, ANN, CALENDAR, &body("", "")).token();
    let own = report(&mut server, ANN, BOOK, &body("", "")).token();
    let thunderbird = [("User-Agent", "Mozilla/5.0 (X11; Linux x86_64; rv:153.0) Gecko/20100101 Thunderbird/153.0")];
    for token in ["http://example.invalid/never-issued".to_owned(), calendars, format!("{own}99")] {
        assert_refused(&server.request(ANN, "REPORT", BOOK, &[], body(&token, "")), 403, "valid-sync-token");
        assert_refused(&server.request(ANN, "REPORT", BOOK, &thunderbird, body(&token, "")), 400, "valid-sync-token");
    }
}

#[test]
fn a_change_between_two_parts_truncates_the_response_and_comes_with_the_next() {
    let mut server = Server::new();
    let names = Vec::from_iter((10..40).map(|number: u32| number.to_string()));
    for name in &names {
        put(&mut server, CALENDAR, name, &event(name, &padding()));
    }
    let request = parse("REPORT", CALENDAR, &[], xml("sync-collection", EVENT_DATA).as_bytes()).unwrap();
    let context = server.context(ANN, ANN);
    let first = read(&server.store(ANN), &context, &request, None).unwrap();
    for name in ["10", "39"] {
        put(&mut server, CALENDAR, name, &event(name, ""));
    }
    let (mut response, mut next) = (Response { head: first.head.unwrap(), body: first.body }, first.next);
    while let Some(cursor) = next {
        let part = read(&server.store(ANN), &context, &request, Some(&cursor)).unwrap();
        response.body.extend(part.body);
        next = part.next;
    }
    let found = Multistatus::of(&response);
    assert_eq!(found.status(CALENDAR).unwrap(), "HTTP/1.1 507 Insufficient Storage");
    assert_eq!(found.names().concat(), names[..29].concat());
    assert_eq!(report(&mut server, ANN, CALENDAR, &body(&found.token(), "")).names(), ["10", "39"]);
}

#[test]
fn a_limit_never_skips_an_unavailable_member() {
    let mut server = Server::new();
    put(&mut server, CALENDAR, "large", &event("large", &padding()));
    put(&mut server, CALENDAR, "small", &event("small", ""));
    let limited = xml("sync-collection", &format!("<limit><nresults>1</nresults></limit>{EVENT_DATA}"));
    assert_eq!(without_files(&server, "REPORT", CALENDAR, &limited).head.status, 503);
}

#[test]
fn after_a_recovery_an_unused_calendar_has_a_valid_token_and_can_be_deleted() {
    let (mut server, work) = (Server::new(), "/dav/calendars/A1/work/");
    assert_eq!(server.request(ANN, "MKCALENDAR", work, &[], "").head.status, 201);
    assert_eq!(server.apply(MailboxCommand::Resync { is_first: true }), Reply::Done);
    let token = propfind(&mut server, ANN, work, "0", "<sync-token/>").found(work, "sync-token").text();
    assert_eq!(report(&mut server, ANN, work, &body(&token, "")).token(), token);
    assert_eq!(server.request(ANN, "DELETE", work, &[], "").head.status, 204);
}
