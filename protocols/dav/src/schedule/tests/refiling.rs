//! Meetings in shared calendars, and on their way between accounts.

use super::*;
use crate::testing::{card, text};

const INVITED: &str = "ATTENDEE;PARTSTAT=ACCEPTED:mailto:ann@example.org\r\n";

#[test]
fn events_and_cards_move_between_accounts_with_their_alarms() {
    let mut server = Server::new();
    let (own, shared) = (own_path(ANN, "a.ics"), server.team() + "a.ics");
    let lunch = event("lunch", &format!("SUMMARY:Lunch\r\n{ALARM}"));
    server.request(ANN, "PUT", &own, &[], &lunch);
    for (from, to) in [(&own, &shared), (&shared, &own)] {
        assert_eq!(server.carry(ANN, "MOVE", from, to), 201);
        assert_eq!(server.request(ANN, "GET", from, &[], "").head.status, 404);
        assert_eq!(text(&server.request(ANN, "GET", to, &[], "")), lunch);
    }
    assert_eq!(server.carry(ANN, "COPY", &own, &shared), 201);
    assert_eq!(server.request(ANN, "MOVE", &own, &[("Destination", &shared), ("Overwrite", "F")], "").head.status, 412);

    server.share(BOB, Service::Calendars, "calendar", ANN, Some(Rights::Read));
    assert_eq!(server.carry(ANN, "MOVE", &own, &shared.replace("a.ics", "b.ics")), 403);
    assert_eq!(server.carry(ANN, "MOVE", &shared, &own), 403);
    assert_eq!([ANN, BOB].map(|user| server.live(user).len()), [1, 1]);

    let book = server.share(BOB, Service::AddressBooks, "contacts", ANN, Some(Rights::Write)) + "z.vcf";
    let own = "/dav/addressbooks/A1/contacts/z.vcf";
    server.request(ANN, "PUT", own, &[], card("zoe", "Zoe"));
    assert_eq!([shared.as_str(), book.as_str()].map(|to| server.carry(ANN, "MOVE", own, to)), [403, 201]);
    assert_eq!([ANN, BOB].map(|user| server.contacts(user).len()), [0, 1]);
}

#[test]
fn a_refiled_meeting_becomes_the_owners_but_a_copy_is_refused() {
    for way in WAYS {
        let mut server = Server::new();
        let (from, to) = (own_path(ANN, "m.ics"), server.team() + "m.ics");
        server.invite("");
        assert_eq!(server.refile(ANN, way, &from, &to), way != Way::PutFirst, "{way:?}");
        if way == Way::PutFirst {
            assert!(server.sent.is_empty());
            continue;
        }
        server.settle();

        let [at_ann, at_bob, at_cat] = [ANN, BOB, CAT].map(|user| server.live(user));
        assert_eq!([at_ann.len(), at_bob.len(), at_cat.len()], [0, 1, 1], "{way:?}");
        assert_eq!(at_cat[0].1.uid, at_bob[0].1.uid);
        assert_eq!(itip::organizer(&at_cat[0].1).as_deref(), Some("bob@example.org"));
    }
}

#[test]
fn a_client_that_repeats_its_put_makes_no_second_meeting() {
    let mut server = Server::new();
    let to = server.team() + "m.ics";
    server.invite("");
    let body = server.copy(ANN);
    server.delete(ANN);
    assert_eq!([(); 2].map(|()| server.request(ANN, "PUT", &to, &[], &body).head.status), [201, 204]);
    assert_eq!(server.request(ANN, "PUT", &to.replace("m.ics", "n.ics"), &[], &body).head.status, 409);
    assert_eq!(server.sent.len(), 1);
}

#[test]
fn an_accepted_invitation_stays_accepted_in_its_account() {
    for way in WAYS {
        let mut server = Server::new();
        let to = server.team() + "m.ics";
        server.put(ANN, &meeting(BY_ZOE, &[], INVITED));
        assert!(!server.refile(ANN, way, &own_path(ANN, "m.ics"), &to), "{way:?}");

        assert_eq!([ANN, BOB].map(|user| server.live(user).len()), [1, 0], "{way:?}");
        let told = Vec::from_iter(server.sent.iter().flat_map(|mail| answers(&payload(mail), "ann@example.org")));
        assert_eq!(told, if way == Way::DeleteFirst { vec!["DECLINED", "ACCEPTED"] } else { Vec::new() });
    }
}

#[test]
fn a_guest_is_not_invited_to_her_own_meeting_but_hears_of_the_owners_changes() {
    let mut server = Server::new();
    let path = server.team() + "m.ics";
    let chair = INVITED.replace("PARTSTAT", "ROLE=CHAIR;PARTSTAT");
    server.request(ANN, "PUT", &path, &[], meeting(BY_ANN, &[ZOE], &chair));
    let moved = server.copy(BOB).replace("20270104", "20270105");
    server.request(ANN, "PUT", &path, &[], moved);
    assert!(server.sent.len() == 2 && server.sent.iter().all(|mail| mail.to == [ZOE]), "{:?}", server.sent);
    assert_eq!(answers(&server.copy(BOB), "ann@example.org"), ["ACCEPTED"]);

    server.sent.clear();
    let mails = server.edit(BOB, "Planning", "Review");
    server.deliver(&mails);
    assert_eq!(server.live(ANN).len(), 1);
    server.request(ANN, "DELETE", &path, &[], "");
    server.settle();
    assert!(server.live(ANN).is_empty());
}
