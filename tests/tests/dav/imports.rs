//! Imports from files and from other servers, the export, and the operator's listing.

use super::{ANN, BOB, Site, card, create, event, events, meeting};
use clients::dav::{Dav, NAMESPACES, address_book, calendar};
use clients::http::Http;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::Command;
use std::{env, fs, thread};
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::programs::{Program, Server, free_address, require, require_file};

#[track_caller]
fn expect(site: &Site, arguments: &[&str], input: &str, code: i32, texts: &[&str]) {
    let output = site.node.cli_with_input(arguments, input);
    let said = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
    assert!(output.status.code() == Some(code) && texts.iter().all(|text| said.contains(text)), "{said}");
}

fn path(site: &Site, name: &str) -> String {
    site.folder.path().join(name).to_str().unwrap().to_owned()
}

fn listing(site: &Site, user: &str) -> Vec<Value> {
    serde_json::from_str(&site.run(&["calendar", "list", user, "--json"])).unwrap()
}

/// The name and the number of items of each calendar and address book.
fn counts(site: &Site, user: &str) -> Value {
    listing(site, user).iter().map(|item| json!([item["name"], item["count"]])).collect()
}

fn named(name: &str, file: &str) -> String {
    file.replacen("VERSION:2.0\r\n", &format!("VERSION:2.0\r\nMETHOD:PUBLISH\r\nX-WR-CALNAME:{name}\r\n"), 1)
}

fn large(uid: &str) -> String {
    event(uid, &format!("DESCRIPTION:x\r\n{}", format!(" {}\r\n", "x".repeat(70)).repeat(1_000)))
}

/// Creates the calendar `work/` and the address book `friends/`, and returns their members' paths below the homes.
fn populate(dav: &mut Dav, calendars: &str, books: &str) -> [&'static str; 3] {
    let set = |properties: &str| format!("{NAMESPACES}><d:set><d:prop>{properties}</d:prop></d:set>");
    let work = set("<d:displayname>Büro</d:displayname><ical:calendar-color>#FF0000FF</ical:calendar-color>\
        <cal:calendar-description>Meetings</cal:calendar-description>");
    let friends = set("<d:resourcetype><d:collection/><card:addressbook/></d:resourcetype>\
        <d:displayname>Friends</d:displayname>");
    for (method, path, body) in [
        ("MKCALENDAR", format!("{calendars}work/"), format!("<cal:mkcalendar {work}</cal:mkcalendar>")),
        ("MKCOL", format!("{books}friends/"), format!("<d:mkcol {friends}</d:mkcol>")),
    ] {
        dav.xml(method, &path, 0, &body).unwrap().expect(201).unwrap();
    }
    let names = ["work/a%20b@c.ics", "work/large.ics", "friends/bo.vcf"];
    assert_eq!(create(dav, &format!("{calendars}{}", names[0]), &event("a", "SUMMARY:Tea & <cake>\r\n")), 201);
    assert_eq!(create(dav, &format!("{calendars}{}", names[1]), &large("b")), 201);
    assert_eq!(create(dav, &format!("{books}{}", names[2]), &card("bo", "Bo", "X-OWN:kept\r\n")), 201);
    names
}

/// Imports what [`populate`] creates into Bob's account, twice. With `is_sole_book`, the source has no other book.
fn assert_copied(site: &Site, mut source: Dav, [calendars, books]: [&str; 2], is_sole_book: bool, options: &[&str]) {
    let names = populate(&mut source, calendars, books);
    let (import, password) = ([&["import", "dav", BOB, "--user", ANN][..], options].concat(), format!("{PASSWORD}\n"));
    expect(site, &import, &password, 0, &["3 copied, 0 already present, 0 problems"]);
    expect(site, &import, &password, 0, &["0 copied, 3 already present, 0 problems"]);
    expect(site, &import, "wrong\n", 2, &["password was refused"]);
    let expected = if is_sole_book {
        json!([["Calendar", 0], ["Büro", 2], ["Friends", 1]])
    } else {
        json!([["Calendar", 0], ["Büro", 2], ["Contacts", 0], ["Friends", 1]])
    };
    assert_eq!(counts(site, BOB), expected);
    let mut bob = site.dav(BOB);
    for name in names {
        let (there, here) = if name.ends_with(".ics") { (calendars, "calendars") } else { (books, "addressbooks") };
        let copied = if is_sole_book { name.replace("friends/", "contacts/") } else { name.to_owned() };
        let copy = bob.get(&format!("/dav/{here}/{BOB}/{copied}")).unwrap().expect(200).unwrap();
        assert_eq!(copy.text(), source.get(&format!("{there}{name}")).unwrap().text());
    }
    let asked = ["ical:calendar-color", "cal:calendar-description"];
    let work = bob.propfind(&format!("/dav/calendars/{BOB}/work/"), 0, &asked).unwrap().multistatus().unwrap();
    let found = ["calendar-color", "calendar-description"].map(|name| work.entries[0].text(name));
    assert_eq!(found, [Some("#FF0000FF"), Some("Meetings")]);
}

