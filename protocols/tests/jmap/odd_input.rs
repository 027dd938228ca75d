//! Input that no client should send: the errors are those of RFC 8620, and nothing panics or takes long.

use super::account::Account;
use super::odd_calls::carry_out;
use model::Flags;
use proptest::prelude::*;
use protocols_jmap::{Request, RequestError};
use serde_json::{Value, json};

fn account() -> Account {
    let mut account = Account::new();
    account.append("INBOX", Flags::NONE, 5, "From: a@x\r\nSubject: one\r\n\r\nwords\r\n");
    account
}

/// The type of each response's error, or `fine`.
fn kinds(account: &mut Account, calls: Value) -> Vec<String> {
    let responses = account.request(calls);
    responses.iter().map(|response| response[1]["type"].as_str().unwrap_or("fine").to_owned()).collect()
}

fn error_of(account: &mut Account, method: &str, arguments: &Value) -> String {
    account.call(method, arguments.clone()).err().unwrap_or_else(|| "fine".into())
}

#[test]
fn arguments_of_a_wrong_type_are_invalid() {
    let mut account = account();
    let odd = [json!(7), json!(-1.5), json!("x"), json!([[]]), json!({ "a": 1 }), json!(true)];
    for (method, argument, allowed) in [
        ("Mailbox/get", "ids", ""),
        ("Mailbox/get", "properties", ""),
        ("Mailbox/changes", "sinceState", "x"),
        ("Mailbox/set", "create", ""),
        ("Mailbox/set", "update", ""),
        ("Mailbox/set", "destroy", ""),
        ("Mailbox/set", "onDestroyRemoveEmails", "true"),
        ("Mailbox/query", "filter", ""),
        ("Mailbox/query", "sort", ""),
        ("Thread/get", "ids", ""),
        ("Email/get", "ids", ""),
        ("Email/set", "create", ""),
        ("Email/set", "destroy", ""),
        ("Email/set", "ifInState", "x"),
        ("Email/query", "filter", ""),
        ("Email/query", "sort", ""),
        ("Email/query", "position", "7"),
        ("Email/query", "limit", "7"),
        ("Email/query", "anchor", "x"),
        ("Email/query", "calculateTotal", "true"),
        ("Email/import", "emails", ""),
        ("Email/parse", "blobIds", ""),
        ("SearchSnippet/get", "emailIds", ""),
        ("Identity/set", "create", ""),
        ("EmailSubmission/set", "create", ""),
        ("EmailSubmission/set", "onSuccessDestroyEmail", ""),
        ("EmailSubmission/query", "filter", ""),
        ("VacationResponse/set", "update", ""),
        ("VacationResponse/get", "ids", ""),
        ("Quota/get", "ids", ""),
        ("Quota/query", "filter", ""),
    ] {
        for value in &odd {
            let is_right = value.as_str().map_or_else(|| value.to_string(), str::to_owned) == allowed;
            // An object without members that are known is a wrong filter or an object that cannot be made.
            if is_right || value.is_object() {
                continue;
            }
            let mut arguments = json!({ argument: value });
            if method == "SearchSnippet/get" || argument == "filter" {
                arguments["emailIds"] = if method == "SearchSnippet/get" { value.clone() } else { Value::Null };
                arguments.as_object_mut().unwrap().retain(|_, value| !value.is_null());
            }
            assert_eq!(error_of(&mut account, method, &arguments), "invalidArguments", "{method} {arguments}");
        }
    }
}

