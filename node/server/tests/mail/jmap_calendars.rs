//! JMAP's calendars on a real store: ids, series, guests, limits, and answers to invitations.

use crate::filters::{filter, go_on};
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, Plan, World};
use cluster::SystemClock;
use mail_core::accounts::{Account, Proposer};
use mail_core::body::Pieces;
use mail_flow::outbox::Outbox;
use mail_logins::sending_rate::SendingRate;
use mail_mailbox::Mailboxes;
use mail_mailbox::write_queue::Unsupervised;
use model::directory::DirectoryCommand;
use model::directory::quota::{Quota, Scope};
use model::directory::row::SettingValue;
use node_server::milter::Submissions;
use protocols_jmap::{Request, ids};
use serde_json::{Value, json};
use std::sync::Arc;

struct Site {
    world: World,
    sink: Sink,
    mailboxes: Mailboxes,
    outbox: Outbox,
    ann: Account,
    ben: Account,
}

fn event(title: &str) -> Value {
    json!({
        "calendarIds": { "calendar": true }, "uid": title, "title": title,
        "start": "2090-01-04T10:00:00", "duration": "PT1H", "timeZone": "Europe/Berlin",
    })
}

fn id_of(value: &Value) -> &str {
    value["id"].as_str().unwrap_or_else(|| panic!("no id in {value}"))
}