#[test]
fn a_file_is_imported_once_without_mail_and_the_report_names_the_rest() {
    let site = Site::start(&[]);
    let file = [meeting("m", ANN, &["dan@example.net"]), large("l"), event("x", "SUMMARY:Broken\r\nDUE:soon\r\n")];
    let (file, import) = (named("Ignored", &file.concat()), ["import", "calendar", ANN, "-"]);
    expect(&site, &import, &file, 1, &["\"Broken\": the value of DUE", "2 copied, 0 already present, 1 problem"]);
    expect(&site, &import, &file.replace("DTSTAMP:2026", "DTSTAMP:2027"), 1, &["0 copied, 2 already present"]);
    expect(&site, &import, &file.replace("Lunch", "Dinner"), 1, &["left out: \"Dinner\" (UID m): another version"]);
    let elsewhere = [&import[..], &["--calendar", "Work"]].concat();
    expect(&site, &elsewhere, &file, 1, &["\"Work\": created", "has this meeting already", "1 copied"]);
    expect(&site, &import, &event("cut", "").replace("END:VCALENDAR", ""), 1, &["ends before", "1 copied"]);
    expect(&site, &import, "", 2, &["the file is empty"]);
    expect(&site, &import, &card("a", "A", ""), 2, &["no calendar found"]);
    let contacts = ["import", "contacts", ANN, "-", "--address-book", "Friends"];
    expect(&site, &contacts, &card("a", "A", ""), 0, &["1 copied"]);
    assert_eq!(counts(&site, ANN), json!([["Calendar", 3], ["Work", 1], ["Contacts", 0], ["Friends", 1]]));
    assert_eq!(site.run(&["queue", "list", "--json"]).trim(), "[]");
    site.run(&["quota", "set", ANN, "1k"]);
    expect(&site, &import, &event("more", ""), 1, &["quota exceeded; raise it first"]);
}

#[test]
fn events_of_two_psts_are_told_apart_although_readpst_numbers_them_alike() {
    let (site, import) = (Site::start(&[]), ["import", "calendar", ANN, "-"]);
    let file = |stamp: &str, lines: &str| {
        format!(
            "BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:LibPST v0.6.76\nBEGIN:VEVENT\nUID:0x1268\nDTSTAMP:{stamp}T091324Z\n\
             DTSTART;VALUE=DATE-TIME:20160802T150000Z\n{lines}\nEND:VEVENT\nEND:VCALENDAR\n"
        )
    };
    let series = "SUMMARY:Tea\nRRULE:FREQ=WEEKLY;BYDAY=TU";
    expect(&site, &import, &file("20270105", series), 0, &["1 copied", "daylight saving time: 1"]);
    expect(&site, &import, &file("20270105", "SUMMARY:Lunch"), 0, &["1 copied, 0 already present, 0 problems"]);
    expect(&site, &import, &file("20270106", series), 0, &["0 copied, 1 already present, 0 problems"]);
}