#[test]
fn members_of_filters_and_orders_are_checked() {
    let mut account = account();
    for (method, arguments, expected) in [
        ("Email/query", json!({ "filter": { "nothing": 1 } }), "unsupportedFilter"),
        ("Email/query", json!({ "filter": { "minSize": "7" } }), "invalidArguments"),
        ("Email/query", json!({ "filter": { "inMailbox": "nowhere" } }), "invalidArguments"),
        ("Email/query", json!({ "filter": { "before": "soon" } }), "invalidArguments"),
        ("Email/query", json!({ "filter": { "header": [] } }), "invalidArguments"),
        ("Email/query", json!({ "filter": { "operator": "XOR", "conditions": [] } }), "invalidArguments"),
        ("Email/query", json!({ "filter": { "operator": "AND" } }), "invalidArguments"),
        ("Email/query", json!({ "filter": { "operator": "AND", "conditions": [null] } }), "invalidArguments"),
        ("Mailbox/query", json!({ "filter": { "name": 7 } }), "invalidArguments"),
        ("Mailbox/query", json!({ "filter": { "nothing": 7 } }), "unsupportedFilter"),
        ("SearchSnippet/get", json!({ "filter": { "nothing": 7 }, "emailIds": [] }), "unsupportedFilter"),
        ("SearchSnippet/get", json!({ "filter": { "text": 7 }, "emailIds": [] }), "invalidArguments"),
        ("Email/query", json!({ "sort": [{ "property": "nothing" }] }), "unsupportedSort"),
        ("Email/query", json!({ "sort": [{ "property": "subject", "collation": "x" }] }), "unsupportedSort"),
        ("Email/query", json!({ "sort": [{ "property": "hasKeyword" }] }), "invalidArguments"),
        ("Email/query", json!({ "sort": [{}] }), "invalidArguments"),
        ("Email/query", json!({ "sort": vec![json!({ "property": "size" }); 1_000] }), "unsupportedSort"),
        ("Mailbox/query", json!({ "sort": [{ "property": "nothing" }] }), "unsupportedSort"),
        ("EmailSubmission/query", json!({ "sort": [{ "property": "nothing" }] }), "unsupportedSort"),
    ] {
        assert_eq!(error_of(&mut account, method, &arguments), expected, "{method} {arguments}");
    }
}

#[test]
fn every_order_of_emails_is_answered_with_all_others() {
    let mut account = account();
    account.append("INBOX", Flags::SEEN, 5, "\r\n");
    let names = ["receivedAt", "size", "from", "to", "subject", "sentAt", "hasKeyword", "someInThreadHaveKeyword"];
    let all = names.map(|name| json!({ "property": name, "keyword": "$seen", "isAscending": false }));
    assert_eq!(account.query(json!({ "sort": all, "collapseThreads": true })).len(), 2);
}

#[test]
fn a_patch_does_not_say_the_same_thing_twice() {
    let mut account = account();
    let (id, inbox) = (account.query(json!({})).remove(0), account.mailbox("Inbox")["id"].clone());
    let member = format!("mailboxIds/{}", inbox.as_str().unwrap());
    for patch in [
        json!({ "keywords": { "$seen": true }, "keywords/$seen": null }),
        json!({ "keywords/a": true, "keywords": {} }),
        json!({ "mailboxIds": { inbox.as_str().unwrap(): true }, member.as_str(): true }),
    ] {
        let set = account.call("Email/set", json!({ "update": { &id: patch } })).unwrap();
        assert_eq!(set["notUpdated"][&id]["type"], "invalidPatch", "{set}");
    }
}

