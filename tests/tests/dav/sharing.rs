//! A calendar for another user, and for anyone who has its link.

use super::{ANN, BOB, Site, create, data, event, events};
use clients::dav::{Dav, If, NAMESPACES, calendar};
use clients::http::Http;

/// The calendar of another user in Bob's home.
fn shared(bob: &mut Dav) -> Option<String> {
    let home = bob.propfind(&format!("/dav/calendars/{BOB}/"), 1, &["d:resourcetype"]).unwrap().multistatus().unwrap();
    let found = home.entries.into_iter().find(|it| it.properties.iter().any(|types| types.child("shared").is_some()));
    found.map(|entry| entry.href)
}

#[track_caller]
fn assert_discreet(text: &str) {
    assert!(text.contains("SUMMARY:Open day") && text.contains("UID:private") && !text.contains("Dentist"), "{text}");
}

#[test]
fn a_guest_and_a_link_show_private_events_as_busy_until_they_are_revoked() {
    let site = Site::start(&[]);
    let (mut ann, mut bob, own) = (site.dav(ANN), site.dav(BOB), calendar(ANN));
    for (uid, lines) in [("open", "SUMMARY:Open day\r\n"), ("private", "SUMMARY:Dentist\r\nCLASS:PRIVATE\r\n")] {
        assert_eq!(create(&mut ann, &format!("{own}{uid}.ics"), &event(uid, lines)), 201);
    }
    assert_eq!(shared(&mut bob), None);
    let share = format!("<cs:share {NAMESPACES}><cs:set><d:href>mailto:{BOB}</d:href><cs:read/></cs:set></cs:share>");
    ann.xml("POST", &own, 0, &share).unwrap().expect(200).unwrap();
    let path = shared(&mut bob).unwrap();
    assert_discreet(&String::from_iter(events(&mut bob, &path).iter().map(data)));
    assert_eq!(create(&mut bob, &format!("{path}new.ics"), &event("new", "")), 403);

    site.run(&["calendar", "share", ANN, "calendar", BOB, "--rights", "write"]);
    assert_eq!(create(&mut bob, &format!("{path}new.ics"), &event("new", "")), 201);
    bob.delete(&format!("{path}private.ics"), If::Always).unwrap().expect(403).unwrap();
    assert_eq!(events(&mut ann, &own).len(), 3);
    site.run(&["calendar", "unshare", ANN, "calendar", BOB]);
    assert_eq!(shared(&mut bob), None);
    assert!(matches!(bob.get(&format!("{path}open.ics")).unwrap().status, 403 | 404));

    let printed = site.run(&["calendar", "publish", ANN, "calendar"]);
    let link = printed.find("/dav/published/").and_then(|at| printed[at..].split_whitespace().next()).unwrap();
    let mut anonymous = Dav::new(Http::secure(site.node.address("https")));
    assert_discreet(&anonymous.get(link).unwrap().expect(200).unwrap().text());
    site.run(&["calendar", "unpublish", ANN, "calendar"]);
    anonymous.get(link).unwrap().expect(404).unwrap();
    let secret = link.rsplit('/').next().unwrap().trim_end_matches(".ics");
    assert!(!site.node.log().contains(secret));
}
