//! The queue, also through a node that has only some of the shards.

use super::{ANN, PUBLIC, Site, column, send};
use serde_json::{Value, json};
use tests::cluster::PASSWORD;

#[test]
#[ignore = "long: .ci/full processes"]
fn quarantine_is_searched_across_nodes_and_only_administrators_see_headers() {
    let mut site = Site::start(4);
    site.run("settings set junk-score 1");
    site.run("settings set quarantine-score 2");
    let ids = |query: &str| site.list(3, &format!("queue?{query}"), "id");
    assert!(ids("").is_empty());
    let mut smtp = site.smtp(0, PUBLIC);
    for number in 0..40 {
        send(&mut smtp, &format!("joe{number}@sender.test"), ANN, if number == 0 { 20_000 } else { 1 });
    }
    let all = ids("state=quarantined&limit=7");
    assert!(all.len() == 40 && all.is_sorted_by(|one, next| one < next), "{all:?}");
    (0..3).for_each(|node| assert_eq!(site.list(node, "queue?limit=9", "id"), all));
    assert_eq!(ids("q=JOE3&limit=4").len(), 11);
    assert_eq!(ids(&format!("q={}", &all[5][..24])), all[5..6]);

    site.run(&format!("queue redirect {} {ANN} other@remote.test", all[2]));
    assert_eq!(ids("q=other@"), all[2..3]);
    site.run(&format!("queue remove {} --yes", all[3]));
    assert_eq!(site.get(3, "queue")["counts"], json!({ "waiting": 0, "scheduled": 0, "held": 0, "quarantined": 39 }));
    assert_eq!(site.get(3, &format!("queue/{}", all[3]))["status"], 404);
    site.run(&format!("queue release {}", all[4]));
    let overview = site.wait_for(3, "overview", "it is delivered", |reply| reply["queued"] == 38);
    assert!(column(&overview, "attention", "kind").contains(&"quarantine".to_owned()), "{overview}");

    for sender in ["joe0@sender.test", "joe1@sender.test"] {
        let shown = site.get(3, &format!("queue/{}", ids(&format!("q={sender}"))[0]));
        assert_eq!([&shown["subject"], &shown["from"]], ["Grüße", &format!("Joe <{sender}>")]);
        assert!(shown["reason"].as_str().unwrap().contains("no-reverse-name"), "{shown}");
    }
    for role in ["help-desk", "read-only"] {
        site.take_role(role);
        let shown = site.get(3, &format!("queue/{}", all[0]));
        assert!(shown["state"] == "quarantined" && shown["subject"].is_null() && shown["from"].is_null(), "{shown}");
    }
    site.cluster.finish();
}

#[test]
#[ignore = "needs curl"]
fn scheduled_mail_is_told_from_a_hold() {
    let site = Site::start(1);
    send(&mut site.smtp(0, PUBLIC), ANN, ANN, 1);
    assert_eq!(site.get(0, "queue")["items"], json!([]));
    let user = format!("{ANN}:{PASSWORD}");
    let session = site.curl(0, "/jmap/session", &["-u", &user]);
    let call = |method: &str, mut arguments: Value| {
        let using = ["core", "mail", "submission"].map(|name| format!("urn:ietf:params:jmap:{name}"));
        arguments["accountId"] = session["primaryAccounts"][&using[1]].clone();
        let request = json!({ "using": using, "methodCalls": [[method, arguments, "0"]] }).to_string();
        site.curl(0, "/jmap/api", &["-u", &user, "--json", &request])["methodResponses"][0][1].take()
    };
    let submission = json!({
        "emailId": call("Email/query", json!({}))["ids"][0],
        "identityId": call("Identity/get", json!({}))["list"][0]["id"],
        "envelope": {
            "mailFrom": { "email": ANN, "parameters": { "HOLDFOR": "86400" } },
            "rcptTo": [{ "email": "far@remote.test" }],
        },
    });
    let created = call("EmailSubmission/set", json!({ "create": { "one": submission, "two": submission } }));
    let ids = |state: &str| site.list(0, &format!("queue?state={state}"), "id");
    let both = ids("scheduled");
    assert_eq!(both.len(), 2, "{created}");
    site.run(&format!("queue hold {}", both[0]));
    assert_eq!(["held", "scheduled", "quarantined", "waiting"].map(ids), [&both[..1], &both[1..], &[], &[]]);
    site.cluster.finish();
}