#[test]
fn large_requests_are_refused_as_a_whole() {
    let limit = |text: &str| match Request::parse(text.as_bytes()) {
        Err(RequestError::Limit(name)) => name,
        other => panic!("{other:?}"),
    };
    let calls = vec![r#"["Core/echo",{},"0"]"#; 1_000].join(",");
    assert_eq!(limit(&format!(r#"{{"using":[],"methodCalls":[{calls}]}}"#)), "maxCallsInRequest");
    assert_eq!(limit(&" ".repeat(10_000_001)), "maxSizeRequest");
    let largest = r#"{"using":[],"methodCalls":[]}"#.to_owned();
    assert!(Request::parse((" ".repeat(10_000_000 - largest.len()) + &largest).as_bytes()).is_ok());
    // Far more values, members and ids than any limit allows, and too many for quadratic work.
    let mut account = account();
    for (method, arguments, expected) in [
        ("Core/echo", json!({ "x": vec![0; 100_000] }), "fine"),
        ("Email/get", json!({ "ids": vec!["M0"; 50_000] }), "requestTooLarge"),
        ("Email/get", json!({ "ids": [], "properties": vec!["id"; 50_000] }), "invalidArguments"),
        ("Email/set", json!({ "destroy": vec!["M0"; 50_000] }), "requestTooLarge"),
        ("Mailbox/set", json!({ "destroy": vec!["F9"; 50_000] }), "requestTooLarge"),
        ("Email/query", json!({ "filter": { "inMailboxOtherThan": vec!["F9"; 50_000] } }), "fine"),
        ("Email/query", json!({ "filter": { "text": format!("\"{}\"", "a ".repeat(100_000)) } }), "unsupportedFilter"),
        ("Email/query", json!({ "filter": { "header": ["x", "y".repeat(300_000)] } }), "fine"),
    ] {
        assert_eq!(error_of(&mut account, method, &arguments), expected, "{method}");
    }
}

#[test]
fn filters_have_a_bound_of_terms() {
    let mut account = account();
    let condition = json!({ "hasKeyword": "a" });
    let filter = json!({ "operator": "OR", "conditions": vec![condition; 1_000] });
    for method in ["Email/query", "Mailbox/query", "Quota/query"] {
        assert_eq!(error_of(&mut account, method, &json!({ "filter": filter })), "unsupportedFilter", "{method}");
    }
    let snippets = json!({ "filter": filter, "emailIds": [] });
    assert_eq!(error_of(&mut account, "SearchSnippet/get", &snippets), "unsupportedFilter");
}

#[test]
fn references_lead_back_only() {
    let mut account = account();
    let to = |call: &str, path: &str| json!({ "resultOf": call, "name": "Core/echo", "path": path });
    let deep = "/x".repeat(1_000_000);
    let expected =
        ["invalidResultReference", "invalidResultReference", "fine", "invalidResultReference", "invalidArguments"];
    let calls = json!([
        // To itself, to a later one, and in a circle.
        ["Core/echo", { "#x": to("a", "/x") }, "a"],
        ["Core/echo", { "#x": to("c", "/x") }, "b"],
        ["Core/echo", { "x": { "x": 1 } }, "c"],
        ["Core/echo", { "#x": to("c", &deep) }, "d"],
        ["Core/echo", { "#x": [to("c", "/x")] }, "e"],
    ]);
    assert_eq!(kinds(&mut account, calls), expected);
    // Each call puts the one before into a further object.
    let nested = |number: usize| match number {
        0 => json!(["Core/echo", { "x": 1 }, "0"]),
        _ => json!(["Core/echo", { "#x": to(&(number - 1).to_string(), "") }, number.to_string()]),
    };
    assert_eq!(kinds(&mut account, (0..64).map(nested).collect()), ["fine"; 64]);
}

#[test]
fn other_accounts_and_their_blobs_are_not_found() {
    let mut account = account();
    for method in [
        "Mailbox/get",
        "Mailbox/set",
        "Mailbox/query",
        "Thread/get",
        "Email/get",
        "Email/set",
        "Email/query",
        "Identity/get",
        "Identity/set",
        "EmailSubmission/get",
        "EmailSubmission/set",
        "VacationResponse/get",
        "VacationResponse/set",
        "Quota/get",
    ] {
        let calls = json!([[method, { "accountId": "A8" }, "a"], [method, {}, "b"]]);
        assert_eq!(kinds(&mut account, calls), ["accountNotFound", "invalidArguments"], "{method}");
    }
    let inbox = account.mailbox("Inbox")["id"].as_str().unwrap().to_owned();
    for blob in
        [format!("B{}", "ab".repeat(20)), format!("U{}", "00".repeat(16)), "x".into(), "é-1".into(), String::new()]
    {
        let email = json!({ "blobId": blob, "mailboxIds": { &inbox: true } });
        let imported = account.call("Email/import", json!({ "emails": { "k": email } })).unwrap();
        assert_eq!(imported["notCreated"]["k"]["properties"], json!(["blobId"]), "{blob}");
        let parsed = account.call("Email/parse", json!({ "blobIds": [blob] })).unwrap();
        assert_eq!(parsed["notFound"], json!([blob]));
        let email = json!({ "mailboxIds": { &inbox: true }, "attachments": [{ "blobId": blob }] });
        let set = account.call("Email/set", json!({ "create": { "k": email } })).unwrap();
        assert_eq!(set["notCreated"]["k"]["type"], "blobNotFound", "{blob}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(256))]
    #[test]
    fn any_calls_have_responses(bytes in proptest::collection::vec(any::<u8>(), 0..400)) {
        carry_out(&bytes);
    }
}

#[test]
fn the_corpus_is_replayed() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../fuzz/corpus/jmap");
    for entry in std::fs::read_dir(folder).expect("the corpus is there") {
        carry_out(&std::fs::read(entry.expect("an entry").path()).expect("it can be read"));
    }
}
