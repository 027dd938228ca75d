//! Reminders by mail: on time, to the owner alone, once across a restart, and not without end.

use super::{ANN, BOB, Site, create};
use chrono::{DateTime, TimeDelta, Utc};
use clients::dav::calendar;
use serde_json::json;
use std::time::SystemTime;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::node::Node;
use tests::programs::require;
use tests::sink::Sink;

/// A daily series since yesterday, whose alarm is due in so many seconds and names other people.
fn series(title: &str, seconds: i64) -> String {
    let start = DateTime::<Utc>::from(SystemTime::now()) + TimeDelta::seconds(seconds + 15 * 60) - TimeDelta::days(1);
    format!(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//mailnode//tests//EN\r\nBEGIN:VEVENT\r\nUID:{title}\r\n\
         DTSTAMP:20261201T000000Z\r\nDTSTART:{}\r\nRRULE:FREQ=DAILY\r\nSUMMARY:{title}\r\n\
         BEGIN:VALARM\r\nACTION:EMAIL\r\nTRIGGER:-PT15M\r\nSUMMARY:x\r\nDESCRIPTION:x\r\n\
         ATTENDEE:mailto:{BOB}\r\nATTENDEE:mailto:eve@example.net\r\nEND:VALARM\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n",
        start.format("%Y%m%dT%H%M%SZ")
    )
}

/// The titles of the reminders in a user's inbox, sorted.
fn reminded(site: &Site, user: &str) -> Vec<String> {
    let call = |method, arguments| site.node.jmap((user, PASSWORD), method, arguments);
    let ids = call("Email/query", json!({}))["ids"].take();
    let response = call("Email/get", json!({ "ids": ids, "properties": ["subject"] }));
    let subjects = response["list"].as_array().unwrap().iter().filter_map(|email| email["subject"].as_str());
    let mut titles = Vec::from_iter(subjects.filter_map(|it| it.strip_prefix("Reminder: ")).map(str::to_owned));
    titles.sort();
    titles
}

#[test]
#[ignore = "needs curl"]
fn an_alarm_is_mailed_once_to_its_owner() {
    require(&["curl"]);
    let (dns, relay) = (NameServer::start(), Sink::start().unwrap());
    let (dns_at, relay_at) = (dns.address.to_string(), relay.address.to_string());
    let flags = ["--dns", &dns_at, "--relay", &relay_at];
    let mut site = Site::start(&flags);
    let put = |site: &Site, title: &str, seconds: i64| {
        assert_eq!(create(&mut site.dav(ANN), &format!("{}{title}.ics", calendar(ANN)), &series(title, seconds)), 201);
    };
    let await_reminder = |site: &Site, title: &str| {
        wait_until(&format!("Ann is reminded of {title}"), PATIENCE, || reminded(site, ANN).contains(&title.into()));
    };

    site.run(&["account", "disable", BOB]);
    let many = String::from_iter((0..40).map(|number| series(&format!("Old{number}"), -60)));
    assert!(site.node.cli_with_input(&["import", "calendar", BOB, "-"], &many).status.success());
    put(&site, "Missed", -2 * 3600);
    put(&site, "Later", 3600);
    put(&site, "Lunch", 3);
    await_reminder(&site, "Lunch");
    site.run(&["account", "enable", BOB]);
    assert_eq!(reminded(&site, BOB), [""; 0]);

    site.node.kill();
    site.node = Node::start_with(&site.folder.path().join("data"), &flags).unwrap();
    wait_until("Bob's reminders are paused", PATIENCE, || site.node.log().contains("calendar reminders paused"));
    let bobs = reminded(&site, BOB);
    assert!(bobs.len() == 30 && bobs.iter().all(|title| title.starts_with("Old")), "{bobs:?}");

    put(&site, "Tea", 0);
    await_reminder(&site, "Tea");
    assert_eq!(reminded(&site, ANN), ["Lunch", "Tea"]);
    assert_eq!(site.node.log().matches("calendar reminder delivered").count(), 31);
    assert!(relay.counts().recipients.is_empty());
}