#[test]
#[ignore = "needs python3"]
fn googles_archive_is_imported_and_an_export_returns_whole() {
    require(&["python3"]);
    let site = Site::start(&[]);
    fs::create_dir_all(path(&site, "Takeout/Calendar")).unwrap();
    fs::create_dir_all(path(&site, "Takeout/Drive")).unwrap();
    for (name, text) in [
        ("Calendar/main.ics", named(ANN, &event("a", ""))),
        ("Calendar/Büro.ICS", named("Büro/2", &[event("b", ""), large("c")].concat())),
        ("Calendar/._main.ics", "attributes".to_owned()),
        ("Drive/concert.ics", named("Concert", &event("d", ""))),
        ("index.html", "<html>".to_owned()),
    ] {
        fs::write(path(&site, &format!("Takeout/{name}")), text).unwrap();
    }
    expect(&site, &["import", "calendar", ANN, &path(&site, "Takeout")], "", 0, &["not read: 3", "3 copied"]);
    Program::new("python3", site.folder.path()).args(["-m", "zipfile", "-c", "all.zip", "Takeout"]).run().ok();
    expect(&site, &["import", "calendar", ANN, &path(&site, "all.zip")], "", 0, &["0 copied, 3 already"]);
    let (out, calendars) = (path(&site, "out"), path(&site, "out/mailnode-personal/calendars"));
    expect(&site, &["export", ANN, &out], "", 0, &["mailnode import calendar", "0 problems"]);
    assert!(fs::exists(format!("{calendars}/Büro_2.ics")).unwrap());
    expect(&site, &["import", "calendar", ANN, &calendars], "", 0, &["0 copied, 3 already present, 0 problems"]);
    expect(&site, &["import", "calendar", BOB, &calendars], "", 0, &["3 copied, 0 already present, 0 problems"]);
    for user in [ANN, BOB] {
        assert_eq!(counts(&site, user), json!([["Calendar", 1], ["Büro/2", 2], ["Contacts", 0]]));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_export_says_what_its_files_lack() {
    let site = Site::start(&[]);
    let (mut ann, calendars) = (site.dav(ANN), format!("/dav/calendars/{ANN}/"));
    populate(&mut ann, &calendars, &format!("/dav/addressbooks/{ANN}/"));
    let free = "<cal:schedule-calendar-transp><cal:transparent/></cal:schedule-calendar-transp>";
    let update = format!("<d:propertyupdate {NAMESPACES}><d:set><d:prop>{free}</d:prop></d:set></d:propertyupdate>");
    ann.xml("PROPPATCH", &format!("{calendars}work/"), 0, &update).unwrap().expect(207).unwrap();
    let notes = ["the same contacts by address book", "\"Büro\": not exported: that its events", "0 problems"];
    expect(&site, &["export", ANN, &path(&site, "out")], "", 0, &notes);
}

#[test]
fn a_user_imports_by_post_but_not_into_a_shared_calendar() {
    let site = Site::start(&[]);
    let post = |user: &str, path: &str, body: &str| {
        site.dav(user).request("POST", path, &[("Content-Type", "text/calendar")], body.as_bytes()).unwrap()
    };
    let many = Vec::from_iter((0..20).map(|uid| large(&uid.to_string()))).concat();
    let file = [many, meeting("m", ANN, &["dan@example.net"]), event("x", "SUMMARY:Broken\r\nDUE:soon\r\n")].concat();
    for (created, known) in [(21, 0), (0, 21)] {
        let report: Value =
            serde_json::from_slice(&post(ANN, &calendar(ANN), &file).expect(200).unwrap().body).unwrap();
        let found = json!([report["created"], report["known"], report["failed"][0]["name"]]);
        assert_eq!(found, json!([created, known, "\"Broken\""]));
        assert_eq!(json!([report["leftOutCount"], report["failedCount"], report["cutShort"]]), json!([0, 1, false]));
    }
    assert_eq!(site.run(&["queue", "list", "--json"]).trim(), "[]");
    assert_eq!(post(ANN, &calendar(ANN), "nonsense").status, 403);
    assert_eq!(post(ANN, &address_book(ANN), &event("new", "")).status, 415);
    site.run(&["calendar", "share", ANN, "Calendar", BOB, "--rights", "write"]);
    let home = site.dav(BOB).propfind(&format!("/dav/calendars/{BOB}/"), 1, &["d:displayname"]).unwrap();
    let shared = home.multistatus().unwrap().entries.into_iter().find(|it| it.name().starts_with('~')).unwrap();
    assert_eq!(post(BOB, &shared.href, &event("new", "")).status, 403);
    assert_eq!(events(&mut site.dav(ANN), &calendar(ANN)).len(), 21);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_listing_shows_grants_and_links_and_a_doubtful_name_is_refused() {
    let site = Site::start(&[]);
    site.run(&["group", "add", "sales", BOB]);
    site.run(&["calendar", "share", ANN, "Calendar", "group:sales", "--rights", "free-busy"]);
    site.run(&["calendar", "share", ANN, "contacts", BOB, "--rights", "read", "--address-book"]);
    site.run(&["account", "rename", BOB, "robert@example.org"]);
    let link = site.run(&["calendar", "publish", ANN, "calendar"]);
    let shown = Value::from_iter(listing(&site, ANN).iter().map(|item| json!([item["published"], item["grants"]])));
    let grants = |grantee: &str, rights: &str| json!([{ "grantee": grantee, "rights": rights }]);
    let expected = json!([[true, grants("group:sales", "free-busy")], [false, grants("robert@example.org", "read")]]);
    assert_eq!(shown, expected);
    let (audit, secret) = (site.run(&["audit"]), link.trim().rsplit('/').next().unwrap().trim_end_matches(".ics"));
    assert!(audit.contains("calendar publish") && !audit.contains(secret) && !site.node.log().contains(secret));
    let mut ann = site.dav(ANN);
    ann.request("MKCALENDAR", &format!("/dav/calendars/{ANN}/Calendar/"), &[], b"").unwrap().expect(201).unwrap();
    expect(&site, &["calendar", "publish", ANN, "Calendar"], "", 1, &["more than one calendar"]);
    expect(&site, &["calendar", "unpublish", ANN, "Gone"], "", 1, &["no such calendar"]);
    expect(&site, &["calendar", "share", ANN, "calendar", "zoe@example.org", "--rights", "read"], "", 1, &["zoe@"]);
}

#[test]
fn another_node_is_copied_over_tls_with_a_trusted_certificate() {
    let site = Site::start(&[]);
    let (server, certificate) = (site.node.address("https").to_string(), path(&site, "data/tls/self-signed.pem"));
    expect(&site, &["import", "dav", BOB, &server, "--user", ANN], PASSWORD, 2, &["certificate"]);
    let homes = [format!("/dav/calendars/{ANN}/"), format!("/dav/addressbooks/{ANN}/")];
    assert_copied(&site, site.dav(ANN), [&homes[0], &homes[1]], false, &[&server, "--trust-certificate", &certificate]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_home_on_another_host_is_a_problem_and_no_empty_account() {
    let (site, [named, other]) = (Site::start(&[]), [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap()));
    let [server, home] = [&named, &other].map(|listener| format!("http://{}/", listener.local_addr().unwrap()));
    let body = format!(
        "<multistatus xmlns='DAV:'><response><href>/</href><propstat><prop>\
         <addressbook-home-set xmlns='urn:ietf:params:xml:ns:carddav'><href xmlns='DAV:'>{home}</href>\
         </addressbook-home-set></prop><status>HTTP/1.1 200 OK</status></propstat></response></multistatus>"
    );
    thread::spawn(move || {
        for mut stream in named.incoming().flatten().map(BufReader::new) {
            let head = stream.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty());
            let length = |line: String| line.to_lowercase().strip_prefix("content-length: ")?.parse::<usize>().ok();
            let mut request = vec![0; head.filter_map(length).sum()];
            stream.read_exact(&mut request).unwrap();
            let head = format!("HTTP/1.1 207 Multi-Status\r\nContent-Length: {}\r\n\r\n", body.len());
            stream.get_mut().write_all((head + &body).as_bytes()).unwrap();
        }
    });

    let output = site.node.cli_with_input(&["import", "dav", BOB, &server, "--user", ANN], PASSWORD);
    let said = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
    assert!(said.contains(&format!("refers to {home}")) && !said.contains("has no calendar"), "{said}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn radicale_is_copied_with_names_colours_and_bytes() {
    let python = env::home_dir().unwrap_or_default().join(".cache/mailnode-tools/dav-clients/python/bin/python");
    require_file("Radicale", python.with_file_name("radicale"));
    let (site, address) = (Site::start(&[]), free_address());
    fs::write(path(&site, "users"), format!("{ANN}:{PASSWORD}\n")).unwrap();
    let mut command = Command::new(python);
    command.current_dir(site.folder.path()).args(["-m", "radicale", "--config", "", "--hosts", &address.to_string()]);
    command.args(["--auth-type", "htpasswd", "--auth-htpasswd-encryption", "plain"]);
    command.args(["--auth-htpasswd-filename", "users", "--storage-filesystem-folder", "radicale"]);
    command.args(["--logging-level", "error"]);
    let _radicale = Server::start(command);
    wait_until("Radicale listens", PATIENCE, || TcpStream::connect(address).is_ok());
    let (source, home) = (Dav::new(Http::plain(address).login(ANN, PASSWORD)), format!("/{ANN}/"));
    assert_copied(&site, source, [&home, &home], true, &[&format!("http://{address}")]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_hundred_thousand_events_are_imported_exported_and_copied() {
    let site = Site::start(&[]);
    let (file, server) = (path(&site, "all.ics"), site.node.address("https").to_string());
    fs::write(&file, Vec::from_iter((0..100_000).map(|uid| event(&uid.to_string(), ""))).concat()).unwrap();
    expect(&site, &["import", "calendar", ANN, &file], "", 0, &["100000 copied"]);
    expect(&site, &["import", "dav", BOB, &server, "--user", ANN, "--insecure"], PASSWORD, 0, &["100000 copied"]);
    site.run(&["export", BOB, &path(&site, "out")]);
    let exported = path(&site, "out/mailnode-personal/calendars");
    expect(&site, &["import", "calendar", ANN, &exported], "", 0, &["0 copied, 100000 already present"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_shared_default_gets_only_what_is_sent_there_and_namesakes_stay_apart() {
    let site = Site::start(&[]);
    site.run(&["calendar", "publish", ANN, "calendar"]);
    site.run(&["calendar", "share", ANN, "contacts", BOB, "--rights", "read", "--address-book"]);
    for (kind, text, option, id) in [
        ("calendar", event("a", ""), "--calendar", "calendar"),
        ("contacts", card("a", "A", ""), "--address-book", "contacts"),
    ] {
        let refused = site.node.cli_with_input(&["import", kind, ANN, "-"], &text);
        assert!(!refused.status.success());
        expect(&site, &["import", kind, ANN, "-", option, id], &text, 0, &["1 copied"]);
    }
    fs::create_dir_all(path(&site, "in")).unwrap();
    for uid in ["b", "c"] {
        fs::write(path(&site, &format!("in/{uid}.ics")), named("Calendar", &event(uid, ""))).unwrap();
    }
    for said in ["2 copied", "0 copied"] {
        expect(&site, &["import", "calendar", ANN, &path(&site, "in")], "", 0, &[said]);
    }
    assert_eq!(counts(&site, ANN), json!([["Calendar", 1], ["Calendar", 1], ["Calendar", 1], ["Contacts", 1]]));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn undelete_returns_a_meeting_to_one_calendar_only() {
    let site = Site::start(&[]);
    let (mut ann, work) = (site.dav(ANN), format!("/dav/calendars/{ANN}/work/"));
    ann.request("MKCALENDAR", &work, &[], b"").unwrap().expect(201).unwrap();
    for place in [format!("{work}m.ics"), format!("{}m.ics", calendar(ANN))] {
        assert_eq!(create(&mut ann, &place, &meeting("m", ANN, &[BOB])), 201);
        ann.request("DELETE", &place, &[], b"").unwrap().expect(204).unwrap();
    }
    for _ in 0..2 {
        site.run(&["undelete", ANN, "--kind", "events"]);
        assert_eq!(events(&mut ann, &work).len() + events(&mut ann, &calendar(ANN)).len(), 1);
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_card_without_a_uid_is_not_doubled_by_its_own_export() {
    let site = Site::start(&[]);
    let (mut ann, book) = (site.dav(ANN), address_book(ANN));
    assert_eq!(create(&mut ann, &format!("{book}n.vcf"), &card("", "N", "").replace("UID:\r\n", "")), 201);
    site.run(&["export", ANN, &path(&site, "out")]);
    let exported = fs::read_to_string(path(&site, "out/mailnode-personal/contacts.vcf")).unwrap();
    for file in [exported, ann.get(&book).unwrap().text().to_string()] {
        expect(&site, &["import", "contacts", ANN, "-"], &file, 0, &["0 copied, 1 already present"]);
    }
}
