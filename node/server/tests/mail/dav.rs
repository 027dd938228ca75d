//! CalDAV and CardDAV requests on a real store: logins, limits, sharing, and mail that commits with its event.

use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, PASSWORD, Plan, World};
use cluster::{Clock, SystemClock};
use futures::future::join_all;
use futures::{StreamExt, TryStreamExt, stream};
use mail_access::dav_service::{DavBackend, DavServer};
use mail_api::dav::{DavLogin, DavRequest, DavResponse, DavService};
use mail_core::accounts::{Account, Proposer};
use mail_core::body::Pieces;
use mail_flow::dav;
use mail_flow::outbox::Outbox;
use mail_logins::auth::passwords::{Passwords, app_password};
use mail_logins::sending_rate::SendingRate;
use mail_mailbox::Mailboxes;
use mail_mailbox::write_queue::Unsupervised;
use model::directory::DirectoryCommand;
use model::directory::access::AccessCommand;
use model::directory::quota::{Quota, Scope};
use model::directory::row::SettingValue;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange};
use model::{Command, GroupId};
use protocols_dav::{Path, Rights, Segment, Service, Store, User, collection, sharing};
use std::net::IpAddr;
use std::sync::Arc;

const CALENDAR: &str = "/dav/calendars/ann@example.org/calendar/";

struct Site {
    world: World,
    mailboxes: Mailboxes,
    server: DavServer,
}

fn event(uid: &str, more: &str) -> String {
    format!(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Test//EN\r\nBEGIN:VEVENT\r\nUID:{uid}\r\n\
         DTSTAMP:20261201T000000Z\r\nDTSTART:20900104T100000Z\r\nDTEND:20900104T110000Z\r\n\
         {more}END:VEVENT\r\nEND:VCALENDAR\r\n"
    )
}

fn meeting(uid: &str, attendees: &[&str]) -> String {
    let lines = Vec::from_iter(attendees.iter().map(|address| format!("ATTENDEE;RSVP=TRUE:mailto:{address}\r\n")));
    event(uid, &format!("SUMMARY:Lunch\r\nORGANIZER:mailto:{}\r\n{}", ANN.0, lines.concat()))
}

fn large_event(uid: &str) -> String {
    event(uid, &format!("DESCRIPTION:x\r\n{}", format!(" {}\r\n", "x".repeat(70)).repeat(5_000)))
}