fn column<'a>(events: &'a [Value], name: &str) -> Vec<&'a str> {
    events.iter().map(|event| event[name].as_str().unwrap_or_default()).collect()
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
        let [ann, ben] = [(0, ANN.0), (1, BEN.0)].map(|(at, address): (usize, &str)| {
            let (id, shard) = world.accounts[at];
            Account { id, shard, address: address.to_owned() }
        });
        Site { world, sink, mailboxes, outbox, ann, ben }
    }

    /// The response to a call of `user` in Ann's account.
    async fn call(&self, user: &Account, method: &str, mut arguments: Value) -> Value {
        arguments["accountId"] = json!(ids::account(self.ann.id));
        let using = ["core", "mail", "blob", "calendars"].map(|name| format!("urn:ietf:params:jmap:{name}"));
        let using = [using.as_slice(), &["https://www.fastmail.com/dev/maskedemail".to_owned()]].concat();
        let request = json!({ "using": using, "methodCalls": [[method, arguments, "0"]] });
        let request = Request::parse(request.to_string().as_bytes()).unwrap();
        let exchange =
            Box::pin(mail_access::jmap::exchange(&self.mailboxes, user, None, &self.outbox, request)).await.unwrap();
        exchange.response("0")["methodResponses"][0][1].clone()
    }

    async fn set(&self, user: &Account, mut arguments: Value) -> Value {
        arguments["sendSchedulingMessages"] = json!(true);
        self.call(user, "CalendarEvent/set", arguments).await
    }

    async fn create(&self, event: Value) -> String {
        let response = self.set(&self.ann, json!({ "create": { "new": event } })).await;
        assert!(response["notCreated"].is_null(), "{response}");
        id_of(&response["created"]["new"]).to_owned()
    }

    /// The occurrences in January 2090.
    async fn month(&self, user: &Account, text: Option<&str>) -> Vec<Value> {
        let filter = json!({ "after": "2090-01-01T00:00:00", "before": "2090-02-01T00:00:00", "text": text });
        let found =
            self.call(user, "CalendarEvent/query", json!({ "filter": filter, "expandRecurrences": true })).await;
        assert!(found["ids"].is_array(), "{found}");
        self.call(user, "CalendarEvent/get", json!({ "ids": found["ids"] })).await["list"].as_array().unwrap().clone()
    }

    async fn share(&self, level: Option<&str>) {
        let update = json!({ "update": { "calendar": { "shareWith/ben@example.org": level } } });
        let response = self.call(&self.ann, "Calendar/set", update).await;
        assert!(response["updated"].is_object(), "{response}");
    }

    /// Files an invitation in Ann's mail, and returns the arguments of CalendarEvent/answer for it.
    async fn invitation(
        &self,
        organizer: &str,
        (recipient, attendee): (&str, &str),
        (title, day): (&str, u8),
        status: &str,
    ) -> Value {
        let message = format!(
            "Return-Path: <{organizer}>\r\nDelivered-To: {recipient}\r\n\
             Authentication-Results: one; dkim=pass header.d=book.example\r\nReceived: by one\r\n\
             From: desk@book.example\r\nSubject: {title}\r\nContent-Type: text/calendar; method=REQUEST\r\n\r\n\
             BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Test//EN\r\nMETHOD:REQUEST\r\nBEGIN:VEVENT\r\nUID:lunch\r\n\
             DTSTAMP:2026120{day}T000000Z\r\nDTSTART:2090010{day}T100000Z\r\nDURATION:PT1H\r\nSUMMARY:{title}\r\n\
             ORGANIZER:mailto:{organizer}\r\nATTENDEE:mailto:{attendee}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
        );
        let upload = json!({ "create": { "blob": { "data": [{ "data:asText": message }] } } });
        let uploaded = self.call(&self.ann, "Blob/upload", upload).await;
        let folders = self.call(&self.ann, "Mailbox/get", json!({})).await;
        let (blob, folder) = (id_of(&uploaded["created"]["blob"]), id_of(&folders["list"][0]));
        let import = json!({ "emails": { "new": { "blobId": blob, "mailboxIds": { folder: true } } } });
        let imported = self.call(&self.ann, "Email/import", import).await;
        json!({ "emailId": id_of(&imported["created"]["new"]), "participationStatus": status })
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_series_is_created_once_split_in_one_step_and_moved() {
    let site = Site::start().await;
    let (ann, mut series) = (&site.ann, event("Run"));
    series["recurrenceRules"] = json!([{ "frequency": "weekly", "count": 4 }]);
    let id = site.create(series.clone()).await;
    let again = site.set(ann, json!({ "create": { "new": series } })).await;
    assert_eq!(again["notCreated"]["new"]["existingId"], json!(id));

    let before = site.month(ann, None).await;
    assert_eq!(column(&before, "baseEventId"), [id.as_str(); 4]);
    let (third, version) = (id_of(&before[2]), &before[2]["version"]);
    let split =
        json!({ "update": { third: { "title": "Swim" } }, "range": "following", "ifVersion": { third: version } });
    let new = site.set(ann, split.clone()).await["updated"][third]["baseEventId"].clone();
    assert_eq!(site.set(ann, split).await["notUpdated"][third]["type"], "versionMismatch");
    let after = site.month(ann, None).await;
    assert_eq!((column(&after, "title"), &after[3]["baseEventId"]), (vec!["Run", "Run", "Swim", "Swim"], &new));

    let made = site.call(ann, "Calendar/set", json!({ "create": { "new": { "name": "Sport" } } })).await;
    let sport = id_of(&made["created"]["new"]);
    site.set(ann, json!({ "update": { id.as_str(): { "title": "Walk", "calendarIds": { sport: true } } } })).await;
    let moved = site.month(ann, Some("walk")).await;
    assert_eq!((moved.len(), &moved[0]["calendarIds"]), (2, &json!({ sport: true })));
    let kept = site.call(ann, "Calendar/set", json!({ "destroy": [sport] })).await;
    assert_eq!(kept["notDestroyed"][sport]["type"], "calendarHasEvent");
    site.call(ann, "Calendar/set", json!({ "destroy": [sport], "onDestroyRemoveEvents": true })).await;
    assert_eq!(column(&site.month(ann, None).await, "title"), ["Swim", "Swim"]);
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_has_the_rights_and_the_view_of_caldav_and_no_mail() {
    let site = Site::start().await;
    let (ann, ben, mut private) = (&site.ann, &site.ben, event("Dentist"));
    private["privacy"] = json!("private");
    let (private, open) = (site.create(private).await, site.create(event("Open day")).await);
    let folders = site.call(ann, "Mailbox/get", json!({})).await;
    let folder = id_of(&folders["list"][0]);
    let grant = |rights: Value| json!({ "update": { folder: { "shareWith": rights } } });
    site.call(ann, "Mailbox/set", grant(json!({ BEN.0: { "mayReadItems": true } }))).await;
    assert!(site.call(ben, "Mailbox/get", json!({})).await["list"].is_array());
    assert_eq!(site.call(ben, "Calendar/get", json!({})).await["type"], "accountNotFound");
    site.call(ann, "Mailbox/set", grant(json!({}))).await;

    site.share(Some("read")).await;
    for (method, arguments) in [("Email/query", json!({})), ("Blob/get", json!({ "ids": [] }))] {
        assert_eq!(site.call(ben, method, arguments).await["type"], "accountNotFound");
    }
    let seen = site.month(ben, None).await;
    assert!(column(&seen, "title").contains(&"Busy") && seen.iter().all(|event| event["mayEdit"] == false));
    assert_eq!((site.month(ben, Some("dentist")).await.len(), site.month(ann, Some("dentist")).await.len()), (0, 1));
    let retitle = |id: &str| json!({ "update": { id: { "title": "Mine" } } });
    assert_eq!(site.set(ben, retitle(&open)).await["notUpdated"][&open]["type"], "forbidden");

    let alerts = json!({ "a": { "trigger": { "@type": "OffsetTrigger", "offset": "-PT5M" } } });
    site.set(ben, json!({ "update": { open.as_str(): { "alerts": alerts } } })).await;
    site.call(ben, "Calendar/set", json!({ "update": { "calendar": { "name": "Ann", "isVisible": false } } })).await;
    for (user, is_guest) in [(ann, false), (ben, true)] {
        assert_eq!(site.month(user, Some("open")).await[0]["alerts"].is_object(), is_guest);
        let calendar = site.call(user, "Calendar/get", json!({})).await["list"][0].clone();
        assert_eq!((calendar["name"] == "Ann", calendar["isVisible"] == false), (is_guest, is_guest));
    }

    site.share(Some("write")).await;
    assert!(site.set(ben, retitle(&open)).await["updated"].is_object());
    assert_eq!(site.set(ben, json!({ "destroy": [private] })).await["notDestroyed"][&private]["type"], "forbidden");
    let publish = json!({ "update": { "calendar": { "isPublic": true } } });
    assert_eq!(site.call(ben, "Calendar/set", publish).await["notUpdated"]["calendar"]["type"], "forbidden");
    site.share(None).await;
    assert_eq!(site.call(ben, "CalendarEvent/get", json!({ "ids": [open] })).await["type"], "accountNotFound");
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invitations_are_sent_on_request_and_within_the_hourly_limit() {
    let site = Site::start().await;
    let meeting = |title: &str, names: [&str; 2]| {
        let attendee = |name: &str| json!({ "email": format!("{name}@a.example"), "roles": { "attendee": true } });
        let mut meeting = event(title);
        meeting["participants"] = json!({ "1": attendee(names[0]), "2": attendee(names[1]) });
        json!({ "create": { "new": meeting } })
    };
    let silent = site.call(&site.ann, "CalendarEvent/set", meeting("Quiet", ["v", "w"])).await;
    assert!(silent["created"].is_object() && site.world.queued() == 0, "{silent}");
    site.set(&site.ann, meeting("Lunch", ["x", "y"])).await;
    assert_eq!(Vec::from_iter(site.world.recipients().into_keys()), ["x@a.example", "y@a.example"]);
    assert_eq!(site.set(&site.ann, meeting("Tea", ["y", "z"])).await["notCreated"]["new"]["type"], "rateLimit");
    assert!(site.month(&site.ann, Some("tea")).await.is_empty());
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_is_sent_once_from_the_invited_address_and_a_forgery_changes_nothing() {
    let site = Site::start().await;
    let catch_all = DirectoryCommand::SetCatchAll { domain: "example.org".into(), target: Some(ANN.0.into()) };
    site.world.change_directory(catch_all).await;
    let (ann, zoe, shop) = (&site.ann, "zoe@a.example", "shop@example.org");
    let accept = site.invitation(zoe, (shop, shop), ("Lunch", 4), "accepted").await;
    for _ in 0..2 {
        let answered = site.call(ann, "CalendarEvent/answer", accept.clone()).await;
        assert_eq!((&answered["email"], site.world.queued()), (&json!(shop), 1), "{answered}");
    }
    let before = site.month(ann, None).await;
    for (organizer, day) in [(zoe, 3), ("eve@a.example", 5)] {
        let mut forged = site.invitation(organizer, (shop, shop), ("Lunch", day), "declined").await;
        forged["replace"] = json!(true);
        assert_eq!(site.call(ann, "CalendarEvent/answer", forged).await["type"], "invitationMismatch");
    }
    assert_eq!((&site.month(ann, None).await, site.world.queued()), (&before, 1));

    // The principal lacks that address, and deleting the event still declines from it.
    site.set(ann, json!({ "destroy": [id_of(&before[0])] })).await;
    assert_eq!((Vec::from_iter(site.world.recipients().into_keys()), site.world.queued()), (vec![zoe.to_owned()], 2));
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_title_does_not_matter_and_a_new_time_is_taken_only_on_request() {
    let site = Site::start().await;
    let (ann, zoe, to) = (&site.ann, "zoe@a.example", (ANN.0, ANN.0));
    for title in ["Lunch", "Brunch"] {
        let accept = site.invitation(zoe, to, (title, 4), "accepted").await;
        assert_eq!(site.call(ann, "CalendarEvent/answer", accept).await["email"], ANN.0);
    }
    let mut moved = site.invitation(zoe, to, ("Lunch", 5), "accepted").await;
    assert_eq!(site.call(ann, "CalendarEvent/answer", moved.clone()).await["type"], "invitationChanged");
    assert_eq!(column(&site.month(ann, None).await, "utcStart"), ["2090-01-04T10:00:00Z"]);
    moved["replace"] = json!(true);
    for _ in 0..2 {
        let answered = site.call(ann, "CalendarEvent/answer", moved.clone()).await;
        assert_eq!((&answered["email"], site.world.queued()), (&json!(ANN.0), 2), "{answered}");
    }
    assert_eq!(column(&site.month(ann, None).await, "utcStart"), ["2090-01-05T10:00:00Z"]);
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_makes_the_sender_trusted_and_an_update_is_applied_without_mail() {
    let site = Site::start().await;
    let (ann, zoe, to) = (&site.ann, "zoe@a.example", (ANN.0, ANN.0));
    site.call(ann, "CalendarEvent/answer", site.invitation(zoe, to, ("Lunch", 4), "accepted").await).await;

    let moved = json!({ "emailId": site.invitation(zoe, to, ("Lunch", 5), "").await["emailId"] });
    let id = site.month(ann, None).await[0]["id"].clone();
    let expected = json!({ "standing": "differs", "step": "update", "eventId": id, "isSenderTrusted": true });
    assert_eq!(site.call(ann, "CalendarEvent/inspect", moved.clone()).await, expected);
    assert_eq!(site.call(ann, "CalendarEvent/apply", moved).await, json!({}));
    assert_eq!(column(&site.month(ann, None).await, "utcStart"), ["2090-01-05T10:00:00Z"]);
    assert_eq!(site.world.queued(), 1);
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_query_names_the_series_that_it_has_not_expanded() {
    let site = Site::start().await;
    let mut dense = event("Tick");
    dense["recurrenceRules"] = json!([{ "frequency": "minutely", "count": 2001 }]);
    let id = site.create(dense).await;
    site.create(event("Lunch")).await;
    let filter = json!({ "after": "2090-01-01T00:00:00", "before": "2090-02-01T00:00:00" });
    let query = json!({ "filter": filter, "expandRecurrences": true });
    assert_eq!(site.call(&site.ann, "CalendarEvent/query", query).await["notExpanded"], json!([id]));
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invitation_through_a_mask_is_answered_only_from_it() {
    let mut site = Site::start().await;
    let made = site.call(&site.ann, "MaskedEmail/set", json!({ "create": { "new": {} } })).await;
    let mask = made["created"]["new"]["email"].as_str().unwrap_or_else(|| panic!("{made}"));
    let mut accept = site.invitation("zoe@a.example", (mask, ANN.0), ("Lunch", 4), "accepted").await;
    accept["email"] = json!(ANN.0);
    let answered = site.call(&site.ann, "CalendarEvent/answer", accept).await;
    assert_eq!((&answered["email"], site.world.queued()), (&json!(mask), 1), "{answered}");
    let events = site.month(&site.ann, None).await;
    let people = events[0]["participants"].as_object().unwrap();
    assert!(people.values().any(|it| it["email"] == ANN.0), "{people:?}");
    let own = Vec::from_iter(people.values().filter(|it| it["isSelf"] == true).cloned());
    assert_eq!(column(&own, "email"), [mask]);

    site.world.start_queue().await;
    site.world.drained().await;
    let reply = site.sink.taken.lock()[0].data.replace("=\r\n", "").replace("\r\n ", "");
    assert!(reply.contains("METHOD:REPLY") && reply.contains(&format!("mailto:{mask}")), "{reply}");
    assert!(!reply.contains(ANN.0), "{reply}");
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_of_an_invitation_to_somebody_elses_mask_is_not_answered() {
    let site = Site::start().await;
    let site = Site { ann: site.ben, ben: site.ann, ..site };
    let made = site.call(&site.ann, "MaskedEmail/set", json!({ "create": { "new": {} } })).await;
    let mask = made["created"]["new"]["email"].as_str().unwrap_or_else(|| panic!("{made}"));
    // The mask is Ben's, and the copy is Ann's.
    let site = Site { ann: site.ben, ben: site.ann, ..site };
    let accept = site.invitation("zoe@a.example", (mask, ANN.0), ("Lunch", 4), "accepted").await;
    let answered = site.call(&site.ann, "CalendarEvent/answer", accept).await;
    assert_eq!((&answered["type"], site.world.queued()), (&json!("forbidden"), 0), "{answered}");
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_account_can_delete_an_occurrence_and_end_a_series() {
    let site = Site::start().await;
    let (ann, mut series) = (&site.ann, event("Run"));
    series["recurrenceRules"] = json!([{ "frequency": "weekly" }]);
    site.create(series).await;
    let value = Some(SettingValue(Quota { bytes: Some(10), messages: None }.to_string()));
    site.world.change_directory(DirectoryCommand::SetSetting { name: Scope::Default.setting(), value }).await;
    let all = site.month(ann, None).await;
    let [first, second, fourth] = [0, 1, 3].map(|at: usize| id_of(&all[at]));
    let grown = site.set(ann, json!({ "update": { first: { "title": "Swim" } } })).await;
    assert_eq!(grown["notUpdated"][first]["type"], "overQuota");
    site.set(ann, json!({ "destroy": [second] })).await;
    site.set(ann, json!({ "destroy": [fourth], "range": "following" })).await;
    assert_eq!(site.month(ann, None).await.len(), 2);
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invitations_pass_the_content_filters() {
    let (address, _) = filter(|letter, text| match letter {
        b'R' if text.contains("barred") => Some(vec![b"r".to_vec()]),
        b'R' if text.contains("later") => Some(vec![b"t".to_vec()]),
        b'E' => Some(vec![b"hX-Seen\0yes\0".to_vec(), b"c".to_vec()]),
        _ => go_on(),
    })
    .await;
    let mut site = Site::start().await;
    site.outbox.filters = Some(Arc::new(Submissions {
        addresses: vec![Arc::new(address.to_string().parse().unwrap())].into(),
        hostname: "node.example.org".into(),
        streaks: Default::default(),
        metrics: Arc::default(),
    }));
    let meeting = |name: &str| {
        let mut meeting = event(name);
        meeting["participants"] =
            json!({ "1": { "email": format!("{name}@a.example"), "roles": { "attendee": true } } });
        json!({ "create": { "new": meeting } })
    };

    assert!(site.set(&site.ann, meeting("barred")).await["created"].is_object());
    assert_eq!(site.set(&site.ann, meeting("later")).await["notCreated"]["new"]["type"], "serverUnavailable");
    site.set(&site.ann, meeting("zoe")).await;
    assert_eq!(Vec::from_iter(site.world.recipients().into_keys()), ["zoe@a.example"]);

    site.world.start_queue().await;
    site.world.drained().await;
    let sent = site.sink.taken.lock().pop().unwrap().data;
    assert!(sent.contains("X-Seen: yes\r\nReceived: by") && sent.contains("text/calendar"), "{sent}");
}
