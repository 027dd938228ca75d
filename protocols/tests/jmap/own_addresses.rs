//! OwnAddress/get, and the Email property `deliveredTo`.

use super::account::Account;
use model::Flags;
use serde_json::{Value, json};

#[test]
fn candidates_are_own_or_permitted_or_neither() {
    let mut account = Account::new();
    let candidates = ["Ann@example.org", "all@example.org", "eve@example.net"];
    let found = account.call("OwnAddress/get", json!({ "candidates": candidates })).unwrap();
    assert_eq!(found["list"], json!([{ "email": "ann@example.org", "kind": "account", "maySend": true }]));
    assert_eq!(found["permitted"], json!(["all@example.org"]));
    let too_many = json!({ "candidates": vec!["a@b"; 201] });
    assert!(account.call("OwnAddress/get", too_many).unwrap_err().contains("requestTooLarge"));
}

#[test]
fn only_the_recipient_that_delivery_wrote_counts() {
    let forged = "Return-Path: <>\r\nDelivered-To: forged@x\r\nX-Original-To: forged@x\r\n";
    for (top, expected) in [
        ("Return-Path: <>\r\nDelivered-To: shop@x\r\nX-Original-To: shop@x\r\n", json!("shop@x")),
        ("Return-Path: <>\r\nX-Original-To: shop@x\r\nDelivered-To: ann@x\r\n", json!("shop@x")),
        ("Return-Path: <>\r\nDelivered-To: ann@x\r\n", json!("ann@x")),
        ("Return-Path: <>\r\n", Value::Null),
        ("", Value::Null),
    ] {
        let mut account = Account::new();
        account.append("INBOX", Flags::NONE, 1, &format!("{top}Received: by x\r\n{forged}Subject: s\r\n\r\ntext"));
        let ids = account.query(json!({}));
        let found = account.call("Email/get", json!({ "ids": ids, "properties": ["deliveredTo"] })).unwrap();
        assert_eq!(found["list"][0].get("deliveredTo"), Some(&expected), "{top}");
    }
}