fn request(login: Option<(&str, &str)>, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> DavRequest {
    DavRequest {
        peer: IpAddr::from([192, 0, 2, 1]),
        login: login.map(|(name, password)| DavLogin::Password(name.to_owned(), password.to_owned())),
        method: method.to_owned(),
        path: path.to_owned(),
        headers: headers.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect(),
        body: stream::iter([Ok(body.as_bytes().to_vec())]).boxed(),
    }
}

async fn text(response: DavResponse) -> (u16, String) {
    let mut body = response.body;
    if let Some(rest) = response.rest {
        body.extend(rest.try_concat().await.unwrap());
    }
    (response.status, String::from_utf8(body).unwrap())
}

impl Site {
    /// Its queue is stopped, so mail stays there. An account may write to three recipients.
    async fn start() -> Site {
        let sink = Sink::start(Script::default()).await;
        let mut world = World::start(Plan::relay(sink.address)).await;
        world.stop_queue().await;
        let proposer = Proposer { cluster: world.cluster.clone(), clock: Arc::new(SystemClock) };
        let mailboxes = Mailboxes::start(proposer.clone(), Arc::new(Unsupervised(proposer)), Pieces::default(), 8);
        let outbox = Outbox {
            directory: world.directory.clone(),
            delivery: world.delivery.clone(),
            hostname: "node.example.org".into(),
            sending: SendingRate::new(3),
            filters: None,
        };
        let passwords = Passwords::new(world.directory.clone(), [1; 32], 2).unwrap();
        let server = DavServer::new(DavBackend { mailboxes: mailboxes.clone(), outbox }, passwords, Arc::default());
        Site { world, mailboxes, server }
    }

    fn ann(&self) -> Account {
        Account { id: self.world.accounts[0].0, shard: self.world.accounts[0].1, address: ANN.0.to_owned() }
    }

    async fn ask(&self, user: &str, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> (u16, String) {
        text(self.server.serve(request(Some((user, PASSWORD)), method, path, headers, body)).await).await
    }

    async fn put(&self, name: &str, body: &str) -> (u16, String) {
        self.ask(ANN.0, "PUT", &format!("{CALENDAR}{name}"), &[("content-type", "text/calendar")], body).await
    }

    async fn get(&self, name: &str) -> (u16, String) {
        self.ask(ANN.0, "GET", &format!("{CALENDAR}{name}"), &[], "").await
    }

    async fn grant(&self, identifier: &str, rights: Option<Rights>) {
        let (ann, calendar) = (self.ann(), (Service::Calendars, "calendar"));
        dav::grant(&self.mailboxes, &self.world.directory, &ann, calendar, identifier, rights).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_own_home_opens_and_only_with_a_password_for_dav() {
    let site = Site::start().await;
    let anonymous = site.server.serve(request(None, "OPTIONS", "/dav/", &[], "")).await;
    assert_eq!(anonymous.status, 401);
    assert!(anonymous.header("www-authenticate").unwrap().starts_with("Basic") && anonymous.header("dav").is_some());
    for (protocols, status) in [(vec!["imap", "jmap"], 401), (vec!["dav"], 207), (vec![], 207)] {
        let (now, protocols) = (SystemClock.now(), protocols.into_iter().map(String::from).collect());
        let (password, row) = app_password("phone".into(), protocols, now);
        let add = DirectoryCommand::Access { account: site.ann().id, command: AccessCommand::Add(row) };
        let operation = mail_core::ids::operation(now);
        site.world.cluster.propose(GroupId::DIRECTORY, operation, Command::Directory(add)).await.unwrap();
        let asked = request(Some((ANN.0, password.as_str())), "PROPFIND", CALENDAR, &[("depth", "0")], "");
        assert_eq!(site.server.serve(asked).await.status, status);
    }
    let existing = site.ask(BEN.0, "PROPFIND", CALENDAR, &[("depth", "0")], "").await;
    let missing = site.ask(BEN.0, "PROPFIND", &CALENDAR.replace("ann", "zoe"), &[("depth", "0")], "").await;
    assert_eq!((existing.0, &existing), (403, &missing));
    assert_eq!(site.ask(BEN.0, "PROPFIND", "/dav/principals/ann@example.org/", &[("depth", "0")], "").await.0, 207);
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn large_events_return_unchanged_and_count_towards_the_quota() {
    let site = Site::start().await;
    let size = large_event("a").len() as u64;
    let value = Some(SettingValue(Quota { bytes: Some(size * 7 / 2), messages: None }.to_string()));
    site.world.change_directory(DirectoryCommand::SetSetting { name: Scope::Default.setting(), value }).await;
    for (uid, status) in [("a", 201), ("b", 201), ("c", 201), ("d", 507)] {
        assert_eq!(site.put(uid, &large_event(uid)).await.0, status);
    }
    assert!(site.get("a").await == (200, large_event("a")));
    let rows = site.world.cluster.read_stale(site.ann().shard).unwrap();
    assert_eq!(mail_core::quota::usage_of(&rows, site.ann().id).unwrap().bytes, 3 * size);
    drop(rows);

    let query = "<calendar-query xmlns='urn:ietf:params:xml:ns:caldav'><prop xmlns='DAV:'>\
        <calendar-data xmlns='urn:ietf:params:xml:ns:caldav'/></prop><filter><comp-filter name='VCALENDAR'/></filter>\
        </calendar-query>";
    let (status, all) = site.ask(ANN.0, "REPORT", CALENDAR, &[("depth", "1")], query).await;
    assert_eq!((status, all.matches("END:VCALENDAR").count()), (207, 3));

    let (path, length) = (format!("{CALENDAR}e"), [("content-length", "999999999")]);
    let never =
        DavRequest { body: stream::pending().boxed(), ..request(Some((ANN.0, PASSWORD)), "PUT", &path, &length, "") };
    let (status, body) = text(site.server.serve(never).await).await;
    assert!(status == 413 && body.contains("max-resource-size"), "{body}");
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn of_concurrent_changes_each_gets_its_answer_and_one_condition_holds_once() {
    let site = Site::start().await;
    let (path, bodies) =
        (format!("{CALENDAR}a"), Vec::from_iter((0..40).map(|n| event("a", &format!("SUMMARY:{n}\r\n")))));
    let once = [("content-type", "text/calendar"), ("if-none-match", "*")];
    let created = join_all(bodies.iter().map(|body| site.ask(ANN.0, "PUT", &path, &once, body))).await;
    let count = |status| created.iter().filter(|answer| answer.0 == status).count();
    assert_eq!((count(201), count(412)), (1, 39));
    let replaced = join_all(bodies.iter().map(|body| site.put("a", body))).await;
    assert!(replaced.iter().all(|answer| answer.0 == 204), "{replaced:?}");
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invitations_are_queued_with_their_event_or_neither_is_stored() {
    let site = Site::start().await;
    assert_eq!(site.put("a", &meeting("a", &[BEN.0, "nobody@example.org", "zoe@a.example"])).await.0, 201);
    assert_eq!(Vec::from_iter(site.world.recipients().into_keys()), [BEN.0, "zoe@a.example"]);

    let queued = site.world.queued();
    let (status, reason) = site.put("b", &meeting("b", &["x@a.example", "y@a.example"])).await;
    assert!(status == 429 && reason.contains("3 recipients"), "{status} {reason}");
    assert_eq!((site.get("b").await.0, site.world.queued()), (404, queued));
    assert_eq!(site.put("c", &meeting("c", &["x@a.example"])).await.0, 201, "nothing was counted twice");
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shared_calendar_is_in_the_guests_home_until_its_right_is_revoked() {
    let site = Site::start().await;
    site.put("a", &event("a", "")).await;
    let segment = Segment::Shared { owner: site.ann().id, id: "calendar".into() };
    let path = Path::Resource(Service::Calendars, User::Address(BEN.0.into()), segment.clone(), "a".into()).href();
    for identifier in [BEN.0, "anyone"] {
        for rights in [Some(Rights::Read), None] {
            site.grant(identifier, rights).await;
            let (_, home) = site.ask(BEN.0, "PROPFIND", "/dav/calendars/ben@example.org/", &[("depth", "1")], "").await;
            let is_readable = site.ask(BEN.0, "GET", &path, &[], "").await.0 == 200;
            let is_listed = home.contains(&segment.encoded());
            assert_eq!((is_listed, is_readable), (rights.is_some(), rights.is_some()), "{identifier}");
        }
    }
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invitation_that_a_client_deletes_and_stores_in_a_shared_calendar_returns() {
    let site = Site::start().await;
    site.grant(BEN.0, Some(Rights::Write)).await;
    let segment = Segment::Shared { owner: site.ann().id, id: "calendar".into() };
    let shared = Path::Resource(Service::Calendars, User::Address(BEN.0.into()), segment, "a".into()).href();
    let own = CALENDAR.replace("ann", "ben");
    let parties = format!("ORGANIZER:mailto:zoe@a.example\r\nATTENDEE;PARTSTAT=ACCEPTED:mailto:{}\r\n", BEN.0);
    let (path, invitation) = (format!("{own}a"), event("a", &parties));

    assert_eq!(site.ask(BEN.0, "PUT", &path, &[], &invitation).await.0, 201);
    assert_eq!(site.ask(BEN.0, "DELETE", &path, &[], "").await.0, 204);
    assert_eq!(site.ask(BEN.0, "PUT", &shared, &[], &invitation).await.0, 403);
    assert!(site.ask(BEN.0, "GET", &own, &[], "").await.1.contains("PARTSTAT=ACCEPTED"));
    assert_eq!(site.get("a").await.0, 404);
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_needs_no_login_and_reveals_no_account() {
    let site = Site::start().await;
    site.put("a", &event("a", "SUMMARY:Open day\r\n")).await;
    let publish = |store: &dyn Store| sharing::publish(store, &collection::own(store, Service::Calendars)?[0]);
    let secret = dav::transact(&site.mailboxes, &site.ann(), publish).await.unwrap();
    let mut answers = Vec::new();
    for (owner, secret) in
        [(site.ann().id, secret.as_str()), (site.ann().id, "00"), (model::AccountId(999), secret.as_str())]
    {
        let path = Path::Published(owner, secret.to_owned()).href();
        answers.push(text(site.server.serve(request(None, "GET", &path, &[], "")).await).await);
    }
    assert!(answers[0].0 == 200 && answers[0].1.contains("Open day"), "{answers:?}");
    assert_eq!((answers[1].0, &answers[1]), (404, &answers[2]));
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_card_that_webmail_has_stored_is_served_at_once() {
    let site = Site::start().await;
    let card =
        r#"{"@type":"Card","version":"1.0","uid":"u1","addressBookIds":{"contacts":true},"name":{"full":"Zoe"}}"#;
    let change = ObjectChange { id: b"c1".to_vec(), action: ObjectAction::Create(card.into()) };
    assert!(site.mailboxes.change_objects(&site.ann(), Kind::CONTACT_CARD, vec![change]).await.unwrap());
    let book = "/dav/addressbooks/ann@example.org/contacts/";
    let (status, listing) = site.ask(ANN.0, "PROPFIND", book, &[("depth", "1")], "").await;
    assert!(status == 207 && listing.contains(".vcf"), "{listing}");

    let change = ObjectChange { id: b"c2".to_vec(), action: ObjectAction::Create(card.replace("u1", "u2").into()) };
    assert!(site.mailboxes.change_objects(&site.ann(), Kind::CONTACT_CARD, vec![change]).await.unwrap());
    let outdated = [("if-match", "\"outdated\"")];
    assert_eq!(site.ask(ANN.0, "DELETE", &format!("{book}c2.vcf"), &outdated, "").await.0, 412);
    site.world.stop().await;
}
