//! Requests as a whole: order of calls, references, unknown methods, accounts of others.

use super::account::Account;
use protocols_jmap::{Exchange, Request, Want};
use serde_json::json;

#[test]
fn results_of_one_call_are_arguments_of_the_next() {
    let mut account = Account::new();
    account.append("INBOX", model::Flags::NONE, 5, "Subject: one\r\n\r\ntext\r\n");
    let responses = account.request(json!([
        ["Email/query", { "accountId": "A7", "limit": 10 }, "a"],
        ["Email/get", {
            "accountId": "A7",
            "#ids": { "resultOf": "a", "name": "Email/query", "path": "/ids" },
            "properties": ["subject"],
        }, "b"],
        ["Core/echo", { "x": [1] }, "c"],
    ]));
    assert_eq!(responses[1][1]["list"][0]["subject"], "one");
    assert_eq!(responses[2], json!(["Core/echo", { "x": [1] }, "c"]));
}

#[test]
fn each_call_fails_for_itself() {
    let mut account = Account::new();
    let responses = account.request(json!([
        ["Email/nothing", {}, "a"],
        ["Email/get", { "ids": [] }, "b"],
        ["Email/get", { "accountId": "A8", "ids": [] }, "c"],
        ["Email/get", { "accountId": "A7", "ids": [], "#ids": {} }, "d"],
        ["Email/get", { "accountId": "A7", "#ids": { "resultOf": "x", "name": "y", "path": "/z" } }, "e"],
        ["Email/get", { "accountId": "A7", "ids": ["M1"], "properties": ["nothing"] }, "f"],
        ["Email/get", { "accountId": "A7", "ids": null }, "g"],
        ["Email/get", { "accountId": "A7", "ids": [] }, "h"],
    ]));
    let kinds: Vec<_> = responses.iter().map(|response| response[1]["type"].as_str().unwrap_or("fine")).collect();
    let invalid = "invalidArguments";
    let expected = [
        "unknownMethod",
        invalid,
        "accountNotFound",
        invalid,
        "invalidResultReference",
        invalid,
        "requestTooLarge",
        "fine",
    ];
    assert_eq!(kinds, expected);
    assert_eq!(responses[7][1]["list"], json!([]));
}

#[test]
fn a_method_needs_its_capability() {
    let account = Account::new();
    let request = br#"{ "using": [], "methodCalls": [["Core/echo", {}, "0"]], "createdIds": { "k": "F1" } }"#;
    let mut exchange = Exchange::new(Request::parse(request).unwrap());
    assert!(matches!(exchange.advance(&account), Want::Nothing));
    let response = exchange.response("s");
    assert_eq!(response["methodResponses"][0][1]["type"], "unknownMethod");
    assert_eq!((&response["createdIds"], &response["sessionState"]), (&json!({ "k": "F1" }), &json!("s")));
}

/// Each call refers twice to the one before: without a bound the last one would have 2^60 texts.
#[test]
fn references_cannot_multiply_results() {
    let mut calls = vec![json!(["Core/echo", { "x": "y".repeat(1000) }, "0"])];
    for call in 1..=60 {
        let before = json!({ "resultOf": (call - 1).to_string(), "name": "Core/echo", "path": "" });
        calls.push(json!(["Core/echo", { "#a": before, "#b": before }, call.to_string()]));
    }
    let responses = Account::new().request(json!(calls));
    assert_eq!((&responses[5][0], &responses[60][1]["type"]), (&json!("Core/echo"), &json!("invalidResultReference")));
    let words = json!({ "filter": { "text": "word ".repeat(10_000) } });
    assert_eq!(Account::new().call("Email/query", words), Err("unsupportedFilter".into()));
}
